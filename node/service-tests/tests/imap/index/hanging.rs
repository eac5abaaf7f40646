//! A file that hangs costs only speed (DESIGN P4).

use std::fs::{self, OpenOptions};
use std::path::PathBuf;
use std::process::Command;

use indexer::Depth;
use mailbox::index::{Column, RecordPages};
use mailbox::limits::INDEX_READ_TIMEOUT;
use mailstore::front::SelectMode;
use node_base::testing::wait_until;
use tokio::time;

use super::fixture::{Fixture, assert_found, response};

const SEARCH: &str = "SEARCH BODY word7x";

/// A FIFO in the place of a file. Opening it for reading blocks until this value is dropped.
struct HangingFile(PathBuf);

impl HangingFile {
    fn replace(path: PathBuf) -> Self {
        fs::remove_file(&path).unwrap();
        assert!(Command::new("mkfifo").arg(&path).status().unwrap().success());
        Self(path)
    }
}

impl Drop for HangingFile {
    fn drop(&mut self) {
        // On Linux, opening a FIFO for reading and writing never blocks. It stays open, so that no later reader blocks either.
        std::mem::forget(OpenOptions::new().read(true).write(true).open(&self.0));
    }
}

async fn skip_timeout() {
    time::pause();
    time::advance(INDEX_READ_TIMEOUT).await;
    time::resume();
}

#[tokio::test]
async fn p4_a_hanging_file_delays_one_command_and_not_the_next_ones() {
    let mut fixture = Fixture::with_messages(32).await;
    fixture.append_numbered("INBOX", 33..=64).await;
    fixture.update(Depth::Changes).await;
    fixture.open("INBOX").await;
    let dir = fixture.folder_dir("INBOX").await;
    let hanging = HangingFile::replace(dir.join("1-32"));
    // A command that reads this empty file deletes it. That shows how far the command has got.
    let probe = dir.join("33-64");
    fs::write(&probe, "").unwrap();

    // A search reads its files concurrently, and starts the reads in order.
    let skip_after_probe = async {
        wait_until(async || !probe.exists()).await;
        skip_timeout().await;
    };
    let (delayed, ()) = tokio::join!(response(&mut fixture.indexed, SEARCH), skip_after_probe);
    assert_found(&delayed, "7");
    assert!(fixture.shelf.is_stalled());

    // The next commands use no file, so they have nothing to wait for.
    fs::write(&probe, "").unwrap();
    for command in [SEARCH, "SORT (DATE) UTF-8 ALL", "FETCH 1:* PREVIEW"] {
        fixture.compare(command).await;
    }
    assert!(probe.exists() && fixture.shelf.is_stalled());

    drop(hanging);
    wait_until(async || !fixture.shelf.is_stalled()).await;
    assert_found(&fixture.compare(SEARCH).await, "7");
    assert!(!probe.exists());
}

#[tokio::test]
async fn p4_a_command_reads_no_further_file_after_a_timeout() {
    let mut fixture = Fixture::with_messages(32).await;
    fixture.append_numbered("INBOX", 33..=64).await;
    fixture.update(Depth::Changes).await;
    let inbox = fixture.mailbox_key("INBOX").await.mailbox;
    let view = fixture.account.select(inbox, SelectMode::ReadOnly).await.unwrap();
    let positions = Vec::from_iter(0..64);
    let open = |positions| RecordPages::open(&fixture.index, &view, positions, &[Column::Preview], 32);
    let hanging = HangingFile::replace(fixture.folder_dir("INBOX").await.join("1-32"));

    let mut pages = open(&positions[..]).await;
    let (first_page, ()) = tokio::join!(pages.next(), skip_timeout());
    assert!(!first_page.unwrap().is_complete(0));
    drop(hanging);
    wait_until(async || !fixture.shelf.is_stalled()).await;
    assert!(!pages.next().await.unwrap().is_complete(0));

    let mut next_command = open(&positions[32..]).await;
    assert!(next_command.next().await.unwrap().is_complete(0));
}
