//! Takes the incoming messages of a list, and handles each by the address that it came to.

use delivery::log::{DeliveryRecord, LoggedOutcome};
use mail_model::{Address, ListFacts, ListRole, MailboxId, MailboxName};
use mailing_list::limits::HEADER_BYTES_MAX;
use mailing_list::{PostHeader, header_len};
use mailstore::DeliveryId;
use mailstore::front::Freshness;
use mailstore::query::Details;
use mailstore::record::{ObjectValue, TaskQueue};

use super::{AGAIN, Due};
use crate::limits::MESSAGES_PER_TURN;
use crate::lists::Arrival;
use crate::records::{Incoming, decode};
use crate::txn::Txn;
use crate::{List, ListError};

/// What can become of a message, as metrics and the delivery log name it.
pub(super) const RESULTS: [&str; 6] = ["accepted", "held", "rejected", "discarded", "command", "bounce"];

/// One of [`RESULTS`], and its reason.
pub(super) type Handled = (&'static str, String);

/// An incoming message.
pub(super) struct Message {
    pub(super) details: Details,
    pub(super) arrival: Arrival,
    /// Our trace fields, without the facts.
    pub(super) trace: Vec<u8>,
    /// Its first bytes, after the trace fields.
    pub(super) head: Vec<u8>,
    /// The length of its header, without the empty line; `None` if it is too large.
    pub(super) header_len: Option<usize>,
}

impl Message {
    pub(super) fn delivery(&self) -> DeliveryId {
        DeliveryId(self.arrival.facts.transaction.unwrap_or(self.details.cold.email.0))
    }
}

impl List {
    pub(super) async fn handle_incoming(&self) -> Due {
        let (mut outcome, mut after, prefix) = (Ok(None), None::<String>, TaskQueue::Incoming.prefix());
        while !matches!(outcome, Ok(Some(_))) {
            let page = self
                .account
                .scan_list_records(prefix, after.as_deref(), MESSAGES_PER_TURN)
                .await?;
            let Some((last, _)) = page.last() else { break };
            after = Some(last.clone());
            for (task, value) in page {
                match Box::pin(self.handle_task(&task, value)).await {
                    Ok(()) => outcome = AGAIN,
                    Err(error) if error.is_temporary() => return Err(error),
                    // One message must not block those behind it.
                    Err(error) => outcome = outcome.and_then(|due_ms| due_ms.map(Some).ok_or(error)),
                }
            }
        }
        outcome
    }

    async fn handle_task(&self, task: &str, value: ObjectValue) -> Result<(), ListError> {
        let mut state: Incoming = if value.0.is_empty() {
            Incoming::default()
        } else {
            decode(&value)?
        };
        let mut txn = Txn::new(&self.account);
        txn.expect(task, value);
        let Some((mailbox, details)) = self.message_of(task).await? else {
            txn.delete(task);
            return txn.commit().await;
        };
        let message = self.read_message(mailbox, details).await?;
        let addresses = self.distinct_addresses(&message);
        let address = addresses.get(state.handled).unwrap_or(self.address());
        let handled = match (state.approved_for, self.role_at(address)) {
            (Some(audience), _) => {
                self.accept_or_hold(&mut txn, &message, audience, "by a moderator")
                    .await?
            }
            (None, (ListRole::Post, _)) => Box::pin(self.handle_post(&mut txn, &message)).await?,
            (None, (ListRole::Owner, _)) => self.handle_mail_to_owners(&mut txn, &message).await?,
            (None, (ListRole::Bounces, token)) => {
                self.handle_bounce(&mut txn, &message, &token.unwrap_or_default())
                    .await?
            }
            (None, (role, token)) => Box::pin(self.handle_command(&mut txn, &message, role, token)).await?,
        };
        state.handled += 1;
        if state.handled < addresses.len() && state.approved_for.is_none() {
            txn.put(task, &state);
        } else {
            txn.delete(task);
            txn.step.removed.push((mailbox, message.details.summary.uid));
        }
        txn.commit().await?;
        self.log(&message, address, handled);
        Ok(())
    }

    async fn read_message(&self, mailbox: MailboxId, details: Details) -> Result<Message, ListError> {
        let (mut facts, trace) = ListFacts::split(&details.cold.prefix);
        let (trace_fields, trace) = (PostHeader::read(trace), trace.to_vec());
        if facts.recipients.is_empty() {
            facts.recipients.extend(trace_fields.delivered_to());
        }
        let (start, bytes) = (details.cold.prefix.len() as u64, details.body.facts.size);
        let head = self
            .account
            .read(&details, start..start + HEADER_BYTES_MAX as u64)
            .read_head(HEADER_BYTES_MAX)
            .await?;
        let header_len = header_len(&head).or((head.len() as u64 == bytes).then_some(head.len()));
        let inbox = self
            .account
            .mailbox(MailboxName::inbox(), Freshness::Seen)
            .await?
            .info
            .id;
        let arrival = Arrival {
            has_null_sender: trace_fields.has_null_sender(),
            is_junk: mailbox != inbox,
            ..self.arrival(facts, &head, bytes).await?
        };
        Ok(Message {
            details,
            arrival,
            trace,
            head,
            header_len,
        })
    }

    /// One address for each thing that the message asks for. Two addresses for posts make one post.
    fn distinct_addresses(&self, message: &Message) -> Vec<Address> {
        let mut addresses: Vec<Address> = Vec::new();
        for address in &message.arrival.facts.recipients {
            if !addresses
                .iter()
                .any(|known| self.role_at(known).0 == self.role_at(address).0)
            {
                addresses.push(address.clone());
            }
        }
        addresses
    }

    fn log(&self, message: &Message, address: &Address, (result, reason): Handled) {
        metrics::counter!("holdfast_list_messages_total", "result" => result).increment(1);
        let author = message.arrival.header.author.as_ref();
        let outcome = LoggedOutcome::Accepted {
            account: self.account.id().0,
            mailbox: None,
            uid: None,
            email: None,
            queued: false,
            first: None,
        };
        self.context().delivery_log.record(DeliveryRecord {
            sender: author.map(Address::to_string).unwrap_or_default(),
            message_id: message.arrival.header.message_id(),
            bytes: message.arrival.bytes,
            filtered: Some(format!("mailing list: {result}: {reason}")),
            ..self.log_record(message.delivery(), address, outcome)
        });
    }

    /// A line of the delivery log, without the facts about its message.
    pub(super) fn log_record(
        &self,
        delivery: DeliveryId,
        recipient: &Address,
        outcome: LoggedOutcome,
    ) -> DeliveryRecord {
        DeliveryRecord {
            time_ms: node_base::clock::now_ms(),
            id: delivery.to_string(),
            node: self.context().settings.node.clone(),
            protocol: "list".to_owned(),
            peer: "local".to_owned(),
            tls: false,
            helo: None,
            sender: String::new(),
            recipient: recipient.to_string(),
            accounts: Vec::new(),
            message_id: None,
            bytes: 0,
            screened: None,
            filtered: None,
            sent_by: None,
            outcome,
        }
    }
}
