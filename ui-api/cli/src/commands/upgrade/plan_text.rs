//! The plan of an update or a rollback as lines of text.

use hearth_api::update::{ImageChange, RollbackPlan, UpdateOptions, UpdatePlan, VersionChange};
use hearth_kinds::app::DataClass;
use hearth_meta::Timestamp;
use hearth_meta::duration;
use hearth_meta::quantity::format_size;
use serde_json::json;

use crate::commands::diff::{Change, change_lines};
use crate::commands::install::dialog::{grant_lines, question_lines};
use crate::output::Output;
use crate::resource::Target;

pub(super) fn update_lines(
    target: &Target,
    plan: &UpdatePlan,
    options: &UpdateOptions,
    out: &Output,
) -> Vec<String> {
    let change = &plan.change;
    let differences = plan.differences.iter().map(|difference| json!(difference)).collect();
    let edit =
        change_lines(&Change { target: target.clone(), exists: true, differences, effects: Vec::new() }, out);
    if !plan.is_update() {
        return [edit, section("Notes:", &change.notes)].concat();
    }
    let title = if plan.is_retry { "Retry the update of" } else { "Update" };
    let mut images = image_lines(change, "new build", out);
    if images.is_empty() {
        images.push(
            "The image tags will be pulled again. If there are no new builds, the images stay the same."
                .into(),
        );
    }
    // The others are among the problems.
    let conversions = plan.hazards.iter().filter(|hazard| hazard.can_migrate);
    [
        vec![format!("{title} {target}{}", versions(change))],
        section("Release notes:", plan.release_notes.iter().flat_map(|notes| notes.lines())),
        section("Upstream release notes:", &plan.release_links),
        section("Changes:", edit.iter().skip(1).map(|line| line.strip_prefix("    ").unwrap_or(line))),
        section("Images:", images),
        section("New questions:", plan.questions.iter().flat_map(|it| question_lines(it, &options.answers))),
        section("New permissions:", plan.grants.iter().flat_map(grant_lines)),
        section("Databases:", conversions.map(|hazard| &hazard.message)),
        section("Data:", copy_lines(plan)),
        section("Notes:", &change.notes),
        // Last, so that it is directly above the prompt.
        section("Before you update:", plan.confirmations.iter().flat_map(|reason| reason.lines())),
    ]
    .concat()
}

pub(crate) fn rollback_lines(
    target: &Target,
    plan: &RollbackPlan,
    now: Timestamp,
    out: &Output,
) -> Vec<String> {
    let change = &plan.change;
    let mut data = vec!["No data is replaced.".to_owned()];
    if let Some((time, snapshot)) = plan.data_from.as_ref().zip(plan.snapshot.as_ref()) {
        let age = duration::format(now.duration_since(time.0).as_secs());
        data = vec![
            format!(
                "Restored from snapshot/{snapshot}, taken {age} ago: {}",
                change.paths_of(DataClass::State).join(", ")
            ),
            "The current data, including everything saved since then, is kept as a snapshot until you delete it.".to_owned(),
        ];
        data.extend(other_data("Unchanged", change));
    }
    let title = match plan.is_current {
        true => format!("Keep the current version of {target}"),
        false => format!("Roll back {target}{} (to revision/{})", versions(change), plan.revision),
    };
    [
        vec![title],
        section("Images:", image_lines(change, "previous build", out)),
        section("Data:", data),
        section("Notes:", &change.notes),
    ]
    .concat()
}

fn section(title: &str, lines: impl IntoIterator<Item = impl AsRef<str>>) -> Vec<String> {
    let mut lines: Vec<String> = lines.into_iter().map(|line| format!("  {}", line.as_ref())).collect();
    if !lines.is_empty() {
        lines.insert(0, title.to_owned());
    }
    lines
}

fn versions(change: &VersionChange) -> String {
    match (&change.from_version, &change.to_version) {
        (Some(from), Some(to)) if from != to => format!(" from version {from} to {to}"),
        (None, Some(to)) => format!(" to version {to}"),
        _ => String::new(),
    }
}

fn image_lines(change: &VersionChange, other_build: &str, out: &Output) -> Vec<String> {
    let line = |ImageChange { service, from, to }: &ImageChange| match (from, to) {
        (Some(from), Some(to)) if from == to => format!("{service}: {to} ({other_build})"),
        (Some(from), Some(to)) => format!("{service}: {from} {} {to}", out.symbol("→")),
        (None, Some(to)) => format!("{service}: {to} (added)"),
        (_, None) => format!("{service}: removed"),
    };
    change.images.iter().map(line).collect()
}

fn copy_lines(plan: &UpdatePlan) -> Vec<String> {
    let state = plan.change.paths_of(DataClass::State).join(", ");
    let sizes = plan.snapshot_bytes.zip(plan.free_bytes);
    let sizes = sizes
        .map(|(data, free)| format!(" ({}; {} free)", format_size(data), format_size(free)))
        .unwrap_or_default();
    let (copied, with_data) = match state.is_empty() {
        true => ("No snapshot is needed.".to_owned(), ""),
        false => (
            format!("Snapshot taken first, while the app is stopped: {state}{sizes}"),
            " and restores the snapshot",
        ),
    };
    let promise = format!("If the new version fails, Hearth rolls back to the current one{with_data}.");
    [Some(copied), other_data("Not in the snapshot", &plan.change), Some(promise)]
        .into_iter()
        .flatten()
        .collect()
}

fn other_data(title: &str, change: &VersionChange) -> Option<String> {
    let others = change.data.iter().filter(|data| data.class != DataClass::State);
    let others: Vec<String> = others.map(|data| format!("{} ({:?})", data.path, data.class)).collect();
    (!others.is_empty()).then(|| format!("{title}: {}", others.join(", ")))
}

#[cfg(test)]
mod tests {
    use hearth_api::update::{ImageChange, UpdateOptions, UpdatePlan};

    use super::update_lines;
    use crate::output::{ColorMode, Output};
    use crate::resource::{Target, find_kind};

    #[test]
    fn plan_lists_upstream_release_notes_if_there_are_any() {
        let target = Target::new(find_kind("app").unwrap(), "household", "notes");
        let out = Output::standard(ColorMode::Never, false, true);
        let text =
            |plan: &UpdatePlan| update_lines(&target, plan, &UpdateOptions::default(), &out).join("\n");
        let mut plan = UpdatePlan::default();
        let (from, to) = (Some("notes:1".to_owned()), Some("notes:2".to_owned()));
        plan.change.images.push(ImageChange { service: "web".into(), from, to });
        assert!(!text(&plan).contains("release notes"), "{}", text(&plan));

        plan.release_links.push("https://github.com/a/notes/releases".into());
        let section = "Upstream release notes:\n  https://github.com/a/notes/releases\n";
        assert!(text(&plan).contains(section), "{}", text(&plan));
    }
}
