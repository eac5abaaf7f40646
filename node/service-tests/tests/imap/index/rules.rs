//! What the files may contain, and when they are written and removed.

use std::time::Duration;
use std::{fs, io, thread};

use indexer::{Depth, UpdateError};
use mail_index::{Builder, Query, Scope};
use mail_message::Accents;
use mailbox::index::UidSpan;
use mailstore::front::{DeletedFilter, Freshness};
use mailstore::testing::uid;
use tokio::time::Instant;

use super::commands::every_order;
use super::fixture::{Fixture, SHELF_FILE, TIMEOUT, assert_found};

const LIST_MESSAGES: &str = "FETCH 1:* (BODY.PEEK[HEADER.FIELDS (Subject)] PREVIEW)";

fn uids_except(missing: u32) -> Vec<u32> {
    (1..=40).filter(|uid| *uid != missing).collect()
}

/// The number of dictionaries of the INBOX in which some message may have `word`.
async fn dictionaries_with(fixture: &Fixture, word: &str) -> usize {
    let query = Query::new(word, Accents::Significant).unwrap();
    let count = fixture.read_segment("INBOX", move |segment| {
        let has_word = |scope: &Scope| {
            let matches = segment.find(&[*scope], &query).unwrap();
            (0..segment.uids().len()).any(|message| matches.get(message) != Some(false))
        };
        Scope::ALL.into_iter().filter(has_word).count()
    });
    count.await
}

#[tokio::test]
async fn a_purge_leaves_nothing_of_an_expunged_message() {
    let mut fixture = Fixture::with_messages(40).await;
    assert_eq!(dictionaries_with(&fixture, "word7x").await, Scope::ALL.len());
    fixture.expunge("INBOX", "7").await;
    fixture.update(Depth::Purge).await;
    assert_eq!(fixture.file_names("INBOX").await, ["1-40"]);
    assert_eq!(fixture.indexed_uids("INBOX").await, uids_except(7));
    assert_eq!(dictionaries_with(&fixture, "word7x").await, 0);

    // No lookup would find a word or record that belongs to no message. A new file has none.
    let path = fixture.folder_dir("INBOX").await.join("1-40");
    let purged = fs::read(&path).unwrap();
    fixture.update(Depth::Rebuild).await;
    assert!(fs::read(&path).unwrap() == purged);
}

#[tokio::test]
async fn a_folder_is_purged_even_if_few_or_no_messages_are_left() {
    let mut fixture = Fixture::with_messages(40).await;
    fixture.expunge("INBOX", "3:40").await;
    fixture.update(Depth::Purge).await;
    assert_eq!(fixture.indexed_uids("INBOX").await, [1, 2]);
    fixture.expunge("INBOX", "1:2").await;
    fixture.update(Depth::Purge).await;
    assert!(!fixture.folder_dir("INBOX").await.exists());
}

#[tokio::test]
async fn the_files_of_a_deleted_folder_vanish() {
    let mut fixture = Fixture::with_messages(40).await;
    fixture.writer.command("CREATE Old").await;
    fixture.append_numbered("Old", 1..=40).await;
    fixture.update(Depth::Changes).await;
    let dir = fixture.folder_dir("Old").await;
    assert!(dir.exists());
    fixture.writer.command("DELETE Old").await;
    fixture.update(Depth::Purge).await;
    assert!(!dir.exists());
    assert_eq!(fixture.file_names("INBOX").await, ["1-40"]);
}

#[tokio::test]
async fn the_files_of_an_erased_account_vanish() {
    let fixture = Fixture::with_messages(40).await;
    assert!(fixture.account_dir().exists());
    let (store, key) = (&fixture.faulty.services.store, fixture.key());
    while !store.erase_batch(key.account, key.group).await.unwrap() {}
    assert!(fixture.account.list(Freshness::Latest).await.is_err());
    fixture.update(Depth::Purge).await;
    assert!(!fixture.account_dir().exists());
    assert!(fixture.index.shelf_of(key).is_none());
}

#[tokio::test]
async fn nothing_is_written_to_a_bare_mount_point() {
    let mut fixture = Fixture::new().await;
    let shelf_file = fixture.dir.path().join(SHELF_FILE);
    fs::remove_file(&shelf_file).unwrap();
    fixture.append_numbered("INBOX", 1..=40).await;
    assert_eq!(fixture.examine(Depth::Purge).await, 40);
    let result = Box::pin(fixture.updater.build(&fixture.shelf, fixture.key())).await;
    assert!(matches!(result, Err(UpdateError::Files(_))), "{result:?}");
    fixture.open("INBOX").await;
    assert_found(&fixture.compare("SEARCH BODY word7x").await, "7");
    assert_eq!(fs::read_dir(fixture.dir.path()).unwrap().count(), 0);

    fs::write(&shelf_file, "").unwrap();
    fixture.update(Depth::Changes).await;
    assert_eq!(fixture.file_names("INBOX").await, ["1-40"]);
}

