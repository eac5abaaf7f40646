//! GetDetails: the rows of some messages, optionally with their structure and with the data needed to read their bytes. Includes
//! expunged messages while their bodies are retained (DESIGN M11).

use std::sync::Arc;

use bytes::Bytes;
use mail_message::Edits;
use mail_model::{AccountId, GroupId, Level, LogIndex, MailboxId, Uid};
use minicbor::{Decode, Encode};
use replication::ShelfError;

use crate::codec::{self, CodecError};
use crate::key;
use crate::limits::{DETAILS_BYTES, DETAILS_PER_QUERY, DETAILS_PER_READ};
use crate::query::GroupQuery;
use crate::record::{BodyRow, ColdRow, HotRow, StructureRow};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, missing};
use crate::state::{mailbox_row, retained_message};

/// Reads the details of some messages.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetDetails {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// Which messages, at most [`DETAILS_PER_QUERY`]. A page may end before the last of them.
    #[n(2)]
    pub uids: Vec<Uid>,
    /// Whether the structure is wanted.
    #[n(3)]
    pub structure: bool,
    /// Whether a [`Summary`] is enough. A node whose release does not know this field returns all rows.
    #[n(4)]
    #[cbor(default)]
    pub summary_only: bool,
}

/// A message's details, without the data needed to read its bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    /// Its mailbox.
    pub mailbox: MailboxId,
    /// Its UID.
    pub uid: Uid,
    /// It is expunged, but still retained.
    pub expunged: bool,
    /// Flags, dates and sizes.
    pub hot: HotRow,
    /// Envelope and body structure, if asked for.
    pub structure: Option<StructureRow>,
}

/// Everything about one message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Details {
    /// Flags, dates, sizes, structure.
    pub summary: Summary,
    /// Ids and prefix.
    pub cold: ColdRow,
    /// Pieces and checksum.
    pub body: BodyRow,
    /// The group that has the pieces.
    pub(crate) group: GroupId,
    /// Edits to apply to the pieces when reading, if this is the downgraded form.
    pub(crate) edits: Option<Arc<Edits>>,
}

/// A message's details as encoded rows, which only the requester decodes. Rows that were not requested are empty.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DetailRows {
    #[n(0)]
    uid: Uid,
    #[n(1)]
    expunged: bool,
    #[cbor(n(2), with = "octets")]
    hot: Bytes,
    #[cbor(n(3), with = "octets")]
    cold: Bytes,
    #[cbor(n(4), with = "octets")]
    body: Bytes,
    #[cbor(n(5), with = "octets")]
    structure: Bytes,
}

impl DetailRows {
    /// Decodes all rows.
    ///
    /// # Errors
    /// If a row is malformed.
    pub fn details(&self, mailbox: MailboxId, group: GroupId) -> Result<Details, CodecError> {
        Ok(Details {
            summary: self.summary(mailbox)?,
            group,
            cold: codec::decode("cold row", &self.cold)?,
            body: codec::decode("body row", &self.body)?,
            edits: None,
        })
    }

    /// Decodes the rows of a summary.
    ///
    /// # Errors
    /// If a row is malformed.
    pub fn summary(&self, mailbox: MailboxId) -> Result<Summary, CodecError> {
        let has_structure = !self.structure.is_empty();
        Ok(Summary {
            mailbox,
            uid: self.uid,
            expunged: self.expunged,
            hot: HotRow::from_bytes(&self.hot)?,
            structure: has_structure
                .then(|| codec::decode("structure row", &self.structure))
                .transpose()?,
        })
    }

    fn len(&self) -> usize {
        self.hot.len() + self.cold.len() + self.body.len() + self.structure.len()
    }
}

/// Encodes `Bytes` as a CBOR byte string.
mod octets {
    use bytes::Bytes;
    use minicbor::decode::{Decoder, Error};
    use minicbor::encode::{self, Encoder, Write};

