//! Accounts, mailboxes, their names, subscriptions and quotas.

use mail_model::{AccountId, MailboxId, SystemFlags};
use mailstore::command::{CreateMailbox, SetQuota, StoreMode};
use mailstore::testing::{ANN, BOB};
use mailstore::{LimitKind, Rejection};

use super::builders::{
    INBOX, append, copy, create, delete, ensure, inline, item, move_to, recent, rename, store, subscribe, uid_set,
};
use crate::golden::recorder::{EncodedCommand, Recorder};

pub(super) fn script(log: &mut Recorder) {
    accounts(log);
    names(log);
    noselect_mailboxes(log);
    special_uses(log);
    renames(log);
    invalid_names(log);
    subscriptions(log);
    uid_validity_exhaustion(log);
}

fn quota(quota_bytes: Option<u64>) -> SetQuota {
    let account = ANN;
    SetQuota { account, quota_bytes }
}

fn accounts(log: &mut Recorder) {
    log.describe("the account is not there");
    log.expect_rejected(Rejection::NoSuchAccount, quota(Some(1)));
    log.expect_rejected(Rejection::NoSuchAccount, create("Work"));
    log.expect_rejected(Rejection::NoSuchAccount, subscribe("Work", true));
    log.expect_rejected(Rejection::NoSuchAccount, recent(INBOX));
    log.expect_rejected(Rejection::NoSuchMailbox, delete("Work"));
    log.expect_rejected(Rejection::NoSuchMailbox, rename("Work", "Play"));
    log.describe("an account is made once");
    assert!(log.expect_ok(ensure(ANN, None)));
    assert!(!log.expect_ok(ensure(ANN, Some(5))));
    assert!(log.expect_ok(ensure(BOB, Some(1 << 30))));
    log.describe("quotas change, also to nothing and to what is there already");
    for quota_bytes in [Some(1_000), Some(1_000), Some(0), Some(u64::MAX), None] {
        log.expect_ok(quota(quota_bytes));
    }
}

fn names(log: &mut Recorder) {
    log.describe("mailboxes are made, with those above them");
    log.expect_ok(create("Work"));
    log.expect_ok(create("Work/2026/October"));
    log.expect_ok(create("Work/2025/"));
    log.expect_ok(create("inbox/Lists"));
    log.expect_rejected(Rejection::MailboxExists, create("Work"));
    log.expect_rejected(Rejection::MailboxExists, create("Work/2026"));
    log.expect_rejected(Rejection::MailboxExists, create("INBOX"));
    log.describe("names of any script, composed and case-sensitive");
    for text in [
        "Caf\u{65}\u{301}",
        "\u{65e5}\u{672c}\u{8a9e}/\u{1f4ec}",
        "\u{5d0}\u{5d1}\u{5d2}",
        "work",
        "a b.c~&-",
    ] {
        log.expect_ok(create(text));
    }
    log.expect_rejected(Rejection::MailboxExists, create("Caf\u{e9}"));
    log.describe("mailboxes are deleted");
    log.expect_ok(delete("Work/2025"));
    log.expect_ok(delete("Caf\u{e9}"));
    log.expect_rejected(Rejection::NoSuchMailbox, delete("Caf\u{e9}"));
    log.expect_rejected(Rejection::InboxStays, delete("Inbox"));
    log.describe("a mailbox that is made again has another id and UIDVALIDITY");
    log.expect_ok(create("Caf\u{e9}"));
}

fn noselect_mailboxes(log: &mut Recorder) {
    log.describe("a mailbox with others below it leaves its name");
    log.message(INBOX, "to be copied");
    let full = log.expect_ok(create("Hollow"));
    log.expect_ok(create("Hollow/a/b"));
    log.expect_ok(create("Hollow/c"));
    log.message(full, "goes with its mailbox");
    log.expect_ok(delete("Hollow"));
    log.expect_rejected(Rejection::HasChildren, delete("Hollow"));
    log.describe("what only holds mailboxes takes no messages");
    let hollow = MailboxId(full.0 + 4);
    log.expect_rejected(Rejection::NotSelectable, copy(INBOX, uid_set(&[1]), hollow));
    log.expect_rejected(Rejection::NotSelectable, copy(hollow, uid_set(&[1]), INBOX));
    log.expect_rejected(Rejection::NotSelectable, move_to(hollow, uid_set(&[1]), INBOX));
    log.expect_rejected(Rejection::NotSelectable, recent(hollow));
    log.expect_rejected(
        Rejection::NotSelectable,
        store(hollow, &[1], StoreMode::Add, SystemFlags::SEEN, &[]),
    );
    log.expect_rejected_with_blob(
        Rejection::NotSelectable,
        append(hollow, 1, vec![item(inline("nowhere"))]),
    );
    log.describe("it can be made again");
    log.expect_ok(create("Hollow"));
    log.message(hollow, "welcome");
    log.describe("it goes with the last one below it, and so do those above it");
    log.expect_ok(delete("Hollow"));
    log.expect_ok(delete("Hollow/a"));
    log.expect_ok(delete("Hollow/c"));
    log.expect_ok(delete("Hollow/a/b"));
    log.expect_rejected(Rejection::NoSuchMailbox, delete("Hollow"));
}

