//! The objects in case files and folders, validated as the server would before anything runs.

use std::collections::BTreeSet;
use std::fmt;
use std::path::Path;
use std::sync::LazyLock;

use hearth_api::validation;
use hearth_engine::Key;
use hearth_kinds::Settings;
use hearth_meta::{KindInfo, Problem};
use hearth_server::loader::{Manifest, check_encryption};
use hearth_server::{admission, lint};
use serde_json::Value;

use super::case::{Edit, ObjectRef};
use super::placeholders;
use super::suite::{Sources, packages_of};

static APP: LazyLock<Option<KindInfo>> =
    LazyLock::new(|| admission::kinds(&Settings::default()).into_iter().find(|kind| kind.kind == "App"));

/// Objects of files, with the packages that they need.
#[derive(Default)]
pub struct Objects {
    items: Vec<Item>,
    packages: Vec<Edit>,
}

pub(super) struct Item {
    pub(super) object: ObjectRef,
    /// Its value has a namespace.
    pub(super) manifest: Manifest,
}

impl fmt::Debug for Objects {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.names()).finish()
    }
}

impl Objects {
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// The files that declare the objects.
    pub fn files(&self) -> impl Iterator<Item = &Path> {
        self.items.iter().map(|item| Path::new(&item.manifest.file))
    }

    /// Likely mistakes that the server accepts, each with its file and line.
    pub fn lint(&self) -> Vec<Problem> {
        let users = lint::declared_users(self.items.iter().map(|item| &item.manifest.value));
        let mut problems = Vec::new();
        for Item { manifest, .. } in &self.items {
            let found = lint::check(&manifest.value, Some(&users));
            problems.extend(found.into_iter().map(|problem| manifest.locate(problem)));
            problems.extend(check_encryption(manifest));
        }
        problems
    }

    pub(super) fn items(&self) -> impl Iterator<Item = &Item> {
        self.items.iter()
    }

    pub(super) fn packages(&self) -> &[Edit] {
        &self.packages
    }

    pub(super) fn find(&self, key: &Key) -> Option<&Value> {
        self.items.iter().find(|item| item.object.key == *key).map(|item| &item.manifest.value)
    }

    pub(super) fn manifests(&self) -> Vec<Manifest> {
        self.items.iter().map(|item| item.manifest.clone()).collect()
    }

    /// Adds objects, or records what is wrong with them.
    pub(super) fn add(&mut self, manifests: Vec<Manifest>, namespace: &str, sources: &mut Sources) {
        for mut manifest in manifests {
            placeholders::fill_encrypted(&mut manifest);
            let validated = validate(&mut manifest.value, namespace).and_then(|object| {
                let package = packages_of(Path::new(&manifest.file), &manifest.value);
                Ok((object, package.map_err(|problem| vec![problem])?))
            });
            match validated {
                Ok((object, package)) => {
                    self.packages.extend(package);
                    self.items.push(Item { object, manifest });
                }
                Err(problems) => sources.report_manifest(&manifest, problems),
            }
        }
    }

    /// Adds objects that the server must reject, so they are not validated here.
    pub(super) fn add_invalid(&mut self, manifests: Vec<Manifest>, namespace: &str, sources: &mut Sources) {
        for mut manifest in manifests {
            match identify(&mut manifest.value, namespace) {
                Ok(object) => self.items.push(Item { object, manifest }),
                Err(problems) => sources.report_manifest(&manifest, problems),
            }
        }
    }

    pub(super) fn report_duplicates(&self, sources: &mut Sources) {
        let mut keys = BTreeSet::new();
        for item in self.items.iter().filter(|item| !keys.insert(item.object.key.clone())) {
            let problem = Problem::new("metadata.name", format!("{} is declared twice", item.object));
            sources.report_manifest(&item.manifest, vec![problem]);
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
        self.packages
            .into_iter()
            .chain(self.items.into_iter().map(|item| Edit::Apply(item.manifest.value)))
            .collect()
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

fn reference(target: &hearth_api::resource::Target) -> ObjectRef {
    let key = Key::new(target.kind.kind, target.namespace.as_deref().unwrap_or_default(), &target.name);
    ObjectRef { kind: target.kind.clone(), key, text: target.to_string() }
}
