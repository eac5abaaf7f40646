//! Tests of SPF together with the other checks. The crate `spf` tests the grammar and the rules.

use super::*;

const HOSTS: &str = "
    six.test AAAA 2001:db8::1
    mx.test MX out.far.test
    1.2.0.192.ann.out.far.test A 127.0.0.2
    dead.test FAIL
";

#[tokio::test]
async fn each_result_reaches_the_header_and_only_pass_confirms_the_sender() {
    for (terms, expected) in [
        ("mx:mx.test -all", "pass"),
        ("ptr:far.test -all", "pass"),
        ("exists:%{ir}.%{l}.%{h} -all", "pass"),
        ("ip4:192.0.2.1 site-verification=ab/cd -all", "pass"),
        ("exists:six.test -all", "fail"),
        ("~all", "softfail"),
        ("", "neutral"),
        ("a:dead.test +all", "temperror"),
        ("ip4:198.51.100.7/ -all", "permerror"),
    ] {
        let zone = format!(
            "{CLIENT_NAME_RECORDS}{HOSTS}bank.test TXT v=spf1 {terms}\n_dmarc.bank.test TXT v=DMARC1; p=reject"
        );
        let checks = CheckedMessage::with_zone(&zone, "ann@bank.test", MESSAGE).await;
        assert_eq!(checks.outcome("spf"), expected, "{terms}");
        assert_eq!(checks.outcome("dmarc") == "pass", expected == "pass", "{terms}");
        assert_eq!(checks.identity.is_sender_confirmed, expected == "pass", "{terms}");
    }
}

#[tokio::test]
async fn a_bounce_is_checked_by_its_helo_and_a_client_by_its_family() {
    let zone = Zone::new(&format!(
        "{HOSTS}out.far.test TXT v=spf1 ip4:192.0.2.1 a:six.test//64 -all"
    ));
    let senders = senders(&zone, &InboundConfig::default());
    for (client, expected) in [
        ("::ffff:192.0.2.1", "pass"),
        ("2001:db8::2", "pass"),
        ("2001:db9::1", "fail"),
    ] {
        let mut envelope = envelope("");
        envelope.client = client.parse().ok();
        let checks = CheckedMessage::with_senders(&senders, &envelope, MESSAGE).await;
        assert_eq!(checks.result("spf"), format!("{expected} smtp.helo=out.far.test"));
        assert!(!checks.identity.is_sender_confirmed);
    }
}
