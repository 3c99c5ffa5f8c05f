//! A real backup fails, and a real ntfy server and a real SMTP server hear of it. A real container's usage is recorded.
#![expect(clippy::disallowed_methods, reason = "starts the servers, and reads them with their own clients")]

use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};

use hearth_linux::system::outage_sender;
use serde_json::{Value, json};

use super::{Webhook, pass_minutes};
use crate::machine::TestEnvironment;
use crate::test_server::{TestServer, free_port, on_fake, on_real, web_app};

/// What a user might call a target. It must arrive as it is, and add no header.
const NAME: &str = "Bücher \"USB\"\r\nBcc: other@example.org";
const TITLE_END: &str = "Bücher \"USB\"  Bcc: other@example.org";

struct Program(Child);

impl Drop for Program {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// `ADDRESS` in the command is replaced, and returned.
async fn serve(server: &TestServer, command: &[&str]) -> (Program, String) {
    let address = format!("127.0.0.1:{}", free_port());
    let arguments = command[1..].iter().map(|word| word.replace("ADDRESS", &address));
    let program = Program(Command::new(command[0]).args(arguments).stderr(Stdio::null()).spawn().unwrap());
    server.wait_for("the server listens", async || TcpStream::connect(&address).ok()).await;
    (program, address)
}

/// Without a rate limit, which polling would reach after 60 requests.
async fn serve_ntfy(server: &TestServer) -> (Program, String) {
    serve(
        server,
        &["ntfy", "serve", "--listen-http=ADDRESS", "--visitor-request-limit-exempt-hosts=127.0.0.1"],
    )
    .await
}

async fn serve_smtp(server: &TestServer, mailbox: &Path) -> (Program, String) {
    let command = ["/usr/bin/python3", "-m", "aiosmtpd", "--nosetuid", "--listen=ADDRESS"];
    let handler = ["--class=aiosmtpd.handlers.Mailbox", mailbox.to_str().unwrap()];
    serve(server, &[&command[..], &handler].concat()).await
}

fn output(command: &[&str]) -> Vec<String> {
    let output = Command::new(command[0]).args(&command[1..]).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap().lines().map(str::to_owned).collect()
}

fn ntfy_titles(topic: &str) -> Vec<String> {
    let lines = output(&["curl", "--silent", "--noproxy", "*", &format!("{topic}/json?poll=1")]);
    lines
        .iter()
        .map(|line| serde_json::from_str::<Value>(line).unwrap()["title"].as_str().unwrap().into())
        .collect()
}

/// Each is followed by the recipients, as the server has read them.
fn mail_subjects(mailbox: &Path) -> Vec<String> {
    let script = "import email, email.policy, pathlib, sys\n\
                  for file in pathlib.Path(sys.argv[1], 'new').iterdir():\n\
                  \tmail = email.message_from_bytes(file.read_bytes(), policy=email.policy.default)\n\
                  \tprint(mail['subject'], 'to', mail['x-rcptto'], mail['bcc'])";
    output(&["python3", "-c", script, mailbox.to_str().unwrap()])
}

#[test]
#[ignore = "needs the real machine"]
fn real_failed_backup_reaches_ntfy_and_mail_once() {
    on_real(async |server| {
        let folder = tempfile::tempdir().unwrap();
        let (mailbox, repository) = (folder.path().join("mail"), folder.path().join("backups"));
        let (_ntfy, ntfy) = serve_ntfy(server).await;
        let ((_smtp, smtp), topic) = (serve_smtp(server, &mailbox).await, format!("http://{ntfy}/home"));
        server.cli(&["notify", "add", "phone", "--ntfy", &topic, "--severity=error"]).await;
        server.advance_clock(std::time::Duration::from_secs(5));
        let mail = ["--mail=anna@example.org", "--smtp", &smtp, "--security=none", "--severity=error"];
        server.cli(&[&["notify", "add", "mail"][..], &mail].concat()).await;
        server.install(&web_app(server, "page").await).await;
        server.start_observers().await;

        let metadata = json!({ "name": "usb", "annotations": { "hearth.dev/display-name": NAME } });
        let spec = json!({ "folder": repository, "suspend": true });
        server.apply(&json!({ "apiVersion": "hearth.dev/v1", "kind": "BackupTarget", "metadata": metadata, "spec": spec })).await;
        server.cli(&["backup", "now", "home"]).await;
        std::fs::remove_dir_all(&repository).unwrap();
        server.try_cli(&["backup", "now"]).await;
        let failed_at = server.now();
        let about_backup =
            |all: Vec<String>| Vec::from_iter(all.into_iter().filter(|title| title.contains("USB")));
        let received = || [about_backup(ntfy_titles(&topic)), about_backup(mail_subjects(&mailbox))];
        server
            .wait_for("both have it", async || received().iter().all(|it| !it.is_empty()).then_some(()))
            .await;
        assert!(server.now().duration_since(failed_at).as_secs() < 60);

        server.stop().await;
        server.start().await;
        server.start_observers().await;
        pass_minutes(server, 3).await;
        let title = format!("Backup target {TITLE_END} is unavailable");
        assert_eq!(received(), [[title.clone()], [format!("{title} to anna@example.org None")]]);

        let usage = server.cli(&["top", "app/page", "--last=hour", "-o", "json"]).await;
        let averages = &serde_json::from_str::<Value>(&usage).unwrap()["items"][0]["averages"];
        assert!(
            averages["memoryBytes"].as_f64() > Some(10_000.0) && averages["sentBytesPerSecond"].is_f64(),
            "{averages}"
        );
    });
}

/// Runs the agent's sandbox over a connection to `address`. Returns whether the notification was delivered.
async fn send_outage(destination: Value, address: &str, is_over: bool) -> bool {
    let alert = json!({ "cause": "DockerStopped", "since": "2030-01-01T00:00:00Z", "isOver": is_over });
    let request = json!({ "channel": { "destination": destination }, "alert": alert }).to_string();
    let (binary, stream) = (TestEnvironment::from_env().binary, TcpStream::connect(address).unwrap());
    outage_sender::send(binary, request, stream).await.is_ok()
}

#[test]
#[ignore = "needs the real machine"]
fn real_sandbox_sends_outage_over_its_one_connection() {
    on_fake(async |server| {
        outage_sender::check(TestEnvironment::from_env().binary).await.unwrap();
        let folder = tempfile::tempdir().unwrap();
        let mailbox = folder.path().join("mail");
        let (_ntfy, ntfy) = serve_ntfy(server).await;
        let ((_smtp, smtp), topic) = (serve_smtp(server, &mailbox).await, format!("http://{ntfy}/home"));
        for is_over in [false, true] {
            assert!(send_outage(json!({ "ntfy": { "url": topic } }), &ntfy, is_over).await);
        }
        assert_eq!(ntfy_titles(&topic), ["Docker is not running", "Resolved: Docker is not running"]);
        let mail = json!({ "host": "smtp.example.org", "security": "None", "from": "a@example.org", "to": ["b@example.org"] });
        assert!(send_outage(json!({ "mail": mail }), &smtp, false).await);
        assert_eq!(mail_subjects(&mailbox), ["Docker is not running to b@example.org None"]);

        // The URL names another listener, which the sandbox must not reach.
        let (connected, named) = (Webhook::start(), Webhook::start());
        let address = connected.url.trim_start_matches("http://").trim_end_matches("/hook");
        let webhook = json!({ "webhook": { "url": named.url } });
        assert!(send_outage(webhook.clone(), address, false).await);
        connected.answer_with(307);
        assert!(!send_outage(webhook, address, true).await);
        assert_eq!((connected.titles().len(), named.titles().len()), (1, 0));
    });
}
