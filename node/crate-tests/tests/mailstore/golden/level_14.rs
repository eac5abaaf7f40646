//! Scripts of level 14: Sieve scripts, and deliveries that carry what the scripts have decided.

use mail_model::limits::SCRIPT_BYTES_MAX;
use mail_model::{GroupId, ScriptName, SpecialUse, SystemFlags};
use mailstore::command::{
    ChangeScripts, CompleteReplies, DeliverTo, DuplicateMark, EraseAccount, Filing, FilterActions, FilterReply,
    FilterReport, Filtering, LocalRedirects, LocalTarget, RecipientOutcome, RemoteRedirects, ScriptChange, Sweep,
};
use mailstore::limits::{QUEUED_PER_COMMAND, SCRIPTS_PER_ACCOUNT};
use mailstore::record::{ObjectValue, PendingReplyId, ReplyMessage, ScriptLine};
use mailstore::testing::{ANN, BOB, flags, mailbox, name, outgoing};
use mailstore::{Allowance, DeliveryKey, Rejection, RememberedId, derive_id};

use super::Script;
use super::builders::{create, deliver, ensure, inline, to};
use super::log::Machine::Mail;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-14/mail-scripts", Mail, scripts),
    ("level-14/mail-filtering", Mail, filtering),
];

fn script(name: &str) -> ScriptName {
    ScriptName::new(name).unwrap()
}

fn change(change: ScriptChange) -> ChangeScripts {
    ChangeScripts {
        account: ANN,
        change,
        expected_version: None,
    }
}

fn put(name: &str, source: &str) -> ChangeScripts {
    change(ScriptChange::Put(script(name), ObjectValue(source.into())))
}

pub(super) fn scripts(log: &mut Recorder) {
    use ScriptChange::{Activate, Delete, Rename, SetSettings};
    log.expect_rejected(Rejection::NoSuchAccount, put("a", "keep;"));
    log.expect_ok(ensure(ANN, None));
    let first = ChangeScripts {
        expected_version: Some(0),
        ..put("a", "keep;")
    };
    log.expect_ok(first.clone());
    log.expect_rejected(Rejection::FiltersChanged, first);
    log.expect_ok(put("a", "stop;"));
    log.expect_ok(put("b", ""));
    log.expect_rejected(Rejection::ScriptTooLarge, put("c", &" ".repeat(SCRIPT_BYTES_MAX + 1)));
    log.expect_rejected(Rejection::NoSuchScript, change(Activate(Some(script("c")))));
    log.expect_ok(change(Activate(Some(script("a")))));
    log.expect_rejected(Rejection::ScriptExists, change(Rename(script("a"), script("b"))));

    log.describe("the active script stays active under its new name");
    log.expect_ok(change(Rename(script("a"), script("c"))));
    log.expect_rejected(Rejection::ScriptIsActive, change(Delete(script("c"))));
    log.expect_rejected(Rejection::NoSuchScript, change(Delete(script("a"))));
    log.expect_ok(change(Activate(None)));
    log.expect_ok(change(Delete(script("c"))));
    log.expect_ok(change(SetSettings(Some(ObjectValue("{}".into())))));
    log.expect_ok(change(SetSettings(None)));
    for number in 1..SCRIPTS_PER_ACCOUNT {
        log.expect_ok(put(&number.to_string(), ""));
    }
    log.expect_rejected(Rejection::TooManyScripts, put("c", ""));
    log.expect_ok(change(ScriptChange::PutActive(
        script("b"),
        ObjectValue("keep;".into()),
    )));
    log.expect_ok(EraseAccount {
        account: ANN,
        rows: 1_000,
    });
    log.expect_ok(Sweep);
}

fn outcome(log: &mut Recorder, number: u64, filtering: Filtering) -> RecipientOutcome {
    let recipient = DeliverTo {
        filtering: Some(filtering),
        ..to(ANN, None)
    };
    let command = deliver(number, inline("text"), vec![recipient]);
    log.expect_ok_with_blob(command).outcomes.remove(0)
}

fn with_actions(actions: &FilterActions) -> Filtering {
    Filtering {
        scripts_version: 0,
        actions: Some(Box::new(actions.clone())),
    }
}

