//! The keys by which messages are sorted and threaded. They come from the index, or else from the rows of the messages.
//!
//! Invariant: a key depends on nothing that can change, such as flags.

mod sort;
mod thread;

use mail_index::Column;
use mail_index::limits::SEGMENT_MESSAGES_MAX;
use mail_message::{Envelope, Structure, StructureRow};
use mail_model::SortKey;
use mailstore::front::MailboxView;
use mailstore::query::Summary;
use mailstore::record::HotRow;
use mailstore::{Account, StoreError};
use tokio::task::yield_now;

pub(crate) use self::thread::ThreadRecord;
use crate::Error;
use crate::index::{RecordPage, RecordPages};
use crate::operation::Operation;
use crate::rows::Pages;

/// The rows of one message.
pub(crate) struct Message<'a> {
    pub(crate) hot: &'a HotRow,
    /// Present if it was requested and is not damaged.
    pub(crate) structure: Option<&'a Structure>,
}

impl Message<'_> {
    fn envelope(&self) -> Option<&Envelope> {
        self.structure?.envelope()
    }

    /// The sent date in seconds since 1970. Falls back to INTERNALDATE if the Date field is missing or invalid (RFC 5256, section
    /// 2.2).
    fn sent_seconds(&self) -> i64 {
        let sent = self.structure.and_then(Structure::sent_date);
        sent.map_or(self.hot.date.utc_seconds, |sent| sent.utc_seconds)
    }

    fn base_subject(&self) -> &str {
        self.structure.map_or("", |structure| &structure.base_subject)
    }
}

/// A kind of key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Key {
    Sort(SortKey),
    /// See [`ThreadRecord`].
    Thread,
}

impl Key {
    pub(crate) const ALL: [Self; 10] = [
        Self::Sort(SortKey::Arrival),
        Self::Sort(SortKey::Date),
        Self::Sort(SortKey::Size),
        Self::Sort(SortKey::Subject),
        Self::Sort(SortKey::From),
        Self::Sort(SortKey::To),
        Self::Sort(SortKey::Cc),
        Self::Sort(SortKey::DisplayFrom),
        Self::Sort(SortKey::DisplayTo),
        Self::Thread,
    ];

    pub(crate) fn column(self) -> Column {
        match self {
            Self::Sort(SortKey::Arrival) => Column::Arrival,
            Self::Sort(SortKey::Date) => Column::Date,
            Self::Sort(SortKey::Size) => Column::Size,
            Self::Sort(SortKey::Subject) => Column::Subject,
            Self::Sort(SortKey::From) => Column::From,
            Self::Sort(SortKey::To) => Column::To,
            Self::Sort(SortKey::Cc) => Column::Cc,
            Self::Sort(SortKey::DisplayFrom) => Column::DisplayFrom,
            Self::Sort(SortKey::DisplayTo) => Column::DisplayTo,
            Self::Thread => Column::Thread,
        }
    }

    fn needs_structure(self) -> bool {
        !matches!(self, Self::Sort(SortKey::Arrival | SortKey::Size))
    }

    /// Appends the key of `message`.
    pub(crate) fn write(self, message: &Message<'_>, out: &mut Vec<u8>) {
        match self {
            Self::Sort(key) => sort::write(out, message, key),
            Self::Thread => thread::write(out, message),
        }
    }
}

/// Calls `visit` with each of `positions`, which ascend, and the `keys` of its message. Skips messages that are permanently gone.
pub(crate) async fn visit_keys(
    view: &MailboxView,
    positions: &[usize],
    keys: &[Key],
    operation: &mut Operation<'_>,
    mut visit: impl FnMut(usize, &[&[u8]]) -> Result<(), Error>,
) -> Result<(), Error> {
    let columns = Vec::from_iter(keys.iter().map(|key| key.column()));
    let mut pages = RecordPages::open(&operation.layer.index, view, positions, &columns, SEGMENT_MESSAGES_MAX).await;
    while let Some(mut page) = pages.next().await {
        operation.check().await?;
        complete_from_rows(view, &mut page, keys, operation).await?;
        let mut records = Vec::new();
        for (index, position) in page.positions.iter().enumerate() {
            records.clear();
            records.extend(page.records.iter().filter_map(|records| records.get(index)));
            if records.len() == keys.len() {
                visit(*position, &records)?;
            }
        }
        yield_now().await;
    }
    Ok(())
}

/// Adds the keys of the messages that are not indexed.
async fn complete_from_rows(
    view: &MailboxView,
    page: &mut RecordPage<'_>,
    keys: &[Key],
    operation: &mut Operation<'_>,
) -> Result<(), Error> {
    let indexes = Vec::from_iter((0..page.positions.len()).filter(|index| !page.is_complete(*index)));
    let positions = Vec::from_iter(indexes.iter().map(|index| page.positions[*index]));
    let needs_structure = keys.iter().any(|key| key.needs_structure());
    let (mut rows, mut indexes, mut record) = (Pages::new(view, &positions), indexes.into_iter(), Vec::new());
    while !rows.is_done() {
        operation.check().await?;
        for ((_, summary), index) in rows.summaries(needs_structure).await?.into_iter().zip(&mut indexes) {
            let Some(summary) = summary else { continue };
            let structure = if needs_structure {
                structure_of(view.account(), &summary).await?
            } else {
                None
            };
            let (hot, structure) = (&summary.hot, structure.as_ref());
            for (key, records) in keys.iter().zip(&mut page.records) {
                record.clear();
                key.write(&Message { hot, structure }, &mut record);
                records.set(index, &record);
            }
        }
        yield_now().await;
    }
    Ok(())
}

pub(crate) async fn structure_of(account: &Account, summary: &Summary) -> Result<Option<Structure>, StoreError> {
    match account.structure(summary).await {
        Ok(row) => Ok(Some(StructureRow::decode(&row)?.structure)),
        // The message still appears in the response. Fetching it reports the problem.
        Err(StoreError::Expunged) => Ok(None),
        Err(error) if error.is_unreadable() => Ok(None),
        Err(error) => Err(error),
    }
}
