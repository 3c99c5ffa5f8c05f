//! Docker creates something other than Hearth requested, in a way that Hearth does not know. The app runs all the same,
//! unless its sandbox is weaker than declared.

use hearth_backends::containers::{BindMount, ObservedContainer};
use hearth_fake::{Machine, Op};
use serde_json::json;

use crate::test_server::{TestServer, app, on_fake, web_app};

const CHANGED: &str = "spec.workingDir: observed /elsewhere, desired /srv";

fn machine(server: &TestServer) -> &Machine {
    server.machine.fake().expect("runs on the fake machine")
}

/// How often Docker was asked for this, such as `create container`.
fn count(server: &TestServer, call: &str, name: &str) -> u64 {
    machine(server).writes().get(&format!("{call} {}", server.docker_name(name))).copied().unwrap_or(0)
}

fn change_working_dir(container: &mut ObservedContainer) {
    container.working_dir = "/elsewhere".into();
}

async fn page(server: &TestServer, working_dir: &str) -> serde_json::Value {
    let image = server.machine.image("web:1").await;
    app("page", &json!({ "web": { "image": image, "expose": ["8080"], "working_dir": working_dir } }))
}

async fn restart_and_resync(server: &TestServer) {
    server.abort().await;
    server.start().await;
    server.resync().await;
    server.advance_minutes(2).await;
}

#[test]
fn changed_container_runs_and_is_reported_once() {
    on_fake(async |server| {
        machine(server).rewrite_containers(Op::CreateContainer, change_working_dir);
        server.install(&page(server, "/srv").await).await;
        restart_and_resync(server).await;
        server.wait_until_served("page").await;
        assert_eq!(count(server, "create container", "page-web"), 1);
        assert_eq!(server.count_events("Container", "page-web", "RequestChanged", CHANGED).await, 1);
        assert!(server.cli(&["describe", "app/page"]).await.contains(CHANGED));
        server.cli(&["diff", "app/page"]).await;

        // Another value of the same field is drift.
        machine(server)
            .edit_container(&server.docker_name("page-web"), |it| it.working_dir = "/manual".into());
        server.wait_for_event("Container", "page-web", "Drifted", "observed /manual", 0).await;
        server.wait_for_event("Container", "page-web", "Started", "", 1).await;
        server.wait_until_ready("page").await;
        assert_eq!(count(server, "create container", "page-web"), 2);

        // Another desired value is applied.
        server.install(&page(server, "/new").await).await;
        server.wait_for_event("Container", "page-web", "RequestChanged", "desired /new", 0).await;
        assert_eq!(count(server, "create container", "page-web"), 3);
    });
}

#[test]
fn crash_after_creation_costs_at_most_one_container() {
    for (call, creations) in [(Op::CreateContainer, 2), (Op::StartContainer, 1)] {
        on_fake(async |server| {
            machine(server).rewrite_containers(Op::CreateContainer, change_working_dir);
            machine(server).hang_after(call, 0);
            server.apply(&page(server, "/srv").await).await;
            server
                .wait_for("the call hangs", async || (machine(server).hung_calls() == 1).then_some(()))
                .await;
            restart_and_resync(server).await;
            server.wait_until_ready("page").await;
            assert_eq!(count(server, "create container", "page-web"), creations, "{call:?}");
            assert_eq!(server.count_events("Container", "page-web", "RequestChanged", CHANGED).await, 1);
        });
    }
}

#[test]
fn change_at_start_causes_only_one_recreation() {
    on_fake(async |server| {
        machine(server).rewrite_containers(Op::StartContainer, change_working_dir);
        server.install(&page(server, "/srv").await).await;
        restart_and_resync(server).await;
        server.wait_until_served("page").await;
        assert_eq!(count(server, "create container", "page-web"), 2);
        assert_eq!(server.count_events("Container", "page-web", "RequestChanged", CHANGED).await, 1);
    });
}

#[test]
fn weaker_container_is_refused_until_docker_is_fixed() {
    type Weakening = fn(&mut ObservedContainer);
    let cases: [(&str, Weakening); 5] = [
        ("sandbox: observed privileged", |it| it.unmanaged_settings.push("privileged".into())),
        ("sandbox.dropsAllCapabilities", |it| it.drops_all_capabilities = false),
        ("spec.capabilities", |it| it.capabilities.push("SYS_ADMIN".into())),
        ("spec.devices", |it| it.devices.push("/dev/sda".into())),
        ("spec.mounts", |it| {
            it.mounts.push(BindMount { host_path: "/".into(), path: "/host".into(), read_only: true });
        }),
    ];
    on_fake(async |server| {
        let mut creations = 0;
        for (field, weaken) in cases {
            machine(server).rewrite_containers(Op::CreateContainer, weaken);
            if creations == 0 {
                server.apply(&web_app(server, "page").await).await;
            } else {
                server.cli(&["reconcile", "container/page-web"]).await;
            }
            creations += 1;
            server.wait_for_why("app/page", field).await;
            server.wait_for_summary("App", "page", "NeedsYou").await;
        }
        restart_and_resync(server).await;
        assert_eq!(count(server, "create container", "page-web"), creations);
        assert_eq!(server.container("page-web").await.unwrap().state.status, "created");

        // Fewer capabilities are no danger.
        machine(server).rewrite_containers(Op::CreateContainer, |it| it.capabilities.clear());
        server.cli(&["reconcile", "container/page-web"]).await;
        server.wait_until_ready("page").await;
    });
}

#[test]
fn changed_network_is_used_and_is_reported_once() {
    on_fake(async |server| {
        machine(server).rewrite_networks(&["option unknown=1"]);
        server.install(&web_app(server, "page").await).await;
        restart_and_resync(server).await;
        assert_eq!(count(server, "create network", "page"), 1);
        assert_eq!(server.count_events("Network", "page", "RequestChanged", "option unknown=1").await, 1);

        machine(server).edit_network(&server.docker_name("page"), "attachable");
        server.resync().await;
        server.wait_for_event("Network", "page", "Drifted", "attachable", 0).await;
        server.wait_until_ready("page").await;
        assert_eq!(count(server, "create network", "page"), 2);
    });
}

#[test]
fn weaker_network_gets_no_container() {
    on_fake(async |server| {
        machine(server)
            .rewrite_networks(&["option com.docker.network.bridge.gateway_mode_ipv4=nat-unprotected"]);
        server.apply(&web_app(server, "page").await).await;
        server.wait_for_why("app/page", "nat-unprotected").await;
        restart_and_resync(server).await;
        assert_eq!(server.get("Network", "page")["status"]["reason"], "SandboxWeakened");
        assert_eq!(count(server, "create network", "page"), 1);
        assert_eq!(server.container("page-web").await, None);

        machine(server).rewrite_networks(&[]);
        server.cli(&["reconcile", "network/page"]).await;
        server.wait_until_ready("page").await;
    });
}
