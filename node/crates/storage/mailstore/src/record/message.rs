//! One message in one mailbox (DESIGN M1). The packed hot row has what bulk queries read. The cold row has what is read for
//! single messages.
//!
//! Layout of the hot row, little-endian; the order keeps what a scan over flags needs in front:
//!
//! | offset | bytes | field |
//! |---|---|---|
//! | 0 | 1 | version: 1, or 2 for a message with a downgraded form |
//! | 1 | 1 | system flags (bits 0 to 4); bit 7: the cold row has a POP3 identity |
//! | 2 | 8 | modseq |
//! | 10 | 8 | created modseq |
//! | 18 | 8 | INTERNALDATE, seconds since 1970, signed |
//! | 26 | 2 | INTERNALDATE, minutes east of Greenwich, signed |
//! | 28 | 4 | size: prefix and body |
//! | 32 | 4 | size as POP3 sends it |
//! | 36 | 8 | body |
//! | 44 | 0 to 125 | keywords by number, bit n of byte n/8, no zero byte at its end |
//!
//! With keywords among the first 32 of the mailbox that is at most 48 bytes (DESIGN D19).

use bytes::{Buf, BufMut, Bytes};
use mail_model::{EmailId, FlagSet, InternalDate, Keyword, LogIndex, ModSeq, SystemFlags, ThreadId};
use minicbor::{Decode, Encode};

use crate::codec::CodecError;
use crate::limits::KEYWORDS_PER_MAILBOX;
use crate::record::Snooze;

const VERSION: u8 = 1;
/// The same layout, for a message with a downgraded form. A version number marks this because no bit of the flags byte is free:
/// level 0 stores any bit that a command sets.
const VERSION_WITH_DOWNGRADE: u8 = 2;
const HAS_POP3: u8 = 1 << 7;

/// Shortest hot row: that of a message without keywords.
pub const HOT_ROW_BYTES_MIN: usize = 44;
/// Longest hot row.
pub(crate) const HOT_ROW_BYTES_MAX: usize = HOT_ROW_BYTES_MIN + KEYWORDS_PER_MAILBOX.div_ceil(8);

/// Keywords of a message by their numbers in the mailbox.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct KeywordBits(#[cbor(n(0), with = "minicbor::bytes")] Vec<u8>);

impl KeywordBits {
    /// No keywords.
    pub const NONE: Self = Self(Vec::new());

    /// Adds a number below [`KEYWORDS_PER_MAILBOX`].
    pub fn insert(&mut self, number: usize) {
        assert!(number < KEYWORDS_PER_MAILBOX, "registries are bounded");
        if self.0.len() <= number / 8 {
            self.0.resize(number / 8 + 1, 0);
        }
        self.0[number / 8] |= 1 << (number % 8);
    }

    /// Removes a keyword number, if present.
    pub fn remove(&mut self, number: usize) {
        if let Some(byte) = self.0.get_mut(number / 8) {
            *byte &= !(1 << (number % 8));
        }
        while self.0.last() == Some(&0) {
            self.0.pop();
        }
    }

    /// Whether the keyword number is in the set.
    #[must_use]
    pub fn contains(&self, number: usize) -> bool {
        self.0
            .get(number / 8)
            .is_some_and(|byte| byte & (1 << (number % 8)) != 0)
    }

    /// The numbers, ascending.
    pub fn iter(&self) -> impl Iterator<Item = usize> + '_ {
        (0..self.0.len() * 8).filter(|number| self.contains(*number))
    }

    /// Bit n of byte n/8 for each number.
    pub(crate) fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    /// Decodes the output of [`KeywordBits::as_bytes`].
    pub fn from_bytes(bytes: &[u8]) -> Self {
        Self(bytes.to_vec())
    }

    /// How many there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.0.iter().map(|byte| byte.count_ones() as usize).sum()
    }

    /// Whether there is none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// The frequently read fields of a message: flags, modseqs, date, sizes and body.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HotRow {
    /// System flags.
    pub flags: SystemFlags,
    /// Keywords.
    pub keywords: KeywordBits,
    /// The last change.
    pub modseq: ModSeq,
    /// The change that put it into this mailbox.
    pub created_modseq: ModSeq,
    /// INTERNALDATE.
    pub date: InternalDate,
    /// Bytes of prefix and body: RFC822.SIZE.
    pub size: u32,
    /// Bytes that RETR sends, without dot-stuffing and the final dot.
    pub pop3_size: u32,
    /// Its body.
    pub body: LogIndex,
    /// The cold row has a [`Pop3Identity`].
    pub has_pop3_identity: bool,
    /// The message has a downgraded form, which [`crate::Account::downgraded`] gives. `pop3_size` is of that form.
    pub has_downgrade: bool,
}

