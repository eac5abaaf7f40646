//! Octets of a section: `BODY[…]<…>` and the RFC822 forms (RFC 3501, section 6.4.5).
//!
//! Invariants
//! - A literal has exactly the announced number of octets.
//! - All octets of a literal have been read once before its length is written.

use std::ops::Range;

use bytes::BytesMut;
use imap_wire::command::{FieldName, Partial, SectionItem, SectionText};
use imap_wire::response::FetchReply;
use mail_message::{HeaderFilter, Section, SectionBytes, SectionText as Text, Structure};
use mail_session::channel::{Channel, Disconnected};
use mailstore::StoreError;

use crate::limits::FILTERED_BUFFER_BYTES_MAX;
use crate::octets::{Chunks, Octets, slice};

/// Why a section was not written.
#[derive(Debug)]
pub(super) enum SectionError {
    /// The client has disconnected.
    Disconnected(Disconnected),
    /// A read failed before the literal's length was written.
    BeforeLiteral(StoreError),
    /// A read failed inside the literal, so the reply is broken.
    InLiteral(StoreError),
}

impl From<Disconnected> for SectionError {
    fn from(disconnected: Disconnected) -> Self {
        Self::Disconnected(disconnected)
    }
}

/// Writes one section: its literal, or NIL if the message has no such part.
pub(super) async fn write(
    channel: &mut Channel,
    reply: &mut FetchReply,
    item: &SectionItem,
    structure: Option<&Structure>,
    octets: &Octets,
) -> Result<(), SectionError> {
    match locate(item, structure, octets) {
        None => {
            reply.section_nil(&mut channel.out, item);
            Ok(())
        }
        Some(SectionBytes::Range(range)) => {
            let range = partial_range(&range, item.partial);
            let mut chunks = octets.open_checked(range).await.map_err(SectionError::BeforeLiteral)?;
            reply.section(&mut channel.out, item, chunks.remaining());
            send(channel, &mut chunks).await
        }
        Some(SectionBytes::Filtered { header, filter }) => {
            let filtered = FilteredHeader::count(octets, header.clone(), filter)
                .await
                .map_err(SectionError::BeforeLiteral)?;
            let part = partial_range(&(0..filtered.len), item.partial);
            let part = part.start.min(filtered.len)..part.end.min(filtered.len);
            reply.section(&mut channel.out, item, part.end - part.start);
            if let Some(buffered) = filtered.buffered {
                return Ok(channel.send(slice(&buffered, 0, &part)).await?);
            }
            match locate(item, structure, octets) {
                Some(SectionBytes::Filtered { filter, .. }) => {
                    send_filtered(channel, octets, header, filter, part).await
                }
                _ => Err(SectionError::InLiteral(StoreError::Inconsistent(
                    "a section has moved".to_owned(),
                ))),
            }
        }
    }
}

/// Writes a HEADER.FIELDS section of a `header` that is in memory.
pub(super) fn write_fields(out: &mut BytesMut, reply: &mut FetchReply, item: &SectionItem, header: &[u8]) {
    let SectionText::HeaderFields(names) = &item.section.text else {
        return;
    };
    let names = Vec::from_iter(names.iter().map(FieldName::as_str));
    let (mut filter, mut fields) = (HeaderFilter::new(&names, false), Vec::with_capacity(header.len()));
    filter.push(header, &mut |bytes| fields.extend_from_slice(bytes));
    filter.finish(&mut |bytes| fields.extend_from_slice(bytes));
    let part = slice(&fields, 0, &partial_range(&(0..fields.len() as u64), item.partial));
    reply.section(out, item, part.len() as u64);
    out.extend_from_slice(part);
}

