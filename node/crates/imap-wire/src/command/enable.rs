//! ENABLE (RFC 5161). Names that are unknown, or need no enabling, are passed over.

use crate::refusal::Parse;
use crate::syntax::Cursor;

/// The extensions that ENABLE names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Enable {
    /// UTF8=ACCEPT (RFC 6855).
    pub utf8: bool,
}

pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<Enable> {
    let mut enable = Enable::default();
    loop {
        enable.utf8 |= cursor.atom("a capability")?.eq_ignore_ascii_case("UTF8=ACCEPT");
        if !cursor.has_more() {
            return Ok(enable);
        }
    }
}
