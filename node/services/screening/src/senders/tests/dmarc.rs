//! Tests of DMARC: the tree walk, and the handling of mail that fails.

use super::super::limits::{CLIENT_CHECK_TIMEOUT, RECORD_LOOKUP_TIMEOUT};
use super::*;

const REJECT_RECORD: &str = "_dmarc.bank.test TXT v=DMARC1; p=reject\n";

/// Checks a message from `author`, sent by a client that SPF confirms for `sender`. Each entry of `records` is a domain followed
/// by DMARC tags.
async fn check_with_records(records: &str, author: &str, sender: &str) -> CheckedMessage {
    let record = |line: &str| format!("_dmarc.{}\n", line.replacen(' ', " TXT v=DMARC1; ", 1));
    let records = String::from_iter(records.split('|').map(record));
    let zone = format!("{CLIENT_NAME_RECORDS}{records}{sender} TXT v=spf1 +all\nwww.bank.test MX a.test");
    CheckedMessage::with_zone(&zone, &format!("a@{sender}"), &format!("From: a@{author}\r\n\r\n")).await
}

#[tokio::test]
async fn tree_walk_finds_the_policy() {
    let all_policies = "bank.test p=none; sp=quarantine; np=reject";
    for (records, author, expected) in [
        (all_policies, "BANK.test", "none"),
        (all_policies, "www.bank.test", "quarantine"),
        (all_policies, "none.bank.test", "reject"),
        ("bank.test p=reject|a.bank.test p=none", "a.bank.test", "none"),
        ("bank.test p=reject|a.bank.test p=none", "b.a.bank.test", "reject"),
        ("bank.test p=reject|a.bank.test p=none; psd=n", "b.a.bank.test", "none"),
        ("test p=reject; psd=y", "a.bank.test", "reject"),
        ("test p=reject; psd=y|bank.test p=none", "a.bank.test", "none"),
        ("bank.test P = Reject; t=y", "bank.test", "quarantine"),
        ("bank.test p=quarantine; pct=0", "bank.test", "none"),
        ("bank.test p=reject; fo=what; adkim=?", "bank.test", "reject"),
        ("bank.test p=rejet; rua=mailto:a@bank.test", "bank.test", "none"),
        ("bank.test p=rejet", "bank.test", ""),
        ("bank.test p=reject|bank.test p=reject", "bank.test", ""),
        ("c.d.e.f.g.h.bank.test p=reject", "a.b.c.d.e.f.g.h.bank.test", ""),
        ("d.e.f.g.h.bank.test p=reject", "a.b.c.d.e.f.g.h.bank.test", "reject"),
    ] {
        let checks = check_with_records(records, author, "other.example").await;
        let (_, policy) = checks.result("dmarc").split_once("policy.dmarc=").unwrap_or_default();
        assert_eq!(policy, expected, "{records} for {author}");
        let is_junk = ["quarantine", "reject"].contains(&expected);
        assert_eq!(checks.action(), if is_junk { Action::Junk } else { Action::Pass });
    }
}

#[tokio::test]
async fn domains_are_aligned_within_one_organization() {
    for (records, author, sender, expected) in [
        ("bank.test p=reject; aspf=s", "bank.test", "bank.test", "pass"),
        ("bank.test p=reject; aspf=s", "bank.test", "a.bank.test", "fail"),
        ("bank.test p=reject; adkim=s", "a.bank.test", "b.bank.test", "pass"),
        ("bank.test p=reject", "a.bank.test", "bank.test", "pass"),
        ("bank.test p=reject", "bank.test", "mybank.test", "fail"),
        (
            "bank.test p=reject|a.bank.test p=none; psd=n",
            "bank.test",
            "a.bank.test",
            "fail",
        ),
        ("test p=reject; psd=y", "bank.test", "thief.test", "fail"),
        ("test p=reject; psd=y", "a.bank.test", "b.bank.test", "pass"),
    ] {
        let checks = check_with_records(records, author, sender).await;
        assert_eq!(checks.outcome("dmarc"), expected, "{records}: {author} by {sender}");
        assert_eq!(checks.identity.is_author_confirmed, expected == "pass");
    }
}

