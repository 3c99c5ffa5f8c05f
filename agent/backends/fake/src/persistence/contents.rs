//! Keeps the contents of large files in a directory next to the state file, which would repeat them on each line.

use std::io::{Error, ErrorKind, Result};
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::state::State;

/// A shorter line keeps its contents, so most machines need only the state file.
const MAX_PLAIN_LINE: usize = 256 << 10;
const MAX_INLINE_BYTES: usize = 1 << 10;
/// Begins a text that stands for a content, and is followed by the content's number.
const REFERENCE: char = '\u{f8fe}';
/// The fields of the state that map paths to contents.
const FIELDS: [&str; 3] = ["files", "uploads", "former_texts"];

pub(super) struct Contents {
    directory: PathBuf,
    saved: Vec<Saved>,
    next_number: u64,
    /// Whether a content was saved since the last cleanup. It may have replaced another.
    pub(super) has_grown: bool,
}

struct Saved {
    number: u64,
    /// Comparing is much faster than hashing, especially without optimization.
    text: String,
    /// Whether the last line refers to it.
    is_used: bool,
}

impl Contents {
    pub(super) fn next_to(file: &Path) -> Self {
        let directory = file.with_extension("contents");
        let next_number = list_numbers(&directory).into_iter().max().map_or(0, |last| last + 1);
        Self { directory, saved: Vec::new(), next_number, has_grown: false }
    }

    /// Returns the state as one line, after saving the contents that it refers to.
    pub(super) fn serialize(&mut self, state: &State) -> Result<String> {
        if self.saved.is_empty() {
            let line = serde_json::to_string(state)?;
            if line.len() <= MAX_PLAIN_LINE && !line.contains(REFERENCE) {
                return Ok(line + "\n");
            }
        }
        self.saved.iter_mut().for_each(|saved| saved.is_used = false);
        let mut value = serde_json::to_value(state)?;
        visit(&mut value, &mut |text| {
            if text.len() > MAX_INLINE_BYTES || text.starts_with(REFERENCE) {
                *text = format!("{REFERENCE}{}", self.save(std::mem::take(text))?);
            }
            Ok(())
        })?;
        Ok(format!("{value}\n"))
    }

    /// Replaces the references in a loaded state with their contents.
    pub(super) fn resolve(&self, state: State) -> Result<State> {
        if !self.directory.exists() {
            return Ok(state);
        }
        let mut value = serde_json::to_value(state)?;
        visit(&mut value, &mut |text| {
            if let Some(number) = text.strip_prefix(REFERENCE) {
                let number =
                    number.parse::<u64>().map_err(|error| Error::new(ErrorKind::InvalidData, error))?;
                *text = std::fs::read_to_string(self.path(number))?;
            }
            Ok(())
        })?;
        Ok(serde_json::from_value(value)?)
    }

    /// Deletes the contents that the last line does not refer to. That line must be the only one.
    pub(super) fn clean_up(&mut self) {
        self.saved.retain(|saved| saved.is_used);
        for number in list_numbers(&self.directory) {
            if self.saved.iter().all(|saved| saved.number != number) {
                let _ = std::fs::remove_file(self.path(number));
            }
        }
        self.has_grown = false;
    }

    fn save(&mut self, text: String) -> Result<u64> {
        if let Some(saved) = self.saved.iter_mut().find(|saved| saved.text == text) {
            saved.is_used = true;
            return Ok(saved.number);
        }
        let number = self.next_number;
        std::fs::create_dir_all(&self.directory)?;
        hearth_engine::private_file::write(&self.path(number), text.as_bytes())?;
        self.saved.push(Saved { number, text, is_used: true });
        (self.next_number, self.has_grown) = (number + 1, true);
        Ok(number)
    }

    fn path(&self, number: u64) -> PathBuf {
        self.directory.join(number.to_string())
    }
}

fn list_numbers(directory: &Path) -> Vec<u64> {
    let entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok()).collect()
}

/// Calls `change` with the content of each file.
fn visit(value: &mut Value, change: &mut impl FnMut(&mut String) -> Result<()>) -> Result<()> {
    match value {
        Value::Array(items) => items.iter_mut().try_for_each(|item| visit(item, change)),
        Value::Object(fields) => fields.iter_mut().try_for_each(|(name, field)| match field {
            Value::Object(files) if FIELDS.contains(&name.as_str()) => {
                files.values_mut().try_for_each(|content| match content {
                    Value::String(text) => change(text),
                    other => visit(other, change),
                })
            }
            other => visit(other, change),
        }),
        _ => Ok(()),
    }
}
