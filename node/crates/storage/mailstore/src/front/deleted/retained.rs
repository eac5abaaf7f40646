//! Reads the mail that an account retains for undelete, and finds its remaining copies in mailboxes.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, LogIndex, MailboxId, ModSeq};

use crate::front::{Account, Freshness, StoreError};
use crate::limits::COPY_SCAN_PASSES_MAX;
use crate::query::{DeletedMessage, DeletedPage, GetDeleted};
use crate::record::MailboxLocation;
use crate::rejection::Rejection;

/// One message that is retained for undelete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DeletedMail {
    /// When the message was deleted, in milliseconds since 1970.
    pub deleted_ms: u64,
    /// Whether the message was deleted together with its mailbox.
    pub is_mailbox_deletion: bool,
    /// Who has deleted it, unless the owner has.
    pub deleted_by: Option<AccountId>,
    /// The message.
    pub message: DeletedMessage,
    pub(super) deletion: ModSeq,
    /// The index of the message's mailbox in [`RetainedMail::locations`].
    pub(super) location_index: usize,
}

impl DeletedMail {
    /// A text that names this message among the deleted mail of its account.
    #[must_use]
    pub fn id(&self) -> String {
        format!("{}-{}", self.deletion, self.message.uid)
    }
}

/// The DELETE of a mailbox.
pub(super) struct MailboxDeletion {
    pub(super) deletion: ModSeq,
    pub(super) deleted_ms: u64,
    /// The index of the mailbox in [`RetainedMail::locations`].
    pub(super) location_index: usize,
}

/// All mail that an account retains for undelete, oldest deletion first.
#[derive(Default)]
pub(super) struct RetainedMail {
    pub(super) locations: Vec<MailboxLocation>,
    pub(super) mailbox_deletions: BTreeMap<MailboxId, MailboxDeletion>,
    pub(super) mail: Vec<DeletedMail>,
}

impl Account {
    /// Reads the retained mail from a deletion and a UID within it.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn deleted_page(&self, from: (ModSeq, u32), freshness: Freshness) -> Result<DeletedPage, StoreError> {
        let account = self.id();
        self.query(freshness, GetDeleted { account, from }).await
    }

    /// All retained messages, with the mailboxes that they were in.
    pub(in crate::front) async fn retained_messages(&self) -> Result<Vec<(MailboxId, DeletedMessage)>, StoreError> {
        let RetainedMail { locations, mail, .. } = self.retained_mail().await?;
        let with_mailbox = |mail: DeletedMail| (locations[mail.location_index].mailbox, mail.message);
        Ok(mail.into_iter().map(with_mailbox).collect())
    }

    pub(super) async fn retained_mail(&self) -> Result<RetainedMail, StoreError> {
        let (mut retained, mut location_indexes) = (RetainedMail::default(), BTreeMap::new());
        let (mut next, mut freshness) = (Some((ModSeq(0), 0)), Freshness::Latest);
        while let Some(from) = next {
            let page = self.deleted_page(from, freshness).await?;
            (next, freshness) = (page.next, Freshness::Seen);
            for part in page.parts {
                let (deletion, deleted_ms, mailbox) = (part.deletion, part.deleted_ms, part.location.mailbox);
                let location =
                    *location_indexes
                        .entry(part.location)
                        .or_insert_with_key(|location: &MailboxLocation| {
                            retained.locations.push(location.clone());
                            retained.locations.len() - 1
                        });
                if part.is_mailbox_deletion {
                    let removal = MailboxDeletion {
                        deletion,
                        deleted_ms,
                        location_index: location,
                    };
                    retained.mailbox_deletions.insert(mailbox, removal);
                }
                retained.mail.extend(part.messages.iter().map(|message| DeletedMail {
                    deleted_ms,
                    is_mailbox_deletion: part.is_mailbox_deletion,
                    deleted_by: part.deleted_by,
                    message: *message,
                    deletion,
                    location_index: location,
                }));
            }
        }
        Ok(retained)
    }

    /// The names of the mailboxes that have messages with these bodies.
    ///
    /// A message may move concurrently into a mailbox that was already scanned, so this rescans newly added messages.
    pub(super) async fn find_copies(
        &self,
        bodies: &BTreeSet<LogIndex>,
    ) -> Result<BTreeMap<String, Bodies>, StoreError> {
        let (mut copies_by_mailbox, mut scanned_uid_next) = (BTreeMap::<String, Bodies>::new(), BTreeMap::new());
        for _ in 0..COPY_SCAN_PASSES_MAX {
            let mut has_new_messages = false;
            let list = self.list(Freshness::Latest).await?;
            // A copy in a restored mailbox does not count, because it will expire.
            for info in list.ordinary().cloned().collect::<Vec<_>>() {
                let from = scanned_uid_next.insert(info.id, info.uid_next).unwrap_or(1);
                if from < info.uid_next && !bodies.is_empty() {
                    has_new_messages = true;
                    let copies = copies_by_mailbox.entry(info.name).or_default();
                    self.add_copies(info.id, from, bodies, copies).await?;
                }
            }
            if !has_new_messages {
                break;
            }
        }
        Ok(copies_by_mailbox)
    }

    async fn add_copies(
        &self,
        mailbox: MailboxId,
        from_uid: u64,
        bodies: &Bodies,
        copies: &mut Bodies,
    ) -> Result<(), StoreError> {
        let mut next = u32::try_from(from_uid).ok();
        while let Some(from) = next {
            let page = match self.hot_page(mailbox, from, u32::MAX).await {
                Err(StoreError::Rejected(Rejection::NoSuchMailbox)) => break,
                page => page?,
            };
            for message in page.messages() {
                copies.extend(bodies.get(&message?.1.body));
            }
            next = page.next;
        }
        Ok(())
    }
}

pub(super) type Bodies = BTreeSet<LogIndex>;
