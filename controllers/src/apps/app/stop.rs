//! Stops an app by changing its stored children, which needs neither an image nor a valid compose file.

use hearth_engine::controller::Desired;
use hearth_kinds::route::{RouteMode, Splash};
use hearth_kinds::{App, Container, ContainerSpec, Power, Route, RouteSpec};

use super::children::Children;
use super::databases::is_save;
use super::step::{AppStep, apply_one};
use crate::apps::database::migration::is_migration;
use crate::support::typed::ResourceExt;

/// Stops an app that should not run: its address first, then its containers.
pub(super) fn stop(desired: &Desired<App>, children: &Children) -> Vec<AppStep> {
    if desired.object.spec.state != Power::Stopped {
        return Vec::new();
    }
    let mut steps = show_page(children, Splash::Stopped);
    // A stopped app can be updated too.
    let containers = children.containers.iter().filter(|it| !is_migration(&it.spec) && !is_save(it));
    steps.extend(containers.filter_map(|container| stop_container(container)));
    steps
}

/// Makes Hearth answer at the app's address.
pub(super) fn show_page(children: &Children, page: Splash) -> Vec<AppStep> {
    let show = |route: &Route| {
        let spec =
            RouteSpec { mode: RouteMode::Splash, splash: Some(page), upstream: None, ..route.spec.clone() };
        (spec != route.spec && !route.is_terminating()).then(|| apply_one(&Route { spec, ..route.clone() }))
    };
    children.routes.iter().filter_map(|route| show(route)).collect()
}

pub(super) fn stop_container(container: &Container) -> Option<AppStep> {
    let spec = ContainerSpec { power: Power::Stopped, ..container.spec.clone() };
    (spec != container.spec && !container.is_terminating())
        .then(|| apply_one(&Container { spec, ..container.clone() }))
}
