//! ChangeAccounts: many commands about accounts in one log entry, for imports. From level 27 on.
//!
//! Invariants
//! - Each step has the effect and the reply that it would have as a command of its own. Only the choice of groups differs:
//!   consecutive additions go to one group in short runs.
//! - No step creates a share. An account that its sequence has just created has none, and LDAP does not show it yet.
//! - A sequence ends at its first rejection. Its earlier steps stay in effect, and the other sequences go on.

use std::ops::ControlFlow;

use mail_model::{AccountId, Level};
use minicbor::bytes::ByteVec;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, ShelfError, StateTxn};

use super::add_account::OpenGroups;
use super::track_people::advance_version;
use super::{ActivateAccount, AddAccount, AddAddress, ChangeReply, DirectoryCommand, SyncAccount, UpdateAccount};
use crate::key;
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

impl AccountStep {
    /// As the account of an [`Self::Update`] that follows an [`Self::Add`], it stands for the added account. The reply of the
    /// sequence then stays that of the addition. No account has this id.
    pub const ADDED: AccountId = AccountId(u64::MAX);

    /// Replaces [`Self::ADDED`] by the account of `previous`, the reply of the sequence so far. Returns whether it has done so.
    pub fn resolve(&mut self, previous: &ChangeReply) -> bool {
        match (self, previous) {
            (Self::Update(command), ChangeReply::AccountAdded { account, .. }) if command.account == Self::ADDED => {
                command.account = *account;
                true
            }
            _ => false,
        }
    }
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
        let (mut replies, mut batch) = (Vec::with_capacity(self.sequences.len()), Batch::read(txn)?);
        for sequence in &self.sequences {
            let reply = match batch.apply_sequence(sequence, txn, applied) {
                Ok(reply) => reply,
                Err(CommandError::Rejection(rejection)) => ChangeReply::Rejected(rejection),
                Err(error) => return Err(error),
            };
            replies.push(ByteVec::from(record::encode(&reply)));
        }
        advance_version(txn, applied, &batch.changed_people, false)?;
        Ok(ChangeReply::Sequences(replies))
    }
}

/// What is read or written once for all steps.
pub(super) struct Batch {
    /// Kept from one addition to the next.
    groups: Option<OpenGroups>,
    /// The highest key of any share.
    last_share: Option<Vec<u8>>,
    /// The account of each step that has changed people.
    pub(super) changed_people: Vec<Option<AccountId>>,
}

impl Batch {
    fn read(txn: &StateTxn<'_>) -> Result<Self, ShelfError> {
        let mut last_share = None;
        txn.scan_reverse(&KeyRange::prefix(key::SHARES), &mut |row, _| {
            last_share = Some(row.to_vec());
            ControlFlow::Break(())
        })?;
        Ok(Self {
            groups: None,
            last_share,
            changed_people: Vec::new(),
        })
    }

    /// False for an account that is newer than all that have shares.
    pub(super) fn may_have_shares(&self, owner: AccountId) -> bool {
        (self.last_share.as_ref()).is_some_and(|last| *last >= key::shares_of(owner))
    }

