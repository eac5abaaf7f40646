//! The structure of a message: a flat list of its parts, with their parsed header fields.
//!
//! Invariants, maintained by the reader and checked on every decode ([`Structure::check`])
//! - Parts are in the order of their headers (preorder). The first is the message itself, and is the only one without a parent.
//! - A multipart has at least one child. A message/rfc822 part has exactly one, the root of the enclosed message. Other parts
//!   have none. Depth and count stay within `limits`.
//! - `header_start <= body_start <= body_end <= size`. A child lies within its parent's body. Siblings are in order and do not
//!   overlap.
//! - Offsets count from the first byte fed to the reader. The prefix that a delivery adds (DESIGN M1) lengthens the header of
//!   part 0 and shifts everything else. Methods that return ranges take its length as `prefix_len`.

use std::fmt;
use std::ops::{Deref, Range};

use minicbor::{Decode, Encode};

use crate::date::SentDate;
use crate::limits::{ADDRESSES_GUARANTEED, NEST_MAX, PARTS_MAX};
use crate::params::{Param, join_continuations};

/// Raw header bytes: unfolded but not decoded, in any charset.
#[derive(Clone, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct RawText(#[cbor(n(0), with = "minicbor::bytes")] pub Vec<u8>);

impl Deref for RawText {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.0
    }
}

impl AsRef<[u8]> for RawText {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl From<&[u8]> for RawText {
    fn from(bytes: &[u8]) -> Self {
        Self(bytes.to_vec())
    }
}

impl fmt::Debug for RawText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\"", self.0.escape_ascii())
    }
}

/// The kind of a part, as IMAP distinguishes them (RFC 3501 `body`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum PartKind {
    /// text/*: has a count of lines.
    #[default]
    #[n(0)]
    Text,
    /// Any other part without children.
    #[n(1)]
    Basic,
    /// message/rfc822: its body is a message of its own.
    #[n(2)]
    Message,
    /// multipart/*: its body is a sequence of parts.
    #[n(3)]
    Multipart,
}

/// Content-Disposition (RFC 2183).
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Disposition {
    /// `inline`, `attachment`, or any other value as written.
    #[n(0)]
    pub kind: RawText,
    /// Its parameters.
    #[n(1)]
    pub params: Vec<Param>,
}

/// The MIME fields of one part.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct MimeFields {
    /// Type as written. `text` if it is missing or malformed.
    #[n(0)]
    pub media_type: RawText,
    /// Subtype as written. `plain` if it is missing or malformed.
    #[n(1)]
    pub subtype: RawText,
    /// Parameters of Content-Type.
    #[n(2)]
    pub params: Vec<Param>,
    /// Content-ID.
    #[n(3)]
    pub id: Option<RawText>,
    /// Content-Description.
    #[n(4)]
    pub description: Option<RawText>,
    /// Content-Transfer-Encoding; absent means 7bit.
    #[n(5)]
    pub encoding: Option<RawText>,
    /// Content-Disposition.
    #[n(6)]
    pub disposition: Option<Disposition>,
    /// Content-Language (RFC 3282).
    #[n(7)]
    pub language: Vec<RawText>,
    /// Content-Location (RFC 2557).
    #[n(8)]
    pub location: Option<RawText>,
    /// Content-MD5 (RFC 1864).
    #[n(9)]
    pub md5: Option<RawText>,
}

impl MimeFields {
    /// Whether the type is message/global (RFC 6532 3.7).
    #[must_use]
    pub fn is_global_message(&self) -> bool {
        self.media_type.eq_ignore_ascii_case(b"message") && self.subtype.eq_ignore_ascii_case(b"global")
    }

    /// Whether the type is text/calendar (RFC 5545 8.1), or application/ics, which some senders use instead.
    #[must_use]
    pub fn is_calendar(&self) -> bool {
        let is = |media_type: &[u8], subtype: &[u8]| {
            self.media_type.eq_ignore_ascii_case(media_type) && self.subtype.eq_ignore_ascii_case(subtype)
        };
        is(b"text", b"calendar") || is(b"application", b"ics")
    }

    /// Whether the type is text/enriched (RFC 1896) or its predecessor text/richtext.
    #[must_use]
    pub fn is_enriched_text(&self) -> bool {
        let has_subtype = |subtype: &[u8]| self.subtype.eq_ignore_ascii_case(subtype);
        self.media_type.eq_ignore_ascii_case(b"text") && (has_subtype(b"enriched") || has_subtype(b"richtext"))
    }
}

