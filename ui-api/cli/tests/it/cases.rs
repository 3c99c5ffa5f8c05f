//! `hearth test`: output and exit codes.
#![allow(clippy::unwrap_used, clippy::panic, reason = "everything here is a test")]

mod automatic_merge;
mod checks;
mod faults;
mod files;
mod reports;
mod repository;

use std::path::Path;

use hearth_cli::exit::Exit;
use hearth_cli::output::Output;
use tempfile::TempDir;

const PAGE: &str = r#"apiVersion: hearth.dev/v1
kind: App
metadata: { name: page }
spec:
  slug: page
  compose: |
    services: { web: { image: "registry.home/web:1", expose: ["8080"], volumes: ["./data:/data"] } }
"#;

struct CommandOutput {
    exit: Exit,
    stdout: String,
    stderr: String,
}

fn folder(files: &[(&str, &str)]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in files {
        let path = folder.path().join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }
    folder
}

async fn hearth_test(path: &Path, more: &[&str]) -> CommandOutput {
    let (out, captured) = Output::captured(None);
    let path = path.display().to_string();
    let words = ["hearth", "test", &path].into_iter().chain(more.iter().copied());
    let exit = hearth_cli::run_captured(words.map(Into::into).collect::<Vec<_>>(), &out).await;
    CommandOutput { exit, stdout: captured.stdout(), stderr: captured.stderr() }
}

fn case(name: &str, steps: &str) -> String {
    format!("apiVersion: test.hearth.dev/v1\nkind: Case\nname: {name}\nsteps:\n{steps}")
}

#[tokio::test]
async fn tests_all_objects_of_folder_without_cases() {
    let folder = folder(&[("page.yaml", PAGE)]);
    let output = hearth_test(folder.path(), &[]).await;
    assert_eq!(output.exit, Exit::Done, "{}{}", output.stdout, output.stderr);
    let lines: Vec<&str> = output.stdout.lines().collect();
    assert!(lines[0].starts_with("ok    all objects become ready and stay unchanged  ("), "{lines:?}");
    assert!(lines[1].contains("[idempotent]  (1 objects, "), "{lines:?}");
    assert_eq!(lines[2], "2 passed, 0 failed");
}

#[tokio::test]
async fn finds_package_next_to_manifest() {
    let app = "apiVersion: hearth.dev/v1\nkind: App\nmetadata: { name: notes }\nspec: { package: { path: /srv/packages/notes } }\n";
    let compose = "services: { web: { image: \"registry.home/web:1\", expose: [\"80\"] } }\n";
    let files =
        [("notes.yaml", app), ("notes/compose.yaml", compose), ("notes/settings.yaml", "a: [not ours")];
    let output = hearth_test(folder(&files).path(), &[]).await;
    assert_eq!(output.exit, Exit::Done, "{}{}", output.stdout, output.stderr);
    let output = hearth_test(folder(&files[..1]).path(), &[]).await;
    assert_eq!(output.exit, Exit::Rejected, "{}", output.stdout);
    assert!(
        output.stderr.contains("put its folder notes, with a compose.yaml, next to this file"),
        "{}",
        output.stderr
    );
}

#[tokio::test]
async fn fails_if_there_is_nothing_to_test() {
    let output = hearth_test(folder(&[("notes.txt", "")]).path(), &[]).await;
    assert_eq!((output.exit, output.stdout.as_str()), (Exit::Rejected, ""));
    assert!(output.stderr.contains("contains no test cases or manifests"), "{}", output.stderr);
    let output = hearth_test(Path::new("/nowhere/at/all"), &[]).await;
    assert_eq!(output.exit, Exit::NotFound, "{}", output.stderr);
    let output = hearth_test(folder(&[("page.yaml", PAGE)]).path(), &["--filter", "nobody"]).await;
    assert_eq!(output.exit, Exit::Usage, "{}", output.stderr);
}

#[tokio::test]
async fn failure_names_field_step_seed_and_repeat_command() {
    let steps = "  - apply: page.yaml\n  - settle\n  - assert:\n      app/page: { status: { summry: Ready, summary: Waiting } }\n";
    let folder = folder(&[("page.yaml", PAGE), ("cases.yaml", &case("it's a page", steps))]);
    let report = folder.path().join("report.xml");
    let more = ["--seed", "9", "--junit", report.to_str().unwrap()];
    let output = hearth_test(folder.path(), &more).await;
    assert_eq!(output.exit, Exit::Differs, "{}{}", output.stdout, output.stderr);
    for part in [
        "FAIL  it's a page  (",
        "cases.yaml:7: assert app/page\n",
        "app/page status.summry\n          expected \"Ready\"\n          observed nothing\n          there is a field \"summary\"\n",
        "app/page status.summary\n          expected \"Waiting\"\n          observed \"Ready\"\n",
        "app/page is Ready\n",
        "      seed 9; to repeat: hearth test ",
        " --filter='it'\\''s a page' --seed 9\n",
        "\n0 passed, 1 failed\n",
    ] {
        assert!(output.stdout.contains(part), "{part:?} is not in\n{}", output.stdout);
    }
    let report = std::fs::read_to_string(report).unwrap();
    assert!(
        report.contains("<testsuites name=\"hearth test\" tests=\"1\" failures=\"1\" errors=\"0\""),
        "{report}"
    );
    assert!(
        report.contains("<failure message=\"fields differ from the case\" type=\"failure\">"),
        "{report}"
    );
}

