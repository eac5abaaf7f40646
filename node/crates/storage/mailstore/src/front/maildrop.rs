//! A maildrop as one POP3 session sees it: the lock, the message list, and the update at QUIT (RFC 1939; DESIGN M9).

use mail_model::{MailboxId, Uid, UidValidity};

use super::{Account, Freshness, StoreError};
use crate::command::{LockMaildrop, Pop3Quit, UnlockMaildrop};
use crate::id::LockId;
use crate::limits::MESSAGES_PER_COPY;
use crate::query::{GetMaildrop, MaildropItem};

/// A locked POP3 maildrop. The session calls [`Maildrop::renew`] every [`crate::limits::MAILDROP_RENEW`] and ends with
/// [`Maildrop::quit`] or [`Maildrop::release`].
pub struct Maildrop {
    account: Account,
    holder: LockId,
    mailbox: MailboxId,
    uid_validity: UidValidity,
    items: Vec<MaildropItem>,
}

impl Account {
    /// Locks the maildrop and lists it. The list reflects all previously acknowledged changes.
    ///
    /// # Errors
    /// See [`StoreError`]; `MaildropInUse` when another session has it.
    pub async fn open_maildrop(&self) -> Result<Maildrop, StoreError> {
        let (account, holder) = (self.id(), LockId::random());
        self.run(
            LockMaildrop {
                account,
                holder,
                renew: false,
            },
            None,
        )
        .await?;
        let listed = self.list_maildrop(holder).await;
        if listed.is_err() {
            // Report the listing error. If the unlock fails, the lock expires.
            let _ = self.run(UnlockMaildrop { account, holder }, None).await;
        }
        listed
    }

    async fn list_maildrop(&self, holder: LockId) -> Result<Maildrop, StoreError> {
        let account = self.id();
        let mut page = self.query(Freshness::Latest, GetMaildrop { account, from: 0 }).await?;
        let (mailbox, uid_validity) = (page.mailbox, page.uid_validity);
        let mut items = page.items;
        while let Some(from) = page.next {
            page = self.query(Freshness::Seen, GetMaildrop { account, from }).await?;
            items.append(&mut page.items);
        }
        // Imported messages in the order that their old server gave them, then all others by UID.
        items.sort_by_key(|item| (item.order.is_none(), item.order, item.uid));
        Ok(Maildrop {
            account: self.clone(),
            holder,
            mailbox,
            uid_validity,
            items,
        })
    }
}

impl Maildrop {
    /// The messages; message number n of POP3 is item n - 1.
    #[must_use]
    pub fn items(&self) -> &[MaildropItem] {
        &self.items
    }

    /// The mailbox, to fetch messages from.
    #[must_use]
    pub fn mailbox(&self) -> MailboxId {
        self.mailbox
    }

    /// Renews the lock.
    ///
    /// # Errors
    /// See [`StoreError`]; `MaildropLockLost` if it expired and another session acquired it.
    pub async fn renew(&self) -> Result<(), StoreError> {
        let (account, holder) = (self.account.id(), self.holder);
        self.account
            .run(
                LockMaildrop {
                    account,
                    holder,
                    renew: true,
                },
                None,
            )
            .await
            .map(drop)
    }

    /// QUIT in the transaction state: expunges what DELE marked, and releases the lock. Send `+OK` only after `Ok`.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn quit(self, deleted: &[Uid]) -> Result<(), StoreError> {
        let mut deleted = deleted.to_vec();
        deleted.sort_unstable();
        let mut chunks: Vec<_> = deleted.chunks(MESSAGES_PER_COPY).collect();
        if chunks.is_empty() {
            chunks.push(&[]);
        }
        for uids in chunks {
            let command = Pop3Quit {
                account: self.account.id(),
                mailbox: self.mailbox,
                uid_validity: self.uid_validity,
                uids: uids.iter().copied().collect(),
                holder: self.holder,
            };
            self.account.run_deleting(command).await?;
        }
        Ok(())
    }

    /// The session ends without QUIT: nothing is deleted.
    ///
    /// # Errors
    /// See [`StoreError`]. The lock then expires by itself.
    pub async fn release(self) -> Result<(), StoreError> {
        let (account, holder) = (self.account.id(), self.holder);
        self.account.run(UnlockMaildrop { account, holder }, None).await
    }
}
