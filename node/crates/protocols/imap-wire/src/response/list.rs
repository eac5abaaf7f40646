//! LIST and LSUB (RFC 3501 7.2.2, 7.2.3; CHILDREN, RFC 3348; SPECIAL-USE, RFC 6154).

use bytes::{BufMut as _, BytesMut};
use mail_model::{SEPARATOR, SpecialUse};

use super::put;
use super::string::{put_name, write_mailbox};
use crate::path::MailboxPath;
use crate::syntax::Encoding;

/// An attribute of a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListAttribute {
    /// The mailbox cannot have children.
    NoInferiors,
    /// The name is only a level of the hierarchy, not a mailbox.
    NoSelect,
    /// The mailbox may have new messages.
    Marked,
    /// The mailbox has no new messages.
    Unmarked,
    /// The name has child mailboxes.
    HasChildren,
    /// The name has no child mailboxes.
    HasNoChildren,
    /// The mailbox's special use.
    SpecialUse(SpecialUse),
    /// The name is subscribed (RFC 5258).
    Subscribed,
    /// No mailbox has this name (RFC 5258).
    NonExistent,
    /// The client may list the mailbox, but gets no notifications of its messages (RFC 5465).
    NoAccess,
}

impl ListAttribute {
    const fn name(self) -> &'static str {
        match self {
            Self::NoInferiors => "\\Noinferiors",
            Self::NoSelect => "\\Noselect",
            Self::Marked => "\\Marked",
            Self::Unmarked => "\\Unmarked",
            Self::HasChildren => "\\HasChildren",
            Self::HasNoChildren => "\\HasNoChildren",
            Self::Subscribed => "\\Subscribed",
            Self::NonExistent => "\\NonExistent",
            Self::NoAccess => "\\NoAccess",
            Self::SpecialUse(special) => special.attribute(),
        }
    }
}

/// Appends a LIST.
pub fn write_list(out: &mut BytesMut, attributes: &[ListAttribute], name: &MailboxPath, encoding: Encoding) {
    write_list_with_old_name(out, attributes, name, None, encoding);
}

/// Appends the LIST of a name that has subscribed names below it (RFC 5258 3.5).
pub fn write_list_with_childinfo(
    out: &mut BytesMut,
    attributes: &[ListAttribute],
    name: &MailboxPath,
    encoding: Encoding,
) {
    put_head(out, "LIST", attributes);
    write_mailbox(out, name, encoding);
    out.put_slice(b" (\"CHILDINFO\" (\"SUBSCRIBED\"))\r\n");
}

/// Appends a LIST, with OLDNAME if the client knows the mailbox by another name (RFC 9051 6.3.9.7, RFC 5465 5.4).
pub fn write_list_with_old_name(
    out: &mut BytesMut,
    attributes: &[ListAttribute],
    name: &MailboxPath,
    old_name: Option<&str>,
    encoding: Encoding,
) {
    put_head(out, "LIST", attributes);
    write_mailbox(out, name, encoding);
    if let Some(old_name) = old_name {
        out.put_slice(b" (\"OLDNAME\" (");
        put_name(out, old_name, encoding);
        out.put_slice(b"))");
    }
    out.put_slice(b"\r\n");
}

/// Appends an LSUB.
pub fn write_lsub(out: &mut BytesMut, attributes: &[ListAttribute], name: &MailboxPath, encoding: Encoding) {
    put_head(out, "LSUB", attributes);
    write_mailbox(out, name, encoding);
    out.put_slice(b"\r\n");
}

/// Appends the response to a LIST or LSUB (`verb`) with an empty pattern: the separator and an empty root.
pub fn write_separator(out: &mut BytesMut, verb: &str) {
    put_head(out, verb, &[ListAttribute::NoSelect]);
    out.put_slice(b"\"\"\r\n");
}

fn put_head(out: &mut BytesMut, verb: &str, attributes: &[ListAttribute]) {
    put(out, format_args!("* {verb} ("));
    for (index, attribute) in attributes.iter().enumerate() {
        if index > 0 {
            out.put_u8(b' ');
        }
        out.put_slice(attribute.name().as_bytes());
    }
    put(out, format_args!(") \"{SEPARATOR}\" "));
}

#[cfg(test)]
mod tests {
    use super::super::output_of;
    use super::*;

    #[test]
    fn names_are_listed_with_their_attributes() {
        let name = MailboxPath::new("Sent").unwrap();
        let attributes = [
            ListAttribute::HasNoChildren,
            ListAttribute::SpecialUse(SpecialUse::Sent),
        ];
        assert_eq!(
            output_of(|out| write_list(out, &attributes, &name, Encoding::Ascii)),
            "* LIST (\\HasNoChildren \\Sent) \"/\" Sent\r\n"
        );
        assert_eq!(
            output_of(|out| write_lsub(out, &[ListAttribute::NoSelect], &name, Encoding::Ascii)),
            "* LSUB (\\Noselect) \"/\" Sent\r\n"
        );
        assert_eq!(
            output_of(|out| write_list(out, &[], &MailboxPath::new("INBOX").unwrap(), Encoding::Ascii)),
            "* LIST () \"/\" INBOX\r\n"
        );
        assert_eq!(
            output_of(|out| write_separator(out, "LIST")),
            "* LIST (\\Noselect) \"/\" \"\"\r\n"
        );
    }
}