    /// Returns the reply of the last step.
    fn apply_sequence(
        &mut self,
        sequence: &[AccountStep],
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        let mut reply = ChangeReply::Done;
        for step in sequence {
            if let AccountStep::Add(command) = step {
                reply = command.add(txn, applied, AccountKind::Person, &mut self.groups)?;
                continue;
            }
            let mut step = step.clone();
            let is_for_added = step.resolve(&reply);
            let command = DirectoryCommand::from(step);
            if !is_for_added {
                self.groups = None;
                reply = command.apply_in(txn, applied, Some(&mut *self))?;
            } else if matches!(reply, ChangeReply::AccountAdded { resumed: false, .. }) {
                command.dispatch(txn, applied)?;
                if command.changes_people(applied.level) {
                    self.changed_people.push(super::modifications::account_of(&command));
                }
            } else {
                command.apply_in(txn, applied, Some(&mut *self))?;
            }
        }
        Ok(reply)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{FirstPassword, PersonChange, TrackModifications, TrackPeople};
    use crate::limits::{GROUP_RUN_DIVISOR, GROUP_RUN_MAX, PEOPLE_CHANGES_MAX};
    use crate::record::PeopleChange;
    use crate::rejection::Rejection;
    use crate::testing::{Replica, address, credential};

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

    fn update(account: AccountId, number: u8) -> AccountStep {
        AccountStep::Update(Box::new(UpdateAccount {
            account,
            login_changes: Vec::new(),
            person: Some(PersonChange {
                uuid: [number; 16],
                name: Some(format!("User {number}")),
                ..PersonChange::default()
            }),
            first_password: Some(FirstPassword {
                credentials: vec![credential("secret")],
                must_change: true,
            }),
        }))
    }

    fn tracking_replica() -> Replica {
        let mut replica = Replica::with_domain_at("a.org", Level::ACCOUNT_BATCHES);
        replica.apply_ok(TrackPeople {});
        replica.apply_ok(TrackModifications {});
        replica
    }

    fn changed_people(replica: &Replica) -> Vec<Option<AccountId>> {
        let changes: Vec<PeopleChange> = record::decode(&replica.rows()[key::PEOPLE_CHANGES]).unwrap();
        Vec::from_iter(changes.iter().map(|change| change.account))
    }

    #[test]
    fn new_accounts_get_the_rows_of_single_commands() {
        let (mut single, mut batched) = (tracking_replica(), tracking_replica());
        let (mut sequences, mut expected, mut ids) = (Vec::new(), Vec::new(), Vec::new());
        // The third has the UUID of the first, and the fourth resumes the third.
        for (name, number) in [("ann@a.org", 1), ("bob@a.org", 2), ("cat@a.org", 1), ("cat@a.org", 3)] {
            let added = single.apply(add(name));
            let ChangeReply::AccountAdded { account, .. } = added else {
                panic!("{name} is not added");
            };
            match single.apply(update(account, number)) {
                ChangeReply::Done => {
                    ids.push(account);
                    expected.push(added);
                }
                rejected => expected.push(rejected),
            }
            sequences.push(vec![add(name), update(AccountStep::ADDED, number)]);
        }
        assert_eq!(apply_all(&mut batched, sequences), expected);
        assert_eq!(ids.len(), 3);
        let activate = |account: &AccountId| AccountStep::Activate(ActivateAccount { account: *account });
        for id in &ids {
            single.apply_ok(activate(id));
        }
        apply_all(&mut batched, Vec::from_iter(ids.iter().map(|id| vec![activate(id)])));

        // These rows have log indexes or log times.
        let mut stamped =
            Vec::from([key::PEOPLE_VERSION, key::PEOPLE_CHANGES, key::MODIFICATION_TRACKING].map(Vec::from));
        for id in ids {
            stamped.extend([key::account(id), key::modified(&record::EntryKey::Account(id))]);
            let [left, right] = [&single, &batched].map(|replica| {
                let account = replica.account(id);
                record::Account {
                    credential_version: 0,
                    created_ms: 0,
                    password_version: account.password_version.and(Some(0)),
                    ..account
                }
            });
            assert_eq!(left, right);
        }
        let [left, right] = [&single, &batched].map(|replica| {
            let mut rows = replica.rows();
            for row in &stamped {
                assert!(rows.remove(row).is_some(), "no row {row:?}");
            }
            rows
        });
        assert_eq!(left, right);
        assert_eq!(changed_people(&batched), changed_people(&single));
    }

    #[test]
    fn large_import_fills_the_groups_evenly_in_runs() {
        let (mut replica, mut groups) = (tracking_replica(), Vec::new());
        for batch in 0..6 {
            let sequence = |number: u64| vec![add(&format!("user{batch}-{number}@a.org"))];
            for reply in apply_all(&mut replica, Vec::from_iter((0..250).map(sequence))) {
                let ChangeReply::AccountAdded { group, .. } = reply else {
                    panic!("not added: {reply:?}");
                };
                groups.push(group);
                let in_first = groups.iter().filter(|group| **group == groups[0]).count() as u64;
                let total = groups.len() as u64;
                let run = (total / 2 / GROUP_RUN_DIVISOR).clamp(1, GROUP_RUN_MAX);
                assert!(in_first.abs_diff(total - in_first) <= run, "{in_first} of {total}");
            }
        }
        assert!(groups[1_250..].chunk_by(|left, right| left == right).count() <= 4);
    }

    #[test]
    fn batch_lists_only_its_latest_changes() {
        let mut replica = tracking_replica();
        let (ann, bob) = (replica.add_account("ann@a.org"), replica.add_account("bob@a.org"));
        let mut steps = vec![update(bob, 2); PEOPLE_CHANGES_MAX];
        steps.insert(0, update(ann, 1));
        apply_all(&mut replica, vec![steps]);
        assert_eq!(changed_people(&replica), [Some(bob); PEOPLE_CHANGES_MAX]);
    }

    #[test]
    fn only_accounts_after_the_last_owner_skip_the_search_for_shares() {
        let batch = Batch {
            groups: None,
            last_share: Some(key::share(AccountId(256), mail_model::Grantee::Everyone)),
            changed_people: Vec::new(),
        };
        let searched = [255, 256, 257].map(|id| batch.may_have_shares(AccountId(id)));
        assert_eq!(searched, [true, true, false]);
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
