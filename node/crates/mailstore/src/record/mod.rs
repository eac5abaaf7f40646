//! The rows of a mail group. One file per kind; `docs/developer/formats.md` lists them with their keys.
//!
//! Invariants: field numbers are never reused; every row begins with its version.

mod account;
mod allowance;
mod amount;
mod body;
mod deleted;
mod delivery;
mod due;
mod erased;
mod kept;
mod mailbox;
mod maildrop;
mod message;
mod metadata;
mod outbound;
mod outbound_summary;
pub(crate) mod path;
mod queued;
mod remains;
mod reply;
mod restored;
mod stored_sender;
mod taken;
mod tombstone;
mod undeliverable;
mod upload;

pub use account::AccountRow;
pub use allowance::{AllowanceRow, Period};
pub use amount::Amount;
pub use body::{BodyFacts, BodyRow, Piece, StructureRow};
pub use deleted::{DeletedName, DeletedTotal, DeletionRow, MailboxPlace};
pub use delivery::{DeliveryRow, Placement};
pub use due::Due;
pub use erased::ErasedRow;
pub use kept::{KeptRow, KeptTotal, Leaving};
pub use mailbox::{KeywordsRow, MailboxRow};
pub use maildrop::MaildropRow;
pub use message::{ColdRow, HotRow, KeywordBits, Pop3Identity};
pub(crate) use message::{HOT_ROW_BYTES_MAX, HOT_ROW_BYTES_MIN};
pub use metadata::{EntryRow, EntryValue, MetadataRow};
pub use outbound::{
    Claim, DsnTarget, Forwarded, Hold, LocalCopy, Originator, OutboundEnvelope, OutboundMessage, OutboundName,
    OutboundRecipient, OutboundRow, Progress, Purpose, RemoteOutcome,
};
pub use outbound_summary::{Lane, LaneSummary, OutboundSummary};
pub use queued::{QueuedRow, RequestedDsn};
pub use remains::{BareRow, RemainsRow, UnsweptRow};
pub use reply::ReplyRow;
pub use restored::{Restored, Restores};
pub use stored_sender::{StoredSender, StoredSenderRow};
pub use taken::TakenRow;
pub use tombstone::{KeptRows, TombstoneRow};
pub use undeliverable::{Undeliverable, UndeliverableTo};
pub use upload::{UploadPieceRow, UploadRow};