#[tokio::test]
async fn reject_policy_means_junk_unless_the_client_is_suspicious() {
    for (zone, expected) in [
        (format!("{REJECT_RECORD}{CLIENT_NAME_RECORDS}"), Action::Junk),
        (format!("{REJECT_RECORD}out.far.test A 192.0.2.1"), Action::Junk),
        (format!("{REJECT_RECORD}1.2.0.192.in-addr.arpa FAIL"), Action::Junk),
        (format!("{REJECT_RECORD}out.far.test FAIL"), Action::Junk),
        (
            format!("{REJECT_RECORD}1.2.0.192.in-addr.arpa PTR www.bank.test"),
            Action::Refuse,
        ),
        (REJECT_RECORD.to_owned(), Action::Refuse),
        (REJECT_RECORD.replace("reject", "quarantine"), Action::Junk),
        (String::new(), Action::Pass),
    ] {
        let checks = CheckedMessage::with_zone(&zone, "ann@bank.test", MESSAGE).await;
        assert_eq!(checks.action(), expected, "{zone}");
    }
}

#[tokio::test]
async fn no_form_of_from_gets_past_the_policy() {
    for (from, expected) in [
        ("From: a@thief.test\r\nFrom: ann@bank.test", Action::Junk),
        ("From: nobody\r\nfrom : ann@bank.test", Action::Junk),
        ("From: a@thief.test, ann@bank.test", Action::Junk),
        ("From: <ann@bank.test> <a@thief.test>", Action::Junk),
        ("From: ann@bank.test.", Action::Junk),
        ("From: ann@bank..test", Action::Junk),
        ("From:\r\n ann@ｂank.test", Action::Junk),
        ("From: ann@bank.test <a@thief.test>", Action::Junk),
        ("From: ann@bank.test a@thief.test", Action::Junk),
        ("From: <ann@bank.test@thief.test>", Action::Junk),
        ("From: =?utf-8?q?ann=40bank.test?=", Action::Junk),
        ("From: a@thief.test, b@thief.test", Action::Pass),
        ("From: Team @ Far <a@thief.test>", Action::Pass),
        ("From: Mail Delivery System <>", Action::Pass),
        ("Subject: no From", Action::Pass),
    ] {
        let zone = format!("{CLIENT_NAME_RECORDS}{REJECT_RECORD}thief.test TXT v=spf1 +all");
        let checks = CheckedMessage::with_zone(&zone, "a@thief.test", &format!("{from}\r\n\r\n")).await;
        assert_eq!(checks.action(), expected, "{from}");
        assert!(
            expected == Action::Pass || !checks.identity.is_author_confirmed,
            "{from}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn dns_timeout_neither_refuses_senders_nor_passes_forgeries() {
    let many_signatures =
        "DKIM-Signature: v=1; a=rsa-sha256; d=thief.test; s=s; h=from; bh=; b=\r\n".repeat(100) + MESSAGE;
    for (hanging_records, sender, outcome, action) in [
        ("_dmarc.bank.test HANG", "ann@bank.test", "temperror", Action::Pass),
        ("bank.test HANG", "ann@bank.test", "temperror", Action::Defer),
        (
            "thief.test HANG\ns._domainkey.thief.test HANG",
            "a@thief.test",
            "fail",
            Action::Junk,
        ),
        (
            "_dmarc.thief.test HANG\nthief.test TXT v=spf1 +all",
            "a@thief.test",
            "fail",
            Action::Junk,
        ),
    ] {
        let start = tokio::time::Instant::now();
        let checks = CheckedMessage::with_zone(
            &format!("{CLIENT_NAME_RECORDS}{REJECT_RECORD}{hanging_records}"),
            sender,
            &many_signatures,
        )
        .await;
        assert_eq!(
            (checks.outcome("dmarc"), checks.action()),
            (outcome, action),
            "{hanging_records}"
        );
        assert!(start.elapsed() <= CLIENT_CHECK_TIMEOUT + RECORD_LOOKUP_TIMEOUT);
    }
}

#[tokio::test]
async fn relay_address_is_not_used_for_sender_checks() {
    let zone = Zone::new(&format!("{REJECT_RECORD}bank.test TXT v=spf1 +all"));
    let mut envelope = envelope("ann@bank.test");
    envelope.is_direct = false;
    let checks = CheckedMessage::with_senders(&senders(&zone, &InboundConfig::default()), &envelope, MESSAGE).await;
    assert_eq!((checks.outcome("dmarc"), checks.outcome("spf")), ("none", ""));
    assert_eq!((checks.action(), zone.queries()), (Action::Pass, 1));
    assert!(!checks.identity.is_sender_confirmed && !checks.identity.is_author_confirmed);
}

#[tokio::test]
async fn only_the_value_of_the_version_is_case_sensitive() {
    for (record, expected) in [("V=DMARC1; P=reject", "fail"), ("v=dmarc1; p=reject", "none")] {
        let checks = CheckedMessage::with_zone(
            &format!("{CLIENT_NAME_RECORDS}_dmarc.bank.test TXT {record}"),
            "",
            MESSAGE,
        )
        .await;
        assert_eq!(checks.outcome("dmarc"), expected, "{record}");
    }
}

#[tokio::test]
async fn a_failure_above_a_record_leaves_that_record_in_force() {
    let subdomain_record = "_dmarc.a.bank.test TXT v=DMARC1; p=reject\n_dmarc.bank.test FAIL";
    let interrupted_walk =
        format!("{REJECT_RECORD}_dmarc.x.mail.bank.test TXT v=DMARC1; p=none\n_dmarc.mail.bank.test FAIL");
    let separate_organization = format!("{REJECT_RECORD}_dmarc.x.mail.bank.test TXT v=DMARC1; p=none; psd=n");
    for (records, author, sender, outcome, action) in [
        (REJECT_RECORD, "bank.test", "mail.bank.test", "pass", Action::Pass),
        (REJECT_RECORD, "a.bank.test", "b.bank.test", "pass", Action::Pass),
        (REJECT_RECORD, "a.bank.test", "thief.test", "fail", Action::Junk),
        (subdomain_record, "a.bank.test", "thief.test", "fail", Action::Junk),
        // The record whose lookup fails would decide whether these two domains belong to one organization.
        (
            subdomain_record,
            "a.bank.test",
            "b.bank.test",
            "temperror",
            Action::Defer,
        ),
        (
            interrupted_walk.as_str(),
            "bank.test",
            "x.mail.bank.test",
            "temperror",
            Action::Defer,
        ),
        (
            separate_organization.as_str(),
            "bank.test",
            "x.mail.bank.test",
            "fail",
            Action::Junk,
        ),
        ("", "bank.test", "thief.test", "temperror", Action::Pass),
    ] {
        let zone = format!("{CLIENT_NAME_RECORDS}_dmarc.test FAIL\n{sender} TXT v=spf1 +all\n{records}");
        let checks =
            CheckedMessage::with_zone(&zone, &format!("a@{sender}"), &format!("From: a@{author}\r\n\r\n")).await;
        assert_eq!(
            (checks.outcome("dmarc"), checks.action()),
            (outcome, action),
            "{author} by {sender}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn slow_name_servers_are_waited_for() {
    let forged = format!("{CLIENT_NAME_RECORDS}{REJECT_RECORD}_dmarc.bank.test SLOW 9");
    assert_eq!(
        CheckedMessage::with_zone(&forged, "ann@bank.test", MESSAGE)
            .await
            .action(),
        Action::Junk
    );
    let genuine = format!("{CLIENT_NAME_RECORDS}bank.test SLOW 9\nbank.test A 192.0.2.1\nbank.test TXT v=spf1 a -all");
    assert_eq!(
        CheckedMessage::with_zone(&genuine, "ann@bank.test", MESSAGE)
            .await
            .outcome("spf"),
        "pass"
    );
}

#[tokio::test]
async fn mailing_lists_act_on_every_record() {
    for (tags, expected) in [
        ("other text", true),
        ("v=DMARC1; p=none", false),
        ("v=DMARC1; p=quarantine; t=y", false),
    ] {
        let zone = format!("{CLIENT_NAME_RECORDS}_dmarc.bank.test TXT {tags}");
        let checks = CheckedMessage::with_zone(&zone, "ann@bank.test", MESSAGE).await;
        assert_eq!(checks.identity.list_facts().has_lenient_policy, expected, "{tags}");
    }
}
