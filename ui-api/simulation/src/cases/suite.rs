//! Reads and validates all cases and objects of a folder before anything runs.
//!
//! Files are read in the order of their paths, including those in subfolders. A file with documents of the
//! kind `Case` contains cases. In the folder of a package only files with an `apiVersion` are read; the
//! others belong to the package.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use hearth_charts::yaml::{Document, parse_documents};
use hearth_meta::{Position, Problem};
use serde_json::{Value, json};

use super::case::{Action, Case, CaseFile, Edit, ObjectRef, Step};
use super::objects::Objects;
use super::parse::Parser;
use super::schema::KIND;

const RECORD_EXTENSION: &str = "out";
const COMPOSE_FILES: [&str; 4] = ["compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"];
/// Name of the case that tests a folder without case files.
const FOLDER_CASE: &str = "all objects become ready and stay unchanged";

/// The cases of a folder.
#[derive(Debug)]
pub struct Suite {
    pub files: Vec<CaseFile>,
    /// Whether the folder has no case files. Its only case then applies all objects.
    pub is_without_cases: bool,
}

#[derive(Debug)]
pub enum SuiteError {
    Unreadable(PathBuf, std::io::Error),
    /// The folder contains neither cases nor objects.
    Empty(PathBuf),
    /// All problems, and the texts of the files by path.
    Invalid(Vec<Problem>, BTreeMap<String, String>),
}

impl SuiteError {
    /// The error in one sentence, and a line for each problem.
    pub fn describe(&self) -> (String, String) {
        match self {
            Self::Unreadable(path, error) => {
                (format!("{} cannot be read: {error}", path.display()), String::new())
            }
            Self::Empty(path) => {
                (format!("{} contains neither cases nor objects", path.display()), String::new())
            }
            Self::Invalid(problems, _) => {
                let lines: Vec<String> = problems.iter().map(ToString::to_string).collect();
                (format!("{} problems; nothing was run", problems.len()), lines.join("\n"))
            }
        }
    }
}

/// The files that were read, and their problems.
#[derive(Default)]
pub(super) struct Sources {
    /// Texts by path.
    texts: BTreeMap<String, String>,
    pub(super) problems: Vec<Problem>,
    /// Files with objects that the server must reject, according to a case.
    pub(super) rejected: BTreeSet<PathBuf>,
    root: PathBuf,
}

impl Suite {
    /// Reads a folder or a single case file.
    pub fn read(path: &Path) -> Result<Self, SuiteError> {
        let mut paths = Vec::new();
        let unreadable = |error| SuiteError::Unreadable(path.to_owned(), error);
        if std::fs::metadata(path).map_err(unreadable)?.is_dir() {
            collect(path, &mut paths).map_err(unreadable)?;
        } else {
            paths.push(path.to_owned());
        }
        let root = if path.is_dir() { path } else { path.parent().unwrap_or(Path::new("")) };
        let mut sources = Sources { root: root.to_owned(), ..Sources::default() };
        let (mut files, mut object_files, mut objects) = (Vec::new(), Vec::new(), Objects::default());
        for file in &paths {
            let Some(documents) = sources.documents(file)? else { continue };
            let is_case = |document: &Document| document.value["kind"] == KIND;
            if documents.iter().any(is_case) {
                let cases = parse_cases(file, &documents, &mut sources);
                files.push(CaseFile { path: file.clone(), cases });
            } else if !sources.is_in_package(file)
                || documents.iter().any(|d| !d.value["apiVersion"].is_null())
            {
                object_files.push((file, documents));
            }
        }
        // Only after all cases are parsed is it known which objects the server must reject.
        for (file, documents) in object_files {
            if !sources.rejected.contains(file) {
                objects.add(file, documents, super::HOUSEHOLD, &mut sources);
            }
        }
        report_shared_records(&files, &mut sources);
        objects.report_duplicates(&mut sources);
        if !sources.problems.is_empty() {
            return Err(SuiteError::Invalid(sources.problems, sources.texts));
        }
        let is_without_cases = files.is_empty();
        if is_without_cases {
            if objects.is_empty() {
                return Err(SuiteError::Empty(path.to_owned()));
            }
            files.push(CaseFile { path: path.to_owned(), cases: vec![folder_case(path, objects)] });
        }
        Ok(Self { files, is_without_cases })
    }
}

/// The case of a package: its objects, given as YAML, become ready.
pub fn package_case(folder: &Path, manifests: &str) -> Result<Case, SuiteError> {
    let invalid = |problems| SuiteError::Invalid(problems, BTreeMap::new());
    let (mut sources, mut objects) = (Sources::default(), Objects::default());
    let name = folder.display().to_string();
    objects.add(folder, parse_documents(&name, manifests).map_err(invalid)?, super::HOUSEHOLD, &mut sources);
    if !sources.problems.is_empty() {
        return Err(invalid(sources.problems));
    }
    Ok(Case { name: format!("{name} becomes ready"), ..folder_case(folder, objects) })
}

/// Applies all objects and expects them to become ready.
fn folder_case(path: &Path, objects: Objects) -> Case {
    let location = path.display().to_string();
    let names: Vec<ObjectRef> = objects.names();
    let step =
        |summary: &str, action| Step { location: location.clone(), summary: summary.to_owned(), action };
    // Objects without a status only have to exist.
    let expected = |object: ObjectRef| {
        let has_summary = object.kind.has_status && !object.kind.finalizers.is_empty();
        let fields = if has_summary { json!({ "status": { "summary": "Ready" } }) } else { json!({}) };
        (object, fields)
    };
    Case {
        name: FOLDER_CASE.to_owned(),
        seed: 1,
        never_settles: None,
        steps: vec![
            step("apply all objects", Action::Edit(objects.into_edits())),
            step("settle", Action::Settle),
            step(
                "assert that all objects are ready",
                Action::Assert(names.into_iter().map(expected).collect()),
            ),
        ],
    }
}

