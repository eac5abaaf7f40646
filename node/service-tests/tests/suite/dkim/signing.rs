//! Tests of signing: the RFC examples, unusual messages, and which mail is signed. `chaos-tests` uses third-party verifiers.

use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::signature::{ED25519, RSA_PKCS1_1024_8192_SHA256_FOR_LEGACY_USE_ONLY as RSA, UnparsedPublicKey};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::sending::{Algorithm, tag};
use dkim::limits::{SIGNED_FIELDS_BYTES_MAX, SIGNED_FIELDS_MAX};
use dkim::signing::Digest;
use dkim::{Dkim, NotReady, Signing, key};
use mail_auth::common::crypto::{Ed25519Key, SigningKey};
use proptest::prelude::*;

/// The message of RFC 6376 appendix A.1 and RFC 8463 appendix A.3.
const RFC_EXAMPLE_MESSAGE: &str = "From: Joe SixPack <joe@football.example.com>\r\nTo: Suzie Q <suzie@shopping.example.net>\r\n\
    Subject: Is dinner ready?\r\nDate: Fri, 11 Jul 2003 21:00:37 -0700 (PDT)\r\n\
    Message-ID: <20030712040037.46341.5F8J@football.example.com>\r\n\r\n\
    Hi.\r\n\r\nWe lost the game.  Are you hungry yet?\r\n\r\nJoe.\r\n";

fn signing(message: &[u8], piece_len: usize) -> Signing {
    let mut signing = Dkim::pending().begin().unwrap();
    message.chunks(piece_len).for_each(|piece| signing.push(piece));
    signing
}

fn digested(message: &str) -> Digest {
    signing(message.as_bytes(), 7).finish().unwrap()
}

fn body_hash(body: &str) -> Vec<u8> {
    digested(&format!("From: a@a.org\r\n\r\n{body}")).body_hash
}

fn sha256(bytes: &[u8]) -> Vec<u8> {
    digest(&SHA256, bytes).as_ref().to_vec()
}

fn decoded(text: &str) -> Vec<u8> {
    STANDARD.decode(text).unwrap()
}

/// The bytes that a verifier hashes, given the signed fields and the signature field's value with an empty `b=` tag.
fn signed_bytes(fields: &[u8], signature: &str) -> Vec<u8> {
    let signature_field = relaxed("DKIM-Signature", signature.as_bytes());
    [fields, signature_field.trim_ascii_end()].concat()
}

fn relaxed(name: &str, value: &[u8]) -> Vec<u8> {
    let name = name.as_bytes();
    dkim_canonical::Field { name, value }.canonical(dkim_canonical::Form::Relaxed)
}

#[test]
fn the_examples_of_rfc_6376_have_their_published_forms() {
    // Section 3.4.5.
    let fields = [relaxed("A", b" X\r\n"), relaxed("B", b" Y\t\r\n\tZ  \r\n")];
    assert_eq!(fields.concat(), b"a:X\r\nb:Y Z\r\n");
    assert_eq!(body_hash(" C \r\nD \t E\r\n\r\n\r\n"), sha256(b" C\r\nD E\r\n"));
    // Section 3.4.4, and appendix A.2.
    assert_eq!(body_hash(""), decoded("47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU="));
    assert_eq!(
        digested(RFC_EXAMPLE_MESSAGE).body_hash,
        decoded("2jUSOH9NhtVGCQWNr9BrIAPreKQjO6Sn7XIkfJVOzv8=")
    );
}

