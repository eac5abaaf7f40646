//! Finds events by UID and by time, and reads busy times.

use mail_model::CollectionId;

use crate::command::CalendarOperation;
use crate::front::{Account, Freshness, StoreError, now_ms};
use crate::limits::{ITEM_UID_BYTES_MAX, LINK_USE_INTERVAL_MS};
use crate::query::{BusyPage, FindEvents, Item, ListBusyEvents, ListEventsInSpan, SpanCursor};
use crate::record::{ItemRow, PublicLink, Span};

impl Account {
    /// The events with a UID in the calendars that have scheduling, those of the default calendar first.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn events_with_uid(&self, uid: &str) -> Result<Vec<ItemRow>, StoreError> {
        if uid.len() > ITEM_UID_BYTES_MAX {
            return Ok(Vec::new());
        }
        let (account, uid) = (self.id(), uid.to_owned());
        (self.calendars().query(Freshness::Seen, FindEvents { account, uid })).await
    }

    /// The next events and tasks of a calendar whose spans overlap `span`, in no useful order. Empty at the end. An event whose
    /// span changes between two pages may be missing, or come twice.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn events_in_span(
        &self,
        calendar: CollectionId,
        span: Span,
        after: Option<SpanCursor>,
        with_data: bool,
    ) -> Result<Vec<Item>, StoreError> {
        let query = ListEventsInSpan {
            account: self.id(),
            calendar,
            span,
            after,
            with_data,
        };
        self.calendars().query(Freshness::Seen, query).await
    }

    /// The next events that may make one calendar, or the account, busy in `span`. `None` at the end. The first page asks the
    /// leader.
    ///
    /// # Errors
    /// `Forbidden` if the user may not see those busy times, or the calendar does not exist; see [`StoreError`].
    pub async fn busy_events(
        &self,
        calendar: Option<CollectionId>,
        span: Span,
        after: Option<SpanCursor>,
    ) -> Result<Option<BusyPage>, StoreError> {
        let query = ListBusyEvents {
            account: self.id(),
            calendar,
            span,
            after,
        };
        let freshness = after.map_or(Freshness::Latest, |_| Freshness::Seen);
        self.calendars().query(freshness, query).await
    }

    /// Notes the use of a link, unless one within [`LINK_USE_INTERVAL_MS`] is known. Only for the owner's handle.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn record_link_use(&self, calendar: CollectionId, link: PublicLink) -> Result<(), StoreError> {
        if (link.used_ms).is_none_or(|used_ms| now_ms().saturating_sub(used_ms) >= LINK_USE_INTERVAL_MS) {
            let operation = CalendarOperation::RecordLinkUse(calendar, link.hash);
            self.calendars().run(operation.into()).await?;
        }
        Ok(())
    }
}
