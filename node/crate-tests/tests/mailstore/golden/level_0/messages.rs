//! Messages of one account: APPEND, flags and keywords, EXPUNGE, COPY, MOVE, threads, UIDLs, and the expiry of expunged ones.

use mail_model::{InternalDate, MailboxId, SystemFlags};
use mailstore::command::{AppendItem, AppendMessages, SetQuota, StoreMode, Sweep};
use mailstore::limits::{
    EXPUNGED_BODY_RETENTION_MS, KEYWORDS_PER_MESSAGE, STRUCTURE_BYTES_MAX, THREAD_KEYS_MAX, TOMBSTONE_TTL_MS,
    UID_RANGES_MAX, UIDL_BYTES_MAX,
};
use mailstore::testing::{ANN, BOB, flags, uid};
use mailstore::{BodySource, LimitKind, Rejection, UidSet};

use super::builders::{
    ARCHIVE, INBOX, SENT, TRASH, append, copy, ensure, expunge, facts, inline, item, item_with_uidl, move_to, recent,
    store, stored, structure, thread_key, uid_set,
};
use crate::golden::recorder::{EncodedCommand, Recorder};

pub(super) fn script(log: &mut Recorder) {
    log.describe("an account for messages");
    log.expect_rejected_with_blob(Rejection::NoSuchAccount, append(INBOX, 1, vec![item(inline("early"))]));
    log.expect_ok(ensure(ANN, None));
    appends(log);
    invalid_bodies(log);
    flags_and_keywords(log);
    uidls(log);
    copies_and_moves(log);
    expunged_messages(log);
    quotas(log);
}

fn appends(log: &mut Recorder) {
    log.describe("messages join threads by their keys");
    let with_keys = |text: &str, keys: &[&str]| AppendItem {
        thread_keys: keys.iter().map(|key| thread_key(key)).collect(),
        ..item(inline(text))
    };
    for (text, keys) in [
        ("first", vec!["a@x"]),
        ("an answer", vec!["b@x", "a@x"]),
        ("another thread", vec!["c@x"]),
        ("between threads", vec!["d@x", "c@x", "b@x"]),
        ("no keys", vec![]),
    ] {
        log.expect_ok_with_blob(append(INBOX, log.index, vec![with_keys(text, &keys)]));
    }
    let keys: Vec<_> = (0..=THREAD_KEYS_MAX).map(|key| format!("{key}@y")).collect();
    let keys: Vec<_> = keys.iter().map(String::as_str).collect();
    log.expect_ok_with_blob(append(INBOX, 20, vec![with_keys("many keys", &keys[1..])]));
    let size_limit = Rejection::Limit(LimitKind::Size);
    log.expect_rejected_with_blob(size_limit, append(INBOX, 21, vec![with_keys("too many keys", &keys)]));
    log.describe("several messages at once, of which one comes with the command");
    let earlier_body = log.index - 1;
    let flagged = AppendItem {
        flags: flags(SystemFlags::FLAGGED | SystemFlags::DELETED, &["Red", "$Label1"]),
        ..item(inline("flagged"))
    };
    let messages = vec![item(stored(earlier_body)), flagged, item(stored(earlier_body))];
    log.expect_ok_with_blob(append(ARCHIVE, 22, messages));
    log.describe("dates at the ends of all time");
    for (utc_seconds, offset_minutes) in [(i64::MIN, i16::MIN), (i64::MAX, i16::MAX)] {
        let date = InternalDate {
            utc_seconds,
            offset_minutes,
        };
        let dated = AppendItem {
            date,
            ..item(stored(earlier_body))
        };
        log.expect_ok(append(ARCHIVE, 25, vec![dated]));
    }
    log.describe("none, or nowhere");
    log.expect_rejected(Rejection::Malformed, append(INBOX, 23, Vec::new()));
    log.expect_rejected(
        Rejection::NoSuchMailbox,
        append(MailboxId(99), 24, vec![item(stored(earlier_body))]),
    );
}

