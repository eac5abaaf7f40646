//! Chooses the file or directory of an exported folder. No name can lead out of the export, or be taken for a file of the format.

use std::hash::{DefaultHasher, Hasher};
use std::path::{Path, PathBuf};
use std::{fs, io};

use mail_model::MailboxName;

use super::{ExportFormat, create_directory};
use crate::discover::helpers::is_helper;
use crate::limits::EXPORTED_NAME_BYTES_MAX;
use crate::names::{self, INBOX};

/// A folder name as the files have it.
pub(super) struct StoredName {
    pub(super) levels: Vec<String>,
    is_shortened: bool,
}

impl StoredName {
    pub(super) fn new(name: &MailboxName, format: ExportFormat) -> Self {
        let encode = |name: &str| -> Vec<String> {
            let levels = name.split('/');
            match format {
                ExportFormat::Maildir => levels.map(maildir_level).collect(),
                ExportFormat::Mbox => levels.map(mbox_level).collect(),
            }
        };
        // Maildir++ has the whole name in one file name.
        let parts = match format {
            ExportFormat::Maildir => vec![name.as_str()],
            ExportFormat::Mbox => name.leaves().collect(),
        };
        let fits = |part: &str| encode(part).join(".").len() <= EXPORTED_NAME_BYTES_MAX;
        let fitting = parts.iter().map(|part| shorten(part, fits));
        let fitting = fitting.collect::<Vec<_>>().join("/");
        Self {
            levels: encode(&fitting),
            is_shortened: fitting != name.as_str(),
        }
    }

    /// Says how the name differs from `original`.
    pub(super) fn note(&self, original: &MailboxName) -> Option<String> {
        let stored = self.levels.join("/");
        if self.is_shortened {
            return Some(format!(
                "{original}: the name is too long for a file, and is shortened to {stored}"
            ));
        }
        let note = || format!("{original}: the name is stored as {stored}; an import restores it");
        stored.contains('\\').then(note)
    }

    pub(super) fn maildir_path(&self, root: &Path) -> PathBuf {
        if self.levels == [INBOX] {
            return root.to_owned();
        }
        root.join(format!(".{}", self.levels.join(".")))
    }

    /// Creates the directories above an mbox file, and returns its path.
    ///
    /// A folder with children needs its name for their directory, so its own file gets the extension `.mbox`.
    pub(super) fn prepare_mbox_path(&self, root: &Path) -> io::Result<PathBuf> {
        if self.levels == [INBOX] {
            return Ok(root.join("inbox"));
        }
        let mut path = root.to_owned();
        for level in &self.levels {
            if path.is_file() {
                fs::rename(&path, path.with_added_extension("mbox"))?;
            }
            create_directory(&path)?;
            path.push(level);
        }
        Ok(if path.is_dir() {
            path.with_added_extension("mbox")
        } else {
            path
        })
    }
}

fn maildir_level(level: &str) -> String {
    names::encode(level, |_, character| character == '.')
}

fn mbox_level(level: &str) -> String {
    let extension = level
        .rsplit_once('.')
        .map(|(_, extension)| extension.to_ascii_lowercase());
    let has_known_extension = matches!(extension.as_deref(), Some("eml" | "mbox" | "sbd"));
    let is_reserved = is_helper(level) || ["cur", "new", "tmp"].contains(&level);
    names::encode(level, |index, character| match character {
        '.' => index == 0 || has_known_extension || is_reserved,
        _ => index == 0 && is_reserved && character.is_ascii_alphabetic(),
    })
}

/// Cuts a name that does not fit. A hash of the whole name keeps different names apart.
fn shorten(name: &str, fits: impl Fn(&str) -> bool) -> String {
    if fits(name) {
        return name.to_owned();
    }
    let mut hasher = DefaultHasher::new();
    hasher.write(name.as_bytes());
    let cuts = name
        .char_indices()
        .map(|(index, _)| index)
        .take(EXPORTED_NAME_BYTES_MAX);
    let candidates = cuts.map(|cut| format!("{}-{:016x}", &name[..cut], hasher.finish()));
    candidates
        .take_while(|candidate| fits(candidate))
        .last()
        .unwrap_or_default()
}
