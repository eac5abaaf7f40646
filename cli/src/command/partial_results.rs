//! The outcome of a command that calls several nodes or groups, some of which may fail.

use std::process::ExitCode;

use super::note;
use crate::admin_client::CallError;
use crate::exit::{NEEDS_ATTENTION, UNCERTAIN};

/// Returns the successful replies, and an exit status if any call failed. Prints each failure.
///
/// # Errors
/// When all calls failed.
pub(super) fn replies<T>(answers: Vec<Result<T, CallError>>) -> Result<(Vec<T>, Option<ExitCode>), CallError> {
    let (mut replies, mut errors) = (Vec::new(), Vec::new());
    for answer in answers {
        match answer {
            Ok(reply) => replies.push(reply),
            Err(error) => errors.push(error),
        }
    }
    errors.sort_by_key(CallError::is_uncertain);
    let Some(worst_error) = errors.pop() else {
        return Ok((replies, None));
    };
    for error in &errors {
        note(&error.to_string());
    }
    if replies.is_empty() {
        return Err(worst_error);
    }
    note(&worst_error.to_string());
    let status = if worst_error.is_uncertain() {
        UNCERTAIN
    } else {
        NEEDS_ATTENTION
    };
    Ok((replies, Some(status.into())))
}
