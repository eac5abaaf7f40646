//! Runs transcripts against sessions.
//!
//! - `C: text` sends a line. `S: text` expects the next line, in which `…` matches anything.
//! - `2C:` and `2S:` are the second client, `3C:` and `3S:` the third.
//! - `C+ text|message` sends `text` with the message as a non-synchronizing literal. `C= text` sends octets without a line
//!   ending. Both accept the escapes `\r`, `\n` and `\0`.
//! - `S! closed` expects that the session has ended.
//! - `S# number` skips that many lines.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use imap_server::{ImapContext, SharedRoot, serve};
use mail_model::{GroupId, Level, Secret};
use mailbox::MailLayer;
use mailstore::Account;
use mailstore::testing::Cluster;
use net::connection::Connection;
use net::peer::Peer;
use node_testing::transcript::{Stream, pair};
use node_testing::{MAIL_GROUPS, OtherNode, PASSWORD, TestNode, TestServices, node_with_accounts};
use smtp_server::SmtpContext;
use smtp_wire::Profile;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader, DuplexStream, ReadHalf, WriteHalf};
use tokio::time::timeout;

/// The buffer size of the in-memory stream between client and session.
const STREAM_BYTES: usize = 8 << 10;
/// Timeout for one line.
const LINE_TIMEOUT: Duration = Duration::from_secs(120);

/// The client end of a session.
pub(crate) struct Client {
    reader: BufReader<ReadHalf<Box<dyn Stream>>>,
    writer: WriteHalf<Box<dyn Stream>>,
}

impl Client {
    /// Connects a client from the local machine.
    pub(super) fn connect(services: &TestServices) -> Self {
        Self::connect_from(services, [127, 0, 0, 1].into())
    }

    /// Connects a client from the given address.
    pub(super) fn connect_from(services: &TestServices, from: IpAddr) -> Self {
        Self::connect_with(services, |theirs| Connection::plain(theirs, Peer::Ip(from), None))
    }

    /// Connects a client over the connection that `connect` builds.
    pub(super) fn connect_with(services: &TestServices, connect: impl FnOnce(DuplexStream) -> Connection) -> Self {
        let (client_end, server_end) = tokio::io::duplex(STREAM_BYTES);
        tokio::spawn(serve(connect(server_end), context(services)));
        Self::from_stream(Box::new(client_end))
    }

    /// Connects a client to a context that the sessions of other clients may use too, as those of one node do.
    pub(super) fn connect_to(context: &Arc<ImapContext>) -> Self {
        let (client_end, server_end) = tokio::io::duplex(STREAM_BYTES);
        let connection = Connection::plain(server_end, Peer::Ip([127, 0, 0, 1].into()), None);
        tokio::spawn(serve(connection, context.clone()));
        Self::from_stream(Box::new(client_end))
    }

    /// Creates a client on the client end of a stream.
    pub(super) fn from_stream(stream: Box<dyn Stream>) -> Self {
        let (reader, writer) = tokio::io::split(stream);
        let reader = BufReader::new(reader);
        Self { reader, writer }
    }

    /// Returns the stream. All input must have been read.
    pub(super) fn into_stream(self) -> Box<dyn Stream> {
        assert!(self.reader.buffer().is_empty(), "the session said more than expected");
        self.reader.into_inner().unsplit(self.writer)
    }

    /// A client that has logged in as `user1`.
    pub(super) async fn logged_in(services: &TestServices) -> Self {
        let mut client = Self::connect(services);
        let log_in = format!(
            "S: * OK [CAPABILITY …] mail.demo.test Holdfast is ready
             C: in LOGIN user1@demo.test {PASSWORD}
             S: in OK [CAPABILITY …] logged in"
        );
        client.run(&log_in).await;
        client
    }

    /// A client that has logged in as `user1` and selected the INBOX.
    pub(super) async fn selected(services: &TestServices) -> Self {
        let mut client = Self::logged_in(services).await;
        client.command("SELECT INBOX").await;
        client
    }

    pub(super) async fn send(&mut self, octets: &[u8]) {
        self.try_send(octets).await.expect("the session reads");
    }

    /// Like `send`, for a session that may have ended.
    pub(super) async fn try_send(&mut self, octets: &[u8]) -> std::io::Result<()> {
        self.writer.write_all(octets).await
    }

    /// Reads the next line, without its line ending. `None` when the session has ended.
    pub(super) async fn line(&mut self) -> Option<String> {
        self.line_with_timeout(LINE_TIMEOUT).await
    }

    /// Like `line`, with a given timeout.
    pub(super) async fn line_with_timeout(&mut self, line_timeout: Duration) -> Option<String> {
        let mut line = Vec::new();
        let read = timeout(line_timeout, self.reader.read_until(b'\n', &mut line)).await;
        read.expect("a line in time").expect("a stream in memory does not fail");
        let line = line.strip_suffix(b"\n")?;
        Some(String::from_utf8_lossy(line.strip_suffix(b"\r").unwrap_or(line)).into_owned())
    }

