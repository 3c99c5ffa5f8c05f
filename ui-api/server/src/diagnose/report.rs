//! The support report: a short description of a server's problems that is safe to post publicly.
//!
//! Nothing is removed from the report, because nothing private is put in. It only contains numbers, values of enums,
//! words from Hearth's own code and schemas, and placeholders for objects. Never add a message, a name or a value
//! of a setting. If a string has to be shown, pass it through a function of `allowlist`.

use std::collections::BTreeMap;
use std::sync::Arc;

use hearth_api::VERSION;
use hearth_api::doctor::{Check, CheckStatus};
use hearth_api::overview::{Diagnosis, Overview};
use hearth_api::resource::{Target, kind_by_name};
use hearth_api::support::SupportReport;
use hearth_backends::containers::EngineInfo;
use hearth_engine::Object;
use hearth_engine::controller::content_hash;
use hearth_kinds::machine::updates::Installation;
use hearth_kinds::{App, Backup, Container, GitSource, HealthIssue};
use hearth_meta::labels::PACKAGE;
use hearth_meta::node::MAIN;
use hearth_meta::{ObjectRef, Summary};

use super::overview::causes::{Objects, summary_of};
use super::overview::diagnose;

mod allowlist;
#[cfg(test)]
mod tests;

/// Limits each section, so that the report fits into a forum post.
const MAX_ENTRIES: usize = 15;
const MAX_DIFFERENCES: usize = 6;

/// What a report is made from. An absent value could not be read.
pub(crate) struct Facts {
    pub(crate) installation: Option<Installation>,
    pub(crate) agent_version: Option<String>,
    pub(crate) docker: Option<EngineInfo>,
    pub(crate) kernel: String,
    /// Only checks that this server has just run, whose names and codes are literals in its source.
    pub(crate) checks: Vec<Check>,
    pub(crate) overview: Overview,
    pub(crate) objects: Vec<Arc<Object>>,
}

pub(crate) fn render(facts: &Facts) -> SupportReport {
    let objects: Objects = facts.objects.iter().cloned().collect();
    let mut names = Placeholders { objects: &objects, used: BTreeMap::new() };
    let checks = facts.checks.iter().filter(|check| check.status != CheckStatus::Ok);
    let checks = Vec::from_iter(checks.map(|check| describe_check(check, &mut names)));
    let causes = list_causes(&facts.overview, &mut names);
    let mut troubled = Vec::from_iter(objects.iter().filter(|object| has_problem(object)));
    troubled.sort_by_key(|object| (!object.is::<App>(), !object.is::<Container>()));
    let troubled = Vec::from_iter(troubled.into_iter().map(|object| describe_object(object, &mut names)));
    let sections = [
        describe_system(facts),
        section("Failed checks", &checks),
        section("Root causes", &causes),
        section("Objects with problems", &troubled),
    ];
    let text = sections.join("\n\n") + "\n";
    names.used.retain(|placeholder, _| text.contains(placeholder.as_str()));
    SupportReport { text, names: names.used }
}

/// Replaces objects with placeholders such as `app-3f2a9c`.
struct Placeholders<'a> {
    objects: &'a Objects,
    used: BTreeMap<String, ObjectRef>,
}

impl Placeholders<'_> {
    /// The placeholder is derived from the random UID. It is the same in every report, and unlike a hash of the
    /// name, it cannot be reversed by guessing.
    fn of(&mut self, reference: &ObjectRef) -> String {
        let kind = kind_by_name(&reference.kind).map_or("object", |kind| kind.singular);
        let Some(object) = self.objects.find(reference) else { return format!("missing {kind}") };
        let placeholder = format!("{kind}-{}", &content_hash(object.uid().as_bytes())[..6]);
        self.used.insert(placeholder.clone(), reference.clone());
        placeholder
    }

    fn of_machine(&mut self, node: &str) -> String {
        self.of(&ObjectRef::cluster("Machine", node))
    }
}

fn section(title: &str, entries: &[String]) -> String {
    let mut lines = vec![format!("{title}: {}", entries.len())];
    lines.extend(entries.iter().take(MAX_ENTRIES).map(|entry| format!("  {entry}")));
    if entries.len() > MAX_ENTRIES {
        lines.push(format!("  and {} more", entries.len() - MAX_ENTRIES));
    }
    lines.join("\n")
}

