//! Finds the last version of a deleted event among those that are retained for undelete.

use calendar::Calendar;

use crate::error::Result;
use crate::limits::{DELETION_SEARCH_CHANGES, RANGE_BYTES_MAX};
use crate::snapshot::Snapshot;

pub(crate) struct Deleted {
    text: String,
    /// The log time of its deletion, in seconds since 1970.
    pub(crate) time: i64,
}

impl Deleted {
    pub(crate) fn parse(&self) -> Option<Calendar> {
        Calendar::parse(&self.text).ok()
    }
}

impl Snapshot<'_> {
    /// The event with this UID that was deleted last, if that was recently. The user may have no right to see it.
    pub(crate) async fn last_deleted(&self, uid: &str) -> Result<Option<Deleted>> {
        let (owner, mut found, mut bytes) = (self.owner(), None, 0_u64);
        let mut after = self.list.head.last.position.saturating_sub(DELETION_SEARCH_CHANGES);
        while bytes < RANGE_BYTES_MAX {
            let page = owner.calendars().deleted_items_after(after).await?;
            if page.is_empty() {
                break;
            }
            for (row, data) in page {
                after = row.position;
                bytes += u64::from(row.item.bytes);
                if row.item.uid == uid {
                    let (text, time) = (data.text, (row.deleted_ms / 1_000).cast_signed());
                    found = Some(Deleted { text, time });
                }
            }
        }
        Ok(found)
    }
}
