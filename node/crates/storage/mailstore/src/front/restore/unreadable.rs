//! Finds the messages of an account that are intact on no replica. A cluster restored from a backup has such messages if that
//! backup had lost files.

use mail_model::{MailboxId, Uid};

use crate::front::{Account, Freshness, StoreError};
use crate::limits::{DETAILS_PER_QUERY, PAGE_ROWS, RESTORE_STEP_BYTES};
use crate::query::Summary;
use crate::rejection::Rejection;

/// What one step of [`Account::find_unreadable`] has found.
#[derive(Debug, Default)]
pub struct Unreadable {
    /// The unreadable messages, each with the name of its mailbox.
    pub messages: Vec<(String, Summary)>,
    /// The mailbox and the UID at which the next step begins. `None` after the last one.
    pub next: Option<(MailboxId, u32)>,
}

impl Account {
    /// Reads messages from a mailbox and a UID on, in the order of the ids of their mailboxes. One step reads about
    /// [`RESTORE_STEP_BYTES`], or [`PAGE_ROWS`] small messages.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn find_unreadable(
        &self,
        (first_mailbox, first_uid): (MailboxId, u32),
    ) -> Result<Unreadable, StoreError> {
        let mut mailboxes = self.list(Freshness::Latest).await?.mailboxes;
        mailboxes.retain(|info| info.id >= first_mailbox && info.messages > 0);
        mailboxes.sort_by_key(|info| info.id);
        let (mut found, mut bytes) = (Unreadable::default(), 0);
        for info in mailboxes {
            let from = if info.id == first_mailbox { first_uid } else { 1 };
            let page = match self.hot_page(info.id, from, u32::MAX).await {
                Err(StoreError::Rejected(Rejection::NoSuchMailbox)) => continue,
                page => page?,
            };
            let (mut uids, mut next) = (Vec::new(), page.next);
            for message in page.messages() {
                let (uid, row) = message?;
                if bytes >= RESTORE_STEP_BYTES {
                    next = Some(uid.get());
                    break;
                }
                bytes += u64::from(row.size).max(RESTORE_STEP_BYTES / PAGE_ROWS as u64);
                uids.push(uid);
            }
            // A concurrently expunged message has no body either. The second check excludes it.
            let suspects = Vec::from_iter(
                self.unreadable_of(info.id, &uids)
                    .await?
                    .iter()
                    .map(|summary| summary.uid),
            );
            let unreadable = self.unreadable_of(info.id, &suspects).await?.into_iter();
            found
                .messages
                .extend(unreadable.map(|summary| (info.name.clone(), summary)));
            found.next = next.map(|uid| (info.id, uid));
            if found.next.is_some() {
                break;
            }
        }
        Ok(found)
    }

    /// Reads these messages of a mailbox, whose UIDs must ascend, and returns those that are intact on no replica.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn unreadable_of(&self, mailbox: MailboxId, uids: &[Uid]) -> Result<Vec<Summary>, StoreError> {
        let mut unreadable = Vec::new();
        for mut remaining_uids in uids.chunks(DETAILS_PER_QUERY) {
            while !remaining_uids.is_empty() {
                let mut messages = self.next_details(mailbox, &mut remaining_uids, false).await?;
                messages.retain(|message| !message.summary.expunged);
                let are_intact = self.verify_bodies(&messages, vec![true; messages.len()]).await?;
                let lost = messages.into_iter().zip(are_intact).filter(|(_, is_intact)| !is_intact);
                unreadable.extend(lost.map(|(message, _)| message.summary));
            }
        }
        Ok(unreadable)
    }
}
