//! Carries a user's edits of a compose file over to the next version of its package, as a three-way merge of lines.
//!
//! Every line of the result comes from the edited file or the new one, so the App records only hashes of the original's lines.
//! Git's merge would report a conflict for changes on adjacent lines, which is where most settings are.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use hearth_charts::package::{COMPOSE_FILE, images, version_order};
use hearth_charts::yaml;
use hearth_engine::controller::content_hash;
use hearth_meta::{Text, text};
use serde_json::Value;
use similar::{Algorithm, DiffTag, capture_diff_slices};

#[cfg(test)]
mod tests;

/// The hexadecimal digits of one line's hash.
const DIGITS: usize = 6;

pub(super) struct Merged {
    pub(super) compose: String,
    /// Names the edits that the package's changes replace.
    pub(super) loss: Option<Text>,
}

/// Replaces a range of the original's lines.
#[derive(PartialEq)]
struct Change<'a> {
    range: Range<usize>,
    lines: Vec<&'a str>,
}

impl Change<'_> {
    fn overlaps(&self, other: &Self) -> bool {
        self.range.start < other.range.end && other.range.start < self.range.end
    }

    /// Of two insertions at one place, the one that continues the block above it comes first.
    fn position(&self) -> (usize, usize, usize) {
        let indent = self.lines.first().map_or(0, |line| line.len() - line.trim_start().len());
        (self.range.start, self.range.end, usize::MAX - indent)
    }
}

pub(super) fn hash_lines(compose: &str) -> String {
    compose.lines().map(hash_line).collect()
}

fn hash_line(line: &str) -> String {
    content_hash(line.trim_end().as_bytes())[..DIGITS].to_owned()
}

/// `original` has the [`hash_lines`] of the file that was edited. Where both have changed a line, the package wins.
pub(super) fn merge(original: Option<&str>, edited: &str, new: &str) -> Merged {
    let merged = original.and_then(|original| merge_lines(original, edited, new));
    merged.filter(|merged| has_known_settings(&merged.compose, [edited, new])).unwrap_or_else(|| {
        let loss = describe_loss(edited.lines(), new);
        Merged { compose: new.to_owned(), loss }
    })
}

fn merge_lines(original: &str, edited: &str, new: &str) -> Option<Merged> {
    let hashes = original.as_bytes().chunks(DIGITS).map(|hash| String::from_utf8_lossy(hash).into_owned());
    let original = Vec::from_iter(hashes);
    let (mut changes, mut edits) = (find_changes(&original, new), find_changes(&original, edited));
    edits.retain(|edit| !changes.contains(edit) && !is_outdated_image(edit, new));
    let (replaced, kept): (Vec<_>, Vec<_>) =
        edits.into_iter().partition(|edit| changes.iter().any(|change| change.overlaps(edit)));
    let undoes_removal = replaced.iter().any(|edit| {
        edit.lines.is_empty()
            && changes.iter().any(|change| change.overlaps(edit) && !change.lines.is_empty())
    });
    changes.extend(kept);
    changes.sort_by_key(Change::position);
    // A line that stays is in both files.
    let by_hash = BTreeMap::from_iter(new.lines().map(|line| (hash_line(line), line)));
    let (mut lines, mut next) = (Vec::new(), 0);
    let end = Change { range: original.len()..original.len(), lines: Vec::new() };
    for change in changes.into_iter().chain([end]) {
        for hash in original.get(next..change.range.start)? {
            lines.push(*by_hash.get(hash)?);
        }
        lines.extend(change.lines);
        next = change.range.end;
    }
    let removal = || {
        text!(
            UpdateRestoresLines,
            "The update adds lines back that you removed from the Compose file. Remove them again afterward."
        )
    };
    let loss = describe_loss(replaced.into_iter().flat_map(|edit| edit.lines), new);
    Some(Merged { compose: lines.join("\n") + "\n", loss: loss.or_else(|| undoes_removal.then(removal)) })
}

fn find_changes<'a>(original: &[String], file: &'a str) -> Vec<Change<'a>> {
    let lines = Vec::from_iter(file.lines());
    let hashes = Vec::from_iter(lines.iter().copied().map(hash_line));
    let mut changes = Vec::new();
    for (tag, old, new) in
        capture_diff_slices(Algorithm::Patience, original, &hashes).iter().map(|op| op.as_tag_tuple())
    {
        match tag {
            DiffTag::Equal => {}
            // A conflict on one line then leaves its neighbors alone.
            _ if old.len() == new.len() => {
                changes.extend(
                    old.zip(new).map(|(old, new)| Change { range: old..old + 1, lines: vec![lines[new]] }),
                );
            }
            _ => changes.push(Change { range: old, lines: lines[new].to_vec() }),
        }
    }
    changes
}

/// The repository and the tag, if the line sets an image.
fn parse_image(line: &str) -> Option<(&str, &str)> {
    let (repository, tag, _) =
        images::split(line.trim().strip_prefix("image:")?.trim().trim_matches(['"', '\'']));
    Some((repository, tag.unwrap_or_default()))
}

/// Whether an edit only holds an image at a version that is older than the package's.
fn is_outdated_image(edit: &Change<'_>, new: &str) -> bool {
    let image = edit.lines.first().filter(|_| edit.lines.len() == 1 && edit.range.len() == 1);
    let Some((repository, tag)) = image.and_then(|line| parse_image(line)) else { return false };
    let own = version_order(tag);
    // A tag such as `latest` has no number.
    !own.0.is_empty()
        && new.lines().filter_map(parse_image).any(|it| it.0 == repository && own < version_order(it.1))
}

/// Another tag of an image is no loss, because the update exists to replace it.
fn describe_loss<'a>(replaced: impl Iterator<Item = &'a str>, new: &str) -> Option<Text> {
    let identity = |line: &str| parse_image(line).map_or(line.trim(), |image| image.0).to_owned();
    let kept = BTreeSet::from_iter(new.lines().map(identity).chain([String::new()]));
    let lost = replaced.filter(|line| !kept.contains(&identity(line)));
    let lost = Vec::from_iter(lost.map(|line| format!("`{}`", line.trim())));
    (!lost.is_empty()).then(|| {
        text!(
            UpdateReplacesLines,
            "The update replaces these lines of your Compose file. Note any that you still need, and add them again \
             afterward: {lines}",
            lines = lost.join(", ")
        )
    })
}

/// Whether the merged lines are valid YAML, and none has ended up below another key.
fn has_known_settings(merged: &str, files: [&str; 2]) -> bool {
    let settings = |file: &str| {
        let mut all = BTreeSet::new();
        add_settings("", &yaml::parse_documents(COMPOSE_FILE, file).ok()?.pop()?.value, &mut all);
        Some(all)
    };
    let known = BTreeSet::from_iter(files.into_iter().filter_map(settings).flatten());
    settings(merged).is_some_and(|all| all.is_subset(&known))
}

/// Adds the path of each value. An anchor can bring a changed value to several paths, so the values don't count.
fn add_settings(path: &str, value: &Value, all: &mut BTreeSet<String>) {
    match value {
        Value::Object(fields) => {
            fields.iter().for_each(|(key, it)| add_settings(&format!("{path}/{key}"), it, all))
        }
        Value::Array(items) => items.iter().for_each(|it| add_settings(&format!("{path}/-"), it, all)),
        _ => drop(all.insert(path.to_owned())),
    }
}
