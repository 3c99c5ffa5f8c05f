//! `GET /hearth/v1/overview`: what needs a person, and what Hearth is doing.
//!
//! Every text has a code and parameters, so that clients can use their own language, and an English fallback.

use std::collections::BTreeMap;

use hearth_kinds::health_issue::{self, Blocked};
use hearth_meta::text::field;
use hearth_meta::{ObjectRef, Summary, Text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

mod diagnosis;
mod fix;

pub use diagnosis::Diagnosis;
pub use fix::{Action, Fix, Input, View};

/// Values for the placeholders of a text.
pub type Params = BTreeMap<String, String>;

#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Overview {
    pub sentence: Sentence,
    /// Each root cause once, the worst first.
    pub issues: Vec<Issue>,
    /// What Hearth is setting up or removing.
    pub work: Vec<Subject>,
    /// The apps of others that the caller may open.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shared_apps: Vec<SharedApp>,
    /// The Shortcuts on the caller's Home.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shortcuts: Vec<ShortcutTile>,
    /// The order in which the caller wants their tiles on Home, each as `namespace/name` or `namespace/name.shortcut`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tile_order: Vec<String>,
    /// For an admin those of all members, and for a member their own. The oldest is first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub app_requests: Vec<AppRequest>,
}

impl Overview {
    /// A member without apps of their own still has those of the household, so their home is not empty.
    pub fn with_shared_apps(mut self, shared_apps: Vec<SharedApp>) -> Self {
        if !shared_apps.is_empty() && self.issues.is_empty() && self.work.is_empty() {
            self.sentence =
                Sentence { code: "NothingToDo".into(), count: 0, text: "Nothing needs you.".into() };
        }
        Self { shared_apps, ..self }
    }
}

/// An app that a member has asked an admin for, and cannot open yet.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AppRequest {
    /// The name of their User.
    pub person: String,
    pub display_name: String,
    pub package: String,
    pub asked_at: String,
}

/// The state of the whole home.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Sentence {
    pub code: String,
    /// The number of issues that are not snoozed, or else of running operations, or else of available updates.
    pub count: usize,
    pub text: String,
}

/// A root cause that needs a person.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct Issue {
    /// Stays the same while the cause does.
    pub id: String,
    pub severity: Severity,
    pub reason: Diagnosis,
    pub params: Params,
    /// What is wrong, in one English sentence.
    #[serde(flatten, with = "field::title", default)]
    #[schemars(!flatten, with = "Text")]
    pub title: Text,
    /// What is wrong, in exact terms.
    #[serde(flatten, with = "field::message")]
    #[schemars(!flatten, with = "Text")]
    pub message: Text,
    /// What to do on the command line.
    #[serde(flatten, with = "field::advice")]
    #[schemars(!flatten, with = "Text")]
    pub advice: Text,
    pub is_machine_wide: bool,
    /// The object where it began, if there is one.
    pub cause: Option<Link>,
    pub affected: Vec<Subject>,
    /// The most helpful first; only those that the caller may use.
    pub fixes: Vec<Fix>,
    /// Its HealthIssue, which a root cause gets once it has lasted. Only for callers who may read that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record: Option<IssueRecord>,
}

impl Issue {
    pub fn is_snoozed(&self) -> bool {
        self.record.as_ref().is_some_and(|record| record.snoozed_until.is_some())
    }
}

/// The fields are those of a HealthIssue.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct IssueRecord {
    pub name: String,
    #[schemars(with = "String")]
    pub severity: health_issue::Severity,
    pub since: Option<String>,
    /// Only while that lies ahead.
    pub snoozed_until: Option<String>,
    pub blocks: Vec<Blocked>,
}

/// The worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum Severity {
    Failed,
    NeedsYou,
    Degraded,
}

/// An object that people know, such as an App, and what it waits for.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Subject {
    pub object: ObjectRef,
    /// From the object itself to the root cause.
    pub chain: Vec<Link>,
}

/// The state of one object in a chain of causes. The fields are those of its status.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Link {
    pub object: ObjectRef,
    pub summary: Option<Summary>,
    pub reason: Option<Diagnosis>,
    /// What says more than its name: the name that people gave it, the reference of an Image, or a host name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
    /// When it last became ready or not ready.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_try_at: Option<String>,
    #[serde(default, skip_serializing_if = "Value::is_null")]
    #[schemars(with = "Option<hearth_meta::Progress>")]
    pub progress: Value,
    #[serde(default, skip_serializing_if = "Value::is_null")]
    #[schemars(with = "Option<Vec<hearth_meta::FieldDiff>>")]
    pub differences: Value,
}

/// Enough to show an app and to open it. The fields are those of the App.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SharedApp {
    pub namespace: String,
    pub name: String,
    pub display_name: Option<String>,
    /// The name of its package, or its own name if a manifest declares it. None for a person's own file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub package: Option<String>,
    pub url: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub domain_url: Option<String>,
    pub port: Option<u64>,
    pub secure_context: bool,
    pub name_unpublished: bool,
    /// Whether the app answers at its address, and not a status page.
    pub is_serving: bool,
}

/// Enough to show a Shortcut and to open it. The fields are those of the Shortcut and of its status.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ShortcutTile {
    pub namespace: String,
    pub name: String,
    pub display_name: String,
    pub url: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub domain_url: Option<String>,
    pub port: Option<u64>,
    pub name_unpublished: bool,
}
