//! Decides whether a directory is a home directory with a mail directory in it, or is the mail directory itself.

use std::path::{Path, PathBuf};

use super::subscriptions::{self, DOVECOT_MBOX, UW};
use crate::maildir::is_maildir;
use crate::mix;
use crate::names::{INBOX, decode_levels};
use crate::tree::Tree;

const MAILDIR_NAMES: [&str; 2] = ["Maildir", ".maildir"];
const MBOX_DIRECTORY_NAMES: [&str; 2] = ["mail", "Mail"];

/// The top directory of an import.
pub(super) struct Home {
    pub(super) path: PathBuf,
    /// Empty if `path` is the mail directory itself.
    pub(super) mail_directories: Vec<PathBuf>,
    /// Whether Dovecot has served mbox files here.
    pub(super) is_dovecot: bool,
    /// Whether Dovecot or UW has.
    pub(super) is_served: bool,
    /// The lines of UW's subscriptions.
    uw_names: Vec<Vec<u8>>,
}

impl Home {
    pub(super) fn inspect(tree: &Tree, path: &Path) -> Self {
        let has_dovecot_files = |path: &Path| path.join(DOVECOT_MBOX).exists() || path.join(".imap").exists();
        let is_mix = |path: &Path| path.join(mix::META).exists();
        let is_mail_directory =
            is_maildir(path) || is_mix(path) || has_dovecot_files(path) || path.join("Inbox.msf").exists();
        let maildirs = MAILDIR_NAMES.iter().map(|name| path.join(name));
        let others = MBOX_DIRECTORY_NAMES.iter().map(|name| path.join(name));
        let mail_directories: Vec<_> = maildirs
            .filter(|path| is_maildir(path))
            .chain(others.filter(|path| path.is_dir() && !is_mix(path)))
            .filter(|_| !is_mail_directory)
            .collect();
        let is_dovecot = has_dovecot_files(path) || mail_directories.iter().any(|path| has_dovecot_files(path));
        // An unreadable list is reported when the subscriptions are read.
        let uw_names = subscriptions::lines(tree, path, UW).ok().flatten();
        Self {
            path: path.to_owned(),
            mail_directories,
            is_dovecot,
            is_served: is_dovecot || uw_names.is_some(),
            uw_names: uw_names.unwrap_or_default(),
        }
    }

    /// The folder name of the top directory. Empty, unless it is a single folder of a Maildir++, which is not the INBOX.
    pub(super) fn own_name(&self) -> Vec<String> {
        match self.path.file_name().unwrap_or_default().as_encoded_bytes() {
            [b'.', dotted @ ..] if self.path.parent().is_some_and(is_maildir) => decode_levels(dotted, b'.'),
            _ => Vec::new(),
        }
    }

    /// Whether the name of a mail directory is part of the names of its folders. UW's subscriptions show that it served the whole
    /// home.
    pub(super) fn keeps_prefix(&self, directory: &Path) -> bool {
        let prefix = [directory.file_name().unwrap_or_default().as_encoded_bytes(), b"/"].concat();
        let has_prefix = |name: &Vec<u8>| name.strip_prefix(b"~/").unwrap_or(name).starts_with(&prefix);
        !self.is_dovecot && !is_maildir(directory) && self.uw_names.iter().any(has_prefix)
    }

    /// Whether `path` is one of the usual places for mail in a home directory.
    pub(super) fn may_hold_mail(&self, path: &Path) -> bool {
        let name = path.strip_prefix(&self.path).unwrap_or(path).as_os_str();
        let mut usual = MAILDIR_NAMES
            .iter()
            .chain(&MBOX_DIRECTORY_NAMES)
            .chain(&[INBOX, "mbox"]);
        usual.any(|usual| name.eq_ignore_ascii_case(usual))
    }
}
