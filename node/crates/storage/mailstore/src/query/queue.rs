//! Queries on the delivery queue, for its worker and operators.

use mail_model::{Level, LogIndex};
use minicbor::{Decode, Encode};

use crate::codec;
use crate::command::QueueEntryId;
use crate::id::UploadId;
use crate::key;
use crate::limits::{DETAILS_BYTES, PIECES_MAX, QUEUE_COUNT_MAX, QUEUE_PAGE};
use crate::query::GroupQuery;
use crate::record::{BodyRow, Piece, QueuedRow, UploadPieceRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, missing};

/// Queued deliveries that are due by a time, the earliest first.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetQueue {
    /// Milliseconds since 1970, by the clock of the node that asks; `u64::MAX` for all.
    #[n(0)]
    pub due_by_ms: u64,
    /// Start after the delivery with this due time and id.
    #[n(1)]
    pub after: Option<(u64, QueueEntryId)>,
}

/// A page of the queue; the last one is empty.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct QueuePage {
    /// At most [`QUEUE_PAGE`].
    #[n(0)]
    pub deliveries: Vec<(QueueEntryId, QueuedRow)>,
}

impl GroupQuery for GetQueue {
    type Reply = QueuePage;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<QueuePage, Failure> {
        let after = self
            .after
            .map(|(next_ms, id)| key::queue_due(next_ms, id.key, id.delivery));
        let mut deliveries = Vec::new();
        let mut bytes = 0;
        for (due, _) in rows.rows(&key::queue_due_by(self.due_by_ms, after.as_deref()), QUEUE_PAGE)? {
            let (key, delivery) = key::queue_due_of(&due).ok_or_else(|| missing("name in a due row of the queue"))?;
            let row: Option<QueuedRow> = rows.row("queue row", &key::queued(key, delivery))?;
            let row = row.ok_or_else(|| missing("queue row"))?;
            bytes += row.prefix.len() + row.sender.len() + row.recipient.len();
            deliveries.push((QueueEntryId { key, delivery }, row));
            if bytes >= DETAILS_BYTES {
                break;
            }
        }
        Ok(QueuePage { deliveries })
    }
}

/// Reads the piece list of any body.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetBody {
    /// Which body.
    #[n(0)]
    pub body: LogIndex,
}

impl GroupQuery for GetBody {
    type Reply = BodyRow;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<BodyRow, Failure> {
        let row = rows.row("body row", &key::body(self.body))?;
        row.ok_or_else(|| Rejection::BodyGone.into())
    }
}

/// Reads the pieces of an upload, in order. From level 20 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetUpload {
    /// Which upload.
    #[n(0)]
    pub upload: UploadId,
}

impl GroupQuery for GetUpload {
    type Reply = Vec<Piece>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Vec<Piece>, Failure> {
        let mut pieces = Vec::new();
        for (_, row) in rows.rows(&key::upload_pieces(self.upload), PIECES_MAX)? {
            pieces.push(codec::decode::<UploadPieceRow>("upload piece row", &row)?.piece);
        }
        Ok(pieces)
    }
}

/// How many deliveries wait; counts up to [`QUEUE_COUNT_MAX`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CountQueue;

impl GroupQuery for CountQueue {
    type Reply = u64;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<u64, Failure> {
        Ok(rows.rows(&key::queue_due_by(u64::MAX, None), QUEUE_COUNT_MAX)?.len() as u64)
    }
}
