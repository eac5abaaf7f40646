//! Tests of the module `mail_transfer::digest`.

use mail_transfer::digest::{Digest, ShortHash, hash_bytes};
use mail_transfer::protocol::Description;
use mail_transfer::{Sameness, StoredDigest};
use minicbor::{Decode, Encode};

fn identity(message: &str) -> ShortHash {
    Digest::of(message.as_bytes(), Sameness::default()).identity
}

#[test]
fn copies_from_other_stores_have_one_identity() {
    let original = "Message-ID: <1@a>\r\nSubject: hi\r\n\r\nFrom here\r\nto there\r\n";
    for copy in [
        "Received: by b\r\nmessage-id:\r\n <1@a>\r\nX-TUID: x\r\nSubject: [SPAM] hi\r\n\r\nFrom here\r\nto there\r\n",
        "Message-ID: <1@a>\nSubject: *** SPAM *** [ext] hi\n\n>From here\nto there\n\n",
        "Subject:\r\n hi\r\nMessage-ID: <1@a>\r\n\r\n>>From here\r\nto there",
    ] {
        assert_eq!(identity(copy), identity(original), "{copy:?}");
        assert_ne!(hash_bytes(copy.as_bytes()), hash_bytes(original.as_bytes()));
    }
}

#[test]
fn different_messages_have_different_identities() {
    let messages = [
        "Message-ID: <1@a>\r\n\r\ndraft",
        "Message-ID: <1@a>\r\n\r\ndraft 2",
        "Message-ID: <1@a>\r\n\r\n>draft",
        "Message-ID: <2@a>\r\n\r\ndraft",
        "Message-ID: <1@a>\r\nFrom: printer@a\r\n\r\ndraft",
        "Message-ID: <1@a>\r\nDate: Mon, 1 Jun 2020 03:00 +0000\r\n\r\ndraft",
        "Message-ID: <1@a>\r\nSubject: [a\r\n\r\ndraft",
        "Message-ID: <1@a>\r\nSubject: ***\r\n\r\ndraft",
        "Message-ID: <1@a>\r\nSubject: [job 17]\r\n\r\ndraft",
        "Message-ID: <1@a>\r\nSubject: [job 18]\r\n\r\ndraft",
        "Message-ID: <1@a>\r\nSubject: [SPAM] [ok]\r\n\r\ndraft",
        "Message-ID: <1@a>\r\nSubject: [SPAM] [failed]\r\n\r\ndraft",
        "Message-ID: <1@a>\r\nSubject: [ext 12]\r\n\r\ndraft",
        "Date: Mon, 1 Jun 2020 03:00 +0000\r\n\r\nbackup done",
        "Date: Tue, 2 Jun 2020 03:00 +0000\r\n\r\nbackup done",
        "Message-ID: <>\r\nSubject: [a]\r\n",
        "Message-ID: <>\r\nSubject: [b]\r\n",
    ];
    assert_eq!(
        std::collections::BTreeSet::from(messages.map(identity)).len(),
        messages.len()
    );
}

#[test]
fn recipients_count_by_their_addresses() {
    let with = |fields: &str| identity(&format!("Message-ID: <1@a>\r\n{fields}\r\n\r\ntext"));
    assert_eq!(with("To: Ann <ann@a>, bob@a"), with("to: <bob@A>,\r\n ann@a"));
    assert_eq!(with("To: undisclosed-recipients:;"), with("X-Other: 1"));
    for other in ["To: bob@a", "Cc: ann@a", "To: ann@a\r\nCc: bob@a"] {
        assert_ne!(with("To: ann@a"), with(other), "{other}");
    }
}

#[test]
fn releases_read_each_others_digests() {
    #[derive(Encode, Decode)]
    struct Released(
        #[cbor(n(0), with = "minicbor::bytes")] ShortHash,
        #[cbor(n(1), with = "minicbor::bytes")] ShortHash,
    );
    let message = b"Message-ID: <1@a>\r\nSubject: hi\r\n\r\ntext\r\n";
    let released: Released = minicbor::decode(&minicbor::to_vec(StoredDigest::of(message)).unwrap()).unwrap();
    assert_eq!(released.0, hash_bytes(b"<1@a>\n\ntext\n"));

    let stored: StoredDigest = minicbor::decode(&minicbor::to_vec(released).unwrap()).unwrap();
    assert_eq!(stored.select(Sameness::HeaderAndText), None);
    let expected = Digest::of(message, Sameness::IdAndText);
    assert_eq!(stored.select(Sameness::IdAndText), Some(expected));
}

#[test]
fn identity_that_older_tools_read_still_ignores_every_tag() {
    #[derive(Decode)]
    struct Released(#[cbor(n(2), with = "minicbor::bytes")] ShortHash);
    let stored = StoredDigest::of(b"Message-ID: <1@a>\r\nSubject: [job 17] hi\r\n\r\ntext\r\n");
    let released: Released = minicbor::decode(&minicbor::to_vec(stored).unwrap()).unwrap();
    let id_and_text = hash_bytes(b"<1@a>\n\ntext\n");
    assert_eq!(released.0, hash_bytes(&[&id_and_text[..], b"\n\n\nhi\n"].concat()));
}

#[test]
fn identities_and_their_announcement_have_their_golden_bytes() {
    let golden = format!(
        "8450{}",
        ["01", "02", "03", "04"].map(|byte| byte.repeat(16)).join("50")
    );
    let stored: StoredDigest = minicbor::decode(&hex::decode(&golden).unwrap()).unwrap();
    let kinds = [
        Sameness::IdAndText,
        Sameness::UntaggedHeaderAndText,
        Sameness::HeaderAndText,
    ];
    assert_eq!(kinds.map(|kind| stored.select(kind).unwrap().identity[0]), [1, 3, 4]);
    assert_eq!(hex::encode(minicbor::to_vec(stored).unwrap()), golden);

    for (golden, has_tag_identity) in [("85078080f6f5", None), ("86078080f6f5f5", Some(true))] {
        let description: Description = minicbor::decode(&hex::decode(golden).unwrap()).unwrap();
        assert_eq!(description.has_tag_identity, has_tag_identity);
        assert_eq!(hex::encode(minicbor::to_vec(description).unwrap()), golden);
    }
}
