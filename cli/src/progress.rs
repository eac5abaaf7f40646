//! A progress line on standard error for operations that take longer than a second. It is cleared on completion.
//!
//! Invariant: nothing is written unless standard error is a terminal, so that no log and no script ever sees the progress line.

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::limits::PROGRESS_REDRAW_INTERVAL;

/// A progress indicator. Hidden until [`Progress::reveal`] is called.
pub(crate) struct Progress {
    bar: ProgressBar,
    is_enabled: bool,
}

impl Progress {
    /// Creates a hidden indicator. The indicator is never shown unless `is_enabled`.
    pub(crate) fn new(is_enabled: bool) -> Self {
        let bar = ProgressBar::with_draw_target(None, ProgressDrawTarget::hidden());
        bar.set_style(spinner_style());
        bar.set_message("waiting for the nodes");
        Self { bar, is_enabled }
    }

    /// Makes the indicator visible.
    pub(crate) fn reveal(&self) {
        if self.is_enabled && self.bar.is_hidden() {
            // This target is hidden too if there is no terminal.
            self.bar.set_draw_target(ProgressDrawTarget::stderr());
            self.bar.enable_steady_tick(PROGRESS_REDRAW_INTERVAL);
        }
    }

    /// Sets the message for an operation of unknown length.
    pub(crate) fn set_message(&self, message: impl Into<String>) {
        self.bar.set_message(message.into());
    }

    /// Sets the message, and shows `completed` of `total` steps.
    pub(crate) fn set_count(&self, message: &str, completed: usize, total: usize) {
        if self.bar.length() != Some(total as u64) {
            self.bar
                .set_style(bar_style("{spinner} {msg} [{wide_bar}] {pos} of {len} {elapsed}"));
            self.bar.set_length(total as u64);
        }
        self.bar.set_message(message.to_owned());
        self.bar.set_position(completed as u64);
    }

    /// Sets the message, and shows which part is done, from 0 to 1, and the time that is left.
    pub(crate) fn set_fraction(&self, message: String, fraction: f64) {
        const STEPS: u32 = 1_000_000;
        if self.bar.length() != Some(STEPS.into()) {
            self.bar
                .set_style(bar_style("{spinner} {msg} [{wide_bar}] {percent}%, {eta} left"));
            self.bar.set_length(STEPS.into());
        }
        self.bar.set_message(message);
        self.bar.set_position((fraction * f64::from(STEPS)) as u64);
    }

    /// Hides the progress line while `write` runs.
    pub(crate) fn suspend<T>(&self, write: impl FnOnce() -> T) -> T {
        self.bar.suspend(write)
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.bar.finish_and_clear();
    }
}

fn spinner_style() -> ProgressStyle {
    ProgressStyle::with_template("{spinner} {wide_msg} {elapsed}").unwrap_or_else(|_| ProgressStyle::default_spinner())
}

fn bar_style(template: &str) -> ProgressStyle {
    let style = ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_bar());
    style.progress_chars("=> ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_templates_are_valid() {
        assert!(ProgressStyle::with_template("{spinner} {wide_msg} {elapsed}").is_ok());
        assert!(ProgressStyle::with_template("{spinner} {msg} [{wide_bar}] {pos} of {len} {elapsed}").is_ok());
    }

    #[test]
    fn steps_are_counted_and_their_number_may_change() {
        let progress = Progress::new(false);
        progress.set_count("checking", 1, 3);
        assert_eq!((progress.bar.position(), progress.bar.length()), (1, Some(3)));
        progress.set_count("checking", 2, 5);
        assert_eq!((progress.bar.position(), progress.bar.length()), (2, Some(5)));
        progress.reveal();
        assert!(progress.bar.is_hidden(), "nobody wanted it");
    }
}
