//! Questions on the terminal.

use std::io::{self, IsTerminal, stderr, stdin};

use anyhow::ensure;
use cluster_config::text;

use crate::output;

/// Whether somebody can see a question and answer it.
pub(crate) fn is_interactive() -> bool {
    stdin().is_terminal() && stderr().is_terminal()
}

/// Asks a question, and returns the answer without surrounding whitespace.
pub(crate) fn ask(question: &str) -> io::Result<String> {
    anstream::eprint!("{} ", output::escaped(question));
    Ok(text::read_line(stdin().lock())?.trim().to_owned())
}

/// Asks a yes-or-no question. Without a terminal, returns true without asking.
pub(crate) fn is_confirmed(question: &str) -> io::Result<bool> {
    if !is_interactive() {
        return Ok(true);
    }
    let answer = ask(&format!("{question} [y/N]"))?.to_lowercase();
    Ok(matches!(answer.as_str(), "y" | "yes"))
}

/// Like [`is_confirmed`], but "no" is an error.
pub(crate) fn confirm(question: &str) -> anyhow::Result<()> {
    ensure!(is_confirmed(question)?, "nothing was changed");
    Ok(())
}
