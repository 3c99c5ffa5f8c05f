//! Where apps run, in `hearth install`, `get`, `describe`, `status` and `machine list`.

use hearth_cli::exit::Exit;

use super::full_server::FullServer;

const ATTIC: &str = "apiVersion: hearth.dev/v1\nkind: Machine\nmetadata: { name: attic }\nspec: {}\n";

#[tokio::test(flavor = "multi_thread")]
async fn machines_are_named_once_there_are_several() {
    let server = FullServer::start().await;
    let output = async |line: &str| {
        let output = server.run(&Vec::from_iter(line.split(' '))).await;
        assert_eq!(output.exit, Exit::Done, "{output:?}");
        output.stdout
    };
    for line in ["install vaultwarden --yes --no-wait", "get apps", "describe vaultwarden", "status"] {
        let text = output(line).await;
        assert!(!text.contains("Machine") && !text.contains("MACHINE"), "{text}");
    }
    let refused = server.run(&["install", "vaultwarden", "--name", "keys", "--yes", "--node", "attic"]).await;
    assert!(refused.exit != Exit::Done && refused.stderr.contains("attic"), "{refused:?}");

    assert_eq!(server.apply(ATTIC, &[]).await.exit, Exit::Done);
    server.until(&["install", "vaultwarden", "--name", "keys", "--dry-run"], "--node attic").await;
    for (line, start, end) in [
        ("install vaultwarden --name keys --yes --no-wait --node attic", "attic", "(chosen)"),
        ("get apps", "keys", "attic"),
        ("get apps", "vaultwarden", "main"),
        ("get app/keys", "keys", "attic"),
        ("describe keys", "Machine", "attic"),
        ("machine list", "attic", "keys"),
        ("status", "attic", "keys"),
    ] {
        let text = output(line).await;
        assert!(text.lines().any(|row| row.trim().starts_with(start) && row.ends_with(end)), "{text}");
    }
}
