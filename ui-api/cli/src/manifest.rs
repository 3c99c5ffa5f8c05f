//! Manifest files, validated before anything is sent to the server: YAML, kinds, names, schemas and the rules of each
//! kind. Every problem is reported with its position in the file.

use std::collections::{BTreeMap, HashSet};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use hearth_charts::text;
use hearth_charts::yaml::{self, Document, parse_documents, parse_manifests};
use hearth_meta::Problem;
use hearth_server::validation::{identify, validate};
use serde_json::Value;

use super::exit::{Exit, Failure};
use super::resource::Target;
use crate::output::{caret, prompt};

/// The file name of standard input in messages.
const STDIN: &str = "stdin";

/// One object of a manifest file.
pub(super) struct Manifest {
    pub(super) target: Target,
    /// The object, with its default namespace set.
    pub(super) value: Value,
    file: String,
    document: Arc<Document>,
    /// The object's path in the document: empty, or `items[N]` in a list.
    path: String,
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
                let value = document.value.clone();
                read_object(STDIN, (Arc::new(document), String::new(), value), namespace, true)
            }
            _ => Err(vec![Problem::new("", "must hold exactly one object")]),
        }
    }

    /// Adds the position in the file to a problem of this object.
    pub(super) fn locate(&self, problem: Problem) -> Problem {
        match self.document.position(&join_path(&self.path, &problem.field)) {
            Some(position) => problem.at(&self.file, position),
            None => Problem { file: Some(self.file.clone()), ..problem },
        }
    }
}

impl Manifests {
    /// Reads files, folders and `-` for standard input. Without `check_schema`, only kinds and names are checked.
    pub(super) fn read(paths: &[PathBuf], namespace: &str, check_schema: bool) -> Result<Self, Failure> {
        let mut texts = BTreeMap::new();
        for path in paths {
            read_into(&mut texts, path)?;
        }
        Self::parse(texts, namespace, check_schema)
    }

    fn parse(texts: BTreeMap<String, String>, namespace: &str, check_schema: bool) -> Result<Self, Failure> {
        let (mut items, mut problems) = (Vec::new(), Vec::new());
        for (file, text) in &texts {
            match parse_manifests(file, text) {
                Ok(documents) => {
                    for object in documents.into_iter().flat_map(objects_of) {
                        match read_object(file, object, namespace, check_schema) {
                            Ok(manifest) => items.push(manifest),
                            Err(found) => problems.extend(found),
                        }
                    }
                }
                Err(found) => problems.extend(found),
            }
        }
        problems.extend(find_duplicates(&items));
        // Other objects refer to namespaces, machines and secrets.
        items.sort_by_key(|manifest| match manifest.target.kind.kind {
            "Namespace" | "Machine" => 0,
            "Secret" => 1,
            _ => 2,
        });
        let manifests = Self { items, texts };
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
        let texts = BTreeMap::from([(name.to_owned(), yaml::to_string(value))]);
        Self::parse(texts, namespace, true)
    }

    /// Whether these files also declare the namespace or the machine of an object.
    pub(super) fn declare_place_of(&self, manifest: &Manifest) -> bool {
        self.items.iter().any(|item| match item.target.kind.kind {
            "Namespace" => manifest.target.namespace.as_ref() == Some(&item.target.name),
            "Machine" => manifest.value["spec"]["node"] == item.target.name,
            _ => false,
        })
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

fn read_into(texts: &mut BTreeMap<String, String>, path: &Path) -> Result<(), Failure> {
    let failed = |path: &Path, error: &std::io::Error| {
        let exit = if error.kind() == std::io::ErrorKind::NotFound { Exit::NotFound } else { Exit::Rejected };
        Failure::new(exit, format!("cannot read {}: {error}", path.display()))
    };
    if path == Path::new("-") {
        let text = prompt::read_stdin_with(text::read).map_err(|error| failed(path, &error))?;
        texts.insert(STDIN.into(), text);
        return Ok(());
    }
    let files = if path.is_dir() {
        find_manifest_files(path).map_err(|error| failed(path, &error))?
    } else {
        vec![path.to_path_buf()]
    };
    if files.is_empty() {
        return Err(Failure::new(
            Exit::Rejected,
            format!("{} contains no .yaml, .yml or .json file", path.display()),
        ));
    }
    for file in files {
        let text = text::read_file(&file).map_err(|error| failed(&file, &error))?;
        texts.insert(file.display().to_string(), text);
    }
    Ok(())
}

fn find_manifest_files(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        let extension = path.extension().and_then(OsStr::to_str).map(str::to_ascii_lowercase);
        let is_manifest = matches!(extension.as_deref(), Some("yaml" | "yml" | "json"));
        if is_manifest && path.is_file() {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

/// An object with its document and its path in the document.
type ObjectInDocument = (Arc<Document>, String, Value);

/// The objects of a document: itself, or the items of a `List`.
fn objects_of(document: Document) -> Vec<ObjectInDocument> {
    let document = Arc::new(document);
    let value = &document.value;
    let is_list = value["apiVersion"] == "v1" && value["kind"] == "List";
    match value["items"].as_array().filter(|_| is_list) {
        None => vec![(document.clone(), String::new(), value.clone())],
        Some(items) => {
            let item =
                |(index, item): (usize, &Value)| (document.clone(), format!("items[{index}]"), item.clone());
            items.iter().enumerate().map(item).collect()
        }
    }
}

fn join_path(parent: &str, field: &str) -> String {
    match (parent, field) {
        ("", field) => field.to_owned(),
        (parent, "") => parent.to_owned(),
        (parent, field) => format!("{parent}.{field}"),
    }
}

fn read_object(
    file: &str,
    (document, path, mut value): ObjectInDocument,
    namespace: &str,
    check_schema: bool,
) -> Result<Manifest, Vec<Problem>> {
    resolve_package_path(file, &mut value);
    let target = if check_schema { validate(&mut value, namespace) } else { identify(&mut value, namespace) };
    let locate = |problem: Problem| match document.position(&join_path(&path, &problem.field)) {
        Some(position) => problem.at(file, position),
        None => Problem { file: Some(file.to_owned()), ..problem },
    };
    match target {
        Ok(target) => Ok(Manifest {
            target,
            value,
            file: file.to_owned(),
            document: document.clone(),
            path: path.clone(),
        }),
        Err(problems) => Err(problems.into_iter().map(locate).collect()),
    }
}

/// Makes a package path absolute. It is relative to the manifest, as `build: .` is in a compose file, and the server
/// has another working directory.
fn resolve_package_path(file: &str, value: &mut Value) {
    if value["kind"] != "App" {
        return;
    }
    let Some(Value::String(path)) = value.pointer_mut("/spec/package/path") else { return };
    if path.is_empty() || path.starts_with('/') {
        return;
    }
    let folder =
        if file == STDIN { Path::new("") } else { Path::new(file).parent().unwrap_or(Path::new("")) };
    let resolved = folder.join(&*path);
    if let Ok(absolute) = resolved.canonicalize().or_else(|_| std::path::absolute(&resolved)) {
        *path = absolute.display().to_string();
    }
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
