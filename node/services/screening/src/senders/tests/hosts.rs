//! Tests of the client's name, of block lists, and of how their errors are reported.

use cluster_config::{BlockAction, BlockList, Networks};
use node_base::worker::Worker;

use super::super::BlockListProbe;
use super::super::limits::{BLOCK_LIST_PROBE_INTERVAL, CONSECUTIVE_ERRORS_MAX};
use super::*;

fn with_list(zone: &str, action: BlockAction) -> Senders {
    let list = BlockList {
        name: "zen".parse().unwrap(),
        zone: domain("secret.bl.test"),
        hits: Networks::new(vec!["127.0.0.0/30".parse().unwrap()]).unwrap(),
        action,
    };
    let config = InboundConfig {
        block_lists: vec![list],
        ..InboundConfig::default()
    };
    senders(&Zone::new(&format!("{CLIENT_NAME_RECORDS}{zone}")), &config)
}

#[tokio::test]
async fn only_the_answers_that_the_site_names_are_hits() {
    use BlockAction::{Junk, Refuse, Signal};
    for (answer, action, expected, expected_text) in [
        ("TXT nothing", Refuse, Action::Pass, ""),
        ("A 127.0.0.3", Refuse, Action::Refuse, ", listed in zen (127.0.0.3)"),
        ("A 127.0.0.2", Junk, Action::Junk, ", listed in zen (127.0.0.2)"),
        ("A 127.0.0.2", Signal, Action::Pass, ", listed in zen (127.0.0.2)"),
        (
            "A 127.255.255.254",
            Refuse,
            Action::Pass,
            ", error of zen (127.255.255.254)",
        ),
        ("A 127.0.0.1", Refuse, Action::Pass, ", error of zen (127.0.0.1)"),
        ("A 198.51.100.1", Refuse, Action::Pass, ", error of zen (198.51.100.1)"),
        ("FAIL", Refuse, Action::Pass, ", error of zen (no answer)"),
    ] {
        let senders = with_list(&format!("1.2.0.192.secret.bl.test {answer}"), action);
        let checks = CheckedMessage::with_senders(&senders, &envelope("ann@bank.test"), MESSAGE).await;
        assert_eq!(checks.action(), expected, "{answer}");
        let field = format!("X-Holdfast-Client: ptr=pass, helo=pass{expected_text}\r\n");
        assert_eq!(checks.findings[1].fields, field);
    }
}

#[tokio::test]
async fn a_signal_turns_the_policy_reject_into_a_refusal() {
    let listed = format!("1.{}8.b.d.0.1.0.0.2.secret.bl.test", "0.".repeat(23));
    for (code, expected) in [("127.0.0.2", Action::Refuse), ("127.0.0.255", Action::Junk)] {
        let zone = format!("{listed} A {code}\nout.far.test AAAA 2001:db8::1\n_dmarc.bank.test TXT v=DMARC1; p=reject");
        let mut envelope = envelope("ann@bank.test");
        envelope.client = "2001:db8::1".parse().ok();
        let checks = CheckedMessage::with_senders(&with_list(&zone, BlockAction::Signal), &envelope, MESSAGE).await;
        assert_eq!(checks.action(), expected);
    }
}

#[tokio::test]
async fn consecutive_errors_are_reported_until_a_query_succeeds() {
    let zone = "1.2.0.192.secret.bl.test A 127.255.255.254\n_dmarc.bank.test FAIL";
    let (senders, mut envelope) = (with_list(zone, BlockAction::Junk), envelope("ann@bank.test"));
    for _ in 0..CONSECUTIVE_ERRORS_MAX {
        for is_trial in [true, false] {
            assert_eq!(senders.problems(), [""; 0]);
            envelope.is_dry_run = is_trial;
            CheckedMessage::with_senders(&senders, &envelope, MESSAGE).await;
        }
    }
    assert_eq!(senders.problems().len(), 2);
    envelope.client = "192.0.2.2".parse().ok();
    CheckedMessage::with_senders(&senders, &envelope, "From: a@far.test\r\n\r\n").await;
    assert_eq!(senders.problems(), [""; 0]);
}

#[tokio::test]
async fn a_list_that_lists_everybody_blocks_nobody() {
    for answer in ["A 127.0.0.2", "FAIL"] {
        let zone = format!(
            "1.2.0.192.secret.bl.test A 127.0.0.2\n1.0.0.127.secret.bl.test {answer}\n_dmarc.bank.test TXT v=DMARC1; p=reject"
        );
        let checks = CheckedMessage::with_senders(
            &with_list(&zone, BlockAction::Refuse),
            &envelope("ann@bank.test"),
            MESSAGE,
        )
        .await;
        assert_eq!(
            (checks.findings[1].action, checks.action()),
            (Action::Pass, Action::Junk)
        );
        assert!(checks.findings[1].reason.contains("error of zen"), "{checks:?}");
    }
}

#[tokio::test]
async fn no_list_is_asked_about_a_private_address() {
    let senders = with_list(
        "5.0.0.10.secret.bl.test FAIL\n5.0.254.169.secret.bl.test FAIL",
        BlockAction::Refuse,
    );
    for client in ["10.0.0.5", "169.254.0.5"] {
        let mut envelope = envelope("ann@bank.test");
        envelope.client = client.parse().ok();
        let checks = CheckedMessage::with_senders(&senders, &envelope, MESSAGE).await;
        assert_eq!(checks.findings[1].reason, "ptr=permerror, helo=fail");
    }
}

#[tokio::test(start_paused = true)]
async fn block_list_with_a_wrong_test_entry_is_reported() {
    let (listed, never_listed) = ("2.0.0.127.secret.bl.test", "1.0.0.127.secret.bl.test");
    let mapped = format!("2.0.0.0.0.0.f.7.f.f.f.f.{}secret.bl.test", "0.".repeat(20));
    for (zone, expected) in [
        (format!("{listed} A 127.0.0.2"), ""),
        (format!("{mapped} A 127.0.0.10"), ""),
        (String::new(), "block list zen lacks the test entry 127.0.0.2"),
        (
            format!("{listed} A 127.0.0.2\n{never_listed} A 127.0.0.2"),
            "block list zen answers 127.0.0.2 for 127.0.0.1",
        ),
        (format!("{never_listed} HANG"), "block list zen gives no answer"),
    ] {
        let probe = BlockListProbe(with_list(&zone, BlockAction::Refuse));
        tokio::time::timeout(BLOCK_LIST_PROBE_INTERVAL, probe.work())
            .await
            .unwrap_err();
        let problems = probe.0.problems().concat();
        assert!(
            problems.starts_with(expected) && problems.is_empty() == expected.is_empty(),
            "{problems}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn client_name_is_forward_confirmed_and_waits_for_no_other_check() {
    let claimed = "1.2.0.192.in-addr.arpa PTR www.bank.test\nbank.test HANG\n";
    for (extra_records, expected) in [(CLIENT_NAME_RECORDS, Some(domain("out.far.test"))), ("", None)] {
        let senders = senders(
            &Zone::new(&format!("{claimed}{extra_records}")),
            &InboundConfig::default(),
        );
        let start = tokio::time::Instant::now();
        assert_eq!(senders.begin(&envelope("ann@bank.test")).client_name().await, expected);
        assert!(start.elapsed().is_zero());
    }
}
