//! Block lists, and what an administrator hears of their errors.

use cluster_config::{BlockAction, BlockList, Networks};

use super::super::limits::ERRORS_IN_A_ROW_MAX;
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
    senders(&Zone::new(&format!("{NAMED}{zone}")), &config)
}

#[tokio::test]
async fn only_the_answers_that_the_site_names_are_hits() {
    use BlockAction::{Junk, Refuse, Signal};
    for (answer, action, expected, said) in [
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
        let judged = Judged::by(&senders, &envelope("ann@bank.test"), MESSAGE).await;
        assert_eq!(judged.action(), expected, "{answer}");
        let field = format!("X-Holdfast-Client: ptr=pass, helo=pass{said}\r\n");
        assert_eq!(judged.findings[1].fields, field);
    }
}

#[tokio::test]
async fn a_signal_turns_the_policy_reject_into_a_refusal() {
    let listed = format!("1.{}8.b.d.0.1.0.0.2.secret.bl.test", "0.".repeat(23));
    for (code, expected) in [("127.0.0.2", Action::Refuse), ("127.0.0.255", Action::Junk)] {
        let zone = format!("{listed} A {code}\nout.far.test AAAA 2001:db8::1\n_dmarc.bank.test TXT v=DMARC1; p=reject");
        let mut envelope = envelope("ann@bank.test");
        envelope.client = "2001:db8::1".parse().ok();
        let judged = Judged::by(&with_list(&zone, BlockAction::Signal), &envelope, MESSAGE).await;
        assert_eq!(judged.action(), expected);
    }
}

#[tokio::test]
async fn errors_in_a_row_are_trouble_until_an_answer_comes() {
    let zone = "1.2.0.192.secret.bl.test A 127.255.255.254\n_dmarc.bank.test FAIL";
    let (senders, mut envelope) = (with_list(zone, BlockAction::Junk), envelope("ann@bank.test"));
    for _ in 0..ERRORS_IN_A_ROW_MAX {
        for is_trial in [true, false] {
            assert_eq!(senders.troubles(), [""; 0]);
            envelope.is_trial = is_trial;
            Judged::by(&senders, &envelope, MESSAGE).await;
        }
    }
    assert_eq!(senders.troubles().len(), 2);
    envelope.client = "192.0.2.2".parse().ok();
    Judged::by(&senders, &envelope, "From: a@far.test\r\n\r\n").await;
    assert_eq!(senders.troubles(), [""; 0]);
}
