//! The rows of an account that hold a reference to a body. Erasing and moving an account use this one list.

use mail_model::LogIndex;

use crate::codec::{self, CodecError};
use crate::key;
use crate::record::{
    BlobRow, HeldRow, HotRow, IncomingRow, RetainedMessage, SubmissionRow, SubmissionStage, TombstoneRow,
};
use crate::tables::AccountTable;

/// The body that a row of an account has a reference to.
pub fn body_of(key: &[u8], row: &[u8]) -> Result<Option<LogIndex>, CodecError> {
    Ok(match key::account_table_of(key) {
        Some(AccountTable::Hot) => Some(HotRow::from_bytes(row)?.body),
        Some(AccountTable::DeletedMessage) => {
            let message: RetainedMessage = codec::decode("deleted message", row)?;
            Some(HotRow::from_bytes(&message.hot)?.body)
        }
        Some(AccountTable::Tombstone) => {
            let tombstone: TombstoneRow = codec::decode("tombstone", row)?;
            tombstone.retained.is_some().then_some(tombstone.body)
        }
        Some(AccountTable::Blob) => Some(codec::decode::<BlobRow>("blob row", row)?.body),
        Some(AccountTable::Submission) => codec::decode::<SubmissionRow>("submission row", row)?.body(),
        Some(AccountTable::ScheduleIncoming) => Some(codec::decode::<IncomingRow>("incoming row", row)?.body),
        Some(AccountTable::Held) => match codec::decode("held row", row)? {
            HeldRow::Message(body, _) => Some(body),
            HeldRow::Item(..) => None,
        },
        Some(AccountTable::MovedBody) => Some(codec::decode("moved body", row)?),
        _ => None,
    })
}

/// The same row with a reference to another body. [`body_of`] must have found one in it.
pub fn with_body(key: &[u8], row: &[u8], body: LogIndex) -> Result<Vec<u8>, CodecError> {
    let hot_with_body = |hot: &[u8]| HotRow::from_bytes(hot).map(|hot| HotRow { body, ..hot }.to_bytes());
    Ok(match key::account_table_of(key) {
        Some(AccountTable::Hot) => hot_with_body(row)?,
        Some(AccountTable::DeletedMessage) => {
            let mut message: RetainedMessage = codec::decode("deleted message", row)?;
            message.hot = hot_with_body(&message.hot)?;
            codec::encode(&message)
        }
        Some(AccountTable::Tombstone) => {
            let mut tombstone: TombstoneRow = codec::decode("tombstone", row)?;
            tombstone.body = body;
            if let Some(message) = &mut tombstone.retained {
                message.hot = hot_with_body(&message.hot)?;
            }
            codec::encode(&tombstone)
        }
        Some(AccountTable::Blob) => {
            let blob: BlobRow = codec::decode("blob row", row)?;
            codec::encode(&BlobRow { body, ..blob })
        }
        Some(AccountTable::Submission) => {
            let mut submission: SubmissionRow = codec::decode("submission row", row)?;
            if let SubmissionStage::Scheduled(held) | SubmissionStage::Held(held, _) | SubmissionStage::Sending(held) =
                &mut submission.stage
            {
                *held = body;
            }
            codec::encode(&submission)
        }
        Some(AccountTable::ScheduleIncoming) => {
            let incoming: IncomingRow = codec::decode("incoming row", row)?;
            codec::encode(&IncomingRow { body, ..incoming })
        }
        Some(AccountTable::Held) => match codec::decode("held row", row)? {
            HeldRow::Message(_, message) => codec::encode(&HeldRow::Message(body, message)),
            HeldRow::Item(..) => return Err(CodecError::new("held item", "it refers to no body")),
        },
        _ => return Err(CodecError::new("row of an account", "it refers to no body")),
    })
}