fn invalid_bodies(log: &mut Recorder) {
    log.describe("the blob is missing, or wanted twice, or left over");
    log.expect_rejected(Rejection::Malformed, append(INBOX, 30, vec![item(inline("no blob"))]));
    let twice = vec![item(inline("once")), item(inline("twice"))];
    log.expect_rejected_with_blob(Rejection::Malformed, append(INBOX, 31, twice));
    log.expect_rejected(Rejection::BodyGone, append(INBOX, 32, vec![item(stored(1_000_000))]));
    let body = log.message(INBOX, "a body for two");
    log.expect_ok_with_blob(append(INBOX, 33, vec![item(stored(body))]));
    log.describe("what the front node says of a body cannot be");
    let with_wrong_facts = |change: fn(&mut mailstore::record::BodyFacts), structure_bytes| {
        let mut facts = facts(b"four");
        change(&mut facts);
        let structure = structure(structure_bytes);
        vec![item(BodySource::Inline { facts, structure })]
    };
    let size_limit = Rejection::Limit(LimitKind::Size);
    log.expect_ok_with_blob(append(INBOX, 34, with_wrong_facts(|facts| facts.pop3_size = 10, 0)));
    log.expect_rejected_with_blob(
        Rejection::Malformed,
        append(INBOX, 35, with_wrong_facts(|facts| facts.pop3_size = 11, 0)),
    );
    log.expect_ok_with_blob(append(INBOX, 36, with_wrong_facts(|facts| facts.size = 256 << 10, 1)));
    log.expect_rejected_with_blob(
        Rejection::Malformed,
        append(INBOX, 37, with_wrong_facts(|facts| facts.size = (256 << 10) + 1, 1)),
    );
    log.expect_ok_with_blob(append(INBOX, 38, with_wrong_facts(|_| (), STRUCTURE_BYTES_MAX)));
    log.expect_rejected_with_blob(
        size_limit,
        append(INBOX, 39, with_wrong_facts(|_| (), STRUCTURE_BYTES_MAX + 1)),
    );
}

fn flags_and_keywords(log: &mut Recorder) {
    log.describe("flags and keywords are added, taken away and replaced");
    let (seen, draft) = (SystemFlags::SEEN, SystemFlags::DRAFT);
    for (uids, mode, system, keyword_names) in [
        (&[1, 2][..], StoreMode::Add, seen, &["Work", "$Junk"][..]),
        (&[2, 3], StoreMode::Add, seen | draft, &["WORK"]),
        (&[2, 3], StoreMode::Add, seen | draft, &["work"]),
        (&[1, 2, 3], StoreMode::Remove, seen, &["$junk", "unknown"]),
        (&[1, 5], StoreMode::Replace, SystemFlags::ANSWERED, &["later", "work"]),
        (&[1, 5], StoreMode::Replace, SystemFlags::NONE, &[]),
        (&[77], StoreMode::Add, seen, &["of-nothing"]),
        (&[], StoreMode::Add, seen, &[]),
    ] {
        log.expect_ok(store(INBOX, uids, mode, system, keyword_names));
    }
    log.expect_rejected(
        Rejection::NoSuchMailbox,
        store(MailboxId(99), &[1], StoreMode::Add, seen, &[]),
    );
    log.describe("keywords of one message have a bound, and are atoms");
    let keyword_names: Vec<_> = (0..=KEYWORDS_PER_MESSAGE).map(|word| format!("w{word}")).collect();
    let keyword_names: Vec<_> = keyword_names.iter().map(String::as_str).collect();
    log.expect_ok(store(INBOX, &[4], StoreMode::Add, seen, &keyword_names[1..]));
    let too_many = Rejection::Limit(LimitKind::KeywordsOfMessage);
    log.expect_rejected(too_many, store(INBOX, &[4], StoreMode::Replace, seen, &keyword_names));
    log.expect_rejected(too_many, store(INBOX, &[4], StoreMode::Add, seen, &["one-more"]));
    log.expect_ok(store(INBOX, &[3], StoreMode::Add, seen, &["twice", "TWICE"]));
    let invalid_command = EncodedCommand::mail(store(INBOX, &[1], StoreMode::Add, seen, &["no_atom"]));
    log.expect_rejected_encoded(
        Rejection::Malformed,
        invalid_command.replace_bytes(b"no_atom", b"no atom"),
    );
    log.describe("bits of flags that mean nothing are taken as they come");
    let invalid_command = EncodedCommand::mail(store(INBOX, &[3], StoreMode::Add, SystemFlags::NONE, &[]));
    log.apply(invalid_command.replace_bytes(&[0x82, 0, 0x80], &[0x82, 0x18, 0xFF, 0x80]));
    log.describe("keywords are known by their numbers in each mailbox");
    log.expect_ok(store(INBOX, &[1], StoreMode::Add, seen, &["first-here"]));
    log.expect_ok(copy(INBOX, uid_set(&[1, 4, 5]), SENT));
    log.describe("messages are recent once");
    log.expect_ok(recent(INBOX));
    log.expect_ok(recent(INBOX));
    log.expect_rejected(Rejection::NoSuchMailbox, recent(MailboxId(99)));
}

