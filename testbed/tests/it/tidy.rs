//! Rules for files: sizes, module docs, READMEs, lint settings, and no references to files outside the repository.

use std::collections::BTreeSet;

use crate::repository::{File, assert_none, files, folder, metadata, root, rust_files};

/// The top level of the repository, except for hidden files.
const TOP_LEVEL: &[&str] = &[
    "CHANGELOG.md",
    "Cargo.lock",
    "Cargo.toml",
    "LICENSE",
    "README.md",
    "agent",
    "charts",
    "controllers",
    "docs",
    "engine",
    "resources",
    "schemas",
    "testbed",
    "ui-api",
];

const MAX_PRODUCTION_LINES: usize = 600;
const MAX_INLINE_TEST_LINES: usize = 150;
const MAX_TEST_FILE_LINES: usize = 1000;
const MAX_MAIN_LINES: usize = 80;
const MAX_README_LINES: usize = 150;
const MAX_COMPONENT_LINES: usize = 400;

/// Files that may exceed their limit, and why.
const LONG_FILES: &[(&str, &str)] = &[];

#[test]
fn files_are_short() {
    let violations = files()
        .iter()
        .filter(|file| !file.is_generated())
        .filter_map(size_violation)
        .collect::<Vec<(String, String)>>();
    assert_none("Files are short; split longer ones", violations, LONG_FILES);
}

fn size_violation(file: &File) -> Option<(String, String)> {
    let total = file.text.lines().count();
    let (production, inline_tests) = file.production_and_test_lines();
    let limits: &[(usize, usize, &str)] = if file.name() == "README.md" {
        &[(total, MAX_README_LINES, "lines in a README")]
    } else if file.path.ends_with(".tsx") && !file.path.contains(".test.") {
        &[(total, MAX_COMPONENT_LINES, "lines in a component")]
    } else if !file.is_rust() {
        &[]
    } else if file.is_test() {
        &[(total, MAX_TEST_FILE_LINES, "lines in a test file")]
    } else if file.name() == "main.rs" {
        &[(production, MAX_MAIN_LINES, "lines in a main.rs")]
    } else {
        &[
            (production, MAX_PRODUCTION_LINES, "production lines"),
            (inline_tests, MAX_INLINE_TEST_LINES, "lines of inline tests; move them to a tests.rs"),
        ]
    };
    let (lines, limit, unit) = limits.iter().find(|(lines, limit, _)| lines > limit)?;
    Some((file.path.clone(), format!("{lines} {unit}, at most {limit} allowed")))
}

#[test]
fn longer_files_start_with_module_doc() {
    let violations = rust_files()
        .filter(|file| file.name() != "tests.rs" && file.text.lines().count() > 60)
        .filter(|file| {
            let first = file.text.lines().find(|line| !line.is_empty() && !line.starts_with("#!["));
            !first.is_some_and(|line| line.starts_with("//!"))
        })
        .map(|file| (file.path.clone(), "has no module doc (//!) at the top".into()))
        .collect();
    assert_none("Every longer file explains its purpose in its first lines", violations, &[]);
}

/// Dry runs, diffs and tests call these functions too, so they must be free of side effects.
#[test]
fn plan_diff_and_status_are_pure() {
    const IMPURE: &[&str] = &[
        "async ",
        ".await",
        "tokio::",
        "tracing::",
        "std::fs",
        "SystemTime::now",
        "Instant::now",
        "std::env",
    ];
    let mut violations = Vec::new();
    let pure_files = ["plan.rs", "status.rs", "diff.rs"];
    let is_pure = |file: &&File| file.path.starts_with("controllers/") && pure_files.contains(&file.name());
    for file in rust_files().filter(is_pure) {
        for (number, line) in file.code() {
            let line = line.replace(".awaits_", "");
            for word in IMPURE.iter().filter(|word| line.contains(**word)) {
                violations
                    .push((format!("{}:{number}", file.path), format!("`{}` is not pure", word.trim())));
            }
        }
    }
    assert_none("plan, diff and status are pure", violations, &[]);
}

