//! Writes data to standard output and messages to standard error.
//!
//! Commands always produce colored text; colors are removed here for streams without them. They are off for `NO_COLOR`,
//! `TERM=dumb` and pipes, and on for `--color always` and `CLICOLOR_FORCE`.
//!
//! Control characters in texts from outside are printed as visible text (`printable`). Only documents and logs reach a
//! pipe unchanged, since programs read them. Times in all other text are printed in the local time zone.

use std::io::{IsTerminal, Write};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use clap::ValueEnum;
use hearth_meta::local_time::{self, TimeZone};
use hearth_meta::{Reason, Summary, Timestamp};
use serde_json::Value;
use unicode_width::UnicodeWidthStr;

pub(crate) mod bar;
pub(crate) mod caret;
mod causes;
pub(crate) mod differences;
pub(crate) mod table;
pub(crate) mod placement;
pub(crate) mod jsonpath;
pub(crate) mod text_diff;
pub(crate) mod prompt;
mod printable;
mod document;

pub(crate) use causes::Causes;
pub(crate) use document::identity;
pub use printable::strip_colors;
pub(crate) use printable::{log_line, one_line};

use document::Document;
use printable::printable;

/// The word for an object that is Ready because it is stopped on purpose.
const STOPPED: &str = "Stopped";
/// Replaces a summary that would hide that an app is down.
const UNAVAILABLE: &str = "Unavailable";

/// When to use colors.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum ColorMode {
    #[default]
    Auto,
    /// Use colors even when the output is piped.
    Always,
    Never,
}

/// The meaning of a text, which determines its color.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    Success,
    /// In progress or waiting.
    Pending,
    Error,
    /// Less important than the text around it.
    Dim,
    /// Names and headings.
    Bold,
    /// One of several sources, such as the containers in a log.
    Series(usize),
}

/// Colors a text.
pub fn paint(style: Style, text: &str) -> String {
    let color = match style {
        Style::Success => 0,
        Style::Pending => 1,
        Style::Error => 2,
        Style::Dim => 3,
        Style::Bold => 4,
        Style::Series(number) => 5 + number % 6,
    };
    printable::mark(color, text)
}

/// The number of columns of a text, without colors.
pub fn display_width(text: &str) -> usize {
    strip_colors(text).width()
}

/// Breaks a text between words. Lines may have 20 columns even if the width is less.
pub(crate) fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in text.split(' ') {
        let line = lines.last_mut().expect("the list starts with one line");
        if !line.is_empty() && display_width(line) + 1 + display_width(word) > width.max(20) {
            lines.push(word.to_owned());
        } else {
            line.push_str(if line.is_empty() { "" } else { " " });
            line.push_str(word);
        }
    }
    lines
}

/// The summary of a status as users say it. Documents keep `Ready` for what is stopped.
pub(crate) fn summary_word(status: &Value) -> Option<&str> {
    let summary = status["summary"].as_str()?;
    let is_stopped = summary == Summary::Ready.as_str() && status["reason"] == Reason::Stopped.as_str();
    let is_calm = [Summary::Ready, Summary::Paused].iter().any(|it| it.as_str() == summary);
    let availability = &status["availability"];
    let is_down = is_calm && availability["state"] == UNAVAILABLE && availability["reason"] != STOPPED;
    Some(match (is_stopped, is_down) {
        (true, _) => STOPPED,
        (_, true) => UNAVAILABLE,
        _ => summary,
    })
}

/// Where a command writes. Clones share the same streams.
#[derive(Clone)]
pub struct Output {
    inner: Arc<Inner>,
    /// Lines of data go to standard error, because standard output holds another document.
    data_to_stderr: bool,
    /// The result for `-o json`.
    document: Option<Arc<Mutex<Document>>>,
}

struct Inner {
    stdout: Mutex<Box<dyn Write + Send>>,
    stderr: Mutex<Box<dyn Write + Send>>,
    color_stdout: bool,
    color_stderr: bool,
    /// Whether users read standard output, and not a program.
    is_terminal: bool,
    ascii: bool,
    time_zone: TimeZone,
    width: Option<usize>,
    height: Option<usize>,
    live: bool,
    quiet: bool,
    no_input: bool,
    closed: AtomicBool,
}

