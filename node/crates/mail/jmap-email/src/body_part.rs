//! The properties of an EmailBodyPart (RFC 8621 4.1.4) that the stored structure gives, and the ids of parts.

use std::ops::Range;

use mail_message::{
    MimeFields, Part, PartKind, Structure, TransferEncoding, decode_text_strictly, message_ids, param_value,
};

use crate::header_form::{raw, skip_comments};

/// The raw byte range of the part with this `partId`, and its transfer encoding. The part's blob is that range, decoded. Returns
/// `None` for a multipart, and for an id that `bodyStructure` does not show.
#[must_use]
pub fn part_content(structure: &Structure, prefix_len: u64, part_id: u32) -> Option<(Range<u64>, TransferEncoding)> {
    let index = usize::try_from(part_id.checked_sub(1)?).ok()?;
    let part = structure.parts.get(index)?;
    if part.kind == PartKind::Multipart || !is_visible(structure, part) {
        return None;
    }
    Some((structure.body_range(index, prefix_len)?, transfer_encoding(&part.mime)))
}

/// The `partId` of the part at `index`.
pub(crate) fn part_id(index: usize) -> String {
    (index + 1).to_string()
}

/// Whether `bodyStructure` shows the part. It does not recurse into attached messages.
pub(crate) fn is_visible(structure: &Structure, part: &Part) -> bool {
    let mut ancestors = std::iter::successors(parent(structure, part), |part| parent(structure, part));
    ancestors.all(|part| part.kind == PartKind::Multipart)
}

/// Whether the part is a child of a multipart with this subtype.
pub(crate) fn is_child_of(structure: &Structure, part: &Part, subtype: &str) -> bool {
    parent(structure, part).is_some_and(|parent| has_type(&parent.mime, "multipart", subtype))
}

fn parent<'a>(structure: &'a Structure, part: &Part) -> Option<&'a Part> {
    structure.parts.get(part.parent? as usize)
}

pub(crate) fn transfer_encoding(mime: &MimeFields) -> TransferEncoding {
    TransferEncoding::of(mime.encoding.as_deref())
}

pub(crate) fn has_type(mime: &MimeFields, media_type: &str, subtype: &str) -> bool {
    mime.media_type.eq_ignore_ascii_case(media_type.as_bytes()) && mime.subtype.eq_ignore_ascii_case(subtype.as_bytes())
}

pub(crate) fn has_disposition(mime: &MimeFields, kind: &str) -> bool {
    mime.disposition
        .as_ref()
        .is_some_and(|actual| actual.kind.eq_ignore_ascii_case(kind.as_bytes()))
}

/// `type`, in lower case.
pub(crate) fn media_type(mime: &MimeFields) -> String {
    format!("{}/{}", raw(&mime.media_type), raw(&mime.subtype)).to_ascii_lowercase()
}

pub(crate) fn charset(part: &Part, has_content_type: bool) -> Option<String> {
    let has_implicit_charset = part.kind == PartKind::Text || !has_content_type;
    let named = param_value(&part.mime.params, "charset").filter(|label| !label.is_empty());
    named.or_else(|| has_implicit_charset.then(|| "us-ascii".to_owned()))
}

/// `disposition`, in lower case.
pub(crate) fn disposition(mime: &MimeFields) -> Option<String> {
    mime.disposition
        .as_ref()
        .map(|value| raw(&value.kind).to_ascii_lowercase())
}

/// `cid`. Some programs omit the angle brackets.
pub(crate) fn cid(mime: &MimeFields) -> Option<String> {
    let value = mime.id.as_deref()?;
    if let Some(id) = message_ids(value).first() {
        return Some(raw(id));
    }
    let word = skip_comments(value).split(u8::is_ascii_whitespace).next()?;
    (!word.is_empty() && !word.starts_with(b"<")).then(|| raw(word))
}

/// `location`. Whitespace in it comes from folding, and encoded words carry what a header cannot (RFC 2557 4.4).
pub(crate) fn location(mime: &MimeFields) -> Option<String> {
    let value = skip_comments(mime.location.as_deref()?);
    let uri = if value.starts_with(b"=?") {
        decode_text_strictly(value)
    } else {
        raw(value)
            .split_ascii_whitespace()
            .take_while(|piece| !piece.starts_with('('))
            .collect()
    };
    (!uri.is_empty()).then_some(uri)
}
