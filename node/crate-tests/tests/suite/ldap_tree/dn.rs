//! Tests of the module `ldap_tree::dn`.

use ldap_tree::{Dn, escape_dn_value};

#[test]
fn spellings_of_one_name_are_equal() {
    let expected = Dn::parse("cn=M\u{fc}ller\\, Jo,dc=a").unwrap();
    for text in [
        " CN = MU\u{308}LLER\\2c  jo ; DC=A ",
        "2.5.4.3=\"m\u{fc}ller, jo\",domainComponent=#160161",
        "commonName=m\\C3\\BCller\\, jo\\ ,dc=a",
    ] {
        assert_eq!(Dn::parse(text).unwrap(), expected, "{text}");
        assert_eq!(Dn::parse(text).unwrap().normalized(), "cn=m\u{fc}ller\\2C jo,dc=a");
    }
    assert_eq!(expected.first(), Some(("cn", "M\u{fc}ller, Jo")));
    assert_eq!(Dn::parse("cn=a+sn=b"), Dn::parse("sn=B + cn=A"));
    assert_ne!(Dn::parse("cn=a+sn=b"), Dn::parse("cn=a,sn=b"));
    assert_eq!(Dn::parse("").unwrap().first(), None);
}

#[test]
fn malformed_names_are_rejected() {
    for text in [
        "a",
        "=a",
        "cn=",
        "cn=a,",
        "cn=a+",
        "c n=a",
        "cn=a\\",
        "cn=\\x1",
        "cn=\\ff",
        "cn=\"a",
        "cn=\"a\"b",
        "cn=a<",
        "cn=#0",
        "1..2=a",
    ] {
        assert!(Dn::parse(text).is_err(), "{text}");
    }
}

#[test]
fn escaped_values_parse_to_themselves() {
    assert_eq!(escape_dn_value("#a, b "), "\\23a\\2C b\\20");
    for value in [" ", "a+b=c", "\"<\u{e9}>\";\\", "#", "a\0\n"] {
        let dn = Dn::parse(&format!("cn={},o=x", escape_dn_value(value))).unwrap();
        assert_eq!(dn.first(), Some(("cn", value)));
    }
}
