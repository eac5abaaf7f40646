//! The data that threading needs of a message, as bytes: two dates, a flags byte, then the keys of its subject, its id and its
//! references.

use mail_message::{collation_key, is_reply_or_forward};
use mail_model::Threading;
use mailstore::{StoreError, ThreadKey};

use super::forest::Mail;
use super::links::Links;
use crate::Error;
use crate::excerpts::{Excerpt, Message};

const IS_REPLY: u8 = 1;
const HAS_SUBJECT: u8 = 2;
const HAS_ID: u8 = 4;

impl Excerpt for Threading {
    fn cache_key(&self) -> Option<Vec<u8>> {
        Some(format!("THREAD {self:?}").into_bytes())
    }

    fn write(&self, message: &Message<'_>, out: &mut Vec<u8>) {
        let subject = Some(message.base_subject()).filter(|subject| !subject.is_empty() && *self != Self::Refs);
        let raw_subject = message.envelope().and_then(|envelope| envelope.subject.as_deref());
        let is_reply = *self == Self::References && raw_subject.is_some_and(is_reply_or_forward);
        let ids = message.structure.filter(|_| *self != Self::OrderedSubject);
        let ids = ids.map(|structure| &structure.thread);
        let message_id = ids.and_then(|ids| ids.message_id.as_ref());
        let references = ids.into_iter().flat_map(|ids| match &ids.references[..] {
            [] => ids.in_reply_to.get(..1).unwrap_or_default(),
            references => references,
        });
        let flag = |bit, is_set| if is_set { bit } else { 0 };
        out.extend(message.sent_seconds().to_le_bytes());
        out.extend(message.hot.date.utc_seconds.to_le_bytes());
        out.push(flag(IS_REPLY, is_reply) | flag(HAS_SUBJECT, subject.is_some()) | flag(HAS_ID, message_id.is_some()));
        if let Some(subject) = subject {
            out.extend(ThreadKey::of_message_id(collation_key(subject).as_bytes()).0);
        }
        for id in message_id.into_iter().chain(references) {
            out.extend(ThreadKey::of_message_id(id).0);
        }
    }
}

/// Adds the message at `position` of the view, by its excerpt.
pub(super) fn add(links: &mut Links, position: usize, excerpt: &[u8]) -> Result<(), Error> {
    let too_short = || StoreError::Inconsistent("the excerpt of a message is too short".to_owned());
    let (date, rest) = excerpt.split_first_chunk().ok_or_else(too_short)?;
    let (received, rest) = rest.split_first_chunk().ok_or_else(too_short)?;
    let (flags, rest) = rest.split_first().ok_or_else(too_short)?;
    let mut keys = rest.as_chunks().0.iter().copied().map(ThreadKey);
    let mut key_if = |bit: u8| if flags & bit == 0 { None } else { keys.next() };
    let (subject, message_id) = (key_if(HAS_SUBJECT), key_if(HAS_ID));
    let mail = Mail {
        date: i64::from_le_bytes(*date),
        received: i64::from_le_bytes(*received),
        position: u32::try_from(position).unwrap_or(u32::MAX),
        subject,
        is_reply: flags & IS_REPLY != 0,
    };
    links.add(mail, message_id, keys);
    Ok(())
}
