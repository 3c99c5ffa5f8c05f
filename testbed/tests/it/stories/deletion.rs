//! Deletion of an app: its resources are removed or orphaned, and its data policy decides about the data.

use hearth_backends::volumes::DataDirState;
use hearth_engine::Query;
use hearth_engine::store::ChangeKind;

use crate::test_server::{TestServer, app, on_real, sample_services};

#[test]
#[ignore = "needs the real machine"]
fn real_deleted_app_keeps_data_unless_policy_is_delete() {
    on_real(deleted_app_keeps_data_unless_policy_is_delete);
}

async fn deleted_app_keeps_data_unless_policy_is_delete(server: &TestServer) {
    for policy in ["Retain", "Delete"] {
        let mut trio = app("trio", &sample_services(server).await);
        trio["spec"]["dataPolicy"] = policy.into();
        server.install(&trio).await;
        server.wait_until_served("trio").await;
        let data_dirs = [server.data_dir("trio", "rows"), server.data_dir("trio", "migrations")];
        let folder = server.data_path("trio", "rows");

        server.cli(&["delete", "app/trio", "--yes", "--timeout", "140s"]).await;
        for kind in ["App", "Container", "Network", "Volume", "Route", "Revision"] {
            let query = Query { namespace: Some("household".into()), ..Query::of_kind(kind) };
            server
                .wait_for(&format!("every {kind} is deleted"), async || {
                    server.store().list(&query).items.is_empty().then_some(())
                })
                .await;
        }
        server.wait_until_idle().await;
        for name in ["trio-web", "trio-db", "trio-migrate"] {
            assert!(server.container(name).await.is_none(), "{name}");
        }
        assert_eq!(server.backends.networks.inspect(&server.docker_name("trio")).await.unwrap(), None);
        assert_eq!(server.get_page("trio").await.status, 404);
        for data_dir in &data_dirs {
            let exists = server.data_dir_state(data_dir).await != DataDirState::Absent;
            assert_eq!(exists, policy == "Retain", "{policy}: {data_dir:?}");
        }
        if server.machine.real().is_some() {
            assert_eq!(folder.join("born").exists(), policy == "Retain");
            let instance = folder.parent().and_then(|data| data.parent()).unwrap();
            assert_eq!(instance.exists(), policy == "Retain", "{}", instance.display());
        }
    }
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_foreground_deletion_removes_app_last() {
    on_real(foreground_deletion_removes_app_last);
}

async fn foreground_deletion_removes_app_last(server: &TestServer) {
    server.install(&app("trio", &sample_services(server).await)).await;
    server.wait_until_served("trio").await;
    let mut watch = server.store().watch(Query::of_kind(Query::EVERY_KIND), None).unwrap();
    server.cli(&["delete", "app/trio", "--cascade", "foreground", "--timeout", "140s"]).await;
    assert!(server.find("App", "trio").is_none());
    let mut deleted = Vec::new();
    while let Some(Some((kind, object))) = futures::FutureExt::now_or_never(watch.next()) {
        if kind == ChangeKind::Deleted && object.kind != "Image" {
            deleted.push(object.kind.clone());
        }
    }
    assert_eq!(deleted.last().map(String::as_str), Some("App"), "{deleted:?}");
    for kind in ["Container", "Network", "Volume", "Route", "Revision"] {
        assert!(deleted.iter().any(|other| other == kind), "{kind}: {deleted:?}");
    }
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_orphaned_app_resources_keep_running() {
    on_real(orphaned_app_resources_keep_running);
}

async fn orphaned_app_resources_keep_running(server: &TestServer) {
    let mut trio = app("trio", &sample_services(server).await);
    // The data policy applies to the deletion of the app, not of its orphaned volumes.
    trio["spec"]["dataPolicy"] = "Delete".into();
    server.install(&trio).await;
    server.wait_until_served("trio").await;
    let (web, db, data_dir) = (
        server.container_id("trio-web").await,
        server.container_id("trio-db").await,
        server.data_dir("trio", "rows"),
    );
    let output = server.try_cli(&["delete", "app/trio", "--cascade", "orphan"]).await;
    assert!(output.stderr.contains("its containers keep running"), "{output:?}");
    server.wait_until_deleted("App", "trio").await;
    server.wait_until_idle().await;
    server.resync().await;
    server.wait_until_idle().await;
    assert_eq!(
        (server.container_id("trio-web").await, server.container_id("trio-db").await),
        (web, db),
        "no container was recreated"
    );
    for (kind, name) in [("Container", "trio-web"), ("Network", "trio")] {
        assert_eq!(server.get(kind, name)["metadata"].get("ownerReferences"), None, "{kind}");
        assert_eq!(server.summary(kind, name), "Ready", "{kind}");
    }
    // Another app can have the address.
    assert!(server.find("Route", "trio").is_none());
    assert_eq!(server.get_page("trio").await.status, 404);
    assert!(server.data_dir_state(&data_dir).await != DataDirState::Absent);
    // Orphaned resources are still reconciled, and can be deleted one by one.
    server.restart().await;
    server.cli(&["delete", "container/trio-web"]).await;
    server.wait_until_deleted("Container", "trio-web").await;
    assert!(server.container("trio-web").await.is_none());
    assert!(server.container("trio-db").await.is_some());
}
