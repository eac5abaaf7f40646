//! New mail of a muted thread goes to Archive, for as long as one of its messages has `$muted`.

use mail_model::{Level, MailboxId, Rights, SystemFlags};

use super::Group;
use super::builders::{file, filter_into, mute};
use crate::codec;
use crate::command::{Operation, Retaining, StoreMode};
use crate::limits::SWEEP_ROWS;
use crate::state::INBOX;
use crate::tables::AccountTable;
use crate::testing::{ARCHIVE, SENT, TRASH};
use crate::tests::golden::builders::{create, delete, store};
use crate::tests::sharing::{acting, bob_with};

const JUNK: MailboxId = MailboxId(4);

impl Group {
    /// Whether new mail of a thread skips INBOX. That mail is deleted again.
    fn mutes(&mut self, topic: &str) -> bool {
        let (mailbox, email) = self.receive(topic);
        self.operate(Operation::DestroyEmail(email));
        self.check();
        mailbox != INBOX
    }
}

#[test]
fn only_mail_that_would_go_to_the_inbox_by_default_is_archived() {
    let mut group = Group::new();
    let (_, email) = group.receive("a");
    assert!(!group.account_row().has_muted);
    group.operate(mute(email));
    let mailboxes = [
        group.receive("a").0,
        group.receive("b").0,
        group
            .receive_with("a", |command| command.recipients[0].is_junk = true)
            .0,
        group.receive_with("a", |command| filter_into(command, None)).0,
        group
            .receive_with("a", |command| filter_into(command, Some("missing")))
            .0,
        group.receive_with("a", |command| filter_into(command, Some("INBOX"))).0,
        group.receive_with("a", |command| filter_into(command, Some("Sent"))).0,
    ];
    assert_eq!(mailboxes, [ARCHIVE, INBOX, JUNK, ARCHIVE, ARCHIVE, INBOX, SENT]);
    group.check();
}

#[test]
fn an_account_without_an_archive_gets_one() {
    let mut group = Group::new();
    let (_, email) = group.receive("a");
    group.operate(mute(email));
    group.run(delete("Archive"));
    assert_eq!([group.receive("a").0, group.receive("a").0], [MailboxId(7); 2]);
    group.check();
}

#[test]
fn a_thread_is_muted_until_its_last_message_with_the_keyword_has_lost_it_or_is_gone() {
    let mut group = Group::new();
    let (first, second) = (group.receive("a").1, group.receive("a").1);
    group.run(store(
        INBOX,
        &[1, 2],
        StoreMode::Add,
        SystemFlags::NONE,
        &["red", "$muted"],
    ));
    group.operate(file(first, &[TRASH]));
    group.operate(Operation::DestroyEmail(second));
    assert!(group.mutes("a"));
    for (mode, system, keywords, is_muted) in [
        (StoreMode::Add, SystemFlags::DELETED, &[][..], false),
        (StoreMode::Remove, SystemFlags::DELETED, &[][..], true),
        (StoreMode::Remove, SystemFlags::NONE, &["$MUTED"][..], false),
        (StoreMode::Replace, SystemFlags::NONE, &["$muted"][..], true),
    ] {
        group.run(store(TRASH, &[1], mode, system, keywords));
        assert_eq!(group.mutes("a"), is_muted, "{mode:?} {keywords:?}");
    }
    group.operate(Operation::DestroyEmail(first));
    assert!(!group.mutes("a"));
    assert_eq!(group.count(AccountTable::MutedThread), 0);
}

#[test]
fn a_deleted_mailbox_mutes_nothing_even_before_it_is_swept() {
    let mut group = Group::new();
    let (folder, later) = (group.run(create("folder")), group.run(create("later")));
    group.fill(folder, SWEEP_ROWS);
    for (topic, mailboxes) in [("a", &[folder][..]), ("b", &[folder, later][..])] {
        let (_, email) = group.receive(topic);
        group.operate(mute(email));
        group.operate(file(email, mailboxes));
    }
    group.run(Retaining(delete("folder")));
    assert_eq!(group.count(AccountTable::MutedThread), 3);
    assert_eq!([group.mutes("a"), group.mutes("b")], [false, true]);
    group.sweep_after(0);
    let tables = [AccountTable::MutedThread, AccountTable::MutedMessage];
    assert_eq!(tables.map(|table| group.count(table)), [1, 1]);
    group.check();
}

#[test]
fn another_person_mutes_only_with_the_right_to_remove_mail_from_the_inbox() {
    let mut group = Group::new();
    let may_write = Rights::PRESET_READ | Rights::WRITE;
    group.receive("a");
    group.receive("b");
    for (number, topic, rights, is_muted) in [(1, "a", may_write, false), (2, "b", may_write | Rights::REMOVE, true)] {
        let command = store(INBOX, &[number], StoreMode::Add, SystemFlags::NONE, &["$muted"]);
        let payload = codec::encode(&acting(&bob_with(rights), command));
        group.replica.apply_payload(payload.into(), None);
        group.run(store(INBOX, &[number], StoreMode::Add, SystemFlags::SEEN, &[]));
        assert_eq!(group.mutes(topic), is_muted);
    }
}

#[test]
fn the_keyword_does_nothing_below_its_level() {
    let mut group = Group::new();
    group.replica.level = Level::SHARING;
    let (_, email) = group.receive("a");
    group.operate(mute(email));
    assert!(!group.mutes("a"));
}
