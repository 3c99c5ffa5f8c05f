//! The credentials that the agent keeps for the server.

use hearth_backends::BackendError;
use hearth_backends::disks::Credentials;
use hearth_kinds::Disk;

use crate::Agent;

/// Only those of a declared Disk, which removes them again. They are sent nowhere until its share is approved.
pub(super) fn check_credentials(agent: &Agent, credentials: &Credentials) -> Result<(), BackendError> {
    let disk = agent.store.by_uid(&credentials.disk).filter(|it| it.is::<Disk>() && !it.is_terminating());
    let declared = disk.as_ref().and_then(|disk| disk.spec_of::<Disk>()?.smb.as_ref());
    if declared == Some(&credentials.source) && credentials.source.credentials.is_some() {
        return Ok(());
    }
    Err(BackendError::Rejected("no Disk is declared with this share and these credentials".into()))
}

#[cfg(test)]
mod tests {
    use hearth_backends::disk_keys::DiskKeysRequest;
    use hearth_backends::disks::{Account, Credentials};
    use hearth_backends::{BackendError, Request};
    use hearth_engine::Object;
    use hearth_kinds::disk::SmbSource;
    use serde_json::{Value, json};

    use crate::policy::requests;
    use crate::policy::test_agent::TestAgent;

    fn films(server: &str) -> SmbSource {
        SmbSource { server: server.into(), share: "Films".into(), credentials: Some("nas".into()) }
    }

    #[tokio::test]
    async fn approval_holds_for_one_share_of_one_server() {
        let test = TestAgent::start().await;
        test.declare("Disk", "home", json!({ "spec": { "smb": films("nas.local") } })).await;
        let check = |spec: Value| {
            let metadata = json!({ "name": "disk", "uid": "disk" });
            let disk =
                json!({ "apiVersion": "hearth.dev/v1", "kind": "Disk", "metadata": metadata, "spec": spec });
            test.agent.approvals.check(&Object::from_typed(&disk))
        };
        assert!(check(json!({ "smb": films("nas.local") })).is_err());
        test.approve().await;
        assert_eq!(check(json!({ "smb": films("nas.local") })), Ok(()));
        let export = json!({ "server": "nas.local", "path": "/Films" });
        for spec in [
            json!({ "smb": films("other.local") }),
            json!({ "smb": SmbSource { share: "Photos".into(), ..films("nas.local") } }),
            json!({ "nfs": export }),
            json!({ "smb": films("nas.local"), "nfs": export }),
        ] {
            assert!(matches!(check(spec.clone()), Err(BackendError::ApprovalRequired(_))), "{spec}");
        }
    }

    #[tokio::test]
    async fn keeps_credentials_only_for_a_declared_share() {
        let test = TestAgent::start().await;
        test.declare("Disk", "home", json!({ "spec": { "smb": films("nas.local") } })).await;
        for (disk, server, username, is_kept) in [
            ("disk", "nas.local", "anna", true),
            ("disk", "other.local", "anna", false),
            ("../../etc/passwd", "nas.local", "anna", false),
            ("disk", "nas.local", "anna,suid,ip=192.0.2.1", false),
        ] {
            let account = Some(Account { username: username.into(), password: "a, b".into() });
            let credentials =
                Credentials { disk: disk.into(), source: films(server), version: "1".into(), account };
            let request = Request::DiskKeys(DiskKeysRequest::SaveDiskCredentials(credentials.clone()));
            let is_saved = requests::check(&test.agent, &request).await.is_ok()
                && test.agent.backends.disk_keys.save_credentials(&credentials).await.is_ok();
            assert_eq!(is_saved, is_kept, "{disk} {server} {username}");
        }
    }
}
