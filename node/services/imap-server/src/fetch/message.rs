//! The FETCH response for one message.
//!
//! Invariants
//! - The response for an unreadable message is discarded. If part of it was already sent, it is completed without the unreadable
//!   items.
//! - The connection is closed only if a read fails inside a literal although the same read succeeded just before. There is no
//!   other way to signal a truncated literal.

use bytes::BytesMut;
use imap_wire::command::{FetchItem, SectionForm, SectionText};
use imap_wire::response::FetchReply;
use mail_message::{Structure, StructureReader, StructureRow, append_body, append_body_structure};
use mail_session::channel::Channel;
use mailstore::query::Summary;
use mailstore::record::{ColdRow, HotRow};
use mailstore::{Account, StoreError};

use super::section::{self, SectionError};
use super::{binary, preview, rev2};
use crate::decoder::Checkpoints;
use crate::error::{End, Failure};
use crate::octets::Octets;
use crate::selected::Selected;
use crate::selection::seq_at;

/// The data that must be read from the store for a message. The view provides all other items.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequiredData {
    /// Date, size and modseq.
    pub(super) row: bool,
    /// The object ids and the save date.
    pub(super) cold_row: bool,
    /// The envelope.
    pub(super) envelope: bool,
    /// The MIME structure.
    pub(super) parts: bool,
    /// The transfer encodings of the parts.
    pub(super) encodings: bool,
    /// The message itself.
    pub(super) octets: bool,
}

impl RequiredData {
    /// Returns the data that `items` need.
    pub fn for_items(items: &[FetchItem]) -> Self {
        let any = |predicate: fn(&FetchItem) -> bool| items.iter().any(predicate);
        Self {
            row: any(|item| matches!(item, FetchItem::InternalDate | FetchItem::Size | FetchItem::ModSeq)),
            cold_row: any(|item| matches!(item, FetchItem::EmailId | FetchItem::ThreadId | FetchItem::SaveDate)),
            envelope: any(|item| matches!(item, FetchItem::Envelope)),
            parts: any(|item| match item {
                FetchItem::Body | FetchItem::BodyStructure | FetchItem::Preview | FetchItem::BinarySize(_) => true,
                FetchItem::Section(item) => !item.section.part.is_empty() || item.section.text != SectionText::Whole,
                _ => false,
            }),
            encodings: any(|item| {
                matches!(item, FetchItem::Body | FetchItem::BodyStructure) || binary::section_of(item).is_some()
            }),
            octets: any(|item| {
                matches!(
                    item,
                    FetchItem::Section(_) | FetchItem::Preview | FetchItem::BinarySize(_)
                )
            }),
        }
    }

    /// Whether the stored structure is needed.
    pub(super) fn needs_structure(self) -> bool {
        self.envelope || self.parts
    }
}

/// What the index has of a message. A record that the command does not need is empty.
#[derive(Clone, Copy)]
pub(super) struct Indexed<'a> {
    pub(super) header: &'a [u8],
    pub(super) preview: &'a str,
}

/// The data read for a message, except its body.
pub struct MessageData<'a> {
    hot: &'a HotRow,
    /// The cold row, if needed.
    pub(super) cold: Option<&'a ColdRow>,
    /// The encoded ENVELOPE, if needed.
    envelope: Vec<u8>,
    /// The MIME structure, if its parts are needed.
    pub structure: Option<Structure>,
    /// Its records in the index, if they replace the body.
    pub(super) indexed: Option<Indexed<'a>>,
}

impl<'a> MessageData<'a> {
    /// Reads what is needed out of `summary`, in the form that the client of `selected` expects.
    pub(super) async fn read_for(
        selected: &Selected,
        items: &[FetchItem],
        summary: &'a Summary,
        needs: RequiredData,
    ) -> Result<Self, StoreError> {
        let account = selected.view.account();
        let mut data = Self::read(account, summary, needs).await?;
        if let Some(structure) = data.structure.as_mut().filter(|_| selected.is_rev2) {
            rev2::adapt(structure, account, summary, items).await?;
        }
        Ok(data)
    }

    /// Reads the data of one message that `needs` asks for.
    pub async fn read(account: &Account, summary: &'a Summary, needs: RequiredData) -> Result<Self, StoreError> {
        let mut data = Self {
            hot: &summary.hot,
            cold: None,
            envelope: Vec::new(),
            structure: None,
            indexed: None,
        };
        if needs.needs_structure() {
            let row = account.structure(summary).await?;
            if needs.envelope {
                // The envelope is about as long as the row, so this avoids reallocation.
                data.envelope.reserve(row.len());
                StructureRow::append_envelope(&row, &mut data.envelope)?;
            }
            if needs.parts {
                let mut row = StructureRow::decode(&row)?;
                if needs.encodings && row.may_lack_encoding() {
                    let reparsed = Box::pin(account.read_structure(summary, StructureReader::new()));
                    row = StructureRow::decode(&reparsed.await?)?;
                }
                data.structure = Some(row.structure);
            }
        }
        Ok(data)
    }
}

/// Writes a response that needs no body.
pub(super) fn write_without_body(
    selected: &Selected,
    out: &mut BytesMut,
    position: usize,
    items: &[FetchItem],
    data: Option<&MessageData<'_>>,
) {
    let mut reply = FetchReply::begin(out, seq_at(position));
    for item in items {
        write_item_without_body(&mut reply, selected, out, position, item, data);
    }
    reply.finish(out);
}

