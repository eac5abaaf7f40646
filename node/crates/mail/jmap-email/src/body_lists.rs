//! Sorts the parts of a message into `textBody`, `htmlBody` and `attachments`, with the results of the algorithm that RFC 8621
//! 4.1.4 suggests. Every part that is not a multipart ends up in at least one list.

use mail_message::{HeaderCharset, MimeFields, Part, PartKind, Structure};

use crate::body_part::{has_disposition, has_type, is_child_of};

/// The three lists, as ascending indexes of parts.
#[derive(Debug, Default)]
pub(crate) struct BodyLists {
    pub(crate) text: Vec<usize>,
    pub(crate) html: Vec<usize>,
    pub(crate) attachments: Vec<usize>,
}

/// The lists that the next inline part may join.
#[derive(Clone, Copy)]
struct Scope {
    takes_text: bool,
    takes_html: bool,
    is_within_alternative: bool,
    /// Whether enriched text counts as plain text, unless it is only an alternative.
    takes_enriched: bool,
}

/// The `hasAttachment` property: whether `attachments` has a part that a client should offer for download.
#[must_use]
pub fn has_attachment(structure: &Structure) -> bool {
    BodyLists::of(structure, false).has_attachment(structure)
}

impl BodyLists {
    pub(crate) fn of(structure: &Structure, takes_enriched: bool) -> Self {
        let mut lists = Self::default();
        let mut scope = Scope {
            takes_text: true,
            takes_html: true,
            is_within_alternative: false,
            takes_enriched,
        };
        lists.add(structure, 0, true, &mut scope);
        lists
    }

    pub(crate) fn has_attachment(&self, structure: &Structure) -> bool {
        let mut parts = self.attachments.iter().filter_map(|index| structure.parts.get(*index));
        parts.any(|part| is_download(structure, part))
    }

    /// Adds the part at `index`. `scope` is shared with its later siblings.
    fn add(&mut self, structure: &Structure, index: usize, is_first: bool, scope: &mut Scope) {
        let Some(part) = structure.parts.get(index) else { return };
        if part.kind == PartKind::Multipart {
            return self.add_children(
                structure,
                index,
                has_type(&part.mime, "multipart", "alternative"),
                *scope,
            );
        }
        let is_enriched = scope.takes_enriched && !scope.is_within_alternative && part.mime.is_enriched_text();
        let (is_plain, is_html) = (
            is_enriched || has_type(&part.mime, "text", "plain"),
            has_type(&part.mime, "text", "html"),
        );
        let is_media = is_media(&part.mime);
        let has_name = || HeaderCharset::default().file_name(&part.mime).is_some();
        let is_inline = (is_plain || is_html || is_media)
            && !has_disposition(&part.mime, "attachment")
            && (is_first || (!is_child_of(structure, part, "related") && (is_media || !has_name())));
        let (is_in_text, is_in_html) = if !is_inline {
            (false, false)
        } else if is_child_of(structure, part, "alternative") {
            (is_plain && scope.takes_text, is_html && scope.takes_html)
        } else {
            if scope.is_within_alternative {
                scope.takes_html &= !is_plain;
                scope.takes_text &= !is_html;
            }
            (scope.takes_text, scope.takes_html)
        };
        self.text.extend(is_in_text.then_some(index));
        self.html.extend(is_in_html.then_some(index));
        let is_shown = if is_media {
            is_in_text && is_in_html
        } else {
            is_in_text || is_in_html
        };
        self.attachments.extend((!is_shown).then_some(index));
    }

    fn add_children(&mut self, structure: &Structure, index: usize, is_alternative: bool, mut scope: Scope) {
        let (text_start, html_start) = (self.text.len(), self.html.len());
        scope.is_within_alternative |= is_alternative;
        for (position, child) in structure.children(index).enumerate() {
            self.add(structure, child, position == 0, &mut scope);
        }
        if !(is_alternative && scope.takes_text && scope.takes_html) {
            return;
        }
        // If the alternatives have only one format, both lists show it.
        if self.text.len() == text_start {
            self.text.extend(self.html.iter().skip(html_start));
        } else if self.html.len() == html_start {
            self.html.extend(self.text.iter().skip(text_start));
        }
        // The suggested algorithm would leave such media in `attachments`, against the definition of that list.
        let is_in_both =
            |index: &usize| self.text.binary_search(index).is_ok() && self.html.binary_search(index).is_ok();
        self.attachments.retain(|index| !is_in_both(index));
    }
}

fn is_media(mime: &MimeFields) -> bool {
    ["image", "audio", "video"]
        .iter()
        .any(|kind| mime.media_type.eq_ignore_ascii_case(kind.as_bytes()))
}

/// Whether a member of `attachments` is a file for the user. Images that HTML embeds are not. A document or a message is one even
/// if it is marked as inline, because neither body shows it.
fn is_download(structure: &Structure, part: &Part) -> bool {
    let mime = &part.mime;
    if has_disposition(mime, "inline") {
        return !is_media(mime);
    }
    let is_embedded = is_media(mime) && mime.id.is_some() && is_child_of(structure, part, "related");
    has_disposition(mime, "attachment") || !is_embedded
}
