//! Random changes to the mail and to the index files, between comparisons.

use std::fs;

use indexer::Depth;
use mail_model::GroupId;
use mailbox::limits::INDEX_BATCH_MESSAGES;
use mailstore::front::{DeletedFilter, RestoreFilter, RestoreMode, RestoreSpace};
use mailstore::testing::name;
use node_testing::faults::Fault;
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::time::Instant;

use super::commands::{Commands, View};
use super::fixture::{Fixture, TIMEOUT, files_below};
use super::mail::{self, pick};
use crate::harness::deliver;

/// Has all of the initial mail, and never changes.
pub(super) const POOL: &str = "Pool";
/// The folders that change. They get copies from [`POOL`].
const FOLDERS: [&str; 3] = ["INBOX", "One", "Two"];

struct Unlimited;

impl RestoreSpace for Unlimited {
    async fn reserve(&mut self, _: GroupId, _: u64) -> Result<(), String> {
        Ok(())
    }
}

/// An account that changes at random. It prints its steps, so that a failing test shows them.
pub(super) struct Scenario {
    pub(super) fixture: Fixture,
    pub(super) rng: SmallRng,
    pub(super) commands: Commands,
}

impl Scenario {
    /// Fills all folders, and indexes them in several steps.
    pub(super) async fn new(rng: SmallRng, messages: &[Vec<u8>]) -> Self {
        let (fixture, commands) = (Fixture::new().await, Commands::default());
        let mut scenario = Self { fixture, rng, commands };
        for folder in [POOL, "One", "Two"] {
            scenario.write(&format!("CREATE {folder}")).await;
        }
        for _ in 0..6 {
            scenario.deliver().await;
        }
        scenario.write("SELECT INBOX").await;
        scenario.write(&format!("COPY 1:* {POOL}")).await;
        for batch in messages.chunks(INDEX_BATCH_MESSAGES) {
            for message in batch {
                scenario.append(POOL, message).await;
            }
            scenario.fixture.update(Depth::Changes).await;
        }
        for folder in FOLDERS {
            scenario.grow(folder, 2).await;
        }
        scenario
    }

    async fn write(&mut self, command: &str) -> Vec<String> {
        println!("writer: {command}");
        self.fixture.writer.command(command).await
    }

    /// Selects a folder in the writer, and returns its UIDs.
    async fn select(&mut self, folder: &str) -> Vec<u32> {
        self.write(&format!("SELECT \"{folder}\"")).await;
        let lines = self.fixture.writer.command("UID SEARCH ALL").await;
        let uids = lines.iter().find_map(|line| line.strip_prefix("* SEARCH")).unwrap();
        uids.split_whitespace().map(|uid| uid.parse().unwrap()).collect()
    }

    /// Selects a folder in the writer, and returns a set of `count` of its UIDs, or of all if it has fewer.
    async fn choose(&mut self, folder: &str, count: usize) -> String {
        let mut uids = self.select(folder).await;
        while uids.len() > count {
            uids.remove(self.rng.random_range(0..uids.len()));
        }
        let set = Vec::from_iter(uids.iter().map(u32::to_string)).join(",");
        if set.is_empty() { "1:*".to_owned() } else { set }
    }

    async fn append(&mut self, folder: &str, message: &[u8]) {
        let flags = pick(&mut self.rng, &["", r"\Seen", r"\Seen \Flagged", "work"]);
        let day = self.rng.random_range(1..29);
        self.commands.add_message(message);
        let arguments = format!("{folder} ({flags}) \"{day:02}-Jan-2020 00:30:00 +0100\"");
        self.fixture.append(&arguments, message).await;
    }

    /// Delivers a message with trace fields to the INBOX. With SMTPUTF8 it has a downgraded form.
    async fn deliver(&mut self) {
        let from = pick(
            &mut self.rng,
            &[
                "<ann@a.example>",
                "<ann@a.example> SMTPUTF8",
                "<jörg@a.example> SMTPUTF8",
            ],
        );
        let message = mail::utf8_message(&mut self.rng);
        self.commands.add_message(message.as_bytes());
        // These fields resemble those that the delivery adds.
        self.commands
            .add_message(b"Return-Path: <ann@a.example>\r\nReceived: from a by mail.demo.test\r\n\r\n");
        deliver(&self.fixture.faulty.node, from, &message).await;
    }

    async fn copy(&mut self, from: &str, count: usize, to: &str) {
        let set = self.choose(from, count).await;
        self.write(&format!("UID COPY {set} {to}")).await;
    }

    async fn expunge(&mut self, folder: &str, count: usize) {
        let set = self.choose(folder, count).await;
        println!("expunge {set}");
        self.fixture.expunge(folder, &set).await;
    }

    /// Adds messages and indexes them, batch by batch. Four batches cause a merge, which drops the expunged messages.
    async fn grow(&mut self, folder: &str, batches: usize) {
        for _ in 0..batches {
            self.copy(POOL, INDEX_BATCH_MESSAGES, folder).await;
            self.fixture.update(Depth::Changes).await;
            self.expunge(folder, 3).await;
        }
    }

