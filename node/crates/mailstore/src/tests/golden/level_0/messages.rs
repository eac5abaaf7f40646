//! Messages of one account: APPEND, flags and keywords, EXPUNGE, COPY, MOVE, threads, UIDLs, and the expiry of expunged ones.

use mail_model::{InternalDate, MailboxId, SystemFlags};

use super::builders::{
    ARCHIVE, INBOX, SENT, TRASH, append, copy, ensure, expunge, facts, inline, item, item_with_uidl, move_to, recent,
    set, store, stored, structure, thread_key,
};
use crate::BodySource;
use crate::command::{AppendItem, AppendMessages, SetQuota, StoreMode, Sweep};
use crate::limits::{
    KEPT_BODY_MS, KEYWORDS_PER_MESSAGE, STRUCTURE_BYTES_MAX, THREAD_KEYS_MAX, TOMBSTONE_MS, UID_RANGES_MAX,
    UIDL_BYTES_MAX,
};
use crate::rejection::{LimitKind, Rejection};
use crate::testing::{ANN, BOB, flags, uid};
use crate::tests::golden::recorder::{EncodedCommand, Recorder};
use crate::uid_set::UidSet;

pub(super) fn script(log: &mut Recorder) {
    log.about("an account for messages");
    log.refused_with_blob(Rejection::NoSuchAccount, append(INBOX, 1, vec![item(inline("early"))]));
    log.done(ensure(ANN, None));
    appends(log);
    invalid_bodies(log);
    flags_and_keywords(log);
    uidls(log);
    copies_and_moves(log);
    expunged_messages(log);
    quotas(log);
}

fn appends(log: &mut Recorder) {
    log.about("messages join threads by their keys");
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
        log.done_with_blob(append(INBOX, log.index, vec![with_keys(text, &keys)]));
    }
    let keys: Vec<_> = (0..=THREAD_KEYS_MAX).map(|key| format!("{key}@y")).collect();
    let keys: Vec<_> = keys.iter().map(String::as_str).collect();
    log.done_with_blob(append(INBOX, 20, vec![with_keys("many keys", &keys[1..])]));
    let size = Rejection::Limit(LimitKind::Size);
    log.refused_with_blob(size, append(INBOX, 21, vec![with_keys("too many keys", &keys)]));
    log.about("several messages at once, of which one comes with the command");
    let before = log.index - 1;
    let flagged = AppendItem {
        flags: flags(SystemFlags::FLAGGED | SystemFlags::DELETED, &["Red", "$Label1"]),
        ..item(inline("flagged"))
    };
    let messages = vec![item(stored(before)), flagged, item(stored(before))];
    log.done_with_blob(append(ARCHIVE, 22, messages));
    log.about("dates at the ends of all time");
    for (utc_seconds, offset_minutes) in [(i64::MIN, i16::MIN), (i64::MAX, i16::MAX)] {
        let date = InternalDate {
            utc_seconds,
            offset_minutes,
        };
        let dated = AppendItem {
            date,
            ..item(stored(before))
        };
        log.done(append(ARCHIVE, 25, vec![dated]));
    }
    log.about("none, or nowhere");
    log.refused(Rejection::Malformed, append(INBOX, 23, Vec::new()));
    log.refused(
        Rejection::NoSuchMailbox,
        append(MailboxId(99), 24, vec![item(stored(before))]),
    );
}

fn invalid_bodies(log: &mut Recorder) {
    log.about("the blob is missing, or wanted twice, or left over");
    log.refused(Rejection::Malformed, append(INBOX, 30, vec![item(inline("no blob"))]));
    let twice = vec![item(inline("once")), item(inline("twice"))];
    log.refused_with_blob(Rejection::Malformed, append(INBOX, 31, twice));
    log.refused(Rejection::BodyGone, append(INBOX, 32, vec![item(stored(1_000_000))]));
    let body = log.message(INBOX, "a body for two");
    log.done_with_blob(append(INBOX, 33, vec![item(stored(body))]));
    log.about("what the front node says of a body cannot be");
    let lying = |change: fn(&mut crate::record::BodyFacts), structure_bytes| {
        let mut facts = facts(b"four");
        change(&mut facts);
        let structure = structure(structure_bytes);
        vec![item(BodySource::Inline { facts, structure })]
    };
    let size = Rejection::Limit(LimitKind::Size);
    log.done_with_blob(append(INBOX, 34, lying(|facts| facts.pop3_size = 10, 0)));
    log.refused_with_blob(
        Rejection::Malformed,
        append(INBOX, 35, lying(|facts| facts.pop3_size = 11, 0)),
    );
    log.done_with_blob(append(INBOX, 36, lying(|facts| facts.size = 256 << 10, 1)));
    log.refused_with_blob(
        Rejection::Malformed,
        append(INBOX, 37, lying(|facts| facts.size = (256 << 10) + 1, 1)),
    );
    log.done_with_blob(append(INBOX, 38, lying(|_| (), STRUCTURE_BYTES_MAX)));
    log.refused_with_blob(size, append(INBOX, 39, lying(|_| (), STRUCTURE_BYTES_MAX + 1)));
}