impl Output {
    /// The streams of this process.
    pub fn standard(color: ColorMode, quiet: bool, no_input: bool) -> Self {
        let (out, err) = (std::io::stdout(), std::io::stderr());
        let (out_is_terminal, err_is_terminal) = (out.is_terminal(), err.is_terminal());
        let is_set =
            |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty() && value != "0");
        let is_dumb = std::env::var("TERM").is_ok_and(|term| term == "dumb");
        let use_color = |is_terminal: bool| match color {
            ColorMode::Always => true,
            ColorMode::Never => false,
            ColorMode::Auto if is_set("NO_COLOR") => false,
            ColorMode::Auto => is_set("CLICOLOR_FORCE") || (is_terminal && !is_dumb),
        };
        let size = terminal_size::terminal_size().filter(|_| out_is_terminal);
        Self::new(Inner {
            color_stdout: use_color(out_is_terminal),
            color_stderr: use_color(err_is_terminal),
            is_terminal: out_is_terminal || color == ColorMode::Always,
            stdout: Mutex::new(Box::new(out)),
            stderr: Mutex::new(Box::new(err)),
            ascii: !has_utf8_locale(),
            time_zone: hearth_server::app_settings::load_local_time_zone(),
            width: size.map(|(width, _)| usize::from(width.0)),
            height: size.map(|(_, height)| usize::from(height.0)),
            live: out_is_terminal && err_is_terminal && !is_dumb,
            quiet,
            no_input,
            closed: AtomicBool::new(false),
        })
    }

    /// An output in memory that behaves like a terminal on which lines can be redrawn.
    pub fn captured_terminal(width: usize, height: usize) -> (Self, CapturedOutput) {
        Self::captured_as(Some(width), Some(height))
    }

    /// An output in memory that behaves like a terminal of this width, or like a pipe.
    pub fn captured(width: Option<usize>) -> (Self, CapturedOutput) {
        Self::captured_as(width, None)
    }

    fn captured_as(width: Option<usize>, height: Option<usize>) -> (Self, CapturedOutput) {
        let captured = CapturedOutput::default();
        let output = Self::new(Inner {
            stdout: Mutex::new(Box::new(captured.stdout.clone())),
            stderr: Mutex::new(Box::new(captured.stderr.clone())),
            color_stdout: false,
            color_stderr: false,
            is_terminal: width.is_some(),
            ascii: false,
            time_zone: TimeZone::UTC,
            width,
            height,
            live: height.is_some(),
            quiet: false,
            no_input: false,
            closed: AtomicBool::new(false),
        });
        (output, captured)
    }

    fn new(inner: Inner) -> Self {
        Self { inner: Arc::new(inner), data_to_stderr: false, document: None }
    }

    /// Writes one line for users. Line breaks are possible only before it.
    pub fn line(&self, text: &str) {
        if self.document.as_ref().is_some_and(|document| lock(document).replaces_lines) {
            return;
        }
        let text = one_line(&self.localize(text));
        if self.data_to_stderr {
            return self.note(&text);
        }
        self.write_stdout(&format!("{}\n", printable(&text, self.inner.color_stdout)));
    }

    /// Writes a document, such as an object in YAML. A pipe gets it unchanged.
    pub fn data(&self, text: &str) {
        self.change_document(|document| document.is_written = true);
        match self.inner.is_terminal {
            true => self.write_stdout(&printable(text, false)),
            false => self.write_stdout(text),
        }
    }

    /// Writes a JSON document.
    pub fn json(&self, value: &Value) {
        self.data(&format!("{value:#}\n"));
    }

    /// Writes a line of a log after a prefix of Hearth. A pipe gets its text unchanged.
    pub fn log_line(&self, prefix: &str, text: &str) {
        let prefix = printable(prefix, self.inner.color_stdout);
        match self.inner.is_terminal {
            true => {
                self.write_stdout(&format!("{prefix}{}\n", log_line(text, self.inner.color_stdout)));
            }
            false => self.write_stdout(&format!("{prefix}{text}\n")),
        }
    }

    fn write_stdout(&self, text: &str) {
        if self.raw_data(text.as_bytes()).is_err() {
            // The reader closed the pipe, as `head` does. Endless commands check `is_closed`.
            self.inner.closed.store(true, Ordering::Relaxed);
        }
    }

    /// Writes the output of a command in an app unchanged, as ssh does.
    pub(crate) fn raw_data(&self, bytes: &[u8]) -> std::io::Result<()> {
        let mut out = lock(&self.inner.stdout);
        out.write_all(bytes).and_then(|()| out.flush())
    }

    /// The same for standard error.
    pub(crate) fn raw_message(&self, bytes: &[u8]) {
        // There is no place to report that standard error is closed.
        let _ = lock(&self.inner.stderr).write_all(bytes);
    }

    /// Writes a message, unless `--quiet` is set.
    pub fn note(&self, text: &str) {
        if !self.inner.quiet {
            self.message(text);
        }
    }

    /// Writes an important message, also with `--quiet`.
    pub fn message(&self, text: &str) {
        let text = printable(&self.localize(text), self.inner.color_stderr);
        let mut err = lock(&self.inner.stderr);
        // There is no place to report that standard error is closed.
        let _ = writeln!(err, "{text}").and_then(|()| err.flush());
    }

    /// Whether lines can be redrawn in place.
    pub fn is_live(&self) -> bool {
        self.inner.live && !self.is_json()
    }

    /// Replaces `before` lines with new ones and returns their number. Lines are cut to the terminal, since a line that
    /// wraps or scrolls away cannot be redrawn.
    pub fn draw(&self, before: usize, lines: &[String]) -> usize {
        let cursor_up = if before > 0 { format!("\x1b[{before}A\x1b[J") } else { String::new() };
        let limit = self.inner.height.map_or(usize::MAX, |height| height.saturating_sub(1).max(1));
        let (visible, hidden) =
            if lines.len() > limit { lines.split_at(limit - 1) } else { (lines, &lines[..0]) };
        let mut visible: Vec<String> = visible.iter().map(|line| self.cut_line(line)).collect();
        if !hidden.is_empty() {
            visible.push(format!("and {} more", hidden.len()));
        }
        let end = if visible.is_empty() { "" } else { "\n" };
        let lines = printable(&visible.join("\n"), self.inner.color_stdout);
        self.write_stdout(&format!("{cursor_up}{lines}{end}"));
        visible.len()
    }

    fn cut_line(&self, line: &str) -> String {
        let line = one_line(line);
        match self.inner.width {
            Some(width) if display_width(&line) > width => self.cut(&strip_colors(&line), width),
            _ => line,
        }
    }

    /// A text without colors, cut to a width.
    pub fn cut(&self, text: &str, width: usize) -> String {
        if text.width() <= width {
            return text.to_owned();
        }
        let ellipsis = self.symbol("…");
        let starts = text.char_indices().map(|(end, _)| &text[..end]);
        let start =
            starts.take_while(|start| start.width() + ellipsis.width() <= width).last().unwrap_or_default();
        format!("{}{ellipsis}", start.trim_end())
    }

    /// Wraps a text at the terminal's width minus a margin. Pipes get one line.
    pub fn wrap(&self, text: &str, margin: usize) -> Vec<String> {
        let text = self.localize(text);
        match self.inner.width {
            Some(width) => wrap(&text, width.saturating_sub(margin)),
            None => vec![text],
        }
    }

    /// A time that stands alone, as in a table.
    pub(crate) fn time(&self, time: Timestamp) -> String {
        local_time::format(time, &self.inner.time_zone)
    }

    /// The same for a time in RFC 3339. Other texts are returned unchanged.
    pub(crate) fn parsed_time(&self, text: &str) -> String {
        text.parse().map_or_else(|_| text.to_owned(), |time| self.time(time))
    }

    /// The local date of a time.
    pub(crate) fn date(&self, time: Timestamp) -> String {
        time.to_zoned(self.inner.time_zone.clone()).date().to_string()
    }

    fn localize(&self, text: &str) -> String {
        local_time::localize(text, &self.inner.time_zone)
    }

    /// A sentence as lines that fit the terminal. All but the first are indented.
    pub(crate) fn paragraph(&self, text: &str) -> Vec<String> {
        let mut lines = self.wrap(text, 2);
        lines.iter_mut().skip(1).for_each(|line| line.insert_str(0, "  "));
        lines
    }

    /// Names with their states beside them, for a place that is indented by `margin`. A long state continues in its column.
    pub(crate) fn name_rows(&self, rows: &[(String, String)], margin: usize) -> Vec<String> {
        let column = rows.iter().map(|(name, _)| display_width(name)).max().unwrap_or(0) + 2;
        let mut lines = Vec::new();
        for (name, state) in rows {
            for (number, part) in self.wrap(state, margin + column).iter().enumerate() {
                let name = if number == 0 { name.as_str() } else { "" };
                let blank = " ".repeat(column - display_width(name));
                lines.push(format!("{name}{blank}{part}").trim_end().to_owned());
            }
        }
        lines
    }

    /// The same output with lines of data on standard error.
    #[must_use]
    pub fn data_to_stderr(&self) -> Self {
        Self { data_to_stderr: true, ..self.clone() }
    }

    /// Whether prompts are allowed.
    pub fn allows_prompts(&self) -> bool {
        !self.inner.no_input
    }

    /// Whether `--quiet` is set.
    pub fn is_quiet(&self) -> bool {
        self.inner.quiet
    }

    /// Whether the reader of standard output closed it.
    pub fn is_closed(&self) -> bool {
        self.inner.closed.load(Ordering::Relaxed)
    }

    /// The terminal's width; `None` for a pipe.
    pub fn width(&self) -> Option<usize> {
        self.inner.width
    }

    /// A symbol, or its ASCII replacement if the locale is not UTF-8.
    pub fn symbol(&self, symbol: &'static str) -> &'static str {
        if !self.inner.ascii {
            return symbol;
        }
        match symbol {
            "✓" => "+",
            "✗" => "x",
            "●" => "*",
            "○" => "o",
            "…" => "...",
            "→" => "->",
            "←" => "<-",
            "└─ " => "`- ",
            "├─ " => "|- ",
            "│  " => "|  ",
            other => other,
        }
    }

    /// A summary with its symbol and color. Other words are returned unchanged.
    pub fn summary(&self, word: &str) -> String {
        let (symbol, style) = match word {
            "Ready" => ("✓", Style::Success),
            STOPPED => ("○", Style::Dim),
            "Progressing" | "Removing" => ("●", Style::Pending),
            "Waiting" | "Paused" => ("●", Style::Pending),
            "NeedsYou" | "Degraded" | "Failed" | UNAVAILABLE => ("✗", Style::Error),
            _ => return word.to_owned(),
        };
        paint(style, &format!("{} {word}", self.symbol(symbol)))
    }
}

