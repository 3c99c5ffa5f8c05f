//! Loads manifests from a directory, a Git commit or a single file. The CLI, the watched folder and Git sources all use this
//! loader, so a preview reads the same objects as the server.
//!
//! - `files` reads from the disk or from memory, and keeps references inside the root.
//! - `walk` finds the YAML and JSON files, and `detect` tells manifests from the files of other tools.
//! - `package` copies the Compose file of an App, and the files that it refers to, into the App.
//! - `sops` handles encrypted Secrets.
//!
//! The loader doesn't validate objects. Callers do that with [`hearth_api::validation`] or through the API.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use hearth_charts::text;
use hearth_charts::yaml::{Document, parse_documents, parse_manifests};
use hearth_meta::Problem;
use serde_json::Value;

mod detect;
mod files;
mod manifest;
mod package;
mod sops;
#[cfg(test)]
mod tests;
mod walk;

use detect::FileType;
use files::{Content, Files, Node};
pub use files::{Entry, FileTree};
pub use manifest::Manifest;
pub use sops::{check_encryption, is_encrypted};
use walk::Candidate;

const MAX_OBJECTS: usize = 10_000;
/// The size of all documents, after YAML aliases are expanded and the files of Apps are copied into them.
const MAX_TOTAL_BYTES: usize = 64 << 20;

/// Where the manifests are.
#[derive(Clone, Copy)]
pub enum Source<'a> {
    /// A file or directory from the command line. File names start with this path, and references may leave it.
    Path(&'a Path),
    /// A directory that references cannot leave, although a manifest may be a symlink to another place. File names are relative to it.
    Root(&'a Path),
    /// Like `Root`, in memory.
    Tree(&'a FileTree),
    /// The text of one file. References are relative to the working directory.
    Text { name: &'a str, text: &'a str },
}

/// Takes the name and text of a SOPS file, and returns its plaintext or the reason why it cannot be decrypted.
pub type Decrypt<'a> = &'a (dyn Fn(&str, &str) -> Result<String, String> + Sync);

#[derive(Default)]
pub struct Options<'a> {
    /// Don't load subdirectories, but list those that contain manifests.
    pub top_level_only: bool,
    /// Load only this directory of the source. References can still reach the rest.
    pub subdirectory: &'a str,
    /// Files that have declared an object. They are never skipped, because their objects would then be pruned.
    pub declaring_files: BTreeSet<String>,
    pub decrypt: Option<Decrypt<'a>>,
    /// Give an encrypted Secret placeholder values, instead of reporting a problem. Never apply the result to a real server.
    pub placeholder_secrets: bool,
    /// Don't read the files that Apps refer to, for callers that only need names.
    pub keep_package_paths: bool,
}

#[derive(Default)]
pub struct Loaded {
    /// The objects, ordered by file. They may be invalid or duplicates.
    pub manifests: Vec<Manifest>,
    /// The files with cases for `hearth test`.
    pub cases: Vec<(String, Vec<Document>)>,
    /// If there is a problem, `manifests` is incomplete, and nothing may be pruned.
    pub problems: Vec<Problem>,
    pub warnings: Vec<Problem>,
    /// The YAML and JSON files of other tools.
    pub skipped: Vec<String>,
    /// The subdirectories with manifests that `top_level_only` left out.
    pub skipped_directories: Vec<String>,
    /// The text of each file that was used, for showing problems. It is empty for a decrypted file.
    pub texts: BTreeMap<String, String>,
}

/// The sort key of a kind when objects are created: other objects refer to namespaces, machines and Secrets.
pub fn creation_order(kind: &str) -> u8 {
    match kind {
        "Namespace" | "Machine" => 0,
        "Secret" => 1,
        _ => 2,
    }
}

/// Loads all manifests of a source. This function blocks.
///
/// # Errors
/// If the source itself cannot be read. Problems with the files in it are part of the result.
pub fn load(source: Source<'_>, options: &Options<'_>) -> io::Result<Loaded> {
    let files = match source {
        Source::Path(directory) if directory.is_dir() => Files::unconfined(directory),
        Source::Path(file) => {
            let files = Files::unconfined(file.parent().unwrap_or(Path::new("")));
            return Ok(load_one(files, &file.display().to_string(), text::read_file(file)?, options));
        }
        Source::Text { name, text } => {
            return Ok(load_one(Files::unconfined(Path::new("")), name, text.to_owned(), options));
        }
        Source::Root(directory) => Files::watched(directory)?,
        Source::Tree(tree) => Files::Tree(tree),
    };
    let found = walk::find_candidates(&files, options.subdirectory)?;
    let mut loader = Loader { files, options, loaded: Loaded::default(), bytes: 0 };
    let is_wanted = |path: &str| !options.top_level_only || !path.contains('/');
    for (path, reason) in found.unreadable.into_iter().filter(|(path, _)| is_wanted(path)) {
        let is_directory = !path.is_empty() && !walk::has_manifest_extension(&path);
        let name = loader.files.display(&path);
        let list = match options.top_level_only && is_directory {
            true => &mut loader.loaded.warnings,
            false => &mut loader.loaded.problems,
        };
        list.push(in_file(&name, reason));
    }
    loader.report_missed_files(&found.candidates);
    for candidate in &found.candidates {
        if is_wanted(&candidate.path) {
            loader.add_candidate(candidate);
        } else {
            loader.note_skipped_directory(&candidate.path);
        }
        if loader.report_exceeded_limit(&candidate.path) {
            break;
        }
    }
    let mut loaded = loader.loaded;
    loaded.skipped.retain(|file| !loaded.texts.contains_key(file));
    Ok(loaded)
}

/// Loads a file that the user named, which is never skipped.
fn load_one(files: Files<'_>, name: &str, text: String, options: &Options<'_>) -> Loaded {
    let mut loader = Loader { files, options, loaded: Loaded::default(), bytes: 0 };
    let file = File { name, directory: "", is_required: true, may_be_invalid: false };
    loader.add_text(&file, text, false);
    loader.report_exceeded_limit(name);
    loader.loaded
}

struct Loader<'a> {
    files: Files<'a>,
    options: &'a Options<'a>,
    loaded: Loaded,
    /// Counts toward [`MAX_TOTAL_BYTES`].
    bytes: usize,
}

