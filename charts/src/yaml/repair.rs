//! Accepts lines in brackets and quotes that are not indented enough.
//!
//! YAML 1.2 requires them to be indented more than their key, and our parser insists on it. Docker Compose does not,
//! and many files have a closing bracket below its key. The indentation has no meaning there, so this module adds
//! spaces to such lines and parses the file again. Reported columns refer to the original text.

use std::collections::BTreeSet;

use saphyr_parser::ScanError;

use crate::limits::MAX_BYTES;

/// Spaces to add: more than the indentation of any supported nesting.
const SHIFT: usize = 128;

/// Published files need one or two.
const MAX_SHIFTED_LINES: usize = 5_000;

pub(crate) struct RepairedText {
    pub text: String,
    /// The shifted lines, counted from 1.
    shifted: BTreeSet<usize>,
    /// Bytes parsed again after repairs, which are limited.
    bytes_read: usize,
}

impl RepairedText {
    pub(crate) fn new(text: &str) -> Self {
        Self { text: text.to_owned(), shifted: BTreeSet::new(), bytes_read: 0 }
    }

    /// The column in the original text, counted from 1.
    pub(crate) fn column(&self, line: usize, column: usize) -> usize {
        if self.shifted.contains(&line) { column.saturating_sub(SHIFT).max(1) } else { column }
    }

    /// Shifts the lines that caused an error. Returns false if it was another kind of error.
    pub(crate) fn repair(&mut self, error: &ScanError) -> bool {
        self.bytes_read += self.text.len();
        if self.bytes_read > 4 * MAX_BYTES {
            return false;
        }
        let line = error.marker().line();
        match error.info() {
            "invalid indentation" | "invalid indentation in flow construct" => self.shift_lines(&[line]),
            "invalid indentation in quoted scalar" => {
                let lines = self.lines_of_quote(error.marker().index(), line);
                self.shift_lines(&lines)
            }
            _ => false,
        }
    }

    fn shift_lines(&mut self, lines: &[usize]) -> bool {
        let new: Vec<usize> = lines.iter().copied().filter(|line| !self.shifted.contains(line)).collect();
        if new.is_empty() || self.shifted.len() + new.len() > MAX_SHIFTED_LINES {
            return false;
        }
        let pad = " ".repeat(SHIFT);
        let mut out = String::with_capacity(self.text.len() + new.len() * SHIFT);
        for (index, line) in self.text.split_inclusive('\n').enumerate() {
            if new.binary_search(&(index + 1)).is_ok() {
                out.push_str(&pad);
            }
            out.push_str(line);
        }
        self.text = out;
        self.shifted.extend(new);
        true
    }

    /// The lines of a quoted text after the first one, without empty ones.
    fn lines_of_quote(&self, start: usize, first: usize) -> Vec<usize> {
        let mut characters = self.text.chars().skip(start).peekable();
        let Some(quote) = characters.next() else { return Vec::new() };
        let (mut line, mut lines, mut blank) = (first, Vec::new(), false);
        let mut escaped = false;
        while let Some(character) = characters.next() {
            if blank && !matches!(character, ' ' | '\t' | '\r' | '\n') {
                lines.push(line);
                blank = false;
            }
            match character {
                '\n' => {
                    line += 1;
                    blank = true;
                    escaped = false;
                }
                _ if escaped => escaped = false,
                '\\' if quote == '"' => escaped = true,
                '\'' if quote == '\'' && characters.peek() == Some(&'\'') => {
                    characters.next();
                }
                _ if character == quote => break,
                _ => {}
            }
        }
        lines
    }
}
