//! Delivers a DSN to its recipients, local or remote.
//!
//! Invariants
//! - A DSN comes from `<>`, so that nothing replies to it.
//! - To avoid backscatter, no DSN goes to a remote sender named by an unauthenticated client, unless SPF or DKIM confirms the
//!   domain.
//! - A DSN that is sent again with the same key, through the same group, arrives once (DESIGN D17).
//!
//! Must not know: the content of a DSN, and when one is due.

use cluster_directory::{Directory, Forward, Read, Recipient, Unavailable, Unresolved};
use dkim::{Dkim, NotReady};
use mail_message::{delivered_to_field, return_path_field};
use mail_model::{GroupId, Mailbox, MessageDsn, RecipientDsn, ReversePath};
use mailstore::command::{OutgoingTo, SomeRecipients};
use mailstore::front::{OwnMessage, OwnOutgoing, OwnRecipient};
use mailstore::record::{DsnTarget, Forwarded, LocalCopy, Originator, OutboundEnvelope};
use mailstore::{Mailstore, StoreError};

use super::RelayPolicy;
use crate::DeliveryContext;

/// Resolves the recipients of DSNs and delivers to them. Cheap to clone.
#[derive(Clone)]
pub struct Notifier {
    pub store: Mailstore,
    pub directory: Directory,
    pub way_out: RelayPolicy,
    pub dkim: Dkim,
}

/// The recipients of one DSN.
pub struct NoticeRecipients {
    accounts: Vec<Recipient>,
    elsewhere: Vec<Mailbox>,
}

impl NoticeRecipients {
    /// Drops the remote recipients. Returns `None` if no recipient is left.
    pub fn here(mut self) -> Option<Self> {
        self.elsewhere.clear();
        (!self.accounts.is_empty()).then_some(self)
    }
}

/// Why a DSN could not be sent yet.
#[derive(Debug, thiserror::Error)]
pub enum NotifyError {
    #[error(transparent)]
    Unresolved(#[from] Unresolved),
    #[error(transparent)]
    Directory(#[from] Unavailable),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Dkim(#[from] NotReady),
    #[error("the recipients are at other sites, and the cluster file has no [outbound]")]
    NoWayOut,
}

impl Notifier {
    pub fn new(context: &DeliveryContext) -> Self {
        Self {
            store: context.store.clone(),
            directory: context.directory.clone(),
            way_out: context.way_out.clone(),
            dkim: context.dkim.clone(),
        }
    }

    /// Resolves the recipients of a DSN to a sender; `None` if the sender cannot or must not be notified.
    pub async fn sender(&self, to: &DsnTarget) -> Result<Option<NoticeRecipients>, NotifyError> {
        let (DsnTarget::Known(sender) | DsnTarget::Unproven(sender)) = to else {
            return Ok(None);
        };
        let Some(address) = sender.address() else {
            return Ok(None);
        };
        match self.directory.resolve(&address).await {
            Ok(route) => self.readers(route).await.map(Some),
            Err(Unresolved::NoSuchDomain) if matches!(to, DsnTarget::Known(_)) && self.may_leave().await? => {
                let (accounts, elsewhere) = (Vec::new(), vec![sender.clone()]);
                Ok(Some(NoticeRecipients { accounts, elsewhere }))
            }
            Err(error) if error.is_permanent() => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// Resolves the recipients of the postmaster's mail.
    pub async fn postmaster(&self) -> Result<NoticeRecipients, NotifyError> {
        self.readers(self.directory.resolve_postmaster().await?).await
    }

    /// Stores a DSN in the local mailboxes, ignoring their quota, and queues it in `group` for remote recipients.
    pub async fn send(
        &self,
        readers: &NoticeRecipients,
        notice: &OwnMessage<'_>,
        group: GroupId,
    ) -> Result<(), NotifyError> {
        self.send_bounce(readers, notice, group, None).await
    }

    /// The same for a bounce. `lost` are recipients in the outbound queue of `group` for whom no mailbox has the message. It is
    /// kept for them if the bounce reaches no mailbox here, and fails at another site.
    pub async fn send_bounce(
        &self,
        readers: &NoticeRecipients,
        notice: &OwnMessage<'_>,
        group: GroupId,
        lost: Option<SomeRecipients>,
    ) -> Result<(), NotifyError> {
        self.store
            .place_own(notice, readers.accounts.iter().map(addressed))
            .await?;
        if readers.elsewhere.is_empty() {
            return Ok(());
        }
        let envelope = OutboundEnvelope {
            sender: ReversePath::Null,
            dsn: MessageDsn::default(),
            is_utf8: readers.elsewhere.iter().any(|to| !to.local().is_ascii()),
            prefix: self.dkim.sign_whole(notice.bytes).await?.into_bytes(),
            originator: Originator::Cluster,
            notices_to: DsnTarget::Nobody,
        };
        let bounces = lost.filter(|_| readers.accounts.is_empty());
        let to = |mailbox: &Mailbox| OutgoingTo {
            mailbox: mailbox.clone(),
            dsn: RecipientDsn::default(),
            node: self.way_out.node_for(mailbox.host()),
            forwarded: bounces.as_ref().map(|_| Forwarded {
                copy: LocalCopy::Missing,
                account: None,
            }),
        };
        let recipients = readers.elsewhere.iter().map(to).collect();
        let outgoing = OwnOutgoing {
            envelope,
            recipients,
            bounces,
        };
        Ok(self.store.send_own(group, notice, outgoing).await?)
    }

    async fn readers(&self, route: cluster_directory::Route) -> Result<NoticeRecipients, NotifyError> {
        let may_leave = !route.elsewhere.is_empty() && self.may_leave().await?;
        let forwards = route.elsewhere.iter().filter(|_| may_leave);
        let elsewhere = forwards.filter_map(Forward::mailbox);
        if route.accounts.is_empty() && !may_leave {
            return Err(NotifyError::NoWayOut);
        }
        Ok(NoticeRecipients {
            elsewhere: elsewhere.collect(),
            accounts: route.accounts,
        })
    }

    async fn may_leave(&self) -> Result<bool, Unavailable> {
        self.way_out.is_open(&self.directory, Read::Local).await
    }
}

fn addressed(to: &Recipient) -> OwnRecipient {
    let mut prefix = return_path_field(&ReversePath::Null);
    prefix.push_str(&delivered_to_field(&to.address));
    OwnRecipient {
        account: to.account,
        group: to.group,
        prefix: prefix.into_bytes(),
    }
}
