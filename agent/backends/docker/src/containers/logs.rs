//! Assembles log lines from the chunks that Docker sends.
//!
//! Docker splits lines of more than 16 KiB, and each chunk has a timestamp. Only the last one ends with a line break.

use bollard::container::LogOutput;
use hearth_backends::containers::LogLine;
use hearth_meta::Timestamp;

/// Longer lines are split.
const MAX_LINE_BYTES: usize = 1024 * 1024;

/// Assembles lines separately for standard output and standard error.
#[derive(Default)]
pub(super) struct LineAssembler {
    output: Option<LogLine>,
    error: Option<LogLine>,
}

impl LineAssembler {
    /// Adds a chunk and returns the line if it is complete.
    pub(super) fn add(&mut self, chunk: LogOutput) -> Option<LogLine> {
        let is_error = matches!(chunk, LogOutput::StdErr { .. });
        let bytes = chunk.into_bytes();
        let text = String::from_utf8_lossy(&bytes);
        let (at, rest) = split_timestamp(&text);
        let is_complete = rest.ends_with('\n');
        let rest = rest.strip_suffix('\n').unwrap_or(rest);
        let rest = rest.strip_suffix('\r').unwrap_or(rest);
        let slot = if is_error { &mut self.error } else { &mut self.output };
        let line = slot.get_or_insert_with(|| LogLine { at, is_error, text: String::new() });
        line.text.push_str(rest);
        if is_complete || line.text.len() >= MAX_LINE_BYTES { slot.take() } else { None }
    }

    /// Returns an incomplete line at the end of the log.
    pub(super) fn take_incomplete(&mut self) -> Option<LogLine> {
        self.output.take().or_else(|| self.error.take())
    }
}

/// Splits a chunk into its timestamp and text.
fn split_timestamp(text: &str) -> (Option<Timestamp>, &str) {
    match text.split_once(' ') {
        Some((time, rest)) => time.parse().map_or((None, text), |time| (Some(time), rest)),
        // There is no space after the timestamp of an empty chunk.
        None => {
            text.trim_end().parse().map_or((None, text), |time| (Some(time), &text[text.trim_end().len()..]))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{LineAssembler, LogOutput};

    fn out(text: &str) -> LogOutput {
        LogOutput::StdOut { message: text.to_owned().into() }
    }

    #[test]
    fn parses_timestamp_and_strips_line_break() {
        let line = LineAssembler::default().add(out("2026-11-29T20:38:32.235807213Z one  two\r\n")).unwrap();
        assert_eq!((line.text.as_str(), line.is_error), ("one  two", false));
        assert_eq!(line.at.unwrap().to_string(), "2026-11-29T20:38:32.235807213Z");
    }

    #[test]
    fn returns_empty_lines() {
        for text in ["2026-11-29T20:38:32Z \n", "2026-11-29T20:38:32Z\n"] {
            let line = LineAssembler::default().add(out(text)).unwrap();
            assert_eq!((line.text.as_str(), line.at.is_some()), ("", true));
        }
    }

    #[test]
    fn joins_chunks_and_keeps_first_timestamp() {
        let mut assembler = LineAssembler::default();
        assert_eq!(assembler.add(out("2026-11-29T20:38:32Z aaa")), None);
        let error = LogOutput::StdErr { message: "2026-11-29T20:38:33Z oh\n".into() };
        assert!(assembler.add(error).unwrap().is_error);
        let line = assembler.add(out("2026-11-29T20:38:34Z bbb\n")).unwrap();
        assert_eq!(line.text, "aaabbb");
        assert_eq!(line.at.unwrap().to_string(), "2026-11-29T20:38:32Z");
    }

    #[test]
    fn returns_incomplete_last_line() {
        let mut assembler = LineAssembler::default();
        assert_eq!(assembler.add(out("2026-11-29T20:38:32Z half")), None);
        assert_eq!(assembler.take_incomplete().unwrap().text, "half");
        assert_eq!(assembler.take_incomplete(), None);
    }

    #[test]
    fn keeps_chunk_without_timestamp() {
        let line = LineAssembler::default().add(out("no time here\n")).unwrap();
        assert_eq!((line.text.as_str(), line.at), ("no time here", None));
    }
}
