//! Validation errors. They refer to files by index; the public functions replace it by the file's name.

use hearth_meta::text::ErrorText;
use hearth_meta::{Position, Problem, Text};

use crate::node::{FieldPath, Location};

#[derive(Clone, Debug)]
pub(crate) struct ValidationError {
    pub location: Location,
    pub path: String,
    pub message: Text,
}

/// The errors of one stage. A stage reports all its errors; the next one runs only if there were none.
#[derive(Debug, Default)]
pub(crate) struct ValidationErrors {
    pub list: Vec<ValidationError>,
}

/// Bounds the output for a hostile file, which can have millions of errors.
const MAX_ERRORS: usize = 200;

/// Longest path or message in bytes. Messages quote values of the file.
const MAX_TEXT: usize = 2_000;

fn shorten(mut text: String) -> String {
    if text.len() > MAX_TEXT {
        text.truncate(text.floor_char_boundary(MAX_TEXT));
        text.push('…');
    }
    text
}

impl ValidationErrors {
    pub(crate) fn add(&mut self, location: Location, path: &FieldPath, message: impl ErrorText) {
        self.add_at(location, path.to_string(), message);
    }

    pub(crate) fn add_at(&mut self, location: Location, path: impl Into<String>, message: impl ErrorText) {
        if self.list.len() < MAX_ERRORS {
            let (path, message) =
                (shorten(path.into()), message.into_text().map(|text| shorten(text.to_owned())));
            self.list.push(ValidationError { location, path, message });
        }
    }

    pub(crate) fn is_full(&self) -> bool {
        self.list.len() >= MAX_ERRORS
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    pub(crate) fn into_result(self) -> Result<(), ValidationErrors> {
        if self.is_empty() { Ok(()) } else { Err(self) }
    }

    /// Adds the errors of another stage.
    pub(crate) fn absorb(&mut self, result: Result<(), ValidationErrors>) {
        if let Err(new) = result {
            let free = MAX_ERRORS.saturating_sub(self.list.len());
            self.list.extend(new.list.into_iter().take(free));
        }
    }

    pub(crate) fn single(location: Location, path: impl Into<String>, message: impl ErrorText) -> Self {
        let mut errors = Self::default();
        errors.add_at(location, path, message);
        errors
    }

    /// Resolves file names, sorts by position and removes duplicates.
    pub(crate) fn into_problems(self, files: &[String]) -> Vec<Problem> {
        let mut list = self.list;
        list.sort_by(|a, b| {
            (a.location.file, a.location.line, a.location.column, &a.path).cmp(&(
                b.location.file,
                b.location.line,
                b.location.column,
                &b.path,
            ))
        });
        list.dedup_by(|a, b| a.location == b.location && a.path == b.path && a.message == b.message);
        list.into_iter().map(|error| error.into_problem(files)).collect()
    }
}

impl ValidationError {
    fn into_problem(self, files: &[String]) -> Problem {
        let problem = Problem::new(self.path, self.message);
        match files.get(usize::from(self.location.file)) {
            Some(file) if self.location.line > 0 => problem.at(
                file,
                Position { line: self.location.line as usize, column: self.location.column as usize },
            ),
            _ => problem,
        }
    }
}
