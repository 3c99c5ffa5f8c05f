//! The files of the repository and the crates of the workspace, for the tests of conventions.
//!
//! A rule may have exceptions, each with its reason. [`assert_none`] also fails on exceptions that are no longer
//! needed, so that the lists only shrink.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use cargo_metadata::{CargoOpt, Metadata, MetadataCommand, Package};

pub(crate) struct File {
    /// Relative to the root of the repository.
    pub(crate) path: String,
    pub(crate) text: String,
}

impl File {
    pub(crate) fn name(&self) -> &str {
        self.path.rsplit('/').next().unwrap_or(&self.path)
    }

    pub(crate) fn stem(&self) -> &str {
        self.name().split('.').next().unwrap_or_default()
    }

    pub(crate) fn is_rust(&self) -> bool {
        self.path.ends_with(".rs")
    }

    /// Whether the file contains only tests. Some rules are less strict for them.
    pub(crate) fn is_test(&self) -> bool {
        self.name() == "tests.rs" || self.path.split('/').any(|part| part == "tests")
    }

    /// Whether a program wrote the file, so that rules about style do not apply.
    pub(crate) fn is_generated(&self) -> bool {
        self.path.split('/').any(|part| part == "generated" || part == "v1")
    }

    /// The number of lines before the inline test module, and of that module.
    pub(crate) fn production_and_test_lines(&self) -> (usize, usize) {
        let lines: Vec<&str> = self.text.lines().collect();
        let production = (0..lines.len())
            .find(|&at| {
                // A module in another file, such as `mod tests;`, does not end the production code.
                let mut item = lines[at + 1..].iter().take(3).take_while(|line| !line.ends_with(';'));
                lines[at] == "#[cfg(test)]" && item.any(|line| line.ends_with('{'))
            })
            .unwrap_or(lines.len());
        (production, lines.len() - production)
    }

    /// Production lines without comments, with their line numbers.
    pub(crate) fn code(&self) -> impl Iterator<Item = (usize, &str)> {
        let (production, _) = self.production_and_test_lines();
        (1..).zip(self.text.lines()).take(production).filter(|(_, line)| !line.trim_start().starts_with("//"))
    }
}

pub(crate) fn root() -> &'static Path {
    static ROOT: LazyLock<PathBuf> = LazyLock::new(|| {
        Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the testbed has a parent directory").into()
    });
    &ROOT
}

/// All text files that Git tracks, or that are new and not ignored.
pub(crate) fn files() -> &'static [File] {
    static FILES: LazyLock<Vec<File>> = LazyLock::new(|| {
        paths()
            .into_iter()
            .filter_map(|path| {
                // Skips binary files, and deleted files that are not committed yet.
                let text = std::fs::read_to_string(root().join(&path)).ok()?;
                Some(File { path, text })
            })
            .collect()
    });
    &FILES
}

#[expect(clippy::disallowed_methods, reason = "only Git knows which files belong to the repository")]
fn paths() -> BTreeSet<String> {
    let output = Command::new("git")
        .args(["ls-files", "-z", "--cached", "--others", "--exclude-standard"])
        .current_dir(root())
        .output()
        .expect("git runs");
    assert!(output.status.success(), "these tests need a Git checkout: {output:?}");
    let listing = String::from_utf8(output.stdout).expect("paths are UTF-8");
    listing.split('\0').filter(|path| !path.is_empty()).map(String::from).collect()
}

pub(crate) fn rust_files() -> impl Iterator<Item = &'static File> {
    files().iter().filter(|file| file.is_rust() && !file.is_generated())
}

/// The workspace and its dependencies, as resolved in the lock file.
pub(crate) fn metadata() -> &'static Metadata {
    static METADATA: LazyLock<Metadata> = LazyLock::new(|| {
        MetadataCommand::new()
            .manifest_path(root().join("Cargo.toml"))
            .features(CargoOpt::AllFeatures)
            .other_options(vec!["--locked".into()])
            .exec()
            .expect("cargo metadata succeeds")
    });
    &METADATA
}

/// The directory of a crate, relative to the root of the repository.
pub(crate) fn folder(member: &Package) -> String {
    let folder = member.manifest_path.parent().expect("a manifest has a parent directory");
    let folder =
        folder.strip_prefix(root().to_str().expect("UTF-8")).expect("crates are inside the repository");
    folder.to_string()
}

/// Fails if there are violations without an exception, or exceptions without a violation. A violation consists of its
/// subject and an explanation; an exception of the subject and a reason.
pub(crate) fn assert_none(rule: &str, violations: Vec<(String, String)>, exceptions: &[(&str, &str)]) {
    let is_exception = |subject: &str| exceptions.iter().any(|(name, _)| *name == subject);
    let mut errors: Vec<String> = violations
        .iter()
        .filter(|(subject, _)| !is_exception(subject))
        .map(|(subject, explanation)| format!("{subject}: {explanation}"))
        .collect();
    for (name, _) in exceptions {
        if !violations.iter().any(|(subject, _)| subject == name) {
            errors.push(format!("{name}: this exception is no longer needed; remove it"));
        }
    }
    assert!(errors.is_empty(), "{rule}\n  {}\n", errors.join("\n  "));
}
