//! Accounts, mailboxes, their names, subscriptions and quotas.

use mail_model::{AccountId, MailboxId, SystemFlags};

use super::builders::{
    INBOX, append, copy, create, delete, ensure, inline, item, move_to, recent, rename, set, store, subscribe,
};
use crate::command::{CreateMailbox, SetQuota, StoreMode};
use crate::rejection::{LimitKind, Rejection};
use crate::testing::{ANN, BOB};
use crate::tests::golden::recorder::{EncodedCommand, Recorder};

pub(super) fn script(log: &mut Recorder) {
    accounts(log);
    names(log);
    noselect_mailboxes(log);
    special_uses(log);
    renames(log);
    invalid_names(log);
    subscriptions(log);
    last_numbers(log);
}

fn quota(quota_bytes: Option<u64>) -> SetQuota {
    let account = ANN;
    SetQuota { account, quota_bytes }
}

fn accounts(log: &mut Recorder) {
    log.about("the account is not there");
    log.refused(Rejection::NoSuchAccount, quota(Some(1)));
    log.refused(Rejection::NoSuchAccount, create("Work"));
    log.refused(Rejection::NoSuchAccount, subscribe("Work", true));
    log.refused(Rejection::NoSuchAccount, recent(INBOX));
    log.refused(Rejection::NoSuchMailbox, delete("Work"));
    log.refused(Rejection::NoSuchMailbox, rename("Work", "Play"));
    log.about("an account is made once");
    assert!(log.done(ensure(ANN, None)));
    assert!(!log.done(ensure(ANN, Some(5))));
    assert!(log.done(ensure(BOB, Some(1 << 30))));
    log.about("quotas change, also to nothing and to what is there already");
    for quota_bytes in [Some(1_000), Some(1_000), Some(0), Some(u64::MAX), None] {
        log.done(quota(quota_bytes));
    }
}

fn names(log: &mut Recorder) {
    log.about("mailboxes are made, with those above them");
    log.done(create("Work"));
    log.done(create("Work/2026/October"));
    log.done(create("Work/2025/"));
    log.done(create("inbox/Lists"));
    log.refused(Rejection::MailboxExists, create("Work"));
    log.refused(Rejection::MailboxExists, create("Work/2026"));
    log.refused(Rejection::MailboxExists, create("INBOX"));
    log.about("names of any script, composed and case-sensitive");
    for text in [
        "Caf\u{65}\u{301}",
        "\u{65e5}\u{672c}\u{8a9e}/\u{1f4ec}",
        "\u{5d0}\u{5d1}\u{5d2}",
        "work",
        "a b.c~&-",
    ] {
        log.done(create(text));
    }
    log.refused(Rejection::MailboxExists, create("Caf\u{e9}"));
    log.about("mailboxes are deleted");
    log.done(delete("Work/2025"));
    log.done(delete("Caf\u{e9}"));
    log.refused(Rejection::NoSuchMailbox, delete("Caf\u{e9}"));
    log.refused(Rejection::InboxStays, delete("Inbox"));
    log.about("a mailbox that is made again has another id and UIDVALIDITY");
    log.done(create("Caf\u{e9}"));
}

fn noselect_mailboxes(log: &mut Recorder) {
    log.about("a mailbox with others below it leaves its name");
    log.message(INBOX, "to be copied");
    let full = log.done(create("Hollow"));
    log.done(create("Hollow/a/b"));
    log.done(create("Hollow/c"));
    log.message(full, "goes with its mailbox");
    log.done(delete("Hollow"));
    log.refused(Rejection::HasChildren, delete("Hollow"));
    log.about("what only holds mailboxes takes no messages");
    let hollow = MailboxId(full.0 + 4);
    log.refused(Rejection::NotSelectable, copy(INBOX, set(&[1]), hollow));
    log.refused(Rejection::NotSelectable, copy(hollow, set(&[1]), INBOX));
    log.refused(Rejection::NotSelectable, move_to(hollow, set(&[1]), INBOX));
    log.refused(Rejection::NotSelectable, recent(hollow));
    log.refused(
        Rejection::NotSelectable,
        store(hollow, &[1], StoreMode::Add, SystemFlags::SEEN, &[]),
    );
    log.refused_with_blob(
        Rejection::NotSelectable,
        append(hollow, 1, vec![item(inline("nowhere"))]),
    );
    log.about("it can be made again");
    log.done(create("Hollow"));
    log.message(hollow, "welcome");
    log.about("it goes with the last one below it, and so do those above it");
    log.done(delete("Hollow"));
    log.done(delete("Hollow/a"));
    log.done(delete("Hollow/c"));
    log.done(delete("Hollow/a/b"));
    log.refused(Rejection::NoSuchMailbox, delete("Hollow"));
}

