//! Prints the result of a conversion: the findings for each stack, the Secrets that are left out, and a table.

use hearth_server::redact::Redactor;
use serde::Serialize;
use serde_json::json;

use super::claims::to_label;
use super::manifests::ListedSecret;
use super::model::text;
use super::{Conversion, Obstacle, unset};
use crate::output::Output;
use crate::output::table::Table;

/// What a user should know about a stack.
#[derive(Default)]
pub(super) struct Findings {
    /// The app may not work as the stack did until the user acts on these.
    decisions: Vec<String>,
    notes: Vec<String>,
}

impl Findings {
    pub(super) fn decide(&mut self, line: impl AsRef<str>) {
        add(&mut self.decisions, line.as_ref());
    }

    pub(super) fn append(&mut self, other: Self) {
        other.decisions.into_iter().for_each(|line| self.decide(line));
        other.notes.into_iter().for_each(|line| self.note(line));
    }

    pub(super) fn note(&mut self, line: impl AsRef<str>) {
        add(&mut self.notes, line.as_ref());
    }
}

fn add(lines: &mut Vec<String>, line: &str) {
    let line = unset::with_references(line);
    if !lines.contains(&line) {
        lines.push(line);
    }
}

#[derive(Clone, Copy, Serialize)]
#[serde(rename_all = "camelCase")]
enum Verdict {
    Converted,
    NeedsDecision,
    StaysOnCompose,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Row<'a> {
    file: &'a str,
    /// `None` if the repository has no App for the stack.
    app: Option<&'a str>,
    result: Verdict,
    /// Why the stack stays on Compose, or each decision that it needs.
    reasons: Vec<String>,
    notes: &'a [String],
    /// The command that takes over the running stack's data.
    take_over: Option<String>,
}

impl<'a> Row<'a> {
    fn new(Conversion { stack, app }: &'a Conversion) -> Self {
        let Findings { decisions, notes } = &stack.findings;
        // The error of an invalid file may quote a line of it.
        let clean = |reason: &str| vec![Redactor::for_credentials().text(&unset::with_references(reason))];
        let (result, reasons) = match app {
            Ok(_) if decisions.is_empty() => (Verdict::Converted, Vec::new()),
            Ok(_) => (Verdict::NeedsDecision, decisions.clone()),
            Err(Obstacle::Undecided(reason)) => (Verdict::NeedsDecision, clean(reason)),
            Err(Obstacle::Unsupported(reason)) => (Verdict::StaysOnCompose, clean(reason)),
        };
        let app = app.as_ref().ok();
        let take_over = app.map(|app| {
            let project = text(&stack.model["name"]);
            let name = if to_label(project, "app") == app.name {
                Vec::new()
            } else {
                vec!["--name", app.name.as_str()]
            };
            let members = stack.members.iter().map(|member| member.project.as_str());
            let words = ["hearth", "import", "--running", project].into_iter().chain(members).chain(name);
            shlex::try_join(words.chain(app.flags.iter().map(String::as_str))).unwrap_or_default()
        });
        let notes = if app.is_some() { notes.as_slice() } else { &[] };
        Self { file: &stack.file, app: app.map(|app| app.name.as_str()), result, reasons, notes, take_over }
    }

    /// The stack's row, followed by one for each stack that has become part of it.
    fn with_members(conversion: &'a Conversion) -> Vec<Self> {
        let own = Self::new(conversion);
        let members = Vec::from_iter(conversion.stack.members.iter().map(|member| {
            let reasons = Vec::from_iter(own.reasons.first().map(|_| format!("see {}", own.file)));
            Self {
                file: &member.file,
                app: own.app,
                result: own.result,
                reasons,
                notes: &[],
                take_over: None,
            }
        }));
        [own].into_iter().chain(members).collect()
    }

    fn cells(&self) -> Vec<String> {
        let result = match self.result {
            Verdict::Converted => "Converted",
            Verdict::NeedsDecision => "Needs a decision",
            Verdict::StaysOnCompose => "Stays on Compose",
        };
        let why = match self.reasons.as_slice() {
            [] => String::new(),
            [only] => only.clone(),
            [first, others @ ..] => format!("{first} (and {} more)", others.len()),
        };
        vec![self.file.to_owned(), self.app.unwrap_or("-").to_owned(), result.to_owned(), why]
    }
}

pub(super) fn print(conversions: &[Conversion], secrets: &[ListedSecret], out: &Output) {
    let rows = Vec::from_iter(conversions.iter().flat_map(Row::with_members));
    out.answer(json!({ "stacks": rows, "secrets": secrets }));
    let mut table = Table::new(&["stack", "app", "result", "why"]);
    for row in &rows {
        table.push(row.cells());
        out.line(row.file);
        let label = if matches!(row.result, Verdict::StaysOnCompose) { "stays" } else { "decide" };
        let notes = row.notes.iter().filter(|_| !out.is_quiet()).map(|note| ("note", note));
        let lines = row.reasons.iter().map(|reason| (label, reason)).chain(notes);
        for (label, line) in lines.chain(row.take_over.iter().map(|command| ("data", command))) {
            out.line(&format!("  {label:<7} {line}"));
        }
        out.line("");
    }
    let left_out = Vec::from_iter(secrets.iter().filter(|secret| secret.file.is_none()));
    if !left_out.is_empty() {
        out.line("These Secrets are not in the repository, and must exist on the server:");
        for ListedSecret { namespace, name, keys, .. } in left_out {
            out.line(&format!("  {namespace}/{name}: {}", keys.join(", ")));
        }
        out.line("");
    }
    table.lines(out).iter().for_each(|line| out.line(line));
}
