//! Stores many events as they are, and invites nobody.
//!
//! Invariants
//! - An entry with a booking of a room takes effect only in the state in which its conflicts were searched, and its bookings do not
//!   overlap each other.
//! - A reader of single calendars adds no second copy of a hidden meeting.
//! - An event is left out only for a booking that is stored, never for one that the store may still reject.

use calendar::Calendar;
use futures::future::BoxFuture;
use mailstore::command::{CollectionOperation, ItemCondition, PutItem};
use mailstore::front::WriteOutcome;
use mailstore::record::{DataKind, LogState, Span};
use mailstore::{Account, Rejection};

use crate::context::{Scheduling, now_seconds};
use crate::error::{Error, Result};
use crate::snapshot::{Snapshot, with_attempts};

/// The store's outcome of an operation, or the reason why its event is left out.
pub type ImportOutcome = WriteOutcome;

impl Scheduling {
    /// Runs operations in their order, in as many entries as they take, and returns an outcome for each.
    ///
    /// # Errors
    /// If the store fails. Earlier entries may have taken effect.
    pub fn import<'a>(
        &'a self,
        account: &'a Account,
        operations: Vec<CollectionOperation>,
    ) -> BoxFuture<'a, Result<Vec<ImportOutcome>>> {
        Box::pin(async move {
            let mut outcomes = Vec::with_capacity(operations.len());
            while outcomes.len() < operations.len() {
                let rest = &operations[outcomes.len()..];
                outcomes.extend(with_attempts(|| self.try_import(account, rest)).await?);
            }
            Ok(outcomes)
        })
    }

    /// Returns the outcomes of the first operations, and at least one.
    async fn try_import(
        &self,
        account: &Account,
        operations: &[CollectionOperation],
    ) -> Result<Option<Vec<ImportOutcome>>> {
        let snapshot = Snapshot::read(self, account).await?;
        let is_partial = account.has_partial_reader().await?;
        let (mut batch, mut state) = (Vec::new(), None);
        for operation in &operations[..CollectionOperation::count_for_one_command(operations)] {
            let checked = Box::pin(snapshot.check_import(operation, &batch, is_partial)).await;
            match checked {
                Ok(required) => state = state.or(required),
                Err(error @ Error::Store(_)) => return Err(error),
                Err(error) if batch.is_empty() => return Ok(Some(vec![Err(error.to_string())])),
                // It is checked again when the outcomes of the batch are known.
                Err(_) => break,
            }
            batch.push(operation.clone());
        }
        let condition = state.map(|state| (DataKind::CalendarEvent, state));
        match account.calendars().change(condition, batch).await {
            Ok(changed) => Ok(Some(changed.outcomes.into_iter().map(Ok).collect())),
            Err(error) if error.rejection() == Some(Rejection::StateMismatch) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }
}

impl Snapshot<'_> {
    /// The event of an operation with its span, if it can take time of a room from now on.
    fn booking_in<'o>(&self, operation: &'o CollectionOperation) -> Option<(&'o PutItem, Span)> {
        let CollectionOperation::PutItem(put) = operation else {
            return None;
        };
        let span = put.event?.span;
        (self.has_bookings(put.place.collection) && span.end > now_seconds()).then_some((&**put, span))
    }

    /// [`Self::check_room`] for an operation that follows `earlier` in one entry. `is_partial` says that calendars may be hidden.
    async fn check_import(
        &self,
        operation: &CollectionOperation,
        earlier: &[CollectionOperation],
        is_partial: bool,
    ) -> Result<Option<LogState>> {
        let mut of_uid = None;
        if is_partial
            && let CollectionOperation::PutItem(put) = operation
            && self.has_role(put.place.collection, put.text.clone()).await?
        {
            self.check_only_copy(&put.uid, put.condition == ItemCondition::absent())
                .await?;
            of_uid = Some(self.state());
        }
        let Some((put, span)) = self.booking_in(operation) else {
            return Ok(of_uid);
        };
        let mut pending = Vec::new();
        for other in earlier {
            if let Some((other, its)) = self.booking_in(other)
                && other.uid != put.uid
                && its.start < span.end
                && span.start < its.end
            {
                pending.push(other.text.clone());
            }
        }
        let text = put.text.clone();
        let parse = move || Calendar::parse(&text);
        let event = self.service.run_heavy(self.account, parse).await??;
        Ok(self.check_room(put, &event, pending, None).await?.or(of_uid))
    }
}
