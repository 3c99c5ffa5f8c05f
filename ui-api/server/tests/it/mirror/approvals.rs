//! An approval returns when the server's statuses have seen it.

use hearth_agent_client::Client;
use hearth_agent_client::approvals::{APPROVE_PATH, Approval, LIST_PATH, Listing, WAIT_PATH};
use hearth_agent_client::mirror::messages::APPROVALS_SEEN;
use serde_json::json;

use super::split::{Host, create, expect_reason, key};

#[tokio::test]
async fn wait_ends_when_no_status_asks_for_the_approval() {
    let host = Host::new();
    let _agent = host.start_agent().await;
    let server = host.start_server("server").await;
    let (store, root) = (&server.store, Client::new(host.config.root_socket()));
    let folder = create(store, "Folder", "films", json!({ "path": "/mnt/films" })).await;
    expect_reason(store, "Folder", "ApprovalRequired").await;
    // No controller runs for it here, so it repeats the reason until the test changes that.
    let app = crate::test_server::app("player");
    let app =
        store.create(hearth_engine::Object::from_value(app).unwrap(), &Default::default()).await.unwrap();
    let behind = json!({ "reason": "ApprovalRequired", "blockedBy": [folder.key().reference()] });
    store.update_status(&app.key(), app.uid(), behind).await.unwrap();

    // A hostile server approves nothing with these calls, and cannot make the agent keep what it names.
    let (hostile, uids) = (Client::new(host.config.agent_socket()), [folder.uid(), "unknown"]);
    hostile.post::<_, ()>(APPROVALS_SEEN, &uids).await.unwrap();
    assert_eq!(hostile.post(WAIT_PATH, &uids).await, Ok(true));
    let Listing { pending, approved, .. } = root.get(LIST_PATH).await.unwrap();
    assert!(approved.is_empty());

    root.post::<_, ()>(APPROVE_PATH, &Approval { grants: pending, password: None }).await.unwrap();
    let reason = |kind, name| store.get(&key(kind, name)).unwrap().status()["reason"].clone();
    let wait = async {
        assert_eq!(root.post(WAIT_PATH, &uids).await, Ok(true));
        assert!(![reason("Folder", "films"), reason("App", "player")].contains(&json!("ApprovalRequired")));
    };
    let follow = async {
        super::split::eventually("the Folder continues", async || {
            reason("Folder", "films") != "ApprovalRequired"
        })
        .await;
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
        store.update_status(&app.key(), app.uid(), json!({ "reason": "Starting" })).await.unwrap();
    };
    tokio::join!(wait, follow);
}
