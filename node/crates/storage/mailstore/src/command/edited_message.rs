//! A message whose header a recipient's scripts have edited (RFC 5293). From level 24 on.
//!
//! A log entry has only one blob. So an edited message is uploaded first, and the entry that delivers the original adopts it.
//!
//! Invariants
//! - It is a message of its own, with its own body, structure and EMAILID. Recipients may share its upload.
//! - The entry ends all uploads that it names, also those of recipients that get nothing.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use minicbor::{Decode, Encode};

use super::{LocalRedirects, RemoteRedirects};
use crate::id::{ThreadKey, UploadId};
use crate::key;
use crate::record::UploadRow;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{BodySource, StoredBody, add_body_reference, adopt_body, discard_upload, release};

/// One edited version of a delivered message. It has the same trace fields as the original.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct EditedMessage {
    /// An upload.
    #[n(0)]
    pub source: BodySource,
    /// As in [`Deliver`](super::Deliver).
    #[n(1)]
    pub thread_keys: Vec<ThreadKey>,
    /// As in [`DeliverTo`](super::DeliverTo).
    #[n(2)]
    pub downgraded_size: Option<u32>,
    /// The redirects of this version to accounts of this cluster.
    #[n(3)]
    pub local_redirects: Option<LocalRedirects>,
    /// Its redirects to other sites.
    #[n(4)]
    pub remote_redirects: Option<RemoteRedirects>,
}

impl EditedMessage {
    fn upload(&self) -> Result<UploadId, Rejection> {
        match self.source {
            BodySource::Upload { upload, .. } => Ok(upload),
            BodySource::Inline { .. } | BodySource::Stored { .. } => Err(Rejection::Malformed),
        }
    }

    /// False if the account has moved to this group since the upload, or if an earlier command has ended the upload.
    pub(super) fn is_uploaded(&self, rows: &impl Rows) -> Result<bool, Failure> {
        let row: Option<UploadRow> = rows.row("upload row", &key::upload(self.upload()?))?;
        Ok(row.is_some())
    }

    /// Frees the upload, unless it has been adopted.
    pub(super) fn discard_upload(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        discard_upload(buffer, self.upload()?)
    }
}

/// The bodies of the edited messages of one entry. Each has a reference until [`Self::release`].
#[derive(Default)]
pub(super) struct EditedBodies(BTreeMap<UploadId, StoredBody>);

impl EditedBodies {
    pub(super) fn adopt(&mut self, buffer: &mut WriteBuffer<'_, '_>, message: &EditedMessage) -> Result<(), Failure> {
        if let Entry::Vacant(entry) = self.0.entry(message.upload()?) {
            let body = adopt_body(buffer, &message.source)?;
            add_body_reference(buffer, body.id)?;
            entry.insert(body);
        }
        Ok(())
    }

    pub(super) fn get(&self, message: &EditedMessage) -> Result<StoredBody, Rejection> {
        self.0.get(&message.upload()?).copied().ok_or(Rejection::Malformed)
    }

    /// Frees the bodies that no action has used.
    pub(super) fn release(self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        for body in self.0.into_values() {
            release(buffer, body.id)?;
        }
        Ok(())
    }
}
