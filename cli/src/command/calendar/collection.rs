//! The calls and the file format of calendars.

use std::io::Write;

use admin_api::{
    CalendarRow, CardChangeOutcome, ChangeCalendarEvents, ItemChange, ItemLocation, ListCalendars, ReadCalendarEvents,
    ReadDeletedEventEntries, StoredItem,
};
use anyhow::Context;
use calendar::{Calendar, Expander, Export, Line, Property};
use mail_model::CollectionKind;

use crate::admin_client::{AdminClient, CallError};
use crate::command::collections::Collection;
use crate::command::collections::calls::{Contents, call_with_retries_if_known};

/// The calendars of an account, and all their events and tasks.
pub(super) type Calendars = Contents<CalendarRow>;

/// The text of a file with these events. It has the title and the settings of `source`, if they are from one calendar.
pub(super) fn file_text<'e>(
    source: Option<&CalendarRow>,
    events: impl IntoIterator<Item = &'e StoredItem>,
) -> anyhow::Result<String> {
    let mut export = Export::new(source.map(|row| row.title.as_str()));
    let mut expander = Expander::new(jiff::tz::db());
    for event in events {
        let object = Calendar::parse(&event.text).with_context(|| format!("read the event {}", event.location.name))?;
        export.add(object, &mut expander);
    }
    let mut text = export.finish();
    if let Some(row) = source
        && let Some(line_end) = text.find("\r\nX-WR-CALNAME:")
    {
        for (name, value) in [
            ("X-WR-CALDESC", &row.description),
            ("X-APPLE-CALENDAR-COLOR", &row.color),
            ("X-WR-TIMEZONE", &row.time_zone),
        ] {
            if let Some(value) = value {
                text.insert_str(line_end + 2, Line::new(Property::text(name, value), "\r\n").as_str());
            }
        }
    }
    Ok(text)
}

impl Collection for CalendarRow {
    const KIND: CollectionKind = CollectionKind::Calendars;

    fn id(&self) -> &str {
        &self.id
    }

    fn name(&self) -> &str {
        &self.name
    }

    fn title(&self) -> &str {
        &self.title
    }

    fn is_subscription(&self) -> bool {
        self.source.is_some()
    }

    fn describe(text: &str) -> String {
        let title = (Calendar::parse(text).ok()).and_then(|calendar| calendar.main()?.text("SUMMARY"));
        format!("the event {:?}", title.unwrap_or_default())
    }

    fn write(&self, items: &[&StoredItem], mut output: impl Write) -> anyhow::Result<()> {
        output.write_all(file_text(Some(self), items.iter().copied())?.as_bytes())?;
        Ok(output.flush()?)
    }

    async fn list(client: &AdminClient, account: String) -> Result<Vec<Self>, CallError> {
        call_with_retries_if_known(client, &ListCalendars { account }).await
    }

    async fn read(
        client: &AdminClient,
        account: String,
        after: Option<ItemLocation>,
    ) -> Result<Vec<StoredItem>, CallError> {
        call_with_retries_if_known(client, &ReadCalendarEvents { account, after }).await
    }

    async fn read_deleted_entries(
        client: &AdminClient,
        account: String,
        after: Option<u8>,
    ) -> Result<Vec<(u8, Vec<u64>)>, CallError> {
        client
            .call_with_retries(&ReadDeletedEventEntries { account, after })
            .await
    }

    async fn change(
        client: &AdminClient,
        account: String,
        event_changes: Vec<ItemChange>,
    ) -> Result<Vec<CardChangeOutcome>, CallError> {
        client
            .call_with_retries(&ChangeCalendarEvents { account, event_changes })
            .await
    }
}
