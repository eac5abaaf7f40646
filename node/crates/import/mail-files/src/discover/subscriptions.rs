//! Reads the lists of subscribed folders of UW, Dovecot and Courier.

use std::io;
use std::path::Path;

use crate::maildir::is_maildir;
use crate::names::{INBOX, decode_levels};
use crate::scanner::for_each_line;
use crate::tree::Tree;

pub(super) const UW: &str = ".mailboxlist";
pub(crate) const DOVECOT_MBOX: &str = ".subscriptions";
pub(crate) const DOVECOT_MAILDIR: &str = "subscriptions";
const COURIER: &str = "courierimapsubscribed";
/// The first line of Dovecot's second version, which has tabs between the levels.
pub(crate) const VERSION_2: &str = "V\t2";

/// The lines of the file `name` in `directory`, if there is one and it is no folder.
pub(super) fn lines(tree: &Tree, directory: &Path, name: &str) -> io::Result<Option<Vec<Vec<u8>>>> {
    let path = directory.join(name);
    if !path.is_file() {
        return Ok(None);
    }
    let source = tree.open(&path)?;
    if matches!(&source.read(0, 5)?[..], b"From " | b"*mbx*") {
        return Ok(None);
    }
    let mut lines = Vec::new();
    for_each_line(source, |line| lines.push(line.text.to_vec()))?;
    Ok(Some(lines))
}

/// Reads the list in `directory`. A directory that Dovecot has taken over from another server has both lists, and Dovecot's is
/// newer.
pub(super) fn read(tree: &Tree, directory: &Path) -> io::Result<Option<Vec<Vec<String>>>> {
    for file in [DOVECOT_MAILDIR, DOVECOT_MBOX, COURIER, UW] {
        let Some(lines) = lines(tree, directory, file)? else {
            continue;
        };
        let is_version_2 = lines.first().is_some_and(|first| first == VERSION_2.as_bytes());
        let name = |line: &Vec<u8>| match file {
            _ if is_version_2 => decode_levels(line, b'\t'),
            COURIER => without_inbox_prefix(decode_levels(line, b'.')),
            DOVECOT_MAILDIR if is_maildir(directory) && !line.contains(&b'/') => decode_levels(line, b'.'),
            _ => decode_levels(line.strip_prefix(b"~/").unwrap_or(line), b'/'),
        };
        return Ok(Some(lines.iter().skip(is_version_2.into()).map(name).collect()));
    }
    Ok(None)
}

/// Courier lists all folders below the INBOX, and stores them without that prefix.
fn without_inbox_prefix(mut name: Vec<String>) -> Vec<String> {
    if name.len() > 1 && name[0] == INBOX {
        name.remove(0);
    }
    name
}
