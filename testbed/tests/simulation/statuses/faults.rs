//! Causes and repairs faults on the fake machine, and changes it manually.

use std::time::Duration;

use hearth_backends::Backend;
use hearth_backends::git::GitError;
use hearth_backends::shares::SambaState;
use hearth_fake::SAMPLE_REPOSITORY;
use serde_json::json;

use super::action::{Accident, Fault};
use super::apps::HANGS;
use super::home::Home;
use super::truth::SHARE;

/// The serial number of the drive with the Disk's file system.
const DRIVE: &str = "FAKE-7F2K";

pub(super) fn set(home: &mut Home, fault: Fault, is_present: bool) {
    let faults = &mut home.model.faults;
    let is_changed = if is_present { faults.insert(fault) } else { faults.remove(&fault) };
    if !is_changed {
        return;
    }
    let machine = &home.simulation.machine;
    match fault {
        Fault::DockerDown => machine.set_backend_unreachable(Backend::Engine, is_present),
        Fault::RegistryDown => machine.set_registry_down(is_present),
        Fault::SambaStopped => {
            machine.set_samba(if is_present { SambaState::Stopped } else { SambaState::Running })
        }
        Fault::DriveUnplugged => machine.plug_drive(DRIVE, (!is_present).then_some("/dev/sdb")),
        Fault::ChannelDown => home.chat.lock().unwrap().is_down = is_present,
        Fault::GitDown => machine.change_git(|git| {
            git.failures.clear();
            git.failures.extend(is_present.then(|| (SAMPLE_REPOSITORY.to_owned(), GitError::Authentication)));
        }),
        Fault::TargetAway => machine.set_backup_targets_away(is_present),
        Fault::AppHangs(app) if is_present => machine.set_behaviour(&app.container(), HANGS),
        Fault::AppHangs(app) => machine.reset_behaviour(&app.container()),
    }
}

pub(super) fn cause(home: &mut Home, accident: Accident) {
    let (machine, simulation) = (home.simulation.machine.clone(), &mut home.simulation);
    match accident {
        Accident::DockerStop(app) => machine.docker_stop(&app.container()),
        Accident::DockerRemove(app) => machine.docker_rm(&app.container()),
        Accident::Kill(app) => machine.kill(&app.container()),
        Accident::ProxyCleared => machine.clear_proxy(),
        Accident::ShareDeleted => machine.delete_share(SHARE),
        Accident::ServerCrash => {
            simulation.crash();
            simulation.start().unwrap();
            home.copy_store();
        }
        Accident::PowerCut => {
            simulation.power_off(Duration::from_mins(1));
            simulation.power_on().unwrap();
            home.copy_store();
        }
    }
}

pub(super) fn test_channel(home: &mut Home) {
    let response = home.send("POST", "/hearth/v1/notifications/household/chat/test", &json!({}));
    let is_down = home.model.has(Fault::ChannelDown);
    if response.is_success && response.body["failure"].is_null() == is_down {
        home.report(format!(
            "availability: the channel is down: {is_down}, but its test says {}",
            response.body
        ));
    }
}
