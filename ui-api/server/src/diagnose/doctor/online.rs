//! The checks of a running server.

use hearth_api::doctor::{Check, CheckStatus};
use hearth_engine::{Engine, Store};
use hearth_kinds::App;

use super::{ClockReading, agent, backends, certificates, clock, disk_space, disks, objects, store, vitals};
use crate::machine::MachineAccess;
use crate::manifests::ManifestsFolder;
use crate::usage::UsageHistory;

/// The parts of a running server.
pub struct ServerParts<'a> {
    pub store: &'a Store,
    pub machine: Option<&'a MachineAccess>,
    /// `None` if no controllers run.
    pub engine: Option<&'a Engine>,
    pub manifests: Option<&'a ManifestsFolder>,
    pub usage: &'a UsageHistory,
    pub started: ClockReading,
}

/// Runs every check.
pub async fn check_server(parts: &ServerParts<'_>) -> Vec<Check> {
    let store = parts.store;
    let clock = &**store.clock();
    let data_dir = store.data_dir();
    let mut checks = Vec::new();
    if let Some(MachineAccess { agent: Some(client), mirror: Some(mirror), .. }) = parts.machine {
        checks.push(match client.check_health().await {
            Ok(()) => agent::check_agent(&mirror.state()),
            Err(error) => backends::agent_failure(&error),
        });
    }
    // Without the agent, the checks of the machine and of the controllers would only repeat its failure.
    let is_connected = checks.iter().all(|check| check.status != CheckStatus::Failure);
    let machine = parts.machine.filter(|_| is_connected);
    if let Some(machine @ MachineAccess { backends, .. }) = machine {
        let (docker, proxy, names) = tokio::join!(
            backends::check_docker(&*backends.containers, clock),
            backends::check_proxy(&*backends.proxy, clock),
            backends::check_names(&*backends.names)
        );
        let ((docker, observed), (proxy, configuration)) = (docker, proxy);
        checks.push(docker);
        checks.push(proxy);
        checks.extend((!hearth_controllers::network::home::is_hosted(store)).then_some(names));
        checks.extend(super::ports::check_ports(store, machine, configuration.as_ref()).await);
        checks.extend(disk_space::check_docker_disk(observed, &*backends.file_systems).await);
    }
    if let Some(machine) = machine {
        checks.extend(super::firewall::check_firewall(machine, store).await);
    }
    checks.push(disk_space::check_disk("disk", data_dir));
    if let Some(MachineAccess { backends, .. }) = machine {
        checks.extend(super::damage::check_file_systems(store, &*backends.disk_checks).await);
        let sensors = &*backends.sensors;
        let (disks, drives, vitals, updates) = tokio::join!(
            disks::check_disks(store, backends, parts.usage),
            disks::check_drives(sensors),
            vitals::check_vitals(store, sensors),
            super::updates::check_updates(store, &*backends.releases)
        );
        checks.extend([disks, drives, vitals, updates].concat());
        checks.extend(super::recycle_bins::check_purges(store, &*backends.files).await);
        checks.extend(super::smb_blocks::check_blocks(&*backends.shares).await);
    }
    if let Some(machine) = machine {
        checks.extend(super::backups::check_backups(store, machine).await);
        checks.extend(super::phone_backups::check_uploads(store, machine).await);
    }
    checks.extend(objects::check_admins(store));
    checks.extend(store.all_of::<App>().iter().filter_map(|app| super::update_confirmation::check_app(app)));
    checks
        .extend(store.all_of::<App>().iter().filter_map(|app| super::updates::check_public_app(store, app)));
    checks.extend(store.all_of::<App>().iter().flat_map(|app| super::outside_data::check_app(store, app)));
    checks.extend(super::members::check_settings(store).await);
    checks.push(clock::check_server_clock(store, &parts.started));
    checks.extend(store::check_running_store(store, parts.started.age(clock)));
    checks.extend(certificates::check_files(data_dir, clock.now()));
    checks.extend(parts.manifests.map(|folder| objects::check_manifests(&folder.status())));
    if is_connected {
        checks.extend(objects::check_crashes(store));
        checks.extend(parts.engine.map(objects::check_controllers));
    }
    checks.extend(objects::check_pauses(store));
    checks.extend(super::overrides::check_overrides(store));
    checks.extend(objects::check_reach(store));
    checks.extend(super::proxies::check_proxies(store).await);
    checks.extend(parts.engine.into_iter().flat_map(objects::check_orphans));
    if let Some(machine) = parts.machine {
        checks.extend(super::joined::check_all(store, &machine.joined, parts.usage).await);
        super::jobs::add_checks(&mut checks, store, machine).await;
    }
    checks
}
