//! `CalendarEvent/export`, an extension: writes what the user sees of a calendar, with its tasks, or of some events into one file.

use std::collections::BTreeSet;

use calendar::{Expander, Export};
use jmap_wire::limits::JMAP_GET_OBJECTS_MAX;
use jmap_wire::{Arguments, MethodError};
use mail_model::{CollectionId, CollectionKind, ItemId};
use mailstore::front::Freshness;
use mailstore::query::Item;
use scheduling::Viewer;

use super::no_such_calendar;
use crate::blob::{ExportFile, export_too_large};
use crate::call::Call;
use crate::error::Result;
use crate::limits::{JMAP_EVENT_EXPORT_BYTES_MAX, JMAP_MEMORY_UNIT_BYTES};

/// The file so far. It is in memory, because its zones come before the events that use them.
struct File {
    export: Export,
    expander: Expander,
    viewer: Viewer,
    count: usize,
    bytes: u64,
    charge: Option<net::budget::Upload>,
}

pub(crate) async fn export(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    call.require_calendars()?;
    let calendar = call.take_calendar_id(&mut arguments)?;
    let ids: Option<BTreeSet<String>> = arguments.optional("ids")?;
    arguments.finish()?;
    let (file, not_found) = match (calendar, ids) {
        (Some(calendar), None) => (Box::pin(of_calendar(call, calendar)).await?, Vec::new()),
        (None, Some(ids)) => Box::pin(of_events(call, ids)).await?,
        _ => return Err(MethodError::invalid("give either calendarId or ids").into()),
    };
    let File {
        export,
        count,
        charge: _charge,
        ..
    } = *file;
    let text = call.run_heavy(move || export.finish()).await?;
    let mut stored = Box::pin(ExportFile::begin(
        call,
        CollectionKind::Calendars,
        JMAP_EVENT_EXPORT_BYTES_MAX,
    ))
    .await?;
    for piece in text.as_bytes().chunks(JMAP_MEMORY_UNIT_BYTES) {
        Box::pin(stored.push(call, piece)).await?;
    }
    Box::pin(stored.finish("text/calendar", count, not_found)).await
}

async fn of_calendar(call: &Call<'_>, id: CollectionId) -> Result<Box<File>> {
    let list = call.account.calendars().list(Freshness::Seen).await?;
    let title = &list.get(id).ok_or_else(no_such_calendar)?.settings.title;
    let (mut file, mut after) = (File::new(call, Some(title.as_str())).await, None);
    loop {
        let page = call.account.calendars().list_items(Some(id), after, true).await?;
        after = page.last().map(|item| item.row.place.clone());
        if after.is_none() {
            return Ok(file);
        }
        file = file.add(call, page).await?;
    }
}

/// Also returns the ids that name no stored event.
async fn of_events(call: &Call<'_>, texts: BTreeSet<String>) -> Result<(Box<File>, Vec<String>)> {
    MethodError::check_count(texts.len(), JMAP_GET_OBJECTS_MAX)?;
    let mut not_found = BTreeSet::from_iter(texts.into_iter().map(|text| call.resolve(text)));
    let ids = Vec::from_iter(not_found.iter().filter_map(|text| ItemId::parse(text)));
    let (mut file, mut rest) = (File::new(call, None).await, &ids[..]);
    while !rest.is_empty() {
        let page = call.first_events(rest).await?;
        rest = &rest[page.len()..];
        let page = Vec::from_iter(page.into_iter().flatten());
        for item in &page {
            not_found.remove(&item.row.id.to_string());
        }
        file = file.add(call, page).await?;
    }
    Ok((file, Vec::from_iter(not_found)))
}

impl File {
    async fn new(call: &Call<'_>, name: Option<&str>) -> Box<Self> {
        let viewer = call.jmap.scheduling.viewer(&call.account).await;
        Box::new(Self {
            export: Export::new(name),
            expander: Expander::new(jiff::tz::db()),
            viewer,
            count: 0,
            bytes: 0,
            charge: None,
        })
    }

    async fn add(mut self: Box<Self>, call: &Call<'_>, page: Vec<Item>) -> Result<Box<Self>> {
        self.bytes += page.iter().map(|item| u64::from(item.row.bytes)).sum::<u64>();
        if self.bytes > JMAP_EVENT_EXPORT_BYTES_MAX {
            return Err(export_too_large(CollectionKind::Calendars));
        }
        // Finishing the file copies it.
        drop(self.charge.take());
        self.charge = Some(call.charge_memory(2 * self.bytes)?);
        let work = move || {
            let file = &mut *self;
            for event in page.into_iter().filter_map(|item| file.viewer.event(item)) {
                file.export.add(event.calendar, &mut file.expander);
                file.count += 1;
            }
            self
        };
        call.run_heavy(work).await
    }
}