/// A misspelled index compiles and reads as null. Indexes remain for manifests that are not validated yet, for code that
/// handles every kind, for edits that keep the other fields as written, and for the JSON of other programs.
#[test]
fn string_indexes_do_not_increase() {
    const MAX_STRING_INDEXES: usize = 125;
    let index = regex::Regex::new(r#"[\w)\]?]\["\w+""#).unwrap();
    let is_checked = |file: &&File| {
        !file.is_test()
            && ["controllers/src/", "ui-api/server/src/"].iter().any(|it| file.path.starts_with(it))
    };
    let lines = rust_files().filter(is_checked).flat_map(File::code);
    let count: usize = lines.map(|(_, line)| index.find_iter(line).count()).sum();
    assert!(
        count <= MAX_STRING_INDEXES,
        "{count} indexes such as value[\"field\"], at most {MAX_STRING_INDEXES} allowed; use `spec_of`, `status_of` or a serde struct"
    );
}

/// A plain `cargo test` must stay quick and need nothing but Rust. `testbed/test --all` runs the ignored tests.
#[test]
fn plain_run_skips_long_and_real_tests() {
    let mut violations = Vec::new();
    for file in rust_files() {
        let (mut is_test, mut is_ignored) = (false, false);
        for (index, line) in file.text.lines().map(str::trim).enumerate() {
            is_test |= line == "#[test]" || line.starts_with("#[tokio::test");
            is_ignored |= line.starts_with("#[ignore = ");
            let Some(name) = line.trim_start_matches("async ").strip_prefix("fn ") else { continue };
            let must_be_ignored =
                name.starts_with("long_") || name.starts_with("real_") || file.path.contains("/real_");
            if is_test && must_be_ignored && !is_ignored {
                violations.push((format!("{}:{}", file.path, index + 1), "lacks #[ignore = \"...\"]".into()));
            }
            (is_test, is_ignored) = (false, false);
        }
    }
    assert_none("Long tests and tests on the real machine are ignored by default", violations, &[]);
}

#[test]
fn top_level_has_only_known_entries() {
    let existing: BTreeSet<&str> = files().iter().filter_map(|file| file.path.split('/').next()).collect();
    let mut violations: Vec<(String, String)> = existing
        .iter()
        .filter(|name| !name.starts_with('.') && !TOP_LEVEL.contains(name))
        .map(|name| (name.to_string(), "is not in TOP_LEVEL".into()))
        .collect();
    for name in TOP_LEVEL.iter().filter(|name| !existing.contains(**name)) {
        violations.push((name.to_string(), "is missing".into()));
    }
    assert_none("The top level of the repository is fixed", violations, &[]);
}

#[test]
fn top_level_directories_have_readme() {
    let violations = TOP_LEVEL
        .iter()
        .filter(|directory| {
            root().join(directory).is_dir() && !root().join(directory).join("README.md").is_file()
        })
        .map(|directory| (directory.to_string(), "has no README.md".into()))
        .collect();
    assert_none("Every top-level directory has a README", violations, &[]);
}

/// Clippy reads only the nearest settings file, so the one of a directory must repeat the settings of the root.
#[test]
fn directory_lint_settings_include_root_settings() {
    let root_settings = lint_settings(".clippy.toml");
    let mut violations = Vec::new();
    for file in files().iter().filter(|file| file.name() == ".clippy.toml" && file.path != ".clippy.toml") {
        let own_settings = lint_settings(&file.path);
        for (key, value) in &root_settings {
            let is_repeated = match (value.as_array(), own_settings.get(key).and_then(|own| own.as_array())) {
                (Some(bans), Some(own)) => bans.iter().all(|ban| own.contains(ban)),
                (Some(_), None) => false,
                (None, _) => own_settings.get(key) == Some(value),
            };
            if !is_repeated {
                violations.push((file.path.clone(), format!("must repeat `{key}` of the root")));
            }
        }
    }
    assert_none("Lint settings of a directory include those of the root", violations, &[]);
}

fn lint_settings(path: &str) -> toml::Table {
    let text = std::fs::read_to_string(root().join(path)).expect("the file exists");
    text.parse().expect("the file is valid TOML")
}

#[test]
fn crates_inherit_workspace_lints() {
    let mut violations = Vec::new();
    for member in metadata().workspace_packages() {
        let manifest: toml::Table = std::fs::read_to_string(&member.manifest_path).unwrap().parse().unwrap();
        let inherits = manifest.get("lints").and_then(|lints| lints.get("workspace")) == Some(&true.into());
        if !inherits {
            violations.push((folder(member), "its Cargo.toml lacks `[lints] workspace = true`".into()));
        }
        for head in ["src/lib.rs", "src/main.rs"].map(|head| format!("{}/{head}", folder(member))) {
            let Some(file) = files().iter().find(|file| file.path == head) else { continue };
            if *member.name != "hearth-linux" && !file.text.contains("#![forbid(unsafe_code)]") {
                violations.push((head, "does not forbid unsafe code".into()));
            }
        }
    }
    assert_none("Crates inherit the lints of the workspace and forbid unsafe code", violations, &[]);
}

/// The searched texts are concatenated here, so that this file does not contain them.
#[test]
fn files_reference_nothing_outside_repository() {
    let work = ["/wo", "rk/"].concat();
    let shared = ["../sha", "red"].concat();
    let settings = ["index", "-url"].concat();
    let mut violations = Vec::new();
    for file in files().iter().filter(|file| !file.is_generated() && file.name() != "Cargo.lock") {
        for (number, line) in (1..).zip(file.text.lines()) {
            // Only this script may refer to files next to the checkout.
            let is_allowed = file.path == ".ci/run" && line.contains(&shared);
            let points_outside = [&work, &shared, &settings].iter().any(|word| line.contains(word.as_str()));
            if points_outside && !is_allowed {
                violations.push((format!("{}:{number}", file.path), line.trim().to_string()));
            }
        }
    }
    assert_none("The repository has no references to files or package hosts of one machine", violations, &[]);
}

/// The tag shows which ones are urgent.
#[test]
fn todo_comments_are_tagged() {
    let todo = ["TO", "DO"].concat();
    let kinds = ["correctness", "cleanup", "security"].map(|kind| format!("{todo}({kind})"));
    let banned = [["FIX", "ME"].concat(), ["XX", "X"].concat()];
    let mut violations = Vec::new();
    for file in rust_files() {
        for (number, line) in (1..).zip(file.text.lines()) {
            let is_comment = line.trim_start().starts_with("//");
            let is_untagged = line.contains(&todo) && !kinds.iter().any(|kind| line.contains(kind));
            if is_comment && (is_untagged || banned.iter().any(|word| line.contains(word))) {
                let why = format!("write {} with the reason", kinds.join(", "));
                violations.push((format!("{}:{number}", file.path), why));
            }
        }
    }
    assert_none("To-do comments are tagged", violations, &[]);
}
