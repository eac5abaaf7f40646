//! Restores of an account from a backup that is older or newer than its move.

use std::time::Duration;

use mail_model::{GroupId, MailboxName};
use mailstore::Account;
use mailstore::front::{DeletedFilter, Freshness, RestoreFilter, RestoreMode, RestoreSpace};
use mailstore::testing::{TWO, message, name};
use replication::PIECE_BYTES;
use tokio::time::Instant;

use super::world::{World, append};

struct Unlimited;

impl RestoreSpace for Unlimited {
    async fn reserve(&mut self, _: GroupId, _: u64) -> Result<(), String> {
        Ok(())
    }
}

async fn restore(account: &Account, backup: &Account, folder: &str) {
    let filter = RestoreFilter {
        folders: vec![name(folder)],
        ..RestoreFilter::default()
    };
    let mode = RestoreMode::InPlace { with_copies: false };
    let selection = account.select_to_restore(backup, &filter, &mode).await.unwrap();
    let bytes = account.bytes_to_restore(backup, &selection).await.unwrap();
    assert!(bytes < PIECE_BYTES as u64, "the large body needs no space");
    account.restore(backup, &selection, &mut Unlimited, drop).await.unwrap();
}

async fn undelete_all(account: &Account) {
    let deleted = account.select_deleted(&DeletedFilter::default()).await.unwrap();
    let deadline = Instant::now() + Duration::from_secs(60);
    account.undelete(&deleted, deadline).await.has_more.unwrap();
}

async fn count(account: &Account, folder: &str) -> u32 {
    let mailbox = account.mailbox(name(folder), Freshness::Latest).await.unwrap();
    mailbox.info.messages
}

#[tokio::test(start_paused = true)]
async fn undelete_adds_nothing_that_a_restore_has_brought_back() {
    for (is_backup_older, restored_folder) in [(true, "A"), (true, "B"), (false, "B")] {
        let world = World::new().await;
        let account = world.handle().await;
        account.rename(MailboxName::inbox(), name("A")).await.unwrap();
        // Both folders have this message, with separate bodies.
        append(&account, &message(1)).await;
        account.rename(MailboxName::inbox(), name("B")).await.unwrap();
        let (older_logs, blobs) = (world.logs(), world.blobs(account.group()));
        world.move_to(TWO).await;
        let logs = if is_backup_older { older_logs } else { world.logs() };
        let backup = World::with_logs(world.account, logs).handle().await;
        let account = world.handle().await;
        for folder in ["A", "B"] {
            account.delete(name(folder)).await.unwrap();
        }

        restore(&account, &backup, restored_folder).await;
        undelete_all(&account).await;
        let counts = (count(&account, "A").await, count(&account, "B").await);
        assert_eq!((counts, world.blobs(TWO)), ((3, 1), blobs), "{restored_folder}");
        world.check().await;
    }
}

#[tokio::test(start_paused = true)]
async fn identical_messages_that_changed_their_folder_after_the_backup_get_a_body_each() {
    let world = World::new().await;
    let account = world.handle().await;
    append(&account, &message(1)).await;
    let backup = World::with_logs(world.account, world.logs()).handle().await;
    account.rename(MailboxName::inbox(), name("A")).await.unwrap();
    world.move_to(TWO).await;
    let account = world.handle().await;
    account.delete(name("A")).await.unwrap();

    restore(&account, &backup, "INBOX").await;
    undelete_all(&account).await;
    assert_eq!(count(&account, "INBOX").await + count(&account, "A").await, 4);
}
