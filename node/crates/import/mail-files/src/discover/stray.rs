//! Looks for mail in the files that belong to no folder, so that none of them is passed over because of its name or its place.

use std::path::{Path, PathBuf};
use std::{fs, io};

use memchr::memmem;

use super::file::has_extension;
use super::helpers::{is_helper, is_helper_directory};
use crate::compression::Compression;
use crate::limits::STRAY_PROBE_BYTES;
use crate::source::Source;
use crate::text::{header_field, split_once};
use crate::tree::Tree;
use crate::unsupported::{Unsupported, is_message};
use crate::{mbox, mbx};

/// Says how to import the file, if it seems to contain mail.
pub(super) fn advice(source: &Source) -> io::Result<Option<String>> {
    let path = &source.path;
    let head = source.read(0, STRAY_PROBE_BYTES)?;
    if let Some(compression) = Compression::of(&head) {
        let content = compression.head(source, STRAY_PROBE_BYTES);
        let has_mail = names_mail_files(&head) || advice_on_content(path, &content).is_some();
        return Ok(has_mail.then(|| compression.refusal().to_string()));
    }
    Ok(advice_on_content(path, &head))
}

fn advice_on_content(path: &Path, head: &[u8]) -> Option<String> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    // The program vacation keeps the template of its reply in this file.
    if name == ".vacation.msg" {
        return None;
    }
    if let Some(format) = Unsupported::of_content(path, head) {
        return Some(format.advice());
    }
    let advice = if mbox::is_mbox(head) || mbx::is_mbx(head) {
        "this mailbox file is outside the mail directory; move it there, or import it by itself"
    } else if is_message(head) {
        "this message is in no folder; give it a name such as NAME.eml in the mail directory, and repeat the command"
    } else if is_other_format(path, head) || !is_helper(&name) && contains_header(head) {
        "the file seems to contain mail, but is damaged or in a format that is not read, such as MMDF, Tenex or tar; \
         unpack it or convert it to mbox"
    } else {
        return None;
    };
    Some(advice.to_owned())
}

/// MMDF, Tenex and MTX have one line before each message. The binary formats are those of Outlook Express and Outlook.
fn is_other_format(path: &Path, head: &[u8]) -> bool {
    split_once(head, b'\n').is_some_and(|(_, rest)| is_message(rest))
        || head.starts_with(b"\xcf\xad\x12\xfe")
        || head.starts_with(b"\xd0\xcf\x11\xe0") && has_extension(path, "msg")
}

/// Whether the header of a message is anywhere in the text. Indexes have such headers too.
fn contains_header(text: &[u8]) -> bool {
    let has_field = |wanted: &str| {
        let mut fields = text.split(|byte| *byte == b'\n').filter_map(header_field);
        fields.any(|(name, _)| name.eq_ignore_ascii_case(wanted.as_bytes()))
    };
    has_field("Subject") && (has_field("Message-ID") || has_field("Received")) || mbox::contains_message(text)
}

/// A zip archive is not unpacked, but it has the names of its files in plain text.
fn names_mail_files(head: &[u8]) -> bool {
    // A name follows the 30 bytes of its header, which has the length of the name at offset 26.
    let name_at = |start: usize| {
        let (header, rest) = head[start..].split_at_checked(30)?;
        rest.get(..usize::from(u16::from_le_bytes([header[26], header[27]])))
    };
    let is_of_mail = |name: &[u8]| {
        let name = String::from_utf8_lossy(name).to_lowercase();
        [".eml", ".pst", "mbox", "inbox"].iter().any(|end| name.ends_with(end)) || name.contains("/cur/")
    };
    memmem::find_iter(head, b"PK\x03\x04")
        .filter_map(name_at)
        .any(is_of_mail)
}

/// The result of searching a directory.
pub(super) enum Search {
    NoMail,
    /// No mail was found, but something could not be read.
    Incomplete,
    /// The first file that seems to contain mail.
    Mail(PathBuf),
}

/// Searches everything below `directory`. Follows no link, because a target in the tree is searched under its own name.
pub(super) fn search(tree: &Tree, directory: &Path) -> Search {
    let mut pending = vec![directory.to_owned()];
    let mut result = Search::NoMail;
    while let Some(path) = pending.pop() {
        match visit(tree, &path, &mut pending) {
            Ok(true) => return Search::Mail(path),
            Ok(false) => {}
            Err(_) => result = Search::Incomplete,
        }
    }
    result
}

/// Returns whether `path` is a file with mail. Adds the entries of a directory to `pending`.
fn visit(tree: &Tree, path: &Path, pending: &mut Vec<PathBuf>) -> io::Result<bool> {
    let metadata = fs::symlink_metadata(path)?;
    if metadata.is_symlink() {
        tree.resolve(path)?;
    } else if metadata.is_dir() && !is_helper_directory(&path.file_name().unwrap_or_default().to_string_lossy()) {
        pending.extend(tree.list(path)?.iter().map(|name| path.join(name)));
    }
    Ok(metadata.is_file() && advice(&tree.open(path)?)?.is_some())
}
