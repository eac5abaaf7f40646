//! Maps the `X-Gmail-Labels` field of Google Takeout to folders, flags and keywords.

use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use encoding_rs::Encoding;
use mail_model::{SpecialUse, SystemFlags};

use super::language::{Meaning, Vocabulary};
use crate::flags::StoredFlags;
use crate::limits::IMPORTED_KEYWORDS_MAX;
use crate::names::INBOX;
use crate::text::hex;

/// What the labels of one message mean.
pub(super) struct Labels {
    /// Names with `/` between the levels. There is at least one.
    pub(super) folders: Vec<String>,
    pub(super) flags: StoredFlags,
}

impl Labels {
    pub(super) fn parse(value: &[u8], vocabulary: &Vocabulary) -> Self {
        let (mut folders, mut flags, mut is_unread) = (Vec::new(), StoredFlags::default(), false);
        for label in names(value) {
            match vocabulary.meaning(&label) {
                Meaning::Opened | Meaning::Archived => {}
                Meaning::Unread => is_unread = true,
                Meaning::Starred => flags.system |= SystemFlags::FLAGGED,
                Meaning::Important => flags.keywords.push(b"$Important".to_vec()),
                Meaning::Category(keyword) => flags.keywords.push(keyword.into_bytes()),
                Meaning::Inbox => folders.push(INBOX.to_owned()),
                Meaning::Sent => folders.push(SpecialUse::Sent.mailbox().to_owned()),
                Meaning::Spam => folders.push(SpecialUse::Junk.mailbox().to_owned()),
                Meaning::Trash => folders.push(SpecialUse::Trash.mailbox().to_owned()),
                Meaning::Drafts => {
                    flags.system |= SystemFlags::DRAFT;
                    folders.push(SpecialUse::Drafts.mailbox().to_owned());
                }
                Meaning::Own(name) => folders.push(name),
            }
        }
        if !is_unread {
            flags.system |= SystemFlags::SEEN;
        }
        if folders.is_empty() {
            folders.push(SpecialUse::Archive.mailbox().to_owned());
        }
        folders.sort_unstable();
        folders.dedup();
        Self { folders, flags }
    }
}

/// The labels in the value of the field.
pub(super) fn names(value: &[u8]) -> Vec<String> {
    let mut labels = split(&decode_words(&String::from_utf8_lossy(value)));
    labels.retain(|label| !label.is_empty());
    labels
}

/// Splits at the commas outside of quotes.
fn split(text: &str) -> Vec<String> {
    let (mut labels, mut label, mut is_quoted) = (Vec::new(), String::new(), false);
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        match character {
            '"' | '\\' if is_quoted && characters.next_if_eq(&'"').is_some() => label.push('"'),
            '"' => is_quoted = !is_quoted,
            ',' if !is_quoted => labels.push(std::mem::take(&mut label)),
            _ => label.push(character),
        }
    }
    labels.push(label);
    let trimmed = labels.iter().map(|label| label.trim().to_owned());
    trimmed.take(IMPORTED_KEYWORDS_MAX).collect()
}

/// Decodes the encoded words of RFC 2047. Google encodes the whole list, with its commas and quotes.
fn decode_words(text: &str) -> String {
    let (mut decoded, mut rest, mut is_after_word) = (String::new(), text, false);
    while let Some((before, candidate)) = rest.split_once("=?") {
        let word = decode_word(candidate);
        if !(is_after_word && word.is_some() && before.trim().is_empty()) {
            decoded.push_str(before);
        }
        is_after_word = word.is_some();
        let (word, after) = word.unwrap_or(("=?".to_owned(), candidate));
        decoded.push_str(&word);
        rest = after;
    }
    decoded + rest
}

/// Decodes `charset?encoding?text?=`, and returns what follows it, too.
fn decode_word(word: &str) -> Option<(String, &str)> {
    let mut parts = word.splitn(4, '?');
    let (charset, encoding, text) = (parts.next()?, parts.next()?, parts.next()?);
    let rest = parts.next()?.strip_prefix('=')?;
    let bytes = match encoding {
        "B" | "b" => STANDARD_NO_PAD.decode(text.trim_end_matches('=')).ok()?,
        "Q" | "q" => decode_q(&text.replace('_', " "))?,
        _ => return None,
    };
    let (text, _) = Encoding::for_label(charset.as_bytes())?.decode_without_bom_handling(&bytes);
    Some((text.into_owned(), rest))
}

fn decode_q(text: &str) -> Option<Vec<u8>> {
    let mut parts = text.as_bytes().split(|byte| *byte == b'=');
    let mut bytes = parts.next()?.to_vec();
    for part in parts {
        let (digits, literal) = part.split_at_checked(2)?;
        bytes.push(hex(digits)? as u8);
        bytes.extend_from_slice(literal);
    }
    Some(bytes)
}
