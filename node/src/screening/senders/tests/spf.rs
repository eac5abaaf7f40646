//! SPF by the rules of RFC 7208.

use super::*;

const HOSTS: &str = "
    near.test A 192.0.2.77
    six.test AAAA 2001:db8::1
    mx.test MX out.far.test
    yes.test TXT v=spf1 +all
    no.test TXT v=spf1 -all
    nested.test TXT v=spf1 -include:yes.test +all
    own.test TXT v=spf1 a/24 -all
    own.test A 192.0.2.9
    1.2.0.192.ann.bank.test A 127.0.0.2
    out.far.test.names.test A 127.0.0.2
    dead.test FAIL
";

#[tokio::test]
async fn each_term_means_what_the_rfc_says() {
    let many = |count| format!("{}+all", "a:near.test ".repeat(count));
    for (terms, expected) in [
        ("ip4:192.0.2.0/31 -all", "pass"),
        ("ip4:192.0.2.2/31 ip6:::/0 ~all", "softfail"),
        ("a:near.test", "neutral"),
        ("a:NEAR.test./24 -all", "pass"),
        ("mx:mx.test -all", "pass"),
        ("ptr:far.test -all", "pass"),
        ("ptr:ar.test -all", "fail"),
        ("exists:%{ir}.%{l}.%{d} -all", "pass"),
        ("exists:%{p}.names.test -all", "pass"),
        ("exists:six.test -all", "fail"),
        ("include:no.test ?all", "neutral"),
        ("include:nested.test ~all", "softfail"),
        ("include:own.test -all", "pass"),
        ("include:near.test +all", "permerror"),
        ("include:dead.test +all", "temperror"),
        ("a:dead.test +all", "temperror"),
        ("redirect=no.test", "fail"),
        ("redirect=no.test ?all", "neutral"),
        ("redirect=bank.test", "permerror"),
        ("ip4:192.0 +all", "permerror"),
        ("+all\nbank.test TXT v=spf1 +all", "permerror"),
        ("+all\nbank.test TXT v=spf10 -all", "pass"),
        ("a:a.test mx:b.test +all", "pass"),
        ("a:a.test mx:b.test exists:c.test +all", "permerror"),
        (&many(10), "pass"),
        (&many(11), "permerror"),
        (&"+all ".repeat(2_000), "permerror"),
    ] {
        let zone = format!("{NAMED}{HOSTS}bank.test TXT v=spf1 {terms}");
        let judged = Judged::of(&zone, "ann@bank.test", MESSAGE).await;
        assert_eq!(judged.outcome("spf"), expected, "{terms}");
        assert_eq!(judged.identity.is_sender_confirmed, expected == "pass", "{terms}");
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
        let judged = Judged::by(&senders, &envelope, MESSAGE).await;
        assert_eq!(judged.result("spf"), format!("{expected} smtp.helo=out.far.test"));
        assert!(!judged.identity.is_sender_confirmed);
    }
}

#[tokio::test]
async fn the_worst_record_costs_a_bounded_number_of_questions() {
    for (hosts, questions) in [(10, 1 + 10 * 11), (11, 2)] {
        let exchanges = "bank.test MX near.test\n".repeat(hosts);
        let zone = Zone::new(&format!("{exchanges}bank.test TXT v=spf1 {}", "mx ".repeat(50)));
        let senders = senders(&zone, &InboundConfig::default());
        let judged = Judged::by(&senders, &envelope("ann@bank.test"), "\r\n").await;
        // PTR and HELO take one each.
        assert_eq!((judged.outcome("spf"), zone.questions() - 2), ("permerror", questions));
    }
}