fn special_uses(log: &mut Recorder) {
    log.describe("a special use belongs to one mailbox, and comes back with the name");
    log.expect_ok(delete("Sent"));
    log.expect_ok(create("Sent"));
    log.expect_ok(rename("Trash", "Bin"));
    log.expect_ok(create("Trash"));
    log.expect_ok(delete("Junk"));
    log.expect_ok(create("Junk/below"));
    log.expect_ok(create("Archive/2026"));
    log.expect_ok(delete("Archive"));
    log.expect_ok(create("Archive"));
    log.expect_ok(create("Work/Sent"));
}

fn renames(log: &mut Recorder) {
    log.describe("a mailbox is renamed with all below it");
    log.expect_ok(rename("Work", "Office"));
    log.expect_ok(rename("Office/2026", "Years/of/work"));
    log.expect_ok(rename("Years/of/work", "Years/2026"));
    log.expect_rejected(Rejection::NoSuchMailbox, rename("Work", "Play"));
    log.expect_rejected(Rejection::MailboxExists, rename("Office", "Sent"));
    log.expect_rejected(Rejection::MailboxExists, rename("Office", "Office"));
    log.expect_rejected(Rejection::BelowItself, rename("Years", "Years/2026/more"));
    log.describe("the last mailbox below a hollow one moves away");
    log.expect_ok(create("Shell/pearl"));
    log.expect_ok(delete("Shell"));
    log.expect_ok(rename("Shell/pearl", "Pearl"));
    log.expect_rejected(Rejection::NoSuchMailbox, delete("Shell"));
    log.describe("names below would become too long, or too deep");
    let too_long = Rejection::Limit(LimitKind::NameLength);
    log.expect_ok(create(&format!("Long/{}", "x".repeat(900))));
    log.expect_rejected(too_long, rename("Long", &"y".repeat(100)));
    log.expect_ok(rename("Long", &"y".repeat(99)));
    log.expect_ok(create(&["d"; 32].join("/")));
    log.expect_rejected(too_long, rename("d", "e/e"));
    log.describe("INBOX is renamed: its messages move, it stays");
    log.message(INBOX, "one more");
    log.expect_ok(rename("INBOX", "Old/inbox"));
    log.expect_ok(rename("INBOX", "Old/empty"));
    log.expect_ok(rename("INBOX", "INBOX/below"));
    log.expect_rejected(Rejection::MailboxExists, rename("INBOX", "Old/inbox"));
}

fn invalid_names(log: &mut Recorder) {
    log.describe("names that no front node lets through");
    let invalid_cases: [(&str, &[u8]); 5] = [
        ("a__b", b"a//b"),
        ("inbox_", b"inbox/"),
        ("xxxxxx", "Cafe\u{301}".as_bytes()),
        ("_news", b"#news"),
        ("a_b", b"a\0b"),
    ];
    for (text, replacement) in invalid_cases {
        let original = text.as_bytes();
        log.expect_rejected_encoded(
            Rejection::Malformed,
            EncodedCommand::mail(create(text)).replace_bytes(original, replacement),
        );
        log.expect_rejected_encoded(
            Rejection::Malformed,
            EncodedCommand::mail(subscribe(text, true)).replace_bytes(original, replacement),
        );
        log.expect_rejected_encoded(
            Rejection::Malformed,
            EncodedCommand::mail(rename("Office", text)).replace_bytes(original, replacement),
        );
        log.expect_rejected_encoded(
            Rejection::NoSuchMailbox,
            EncodedCommand::mail(delete(text)).replace_bytes(original, replacement),
        );
    }
}

fn subscriptions(log: &mut Recorder) {
    log.describe("subscriptions are names, whether or not a mailbox has them");
    for (text, subscribed) in [
        ("Office", true),
        ("Office", true),
        ("Never/made \u{fc}", true),
        ("INBOX", false),
        ("INBOX", false),
        ("Office", false),
        ("Nothing", false),
    ] {
        log.expect_ok(subscribe(text, subscribed));
    }
}

/// The log's clock is in the next century, so UIDVALIDITY, which starts from the time, runs out.
fn uid_validity_exhaustion(log: &mut Recorder) {
    log.describe("the last UIDVALIDITYs are given, and then none");
    let last_ms = u64::from(u32::MAX) * 1_000;
    log.now_ms = last_ms - 8_000;
    let late_account = AccountId(900);
    assert!(log.expect_ok(ensure(late_account, None)));
    let create_in_late_account = |text: &str| CreateMailbox {
        account: late_account,
        ..create(text)
    };
    log.expect_ok(create_in_late_account("one"));
    log.expect_ok(create_in_late_account("two"));
    log.expect_rejected(Rejection::Limit(LimitKind::Mailboxes), create_in_late_account("three"));
    log.now_ms = last_ms - 3_000;
    log.expect_rejected(Rejection::Limit(LimitKind::Mailboxes), ensure(AccountId(901), None));
    log.describe("the time does not fit into a UIDVALIDITY any more");
    log.now_ms = last_ms + 5_000;
    assert!(log.expect_ok(ensure(AccountId(901), None)));
}
