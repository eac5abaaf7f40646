//! The trace headers that are prepended to the message for one account (RFC 5321 4.4; DESIGN M1).

use mail_message::{Received, delivered_to_field, return_path_field};
use mail_model::InternalDate;
use net::peer::Peer;
use screening::Verdict;

use crate::Transaction;

impl Transaction {
    /// The Received field, which all recipients have in common.
    pub(super) fn received(&self, date: InternalDate) -> Received<'_> {
        Received {
            hello: self.origin.hello.as_deref().unwrap_or("unknown"),
            peer: match self.origin.peer {
                Peer::Ip(ip) => Some(ip.to_canonical()),
                Peer::Local => None,
            },
            peer_name: self.client_name.as_ref(),
            by: self.context.settings.host.as_str(),
            protocol: &self.origin.protocol,
            id: &self.id_text,
            only_recipient: match self.recipients.as_slice() {
                [only] => Some(&only.path),
                _ => None,
            },
            date,
        }
    }

    /// Builds all trace headers for one account, as complete lines. `received` is the field of [`Self::received`].
    pub(super) fn prefix(
        &self,
        (received, date): (&str, InternalDate),
        account: &cluster_directory::Recipient,
        verdict: Option<&Verdict>,
    ) -> Vec<u8> {
        let mut prefix = if account.is_list {
            self.facts_for(account).fields()
        } else {
            String::new()
        };
        prefix.push_str(&return_path_field(&self.sender));
        prefix.push_str(&delivered_to_field(&account.address_with_detail()));
        prefix.extend(verdict.map(|verdict| verdict.fields.as_str()));
        if account.is_list && self.origin.submitter.is_some() {
            // The members must not learn where the author is.
            prefix.push_str(&self.received(date).field_without_client())
        } else {
            prefix.push_str(received)
        }
        prefix.into_bytes()
    }
}
