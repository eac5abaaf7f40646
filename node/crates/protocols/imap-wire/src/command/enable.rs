//! ENABLE (RFC 5161). Capabilities that are unknown or need no enabling are ignored.

use crate::refusal::Parse;
use crate::syntax::Cursor;

/// The extensions that ENABLE names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Enable {
    /// IMAP4rev2 (RFC 9051, appendix A).
    pub rev2: bool,
    /// UTF8=ACCEPT (RFC 6855).
    pub utf8: bool,
    /// CONDSTORE (RFC 7162 3.1).
    pub condstore: bool,
    /// QRESYNC (RFC 7162 3.2), which includes CONDSTORE.
    pub qresync: bool,
}

pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<Enable> {
    let mut enable = Enable::default();
    loop {
        let name = cursor.atom("a capability")?;
        enable.rev2 |= name.eq_ignore_ascii_case("IMAP4rev2");
        enable.utf8 |= name.eq_ignore_ascii_case("UTF8=ACCEPT");
        enable.condstore |= name.eq_ignore_ascii_case("CONDSTORE");
        enable.qresync |= name.eq_ignore_ascii_case("QRESYNC");
        if !cursor.has_more() {
            return Ok(enable);
        }
    }
}
