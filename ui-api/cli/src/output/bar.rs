//! A progress bar below the lines that a command has printed. It appears only on a terminal.

use std::time::Duration;
use std::{fmt, io};

use hearth_meta::quantity::format_size;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle, TermLike};

use super::Output;

const LENGTH: u64 = 1000;
const TEMPLATE: &str = "[{bar:30}] {elapsed}  {msg}";
/// The elapsed time keeps counting during a long step.
const TICK: Duration = Duration::from_millis(500);

/// Dropping it removes the bar from the terminal.
pub(crate) struct Bar<'a> {
    out: &'a Output,
    bar: ProgressBar,
}

impl<'a> Bar<'a> {
    pub(crate) fn new(out: &'a Output) -> Self {
        if !out.is_live() || out.is_quiet() {
            return Self { out, bar: ProgressBar::hidden() };
        }
        let style = ProgressStyle::with_template(TEMPLATE).unwrap_or_else(|_| ProgressStyle::default_bar());
        let target = ProgressDrawTarget::term_like(Box::new(Terminal(out.clone())));
        let bar = ProgressBar::with_draw_target(Some(LENGTH), target).with_style(style.progress_chars("=> "));
        bar.enable_steady_tick(TICK);
        Self { out, bar }
    }

    /// Sets how much is done, in thousandths, and the amounts beside the bar.
    pub(crate) fn set(&self, permille: u64, amounts: String) {
        self.bar.set_position(permille.min(LENGTH));
        self.bar.set_message(amounts);
    }

    /// Shows how many bytes of a transfer are done.
    pub(crate) fn set_bytes(&self, done: u64, total: Option<u64>) {
        let permille = total.and_then(|total| done.saturating_mul(LENGTH).checked_div(total));
        let of_total = total.map(|total| format!(" of {}", format_size(total)));
        self.set(permille.unwrap_or_default(), format_size(done) + &of_total.unwrap_or_default());
    }

    /// Prints a line above the bar.
    pub(crate) fn note(&self, text: &str) {
        self.bar.suspend(|| self.out.note(text));
    }

    /// Like [`Self::note`], on standard output.
    pub(crate) fn line(&self, text: &str) {
        self.bar.suspend(|| self.out.line(text));
    }

    pub(crate) fn clear(&self) {
        self.bar.disable_steady_tick();
        self.bar.finish_and_clear();
    }
}

impl Drop for Bar<'_> {
    fn drop(&mut self) {
        if !self.bar.is_finished() {
            self.clear();
        }
    }
}

/// The command's standard error.
struct Terminal(Output);

impl Terminal {
    fn move_cursor(&self, count: usize, direction: char) -> io::Result<()> {
        if count == 0 { Ok(()) } else { self.write_str(&format!("\x1b[{count}{direction}")) }
    }
}

impl fmt::Debug for Terminal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Terminal")
    }
}

impl TermLike for Terminal {
    fn width(&self) -> u16 {
        self.0.width().and_then(|width| u16::try_from(width).ok()).unwrap_or(80)
    }

    fn move_cursor_up(&self, count: usize) -> io::Result<()> {
        self.move_cursor(count, 'A')
    }

    fn move_cursor_down(&self, count: usize) -> io::Result<()> {
        self.move_cursor(count, 'B')
    }

    fn move_cursor_right(&self, count: usize) -> io::Result<()> {
        self.move_cursor(count, 'C')
    }

    fn move_cursor_left(&self, count: usize) -> io::Result<()> {
        self.move_cursor(count, 'D')
    }

    fn write_line(&self, text: &str) -> io::Result<()> {
        self.write_str(&format!("{text}\n"))
    }

    fn write_str(&self, text: &str) -> io::Result<()> {
        self.0.raw_message(text.as_bytes());
        Ok(())
    }

    fn clear_line(&self) -> io::Result<()> {
        self.write_str("\r\x1b[2K")
    }

    fn flush(&self) -> io::Result<()> {
        Ok(())
    }
}
