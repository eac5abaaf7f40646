//! Makes directories of mail, and reads folders into values that tests can compare.

use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};

use mail_files::{Folder, Message, Problem, ReadOptions, Store};
use mail_model::FlagSet;
use tempfile::TempDir;

pub(crate) const SEPARATOR: &str = "From ann@example.org Mon Jan  5 10:00:00 2015\n";
/// The date of [`SEPARATOR`].
pub(crate) const SEPARATOR_SECONDS: i64 = 1_420_452_000;

pub(crate) struct Directory(TempDir);

impl Directory {
    pub(crate) fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    pub(crate) fn path(&self, name: impl AsRef<Path>) -> PathBuf {
        self.0.path().canonicalize().unwrap().join(name)
    }

    pub(crate) fn write(&self, name: impl AsRef<Path>, content: impl AsRef<[u8]>) -> PathBuf {
        let path = self.path(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, content).unwrap();
        path
    }

    pub(crate) fn open(&self) -> Store {
        open(&self.path(""))
    }
}

pub(crate) fn open(path: &Path) -> Store {
    mail_files::open(path, &ReadOptions::default()).unwrap()
}

pub(crate) fn names(store: &Store) -> Vec<String> {
    store.folders.iter().map(|folder| folder.name.join("/")).collect()
}

pub(crate) fn subscriptions(store: &Store) -> Vec<String> {
    store
        .subscriptions
        .iter()
        .flatten()
        .map(|name| name.join("/"))
        .collect()
}

pub(crate) fn bytes(message: &Message) -> Vec<u8> {
    let mut bytes = Vec::new();
    message.content.reader().unwrap().read_to_end(&mut bytes).unwrap();
    assert_eq!(bytes.len() as u64, message.content.size());
    bytes
}

/// Sorted.
pub(crate) fn flag_names(flags: &FlagSet) -> Vec<String> {
    let keywords = flags.keywords.iter().map(ToString::to_string);
    let mut names: Vec<_> = flags.system.names().map(str::to_owned).chain(keywords).collect();
    names.sort();
    names
}

/// A folder that was read to its end.
pub(crate) struct Contents {
    pub(crate) uid_validity: Option<u32>,
    pub(crate) uid_next: u32,
    pub(crate) messages: Vec<Message>,
    pub(crate) problems: Vec<Problem>,
}

impl Contents {
    pub(crate) fn of(folder: &Folder) -> Self {
        let mut reader = folder.read().unwrap();
        let (mut messages, mut problems) = (Vec::new(), Vec::new());
        for item in reader.by_ref() {
            match item {
                Ok(message) => messages.push(message),
                Err(problem) => problems.push(problem),
            }
        }
        Self {
            uid_validity: reader.uid_validity().map(|validity| validity.get()),
            uid_next: reader.uid_next().get(),
            messages,
            problems,
        }
    }

    /// Reads `content` as the file of an INBOX.
    pub(crate) fn of_file(content: impl AsRef<[u8]>) -> Self {
        Self::of(&open(&Directory::new().write("inbox", content)).folders[0])
    }

    /// Each message as `uid (flags) text`.
    pub(crate) fn summary(&self) -> Vec<String> {
        let line = |message: &Message| {
            let (flags, text) = (flag_names(&message.flags).join(" "), bytes(message));
            format!("{} ({flags}) {}", message.uid, String::from_utf8_lossy(&text))
        };
        self.messages.iter().map(line).collect()
    }

    pub(crate) fn uids(&self) -> Vec<u32> {
        self.messages.iter().map(|message| message.uid.get()).collect()
    }

    pub(crate) fn uidls(&self) -> Vec<&str> {
        let uidls = self.messages.iter().map(|message| message.uidl.as_deref());
        uidls.map(Option::unwrap_or_default).collect()
    }

    /// For each problem, whether it is a loss.
    pub(crate) fn losses(&self) -> Vec<bool> {
        self.problems.iter().map(|problem| problem.is_loss).collect()
    }
}
