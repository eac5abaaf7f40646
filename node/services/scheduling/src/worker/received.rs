//! Reads the author and the calendar part of a delivered message.

use std::ops::Range;

use calendar::CalendarError;
use itip::Incoming;
use itip::limits::ENCODED_PART_BYTES_MAX;
use mail_message::{Author, MimeFields, StructureReader, authors};
use mail_model::{Address, LogIndex};
use mailstore::{Account, StoreError};

use crate::limits::INVITATION_HEADER_BYTES_MAX;

pub(super) struct Received {
    /// `None` unless the From field has exactly one address.
    pub(super) author: Option<Address>,
    pub(super) message_id: Option<String>,
    pub(super) bytes: u64,
    /// With its body, which is still encoded.
    pub(super) part: Result<(MimeFields, Vec<u8>), CalendarError>,
}

impl Received {
    pub(super) async fn read(account: &Account, body: LogIndex) -> Result<Self, StoreError> {
        let (mut reader, mut parser) = (account.read_by_id(body).await?, StructureReader::new());
        while let Some(bytes) = reader.next().await? {
            parser.push(&bytes);
        }
        let structure = parser.finish();
        let header_end = structure.parts.first().map_or(0, |part| part.body_start);
        let mut author = None;
        if header_end <= INVITATION_HEADER_BYTES_MAX
            && let [Author::Address(address)] = &authors(&read_range(account, body, 0..header_end).await?)[..]
        {
            author = Some(address.clone());
        }
        let part = match Incoming::find_part(&structure) {
            None => Err(CalendarError::NotACalendar),
            Some(part) if part.body_end - part.body_start > ENCODED_PART_BYTES_MAX as u64 => {
                Err(CalendarError::TooLarge)
            }
            Some(part) => {
                let encoded = read_range(account, body, part.body_start..part.body_end).await?;
                Ok((part.mime.clone(), encoded))
            }
        };
        let message_id = structure.thread.message_id.as_ref();
        Ok(Self {
            author,
            message_id: message_id.map(|id| String::from_utf8_lossy(id).into_owned()),
            bytes: structure.size,
            part,
        })
    }
}

async fn read_range(account: &Account, body: LogIndex, range: Range<u64>) -> Result<Vec<u8>, StoreError> {
    let (mut reader, mut position, mut found) = (account.read_by_id(body).await?, 0_u64, Vec::new());
    while position < range.end
        && let Some(bytes) = reader.next().await?
    {
        let [start, end] = [range.start, range.end].map(|at| at.saturating_sub(position).min(bytes.len() as u64));
        found.extend_from_slice(&bytes[start as usize..end as usize]);
        position += bytes.len() as u64;
    }
    Ok(found)
}