#[test]
fn the_examples_of_rfc_8463_have_their_published_signatures() {
    let fields = digested(RFC_EXAMPLE_MESSAGE).fields;
    let signed = |algorithm: &str, selector: &str| {
        let signature = format!(
            " v=1; a={algorithm}-sha256; c=relaxed/relaxed;\r\n d=football.example.com; i=@football.example.com;\r\n \
             q=dns/txt; s={selector}; t=1528637909; h=from : to :\r\n subject : date : message-id : from : subject : date;\r\n \
             bh=2jUSOH9NhtVGCQWNr9BrIAPreKQjO6Sn7XIkfJVOzv8=;\r\n b="
        );
        signed_bytes(&fields, &signature)
    };
    let seed = decoded("nWGxne/9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A=");
    let public = decoded("11qYAYKxCrfVS/7TyWQHOg7hcvPapiMlrwIaaPcHURo=");
    let key = Ed25519Key::from_seed_and_public_key(&seed, &public).unwrap();
    assert_eq!(
        STANDARD.encode(key.sign(signed("ed25519", "brisbane").as_slice()).unwrap()),
        "/gCrinpcQOoIfuHNQIbq4pgh9kyIK3AQUdt9OdqQehSwhEIug4D11BusFa3bT3FY5OsU7ZbnKELq+eXdp1Q1Dw=="
    );
    let public = decoded(
        "MIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQDkHlOQoBTzWRiGs5V6NpP3idY6Wk08a5qhdR6wy5bdOKb2jLQiY/J16JYi0Qvx/byYzCNb3W91y3FutACD\
         fzwQ/BC/e/8uBsCR+yz1Lxj+PL6lHvqMKrM3rG4hstT5QjvHO9PzoxZyVYLzBfO2EeC3Ip3G+2kryOTIKT+l/K4w3QIDAQAB",
    );
    let signature = decoded(
        "F45dVWDfMbQDGHJFlXUNB2HKfbCeLRyhDXgFpEL8GwpsRe0IeIixNTe3DhCVlUrSjV4BwcVcOF6+FF3Zo9Rpo1tFOeS9mPYQTnGdaSGsgeefOsk2Jz\
         dA+L10TeYt9BgDfQNZtKdN1WO//KgIqXP7OdEFE4LjFYNcUxZQ4FADY+8=",
    );
    let verified = UnparsedPublicKey::new(&RSA, public).verify(&signed("rsa", "test"), &signature);
    assert!(verified.is_ok());
}

#[test]
fn lines_of_white_space_at_the_end_of_a_body_are_not_hashed() {
    for (body, canonical) in [
        ("a\r\n \t\r\n\r\n \r\n", "a\r\n"),
        (" \r\n", ""),
        ("a \r\n \r\nb  ", "a\r\n\r\nb\r\n"),
        ("\x0c \x0c\r\n", "\x0c \x0c\r\n"),
    ] {
        assert_eq!(body_hash(body), sha256(canonical.as_bytes()), "{body:?}");
    }
}

#[test]
fn fields_are_signed_from_the_bottom_up_and_once_more_than_they_are_there() {
    let digest = digested("to: 1\r\nX: x\r\n y\r\nFROM : a@a.org\r\nList-Id: l\r\nTo: 2\x0c\r\n\t3\r\n\r\nTo: body");
    assert_eq!(digest.fields, b"from:a@a.org\r\nto:2\x0c 3\r\nto:1\r\nlist-id:l\r\n");
    assert_eq!(
        digest.names[..7],
        ["From", "To", "To", "List-Id", "From", "Reply-To", "To"]
    );
    assert_eq!(digested("From: a@a.org").fields, b"from:a@a.org\r\n");
}

#[tokio::test]
async fn both_keys_sign_what_their_records_verify() {
    let dkim = Dkim::signing_for(&["example.com"]);
    let text = dkim.sign(signing(RFC_EXAMPLE_MESSAGE.as_bytes(), 99)).await.unwrap();
    let (pair, fields) = (&dkim.first_pair().await, digested(RFC_EXAMPLE_MESSAGE).fields);
    let signatures = Vec::from_iter(text.split("DKIM-Signature:").skip(1));
    assert!(
        signatures.len() == 2 && text.lines().all(|line| line.len() < 130),
        "{text}"
    );
    for (signature, algorithm) in signatures.into_iter().zip(Algorithm::ALL) {
        assert_eq!(tag(signature, "s"), Some(algorithm.selector(1)));
        let public = decoded(&tag(&key::record(pair, algorithm), "p").unwrap());
        let (before_b_tag, _) = signature.rsplit_once(" b=").unwrap();
        let (signed, signature_bytes) = (
            signed_bytes(&fields, &format!("{before_b_tag} b=;")),
            decoded(&tag(signature, "b").unwrap()),
        );
        let verified = match algorithm {
            Algorithm::Rsa => UnparsedPublicKey::new(&RSA, public).verify(&signed, &signature_bytes),
            Algorithm::Ed25519 => UnparsedPublicKey::new(&ED25519, public).verify(&sha256(&signed), &signature_bytes),
        };
        assert!(verified.is_ok(), "{signature}");
    }
}