impl HotRow {
    /// The flags and keywords of the message, given the keywords of its mailbox.
    #[must_use]
    pub fn flag_set(&self, keywords: &[Keyword]) -> FlagSet {
        let keywords = self.keywords.iter().filter_map(|number| keywords.get(number).cloned());
        FlagSet {
            system: self.flags,
            keywords: keywords.collect(),
        }
    }

    /// Encodes the row.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut row = Vec::with_capacity(HOT_ROW_BYTES_MIN + self.keywords.0.len());
        row.put_u8(if self.has_downgrade {
            VERSION_WITH_DOWNGRADE
        } else {
            VERSION
        });
        row.put_u8(self.flags.bits() | if self.has_pop3_identity { HAS_POP3 } else { 0 });
        row.put_u64_le(self.modseq.0);
        row.put_u64_le(self.created_modseq.0);
        row.put_i64_le(self.date.utc_seconds);
        row.put_i16_le(self.date.offset_minutes);
        row.put_u32_le(self.size);
        row.put_u32_le(self.pop3_size);
        row.put_u64_le(self.body.0);
        row.put_slice(&self.keywords.0);
        row
    }

    /// Reads a stored row.
    ///
    /// # Errors
    /// If it is truncated, too long, or of an unknown version.
    pub fn from_bytes(mut row: &[u8]) -> Result<Self, CodecError> {
        let codec_error = |cause: &str| CodecError::new("hot row", cause);
        if row.len() < HOT_ROW_BYTES_MIN || row.len() > HOT_ROW_BYTES_MAX {
            return Err(codec_error("wrong length"));
        }
        let version = row.get_u8();
        if !matches!(version, VERSION | VERSION_WITH_DOWNGRADE) {
            return Err(codec_error("unknown version"));
        }
        let bits = row.get_u8();
        let (modseq, created_modseq) = (ModSeq(row.get_u64_le()), ModSeq(row.get_u64_le()));
        let utc_seconds = row.get_i64_le();
        let offset_minutes = row.get_i16_le();
        Ok(Self {
            flags: SystemFlags::from_bits(bits),
            modseq,
            created_modseq,
            date: InternalDate {
                utc_seconds,
                offset_minutes,
            },
            size: row.get_u32_le(),
            pop3_size: row.get_u32_le(),
            body: LogIndex(row.get_u64_le()),
            keywords: KeywordBits(row.to_vec()),
            has_pop3_identity: bits & HAS_POP3 != 0,
            has_downgrade: version == VERSION_WITH_DOWNGRADE,
        })
    }
}

impl From<&HotRow> for Bytes {
    fn from(row: &HotRow) -> Self {
        Self::from(row.to_bytes())
    }
}

/// A message's identity on a previous POP3 server (DESIGN M9).
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Pop3Identity {
    /// Its UIDL: 1 to 70 octets of 0x21 to 0x7E, unique in the mailbox.
    #[n(0)]
    pub uidl: String,
    /// Its position in the maildrop. Such messages sort before all others.
    #[n(1)]
    pub order: Option<u32>,
}

/// The rarely read fields of a message: ids, trace headers and POP3 identity.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ColdRow {
    /// EMAILID.
    #[n(0)]
    pub email: EmailId,
    /// THREADID.
    #[n(1)]
    pub thread: ThreadId,
    /// Trace headers of this delivery, before the body; CRLF at its end unless empty.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub prefix: Vec<u8>,
    /// Log time at which it came into this mailbox, in milliseconds since 1970.
    #[n(3)]
    pub saved_ms: u64,
    /// Set only by an import.
    #[n(4)]
    pub pop3: Option<Pop3Identity>,
    /// Set if the message is snoozed, or has been. From level 26 on.
    #[n(5)]
    pub snooze: Option<Snooze>,
    /// Log time at which it came into the account. Set if it was copied, moved or undeleted under a hold. From level 29 on.
    #[n(6)]
    pub arrived_ms: Option<u64>,
}

impl ColdRow {
    /// The time from which retention counts. It is never before the true arrival, and no client chooses it.
    pub(crate) fn arrival_ms(&self) -> u64 {
        self.arrived_ms.unwrap_or(self.saved_ms)
    }
}
