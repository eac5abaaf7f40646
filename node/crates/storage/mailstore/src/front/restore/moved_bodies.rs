//! Finds the bodies of restored messages among the deleted mail of an account that has moved.
//!
//! A move gives each body a new id, which an older backup does not know. Undelete recognizes a restored message only by that id.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use mail_model::{GroupId, LogIndex, MailboxId, Uid};

use super::with_retries;
use crate::front::{Account, Freshness, StoreError};
use crate::query::{Details, GetBody};
use crate::record::BodyRow;
use crate::rejection::Rejection;

/// A message's size with its prefix, and its INTERNALDATE in seconds.
type SizeAndDate = (u32, i64);

/// The bodies of an account's deleted mail. They are read when a body of the backup is first missing in the group.
#[derive(Default)]
pub(super) struct MovedBodies {
    /// The group that the ids belong to.
    group: Option<GroupId>,
    by_old_uid: HashMap<(MailboxId, Uid), LogIndex>,
    /// The bodies whose rows have not been read yet.
    unread: HashMap<SizeAndDate, BTreeSet<LogIndex>>,
    by_hash: HashMap<(SizeAndDate, [u8; 32]), IdenticalBodies>,
}

/// The bodies of identical messages that were stored separately.
#[derive(Default)]
struct IdenticalBodies {
    rows: BTreeMap<LogIndex, BodyRow>,
    unmatched: BTreeSet<LogIndex>,
    /// By their ids in the backup.
    matched: BTreeMap<LogIndex, LogIndex>,
}

impl MovedBodies {
    /// These messages of a mailbox in the backup, with the ids and pieces that their bodies may have in the account's group now.
    pub(super) async fn locate(
        &mut self,
        account: &Account,
        mailbox: MailboxId,
        messages: &[Details],
    ) -> Result<Vec<Details>, StoreError> {
        let mut located = messages.to_vec();
        let has_bodies = with_retries(|| account.has_bodies(messages)).await?;
        for (message, has_body) in located.iter_mut().zip(has_bodies) {
            if !has_body && let Some(body) = self.find(account, mailbox, message).await? {
                (message.summary.hot.body, message.body) = body;
            }
        }
        Ok(located)
    }

    async fn find(
        &mut self,
        account: &Account,
        mailbox: MailboxId,
        message: &Details,
    ) -> Result<Option<(LogIndex, BodyRow)>, StoreError> {
        if self.group != Some(account.group()) {
            *self = with_retries(|| Self::read(account)).await?;
        }
        let hot = &message.summary.hot;
        let size_and_date = (hot.size, hot.date.utc_seconds);
        for body in self.unread.remove(&size_and_date).unwrap_or_default() {
            let row = match with_retries(|| account.query(Freshness::Seen, GetBody { body })).await {
                Err(StoreError::Rejected(Rejection::BodyGone)) => continue,
                row => row?,
            };
            let identical = self.by_hash.entry((size_and_date, row.facts.root)).or_default();
            identical.unmatched.insert(body);
            identical.rows.insert(body, row);
        }
        let same_uid = self.by_old_uid.get(&(mailbox, message.summary.uid)).copied();
        let identical = self.by_hash.get_mut(&(size_and_date, message.body.facts.root));
        Ok(identical.and_then(|identical| identical.choose(hot.body, same_uid)))
    }

    /// Reads one row for each deleted message, unless the account has never moved.
    async fn read(account: &Account) -> Result<Self, StoreError> {
        let (store, group) = (account.store(), account.group());
        let mut bodies = Self {
            group: Some(group),
            ..Self::default()
        };
        if store.supports_moves(group) && store.holding(account.id(), group).await?.marker.is_some() {
            for (mailbox, message) in account.retained_messages().await? {
                bodies.by_old_uid.insert((mailbox, message.uid), message.body);
                let similar = bodies.unread.entry((message.size, message.arrived_s)).or_default();
                similar.insert(message.body);
            }
        }
        Ok(bodies)
    }
}

impl IdenticalBodies {
    /// Prefers the body of the message that had the same UID. Otherwise each body stands for one body of the backup.
    fn choose(&mut self, backup_id: LogIndex, same_uid: Option<LogIndex>) -> Option<(LogIndex, BodyRow)> {
        let same_uid = same_uid.filter(|id| self.rows.contains_key(id));
        let id = *same_uid
            .as_ref()
            .or(self.matched.get(&backup_id))
            .or(self.unmatched.first())?;
        self.unmatched.remove(&id);
        self.matched.insert(backup_id, id);
        Some((id, self.rows.get(&id)?.clone()))
    }
}
