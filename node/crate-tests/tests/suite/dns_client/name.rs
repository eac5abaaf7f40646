//! Tests of the module `dns_client::name`.

use dns_client::{name_to_string, parse_name};
use hickory_resolver::proto::rr::Name;

fn name(labels: &[&[u8]]) -> Name {
    Name::from_labels(labels.iter().copied()).unwrap()
}

#[test]
fn every_octet_of_a_label_survives_the_text_form() {
    for octet in 0..=u8::MAX {
        let original = name(&[&[octet, b'0', b'6', b'5', octet], &[b'a', octet]]);
        let text = name_to_string(&original);
        assert!(text.bytes().all(|byte| byte.is_ascii_graphic()), "{text}");
        assert_eq!(parse_name(&text), Some(original), "{text}");
    }
    assert_eq!(parse_name(&name_to_string(&Name::root())), Some(Name::root()));
}

#[test]
fn characters_of_spf_macros_and_classless_zones_stand_for_themselves() {
    for label in ["net/25", "-a", "a+b=c", "_spf", "*", "a%20b"] {
        let (text, expected) = (format!("{label}.test"), name(&[label.as_bytes(), b"test"]));
        assert_eq!(name_to_string(&expected), text);
        assert_eq!(parse_name(&text), Some(expected));
    }
    assert_eq!(parse_name(r"a\b\999.test."), Some(name(&[br"a\b\999", b"test"])));
    assert_eq!(parse_name("a..test"), None);
}
