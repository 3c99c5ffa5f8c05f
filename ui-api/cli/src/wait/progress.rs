//! Progress of objects while a command waits: one line per step, and a progress bar on a terminal.

use std::cell::RefCell;

use hearth_meta::duration;
use hearth_meta::quantity::format_size;
use hearth_meta::{Progress, Summary, Unit};
use serde_json::{Value, json};
use tokio::time::Instant;

use super::status_text::status_of;
use super::{Goal, WaitResult};
use crate::client::ApiObject;
use crate::output::bar::Bar;
use crate::output::{Causes, Output, identity, one_line, summary_word};
use crate::resource::Target;

/// Shows the steps of the objects that a command waits for.
pub(crate) struct ProgressDisplay<'a> {
    out: &'a Output,
    targets: &'a [Target],
    started_at: Instant,
    bar: Bar<'a>,
    /// The last state of each object.
    objects: RefCell<Vec<ApiObject>>,
    /// What has been printed about each object.
    printed: RefCell<Vec<Causes>>,
}

impl<'a> ProgressDisplay<'a> {
    pub(crate) fn new(out: &'a Output, targets: &'a [Target]) -> Self {
        let objects = RefCell::new(vec![ApiObject::default(); targets.len()]);
        let printed = RefCell::new(vec![Causes::default(); targets.len()]);
        Self { out, targets, started_at: Instant::now(), bar: Bar::new(out), objects, printed }
    }

    /// Shows the current state of an object; a deleted one keeps its last state.
    pub(crate) fn show(&self, index: usize, object: Option<&ApiObject>) {
        let Some(object) = object else { return };
        if let Some(step) = new_step(self.out, object, &mut self.printed.borrow_mut()[index]) {
            let is_alone = self.targets.len() == 1;
            let name = if is_alone { String::new() } else { format!("{}: ", self.targets[index]) };
            self.bar.note(&format!("{name}{}", one_line(&step)));
        }
        let mut objects = self.objects.borrow_mut();
        objects[index] = object.clone();
        update_bar(&self.bar, &objects);
    }

    /// Removes the bar from the terminal, before the results are printed.
    pub(crate) fn clear(&self) {
        self.bar.clear();
    }

    /// Prints the result of the wait for an object.
    pub(crate) fn print_result(&self, index: usize, goal: &Goal, result: &WaitResult) {
        let target = &self.targets[index];
        let elapsed =
            duration::format(i64::try_from(self.started_at.elapsed().as_secs()).unwrap_or(i64::MAX));
        let object = self.objects.borrow()[index].clone();
        let summary = summary_word(object.status()).unwrap_or("Unknown").to_owned();
        let message = message_suffix(&object);
        self.record_result(target, &object, goal, result);
        match result {
            WaitResult::Reached if *goal == Goal::Deleted => self.out.line(&format!("{target} deleted")),
            WaitResult::Reached => {
                let place = working_url(&object).map(|url| format!(" at {url}")).unwrap_or_default();
                self.out.line(&format!("{target} {}{place} after {elapsed}", self.out.summary(&summary)));
            }
            WaitResult::Deleted => self.out.message(&format!("{target} was deleted")),
            WaitResult::Unhealthy(_) => {
                let state = format!("{target} {}{message}", self.out.summary(&summary));
                self.out.message(&self.out.paragraph(&state).join("\n"));
                self.out.message(&format!("  find out what to do with `hearth why {target}`"));
            }
            WaitResult::TimedOut => {
                let state =
                    if object.current_summary().is_some() { summary } else { "not reconciled yet".into() };
                let text =
                    format!("{target} is not {} after {elapsed}; it is {state}{message}", goal_text(goal));
                self.out.message(&self.out.paragraph(&text).join("\n"));
                self.out.message(&format!(
                    "  find out why with `hearth why {target}`; the server continues in the background"
                ));
            }
        }
    }

    fn record_result(&self, target: &Target, object: &ApiObject, goal: &Goal, result: &WaitResult) {
        let (wait, is_deleted) = match result {
            WaitResult::Reached => ("reached", *goal == Goal::Deleted),
            WaitResult::Deleted => ("deleted", true),
            WaitResult::Unhealthy(_) => ("unhealthy", false),
            WaitResult::TimedOut => ("timedOut", false),
        };
        self.out.record_fields(
            target,
            if is_deleted { json!({ "result": "deleted" }) } else { state_fields(object) },
        );
        self.out.record_fields(target, json!({ "wait": wait }));
    }
}

