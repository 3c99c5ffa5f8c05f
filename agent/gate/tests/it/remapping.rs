//! A hostile server tries to leave the user namespace of a Docker with `userns-remap`.

use hearth_gate::Rule;
use serde_json::{Value, json};

use crate::fixture::{CREATE, Fixture, MAPPED, changed, request};

fn remapping_gate() -> Fixture {
    let gate = Fixture::recording();
    gate.state().mapped = Some(Vec::new());
    gate
}

/// The `HostConfig` that reaches Docker.
async fn create(gate: &Fixture, body: &Value) -> Value {
    let response = gate.send(request(CREATE, body)).await;
    gate.take_requests().pop().expect(&response).body.parse::<Value>().unwrap()["HostConfig"].take()
}

#[tokio::test]
async fn only_the_declared_host_network_is_unmapped() {
    let gate = remapping_gate();
    let (body, _) = gate.valid_bodies().await;
    let on_host = changed(&changed(&body, "NetworkingConfig null"), r#"HostConfig.NetworkMode "host""#);
    gate.assert_refused(&request(CREATE, &on_host), Rule::Undeclared).await;

    gate.state().container.spec.host_network = true;
    for body in [&body, &on_host] {
        let asking = changed(body, r#"HostConfig.UsernsMode "host""#);
        gate.assert_refused(&request(CREATE, asking), Rule::Unsupported).await;
    }
    assert_eq!(create(&gate, &body).await.get("UsernsMode"), None);
    let host = create(&gate, &on_host).await;
    assert_eq!(host["UsernsMode"], "host");
    assert_eq!(host["Mounts"][0]["Source"], gate.path("root/data"));

    gate.state().mapped = None;
    assert_eq!(create(&gate, &on_host).await.get("UsernsMode"), None);
}

#[tokio::test]
async fn maps_only_sources_that_passed_the_checks() {
    let gate = remapping_gate();
    let (body, _) = gate.valid_bodies().await;
    let mapped = |path| format!("{MAPPED}{}", gate.path(path));
    let host = create(&gate, &body).await;
    assert_eq!(host["Mounts"][0]["Source"], mapped("root/data"));
    assert_eq!(host["Mounts"][1]["Source"], mapped("root/given/0-1"));

    gate.state().mapped = Some(Vec::new());
    for source in [gate.path("root-sibling"), gate.path("root/link"), mapped("root/data"), mapped("root")] {
        let hostile = changed(&body, &format!("HostConfig.Mounts.0.Source {source:?}"));
        gate.collude(&hostile);
        gate.assert_refused(&request(CREATE, hostile), Rule::Forbidden).await;
    }
    assert_eq!(gate.state().mapped, Some(Vec::new()));
}

#[tokio::test]
async fn start_checks_what_a_mapped_mount_shows() {
    let gate = remapping_gate();
    let (path, start) = ("/containers/own_web/json", request("POST /containers/own_web/start", ""));
    let (data, mut container) = (gate.path("root/data"), gate.recorder.objects.lock().unwrap()[path].clone());
    container["Mounts"] =
        json!([{ "Type": "bind", "Source": format!("{MAPPED}{data}"), "Destination": "/data", "RW": true }]);
    container["HostConfig"]["Devices"] = json!([{ "PathOnHost": "/dev/net/tun" }]);
    let replace = |container| gate.recorder.objects.lock().unwrap().insert(path.into(), container);
    for (change, rule) in [
        (r#"HostConfig.UsernsMode "host""#, Rule::Forbidden),
        (r#"HostConfig.Devices.0.PathOnHost "/dev/ttyUSB0""#, Rule::Undeclared),
        (&format!(r#"Mounts.0.Source "{MAPPED}{}""#, gate.path("root")), Rule::Forbidden),
        (&format!(r#"Mounts.0.Source "{MAPPED}{data}/inner""#), Rule::Undeclared),
        (&format!(r#"Mounts.0.Source "/srv/.mapped{data}""#), Rule::Forbidden),
    ] {
        replace(changed(&container, change));
        gate.assert_refused(&start, rule).await;
    }
    replace(container);
    let response = gate.send(&start).await;
    assert_eq!(gate.take_requests().len(), 1, "{response}");
    assert_eq!(gate.state().mapped, Some(vec![data, "/dev/net/tun".into()]));
}