fn report(log: &mut Recorder, number: u64, actions: &FilterActions) -> FilterReport {
    match outcome(log, number, with_actions(actions)) {
        RecipientOutcome::Stored { report, .. } => report.unwrap(),
        other => panic!("{other:?}"),
    }
}

fn filing(folder: &str, creates: bool) -> Filing {
    Filing {
        names: vec![name(folder)],
        creates,
        flags: flags(SystemFlags::SEEN, &["red"]),
        ..Filing::default()
    }
}

fn filtering(log: &mut Recorder) {
    let outdated = RecipientOutcome::Rejected(Rejection::FiltersChanged);
    log.expect_ok(ensure(ANN, None));
    log.expect_ok(create("lists"));
    assert_eq!(outcome(log, 1, Filtering::POSTPONED), outdated);

    log.describe("a missing folder causes one note, and its copy goes to INBOX");
    let by_use = Filing {
        special_use: Some(SpecialUse::Archive),
        ..filing("lists", false)
    };
    let copies = FilterActions {
        copies: vec![
            filing("lists", false),
            filing("new/one", true),
            filing("gone", false),
            by_use,
        ],
        ..FilterActions::default()
    };
    assert_eq!(report(log, 2, &copies).unfiled, 0b100);
    assert_eq!(report(log, 3, &copies).unfiled, 0b100);

    log.describe("a reply is sent once, and a duplicate test must have seen the current state");
    let mut reply = FilterActions {
        retains_deleted: true,
        reply: Some(FilterReply {
            message: ReplyMessage {
                to: mailbox("cy@a.org"),
                bytes: b"Subject: away\r\n\r\n".to_vec(),
            },
            once: Some((RememberedId([1; 16]), 60_000)),
        }),
        failure: Some((ScriptLine::default(), "failed".to_owned())),
        duplicates: vec![DuplicateMark {
            id: RememberedId([2; 16]),
            seen_until_ms: None,
            duration_ms: Some(60_000),
        }],
        ..FilterActions::default()
    };
    let RecipientOutcome::Stored { email, .. } = outcome(log, 4, with_actions(&reply)) else {
        panic!("not delivered");
    };
    let pending = PendingReplyId {
        queued_ms: log.now_ms(),
        key: DeliveryKey(derive_id(&[&email.0, b"reply"])),
    };
    assert_eq!(outcome(log, 5, with_actions(&reply)), outdated);
    reply.duplicates.clear();
    assert!(report(log, 6, &reply).is_reply_suppressed);
    log.wait(120_000);
    log.expect_ok(Sweep);
    assert!(!report(log, 7, &reply).is_reply_suppressed);
    log.expect_ok(CompleteReplies { ids: vec![pending] });
    let ids = vec![pending; QUEUED_PER_COMMAND + 1];
    log.expect_rejected(Rejection::Malformed, CompleteReplies { ids });

    log.describe("redirects are queued by the same entry");
    let mail = outgoing(&["cy@a.org", "di@b.org"]);
    let redirects = FilterActions {
        local_redirects: Some(LocalRedirects {
            sender: "cy@a.org".to_owned(),
            message_id: None,
            is_sender_confirmed: true,
            trace: b"Received: by test\r\n".to_vec(),
            targets: vec![LocalTarget {
                account: BOB,
                group: GroupId(1),
                recipient: "bob@test.example".to_owned(),
                prefix: b"Delivered-To: bob@test.example\r\n".to_vec(),
                key: DeliveryKey([3; 16]),
            }],
        }),
        remote_redirects: Some(RemoteRedirects {
            envelope: mail.envelope,
            recipients: mail.recipients,
            allowance: Allowance {
                cost: 2,
                hold: None,
                per_hour: 2,
                per_day: 9,
            },
            stored_sender: None,
            message_id: None,
            line: ScriptLine::default(),
        }),
        ..FilterActions::default()
    };
    let first = report(log, 8, &redirects);
    assert!(first.is_removed && !first.is_redirect_held);
    assert!(report(log, 9, &redirects).is_redirect_held);
    log.expect_ok(EraseAccount {
        account: ANN,
        rows: 1_000,
    });
    log.expect_ok(Sweep);
}
