//! The folder `index` of a shelf. All functions block.
//!
//! Invariants
//! - A file appears under its name only when it is complete. It is never synced, because checksums detect a torn file.
//! - Nothing is created in a bare mount point.

use std::cmp::Reverse;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use mail_index::{Error, Segment, Source};
use shelf::INDEX_DIR;

use super::names::{AccountKey, MailboxKey, UidSpan};

/// The name under which a file is written.
const NEW_FILE: &str = "new";
/// The error numbers of a machine that lacks memory or file descriptors: ENOMEM, ENFILE and EMFILE.
const RESOURCE_ERRORS: [i32; 3] = [12, 23, 24];

/// An open index file.
pub struct SegmentFile(File);

impl Source for SegmentFile {
    fn read_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<()> {
        self.0.read_exact_at(buffer, offset)
    }
}

/// The index files of one shelf. Each method fails on an I/O error. A missing folder counts as empty.
pub struct Files {
    shelf_dir: PathBuf,
    root: PathBuf,
}

impl Files {
    pub(super) fn new(shelf_dir: &Path) -> Self {
        Self {
            shelf_dir: shelf_dir.to_owned(),
            root: shelf_dir.join(INDEX_DIR),
        }
    }

    pub(super) fn accounts(&self) -> io::Result<Vec<AccountKey>> {
        Ok(names(&self.root)?
            .iter()
            .filter_map(|name| AccountKey::parse(name))
            .collect())
    }

    /// The mailboxes of an account that have a folder.
    pub fn mailboxes(&self, account: AccountKey) -> io::Result<Vec<MailboxKey>> {
        let names = names(&self.root.join(account.path()))?;
        Ok(names
            .iter()
            .filter_map(|name| MailboxKey::parse(account, name))
            .collect())
    }

    /// The files of a mailbox, ascending and without overlaps. A merged file hides those that it replaces.
    pub fn segments(&self, mailbox: MailboxKey) -> io::Result<Vec<UidSpan>> {
        let names = names(&self.root.join(mailbox.path()))?;
        let mut spans = Vec::from_iter(names.iter().filter_map(|name| UidSpan::parse(name)));
        spans.sort_unstable_by_key(|span| (span.first, Reverse(span.last)));
        spans.dedup_by(|span, previous| span.first <= previous.last);
        Ok(spans)
    }

    /// Passes a segment to `read`. Deletes it if it is unreadable, damaged or outdated, so that it is rebuilt.
    pub fn read<T>(
        &self,
        mailbox: MailboxKey,
        span: UidSpan,
        read: impl FnOnce(&Segment<SegmentFile>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let path = self.root.join(span.path(mailbox));
        let segment = File::open(&path)
            .map_err(Error::Io)
            .and_then(|file| Segment::open(SegmentFile(file), &mailbox.label()));
        let result = segment.and_then(|segment| read(&segment));
        match &result {
            Ok(_) => {}
            Err(Error::Io(error)) if error.kind() == ErrorKind::NotFound => {}
            Err(Error::Io(error)) if error.raw_os_error().is_some_and(|code| RESOURCE_ERRORS.contains(&code)) => {}
            Err(error) => {
                tracing::info!(file = %path.display(), %error, "deleting an index file, will rebuild it");
                ignore_missing(fs::remove_file(&path))?;
            }
        }
        result
    }

    /// Writes a segment, and deletes those that it replaces.
    pub fn write(&self, mailbox: MailboxKey, span: UidSpan, bytes: &[u8]) -> io::Result<()> {
        let new_file = self.create_mailbox_dir(mailbox)?.join(NEW_FILE);
        let written =
            fs::write(&new_file, bytes).and_then(|()| fs::rename(&new_file, self.root.join(span.path(mailbox))));
        written.and(self.remove_leftovers(mailbox))
    }

    /// The disk may vanish just after the check. So the folder `index` is created only if it was missing before the check, and no
    /// folder creates its parents.
    fn create_mailbox_dir(&self, mailbox: MailboxKey) -> io::Result<PathBuf> {
        let missing_root = Some(&self.root).filter(|root| !root.is_dir());
        if !shelf::is_shelf(&self.shelf_dir) {
            return Err(io::Error::other("the shelf is gone; is its disk mounted?"));
        }
        let (account_dir, dir) = (self.root.join(mailbox.account.path()), self.root.join(mailbox.path()));
        for dir in missing_root.into_iter().chain([&account_dir, &dir]) {
            match fs::create_dir(dir) {
                Err(error) if error.kind() != ErrorKind::AlreadyExists => return Err(error),
                _ => {}
            }
        }
        Ok(dir)
    }

    /// Deletes all files of a mailbox that [`Self::segments`] does not list.
    pub fn remove_leftovers(&self, mailbox: MailboxKey) -> io::Result<()> {
        let (dir, listed) = (self.root.join(mailbox.path()), self.segments(mailbox)?);
        let is_leftover = |name: &String| UidSpan::parse(name).is_none_or(|span| !listed.contains(&span));
        let mut leftovers = names(&dir)?.into_iter().filter(is_leftover);
        leftovers.try_for_each(|name| ignore_missing(fs::remove_file(dir.join(name))))
    }

    /// Deletes the files of a mailbox.
    pub fn remove_mailbox(&self, mailbox: MailboxKey) -> io::Result<()> {
        ignore_missing(fs::remove_dir_all(self.root.join(mailbox.path())))
    }

    pub(super) fn remove_account(&self, account: AccountKey) -> io::Result<()> {
        ignore_missing(fs::remove_dir_all(self.root.join(account.path())))
    }

    /// The size of all segments of an account.
    pub fn account_bytes(&self, account: AccountKey) -> io::Result<u64> {
        let mut bytes = 0;
        for mailbox in self.mailboxes(account)? {
            for span in self.segments(mailbox)? {
                bytes +=
                    ignore_missing(fs::metadata(self.root.join(span.path(mailbox))).map(|metadata| metadata.len()))?;
            }
        }
        Ok(bytes)
    }
}

fn names(dir: &Path) -> io::Result<Vec<String>> {
    let name = |entry: io::Result<fs::DirEntry>| Ok(entry?.file_name().to_string_lossy().into_owned());
    ignore_missing(fs::read_dir(dir).and_then(|entries| entries.map(name).collect()))
}

fn ignore_missing<T: Default>(result: io::Result<T>) -> io::Result<T> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(T::default()),
        result => result,
    }
}
