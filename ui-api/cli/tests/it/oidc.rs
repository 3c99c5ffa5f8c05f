//! `hearth oidc`.

use hearth_cli::exit::Exit;

use super::full_server::FullServer;

#[tokio::test(flavor = "multi_thread")]
async fn oidc_gives_app_its_values_and_takes_them_back() {
    let server = FullServer::start().await;
    let compose =
        "{ services: { web: { image: 'web:1', expose: [80], environment: [HEARTH_OIDC_ISSUER] } } }";
    let manifest = format!(
        "apiVersion: hearth.dev/v1\nkind: App\nmetadata: {{ name: notes }}\nspec: {{ compose: \"{compose}\" }}\n"
    );
    assert_eq!(server.apply(&manifest, &[]).await.exit, Exit::Done);
    let run = async |line: &str| server.run(&line.split(' ').collect::<Vec<_>>()).await;
    for (line, advice) in [
        ("oidc show notes", "turn it on with `hearth oidc enable notes`"),
        ("oidc enable notes", "the redirect URI or callback URL"),
        ("oidc enable notes --redirect notes.local/cb", "must be a path of the app"),
        ("set app/notes oidc.redirects=/cb", "`hearth oidc enable` creates both"),
        ("oidc enable nots --redirect /cb", "not found"),
    ] {
        let output = run(line).await;
        assert!(output.exit != Exit::Done && output.stderr.contains(advice), "{line}: {output:?}");
    }

    let values = run("oidc enable notes --redirect /cb").await.stdout;
    for line in [
        "http://hearth.local:18080/hearth/oidc\n",
        "Client secret:  hearth_",
        "http://notes.local:18080/cb\n",
    ] {
        assert!(values.contains(line), "{values}");
    }
    assert_eq!(run("oidc show notes").await.stdout, values);
    let container = ["get", "container/notes-web", "-o", "yaml"];
    server.until(&container, "http://hearth.local:18080/hearth/oidc").await;
    server.until(&container, "name: hearth.local").await;

    assert_eq!(run("oidc disable notes").await.exit, Exit::Done);
    assert_eq!(run("oidc show notes").await.exit, Exit::NotFound);
    assert_eq!(run("oidc enable notes").await.stdout, values);
}

#[tokio::test(flavor = "multi_thread")]
async fn reinstalled_app_keeps_its_client_id_and_secret() {
    let server = FullServer::start().await;
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("compose.yaml");
    let web = "image: 'web:1', expose: [80], volumes: ['./data:/data'], environment: { SECRET: '${HEARTH_OIDC_CLIENT_SECRET}' }";
    std::fs::write(&file, format!("services: {{ web: {{ {web} }} }}")).unwrap();
    let run = async |words: &[&str]| {
        let output = server.run(words).await;
        assert_eq!(output.exit, Exit::Done, "{words:?}: {output:?}");
        output.stdout
    };
    let install = ["install", file.to_str().unwrap(), "--name", "notes", "--yes"];
    let plain = folder.path().join("plain.yaml");
    std::fs::write(&plain, "services: { web: { image: 'web:1', expose: [80], volumes: ['./data:/data'] } }")
        .unwrap();
    run(&["install", plain.to_str().unwrap(), "--name", "notes", "--yes"]).await;
    let values = run(&["oidc", "enable", "notes", "--redirect", "/cb"]).await;
    run(&["uninstall", "notes", "--yes"]).await;
    run(&install).await;
    assert_eq!(run(&["oidc", "show", "notes"]).await, values);
}
