//! The script of level 9 for metadata. `tests/metadata.rs` covers the limit on the number of entries per account.

use mail_model::limits::{ENTRIES_PER_MAILBOX, ENTRY_VALUE_BYTES_MAX};
use mail_model::{EntryName, SpecialUse};
use mailstore::Rejection;
use mailstore::command::{EraseAccount, SetMetadata};
use mailstore::record::EntryValue;
use mailstore::testing::{ANN, name};

use super::Script;
use super::builders::{create, delete, ensure, rename};
use super::log::Machine::Mail;
use super::recorder::{EncodedCommand, Recorder};

pub(super) const SCRIPTS: &[Script] = &[("level-9/mail-metadata", Mail, metadata)];

/// Sets the entries `/private/N` to values of `bytes` bytes, or removes them. An empty mailbox name means the server.
fn set(mailbox: &str, numbers: std::ops::Range<usize>, bytes: Option<usize>) -> SetMetadata {
    let entry = |number| {
        let name = EntryName::new(format!("/private/{number}").as_bytes()).expect("a name");
        (name, bytes.map(|bytes| EntryValue(vec![0; bytes])))
    };
    SetMetadata {
        account: ANN,
        mailbox: (!mailbox.is_empty()).then(|| name(mailbox)),
        entries: numbers.map(entry).collect(),
        uses: None,
        expected_version: None,
    }
}

fn set_uses(mailbox: &str, uses: &[SpecialUse]) -> SetMetadata {
    SetMetadata {
        uses: Some(uses.iter().copied().collect()),
        ..set(mailbox, 7..8, Some(1))
    }
}

fn metadata(log: &mut Recorder) {
    log.expect_rejected(Rejection::NoSuchAccount, set("", 0..1, Some(1)));
    log.expect_ok(ensure(ANN, None));
    log.describe("entries are set, replaced and removed, and the sums go with the last one");
    log.expect_ok(set("", 0..2, Some(3)));
    log.expect_ok(set("", 1..3, Some(0)));
    log.expect_ok(set("", 0..4, None));
    log.expect_rejected(Rejection::NoSuchMailbox, set("a", 0..1, Some(1)));
    log.expect_rejected(Rejection::Malformed, set("", 0..1, Some(ENTRY_VALUE_BYTES_MAX + 1)));
    log.expect_rejected_encoded(
        Rejection::Malformed,
        EncodedCommand::mail(set("", 0..1, None)).replace_bytes(b"/private/0", b"/private/*"),
    );
    entries_follow_their_mailbox(log);
    special_uses(log);
    bounds(log);
    log.describe("an erased account has none");
    while !log.expect_ok(EraseAccount {
        account: ANN,
        rows: 1_000,
    }) {}
}

fn entries_follow_their_mailbox(log: &mut Recorder) {
    log.expect_ok(create("a/b"));
    for mailbox in ["INBOX", "a", "a/b"] {
        log.expect_ok(set(mailbox, 0..2, Some(1)));
    }
    log.describe("a rename moves no entry, and one of INBOX copies them");
    log.expect_ok(rename("a", "c"));
    log.expect_ok(rename("INBOX", "old"));
    log.describe("they go with their mailbox, and with a name that only held others");
    log.expect_ok(delete("c"));
    log.expect_ok(set("c", 5..6, Some(1)));
    log.expect_ok(delete("c/b"));
}

fn special_uses(log: &mut Recorder) {
    log.describe("a mailbox has exactly the uses that were set");
    log.expect_ok(set_uses("old", &[SpecialUse::Sent, SpecialUse::Drafts]));
    log.expect_ok(set_uses("old", &[SpecialUse::Drafts]));
    log.expect_ok(set_uses("old", &[]));
    log.expect_rejected(Rejection::UseByName, set_uses("Sent", &[]));
    log.expect_rejected(Rejection::UnfitForUse, set_uses("INBOX", &[SpecialUse::Trash]));
    log.expect_rejected(Rejection::Malformed, set_uses("", &[]));
}

fn bounds(log: &mut Recorder) {
    log.expect_ok(set("", 0..ENTRIES_PER_MAILBOX, Some(0)));
    log.expect_rejected(
        Rejection::TooManyEntries,
        set("", ENTRIES_PER_MAILBOX..ENTRIES_PER_MAILBOX + 1, Some(0)),
    );
    log.expect_rejected(Rejection::TooManyEntries, set("old", 0..ENTRIES_PER_MAILBOX + 1, None));
    log.describe("a rename of INBOX copies as much as the account has room for");
    for first in (0..35).step_by(7) {
        log.expect_ok(set("INBOX", first..first + 7, Some(ENTRY_VALUE_BYTES_MAX)));
    }
    log.expect_ok(rename("INBOX", "older"));
    log.expect_rejected(Rejection::MetadataFull, set("old", 0..1, Some(ENTRY_VALUE_BYTES_MAX)));
}
