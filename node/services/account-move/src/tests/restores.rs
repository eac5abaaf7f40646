//! Restores of an account from a backup that is older or newer than its move.

use std::time::Duration;

use mail_model::{GroupId, MailboxName};
use mailstore::front::{DeletedFilter, Freshness, RestoreFilter, RestoreMode, RestoreSpace};
use mailstore::testing::{TWO, message, name};
use tokio::time::Instant;

use super::world::{World, append};

struct Unlimited;

impl RestoreSpace for Unlimited {
    async fn reserve(&mut self, _: GroupId, _: u64) -> Result<(), String> {
        Ok(())
    }
}

#[tokio::test(start_paused = true)]
async fn undelete_adds_nothing_that_a_restore_has_brought_back() {
    for is_backup_older in [true, false] {
        let world = World::new().await;
        // The account now has this message twice, with separate bodies.
        append(&world.handle().await, &message(1)).await;
        let account = world.handle().await;
        account.rename(MailboxName::inbox(), name("Work")).await.unwrap();
        let (older_logs, blobs) = (world.logs(), world.blobs(account.group()));
        world.move_to(TWO).await;
        let logs = if is_backup_older { older_logs } else { world.logs() };
        let backup = World::with_logs(world.account, logs).handle().await;
        let account = world.handle().await;
        account.delete(name("Work")).await.unwrap();

        let (filter, mode) = (RestoreFilter::default(), RestoreMode::InPlace { with_copies: false });
        let selection = account.select_to_restore(&backup, &filter, &mode).await.unwrap();
        account
            .restore(&backup, &selection, &mut Unlimited, drop)
            .await
            .unwrap();
        let deleted = account.select_deleted(&DeletedFilter::default()).await.unwrap();
        let deadline = Instant::now() + Duration::from_secs(60);
        account.undelete(&deleted, deadline).await.has_more.unwrap();

        let work = account.mailbox(name("Work"), Freshness::Latest).await.unwrap();
        assert_eq!((work.info.messages, world.blobs(TWO)), (4, blobs), "{is_backup_older}");
        world.check().await;
    }
}
