//! The responses of OAUTHBEARER and XOAUTH2.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use mail_session::sasl::bearer::Bearer;

#[test]
fn rfc_7628_4_1_the_example_has_a_name_and_a_token() {
    let example = "bixhPXVzZXJAZXhhbXBsZS5jb20sAWhvc3Q9c2VydmVyLmV4YW1wbGUuY29tAXBvcnQ9MTQzAWF1dGg9QmVhcmVyIHZGOWRmdDRxbVRjMk52\
                   YjNSbGNrQmhiSFJoZG1semRHRXVZMjl0Q2c9PQEB";
    let Bearer { name, token } = Bearer::parse_oauthbearer(&STANDARD.decode(example).unwrap()).unwrap();
    assert_eq!(name, "user@example.com");
    assert_eq!(token.expose(), "vF9dft4qmTc2Nvb3RlckBhbHRhdmlzdGEuY29tCg==");
}

#[test]
fn rfc_7628_3_1_other_forms_are_refused() {
    for wrong in [
        "",
        "\x01",
        "n,,auth=Bearer a\x01\x01",
        "n,,\x01auth=Bearer a",
        "n,,\x01host=a\x01\x01",
        "n,,\x01auth=Basic a\x01\x01",
        "p=tls-exporter,,\x01auth=Bearer a\x01\x01",
    ] {
        assert!(Bearer::parse_oauthbearer(wrong.as_bytes()).is_err(), "{wrong:?}");
    }
    assert!(Bearer::parse_xoauth2(b"auth=Bearer a\x01\x01").is_err());
}
