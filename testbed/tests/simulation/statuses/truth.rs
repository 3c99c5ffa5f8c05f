//! Reads the fake machine as a visitor or its owner would, even while Hearth can't reach Docker.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::FutureExt as _;
use hearth_backends::{Backend, Containers, Images};
use hearth_fake::Machine;
use hearth_simulation::Simulation;

use super::action::{App, Version};

pub(super) const SHARE: &str = "photos";
pub(super) const MARK_PATH: &str = "/data/mark";

/// The container of an app.
#[derive(Debug)]
pub(super) struct Service {
    pub(super) is_running: bool,
    pub(super) restarts: i64,
    pub(super) version: Version,
    pub(super) color: String,
    pub(super) has_folder: bool,
}

/// The versions that were published, and the IDs of those that were pulled.
#[derive(Default)]
pub(super) struct Versions {
    pub(super) published: Vec<(App, Version)>,
    by_image_id: BTreeMap<String, Version>,
}

pub(super) struct Truth {
    /// A copy, so that visitors leave no connections behind.
    pub(super) machine: Machine,
    pub(super) services: BTreeMap<App, Service>,
}

impl Truth {
    pub(super) fn read(simulation: &Simulation, versions: &mut Versions) -> Self {
        let machine = simulation.machine.fork(Arc::new(simulation.clock.clone()));
        machine.set_backend_unreachable(Backend::Engine, false);
        for (app, version) in &versions.published {
            let image = Images::inspect(&machine, &app.image(*version)).now_or_never().unwrap().unwrap();
            versions.by_image_id.extend(image.map(|image| (image.id, *version)));
        }
        let read_service = |app: App| {
            let container =
                Containers::inspect(&machine, &app.container()).now_or_never().unwrap().unwrap()?;
            let service = Service {
                is_running: container.state.running,
                restarts: container.state.restarts,
                version: *versions.by_image_id.get(&container.image_id).expect("the image has had its tag"),
                color: container.env.get("COLOR").cloned().unwrap_or_default(),
                has_folder: container.mounts.iter().any(|mount| mount.path == "/photos"),
            };
            Some((app, service))
        };
        let services = App::ALL.into_iter().filter_map(read_service).collect();
        Self { machine, services }
    }

    pub(super) fn running(&self, app: App) -> Option<&Service> {
        self.services.get(&app).filter(|service| service.is_running)
    }

    /// Whether the app itself responds at its URL, and not a status page.
    pub(super) fn opens(&self, app: App) -> bool {
        self.machine.http_get(&format!("{}.local", app.name())).container == Some(app.container())
    }

    /// Whether the user can write over SMB, or `None` if they can't connect.
    pub(super) fn connect(&self, user: &str) -> Option<bool> {
        self.machine.connect_to_share(SHARE, user)
    }
}
