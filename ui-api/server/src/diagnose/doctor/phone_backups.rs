//! Reports phones that have stopped uploading photos, for the users who want that warning.

use hearth_api::doctor::Check;
use hearth_api::phone_backups::{OVERDUE_DAYS, PhoneBackupObstacle, PhoneBackupState, UNDETECTED_DAYS};
use hearth_engine::Store;
use hearth_meta::{ObjectRef, text};

use crate::machine::MachineAccess;
use crate::phone_backups::{CHECK, Occasion, list_settings};

pub(super) async fn check_uploads(store: &Store, machine: &MachineAccess) -> Vec<Check> {
    let mut checks = Vec::new();
    for (user, setting) in list_settings(store).into_iter().filter(|(_, setting)| setting.warn) {
        let (log, server) = (&machine.phone_uploads, (store, &machine.backends));
        let backup = log.describe(server, (&user, &setting), Occasion::Background).await;
        checks.push(describe(user.name(), backup.state, backup.obstacle));
    }
    checks
}

fn describe_obstacle(user: &str, obstacle: Option<PhoneBackupObstacle>) -> Check {
    let message = match obstacle {
        Some(PhoneBackupObstacle::NoAccess) => {
            text!(PhoneHasNoAccess, "{user} can no longer write to the share with the camera folder")
        }
        Some(PhoneBackupObstacle::FolderMissing) => {
            text!(PhoneFolderMissing, "{user}'s camera folder was renamed, moved or deleted")
        }
        // The share's disk, or Samba, has an issue of its own. The user has access, so an issue about that must end.
        _ => {
            let message =
                text!(PhoneShareUnavailable, "the share with {user}'s camera folder is unavailable");
            return Check::ok(CHECK, message);
        }
    };
    let advice = text!(
        ChooseCameraFolder,
        "undo that change, or choose another folder under Files → Phone backup and in the sync app"
    );
    Check::warning(CHECK, message, advice)
}

fn describe(user: &str, state: PhoneBackupState, obstacle: Option<PhoneBackupObstacle>) -> Check {
    let check = match state {
        PhoneBackupState::Blocked => describe_obstacle(user, obstacle),
        PhoneBackupState::Active => {
            Check::ok(CHECK, text!(PhoneUploadRecent, "{user}'s phone has uploaded photos recently"))
        }
        PhoneBackupState::Waiting => {
            Check::ok(CHECK, text!(PhoneUploadAwaited, "waiting for the first upload from {user}'s phone"))
        }
        PhoneBackupState::Unknown => Check::ok(
            CHECK,
            text!(
                PhoneUploadUnknown,
                "{user}'s camera folder can't be checked right now; its disk may be asleep"
            ),
        )
        .unknown(),
        PhoneBackupState::Overdue if obstacle.is_some() => Check::warning(
            CHECK,
            text!(
                PhoneUploadUndetected,
                "no upload from {user}'s phone has been detected for at least {days} days, and the camera folder \
                 can't be checked",
                days = UNDETECTED_DAYS
            ),
            text!(
                CheckPhoneAndCameraFolder,
                "check that the sync app on the phone still uploads; Files → Phone backup shows why the folder \
                 can't be checked"
            ),
        ),
        PhoneBackupState::Overdue => Check::warning(
            CHECK,
            text!(
                PhoneUploadOverdue,
                "{user}'s phone hasn't uploaded a photo or video for at least {days} days",
                days = OVERDUE_DAYS
            ),
            text!(
                CheckPhoneSyncApp,
                "open the sync app on the phone and check that it can still connect; its settings are under \
                 Files → Phone backup"
            ),
        ),
    };
    Check { affects: vec![ObjectRef::cluster("User", user)], ..check }.about(user)
}
