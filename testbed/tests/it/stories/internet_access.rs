//! An app without the grant `internet` reaches no other machine, and changing the grant replaces its network. Nor does a
//! service whose networks are internal.

use serde_json::json;

use crate::test_server::{app, on_separate_docker, web_app};

/// A machine of its own behind the daemon's default route, which answers at 192.0.2.2:80. It ends with the daemon.
const OTHER_MACHINE: &str = r#"
    unshare --net busybox nc -ll -p 80 -e echo outside </dev/null >/dev/null 2>&1 &
    while [ "$(readlink /proc/$!/ns/net)" = "$(readlink /proc/self/ns/net)" ]; do sleep 0.05; done
    ip link add uplink type veth peer name uplink netns $!
    ip address add 192.0.2.1/24 dev uplink
    ip link set uplink up
    nsenter --target $! --net sh -ec 'ip address add 192.0.2.2/24 dev uplink; ip link set uplink up'
    ip route add default via 192.0.2.2"#;

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_app_without_internet_reaches_no_machine() {
    on_separate_docker(async |server, dockerd| {
        dockerd.run(OTHER_MACHINE);
        let (real, name) = (server.machine.real().unwrap(), server.docker_name("page-web"));
        let mut page = web_app(server, "page").await;
        for (networks, internet) in (1..).zip([true, false, true]) {
            page["spec"]["permissions"] = json!({ "internet": internet });
            server.apply(&page).await;
            server.wait_for_event("Network", "page", "Created", "", networks - 1).await;
            server.wait_until_idle().await;
            server.wait_until_ready("page").await;
            server.wait_until_served("page").await;
            let (_, answer) = real.exec(&name, &["timeout", "5", "nc", "192.0.2.2", "80"]).await;
            assert_eq!(answer == "outside\n", internet, "{answer}");
            assert_eq!(server.count_events("Network", "page", "Created", "").await, networks);
        }
    });
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_service_on_internal_network_stays_inside() {
    on_separate_docker(async |server, dockerd| {
        dockerd.run(OTHER_MACHINE);
        let (real, image) = (server.machine.real().unwrap(), server.machine.image("web:1").await);
        for (inside, has_internet) in [(json!(["back"]), false), (json!(["back", "default"]), true)] {
            let services = json!({
                "web": { "image": image, "expose": ["8080"], "networks": ["back", "default"] },
                "worker": { "image": image, "expose": ["8080"], "networks": inside },
            });
            let mut shop = app("shop", &services);
            shop["spec"]["compose"] =
                json!({ "services": services, "networks": { "back": { "internal": true } } })
                    .to_string()
                    .into();
            server.apply(&shop).await;
            server.wait_until_idle().await;
            server.wait_until_ready("shop").await;
            server.wait_until_served("shop").await;
            let run =
                async |service: &str, words: &[&str]| real.exec(&server.docker_name(service), words).await;
            let call = ["timeout", "5", "nc", "192.0.2.2", "80"];
            assert_eq!(run("shop-web", &call).await.1, "outside\n");
            assert_eq!(run("shop-worker", &call).await.1 == "outside\n", has_internet);
            assert_eq!(run("shop-web", &["wget", "-qO-", "http://worker:8080/"]).await.0, 0);
            let networks = server.container("shop-web").await.unwrap().networks;
            assert_eq!(networks.len(), if has_internet { 1 } else { 2 });
        }
    });
}
