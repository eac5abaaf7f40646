//! The script of level 9 for metadata. `tests/metadata.rs` covers the limit on the number of entries per account.

use mail_model::limits::{ENTRIES_PER_MAILBOX, ENTRY_VALUE_BYTES_MAX};
use mail_model::{EntryName, SpecialUse};

use super::Script;
use super::builders::{create, delete, ensure, rename};
use super::log::Machine::Mail;
use super::recorder::{EncodedCommand, Recorder};
use crate::command::{EraseAccount, SetMetadata};
use crate::record::EntryValue;
use crate::rejection::Rejection;
use crate::testing::{ANN, name};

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
    }
}

fn set_uses(mailbox: &str, uses: &[SpecialUse]) -> SetMetadata {
    SetMetadata {
        uses: Some(uses.iter().copied().collect()),
        ..set(mailbox, 7..8, Some(1))
    }
}

fn metadata(log: &mut Recorder) {
    log.refused(Rejection::NoSuchAccount, set("", 0..1, Some(1)));
    log.done(ensure(ANN, None));
    log.about("entries are set, replaced and removed, and the sums go with the last one");
    log.done(set("", 0..2, Some(3)));
    log.done(set("", 1..3, Some(0)));
    log.done(set("", 0..4, None));
    log.refused(Rejection::NoSuchMailbox, set("a", 0..1, Some(1)));
    log.refused(Rejection::Malformed, set("", 0..1, Some(ENTRY_VALUE_BYTES_MAX + 1)));
    log.refused_as(
        Rejection::Malformed,
        EncodedCommand::mail(set("", 0..1, None)).with(b"/private/0", b"/private/*"),
    );
    follow_their_mailbox(log);
    special_uses(log);
    bounds(log);
    log.about("an erased account has none");
    while !log.done(EraseAccount {
        account: ANN,
        rows: 1_000,
    }) {}
}

fn follow_their_mailbox(log: &mut Recorder) {
    log.done(create("a/b"));
    for mailbox in ["INBOX", "a", "a/b"] {
        log.done(set(mailbox, 0..2, Some(1)));
    }
    log.about("a rename moves no entry, and one of INBOX copies them");
    log.done(rename("a", "c"));
    log.done(rename("INBOX", "old"));
    log.about("they go with their mailbox, and with a name that only held others");
    log.done(delete("c"));
    log.done(set("c", 5..6, Some(1)));
    log.done(delete("c/b"));
}

fn special_uses(log: &mut Recorder) {
    log.about("a mailbox has exactly the uses that were set");
    log.done(set_uses("old", &[SpecialUse::Sent, SpecialUse::Drafts]));
    log.done(set_uses("old", &[SpecialUse::Drafts]));
    log.done(set_uses("old", &[]));
    log.refused(Rejection::UseByName, set_uses("Sent", &[]));
    log.refused(Rejection::UnfitForUse, set_uses("INBOX", &[SpecialUse::Trash]));
    log.refused(Rejection::Malformed, set_uses("", &[]));
}

fn bounds(log: &mut Recorder) {
    log.done(set("", 0..ENTRIES_PER_MAILBOX, Some(0)));
    log.refused(
        Rejection::TooManyEntries,
        set("", ENTRIES_PER_MAILBOX..ENTRIES_PER_MAILBOX + 1, Some(0)),
    );
    log.refused(Rejection::TooManyEntries, set("old", 0..ENTRIES_PER_MAILBOX + 1, None));
    log.about("a rename of INBOX copies as much as the account has room for");
    for first in (0..35).step_by(7) {
        log.done(set("INBOX", first..first + 7, Some(ENTRY_VALUE_BYTES_MAX)));
    }
    log.done(rename("INBOX", "older"));
    log.refused(Rejection::MetadataFull, set("old", 0..1, Some(ENTRY_VALUE_BYTES_MAX)));
}
