//! Payloads that no level 0 release sends: truncated, of other versions, from newer releases, or not commands at all.

use cluster_directory::testing::{bootstrap_command, domain};
use cluster_directory::{AddDomain, DirectoryCommand};
use mailstore::command::{EnsureAccount, SetQuota, Sweep};
use mailstore::testing::ANN;
use mailstore::{Rejection, codec};

use super::builders::{INBOX, ensure};
use crate::golden::recorder::{EncodedCommand, Recorder};

/// Derives payloads that are invalid for both machines from a valid command.
fn invalid_payloads(encoded: &[u8]) -> Vec<Vec<u8>> {
    let mut payloads = vec![Vec::new()];
    // Truncated at every length, down to the version byte.
    payloads.extend((1..encoded.len()).map(|len| encoded[..len].to_vec()));
    let other_version = |version: u8| [&[version], &encoded[1..]].concat();
    payloads.extend([0, 2, 3, 0x7F, 0xFF].map(other_version));
    let after_version: [&[u8]; 13] = [
        // Commands 25, 27, 255 and 2^32, without fields.
        &[0x82, 0x18, 25, 0x80],
        &[0x82, 0x18, 27, 0x80],
        &[0x82, 0x18, 0xFF, 0x80],
        &[0x82, 0x1B, 0, 0, 0, 1, 0, 0, 0, 0, 0x80],
        // Command 1 without its required fields, and without any field list.
        &[0x82, 1, 0x80],
        &[0x82, 1, 0x81, 0x80],
        &[0x82, 1, 5],
        // An array of one or three items instead of two; or a map, a number, a text, null, a break.
        &[0x81, 1],
        &[0x83, 1, 0x80, 0x80],
        &[0xA1, 1, 0x80],
        &[0x17],
        &[0x63, b'a', b'b', b'c'],
        &[0xF6],
    ];
    payloads.extend(after_version.map(|bytes| [&[1], bytes].concat()));
    payloads.push(vec![1, 0xFF]);
    payloads.push(vec![1; 300]);
    payloads
}

pub(super) fn mail(log: &mut Recorder) {
    log.describe("bytes that are no command are refused, and their blobs freed");
    log.expect_ok(ensure(ANN, None));
    let quota = EncodedCommand::mail(SetQuota {
        account: ANN,
        quota_bytes: Some(1_000),
    });
    for payload in invalid_payloads(quota.payload()) {
        log.expect_rejected_encoded(Rejection::Malformed, EncodedCommand::bytes(payload.clone()));
        log.expect_rejected_encoded(Rejection::Malformed, EncodedCommand::bytes(payload).with_blob());
    }
    log.describe("what follows a command, and fields of a newer program, are passed over");
    log.apply(EncodedCommand::bytes([quota.payload(), b"more"].concat()));
    let mut quota = |fields: &[u8]| log.apply(EncodedCommand::bytes([&[1, 0x82, 17, 0x81], fields].concat()));
    quota(&[0x84, 11, 5, 0x18, 99, 0x63, b'n', b'e', b'w']);
    quota(&[0x82, 11, 0xF6]);
    quota(&[0x81, 11]);
    quota(&[0x9F, 11, 6, 0xFF]);
    quota(&[0x82, 0x1B, 0, 0, 0, 0, 0, 0, 0, 11, 0x18, 7]);
    log.describe("a blob that its command does not want is freed");
    let account = ANN;
    let ensure_again = EnsureAccount {
        account,
        quota_bytes: None,
    };
    log.apply(EncodedCommand::mail(ensure_again).with_blob());
    log.apply(EncodedCommand::mail(Sweep).with_blob());
    log.message(INBOX, "still well");
}

pub(super) fn directory(log: &mut Recorder) {
    log.describe("bytes that are no command are refused in words, and their blobs freed");
    let domain = domain("a.org");
    let encoded = codec::encode(&DirectoryCommand::from(AddDomain { domain }));
    for is_bootstrapped in [false, true] {
        for payload in invalid_payloads(&encoded) {
            log.apply(EncodedCommand::bytes(payload));
        }
        if !is_bootstrapped {
            log.expect_changed(bootstrap_command());
        }
    }
    log.apply(EncodedCommand::bytes([0xFF; 9]).with_blob());
    log.describe("what follows a command, and fields of a newer program, are passed over");
    log.apply(EncodedCommand::bytes([&encoded, &b"more"[..]].concat()));
    log.apply(EncodedCommand::bytes(*b"\x01\x82\x01\x81\x82\x65b.org\x05"));
    log.apply(EncodedCommand::bytes(*b"\x01\x82\x01\x81\x9f\x65c.org\xff").with_blob());
    log.describe("names that no front node lets through are taken as they come");
    log.apply(EncodedCommand::bytes(*b"\x01\x82\x01\x81\x81\x65D.Org"));
    log.apply(EncodedCommand::bytes(*b"\x01\x82\x01\x81\x81\x61 "));
}
