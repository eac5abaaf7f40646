//! Tests of the module `mail_model::envelope`.

use mail_model::{Domain, Host, LOCAL_BYTES_MAX, Mailbox};

fn mailbox(local: &str, host: Host) -> Mailbox {
    Mailbox::new(local.to_owned(), host).unwrap()
}

fn domain() -> Host {
    Host::Domain(Domain::new("Example.org").unwrap())
}

#[test]
fn local_part_is_quoted_only_if_necessary() {
    assert_eq!(mailbox("a.b+c", domain()).to_string(), "a.b+c@example.org");
    assert_eq!(mailbox("a \"b\\", domain()).to_string(), "\"a \\\"b\\\\\"@example.org");
    assert_eq!(mailbox("a..b", domain()).to_string(), "\"a..b\"@example.org");
    assert_eq!(
        mailbox("a", Host::Literal("::1".parse().unwrap())).to_string(),
        "a@[IPv6:::1]"
    );
}

#[test]
fn only_mailboxes_with_a_domain_convert_to_addresses() {
    let address = mailbox("Ann", domain()).address().unwrap();
    assert_eq!(address.to_string(), "ann@example.org");
    assert_eq!(
        mailbox("a", Host::Literal("192.0.2.1".parse().unwrap())).address(),
        None
    );
    let longest = "x".repeat(LOCAL_BYTES_MAX);
    assert!(mailbox(&longest, domain()).address().is_some());
    for local in [
        format!("{longest}x"),
        String::new(),
        "a\r\nb".to_owned(),
        "\u{85}".to_owned(),
    ] {
        assert_eq!(Mailbox::new(local.clone(), domain()), None, "{local}");
    }
}