    /// Reads the next `len` octets.
    pub(super) async fn octets(&mut self, len: usize) -> Vec<u8> {
        let mut octets = vec![0; len];
        let read = timeout(LINE_TIMEOUT, self.reader.read_exact(&mut octets)).await;
        read.expect("octets in time").expect("so many octets");
        octets
    }

    /// Sends a command and returns all lines of its response, ending with the tagged line. Panics unless the status is OK.
    pub(super) async fn command(&mut self, command: &str) -> Vec<String> {
        let lines = self.answer(command).await;
        let last = lines.last().expect("an answer");
        assert!(last.starts_with("tag OK"), "{command}: {last}");
        lines
    }

    /// Like `command`, but accepts any status.
    pub(super) async fn answer(&mut self, command: &str) -> Vec<String> {
        self.send(format!("tag {command}\r\n").as_bytes()).await;
        self.rest_of_answer().await
    }

    /// Like `answer`, but returns one string that shows every byte, including line endings.
    pub(super) async fn escaped_answer(&mut self, command: &str) -> String {
        self.send(format!("tag {command}\r\n").as_bytes()).await;
        let (mut answer, mut line_start) = (Vec::new(), 0);
        while !answer[line_start..].starts_with(b"tag ") {
            line_start = answer.len();
            let read = timeout(LINE_TIMEOUT, self.reader.read_until(b'\n', &mut answer)).await;
            assert!(matches!(read, Ok(Ok(1..))), "{command}: {read:?}");
        }
        answer.escape_ascii().to_string()
    }

    async fn rest_of_answer(&mut self) -> Vec<String> {
        let mut lines = Vec::new();
        loop {
            let line = self.line().await.expect("the session goes on");
            let is_last = line.starts_with("tag ");
            lines.push(line);
            if is_last {
                return lines;
            }
        }
    }

    /// Appends a message, and returns the tagged answer.
    pub(crate) async fn append(&mut self, mailbox: &str, message: &[u8]) -> String {
        self.send(format!("tag APPEND {mailbox} {{{}+}}\r\n", message.len()).as_bytes())
            .await;
        self.send(message).await;
        self.send(b"\r\n").await;
        self.rest_of_answer().await.pop().expect("an answer")
    }

    /// The literal that `UID FETCH uid (item)` answers with.
    pub(super) async fn fetch_literal(&mut self, uid: u32, item: &str) -> Vec<u8> {
        self.send(format!("tag UID FETCH {uid} ({item})\r\n").as_bytes()).await;
        let head = self.line().await.expect("an answer");
        let size = head.rsplit_once('{').and_then(|(_, size)| size.strip_suffix('}'));
        let size = size.unwrap_or_else(|| panic!("no literal in {head}"));
        let octets = self.octets(size.parse().expect("a size")).await;
        let lines = self.rest_of_answer().await;
        assert_eq!(lines[0], ")", "after the literal of {item}");
        assert!(lines.last().is_some_and(|last| last.starts_with("tag OK")), "{lines:?}");
        octets
    }

    /// Runs a transcript of this client alone.
    pub(super) async fn run(&mut self, script: &str) {
        run(&mut [self], script).await;
    }
}

/// Runs a transcript; panics where client and session disagree.
pub(super) async fn run(clients: &mut [&mut Client], script: &str) {
    for (index, line) in script.lines().enumerate() {
        let line = line.trim_start();
        if line.is_empty() {
            continue;
        }
        let location = format!("line {} of the transcript: {line}", index + 1);
        let (number, line) = match line.as_bytes()[0] {
            digit @ b'1'..=b'9' => (usize::from(digit - b'1'), &line[1..]),
            _ => (0, line),
        };
        let (kind, text) = line.split_at(2);
        let text = text.strip_prefix(' ').unwrap_or(text);
        step(clients[number], kind, text, &location).await;
    }
}

async fn step(client: &mut Client, kind: &str, text: &str, location: &str) {
    match kind {
        "C:" => client.send(format!("{text}\r\n").as_bytes()).await,
        "C=" => client.send(unescape(text).as_bytes()).await,
        "C+" => {
            let (head, message) = text.split_once('|').expect("a message after |");
            let message = unescape(message);
            let line = format!("{head} {{{}+}}\r\n{message}\r\n", message.len());
            client.send(line.as_bytes()).await;
        }
        "S:" => {
            let line = client.line().await;
            let line = line.unwrap_or_else(|| panic!("the session ended before {location}"));
            assert!(matches(&line, text), "got {line:?} at {location}");
        }
        "S!" => assert_eq!(client.line().await, None, "at {location}"),
        "S#" => {
            for _ in 0..text.parse().expect("a number of lines") {
                client
                    .line()
                    .await
                    .unwrap_or_else(|| panic!("the session ended before {location}"));
            }
        }
        _ => panic!("what is {location}"),
    }
}

fn unescape(text: &str) -> String {
    text.replace("\\r", "\r").replace("\\n", "\n").replace("\\0", "\0")
}

