//! ChangeAccounts: many commands about accounts in one log entry, for imports. From level 27 on.
//!
//! Invariants
//! - Each step has the effect and the reply that it would have as a command of its own.
//! - A sequence ends at its first rejection. Its earlier steps stay in effect, and the other sequences go on.

use mail_model::Level;
use minicbor::bytes::ByteVec;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::add_account::OpenGroups;
use super::{ActivateAccount, AddAccount, AddAddress, ChangeReply, DirectoryCommand, SyncAccount, UpdateAccount};
use crate::record::{self, AccountKind};
use crate::rejection::CommandError;

/// Applies sequences of steps, in order. Replies with [`ChangeReply::Sequences`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeAccounts {
    /// Usually one for each account.
    #[n(0)]
    pub sequences: Vec<Vec<AccountStep>>,
}

/// A command that can be part of [`ChangeAccounts`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
#[allow(missing_docs, reason = "each variant is its command's own type, documented there")]
pub enum AccountStep {
    #[n(0)]
    Add(#[n(0)] AddAccount),
    #[n(1)]
    Update(#[n(0)] Box<UpdateAccount>),
    #[n(2)]
    Sync(#[n(0)] Box<SyncAccount>),
    #[n(3)]
    AddAddress(#[n(0)] AddAddress),
    #[n(4)]
    Activate(#[n(0)] ActivateAccount),
}

impl From<AccountStep> for DirectoryCommand {
    fn from(step: AccountStep) -> Self {
        match step {
            AccountStep::Add(command) => Self::AddAccount(command),
            AccountStep::Update(command) => Self::UpdateAccount(*command),
            AccountStep::Sync(command) => Self::SyncAccount(*command),
            AccountStep::AddAddress(command) => Self::AddAddress(command),
            AccountStep::Activate(command) => Self::ActivateAccount(command),
        }
    }
}

impl ChangeAccounts {
    pub(super) fn level(&self) -> Level {
        let levels = self.sequences.iter().flatten().filter_map(|step| match step {
            AccountStep::Update(command) => command.person.as_ref().map(|person| person.level()),
            AccountStep::Sync(command) => Some(command.level()),
            AccountStep::Add(_) | AccountStep::AddAddress(_) | AccountStep::Activate(_) => None,
        });
        levels.fold(Level::ACCOUNT_BATCHES, Level::max)
    }

    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let (mut replies, mut groups) = (Vec::with_capacity(self.sequences.len()), None);
        for sequence in &self.sequences {
            let reply = match apply_sequence(sequence, txn, applied, &mut groups) {
                Ok(reply) => reply,
                Err(CommandError::Rejection(rejection)) => ChangeReply::Rejected(rejection),
                Err(error) => return Err(error),
            };
            replies.push(ByteVec::from(record::encode(&reply)));
        }
        Ok(ChangeReply::Sequences(replies))
    }
}

/// Returns the reply of the last step. Consecutive additions read the rows of the groups only once, into `groups`.
fn apply_sequence(
    sequence: &[AccountStep],
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    groups: &mut Option<OpenGroups>,
) -> Result<ChangeReply, CommandError> {
    let mut reply = ChangeReply::Done;
    for step in sequence {
        reply = match step {
            AccountStep::Add(command) => command.add(txn, applied, AccountKind::Person, groups)?,
            other => {
                *groups = None;
                DirectoryCommand::from(other.clone()).apply(txn, applied)?
            }
        };
    }
    Ok(reply)
}

#[cfg(test)]
mod tests {
    use mail_model::AccountId;

    use super::*;
    use crate::rejection::Rejection;
    use crate::testing::{Replica, address};

    fn add(name: &str) -> AccountStep {
        AccountStep::Add(AddAccount {
            address: address(name),
            credentials: Vec::new(),
            quota_bytes: None,
        })
    }

    fn apply_all(replica: &mut Replica, sequences: Vec<Vec<AccountStep>>) -> Vec<ChangeReply> {
        let ChangeReply::Sequences(replies) = replica.apply(ChangeAccounts { sequences }) else {
            panic!("the batch is rejected");
        };
        Vec::from_iter(replies.iter().map(|reply| ChangeReply::from_reply(reply).unwrap()))
    }

    #[test]
    fn batch_assigns_the_ids_and_groups_of_single_commands() {
        let mut steps = Vec::from_iter((0..20).map(|number| add(&format!("user{number}@a.org"))));
        steps.insert(5, add("user1@a.org"));
        steps.insert(9, add("ann@unknown.org"));
        let mut single = Replica::with_domain_at("a.org", Level::ACCOUNT_BATCHES);
        let expected = Vec::from_iter(steps.iter().map(|step| single.apply(step.clone())));
        let mut batched = Replica::with_domain_at("a.org", Level::ACCOUNT_BATCHES);
        let sequences = Vec::from_iter(steps.into_iter().map(|step| vec![step]));
        assert_eq!(apply_all(&mut batched, sequences), expected);
        assert_eq!(batched.topology().groups, single.topology().groups);
    }

    #[test]
    fn rejection_ends_only_its_own_sequence() {
        let mut replica = Replica::with_domain_at("a.org", Level::ACCOUNT_BATCHES);
        let (ann, bob) = (replica.add_account("ann@a.org"), replica.add_account("bob@a.org"));
        let sequence = |account: AccountId, alias: &str| {
            let address = address(alias);
            vec![
                AccountStep::AddAddress(AddAddress { account, address }),
                AccountStep::Activate(ActivateAccount { account }),
            ]
        };
        let sequences = vec![sequence(ann, "bob@a.org"), sequence(bob, "b@a.org")];
        let replies = apply_all(&mut replica, sequences);
        assert!(matches!(
            replies[..],
            [ChangeReply::Rejected(Rejection::AddressTaken { .. }), ChangeReply::Done]
        ));
        assert_eq!(replica.account(ann).state, record::AccountState::Creating);
        assert_eq!(replica.accounts_of("b@a.org"), [bob]);
    }

    #[test]
    fn batch_is_rejected_below_its_level() {
        let sequences = vec![vec![add("ann@a.org")]];
        let rejection = Replica::with_domain_at("a.org", Level::SNOOZE).apply_rejected(ChangeAccounts { sequences });
        assert!(matches!(rejection, Rejection::Unreadable { .. }));
    }
}
