//! Queries on the outbound queue, for its workers and administrators.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::id::SenderToken;
use crate::limits::{DETAILS_BYTES, OUTBOUND_ROWS_PER_COMMAND, QUEUE_PAGE};
use crate::query::GroupQuery;
use crate::record::{OutboundMessage, OutboundRow, OutboundRowId, OutboundSummary, StoredSenderRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, missing};
use crate::state::outbound_summary;
use crate::{codec, key};

/// One row with its message.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct OutboundEntry {
    /// Its id in its group.
    #[n(0)]
    pub id: OutboundRowId,
    /// The message, which this row shares with the rows for other hosts.
    #[n(1)]
    pub message: OutboundMessage,
    /// Recipients, attempts, claim and hold.
    #[n(2)]
    pub row: OutboundRow,
}

/// Reads the queue's depth, age and sub-queues, from one row.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetOutboundSummary;

impl GroupQuery for GetOutboundSummary {
    type Reply = OutboundSummary;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<OutboundSummary, Failure> {
        outbound_summary(rows)
    }
}

/// A page of the queue, the oldest first. The last page is empty.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListOutbound {
    /// Start after this row, which may be gone.
    #[n(0)]
    pub after: Option<OutboundRowId>,
}

impl GroupQuery for ListOutbound {
    type Reply = Vec<OutboundEntry>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Vec<OutboundEntry>, Failure> {
        let Some(oldest_ms) = outbound_summary(rows)?.oldest_ms else {
            return Ok(Vec::new());
        };
        let mut range = key::outbound_rows_from(oldest_ms);
        if let Some(after) = self.after {
            range.from = range.from.max([key::outbound_row(after), vec![0]].concat());
        }
        let (mut page, mut bytes) = (Vec::new(), 0);
        for (key, row) in rows.rows(&range, QUEUE_PAGE)? {
            let id = key::outbound_id_of(&key).ok_or_else(|| missing("name of an outbound row"))?;
            page.push(entry(rows, id, &row, &mut bytes)?);
            if bytes >= DETAILS_BYTES {
                break;
            }
        }
        Ok(page)
    }
}

/// Reads outbound rows by their ids.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetOutbound {
    /// At most [`OUTBOUND_ROWS_PER_COMMAND`].
    #[n(0)]
    pub ids: Vec<OutboundRowId>,
}

impl GroupQuery for GetOutbound {
    /// One item for each of the first one or more ids; `None` for a row that is gone.
    type Reply = Vec<Option<OutboundEntry>>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        if self.ids.len() > OUTBOUND_ROWS_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        let (mut page, mut bytes) = (Vec::new(), 0);
        for id in &self.ids {
            let row = rows.bytes(&key::outbound_row(*id))?;
            page.push(row.map(|row| entry(rows, *id, &row, &mut bytes)).transpose()?);
            if bytes >= DETAILS_BYTES {
                break;
            }
        }
        Ok(page)
    }
}

/// The sender behind a short SRS address. From level 11 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetStoredSender {
    /// The token in the SRS address.
    #[n(0)]
    pub token: SenderToken,
}

impl GroupQuery for GetStoredSender {
    type Reply = Option<StoredSenderRow>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        rows.row("stored sender", &key::stored_sender(self.token))
    }
}

/// Decodes a row together with its message, and adds their size to `bytes`.
fn entry(rows: &impl Rows, id: OutboundRowId, row: &[u8], bytes: &mut usize) -> Result<OutboundEntry, Failure> {
    let message = rows.bytes(&key::outbound_message(id))?;
    let message = message.ok_or_else(|| missing("outbound message"))?;
    *bytes += row.len() + message.len();
    let mut message: OutboundMessage = codec::decode("outbound message", &message)?;
    let mut row: OutboundRow = codec::decode("outbound row", row)?;
    if let Some(envelope) = row.envelope.take() {
        message.bytes += envelope.prefix.len() as u64;
        message.envelope = *envelope;
    }
    Ok(OutboundEntry { id, message, row })
}