fn special_uses(log: &mut Recorder) {
    log.about("a special use belongs to one mailbox, and comes back with the name");
    log.done(delete("Sent"));
    log.done(create("Sent"));
    log.done(rename("Trash", "Bin"));
    log.done(create("Trash"));
    log.done(delete("Junk"));
    log.done(create("Junk/below"));
    log.done(create("Archive/2026"));
    log.done(delete("Archive"));
    log.done(create("Archive"));
    log.done(create("Work/Sent"));
}

fn renames(log: &mut Recorder) {
    log.about("a mailbox is renamed with all below it");
    log.done(rename("Work", "Office"));
    log.done(rename("Office/2026", "Years/of/work"));
    log.done(rename("Years/of/work", "Years/2026"));
    log.refused(Rejection::NoSuchMailbox, rename("Work", "Play"));
    log.refused(Rejection::MailboxExists, rename("Office", "Sent"));
    log.refused(Rejection::MailboxExists, rename("Office", "Office"));
    log.refused(Rejection::BelowItself, rename("Years", "Years/2026/more"));
    log.about("the last mailbox below a hollow one moves away");
    log.done(create("Shell/pearl"));
    log.done(delete("Shell"));
    log.done(rename("Shell/pearl", "Pearl"));
    log.refused(Rejection::NoSuchMailbox, delete("Shell"));
    log.about("names below would become too long, or too deep");
    let too_long = Rejection::Limit(LimitKind::NameLength);
    log.done(create(&format!("Long/{}", "x".repeat(900))));
    log.refused(too_long, rename("Long", &"y".repeat(100)));
    log.done(rename("Long", &"y".repeat(99)));
    log.done(create(&["d"; 32].join("/")));
    log.refused(too_long, rename("d", "e/e"));
    log.about("INBOX is renamed: its messages move, it stays");
    log.message(INBOX, "one more");
    log.done(rename("INBOX", "Old/inbox"));
    log.done(rename("INBOX", "Old/empty"));
    log.done(rename("INBOX", "INBOX/below"));
    log.refused(Rejection::MailboxExists, rename("INBOX", "Old/inbox"));
}

fn invalid_names(log: &mut Recorder) {
    log.about("names that no front node lets through");
    let odd: [(&str, &[u8]); 5] = [
        ("a__b", b"a//b"),
        ("inbox_", b"inbox/"),
        ("xxxxxx", "Cafe\u{301}".as_bytes()),
        ("_news", b"#news"),
        ("a_b", b"a\0b"),
    ];
    for (text, is) in odd {
        let was = text.as_bytes();
        log.refused_as(Rejection::Malformed, EncodedCommand::mail(create(text)).with(was, is));
        log.refused_as(
            Rejection::Malformed,
            EncodedCommand::mail(subscribe(text, true)).with(was, is),
        );
        log.refused_as(
            Rejection::Malformed,
            EncodedCommand::mail(rename("Office", text)).with(was, is),
        );
        log.refused_as(
            Rejection::NoSuchMailbox,
            EncodedCommand::mail(delete(text)).with(was, is),
        );
    }
}

fn subscriptions(log: &mut Recorder) {
    log.about("subscriptions are names, whether or not a mailbox has them");
    for (text, subscribed) in [
        ("Office", true),
        ("Office", true),
        ("Never/made \u{fc}", true),
        ("INBOX", false),
        ("INBOX", false),
        ("Office", false),
        ("Nothing", false),
    ] {
        log.done(subscribe(text, subscribed));
    }
}

/// The log's clock is in the next century, so UIDVALIDITY, which starts from the time, runs out.
fn last_numbers(log: &mut Recorder) {
    log.about("the last UIDVALIDITYs are given, and then none");
    let last_ms = u64::from(u32::MAX) * 1_000;
    log.now_ms = last_ms - 8_000;
    let late = AccountId(900);
    assert!(log.done(ensure(late, None)));
    let of_late = |text: &str| CreateMailbox {
        account: late,
        ..create(text)
    };
    log.done(of_late("one"));
    log.done(of_late("two"));
    log.refused(Rejection::Limit(LimitKind::Mailboxes), of_late("three"));
    log.now_ms = last_ms - 3_000;
    log.refused(Rejection::Limit(LimitKind::Mailboxes), ensure(AccountId(901), None));
    log.about("the time does not fit into a UIDVALIDITY any more");
    log.now_ms = last_ms + 5_000;
    assert!(log.done(ensure(AccountId(901), None)));
}
