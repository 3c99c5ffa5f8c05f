//! Other calls, tricks with paths and HTTP, and what is not the server's.

use base64::prelude::{BASE64_URL_SAFE, Engine};
use hearth_gate::Rule;
use serde_json::{Value, json};

use crate::fixture::{CREATE, Fixture, changed, request, rows};
use crate::recorder::image_id;

pub(crate) const UNSUPPORTED: &str = "
    POST /containers/own_web/exec | POST /exec/1/start | POST /containers/own_web/attach | GET /containers/own_web/attach/ws
    POST /containers/own_web/update | POST /containers/own_web/rename?name=x | POST /containers/own_web/restart
    POST /containers/own_web/kill | PUT /containers/temporary/archive?path=/ | HEAD /containers/own_web/archive?path=/
    GET /containers/own_web/export | GET /containers/own_web/top?ps_args=x | POST /containers/own_web/copy
    POST /containers/own_web/checkpoints | POST /containers/own_web/start?checkpoint-dir=/ | POST /containers/prune
    POST /build?remote=x | POST /session | POST /grpc | POST /commit | POST /images/load | POST /images/prune | POST /auth
    POST /images/web:1/tag?repo=x | POST /images/web:1/push | GET /images/web:1/get | GET /images/json | GET /system/df
    POST /volumes/create | GET /volumes | POST /plugins/pull | POST /swarm/init | POST /services/create | GET /secrets
    POST /images/create?fromSrc=-&repo=web&tag=1 | POST /images/create?fromImage=web | POST /networks/prune
    POST /images/create?fromImage=web&tag=1&fromImage=x | POST /images/create?fromImage=web&tag=1;fromSrc=x
    POST /images/create?fromImage=web%26fromSrc=x&tag=1 | DELETE /images/web:1?force=true
    DELETE /containers/own_web?link=true | POST /containers/own_web/stop?signal=HUP | GET /containers/json
    GET /containers/json?filters=%7B%7D | GET /events?filters=%7B%22label%22:%5B%22password=a%22%5D%7D
    GET //info | GET /info/ | GET /./info | GET /INFO | GET /%69nfo | GET /v1.41/info | GET /info;x | get /info
    GET /images/../containers/hearth-server/json | GET /images/%2e%2e/containers/hearth-server/json
    GET /images/a%2f..%2f..%2fcontainers/json | GET /images/web:1/get%3f/json | GET /networks/ | GET /networks/..
    GET /containers/own_web/../hearth-server/logs | GET /containers/own_web%00/logs | GET /containers/own_web/link/logs
    DELETE /images/web/../../containers/hearth-server | OPTIONS /info
    POST /containers/own_web/pause | POST /containers/own_web/unpause
";

#[tokio::test]
async fn refuses_other_calls_and_path_tricks() {
    let gate = Fixture::recording();
    for line in rows(UNSUPPORTED) {
        for body in ["", "{}"] {
            gate.assert_refused(&request(line, body), Rule::Unsupported).await;
        }
    }
    for version in ["", "/v1.23", "/v1.40", "/v1.99", "/v1.041", "/v1.41.0", "/v2.41", "http://docker/v1.41"]
    {
        let start = format!("POST {version}/containers/own_web/start HTTP/1.1\r\n\r\n");
        gate.assert_refused(&start, Rule::Unsupported).await;
    }
}