fn uidls(log: &mut Recorder) {
    log.describe("an import sets UIDLs, each once, and none that a message without one may get");
    let body = log.message(TRASH, "from another server");
    let longest = "u".repeat(UIDL_BYTES_MAX);
    let like_default = |log: &mut Recorder| {
        let appended = log.expect_ok(append(TRASH, 40, vec![item(stored(body))]));
        format!("{:x}.", appended.uid_validity.get())
    };
    let default = like_default(log);
    log.expect_ok(append(TRASH, 41, vec![item_with_uidl(stored(body), "old-1", Some(7))]));
    log.expect_ok(append(TRASH, 42, vec![item_with_uidl(stored(body), &longest, None)]));
    for uidl in [
        "old-1",
        "",
        "a b",
        "\u{fc}",
        &format!("{longest}u"),
        &format!("{default}00000001"),
    ] {
        log.expect_rejected(
            Rejection::BadUidl,
            append(TRASH, 43, vec![item_with_uidl(stored(body), uidl, None)]),
        );
    }
    log.describe("a copy has a UIDL of its own, and an expunged message gives its own back");
    log.expect_ok(copy(TRASH, uid_set(&[3]), INBOX));
    log.expect_ok(move_to(TRASH, uid_set(&[3]), ARCHIVE));
    log.expect_ok(append(TRASH, 44, vec![item_with_uidl(stored(body), "old-1", None)]));
}

fn copies_and_moves(log: &mut Recorder) {
    log.describe("messages are copied and moved; those that are gone are passed over");
    log.expect_ok(copy(INBOX, uid_set(&[1, 2, 3, 200]), ARCHIVE));
    log.expect_ok(copy(INBOX, uid_set(&[200]), ARCHIVE));
    log.expect_ok(copy(INBOX, uid_set(&[2]), INBOX));
    log.expect_ok(move_to(INBOX, uid_set(&[2, 3]), ARCHIVE));
    log.expect_ok(move_to(INBOX, uid_set(&[2, 3]), ARCHIVE));
    log.expect_ok(move_to(INBOX, uid_set(&[5]), INBOX));
    log.expect_rejected(Rejection::NoSuchMailbox, copy(INBOX, uid_set(&[1]), MailboxId(99)));
    log.expect_rejected(Rejection::NoSuchMailbox, copy(MailboxId(99), uid_set(&[1]), INBOX));
    log.expect_rejected(Rejection::NoSuchMailbox, move_to(INBOX, uid_set(&[1]), MailboxId(99)));
    log.describe("sets of UIDs that contradict themselves, or have too many ranges");
    let (reversed, overlapping) = (uid_set(&[1, 2, 3, 4, 5, 6, 7, 8, 9]), uid_set(&[1, 3]));
    // The ranges 1 to 9, and 1 to 1 and 3 to 3.
    let reversed = [(reversed, &[0x82, 1, 9][..], &[0x82, 9, 1][..])];
    let overlapping = [(overlapping, &[0x82, 3, 3][..], &[0x82, 1, 3][..])];
    for (uids, original, replacement) in reversed.into_iter().chain(overlapping) {
        log.expect_rejected_encoded(
            Rejection::Malformed,
            EncodedCommand::mail(expunge(INBOX, uids.clone())).replace_bytes(original, replacement),
        );
        log.expect_rejected_encoded(
            Rejection::Malformed,
            EncodedCommand::mail(copy(INBOX, uids.clone(), SENT)).replace_bytes(original, replacement),
        );
        log.expect_rejected_encoded(
            Rejection::Malformed,
            EncodedCommand::mail(move_to(INBOX, uids, SENT)).replace_bytes(original, replacement),
        );
    }
    let odd_uids = |ranges: usize| -> UidSet {
        (1..=ranges)
            .map(|n| uid(2 * u32::try_from(n).expect("small") + 999))
            .collect()
    };
    log.expect_ok(expunge(INBOX, odd_uids(UID_RANGES_MAX)));
    log.expect_rejected(Rejection::Malformed, expunge(INBOX, odd_uids(UID_RANGES_MAX + 1)));
}

