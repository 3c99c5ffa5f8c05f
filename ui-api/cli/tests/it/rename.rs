//! `hearth rename`: who may rename an app, what prevents it, and what follows the new name.

use hearth_cli::exit::Exit;

use super::exec::{create_token, run_as};
use super::full_server::{FullServer, PHOTOS};

const TARGET: &str = "{ apiVersion: hearth.dev/v1, kind: BackupTarget, metadata: { name: nas }, \
                      spec: { folder: /mnt/nas, suspend: true, exclude: [app/photos] } }";
const CALLER: &str = "{ apiVersion: hearth.dev/v1, kind: App, metadata: { name: frame }, \
                      spec: { compose: 'services: { web: { image: frame:1 } }', permissions: { apps: [photos] } } }";

async fn run(server: &FullServer, line: &str) -> (Exit, String) {
    let output = server.run(&Vec::from_iter(line.split(' '))).await;
    (output.exit, output.stdout + &output.stderr)
}

#[tokio::test(flavor = "multi_thread")]
async fn member_renames_only_apps_without_grants() {
    let server = FullServer::start().await;
    let member = create_token(&server, "member").await;
    assert_eq!(server.apply(PHOTOS, &["--wait"]).await.exit, Exit::Done);
    let renamed = run_as(&member, "rename photos album").await;
    assert!(renamed.exit == Exit::Done && renamed.stdout.contains("http://photos.local"), "{renamed:?}");
    assert_eq!(run(&server, "set album permissions.lan=true --wait").await.0, Exit::Done);
    assert_eq!(run_as(&member, "rename album pictures").await.exit, Exit::NotAllowed);
}

#[tokio::test(flavor = "multi_thread")]
async fn refuses_with_the_cause_and_keeps_exclusions() {
    let server = FullServer::start().await;
    assert_eq!(server.apply(PHOTOS, &["--wait"]).await.exit, Exit::Done);
    for manifest in [CALLER, TARGET] {
        assert_eq!(server.apply(manifest, &[]).await.exit, Exit::Done, "{manifest}");
    }
    let check = async |line: &str, message: &str| {
        let (exit, text) = run(&server, line).await;
        assert!(exit != Exit::Done && text.contains(message), "{line}: {text}");
    };
    check("rename photos frame", "already exists").await;
    check("rename photos My_Album", "metadata.name").await;
    check("rename photos album", "permission to call photos").await;
    assert_eq!(run(&server, "uninstall frame --yes").await.0, Exit::Done);
    let (exit, text) = run(&server, "rename photos album").await;
    assert_eq!(exit, Exit::Done, "{text}");
    let (_, excluded) = run(&server, "get backuptarget/nas -o jsonpath={.spec.exclude}").await;
    assert!(excluded.contains("app/album") && !excluded.contains("photos"), "{excluded}");
    assert_eq!(run(&server, "pause album").await.0, Exit::Done);
    check("rename album pictures", "is paused").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn renamed_app_keeps_its_passwords_to_itself() {
    let server = FullServer::start().await;
    let secrets_of = async |app: &str| {
        run(&server, &format!("get app/{app} -o jsonpath={{.spec.values[*].valueFrom.secretKeyRef.name}}"))
            .await
            .1
    };
    for line in ["install miniflux --yes", "rename miniflux news", "install miniflux --yes"] {
        let (exit, text) = run(&server, line).await;
        assert_eq!(exit, Exit::Done, "{line}: {text}");
    }
    let own = secrets_of("news").await;
    assert!(own.split_whitespace().all(|name| name == "miniflux-secrets") && !own.trim().is_empty(), "{own}");
    assert!(secrets_of("miniflux").await.split_whitespace().all(|name| name == "miniflux-secrets-2"));
    for line in ["uninstall news --yes", "install miniflux --name news --yes"] {
        let (exit, text) = run(&server, line).await;
        assert_eq!(exit, Exit::Done, "{line}: {text}");
    }
    assert_eq!(secrets_of("news").await, own);
}
