//! `hearth test` on whole repositories: an export, the published example, and pull requests with mistakes.
#![expect(clippy::disallowed_methods, reason = "runs the example's workflow steps")]

use std::path::{Path, PathBuf};

use hearth_cli::exit::Exit;
use hearth_cli::output::Output;
use serde_json::Value;
use tempfile::TempDir;

use super::automatic_merge::NEW_CHECKSUM;
use super::{CommandOutput, PAGE, folder, hearth_test};

pub(super) const NEWS: &str = "apps/news/app.yaml";
pub(super) const COMPOSE: &str = "apps/news/compose.yaml";
pub(super) const SITE: &str = "apps/site/app.yaml";

/// A file, a text in it, and its replacement. An empty text stands for the whole file, which is deleted if the replacement
/// is empty too.
pub(super) type Replacement<'a> = (&'a str, &'a str, &'a str);

fn example() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../schemas/examples/homelab")
}

/// The example as `base`, and an edited copy as `change`.
pub(super) fn pull_request(edits: &[Replacement<'_>]) -> TempDir {
    let parent = tempfile::tempdir().unwrap();
    for name in ["base", "change"] {
        let copied =
            std::process::Command::new("cp").arg("-R").arg(example()).arg(parent.path().join(name)).status();
        assert!(copied.unwrap().success());
    }
    for (file, from, to) in edits {
        let path = parent.path().join("change").join(file);
        match (*from, *to) {
            ("", "") => std::fs::remove_file(path).unwrap(),
            ("", text) => std::fs::write(path, text).unwrap(),
            _ => {
                let text = std::fs::read_to_string(&path).unwrap();
                assert!(text.contains(from), "{from} is not in {file}");
                std::fs::write(path, text.replace(from, to)).unwrap();
            }
        }
    }
    parent
}

/// Runs a command line whose checkouts and report are in `parent`.
pub(super) async fn run_in(parent: &TempDir, command: &str) -> CommandOutput {
    let word = |word: &str| match word {
        "base" | "change" | "report.md" => parent.path().join(word).into_os_string(),
        _ => word.into(),
    };
    let (out, captured) = Output::captured(None);
    let exit = hearth_cli::run_captured(command.split(' ').map(word).collect::<Vec<_>>(), &out).await;
    CommandOutput { exit, stdout: captured.stdout(), stderr: captured.stderr() }
}

/// Runs the test step of the example's workflow, and returns its Markdown too.
pub(super) async fn run_workflow(parent: &TempDir) -> (CommandOutput, String) {
    let workflow = std::fs::read_to_string(example().join(".github/workflows/hearth.yml")).unwrap();
    let command = workflow.lines().find_map(|line| line.trim().strip_prefix("run: hearth ")).unwrap();
    let output = run_in(parent, &format!("hearth {command}")).await;
    (output, std::fs::read_to_string(parent.path().join("report.md")).unwrap())
}

#[tokio::test]
async fn workflow_of_example_reports_effects() {
    let parent = pull_request(&[
        (COMPOSE, "miniflux:2.3.3", "miniflux:2.4.0"),
        ("backups.yaml", "  schedule:", "  exclude: [app/news]\n  schedule:"),
        (".hearth-accept", "", "ff91b8325896 backuptarget/usb no longer backs up app/news\n"),
    ]);
    std::fs::remove_dir_all(parent.path().join("change/apps/site")).unwrap();
    let (output, report) = run_workflow(&parent).await;
    assert_eq!((output.exit, output.stderr.as_str()), (Exit::Done, ""), "{}", output.stdout);
    for part in [
        "## Hearth: 3 passed, 0 failed\n",
        "### Risks to data\n\n- `backuptarget/usb` no longer backs up `app/news` (accepted)\n",
        "### Deletions\n\n- `app/site` is deleted\n",
        "- `app/news` is updated from `2.3.3` to `2.4.0`, after a snapshot of its data\n",
        "- `container/news-web` is recreated\n",
        "- `container/news-db` is restarted\n",
    ] {
        assert!(report.contains(part), "{part:?} is not in\n{report}");
    }
}

#[tokio::test]
async fn changed_ciphertext_recreates_its_containers() {
    let changed = (
        "apps/news/secret.sops.yaml",
        "admin-password: ENC[AES256_GCM,data:",
        "admin-password: ENC[AES256_GCM,data:AAAA",
    );
    let output =
        run_in(&pull_request(&[changed, NEW_CHECKSUM]), "hearth test change --base base -o json").await;
    let document: Value = serde_json::from_str(&output.stdout).unwrap();
    let effects = document["effects"].as_array().unwrap().iter();
    let effects =
        Vec::from_iter(effects.map(|it| [&it["effect"], &it["object"]].map(|text| text.as_str().unwrap())));
    assert_eq!(effects, [["Recreated", "container/news-web"], ["Changed", "secret/news"]]);
}

#[tokio::test]
async fn workflow_rejects_mistakes_in_the_files() {
    let mistakes: [(Replacement<'_>, &str); 8] = [
        (("shares.yaml", "folder:", "foldr:"), "unknown field \"foldr\""),
        ((NEWS, "mainService", "mainservice"), "unknown field \"mainservice\""),
        ((SITE, "name: site", "name: news"), "app/news is declared twice"),
        ((COMPOSE, "    expose:", "    exposed:"), "apps/news/compose.yaml:4"),
        (
            (SITE, "apiVersion: hearth.dev/v1\nkind: App\nmetadata: { name: site }\nspec:", "other:"),
            "apps/site/app.yaml",
        ),
        (("shares.yaml", "[ben]", "[benn]"), "unknown user \"benn\"; did you mean \"ben\"?"),
        ((COMPOSE, "${ADMIN_PASSWORD}", "${ADMIN_PASSWOR}"), "did you mean ADMIN_PASSWORD?"),
        ((NEWS, "mainPort: 8080", "mainPort: 80"), "lists container port 8080, but not 80"),
    ];
    for (edit, message) in mistakes {
        let (output, report) = run_workflow(&pull_request(&[edit])).await;
        assert_eq!(output.exit, Exit::Rejected, "{edit:?}: {}", output.stdout);
        assert!(output.stderr.contains(message), "{message:?} is not in\n{}", output.stderr);
        assert!(report.starts_with("## Hearth: the files are invalid"), "{report}");
    }
}

#[tokio::test]
#[ignore = "long"]
async fn long_workflow_fails_on_what_the_server_refuses() {
    let ports = "  permissions: { ports: [{ name: a, containerPort: 7359, hostPort: 7359 }] }\n";
    let with_port = format!("  slug: site\n{ports}");
    let mistakes: [(&[Replacement<'_>], &str); 7] = [
        (&[(NEWS, "key: admin-password", "key: admin-pasword")], "SecretNotFound"),
        (
            &[
                (SITE, "  slug: site\n", with_port.as_str()),
                (NEWS, "  permissions: { internet: true }\n", ports),
            ],
            "7359",
        ),
        (&[(SITE, "slug: site", "slug: news")], "spec.slug"),
        (
            &[(COMPOSE, "postgres:16.10", "postgres:17.6")],
            "PostgreSQL 17 cannot read data from PostgreSQL 16",
        ),
        (&[(COMPOSE, "miniflux:2.3.3", "miniflux:2.3.2")], "would run an older image"),
        (&[(COMPOSE, "./database", "./db")], "would change to the empty folder"),
        (&[("users.yaml", "role: Admin", "role: Member")], "anna is the last admin"),
    ];
    for (edits, message) in mistakes {
        let (output, report) = run_workflow(&pull_request(edits)).await;
        assert_eq!(output.exit, Exit::Differs, "{edits:?}: {}{}", output.stdout, output.stderr);
        assert!(
            report.contains("### Failed: ") && report.contains(message),
            "{message:?} is not in\n{report}"
        );
    }
}

#[tokio::test]
#[ignore = "long"]
async fn long_workflow_fails_on_mount_path_until_accepted() {
    let typo = (COMPOSE, "./database:/var/lib/postgresql", "./database:/var/lib/postgres");
    let (output, report) = run_workflow(&pull_request(&[typo])).await;
    assert!(output.exit == Exit::Differs && report.contains("would move to"), "{report}");
    let id = &report.split_once("accept-data-change]=").unwrap().1[..8];
    let accepted = format!("name: news, annotations: {{ hearth.dev/accept-data-change: {id} }} }}");
    let (output, report) = run_workflow(&pull_request(&[typo, (NEWS, "name: news }", &accepted)])).await;
    assert_eq!(output.exit, Exit::Done, "{report}");
}

#[tokio::test]
#[ignore = "long"]
async fn long_workflow_fails_on_changed_database_password() {
    let value = "db-password: ENC[AES256_GCM,data:";
    let edit = ("apps/news/secret.sops.yaml", value, &*format!("{value}AAAA"));
    let (output, report) = run_workflow(&pull_request(&[edit, NEW_CHECKSUM])).await;
    assert!(output.exit == Exit::Differs && report.contains("would lock the app out"), "{report}");
}

#[tokio::test]
async fn unknown_user_is_an_error_only_with_strict() {
    let parent = pull_request(&[(NEWS, "[ben]", "[benn]")]);
    let output = run_in(&parent, "hearth validate -R -f change").await;
    assert_eq!(output.exit, Exit::Done, "{}", output.stderr);
    assert!(
        output.stderr.starts_with("warning: ") && output.stderr.contains("app.yaml:9:"),
        "{}",
        output.stderr
    );
    assert_eq!(run_in(&parent, "hearth validate -R -f change --strict").await.exit, Exit::Rejected);
}

#[tokio::test]
async fn only_an_explicit_disk_is_reported_as_a_move() {
    let home = |spec: &str| {
        format!(
            "{{ apiVersion: hearth.dev/v1, kind: Disk, metadata: {{ name: tank }}, spec: {{ uuid: {} }} }}\n---\n\
             {{ apiVersion: hearth.dev/v1, kind: Folder, metadata: {{ name: films }}, spec: {{ {spec} }} }}\n",
            hearth_fake::FILMS_UUID
        )
    };
    for (spec, is_moved) in [("", false), ("storage: ''", true)] {
        let parent =
            folder(&[("base/home.yaml", &*home("storage: tank")), ("change/home.yaml", &*home(spec))]);
        let output = run_in(&parent, "hearth test change --base base").await;
        assert_eq!(output.exit, Exit::Done, "{}{}", output.stdout, output.stderr);
        assert_eq!(output.stdout.contains("moved from disk tank"), is_moved, "{}", output.stdout);
    }
}

#[tokio::test]
async fn passes_without_secrets_or_a_valid_base() {
    let with_secret =
        format!("{PAGE}  values: [{{ name: A, valueFrom: {{ secretKeyRef: {{ name: a, key: b }} }} }}]\n")
            .replace("expose:", "environment: [A], expose:");
    let parent = folder(&[
        ("change/page.yaml", with_secret.as_str()),
        ("base/page.yaml", &*PAGE.replace("slug", "slg")),
    ]);
    let output = run_in(&parent, "hearth test change --base base").await;
    assert_eq!(output.exit, Exit::Done, "{}{}", output.stdout, output.stderr);
    assert!(output.stdout.contains("the base is invalid, so the effects are unknown"), "{}", output.stdout);
    assert!(output.stderr.contains("warning: secret/a is not in these files"), "{}", output.stderr);
    let base = parent.path().join("base").display().to_string();
    assert_eq!(hearth_test(parent.path(), &["--base", &base]).await.exit, Exit::Usage);
}

#[tokio::test]
#[ignore = "long"]
async fn long_examples_of_all_kinds_pass_without_secrets() {
    let kinds = "backupspace backuptarget catalogsource databaseserver disk domain folder homenetwork hostfile hostpackage \
                 hostunit machine mailserver mediaserver notificationchannel remoteaccess share shortcut user app";
    let parent = tempfile::tempdir().unwrap();
    for kind in kinds.split_whitespace() {
        let text = std::fs::read_to_string(example().join(format!("../valid/{kind}.yaml"))).unwrap();
        // Like an export, this leaves out the App's Secret.
        std::fs::write(parent.path().join(format!("{kind}.yaml")), text.rsplit("---\n").next().unwrap())
            .unwrap();
    }
    let output = hearth_test(parent.path(), &[]).await;
    assert_eq!(output.exit, Exit::Done, "{}{}", output.stdout, output.stderr);
    assert!(output.stderr.contains("warning: secret/photos is not in these files"), "{}", output.stderr);
}

#[tokio::test]
#[ignore = "long"]
async fn long_passes_what_depends_on_images_and_folders() {
    let app = "apiVersion: hearth.dev/v1\nkind: App\n\
               metadata: { name: a, annotations: { hearth.dev/paused-until: '2099-01-01T00:00:00Z' } }\n\
               spec: { mainService: web, permissions: { folders: [{ folder: media/anime, path: /m }] }, compose: \
               'services: { web: { image: a, depends_on: { db: { condition: service_healthy } } }, db: { image: IMAGE } }' }";
    for (image, exit) in [("example/db", Exit::Done), ("redis", Exit::Differs)] {
        let output =
            hearth_test(folder(&[("app.yaml", &*app.replace("IMAGE", image))]).path(), &["--strict"]).await;
        assert_eq!(output.exit, exit, "{}{}", output.stdout, output.stderr);
        assert_eq!(
            output.stderr.contains("assumes that its image has one"),
            exit == Exit::Done,
            "{}",
            output.stderr
        );
        // Only the status of the running app has this warning.
        assert!(
            exit != Exit::Done || output.stderr.contains("app/a: The app has no URL"),
            "{}",
            output.stderr
        );
    }
}

#[tokio::test]
async fn failure_shows_its_reason() {
    let share = "apiVersion: hearth.dev/v1\nkind: Share\nmetadata: { name: a }\nspec: { folder: fotos }\n";
    let output = hearth_test(folder(&[("share.yaml", share)]).path(), &[]).await;
    assert_eq!(output.exit, Exit::Differs, "{}", output.stderr);
    assert!(
        output.stdout.contains("share/a is Waiting (FolderMissing): There is no Folder fotos"),
        "{}",
        output.stdout
    );
}
