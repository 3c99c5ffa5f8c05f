//! A command that changes one setting keeps the others, and their Secrets.

use std::net::{SocketAddr, TcpListener};

use hearth_cli::exit::Exit;
use hearth_fake::SAMPLE_REPOSITORY;
use serde_json::{Value, json};

use super::full_server::FullServer;

/// Nothing listens there, so a test message fails at once.
fn closed_port() -> SocketAddr {
    TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap()
}

async fn run(server: &FullServer, command: &str) -> String {
    let output = server.run(&Vec::from_iter(command.split(' '))).await;
    output.stdout + &output.stderr
}

async fn read(server: &FullServer, object: &str) -> Value {
    let text = run(server, &format!("get {object} -o json")).await;
    serde_json::from_str(&text).expect(&text)
}

async fn create(server: &FullServer, kind: &str, metadata: Value, body: Value) {
    let (version, field) = if kind == "Secret" { ("v1", "stringData") } else { ("hearth.dev/v1", "spec") };
    let object = json!({ "apiVersion": version, "kind": kind, "metadata": metadata, field: body });
    let output = server.apply(&object.to_string(), &[]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
}

fn list_keys(server: &FullServer, namespace: &str, name: &str) -> Vec<String> {
    let secret = server.running.store.get(&hearth_engine::Key::new("Secret", namespace, name));
    secret.expect("the Secret is kept").to_value()["data"].as_object().unwrap().keys().cloned().collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn channel_keeps_its_account_and_quiet_hours() {
    let (server, address) = (FullServer::start().await, closed_port());
    create(&server, "Secret", json!({ "name": "notify-phone" }), json!({ "token": "t" })).await;
    let mut spec = json!({
        "ntfy": { "url": format!("http://{address}/old") }, "credentials": "notify-phone",
        "minimumSeverity": "Critical", "quietHours": { "start": "22:00", "end": "07:00" },
    });
    create(&server, "NotificationChannel", json!({ "name": "phone" }), spec.clone()).await;
    spec["ntfy"] = json!({ "urlSecret": "notify-phone.url" });
    for topic in ["new", "newer"] {
        let text = run(&server, &format!("notify add phone --ntfy http://{address}/{topic}")).await;
        // The second test message follows the first at once, and is attempted too.
        assert!(text.contains("saved channel/phone") && text.contains("was not delivered"), "{text}");
        assert_eq!(read(&server, "channel/phone").await["spec"], spec);
    }
    // The token is neither sent to another server nor deleted.
    let text = run(&server, &format!("notify add phone --ntfy https://{address}/new")).await;
    assert!(text.contains("saved for another server"), "{text}");
    assert_eq!(list_keys(&server, "household", "notify-phone"), ["token"]);
    run(&server, "set channel/phone credentials-").await;
    let text = run(&server, &format!("notify add phone --ntfy https://{address}/new")).await;
    assert!(text.contains("saved channel/phone"), "{text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn new_sender_keeps_the_smtp_account_and_port() {
    let (server, address) = (FullServer::start().await, closed_port());
    let metadata = json!({ "name": "mail-password", "namespace": "system" });
    create(&server, "Secret", metadata, json!({ "password": "p" })).await;
    let mut spec = json!({
        "host": "127.0.0.1", "port": address.port(), "security": "Tls", "from": "old@example.org",
        "username": "home", "credentials": "mail-password",
    });
    create(&server, "MailServer", json!({ "name": "home" }), spec.clone()).await;
    run(&server, "email set 127.0.0.1 --sender new@example.org").await;
    spec["from"] = "new@example.org".into();
    assert_eq!(read(&server, "mailserver/home").await["spec"], spec);
    assert_eq!(list_keys(&server, "system", "mail-password"), ["password"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn new_certificate_keeps_the_git_token_and_path() {
    let server = FullServer::start().await;
    let metadata = json!({ "name": "git-lab", "namespace": "system" });
    create(&server, "Secret", metadata, json!({ "token": "t" })).await;
    let spec = json!({
        "url": SAMPLE_REPOSITORY, "branch": "next", "path": "server", "intervalSeconds": 60,
        "credentials": "git-lab", "prune": false, "suspend": true,
    });
    create(&server, "GitSource", json!({ "name": "lab" }), spec.clone()).await;
    let file = server.folder.path().join("ca.crt");
    std::fs::write(&file, "certificate").unwrap();
    run(&server, &format!("git connect {SAMPLE_REPOSITORY} --name lab --ca-file {}", file.display())).await;
    assert_eq!(read(&server, "gitsource/lab").await["spec"], spec);
    let mut keys = list_keys(&server, "system", "git-lab");
    keys.sort();
    assert_eq!(keys, ["ca.crt", "token"]);
}
