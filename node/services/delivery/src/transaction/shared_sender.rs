//! A message that a person sends from the address of another account, by a share.
//!
//! Invariants
//! - Mail on behalf of another account has exactly one Sender field, which names the person. It is added before the message is
//!   signed or stored.
//! - The rate limit, theft detection and the delivery log know the person, never the other account.

use std::sync::Arc;

use cluster_directory::Read;
use mail_message::Author;
use mail_model::{AccountId, Address, ReversePath, SendRight};
use node_base::clock::now_ms;
use screening::ContentWriter;

use crate::{DeliveryContext, Transaction};

/// A submitted message of a person who may send for other accounts.
pub(super) struct SharedSender {
    context: Arc<DeliveryContext>,
    pub(super) person: AccountId,
    /// The person's primary address.
    pub(super) address: Address,
    /// Becomes the author of a message without a From field.
    envelope_sender: Option<Address>,
    /// See [`Transaction::skip_shared_sent_copy`].
    owner_without_copy: Option<AccountId>,
    has_seen_authors: bool,
    /// Whether the Sender field was added.
    pub(super) is_on_behalf: bool,
    /// The account whose Sent folder gets the message, and the octets so far.
    pub(super) copy: Option<(AccountId, ContentWriter)>,
}

impl Transaction {
    /// Says that the client itself files the message in the Sent folder of `owner`, if it is sent from that account's address.
    pub fn skip_shared_sent_copy(&mut self, owner: AccountId) {
        self.owner_without_copy = Some(owner);
    }

    /// Returns `None` unless the submitter may send for another account. If the directory cannot tell, the check of the authors
    /// defers a message on behalf.
    pub(super) async fn begin_shared_sender(&self) -> Option<Box<SharedSender>> {
        let (directory, person) = (&self.context.directory, self.origin.submitter?);
        let standings = directory.standings(person, now_ms(), Read::Local).await.ok()?;
        if standings.iter().all(|standing| standing.send == SendRight::None) {
            return None;
        }
        let account = directory.account(person, Read::Local).await.ok()??;
        Some(Box::new(SharedSender {
            context: self.context.clone(),
            person,
            address: account.primary()?.clone(),
            envelope_sender: match &self.sender {
                ReversePath::Mailbox(mailbox) => mailbox.address(),
                ReversePath::Null => None,
            },
            owner_without_copy: self.owner_without_copy,
            has_seen_authors: false,
            is_on_behalf: false,
            copy: None,
        }))
    }
}

impl SharedSender {
    /// Looks at the authors of the message. The first call returns the Sender field, if the message needs one.
    pub(super) async fn see_authors(&mut self, authors: &[Author]) -> Option<String> {
        if std::mem::replace(&mut self.has_seen_authors, true) {
            return None;
        }
        let named = authors.iter().filter_map(|author| match author {
            Author::Address(address) => Some(address.clone()),
            Author::NameOnly(_) | Author::Unreadable(_) => None,
        });
        let implied = self.envelope_sender.clone().filter(|_| authors.is_empty());
        let (addresses, context) = (Vec::from_iter(named.chain(implied)), self.context.clone());
        for address in addresses {
            let found = context
                .directory
                .sending_standing(self.person, &address, now_ms(), Read::Local);
            let Ok(Some(standing)) = found.await else { continue };
            self.is_on_behalf |= standing.send == SendRight::OnBehalf;
            if self.copy.is_none() && self.owner_without_copy != Some(standing.owner) {
                self.copy = Some((standing.owner, context.screening.whole_content_writer()));
            }
        }
        self.is_on_behalf
            .then(|| format!("Sender: <{}>\r\n", self.address.quoted()))
    }
}