/// The URL at which an app can be opened now.
pub(crate) fn working_url(object: &ApiObject) -> Option<String> {
    let is_running = object.kind == "App" && summary_word(object.status()) == Some(Summary::Ready.as_str());
    is_running.then(|| status_of(object)).filter(|status| !status.name_unpublished)?.url
}

/// Moves the bar to the average progress of the objects.
pub(crate) fn update_bar(bar: &Bar<'_>, objects: &[ApiObject]) {
    let done = objects.iter().map(permille).sum::<i64>().unsigned_abs() / objects.len().max(1) as u64;
    let amounts = objects.iter().filter_map(|object| byte_amounts(object.common().progress.as_ref()?));
    bar.set(done, Vec::from_iter(amounts).join(", "));
}

fn permille(object: &ApiObject) -> i64 {
    let Some(Progress { index, total, done, of, .. }) = &object.common().progress else {
        let is_ready = object.current_summary() == Some(Summary::Ready) && !object.is_terminating();
        return if is_ready { 1000 } else { 0 };
    };
    let amounts = done.zip(*of).filter(|(_, of)| *of > 0);
    let of_step = amounts.map_or(0, |(done, of)| done.clamp(0, of).saturating_mul(1000) / of);
    ((i64::from(*index) - 1).max(0) * 1000 + of_step) / i64::from(*total).max(1)
}

/// `73 MB of 215 MB`.
fn byte_amounts(progress: &Progress) -> Option<String> {
    let (done, of) = (progress.done?.unsigned_abs(), progress.of?.unsigned_abs());
    (progress.unit == Some(Unit::Bytes) && of > 0)
        .then(|| format!("{} of {}", format_size(done), format_size(of)))
}

/// The state of an object for JSON. The summary is null while the status is that of an earlier spec.
pub(crate) fn state_fields(object: &ApiObject) -> Value {
    let message = object.common().message.as_deref();
    json!({ "summary": object.current_summary(), "reason": object.status()["reason"], "message": message })
}

/// The same with the kind, the namespace and the name of the object.
pub(crate) fn state_entry(object: &ApiObject) -> Value {
    let mut entry = object.target().map_or_else(|| json!({}), |target| identity(&target));
    for (name, value) in state_fields(object).as_object().into_iter().flatten() {
        entry[name] = value.clone();
    }
    entry
}

/// `: MESSAGE`, or nothing if the status has no message.
pub(crate) fn message_suffix(object: &ApiObject) -> String {
    if object.message().is_empty() { String::new() } else { format!(": {}", object.message()) }
}

fn goal_text(goal: &Goal) -> String {
    match goal {
        Goal::Deleted => "deleted".into(),
        Goal::Summary(summary) => summary.to_string(),
        Goal::Condition(name, status) => format!("{name}={status}"),
        Goal::Checked(_) => "checked".into(),
        Goal::Updated(_) => "updated".into(),
        Goal::Ran { schedule, .. } => format!("done with {schedule}"),
    }
}

/// The line for an object's state, unless it was printed before or the result of the wait will name that state.
fn new_step(out: &Output, object: &ApiObject, printed: &mut Causes) -> Option<String> {
    let status = object.common();
    let summary = if object.is_terminating() {
        // Other summaries are from before the deletion was requested.
        status.summary.filter(|it| matches!(it, Summary::Removing | Summary::NeedsYou))?
    } else {
        object
            .current_summary()
            .filter(|it| !matches!(it, Summary::Ready | Summary::Failed | Summary::NeedsYou))?
    };
    let step = status.message.as_deref().or(status.progress.as_ref().map(|progress| progress.step.as_str()));
    let step = printed.take_new(step?)?;
    Some(match summary {
        Summary::Degraded | Summary::NeedsYou => format!("{}: {step}", out.summary(summary.as_str())),
        _ => step.to_owned(),
    })
}

/// An object's summary with its progress and message.
pub(crate) fn state_of(out: &Output, object: &ApiObject) -> String {
    state_with_new_cause(out, object, &mut Causes::default())
}

