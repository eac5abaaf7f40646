//! Reads both queues of a group, and its undeliverable mail, page by page. A scan reads the nearest replica and needs no quorum.

use cluster_config::admin::{QueueFilter, QueueRow};
use delivery::{DeliveryContext, queue_row};
use mail_model::GroupId;
use mailstore::front::QueuedDelivery;
use mailstore::record::OutboundRowId;
use mailstore::{DeliveryId, Mailstore, StoreError};

use super::rows::RowBuilder;
use crate::limits::QUEUE_ROWS_MAX;

/// The prefix of a cursor into the undeliverable mail.
const UNDELIVERABLE: &str = "undeliverable";

/// A paged scan of a group's queued mail.
pub(super) struct Scan<'s> {
    store: &'s Mailstore,
    group: GroupId,
    rows: RowBuilder<'s>,
    at: Cursor,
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
    pub(super) fn new(context: &'s DeliveryContext, group: GroupId) -> Self {
        Self {
            store: &context.store,
            group,
            rows: RowBuilder::new(&context.directory, group),
            at: Cursor::Local(0, None),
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
    pub(super) async fn next(&mut self) -> Result<Option<Vec<QueueRow>>, StoreError> {
        if let Cursor::Local(read, last) = &mut self.at {
            let mut page = self.store.queued(self.group, u64::MAX, last.as_deref()).await?;
            if !page.is_empty() {
                let new = page.iter().skip(self.already_read.saturating_sub(*read));
                let rows = new.map(|delivery| queue_row(self.group, delivery)).collect();
                (*read, *last) = (*read + page.len(), page.pop().map(Box::new));
                return Ok(Some(rows));
            }
            self.at = Cursor::Outbound(None);
        }
        let (queue, mut rows) = (self.store.outbound(self.group), Vec::new());
        if let (Cursor::Outbound(after), true) = (&mut self.at, self.store.outbound_groups().contains(&self.group)) {
            let page = queue.page(*after).await?;
            if let Some(last) = page.last() {
                *after = Some(last.name);
                for entry in &page {
                    rows.extend(self.rows.of(entry).await);
                }
                return Ok(Some(rows));
            }
            self.at = Cursor::Undeliverable(None);
        }
        let (Cursor::Undeliverable(after), true) = (&mut self.at, self.reads_undeliverable) else {
            return Ok(None);
        };
        let page = queue.undeliverable(*after).await?;
        let Some(last) = page.last() else { return Ok(None) };
        *after = Some(last.name);
        for entry in &page {
            rows.extend(self.rows.of_undeliverable(entry).await);
        }
        Ok(Some(rows))
    }

    /// Returns the cursor after a page, for [`Self::resume_from`].
    pub(super) fn cursor(&self) -> String {
        let encode = |name: &OutboundRowId| format!("{} {} {}", name.queued_ms, name.delivery, name.number);
        match &self.at {
            Cursor::Local(read, _) => read.to_string(),
            Cursor::Outbound(None) => usize::MAX.to_string(),
            Cursor::Outbound(Some(name)) => encode(name),
            Cursor::Undeliverable(None) => UNDELIVERABLE.to_owned(),
            Cursor::Undeliverable(Some(name)) => format!("{UNDELIVERABLE} {}", encode(name)),
        }
    }

    /// Resumes at a cursor. Returns `None` if `cursor` is invalid.
    pub(super) fn resume_from(&mut self, cursor: &str) -> Option<()> {
        let name = |queued_ms: &str, delivery, number: &str| {
            Some(OutboundRowId {
                queued_ms: queued_ms.parse().ok()?,
                delivery: DeliveryId(u128::from_str_radix(delivery, 16).ok()?.to_be_bytes()),
                number: number.parse().ok()?,
            })
        };
        match cursor.split(' ').collect::<Vec<_>>()[..] {
            [UNDELIVERABLE] => self.at = Cursor::Undeliverable(None),
            [UNDELIVERABLE, ms, delivery, number] => self.at = Cursor::Undeliverable(Some(name(ms, delivery, number)?)),
            [read] => self.already_read = read.parse().ok()?,
            [ms, delivery, number] => self.at = Cursor::Outbound(Some(name(ms, delivery, number)?)),
            _ => return None,
        }
        Some(())
    }
}

/// The queue depth of a group.
pub struct Depth {
    /// Local deliveries. Counting stops above [`QUEUE_ROWS_MAX`].
    pub here: usize,
    /// Outbound messages, counted once per domain.
    pub outbound: u64,
    /// Outbound messages that are held.
    pub held: u64,
    /// When the oldest queued message was queued, in milliseconds since 1970.
    pub oldest_ms: Option<u64>,
}

/// Counts queued mail without scanning the outbound queue, which may be large.
pub async fn depth(store: &Mailstore, group: GroupId) -> Result<Depth, StoreError> {
    let mut here: Vec<QueuedDelivery> = Vec::new();
    while here.len() <= QUEUE_ROWS_MAX {
        let page = store.queued(group, u64::MAX, here.last()).await?;
        if page.is_empty() {
            break;
        }
        here.extend(page);
    }
    let outbound = match store.outbound_groups().contains(&group) {
        true => store.outbound(group).summary().await?,
        false => Default::default(),
    };
    let times = here.iter().map(|delivery| delivery.row().queued_ms);
    Ok(Depth {
        here: here.len(),
        outbound: outbound.rows,
        held: outbound.held,
        oldest_ms: times.chain(outbound.oldest_ms).min(),
    })
}
