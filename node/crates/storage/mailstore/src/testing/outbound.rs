//! Test helpers for outbound mail.

use mail_model::{Domain, Host, Mailbox, MessageDsn, NodeId, RecipientDsn, ReversePath};

use super::{ANN, Cluster, DATE, ONE};
use crate::command::{Enqueued, RemoteRecipient};
use crate::front::{Delivery, Outgoing};
use crate::id::DeliveryId;
use crate::record::{DsnTarget, Forwarded, LocalCopy, Originator, OutboundEnvelope};

/// A node.
pub const N1: NodeId = NodeId([1; 16]);
/// A second node.
pub const N2: NodeId = NodeId([2; 16]);

/// A mailbox in a domain.
///
/// # Panics
/// If the address is invalid.
#[must_use]
pub fn mailbox(text: &str) -> Mailbox {
    let (local, domain) = text.rsplit_once('@').expect("an @");
    let host = Host::Domain(Domain::new(domain).expect("a domain"));
    Mailbox::new(local.to_owned(), host).expect("a local part")
}

/// Builds outgoing mail from Ann, who has logged in at [`N1`]. It is queued in group [`ONE`].
#[must_use]
pub fn outgoing(recipients: &[&str]) -> Outgoing {
    let ann = mailbox("ann@test.example");
    let to = |text: &&str| RemoteRecipient {
        mailbox: mailbox(text),
        dsn: RecipientDsn::default(),
        node: Some(N1),
        forwarded: None,
    };
    Outgoing {
        group: ONE,
        envelope: OutboundEnvelope {
            sender: ReversePath::Mailbox(ann.clone()),
            dsn: MessageDsn::default(),
            is_utf8: false,
            prefix: b"Received: by test.example\r\n".to_vec(),
            originator: Originator::Account(ANN),
            dsn_target: DsnTarget::Trusted(ann),
        },
        recipients: recipients.iter().map(to).collect(),
        allowance: None,
        stored_sender: None,
        has_alias_members: false,
        may_fail_over: true,
    }
}

/// A message from an unauthenticated client that the account [`ANN`] forwards without a copy.
#[must_use]
pub fn forwarded(recipients: &[&str]) -> Outgoing {
    let mut mail = outgoing(recipients);
    mail.envelope.originator = Originator::Forwarding("ann@test.example".to_owned());
    mail.envelope.dsn_target = DsnTarget::Unverified(mailbox("Carl@c.org"));
    for to in &mut mail.recipients {
        to.dsn.original = Some("rfc822;ann@test.example".to_owned());
        to.forwarded = Some(Forwarded {
            copy: LocalCopy::Missing,
            account: Some(ANN),
        });
    }
    mail
}

impl Cluster {
    /// A transaction of Ann that begins now.
    #[must_use]
    pub fn submission(&self, outgoing: Outgoing) -> Delivery {
        Delivery {
            id: DeliveryId::random(),
            date: DATE,
            received_ms: self.now_ms(outgoing.group),
            sender: Some("ann@test.example".to_owned()),
            message_id: None,
            may_queue: true,
            outgoing: Some(outgoing),
            author: None,
        }
    }

    /// Queues a message that has only remote recipients, and closes the delivery.
    ///
    /// # Panics
    /// If the message is rejected.
    pub async fn submit_outgoing(&self, message: &[u8], outgoing: Outgoing) -> Enqueued {
        let body = self.body(&[outgoing.group], message).await;
        let delivered = self.mailstore().deliver(body, &self.submission(outgoing), &[]).await;
        delivered.open.close();
        delivered.outgoing.expect("an answer").expect("queued")
    }
}