/// A file that may contain manifests.
struct File<'a> {
    /// Its name in messages.
    name: &'a str,
    /// Its directory within the source.
    directory: &'a str,
    /// Whether it counts as a manifest, whatever it contains.
    is_required: bool,
    /// Whether its name or place suggests another tool, so that it doesn't have to be valid YAML.
    may_be_invalid: bool,
}

/// Whether the text is valid YAML that contains no manifest.
fn is_structured_other_file(name: &str, text: &str) -> bool {
    parse_documents(name, text).is_ok_and(|documents| {
        documents.iter().all(|document| !document.value.is_string())
            && matches!(detect::file_type(&documents), FileType::Other | FileType::OtherApi)
    })
}

impl Loader<'_> {
    fn add_candidate(&mut self, candidate: &Candidate) {
        let name = self.files.display(&candidate.path);
        let file = File {
            name: &name,
            directory: candidate.path.rsplit_once('/').map_or("", |(directory, _)| directory),
            is_required: self.options.declaring_files.contains(&name),
            may_be_invalid: candidate.is_in_project || detect::is_name_of_other_tool(&candidate.path),
        };
        let decode = |Content { bytes, is_decrypted }: Content| match text::decode(&bytes) {
            Ok(text) => Ok((text, is_decrypted)),
            Err(error) => {
                let readable = text::decode_lossy(&bytes);
                // A manifest in the wrong encoding must not pass for another tool's file.
                let is_manifest = detect::mentions_kind(&readable);
                let is_other = file.may_be_invalid || is_structured_other_file(&name, &readable);
                Err((error.to_string(), is_other && !is_manifest))
            }
        };
        // An unreadable file next to a Compose file may be the App's manifest. Large JSON files, such as dashboards, are not.
        let is_other = detect::is_name_of_other_tool(&candidate.path) || candidate.path.ends_with(".json");
        let unreadable = |reason: String| (reason, is_other && file.may_be_invalid);
        match self.files.read(&candidate.path).map_err(unreadable).and_then(decode) {
            Ok((text, is_decrypted)) => self.add_text(&file, text, is_decrypted),
            Err((_, can_skip)) if can_skip && !file.is_required => self.loaded.skipped.push(name),
            Err((reason, _)) => self.loaded.problems.push(in_file(&name, reason)),
        }
    }

    fn add_text(&mut self, file: &File<'_>, text: String, is_decrypted: bool) {
        let name = file.name.to_owned();
        let parsed = parse_manifests(&name, &text);
        // Another tool's file may be valid YAML that would be a mistake in a manifest, such as a Compose file.
        let other = parsed.is_err().then(|| parse_documents(&name, &text).ok()).flatten();
        let documents = parsed.as_ref().ok().or(other.as_ref());
        self.bytes +=
            documents.into_iter().flatten().map(|document| memory_size(&document.value)).sum::<usize>();
        // Stray characters can turn a whole manifest into one string.
        let has_structure =
            |documents: &&Vec<Document>| parsed.is_ok() || documents.iter().all(|it| !it.value.is_string());
        let file_type = match documents.filter(has_structure).map(|documents| detect::file_type(documents)) {
            Some(FileType::Cases) if !self.options.declaring_files.contains(&name) => FileType::Cases,
            _ if file.is_required => FileType::Manifests,
            Some(file_type) => file_type,
            None if detect::mentions_kind(&text) => FileType::Manifests,
            None if file.may_be_invalid || detect::is_template(&text) => FileType::Other,
            None => FileType::Manifests,
        };
        if file_type == FileType::OtherApi && !file.may_be_invalid {
            let message = "was skipped because its apiVersion and kind are not Hearth's";
            self.loaded.warnings.push(in_file(&name, message.to_owned()));
        }
        if matches!(file_type, FileType::Other | FileType::OtherApi) {
            return self.loaded.skipped.push(name);
        }
        self.loaded.texts.insert(name.clone(), if is_decrypted { String::new() } else { text.clone() });
        match parsed {
            // The parser's messages can quote the plaintext.
            Err(_) if is_decrypted => {
                self.loaded
                    .problems
                    .push(in_file(&name, "is not a valid manifest after decryption".to_owned()));
            }
            Err(problems) => self.loaded.problems.extend(problems),
            Ok(documents) if file_type == FileType::Cases => self.loaded.cases.push((name, documents)),
            Ok(documents) => {
                let is_encrypted = !is_decrypted && documents.iter().any(|it| sops::has_metadata(&it.value));
                match self.options.decrypt.filter(|_| is_encrypted).map(|decrypt| decrypt(&name, &text)) {
                    Some(Ok(plaintext)) => self.add_text(file, plaintext, true),
                    Some(Err(reason)) => self.loaded.problems.push(in_file(&name, reason)),
                    None => self.add_documents(file, documents, is_decrypted),
                }
            }
        }
    }

    fn add_documents(&mut self, file: &File<'_>, documents: Vec<Document>, is_decrypted: bool) {
        for document in documents {
            let is_encrypted = sops::has_metadata(&document.value);
            for mut manifest in Manifest::split(file.name, document) {
                if self.bytes > MAX_TOTAL_BYTES {
                    return;
                }
                manifest.is_decrypted = is_decrypted;
                let checked = match is_encrypted {
                    true if self.options.placeholder_secrets => sops::insert_placeholders(&mut manifest),
                    true => Err(sops::not_decrypted()),
                    false => sops::check_plaintext(&manifest.value, is_decrypted),
                };
                match checked.and_then(|()| self.resolve_package(file.directory, &mut manifest)) {
                    Ok(()) => self.loaded.manifests.push(manifest),
                    Err(problem) => self.loaded.problems.push(manifest.locate(problem)),
                }
            }
        }
    }

    /// Reports a broken symlink or a submodule in place of the directory of a declaring file, whatever its name is.
    fn report_missed_files(&mut self, candidates: &[Candidate]) {
        let found: BTreeSet<&String> = candidates.iter().map(|candidate| &candidate.path).collect();
        let missed = self.options.declaring_files.iter().filter(|path| !found.contains(path));
        for path in missed {
            let mut parents = path.match_indices('/').map(|(end, _)| &path[..end]);
            let broken = parents.find_map(|parent| match self.files.find(parent) {
                Ok(Node::File) => Some((parent, self.files.read(parent).err()?)),
                found => Some((parent, found.err()?)),
            });
            let problem = broken.map(|(parent, reason)| in_file(parent, reason));
            let problem = problem.filter(|problem| !self.loaded.problems.contains(problem));
            self.loaded.problems.extend(problem);
        }
    }

    fn note_skipped_directory(&mut self, path: &str) {
        let directory = self.files.display(path.split('/').next().unwrap_or(path));
        if self.loaded.skipped_directories.last() == Some(&directory) {
            return;
        }
        let content = self.files.read(path);
        if content.is_ok_and(|content| detect::mentions_kind(&text::decode_lossy(&content.bytes))) {
            self.loaded.skipped_directories.push(directory);
        }
    }

    /// Returns whether a limit was exceeded while loading this file.
    fn report_exceeded_limit(&mut self, path: &str) -> bool {
        let limit = if self.loaded.manifests.len() > MAX_OBJECTS {
            format!("declare more than {MAX_OBJECTS} objects")
        } else if self.bytes > MAX_TOTAL_BYTES {
            format!("have more than {} MiB of YAML and JSON", MAX_TOTAL_BYTES >> 20)
        } else {
            return false;
        };
        let message = format!("the files up to this one {limit}; move the manifests to their own directory");
        self.loaded.problems.push(in_file(&self.files.display(path), message));
        true
    }
}

fn in_file(file: &str, message: String) -> Problem {
    Problem { file: Some(file.to_owned()), ..Problem::new("", message) }
}

/// Roughly the memory that a value uses.
fn memory_size(value: &Value) -> usize {
    32 + match value {
        Value::String(text) => text.len(),
        Value::Array(items) => items.iter().map(memory_size).sum::<usize>(),
        Value::Object(fields) => {
            fields.iter().map(|(name, value)| name.len() + memory_size(value)).sum::<usize>()
        }
        _ => 0,
    }
}
