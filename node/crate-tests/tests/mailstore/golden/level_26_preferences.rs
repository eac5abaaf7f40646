//! The scripts of level 26 for conditional changes of metadata, and for larger identities.

use mail_model::{EntryName, ModSeq};
use mailstore::Rejection;
use mailstore::command::SetMetadata;
use mailstore::limits::LARGE_IDENTITY_BYTES_MAX;
use mailstore::record::EntryValue;
use mailstore::testing::{ANN, DRAFTS};

use super::builders::ensure;
use super::log::Machine::Mail;
use super::recorder::{EncodedCommand, Recorder};
use super::{Script, level_18};
use crate::objects::builders::set_identity;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-26/mail-conditional-metadata", Mail, conditional_metadata),
    ("level-26/mail-large-identities", Mail, large_identities),
    // The identity that the log of level 18 refuses now fits.
    ("level-26/mail-objects", Mail, level_18::objects),
];

fn conditional_metadata(log: &mut Recorder) {
    let name = EntryName::new(b"/private/a").expect("a name");
    let set = |expected_version| SetMetadata {
        account: ANN,
        mailbox: None,
        entries: [(name.clone(), Some(EntryValue(vec![1])))].into(),
        uses: None,
        expected_version: Some(expected_version),
    };
    let without_entries = SetMetadata::version_of(std::iter::empty());
    log.expect_ok(ensure(ANN, None));
    log.expect_ok(set(without_entries));
    log.expect_rejected(Rejection::StateMismatch, set(without_entries));
    log.describe("only the version with the modseq of the entry is accepted");
    let versions = (0..8).map(|modseq| SetMetadata::version_of([(&name, ModSeq(modseq))].into_iter()));
    // In descending order, since a change raises the modseq.
    let answers = versions
        .rev()
        .map(|version| log.answer::<()>(EncodedCommand::mail(set(version))));
    assert_eq!(answers.filter(Result::is_ok).count(), 1);
}

fn large_identities(log: &mut Recorder) {
    log.start_with_email(&[DRAFTS]);
    let largest = "x".repeat(LARGE_IDENTITY_BYTES_MAX - "J1".len());
    log.operate(set_identity("J1", None, Some(&largest)));
}
