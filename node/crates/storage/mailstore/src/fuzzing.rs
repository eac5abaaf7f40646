//! Decodes arbitrary bytes as rows, commands, queries and answers of mail groups, for the fuzz target `records`.
//!
//! Invariant: every value that decodes survives an encoding round trip unchanged. A violation panics.

use minicbor::{Decode, Encode};
pub use replication::fuzzing as replication;

use crate::codec;
use crate::command::CollectionsChanged;
use crate::command::{AnyCommand, Appended, Copied, Delivered, Expunged, ObjectsChanged, Stored, Swept};
use crate::event::AccountEvent;
use crate::key;
use crate::query::AnyQuery;
use crate::record::{
    AccountRow, AllowanceRow, BareTombstoneRow, BlobRow, BodyRow, ColdRow, CopyRow, DeletedTotal, DeletionCountersRow,
    DeletionRow, DeliveryRow, Due, EntryRow, EntryValue, ErasedRow, HotRow, KeywordsRow, LogEntry, MailboxRow,
    MaildropRow, MetadataRow, ObjectRow, OutboundDedupRow, OutboundMessage, OutboundRow, OutboundSummary, QueuedRow,
    ReplyRow, RetainedMessage, RetainedRow, StoredSenderRow, StructureRow, SubmissionRow, TombstoneRow, Undeliverable,
    UnsweptRow, UploadPieceRow, UploadRow,
};
use crate::record::{
    CollectionChange, CollectionRow, DeletedItemRow, FetchState, HeldRow, HeldTotal, IncomingRow, ItemData, ItemRow,
    OutboxRow, ReaderSettings, SchedulingRow, SendingActivity, SnoozeRow,
};
use crate::rejection::Rejection;
use crate::uid_set::UidSet;

macro_rules! kinds {
    ($($name:ty),* $(,)?) => {
        const READERS: &[fn(&[u8])] = &[$(round_trip::<$name>),*, hot, keys];
    };
}

kinds! {
    AccountRow, BodyRow, ColdRow, DeliveryRow, Due, RetainedMessage, KeywordsRow, MailboxRow, MaildropRow, QueuedRow,
    StructureRow, TombstoneRow, UploadPieceRow, UploadRow, AnyCommand, AnyQuery, AccountEvent, Rejection, UidSet,
    Appended, Copied, Delivered, Expunged, Stored, Swept, ErasedRow, RetainedRow, BareTombstoneRow, DeletionCountersRow, ReplyRow, UnsweptRow,
    OutboundMessage, OutboundRow, OutboundSummary, OutboundDedupRow, AllowanceRow, EntryRow, EntryValue, MetadataRow,
    DeletionRow, DeletedTotal, Undeliverable, StoredSenderRow, ObjectRow, CopyRow, LogEntry, BlobRow, SubmissionRow,
    ObjectsChanged, CollectionRow, ItemRow, ItemData, DeletedItemRow, CollectionChange, CollectionsChanged, SendingActivity,
    ReaderSettings, SnoozeRow, FetchState, IncomingRow, OutboxRow, SchedulingRow, HeldRow, HeldTotal,
}

/// Decodes `bytes` as the record type that `kind` selects, modulo the number of types.
///
/// # Panics
/// When the invariant of this module does not hold.
pub fn record(kind: u8, bytes: &[u8]) {
    READERS[usize::from(kind) % READERS.len()](bytes);
}

fn round_trip<T: Encode<()> + for<'b> Decode<'b, ()>>(bytes: &[u8]) {
    if let Ok(value) = codec::decode::<T>("fuzzed", bytes) {
        let once = codec::encode(&value);
        let again: T = codec::decode("fuzzed", &once).expect("what was written can be read");
        assert_eq!(codec::encode(&again), once);
    }
}

/// The hot row has its own encoding.
fn hot(bytes: &[u8]) {
    if let Ok(row) = HotRow::from_bytes(bytes) {
        assert_eq!(HotRow::from_bytes(&row.to_bytes()), Ok(row));
    }
}

fn keys(bytes: &[u8]) {
    let _ = (key::uid_of(bytes), key::change_of(bytes), key::index_of(bytes));
    let _ = (
        key::queued_of(bytes),
        key::queue_due_of(bytes),
        key::stored_sender_of(bytes),
    );
    let _ = (
        key::outbound_id_of(bytes),
        key::sub_queue_entry_of(bytes),
        key::entry_of(bytes),
    );
    let _ = (key::undelete::deletion_of(bytes), key::undelete::deletion_age_of(bytes));
    let _ = (key::due_of(bytes), key::after_account(bytes), key::retained_of(bytes));
    let _ = (key::email_copy_of(bytes), key::id_of(bytes), key::object_name_of(bytes));
    let _ = (key::collections::deleted_item_age_of(bytes), key::held::id_of(bytes));
}
