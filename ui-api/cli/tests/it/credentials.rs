//! Credentials outside of Secrets: exports warn about them, and neither support bundles nor viewers get them.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;

use hearth_cli::exit::Exit;

use super::exec::{create_token, run_as};
use super::full_server::{FullServer, wait_until_idle};

const MANIFESTS: &str = r#"
apiVersion: hearth.dev/v1
kind: NotificationChannel
metadata: { name: chat }
spec:
  webhook: { url: "http://127.0.0.1:1/PLANT1" }
  minimumSeverity: Critical
---
apiVersion: hearth.dev/v1
kind: App
metadata: { name: wiki }
spec:
  mainService: web
  values:
    - { name: REPO, value: "https://joe:PLANT2@git.example/wiki" }
    - { name: TZ, value: Europe/Paris }
  compose: |
    services:
      web:
        image: ghcr.io/example/auth-wiki:2.1
        expose: ["8080"]
        environment:
          REPO: ${REPO}
          SLACK_WEBHOOK: https://chat.example/services/T/B/PLANT3abc
        configs: [{ source: ldap, target: /etc/ldap.ini }]
      says:
        image: busybox:1
        command: [sh, -c, "echo calling https://monitor.example/ping/PLANT4 now; exit 0"]
        restart: "no"
    configs:
      ldap:
        content: "[ldap]\nbind_password = PLANT5\npsk = PLANT6\n"
"#;