    /// Changes the mail, and returns the folder in which the change shows.
    pub(super) async fn change_mail(&mut self) -> String {
        let (folder, other) = (pick(&mut self.rng, &FOLDERS), pick(&mut self.rng, &FOLDERS));
        let count = pick(&mut self.rng, &[1, 5, 20, 40]);
        match self.rng.random_range(0..11) {
            0 => {
                println!("append {count} to {folder}");
                for _ in 0..count {
                    let message = mail::message(&mut self.rng);
                    self.append(folder, &message).await;
                }
                self.deliver().await;
            }
            1 | 2 => self.expunge(folder, count).await,
            3 => self.copy(other, count, folder).await,
            4 if other != folder => {
                let set = self.choose(other, count).await;
                self.write(&format!("UID MOVE {set} {folder}")).await;
            }
            4 | 5 => self.grow(folder, 4).await,
            6 => {
                self.write("DELETE Two").await;
                self.write("RENAME INBOX Two").await;
                self.copy("Two", 40, "INBOX").await;
                return pick(&mut self.rng, &["INBOX", "Two"]).to_owned();
            }
            7 => {
                // The same UIDs get other messages.
                self.write("DELETE One").await;
                self.write("CREATE One").await;
                self.copy(POOL, 70, "One").await;
                return "One".to_owned();
            }
            8 => self.undelete(folder).await,
            9 => return Box::pin(self.restore(folder)).await,
            _ => {
                let set = self.choose(folder, count).await;
                self.write(&format!(r"UID STORE {set} FLAGS (\Flagged work)")).await;
            }
        }
        folder.to_owned()
    }

    async fn undelete(&mut self, folder: &str) {
        self.expunge(folder, 10).await;
        println!("undelete in {folder}");
        // Without `with_copies`, the copies in the pool would count as present.
        let filter = DeletedFilter {
            folder: Some(name(folder)),
            with_copies: true,
            ..DeletedFilter::default()
        };
        let account = &self.fixture.account;
        let selection = account.select_deleted(&filter).await.unwrap();
        assert!(
            !account
                .undelete(&selection, Instant::now() + TIMEOUT)
                .await
                .has_more
                .unwrap()
        );
    }

    /// Restores a folder beside itself, with the account as its own backup. Returns the name of the new folder.
    async fn restore(&mut self, folder: &str) -> String {
        println!("restore {folder}");
        let filter = RestoreFilter {
            folders: vec![name(folder)],
            ..RestoreFilter::default()
        };
        let mode = RestoreMode::Beside {
            top: "Restored".to_owned(),
            lifetime_ms: 100_000_000,
            is_visible: true,
        };
        let account = &self.fixture.account;
        let selection = account.select_to_restore(account, &filter, &mode).await.unwrap();
        account
            .restore(account, &selection, &mut Unlimited, drop)
            .await
            .unwrap();
        selection.folders[0].target.as_str().to_owned()
    }

    /// Updates the index completely, partly or not at all.
    pub(super) async fn update_index(&mut self) {
        let depth = pick(
            &mut self.rng,
            &[Depth::Changes, Depth::Gaps, Depth::Gaps, Depth::Purge, Depth::Purge],
        );
        let (fixture, good_reads) = (&self.fixture, self.rng.random_range(0..60));
        match self.rng.random_range(0..12) {
            0 => {}
            1 => {
                println!("only examine: {depth:?}");
                fixture.examine(depth).await;
            }
            2 => {
                println!("update while bodies become unreadable: {depth:?}");
                fixture.faulty.groups.set_all(Fault::BlobsDamaged { good_reads });
                fixture.update(depth).await;
                fixture.faulty.groups.clear_faults();
            }
            3 => {
                println!("rebuild");
                fixture.update(Depth::Rebuild).await;
            }
            _ => {
                println!("update: {depth:?}");
                fixture.update(depth).await;
            }
        }
    }

    /// Damages one file of a folder, if it has any.
    pub(super) async fn damage_file(&mut self, folder: &str) {
        let paths = files_below(&self.fixture.folder_dir(folder).await);
        if paths.is_empty() {
            return;
        }
        let rng = &mut self.rng;
        let path = &paths[rng.random_range(0..paths.len())];
        let mut bytes = fs::read(path).unwrap();
        let damage = pick(
            rng,
            &["delete", "truncate", "flip bits", "flip bits", "change version", "swap"],
        );
        println!("{damage}: {}", path.display());
        match damage {
            "truncate" => bytes.truncate(rng.random_range(0..=bytes.len())),
            "flip bits" if !bytes.is_empty() => {
                for _ in 0..pick(rng, &[1, 10]) {
                    let offset = rng.random_range(0..bytes.len());
                    bytes[offset] ^= 1_u8 << rng.random_range(0..8_u32);
                }
            }
            "change version" if bytes.len() >= 8 => {
                bytes[4..8].copy_from_slice(&pick(rng, &[0, u32::MAX]).to_le_bytes())
            }
            "swap" => {
                let others = files_below(&self.fixture.account_dir());
                let other = &others[rng.random_range(0..others.len())];
                let own_bytes = std::mem::replace(&mut bytes, fs::read(other).unwrap());
                fs::write(other, own_bytes).unwrap();
            }
            _ => return fs::remove_file(path).unwrap(),
        }
        fs::write(path, bytes).unwrap();
    }

    /// Opens a folder in the compared sessions. Sometimes the writer then removes messages, of which they are not told.
    pub(super) async fn open(&mut self, folder: &str) -> View {
        let uids = self.select(folder).await;
        let has_unreported_expunges = FOLDERS.contains(&folder) && self.rng.random_bool(0.4);
        if has_unreported_expunges {
            let set = self.choose(folder, 10).await;
            // Flags change first, so that the compared sessions have nothing to report.
            self.write(&format!(r"UID STORE {set} +FLAGS (\Deleted)")).await;
            self.fixture.open(folder).await;
            if self.rng.random_bool(0.5) {
                self.write(&format!("UID EXPUNGE {set}")).await
            } else {
                self.write(&format!("UID MOVE {set} Archive")).await
            };
            if self.rng.random_bool(0.5) {
                println!("purge");
                self.fixture.update(Depth::Purge).await;
            }
        } else {
            self.fixture.open(folder).await;
        }
        View {
            uids,
            has_unreported_expunges,
        }
    }
}
