//! Scripts of level 24: deliveries whose scripts edit the header or send notifications.

use mail_model::{AccountId, EmailId};
use mailstore::command::{
    DeliverTo, EditedMessage, EraseAccount, Filing, FilterActions, Filtering, RecipientOutcome, RemoteRedirects, Sweep,
    UploadPiece,
};
use mailstore::record::{NotificationMessage, NotificationRecipient, ScriptLine};
use mailstore::testing::{ANN, BOB, mailbox, name, outgoing};
use mailstore::{Allowance, BodySource, Rejection, UploadId};

use super::Script;
use super::builders::{create, deliver, ensure, facts, id, inline, structure, to};
use super::log::Machine::Mail;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-24/mail-edited-messages", Mail, edited_messages)];

fn upload(log: &mut Recorder, number: u64) -> EditedMessage {
    let (upload, facts) = (UploadId(id(number)), facts(b"edited"));
    log.expect_ok_with_blob(UploadPiece {
        upload,
        index: 0,
        plain_len: 6,
        checksum: facts.root,
    });
    EditedMessage {
        source: BodySource::Upload {
            upload,
            pieces: 1,
            facts,
            structure: structure(5),
        },
        thread_keys: Vec::new(),
        downgraded_size: None,
        local_redirects: None,
        remote_redirects: None,
    }
}

fn filtered(account: AccountId, key: Option<u64>, actions: FilterActions) -> DeliverTo {
    DeliverTo {
        filtering: Some(Filtering {
            scripts_version: 0,
            actions: Some(Box::new(actions)),
        }),
        ..to(account, key)
    }
}

fn keep_edited(message: EditedMessage) -> FilterActions {
    FilterActions {
        copies: vec![Filing {
            edited: Some(0),
            ..Filing::default()
        }],
        edited: vec![message],
        ..FilterActions::default()
    }
}

fn email(outcome: &RecipientOutcome) -> EmailId {
    match outcome {
        RecipientOutcome::Stored { email, .. } => *email,
        RecipientOutcome::Duplicate(placement) => placement.email,
        RecipientOutcome::Rejected(rejection) => panic!("{rejection:?}"),
    }
}

fn edited_messages(log: &mut Recorder) {
    log.expect_ok(ensure(ANN, None));
    log.expect_ok(ensure(BOB, None));
    log.expect_ok(create("lists"));

    log.describe("two recipients share an edited message, and the original is not stored");
    let shared = keep_edited(upload(log, 1));
    let recipients = vec![
        filtered(ANN, Some(1), shared.clone()),
        filtered(BOB, None, shared.clone()),
    ];
    let first = log.expect_ok_with_blob(deliver(1, inline("text"), recipients));
    assert_eq!(first.body, None);

    log.describe("a duplicate frees its upload, and without the upload the scripts have to run again");
    let again = keep_edited(upload(log, 2));
    let retry = log.expect_ok_with_blob(deliver(2, inline("text"), vec![filtered(ANN, Some(1), again.clone())]));
    assert_eq!(email(&retry.outcomes[0]), email(&first.outcomes[0]));
    let late = log.expect_ok_with_blob(deliver(3, inline("text"), vec![filtered(ANN, None, again)]));
    assert_eq!(late.outcomes, [RecipientOutcome::Rejected(Rejection::FiltersChanged)]);

    log.describe("the original is filed, an edited version is kept and redirected, and a notification waits");
    let (mut mixed, mail) = (keep_edited(upload(log, 3)), outgoing(&["cy@a.org"]));
    mixed.copies.push(Filing {
        names: vec![name("lists")],
        ..Filing::default()
    });
    mixed.edited[0].remote_redirects = Some(RemoteRedirects {
        envelope: mail.envelope,
        recipients: mail.recipients,
        allowance: Allowance {
            cost: 1,
            hold: None,
            per_hour: 2,
            per_day: 9,
        },
        stored_sender: None,
        message_id: None,
        line: ScriptLine::default(),
    });
    mixed.notifications.push(NotificationMessage {
        recipients: vec![NotificationRecipient(mailbox("di@b.org"))],
        bytes: b"Subject: new\r\n\r\n".to_vec(),
        is_about_junk: false,
        is_of_site: false,
    });
    let both = log.expect_ok_with_blob(deliver(4, inline("text"), vec![filtered(ANN, None, mixed)]));
    assert!(both.body.is_some());

    log.describe("a copy must name a version that exists");
    let mut wrong = keep_edited(upload(log, 4));
    wrong.copies[0].edited = Some(1);
    let command = deliver(5, inline("text"), vec![filtered(ANN, None, wrong)]);
    log.expect_rejected_with_blob(Rejection::Malformed, command);
    for account in [ANN, BOB] {
        log.expect_ok(EraseAccount { account, rows: 1_000 });
    }
    log.expect_ok(Sweep);
}
