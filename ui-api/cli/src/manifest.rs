//! Manifest files, validated before anything is sent to the server: YAML, kinds, names, schemas and the rules of each
//! kind. Every problem is reported with its position in the file.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::path::{Path, PathBuf};

use hearth_api::validation::{identify, validate};
use hearth_charts::text;
use hearth_charts::yaml::{self, parse_documents};
use hearth_meta::Problem;
use hearth_server::lint;
use hearth_server::loader::{self, Loaded, Options, Source, creation_order};
use serde_json::Value;

use super::exit::{Exit, Failure};
use super::resource::Target;
use crate::output::{Output, caret, prompt};

pub(crate) mod sops;

/// The file name of standard input in messages.
const STDIN: &str = "stdin";

/// What a command does with the manifests.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// Sends them to the server, so encrypted Secrets are decrypted.
    Apply,
    /// Checks them without a server or a decryption key.
    Validate,
    /// Needs only their kinds and names.
    Identify,
}

pub(super) struct ReadOptions<'a> {
    /// The namespace of objects that have none.
    pub(super) namespace: &'a str,
    pub(super) recursive: bool,
    pub(super) purpose: Purpose,
}

/// One object of a manifest file.
pub(super) struct Manifest {
    pub(super) target: Target,
    /// The object, with its default namespace set.
    pub(super) value: Value,
    source: loader::Manifest,
}

/// All objects of a command, and the texts of their files.
pub(super) struct Manifests {
    /// The objects in the order of creation.
    pub(super) items: Vec<Manifest>,
    texts: BTreeMap<String, String>,
}

impl Manifest {
    /// Parses a text that holds one object.
    pub(super) fn parse(text: &str, namespace: &str) -> Result<Self, Vec<Problem>> {
        let mut documents = parse_documents(STDIN, text)?;
        match (documents.pop(), documents.is_empty()) {
            (Some(document), true) => {
                Self::new(loader::Manifest::new(STDIN, document), namespace, Purpose::Apply)
            }
            _ => Err(vec![Problem::new("", "must hold exactly one object")]),
        }
    }

    fn new(mut source: loader::Manifest, namespace: &str, purpose: Purpose) -> Result<Self, Vec<Problem>> {
        let mut value = source.value.take();
        let target = match purpose {
            Purpose::Identify => identify(&mut value, namespace),
            Purpose::Apply | Purpose::Validate => validate(&mut value, namespace),
        };
        match target {
            Ok(target) => Ok(Self { target, value, source }),
            Err(problems) => Err(problems.into_iter().map(|problem| source.locate(problem)).collect()),
        }
    }

    /// Adds the position in the file to a problem of this object.
    pub(super) fn locate(&self, problem: Problem) -> Problem {
        self.source.locate(problem)
    }
}

impl Manifests {
    /// Reads files, directories and `-` for standard input, and warns about what it leaves out.
    pub(super) fn read(paths: &[PathBuf], options: &ReadOptions<'_>, out: &Output) -> Result<Self, Failure> {
        let mut all = Loaded::default();
        for path in paths {
            let mut loaded = load(path, options)?;
            loaded.warnings.iter().for_each(|warning| out.message(&format!("warning: {warning}")));
            // A file can be named twice, by itself and through its directory.
            loaded.manifests.retain(|manifest| !all.texts.contains_key(&manifest.file));
            all.manifests.extend(loaded.manifests);
            all.problems.extend(loaded.problems);
            all.texts.extend(loaded.texts);
            all.skipped_directories.extend(loaded.skipped_directories);
        }
        let is_named = |directory: &String| paths.iter().any(|path| path.as_path() == Path::new(directory));
        for directory in all.skipped_directories.iter().filter(|directory| !is_named(directory)) {
            out.message(&format!(
                "warning: skipped the manifests in {directory}; add -R to include subdirectories"
            ));
        }
        Self::check(all, options.namespace, options.purpose)
    }

    fn check(loaded: Loaded, namespace: &str, purpose: Purpose) -> Result<Self, Failure> {
        let (mut items, mut problems) = (Vec::new(), loaded.problems);
        for source in loaded.manifests {
            match Manifest::new(source, namespace, purpose) {
                Ok(manifest) => items.push(manifest),
                Err(found) => problems.extend(found),
            }
        }
        problems.extend(find_duplicates(&items));
        items.sort_by_key(|manifest| creation_order(manifest.target.kind.kind));
        let manifests = Self { items, texts: loaded.texts };
        if !problems.is_empty() {
            return Err(manifests.rejection(problems, "nothing was changed"));
        }
        if manifests.items.is_empty() {
            return Err(Failure::new(Exit::Rejected, "the files contain no objects"));
        }
        Ok(manifests)
    }

