//! Repeats a delivery for recipients whose accounts are changing their group. What still fails is queued by the caller.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use futures::future::join_all;
use mail_model::{GroupId, LogIndex};

use super::deliver::{GroupAttempt, KeyedRecipient, deliver_command, delivery_result};
use super::routing::Route;
use super::{Accepted, Body, Delivery, Mailstore, StoreError};
use crate::id::UploadId;
use crate::limits::{DIRECT_DELIVERY_TIMEOUT, REDIRECTED_DELIVERY_TIMEOUT};
use crate::state::BodySource;

/// The further attempts for one recipient.
struct Redelivery<'a> {
    store: &'a Mailstore,
    body: &'a Body,
    delivery: &'a Delivery,
    /// The group of the first attempt, and the body if that has stored it.
    origin: (GroupId, Option<LogIndex>),
    /// Copies of the upload. The original may be needed by other recipients, or used up by them.
    uploads: BTreeMap<GroupId, UploadId>,
}

impl Mailstore {
    /// Replaces the results of `attempt` that are redirects.
    pub(super) async fn redeliver(&self, body: &Body, delivery: &Delivery, attempt: &mut GroupAttempt<'_>) {
        let origin = (attempt.group, attempt.stored_body);
        let mut redeliveries = Vec::new();
        for (keyed, result) in attempt.recipients.iter_mut().zip(&mut attempt.results) {
            let redelivery = Redelivery {
                store: self,
                body,
                delivery,
                origin,
                uploads: BTreeMap::new(),
            };
            redeliveries.push(redelivery.run(keyed, result));
        }
        join_all(redeliveries).await;
    }
}

impl Redelivery<'_> {
    async fn run(mut self, keyed: &mut KeyedRecipient<'_>, result: &mut Result<Accepted, StoreError>) {
        let mut route = Route::new(keyed.group, REDIRECTED_DELIVERY_TIMEOUT);
        while let Some(error) = result.as_ref().err().filter(|error| error.is_redirect())
            && let Some(redirect) = error.rejection()
            && route.follow(redirect).await
        {
            keyed.group = route.group;
            *result = self.attempt(keyed).await;
        }
    }

    async fn attempt(&mut self, keyed: &KeyedRecipient<'_>) -> Result<Accepted, StoreError> {
        let (store, group, (origin, stored)) = (self.store, keyed.group, self.origin);
        let keys = Vec::from_iter(keyed.recipient_key());
        store
            .flush_closes_of_accounts(group, &keys, DIRECT_DELIVERY_TIMEOUT)
            .await?;
        let (mut source, blob) = self.body.source(origin)?;
        if let BodySource::Upload { upload, .. } = &mut source {
            // A sweep frees the copies that end up unused.
            *upload = match self.uploads.entry(group) {
                Entry::Occupied(copy) => *copy.get(),
                Entry::Vacant(entry) => {
                    let (pieces, copy) = (store.pieces_of(origin, *upload, stored).await?, UploadId::random());
                    store.copy_pieces(pieces, (origin, group), copy).await?;
                    *entry.insert(copy)
                }
            };
        }
        let command = deliver_command(self.body, source, self.delivery, std::slice::from_ref(keyed), None);
        let (mut delivered, _) = store.run(group, command, blob, DIRECT_DELIVERY_TIMEOUT).await?;
        let outcome = delivered.outcomes.pop();
        let outcome = outcome.ok_or_else(|| StoreError::Inconsistent("a delivery has no outcome".to_owned()))?;
        Ok(Accepted::Stored(delivery_result(self.delivery.id, outcome)?))
    }
}
