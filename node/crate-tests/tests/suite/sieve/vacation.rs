//! Vacation replies (RFC 5230, RFC 6131), and the mail that gets none (RFC 3834).

use mail_model::Mailbox;
use sieve::{ActionKind, Vacation};

use crate::sieve::harness::{Delivery, rows, summary};

fn reply(delivery: &Delivery, script: &str) -> Vacation {
    match delivery.run(script).actions.remove(0).kind {
        ActionKind::Vacation(reply) => *reply,
        other => panic!("{other}"),
    }
}

#[test]
fn a_reply_goes_with_other_actions_but_only_once() {
    Delivery::new().actions(
        r#"
        5230 4.7 | vacation "a"; | vacation reply to <bob@b.test>, implicit keep
        5230 4.7 | vacation "a"; discard; | vacation reply to <bob@b.test>, discard
        5230 4.7 | vacation "a"; vacation "b"; | fails: vacation may run only once for a message
        "#,
    );
}

#[test]
fn periods() {
    let table = "
        5230 4.1 |  | 604800
        5230 4.1 | :days 2 | 172800
        5230 4.1 | :days 0 | 86400
        5230 4.1 | :days 9999999G | 31536000
        6131 2 | :seconds 0 | 0
        6131 2 | :seconds 90 | 90
    ";
    rows(table, |tags| {
        reply(&Delivery::new(), &format!("vacation {tags} \"a\";"))
            .period_seconds
            .to_string()
    });
}

#[test]
fn rfc_5230_4_2_the_handle_follows_the_arguments_before_expansion() {
    let handle = |script: &str| reply(&Delivery::new(), script).handle;
    assert_eq!(
        handle(r#"set "a" "b"; vacation "${a}";"#),
        handle(r#"vacation :days 2 "${a}";"#)
    );
    assert_eq!(
        handle(r#"vacation :handle "h" "a";"#),
        handle(r#"vacation :handle "h" "b";"#)
    );
    let different = [r#""ab""#, r#""b""#, r#":subject "a" "b""#, r#":from "ann@a.test" "b""#];
    let handles = different.map(|arguments| handle(&format!("vacation {arguments};")));
    assert_eq!(std::collections::BTreeSet::from(handles).len(), different.len());
}

#[test]
fn rfc_5230_4_3_and_4_4_subject_author_and_text() {
    let plain = reply(&Delivery::new(), r#"vacation "away";"#);
    assert_eq!((&*plain.subject, &*plain.body), ("Auto: Café menu for [March]", "away"));
    assert_eq!(
        (plain.own_address.to_string(), plain.from, plain.is_mime),
        ("ann@a.test".to_owned(), None, false)
    );
    assert_eq!(
        reply(&Delivery::of("To: ann@a.test\r\n\r\n"), r#"vacation "a";"#).subject,
        "Automated reply"
    );
    let script = "vacation :subject \"Été\" :from \"Änn <desk@a.test>\" :mime \"Content-Type: text/html\n\na\";";
    let full = reply(&Delivery::new(), script);
    let (name, address) = full.from.unwrap();
    assert_eq!(
        (&*full.subject, &*name, &*address.to_string(), full.is_mime),
        ("Été", "Änn", "desk@a.test", true)
    );
}

#[test]
fn only_personal_mail_gets_a_reply() {
    let table = "
        5230 4.5 | bob@b.test Cc: x@a.test, ANN@A.test | reply
        5230 4.5 | bob@b.test Bcc: ann@a.test | reply
        5230 4.5 | bob@b.test Resent-To: ann@a.test | reply
        5230 4.5 | bob@b.test To: old@c.test | reply
        5230 4.5 | bob@b.test To: all@a.test | the message names no address of the account in To or Cc
        5230 4.6 | MAILER-DAEMON@b.test To: ann@a.test | the sender is a program
        5230 4.6 | owner-a@b.test To: ann@a.test | the sender is a program
        5230 4.6 | a-request@b.test To: ann@a.test | the sender is a program
        5230 4.6 | bob@b.test To: ann@a.test<LF>List-Id: <a.b.test> | the message comes from a mailing list
        3834 2 | <> To: ann@a.test | the message is a bounce
        3834 2 | ann+a@a.test To: ann@a.test | the message is from the account itself
        3834 2 | bob@b.test To: ann@a.test<LF>Auto-Submitted: auto-replied; a=b | the message is automatic
        3834 2 | bob@b.test To: ann@a.test<LF>Precedence: Bulk | the message is bulk mail
        3834 5 | bob@b.test To: ann@a.test<LF>Auto-Submitted: No (a person) | reply
        3834 5 | bob@b.test To: ann@a.test<LF>Auto-Submitted: no<LF>Auto-Submitted: auto-replied | the message is automatic
        Exchange | bob@b.test To: ann@a.test<LF>X-Auto-Response-Suppress: DR, OOF | the message asks for no automatic reply
    ";
    rows(table, |case| {
        let (sender, header) = case.split_once(' ').unwrap();
        let mut delivery = Delivery::of(format!("{header}\n\n").replace('\n', "\r\n"));
        delivery.facts.sender = Mailbox::parse(sender);
        let outcome = delivery.run(r#"vacation :addresses ["", "Old <old@c.test>"] "a";"#);
        match outcome.actions[0].kind {
            ActionKind::Vacation(_) => "reply".to_owned(),
            ActionKind::NoReply(reason) => reason.to_owned(),
            _ => summary(&outcome),
        }
    });
}