    /// Validates an object that a command generated.
    pub(super) fn from_object(value: &Value, name: &str, namespace: &str) -> Result<Self, Failure> {
        let loaded = loader::load(Source::Text { name, text: &yaml::to_string(value) }, &Options::default());
        Self::check(loaded.map_err(|error| read_failure(Path::new(name), &error))?, namespace, Purpose::Apply)
    }

    /// Prints likely mistakes as warnings, or fails with them if `is_strict`. `other_users` exist besides those in the
    /// files; if they are unknown, usernames are not checked.
    pub(super) fn lint(
        &self,
        other_users: Option<BTreeSet<String>>,
        is_strict: bool,
        out: &Output,
    ) -> Result<(), Failure> {
        let declared = lint::declared_users(self.items.iter().map(|manifest| &manifest.value));
        let users = other_users.map(|others| &others | &declared);
        let mut problems = Vec::new();
        for manifest in &self.items {
            let found = lint::check(&manifest.value, users.as_ref());
            problems.extend(found.into_iter().map(|problem| manifest.locate(problem)));
            problems.extend(loader::check_encryption(&manifest.source));
        }
        if is_strict && !problems.is_empty() {
            return Err(self.rejection(problems, "nothing was changed"));
        }
        problems.iter().for_each(|problem| out.message(&format!("warning: {problem}")));
        Ok(())
    }

    /// A failure that shows each problem with its line, and then the outcome.
    pub(super) fn rejection(&self, mut problems: Vec<Problem>, outcome: &str) -> Failure {
        problems.sort_by(|a, b| (&a.file, a.position).cmp(&(&b.file, b.position)));
        let text = |problem: &Problem| {
            problem.file.as_ref().and_then(|file| self.texts.get(file)).map_or("", String::as_str)
        };
        let details = problems.iter().flat_map(|problem| caret::show(problem, text(problem))).collect();
        Failure::new(Exit::Rejected, caret::count(&problems, outcome)).with_details(details)
    }
}

fn load(path: &Path, options: &ReadOptions<'_>) -> Result<Loaded, Failure> {
    let is_applied = options.purpose == Purpose::Apply;
    let decrypt: loader::Decrypt<'_> = &sops::decrypt;
    let options = Options {
        top_level_only: !options.recursive,
        decrypt: is_applied.then_some(decrypt),
        placeholder_secrets: !is_applied,
        keep_package_paths: options.purpose == Purpose::Identify,
        ..Options::default()
    };
    let loaded = if path == Path::new("-") {
        let text = prompt::read_stdin_with(text::read).map_err(|error| read_failure(path, &error))?;
        loader::load(Source::Text { name: STDIN, text: &text }, &options)
    } else {
        loader::load(Source::Path(path), &options)
    };
    let loaded = loaded.map_err(|error| read_failure(path, &error))?;
    let has_files = !loaded.texts.is_empty() || !loaded.skipped.is_empty() || !loaded.problems.is_empty();
    if !has_files {
        let failure =
            Failure::new(Exit::Rejected, format!("{} contains no .yaml, .yml or .json file", path.display()));
        let has_subdirectories = !loaded.skipped_directories.is_empty();
        return Err(if has_subdirectories {
            failure.hint("add -R to include subdirectories")
        } else {
            failure
        });
    }
    Ok(loaded)
}

fn read_failure(path: &Path, error: &std::io::Error) -> Failure {
    let exit = if error.kind() == std::io::ErrorKind::NotFound { Exit::NotFound } else { Exit::Rejected };
    Failure::new(exit, format!("cannot read {}: {error}", path.display()))
}

fn find_duplicates(items: &[Manifest]) -> Vec<Problem> {
    let mut paths = HashSet::new();
    items
        .iter()
        .filter(|manifest| !paths.insert(manifest.target.path()))
        .map(|manifest| {
            manifest.locate(Problem::new("metadata.name", format!("{} is declared twice", manifest.target)))
        })
        .collect()
}

#[cfg(test)]
mod tests;
