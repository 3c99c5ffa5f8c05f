//! The objects in case files and folders, validated as the server would before anything runs.

use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use hearth_charts::yaml::Document;
use hearth_engine::Key;
use hearth_kinds::Settings;
use hearth_meta::{KindInfo, Problem};
use hearth_server::{admission, validation};
use serde_json::Value;

use super::case::{Edit, ObjectRef};
use super::suite::{Sources, packages_of};

static APP: LazyLock<Option<KindInfo>> =
    LazyLock::new(|| admission::kinds(&Settings::default()).into_iter().find(|kind| kind.kind == "App"));

/// Objects of files, with the packages that they need.
#[derive(Default)]
pub(super) struct Objects {
    items: Vec<Item>,
    packages: Vec<Edit>,
}

struct Item {
    object: ObjectRef,
    value: Value,
    file: PathBuf,
    document: Document,
}

impl Objects {
    pub(super) fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Adds the objects of a file, or records what is wrong with them.
    pub(super) fn add(
        &mut self,
        file: &Path,
        documents: Vec<Document>,
        namespace: &str,
        sources: &mut Sources,
    ) {
        for document in documents {
            let mut value = document.value.clone();
            let validated = validate(&mut value, namespace).and_then(|object| {
                let package = packages_of(file, &value).map_err(|problem| vec![problem])?;
                Ok((object, package))
            });
            match validated {
                Ok((object, package)) => {
                    self.packages.extend(package);
                    self.items.push(Item { object, value, file: file.to_owned(), document });
                }
                Err(problems) => sources.report(file, &document, problems),
            }
        }
    }

    /// Adds the objects of a file that the server must reject, so they are not validated here.
    pub(super) fn add_invalid(
        &mut self,
        file: &Path,
        documents: Vec<Document>,
        namespace: &str,
        sources: &mut Sources,
    ) {
        for document in documents {
            let mut value = document.value.clone();
            match identify(&mut value, namespace) {
                Ok(object) => self.items.push(Item { object, value, file: file.to_owned(), document }),
                Err(problems) => sources.report(file, &document, problems),
            }
        }
    }

    pub(super) fn report_duplicates(&self, sources: &mut Sources) {
        for (number, item) in self.items.iter().enumerate() {
            if self.items[..number].iter().any(|other| other.object.key == item.object.key) {
                let problem = Problem::new("metadata.name", format!("{} is declared twice", item.object));
                sources.report(&item.file, &item.document, vec![problem]);
            }
        }
    }

    pub(super) fn names(&self) -> Vec<ObjectRef> {
        self.items.iter().map(|item| item.object.clone()).collect()
    }

    /// Edits in the order in which the server accepts them: packages, Namespaces, Secrets, everything else.
    pub(super) fn into_edits(mut self) -> Vec<Edit> {
        self.items.sort_by_key(|item| match item.object.kind.kind {
            "Namespace" => 0,
            "Secret" => 1,
            _ => 2,
        });
        self.packages.into_iter().chain(self.items.into_iter().map(|item| Edit::Apply(item.value))).collect()
    }
}

/// Validates an object as the server would, and sets its namespace.
pub(super) fn validate(value: &mut Value, namespace: &str) -> Result<ObjectRef, Vec<Problem>> {
    let target = validation::validate(value, namespace)?;
    let problems = match &*APP {
        Some(app) if target.kind.kind == "App" => {
            let mut filled = value.clone();
            app.set_defaults(&mut filled, None);
            app.validate_fully(&filled)
        }
        _ => Vec::new(),
    };
    if problems.is_empty() { Ok(reference(&target)) } else { Err(problems) }
}

/// Only finds out which object it is.
pub(super) fn identify(value: &mut Value, namespace: &str) -> Result<ObjectRef, Vec<Problem>> {
    validation::identify(value, namespace).map(|target| reference(&target))
}

fn reference(target: &hearth_server::resource::Target) -> ObjectRef {
    let key = Key::new(target.kind.kind, target.namespace.as_deref().unwrap_or_default(), &target.name);
    ObjectRef { kind: target.kind.clone(), key, text: target.to_string() }
}
