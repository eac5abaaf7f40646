//! A node with an index, and two sessions whose responses must be equal.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use imap_server::serve;
use indexer::{Depth, Updater};
use mail_index::Segment;
use mailbox::Index;
use mailbox::index::{AccountKey, IndexShelf, MailboxKey, SegmentFile};
use mailstore::Account;
use mailstore::front::Freshness;
use mailstore::testing::name;
use net::connection::Connection;
use net::peer::Peer;
use node_testing::faults::{Fault, FaultyNode, faulty_node};
use node_testing::{PASSWORD, TestServices};
use tempfile::TempDir;

use crate::harness::{Client, account, context, raise_level};

/// The file that marks a directory as a shelf.
pub(super) const SHELF_FILE: &str = "holdfast-shelf";
/// Only a failing test waits this long.
pub(super) const TIMEOUT: Duration = Duration::from_secs(120);

pub(super) struct Fixture {
    /// Changes the mail.
    pub(super) writer: Client,
    /// Has the index.
    pub(super) indexed: Client,
    /// Has no index.
    pub(super) scanning: Client,
    pub(super) index: Index,
    pub(super) shelf: Arc<IndexShelf>,
    pub(super) updater: Updater,
    pub(super) account: Account,
    /// Its faults affect all sessions and the updater.
    pub(super) faulty: FaultyNode,
    /// The directory of the shelf.
    pub(super) dir: TempDir,
}

impl Fixture {
    /// The account is empty, and no session has selected a mailbox.
    pub(super) async fn new() -> Self {
        let faulty = faulty_node(1).await;
        raise_level(&faulty.node).await;
        let (services, user) = (faulty.services.clone(), account(&faulty.node).await);
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join(SHELF_FILE), "").unwrap();
        let (shelf, index) = (IndexShelf::new(dir.path()), Index::default());
        index.set_shelves(vec![shelf.clone()]);
        Self {
            writer: Client::logged_in(&services).await,
            indexed: client_with_index(&services, index.clone()).await,
            scanning: Client::logged_in(&services).await,
            index,
            shelf,
            updater: Updater::new(services.store.clone()),
            account: services.store.account(user.id(), user.group()),
            faulty,
            dir,
        }
    }

    /// The INBOX has `count` messages of [`numbered_message`], in one file. Both compared sessions have opened it.
    pub(super) async fn with_messages(count: u32) -> Self {
        let mut fixture = Self::new().await;
        fixture.append_numbered("INBOX", 1..=count).await;
        fixture.update(Depth::Changes).await;
        fixture.open("INBOX").await;
        fixture
    }

    /// Replaces the compared sessions by two that have enabled `capability`.
    pub(super) async fn reconnect_with(&mut self, capability: &str) {
        self.indexed = client_with_index(&self.faulty.services, self.index.clone()).await;
        self.scanning = Client::logged_in(&self.faulty.services).await;
        self.compare(&format!("ENABLE {capability}")).await;
    }

    /// Opens a folder in both compared sessions. They use EXAMINE, so that both see the same `\Recent` flags.
    pub(super) async fn open(&mut self, folder: &str) {
        for client in [&mut self.indexed, &mut self.scanning] {
            client.command(&format!("EXAMINE \"{folder}\"")).await;
        }
    }

    /// `arguments` is the folder, which flags and a date may follow.
    pub(super) async fn append(&mut self, arguments: &str, message: &[u8]) {
        let answer = self.writer.append(arguments, message).await;
        assert!(answer.starts_with("tag OK"), "{answer}");
    }

    pub(super) async fn append_numbered(&mut self, folder: &str, numbers: impl Iterator<Item = u32>) {
        for number in numbers {
            self.append(folder, numbered_message(number).as_bytes()).await;
        }
    }

    /// Expunges a set of UIDs. The writer selects the folder.
    pub(super) async fn expunge(&mut self, folder: &str, uids: &str) {
        self.writer.command(&format!("SELECT {folder}")).await;
        self.writer
            .command(&format!(r"UID STORE {uids} +FLAGS (\Deleted)"))
            .await;
        self.writer.command(&format!("UID EXPUNGE {uids}")).await;
    }

    pub(super) fn key(&self) -> AccountKey {
        AccountKey::of(&self.account)
    }

    /// Returns the backlog.
    pub(super) async fn examine(&self, depth: Depth) -> u64 {
        Box::pin(self.updater.examine(&self.shelf, self.key(), depth))
            .await
            .unwrap()
    }

    /// Examines the account, and builds files until the backlog is zero.
    pub(super) async fn update(&self, depth: Depth) {
        let mut backlog = self.examine(depth).await;
        for _ in 0..100 {
            if backlog == 0 {
                return;
            }
            backlog = Box::pin(self.updater.build(&self.shelf, self.key())).await.unwrap();
        }
        panic!("the backlog stays at {backlog}");
    }

    /// Asserts that both sessions give the same response, and returns it with its bytes escaped.
    pub(super) async fn compare(&mut self, command: &str) -> String {
        let indexed = response(&mut self.indexed, command).await;
        let scanned = response(&mut self.scanning, command).await;
        assert_same_response(command, &indexed, &scanned);
        assert!(
            !scanned.contains(r"\ntag BAD") && !scanned.starts_with("tag BAD"),
            "{command}: {scanned}"
        );
        scanned
    }

    /// Like [`Self::compare`], and asserts that only the scan needs the bodies.
    pub(super) async fn compare_without_bodies(&mut self, command: &str) -> String {
        let expected = self.compare(command).await;
        self.faulty.groups.set_all(Fault::BlobsDamaged { good_reads: 0 });
        assert_same_response(command, &response(&mut self.indexed, command).await, &expected);
        let scanned = response(&mut self.scanning, command).await;
        assert!(scanned.contains("[CORRUPTION]"), "{command}: the scan has read no body");
        self.faulty.groups.clear_faults();
        expected
    }

    pub(super) async fn mailbox_key(&self, folder: &str) -> MailboxKey {
        let selected = self.account.mailbox(name(folder), Freshness::Latest).await.unwrap();
        MailboxKey::new(self.key(), &selected.info)
    }

    pub(super) fn account_dir(&self) -> PathBuf {
        let AccountKey { group, account } = self.key();
        self.dir.path().join(format!("index/{}-{}", group.0, account.0))
    }

    pub(super) async fn folder_dir(&self, folder: &str) -> PathBuf {
        let info = self
            .account
            .mailbox(name(folder), Freshness::Latest)
            .await
            .unwrap()
            .info;
        self.account_dir()
            .join(format!("{}-{}", info.id.0, info.uid_validity.get()))
    }

    /// The names of all files in the directory of a folder, in alphabetical order.
    pub(super) async fn file_names(&self, folder: &str) -> Vec<String> {
        let paths = files_below(&self.folder_dir(folder).await);
        Vec::from_iter(
            paths
                .iter()
                .map(|path| path.file_name().unwrap().to_string_lossy().into_owned()),
        )
    }

    /// Passes the only segment of a folder to `read`.
    pub(super) async fn read_segment<T: Send + 'static>(
        &self,
        folder: &str,
        read: impl FnOnce(&Segment<SegmentFile>) -> T + Send + 'static,
    ) -> T {
        let key = self.mailbox_key(folder).await;
        let spans = self.shelf.run(TIMEOUT, move |files| files.segments(key)).await.unwrap();
        assert_eq!(spans.len(), 1, "{spans:?}");
        let result = self.shelf.run(TIMEOUT, move |files| {
            files.read(key, spans[0], |segment| Ok(read(segment)))
        });
        result.await.unwrap()
    }

    /// The UIDs in the only segment of a folder.
    pub(super) async fn indexed_uids(&self, folder: &str) -> Vec<u32> {
        self.read_segment(folder, |segment| segment.uids().to_vec()).await
    }
}

