//! Scripts of level 27: many accounts in one command, and the list of the latest changes to people.

use cluster_directory::limits::PEOPLE_CHANGES_MAX;
use cluster_directory::testing::{address, bootstrap_command, domain, source_entry, update_account};
use cluster_directory::{
    AccountStep, ActivateAccount, AddAccount, AddAddress, AddDomain, ChangeAccounts, ChangeReply, LoginChange,
    RecoverFromReplica, Rejection, SyncAccount, TrackModifications, TrackPeople, TrackVersions,
};
use mail_model::{AccountId, LogIndex, ReplicaId};
use mailstore::command::{ChangeMove, CreateAccounts, EraseAccount, MoveStep};
use mailstore::testing::{ANN, BOB, TWO};

use super::Script;
use super::builders::ensure;
use super::log::Machine::{Directory, Mail};
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-27/directory-account-batches", Directory, directory),
    ("level-27/mail-account-batches", Mail, mail),
];

/// Returns the reply of each sequence.
#[track_caller]
fn change(log: &mut Recorder, sequences: Vec<Vec<AccountStep>>) -> Vec<ChangeReply> {
    let ChangeReply::Sequences(replies) = log.outcome(ChangeAccounts { sequences }) else {
        panic!("the batch is rejected");
    };
    Vec::from_iter(replies.iter().map(|reply| ChangeReply::from_reply(reply).unwrap()))
}

fn add(name: &str) -> Vec<AccountStep> {
    vec![AccountStep::Add(AddAccount {
        address: address(name),
        credentials: Vec::new(),
        quota_bytes: None,
    })]
}

fn directory(log: &mut Recorder) {
    use ChangeReply::{AccountAdded, Done, Rejected};
    let activate = |account| AccountStep::Activate(ActivateAccount { account });
    let lock = |account, is_locked: bool| {
        AccountStep::Update(Box::new(update_account(account, &[LoginChange::Locked(is_locked)])))
    };
    let alias = |account, name: &str| {
        let address = address(name);
        AccountStep::AddAddress(AddAddress { account, address })
    };
    log.describe("the steps are rejected, never the batch");
    assert!(matches!(change(log, vec![add("ann@a.org")])[..], [Rejected(_)]));
    log.expect_changed(bootstrap_command());
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
    log.expect_changed(TrackPeople {});
    log.expect_changed(TrackModifications {});
    log.expect_changed(TrackVersions {});
    assert_eq!(change(log, vec![Vec::new()]), [Done]);

    log.describe("a repeated addition resumes the first");
    let names = ["ann@a.org", "ann@unknown.org", "bob@a.org", "ann@a.org"];
    let replies = change(log, Vec::from(names.map(add)));
    let [
        AccountAdded { account: ann, .. },
        Rejected(_),
        AccountAdded { account: bob, .. },
        AccountAdded { resumed: true, .. },
    ] = replies[..]
    else {
        panic!("unexpected replies: {replies:?}");
    };

    log.describe("a rejection ends only its own sequence, and an account in creation has no access event");
    let sequences = vec![
        vec![lock(ann, true), alias(ann, "bob@a.org"), activate(ann)],
        vec![activate(AccountId(99))],
        vec![alias(bob, "b@a.org"), activate(bob), lock(bob, true)],
    ];
    assert!(matches!(
        change(log, sequences)[..],
        [Rejected(Rejection::AddressTaken { .. }), Rejected(_), Done]
    ));
    let sync = AccountStep::Sync(Box::new(SyncAccount {
        account: ann,
        entry: Some(source_entry(&["ann@a.org"])),
        person: None,
    }));
    let replies = change(
        log,
        vec![add("carl@a.org"), vec![sync, activate(ann)], add("dora@a.org")],
    );
    assert!(matches!(replies[..], [AccountAdded { .. }, Done, AccountAdded { .. }]));

    log.describe("an update of the added account, which is new and then resumed");
    let locked = [add("eve@a.org"), vec![lock(AccountStep::ADDED, true)]].concat();
    assert!(matches!(
        change(log, vec![locked.clone(), locked])[..],
        [AccountAdded { resumed: false, .. }, AccountAdded { resumed: true, .. }]
    ));

    log.describe("groups with 16 accounts get runs of two");
    change(
        log,
        Vec::from_iter((0..36).map(|number| add(&format!("u{number}@a.org")))),
    );

    log.describe("the list of changes drops its oldest, and a recovery empties it");
    let locks = (0..PEOPLE_CHANGES_MAX).map(|number| lock(bob, number.is_multiple_of(2)));
    assert_eq!(change(log, vec![Vec::from_iter(locks)]), [Done]);
    log.expect_changed(RecoverFromReplica::of(ReplicaId(1)));
}

fn mail(log: &mut Recorder) {
    let create = |accounts: &[AccountId]| CreateAccounts {
        accounts: Vec::from_iter(accounts.iter().map(|account| ensure(*account, Some(1 << 20)))),
    };
    let (arriving, new) = (AccountId(901), AccountId(902));
    assert!(log.expect_ok(create(&[])).is_empty());
    assert_eq!(log.expect_ok(create(&[ANN, BOB, ANN])), [true, true, false]);
    log.expect_ok(EraseAccount {
        account: BOB,
        rows: 1_000,
    });
    log.expect_ok(ChangeMove {
        account: arriving,
        seen: LogIndex(0),
        step: MoveStep::Receive(1, TWO),
    });
    log.describe("an existing account, an erased one and one of another group stay as they are");
    let created = log.expect_ok(create(&[ANN, BOB, arriving, new]));
    assert_eq!(created, [false, false, false, true]);
}
