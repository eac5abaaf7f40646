//! A group's level in its state and log. `docs/developer/levels.md` describes the life cycle of a level.
//!
//! Invariant: a group's level never falls.

use bytes::Bytes;
use mail_model::{Level, LevelMark};
use openraft::EntryPayload;
use shelf::{StateTxn, StateView};

use super::state_rows::StateRowError;
use crate::record::{RecordError, decode_record, encode_record};
use crate::types::{CommandKind, Entry};

/// The key of the group's level in the replicated state. The row is absent at the first level.
const LEVEL: &[u8] = &[0xFF, 0x03];

/// The level of a state.
pub(crate) fn level_of(view: &StateView) -> Result<LevelMark, StateRowError> {
    decode_level(view.get(LEVEL)?)
}

fn decode_level(row: Option<Bytes>) -> Result<LevelMark, StateRowError> {
    let mark = row.map(|row| decode_record::<LevelMark>("level", &row)).transpose()?;
    Ok(mark.map(|(mark, _)| mark).unwrap_or_default())
}

/// Applies an entry that raises the group's level, and returns the resulting level. Idempotent.
pub(crate) fn apply_level_entry(txn: &mut StateTxn<'_>, payload: &Bytes) -> Result<Level, StateRowError> {
    let (requested, _) = decode_record::<LevelMark>("level", payload)?;
    let current = decode_level(txn.get(LEVEL)?)?;
    if requested.level > current.level {
        txn.put(LEVEL, encode_record(&requested, &[]));
    }
    Ok(requested.level.max(current.level))
}

/// The highest level that any of `entries` activates.
pub(crate) fn highest_level_in(entries: &[Entry]) -> Result<Option<LevelMark>, RecordError> {
    let mut highest = None;
    for entry in entries {
        if let EntryPayload::Normal(command) = &entry.payload
            && command.kind == CommandKind::Level
        {
            highest = highest.max(Some(decode_record::<LevelMark>("level", &command.payload)?.0));
        }
    }
    Ok(highest)
}
