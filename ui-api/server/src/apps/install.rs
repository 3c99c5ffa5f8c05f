//! The way from a package to an App, shared by `hearth install` and the dashboard's Store.
//!
//! 1. `source` finds the [`Package`] of a [`PlanRequest`]: in the catalogue, in its files, or at its URL.
//! 2. `observe` reads what is taken, which devices exist, and what a removed app of the same name has left.
//! 3. `plan` is pure. It makes the App and its Secret from both, with `values` and `grants`.
//!
//! `server/install.rs` checks the plan with a dry run, and writes it. `upgrade` reduces it for an installed app.

use std::collections::BTreeMap;

use hearth_charts::package::{COMPOSE_FILE, FirstSignIn, Need, PACKAGE_FILE, PackageFile, Question};
use hearth_engine::{Object, Store, WriteError, WriteOptions};
use hearth_kinds::App;
use hearth_kinds::access::Access;
use hearth_kinds::core::Secret;
use hearth_kinds::permissions::Permissions;
use hearth_meta::{Problem, labels};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::capacity::Capacity;

pub(crate) mod source;
pub(crate) mod observe;
pub(crate) mod plan;
pub(crate) mod upgrade;
pub(crate) mod origin;
mod values;
mod grants;
mod first_visit;
pub(crate) mod limits;
#[cfg(test)]
mod tests;

/// The most unknown answers or decisions that are reported. Each message lists all known names.
const MAX_UNKNOWN_NAMES: usize = 5;

/// The value of [`labels::PACKAGE`] for a person's own files. Names in the catalogue have no `_`.
pub const OWN_FILE: &str = "own_file";

/// Files by path.
pub type Files = BTreeMap<String, Vec<u8>>;

/// An app that is ready to install.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Package {
    pub file: PackageFile,
    pub compose: String,
}

/// What to install, and a person's decisions. Exactly one of `package`, `compose` and `url` is set.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PlanRequest {
    /// Name of a package in the catalogue.
    pub package: Option<String>,
    /// Text of a compose file.
    pub compose: Option<String>,
    /// Name of that file.
    pub file: Option<String>,
    /// The files next to it by relative path, such as `.env` or `package.yaml`.
    pub files: BTreeMap<String, String>,
    /// Name of its folder, which names an app that has no name of its own.
    pub folder: Option<String>,
    /// URL of a compose file.
    pub url: Option<String>,
    /// Name of the app; by default that of the package, with a number if it is taken.
    pub name: Option<String>,
    pub namespace: Option<String>,
    /// By the name of the question.
    pub answers: BTreeMap<String, String>,
    /// Decisions by the id of the grant.
    pub grants: BTreeMap<String, bool>,
    /// Who may open the app; by default it follows from the package and the namespace.
    pub access: Option<Access>,
    /// The digest of the plan that a person has approved. The request fails if the package has changed since.
    pub digest: Option<String>,
    /// Plans a new version of the installed app `name`. The caller writes the Secret and the App itself.
    pub upgrade: bool,
}

/// What an installation creates. It contains passwords, so it is never logged.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct InstallPlan {
    pub title: String,
    /// Identifies the content of the package.
    pub digest: String,
    /// Memory that the app needs, if the catalogue knows it.
    pub memory: Option<String>,
    /// `None` if it is unknown.
    pub memory_capacity: Option<Capacity>,
    /// `None` if it is unknown. The size of images is known only after they are pulled.
    pub disk_capacity: Option<Capacity>,
    /// What the controllers would do for a new app.
    pub effects: Vec<String>,
    /// Why `effects` could not be computed.
    pub effects_unknown: Option<String>,
    pub app: App,
    /// Created before the app. Each plan generates other values, unless the Secret exists.
    pub secrets: Vec<Secret>,
    pub questions: Vec<Question>,
    pub grants: Vec<Grant>,
    /// Their proposals are already part of `app`.
    pub conflicts: Vec<Conflict>,
    pub notes: Vec<String>,
    /// With the password itself instead of its name.
    pub first_sign_in: Option<FirstSignIn>,
    /// Why the app cannot be installed like this.
    pub problems: Vec<Problem>,
}