fn expunged_messages(log: &mut Recorder) {
    log.describe("only messages with the flag Deleted are expunged");
    log.expect_ok(store(INBOX, &[1, 4, 6], StoreMode::Add, SystemFlags::DELETED, &[]));
    log.expect_ok(expunge(INBOX, uid_set(&[1, 2, 3, 4, 5])));
    log.expect_ok(expunge(INBOX, uid_set(&[1, 2, 3, 4, 5])));
    log.expect_rejected(Rejection::NoSuchMailbox, expunge(MailboxId(99), uid_set(&[1])));
    log.describe("the body of an expunged message is kept for an hour");
    let retained_until_ms = log.now_ms + EXPUNGED_BODY_RETENTION_MS;
    log.wait(EXPUNGED_BODY_RETENTION_MS / 2);
    log.expect_ok(expunge(INBOX, uid_set(&[6])));
    log.now_ms = retained_until_ms - 1;
    assert_eq!(log.expect_ok(Sweep).items_handled, 0, "the hour is not over");
    log.wait(1);
    assert_ne!(log.expect_ok(Sweep).items_handled, 0);
    log.expect_ok(Sweep);
    log.wait(EXPUNGED_BODY_RETENTION_MS);
    log.expect_ok(Sweep);
    log.describe("that it was expunged is known for sixty days");
    log.now_ms = retained_until_ms - EXPUNGED_BODY_RETENTION_MS + TOMBSTONE_TTL_MS - 1;
    log.expect_ok(Sweep);
    log.wait(1);
    assert_ne!(log.expect_ok(Sweep).items_handled, 0);
    log.wait(TOMBSTONE_TTL_MS);
    log.expect_ok(Sweep);
}

fn quotas(log: &mut Recorder) {
    log.describe("the last message may overrun the quota, the next one does not come");
    let account = ANN;
    let quota = |quota_bytes| SetQuota { account, quota_bytes };
    let body = log.message(SENT, &"large ".repeat(100));
    log.expect_ok(quota(Some(0)));
    log.expect_rejected(Rejection::OverQuota, append(INBOX, 50, vec![item(stored(body))]));
    log.expect_rejected(Rejection::OverQuota, copy(SENT, uid_set(&[1]), INBOX));
    log.expect_rejected_with_blob(Rejection::OverQuota, append(INBOX, 51, vec![item(inline("small"))]));
    log.describe("what is moved needs no room");
    log.expect_ok(move_to(SENT, uid_set(&[1]), INBOX));
    log.describe("room for one and a half");
    let account = BOB;
    log.expect_ok(ensure(account, Some(9_000)));
    let append_for_bob = |seed, source, count| AppendMessages {
        account,
        ..append(INBOX, seed, vec![item(source); count])
    };
    log.expect_ok_with_blob(append_for_bob(52, inline(&"x".repeat(6_000)), 1));
    let body = log.index;
    log.expect_rejected(Rejection::OverQuota, append_for_bob(53, stored(body), 2));
    log.expect_ok(append_for_bob(54, stored(body), 1));
    log.expect_rejected(Rejection::OverQuota, append_for_bob(55, stored(body), 1));
}
