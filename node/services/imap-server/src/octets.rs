//! Random access to the octets of one message, with prefix and body as one sequence.
//!
//! A small message is read once and stays in memory while it is sent. Of a large one, only a few pieces are in memory.

use std::ops::Range;

use bytes::{Bytes, BytesMut};
use mailstore::front::BodyReader;
use mailstore::query::{Details, Summary};
use mailstore::record::ColdRow;
use mailstore::{Account, StoreError};

use crate::limits::SMALL_MESSAGE_BYTES;

/// The octets of one message.
pub(super) struct Octets {
    account: Account,
    details: Details,
    /// The whole body, if the message is small.
    body: Option<Bytes>,
}

/// A stream over a range of a message.
pub(super) enum Chunks {
    /// In memory: the slices of prefix and body.
    InMemory([Bytes; 2]),
    Read(BodyReader),
}

impl Octets {
    /// Reads the body of a small message, unless `body` already has it.
    pub(super) async fn load(account: Account, details: Details, body: Option<Bytes>) -> Result<Self, StoreError> {
        let mut octets = Self { account, details, body };
        if octets.body.is_none() && octets.len() <= SMALL_MESSAGE_BYTES {
            octets.body = Some(octets.read_body().await?);
        }
        Ok(octets)
    }

    async fn read_body(&self) -> Result<Bytes, StoreError> {
        let mut reader = self.account.read(&self.details, self.prefix_len()..u64::MAX);
        let mut body = BytesMut::new();
        while let Some(chunk) = reader.next().await? {
            if body.is_empty() && reader.remaining() == 0 {
                return Ok(chunk);
            }
            body.extend_from_slice(&chunk);
        }
        Ok(body.freeze())
    }

    /// The message's metadata.
    pub(super) fn summary(&self) -> &Summary {
        &self.details.summary
    }

    /// The message's object ids and save date.
    pub(super) fn cold_row(&self) -> &ColdRow {
        &self.details.cold
    }

    /// How many bytes a delivery put before the body.
    pub(super) fn prefix_len(&self) -> u64 {
        self.details.cold.prefix.len() as u64
    }

    /// RFC822.SIZE.
    pub(super) fn len(&self) -> u64 {
        self.prefix_len() + self.details.body.facts.size
    }

    /// Opens a range, clamped to the end of the message.
    pub(super) fn open(&self, range: Range<u64>) -> Chunks {
        let Some(body) = &self.body else {
            return Chunks::Read(self.account.read(&self.details, range));
        };
        let prefix_part = slice(&self.details.cold.prefix, 0, &range);
        let body_part = slice(body, self.prefix_len(), &range);
        Chunks::InMemory([Bytes::copy_from_slice(prefix_part), body.slice_ref(body_part)])
    }

    /// Like [`Self::open`], but first reads the whole range once, to detect an unreadable message before its length is sent.
    pub(super) async fn open_checked(&self, range: Range<u64>) -> Result<Chunks, StoreError> {
        if self.body.is_some() {
            return Ok(self.open(range));
        }
        self.account.read_checked(&self.details, range).await.map(Chunks::Read)
    }
}

impl Chunks {
    /// How many octets are still to come.
    pub(super) fn remaining(&self) -> u64 {
        match self {
            Self::InMemory(parts) => parts.iter().map(|part| part.len() as u64).sum(),
            Self::Read(reader) => reader.remaining(),
        }
    }

    /// The next octets; `None` at the end.
    pub(super) async fn next(&mut self) -> Result<Option<Bytes>, StoreError> {
        match self {
            Self::InMemory(parts) => Ok(parts.iter_mut().map(std::mem::take).find(|part| !part.is_empty())),
            Self::Read(reader) => reader.next().await,
        }
    }
}

/// The part of `octets` that lies in `range`, where `octets` begins at offset `start`.
pub fn slice<'a>(octets: &'a [u8], start: u64, range: &Range<u64>) -> &'a [u8] {
    let to_index = |position: u64| {
        let relative = position.saturating_sub(start);
        usize::try_from(relative).map_or(octets.len(), |relative| relative.min(octets.len()))
    };
    octets
        .get(to_index(range.start)..to_index(range.end))
        .unwrap_or_default()
}
