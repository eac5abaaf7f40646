//! Recognises files that hold mail in a format that is not read here, and says how to bring that mail over.

use std::path::Path;

use crate::message_file::begins_with_field;
use crate::text::{decimal, header_field, hex, split_once};

const BY_IMAP: &str = "and run holdfast import ADDRESS imaps://USER@HOST, or for all accounts holdfast import '*' imaps://HOST \
                       --master USER";

/// A format that is recognised, but not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Unsupported {
    MailCrypt,
    Sdbox,
    Mdbox,
    Cyrus,
    Mh,
    /// A Maildir of which only `new` is left.
    PartialMaildir,
    Emlx,
    Outlook,
}

impl Unsupported {
    /// Recognises a file by its first bytes.
    pub(crate) fn of_content(path: &Path, head: &[u8]) -> Option<Self> {
        let name = path.file_name().unwrap_or_default().as_encoded_bytes();
        match head {
            [b'C', b'R', b'Y', b'P', b'T', b'E', b'D', 3, 7, ..] => Some(Self::MailCrypt),
            [b'!', b'B', b'D', b'N', ..] => Some(Self::Outlook),
            _ if !is_dbox(head) => None,
            _ if name.starts_with(b"m.") => Some(Self::Mdbox),
            _ => Some(Self::Sdbox),
        }
    }

    /// Recognises a file that is in no Maildir, by its name too.
    pub(crate) fn of_file(path: &Path, head: &[u8]) -> Option<Self> {
        let name = path.file_name().unwrap_or_default().as_encoded_bytes();
        let is_numbered_message = |number: &[u8]| decimal::<u32>(number).is_some() && is_message(head);
        let is_in_new = path.parent().is_some_and(|directory| directory.ends_with("new"));
        Self::of_content(path, head).or_else(|| match name.strip_suffix(b".") {
            Some(number) => is_numbered_message(number).then_some(Self::Cyrus),
            None if name.ends_with(b".emlx") => Some(Self::Emlx),
            None if is_in_new && is_message(head) => Some(Self::PartialMaildir),
            None => is_numbered_message(name).then_some(Self::Mh),
        })
    }

    /// Recognises a directory that is not searched, by what is in it.
    pub(crate) fn of_directory(path: &Path) -> Option<Self> {
        let signs = [
            ("storage/dovecot.map.index.log", Self::Mdbox),
            ("mailboxes/INBOX/dbox-Mails", Self::Sdbox),
            ("dbox-Mails", Self::Sdbox),
            ("cyrus.header", Self::Cyrus),
        ];
        let mut signs = signs.into_iter();
        signs.find_map(|(name, format)| path.join(name).exists().then_some(format))
    }

    /// What the format is, and what to do.
    pub(crate) fn advice(self) -> String {
        let dbox = |format| {
            format!(
                "mail in Dovecot's {format} format is read only by IMAP; start Dovecot with mail_location = {format}:DIRECTORY, {BY_IMAP}"
            )
        };
        match self {
            Self::MailCrypt => format!(
                "mail that Dovecot's mail_crypt has encrypted is read only by IMAP; start Dovecot with its keys, {BY_IMAP}"
            ),
            Self::Sdbox => dbox("sdbox"),
            Self::Mdbox => dbox("mdbox"),
            Self::Cyrus => format!("a Cyrus spool is read only by IMAP; start Cyrus, {BY_IMAP}"),
            Self::Mh => "MH folders are not read; convert each to mbox with packf, and import that".to_owned(),
            Self::PartialMaildir => {
                "this Maildir lacks its directory cur; create it beside new, and repeat the command".to_owned()
            }
            Self::Emlx => {
                "Apple Mail's own files are not read; use Export Mailbox there, and import the result".to_owned()
            }
            Self::Outlook => {
                "Outlook's data files are not read; convert them with readpst, and import the result".to_owned()
            }
        }
    }
}

/// Outside a Maildir, any text may begin with a word and a colon.
pub(crate) fn is_message(head: &[u8]) -> bool {
    let mut fields = head.split(|byte| *byte == b'\n').filter_map(header_field);
    let is_of_mail = |name: &[u8]| {
        ["From", "Received", "Return-Path"]
            .iter()
            .any(|known| name.eq_ignore_ascii_case(known.as_bytes()))
    };
    begins_with_field(head) && fields.any(|(name, _)| is_of_mail(name))
}

/// A dbox file begins with its version, the size of its messages' headers and its time, as in `2 M1e C6b360032`.
fn is_dbox(head: &[u8]) -> bool {
    let line = split_once(head, b'\n').map_or(head, |(line, _)| line);
    let mut words = line.split(|byte| *byte == b' ');
    matches!(
        (words.next(), words.next(), words.next()),
        (Some(b"1" | b"2"), Some([b'M', size @ ..]), Some([b'C', time @ ..])) if hex(size).and(hex(time)).is_some()
    )
}
