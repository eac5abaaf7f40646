//! Finds the text and the attachments of a message. Of HTML it takes only the readable text.

use mail_message::{BodyText, MimeFields, Part, PartKind, Structure, StructureRow, param_value};
use mailstore::query::Details;
use mailstore::{Account, StoreError};

use super::text::{self, Passage};
use super::visit::Visit;
use crate::limits::{LIST_FILE_NAME_CHARS_MAX, LIST_POST_PARTS_MAX, LIST_SOURCE_BYTES_PER_TEXT_BYTE};

/// A message as one visitor may see it.
#[derive(Default)]
pub(super) struct Content {
    pub(super) text: String,
    pub(super) is_cut: bool,
    pub(super) is_unreadable: bool,
    pub(super) attachments: Vec<Attachment>,
}

pub(super) struct Attachment {
    pub(super) part: usize,
    pub(super) name: String,
    pub(super) size: String,
}

impl Content {
    /// Reads up to `bytes_max` of text. A message that is damaged or gone must not take the page of its thread with it.
    pub(super) async fn read(visit: &Visit, details: Option<&Details>, bytes_max: usize) -> Result<Self, StoreError> {
        let outcome = match details {
            Some(details) => Box::pin(Self::read_message(visit, details, bytes_max)).await,
            None => Err(StoreError::Expunged),
        };
        match outcome {
            Err(error) if error.is_unreadable() || matches!(error, StoreError::Expunged) => Ok(Self {
                is_unreadable: true,
                ..Self::default()
            }),
            outcome => outcome,
        }
    }

    async fn read_message(visit: &Visit, details: &Details, bytes_max: usize) -> Result<Self, StoreError> {
        let account = &visit.list.account;
        let structure = structure_of(account, details).await?;
        let Layout { texts, files } = Layout::of(&structure);
        let (mut text, mut is_cut) = (String::new(), texts.len() > LIST_POST_PARTS_MAX);
        let mut source_left = bytes_max as u64 * LIST_SOURCE_BYTES_PER_TEXT_BYTE;
        for index in texts.into_iter().take(LIST_POST_PARTS_MAX) {
            let range = structure
                .body_range(index, details.cold.prefix.len() as u64)
                .unwrap_or_default();
            let end = range.end.min(range.start + source_left);
            source_left -= end - range.start;
            let mut reader = account.read(details, range.start..end);
            let mut decoder = BodyText::readable(&structure.parts[index].mime);
            while text.len() <= bytes_max
                && let Some(bytes) = reader.next().await?
            {
                decoder.push(&bytes, &mut text);
            }
            decoder.finish(&mut text);
            if end < range.end || text.len() > bytes_max {
                is_cut = true;
                break;
            }
            text.push_str("\n\n");
        }
        let attachment = |part: usize| Attachment {
            part,
            name: file_name(visit, &structure.parts[part].mime),
            size: visit.language.size(decoded_size(&structure.parts[part])),
        };
        Ok(Self {
            text: visit.show(text[..text.floor_char_boundary(bytes_max)].trim_end()),
            is_cut,
            is_unreadable: false,
            attachments: files.into_iter().take(LIST_POST_PARTS_MAX).map(attachment).collect(),
        })
    }

    pub(super) fn passages(&self) -> Vec<Passage> {
        text::passages(&self.text)
    }
}

pub(super) async fn structure_of(account: &Account, details: &Details) -> Result<Structure, StoreError> {
    let row = account.structure(&details.summary).await?;
    Ok(StructureRow::decode(&row)?.structure)
}

/// The indexes of the parts that are shown as text, and of those that are offered as files.
#[derive(Default)]
pub(super) struct Layout {
    texts: Vec<usize>,
    pub(super) files: Vec<usize>,
}

impl Layout {
    pub(super) fn of(structure: &Structure) -> Self {
        let mut layout = Self::default();
        layout.add(structure, 0, true);
        layout
    }

    /// The structure limits the depth. An alternative that is not shown can still have attachments.
    fn add(&mut self, structure: &Structure, index: usize, is_shown: bool) {
        let part = &structure.parts[index];
        if is_inline_text(part) {
            self.texts.extend(is_shown.then_some(index));
        } else if part.kind == PartKind::Multipart {
            let children = Vec::from_iter(structure.children(index));
            let is_plain = |child: &&usize| {
                let part = &structure.parts[**child];
                is_inline_text(part) && has_subtype(part, "plain") && part.body_end > part.body_start
            };
            let is_readable = |child: &&usize| {
                let part = &structure.parts[**child];
                is_inline_text(part) || part.kind == PartKind::Multipart
            };
            let chosen = children
                .iter()
                .find(is_plain)
                .or_else(|| children.iter().rfind(is_readable));
            for child in &children {
                let is_chosen = !has_subtype(part, "alternative") || chosen == Some(child);
                self.add(structure, *child, is_shown && is_chosen);
            }
        } else {
            self.files.push(index);
        }
    }
}

fn has_subtype(part: &Part, subtype: &str) -> bool {
    part.mime.subtype.eq_ignore_ascii_case(subtype.as_bytes())
}

fn is_inline_text(part: &Part) -> bool {
    let disposition = part.mime.disposition.as_ref();
    let is_attached = disposition.is_some_and(|disposition| disposition.kind.eq_ignore_ascii_case(b"attachment"));
    part.kind == PartKind::Text && !is_attached && (has_subtype(part, "plain") || has_subtype(part, "html"))
}

/// An estimate. Base64 has 57 bytes in a line of 78.
fn decoded_size(part: &Part) -> u64 {
    let (encoding, size) = (part.mime.encoding.as_ref(), part.body_end - part.body_start);
    if encoding.is_some_and(|encoding| encoding.eq_ignore_ascii_case(b"base64")) {
        size * 57 / 78
    } else {
        size
    }
}

/// The name of an attachment, without a directory.
pub(super) fn file_name(visit: &Visit, mime: &MimeFields) -> String {
    let written = mime
        .disposition
        .as_ref()
        .and_then(|disposition| param_value(&disposition.params, "filename"));
    let shown = visit.show(
        &written
            .or_else(|| param_value(&mime.params, "name"))
            .unwrap_or_default(),
    );
    let name = shown
        .rsplit(['/', '\\', '\n', '\t'])
        .next()
        .unwrap_or_default()
        .trim_matches(['.', ' ']);
    match name {
        "" if mime.media_type.eq_ignore_ascii_case(b"message") => visit.language.text("lists-unnamed-message") + ".eml",
        "" => visit.language.text("lists-unnamed-attachment"),
        // The end has the extension.
        _ => name
            .chars()
            .skip(name.chars().count().saturating_sub(LIST_FILE_NAME_CHARS_MAX))
            .collect(),
    }
}