fn parse_cases(file: &Path, documents: &[Document], sources: &mut Sources) -> Vec<Case> {
    let mut cases = Vec::new();
    for document in documents {
        if let Some(case) = Parser::new(file, document, sources).case() {
            cases.push(case);
        }
    }
    for (number, case) in cases.iter().enumerate() {
        if cases[..number].iter().any(|other| other.name == case.name) {
            let problem = Problem::new("name", format!("there are two cases called {:?}", case.name));
            sources.problems.push(Problem { file: Some(file.display().to_string()), ..problem });
        }
    }
    cases
}

/// Two case files whose names differ only in the extension would have the same record.
fn report_shared_records(files: &[CaseFile], sources: &mut Sources) {
    let name = |path: &Path| path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    for (number, file) in files.iter().enumerate() {
        let record = record_path(&file.path);
        if let Some(other) = files[..number].iter().find(|other| record_path(&other.path) == record) {
            let message =
                format!("has the same record {} as {}; rename one of them", name(&record), name(&other.path));
            let start = Position { line: 1, column: 1 };
            sources.problems.push(Problem::new("", message).at(&file.path.display().to_string(), start));
        }
    }
}

/// The file that a case file's record is saved in.
pub fn record_path(file: &Path) -> PathBuf {
    file.with_extension(RECORD_EXTENSION)
}

impl Sources {
    /// The documents of a file; `None` if it is invalid, which is reported.
    pub(super) fn documents(&mut self, file: &Path) -> Result<Option<Vec<Document>>, SuiteError> {
        let name = file.display().to_string();
        let text = hearth_charts::text::read_file(file)
            .map_err(|error| SuiteError::Unreadable(file.to_owned(), error))?;
        let parsed = parse_documents(&name, &text);
        self.texts.insert(name, text);
        Ok(match parsed {
            Ok(documents) => Some(documents),
            // Files of a package may contain anything.
            Err(_) if self.is_in_package(file) => None,
            Err(problems) => {
                self.problems.extend(problems);
                None
            }
        })
    }

    /// Whether the file is in the folder of a package or below it.
    fn is_in_package(&self, file: &Path) -> bool {
        for folder in file.ancestors().skip(1) {
            if COMPOSE_FILES.iter().any(|name| folder.join(name).is_file()) {
                return true;
            }
            if folder == self.root || !folder.starts_with(&self.root) {
                break;
            }
        }
        false
    }

    /// Adds the problems of a document with their positions.
    pub(super) fn report(&mut self, file: &Path, document: &Document, problems: Vec<Problem>) {
        let name = file.display().to_string();
        let positioned = problems.into_iter().map(|problem| {
            let position = document.position(&problem.field).unwrap_or(Position { line: 1, column: 1 });
            if problem.position.is_some() { problem } else { problem.at(&name, position) }
        });
        self.problems.extend(positioned);
    }
}

/// All YAML files of a folder and its subfolders, except hidden and compose files.
fn collect(folder: &Path, paths: &mut Vec<PathBuf>) -> std::io::Result<()> {
    let mut entries: Vec<PathBuf> =
        std::fs::read_dir(folder)?.map(|entry| entry.map(|entry| entry.path())).collect::<Result<_, _>>()?;
    entries.sort();
    for path in entries {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let is_yaml = [".yaml", ".yml"].iter().any(|ending| name.ends_with(ending));
        if name.starts_with('.') || COMPOSE_FILES.contains(&name.as_str()) {
            continue;
        }
        // A link may lead to a parent folder.
        if path.is_dir() && !path.is_symlink() {
            collect(&path, paths)?;
        } else if is_yaml && path.is_file() {
            paths.push(path);
        }
    }
    Ok(())
}

/// All YAML files of a folder that a step names.
pub(super) fn yaml_files(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    collect(folder, &mut paths)?;
    Ok(paths)
}

/// The package of an App: the folder with its name next to the App's file, or the folder of that file.
fn find_package(file: &Path, path: &str) -> Option<PathBuf> {
    let folder = file.parent()?;
    let name = Path::new(path).file_name()?;
    [folder.join(name), folder.to_owned()]
        .into_iter()
        .find(|folder| COMPOSE_FILES.iter().any(|name| folder.join(name).is_file()))
}

/// Whether a file in the folder of a package is an object or a case, and therefore not part of the package.
fn is_manifest(name: &str, bytes: &[u8]) -> bool {
    let has_line =
        |start: &[u8]| bytes.starts_with(&start[1..]) || bytes.windows(start.len()).any(|part| part == start);
    [".yaml", ".yml"].iter().any(|ending| name.ends_with(ending)) && has_line(b"\napiVersion:")
}

/// The package that an App needs, read with the same checks as on a real machine.
pub(super) fn packages_of(file: &Path, object: &Value) -> Result<Option<Edit>, Problem> {
    let Some(path) = object["spec"]["package"]["path"].as_str().filter(|_| object["kind"] == "App") else {
        return Ok(None);
    };
    let Some(folder) = find_package(file, path) else {
        let name = Path::new(path).file_name().unwrap_or_default().to_string_lossy();
        let message = format!(
            "the package {path} is missing; put its folder {name}, with a compose.yaml, next to this file"
        );
        return Err(Problem::new("spec.package.path", message));
    };
    let read = hearth_linux::storage::volumes::read_package_directory(&folder);
    let mut files = read.map_err(|error| Problem::new("spec.package.path", error.to_string()))?;
    files.retain(|name, bytes| !is_manifest(name, bytes));
    Ok(Some(Edit::Package(path.to_owned(), files)))
}
