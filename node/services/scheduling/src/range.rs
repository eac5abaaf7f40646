//! Finds the events and the instances in a period, the same for all protocols.
//!
//! Invariant: each subscription has its own budget of steps, so that it cannot use up that of the other calendars.

use std::collections::BTreeSet;

use calendar::{CalendarError, Expander, Time, Window};
use futures::future::BoxFuture;
use mailstore::Account;
use mailstore::query::{Item, SpanCursor};
use mailstore::record::CollectionRow;

use crate::context::Scheduling;
use crate::error::Result;
use crate::facts::span_of;
use crate::limits::{RANGE_BYTES_MAX, RANGE_INSTANCES_MAX};
use crate::view::{Event, Viewer};

/// The period of a query.
#[derive(Clone, Debug)]
pub struct Range {
    /// Its start and its end.
    pub window: Window,
    /// The zone of dates and floating times, in place of that of each calendar: a name, or an iCalendar object with a VTIMEZONE.
    pub zone: Option<String>,
}

/// An event with its instances in a period.
#[derive(Clone, Debug)]
pub struct Occurrences {
    /// The event.
    pub event: Event,
    /// At least one, in the order of their starts.
    pub instances: Vec<Occurrence>,
}

/// A [`calendar::Instance`] that does not borrow its event.
#[derive(Clone, Debug)]
pub struct Occurrence {
    /// The index of its component among the items of the event.
    pub item: usize,
    /// Its original start. `None` if the event does not recur.
    pub recurrence_id: Option<Time>,
    /// Its start. `None` for a task without dates.
    pub start: Option<Time>,
    /// Its start and its end.
    pub utc: Window,
}

pub(crate) fn zone_of(calendar: &CollectionRow) -> &str {
    (calendar.settings.calendar.as_ref()).map_or("", |settings| settings.time_zone.as_str())
}

/// `None` for an error that concerns only one event, such as a zone that this machine lacks.
fn unless_faulty<T>(result: std::result::Result<T, CalendarError>) -> Result<Option<T>> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(CalendarError::TooManySteps) => Err(CalendarError::TooManySteps.into()),
        Err(error) => {
            tracing::debug!(%error, "failed to expand a stored event");
            Ok(None)
        }
    }
}

/// The state of a query. It moves to another thread for each page.
struct Scan<F, T> {
    viewer: Viewer,
    expander: Expander,
    visit: F,
    found: Vec<T>,
}

impl<F, T> Scan<F, T>
where
    F: FnMut(&mut Expander, Event) -> std::result::Result<Option<T>, CalendarError>,
{
    fn read(mut self, page: Vec<Item>) -> Result<Self> {
        for item in page {
            if let Some(event) = self.viewer.event(item) {
                let value = unless_faulty((self.visit)(&mut self.expander, event))?;
                self.found.extend(value.flatten());
            }
        }
        Ok(self)
    }
}

impl Scheduling {
    /// Passes each event of `calendars` whose span overlaps the range to `visit`, once, and collects what that returns.
    ///
    /// # Errors
    /// If the store fails, or `visit` returns [`CalendarError::TooManySteps`]. Its other errors skip one event.
    pub fn scan<'a, T, F>(
        &'a self,
        account: &'a Account,
        calendars: &'a [CollectionRow],
        range: Range,
        visit: F,
    ) -> BoxFuture<'a, Result<Vec<T>>>
    where
        T: Send + 'static,
        F: FnMut(&mut Expander, Event) -> std::result::Result<Option<T>, CalendarError> + Send + 'static,
    {
        Box::pin(async move {
            let mut scan = Scan {
                viewer: self.viewer(account).await,
                expander: Expander::new(jiff::tz::db()),
                visit,
                found: Vec::new(),
            };
            let (span, mut seen) = (span_of(range.window), BTreeSet::new());
            let mut calendars = Vec::from_iter(calendars);
            calendars.sort_by_key(|calendar| calendar.settings.is_subscription());
            for calendar in calendars {
                if calendar.settings.is_subscription() {
                    scan.expander = Expander::new(jiff::tz::db());
                }
                self.set_zone(&mut scan.expander, range.zone.as_deref().unwrap_or(zone_of(calendar)));
                let mut after = None;
                loop {
                    let mut page = account.events_in_span(calendar.id, span, after, true).await?;
                    let Some(last) = page.last() else {
                        break;
                    };
                    after = Some(SpanCursor::after(&last.row));
                    page.retain(|item| seen.insert(item.row.id));
                    scan = self.run_heavy(account, move || scan.read(page)).await??;
                }
            }
            Ok(scan.found)
        })
    }

    /// The events of `calendars` that have instances in the range. Cancelled ones are among them.
    ///
    /// # Errors
    /// If the store fails, or there are too many.
    pub fn instances<'a>(
        &'a self,
        account: &'a Account,
        calendars: &'a [CollectionRow],
        range: Range,
    ) -> BoxFuture<'a, Result<Vec<Occurrences>>> {
        let (window, mut count, mut bytes) = (range.window, 0_usize, 0_u64);
        self.scan(
            account,
            calendars,
            range,
            move |expander: &mut Expander, event: Event| {
                let instances = occurrences(expander, &event, window)?;
                if instances.is_empty() {
                    return Ok(None);
                }
                count += instances.len();
                bytes += u64::from(event.row.bytes);
                if count > RANGE_INSTANCES_MAX || bytes > RANGE_BYTES_MAX {
                    return Err(CalendarError::TooManySteps);
                }
                Ok(Some(Occurrences { event, instances }))
            },
        )
    }
}

fn occurrences(
    expander: &mut Expander,
    event: &Event,
    window: Window,
) -> std::result::Result<Vec<Occurrence>, CalendarError> {
    // The components lie in one vector, so their addresses ascend.
    let items = Vec::from_iter(event.calendar.items().map(std::ptr::from_ref));
    let instances = expander.instances(&event.calendar, window)?.into_iter();
    let owned = instances.map(|instance| Occurrence {
        item: items.partition_point(|item| *item < std::ptr::from_ref(instance.component)),
        recurrence_id: instance.recurrence_id,
        start: instance.start,
        utc: instance.utc,
    });
    Ok(owned.collect())
}
