//! Sends an undeliverable message on, to its own recipients or to another address.
//!
//! Invariants
//! - The message is removed only after all new recipients have it, or have it queued. Repeating a release creates no duplicates.
//! - If it fails again, it is retained again: no bounce leaves the cluster for it.

use cluster_directory::{Read, Route, Unavailable, Unresolved};
use mail_message::{delivered_to_field, return_path_field};
use mail_model::{Host, Mailbox, RecipientDsn, ReversePath};
use mailstore::StoreError;
use mailstore::command::{OutgoingTo, SomeRecipients};
use mailstore::front::{OutboundQueue, OwnRecipient};
use mailstore::record::{DsnTarget, Forwarded, LocalCopy, OutboundEnvelope, StoredSender, Undeliverable};

use super::record;
use crate::log::LoggedOutcome;
use crate::{DeliveryContext, is_site};

/// Who gets released mail.
pub struct Recipients {
    accounts: Vec<cluster_directory::Recipient>,
    elsewhere: Vec<Mailbox>,
}

/// Why a message was not released.
#[derive(Debug, thiserror::Error)]
pub enum NotReleased {
    #[error("{0:?} is no address that mail can go to")]
    NoAddress(String),
    #[error("{0}: {1}")]
    Unresolved(String, Unresolved),
    #[error("mail leaves for other sites only if the cluster file has [outbound]")]
    NoWayOut,
    #[error("this node does not have the SRS key yet")]
    NoKey,
    #[error(transparent)]
    Directory(#[from] Unavailable),
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl NotReleased {
    /// Whether the same call would fail again.
    pub fn is_permanent(&self) -> bool {
        match self {
            Self::NoAddress(_) | Self::NoWayOut => true,
            Self::Unresolved(_, error) => error.is_permanent(),
            Self::NoKey | Self::Directory(_) | Self::Store(_) => false,
        }
    }
}

impl Recipients {
    /// Everybody who gets the mail for an address that an administrator has named.
    pub async fn of(context: &DeliveryContext, text: &str) -> Result<Self, NotReleased> {
        let no_address = || NotReleased::NoAddress(text.to_owned());
        let mailbox = Mailbox::parse(text).ok_or_else(no_address)?;
        let address = mailbox.address().ok_or_else(no_address)?;
        let (accounts, elsewhere) = match context.directory.resolve(&address).await {
            Ok(Route { accounts, elsewhere }) => (accounts, elsewhere.iter().filter_map(|to| to.mailbox()).collect()),
            Err(Unresolved::NoSuchDomain) if is_site(address.domain()) => (Vec::new(), vec![mailbox]),
            Err(Unresolved::NoSuchDomain) => return Err(no_address()),
            Err(error) => return Err(NotReleased::Unresolved(text.to_owned(), error)),
        };
        Ok(Self { accounts, elsewhere })
    }

    /// Whether a mailbox here is among them.
    pub fn has_account(&self) -> bool {
        !self.accounts.is_empty()
    }
}

/// Releases a message for the selected recipients: to `redirect`, or else to themselves.
pub async fn release(
    context: &DeliveryContext,
    queue: &OutboundQueue,
    (message, selected): (&Undeliverable, SomeRecipients),
    redirect: Option<&Recipients>,
) -> Result<(), NotReleased> {
    let recipients = elsewhere(context, message, &selected, redirect);
    if !recipients.is_empty() && !context.way_out.is_open(&context.directory, Read::Fresh).await? {
        return Err(NotReleased::NoWayOut);
    }
    let sender = first_sender(message)
        .cloned()
        .map_or(ReversePath::Null, ReversePath::Mailbox);
    for to in redirect.iter().flat_map(|redirect| &redirect.accounts) {
        let own = OwnRecipient {
            account: to.account,
            group: to.group,
            prefix: (return_path_field(&sender) + &delivered_to_field(&to.address)).into_bytes(),
        };
        let outcome = LoggedOutcome::placed(to.account, &queue.release_here(message, own).await?, None);
        record(context, message, to.address.to_string(), outcome);
    }
    if !recipients.is_empty() {
        let names = Vec::from_iter(recipients.iter().map(|to| to.mailbox.to_string()));
        let envelope = envelope(context, message).await?;
        queue.release_elsewhere(message, envelope, recipients).await?;
        for to in names {
            let (recipient, held, first) = (to.clone(), false, None);
            record(context, message, recipient, LoggedOutcome::Queued { to, held, first });
        }
    }
    queue.remove_undeliverable(&[selected], 0).await?;
    Ok(())
}

/// The new recipients at other sites.
fn elsewhere(
    context: &DeliveryContext,
    message: &Undeliverable,
    selected: &SomeRecipients,
    redirect: Option<&Recipients>,
) -> Vec<OutgoingTo> {
    let mut failed = message
        .recipients
        .iter()
        .filter(|to| selected.places.contains(&to.place));
    let all: Vec<_> = match redirect {
        Some(redirect) => redirect
            .elsewhere
            .iter()
            .zip(failed.next().into_iter().cycle())
            .collect(),
        None => failed.map(|to| (&to.mailbox, to)).collect(),
    };
    let copy = match redirect.is_some_and(Recipients::has_account) {
        true => LocalCopy::InMailbox,
        false => LocalCopy::Missing,
    };
    let recipients = all.into_iter().map(|(mailbox, failed)| OutgoingTo {
        mailbox: mailbox.clone(),
        dsn: RecipientDsn {
            notify: None,
            original: failed.original.clone(),
        },
        node: context.way_out.node_for(mailbox.host()),
        forwarded: Some(Forwarded {
            copy,
            account: failed.account,
        }),
    });
    recipients.collect()
}

fn first_sender(message: &Undeliverable) -> Option<&Mailbox> {
    match &message.envelope.notices_to {
        DsnTarget::Known(sender) | DsnTarget::Unproven(sender) => Some(sender),
        DsnTarget::Nobody => None,
    }
}

/// The envelope with a new SRS address, since the old one may have expired.
async fn envelope(
    context: &DeliveryContext,
    message: &Undeliverable,
) -> Result<(OutboundEnvelope, Option<StoredSender>), NotReleased> {
    let (mut envelope, mut stored) = (message.envelope.clone(), None);
    let Some(sender) = first_sender(message) else {
        return Ok((envelope, stored));
    };
    envelope.notices_to = DsnTarget::Unproven(sender.clone());
    if let ReversePath::Mailbox(rewritten) = &message.envelope.sender
        && let (Host::Domain(ours), true) = (rewritten.host(), rewritten != sender)
    {
        let rewritten = context.way_out.rewrite(sender, ours, true).await;
        (envelope.sender, stored) = rewritten.ok_or(NotReleased::NoKey)?;
    }
    Ok((envelope, stored))
}
