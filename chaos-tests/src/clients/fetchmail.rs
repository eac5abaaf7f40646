//! fetchmail: each message of a maildrop fetched once over POP3, to a directory.

use std::fs::{self, OpenOptions};
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use super::{Endpoint, PASSWORD, address, read};
use crate::mail::crlf;

/// What happens to fetched mail on the server. In both cases fetchmail tracks messages by unique id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FetchMode {
    /// The mail stays on the server.
    Keep,
    /// The mail is deleted from the server.
    Delete,
}

/// A fetchmail setup for one account.
pub struct Fetchmail {
    dir: PathBuf,
    account: u32,
    mode: FetchMode,
}

impl Fetchmail {
    /// Creates a setup with no fetched mail in an existing directory.
    ///
    /// # Panics
    /// When the directory cannot be written to.
    #[must_use]
    pub fn new(dir: &Path, account: u32, mode: FetchMode) -> Self {
        fs::create_dir_all(dir.join("mail")).expect("a directory can be made");
        Self {
            dir: dir.to_owned(),
            account,
            mode,
        }
    }

    fn configure(&self, endpoint: &Endpoint) -> PathBuf {
        let keep = match self.mode {
            FetchMode::Keep => "keep",
            // Also delete old messages whose deletion was undone by a broken connection.
            FetchMode::Delete => "nokeep flush",
        };
        let port = endpoint.port(995);
        let (user, ca, dir) = (address(self.account), endpoint.ca.display(), self.dir.display());
        let script = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("clients/keep.sh");
        let text = format!(
            "set no bouncemail\nset no spambounce\nset invisible\n\
             poll localhost service {port} protocol POP3 uidl timeout 60\n\
             user \"{user}\" password \"{PASSWORD}\" ssl sslcertck sslcertfile \"{ca}\"\n\
             {keep} no rewrite pass8bits\nmda \"sh {} {dir}\"\n",
            script.display()
        );
        let file = self.dir.join("fetchmailrc");
        // fetchmail rejects a configuration file that others can read.
        let options = OpenOptions::new()
            .write(true)
            .create(true)
            .truncate(true)
            .mode(0o600)
            .open(&file);
        let written = options.and_then(|mut file| file.write_all(text.as_bytes()));
        written.expect("a file can be written");
        file
    }

    /// Starts a run at a node.
    ///
    /// # Panics
    /// When fetchmail is not installed.
    #[must_use]
    pub fn start(&self, endpoint: &Endpoint) -> Child {
        let mut fetchmail = Command::new("fetchmail");
        fetchmail
            .env("FETCHMAILHOME", &self.dir)
            .arg("--nosyslog")
            .arg("--fetchmailrc")
            .arg(self.configure(endpoint));
        fetchmail
            .arg("--idfile")
            .arg(self.dir.join("ids"))
            .arg("--pidfile")
            .arg(self.dir.join("pid"));
        fetchmail
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        fetchmail
            .spawn()
            .unwrap_or_else(|error| panic!("{fetchmail:?}: {error}"))
    }

    /// Runs fetchmail against a node to completion.
    #[must_use]
    pub fn run(&self, endpoint: &Endpoint) -> Output {
        self.start(endpoint)
            .wait_with_output()
            .expect("fetchmail can be waited for")
    }

    /// Pauses fetchmail once it has fetched `count` messages in total, until [`Self::resume`].
    ///
    /// # Panics
    /// When the directory is gone.
    pub fn pause_after(&self, count: usize) {
        fs::write(self.dir.join("hold"), count.to_string()).expect("a file can be written");
    }

    /// Resumes fetchmail.
    ///
    /// # Panics
    /// When it was not paused.
    pub fn resume(&self) {
        fs::remove_file(self.dir.join("hold")).expect("fetchmail was paused");
    }

    /// How many messages were fetched.
    #[must_use]
    pub fn count(&self) -> usize {
        self.paths().len()
    }

    /// Returns the fetched messages, with CR LF line endings.
    #[must_use]
    pub fn messages(&self) -> Vec<Vec<u8>> {
        self.paths().iter().map(|path| crlf(&read(path))).collect()
    }

    fn paths(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(self.dir.join("mail")).expect("the mail directory exists");
        entries
            .map(|entry| entry.expect("an entry of a directory").path())
            .collect()
    }
}
