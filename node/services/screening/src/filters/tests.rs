//! Tests of the responses of the three filter programs, and of failing hosts.

use std::time::Duration;

use cluster_config::FilterHost;
use mail_model::{Domain, ReversePath};
use tokio::io::AsyncReadExt;
use tokio::net::TcpListener;

use super::testing::{Behavior, FakeSpamd, inbound_with};
use super::*;
use crate::Recipient;

fn describe(response: Option<FilterResponse>) -> String {
    match response {
        Some(FilterResponse::Verdict(FilterVerdict {
            action,
            ground,
            details: words,
            ..
        })) => format!("{action:?} {ground:?}: {words}"),
        other => format!("{other:?}"),
    }
}

#[test]
fn only_valid_protocol_responses_are_verdicts() {
    let spamd = |rest: &str| spamd::parse_response(&format!("SPAMD/1.1 {rest}"), Some(15));
    let rspamd = |action: &str, symbol: &str| {
        let symbols = format!(r#"{{"A": {{"score": 0.5}}, "{symbol}": {{"score": -2}}}}"#);
        rspamd::parse_response(&format!(
            r#"{{"action": "{action}", "score": 7, "symbols": {symbols}}}"#
        ))
    };
    for (response, expected) in [
        (clamd::parse_response("stream: OK\0"), "Pass Virus: no virus"),
        (clamd::parse_response("stream: A.B FOUND\0"), "Refuse Virus: virus A.B"),
        (
            clamd::parse_response("INSTREAM size limit exceeded. ERROR\0"),
            "Some(TooLarge)",
        ),
        (clamd::parse_response("stream: Can't allocate memory ERROR\0"), "None"),
        (clamd::parse_response("stream: OK"), "None"),
        (
            spamd("0 EX_OK\r\nSpam: False ; -1 / 5\r\n\r\n"),
            "Pass Spam: score -1.0 of 5.0",
        ),
        (
            spamd("0 EX_OK\r\nSpam: True ; 14.9 / 5\r\n\r\nA,B"),
            "Junk Spam: score 14.9 of 5.0 A B",
        ),
        (
            spamd("0 EX_OK\r\nSpam: True ; 15 / 5\r\n\r\n"),
            "Refuse Spam: score 15.0 of 5.0",
        ),
        (spamd("0 EX_OK\r\nSpam: True ; inf / 5\r\n\r\n"), "None"),
        (spamd("76 Bad header\r\nSpam: False ; 0 / 5\r\n\r\n"), "None"),
        (rspamd("greylist", "B"), "Pass Spam: score 7.0 B(-2.0) A(0.5)"),
        (rspamd("discard", "B"), "Junk Spam: score 7.0 B(-2.0) A(0.5)"),
        (rspamd("soft reject", "B"), "Defer Spam: score 7.0 B(-2.0) A(0.5)"),
        (
            rspamd("reject", "CLAM_VIRUS"),
            "Refuse Virus: score 7.0 CLAM_VIRUS(-2.0) A(0.5)",
        ),
        (rspamd("hold", "B"), "Junk Spam: action hold, score 7.0 B(-2.0) A(0.5)"),
        (rspamd("", "B"), "None"),
        (rspamd::parse_response(r#"{"error": "no"}"#), "None"),
    ] {
        assert_eq!(describe(response), expected);
    }
}

fn filters(hosts: &[&FakeSpamd], lines: &str) -> Filters {
    let mut config = inbound_with(hosts, lines).filters;
    // Use a short timeout only in tests that wait for it to expire.
    config[0].timeout = Duration::from_secs(if lines.contains("timeout_s") { 1 } else { 100 });
    Filters::new(config.iter())
}

fn ann() -> Address {
    Address::new("ann@demo.test").unwrap()
}

fn envelope() -> Envelope {
    let (address, account) = (ann(), None);
    Envelope {
        id: "id".to_owned(),
        client: None,
        is_direct: false,
        client_name: None,
        user: None,
        hello: None,
        sender: ReversePath::Null,
        recipients: vec![Recipient {
            address,
            account,
            is_at_other_system: false,
            forwarders: Vec::new(),
        }],
        received: String::new(),
        is_dry_run: false,
    }
}

async fn actions_for(filters: &Filters, message: &'static str) -> Vec<Action> {
    let findings = filters.judge(&envelope(), &Content::from_bytes(message.into())).await;
    findings.iter().map(|finding| finding.action).collect()
}

fn failing_hosts(filters: &Filters) -> Vec<bool> {
    filters.rows("n1").iter().map(|row| row.trouble.is_some()).collect()
}

#[tokio::test]
async fn the_cluster_file_bounds_what_a_filter_sees_and_does() {
    let host = FakeSpamd::start(Behavior::Healthy).await;
    for (lines, expected) in [
        ("", &[Action::Refuse][..]),
        ("at_most = 'junk'", &[Action::Junk]),
        ("at_most = 'mark'", &[Action::Pass]),
        ("message_bytes_max = 4", &[Action::Pass]),
        ("domains = ['Demo.Test.']", &[Action::Refuse]),
        ("domains = ['other.test']", &[]),
    ] {
        assert_eq!(
            actions_for(&filters(&[&host], lines), "WORST").await,
            expected,
            "{lines}"
        );
    }
}

#[tokio::test]
async fn failing_host_is_skipped_until_it_gives_a_verdict_again() {
    for behavior in [Behavior::Dead, Behavior::Garbled] {
        let (first, second) = (
            FakeSpamd::start(behavior).await,
            FakeSpamd::start(Behavior::Healthy).await,
        );
        let filters = filters(&[&first, &second], "");
        for _ in 0..2 {
            assert_eq!(actions_for(&filters, "SPAM").await, [Action::Junk]);
        }
        assert_eq!(first.requests.lock().len(), 1);
        let filter = &filters.0[0];
        watch::probe(filter, &filter.hosts[0]).await.unwrap_err();
        assert_eq!(failing_hosts(&filters), [true, false]);
        *first.behavior.lock() = Behavior::Healthy;
        watch::probe(filter, &filter.hosts[0]).await.unwrap();
        assert_eq!(failing_hosts(&filters), [false, false]);
    }
}

#[tokio::test]
async fn hosts_that_hang_share_the_time_of_their_filter() {
    let (first, second) = (
        FakeSpamd::start(Behavior::Hung).await,
        FakeSpamd::start(Behavior::Hung).await,
    );
    let filters = filters(&[&first, &second], "timeout_s = 1\nwhen_absent = 'defer'");
    assert_eq!(actions_for(&filters, "SPAM").await, [Action::Defer]);
    assert_eq!(failing_hosts(&filters), [true, true]);
}

#[tokio::test]
async fn training_reaches_every_learn_host_and_names_failures() {
    let (healthy, dead) = (
        FakeSpamd::start(Behavior::Healthy).await,
        FakeSpamd::start(Behavior::Dead).await,
    );
    assert!(!filters(&[&healthy], "").can_learn());
    let filters = filters(
        &[&healthy],
        &format!("learn_hosts = [{}, {}]", dead.host(), healthy.host()),
    );
    let error = filters
        .learn(&Content::from_bytes("text".into()), false, &ann(), LearnHosts::All)
        .await
        .unwrap_err();
    assert!(
        error.contains(dead.host().trim_matches('\'')) && !error.contains(';'),
        "{error}"
    );
    assert_eq!(
        *healthy.requests.lock(),
        ["TELL SPAMC/1.5\r\nMessage-class: ham\r\nSet: local\r\nContent-length: 4\r\n\r\ntext"]
    );
}

#[tokio::test]
async fn request_of_another_machine_leaves_out_the_hosts_that_machines_share() {
    let local = FakeSpamd::start(Behavior::Healthy).await;
    // No name below `invalid` resolves (RFC 6761), so training that host would be an error.
    assert!(!filters(&[&local], "learn_hosts = ['shared.invalid']").has_learn_host_on_each_machine());
    let filters = filters(
        &[&local],
        &format!("learn_hosts = ['shared.invalid', {}]", local.host()),
    );
    assert!(filters.has_learn_host_on_each_machine());
    let content = Content::from_bytes("text".into());
    let outcome = filters.learn(&content, true, &ann(), LearnHosts::OnThisMachine).await;
    assert_eq!((outcome, local.requests.lock().len()), (Ok(true), 1));
}

/// Returns the request that a filter of this kind receives for an inbound message, up to the end of the message.
async fn captured_request(kind: FilterKind) -> String {
    const MESSAGE: &str = "X-Mailer: a\r\n\r\ntext\r\n";
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let host = FilterHost::Tcp(listener.local_addr().unwrap().to_string());
    let envelope = Envelope {
        client: Some([192, 0, 2, 1].into()),
        is_direct: true,
        client_name: Domain::new("out.far.test").ok(),
        hello: Some("bücher.test".to_owned()),
        received: "Received: by us\r\n".to_owned(),
        ..envelope()
    };
    let config = inbound_with(&[&FakeSpamd::start(Behavior::Healthy).await], "")
        .filters
        .remove(0);
    let (filter, content) = (
        Filter::new(FilterConfig { kind, ..config }),
        Content::from_bytes(MESSAGE.into()),
    );
    let listen = async {
        let (mut stream, mut received) = (listener.accept().await.unwrap().0, Vec::new());
        while !received.ends_with(MESSAGE.as_bytes()) {
            received.push(stream.read_u8().await.unwrap());
        }
        String::from_utf8(received).unwrap()
    };
    tokio::join!(listen, filter.scan(&host, &envelope, &content)).0
}

#[tokio::test]
async fn rspamd_gets_the_confirmed_client_name() {
    let request = captured_request(FilterKind::Rspamd).await;
    assert!(request.contains("\r\nhostname: out.far.test\r\n"), "{request}");
}

#[tokio::test]
async fn rspamd_gets_fields_that_are_not_ascii() {
    let request = captured_request(FilterKind::Rspamd).await;
    assert!(request.contains("\r\nhelo: bücher.test\r\n"), "{request}");
}

#[tokio::test]
async fn clamd_gets_our_trace_fields_before_the_message() {
    assert_eq!(
        captured_request(FilterKind::Clamd).await,
        "zINSTREAM\0\0\0\0\x22Return-Path: <>\r\nReceived: by us\r\n\0\0\0\x15X-Mailer: a\r\n\r\ntext\r\n"
    );
}

#[test]
fn rspamd_reports_blocked_lists_and_what_it_has_learned() {
    let symbols = r#"{"URIBL_BLOCKED": {}, "RBL_SPAMHAUS_BLOCKED_OPENRESOLVER": {}, "RBL_BLOCKLISTDE": {"score": 4}}"#;
    let response = rspamd::parse_response(&format!(
        r#"{{"action": "no action", "score": 4, "symbols": {symbols}}}"#
    ));
    let Some(FilterResponse::Verdict(verdict)) = response else {
        panic!("{response:?}");
    };
    assert_eq!(
        verdict.blocked_lists,
        ["RBL_SPAMHAUS_BLOCKED_OPENRESOLVER", "URIBL_BLOCKED"]
    );
    let statistics = r#"{"learned": 9, "statfiles": [{"symbol": "BAYES_SPAM", "revision": 7}]}"#;
    assert_eq!(
        rspamd::parse_statistics(statistics),
        Some(rspamd::Learned { spam: 7, good: 0 })
    );
    assert_eq!(rspamd::parse_statistics(r#"{"error": "Unauthorized"}"#), None);
}
