//! `hearth test --base`: runs the preview of a change as one more test, and prints its effects.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use hearth_simulation::ErrorKind;
use hearth_simulation::cases::change::{self, Effect, Finding, acceptance};
use hearth_simulation::cases::run::Failure as CaseFailure;
use hearth_simulation::cases::{Objects, Outcome, Suite, SuiteError};
use serde_json::{Value, json};

use super::Test;
use crate::exit::{Exit, Failure};
use crate::output::{Style, paint};

pub(super) const CASE: &str = "the server applies the change";

/// The earlier checkout.
pub(super) struct Base {
    path: PathBuf,
    /// The first problem if the files are invalid, for example because the change repairs them.
    objects: Result<Arc<Objects>, String>,
    /// The IDs of the effects that the change accepts.
    accepted: Vec<String>,
}

/// An effect of the change.
pub(super) struct ReviewedFinding {
    finding: Finding,
    is_accepted: bool,
}

impl Base {
    pub(super) fn read(path: &Path, dir: &Path) -> Result<Self, Failure> {
        if is_read_as_part_of(path, dir) {
            let message = format!(
                "the base {} is inside {}, so every object would be declared twice",
                path.display(),
                dir.display()
            );
            return Err(Failure::usage(message).hint("check out the base next to that directory"));
        }
        let objects = match Suite::read(path) {
            Ok(suite) => Ok(suite.objects),
            Err(SuiteError::Empty(_)) => Ok(Arc::default()),
            Err(SuiteError::Invalid(problems, _)) => {
                Err(problems.first().map(ToString::to_string).unwrap_or_default())
            }
            Err(unreadable) => return Err(super::suite_failure(unreadable)),
        };
        let accepted =
            acceptance::read_added(path, dir).map_err(|message| Failure::new(Exit::Rejected, message))?;
        Ok(Self { path: path.to_owned(), objects, accepted })
    }

    /// The files in `dir` that declared objects in the base.
    pub(super) fn declaring_files(&self, dir: &Path) -> BTreeSet<String> {
        let files = self.objects.iter().flat_map(|objects| objects.files());
        files
            .filter_map(|file| file.strip_prefix(&self.path).ok())
            .map(|file| dir.join(file).display().to_string())
            .collect()
    }

    /// Returns no findings if the change could not be simulated, except that `--strict` counts an invalid base as one.
    pub(super) fn preview(&self, args: &Test, head: &Objects) -> (Outcome, Option<Vec<ReviewedFinding>>) {
        let (started, seed) = (Instant::now(), args.seed.unwrap_or(1));
        let mut outcome = Outcome { seed, ..Outcome::new(&args.dir, CASE) };
        let (mut findings, mut invalid_base, mut failures) = (None, None, Vec::new());
        match self.objects.as_ref().map(|base| change::preview(base, head, seed)) {
            Err(cause) => invalid_base = Some(cause.clone()),
            Ok(Err(error)) if error.kind == ErrorKind::Rejected => invalid_base = Some(error.message),
            Ok(Err(error)) => failures.push(error.message),
            Ok(Ok(found)) => findings = Some(found),
        }
        if args.strict && invalid_base.is_some() {
            findings = Some(vec![Finding::of_invalid_base(head)]);
        }
        let review = |finding: Finding| ReviewedFinding {
            is_accepted: finding.id().is_some_and(|id| self.accepted.contains(&id)),
            finding,
        };
        let findings = findings.map(|found| Vec::from_iter(found.into_iter().map(review)));
        failures.extend(findings.iter().flat_map(|found| list_failures(found, args.strict)));
        let skipped =
            invalid_base.map(|cause| format!("the base is invalid, so the effects are unknown: {cause}"));
        if failures.is_empty() {
            outcome.skipped = skipped;
        } else {
            let message = Vec::from_iter(skipped.into_iter().chain(failures)).join("\n");
            outcome.failure = Some(CaseFailure { message, ..CaseFailure::default() });
        }
        outcome.duration = started.elapsed();
        (outcome, findings)
    }

