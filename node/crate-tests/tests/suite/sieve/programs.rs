//! Several scripts on one message: included scripts (RFC 6609), those of the site, and the account's settings.

use std::sync::Arc;

use sieve::{ActionKind, AutoReply, Forward, Language, Needs, Program, Settings};

use crate::sieve::any_script::require_all;
use crate::sieve::harness::{Delivery, rows, summary};

#[test]
fn included_scripts() {
    let mut delivery = Delivery::new()
        .with("site", r#"fileinto "site";"#)
        .with("returns", r#"fileinto "a"; if true { return; } fileinto "b";"#)
        .with("stops", "stop;")
        .with("back", r#"include "main";"#)
        .with("back once", r#"include :once "main";"#)
        .with("flags", r#"addflag "a";"#)
        .with("local", r#"set "v" "${v}inner"; if string :matches "inner" "*" {}"#)
        .with("appends", r#"global "v"; set "v" "${v}x";"#);
    delivery
        .scripts
        .insert("bare".to_owned(), r#"fileinto "a";"#.to_owned());
    delivery.actions(
        r#"
        6609 3.1 | include "back"; | fails: the script "main" includes itself
        6609 3.2 | include "back once"; | implicit keep
        6609 3.2 | include :global "site"; | fileinto site
        6609 3.2 | include :personal "site"; | fails: the included script "site" does not exist
        6609 3.2 | include :optional "absent"; if false { include "absent"; } | implicit keep
        6609 3.2 | include "bare"; | fails: this needs require "fileinto"...
        6609 3.2 | include "stops"; discard; | implicit keep
        6609 3.2 | include "flags"; | implicit keep with flags a
        6609 3.3 | include "returns"; keep; | fileinto a, keep
        6609 3.3 | return; discard; | implicit keep
        "#,
    );
    delivery.values(
        r#"
        6609 3.2 | global "v"; include "appends"; include "appends"; include :once "appends"; | [xx]
        6609 3.4 | if string :matches "a" "*" { set "v" "b"; include "local"; set "v" "${v}${1}"; } | [ba]
        6609 3.4.1 | global "v"; set "v" "a"; include "local"; include "appends"; | [ax]
        6609 3.4.2 | set "v" "a"; set "global.v" "b"; include "appends"; set "v" "${v}${GLOBAL.v}"; | [abx]
        "#,
    );
}

fn away() -> AutoReply {
    AutoReply {
        is_on: true,
        text: "away".to_owned(),
        ..AutoReply::default()
    }
}

fn forward(to: &str, keeps_copy: bool) -> Option<Forward> {
    let to = to.to_owned();
    Some(Forward { to, keeps_copy })
}

/// A row has the scripts `before / active / after`.
fn in_order(settings: &Settings, table: &str) {
    rows(table, |scripts| {
        let scripts = Vec::from_iter(scripts.split('/'));
        let mut delivery = Delivery::new().with("before", scripts[0]).with("after", scripts[2]);
        delivery.settings = settings.clone();
        summary(&delivery.run(scripts[1]))
    });
}

#[test]
fn a_script_sees_only_mail_that_is_still_kept() {
    in_order(
        &Settings::default(),
        r#"
        order | fileinto :copy "a"; / fileinto :copy "b"; / fileinto "c"; | fileinto a, fileinto b, fileinto c
        order | fileinto "a"; / keep; / keep; | fileinto a
        order | / discard; / keep; | discard
        order | stop; / stop; / fileinto "c"; | fileinto c
        keep | keep; / fileinto "b"; / | fileinto b
        keep | keep; / / | implicit keep
        keep | fileinto "a"; keep; / / | fileinto a, implicit keep
        keep | / keep :flags "b"; / | keep with flags b
        keep | / keep; / fileinto "c"; | fileinto c
        flags | addflag "a"; / addflag "b"; / | implicit keep with flags a b
        flags | keep :flags "a"; / / | implicit keep with flags a
        flags | / keep :flags "b"; / keep; | ...keep with flags b
        globals | set "global.a" "a"; / fileinto "b${global.a}"; / | fileinto b
        reject | fileinto :copy "a"; / reject "no"; / | fileinto a, reject no
        failure | fileinto :copy "a"; / error "b"; / discard; | fails: b, fileinto a, discard
        "#,
    );
}

#[test]
fn settings_apply_unless_the_message_is_discarded_or_rejected() {
    let mut settings = Settings {
        auto_reply: away(),
        forward: forward("cy@c.test", true),
    };
    in_order(
        &settings,
        r#"
        kept | / / | redirect to <cy@c.test>, vacation reply to <bob@b.test>, implicit keep
        filed | / fileinto "b"; / | fileinto b, redirect to <cy@c.test>, vacation reply to <bob@b.test>
        filed | / fileinto "b"; discard; / | fileinto b, discard, redirect to...
        replied | / vacation "b"; / | vacation reply...no vacation reply: another script has replied, implicit keep
        discarded | / discard; / | discard
        discarded | fileinto :copy "a"; / discard; / | fileinto a, discard
        rejected | / reject "no"; / | reject no
        rejected | fileinto :copy "a"; / reject "no"; / | fileinto a, reject no
        "#,
    );
    (settings.auto_reply.is_on, settings.forward) = (false, forward("cy@c.test", false));
    in_order(&settings, "forwarded | / / | redirect to <cy@c.test>");
}

#[test]
fn a_reply_is_sent_from_its_first_to_its_last_local_day() {
    for (first, last, replies, state) in [
        ("2027-03-02", "2027-03-02", true, "on until 2027-03-02"),
        ("2027-03-03", "", false, "on from 2027-03-03"),
        ("", "2027-03-01", false, "ended on 2027-03-01"),
    ] {
        let mut delivery = Delivery::new();
        delivery.settings.auto_reply = AutoReply {
            first_day: first.to_owned(),
            last_day: last.to_owned(),
            ..away()
        };
        assert_eq!(
            summary(&delivery.run("")).starts_with("vacation reply"),
            replies,
            "{state}"
        );
        assert_eq!(delivery.settings.auto_reply.state("2027-03-02").to_string(), state);
    }
}

#[test]
fn text_in_settings_never_becomes_a_command() {
    for text in [
        "\"; discard; #",
        "\\",
        "\\\"",
        "${a}${hex:41}",
        "a\n.\n}\ndiscard;",
        "*/ é text:",
        "a\\\nb",
    ] {
        let mut delivery = Delivery::new();
        let subject = text.replace('\n', " ");
        delivery.settings.auto_reply = AutoReply {
            subject: subject.clone(),
            text: text.to_owned(),
            ..away()
        };
        assert_eq!(delivery.settings.auto_reply.check("2027-03-02"), Ok(()));
        assert_eq!(
            Settings::from_bytes(&delivery.settings.to_bytes().unwrap()).unwrap(),
            delivery.settings
        );
        let outcome = delivery.run("");
        assert_eq!(summary(&outcome), "vacation reply to <bob@b.test>, implicit keep");
        let ActionKind::Vacation(reply) = &outcome.actions[0].kind else {
            unreachable!()
        };
        assert_eq!((&reply.subject, &reply.body), (&subject, &text.replace('\n', "\r\n")));
        delivery.settings.forward = forward(&format!("cy@c.test{text}"), false);
        assert!(delivery.settings.forward.as_ref().unwrap().mailbox().is_err(), "{text}");
        let skipped = summary(&delivery.run(""));
        assert_eq!(skipped, "skips line 2, vacation reply to <bob@b.test>, implicit keep");
    }
}

#[test]
fn invalid_settings_are_refused() {
    let table = "
        day | 2027-02-30///a | write a day as in 2027-03-31
        day | /20270331//a | write a day as in 2027-03-31
        day | 2027-04-02/2027-04-01//a | the last day is before the first day
        day | /2027-03-01//a | the last day has passed
        text | ///<LF> | the reply needs a text
        subject | //a<LF>Bcc: b/a | the subject or the text has a control character
    ";
    rows(table, |case| {
        let mut parts = case.split('/').map(str::to_owned);
        let [first_day, last_day, subject, text] = [(); 4].map(|()| parts.next().unwrap());
        let reply = AutoReply {
            is_on: true,
            subject,
            text,
            first_day,
            last_day,
            ..AutoReply::default()
        };
        reply.check("2027-03-02").unwrap_err().to_string()
    });
}

#[test]
fn a_program_names_the_scripts_and_facts_that_it_needs() {
    assert!(Program::new(Arc::default(), None, &Settings::default()).is_empty());
    let mut program = Program::new(Arc::default(), Some("a"), &Settings::default());
    for (name, script) in [
        ("a", r#"include "b"; if body "a" {}"#),
        ("b", r#"include "a"; vacation "a";"#),
    ] {
        assert_eq!(program.next_missing().as_deref(), Some(name));
        program.add(name, (require_all() + script).as_bytes(), Language::LATEST);
    }
    assert_eq!(program.next_missing(), None);
    assert_eq!(
        program.needs(),
        Needs {
            body: true,
            mailboxes: false,
            own_addresses: true
        }
    );
}