fn locate(item: &SectionItem, structure: Option<&Structure>, octets: &Octets) -> Option<SectionBytes> {
    let section = &item.section;
    if section.part.is_empty() && section.text == SectionText::Whole {
        return Some(SectionBytes::Range(0..octets.len()));
    }
    let names = |fields: &[FieldName]| fields.iter().map(|field| field.as_str().as_bytes().to_vec()).collect();
    let text = match &section.text {
        SectionText::Whole => Text::Whole,
        SectionText::Header => Text::Header,
        SectionText::HeaderFields(fields) => Text::HeaderFields(names(fields)),
        SectionText::HeaderFieldsNot(fields) => Text::HeaderFieldsNot(names(fields)),
        SectionText::Text => Text::Text,
        SectionText::Mime => Text::Mime,
    };
    let path = section.part.iter().map(|number| number.get()).collect();
    structure?.section(&Section { path, text }, octets.prefix_len())
}

/// The part of `range` that the client asks for, clamped to its end.
pub fn partial_range(range: &Range<u64>, partial: Option<Partial>) -> Range<u64> {
    let Some(partial) = partial else { return range.clone() };
    let from = range.start.saturating_add(partial.offset).min(range.end);
    let to = from.saturating_add(partial.len.get()).min(range.end);
    from..to
}

async fn send(channel: &mut Channel, chunks: &mut Chunks) -> Result<(), SectionError> {
    while chunks.remaining() > 0 {
        match chunks.next().await.map_err(SectionError::InLiteral)? {
            Some(octets) => channel.send(&octets).await?,
            None => {
                return Err(SectionError::InLiteral(StoreError::Inconsistent(
                    "a message ended early".to_owned(),
                )));
            }
        }
    }
    Ok(())
}

/// The filtered header: its length, and its octets unless it is large.
struct FilteredHeader {
    len: u64,
    buffered: Option<Vec<u8>>,
}

impl FilteredHeader {
    async fn count(octets: &Octets, header: Range<u64>, mut filter: HeaderFilter) -> Result<Self, StoreError> {
        let mut result = Self {
            len: 0,
            buffered: Some(Vec::new()),
        };
        let mut chunks = octets.open(header);
        while let Some(chunk) = chunks.next().await? {
            filter.push(&chunk, &mut |output| result.append(output));
        }
        filter.finish(&mut |output| result.append(output));
        Ok(result)
    }

    fn append(&mut self, output: &[u8]) {
        self.len += output.len() as u64;
        match &mut self.buffered {
            Some(buffered) if self.len <= FILTERED_BUFFER_BYTES_MAX as u64 => buffered.extend_from_slice(output),
            _ => self.buffered = None,
        }
    }
}

/// Filters a large header a second time, and sends the range `part` of the output.
async fn send_filtered(
    channel: &mut Channel,
    octets: &Octets,
    header: Range<u64>,
    mut filter: HeaderFilter,
    part: Range<u64>,
) -> Result<(), SectionError> {
    let mut chunks = octets.open(header);
    let (mut offset, mut sent) = (0, 0);
    let mut output = Vec::new();
    while let Some(chunk) = chunks.next().await.map_err(SectionError::InLiteral)? {
        filter.push(&chunk, &mut |octets| output.extend_from_slice(octets));
        sent += send_part(channel, &output, &mut offset, &part).await?;
        output.clear();
    }
    filter.finish(&mut |octets| output.extend_from_slice(octets));
    sent += send_part(channel, &output, &mut offset, &part).await?;
    if sent == part.end - part.start {
        Ok(())
    } else {
        Err(SectionError::InLiteral(StoreError::Inconsistent(
            "a header ended early".to_owned(),
        )))
    }
}

/// Sends the bytes of `bytes` that lie in the range `part`, and advances `offset`. `bytes` begins at `offset`.
pub(super) async fn send_part(
    channel: &mut Channel,
    bytes: &[u8],
    offset: &mut u64,
    part: &Range<u64>,
) -> Result<u64, Disconnected> {
    let octets = slice(bytes, *offset, part);
    *offset += bytes.len() as u64;
    channel.send(octets).await?;
    Ok(octets.len() as u64)
}
