//! Operations on emails, mailboxes and identities, their conditions and limits, and the ids of scripts.

use mail_model::{EmailId, FlagSet, Level, MailboxId, ScriptName, SpecialUse, SystemFlags};
use mailstore::command::{
    ChangeObjects, ChangeScripts, EmailUpdate, MailboxSettings, Operation, Outcome, ScriptChange, SetQuota, StoreMode,
};
use mailstore::limits::{
    COPIES_READ_PER_COMMAND, IDENTITIES_PER_ACCOUNT, LARGE_IDENTITY_BYTES_MAX, OPERATIONS_PER_COMMAND,
    SCANNING_OPERATION_WEIGHT,
};
use mailstore::query::ListScripts;
use mailstore::record::{DataKind, ObjectValue};
use mailstore::state::{INBOX, TOP, keywords_row, visible_copies};
use mailstore::testing::{ANN, ARCHIVE, DRAFTS, MailReplica, SENT, TRASH, flags, uid_range, uids};
use mailstore::{LimitKind, Rejection};

use super::Group;
use super::builders::{change, create_email, file, named, set_identity, update};
use crate::golden::builders::{copy, create, store};

impl Group {
    /// The mailbox and flags of each visible copy.
    pub(super) fn copies_of(&self, email: EmailId) -> Vec<(MailboxId, FlagSet)> {
        let view = self.replica.view();
        let copies = visible_copies(&view, ANN, email, &mut 100).unwrap().into_iter();
        let keywords = |mailbox| keywords_row(&view, ANN, mailbox).unwrap().keywords;
        Vec::from_iter(copies.map(|(id, hot)| (id.mailbox, hot.flag_set(&keywords(id.mailbox)))))
    }
}

#[test]
fn a_condition_is_checked_when_the_entry_is_applied() {
    let mut group = Group::new();
    let email = group.email(INBOX);
    let condition = Some((DataKind::Email, group.head().state(DataKind::Email)));
    let command = |to| ChangeObjects {
        condition,
        ..change([file(email, &[to])])
    };
    group.run(create("another kind of data"));
    let changed = group.run(command(ARCHIVE));
    assert_eq!(
        Some((DataKind::Email, changed.before.state(DataKind::Email))),
        condition
    );
    assert_eq!(changed.after, group.head());
    let rows = group.replica.rows();
    assert_eq!(group.try_run(command(TRASH)), Err(Rejection::StateMismatch));
    assert!(group.replica.rows() == rows);
}

#[test]
fn a_rejected_operation_leaves_nothing_and_its_blob_goes_to_the_next_or_is_freed() {
    let mut group = Group::new();
    // The first copy is stored before the quota refuses the second.
    group.run(SetQuota {
        account: ANN,
        quota_bytes: Some(1),
    });
    group.assert_rejected(Rejection::OverQuota, create_email(1, &[INBOX, ARCHIVE]));
    assert_eq!(group.replica.live_blobs(), []);
    let outcomes = group
        .run(change([
            create_email(1, &[INBOX, ARCHIVE]),
            create_email(2, &[DRAFTS]),
            create_email(3, &[DRAFTS]),
        ]))
        .outcomes;
    assert!(
        matches!(
            outcomes[..],
            [
                Outcome::Rejected(Rejection::OverQuota),
                Outcome::Email(..),
                Outcome::Rejected(Rejection::Malformed)
            ]
        ),
        "{outcomes:?}"
    );
    assert_eq!((group.replica.live_blobs().len(), group.head().last.position), (1, 1));
    group.check();
}

#[test]
fn an_email_keeps_its_keywords_when_the_copy_that_had_them_leaves() {
    let mut group = Group::new();
    let email = group.email(INBOX);
    group.operate(file(email, &[INBOX, ARCHIVE]));
    group.run(store(INBOX, &[1], StoreMode::Add, SystemFlags::SEEN, &["red"]));
    group.operate(file(email, &[SENT, ARCHIVE]));
    let unseen_and_red = flags(SystemFlags::NONE, &["red"]);
    assert_eq!(
        group.copies_of(email),
        [SENT, ARCHIVE].map(|mailbox| (mailbox, unseen_and_red.clone()))
    );
    let added_flags = flags(SystemFlags::SEEN, &["blue"]);
    group.operate(Operation::UpdateEmail(EmailUpdate {
        added_flags: added_flags.clone(),
        replaces_flags: true,
        ..update(email)
    }));
    assert_eq!(
        group.copies_of(email),
        [SENT, ARCHIVE].map(|mailbox| (mailbox, added_flags.clone()))
    );
    group.assert_rejected(Rejection::NoMailboxLeft, file(email, &[]));
    group.assert_rejected(Rejection::NoSuchMailbox, file(email, &[INBOX, MailboxId(99)]));
    group.check();
}

#[test]
fn destroying_an_email_spares_its_hidden_copy() {
    let mut group = Group::new();
    let email = group.email(INBOX);
    group.operate(file(email, &[INBOX, SENT, ARCHIVE]));
    group.run(store(SENT, &[1], StoreMode::Add, SystemFlags::DELETED, &[]));
    assert_eq!(group.operate(Operation::DestroyEmail(email)), Outcome::Done);
    group.assert_rejected(Rejection::NoSuchObject, Operation::DestroyEmail(email));
    group.run(store(SENT, &[1], StoreMode::Remove, SystemFlags::DELETED, &[]));
    assert_eq!(group.copies_of(email), [(SENT, FlagSet::default())]);
    group.check();
}

