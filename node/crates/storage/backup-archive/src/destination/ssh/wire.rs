//! The wire protocol between `holdfast backup serve` and its client.
//!
//! Each side begins with `holdfast place\n` and one byte, the highest version that it supports. Both then use the lower version.
//! In version 1 the client sends frames with a [`Request`], starting with [`Op::Open`]. The server answers each request with a
//! [`Reply`], in any order.
//!
//! | bytes | field of a frame |
//! |---|---|
//! | 4 | number of the request, big-endian as the lengths are |
//! | 4, 4 | lengths of the head and of the body |
//! | | head: CBOR with numbered fields |
//! | | body: the bytes of a file; or for each entry of a listing the CBOR of its name and of [length, milliseconds of its writing], which is null for a folder |

use std::io;

use bytes::{BufMut, Bytes};
use minicbor::{Decode, Decoder, Encode};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

use crate::destination::idle_timer::IdleTimer;
use crate::destination::{DestinationError, DestinationErrorKind, FileMetadata, Listing, Operation};
use crate::limits::{ARCHIVE_FILE_BYTES_MAX, SSH_HEAD_BYTES_MAX, TRANSFER_STEP_BYTES};

pub(in crate::destination) const GREETING: &[u8; 16] = b"holdfast place\n\x01";

/// The operation of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub(in crate::destination) enum Op {
    /// The request's name is the directory that the client expects.
    #[n(0)]
    Open,
    #[n(1)]
    Create,
    #[n(2)]
    Read,
    #[n(3)]
    List,
    #[n(4)]
    Delete,
    #[n(5)]
    Sweep,
}

impl Op {
    pub(super) fn from_operation(operation: Operation) -> Self {
        match operation {
            Operation::Write => Self::Create,
            Operation::Read => Self::Read,
            Operation::List => Self::List,
            Operation::Delete => Self::Delete,
            Operation::Sweep => Self::Sweep,
        }
    }
}

#[derive(Clone, Debug, Encode, Decode)]
pub(in crate::destination) struct Request {
    #[n(0)]
    pub(in crate::destination) op: Op,
    #[n(1)]
    pub(in crate::destination) name: String,
    /// The byte range to read: start (inclusive) and end (exclusive).
    #[n(2)]
    pub(in crate::destination) range: Option<(u64, u64)>,
}

#[derive(Encode, Decode)]
struct Reply {
    /// The index of the error's kind in [`KINDS`], and the error text.
    #[n(0)]
    error: Option<(u8, String)>,
}

/// The error kinds, indexed by their wire number. Append new kinds at the end. A client treats an unknown kind as the first one.
const KINDS: [DestinationErrorKind; 5] = [
    DestinationErrorKind::Other,
    DestinationErrorKind::NotFound,
    DestinationErrorKind::Exists,
    DestinationErrorKind::Full,
    DestinationErrorKind::Denied,
];

/// One request or reply on the wire. Cheap to clone.
#[derive(Clone)]
pub(in crate::destination) struct Frame {
    pub(in crate::destination) number: u32,
    head: Bytes,
    pub(super) body: Bytes,
}

pub(super) fn invalid(message: impl Into<String>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, message.into())
}

/// Sends the greeting.
pub(super) async fn greet(writer: &mut (impl AsyncWrite + Unpin)) -> io::Result<()> {
    writer.write_all(GREETING).await?;
    writer.flush().await
}

/// Reads the greeting of the other side.
pub(in crate::destination) async fn expect_greeting(reader: &mut (impl AsyncRead + Unpin)) -> io::Result<()> {
    let mut greeting = [0; GREETING.len()];
    reader.read_exact(&mut greeting).await?;
    let [magic @ .., version] = &greeting;
    if GREETING.starts_with(magic) && *version > 0 {
        Ok(())
    } else {
        Err(invalid(format!(
            "the other side says \"{}\" in place of the greeting of holdfast: does its shell print something at login?",
            greeting.escape_ascii()
        )))
    }
}

impl Frame {
    pub(in crate::destination) fn new(number: u32, head: &impl Encode<()>, body: Bytes) -> Self {
        // Writing to memory cannot fail.
        let head = minicbor::to_vec(head).unwrap_or_default().into();
        Self { number, head, body }
    }

