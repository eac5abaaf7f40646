//! The indexed records of many messages, page by page.

use std::collections::VecDeque;

use mail_index::{Column, Records};
use mailstore::front::MailboxView;

use super::reader::Run;
use super::{Index, MailboxIndex};
use crate::limits::INDEX_READ_MESSAGES_MIN;

/// Positions in a view whose records are read one page after another.
pub struct RecordPages<'a> {
    index: MailboxIndex<'a>,
    columns: &'a [Column],
    pages: VecDeque<Run<'a>>,
}

impl<'a> RecordPages<'a> {
    /// The records in `columns` of the messages at `positions`, which ascend. A page has at most `page_len` messages.
    pub async fn open(
        index: &'a Index,
        view: &'a MailboxView,
        positions: &'a [usize],
        columns: &'a [Column],
        page_len: usize,
    ) -> Self {
        let index = if positions.len() < INDEX_READ_MESSAGES_MIN {
            MailboxIndex::empty(index, view)
        } else {
            MailboxIndex::open(index, view, positions.len()).await
        };
        let runs = index.runs(positions).into_iter();
        let pages = runs
            .flat_map(|(file, run)| run.chunks(page_len).map(move |page| (file, page)))
            .collect();
        Self { index, columns, pages }
    }

    /// The next page. It lacks the records of messages that are not indexed.
    pub async fn next(&mut self) -> Option<RecordPage<'a>> {
        let ((file, positions), columns) = (self.pages.pop_front()?, self.columns);
        let mut records = None;
        if let Some(file) = file {
            let columns = columns.to_vec();
            let read = self.index.read(file, positions, move |segment, uids| {
                columns.iter().map(|column| segment.records(*column, uids)).collect()
            });
            records = read.await;
        }
        Some(RecordPage {
            positions,
            columns,
            records: records.unwrap_or_else(|| columns.iter().map(|_| Records::absent(positions.len())).collect()),
        })
    }
}

/// The records of some messages. A message is named by its index in `positions`.
pub struct RecordPage<'a> {
    /// The positions of the messages in the view.
    pub positions: &'a [usize],
    columns: &'a [Column],
    /// One for each of `columns`.
    pub(crate) records: Vec<Records>,
}

impl RecordPage<'_> {
    /// The record of a message.
    #[must_use]
    pub fn get(&self, column: Column, message: usize) -> Option<&[u8]> {
        let index = self.columns.iter().position(|candidate| *candidate == column)?;
        self.records[index].get(message)
    }

    /// Whether a message has a record in each column.
    #[must_use]
    pub fn is_complete(&self, message: usize) -> bool {
        self.records.iter().all(|records| records.get(message).is_some())
    }
}
