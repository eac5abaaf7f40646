//! Journaling: queues a report with a message and its envelope for the archive of `[journal]`.
//!
//! | what is journaled | when | by |
//! |---|---|---|
//! | the message of a transaction, with the redirects of its recipients | once it is stored, before the reply | `transaction::journal` |
//! | the redirects of a queued delivery | before that delivery | `queue::filter` |
//! | the redirects and forwards of mail that was queued for an old server | when it is delivered here | `transaction::journal` |
//! | a reply or notification of a script | before its pending row is removed | `filtering::worker` |
//! | what a list sends to its members | before the first copy | the list's worker |
//!
//! Invariants
//! - The step that needs a report is not completed without it, and is repeated. A repeat has the same key and so the same group,
//!   which queues the report once. Only a failover to another group, or a repeat after five days, sends it twice.
//! - A report goes straight into the outbound queue, from `<>`. So it is never journaled, charged to an account, or bounced.

use std::collections::BTreeSet;

use cluster_config::JournalConfig;
use cluster_directory::{Directory, Read};
use dkim::Dkim;
use futures::StreamExt;
use futures::future::BoxFuture;
use mail_message::{JournalRecipient, JournalReport};
use mail_model::{AccountId, Address, Domain, GroupId, Level, MessageDsn, Notify, RecipientDsn, ReversePath};
use mailstore::command::RemoteRecipient;
use mailstore::front::{BodyReader, GeneratedOutgoing};
use mailstore::record::{DsnTarget, Originator, OutboundEnvelope};
use mailstore::{DeliveryId, DeliveryKey, Mailstore, StoreError, derive_id};
use node_base::settings::Settings;
use node_base::time_zone::ClusterZone;
use screening::Content;

use crate::limits::{JOURNAL_ADDRESS_BYTES_MAX, JOURNAL_GROUPS_MAX, JOURNAL_RECIPIENTS_MAX};
use crate::script_cache::Filters;
use crate::{DeliveryContext, Notifier, RelayPolicy};

/// Somebody who gets a message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Party {
    /// An account. The report has its primary address.
    Account(AccountId),
    /// An address without brackets.
    Address(String),
}

/// One recipient of a journaled message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct JournalTarget {
    /// Who gets the message.
    pub party: Party,
    /// The address that the message was sent to.
    pub named: String,
    /// Whether an account has forwarded or redirected the message.
    pub is_forwarded: bool,
}

/// The envelope of a journaled message.
pub struct JournalEntry {
    /// Entries with the same key cause one report.
    pub key: DeliveryKey,
    /// The reverse path without brackets; empty for `<>`.
    pub sender: String,
    /// The account that has sent the message, if one has.
    pub account: Option<AccountId>,
    /// Further accounts whose domains decide whether the message is journaled, such as those that forward it.
    pub involved: BTreeSet<AccountId>,
    /// Further addresses whose domains decide that: the From field of a submitted message, the addresses of redirects, and
    /// what an address in a domain alias stands for.
    pub involved_addresses: Vec<String>,
    /// Without any, nothing is journaled.
    pub targets: Vec<JournalTarget>,
}

/// The addresses in the reports of an entry.
struct Envelope {
    account: Option<String>,
    recipients: Vec<JournalRecipient>,
}

/// What journaling needs. It exists only if journaling is on.
#[derive(Clone, Copy)]
pub struct Journaling<'a> {
    config: &'a JournalConfig,
    host: &'a Domain,
    store: &'a Mailstore,
    directory: &'a Directory,
    relay_policy: &'a RelayPolicy,
    dkim: &'a Dkim,
    filters: &'a Filters,
    zone: &'a ClusterZone,
}

impl<'a> Journaling<'a> {
    /// Returns `None` if journaling is off.
    #[must_use]
    pub fn of(context: &'a DeliveryContext) -> Option<Self> {
        Some(Self {
            config: context.settings.journal.as_deref()?,
            host: &context.settings.host,
            store: &context.store,
            directory: &context.directory,
            relay_policy: &context.relay_policy,
            dkim: &context.dkim,
            filters: &context.filters,
            zone: &context.zone,
        })
    }

    pub(crate) fn with_notifier(
        notifier: &'a Notifier,
        filters: &'a Filters,
        settings: &'a Settings,
        zone: &'a ClusterZone,
    ) -> Option<Self> {
        Some(Self {
            config: settings.journal.as_deref()?,
            host: &settings.host,
            store: &notifier.store,
            directory: &notifier.directory,
            relay_policy: &notifier.relay_policy,
            dkim: &notifier.dkim,
            filters,
            zone,
        })
    }

