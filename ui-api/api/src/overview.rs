//! `GET /hearth/v1/overview`: what needs a user, and what Hearth is doing.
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
    /// The apps on the caller's Home page, including `sharedApps`.
    #[serde(default)]
    pub apps: AppCounts,
    /// One issue per root cause, most severe first.
    pub issues: Vec<Issue>,
    /// What Hearth is setting up or removing.
    pub work: Vec<Subject>,
    /// Other users' apps that the caller may open.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shared_apps: Vec<SharedApp>,
    /// The Shortcuts on the caller's Home page.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shortcuts: Vec<ShortcutTile>,
    /// The caller's preferred tile order on the Home page, each as `namespace/name` or
    /// `namespace/name.shortcut`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tile_order: Vec<String>,
    /// App requests, oldest first. Admins get the requests of all members, and members get their own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub app_requests: Vec<AppRequest>,
    /// The manifests whose latest changes may not be in effect.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unapplied: Vec<Unapplied>,
}

/// How many apps there are, and how many of them a visitor can open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AppCounts {
    pub total: usize,
    pub available: usize,
}

/// A Git source that is not in sync, or a file in the manifests folder that has a problem.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Unapplied {
    /// The name of the GitSource; absent for the manifests folder.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub git_source: Option<String>,
    /// The file in the manifests folder; absent for a Git source.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// The objects that the source or the file declares.
    pub objects: Vec<ObjectRef>,
    /// What is wrong, in English. Only admins get this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
}

impl Overview {
    /// A member without apps of their own still has those of the household, so their home is not empty.
    pub fn with_shared_apps(mut self, shared_apps: Vec<SharedApp>) -> Self {
        if !shared_apps.is_empty() && self.issues.is_empty() && self.work.is_empty() {
            self.sentence = Sentence { code: "NothingToDo".into(), count: 0, text: "No issues.".into() };
        }
        self.apps.total += shared_apps.len();
        self.apps.available += shared_apps.iter().filter(|app| app.is_serving).count();
        Self { shared_apps, ..self }
    }
}

/// An app that a member has requested from an admin and cannot open yet.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AppRequest {
    /// The requesting member's username.
    pub person: String,
    pub display_name: String,
    pub package: String,
    pub asked_at: String,
}

/// The overall state of the server.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Sentence {
    pub code: String,
    /// The number of issues that are not snoozed, or else of running operations, or else of available updates.
    pub count: usize,
    pub text: String,
}

/// A root cause that requires user action.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct Issue {
    /// An ID that stays the same as long as the cause does.
    pub id: String,
    pub severity: Severity,
    pub reason: Diagnosis,
    pub params: Params,
    /// What is wrong, in one English sentence.
    #[serde(flatten, with = "field::title", default)]
    #[schemars(!flatten, with = "Text")]
    pub title: Text,
    /// What is wrong, in technical detail.
    #[serde(flatten, with = "field::message")]
    #[schemars(!flatten, with = "Text")]
    pub message: Text,
    /// What to do on the command line.
    #[serde(flatten, with = "field::advice")]
    #[schemars(!flatten, with = "Text")]
    pub advice: Text,
    pub is_machine_wide: bool,
    /// The object where the issue originated, if any.
    pub cause: Option<Link>,
    pub affected: Vec<Subject>,
    /// The fixes that the caller may use, most helpful first.
    pub fixes: Vec<Fix>,
    /// The HealthIssue that is created once a root cause persists. Only for callers who may read it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record: Option<IssueRecord>,
    /// The GitSources whose declarations are not in effect because of this issue.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub git_sources: Vec<String>,
}

impl Issue {
    /// Whether the object is the issue's cause, or is affected by it.
    pub fn involves(&self, object: &ObjectRef) -> bool {
        self.cause.as_ref().is_some_and(|cause| cause.object == *object)
            || self.affected.iter().any(|subject| subject.object == *object)
    }

    pub fn is_snoozed(&self) -> bool {
        self.record.as_ref().is_some_and(|record| record.snoozed_until.is_some())
    }
}

/// Selected fields of a HealthIssue.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct IssueRecord {
    pub name: String,
    #[schemars(with = "String")]
    pub severity: health_issue::Severity,
    pub since: Option<String>,
    /// When the snooze ends; present only if that is in the future.
    pub snoozed_until: Option<String>,
    pub blocks: Vec<Blocked>,
}

/// The severity of an issue. Values are listed from most to least severe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum Severity {
    Failed,
    NeedsYou,
    Degraded,
}

/// A user-facing object, such as an App, and what it is waiting for.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Subject {
    pub object: ObjectRef,
    /// The chain of causes, from the object itself to the root cause.
    pub chain: Vec<Link>,
}

/// The state of one object in a chain of causes. The fields come from the object's status.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Link {
    pub object: ObjectRef,
    pub summary: Option<Summary>,
    pub reason: Option<Diagnosis>,
    /// A more descriptive label than the object's name: its display name, an Image's reference, or a
    /// hostname.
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

/// The fields of an App that are needed to display and open it.
#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SharedApp {
    pub namespace: String,
    pub name: String,
    pub display_name: Option<String>,
    /// The app's package name, or the app's own name if a manifest declares it. Absent for a user's own file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub package: Option<String>,
    pub url: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub domain_url: Option<String>,
    pub port: Option<u64>,
    pub secure_context: bool,
    pub name_unpublished: bool,
    /// Whether the app is available, as its `status.availability` says.
    pub is_serving: bool,
}

/// The fields of a Shortcut and its status that are needed to display and open it.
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