/// One row of an address list as RFC 3501 7.4.2 shows it. A group starts with a row that has a mailbox (its name) and
/// no host, and ends with a row that has neither.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct EnvelopeAddress<T = RawText> {
    /// The unquoted phrase, or the comment used in its place.
    #[n(0)]
    pub name: Option<T>,
    /// Source route, as in `@a,@b`.
    #[n(1)]
    pub adl: Option<T>,
    /// Local part without its quoting, or name of a group.
    #[n(2)]
    pub mailbox: Option<T>,
    /// Domain; empty where the address has none.
    #[n(3)]
    pub host: Option<T>,
}

/// ENVELOPE (RFC 3501 7.4.2): the undecoded header fields of a message. The strings are owned, or borrowed from the stored row.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Envelope<T = RawText> {
    /// Date.
    #[n(0)]
    pub date: Option<T>,
    /// Subject.
    #[n(1)]
    pub subject: Option<T>,
    /// From.
    #[n(2)]
    pub from: Vec<EnvelopeAddress<T>>,
    /// Sender. Empty means the same as From.
    #[n(3)]
    pub sender: Vec<EnvelopeAddress<T>>,
    /// Reply-To. Empty means the same as From.
    #[n(4)]
    pub reply_to: Vec<EnvelopeAddress<T>>,
    /// To.
    #[n(5)]
    pub to: Vec<EnvelopeAddress<T>>,
    /// Cc.
    #[n(6)]
    pub cc: Vec<EnvelopeAddress<T>>,
    /// Bcc.
    #[n(7)]
    pub bcc: Vec<EnvelopeAddress<T>>,
    /// In-Reply-To.
    #[n(8)]
    pub in_reply_to: Option<T>,
    /// Message-ID.
    #[n(9)]
    pub message_id: Option<T>,
}

impl<T> Envelope<T> {
    /// Whether it is certain that the size limit caused no address to be omitted.
    #[must_use]
    pub fn has_all_addresses(&self) -> bool {
        let lists = [&self.from, &self.sender, &self.reply_to, &self.to, &self.cc, &self.bcc];
        lists.into_iter().map(Vec::len).sum::<usize>() < ADDRESSES_GUARANTEED
    }
}

/// One part of a message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Part {
    /// Index of the part that holds it; only part 0 has none.
    #[n(0)]
    pub parent: Option<u32>,
    /// The kind of the part.
    #[n(1)]
    pub kind: PartKind,
    /// Offset of its header in bytes.
    #[n(2)]
    pub header_start: u64,
    /// Offset of its body, after the empty line.
    #[n(3)]
    pub body_start: u64,
    /// End offset of its body, before the line ending that belongs to the next delimiter.
    #[n(4)]
    pub body_end: u64,
    /// Lines in its body, including an unterminated last line.
    #[n(5)]
    pub body_lines: u64,
    /// Its MIME fields.
    #[n(6)]
    pub mime: MimeFields,
    /// Present where the part is the root of a message: part 0, and the child of each message/rfc822 part.
    #[n(7)]
    pub envelope: Option<Box<Envelope>>,
}

/// The message ids used for threading: without brackets, whitespace and comments, in order, without duplicates.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ThreadKeys {
    /// Message-ID.
    #[n(0)]
    pub message_id: Option<RawText>,
    /// In-Reply-To.
    #[n(1)]
    pub in_reply_to: Vec<RawText>,
    /// References, oldest first. Only the first id and the last ids are kept.
    #[n(2)]
    pub references: Vec<RawText>,
}

/// The parsed metadata of a message, available without reading the message again.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Structure {
    /// Bytes of the message as fed, without a prefix.
    #[n(0)]
    pub size: u64,
    /// Its parts; never empty.
    #[n(1)]
    pub parts: Vec<Part>,
    /// Thread keys of the message.
    #[n(2)]
    pub thread: ThreadKeys,
    /// The Date field as parsed when the structure was created. Older versions use it. See [`Structure::sent_date`].
    #[n(3)]
    pub sent: Option<SentDate>,
    /// Base subject (RFC 5256 2.1).
    #[n(4)]
    pub base_subject: String,
}

impl Structure {
    /// The envelope of the message.
    #[must_use]
    pub fn envelope(&self) -> Option<&Envelope> {
        self.parts.first().and_then(|part| part.envelope.as_deref())
    }