    /// The address of the archive.
    pub(crate) fn archive(self) -> Option<Address> {
        self.config.address.address()
    }

    /// Queues the report of a message, if the message is in the journaled domains. Every error is temporary.
    pub(crate) fn queue(self, entry: JournalEntry, message: Content) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async move {
            match self.envelope(&entry).await? {
                Some(envelope) => self.queue_reports(&entry, &envelope, &message).await,
                None => Ok(()),
            }
        })
    }

    /// Queues the report of a stored message, if the message is in the journaled domains. Every error is temporary.
    pub fn queue_stored(self, entry: JournalEntry, mut message: BodyReader) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async move {
            let Some(envelope) = self.envelope(&entry).await? else {
                return Ok(());
            };
            let mut writer = self.filters.whole_content_writer();
            while let Some(bytes) = message.next().await.map_err(unavailable)? {
                writer.push(&bytes).await;
            }
            let content = writer.finish().await.map_err(unavailable)?;
            self.queue_reports(&entry, &envelope, &content).await
        })
    }

    /// Returns `None` if the message is not journaled.
    async fn envelope(self, entry: &JournalEntry) -> Result<Option<Envelope>, StoreError> {
        let (mut recipients, mut seen) = (Vec::new(), BTreeSet::new());
        for target in &entry.targets {
            let address = match &target.party {
                Party::Account(id) => self.primary_address(*id).await?,
                Party::Address(address) => Some(address.clone()),
            };
            let recipient = JournalRecipient {
                address: address.unwrap_or_else(|| target.named.clone()),
                named: target.named.clone(),
                is_forwarded: target.is_forwarded,
            };
            if seen.insert(recipient.clone()) {
                recipients.push(recipient);
            }
        }
        let account = match entry.account {
            Some(id) => self.primary_address(id).await?,
            None => None,
        };
        let mut is_journaled = self.config.domains.is_empty()
            || self.is_chosen(&entry.sender)
            || account.as_deref().is_some_and(|address| self.is_chosen(address))
            || entry.involved_addresses.iter().any(|address| self.is_chosen(address))
            || recipients
                .iter()
                .any(|to| self.is_chosen(&to.address) || self.is_chosen(&to.named));
        for id in &entry.involved {
            if is_journaled {
                break;
            }
            let address = self.primary_address(*id).await?;
            is_journaled = address.is_some_and(|address| self.is_chosen(&address));
        }
        Ok((is_journaled && !recipients.is_empty()).then_some(Envelope { account, recipients }))
    }

    fn is_chosen(self, address: &str) -> bool {
        let domain = address.rsplit_once('@').and_then(|(_, name)| Domain::new(name).ok());
        domain.is_some_and(|domain| self.config.domains.contains(&domain))
    }

    async fn primary_address(self, id: AccountId) -> Result<Option<String>, StoreError> {
        let account = self.directory.account(id, Read::Local).await.map_err(unavailable)?;
        Ok(account.and_then(|account| Some(account.primary()?.quoted())))
    }

    /// Queues one report, or several if the recipients do not fit into one.
    async fn queue_reports(
        self,
        entry: &JournalEntry,
        envelope: &Envelope,
        message: &Content,
    ) -> Result<(), StoreError> {
        let from = match &self.config.from {
            Some(from) => from.clone(),
            None => Address::of("postmaster", self.host.clone()).map_err(unavailable)?,
        };
        for (number, recipients) in split(&envelope.recipients).into_iter().enumerate() {
            let key = DeliveryKey(derive_id(&[b"journal", &entry.key.0, &(number as u64).to_be_bytes()]));
            let (id, boundary) = (
                format!("journal.{}", DeliveryId(key.0)),
                DeliveryId::random().to_string(),
            );
            let report = JournalReport {
                from: &from,
                to: &self.config.address,
                date: self.zone.now(),
                id: &id,
                boundary: &boundary,
                sender: &entry.sender,
                account: envelope.account.as_deref(),
                recipients,
            };
            let queued = self.queue_report(key, &report, message).await;
            let result = if queued.is_ok() { "queued" } else { "failed" };
            metrics::counter!("holdfast_journal_reports_total", "result" => result).increment(1);
            if let Err(error) = queued {
                tracing::warn!(%error, "failed to queue a journal report, the message is deferred");
                return Err(unavailable(error));
            }
        }
        Ok(())
    }

    async fn queue_report(
        self,
        key: DeliveryKey,
        report: &JournalReport<'_>,
        message: &Content,
    ) -> Result<(), StoreError> {
        // Rendezvous hashing, so that a new group changes the choice for few keys.
        let mut groups = self.store.outbound_groups();
        groups.sort_by_cached_key(|group| derive_id(&[&key.0, &group.0.to_be_bytes()]));
        groups.truncate(JOURNAL_GROUPS_MAX);
        let mut result = Err(unavailable("no group has an outbound queue"));
        for group in groups {
            result = Box::pin(self.queue_in(group, key, report, message)).await;
            if result.is_ok() {
                break;
            }
        }
        result
    }

    async fn queue_in(
        self,
        group: GroupId,
        key: DeliveryKey,
        report: &JournalReport<'_>,
        message: &Content,
    ) -> Result<(), StoreError> {
        let (mut writer, mut signing) = (self.store.body_writer([group]), self.dkim.begin());
        let (mut chunks, mut tail) = (message.chunks(0), Some(report.tail()));
        let mut next = Some(report.head(message.header()));
        while let Some(bytes) = next {
            if let Some(signing) = &mut signing {
                signing.push(&bytes);
            }
            writer.push(&bytes).await?;
            next = if tail.is_some() {
                match chunks.next().await {
                    Some(chunk) => Some(chunk.map_err(unavailable)?.to_vec()),
                    None => tail.take(),
                }
            } else {
                None
            };
        }
        let body = writer.finish().await?;
        // Incoming mail must not depend on our keys, so without them the report is not signed.
        let signatures = match signing {
            Some(signing) => Box::pin(self.dkim.sign(signing)).await.unwrap_or_default(),
            None => String::new(),
        };
        let outgoing = self.outgoing(group, signatures);
        let sent = self.store.send_generated_body(group, &body, report.date, key, outgoing);
        Box::pin(sent).await
    }

    fn outgoing(self, group: GroupId, signatures: String) -> GeneratedOutgoing {
        let archive = &self.config.address;
        let envelope = OutboundEnvelope {
            sender: ReversePath::Null,
            dsn: MessageDsn::default(),
            is_utf8: false,
            prefix: signatures.into_bytes(),
            // Until an upgrade is finished, a report can expire like any notification.
            originator: if self.store.level(group) >= Level::HOLDS {
                Originator::Journal
            } else {
                Originator::Cluster
            },
            dsn_target: DsnTarget::Nobody,
        };
        let recipient = RemoteRecipient {
            mailbox: archive.clone(),
            dsn: RecipientDsn {
                notify: Some(Notify::default()),
                original: None,
            },
            node: self.relay_policy.node_for(archive.host()),
            forwarded: None,
        };
        GeneratedOutgoing {
            envelope,
            recipients: vec![recipient],
            bounce_for: None,
            allowance: None,
        }
    }
}

