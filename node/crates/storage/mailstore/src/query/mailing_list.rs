//! Queries on mailing lists. From level 17 on.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::limits::{DETAILS_BYTES, LIST_RECORDS_PER_COMMAND};
use crate::query::GroupQuery;
use crate::record::{ListSchedule, ListTotals, ObjectValue, SubQueue};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, missing};
use crate::state::{account_row, list_record, list_records, live_rows, outbound_summary};
use crate::{codec, key};

/// Reads records by their names.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetListRecords {
    /// The list.
    #[n(0)]
    pub account: AccountId,
    /// At most [`LIST_RECORDS_PER_COMMAND`].
    #[n(1)]
    pub names: Vec<String>,
}

impl GroupQuery for GetListRecords {
    /// One item for each of the first one or more names.
    type Reply = Vec<Option<ObjectValue>>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        if self.names.len() > LIST_RECORDS_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        let (mut values, mut bytes) = (Vec::new(), 0);
        for name in &self.names {
            let value = list_record(rows, self.account, name)?;
            bytes += value.as_ref().map_or(0, |value| value.0.len());
            values.push(value);
            if bytes >= DETAILS_BYTES / 2 {
                break;
            }
        }
        Ok(values)
    }
}

/// Reads a page of records, in the order of their names. The last page is empty.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ScanListRecords {
    /// The list.
    #[n(0)]
    pub account: AccountId,
    /// How the names begin.
    #[n(1)]
    pub prefix: String,
    /// Start after this name.
    #[n(2)]
    pub after: Option<String>,
    /// The most records to return.
    #[n(3)]
    pub limit: usize,
}

impl GroupQuery for ScanListRecords {
    type Reply = Vec<(String, ObjectValue)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let limit = self.limit.min(LIST_RECORDS_PER_COMMAND);
        list_records(rows, self.account, (&self.prefix, self.after.as_deref()), limit)
    }
}

/// Reads the totals and the schedule of a list.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetListState {
    /// The list.
    #[n(0)]
    pub account: AccountId,
}

impl GroupQuery for GetListState {
    type Reply = (ListTotals, Option<ListSchedule>);

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let totals = account_row(rows, self.account)?.list.unwrap_or_default();
        Ok((
            totals,
            rows.row("schedule of a list", &key::list_schedule(self.account))?,
        ))
    }
}

/// Reads the schedules of all lists of the group that have one.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetListSchedules;

impl GroupQuery for GetListSchedules {
    type Reply = Vec<(AccountId, ListSchedule)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let mut schedules = Vec::new();
        for (row_key, bytes) in live_rows(rows, key::list_schedules(), usize::MAX)? {
            let account = key::account_of(&row_key).ok_or_else(|| missing("account of a schedule"))?;
            schedules.push((account, codec::decode("schedule of a list", &bytes)?));
        }
        Ok(schedules)
    }
}

/// Counts the messages that the group's queues are working on, or have to work on now.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CountBacklog {
    /// Milliseconds since 1970, by the clock of the node that asks.
    #[n(0)]
    pub now_ms: u64,
    /// The count may stop at this number.
    #[n(1)]
    pub limit: usize,
}

impl GroupQuery for CountBacklog {
    type Reply = u64;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<u64, Failure> {
        let limit = self.limit.min(LIST_RECORDS_PER_COMMAND);
        let mut count = rows.rows(&key::queue_due_by(self.now_ms, None), limit)?.len() as u64;
        for queue in outbound_summary(rows)?.sub_queues {
            count += match queue.sub_queue {
                SubQueue::ClaimedBy(_) => queue.rows,
                sub_queue => {
                    let limit = usize::try_from(queue.rows).map_or(limit, |rows| rows.min(limit));
                    let entries = rows.rows(&key::sub_queue_from(sub_queue, queue.earliest_due_ms), limit)?;
                    let times = entries.iter().filter_map(|(entry, _)| key::sub_queue_entry_of(entry));
                    times.filter(|(due_ms, _)| *due_ms <= self.now_ms).count() as u64
                }
            };
        }
        Ok(count)
    }
}
