//! During a pause nothing is changed or repaired, every command mentions it, and it ends on time.

use hearth_backends::containers::ObservedContainer;

use crate::test_server::{TestServer, on_real, web_app};

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_paused_server_repairs_nothing_until_pause_ends() {
    on_real(paused_server_repairs_nothing_until_pause_ends);
}

async fn paused_server_repairs_nothing_until_pause_ends(server: &TestServer) {
    server.install(&web_app(server, "page").await).await;
    server.cli(&["pause", "--all", "--for", "2h"]).await;
    server.machine.stop(&server.docker_name("page-web")).await;
    server.apply(&web_app(server, "late").await).await;
    server.wait_for_summary("Container", "page-web", "Paused").await;
    server.wait_for_summary("App", "late", "Paused").await;
    for words in [["get", "apps"].as_slice(), &["describe", "app/page"], &["why", "app/page"]] {
        let output = server.try_cli(words).await;
        assert!(output.stderr.contains("everything is paused until "), "{words:?}: {output:?}");
        assert!(output.stderr.contains("resume with hearth resume --all"), "{words:?}: {output:?}");
    }
    assert!(server.cli(&["configuration", "status"]).await.contains("Paused: everything is paused until "));
    let history = server.cli(&["history", "namespace/system"]).await;
    assert!(history.contains("by admin (api)") && history.contains("hearth.dev/paused-until"), "{history}");

    let still_paused = async || {
        let runs = |observed: ObservedContainer| observed.state.running;
        assert!(!server.container("page-web").await.is_some_and(runs));
        assert_eq!(server.container("late-web").await, None);
        let status = server.get("Container", "page-web")["status"].clone();
        assert_eq!(
            status["differences"][0]["field"], "spec.power",
            "differences are still reported: {status}"
        );
    };
    server.advance_minutes(40).await;
    still_paused().await;
    server.restart().await;
    server.advance_minutes(40).await;
    still_paused().await;

    server.advance_minutes(42).await;
    server.wait_until_ready("page").await;
    server.wait_until_ready("late").await;
    server.wait_until_served("page").await;
    server.wait_until_served("late").await;
    let output = server.try_cli(&["get", "apps"]).await;
    assert!(!output.stderr.contains("paused"), "{output:?}");
}