/// The same without a message that was printed before.
pub(crate) fn state_with_new_cause(out: &Output, object: &ApiObject, causes: &mut Causes) -> String {
    let (status, is_terminating) = (object.common(), object.is_terminating());
    match status.summary {
        Some(Summary::Removing | Summary::NeedsYou) if is_terminating => {}
        // Other summaries are from before the deletion was requested.
        _ if is_terminating => return "deletion requested".into(),
        _ if object.current_summary().is_none() => return "pending".into(),
        _ => {}
    }
    let summary = out.summary(summary_word(object.status()).unwrap_or("Unknown"));
    let message = status.message.as_deref().and_then(|message| causes.take_new(message));
    let progress = status.progress.as_ref();
    let amounts = progress.and_then(byte_amounts).map(|it| format!(" ({it})")).unwrap_or_default();
    match message.or(progress.map(|progress| progress.step.as_str())) {
        Some(step) => format!("{summary}  {step}{amounts}"),
        None => summary,
    }
}

/// `step 2/5 Pulling 61% (70 of 205 MiB)`.
pub(crate) fn progress_text(Progress { step, index, total, unit, done, of, .. }: &Progress) -> String {
    let mut text = format!("step {index}/{total} {step}");
    if let (Some(done), Some(of)) = (*done, *of)
        && of > 0
    {
        text.push_str(&format!(" {}%", done.clamp(0, of) * 100 / of));
        match unit {
            Some(Unit::Bytes) => text.push_str(&format!(
                " ({} of {})",
                format_size(done.unsigned_abs()),
                format_size(of.unsigned_abs())
            )),
            _ => text.push_str(&format!(" ({done} of {of})")),
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use hearth_meta::Summary;
    use serde_json::json;

    use super::{ProgressDisplay, permille, progress_text};
    use crate::output::Output;
    use crate::resource::{Target, find_kind};
    use crate::wait::{Goal, WaitResult};

    #[test]
    fn formats_steps_and_amounts() {
        let progress = json!({ "step": "Pulling", "index": 2, "total": 5, "unit": "Bytes", "done": 73_400_320, "of": 214_958_080 });
        let progress = serde_json::from_value(progress).unwrap();
        assert_eq!(progress_text(&progress), "step 2/5 Pulling 34% (73 MB of 215 MB)");
    }

    #[test]
    fn pipe_gets_each_cause_once() {
        let (out, captured) = Output::captured(None);
        let targets = [Target::new(find_kind("app").unwrap(), "household", "photos")];
        let display = ProgressDisplay::new(&out, &targets);
        for (summary, message) in
            [("Progressing", "No route"), ("Waiting", "No route"), ("Failed", "No disk")]
        {
            display.show(0, Some(&json!({ "status": { "summary": summary, "message": message } }).into()));
        }
        display.print_result(0, &Goal::Summary(Summary::Ready), &WaitResult::Unhealthy(Summary::Failed));
        let text = captured.stderr();
        assert_eq!(["No route", "No disk"].map(|cause| text.matches(cause).count()), [1, 1], "{text}");
    }

    #[test]
    fn prints_one_line_per_step_and_the_result_once() {
        let (out, captured) = Output::captured(None);
        let targets = [Target::new(find_kind("app").unwrap(), "household", "notes")];
        let display = ProgressDisplay::new(&out, &targets);
        let step = |message: &str, done: i64| {
            let progress = json!({ "step": "Pulling", "index": 1, "total": 3, "done": done, "of": 100 });
            json!({ "summary": "Progressing", "message": message, "progress": progress })
        };
        for status in [
            json!(null),
            step("Pulling notes:1", 1),
            step("Pulling notes:1", 2),
            step("Starting web", 0),
            json!({ "summary": "Ready", "url": "http://notes.local" }),
        ] {
            display.show(0, Some(&json!({ "kind": "App", "status": status }).into()));
        }
        display.print_result(0, &Goal::Summary(Summary::Ready), &WaitResult::Reached);
        assert_eq!(captured.stderr(), "Pulling notes:1\nStarting web\n");
        assert!(captured.stdout().starts_with("app/notes ✓ Ready at http://notes.local after "));
    }

    #[test]
    fn bar_covers_all_steps() {
        let at = |index: i32, done: i64| {
            let progress = json!({ "step": "Pulling", "index": index, "total": 2, "done": done, "of": 4 });
            permille(&json!({ "status": { "summary": "Progressing", "progress": progress } }).into())
        };
        assert_eq!([at(1, 0), at(1, 2), at(2, 0), at(2, 9)], [0, 250, 500, 1000]);
    }
}
