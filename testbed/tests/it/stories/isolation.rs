//! An app cannot reach the proxy's admin API or other apps, and cannot take over the address of another app.

use hearth_engine::Key;
use hearth_kinds::network::Subnet;
use serde_json::json;

use crate::test_server::{TestServer, app, on_fake, on_real, web_app};

#[test]
fn fake_app_calls_only_granted_apps() {
    on_fake(async |server| {
        let mut photos = web_app(server, "photos").await;
        photos["spec"]["permissions"] = json!({ "apps": ["music"] });
        for app in [photos, web_app(server, "music").await, web_app(server, "notes").await] {
            server.install(&app).await;
        }
        let machine = server.machine.fake().expect("runs on the fake machine");
        let calls = [("photos", "photos"), ("photos", "music"), ("photos", "notes"), ("music", "photos")];
        let status = |(from, to): (&str, &str)| {
            machine.http_get_from(&server.docker_name(&format!("{from}-web")), &format!("{to}.local")).status
        };
        server
            .wait_for("every app may call what it was granted", async || {
                (calls.map(status) == [200, 200, 403, 403]).then_some(())
            })
            .await;
    });
}

#[test]
#[ignore = "needs the real machine"]
fn real_app_reaches_only_granted_apps() {
    on_real(app_reaches_only_granted_apps);
}

async fn app_reaches_only_granted_apps(server: &TestServer) {
    let real = server.machine.real().expect("runs on a real machine");
    install_echo(server).await;
    server.install(&web_app(server, "other").await).await;
    server.wait_until_served("other").await;
    let page = server.get_page("other").await;
    assert!(page.body.contains("Hello from other"), "another app has its visitors: {}", page.body);
    let mut inside = web_app(server, "inside").await;
    inside["spec"]["permissions"] = json!({ "apps": ["echo"], "internet": false });
    server.install(&inside).await;
    let container = server.docker_name("inside-web");
    let connects = async |address: &str, port: u16| {
        let words = ["timeout", "3", "nc", "-w", "2", address, &port.to_string(), "-e", "true"];
        real.exec(&container, &words).await.0 == 0
    };
    assert!(connects("127.0.0.1", 8080).await, "the test program works");
    let gateway = gateway(server, "inside");
    assert!(!connects(&gateway, 2019).await, "the admin API listens on no port");
    let mounts = real.inspect(&container).await["Mounts"].to_string();
    assert!(!mounts.contains("admin") && !mounts.contains("docker.sock"), "{mounts}");
    let other = server.container("other-web").await.unwrap().networks.remove(0).ip;
    assert!(!connects(&other, 8080).await, "another app by its address");
    let name = server.docker_name("other-web");
    assert!(!connects(&name, 8080).await, "another app by the name {name}");

    // Through the proxy, whose address every container knows.
    let port = server.config.edge_http_port;
    let get = async |from: &str, address: &str, host: &str| {
        let url = format!("http://{address}:{port}/");
        let words = ["wget", "-q", "-O", "-", "--header", &format!("Host: {host}"), &url];
        real.exec(&server.docker_name(from), &words).await.1
    };
    let page = get("inside-web", "echo.local", "echo.local").await;
    let own_address = server.container("inside-web").await.unwrap().networks.remove(0).ip;
    assert!(page.contains(&format!("X-Forwarded-For: {own_address}")), "a granted app: {page}");
    assert!(get("inside-web", &gateway, "inside.local").await.contains("Hello from inside"));
    for (from, address, host) in
        [("inside-web", "echo.local", "other.local"), ("other-web", gateway.as_str(), "inside.local")]
    {
        let page = get(from, address, host).await;
        assert!(page.contains("403"), "{from} to {host}: {page}");
    }
    let page = server.get_page("echo").await;
    assert!(page.body.contains("X-Forwarded-For: 127.0.0.1"), "a visitor is no app: {}", page.body);
}

/// An app that answers with the request, and claims the names of the containers of another app.
async fn install_echo(server: &TestServer) {
    // The proxy discards an answer that arrives before it has sent its request.
    let answer = r#"request=$$(while read -r line && [ $${#line} -gt 1 ]; do echo "$$line"; done)
        printf 'HTTP/1.0 200 OK\n\n%s\n' "$$request""#;
    let command = r#"exec nc -ll -p 8080 -e sh -c "$$ANSWER""#;
    let names = [server.docker_name("other-web"), "other-web".to_owned(), "other.local".to_owned()];
    let web = json!({
        "image": server.machine.image("web:1").await, "expose": ["8080"], "stop_grace_period": "1s",
        "entrypoint": ["sh", "-c"], "command": [command], "environment": { "ANSWER": answer },
        "networks": { "default": { "aliases": names } },
    });
    server.install(&app("echo", &json!({ "web": web }))).await;
}

/// The address of the proxy on the network of an app.
fn gateway(server: &TestServer, app: &str) -> String {
    let network = server.store().get(&Key::new("Network", "household", app)).unwrap();
    let subnet: Subnet = network.spec()["subnet"].as_str().unwrap().parse().unwrap();
    subnet.gateway().to_string()
}
