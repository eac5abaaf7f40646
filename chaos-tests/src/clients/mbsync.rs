//! mbsync (isync): two-way synchronization of a Maildir and an account's mailboxes.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use super::{Endpoint, PASSWORD, address, read};
use crate::mail::{crlf, lf};

/// A local copy of one account.
pub struct Mbsync {
    dir: PathBuf,
    account: u32,
}

/// A message of a [`Mbsync`].
#[derive(Clone, Debug)]
pub struct LocalMessage {
    /// Its mailbox, as IMAP writes the name.
    pub mailbox: String,
    /// System flags without their backslash.
    pub flags: BTreeSet<String>,
    /// Lines end with CR LF.
    pub bytes: Vec<u8>,
    /// The message's file.
    pub path: PathBuf,
}

/// Letters of flags in file names of a Maildir.
const FLAG_LETTERS: [(char, &str); 4] = [('D', "Draft"), ('F', "Flagged"), ('R', "Answered"), ('S', "Seen")];

impl Mbsync {
    /// Creates an empty copy of an account in an existing directory.
    #[must_use]
    pub fn new(dir: &Path, account: u32) -> Self {
        Self {
            dir: dir.to_owned(),
            account,
        }
    }

    fn maildir(&self) -> PathBuf {
        self.dir.join("maildir")
    }

    /// Writes the configuration for one node. It disables pipelining, so that a kill interrupts the run with much left to do.
    /// mbsync's saved state does not depend on the configuration.
    fn configure(&self, endpoint: &Endpoint) -> PathBuf {
        let maildir = self.maildir();
        fs::create_dir_all(&maildir).expect("a directory can be made");
        let (user, port, ca, maildir) = (
            address(self.account),
            endpoint.port(993),
            endpoint.ca.display(),
            maildir.display(),
        );
        let text = format!(
            "IMAPAccount account\nHost localhost\nPort {port}\nUser {user}\nPass {PASSWORD}\nSSLType IMAPS\n\
             SystemCertificates no\nCertificateFile {ca}\nTimeout 60\nPipelineDepth 1\n\n\
             IMAPStore far\nAccount account\n\n\
             MaildirStore near\nPath {maildir}/\nInbox {maildir}/INBOX\nSubFolders Verbatim\n\n\
             Channel all\nFar :far:\nNear :near:\nPatterns *\nCreate Both\nExpunge Both\nSyncState *\n\
             CopyArrivalDate yes\n"
        );
        let file = self.dir.join("mbsyncrc");
        fs::write(&file, text).expect("a file can be written");
        file
    }

    /// Starts a run at a node.
    ///
    /// # Panics
    /// When mbsync is not installed.
    #[must_use]
    pub fn start(&self, endpoint: &Endpoint) -> Child {
        let mut mbsync = Command::new("mbsync");
        mbsync.arg("--config").arg(self.configure(endpoint)).arg("all");
        mbsync
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        mbsync.spawn().unwrap_or_else(|error| panic!("{mbsync:?}: {error}"))
    }

    /// Runs mbsync against a node to completion.
    #[must_use]
    pub fn run(&self, endpoint: &Endpoint) -> Output {
        self.start(endpoint)
            .wait_with_output()
            .expect("mbsync can be waited for")
    }

    /// Returns all messages in the Maildir. No run may be changing it.
    ///
    /// # Panics
    /// When it cannot be read.
    #[must_use]
    pub fn messages(&self) -> Vec<LocalMessage> {
        let root = self.maildir();
        let message = |path: PathBuf| {
            // The message file is in the mailbox's subdirectory `cur` or `new`.
            let mailbox = path
                .ancestors()
                .nth(2)
                .and_then(|mailbox| mailbox.strip_prefix(&root).ok());
            LocalMessage {
                mailbox: mailbox.expect("below the root").display().to_string(),
                flags: flags(&path),
                bytes: crlf(&read(&path)),
                path,
            }
        };
        message_files(&root).into_iter().map(message).collect()
    }

    /// How many messages are in the Maildir, also while a run renames them.
    #[must_use]
    pub fn count(&self) -> usize {
        message_files(&self.maildir()).len()
    }

    /// Adds a new message to a mailbox, as a Maildir mail client does.
    ///
    /// # Panics
    /// When there is no such mailbox.
    pub fn add(&self, mailbox: &str, name: &str, message: &[u8]) {
        let file = self.maildir().join(mailbox).join("new").join(name);
        fs::write(file, lf(message)).expect("the mailbox exists");
    }
}

impl LocalMessage {
    /// Sets the message's flags, as a Maildir mail client does.
    ///
    /// # Panics
    /// When the message file is gone.
    pub fn set_flags(&self, flags: &BTreeSet<String>) {
        let name = self.path.file_name().expect("a file").to_string_lossy().into_owned();
        let base = name.split_once(":2,").map_or(name.as_str(), |(base, _)| base);
        let letters = FLAG_LETTERS.iter().filter(|(_, flag)| flags.contains(*flag));
        let letters: String = letters.map(|(letter, _)| letter).collect();
        let mailbox = self.path.parent().and_then(Path::parent).expect("a mailbox");
        fs::rename(&self.path, mailbox.join("cur").join(format!("{base}:2,{letters}")))
            .expect("the message file exists");
    }

    /// Removes the message file.
    ///
    /// # Panics
    /// When the message file is gone.
    pub fn remove(&self) {
        fs::remove_file(&self.path).expect("the message file exists");
    }
}

fn message_files(dir: &Path) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(dir) else {
        return Vec::new();
    };
    let holds_messages = dir.ends_with("cur") || dir.ends_with("new");
    let mut files = Vec::new();
    for entry in entries {
        let path = entry.expect("an entry of a directory").path();
        if path.is_dir() {
            files.extend(message_files(&path));
        } else if holds_messages {
            files.push(path);
        }
    }
    files
}

fn flags(path: &Path) -> BTreeSet<String> {
    let name = path.file_name().expect("a file").to_string_lossy();
    let letters = name.split_once(":2,").map_or("", |(_, letters)| letters);
    let present_flags = FLAG_LETTERS.iter().filter(|(letter, _)| letters.contains(*letter));
    present_flags.map(|(_, flag)| (*flag).to_owned()).collect()
}
