//! Rules for dependencies: licence, source, banned crates, and no unused ones.

use cargo_metadata::{Dependency, DependencyKind, Package};

use crate::features;
use crate::repository::{assert_none, files, folder, metadata};

/// Allowed licences, as SPDX identifiers.
const ALLOWED: &[&str] = &[
    "0BSD",
    "Apache-2.0",
    "Apache-2.0 WITH LLVM-exception",
    "BSD-2-Clause",
    "BSD-3-Clause",
    "BSL-1.0",
    "CC0-1.0",
    "CDLA-Permissive-2.0",
    "ISC",
    "MIT",
    "MIT-0",
    "Unicode-3.0",
    "Unlicense",
    "Zlib",
];

/// Banned crates, even as indirect dependencies.
const BANNED: &[(&str, &str)] = &[
    ("async-std", "discontinued; use tokio"),
    ("aws-lc-rs", "ring is the only crypto provider"),
    ("backoff", "unmaintained; the engine schedules retries"),
    ("native-tls", "use rustls"),
    ("openssl-sys", "links to a C library of the host; use rustls"),
    ("serde_yaml", "unmaintained, and errors have no positions"),
    ("serde_yml", "unsound, and errors have no positions"),
];

/// Crates that Hearth must not use directly.
const BANNED_DIRECTLY: &[(&str, &str)] =
    &[("lazy_static", "use std::sync::LazyLock"), ("once_cell", "use std::sync::OnceLock or LazyLock")];

/// Dependencies that are needed although no source file names them: `member -> crate`, and the reason.
const USED_INDIRECTLY: &[(&str, &str)] = &[
    ("hearth -> hearth-server", "the test fixture that it shares with hearth-cli uses it"),
    ("hearth -> kube", "the shared API client in testbed/tests/fixtures uses it"),
    ("hearth -> rustls", "the shared API client in testbed/tests/fixtures uses it"),
];

#[test]
fn dependencies_have_allowed_licences() {
    let violations = metadata()
        .packages
        .iter()
        .filter(|package| !package.license.as_deref().is_some_and(is_allowed))
        .map(|package| {
            let licence = package.license.as_deref().unwrap_or("(none)");
            (package.name.to_string(), format!("licence {licence} is not in ALLOWED"))
        })
        .collect();
    assert_none("Dependencies have permissive licences", violations, &[]);
}

/// Whether an SPDX expression permits use under allowed licences only. `/` is an old notation for `OR`.
fn is_allowed(expression: &str) -> bool {
    let expression = expression.trim().replace('/', " OR ");
    let inner = expression.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
    match inner {
        Some(inner) if is_balanced(inner) => is_allowed(inner),
        _ => {
            let alternatives = parts(&expression, " OR ");
            if alternatives.len() > 1 {
                return alternatives.iter().any(|part| is_allowed(part));
            }
            let together = parts(&expression, " AND ");
            if together.len() > 1 {
                return together.iter().all(|part| is_allowed(part));
            }
            ALLOWED.contains(&expression.as_str())
        }
    }
}

/// Splits at `word`, except inside parentheses.
fn parts(expression: &str, word: &str) -> Vec<String> {
    let mut parts = vec![String::new()];
    for piece in expression.split_inclusive(word) {
        let last = parts.last_mut().expect("starts with one part");
        last.push_str(piece);
        if is_balanced(last) && last.ends_with(word) {
            last.truncate(last.len() - word.len());
            parts.push(String::new());
        }
    }
    parts
}

fn is_balanced(text: &str) -> bool {
    let mut depth = 0;
    let is_valid = text.chars().all(|letter| {
        depth += i32::from(letter == '(') - i32::from(letter == ')');
        depth >= 0
    });
    is_valid && depth == 0
}

#[test]
fn evaluates_licence_expressions() {
    for (expression, expected) in [
        ("MIT", true),
        ("GPL-3.0-only", false),
        ("MIT/Apache-2.0", true),
        ("GPL-2.0 OR MIT", true),
        ("GPL-2.0 AND MIT", false),
        ("(MIT OR Apache-2.0) AND Unicode-3.0", true),
        ("(MIT OR Apache-2.0) AND GPL-3.0-only", false),
        ("MIT AND (GPL-2.0 OR BSD-3-Clause)", true),
        ("Apache-2.0 WITH LLVM-exception OR GPL-2.0", true),
    ] {
        assert_eq!(is_allowed(expression), expected, "{expression}");
    }
}

#[test]
fn dependencies_come_from_crates_io() {
    let violations = metadata()
        .packages
        .iter()
        .filter_map(|package| {
            let source = package.source.as_ref()?.to_string();
            let is_public = source == "registry+https://github.com/rust-lang/crates.io-index";
            (!is_public).then(|| (package.name.to_string(), format!("comes from {source}")))
        })
        .collect();
    assert_none("Dependencies come from crates.io, not from Git or private registries", violations, &[]);
}

#[test]
fn banned_crates_are_not_used() {
    let mut violations = Vec::new();
    for package in metadata().packages.iter() {
        if let Some((name, why)) = BANNED.iter().find(|(name, _)| *name == package.name.as_str()) {
            violations.push((name.to_string(), why.to_string()));
        }
    }
    for member in metadata().workspace_packages() {
        for dependency in &member.dependencies {
            if let Some((name, why)) = BANNED_DIRECTLY.iter().find(|(name, _)| *name == dependency.name) {
                violations.push((format!("{} -> {name}", member.name), why.to_string()));
            }
        }
    }
    assert_none("Some crates are banned", violations, &[]);
}

#[test]
fn dependencies_are_used() {
    let mut violations = Vec::new();
    for member in metadata().workspace_packages().into_iter().filter(|member| !is_empty(member)) {
        for dependency in
            member.dependencies.iter().filter(|one| one.name != features::CRATE && !is_used(member, one))
        {
            let edge = format!("{} -> {}", member.name, dependency.name);
            violations.push((edge, "no source file uses it".into()));
        }
    }
    assert_none("Unused dependencies are removed", violations, USED_INDIRECTLY);
}

/// Whether a crate contains only docs and attributes so far.
fn is_empty(member: &Package) -> bool {
    let source = format!("{}/src/", folder(member));
    let mut lines =
        files().iter().filter(|file| file.path.starts_with(&source)).flat_map(|file| file.text.lines());
    lines.all(|line| line.is_empty() || line.starts_with("//") || line.starts_with("#!["))
}

/// Whether a source file names the dependency. Development dependencies may also be used outside `src/`.
fn is_used(member: &Package, dependency: &Dependency) -> bool {
    let crate_name = dependency.rename.as_ref().unwrap_or(&dependency.name).replace('-', "_");
    let places: &[&str] = match dependency.kind {
        DependencyKind::Build => &["build.rs"],
        DependencyKind::Development => &["src/", "tests/", "benches/", "examples/"],
        _ => &["src/"],
    };
    let places: Vec<String> = places.iter().map(|place| format!("{}/{place}", folder(member))).collect();
    files()
        .iter()
        .filter(|file| file.is_rust() && places.iter().any(|place| file.path.starts_with(place)))
        .flat_map(|file| file.text.lines())
        .filter(|line| !line.trim_start().starts_with("//"))
        .any(|line| has_word(line, &crate_name))
}

fn has_word(line: &str, word: &str) -> bool {
    let is_part = |letter: char| letter.is_alphanumeric() || letter == '_';
    line.match_indices(word)
        .any(|(at, _)| !line[..at].ends_with(is_part) && !line[at + word.len()..].starts_with(is_part))
}