/// Splits recipients so that each part fits into one report.
fn split(recipients: &[JournalRecipient]) -> Vec<&[JournalRecipient]> {
    let (mut parts, mut start, mut bytes) = (Vec::new(), 0, 0);
    for (index, recipient) in recipients.iter().enumerate() {
        let own_bytes = recipient.address.len() + recipient.named.len();
        if index - start == JOURNAL_RECIPIENTS_MAX || index > start && bytes + own_bytes > JOURNAL_ADDRESS_BYTES_MAX {
            parts.push(&recipients[start..index]);
            (start, bytes) = (index, 0);
        }
        bytes += own_bytes;
    }
    parts.push(&recipients[start..]);
    parts
}

fn unavailable(error: impl std::fmt::Display) -> StoreError {
    StoreError::Unavailable(error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recipients_are_split_by_number_and_by_size() {
        let sizes = |count: usize, bytes: usize| {
            let recipient = JournalRecipient {
                address: "a".repeat(bytes),
                named: String::new(),
                is_forwarded: false,
            };
            Vec::from_iter(split(&vec![recipient; count]).iter().map(|part| part.len()))
        };
        assert_eq!(sizes(JOURNAL_RECIPIENTS_MAX, 1), [JOURNAL_RECIPIENTS_MAX]);
        assert_eq!(sizes(JOURNAL_RECIPIENTS_MAX + 1, 1), [JOURNAL_RECIPIENTS_MAX, 1]);
        assert_eq!(sizes(3, JOURNAL_ADDRESS_BYTES_MAX / 2), [2, 1]);
    }
}