async fn client_with_index(services: &TestServices, index: Index) -> Client {
    let mut context = Arc::into_inner(context(services)).unwrap();
    context.mail.index = index;
    let (client_end, server_end) = tokio::io::duplex(8 << 10);
    let connection = Connection::plain(server_end, Peer::Ip([127, 0, 0, 1].into()), None);
    tokio::spawn(serve(connection, Arc::new(context)));
    let mut client = Client::from_stream(Box::new(client_end));
    client.run("S: * OK …").await;
    client.command(&format!("LOGIN user1@demo.test {PASSWORD}")).await;
    client
}

/// The escaped response, without the progress lines of a slow machine.
pub(super) async fn response(client: &mut Client, command: &str) -> String {
    client
        .escaped_answer(command)
        .await
        .replace(r"* OK still searching\r\n", "")
}

/// Shows only the first difference, because a response can have megabytes.
fn assert_same_response(command: &str, indexed: &str, scanned: &str) {
    let common = indexed
        .bytes()
        .zip(scanned.bytes())
        .take_while(|(one, other)| one == other)
        .count();
    let excerpt = |text: &str| text[common.saturating_sub(300)..text.len().min(common + 300)].to_owned();
    assert!(
        indexed == scanned,
        "{command}\nthe responses differ at byte {common}\nindex: {}\nscan:  {}",
        excerpt(indexed),
        excerpt(scanned)
    );
}

/// Asserts that an escaped response is a successful SEARCH with these results.
pub(super) fn assert_found(response: &str, numbers: &str) {
    assert!(
        response.starts_with(&format!(r"* SEARCH {numbers}\r\ntag OK")),
        "{response}"
    );
}

/// A message in which `word7x` stands for the number 7, in the body and in each field that has a dictionary.
pub(super) fn numbered_message(number: u32) -> String {
    let (word, day, parent) = (format!("word{number}x"), number * 11 % 28 + 1, number / 3);
    format!(
        "From: {word}@from.test\r\nTo: {word}@to.test\r\nCc: {word}@cc.test\r\nBcc: {word}@bcc.test\r\nSubject: {word}\r\n\
         Date: {day} Jan 2020 00:00 +0000\r\nMessage-ID: <{number}@a>\r\nReferences: <{parent}@a>\r\n\r\ncommon {word}\r\n"
    )
}

/// All files below a directory, in alphabetical order. A missing directory has none.
pub(super) fn files_below(dir: &Path) -> Vec<PathBuf> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(dir).into_iter().flatten() {
        match entry.unwrap().path() {
            path if path.is_dir() => paths.extend(files_below(&path)),
            path => paths.push(path),
        }
    }
    paths.sort();
    paths
}