fn flags_and_keywords(log: &mut Recorder) {
    log.about("flags and keywords are added, taken away and replaced");
    let (seen, draft) = (SystemFlags::SEEN, SystemFlags::DRAFT);
    for (uids, mode, system, words) in [
        (&[1, 2][..], StoreMode::Add, seen, &["Work", "$Junk"][..]),
        (&[2, 3], StoreMode::Add, seen | draft, &["WORK"]),
        (&[2, 3], StoreMode::Add, seen | draft, &["work"]),
        (&[1, 2, 3], StoreMode::Remove, seen, &["$junk", "unknown"]),
        (&[1, 5], StoreMode::Replace, SystemFlags::ANSWERED, &["later", "work"]),
        (&[1, 5], StoreMode::Replace, SystemFlags::NONE, &[]),
        (&[77], StoreMode::Add, seen, &["of-nothing"]),
        (&[], StoreMode::Add, seen, &[]),
    ] {
        log.done(store(INBOX, uids, mode, system, words));
    }
    log.refused(
        Rejection::NoSuchMailbox,
        store(MailboxId(99), &[1], StoreMode::Add, seen, &[]),
    );
    log.about("keywords of one message have a bound, and are atoms");
    let words: Vec<_> = (0..=KEYWORDS_PER_MESSAGE).map(|word| format!("w{word}")).collect();
    let words: Vec<_> = words.iter().map(String::as_str).collect();
    log.done(store(INBOX, &[4], StoreMode::Add, seen, &words[1..]));
    let too_many = Rejection::Limit(LimitKind::KeywordsOfMessage);
    log.refused(too_many, store(INBOX, &[4], StoreMode::Replace, seen, &words));
    log.refused(too_many, store(INBOX, &[4], StoreMode::Add, seen, &["one-more"]));
    log.done(store(INBOX, &[3], StoreMode::Add, seen, &["twice", "TWICE"]));
    let odd = EncodedCommand::mail(store(INBOX, &[1], StoreMode::Add, seen, &["no_atom"]));
    log.refused_as(Rejection::Malformed, odd.with(b"no_atom", b"no atom"));
    log.about("bits of flags that mean nothing are taken as they come");
    let odd = EncodedCommand::mail(store(INBOX, &[3], StoreMode::Add, SystemFlags::NONE, &[]));
    log.apply(odd.with(&[0x82, 0, 0x80], &[0x82, 0x18, 0xFF, 0x80]));
    log.about("keywords are known by their numbers in each mailbox");
    log.done(store(INBOX, &[1], StoreMode::Add, seen, &["first-here"]));
    log.done(copy(INBOX, set(&[1, 4, 5]), SENT));
    log.about("messages are recent once");
    log.done(recent(INBOX));
    log.done(recent(INBOX));
    log.refused(Rejection::NoSuchMailbox, recent(MailboxId(99)));
}

fn uidls(log: &mut Recorder) {
    log.about("an import sets UIDLs, each once, and none that a message without one may get");
    let body = log.message(TRASH, "from another server");
    let longest = "u".repeat(UIDL_BYTES_MAX);
    let like_default = |log: &mut Recorder| {
        let appended = log.done(append(TRASH, 40, vec![item(stored(body))]));
        format!("{:x}.", appended.uid_validity.get())
    };
    let default = like_default(log);
    log.done(append(TRASH, 41, vec![item_with_uidl(stored(body), "old-1", Some(7))]));
    log.done(append(TRASH, 42, vec![item_with_uidl(stored(body), &longest, None)]));
    for uidl in [
        "old-1",
        "",
        "a b",
        "\u{fc}",
        &format!("{longest}u"),
        &format!("{default}00000001"),
    ] {
        log.refused(
            Rejection::BadUidl,
            append(TRASH, 43, vec![item_with_uidl(stored(body), uidl, None)]),
        );
    }
    log.about("a copy has a UIDL of its own, and an expunged message gives its own back");
    log.done(copy(TRASH, set(&[3]), INBOX));
    log.done(move_to(TRASH, set(&[3]), ARCHIVE));
    log.done(append(TRASH, 44, vec![item_with_uidl(stored(body), "old-1", None)]));
}