#[tokio::test(flavor = "multi_thread")]
async fn inline_credentials_are_reported_or_removed() {
    let server = FullServer::start().await;
    // The first values remain only in the history.
    for manifests in [MANIFESTS.replace("PLANT2", "PLANT7").replace("PLANT1", "PLANT8"), MANIFESTS.into()] {
        let output = server.apply(&manifests, &[]).await;
        assert_eq!(output.exit, Exit::Done, "{output:?}");
    }
    server.until(&["logs", "app/wiki"], "PLANT4").await;
    wait_until_idle(&server.running.engine()).await;
    assert_export_refuses_credentials(&server).await;

    let file = server.folder.path().join("home.tar").display().to_string();
    assert_eq!(server.run(&["support", "bundle", "--out", &file, "--yes"]).await.exit, Exit::Done);
    let bundle = String::from_utf8_lossy(&std::fs::read(&file).unwrap()).into_owned();
    let leaks: Vec<&str> = bundle.lines().filter(|line| line.contains("PLANT")).collect();
    assert!(leaks.is_empty(), "{leaks:#?}");
    for kept in
        ["image: ghcr.io/example/auth-wiki:2.1", "https://chat.example/", "http://wiki.local", "calling"]
    {
        assert!(bundle.contains(kept), "{kept}");
    }

    let viewer = create_token(&server, "viewer").await;
    for line in [
        "get apps,containers,revisions,channels -o json",
        "history app/wiki -o json",
        "history channel/chat -o json",
        "history -o json",
        "logs app/wiki",
        "export",
    ] {
        let output = run_as(&viewer, line).await;
        assert!(
            output.stdout.contains("(redacted)") && !output.stdout.contains("PLANT"),
            "{line}: {output:?}"
        );
    }
    assert!(!run_as(&viewer, "logs app/wiki --search PLANT").await.stdout.contains("calling"));
    let output = run_as(&viewer, "export app/wiki").await;
    assert!(output.stderr.contains("app/wiki: spec.values[REPO].value contains (redacted)"), "{output:?}");
    assert!(!output.stderr.contains("contains a credential"), "{output:?}");
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn log_of_failed_update_is_redacted_like_other_logs() {
    let server = FullServer::start().await;
    let manifest = |tag: u8, exit_code: u8| {
        let script = format!("echo calling https://monitor.example/ping/PLANT4 now; exit {exit_code}");
        let image = format!("example/wiki:{tag}");
        let services = serde_json::json!({ "services": {
            "migrate": { "image": image, "restart": "no", "command": ["sh", "-c", script] },
            "web": {
                "image": image, "expose": [80],
                "depends_on": { "migrate": { "condition": "service_completed_successfully" } },
            },
        } });
        let spec = serde_json::json!({ "mainService": "web", "compose": services.to_string() });
        format!("apiVersion: hearth.dev/v1\nkind: App\nmetadata: {{ name: wiki }}\nspec: {spec}\n")
    };
    assert_eq!(server.apply(&manifest(1, 0), &["--wait"]).await.exit, Exit::Done);
    let logs = ["logs", "wiki", "--failed-update"];
    assert_eq!(server.run(&logs).await.exit, Exit::NotFound);
    assert_eq!(server.apply(&manifest(2, 1), &["--wait"]).await.exit, Exit::Unhealthy);
    server.until(&["get", "app/wiki", "-o", "json"], "savedLogs").await;
    assert!(server.run(&logs).await.stdout.contains("PLANT4"));
    assert!(server.run(&["why", "wiki"]).await.stdout.contains("--failed-update"));

    let viewer = create_token(&server, "viewer").await;
    let file = server.folder.path().join("home.tar").display().to_string();
    assert_eq!(server.run(&["support", "bundle", "--out", &file, "--yes"]).await.exit, Exit::Done);
    assert!(!String::from_utf8_lossy(&std::fs::read(&file).unwrap()).contains("PLANT"));
    let from_bundle = server.run(&["--from", &file, "logs", "wiki", "--failed-update"]).await;
    for output in [run_as(&viewer, "logs wiki --failed-update").await, from_bundle] {
        assert!(output.stdout.contains("calling") && !output.stdout.contains("PLANT"), "{output:?}");
    }
    assert_eq!(run_as(&viewer, "logs wiki --failed-update --search PLANT").await.stdout, "");
    server.running.stop().await;
}

async fn assert_export_refuses_credentials(server: &FullServer) {
    let folder = server.folder.path().join("out").display().to_string();
    let output = server.run(&["export", "--to", &folder]).await;
    let expected = [
        "app.household.wiki.yaml: spec.values[REPO].value",
        "app.household.wiki.yaml: spec.compose, line 7 (SLACK_WEBHOOK)",
        "app.household.wiki.yaml: spec.compose, line 11",
        "app.household.wiki.yaml: spec.compose, line 15 (bind_password, psk)",
        "notificationchannel.household.chat.yaml: spec.webhook.url",
    ];
    assert_eq!(output.exit, Exit::Rejected, "{output:?}");
    assert!(!std::path::Path::new(&folder).exists());
    assert_eq!(output.stderr.matches(&folder).count(), expected.len(), "{output:?}");
    assert!(!output.stderr.contains("PLANT"), "{output:?}");
    let refused = server.run(&["export", "app/wiki"]).await;
    assert_eq!((refused.exit, refused.stdout.as_str()), (Exit::Rejected, ""), "{refused:?}");
    let requested = server.run(&["export", "--to", &folder, "--with-secrets"]).await;
    for field in expected {
        assert!(output.stderr.contains(&format!("{folder}/{field}")), "{field}: {output:?}");
        assert!(
            requested.stderr.contains(&format!("warning: {folder}/{field} contains")),
            "{field}: {requested:?}"
        );
    }
    let output = server.run(&["diff", "-f", &folder]).await;
    assert_eq!((output.exit, output.stdout.as_str()), (Exit::Done, ""), "{output:?}");
    let output = server.run(&["export", "app/wiki", "-o", "json", "--quiet", "--with-secrets"]).await;
    assert!(output.stdout.contains("PLANT2") && !output.stdout.contains("warning"), "{output:?}");
    assert!(output.stderr.contains("warning: app/wiki: spec.values[REPO].value"), "{output:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn new_channel_keeps_its_url_in_a_secret() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/PLANT", listener.local_addr().unwrap());
    let webhook = std::thread::spawn(move || {
        let (mut stream, _) = listener.accept().unwrap();
        let request = BufReader::new(&stream).lines().next().unwrap().unwrap();
        stream.write_all(b"HTTP/1.1 204 No Content\r\n\r\n").unwrap();
        (request, stream)
    });
    let server = FullServer::start().await;
    let output = server.run(&["notify", "add", "chat", "--webhook", &url, "--severity", "critical"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert_eq!(webhook.join().unwrap().0, "POST /PLANT HTTP/1.1");
    let output = server.run(&["export"]).await;
    assert!(
        output.stdout.contains("urlSecret: notify-chat.url") && !output.stdout.contains("PLANT"),
        "{output:?}"
    );
    assert!(
        output.stderr.contains("no credentials were detected") && !output.stderr.contains("warning"),
        "{output:?}"
    );
    let output = server.run(&["export", "--with-secrets"]).await;
    assert!(output.stderr.contains("secret/notify-chat.url: data.url contains a credential"), "{output:?}");
    server.running.stop().await;
}
