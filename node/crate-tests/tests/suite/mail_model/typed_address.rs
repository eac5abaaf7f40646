//! Tests of the module `mail_model::typed_address`.

use mail_model::TypedAddress;

#[test]
fn legal_forms_give_the_address_that_they_name() {
    for (text, name, mailbox) in [
        (" Carol@C.test\r\n", "", "Carol@c.test"),
        ("carol @ c.test", "", "carol@c.test"),
        ("(Carol (at \\) home), dave@d.test) carol@c.test", "", "carol@c.test"),
        ("carol@c.test (Carol)", "", "carol@c.test"),
        ("<carol@c.test>", "", "carol@c.test"),
        ("Carol J. Diaz < carol@c.test > (work)", "Carol J. Diaz", "carol@c.test"),
        ("\"Diaz, <d@d.test>\"<carol@c.test>", "Diaz, <d@d.test>", "carol@c.test"),
        ("\"carol d\"@c.test", "", "\"carol d\"@c.test"),
        ("\"a..b\\\"\"@c.test", "", "\"a..b\\\"\"@c.test"),
        ("\"carol\".diaz@c.test", "", "carol.diaz@c.test"),
        ("a..b.@c.test", "", "\"a..b.\"@c.test"),
        ("o'neil+a/b=c@localhost", "", "o'neil+a/b=c@localhost"),
        ("Zoë <zoë@bücher.test>", "Zoë", "zoë@xn--bcher-kva.test"),
    ] {
        let typed = TypedAddress::parse(text).unwrap();
        assert_eq!(
            (typed.name.as_str(), typed.mailbox.to_string().as_str()),
            (name, mailbox)
        );
        assert_eq!(typed.mailbox.address(), Some(typed.address));
        assert_eq!(TypedAddress::parse_bare(mailbox).unwrap().mailbox, typed.mailbox);
        assert!(
            !text.contains(['<', '(']) || TypedAddress::parse_bare(text).is_err(),
            "{text}"
        );
    }
}

#[test]
fn slips_are_refused_with_their_cause() {
    for (text, cause) in [
        ("", "must have a local part"),
        ("carol", "must have a local part"),
        ("@c.test", "must have a local part"),
        ("<>", "must have a local part"),
        ("\"\"@c.test", "must have a local part"),
        ("Carol Diaz carol@c.test", "a blank"),
        ("carol@c.test Carol", "a blank"),
        ("Carol <carol@c.test", "as a pair"),
        ("carol@c.test>", "as a pair"),
        ("<carol@c.test> Carol", "nothing may follow"),
        ("><", "nothing may follow"),
        ("mailto:carol@c.test", "a colon"),
        ("carol@c.test dave@d.test", "more than one @"),
        ("<@relay.test:carol@c.test>", "more than one @"),
        ("carol@c.test, dave@d.test", "only one address"),
        ("team: carol@c.test;", "only one address"),
        ("dave@d.test <carol@c.test>", "in quotes"),
        ("Dr. carol@c.test", "a blank"),
        ("carol@c..test", "a dot"),
        ("carol@c.test.", "a dot"),
        ("carol@c.test (Carol", "not closed"),
        ("\"carol@c.test", "not closed"),
        ("carol@[192.0.2.1]", "not a domain name"),
        ("carol@\"c.test\"", "not a domain name"),
        ("carol\u{a0}@c.test", "invisible"),
        ("\u{202a}carol@c.test", "invisible"),
        ("carol\0@c.test", "control character"),
        ("\"a\r\nb\"@c.test", "control character"),
    ] {
        let error = TypedAddress::parse(text).unwrap_err().to_string();
        assert!(error.contains(cause), "{text:?}: {error}");
    }
}
