//! Fuzzes the values on the tool's command line, such as times, sizes and ranges. The first two bytes select an argument of any
//! command, and only its parser runs. Checks for no panic.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::sync::LazyLock;

use clap::builder::ValueParser;
use clap::{Arg, Command, CommandFactory};
use cli::command::Cli;

/// Building all commands for each input would be too slow.
static PARSERS: LazyLock<Vec<ValueParser>> = LazyLock::new(|| parsers(&Cli::command()));

pub(crate) fn run(input: &[u8]) {
    let [low, high, value @ ..] = input else { return };
    let parser = &PARSERS[usize::from(u16::from_le_bytes([*low, *high])) % PARSERS.len()];
    let command = Command::new("holdfast").arg(Arg::new("value").value_parser(parser.clone()));
    let line = [OsStr::new("holdfast"), OsStr::new("--"), OsStr::from_bytes(value)];
    if let Err(error) = command.try_get_matches_from(line) {
        assert!(!error.to_string().is_empty());
    }
}

/// Returns the parser of each argument that takes a value, in this command and those below it.
fn parsers(command: &Command) -> Vec<ValueParser> {
    let with_values = command
        .get_arguments()
        .filter(|argument| argument.get_action().takes_values());
    let own = with_values.map(|argument| argument.get_value_parser().clone());
    own.chain(command.get_subcommands().flat_map(parsers)).collect()
}
