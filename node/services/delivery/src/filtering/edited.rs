//! The versions of a message whose header scripts have edited (RFC 5293).
//!
//! Invariants
//! - Only a version that is stored or redirected is uploaded. Recipients of one group with the same edits share the upload.
//! - An account's edits are redirected only under an address that it may send as, or under the original author at another site.
//!   Otherwise a user could write in anybody's name, with our trace fields and our SPF record as proof.

use std::collections::BTreeMap;
use std::sync::Arc;

use cluster_directory::Read;
use futures::StreamExt;
use mail_message::{Author, Received, authors};
use mail_model::{GroupId, Level, ListFacts};
use mailstore::command::{EditedMessage, LocalRedirects, RemoteRedirects};
use mailstore::derive_id;
use mailstore::front::Body;
use parking_lot::{Mutex, MutexGuard};
use sieve::EditedHeader;

use super::plan::Plan;
use super::{Postponed, Runner};

/// Whether a redirect may have an edited header.
pub(super) enum AuthorCheck {
    Allowed,
    /// The message is from somebody else at this site, who would seem to have written the edits.
    Colleague,
    /// From is deleted, or has a new address that the account may not send as.
    Forged,
}

/// The redirects of one version of the message.
#[derive(Default)]
pub(super) struct Redirects {
    pub(super) local: Option<LocalRedirects>,
    pub(super) remote: Option<RemoteRedirects>,
}

/// The versions of the message that the actions of one account use.
#[derive(Default)]
pub(super) struct Versions {
    original: Redirects,
    edited: Vec<(Arc<EditedHeader>, Redirects)>,
}

impl Versions {
    /// The index of an edited version, which is added if it is new.
    pub(super) fn index_of(&mut self, header: &Arc<EditedHeader>) -> usize {
        let known = self.edited.iter().position(|(other, _)| other == header);
        known.unwrap_or_else(|| {
            self.edited.push((header.clone(), Redirects::default()));
            self.edited.len() - 1
        })
    }

    pub(super) fn redirects_of(&mut self, header: Option<&Arc<EditedHeader>>) -> &mut Redirects {
        match header.map(|header| self.index_of(header)) {
            Some(index) => &mut self.edited[index].1,
            None => &mut self.original,
        }
    }

    pub(super) fn all_redirects(&mut self) -> impl Iterator<Item = &mut Redirects> {
        let edited = self.edited.iter_mut().map(|(_, redirects)| redirects);
        std::iter::once(&mut self.original).chain(edited)
    }
}

/// A group, and the hash of a header.
type UploadKey = (GroupId, [u8; 16]);

/// The edited versions of one message that are uploaded.
#[derive(Default)]
pub(super) struct Uploads(Mutex<BTreeMap<UploadKey, Arc<Body>>>);

impl Uploads {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<UploadKey, Arc<Body>>> {
        self.0.lock()
    }
}

impl Runner<'_> {
    /// Why scripts cannot edit a message with these trace fields, if so. Their other rules still run.
    pub(super) fn why_no_header_edits(self, group: GroupId, prefix: &[u8]) -> Option<&'static str> {
        if !self.filters.allows_edit_header() {
            Some("this site has not switched editheader on")
        } else if self.store.level(group) < Level::SIEVE_EXTENSIONS {
            Some("the upgrade of the cluster is not finished")
        } else if ListFacts::split(prefix).1.len() < prefix.len() {
            // The list relies on what was found out about author and signature. The members' scripts edit their copies.
            Some("the recipient is a mailing list")
        } else {
            None
        }
    }
}

impl Plan<'_> {
    /// Checks in whose name a redirect with this header would go out.
    pub(super) async fn check_authors(&self, header: &EditedHeader) -> Result<AuthorCheck, Postponed> {
        if header.is_of_site {
            return Ok(AuthorCheck::Allowed);
        }
        let (original, edited) = (authors(self.message.bytes.header()), authors(&header.bytes));
        if edited.is_empty() && !original.is_empty() {
            return Ok(AuthorCheck::Forged);
        }
        let (directory, mut check) = (self.runner.directory, AuthorCheck::Allowed);
        for author in &edited {
            match author {
                Author::Address(address) if directory.may_send_as(self.arrival.account, address).await? => {}
                _ if !original.contains(author) => return Ok(AuthorCheck::Forged),
                Author::Address(address) if directory.domain_names(Read::Local).await?.contains(address.domain()) => {
                    check = AuthorCheck::Colleague;
                }
                _ => {}
            }
        }
        Ok(check)
    }

    /// Moves the versions into the actions, and uploads the edited ones.
    pub(super) async fn finish_versions(&mut self) -> Result<(), Postponed> {
        let Versions { original, edited } = std::mem::take(&mut self.versions);
        (self.actions.local_redirects, self.actions.remote_redirects) = (original.local, original.remote);
        for (header, redirects) in edited {
            let body = Box::pin(self.upload(&header)).await?;
            self.actions.edited.push(EditedMessage {
                local_redirects: redirects.local,
                remote_redirects: redirects.remote,
                ..body.as_edited_message(self.arrival.group, self.arrival.prefix)?
            });
        }
        Ok(())
    }

    /// The group's sweep frees an upload that no command ends.
    async fn upload(&self, header: &EditedHeader) -> Result<Arc<Body>, Postponed> {
        let (group, uploads) = (self.arrival.group, &self.message.uploads);
        let key = (group, derive_id(&[&header.bytes]));
        let shared = uploads.lock().get(&key).cloned();
        if let Some(body) = shared {
            return Ok(body);
        }
        let is_utf8 = Received::protocol_in(self.arrival.prefix).is_some_and(Received::is_utf8);
        let mut writer = self.runner.store.body_writer([group]).with_utf8(is_utf8);
        writer.push(&header.bytes).await?;
        let mut chunks = self.message.bytes.chunks(header.replaced_bytes);
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk.map_err(|error| Postponed::Other(error.to_string()))?;
            writer.push(&chunk).await?;
        }
        let body = Arc::new(writer.finish_as_upload(group).await?);
        uploads.lock().insert(key, body.clone());
        metrics::counter!("holdfast_sieve_edited_messages_total").increment(1);
        Ok(body)
    }
}
