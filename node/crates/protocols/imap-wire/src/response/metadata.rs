//! METADATA (RFC 5464 4.4). A mailbox of `None` means server entries.

use bytes::{BufMut as _, BytesMut};
use mail_model::EntryName;

use super::put;
use super::string::{put_name, write_astring, write_nstring};
use crate::path::MailboxPath;
use crate::syntax::Encoding;

/// Appends entries with their values; nothing if there is no entry.
pub fn write_metadata(
    out: &mut BytesMut,
    mailbox: Option<&MailboxPath>,
    entries: &[(&EntryName, Option<Vec<u8>>)],
    encoding: Encoding,
) {
    if entries.is_empty() {
        return;
    }
    put_head(out, mailbox, encoding);
    for (index, (name, value)) in entries.iter().enumerate() {
        out.put_slice(if index == 0 { b" (" } else { b" " });
        write_astring(out, name.as_str().as_bytes());
        out.put_u8(b' ');
        match value {
            Some(value) if value.contains(&0) => {
                put(out, format_args!("~{{{}}}\r\n", value.len()));
                out.put_slice(value);
            }
            _ => write_nstring(out, value.as_deref()),
        }
    }
    out.put_slice(b")\r\n");
}

/// Appends the names of entries that have changed, at least one.
pub fn write_changed_entries(
    out: &mut BytesMut,
    mailbox: Option<&MailboxPath>,
    names: &[EntryName],
    encoding: Encoding,
) {
    put_head(out, mailbox, encoding);
    for name in names {
        out.put_u8(b' ');
        write_astring(out, name.as_str().as_bytes());
    }
    out.put_slice(b"\r\n");
}

fn put_head(out: &mut BytesMut, mailbox: Option<&MailboxPath>, encoding: Encoding) {
    out.put_slice(b"* METADATA ");
    put_name(out, mailbox.map_or("", MailboxPath::as_str), encoding);
}