fn copies_and_moves(log: &mut Recorder) {
    log.about("messages are copied and moved; those that are gone are passed over");
    log.done(copy(INBOX, set(&[1, 2, 3, 200]), ARCHIVE));
    log.done(copy(INBOX, set(&[200]), ARCHIVE));
    log.done(copy(INBOX, set(&[2]), INBOX));
    log.done(move_to(INBOX, set(&[2, 3]), ARCHIVE));
    log.done(move_to(INBOX, set(&[2, 3]), ARCHIVE));
    log.done(move_to(INBOX, set(&[5]), INBOX));
    log.refused(Rejection::NoSuchMailbox, copy(INBOX, set(&[1]), MailboxId(99)));
    log.refused(Rejection::NoSuchMailbox, copy(MailboxId(99), set(&[1]), INBOX));
    log.refused(Rejection::NoSuchMailbox, move_to(INBOX, set(&[1]), MailboxId(99)));
    log.about("sets of UIDs that contradict themselves, or have too many ranges");
    let (turned, touching) = (set(&[1, 2, 3, 4, 5, 6, 7, 8, 9]), set(&[1, 3]));
    // The ranges 1 to 9, and 1 to 1 and 3 to 3.
    let turned = [(turned, &[0x82, 1, 9][..], &[0x82, 9, 1][..])];
    let touching = [(touching, &[0x82, 3, 3][..], &[0x82, 1, 3][..])];
    for (uids, was, is) in turned.into_iter().chain(touching) {
        log.refused_as(
            Rejection::Malformed,
            EncodedCommand::mail(expunge(INBOX, uids.clone())).with(was, is),
        );
        log.refused_as(
            Rejection::Malformed,
            EncodedCommand::mail(copy(INBOX, uids.clone(), SENT)).with(was, is),
        );
        log.refused_as(
            Rejection::Malformed,
            EncodedCommand::mail(move_to(INBOX, uids, SENT)).with(was, is),
        );
    }
    let odd = |ranges: usize| -> UidSet {
        (1..=ranges)
            .map(|n| uid(2 * u32::try_from(n).expect("small") + 999))
            .collect()
    };
    log.done(expunge(INBOX, odd(UID_RANGES_MAX)));
    log.refused(Rejection::Malformed, expunge(INBOX, odd(UID_RANGES_MAX + 1)));
}

fn expunged_messages(log: &mut Recorder) {
    log.about("only messages with the flag Deleted are expunged");
    log.done(store(INBOX, &[1, 4, 6], StoreMode::Add, SystemFlags::DELETED, &[]));
    log.done(expunge(INBOX, set(&[1, 2, 3, 4, 5])));
    log.done(expunge(INBOX, set(&[1, 2, 3, 4, 5])));
    log.refused(Rejection::NoSuchMailbox, expunge(MailboxId(99), set(&[1])));
    log.about("the body of an expunged message is kept for an hour");
    let kept = log.now_ms + KEPT_BODY_MS;
    log.wait(KEPT_BODY_MS / 2);
    log.done(expunge(INBOX, set(&[6])));
    log.now_ms = kept - 1;
    assert_eq!(log.done(Sweep).done, 0, "the hour is not over");
    log.wait(1);
    assert_ne!(log.done(Sweep).done, 0);
    log.done(Sweep);
    log.wait(KEPT_BODY_MS);
    log.done(Sweep);
    log.about("that it was expunged is known for sixty days");
    log.now_ms = kept - KEPT_BODY_MS + TOMBSTONE_MS - 1;
    log.done(Sweep);
    log.wait(1);
    assert_ne!(log.done(Sweep).done, 0);
    log.wait(TOMBSTONE_MS);
    log.done(Sweep);
}

fn quotas(log: &mut Recorder) {
    log.about("the last message may overrun the quota, the next one does not come");
    let account = ANN;
    let quota = |quota_bytes| SetQuota { account, quota_bytes };
    let body = log.message(SENT, &"large ".repeat(100));
    log.done(quota(Some(0)));
    log.refused(Rejection::OverQuota, append(INBOX, 50, vec![item(stored(body))]));
    log.refused(Rejection::OverQuota, copy(SENT, set(&[1]), INBOX));
    log.refused_with_blob(Rejection::OverQuota, append(INBOX, 51, vec![item(inline("small"))]));
    log.about("what is moved needs no room");
    log.done(move_to(SENT, set(&[1]), INBOX));
    log.about("room for one and a half");
    let account = BOB;
    log.done(ensure(account, Some(9_000)));
    let of_bob = |seed, source, count| AppendMessages {
        account,
        ..append(INBOX, seed, vec![item(source); count])
    };
    log.done_with_blob(of_bob(52, inline(&"x".repeat(6_000)), 1));
    let body = log.index;
    log.refused(Rejection::OverQuota, of_bob(53, stored(body), 2));
    log.done(of_bob(54, stored(body), 1));
    log.refused(Rejection::OverQuota, of_bob(55, stored(body), 1));
}