/// Whether `line` is `pattern`, in which `…` stands for anything.
fn matches(line: &str, pattern: &str) -> bool {
    match pattern.split_once('…') {
        None => line == pattern,
        Some((head, rest)) => line.strip_prefix(head).is_some_and(|line| {
            let starts = (0..=line.len()).filter(|offset| line.is_char_boundary(*offset));
            starts.into_iter().any(|offset| matches(&line[offset..], rest))
        }),
    }
}

/// A node with one account, and a client of it that has selected the INBOX.
pub(crate) async fn node_and_client() -> (TestNode, Client) {
    let node = node_with_accounts(1).await;
    let client = Client::selected(&node.services).await;
    (node, client)
}

/// The account of `user1`.
pub(crate) async fn account(node: &TestNode) -> Account {
    let services = &node.services;
    let password = Secret::new(PASSWORD.to_owned());
    let user = services
        .auth
        .log_in("user1@demo.test", &password, [127, 0, 0, 1].into())
        .await;
    let user = user.expect("logs in");
    services.store.account(user.account, user.group)
}

/// Returns a client whose account is in a mail group at the highest level. The returned nodes must outlive the client.
pub(super) async fn client_at_highest_level() -> ((TestNode, OtherNode), Cluster, Account, Client) {
    let node = node_with_accounts(1).await;
    let base_account = account(&node).await;
    let cluster = Cluster::new(&[base_account.group()]);
    let account = cluster.mailstore().account(base_account.id(), base_account.group());
    account.ensure(None).await.unwrap();
    let front_node = OtherNode::with_group_client(&node, cluster.groups.clone());
    let client = Client::logged_in(&front_node.services).await;
    ((node, front_node), cluster, account, client)
}

/// Asserts that the store's own check finds no problem.
pub(super) async fn assert_store_consistent(node: &TestNode) {
    let report = account(node).await.check().await.expect("checks");
    assert!(report.findings.is_empty(), "{:?}", report.findings);
}

pub(super) fn context(services: &TestServices) -> Arc<ImapContext> {
    context_with_root(services, SharedRoot::default())
}

pub(super) fn context_with_root(services: &TestServices, shared_root: SharedRoot) -> Arc<ImapContext> {
    Arc::new(ImapContext {
        session: services.session.clone(),
        store: services.store.clone(),
        directory: services.directory.clone(),
        share_reporter: Some(services.delivery.clone()),
        mail: MailLayer {
            zone: services.delivery.zone.clone(),
            screening: services.screening.clone(),
            budgets: services.budgets.clone(),
            index: mailbox::Index::default(),
        },
        shared_root,
        last_lists: Default::default(),
    })
}

pub(super) async fn raise_level(node: &TestNode) {
    for group in (1..=MAIL_GROUPS).map(GroupId) {
        for _ in 0..Level::MAX_SUPPORTED.0 {
            node.replicator
                .raise_level(group, Level::MAX_SUPPORTED)
                .await
                .expect("rises");
        }
    }
}

pub(super) async fn deliver(node: &TestNode, from: &str, message: &str) {
    let (mut client, connection) = pair(Peer::Local, None);
    tokio::spawn(smtp_server::serve(
        connection,
        smtp_context(&node.services),
        Profile::Smtp,
    ));
    client
        .run(&format!(
            "S: 220 …\nC: HELO a\nC: MAIL FROM:{from}\nC: RCPT TO:<user1@demo.test>\nC: DATA\nS# 3\nS: 354 …"
        ))
        .await;
    assert!(client.ask(&format!("{message}.")).await.starts_with("250 "));
}

fn smtp_context(services: &TestServices) -> Arc<SmtpContext> {
    Arc::new(SmtpContext {
        session: services.session.clone(),
        delivery: services.delivery.clone(),
        budgets: services.budgets.clone(),
    })
}

/// Appends each message, then fetches it whole, in its two halves and by its structure.
pub(super) async fn round_trip(client: &mut Client, messages: &[Vec<u8>]) {
    for (number, message) in (1..).zip(messages) {
        let answer = client.append("INBOX", message).await;
        assert!(answer.starts_with("tag OK [APPENDUID "), "message {number}: {answer}");
        assert_eq!(
            client.fetch_literal(number, "BODY.PEEK[]").await,
            *message,
            "message {number}"
        );
        let size = client.command(&format!("UID FETCH {number} RFC822.SIZE")).await;
        assert!(
            size[0].ends_with(&format!("RFC822.SIZE {})", message.len())),
            "{size:?}"
        );
        let mut halves = client.fetch_literal(number, "BODY.PEEK[HEADER]").await;
        halves.extend(client.fetch_literal(number, "BODY.PEEK[TEXT]").await);
        assert_eq!(halves, *message, "header and text of message {number}");
        let structure = client
            .command(&format!("UID FETCH {number} (ENVELOPE BODYSTRUCTURE)"))
            .await;
        assert!(structure[0].starts_with(&format!("* {number} FETCH (UID {number} ENVELOPE (")));
    }
}
