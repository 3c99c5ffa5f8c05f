//! A server with nothing to do writes nothing.

use hearth_engine::Query;
use hearth_kinds::Container;

use crate::test_server::{TestServer, app, on_real, sample_services, web_app};

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_idle_server_writes_nothing() {
    on_real(idle_server_writes_nothing);
}

async fn idle_server_writes_nothing(server: &TestServer) {
    server.install(&app("trio", &sample_services(server).await)).await;
    server.install(&web_app(server, "page").await).await;
    server.cli(&["stop", "app/page"]).await;
    server.wait_until_ready("page").await;
    server.wait_until_served("trio").await;
    // Searches for updates now. While the clock jumps, the search would time out and report that.
    server.cli(&["upgrade"]).await;
    server.wait_until_settled().await;

    server.machine.start_recording().await;
    let (version, reloads) = (server.store().resource_version(), server.machine.count_proxy_reloads().await);
    let events = async || server.store().events(&Default::default()).await.unwrap();
    let before = events().await;
    for _ in 0..3 {
        server.resync().await;
        server.wait_until_idle().await;
    }
    let output = server.try_cli(&["reconcile", "--all"]).await;
    assert!(output.stderr.starts_with("everything is reconciled: "), "{output:?}");
    assert!(output.stderr.contains(" reconciles and 0 steps in "), "{output:?}");
    let reconciles = count_reconciles(server);
    // Three resyncs of every object, which happen at least every ten minutes.
    server.advance_minutes(33).await;
    let containers = server.store().list(&Query::of::<Container>()).items.len() as u64;
    assert!(count_reconciles(server) >= reconciles + 3 * containers);
    assert_eq!(server.machine.recorded_changes().await, Vec::<String>::new(), "changes to the machine");
    assert_eq!(server.store().resource_version(), version, "writes to the store");
    assert_eq!(server.machine.count_proxy_reloads().await, reloads, "reloads of the proxy");
    assert_eq!(events().await, before, "events");
}

fn count_reconciles(server: &TestServer) -> u64 {
    server
        .engine()
        .diagnostics()
        .iter()
        .filter(|controller| controller.controller == "container")
        .map(|controller| controller.reconciles)
        .sum()
}