/// Access outside the sandbox that the package requests.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Grant {
    /// Kind and subject, such as `folder:media`. Requests with the same id are decided together.
    pub id: String,
    /// What it allows, in Hearth's words.
    pub sentence: String,
    /// Why the app requests it, in the package's words.
    pub reason: String,
    /// What it adds to `spec.permissions`.
    pub permissions: Permissions,
    pub need: Need,
    pub is_granted: bool,
    /// Why it would not work now.
    pub obstacle: Option<String>,
}

/// Something that is taken, and what the app gets instead.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Conflict {
    pub kind: ConflictKind,
    pub requested: String,
    pub holder: String,
    pub proposed: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ConflictKind {
    Name,
    Address,
    Port,
}

impl Package {
    /// Whether files are a package of Hearth. Other programs also have a `package.yaml`.
    pub fn is_in(files: &Files) -> bool {
        files.get(PACKAGE_FILE).is_some_and(|text| String::from_utf8_lossy(text).contains(labels::GROUP))
    }

    /// # Errors
    /// The problems of `package.yaml`.
    pub fn parse(files: &Files) -> Result<Self, Vec<Problem>> {
        let text = |name: &str| {
            let text = files.get(name).and_then(|bytes| str::from_utf8(bytes).ok());
            text.ok_or_else(|| vec![Problem::new("", format!("the package needs a text file {name}"))])
        };
        let file = PackageFile::parse(text(PACKAGE_FILE)?)?;
        if file.api_version != labels::API_VERSION || file.kind != "Package" {
            return Err(vec![Problem::new("kind", "must be Package, with the apiVersion hearth.dev/v1")]);
        }
        limits::check(&file.spec).map_err(|problem| vec![problem])?;
        Ok(Self { file, compose: text(COMPOSE_FILE)?.to_owned() })
    }

    /// Secret and App as an admin gets them with the default answers on a new server, but with fixed passwords.
    ///
    /// # Errors
    /// Why the server would reject them.
    pub fn example_objects(&self) -> Result<Vec<Value>, Vec<Problem>> {
        let open = self
            .file
            .spec
            .questions
            .iter()
            .filter(|question| question.required && question.default.is_empty());
        let answers = open.map(|question| (question.name.clone(), values::example_answer(question)));
        let request = PlanRequest { answers: answers.collect(), ..PlanRequest::default() };
        let mut plan = plan::plan(&self.clone().into(), &request, &observe::Observed::example(self));
        let mut app = json!(plan.app);
        plan.problems
            .extend(crate::validation::validate(&mut app, hearth_kinds::HOUSEHOLD).err().unwrap_or_default());
        plan.problems.extend(crate::admission::validate_compose(&app["spec"]));
        if !plan.problems.is_empty() {
            return Err(plan.problems);
        }
        Ok(plan.secrets.iter().map(|secret| json!(secret)).chain([app]).collect())
    }
}

impl PlanRequest {
    pub(crate) fn namespace(&self) -> &str {
        self.namespace.as_deref().unwrap_or(hearth_kinds::HOUSEHOLD)
    }
}

/// Of two installations at the same time, the second fails here instead of replacing the passwords of the first.
pub(crate) async fn save_secret(
    store: &Store,
    secret: &Secret,
    exists: bool,
    options: &WriteOptions,
) -> Result<(), WriteError> {
    let object = Object::from_typed(secret);
    if !exists {
        return store.create(object, options).await.map(drop);
    }
    let keys = json!(secret.string_data);
    let add_keys = move |old: &Object| {
        let mut new = old.clone();
        new.body.insert("stringData".to_owned(), keys.clone());
        Ok(new)
    };
    store.update(&object.key(), options, add_keys).await.map(drop)
}
