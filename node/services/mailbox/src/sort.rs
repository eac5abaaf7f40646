//! Sorting (RFC 5256; SORT=DISPLAY, RFC 5957; ESORT, RFC 5267).
//!
//! Each message gets one byte key whose order equals that of all criteria combined. Messages with equal keys stay in mailbox
//! order, even in a descending sort.

use std::ops::Range;

use mail_message::{Envelope, EnvelopeAddress, RawText, collation_key, decode_text};
use mail_model::{SortCriterion, SortKey};
use mailstore::front::MailboxView;

use crate::excerpts::{Excerpt, Message, run_blocking, visit_found};
use crate::limits::{LIGHT_MESSAGES_MAX, SORT_BYTES_MAX, SORT_TEXT_BYTES_MAX};
use crate::operation::Operation;
use crate::search::find;
use crate::{Error, Filter, LimitExceeded, MailLayer, Observer};

impl MailLayer {
    /// Returns the positions of the messages in `view` that match `filter`, sorted by `order`.
    ///
    /// # Errors
    /// As [`Self::search`].
    pub async fn sort(
        &self,
        view: &MailboxView,
        filter: &Filter,
        order: &[SortCriterion],
        observer: &mut dyn Observer,
    ) -> Result<Vec<usize>, Error> {
        let operation = &mut Operation::start(self, observer);
        let found = find(view, filter, operation).await?;
        let _permit = operation
            .permit_if(found.len() > LIGHT_MESSAGES_MAX, view.account().id())
            .await?;
        let mut keys = Keys::default();
        visit_found(view, &found, &order, operation, |position, key| keys.add(position, key)).await?;
        run_blocking(|| keys.into_order()).await
    }
}

#[derive(Default)]
struct Keys {
    /// All keys, one after the other.
    bytes: Vec<u8>,
    /// The position of each message, and the range of its key in `bytes`.
    messages: Vec<(usize, Range<usize>)>,
}

impl Keys {
    fn add(&mut self, position: usize, key: &[u8]) -> Result<(), Error> {
        let start = self.bytes.len();
        self.bytes.extend_from_slice(key);
        self.messages.push((position, start..self.bytes.len()));
        if self.bytes.len() + size_of_val(&self.messages[..]) > SORT_BYTES_MAX {
            return Err(LimitExceeded::SortMemory.into());
        }
        Ok(())
    }

    fn into_order(mut self) -> Vec<usize> {
        self.messages
            .sort_unstable_by_key(|(position, key)| (&self.bytes[key.clone()], *position));
        self.messages.into_iter().map(|(position, _)| position).collect()
    }
}

/// The excerpt of a message is its key.
impl Excerpt for &[SortCriterion] {
    fn cache_key(&self) -> Option<Vec<u8>> {
        let needs_structure = |criterion: &SortCriterion| !matches!(criterion.key, SortKey::Arrival | SortKey::Size);
        self.iter()
            .any(needs_structure)
            .then(|| format!("SORT {self:?}").into_bytes())
    }

    fn write(&self, message: &Message<'_>, out: &mut Vec<u8>) {
        for criterion in *self {
            let field_start = out.len();
            push_field(out, message, criterion.key);
            if criterion.reverse {
                out[field_start..].iter_mut().for_each(|byte| *byte = !*byte);
            }
        }
    }
}

fn push_field(out: &mut Vec<u8>, message: &Message<'_>, key: SortKey) {
    let first_address = |list: fn(&Envelope) -> &[EnvelopeAddress], show: fn(&EnvelopeAddress) -> String| {
        let address = message.envelope().and_then(|envelope| list(envelope).first());
        address.map(show).unwrap_or_default()
    };
    match key {
        SortKey::Arrival => push_number(out, message.hot.date.utc_seconds),
        SortKey::Date => push_number(out, message.sent_seconds()),
        SortKey::Size => push_number(out, message.hot.size.into()),
        SortKey::Subject => push_text(out, message.base_subject()),
        SortKey::From => push_text(out, &first_address(|envelope| &envelope.from, local_part)),
        SortKey::To => push_text(out, &first_address(|envelope| &envelope.to, local_part)),
        SortKey::Cc => push_text(out, &first_address(|envelope| &envelope.cc, local_part)),
        SortKey::DisplayFrom => push_text(out, &first_address(|envelope| &envelope.from, display_name)),
        SortKey::DisplayTo => push_text(out, &first_address(|envelope| &envelope.to, display_name)),
    }
}

/// Flips the sign bit, so that negative numbers sort first.
fn push_number(out: &mut Vec<u8>, number: i64) {
    out.extend((number ^ i64::MIN).to_be_bytes());
}

/// Appends a collation key and a zero terminator, so that a text sorts before every longer text that starts with it.
fn push_text(out: &mut Vec<u8>, text: &str) {
    let key = collation_key(text);
    out.extend(key.bytes().filter(|byte| *byte != 0).take(SORT_TEXT_BYTES_MAX));
    out.push(0);
}

fn text(part: Option<&RawText>) -> String {
    part.map(|raw| decode_text(raw)).unwrap_or_default()
}

fn local_part(address: &EnvelopeAddress) -> String {
    text(address.mailbox.as_ref())
}

/// RFC 5957, section 3.
fn display_name(address: &EnvelopeAddress) -> String {
    match (text(address.name.as_ref()), text(address.host.as_ref())) {
        (name, _) if !name.is_empty() => name,
        (_, host) if !host.is_empty() => format!("{}@{host}", local_part(address)),
        _ => local_part(address),
    }
}
