//! Follows a topic whose events name the rows that a worker has to read again.
//!
//! Invariant: the subscription begins before the first listing, and a lost event causes another listing. So no row is missed.

use mail_model::GroupId;
use minicbor::Decode;
use replication::{Feed, FeedEvent};

use super::{Mailstore, StoreError};
use crate::codec;
use crate::limits::READ_TIMEOUT;
use crate::query::GroupQuery;

pub(super) struct GroupTopic {
    store: Mailstore,
    group: GroupId,
    feed: Feed,
    needs_listing: bool,
}

impl GroupTopic {
    pub(super) fn follow(store: &Mailstore, group: GroupId, topic: u64) -> Self {
        Self {
            store: store.clone(),
            group,
            feed: store.client().subscribe(group, topic),
            needs_listing: true,
        }
    }

    /// Returns all ids, or waits for the next event and returns its id. `page_after` gives the query for the ids after one.
    /// Returns `None` once the node shuts down. Cancel safe.
    pub(super) async fn next<T, Q>(&mut self, page_after: fn(Option<T>) -> Q) -> Result<Option<Vec<T>>, StoreError>
    where
        T: Copy + for<'b> Decode<'b, ()>,
        Q: GroupQuery<Reply = Vec<T>>,
    {
        while !self.needs_listing {
            match self.feed.next().await {
                None => return Ok(None),
                Some(FeedEvent::Lagged) => self.needs_listing = true,
                Some(FeedEvent::Event { event, .. }) => match codec::decode::<T>("event of a worker", &event) {
                    Ok(changed) => return Ok(Some(vec![changed])),
                    Err(_) => self.needs_listing = true,
                },
            }
        }
        let token = self.store.client().read_index(self.group, READ_TIMEOUT).await?;
        let mut all = Vec::<T>::new();
        loop {
            let query = page_after(all.last().copied());
            let (page, _) = self.store.query(self.group, token, query).await?;
            if page.is_empty() {
                self.needs_listing = false;
                return Ok(Some(all));
            }
            all.extend(page);
        }
    }
}
