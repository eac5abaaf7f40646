//! Notes in an event that the mail about it has not reached some participants (RFC 6638 3.2.9).
//!
//! Invariant: the Message-ID of a mail ends with the id of its event, so that a bounce needs no other record.

use cluster_directory::Read;
use delivery::{BounceListener, BouncedMessage, send_right};
use futures::future::BoxFuture;
use mail_model::{Address, ItemId, SendRight};
use mailstore::query::ItemRef;
use mailstore::{Account, DeliveryId};

use crate::context::Scheduling;
use crate::error::Result;
use crate::snapshot::{Former, Prepared, Snapshot, with_attempts};

/// The part of a Message-ID before the `@`. `event` is `None` if it was deleted.
pub(super) fn message_id(identity: [u8; 16], cursor: u32, event: Option<ItemId>) -> String {
    let event = event.map(|event| format!(".{event}")).unwrap_or_default();
    format!("{}.{cursor}{event}", DeliveryId(identity))
}

fn event_of(message_id: &str) -> Option<ItemId> {
    ItemId::parse(message_id.split('@').next()?.rsplit('.').next()?)
}

impl BounceListener for Scheduling {
    fn bounced(&self, message: BouncedMessage) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            // The sender has the bounce, so a failure loses nothing.
            if let Some(event) = event_of(&message.message_id).filter(|_| self.is_on())
                && let Err(error) = self.mark_bounced(event, &message).await
            {
                tracing::debug!(%error, "failed to note a bounce in an event");
            }
        })
    }
}

impl Scheduling {
    async fn mark_bounced(&self, event: ItemId, message: &BouncedMessage) -> Result<()> {
        let directory = &self.delivery.directory;
        // A client can submit any Message-ID.
        if send_right(directory, message.submitter, &message.sender).await? == SendRight::None {
            return Ok(());
        }
        let Some(owner) = directory.holder_of(&message.sender, Read::Local).await? else {
            return Ok(());
        };
        let Some(record) = directory.account(owner, Read::Local).await? else {
            return Ok(());
        };
        let account = self.access().own(owner, record.group);
        self.mark_undelivered(&account, event, &message.recipients).await
    }

    pub(super) async fn mark_undelivered(
        &self,
        account: &Account,
        event: ItemId,
        recipients: &[Address],
    ) -> Result<()> {
        with_attempts(|| self.try_mark_undelivered(account, event, recipients.to_vec())).await
    }

    async fn try_mark_undelivered(
        &self,
        account: &Account,
        event: ItemId,
        recipients: Vec<Address>,
    ) -> Result<Option<()>> {
        let snapshot = Snapshot::read(self, account).await?;
        let Some(item) = snapshot.item(ItemRef::Id(event)).await? else {
            return Ok(Some(()));
        };
        let former = Former::of(item)?;
        let mut scheduler = snapshot.scheduler(former.row.place.collection);
        let mark = move || {
            let write = scheduler.undelivered(&former.parse()?, &recipients)?;
            Prepared::new(write, former.row.place.clone(), Some(&former))
        };
        let prepared = self.run_heavy(account, mark).await??;
        Ok(snapshot.commit(prepared, None).await?.map(|_| ()))
    }
}
