//! The sync token of a collection (RFC 6578 3.2). It names only replicated state, so it holds at every node.

use std::fmt;

use dav_wire::{decode_segment, encode_segment};
use mail_model::CollectionId;
use mailstore::record::LogState;

/// `Display` gives the URI `data:,COLLECTION/EPOCH/POSITION`, with `/NAME` during a first sync.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SyncToken {
    /// A collection that is created again has another id.
    pub(crate) collection: CollectionId,
    /// The client has every change up to this state.
    pub(crate) state: LogState,
    /// If a first sync was truncated, the client has only the items up to this name.
    pub(crate) listed_until: Option<String>,
}

impl SyncToken {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let mut parts = text.strip_prefix("data:,")?.splitn(4, '/');
        let collection = CollectionId::parse(parts.next()?)?;
        let (epoch, position) = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
        let listed_until = match parts.next() {
            Some(name) => {
                Some(decode_segment(name).filter(|name| name.len() <= mailstore::limits::COLLECTION_NAME_BYTES_MAX)?)
            }
            None => None,
        };
        Some(Self {
            collection,
            state: LogState { epoch, position },
            listed_until,
        })
    }
}

impl fmt::Display for SyncToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "data:,{}/{}/{}",
            self.collection, self.state.epoch, self.state.position
        )?;
        (self.listed_until.iter()).try_for_each(|name| write!(f, "/{}", encode_segment(name)))
    }
}