    pub(super) fn reply(number: u32, outcome: Result<Bytes, DestinationError>) -> Self {
        let number_of = |kind| {
            (0..)
                .zip(KINDS)
                .find(|(_, candidate)| *candidate == kind)
                .map_or(0, |(index, _)| index)
        };
        match outcome {
            Ok(body) => Self::new(number, &Reply { error: None }, body),
            Err(DestinationError { kind, text }) => {
                let error = Some((number_of(kind), text));
                Self::new(number, &Reply { error }, Bytes::new())
            }
        }
    }

    /// Decodes a reply.
    pub(in crate::destination) fn outcome(self) -> Result<Bytes, DestinationError> {
        match minicbor::decode(&self.head) {
            Ok(Reply { error: None }) => Ok(self.body),
            Ok(Reply {
                error: Some((kind, text)),
            }) => Err(KINDS.get(usize::from(kind)).unwrap_or(&KINDS[0]).with_cause(text)),
            Err(_) => Err(DestinationErrorKind::Other.with_cause("the reply cannot be read")),
        }
    }

    /// Decodes a request. `None` if this release does not know it.
    pub(super) fn request(&self) -> Option<Request> {
        minicbor::decode(&self.head).ok()
    }

    /// Reads the next frame; `None` if the stream ends before it. Memory grows only as bytes arrive. Not cancel safe.
    pub(in crate::destination) async fn read(
        reader: &mut (impl AsyncRead + Unpin),
        idle_timer: &IdleTimer,
    ) -> io::Result<Option<Self>> {
        let mut number = [0; 4];
        if reader.read(&mut number[..1]).await? == 0 {
            return Ok(None);
        }
        reader.read_exact(&mut number[1..]).await?;
        let (head_len, body_len) = (reader.read_u32().await? as usize, reader.read_u32().await? as usize);
        if head_len > SSH_HEAD_BYTES_MAX || body_len > ARCHIVE_FILE_BYTES_MAX {
            return Err(invalid("the other side sent a frame that is too large"));
        }
        let (mut bytes, len) = (Vec::new(), head_len + body_len);
        while bytes.len() < len {
            let start = bytes.len();
            bytes.resize(len.min(start + TRANSFER_STEP_BYTES), 0);
            reader.read_exact(&mut bytes[start..]).await?;
            idle_timer.record_progress();
        }
        let (number, mut body) = (u32::from_be_bytes(number), Bytes::from(bytes));
        let head = body.split_to(head_len);
        Ok(Some(Self { number, head, body }))
    }

    /// Sends the frame. Not cancel safe.
    pub(in crate::destination) async fn write(
        &self,
        writer: &mut (impl AsyncWrite + Unpin),
        idle_timer: &IdleTimer,
    ) -> io::Result<()> {
        let mut header = self.number.to_be_bytes().to_vec();
        for part in [&self.head, &self.body] {
            header.put_u32(u32::try_from(part.len()).map_err(|_| invalid("a frame is too large"))?);
        }
        header.put_slice(&self.head);
        writer.write_all(&header).await?;
        for chunk in self.body.chunks(TRANSFER_STEP_BYTES) {
            writer.write_all(chunk).await?;
            idle_timer.record_progress();
        }
        writer.flush().await
    }
}

/// Encodes a listing as the body of a frame.
pub(super) fn encode_listing(listing: &Listing) -> Bytes {
    let files = listing.files.iter();
    let files = files.map(|(name, file)| (name, Some((file.bytes, file.written_ms))));
    let mut body = Vec::new();
    for entry in files.chain(listing.folders.iter().map(|name| (name, None))) {
        // Writing to memory cannot fail.
        let _ = minicbor::encode(entry, &mut body);
    }
    body.into()
}

/// Decodes the output of [`encode_listing`].
pub(super) fn decode_listing(body: &[u8]) -> Option<Listing> {
    let (mut decoder, mut listing) = (Decoder::new(body), Listing::default());
    while decoder.position() < body.len() {
        let (name, file): (_, Option<_>) = decoder.decode().ok()?;
        let file = file.map(|(bytes, written_ms)| FileMetadata { bytes, written_ms });
        listing.add(name, file).ok()?;
    }
    Some(listing)
}
