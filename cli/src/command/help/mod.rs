//! The parts of the help that no single command declares: the headings of `holdfast --help`, and the fields of `--json`.

mod headings;
pub mod json_fields;

use clap::{Command, CommandFactory};

use super::Cli;

/// The command line of the tool, with its complete help.
pub(super) fn command() -> Command {
    headings::group_commands(json_fields::add_to_help(Cli::command(), ""))
}
