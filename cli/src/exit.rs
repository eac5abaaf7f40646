//! Exit statuses. Every status that a command can return is listed here and in the help of that command.
//!
//! Invariant: 0 means that the request was carried out, or that everything checked is healthy.

use std::process::ExitCode;

use anstyle::{AnsiColor, Style};

use crate::admin_client::CallError;

/// The style of the program name in front of an error.
pub const ERROR_STYLE: Style = AnsiColor::Red.on_default().bold();

/// The request was not carried out, and nothing changed.
pub(crate) const NOT_DONE: u8 = 1;
/// The command found something that needs attention; see its help.
pub(crate) const NEEDS_ATTENTION: u8 = 3;
/// Some group has no leader: the mail of its accounts has to wait.
pub(crate) const NO_LEADER: u8 = 4;
/// Some service is down on all nodes.
pub(crate) const SERVICE_DOWN: u8 = 4;
/// The outcome of a change is unknown, because the node did not answer.
pub(crate) const UNCERTAIN: u8 = 5;

/// The exit status for an error.
pub fn from_error(error: &anyhow::Error) -> ExitCode {
    if is_uncertain(error) {
        UNCERTAIN.into()
    } else {
        NOT_DONE.into()
    }
}

/// Whether an error leaves the outcome of a change unknown.
pub(crate) fn is_uncertain(error: &anyhow::Error) -> bool {
    let mut causes = error.chain().filter_map(|cause| cause.downcast_ref::<CallError>());
    causes.any(CallError::is_uncertain)
}
