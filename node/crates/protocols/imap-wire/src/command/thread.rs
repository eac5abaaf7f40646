//! THREAD (RFC 5256 3).

use mail_model::Threading;

use super::Numbering;
use super::search::{Search, read_criteria};
use crate::refusal::Parse;
use crate::syntax::Cursor;

/// The arguments of THREAD.
#[derive(Clone, Debug, PartialEq)]
pub struct Thread {
    /// The threading algorithm.
    pub algorithm: Threading,
    /// The search criteria. THREAD has no RETURN options.
    pub search: Search,
}

pub(super) fn read(cursor: &mut Cursor<'_>, numbering: Numbering) -> Parse<Thread> {
    let algorithm = cursor.one_of(&[
        ("ORDEREDSUBJECT", Threading::OrderedSubject),
        ("REFERENCES", Threading::References),
        ("REFS", Threading::Refs),
    ])?;
    cursor.space()?;
    let search = read_criteria(cursor, numbering, None)?;
    Ok(Thread { algorithm, search })
}