    pub(super) fn encode<C, W: Write>(
        octets: &Bytes,
        e: &mut Encoder<W>,
        _: &mut C,
    ) -> Result<(), encode::Error<W::Error>> {
        e.bytes(octets)?.ok()
    }

    pub(super) fn decode<C>(d: &mut Decoder<'_>, _: &mut C) -> Result<Bytes, Error> {
        d.bytes().map(Bytes::copy_from_slice)
    }
}

impl GroupQuery for GetDetails {
    /// In the requested order, without messages that are gone. A final `None` means that the page ended early because the
    /// remaining messages did not fit.
    type Reply = Vec<Option<DetailRows>>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        if self.uids.len() > DETAILS_PER_QUERY {
            return Err(Rejection::Malformed.into());
        }
        mailbox_row(rows, self.account, self.mailbox)?;
        let mut page = Vec::with_capacity(self.uids.len());
        let mut bytes = 0;
        for uids in self.uids.chunks(DETAILS_PER_READ) {
            for details in self.read_batch(rows, uids)? {
                if bytes >= DETAILS_BYTES {
                    page.push(None);
                    return Ok(page);
                }
                bytes += details.len();
                page.push(Some(details));
            }
        }
        Ok(page)
    }
}

impl GetDetails {
    /// Reads a batch of messages, with one read for all rows of each kind. Messages that are gone are left out.
    fn read_batch(&self, rows: &impl Rows, uids: &[Uid]) -> Result<Vec<DetailRows>, Failure> {
        let message_keys = |key: fn(AccountId, MailboxId, Uid) -> Vec<u8>| {
            uids.iter().map(move |uid| key(self.account, self.mailbox, *uid))
        };
        let hots = read_if_needed(rows, true, message_keys(key::hot))?;
        let colds = read_if_needed(rows, !self.summary_only, message_keys(key::cold))?;
        let mut found = Vec::with_capacity(uids.len());
        for (uid, (hot, cold)) in uids.iter().zip(hots.into_iter().zip(colds)) {
            let (hot, cold, expunged) = match hot {
                Some(hot) => (hot, cold.ok_or_else(|| missing("cold row"))?, false),
                None => match retained_message(rows, self.account, self.mailbox, *uid)? {
                    Some(retained) if self.summary_only => (retained.hot.into(), Bytes::new(), true),
                    Some(retained) => (retained.hot.into(), codec::encode(&retained.cold).into(), true),
                    None => continue,
                },
            };
            found.push((*uid, hot, cold, expunged));
        }
        let bodies: Vec<LogIndex> = found
            .iter()
            .map(|(_, hot, ..)| Ok(HotRow::from_bytes(hot)?.body))
            .collect::<Result<_, Failure>>()?;
        let body_keys = |key: fn(LogIndex) -> Vec<u8>| bodies.iter().map(move |body| key(*body));
        let structures = read_if_needed(rows, self.structure, body_keys(key::structure))?;
        let bodies = read_if_needed(rows, !self.summary_only, body_keys(key::body))?;
        let found = found.into_iter().zip(bodies.into_iter().zip(structures));
        found
            .map(|((uid, hot, cold, expunged), (body, structure))| {
                Ok(DetailRows {
                    uid,
                    expunged,
                    hot,
                    cold,
                    body: body.ok_or_else(|| missing("body row"))?,
                    structure: structure.ok_or_else(|| missing("structure row"))?,
                })
            })
            .collect()
    }
}

/// Reads rows that are mostly adjacent. Returns empty values unless `is_needed` is set.
fn read_if_needed(
    rows: &impl Rows,
    is_needed: bool,
    keys: impl ExactSizeIterator<Item = Vec<u8>>,
) -> Result<Vec<Option<Bytes>>, ShelfError> {
    if is_needed {
        rows.get_adjacent(&keys.collect::<Vec<_>>())
    } else {
        Ok(vec![Some(Bytes::new()); keys.len()])
    }
}