    /// Warns about added lines that accept nothing, for example because the change was edited afterward.
    pub(super) fn describe_unused(&self, findings: &[ReviewedFinding]) -> Vec<String> {
        let ids = Vec::from_iter(findings.iter().filter_map(|it| it.finding.id()));
        let unused = self.accepted.iter().filter(|id| !ids.contains(*id));
        unused.map(|id| format!("{id} in {} matches no effect of this change", acceptance::FILE)).collect()
    }
}

fn list_failures(findings: &[ReviewedFinding], is_strict: bool) -> Vec<String> {
    let mut lines = Vec::from_iter(findings.iter().filter(|it| it.finding.effect.is_failure()).map(sentence));
    let open = findings.iter().filter(|it| is_strict && !it.is_accepted);
    let open = Vec::from_iter(open.filter_map(|it| Some(format!("{} {}", it.finding.id()?, sentence(it)))));
    if !open.is_empty() {
        lines.push(format!(
            "These effects are not accepted. If they are intended, append their lines to {}:",
            acceptance::FILE
        ));
        lines.extend(open);
    }
    lines
}

/// The loader skips hidden directories.
fn is_read_as_part_of(base: &Path, dir: &Path) -> bool {
    let (Ok(base), Ok(dir)) = (base.canonicalize(), dir.canonicalize()) else { return false };
    base.strip_prefix(&dir)
        .is_ok_and(|inside| base != dir && inside.iter().all(|name| !name.to_string_lossy().starts_with('.')))
}

pub(super) fn sentence(ReviewedFinding { finding, is_accepted }: &ReviewedFinding) -> String {
    format!("{} {}{}", finding.object, finding.message, if *is_accepted { " (accepted)" } else { "" })
}

fn heading(effect: Effect) -> &'static str {
    match effect {
        Effect::Rejected | Effect::Refused | Effect::NotReady => "Failures",
        Effect::DataErased | Effect::DataAtRisk => "Risks to data",
        Effect::NeedsConfirmation => "Confirmation needed",
        Effect::Granted => "Wider access",
        Effect::Warning => "New warnings",
        Effect::Deleted => "Deletions",
        Effect::Updated => "Updates",
        Effect::Recreated | Effect::Restarted | Effect::Stopped | Effect::Started => "Restarts",
        Effect::Created | Effect::Changed => "New and changed objects",
    }
}

/// Groups sorted findings by heading. Failures are left out, because the failed test lists them.
pub(super) fn sections(
    findings: &[ReviewedFinding],
) -> impl Iterator<Item = (&'static str, &[ReviewedFinding])> {
    let groups = findings.chunk_by(|one, other| heading(one.finding.effect) == heading(other.finding.effect));
    let groups = groups.filter(|group| !group[0].finding.effect.is_failure());
    groups.map(|group| (heading(group[0].finding.effect), group))
}

pub(super) fn lines(findings: &[ReviewedFinding]) -> Vec<String> {
    if findings.is_empty() {
        return vec!["      The change has no effect on the server.".to_owned()];
    }
    let mut lines = Vec::new();
    for (heading, group) in sections(findings) {
        lines.push(format!("      {}", paint(Style::Bold, &format!("{heading}:"))));
        lines.extend(group.iter().map(|finding| format!("        {}", sentence(finding))));
    }
    lines
}

pub(super) fn json(findings: &[ReviewedFinding]) -> Value {
    let item = |ReviewedFinding { finding, is_accepted }: &ReviewedFinding| {
        let effect = format!("{:?}", finding.effect);
        let mut item = json!({ "effect": effect, "object": finding.object, "message": finding.message });
        if let Some(id) = finding.id() {
            item["id"] = id.into();
            item["accepted"] = (*is_accepted).into();
        }
        item
    };
    findings.iter().map(item).collect()
}
