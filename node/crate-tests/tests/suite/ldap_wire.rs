//! Decoding and encoding, with bytes that are written out.

use bytes::{BufMut, BytesMut};
use ldap_wire::limits::{ATTRIBUTES_MAX, FILTER_DEPTH_MAX, FILTER_ITEMS_MAX, MESSAGE_BYTES_MAX};
use ldap_wire::testing::{self, Reply};
use ldap_wire::*;

fn decode(bytes: &[u8]) -> Result<Option<Request>, FramingError> {
    let mut decoder = Decoder::default();
    decoder.push(bytes);
    Ok(decoder.next_message(MESSAGE_BYTES_MAX)?.map(|message| message.request))
}

fn refusal(bytes: &[u8]) -> Option<Code> {
    match decode(bytes).unwrap().unwrap() {
        Request::Refused(_, outcome) => Some(outcome.code),
        _ => None,
    }
}

fn search(filter: &str, attributes: &[&str], controls: &[(&str, bool, &[u8])]) -> Vec<u8> {
    testing::search(1, "", Scope::Base, filter, attributes, controls)
}

#[test]
fn bind_with_padded_lengths_is_decoded_once_it_is_complete() {
    let bytes = b"\x30\x84\0\0\0\x16\x02\x02\x01\x00\x60\x84\0\0\0\x0c\x02\x01\x03\x04\x03ann\x80\x02p\xe4";
    for end in 0..bytes.len() {
        assert_eq!(decode(&bytes[..end]), Ok(None));
    }
    let Ok(Some(Request::Bind(bind))) = decode(bytes) else {
        panic!("not a bind")
    };
    assert_eq!((bind.name.as_str(), bind.password.expose()), ("ann", "p\u{fffd}"));
    assert_eq!(format!("{bind:?}"), r#"Bind { name: "ann", password: Secret(..) }"#);
}

#[test]
fn input_that_cannot_be_answered_is_a_framing_error() {
    assert_eq!(decode(b"\x30\x83\x10\0\0"), Err(FramingError::TooLarge));
    let inputs: [&[u8]; 6] = [
        b"G",
        b"\x30\x80",
        b"\x30\x88\xff\xff\xff\xff\xff\xff\xff\xff",
        b"\x30\x05\x02\x01\xff\x42\x00",
        b"\x30\x05\x02\x01\x01\x61\x00",
        b"\x30\x05\x02\x01\x00\x60\x00",
    ];
    for input in inputs {
        assert_eq!(decode(input), Err(FramingError::NotLdap), "{input:?}");
    }
}

#[test]
fn unsupported_requests_are_refused_one_by_one() {
    let bind = |content: &[u8]| testing::message(1, 0x60, |out| out.put_slice(content));
    assert_eq!(refusal(&bind(b"\x02\x01\x02\x04\0\x80\0")), Some(Code::ProtocolError));
    assert_eq!(refusal(&bind(b"\x02\x01\x03\x04\x09")), Some(Code::ProtocolError));
    assert_eq!(
        refusal(&bind(b"\x02\x01\x03\x04\0\xa3\x07\x04\x05PLAIN")),
        Some(Code::AuthMethodNotSupported)
    );
    assert_eq!(refusal(&testing::extended(1, "1.2.3")), Some(Code::ProtocolError));
    assert_eq!(refusal(&search("(cn=\\ff)", &[], &[("1.2.3", false, b"")])), None);
    assert_eq!(
        refusal(&search("(&)", &[], &[("1.2.3", true, b"")])),
        Some(Code::UnavailableCriticalExtension)
    );
}

#[test]
fn searches_are_accepted_up_to_each_limit() {
    for (excess, expected) in [(0, None), (1, Some(Code::AdminLimitExceeded))] {
        let depth = FILTER_DEPTH_MAX - 1 + excess;
        let deep = format!("{}(a=b){}", "(!".repeat(depth), ")".repeat(depth));
        let wide = format!("(|{})", "(a=b)".repeat(FILTER_ITEMS_MAX - 1 + excess));
        let parts = format!("(a=*{})", "b*".repeat(FILTER_ITEMS_MAX - 1 + excess));
        for filter in [deep, wide, parts] {
            assert_eq!(refusal(&search(&filter, &[], &[])), expected);
        }
        assert_eq!(
            refusal(&search("(&)", &vec!["cn"; ATTRIBUTES_MAX + excess], &[])),
            expected
        );
    }
}

#[test]
fn search_controls_are_decoded() {
    let controls: [(&str, bool, &[u8]); 3] = [
        (oid::PAGING, false, b"\x30\x07\x02\x02\x01\xf4\x04\x01c"),
        (oid::SORT, true, b"\x30\x09\x30\x07\x04\x02sn\x81\x01\xff"),
        (oid::LIST_VIEW, true, b"\x30\x09\x02\x01\x01\x02\x01\x02\x81\x01m"),
    ];
    let Ok(Some(Request::Search(search))) = decode(&search("(&)", &[], &controls)) else {
        panic!("not a search")
    };
    let key = SortKey {
        attribute: "sn".to_owned(),
        rule: None,
        is_reversed: true,
    };
    let expected = SearchControls {
        paging: Some(Paging {
            size: 500,
            cookie: b"c".to_vec(),
        }),
        sort: Some(Sort {
            keys: vec![key],
            is_critical: true,
        }),
        list_view: Some(ListView {
            before: 1,
            after: 2,
            target: ListTarget::Value(b"m".to_vec()),
        }),
    };
    assert_eq!(search.controls, expected);
}

#[test]
fn abandon_is_seen_behind_other_requests() {
    let mut decoder = Decoder::default();
    decoder.push(&testing::extended(8, oid::WHO_AM_I));
    decoder.push(b"\x30\x06\x02\x01\x09\x50\x01\x07\x30");
    assert_eq!((decoder.abandons(7), decoder.abandons(8)), (true, false));
}

#[test]
fn responses_have_minimal_lengths_and_positive_ids() {
    let mut out = BytesMut::new();
    response::done(&mut out, 128, Operation::Bind, &Code::InvalidCredentials.into(), &[]);
    assert_eq!(&out[..], b"\x30\x0d\x02\x02\x00\x80\x61\x07\x0a\x01\x31\x04\0\x04\0");
    for length in [0, 127, 128, 255, 256, 70_000] {
        let (mut out, mut reply, value) = (BytesMut::new(), Reply::default(), "v".repeat(length));
        response::entry(&mut out, 1, b"o=x", |attributes| {
            attributes.add("absent", false, |_| {});
            attributes.add("cn", false, |add| add(value.as_bytes()));
        });
        assert!(!reply.consume(&mut out) && out.is_empty());
        assert_eq!(reply.entries[0].attributes, [("cn".to_owned(), vec![value])].into());
    }
}