#[tokio::test]
async fn reports_problems_of_all_files_before_running() {
    let steps = "  - aply: page.yaml\n  - assert: { ap/page: {}, pages: {} }\n  - apply: gone.yaml\n";
    let files = [
        ("page.yaml", &*PAGE.replace("slug", "slg")),
        ("cases.yaml", &*case("a", "  - settle\n  - wait: soon\n")),
        ("more.yaml", &*case("b", steps)),
    ];
    let output = hearth_test(folder(&files).path(), &[]).await;
    assert_eq!((output.exit, output.stdout.as_str()), (Exit::Rejected, ""), "{}", output.stderr);
    for part in [
        "error: spec.slg: unknown field \"slg\"; did you mean \"slug\"?",
        "page.yaml:5:3",
        "error: steps[1].wait: \"soon\" is not a duration",
        "cases.yaml:6:5",
        "error: steps[1].assert.pages: \"pages\" does not name an object",
        "error: steps[2].apply: there is no file gone.yaml next to this one",
        "error: steps[0].aply: unknown field \"aply\"; did you mean \"apply\"?",
        "5 problems in 3 files; nothing was run",
    ] {
        assert!(output.stderr.contains(part), "{part:?} is not in\n{}", output.stderr);
    }
}

#[tokio::test]
async fn compares_results_with_accepted_record() {
    let folder = folder(&[("cases.yaml", &case("a", "  - settle\n")), ("page.yaml", PAGE)]);
    assert_eq!(hearth_test(folder.path(), &["--accept"]).await.exit, Exit::Done);
    let record = folder.path().join("cases.out");
    assert_eq!(std::fs::read_to_string(&record).unwrap(), "# a\n");
    let output = hearth_test(folder.path(), &[]).await;
    assert_eq!(output.exit, Exit::Done, "{}", output.stdout);
    assert!(
        output.stdout.ends_with("matches cases.out  (0.00 s)\n2 passed, 0 failed\n"),
        "{}",
        output.stdout
    );
    let more = case("a", "  - apply: page.yaml\n  - settle\n");
    std::fs::write(folder.path().join("cases.yaml"), more).unwrap();
    let output = hearth_test(folder.path(), &[]).await;
    assert_eq!(output.exit, Exit::Differs, "{}", output.stdout);
    assert!(
        output.stdout.contains("the result differs from the record:")
            && output.stdout.contains("+ app/page: Progressing, Ready"),
        "{}",
        output.stdout
    );
    assert!(output.stdout.contains("--accept\n"), "{}", output.stdout);
}

#[tokio::test]
async fn crash_check_runs_after_last_edit() {
    let steps = "  - apply: page.yaml\n  - settle\n  - patch: { app/page: { spec: { state: Stopped } } }\n  - settle\n";
    let folder = folder(&[("page.yaml", PAGE), ("cases.yaml", &case("a", steps))]);
    let output = hearth_test(folder.path(), &["--check", "crash-anywhere", "-o", "json"]).await;
    assert_eq!(output.exit, Exit::Done, "{}{}", output.stdout, output.stderr);
    let report: serde_json::Value = serde_json::from_str(&output.stdout).unwrap();
    assert_eq!((&report["passed"], &report["failed"]), (&2.into(), &0.into()), "{report}");
    assert_eq!(report["cases"][1]["name"], "a [crash-anywhere]");
    let crashes = report["cases"][1]["remark"].as_str().unwrap().strip_suffix(" crashes").unwrap();
    assert!(crashes.parse::<u32>().unwrap() > 5, "{crashes}");
}

#[tokio::test]
async fn help_starts_with_examples_and_fits_screen() {
    let (out, captured) = Output::captured(None);
    hearth_cli::run_captured(["hearth", "test", "-h"].map(Into::into), &out).await;
    let help = captured.stdout();
    assert!(help.starts_with("Examples:\n  hearth test photos/ "), "{help}");
    assert!(help.lines().count() <= 40, "{help}");
    for flag in ["--check", "--seed", "--filter", "--junit", "--accept", "--output"] {
        assert!(help.contains(flag), "{flag} in {help}");
    }
}
