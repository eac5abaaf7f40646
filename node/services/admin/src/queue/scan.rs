//! Reads both queues of a group, and its undeliverable mail, page by page. A scan reads the nearest replica and needs no quorum.

use admin_api::{QueueFilter, QueueRow};
use cluster_directory::Directory;
use delivery::queue_row;
use mail_model::GroupId;
use mailstore::front::QueuedDelivery;
use mailstore::record::OutboundRowId;
use mailstore::{Mailstore, StoreError};

use super::page_end::QueuePageEnd;
use super::rows::RowBuilder;

/// A paged scan of a group's queued mail.
pub struct Scan<'s> {
    store: &'s Mailstore,
    group: GroupId,
    row_builder: RowBuilder<'s>,
    position: Cursor,
    /// The number of local deliveries that an earlier scan has read.
    already_read: usize,
    reads_undeliverable: bool,
}

enum Cursor {
    /// The number of local deliveries read so far, and the last delivery read.
    Local(usize, Option<Box<QueuedDelivery>>),
    Outbound(Option<OutboundRowId>),
    Undeliverable(Option<OutboundRowId>),
}

impl<'s> Scan<'s> {
    /// A scan from the start of the queue of `group`.
    pub fn new(store: &'s Mailstore, directory: &'s Directory, group: GroupId) -> Self {
        Self {
            store,
            group,
            row_builder: RowBuilder::new(directory, group),
            position: Cursor::Local(0, None),
            already_read: 0,
            reads_undeliverable: false,
        }
    }

    /// Includes undeliverable mail if `filter` asks for it.
    pub(super) fn for_filter(mut self, filter: &QueueFilter) -> Self {
        self.reads_undeliverable = filter.includes_undeliverable();
        self
    }

    /// Returns the next rows, possibly empty, or `None` at the end.
    pub async fn next(&mut self) -> Result<Option<Vec<QueueRow>>, StoreError> {
        if let Cursor::Local(read_count, last) = &mut self.position {
            let mut page = self.store.queued(self.group, u64::MAX, last.as_deref()).await?;
            if !page.is_empty() {
                let new = page.iter().skip(self.already_read.saturating_sub(*read_count));
                let rows = new.map(|delivery| queue_row(self.group, delivery)).collect();
                (*read_count, *last) = (*read_count + page.len(), page.pop().map(Box::new));
                return Ok(Some(rows));
            }
            self.position = Cursor::Outbound(None);
        }
        let (queue, mut rows) = (self.store.outbound(self.group), Vec::new());
        if let (Cursor::Outbound(after), true) = (&mut self.position, self.store.supports_outbound(self.group)) {
            let page = queue.page(*after).await?;
            if let Some(last) = page.last() {
                *after = Some(last.id);
                for entry in &page {
                    rows.extend(self.row_builder.build_rows(entry).await);
                }
                return Ok(Some(rows));
            }
            self.position = Cursor::Undeliverable(None);
        }
        let (Cursor::Undeliverable(after), true) = (&mut self.position, self.reads_undeliverable) else {
            return Ok(None);
        };
        let page = queue.undeliverable(*after).await?;
        let Some(last) = page.last() else { return Ok(None) };
        *after = Some(last.id);
        for entry in &page {
            rows.extend(self.row_builder.build_undeliverable_rows(entry).await);
        }
        Ok(Some(rows))
    }

    /// Returns the cursor after a page, for [`Self::resume_from`].
    pub fn cursor(&self) -> String {
        let end = match self.position {
            Cursor::Local(read, _) => QueuePageEnd::Local(read),
            Cursor::Outbound(None) => QueuePageEnd::Local(usize::MAX),
            Cursor::Outbound(Some(row)) => QueuePageEnd::Outbound(row),
            Cursor::Undeliverable(row) => QueuePageEnd::Undeliverable(row),
        };
        end.to_string()
    }

    /// Resumes at a cursor. Returns `None` if `cursor` is invalid.
    pub(super) fn resume_from(&mut self, cursor: &str) -> Option<()> {
        match QueuePageEnd::parse(cursor)? {
            QueuePageEnd::Local(read) => self.already_read = read,
            QueuePageEnd::Outbound(row) => self.position = Cursor::Outbound(Some(row)),
            QueuePageEnd::Undeliverable(row) => self.position = Cursor::Undeliverable(row),
        }
        Some(())
    }
}
