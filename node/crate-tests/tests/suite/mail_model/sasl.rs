//! Tests of the module `mail_model::sasl`.

use mail_model::{LoginExchange, LoginStep, SASL_TEXT_BYTES_MAX, SaslError, login_text, read_plain};

#[test]
fn windows_1252_password_equals_its_utf8_form() {
    assert_eq!(read_plain(b"\0ann\0gr\xFCn\x80").unwrap().password.expose(), "grün€");
    assert_eq!(login_text("grün€".as_bytes()), "grün€");
}

#[test]
fn plain_reads_its_three_parts() {
    let credentials = read_plain(b"boss\0ann@example.org\0s\xC3\xA9same").unwrap();
    assert_eq!(
        (credentials.authzid.as_str(), credentials.authcid.as_str()),
        ("boss", "ann@example.org")
    );
    assert_eq!(credentials.password.expose(), "s\u{e9}same");
    assert_eq!(read_plain(b"\0ann\0x").unwrap().authzid, "");
}

#[test]
fn malformed_plain_responses_are_rejected() {
    let long = format!("\0ann\0{}", "x".repeat(SASL_TEXT_BYTES_MAX + 1));
    let cases: [(&[u8], SaslError); 6] = [
        (b"", SaslError::Form),
        (b"ann\0x", SaslError::Form),
        (b"\0ann\0x\0", SaslError::Form),
        (b"\0\0x", SaslError::Empty),
        (b"\0ann\0", SaslError::Empty),
        (long.as_bytes(), SaslError::TooLong),
    ];
    for (response, expected) in cases {
        assert_eq!(read_plain(response), Err(expected), "{response:?}");
    }
}

#[test]
fn login_ends_after_name_and_password() {
    let mut exchange = LoginExchange::new();
    assert_eq!(exchange.challenge(), "Username:");
    assert_eq!(exchange.answer(b"ann"), Ok(LoginStep::Challenge));
    assert_eq!(exchange.challenge(), "Password:");
    let LoginStep::Done(credentials) = exchange.answer(b"x y").unwrap() else {
        panic!("a password ends the exchange");
    };
    assert_eq!(
        (credentials.authcid.as_str(), credentials.password.expose()),
        ("ann", "x y")
    );
    assert_eq!(exchange.challenge(), "");
    assert_eq!(exchange.answer(b"again"), Err(SaslError::Over));
}

#[test]
fn a_bad_answer_ends_login() {
    for bad in [&b""[..], b"a\0b"] {
        let mut exchange = LoginExchange::new();
        assert!(exchange.answer(bad).is_err());
        assert_eq!(exchange.answer(b"ann"), Err(SaslError::Over));
    }
}

#[test]
fn a_secret_is_not_printed() {
    let credentials = read_plain(b"\0ann\0hunter2").unwrap();
    assert!(!format!("{credentials:?}").contains("hunter2"));
}
