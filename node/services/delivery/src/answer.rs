//! The reply to the sender of a message.
//!
//! Invariant: a reply that accepts a message covers every addressee of its recipients: each has the message in a mailbox or a
//! queue. Anything less gets a temporary refusal. On the retry, addressees that have the message count as delivered (DESIGN M14),
//! and the others may succeed. Only a message that exceeds the whole quota of each addressee is refused permanently.

use std::collections::BTreeSet;

use mail_model::AccountId;
use mailstore::DeliveryId;
use mailstore::front::Accepted;

use super::outcome::{Outcome, StoredIn};
use super::resolve::Destination;
use super::{Refusal, Transaction};

/// The reply for one recipient, or for a whole message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The message is delivered under this id.
    Delivered(DeliveryId),
    /// The same message was delivered before, under this id (DESIGN M14).
    DeliveredBefore(DeliveryId),
    /// The message is queued under this id for at least one addressee (DESIGN M13).
    Queued(DeliveryId),
    /// The message is not accepted, so the sender stays responsible for it.
    Refused(Refusal),
}

impl Answer {
    /// Combines the outcomes of these addressees into one reply. `current_id` is the id of the current transaction.
    pub(super) fn of<'a>(own: DeliveryId, outcomes: impl Iterator<Item = &'a Outcome>) -> Self {
        let mut first_ids = Vec::new();
        let mut is_queued = false;
        let mut refused: Option<Refusal> = None;
        for outcome in outcomes {
            match outcome {
                Ok(stored) => {
                    first_ids.push(stored.earlier_delivery(own).unwrap_or(own));
                    is_queued |= !matches!(stored, StoredIn::Local(Accepted::Placed(_)));
                }
                Err(failure) => {
                    // Prefer `TryLater`, which is not the recipient's fault and may clear sooner. A permanent refusal has the lowest
                    // priority.
                    let refusal = failure.refusal();
                    let is_first = refused.is_none_or(|before| before == Refusal::TooLarge);
                    if is_first || refusal == Refusal::TryLater {
                        refused = Some(refusal);
                    }
                }
            }
        }
        match (refused, first_ids.as_slice()) {
            (Some(refusal), _) => Self::Refused(refusal),
            (None, [first, others @ ..]) if *first != own && others.iter().all(|other| other == first) => {
                Self::DeliveredBefore(*first)
            }
            (None, []) => Self::Refused(Refusal::TryLater),
            (None, _) if is_queued => Self::Queued(own),
            (None, _) => Self::Delivered(own),
        }
    }

    /// Whether the reply accepts the message.
    pub(super) fn is_accepted(self) -> bool {
        !matches!(self, Self::Refused(_))
    }
}

impl Transaction {
    /// Returns one reply for all recipients, or one for each. `outcomes` are those of the addressees, in order.
    pub(super) fn answers(&self, outcomes: &[Outcome]) -> Vec<Answer> {
        if !self.origin.answers_each {
            return vec![Answer::of(self.id, outcomes.iter())];
        }
        let mut left = outcomes.iter();
        let of_recipient = |count| Answer::of(self.id, left.by_ref().take(count));
        let counts = self.recipients.iter().map(|recipient| recipient.destinations.len());
        counts.map(of_recipient).collect()
    }

    /// Returns the accounts for which these replies confirm delivery to the client. An account behind two recipients counts only
    /// if both are accepted.
    pub(super) fn acknowledged_accounts(&self, answers: &[Answer]) -> BTreeSet<AccountId> {
        let mut acknowledged = BTreeSet::new();
        let mut refused = BTreeSet::new();
        for (at, recipient) in self.recipients.iter().enumerate() {
            // A single answer applies to all recipients.
            let answer = answers.get(at).or(answers.last());
            let set = match answer {
                Some(answer) if answer.is_accepted() => &mut acknowledged,
                _ => &mut refused,
            };
            let accounts = recipient.destinations.iter().filter_map(Destination::account);
            set.extend(accounts.map(|account| account.account));
        }
        acknowledged.retain(|account| !refused.contains(account));
        acknowledged
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{EmailId, GroupId, MailboxId, Uid, UidValidity};
    use mailstore::command::Enqueued;
    use mailstore::front::{Queued, StoredDelivery};
    use mailstore::{Rejection, StoreError};

    use super::*;
    use crate::outcome::Failure;

    const OWN: DeliveryId = DeliveryId([1; 16]);
    const FIRST: DeliveryId = DeliveryId([2; 16]);

    fn placed(delivery: DeliveryId) -> Outcome {
        Ok(StoredIn::Local(Accepted::Placed(StoredDelivery {
            mailbox: MailboxId(1),
            uid_validity: UidValidity::MIN,
            uid: Uid::MIN,
            email: EmailId::default(),
            delivery,
        })))
    }

    fn queued(delivery: DeliveryId) -> Outcome {
        let source = GroupId(1);
        Ok(StoredIn::Local(Accepted::Queued(Queued { source, delivery })))
    }

    #[test]
    fn message_is_accepted_only_if_stored_for_every_addressee() {
        let full = || Err(Failure::Full);
        let small = || Err(Failure::ExceedsQuota);
        let late = || Err(Failure::TimedOut);
        let over = || Err(Failure::Store(Rejection::OverQuota.into()));
        let no_space = || Err(Failure::Store(StoreError::NoSpace(String::new())));
        let lost = || Err(Failure::Store(StoreError::Uncertain(String::new())));
        let leaves = || Ok(StoredIn::Outbound(Enqueued::Queued));
        let has_left = || Ok(StoredIn::Outbound(Enqueued::Duplicate(FIRST)));
        for (outcomes, expected) in [
            (vec![placed(OWN), leaves()], Answer::Queued(OWN)),
            (vec![placed(FIRST), has_left()], Answer::DeliveredBefore(FIRST)),
            (vec![placed(OWN)], Answer::Delivered(OWN)),
            (vec![placed(OWN), queued(OWN)], Answer::Queued(OWN)),
            (vec![queued(OWN), late()], Answer::Refused(Refusal::TryLater)),
            (vec![placed(FIRST), placed(OWN)], Answer::Delivered(OWN)),
            (vec![placed(FIRST), placed(FIRST)], Answer::DeliveredBefore(FIRST)),
            (vec![placed(OWN), full()], Answer::Refused(Refusal::Full)),
            (vec![over(), placed(OWN)], Answer::Refused(Refusal::Full)),
            (vec![full(), late()], Answer::Refused(Refusal::TryLater)),
            (vec![small(), small()], Answer::Refused(Refusal::TooLarge)),
            (vec![small(), full()], Answer::Refused(Refusal::Full)),
            (vec![full(), small()], Answer::Refused(Refusal::Full)),
            (vec![lost(), full()], Answer::Refused(Refusal::TryLater)),
            (vec![placed(OWN), no_space()], Answer::Refused(Refusal::NoSpace)),
            (vec![no_space(), lost()], Answer::Refused(Refusal::TryLater)),
            (vec![], Answer::Refused(Refusal::TryLater)),
        ] {
            assert_eq!(Answer::of(OWN, outcomes.iter()), expected, "{outcomes:?}");
        }
    }
}
