//! An app without the grant `internet` reaches no other machine, and changing the grant replaces its network.

use serde_json::json;

use crate::test_server::{on_separate_docker, web_app};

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
