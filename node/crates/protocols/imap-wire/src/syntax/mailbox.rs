//! Mailbox names as arguments (RFC 3501 5.1, DESIGN M6).

use mail_model::{InvalidName, SEPARATOR};

use super::cursor::Cursor;
use super::mutf7::decode_mutf7;
use crate::path::MailboxPath;
use crate::refusal::{Parse, Refusal};
use crate::response::Code;

/// The text encoding that a client uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    /// Mailbox names are in modified UTF-7.
    Ascii,
    /// After `ENABLE UTF8=ACCEPT` or `ENABLE IMAP4rev2`, names and header fields are in UTF-8 (RFC 6855 3).
    Utf8,
}

impl Encoding {
    /// Decodes a name or pattern. The error is the reply text.
    pub(crate) fn decode(self, wire: &[u8]) -> Result<String, String> {
        match self {
            Self::Ascii => decode_mutf7(wire).map_err(|error| error.to_string()),
            Self::Utf8 => String::from_utf8(wire.to_vec()).map_err(|_| "the name is not UTF-8".to_owned()),
        }
    }
}

/// How the command uses the name. Selects the response code for an invalid name (RFC 5530).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NameUsage {
    /// A mailbox that should exist: `NO [NONEXISTENT]`.
    Existing,
    /// A mailbox to create, or a destination for messages: `NO [CANNOT]`, not TRYCREATE, since CREATE would fail too.
    New,
}

/// A mailbox name together with the client's spelling of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GivenName {
    /// The normalized name.
    pub name: MailboxPath,
    /// The client's text, if it differs from the normalized name; used for OLDNAME (RFC 9051 6.3.9.7). The text has no control
    /// characters.
    pub spelling: Option<Box<str>>,
}

/// `mailbox`
pub(crate) fn read_mailbox(cursor: &mut Cursor<'_>, usage: NameUsage) -> Parse<MailboxPath> {
    read_given_name(cursor, usage).map(|given| given.name)
}

/// `mailbox`, keeping the client's spelling.
pub(crate) fn read_given_name(cursor: &mut Cursor<'_>, usage: NameUsage) -> Parse<GivenName> {
    let wire = cursor.astring("a mailbox name")?;
    let code = match usage {
        NameUsage::Existing => Code::NonExistent,
        NameUsage::New => Code::Cannot,
    };
    let text = cursor
        .encoding
        .decode(&wire)
        .map_err(|error| Refusal::no(code.clone(), error))?;
    let name = cursor.shared_root.parse(&text);
    let name = name.map_err(|error: InvalidName| Refusal::no(code, error.to_string()))?;
    let is_normal = text.strip_suffix(SEPARATOR).unwrap_or(&text) == name.as_str();
    let spelling = (!is_normal).then(|| text.into());
    Ok(GivenName { name, spelling })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::refusal::RefusalKind;

    #[test]
    fn name_is_decoded() {
        let name = read_mailbox(&mut Cursor::new(b"inbox/Entw&APw-rfe"), NameUsage::New).unwrap();
        assert_eq!(name.as_str(), "INBOX/Entw\u{fc}rfe");
    }

    #[test]
    fn invalid_name_gets_a_no_response() {
        for (wire, naming, code) in [
            ("\"\"", NameUsage::New, Code::Cannot),
            ("\"\"", NameUsage::Existing, Code::NonExistent),
            ("&AGE-", NameUsage::New, Code::Cannot),
            ("#shared/x", NameUsage::New, Code::Cannot),
        ] {
            let refusal = read_mailbox(&mut Cursor::new(wire.as_bytes()), naming).unwrap_err();
            assert_eq!((refusal.kind, refusal.code), (RefusalKind::No, Some(code)), "{wire}");
        }
    }
}
