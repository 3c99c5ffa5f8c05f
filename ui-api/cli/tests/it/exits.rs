//! Each exit code, from commands that end with it.

use hearth_cli::exit::Exit;
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::test_server::TestServer;

const SHELF: &str = "apiVersion: hearth.dev/v1\nkind: Volume\nmetadata: { name: shelf }\nspec: { instance: shelf, path: films }\n";

/// Starts a server that gives the same response to every request.
async fn start_fixed_server(status: &'static str, body: &'static str) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(async move {
        while let Ok((mut connection, _)) = listener.accept().await {
            let mut request = [0; 4096];
            let _ = connection.read(&mut request).await;
            let length = body.len();
            let response = format!(
                "HTTP/1.1 {status}\r\ncontent-type: application/json\r\ncontent-length: {length}\r\nconnection: close\r\n\r\n{body}"
            );
            let _ = connection.write_all(response.as_bytes()).await;
        }
    });
    address
}

#[tokio::test(flavor = "multi_thread")]
async fn commands_end_with_documented_exit_codes() {
    let server = TestServer::start().await;
    let (good, bad) =
        (server.file("good.yaml", SHELF), server.file("bad.yaml", &SHELF.replace("path:", "paht:")));
    let responding = async |status, body| server.kubeconfig_for(&start_fixed_server(status, body).await);
    let broken =
        responding("500 Internal Server Error", r#"{"kind":"Status","code":500,"message":"it broke"}"#).await;
    let unreachable = server.kubeconfig_for("http://127.0.0.1:9");
    let behind_proxy = responding("502 Bad Gateway", "").await;
    let forbidden =
        responding("403 Forbidden", r#"{"kind":"Status","code":403,"message":"not yours"}"#).await;
    let here = server.kubeconfig().to_owned();
    let waiting = |most| ["wait", "volume/shelf", "--for", "ready", "--timeout", most];
    let (shortly, long) = (waiting("1s"), waiting("40s"));
    let compose = server.file("compose.yml", "services: { web: { image: x } }\n");
    let token = server.file("a.token", "hearth_0000");
    let mine = server.folder.path().join("mine.kubeconfig").display().to_string();
    let login = ["login", "127.0.0.1:9", "--token-file", &token];
    let table: [(Exit, &str, &[&str]); 41] = [
        (Exit::Differs, &here, &["diff", "-f", &good]),
        (Exit::Changed, &here, &["apply", "-f", &good, "--dry-run", "--detailed-exitcode"]),
        (Exit::Changed, &here, &["apply", "-f", &good, "--detailed-exitcode"]),
        (Exit::Done, &here, &["apply", "-f", &good, "--detailed-exitcode"]),
        (Exit::Usage, &here, &["get", "nonsense"]),
        (Exit::Rejected, &here, &["apply", "-f", &bad]),
        (Exit::NotFound, &here, &["get", "volume/nothing"]),
        (Exit::Conflict, &here, &["configuration", "save", &good]),
        (Exit::NotAllowed, &forbidden, &["get", "volumes"]),
        // No controller runs here.
        (Exit::TimedOut, &here, &shortly),
        (Exit::Unhealthy, &here, &long),
        (Exit::Unreachable, &unreachable, &["get", "volumes"]),
        (Exit::Unreachable, &behind_proxy, &["get", "volumes"]),
        (Exit::Bug, &broken, &["get", "volumes"]),
        (Exit::Done, &here, &["set", "volume/shelf", "mode=0750", "--dry-run"]),
        (Exit::Usage, &here, &["set", "volume/shelf", "mdoe=0750"]),
        (Exit::Rejected, &here, &["set", "volume/shelf", "owner={uid: x}"]),
        (Exit::NotFound, &here, &["set", "volume/nothing", "mode=0750"]),
        (Exit::NotAllowed, &forbidden, &["set", "volume/shelf", "mode=0750"]),
        (Exit::Unreachable, &unreachable, &["set", "volume/shelf", "mode=0750"]),
        (Exit::TimedOut, &here, &["set", "volume/shelf", "mode=0700", "--wait", "--timeout", "1s"]),
        (Exit::Done, &here, &["install", "photos", "--compose", &compose]),
        (Exit::Conflict, &here, &["install", "photos", "--compose", &compose]),
        (Exit::Rejected, &here, &["install", "notes", "--compose", &compose, "--set", "A-B=1"]),
        (Exit::NotFound, &here, &["install", "notes", "--compose", "/nowhere"]),
        (Exit::Usage, &here, &["install", "notes", "--set", "A"]),
        (Exit::Done, &here, &["upgrade", "photos", "--compose", &compose]),
        (Exit::NotFound, &here, &["upgrade", "nothing", "--compose", &compose]),
        (Exit::Usage, &here, &["uninstall", "photos", "--data"]),
        (Exit::NotFound, &here, &["uninstall", "nothing"]),
        (Exit::TimedOut, &here, &["uninstall", "photos", "--timeout", "1s"]),
        (Exit::Done, &here, &["export"]),
        (Exit::NotFound, &here, &["export", "app/nothing"]),
        (Exit::Rejected, &here, &["export", "tokens"]),
        (Exit::Unreachable, &mine, &login),
        (Exit::Usage, &mine, &["login", "http://home", "--token-file", &token]),
        (Exit::Done, &mine, &["context", "list"]),
        (Exit::NotFound, &mine, &["context", "use", "nothing"]),
        (Exit::Done, &unreachable, &["schema", "app"]),
        (Exit::NotFound, &unreachable, &["schema", "secret"]),
        (Exit::Usage, &unreachable, &["schema", "ap3"]),
    ];
    for (exit, kubeconfig, words) in table {
        if exit == Exit::Unhealthy {
            server
                .set_status(
                    "Volume",
                    "shelf",
                    serde_json::json!({ "summary": "NeedsYou", "reason": "DataMissing" }),
                )
                .await;
        }
        let output = server.run_with(kubeconfig, words).await;
        assert_eq!(output.exit, exit, "{words:?}: {output:?}");
    }
    for (code, _) in Exit::TABLE {
        // `ui-api/tests` covers interrupts, which need a process.
        let is_tested = code == Exit::Interrupted || table.iter().any(|(exit, ..)| *exit == code);
        assert!(is_tested, "{code:?}");
    }
}