fn write_item_without_body(
    reply: &mut FetchReply,
    selected: &Selected,
    out: &mut BytesMut,
    position: usize,
    item: &FetchItem,
    data: Option<&MessageData<'_>>,
) {
    let Some(entry) = selected.view.entries().get(position) else {
        return;
    };
    let structure = data.and_then(|data| data.structure.as_ref());
    match (item, data, structure) {
        (FetchItem::Flags, ..) => reply.flags(out, &selected.flags_of(entry), selected.view.is_recent(entry.uid)),
        (FetchItem::Uid, ..) => reply.uid(out, entry.uid),
        (FetchItem::InternalDate, Some(data), _) => reply.internal_date(out, data.hot.date),
        (FetchItem::Size, Some(data), _) => reply.size(out, data.hot.size.into()),
        (FetchItem::ModSeq, Some(data), _) => reply.modseq(out, selected.view.modseq(data.hot.modseq)),
        (FetchItem::EmailId, Some(MessageData { cold: Some(cold), .. }), _) => reply.email_id(out, cold.email),
        (FetchItem::ThreadId, Some(MessageData { cold: Some(cold), .. }), _) => reply.thread_id(out, cold.thread),
        (FetchItem::SaveDate, Some(MessageData { cold: Some(cold), .. }), _) => {
            reply.save_date(out, selected.zone.internal_date(cold.saved_ms))
        }
        (FetchItem::Envelope, Some(data), _) => reply.envelope(out, &data.envelope),
        (FetchItem::Body, _, Some(structure)) => {
            let mut text = Vec::new();
            append_body(structure, &mut text);
            reply.body(out, &text);
        }
        (FetchItem::BodyStructure, _, Some(structure)) => {
            let mut text = Vec::new();
            append_body_structure(structure, &mut text);
            reply.body_structure(out, &text);
        }
        (
            FetchItem::Section(item),
            Some(MessageData {
                indexed: Some(indexed), ..
            }),
            _,
        ) => {
            section::write_fields(out, reply, item, indexed.header);
        }
        (
            FetchItem::Preview,
            Some(MessageData {
                indexed: Some(indexed), ..
            }),
            _,
        ) => reply.preview(out, indexed.preview),
        _ => {}
    }
}

/// Writes any response. On failure, discards the part that was not yet sent.
pub(super) async fn write(
    channel: &mut Channel,
    selected: &Selected,
    position: usize,
    items: &[FetchItem],
    needs: RequiredData,
    octets: &Octets,
    checkpoints: &mut Checkpoints,
) -> Result<(), Failure> {
    let mut data = MessageData::read_for(selected, items, octets.summary(), needs).await?;
    data.cold = Some(octets.cold_row());
    binary::check_encodings(items, data.structure.as_ref())?;
    let (response_start, bytes_sent_before) = (channel.out.len(), channel.bytes_sent());
    match write_items(channel, selected, position, items, &data, octets, checkpoints).await {
        Ok(()) => Ok(()),
        Err(SectionError::Disconnected(disconnected)) => Err(disconnected.into()),
        Err(SectionError::BeforeLiteral(error)) => {
            if channel.bytes_sent() == bytes_sent_before {
                channel.out.truncate(response_start);
            }
            Err(error.into())
        }
        Err(SectionError::InLiteral(error)) => {
            tracing::warn!(%error, "failed to read a message while sending it");
            Err(End::Silent.into())
        }
    }
}

/// Writes the items. After [`SectionError::BeforeLiteral`], the response is well-formed if any of it was sent.
async fn write_items(
    channel: &mut Channel,
    selected: &Selected,
    position: usize,
    items: &[FetchItem],
    data: &MessageData<'_>,
    octets: &Octets,
    checkpoints: &mut Checkpoints,
) -> Result<(), SectionError> {
    let mut reply = FetchReply::begin(&mut channel.out, seq_at(position));
    let (structure, bytes_sent_before, mut failure) = (data.structure.as_ref(), channel.bytes_sent(), None);
    for item in items {
        // Boxed, so that the decoders do not enlarge the future of an ordinary FETCH.
        let written = match item {
            FetchItem::Section(item) if item.form == SectionForm::Binary => {
                Box::pin(binary::write(channel, &mut reply, item, structure, octets, checkpoints)).await
            }
            FetchItem::Section(item) => section::write(channel, &mut reply, item, structure, octets).await,
            FetchItem::BinarySize(section) => Box::pin(binary::size(section, structure, octets, checkpoints))
                .await
                .map(|size| reply.binary_size(&mut channel.out, section, size))
                .map_err(SectionError::BeforeLiteral),
            FetchItem::Preview => Box::pin(preview::read(structure, octets))
                .await
                .map(|text| reply.preview(&mut channel.out, &text))
                .map_err(SectionError::BeforeLiteral),
            _ => {
                write_item_without_body(&mut reply, selected, &mut channel.out, position, item, Some(data));
                Ok(())
            }
        };
        match written {
            Err(SectionError::BeforeLiteral(error)) if channel.bytes_sent() != bytes_sent_before => {
                failure = Some(error)
            }
            written => written?,
        }
    }
    reply.finish(&mut channel.out);
    failure.map(SectionError::BeforeLiteral).map_or(Ok(()), Err)
}
