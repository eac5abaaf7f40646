//! Drivers for third-party mail clients: swaks, curl, Python's smtplib, imaplib and poplib, mbsync, fetchmail and mutt. They
//! check our servers independently of our own code.
//!
//! A driver panics, with the program's full output, if the program is missing or fails for a reason other than the server's reply
//! to a message.
//!
//! Must not know: what a message should look like.

use std::fmt::Debug;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use crate::process::Cluster;

mod curl;
mod fetchmail;
mod mbsync;
mod mutt;
mod python;
mod swaks;

pub use curl::Curl;
pub use fetchmail::{FetchMode, Fetchmail};
pub use mbsync::{LocalMessage, Mbsync};
pub use mutt::Mutt;
pub use python::{FetchedMessage, Python};
pub use swaks::Swaks;

/// The password of every account of a demo.
const PASSWORD: &str = "demo";

/// One message to send to one account.
#[derive(Clone, Debug)]
pub struct OutgoingMessage {
    /// Appears in the sender's address, which identifies the message later.
    pub id: usize,
    /// Number of the account.
    pub account: u32,
    /// The file with the message.
    pub file: PathBuf,
}

/// The address of a demo's account.
#[must_use]
pub fn address(account: u32) -> String {
    format!("user{account}@demo.test")
}

impl OutgoingMessage {
    /// The sender's address, one for each message.
    #[must_use]
    pub fn sender(&self) -> String {
        format!("m{}@sender.example", self.id)
    }

    fn recipient(&self) -> String {
        address(self.account)
    }
}

/// The outcome of an [`OutgoingMessage`].
#[derive(Clone, Debug)]
pub struct DeliveryOutcome {
    /// The id of the [`OutgoingMessage`].
    pub id: usize,
    /// Whether the server accepted the message.
    pub is_accepted: bool,
    /// The decisive reply with its code, as far as the client shows it.
    pub reply: String,
}

/// A program that delivers messages, to one node over one protocol at a time.
pub trait Sender: Sync {
    /// Returns the program's name.
    fn name(&self) -> &'static str;

    /// Sends over SMTP (port 25) or LMTP (port 24).
    fn deliver(&self, to: &Endpoint, protocol: Protocol, messages: &[OutgoingMessage]) -> Vec<DeliveryOutcome>;
}

/// A program that authenticates and submits mail, configured with only the server, the address and the password.
pub trait Submitter: Debug {
    /// Sends a message from one account to another, at port 465 or 587.
    fn submit(&self, endpoint: &Endpoint, standard_port: u16, accounts: (u32, u32), subject: &str) -> Output;
}

/// The delivery protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    /// RFC 5321.
    Smtp,
    /// RFC 2033.
    Lmtp,
}

impl Protocol {
    /// The standard port.
    fn port(self) -> u16 {
        match self {
            Self::Smtp => 25,
            Self::Lmtp => 24,
        }
    }
}

/// A node as mail clients see it.
#[derive(Clone, Debug)]
pub struct Endpoint {
    /// The offset that is added to a service's standard port.
    base_port: u16,
    /// The certificate of the CA that signed the node's certificate.
    ca: PathBuf,
    /// A directory for client files.
    dir: PathBuf,
}

impl Endpoint {
    /// Returns the node with this number. `dir` is for client files, and only one client may use it at a time.
    #[must_use]
    pub fn new(cluster: &Cluster, node: u16, dir: &Path) -> Self {
        Self {
            base_port: cluster.port(node, 0),
            ca: cluster.node_dir(node).join("ca.pem"),
            dir: dir.to_owned(),
        }
    }

    fn port(&self, standard_port: u16) -> String {
        (self.base_port + standard_port).to_string()
    }

    /// Writes a file for a client.
    fn write(&self, name: &str, text: &str) -> PathBuf {
        let file = self.dir.join(name);
        fs::write(&file, text).expect("a file can be written");
        file
    }
}

/// Runs a program to completion.
fn run(command: &mut Command) -> Output {
    let output = command.stdin(Stdio::null()).output();
    output.unwrap_or_else(|error| panic!("{command:?}: {error}"))
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

fn read(path: &Path) -> Vec<u8> {
    fs::read(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}