#[tokio::test]
async fn refuses_unusual_http() {
    let gate = Fixture::recording();
    let body = gate.valid_bodies().await.0.to_string();
    let with = |request: String, header: &str| request.replacen("Host: docker", header, 1);
    let chunks = format!("{:x}\r\n{body}\r\n0\r\n\r\n", body.len());
    let form = "Content-Type: application/x-www-form-urlencoded";
    for request in [
        request("POST /containers/own_web/start", r#"{"Privileged":true}"#),
        with(request("POST /images/create?fromImage=web&tag=1", "fromSrc=x"), form),
        with(request(CREATE, &chunks), "Transfer-Encoding: chunked"),
        request(CREATE, "").replace("Content-Length: 0", "Transfer-Encoding: chunked") + &chunks,
        with(request(CREATE, &body), "Transfer-Encoding : chunked"),
        with(request(CREATE, &body), "Content-Length: 0"),
        with(request(CREATE, &body), "Content-Encoding: gzip"),
        with(request("GET /containers/own_web/logs", ""), "Connection: Upgrade\r\nUpgrade: tcp"),
        with(request("GET /info", ""), "Upgrade: h2c"),
        with(request("GET /info", ""), &format!("Padding: {}", "x".repeat(100_000))),
        request(CREATE, body + &" ".repeat(1 << 20)),
        "CONNECT docker:80 HTTP/1.1\r\n\r\n".into(),
    ] {
        gate.assert_refused(&request, Rule::Unsupported).await;
    }
}

#[tokio::test]
async fn forwards_only_known_fields_of_credentials() {
    let gate = Fixture::recording();
    let known = r#"{"username":"ana","password":"???>>>","serveraddress":"index.docker.io"}"#;
    let header = |json: &str| format!("x-registry-auth: {}", BASE64_URL_SAFE.encode(json));
    for line in ["POST /images/create?fromImage=web&tag=1", "GET /distribution/web:1/json"] {
        let with = |json: &str| request(line, "").replace("Host: docker", &header(json));
        gate.send(with(&known.replace('}', r#","other":1}"#))).await;
        let [forwarded] = &gate.take_requests()[..] else { panic!("expected one request") };
        assert!(forwarded.line == line && forwarded.headers.contains(&BASE64_URL_SAFE.encode(known)));
        gate.assert_refused(&with("{}"), Rule::Unsupported).await;
    }
}

#[tokio::test]
async fn forwards_no_header_and_no_second_request() {
    let gate = Fixture::recording();
    let first = request("POST /containers/renamed/stop?%74=1", "").replace("Host", "X-Registry-Auth");
    gate.send(first + &request("DELETE /containers/own_web", "")).await;
    let [forwarded] = &gate.take_requests()[..] else { panic!("expected one request") };
    assert_eq!(forwarded.line, "POST /containers/id-renamed/stop?t=1");
    assert!(!forwarded.headers.to_lowercase().contains("auth"));
}

#[tokio::test]
async fn prepares_stop_only_for_own_container_by_id() {
    let gate = Fixture::recording();
    for name in ["hearth-server", "own_squatter", "inherits", "neighbour", "temporary", "absent", "own_web"] {
        gate.send(request(&format!("POST /containers/{name}/stop?t=1"), "")).await;
    }
    gate.send(request("GET /containers/own_web/logs", "")).await;
    gate.state().is_server_refused = true;
    gate.send(request("POST /containers/renamed/stop?t=1", "")).await;
    assert_eq!(gate.state().prepared_stops, ["id-own_web"]);
}

#[tokio::test]
async fn leaves_foreign_containers_and_networks_alone() {
    let gate = Fixture::recording();
    let connect = |network: &str, container: &str| {
        let body = json!({ "Container": container, "EndpointConfig": { "Aliases": [] } });
        request(&format!("POST /networks/{network}/connect"), body)
    };
    for name in
        ["hearth-server", "id-hearth-server", "own_squatter", "inherits", "inherits-temporary", "neighbour"]
    {
        for line in
            rows("POST $/start | POST $/stop | DELETE $ | GET $/logs | GET $/stats | GET $/archive?path=/")
        {
            gate.assert_refused(
                &request(&line.replace('$', &format!("/containers/{name}")), ""),
                Rule::Foreign,
            )
            .await;
        }
        gate.assert_refused(&connect("own_net", name), Rule::Foreign).await;
        let body = json!({ "Container": name, "Force": true });
        gate.assert_refused(&request("POST /networks/hearth-server/disconnect", body), Rule::Foreign).await;
    }
    for name in ["hearth-server", "host", "bridge", "own_squatter"] {
        gate.assert_refused(&connect(name, "own_web"), Rule::Foreign).await;
        gate.assert_refused(&request(&format!("DELETE /networks/{name}"), ""), Rule::Foreign).await;
    }
    gate.assert_refused(&connect("own_other", "own_web"), Rule::Undeclared).await;
    gate.assert_refused(&connect("own_net", "own_web/json?"), Rule::Unsupported).await;
}

#[tokio::test]
async fn runs_commands_only_in_declared_containers_of_apps() {
    let gate = Fixture::recording();
    let valid = json!({ "words": ["id"], "hasInput": false, "hasTerminal": false });
    let plain = |name: &str, body: &Value| request(&format!("POST /containers/{name}/command"), body);
    let run = |name: &str, body: &Value| plain(name, body).replace("Host: docker", "Upgrade: hearth-command");
    for name in ["hearth-server", "id-hearth-server", "own_squatter", "inherits", "temporary", "neighbour"] {
        gate.assert_refused(&run(name, &valid), Rule::Foreign).await;
    }
    for change in [r#"User "0""#, "Privileged true"] {
        gate.assert_refused(&run("own_web", &changed(&valid, change)), Rule::Unsupported).await;
    }
    gate.assert_refused(&plain("own_web", &valid), Rule::Unsupported).await;
    gate.assert_refused(&run("renamed", &valid), Rule::Forbidden).await;
    gate.state().is_proxy = true;
    gate.assert_refused(&run("own_web", &valid), Rule::Forbidden).await;
    gate.reset();
    gate.state().container.uid = "another".into();
    gate.assert_refused(&run("own_web", &valid), Rule::Undeclared).await;
    gate.reset();
    assert!(gate.send(run("own_web", &valid)).await.starts_with("HTTP/1.1 101"));
    assert!(gate.take_requests().iter().any(|request| request.line == "POST /containers/id-own_web/exec"));
}

#[tokio::test]
async fn creates_only_declared_private_bridges() {
    let gate = Fixture::recording();
    let (_, body) = gate.valid_bodies().await;
    let unsupported = r#"Options {"com.docker.network.bridge.name":"eth0"} | IPAM.Driver "x" | IPAM.Config []
        ConfigFrom {"Network":"x"} | Scope "swarm" | IPAM.Config.0.AuxiliaryAddresses {}"#;
    let forbidden = r#"Driver "macvlan" | Driver "host" | Name "hearth-server" | CheckDuplicate false | EnableIPv6 true
        IPAM.Config.0.Subnet "8.8.8.0/24" | IPAM.Config.0.Subnet "127.0.0.0/24" | IPAM.Config.0.Subnet "10.0.0.0/8""#;
    let undeclared = r#"Internal false | Labels {} | IPAM.Config.0.Subnet "10.89.5.0/24"
        IPAM.Config.0.Gateway "10.89.4.9" | IPAM.Config.0.IPRange "10.89.4.0/24""#;
    for (table, rule) in
        [(unsupported, Rule::Unsupported), (forbidden, Rule::Forbidden), (undeclared, Rule::Undeclared)]
    {
        for change in rows(table) {
            gate.assert_refused(&request("POST /networks/create", changed(&body, change)), rule).await;
        }
    }
}

#[tokio::test]
async fn changes_only_declared_images_and_never_the_agents() {
    let gate = Fixture::recording();
    gate.state().images.extend(["hearth.invalid/server:1".into(), image_id('b'), "b".into(), "c".into()]);
    for (line, rule) in [
        ("POST /images/create?fromImage=hearth.invalid/server&tag=1", Rule::Forbidden),
        ("DELETE /images/hearth.invalid/server:1", Rule::Forbidden),
        (&format!("DELETE /images/{}", image_id('b')), Rule::Forbidden),
        ("DELETE /images/b", Rule::Forbidden),
        ("DELETE /images/c", Rule::Undeclared),
        ("DELETE /images/private:1", Rule::Undeclared),
        ("POST /images/create?fromImage=web&tag=2", Rule::Undeclared),
        ("GET /distribution/web:2/json", Rule::Undeclared),
        ("GET /distribution/10.0.0.1/web:1/json", Rule::Undeclared),
    ] {
        gate.assert_refused(&request(line, ""), rule).await;
    }
    for line in ["POST /images/create?fromImage=web&tag=1", "DELETE /images/web:1"] {
        let response = gate.send(request(line, "")).await;
        assert_eq!(gate.take_requests().pop().expect(&response).line, line);
    }
}

#[tokio::test]
async fn reaches_by_digest_only_pinned_and_nameless_images() {
    let gate = Fixture::recording();
    let [pinned, private, nameless] = ['a', 'c', 'd'].map(image_id);
    gate.state().images.push(pinned.clone());
    for line in [
        format!("DELETE /images/{private}"),
        format!("GET /distribution/web@{private}/json"),
        format!("GET /distribution/10.0.0.1/web@{pinned}/json"),
    ] {
        gate.assert_refused(&request(&line, ""), Rule::Undeclared).await;
    }
    for line in [format!("DELETE /images/{nameless}"), format!("GET /distribution/web@{pinned}/json")] {
        let response = gate.send(request(&line, "")).await;
        assert_eq!(gate.take_requests().pop().expect(&response).line, line);
    }
}

#[tokio::test]
async fn refused_server_reads_but_changes_nothing() {
    let gate = Fixture::recording();
    gate.state().is_server_refused = true;
    assert!(gate.send(request("DELETE /containers/own_web", "")).await.contains("another store"));
    assert!(gate.send(request("GET /containers/own_web/json", "")).await.contains("id-own_web"));
    assert_eq!(gate.take_requests().len(), 0);
}