fn lock<T: ?Sized>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn has_utf8_locale() -> bool {
    let locale = ["LC_ALL", "LC_CTYPE", "LANG"]
        .iter()
        .find_map(|name| std::env::var(name).ok().filter(|v| !v.is_empty()));
    locale.is_none_or(|locale| {
        let locale = locale.to_uppercase();
        locale.contains("UTF-8") || locale.contains("UTF8")
    })
}

/// What was written to an [`Output::captured`].
#[derive(Clone, Default)]
pub struct CapturedOutput {
    stdout: Buffer,
    stderr: Buffer,
}

impl CapturedOutput {
    pub fn stdout(&self) -> String {
        self.stdout.text()
    }

    pub fn stderr(&self) -> String {
        self.stderr.text()
    }
}

#[derive(Clone, Default)]
struct Buffer(Arc<Mutex<Vec<u8>>>);

impl Buffer {
    fn text(&self) -> String {
        String::from_utf8_lossy(&lock(&self.0)).into_owned()
    }
}

impl Write for Buffer {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        lock(&self.0).extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::{Output, Style, display_width, paint, strip_colors};

    #[test]
    fn pipe_gets_documents_and_logs_unchanged() {
        let text = "a\x1b[31mb\x1b[2J\nc";
        for (width, expected) in [
            (None, "a\x1b[31mb\x1b[2J\nca\x1b[31mb\x1b[2J\nc\na\\u001b[31mb\\u001b[2J\\nc\n"),
            (Some(80), "a\\u001b[31mb\\u001b[2J\ncab\\u001b[2J\nc\na\\u001b[31mb\\u001b[2J\\nc\n"),
        ] {
            let (output, captured) = Output::captured(width);
            output.data(text);
            output.log_line("", text);
            output.line(text);
            assert_eq!(captured.stdout(), expected);
        }
    }

    #[test]
    fn only_documents_keep_raw_times() {
        let (output, captured) = Output::captured(None);
        let (raw, local) = ("until 2026-03-01T12:31:01Z\n", "until 2026-03-01 12:31 UTC\n");
        output.data(raw);
        output.line(raw.trim_end());
        output.note(raw.trim_end());
        assert_eq!((captured.stdout(), captured.stderr().as_str()), (format!("{raw}{local}"), local));
    }

    #[test]
    fn removes_colors_from_text_and_width() {
        let text = format!("a {} c", paint(Style::Error, "béd"));
        assert_eq!(strip_colors(&text), "a béd c");
        assert_eq!(display_width(&text), 7);
    }

    #[test]
    fn separates_data_and_messages() {
        let (output, captured) = Output::captured(None);
        output.line(&output.summary("Ready"));
        output.note("a message");
        assert_eq!((captured.stdout().as_str(), captured.stderr().as_str()), ("✓ Ready\n", "a message\n"));
    }
}