#[tokio::test]
async fn shelf_that_vanishes_during_a_write_is_not_created_again() {
    let fixture = Fixture::with_messages(40).await;
    let (mailbox, span) = (fixture.mailbox_key("INBOX").await, UidSpan { first: 1, last: 40 });
    let (dir, elsewhere) = (fixture.dir.path().to_owned(), tempfile::tempdir().unwrap());
    let is_created = fixture.shelf.run(TIMEOUT, move |files| {
        let unplugged = elsewhere.path().join("shelf");
        thread::scope(|scope| {
            let writer = scope.spawn(|| (0..5_000).for_each(|_| drop(files.write(mailbox, span, b""))));
            while !writer.is_finished() {
                fs::rename(&dir, &unplugged)?;
                thread::sleep(Duration::from_micros(200));
                if dir.exists() {
                    return Ok(true);
                }
                fs::rename(&unplugged, &dir)?;
                thread::sleep(Duration::from_micros(200));
            }
            io::Result::Ok(false)
        })
    });
    assert!(!is_created.await.unwrap());
}

#[tokio::test]
async fn leftovers_of_an_interrupted_merge_are_ignored_and_removed() {
    let mut fixture = Fixture::with_messages(32).await;
    let dir = fixture.folder_dir("INBOX").await;
    let first_file = fs::read(dir.join("1-32")).unwrap();
    let add_leftovers = || {
        for name in ["1-32", "new"] {
            fs::write(dir.join(name), &first_file).unwrap();
        }
    };
    for first in [33, 65, 97] {
        fixture.append_numbered("INBOX", first..first + 32).await;
        fixture.update(Depth::Changes).await;
    }
    assert_eq!(fixture.file_names("INBOX").await, ["1-128"]);

    add_leftovers();
    fixture.open("INBOX").await;
    assert_found(
        &fixture
            .compare_without_bodies("SEARCH OR BODY word7x BODY word128x")
            .await,
        "7 128",
    );
    fixture.update(Depth::Purge).await;
    assert_eq!(fixture.file_names("INBOX").await, ["1-128"]);

    // Writing the next file removes them too.
    add_leftovers();
    fixture.append_numbered("INBOX", 129..=160).await;
    fixture.update(Depth::Changes).await;
    assert_eq!(fixture.file_names("INBOX").await, ["1-128", "129-160"]);
}

#[tokio::test]
async fn p3_a_message_that_was_unreadable_while_indexing_is_still_reported() {
    let mut fixture = Fixture::new().await;
    fixture.append_numbered("INBOX", 1..=40).await;
    fixture.faulty.damage(&fixture.account, uid(3), 0).await;
    fixture.update(Depth::Changes).await;
    // A rewritten file must not rule the message out either.
    fixture.expunge("INBOX", "40").await;
    fixture.update(Depth::Purge).await;
    assert_eq!(fixture.indexed_uids("INBOX").await, uids_except(40));

    fixture.open("INBOX").await;
    for command in [
        "SEARCH BODY common",
        "SEARCH TEXT absent",
        "SEARCH HEADER To absent",
        LIST_MESSAGES,
    ] {
        let response = fixture.compare(command).await;
        assert!(response.contains("the message with UID 3 is damaged"), "{response}");
    }
    assert_found(&fixture.compare("SEARCH SUBJECT word3x").await, "3");
    for command in every_order() {
        fixture.compare(&command).await;
    }
    fixture.faulty.groups.clear_faults();
    assert_found(&fixture.compare("SEARCH BODY word3x").await, "3");
}

#[tokio::test]
async fn a_file_that_lacks_a_live_message_is_rebuilt_by_a_purge() {
    let mut fixture = Fixture::with_messages(40).await;
    let label = fixture.mailbox_key("INBOX").await.label();
    let incomplete = fixture.read_segment("INBOX", move |segment| {
        let mut builder = Builder::default();
        builder.copy(segment, &uids_except(20)).unwrap();
        builder.finish(&label)
    });
    let incomplete = incomplete.await;
    fs::write(fixture.folder_dir("INBOX").await.join("1-40"), incomplete).unwrap();
    assert_eq!(fixture.indexed_uids("INBOX").await, uids_except(20));
    assert_found(&fixture.compare("SEARCH BODY word20x").await, "20");
    fixture.compare(LIST_MESSAGES).await;

    fixture.update(Depth::Purge).await;
    assert_eq!(fixture.indexed_uids("INBOX").await, Vec::from_iter(1..=40_u32));
    assert_found(&fixture.compare_without_bodies("SEARCH BODY word20x").await, "20");
}

#[tokio::test]
async fn the_index_does_not_answer_for_a_message_that_is_permanently_gone() {
    let mut fixture = Fixture::with_messages(40).await;
    fixture.writer.command("SELECT INBOX").await;
    fixture.writer.command(r"STORE 4 +FLAGS (\Deleted)").await;
    fixture.open("INBOX").await;
    fixture.writer.command("EXPUNGE").await;
    let selection = fixture
        .account
        .select_to_purge(&DeletedFilter::default())
        .await
        .unwrap();
    let progress = fixture
        .account
        .purge_selection(&selection, Instant::now() + TIMEOUT)
        .await;
    assert_eq!(progress.processed.messages, 1);

    // At the end of the first search, the sessions learn of the expunge and hold it back.
    for _ in 0..2 {
        assert_found(&fixture.compare("SEARCH BODY word4").await, "40");
    }
    assert!(fixture.compare(LIST_MESSAGES).await.contains("tag NO [EXPUNGEISSUED]"));
    for command in every_order() {
        fixture.compare(&command).await;
    }
}
