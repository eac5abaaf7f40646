//! A FETCH that needs nothing of a message's octets but HEADER.FIELDS and PREVIEW. Mail clients use it to list a mailbox.
//!
//! The index has both, so such a FETCH reads rows and no bodies. The rows still decide whether a message exists.

use imap_wire::command::{FetchItem, SectionText};
use mailbox::Index;
use mailbox::index::{Column, RecordPage, RecordPages};
use mailbox::indexing::has_header_field;
use mailbox::limits::INDEX_PAGE_MESSAGES;

use super::FetchWriter;
use super::message::{Indexed, RequiredData};
use crate::error::Failure;

/// The column that answers an item.
fn column_of(item: &FetchItem) -> Option<Column> {
    match item {
        FetchItem::Preview => Some(Column::Preview),
        FetchItem::Section(item) if item.section.part.is_empty() => match &item.section.text {
            SectionText::HeaderFields(names) => names
                .iter()
                .all(|name| has_header_field(name.as_str()))
                .then_some(Column::Header),
            _ => None,
        },
        _ => None,
    }
}

/// What such a FETCH reads.
pub(super) struct IndexedFetch {
    columns: Vec<Column>,
    /// What the other items need.
    needs: RequiredData,
}

impl IndexedFetch {
    /// `None` unless `items` form such a FETCH.
    pub(super) fn of(items: &[FetchItem]) -> Option<Self> {
        let is_needed = |column: &Column| items.iter().any(|item| column_of(item) == Some(*column));
        let columns = Vec::from_iter([Column::Header, Column::Preview].into_iter().filter(is_needed));
        if columns.is_empty() {
            return None;
        }
        let other_items = Vec::from_iter(items.iter().filter(|item| column_of(item).is_none()).cloned());
        let needs = RequiredData::for_items(&other_items);
        (!needs.octets).then_some(Self { columns, needs })
    }
}

/// The records of each message of a page, or `None` for a message that is not indexed.
fn records_of<'p>(page: &'p RecordPage<'_>) -> Vec<Option<Indexed<'p>>> {
    let records = |message| {
        let record = |column| page.get(column, message).unwrap_or_default();
        let (header, preview) = (record(Column::Header), str::from_utf8(record(Column::Preview)).ok()?);
        page.is_complete(message).then_some(Indexed { header, preview })
    };
    (0..page.positions.len()).map(records).collect()
}

impl FetchWriter<'_> {
    /// Answers from the index, and reads the messages that it lacks.
    pub(super) async fn write_indexed(
        &mut self,
        positions: &[usize],
        index: &Index,
        fetch: &IndexedFetch,
    ) -> Result<(), Failure> {
        let view = &self.selected.view;
        let mut pages = RecordPages::open(index, view, positions, &fetch.columns, INDEX_PAGE_MESSAGES).await;
        while let Some(page) = pages.next().await {
            let (records, mut positions) = (records_of(&page), page.positions);
            let runs = Vec::from_iter(records.chunk_by(|one, next| one.is_some() == next.is_some()));
            for records in runs {
                let run;
                (run, positions) = positions.split_at(records.len());
                if records[0].is_some() {
                    self.write_without_bodies(run, fetch.needs, records).await?;
                } else {
                    self.write_messages(run).await?;
                }
            }
        }
        Ok(())
    }
}