#[test]
fn a_mailbox_keeps_its_role_across_a_rename_and_goes_only_when_it_may() {
    let mut group = Group::new();
    assert_eq!(
        group.operate(Operation::UpdateMailbox(SENT, named(ARCHIVE, "out"))),
        Outcome::Done
    );
    assert_eq!(group.head().special_uses[&SpecialUse::Sent], SENT);
    let sent = MailboxSettings {
        uses: Some([SpecialUse::Sent].into()),
        ..named(TOP, "new")
    };
    group.assert_rejected(Rejection::UseTaken, Operation::CreateMailbox(sent));
    group.assert_rejected(Rejection::MailboxExists, Operation::CreateMailbox(named(TOP, "inbox")));
    group.assert_rejected(Rejection::Malformed, Operation::CreateMailbox(named(TOP, "a/b")));
    group.assert_rejected(
        Rejection::BelowItself,
        Operation::UpdateMailbox(ARCHIVE, named(SENT, "loop")),
    );
    group.assert_rejected(
        Rejection::InboxStays,
        Operation::UpdateMailbox(INBOX, named(TOP, "old")),
    );
    group.assert_rejected(Rejection::HasChildren, Operation::DestroyMailbox(ARCHIVE, true));
    group.email(SENT);
    group.assert_rejected(Rejection::MailboxNotEmpty, Operation::DestroyMailbox(SENT, false));
    assert_eq!(group.operate(Operation::DestroyMailbox(SENT, true)), Outcome::Done);
    group.check();
}

#[test]
fn an_identity_changes_only_from_the_expected_value_and_within_the_limits() {
    let mut group = Group::new();
    for number in 0..IDENTITIES_PER_ACCOUNT {
        assert_eq!(
            group.operate(set_identity(&number.to_string(), None, Some("a"))),
            Outcome::Done
        );
    }
    group.assert_rejected(Rejection::TooManyObjects, set_identity("new", None, Some("a")));
    group.assert_rejected(Rejection::StateMismatch, set_identity("0", None, Some("b")));
    group.assert_rejected(Rejection::StateMismatch, set_identity("0", Some("b"), None));
    let large = "x".repeat(LARGE_IDENTITY_BYTES_MAX);
    group.assert_rejected(
        Rejection::Limit(LimitKind::Size),
        set_identity("0", Some("a"), Some(&large)),
    );
    assert_eq!(group.operate(set_identity("0", Some("a"), Some("b"))), Outcome::Done);
    group.check();
}

#[test]
fn heavy_operations_are_split_into_commands_that_the_group_accepts() {
    let mut group = Group::new();
    let operations = vec![Operation::CreateMailbox(named(TOP, "a")); OPERATIONS_PER_COMMAND];
    let count = Operation::count_for_one_command(&operations);
    assert_eq!(count, OPERATIONS_PER_COMMAND / SCANNING_OPERATION_WEIGHT);
    assert_eq!(
        group.try_run(change(operations[..=count].to_vec())),
        Err(Rejection::Malformed)
    );
    assert_eq!(group.run(change(operations[..count].to_vec())).outcomes.len(), count);
}

#[test]
fn one_command_reads_a_bounded_number_of_copies() {
    let mut group = Group::new();
    let email = group.email(INBOX);
    for last in [1, 2, 4, 8] {
        group.run(copy(INBOX, uid_range(1, last).into_iter().collect(), INBOX));
    }
    group.run(copy(INBOX, uids(&[1, 2, 3, 4]).into_iter().collect(), INBOX));
    let affordable = COPIES_READ_PER_COMMAND / 20;
    let outcomes = group
        .run(change(vec![Operation::UpdateEmail(update(email)); affordable + 1]))
        .outcomes;
    assert_eq!(
        outcomes[affordable - 1..],
        [Outcome::Done, Outcome::Rejected(Rejection::Limit(LimitKind::Messages))]
    );
}

#[test]
fn a_script_keeps_its_id_across_changes_and_renames_and_no_other_gets_it() {
    let name = |text| ScriptName::new(text).unwrap();
    let put = |text| ScriptChange::Put(name(text), ObjectValue(b"keep;".to_vec()));
    let ids_after = |group: &mut Group, change| {
        group.run(ChangeScripts {
            account: ANN,
            change,
            expected_version: None,
        });
        group.replica.run_query(ListScripts { account: ANN }).unwrap().ids
    };
    let mut group = Group::without_log();
    group.replica.level = Level::MAILING_LISTS;
    assert_eq!(ids_after(&mut group, put("old")), None);
    group.replica.level = Level::JMAP;
    let ids = ids_after(&mut group, put("z")).unwrap();
    for change in [
        put("old"),
        ScriptChange::Rename(name("old"), name("p")),
        ScriptChange::Rename(name("z"), name("y")),
        put("y"),
    ] {
        assert_eq!(ids_after(&mut group, change).as_ref(), Some(&ids));
    }
    ids_after(&mut group, put("old"));
    let all = std::collections::BTreeSet::from_iter(ids_after(&mut group, put("z")).unwrap());
    assert_eq!(all.len(), 4);
    group.check();
}