#[tokio::test]
async fn no_fold_follows_a_signature_however_its_lines_break() {
    let dkim = Dkim::signing_for(&["a.org"]);
    for count in 0..30 {
        let header = format!("From: a@a.org\r\nSubject: s\r\n{}", "To: b@b.org\r\n".repeat(count));
        let text = dkim.sign_whole(header.as_bytes()).await.unwrap();
        assert_eq!(text.matches("=;\r\n").count(), 2, "{text}");
    }
}

#[tokio::test]
async fn only_one_plain_author_of_a_domain_that_signs_gets_a_signature() {
    let dkim = Dkim::signing_for(&["a.org", "b.a.org"]);
    let many = "Content-Transfer-Encoding: x\r\n".repeat(SIGNED_FIELDS_MAX - 1);
    let long = "x".repeat(SIGNED_FIELDS_BYTES_MAX);
    for (header, expected) in [
        ("From: Ann <ann@A.Org>", Some("a.org")),
        ("From: ann@a.org, bob@a.org", Some("a.org")),
        ("From: Backup@NAS <ann@a.org>", Some("a.org")),
        ("From: root@host.b.a.org", Some("b.a.org")),
        (&format!("{many}X: {long}\r\nFrom: ann@a.org"), Some("a.org")),
        ("From: ann@ba.org", None),
        ("From: ann@a.org.example", None),
        ("From: ann@a.org, eve@c.org", None),
        ("From: <eve@c.org> <ann@a.org>", None),
        ("From: ann@a.org\r\nFrom: boss@a.org", None),
        ("From: Ann", None),
        ("Sender: ann@a.org", None),
        (&format!("{many}To: x\r\nFrom: ann@a.org"), None),
        (&format!("From: ann@a.org\r\nTo: {long}"), None),
    ] {
        let message = format!("{header}\r\n\r\nFrom: ann@a.org\r\n");
        let text = dkim.sign(signing(message.as_bytes(), 4_096)).await.unwrap();
        assert_eq!(tag(&text, "d").as_deref(), expected, "{:.80}", header);
        assert!(text.len() < 5 << 10);
    }
}

#[tokio::test(start_paused = true)]
async fn node_without_keys_defers_mail_and_without_domains_skips_digests() {
    let dkim = Dkim::pending();
    assert_eq!(dkim.sign(dkim.begin().unwrap()).await, Err(NotReady));
    assert!(Dkim::default().begin().is_none());
}

proptest! {
    #[test]
    fn body_hash_follows_the_rfc_for_any_chunking(body in "([a \t]|\r\n){0,24}", piece_len in 1..9usize) {
        let lines = body.replace("\r\n", "\n").replace('\t', " ");
        let mut canonical = format!("{lines}\n");
        for (long, short) in [("  ", " "), (" \n", "\n")] {
            while canonical.contains(long) {
                canonical = canonical.replace(long, short);
            }
        }
        let lines = canonical.trim_end_matches('\n').lines();
        let canonical: String = lines.flat_map(|line| [line, "\r\n"]).collect();
        let message = format!("From: a@a.org\r\n\r\n{body}");
        let digest = signing(message.as_bytes(), piece_len).finish().unwrap();
        prop_assert_eq!(digest.body_hash, sha256(canonical.as_bytes()));
    }
}