fn describe_system(facts: &Facts) -> String {
    let known = |value: Option<String>| value.unwrap_or_else(|| "unknown".to_owned());
    let host = facts.docker.as_ref().map(|docker| &docker.host);
    let agent = facts.agent_version.as_deref().map(|version| known(allowlist::version(version)));
    let mut counts = BTreeMap::<&str, usize>::new();
    for kind in facts.objects.iter().filter_map(|object| kind_by_name(&object.kind)) {
        *counts.entry(kind.plural).or_default() += 1;
    }
    let counts = Vec::from_iter(counts.iter().map(|(plural, count)| format!("{count} {plural}")));
    [
        "Hearth support report".to_owned(),
        format!("Hearth: {VERSION}"),
        format!("Installation: {}", known(facts.installation.map(|it| format!("{it:?}")))),
        format!("Agent: {}", agent.as_deref().unwrap_or("not connected")),
        format!("Docker: {}", known(facts.docker.as_ref().and_then(|it| allowlist::version(&it.version)))),
        format!(
            "OS: {}",
            known(host.and_then(|it| allowlist::distribution(it.operating_system.as_deref()?)))
        ),
        format!("Kernel: {} on {}", known(allowlist::version(&facts.kernel)), std::env::consts::ARCH),
        format!("CPUs: {}", known(host.and_then(|it| Some(it.cpus?.to_string())))),
        format!("Memory: {}", known(host.and_then(|it| Some(format!("{} MiB", it.memory_bytes? >> 20))))),
        format!("Objects: {}", counts.join(", ")),
    ]
    .join("\n")
}

fn describe_check(check: &Check, names: &mut Placeholders<'_>) -> String {
    let mut details = vec![format!("{:?}", check.status)];
    details.extend(check.message.code().map(str::to_owned));
    details.extend(check.is_unknown.then(|| "inconclusive".to_owned()));
    details.extend(check.node.as_deref().map(|node| format!("on {}", names.of_machine(node))));
    format!("{}: {}", check.name, details.join(", "))
}

fn list_causes(overview: &Overview, names: &mut Placeholders<'_>) -> Vec<String> {
    let mut causes = Vec::new();
    for issue in overview.issues.iter().filter(|issue| issue.reason != Diagnosis::CheckFailed) {
        let place = issue.cause.as_ref().map(|cause| format!(" in {}", names.of(&cause.object)));
        let (place, count) = (place.unwrap_or_default(), issue.affected.len());
        causes.push(format!("{}{place}: {:?}, affects {count}", issue.reason, issue.severity));
    }
    for entry in &overview.unapplied {
        let source = entry.git_source.as_deref().map(|name| names.of(&ObjectRef::cluster("GitSource", name)));
        let source = source.as_deref().unwrap_or("the manifests folder");
        causes.push(format!("Manifest not applied from {source}: affects {}", entry.objects.len()));
    }
    causes
}

/// Backups and HealthIssues are records of the past, and a current failure among them is also a root cause.
fn has_problem(object: &Object) -> bool {
    let is_reconciled =
        Target::from_reference(&object.key().reference()).is_some_and(|it| it.is_reconciled());
    let is_unready = summary_of(object).map_or(is_reconciled, |summary| summary != Summary::Ready);
    let is_held = object.status_of::<App>().and_then(|it| it.update.as_ref()).is_some_and(|it| it.held);
    !object.is::<Backup>()
        && !object.is::<HealthIssue>()
        && (is_unready || is_held || !object.common().differences.is_empty())
}

fn describe_object(object: &Object, names: &mut Placeholders<'_>) -> String {
    let status = object.common();
    let mut details = vec![summary_of(object).map_or("not reconciled", Summary::as_str).to_owned()];
    details.extend(diagnose(object).map(|reason| reason.to_string()));
    let owner = object.owners().find_map(|uid| names.objects.by_uid(uid)).map(|it| it.key().reference());
    details.extend(owner.map(|owner| format!("part of {}", names.of(&owner))));
    if object.node() != MAIN {
        details.push(format!("on {}", names.of_machine(object.node())));
    }
    details.extend(status.blocked_by.first().map(|blocker| format!("waits for {}", names.of(blocker))));
    details.extend(describe_kind(object));
    let mut lines = vec![format!("{}: {}", names.of(&object.key().reference()), details.join(", "))];
    lines.extend(status.differences.iter().take(MAX_DIFFERENCES).map(|difference| {
        format!(
            "    {} differs ({:?})",
            allowlist::field_path(&object.kind, &difference.field),
            difference.state
        )
    }));
    lines.join("\n")
}

/// The details that only some kinds have.
fn describe_kind(object: &Object) -> Vec<String> {
    let mut details = Vec::new();
    if let Some(app) = object.status_of::<App>() {
        let label = object.metadata.labels.as_ref().and_then(|labels| labels.get(PACKAGE));
        let named = label.map(String::as_str).or_else(|| object.annotation(PACKAGE));
        if let Some(package) = named.and_then(allowlist::built_in_package) {
            details.push(format!("package {package}"));
            let version = app.version.as_deref().and_then(allowlist::version);
            details.extend(version.map(|version| format!("version {version}")));
        }
        if let Some(update) = &app.update {
            let held = if update.held { " and on hold" } else { "" };
            details.push(format!("last update ({:?}) {:?}{held}", update.trigger, update.phase));
        }
    }
    if let Some(container) = object.status_of::<Container>() {
        let code = container.exit_code.or_else(|| container.last_exit.as_ref()?.exit_code);
        details.extend(code.map(|code| format!("exit code {code}")));
        details
            .extend(container.restarts.filter(|count| *count > 0).map(|count| format!("{count} restarts")));
    }
    if let Some(source) = object.status_of::<GitSource>() {
        details.push(format!("{} problems", source.problems.len()));
    }
    details
}
