//! The wire format of requests and replies, and the codes for resetting a stream.
//!
//! A request: version (1 byte), the caller's timeout in milliseconds (4), length (4), bytes. A reply: version (1), length (4),
//! bytes. Numbers are big-endian. Each request and its reply use their own bidirectional stream.
//!
//! Invariants
//! - A handler sees only complete requests.
//! - A code below [`Code::TimedOut`] means that no handler has seen the request, and no handler ever will.

use std::sync::Arc;
use std::time::Duration;

use bytes::{BufMut, Bytes, BytesMut};
use futures::FutureExt;
use quinn::{ReadError, RecvStream, VarInt};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::transport::Class;

/// Version of the layout above. The layer above versions the payload.
pub(super) const VERSION: u8 = 1;

const REQUEST_HEAD_LEN: usize = 9;
const REPLY_HEAD_LEN: usize = 5;

/// Every class, in the order in which a server offers them.
pub(super) const CLASSES: [Class; 3] = [Class::Vote, Class::Log, Class::Bulk];

/// The ALPN protocol of a connection, which fixes its class before any stream opens. Release 66f3db8 uses the suffix 1 and cannot
/// connect, because it would treat unknown commands as corrupt.
pub(super) const fn protocol(class: Class) -> &'static [u8] {
    match class {
        Class::Vote => b"holdfast-vote/2",
        Class::Log => b"holdfast-log/2",
        Class::Bulk => b"holdfast-bulk/2",
    }
}

pub(super) fn class_of(name: &[u8]) -> Option<Class> {
    CLASSES.into_iter().find(|class| protocol(*class) == name)
}

/// The class as a metric label.
pub(super) const fn label(class: Class) -> &'static str {
    match class {
        Class::Vote => "vote",
        Class::Log => "log",
        Class::Bulk => "bulk",
    }
}

/// Why a stream was reset or a connection closed. The numbers are part of the wire format. 0 is QUIC's code for dropped streams
/// and carries no meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u32)]
pub(super) enum Code {
    /// This peer has too many requests or bytes in progress.
    Busy = 1,
    /// The request is over the limit of its class.
    TooLarge = 2,
    /// The frame has another version.
    Version = 3,
    /// The request did not arrive whole, or not in time.
    Incomplete = 4,
    /// The handler did not answer in time.
    TimedOut = 16,
    /// The reply is over the limit of its class.
    ReplyTooLarge = 17,
    /// The handler failed.
    Failed = 18,
    /// The caller is no longer waiting.
    GivenUp = 19,
    /// The node is shutting down.
    Closing = 32,
    /// The peer has made newer connections.
    Replaced = 33,
    /// The peer is not a node, or this node serves too many.
    NotServed = 34,
    /// The cluster has removed the peer.
    Removed = 35,
    /// The peer's key is no longer accepted.
    FormerKey = 36,
}

impl Code {
    pub(super) fn number(self) -> VarInt {
        VarInt::from_u32(self as u32)
    }

    /// Whether a reset code means that no handler saw the request.
    pub(super) fn is_refusal(number: VarInt) -> bool {
        (1..u64::from(Self::TimedOut.number())).contains(&number.into_inner())
    }
}

/// Why a frame could not be read.
#[derive(Debug, thiserror::Error)]
pub(super) enum FrameError {
    #[error(transparent)]
    Stream(#[from] ReadError),
    #[error("the stream ended inside a frame")]
    Short,
    #[error("unknown frame version {0}")]
    Version(u8),
    #[error("a frame of {bytes} bytes is over the limit of {limit}")]
    TooLarge { bytes: usize, limit: usize },
    #[error("too many bytes are in flight")]
    Busy,
}

/// A limit on the frame bytes held in memory at once.
#[derive(Clone)]
pub(super) struct Budget {
    bytes: Arc<Semaphore>,
}

impl Budget {
    pub(super) fn new(bytes: usize) -> Self {
        Self {
            bytes: Arc::new(Semaphore::new(bytes)),
        }
    }

