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

use crate::limits::{ARCHIVE_FILE_BYTES_MAX, LINE_STEP_BYTES, SSH_HEAD_BYTES_MAX};
use crate::place::idle_timer::IdleTimer;
use crate::place::{FileMetadata, Listing, Operation, PlaceError, PlaceErrorKind};

pub(in crate::place) const GREETING: &[u8; 16] = b"holdfast place\n\x01";

/// The operation of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub(in crate::place) enum Op {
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
    pub(super) fn from_operation(verb: Operation) -> Self {
        match verb {
            Operation::Write => Self::Create,
            Operation::Read => Self::Read,
            Operation::List => Self::List,
            Operation::Delete => Self::Delete,
            Operation::Sweep => Self::Sweep,
        }
    }
}

#[derive(Clone, Debug, Encode, Decode)]
pub(in crate::place) struct Request {
    #[n(0)]
    pub(in crate::place) op: Op,
    #[n(1)]
    pub(in crate::place) name: String,
    /// The byte range to read: start (inclusive) and end (exclusive).
    #[n(2)]
    pub(in crate::place) range: Option<(u64, u64)>,
}

#[derive(Encode, Decode)]
struct Reply {
    /// The index of the error's kind in [`KINDS`], and the error text.
    #[n(0)]
    error: Option<(u8, String)>,
}

/// The error kinds, indexed by their wire number. Append new kinds at the end. A client treats an unknown kind as the first one.
const KINDS: [PlaceErrorKind; 5] = [
    PlaceErrorKind::Other,
    PlaceErrorKind::NotFound,
    PlaceErrorKind::Exists,
    PlaceErrorKind::Full,
    PlaceErrorKind::Denied,
];

/// One request or reply on the wire. Cheap to clone.
#[derive(Clone)]
pub(in crate::place) struct Frame {
    pub(in crate::place) number: u32,
    head: Bytes,
    pub(super) body: Bytes,
}

pub(super) fn invalid(what: impl Into<String>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, what.into())
}

/// Sends the greeting.
pub(super) async fn greet(to: &mut (impl AsyncWrite + Unpin)) -> io::Result<()> {
    to.write_all(GREETING).await?;
    to.flush().await
}

/// Reads the greeting of the other side.
pub(in crate::place) async fn expect_greeting(from: &mut (impl AsyncRead + Unpin)) -> io::Result<()> {
    let mut got = [0; GREETING.len()];
    from.read_exact(&mut got).await?;
    let [magic @ .., version] = &got;
    match GREETING.starts_with(magic) && *version > 0 {
        true => Ok(()),
        false => Err(invalid(format!(
            "the other side says \"{}\" in place of the greeting of holdfast: does its shell print something at login?",
            got.escape_ascii()
        ))),
    }
}

impl Frame {
    pub(in crate::place) fn new(number: u32, head: &impl Encode<()>, body: Bytes) -> Self {
        // Writing to memory cannot fail.
        let head = minicbor::to_vec(head).unwrap_or_default().into();
        Self { number, head, body }
    }

    pub(super) fn reply(number: u32, outcome: Result<Bytes, PlaceError>) -> Self {
        let number_of = |kind| (0..).zip(KINDS).find(|(_, one)| *one == kind).map_or(0, |(at, _)| at);
        match outcome {
            Ok(body) => Self::new(number, &Reply { error: None }, body),
            Err(PlaceError { kind, text }) => {
                let error = Some((number_of(kind), text));
                Self::new(number, &Reply { error }, Bytes::new())
            }
        }
    }

    /// Decodes a reply.
    pub(in crate::place) fn outcome(self) -> Result<Bytes, PlaceError> {
        match minicbor::decode(&self.head) {
            Ok(Reply { error: None }) => Ok(self.body),
            Ok(Reply {
                error: Some((kind, text)),
            }) => Err(KINDS.get(usize::from(kind)).unwrap_or(&KINDS[0]).with_cause(text)),
            Err(_) => Err(PlaceErrorKind::Other.with_cause("the reply cannot be read")),
        }
    }

    /// Decodes a request. `None` if this release does not know it.
    pub(super) fn request(&self) -> Option<Request> {
        minicbor::decode(&self.head).ok()
    }

    /// Reads the next frame; `None` if the stream ends before it. Memory grows only as bytes arrive. Not cancel safe.
    pub(in crate::place) async fn read(
        from: &mut (impl AsyncRead + Unpin),
        idle_timer: &IdleTimer,
    ) -> io::Result<Option<Self>> {
        let mut number = [0; 4];
        if from.read(&mut number[..1]).await? == 0 {
            return Ok(None);
        }
        from.read_exact(&mut number[1..]).await?;
        let (head_len, body_len) = (from.read_u32().await? as usize, from.read_u32().await? as usize);
        if head_len > SSH_HEAD_BYTES_MAX || body_len > ARCHIVE_FILE_BYTES_MAX {
            return Err(invalid("the other side sent a frame that is too large"));
        }
        let (mut bytes, len) = (Vec::new(), head_len + body_len);
        while bytes.len() < len {
            let start = bytes.len();
            bytes.resize(len.min(start + LINE_STEP_BYTES), 0);
            from.read_exact(&mut bytes[start..]).await?;
            idle_timer.record_progress();
        }
        let (number, mut body) = (u32::from_be_bytes(number), Bytes::from(bytes));
        let head = body.split_to(head_len);
        Ok(Some(Self { number, head, body }))
    }

    /// Sends the frame. Not cancel safe.
    pub(in crate::place) async fn write(
        &self,
        to: &mut (impl AsyncWrite + Unpin),
        idle_timer: &IdleTimer,
    ) -> io::Result<()> {
        let mut front = self.number.to_be_bytes().to_vec();
        for part in [&self.head, &self.body] {
            front.put_u32(u32::try_from(part.len()).map_err(|_| invalid("a frame is too large"))?);
        }
        front.put_slice(&self.head);
        to.write_all(&front).await?;
        for step in self.body.chunks(LINE_STEP_BYTES) {
            to.write_all(step).await?;
            idle_timer.record_progress();
        }
        to.flush().await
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