    /// The Date field as this version parses it, regardless of which version stored the structure.
    #[must_use]
    pub fn sent_date(&self) -> Option<SentDate> {
        let raw_date = self.envelope().and_then(|envelope| envelope.date.as_deref());
        raw_date.and_then(SentDate::parse).or(self.sent)
    }

    /// Joins and decodes the parameters of RFC 2231, as BODYSTRUCTURE shows them in IMAP4rev2 (RFC 9051 7.5.2).
    pub fn decode_params(&mut self) {
        for Part { mime, .. } in &mut self.parts {
            join_continuations(&mut mime.params);
            if let Some(disposition) = &mut mime.disposition {
                join_continuations(&mut disposition.params);
            }
        }
    }

    /// RFC822.SIZE in bytes, with `prefix_len` bytes before the body.
    #[must_use]
    pub fn total_size(&self, prefix_len: u64) -> u64 {
        prefix_len.saturating_add(self.size)
    }

    /// The byte range of the header of part `index`, including its empty line. The prefix belongs to part 0.
    #[must_use]
    pub fn header_range(&self, index: usize, prefix_len: u64) -> Option<Range<u64>> {
        let part = self.parts.get(index)?;
        let start = if index == 0 {
            0
        } else {
            part.header_start.saturating_add(prefix_len)
        };
        Some(start..part.body_start.saturating_add(prefix_len))
    }

    /// The byte range of the body of part `index`.
    #[must_use]
    pub fn body_range(&self, index: usize, prefix_len: u64) -> Option<Range<u64>> {
        let part = self.parts.get(index)?;
        Some(part.body_start.saturating_add(prefix_len)..part.body_end.saturating_add(prefix_len))
    }

    /// Indexes of the direct children of part `index`, in order.
    pub fn children(&self, index: usize) -> impl Iterator<Item = usize> + '_ {
        let is_descendant = move |part: &&Part| part.parent.is_some_and(|parent| parent as usize >= index);
        self.parts
            .iter()
            .skip(index.saturating_add(1))
            .take_while(is_descendant)
            .enumerate()
            .filter(move |(_, part)| part.parent == u32::try_from(index).ok())
            .map(move |(nth, _)| index + 1 + nth)
    }

    /// Checks the invariants in the module documentation.
    ///
    /// # Errors
    /// Describes the first violated invariant.
    pub fn check(&self) -> Result<(), &'static str> {
        if self.parts.is_empty() || self.parts.len() > PARTS_MAX {
            return Err("the number of parts is out of bounds");
        }
        let mut ancestors: Vec<usize> = Vec::new();
        let mut ends: Vec<(u64, usize)> = vec![(0, 0); self.parts.len()];
        for (index, part) in self.parts.iter().enumerate() {
            self.check_position(index, part, &mut ancestors, &mut ends)?;
            ancestors.push(index);
            if ancestors.len() > NEST_MAX {
                return Err("parts are nested too deep");
            }
        }
        for (part, (_, children)) in self.parts.iter().zip(ends) {
            let is_child_count_valid = match part.kind {
                PartKind::Text | PartKind::Basic => children == 0,
                PartKind::Message => children == 1,
                PartKind::Multipart => children >= 1,
            };
            if !is_child_count_valid {
                return Err("a part has the wrong number of children for its kind");
            }
        }
        Ok(())
    }

    /// For each part, `ends` holds the end offset of its last child so far, and its child count.
    fn check_position(
        &self,
        index: usize,
        part: &Part,
        ancestors: &mut Vec<usize>,
        ends: &mut [(u64, usize)],
    ) -> Result<(), &'static str> {
        if part.header_start > part.body_start || part.body_start > part.body_end || part.body_end > self.size {
            return Err("offsets of a part are out of order");
        }
        let parent = part.parent.map(|parent| parent as usize);
        while ancestors.last().copied() != parent {
            if ancestors.pop().is_none() {
                return Err("a part is outside its parent");
            }
        }
        let Some(parent) = parent else {
            return if index == 0 {
                Ok(())
            } else {
                Err("a second part has no parent")
            };
        };
        let (Some(parent_part), Some((end, children))) = (self.parts.get(parent), ends.get_mut(parent)) else {
            return Err("a part is outside its parent");
        };
        if part.header_start < parent_part.body_start.max(*end) || part.body_end > parent_part.body_end {
            return Err("a part overlaps a sibling or exceeds its parent");
        }
        *end = part.body_end;
        *children += 1;
        let is_root = parent_part.kind == PartKind::Message;
        if is_root != part.envelope.is_some() {
            return Err("an envelope is on the wrong part");
        }
        Ok(())
    }
}