    /// Reserves `len` bytes or fails immediately. Waiting could deadlock: unread data fills the connection's window and blocks
    /// the frames that would release bytes.
    fn try_reserve(&self, len: usize) -> Result<OwnedSemaphorePermit, FrameError> {
        let len = u32::try_from(len).map_err(|_| FrameError::Busy)?;
        self.bytes
            .clone()
            .try_acquire_many_owned(len)
            .map_err(|_| FrameError::Busy)
    }
}

/// A decoded request header.
#[derive(Debug)]
pub(super) struct Request {
    pub(super) timeout: Duration,
    pub(super) len: usize,
}

/// The length of the concatenation of `parts`.
pub(super) fn total_len(parts: &[Bytes]) -> usize {
    parts.iter().map(Bytes::len).sum()
}

/// Encodes a request header.
pub(super) fn request_head(timeout: Duration, len: usize) -> Bytes {
    let mut head = BytesMut::with_capacity(REQUEST_HEAD_LEN);
    head.put_u8(VERSION);
    head.put_u32(u32::try_from(timeout.as_millis()).unwrap_or(u32::MAX).max(1));
    head.put_u32(length(len));
    head.freeze()
}

/// Encodes a reply header.
pub(super) fn reply_head(len: usize) -> Bytes {
    let mut head = BytesMut::with_capacity(REPLY_HEAD_LEN);
    head.put_u8(VERSION);
    head.put_u32(length(len));
    head.freeze()
}

/// Encodes a length. Both sides check the class's limit, which is far below 4 GiB, before they write.
fn length(len: usize) -> u32 {
    u32::try_from(len).unwrap_or(u32::MAX)
}

/// Reads a request header.
pub(super) async fn read_request_head(stream: &mut RecvStream, limit: usize) -> Result<Request, FrameError> {
    let [version, w0, w1, w2, w3, l0, l1, l2, l3] = read_array::<REQUEST_HEAD_LEN>(stream).await?;
    let timeout = Duration::from_millis(u64::from(u32::from_be_bytes([w0, w1, w2, w3])));
    let len = validate_head(version, [l0, l1, l2, l3], limit)?;
    Ok(Request { timeout, len })
}

/// Reads a complete reply.
pub(super) async fn read_reply(stream: &mut RecvStream, limit: usize, budget: &Budget) -> Result<Bytes, FrameError> {
    let [version, l0, l1, l2, l3] = read_array::<REPLY_HEAD_LEN>(stream).await?;
    let len = validate_head(version, [l0, l1, l2, l3], limit)?;
    let (bytes, _budget) = read_bytes(stream, len, budget).await?;
    Ok(bytes)
}

fn validate_head(version: u8, len: [u8; 4], limit: usize) -> Result<usize, FrameError> {
    if version != VERSION {
        return Err(FrameError::Version(version));
    }
    let bytes = usize::try_from(u32::from_be_bytes(len)).unwrap_or(usize::MAX);
    if bytes > limit {
        return Err(FrameError::TooLarge { bytes, limit });
    }
    Ok(bytes)
}

async fn read_array<const N: usize>(stream: &mut RecvStream) -> Result<[u8; N], FrameError> {
    let mut bytes = [0; N];
    match stream.read_exact(&mut bytes).await {
        Ok(()) => Ok(bytes),
        Err(quinn::ReadExactError::FinishedEarly(_)) => Err(FrameError::Short),
        Err(quinn::ReadExactError::ReadError(e)) => Err(e.into()),
    }
}

/// Reads the last `len` bytes of a stream, which count against the budget until the permit is dropped.
pub(super) async fn read_bytes(
    stream: &mut RecvStream,
    len: usize,
    budget: &Budget,
) -> Result<(Bytes, OwnedSemaphorePermit), FrameError> {
    let permit = budget.try_reserve(len)?;
    let mut buffer = BytesMut::new();
    while buffer.len() < len {
        let Some(chunk) = stream.read_chunk(len - buffer.len(), true).await? else {
            return Err(FrameError::Short);
        };
        // Always copy: a chunk pins its receive buffer, and entries are long-lived.
        if buffer.is_empty() {
            buffer.reserve(len);
        }
        buffer.extend_from_slice(&chunk.bytes);
    }
    // The end of the stream usually arrives with its last bytes. Unless it is read, dropping the stream sends STOP_SENDING in a
    // packet of its own.
    let _ = stream.read_chunk(1, true).now_or_never();
    Ok((buffer.freeze(), permit))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn class_round_trips_through_its_alpn_name() {
        for class in CLASSES {
            assert_eq!(class_of(protocol(class)), Some(class));
        }
        assert_eq!(class_of(b"holdfast-vote/1"), None);
    }

    #[test]
    fn only_pre_handler_codes_count_as_refusals() {
        for code in [Code::Busy, Code::TooLarge, Code::Version, Code::Incomplete] {
            assert!(Code::is_refusal(code.number()), "{code:?}");
        }
        for code in [Code::TimedOut, Code::ReplyTooLarge, Code::Failed, Code::GivenUp] {
            assert!(!Code::is_refusal(code.number()), "{code:?}");
        }
        assert!(!Code::is_refusal(VarInt::from_u32(0)));
    }

    #[test]
    fn header_layout_is_stable() {
        assert_eq!(
            &request_head(Duration::from_millis(0x0102), 0x0304)[..],
            &[1, 0, 0, 1, 2, 0, 0, 3, 4]
        );
        assert_eq!(&reply_head(0x0102_0304)[..], &[1, 1, 2, 3, 4]);
    }

    #[test]
    fn budget_rejects_excess_and_releases_bytes_on_drop() {
        let budget = Budget::new(10);
        let first = budget.try_reserve(8).expect("room");
        assert!(budget.try_reserve(3).is_err());
        drop(first);
        assert!(budget.try_reserve(10).is_ok());
    }
}
