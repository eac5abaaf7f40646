//! The scripts of level 24 for push subscriptions, and for the progress of submissions.

use mailstore::command::PushChange::{self, ClaimVerification, Create, RecordStates, Remove, Update};
use mailstore::command::SubmissionStep::{Claim, Finish, RecordProgress};
use mailstore::command::{ChangePush, ChangeWebSessions, Operation, PushUpdate, WebSessionChange};
use mailstore::limits::{PUSH_SUBSCRIPTION_BYTES_MAX, PUSH_SUBSCRIPTIONS_PER_ACCOUNT, SUBMISSION_LEASE_MS};
use mailstore::record::{
    LoginCredential, PushEndpoint, PushId, PushKeys, PushLogin, PushStage, PushSubscription, SubmissionProgress,
    SubmissionResult, TypeStates, WebSession,
};
use mailstore::testing::{ANN, DRAFTS};
use mailstore::{LimitKind, Rejection};

use super::Script;
use super::builders::ensure;
use super::log::Machine::Mail;
use super::recorder::Recorder;
use crate::objects::builders::{submission_id, submit};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-24/mail-push", Mail, subscriptions),
    ("level-24/mail-submission-progress", Mail, submission_progress),
    // A claim notes the recipients that the previous attempt may have reached now.
    ("level-24/mail-submissions", Mail, super::level_18::submissions),
];

fn change(number: u8, change: PushChange) -> ChangePush {
    ChangePush {
        account: ANN,
        id: PushId([number; 16]),
        change,
    }
}

fn create(log: &Recorder, number: u8, credential: LoginCredential, device: &str) -> ChangePush {
    let subscription = PushSubscription {
        login: PushLogin {
            credential,
            credential_version: 7,
            missing_ms: None,
        },
        device_client_id: device.to_owned(),
        endpoint: PushEndpoint {
            url: "https://push.example.net/a".to_owned(),
            keys: Some(PushKeys {
                public_key: [4; 65],
                auth_secret: [5; 16],
            }),
            vapid_key: "key".to_owned(),
            verification_code: "code".to_owned(),
        },
        types: None,
        has_contacts: true,
        created_ms: log.now_ms(),
        expires_ms: u64::MAX,
        stage: PushStage::Created,
    };
    change(number, Create(Box::new(subscription)))
}

fn states(email: &str) -> TypeStates {
    [("Email".to_owned(), email.to_owned())].into()
}

fn verify(number: u8) -> ChangePush {
    let update = PushUpdate {
        expires_ms: Some(u64::MAX),
        keeps_types: false,
        types: Some(vec!["Email".to_owned()]),
        verified_states: Some(states("1")),
    };
    change(number, Update(update))
}

fn subscriptions(log: &mut Recorder) {
    log.expect_rejected(
        Rejection::NoSuchAccount,
        create(log, 1, LoginCredential::Password, "phone"),
    );
    log.expect_ok(ensure(ANN, None));
    let long = create(log, 1, LoginCredential::Token, &"x".repeat(PUSH_SUBSCRIPTION_BYTES_MAX));
    log.expect_rejected(Rejection::Limit(LimitKind::Size), long);
    log.expect_ok(create(log, 1, LoginCredential::Password, "phone"));
    log.expect_rejected(Rejection::WrongStage, change(1, RecordStates(states("2"))));
    log.describe("only one node sends the verification");
    log.expect_ok(change(1, ClaimVerification));
    log.expect_rejected(Rejection::WrongStage, change(1, ClaimVerification));
    log.expect_ok(verify(1));
    log.expect_ok(change(1, RecordStates(states("2"))));
    log.describe("a verified duplicate replaces the older subscription");
    log.expect_ok(create(log, 2, LoginCredential::Password, "phone"));
    log.expect_ok(verify(2));
    log.expect_rejected(Rejection::NoSuchObject, verify(1));
    log.expect_ok(change(2, Remove));
    subscription_of_a_web_session(log);
    log.describe("a full account displaces only a subscription that is not verified");
    let count = u8::try_from(PUSH_SUBSCRIPTIONS_PER_ACCOUNT).unwrap();
    log.expect_ok(create(log, 200, LoginCredential::Token, "tablet"));
    for number in 1..=count {
        log.expect_ok(create(
            log,
            number,
            LoginCredential::AppPassword(number.into()),
            "phone",
        ));
        log.expect_ok(verify(number));
    }
    log.expect_rejected(Rejection::NoSuchObject, verify(200));
    log.expect_rejected(
        Rejection::TooManyObjects,
        create(log, 201, LoginCredential::Token, "tablet"),
    );
}

fn subscription_of_a_web_session(log: &mut Recorder) {
    log.describe("a subscription needs its web session, and ends with it");
    let sessions = |change| ChangeWebSessions { account: ANN, change };
    let credential = LoginCredential::WebSession("s".to_owned());
    log.expect_rejected(Rejection::NoSuchObject, create(log, 3, credential.clone(), "browser"));
    let expires_ms = log.now_ms() + 3_600_000;
    let session = WebSession {
        credential_version: 7,
        awaits_code: false,
        is_by_openid: false,
        created_ms: log.now_ms(),
        used_ms: log.now_ms(),
        expires_ms,
        device: "Firefox on Linux".to_owned(),
        client: "192.0.2.1".to_owned(),
        authenticated_ms: log.now_ms(),
    };
    log.expect_ok(sessions(WebSessionChange::Start("s".to_owned(), session)));
    let created = log.expect_ok(create(log, 3, credential, "browser"));
    assert_eq!(created, Some(expires_ms));
    log.expect_ok(sessions(WebSessionChange::EndAll(None)));
    log.expect_rejected(Rejection::NoSuchObject, verify(3));
}

fn submission_progress(log: &mut Recorder) {
    let (email, id) = (log.start_with_email(&[DRAFTS]), submission_id(1, 0));
    let advance = |step| Operation::AdvanceSubmission(id, step);
    log.operate(submit(id, email, None));
    log.operate(advance(RecordProgress(SubmissionProgress {
        accepted: ["bob@a.test".to_owned()].into(),
        is_queued: true,
        ..SubmissionProgress::default()
    })));
    log.describe("after an attempt without a recorded result, the other recipients are unconfirmed");
    for _ in 0..2 {
        log.wait(SUBMISSION_LEASE_MS);
        log.operate(advance(Claim));
    }
    log.operate(advance(Finish(SubmissionResult {
        unconfirmed: [("cid@a.test".to_owned(), "451 4.3.0 later".to_owned())].into(),
        ..SubmissionResult::default()
    })));
    log.expect_rejected_operation(
        Rejection::WrongStage,
        advance(RecordProgress(SubmissionProgress::default())),
    );
}
