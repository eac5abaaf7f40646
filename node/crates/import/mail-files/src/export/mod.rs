//! Writes one person's folders as Maildir++ or mbox, with their numbers, in the form that Dovecot serves.
//!
//! Nothing is synced before [`Exporter::finish`]. An export that was interrupted has to be removed and repeated.

mod lines;
mod maildir;
mod mbox;
mod paths;

use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, Read, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use mail_model::{FlagSet, InternalDate, Keyword, MailboxName, NamedGrant, Uid, UidValidity};

use self::maildir::MaildirWriter;
use self::mbox::MboxWriter;
use self::paths::StoredName;
use crate::discover::subscriptions::{DOVECOT_MAILDIR, DOVECOT_MBOX, VERSION_2};
use crate::{acl, text};

/// The formats that can be written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExportFormat {
    /// Maildir++, with Dovecot's lists of UIDs and keywords.
    Maildir,
    /// A directory of mbox files, with `Content-Length` fields and without quoting.
    Mbox,
}

/// Writes an export into a directory.
#[derive(Debug)]
pub struct Exporter {
    root: PathBuf,
    format: ExportFormat,
    notes: Vec<String>,
}

impl Exporter {
    /// Creates the directory `path`, or takes an empty one. Only the owner can read the export.
    ///
    /// # Errors
    /// Fails if `path` is not an empty directory and cannot be created.
    pub fn create(path: &Path, format: ExportFormat) -> io::Result<Self> {
        create_directory(path)?;
        if fs::read_dir(path)?.next().is_some() {
            return Err(io::Error::new(
                io::ErrorKind::DirectoryNotEmpty,
                "the directory is not empty",
            ));
        }
        fs::set_permissions(path, fs::Permissions::from_mode(0o700))?;
        if format == ExportFormat::Maildir {
            maildir::create_directories(path)?;
        }
        Ok(Self {
            root: path.to_owned(),
            format,
            notes: Vec::new(),
        })
    }

    /// Starts a folder. Folders may come in any order, and several may be written at once.
    ///
    /// `keywords` are those that its messages use. A Maildir keeps the first 26.
    ///
    /// # Errors
    /// Fails if its files cannot be created, or if the folder has been written before.
    pub fn folder(
        &mut self,
        name: &MailboxName,
        uid_validity: UidValidity,
        uid_next: Uid,
        keywords: &[Keyword],
    ) -> io::Result<FolderWriter> {
        let stored = StoredName::new(name, self.format);
        self.notes.extend(stored.note(name));
        let writer = match self.format {
            ExportFormat::Maildir => {
                let path = stored.maildir_path(&self.root);
                Writer::Maildir(MaildirWriter::create(path, uid_validity, uid_next, keywords)?)
            }
            ExportFormat::Mbox => {
                let path = stored.prepare_mbox_path(&self.root)?;
                Writer::Mbox(MboxWriter::create(&path, uid_validity, uid_next, keywords)?)
            }
        };
        Ok(FolderWriter {
            name: name.clone(),
            writer,
            previous_uid: None,
            invalid_uidl_count: 0,
        })
    }

    /// Writes the subscriptions and syncs everything. Call it after [`FolderWriter::finish`] of each folder.
    ///
    /// Returns notes on the names that the format could not hold.
    ///
    /// # Errors
    /// Fails if writing or syncing fails.
    pub fn finish(self, subscriptions: &[MailboxName]) -> io::Result<Vec<String>> {
        let mut list = format!("{VERSION_2}\n\n");
        for name in subscriptions {
            list += &StoredName::new(name, self.format).levels.join("\t");
            list.push('\n');
        }
        let file_name = match self.format {
            ExportFormat::Maildir => DOVECOT_MAILDIR,
            ExportFormat::Mbox => DOVECOT_MBOX,
        };
        create_file(&self.root.join(file_name))?.write_all(list.as_bytes())?;
        sync_file_system(&self.root)?;
        Ok(self.notes)
    }
}

/// Adds Dovecot's file of rights to a folder of the finished Maildir export at `root`.
///
/// # Errors
/// Fails if the folder is not there, or if writing fails.
pub fn write_maildir_acl(root: &Path, name: &MailboxName, grants: &[NamedGrant]) -> io::Result<()> {
    let directory = StoredName::new(name, ExportFormat::Maildir).maildir_path(root);
    let mut file = create_file(&directory.join(acl::FILE_NAME))?;
    file.write_all(acl::format(grants).as_bytes())?;
    file.sync_all()?;
    File::open(directory)?.sync_all()
}

/// What is stored about a message beside its text.
struct Attributes<'a> {
    uid: Uid,
    flags: &'a FlagSet,
    date: InternalDate,
    uidl: Option<&'a str>,
}

enum Writer {
    Maildir(MaildirWriter),
    Mbox(MboxWriter),
}

/// Writes the messages of one folder.
pub struct FolderWriter {
    name: MailboxName,
    writer: Writer,
    previous_uid: Option<Uid>,
    invalid_uidl_count: u64,
}

impl FolderWriter {
    /// Appends a message. `content` has CRLF line ends. The folder's UIDNEXT is raised above `uid` if necessary.
    ///
    /// # Errors
    /// Fails if `uid` is not above the one before, or if reading or writing fails. The folder is then incomplete.
    pub fn add(
        &mut self,
        uid: Uid,
        flags: &FlagSet,
        date: InternalDate,
        uidl: Option<&str>,
        content: &mut dyn Read,
    ) -> io::Result<()> {
        if Some(uid) <= self.previous_uid {
            return Err(io::Error::new(
                io::ErrorKind::InvalidInput,
                format!("UID {uid} is out of order"),
            ));
        }
        self.previous_uid = Some(uid);
        let valid_uidl = uidl.filter(|uidl| text::uidl(uidl.as_bytes()).is_some());
        self.invalid_uidl_count += u64::from(valid_uidl != uidl);
        let attributes = Attributes {
            uid,
            flags,
            date,
            uidl: valid_uidl,
        };
        match &mut self.writer {
            Writer::Maildir(writer) => writer.add(&attributes, content),
            Writer::Mbox(writer) => writer.add(&attributes, content),
        }
    }

    /// Completes the folder. Returns notes on what the format could not hold.
    ///
    /// # Errors
    /// Fails if writing fails.
    pub fn finish(self) -> io::Result<Vec<String>> {
        let mut notes = match self.writer {
            Writer::Maildir(writer) => writer.finish()?,
            Writer::Mbox(writer) => writer.finish()?,
        };
        notes.extend(count_note(self.invalid_uidl_count, "invalid UIDLs that are left out"));
        Ok(notes.iter().map(|note| format!("{}: {note}", self.name)).collect())
    }
}

fn count_note(count: u64, what: &str) -> Option<String> {
    (count > 0).then(|| format!("{what}: {count}"))
}

fn create_directory(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(path)
}

fn create_file(path: &Path) -> io::Result<File> {
    OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)
}

#[cfg(target_os = "linux")]
fn sync_file_system(path: &Path) -> io::Result<()> {
    Ok(nix::unistd::syncfs(File::open(path)?)?)
}

#[cfg(not(target_os = "linux"))]
fn sync_file_system(path: &Path) -> io::Result<()> {
    nix::unistd::sync();
    File::open(path)?.sync_all()
}
