//! ACL, LISTRIGHTS and MYRIGHTS (RFC 4314 3.6 to 3.8).

use bytes::{BufMut as _, BytesMut};
use mail_model::Rights;

use super::put;
use super::string::{write_astring, write_mailbox};
use crate::path::MailboxPath;
use crate::syntax::{Encoding, rights_letters};

/// Appends ACL, with each identifier and its rights.
pub fn write_acl(out: &mut BytesMut, mailbox: &MailboxPath, entries: &[(String, Rights)], encoding: Encoding) {
    out.put_slice(b"* ACL ");
    write_mailbox(out, mailbox, encoding);
    for (identifier, rights) in entries {
        put_argument(out, identifier);
        put_argument(out, &rights_letters(*rights));
    }
    out.put_slice(b"\r\n");
}

/// Appends LISTRIGHTS. The identifier always has the rights `fixed`, and can be granted each of `optional` by itself.
pub fn write_list_rights(
    out: &mut BytesMut,
    mailbox: &MailboxPath,
    identifier: &str,
    fixed: Rights,
    optional: Rights,
    encoding: Encoding,
) {
    out.put_slice(b"* LISTRIGHTS ");
    write_mailbox(out, mailbox, encoding);
    put_argument(out, identifier);
    put_argument(out, &rights_letters(fixed));
    for letter in rights_letters(optional).chars() {
        put(out, format_args!(" {letter}"));
    }
    out.put_slice(b"\r\n");
}

/// Appends MYRIGHTS.
pub fn write_my_rights(out: &mut BytesMut, mailbox: &MailboxPath, rights: Rights, encoding: Encoding) {
    out.put_slice(b"* MYRIGHTS ");
    write_mailbox(out, mailbox, encoding);
    put_argument(out, &rights_letters(rights));
    out.put_slice(b"\r\n");
}

fn put_argument(out: &mut BytesMut, text: &str) {
    out.put_u8(b' ');
    write_astring(out, text.as_bytes());
}

#[cfg(test)]
mod tests {
    use super::super::output_of;
    use super::*;

    #[test]
    fn replies_include_the_obsolete_rights() {
        let (inbox, ascii) = (MailboxPath::new("INBOX").unwrap(), Encoding::Ascii);
        let entries = [("a@b".to_owned(), Rights::ALL), ("$c d".to_owned(), Rights::EXPUNGE)];
        assert_eq!(
            output_of(|out| write_acl(out, &inbox, &entries, ascii)),
            "* ACL INBOX a@b lrswikxteapcd \"$c d\" ed\r\n"
        );
        assert_eq!(
            output_of(|out| write_list_rights(out, &inbox, "a@b", Rights::NONE, Rights::PRESET_READ, ascii)),
            "* LISTRIGHTS INBOX a@b \"\" l r\r\n"
        );
    }
}
