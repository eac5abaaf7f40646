//! What the sender of a message hears of it.
//!
//! Invariant: an answer that takes a message stands for every addressee of its recipients, each of which has the message or has it
//! in a queue. For less there are only temporary refusals: who tries again finds those delivered that have the message (DESIGN
//! M14), and the others perhaps by then. Only a message that is larger than each of their mailboxes may be is refused for good.

use std::collections::BTreeSet;

use mail_model::AccountId;
use mailstore::DeliveryId;
use mailstore::front::Accepted;

use super::outcome::{Kept, Outcome};
use super::resolve::Destination;
use super::{Refusal, Transaction};

/// What a sender hears of a recipient, or of a whole message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// It is delivered under this id.
    Delivered(DeliveryId),
    /// The same message was delivered before, under this id (DESIGN M14).
    DeliveredBefore(DeliveryId),
    /// Some of it waits in a queue, under this id (DESIGN M13).
    Queued(DeliveryId),
    /// The sender keeps the message.
    Refused(Refusal),
}

impl Answer {
    /// For what became of these addressees; `own` is the message that was sent just now.
    pub(super) fn of<'a>(own: DeliveryId, outcomes: impl Iterator<Item = &'a Outcome>) -> Self {
        let mut firsts = Vec::new();
        let mut is_queued = false;
        let mut refused: Option<Refusal> = None;
        for outcome in outcomes {
            match outcome {
                Ok(kept) => {
                    firsts.push(kept.brought_before(own).unwrap_or(own));
                    is_queued |= !matches!(kept, Kept::Here(Accepted::Placed(_)));
                }
                Err(failure) => {
                    // What is not the recipient's own doing comes first: it may be over sooner. What is for ever comes last.
                    let refusal = failure.refusal();
                    let is_first = refused.is_none_or(|before| before == Refusal::TooLarge);
                    if is_first || refusal == Refusal::Later {
                        refused = Some(refusal);
                    }
                }
            }
        }
        match (refused, firsts.as_slice()) {
            (Some(refusal), _) => Self::Refused(refusal),
            (None, [first, others @ ..]) if *first != own && others.iter().all(|other| other == first) => {
                Self::DeliveredBefore(*first)
            }
            (None, []) => Self::Refused(Refusal::Later),
            (None, _) if is_queued => Self::Queued(own),
            (None, _) => Self::Delivered(own),
        }
    }

    /// Whether the sender need not keep the message.
    pub(super) fn takes(self) -> bool {
        !matches!(self, Self::Refused(_))
    }
}

impl Transaction {
    /// One for all recipients, or one for each; `outcomes` are those of the addressees, in their order.
    pub(super) fn answers(&self, outcomes: &[Outcome]) -> Vec<Answer> {
        if !self.origin.answers_each {
            return vec![Answer::of(self.id, outcomes.iter())];
        }
        let mut left = outcomes.iter();
        let of_recipient = |count| Answer::of(self.id, left.by_ref().take(count));
        let counts = self.recipients.iter().map(|taken| taken.destinations.len());
        counts.map(of_recipient).collect()
    }

    /// The accounts of which the client knows, once it has these answers, that they have the message. An account of two
    /// recipients has it for the client only if it does for both.
    pub(super) fn told(&self, answers: &[Answer]) -> BTreeSet<AccountId> {
        let mut told = BTreeSet::new();
        let mut untold = BTreeSet::new();
        for (at, taken) in self.recipients.iter().enumerate() {
            // One answer stands for all of them where there is only one.
            let answer = answers.get(at).or(answers.last());
            let set = match answer {
                Some(answer) if answer.takes() => &mut told,
                _ => &mut untold,
            };
            let accounts = taken.destinations.iter().filter_map(Destination::account);
            set.extend(accounts.map(|account| account.account));
        }
        told.retain(|account| !untold.contains(account));
        told
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{EmailId, GroupId, MailboxId, Uid, UidValidity};
    use mailstore::command::Enqueued;
    use mailstore::front::{Placed, Queued};
    use mailstore::{Rejection, StoreError};

    use super::*;
    use crate::outcome::Failure;

    const OWN: DeliveryId = DeliveryId([1; 16]);
    const FIRST: DeliveryId = DeliveryId([2; 16]);

    fn placed(delivery: DeliveryId) -> Outcome {
        Ok(Kept::Here(Accepted::Placed(Placed {
            mailbox: MailboxId(1),
            uid_validity: UidValidity::MIN,
            uid: Uid::MIN,
            email: EmailId::default(),
            delivery,
        })))
    }

    fn queued(delivery: DeliveryId) -> Outcome {
        let source = GroupId(1);
        Ok(Kept::Here(Accepted::Queued(Queued { source, delivery })))
    }

    #[test]
    fn only_what_is_everywhere_is_acknowledged() {
        let full = || Err(Failure::Full);
        let small = || Err(Failure::TooSmall);
        let late = || Err(Failure::Late);
        let over = || Err(Failure::Store(Rejection::OverQuota.into()));
        let no_space = || Err(Failure::Store(StoreError::NoSpace(String::new())));
        let lost = || Err(Failure::Store(StoreError::Uncertain(String::new())));
        let leaves = || Ok(Kept::Outbound(Enqueued::Leaves));
        let has_left = || Ok(Kept::Outbound(Enqueued::Repeated(FIRST)));
        for (outcomes, expected) in [
            (vec![placed(OWN), leaves()], Answer::Queued(OWN)),
            (vec![placed(FIRST), has_left()], Answer::DeliveredBefore(FIRST)),
            (vec![placed(OWN)], Answer::Delivered(OWN)),
            (vec![placed(OWN), queued(OWN)], Answer::Queued(OWN)),
            (vec![queued(OWN), late()], Answer::Refused(Refusal::Later)),
            (vec![placed(FIRST), placed(OWN)], Answer::Delivered(OWN)),
            (vec![placed(FIRST), placed(FIRST)], Answer::DeliveredBefore(FIRST)),
            (vec![placed(OWN), full()], Answer::Refused(Refusal::Full)),
            (vec![over(), placed(OWN)], Answer::Refused(Refusal::Full)),
            (vec![full(), late()], Answer::Refused(Refusal::Later)),
            (vec![small(), small()], Answer::Refused(Refusal::TooLarge)),
            (vec![small(), full()], Answer::Refused(Refusal::Full)),
            (vec![full(), small()], Answer::Refused(Refusal::Full)),
            (vec![lost(), full()], Answer::Refused(Refusal::Later)),
            (vec![placed(OWN), no_space()], Answer::Refused(Refusal::NoSpace)),
            (vec![no_space(), lost()], Answer::Refused(Refusal::Later)),
            (vec![], Answer::Refused(Refusal::Later)),
        ] {
            assert_eq!(Answer::of(OWN, outcomes.iter()), expected, "{outcomes:?}");
        }
    }
}
