//! Finds events by UID and by time. From level 28 on. The replies have whole events, which the caller expands.

use std::ops::ControlFlow;

use mail_model::{AccountId, CollectionId, ItemId, Level, Rights};
use minicbor::{Decode, Encode};

use super::collections::{page, read_item};
use crate::actor::Actor;
use crate::key::collections::Home;
use crate::limits::PAGE_ROWS;
use crate::query::{GroupQuery, Item};
use crate::record::{BusyAudience, CollectionRow, Component, ItemPlace, ItemRow, Span};
use crate::rows::{Failure, Rows, missing};
use crate::state::{account_row, all_collections, allow_if, item_row, places_of_uid, scheduling_row};
use crate::{codec, key};

fn indexed_item(rows: &impl Rows, home: Home, place: &ItemPlace, with_data: bool) -> Result<Item, Failure> {
    let row = item_row(rows, home, place)?.ok_or_else(|| missing("item row"))?;
    read_item(rows, home, row, with_data)
}

/// Reads the rows of the events with a UID, in the calendars that have scheduling.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct FindEvents {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The UID.
    #[n(1)]
    pub uid: String,
}

impl GroupQuery for FindEvents {
    type Reply = Vec<ItemRow>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Vec<ItemRow>, Failure> {
        account_row(rows, self.account)?;
        let (home, mut found) = (Home::calendars(self.account), Vec::new());
        for place in places_of_uid(rows, home, &self.uid)? {
            found.push(indexed_item(rows, home, &place, false)?.row);
        }
        Ok(found)
    }
}

/// The last event of a page of [`ListEventsInSpan`] or [`ListBusyEvents`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SpanCursor {
    #[n(0)]
    calendar: CollectionId,
    #[n(1)]
    span: Span,
    #[n(2)]
    event: ItemId,
}

impl SpanCursor {
    /// The cursor after an event.
    #[must_use]
    pub fn after(row: &ItemRow) -> Self {
        Self {
            calendar: row.place.collection,
            span: row.event.map_or(Span::ALL, |event| event.span),
            event: row.id,
        }
    }
}

/// Reads a page of the events and tasks of a calendar whose spans overlap a period, in the order of the index. The last page is
/// empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListEventsInSpan {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The calendar.
    #[n(1)]
    pub calendar: CollectionId,
    /// The period.
    #[n(2)]
    pub span: Span,
    /// The end of the previous page.
    #[n(3)]
    pub after: Option<SpanCursor>,
    /// Whether to read their content.
    #[n(4)]
    pub with_data: bool,
}

impl ListEventsInSpan {
    /// The names of the first [`PAGE_ROWS`] matches.
    fn names(&self, rows: &impl Rows) -> Result<Vec<String>, Failure> {
        let (account, mut names, mut error) = (self.account, Vec::new(), None);
        let last = (self.after).map(|last| key::calendars::event_span(account, last.calendar, last.span, last.event));
        let first = last.map_or_else(Vec::new, |last| [last, vec![0]].concat());
        for mut range in key::calendars::event_spans(account, self.calendar, self.span) {
            range.from = range.from.max(first.clone());
            if names.len() == PAGE_ROWS || range.to.as_ref().is_some_and(|to| *to <= range.from) {
                continue;
            }
            rows.visit(&range, &mut |_, value| {
                match codec::decode::<(i64, String)>("span row", value) {
                    Ok((end, name)) => names.extend((end > self.span.start).then_some(name)),
                    Err(cause) => error = Some(cause),
                }
                if names.len() < PAGE_ROWS {
                    ControlFlow::Continue(())
                } else {
                    ControlFlow::Break(())
                }
            })?;
        }
        match error {
            Some(cause) => Err(cause.into()),
            None => Ok(names),
        }
    }
}

impl GroupQuery for ListEventsInSpan {
    type Reply = Vec<Item>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Vec<Item>, Failure> {
        account_row(rows, self.account)?;
        let (home, collection) = (Home::calendars(self.account), self.calendar);
        let read = |name: String| indexed_item(rows, home, &ItemPlace { collection, name }, self.with_data);
        page(self.names(rows)?.into_iter().map(read))
    }
}

/// Reads a page of the events that may make an account busy in a period. It is rejected as forbidden if the asker may see the
/// busy times of none of the calendars, so that no caller reports the account as free.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListBusyEvents {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// One calendar, on which a reader needs `l`. `None` for all that are not transparent, as the [`BusyAudience`] allows.
    #[n(1)]
    pub calendar: Option<CollectionId>,
    /// The period.
    #[n(2)]
    pub span: Span,
    /// [`BusyPage::cursor`] of the previous page.
    #[n(3)]
    pub after: Option<SpanCursor>,
}

/// Some events of one calendar. A reader may see nothing but the busy times that follow from them.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BusyPage {
    /// The zone of the calendar.
    #[n(0)]
    pub time_zone: String,
    /// The texts of the events, without tasks; may be empty.
    #[n(1)]
    pub texts: Vec<String>,
    /// Where the next page begins.
    #[n(2)]
    pub cursor: SpanCursor,
}

impl ListBusyEvents {
    fn calendars(&self, rows: &impl Rows, actor: Option<&Actor>) -> Result<Vec<CollectionRow>, Failure> {
        account_row(rows, self.account)?;
        let audience = scheduling_row(rows, self.account)?.settings.busy_audience;
        let is_public = self.calendar.is_none() && audience == BusyAudience::Everyone;
        let mut calendars = all_collections(rows, Home::calendars(self.account))?;
        calendars.retain(|row| self.calendar.is_none_or(|wanted| wanted == row.id));
        if let Some(actor) = actor.filter(|_| !is_public) {
            calendars.retain(|row| actor.rights_with(row.grants.as_ref()).contains(Rights::BUSY_TIMES));
        }
        allow_if(!calendars.is_empty())?;
        if self.calendar.is_none() {
            calendars.retain(|row| row.settings.calendar.as_ref().is_some_and(|it| !it.is_transparent));
        }
        Ok(calendars)
    }

    /// The page that `actor`, or else the owner, may see.
    pub(super) fn page_for(
        &self,
        rows: &impl Rows,
        actor: Option<&Actor>,
        level: Level,
    ) -> Result<Option<BusyPage>, Failure> {
        for calendar in self.calendars(rows, actor)? {
            // A cursor in a later calendar is beyond all keys of this one.
            let in_calendar = ListEventsInSpan {
                account: self.account,
                calendar: calendar.id,
                span: self.span,
                after: self.after,
                with_data: true,
            };
            let mut items = in_calendar.run(rows, level)?;
            let Some(cursor) = items.last().map(|last| SpanCursor::after(&last.row)) else {
                continue;
            };
            items.retain(|item| item.row.event.is_some_and(|event| event.component == Component::Event));
            return Ok(Some(BusyPage {
                time_zone: calendar.settings.calendar.unwrap_or_default().time_zone,
                texts: items.into_iter().filter_map(|item| Some(item.data?.text)).collect(),
                cursor,
            }));
        }
        Ok(None)
    }
}

impl GroupQuery for ListBusyEvents {
    /// `None` at the end.
    type Reply = Option<BusyPage>;

    fn run(&self, rows: &impl Rows, level: Level) -> Result<Option<BusyPage>, Failure> {
        self.page_for(rows, None, level)
    }
}
