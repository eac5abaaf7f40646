//! Strings in replies: quoted where possible, otherwise literals (RFC 3501 4.3).

use bytes::{BufMut as _, BytesMut};

use super::put;
use crate::limits::QUOTED_BYTES_MAX;
use crate::path::MailboxPath;
use crate::syntax::{Encoding, encode_mutf7, is_astring_char};

/// Appends `string`. NUL, which no string can carry, is dropped.
pub fn write_string(out: &mut BytesMut, octets: &[u8]) {
    let quotable = |byte: &u8| matches!(byte, 0x20..=0x7E);
    if octets.len() <= QUOTED_BYTES_MAX && octets.iter().all(quotable) {
        return put_quoted(out, octets);
    }
    let nuls = octets.iter().filter(|byte| **byte == 0).count();
    put(out, format_args!("{{{}}}\r\n", octets.len() - nuls));
    out.extend(octets.iter().filter(|byte| **byte != 0));
}

pub(super) fn put_quoted(out: &mut BytesMut, octets: &[u8]) {
    out.put_u8(b'"');
    for byte in octets {
        if matches!(byte, b'"' | b'\\') {
            out.put_u8(b'\\');
        }
        out.put_u8(*byte);
    }
    out.put_u8(b'"');
}

/// Appends `nstring`.
pub fn write_nstring(out: &mut BytesMut, octets: Option<&[u8]>) {
    match octets {
        Some(octets) => write_string(out, octets),
        None => out.put_slice(b"NIL"),
    }
}

/// Appends `astring`, as an atom where that is unambiguous.
pub fn write_astring(out: &mut BytesMut, octets: &[u8]) {
    let is_plain = !octets.is_empty() && octets.iter().all(|byte| is_astring_char(*byte));
    if is_plain && !octets.eq_ignore_ascii_case(b"NIL") {
        out.put_slice(octets);
    } else {
        write_string(out, octets);
    }
}

/// Appends `mailbox`.
pub fn write_mailbox(out: &mut BytesMut, name: &MailboxPath, encoding: Encoding) {
    put_name(out, name.as_str(), encoding);
}

/// Appends a mailbox name that need not be normalized.
pub(super) fn put_name(out: &mut BytesMut, name: &str, encoding: Encoding) {
    match encoding {
        Encoding::Ascii => write_astring(out, encode_mutf7(name).as_bytes()),
        Encoding::Utf8 if name.is_ascii() => write_astring(out, name.as_bytes()),
        // Some clients accept UTF-8 only in a quoted string, not in a literal. Quoting is safe, because a name has no control
        // characters.
        Encoding::Utf8 => put_quoted(out, name.as_bytes()),
    }
}

#[cfg(test)]
mod tests {
    use super::super::output_of;
    use super::*;
    use crate::syntax::{Cursor, NameUsage, read_mailbox};
    use proptest::prelude::*;

    #[test]
    fn strings_use_the_simplest_valid_encoding() {
        assert_eq!(output_of(|out| write_string(out, b"a \"b\" \\")), r#""a \"b\" \\""#);
        assert_eq!(output_of(|out| write_string(out, b"")), "\"\"");
        assert_eq!(
            output_of(|out| write_string(out, "\u{e9}\0\r\n".as_bytes())),
            "{4}\r\n\u{e9}\r\n"
        );
        assert_eq!(output_of(|out| write_nstring(out, None)), "NIL");
        assert_eq!(output_of(|out| write_astring(out, b"nil")), "\"nil\"");
        assert_eq!(output_of(|out| write_astring(out, b"a b")), "\"a b\"");
        assert_eq!(output_of(|out| write_astring(out, b"a]b")), "a]b");
    }

    #[test]
    fn a_mailbox_is_written_in_modified_utf7() {
        let name = MailboxPath::new("Entw\u{fc}rfe & mehr").unwrap();
        assert_eq!(
            output_of(|out| write_mailbox(out, &name, Encoding::Ascii)),
            "\"Entw&APw-rfe &- mehr\""
        );
    }

    proptest! {
        #[test]
        fn strings_read_back(octets in proptest::collection::vec(1..=255_u8, 0..1_200)) {
            for write in [write_string, write_astring] {
                let mut out = BytesMut::new();
                write(&mut out, &octets);
                let mut cursor = Cursor::new(&out);
                let read = cursor.astring("a string").unwrap();
                prop_assert_eq!(read.as_ref(), &octets[..]);
                prop_assert!(cursor.end().is_ok());
            }
        }

        #[test]
        fn mailbox_names_read_back(text in "\\PC{1,40}") {
            if let Ok(name) = MailboxPath::new(&text) {
                let mut out = BytesMut::new();
                write_mailbox(&mut out, &name, Encoding::Ascii);
                prop_assert_eq!(read_mailbox(&mut Cursor::new(&out), NameUsage::New), Ok(name));
            }
        }
    }
}
