//! Tests the meaning of terms and macros, and the limits of a check.

use spf::Sender;

use crate::spf::zone::{ann, check};

const HOSTS: &str = "
    192.0.2.1 PTR liar.bank.test
    192.0.2.1 PTR dead.test
    192.0.2.1 PTR out.far.test
    out.far.test A 192.0.2.1
    near.test A 192.0.2.77
    six.test AAAA 2001:db8::1
    mx.test MX six.test
    mx.test MX out.far.test
    null.test MX
    yes.test TXT v=spf1 +all
    no.test TXT v=spf1 -all
    nested.test TXT v=spf1 -include:yes.test +all
    own.test TXT v=spf1 a/24 -all
    own.test A 192.0.2.9
    broken.test TXT v=spf1 +all oops
    dead.test FAIL
";

fn result(terms: &str, client: &str) -> &'static str {
    check(&format!("{HOSTS}bank.test TXT v=spf1 {terms}"), ann(client)).0
}

#[test]
fn each_term_evaluates_as_in_rfc_7208() {
    let repeated_terms = |count| format!("{}+all", "a:near.test ".repeat(count));
    for (terms, expected) in [
        ("ip4:192.0.2.0/31 -all", "pass"),
        ("ip4:192.0.2.2/31 ip6:::/0 ~all", "softfail"),
        ("a:near.test", "neutral"),
        ("a:NEAR.test./24 -all", "pass"),
        ("a:near.test//0 -all", "fail"),
        ("mx:mx.test -all", "pass"),
        ("mx:out.far.test mx:null.test -all", "fail"),
        ("ptr:far.test -all", "pass"),
        ("ptr:ar.test ptr ptr:dead.test -all", "fail"),
        ("exists:near.test -all", "pass"),
        ("exists:six.test -all", "fail"),
        ("include:no.test ?all", "neutral"),
        ("include:nested.test ~all", "softfail"),
        ("include:own.test -all", "pass"),
        ("include:near.test +all", "permerror"),
        ("include:broken.test +all", "permerror"),
        ("include:dead.test +all", "temperror"),
        ("+all include:bank.test", "pass"),
        ("a:dead.test +all", "temperror"),
        ("redirect=no.test", "fail"),
        ("Redirect=no.test ?all", "neutral"),
        ("redirect=bank.test", "permerror"),
        ("redirect=near.test", "permerror"),
        ("+all\nbank.test TXT v=spf1 +all", "permerror"),
        ("+all\nbank.test TXT v=spf10 -all", "pass"),
        ("a:a.test mx:b.test +all", "pass"),
        ("a:a.test mx:b.test exists:c.test +all", "permerror"),
        ("mx:mx.test/32 mx:mx.test mx:mx.test", "pass"),
        ("a:a..test mx:b..test exists:c..test +all", "pass"),
        (&repeated_terms(10), "pass"),
        (&repeated_terms(11), "permerror"),
        (&format!("redirect=no.test {}", repeated_terms(10)), "pass"),
        (&"+all ".repeat(2_000), "permerror"),
    ] {
        assert_eq!(result(terms, "192.0.2.1"), expected, "{terms}");
    }
}

#[test]
fn a_client_matches_only_its_own_family() {
    for (terms, client, expected) in [
        ("ip4:192.0.2.1 -all", "::ffff:192.0.2.1", "pass"),
        ("ip6:::ffff:192.0.2.1 -all", "::ffff:192.0.2.1", "fail"),
        ("ip4:0.0.0.0/0 a:six.test/0 -all", "2001:db8::2", "fail"),
        ("a:six.test//126 -all", "2001:db8::2", "pass"),
        ("exists:near.test -all", "2001:db8::2", "pass"),
        // MX hosts without an address of that family do not count as void lookups.
        ("mx:mx.test mx:mx.test mx:mx.test -all", "2001:db8::2", "fail"),
    ] {
        assert_eq!(result(terms, client), expected, "{terms} for {client}");
    }
}

#[test]
fn macros_expand_to_the_name_that_is_looked_up() {
    let (label, nibbles) = ("x".repeat(60), format!("f.{}8.b.d.0.1.0.0.2.ip6", "0.".repeat(23)));
    let (long, truncated) = (format!("{label}.").repeat(6), format!("{label}.").repeat(4));
    for (spec, client, expected) in [
        ("%{s}", "192.0.2.1", "ann-marie.lee+a@bank.test"),
        ("%{S}", "192.0.2.1", "ann-marie.lee%2ba%40bank.test"),
        ("%{l-}.%{o1}", "192.0.2.1", "ann.marie.lee+a.test"),
        ("%{l1r-}.%{l2+.}.%{d}", "192.0.2.1", "ann.lee.a.inner.test"),
        ("%{dr}.%{h2}.%{o9}", "192.0.2.1", "test.inner.far.test.bank.test"),
        ("%{ir}.%{v}", "192.0.2.1", "1.2.0.192.in-addr"),
        ("%{ir}.%{v}", "2001:db8::f", &nibbles),
        ("a%%b%_c%-d.test.", "192.0.2.1", "a%b c%20d.test"),
        ("%{p}.test", "192.0.2.1", "mail.inner.test.test"),
        ("%{p}.test", "192.0.2.2", "unknown.test"),
        (&format!("{long}test"), "192.0.2.1", &format!("{truncated}test")),
    ] {
        let zone = format!(
            "{HOSTS}192.0.2.1 PTR mail.inner.test\nmail.inner.test A 192.0.2.1\n\
             bank.test TXT v=spf1 include:inner.test\ninner.test TXT v=spf1 exists:{spec}"
        );
        let sender = Sender {
            local: "Ann-Marie.Lee+a",
            ..ann(client)
        };
        assert_eq!(check(&zone, sender).1.last().unwrap(), expected, "{spec}");
    }
}

#[test]
fn worst_case_record_needs_a_bounded_number_of_dns_queries() {
    for (hosts, query_count) in [(10, 1 + 10 * 11), (11, 2)] {
        let exchanges = "bank.test MX near.test\n".repeat(hosts);
        let zone = format!("{exchanges}bank.test TXT v=spf1 {}", "mx ".repeat(50));
        let (result, queries) = check(&zone, ann("192.0.2.1"));
        assert_eq!((result, queries.len()), ("permerror", query_count));
    }
}
