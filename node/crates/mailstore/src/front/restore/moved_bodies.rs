//! Finds the bodies of restored messages among the deleted mail of an account that has moved.
//!
//! A move gives each body a new id, which an older backup does not know. Undelete recognizes a restored message only by that id.

use std::collections::{BTreeSet, HashMap};

use futures::{StreamExt, stream};
use mail_model::LogIndex;

use crate::front::{Account, Freshness, StoreError};
use crate::limits::APPENDS_IN_FLIGHT;
use crate::query::{Details, GetBody};
use crate::record::BodyRow;
use crate::rejection::Rejection;

/// The hash of a message's body, its size with the prefix, and its INTERNALDATE in seconds.
type Content = ([u8; 32], u32, i64);

/// The bodies of an account's deleted mail.
#[derive(Default)]
pub(super) struct MovedBodies {
    /// Identical messages may have been stored separately. Each body then stands for one of them.
    unmatched: HashMap<Content, Vec<(LogIndex, BodyRow)>>,
    /// By their ids in the backup.
    matched: HashMap<LogIndex, (LogIndex, BodyRow)>,
}

impl Account {
    /// Reads one row for each deleted message, unless the account has never moved.
    pub(super) async fn moved_bodies(&self) -> Result<MovedBodies, StoreError> {
        let (account, mut bodies) = (&self.reopened(), MovedBodies::default());
        let (store, group) = (account.store(), account.group());
        if !store.supports_moves(group) || store.holding(account.id(), group).await?.marker.is_none() {
            return Ok(bodies);
        }
        let messages = account.retained_mail().await?.mail.into_iter().map(|mail| mail.message);
        let messages = BTreeSet::from_iter(messages.map(|message| (message.body, message.size, message.arrived_s)));
        let reads = stream::iter(messages).map(|message @ (body, ..)| async move {
            (message, account.query(Freshness::Seen, GetBody { body }).await)
        });
        let mut reads = reads.buffered(APPENDS_IN_FLIGHT).boxed();
        while let Some(((id, size, date), row)) = reads.next().await {
            let row = match row {
                Err(StoreError::Rejected(Rejection::BodyGone)) => continue,
                row => row?,
            };
            let identical = bodies.unmatched.entry((row.facts.root, size, date)).or_default();
            identical.push((id, row));
        }
        Ok(bodies)
    }
}

impl MovedBodies {
    /// A message from the backup, with the id and the pieces under which the account's group may have its body now.
    pub(super) fn locate(&mut self, message: &Details) -> Details {
        let (hot, mut located) = (&message.summary.hot, message.clone());
        let content = (message.body.facts.root, hot.size, hot.date.utc_seconds);
        if !self.matched.contains_key(&hot.body)
            && let Some(bodies) = self.unmatched.get_mut(&content).filter(|bodies| !bodies.is_empty())
        {
            // A backup from after the move has the current ids.
            let index = bodies.binary_search_by_key(&hot.body, |(id, _)| *id);
            self.matched.insert(hot.body, bodies.remove(index.unwrap_or(0)));
        }
        if let Some(body) = self.matched.get(&hot.body) {
            (located.summary.hot.body, located.body) = body.clone();
        }
        located
    }
}
