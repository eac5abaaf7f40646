//! The data that threading needs of a message, as bytes: two dates, a flags byte, then the hashes of its subject, its id and its
//! references.

use mail_message::{collation_key, is_reply_or_forward};
use mailstore::ThreadKey;

use super::Message;

const IS_REPLY: u8 = 1;
const HAS_SUBJECT: u8 = 2;
const HAS_ID: u8 = 4;

pub(super) fn write(out: &mut Vec<u8>, message: &Message<'_>) {
    let subject = Some(message.base_subject()).filter(|subject| !subject.is_empty());
    let raw_subject = message.envelope().and_then(|envelope| envelope.subject.as_deref());
    let is_reply = raw_subject.is_some_and(is_reply_or_forward);
    let ids = message.structure.map(|structure| &structure.thread);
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

/// A parsed record.
pub(crate) struct ThreadRecord<'a> {
    /// When the message was sent, in seconds since 1970.
    pub(crate) date: i64,
    /// Its internal date.
    pub(crate) received: i64,
    pub(crate) is_reply: bool,
    pub(crate) subject: Option<ThreadKey>,
    pub(crate) message_id: Option<ThreadKey>,
    /// Oldest first.
    pub(crate) references: &'a [[u8; 16]],
}

impl<'a> ThreadRecord<'a> {
    /// `None` if the record is too short.
    pub(crate) fn parse(record: &'a [u8]) -> Option<Self> {
        let (date, rest) = record.split_first_chunk()?;
        let (received, rest) = rest.split_first_chunk()?;
        let (flags, rest) = rest.split_first()?;
        let mut keys = rest.as_chunks().0.iter();
        let mut key_if = |bit: u8| {
            if flags & bit == 0 {
                None
            } else {
                keys.next().copied().map(ThreadKey)
            }
        };
        let (subject, message_id) = (key_if(HAS_SUBJECT), key_if(HAS_ID));
        Some(Self {
            date: i64::from_le_bytes(*date),
            received: i64::from_le_bytes(*received),
            is_reply: flags & IS_REPLY != 0,
            subject,
            message_id,
            references: keys.as_slice(),
        })
    }
}
