//! What a merge does with the submissions of the lost seconds.

use mail_model::FlagSet;
use mailstore::command::{NewSubmission, Operation, Outcome};
use mailstore::front::{Freshness, NewMessage};
use mailstore::record::SubmissionHoldReason::{NewPassword, Restored};
use mailstore::record::{SubmissionRequest, SubmissionResult};
use mailstore::testing::{ANN, Cluster, DATE, DRAFTS, ONE};

use super::*;

const MESSAGE: &[u8] = b"Subject: unsent\r\n\r\ntext\r\n";
const FAR_FUTURE_MS: Option<u64> = Some(u64::MAX / 2);

async fn site() -> (Cluster, Account) {
    let cluster = Cluster::new(&[ONE]);
    let ann = cluster.mailstore().account(ANN, ONE);
    ann.ensure(None).await.unwrap();
    (cluster, ann)
}

/// Submits a message, and destroys its copy. Without a time, the submission is being sent.
async fn submit(account: &Account, number: u8, hold_until_ms: Option<u64>) -> SubmissionId {
    account.states(Freshness::Latest).await.unwrap();
    let mut writer = account.body_writer();
    writer.push(MESSAGE).await.unwrap();
    let message = NewMessage {
        body: writer.finish().await.unwrap(),
        flags: FlagSet::default(),
        date: DATE,
        pop3: None,
    };
    let created = account.create_email(None, message, [DRAFTS].into()).await.unwrap();
    let Outcome::Email(email, ..) = created.into_outcome().unwrap() else {
        panic!("no email was created")
    };
    let id = SubmissionId([number; 16]);
    let submission = NewSubmission {
        id,
        request: SubmissionRequest {
            email,
            identity: "I1".to_owned(),
            sender: "ann@a.org".to_owned(),
            parameters: BTreeMap::new(),
            recipients: vec!["zoe@example.net".to_owned()],
            client: "192.0.2.1".to_owned(),
            delegate: None,
        },
        hold_until_ms,
        password_version: None,
    };
    let operations = vec![Operation::Submit(submission), Operation::DestroyEmail(email)];
    account.change_objects(None, operations).await.unwrap();
    id
}

async fn advance(account: &Account, id: SubmissionId, step: SubmissionStep) {
    assert_eq!(account.advance_submissions(&[id], &step).await.unwrap(), [true]);
}

/// Merges, and checks that a repetition has nothing to do. Returns the submissions of the running account.
async fn merge(past: &Account, live: &Account, since_ms: u64) -> Vec<SubmissionRow> {
    let old = past.all_submissions().await.unwrap();
    let difference = Difference::between(old.clone(), live.all_submissions().await.unwrap(), since_ms);
    difference.apply(past, live).await.unwrap();
    let merged = live.all_submissions().await.unwrap();
    assert_eq!(
        Difference::between(old, merged.clone(), since_ms),
        Difference::default()
    );
    merged.into_iter().map(|(_, row)| row).collect()
}

#[tokio::test]
async fn unsent_mail_of_the_lost_seconds_returns_on_hold_with_its_body() {
    let (_old_site, past) = site().await;
    let (_new_site, live) = site().await;
    let hidden = submit(&past, 1, FAR_FUTURE_MS).await;
    advance(&past, hidden, SubmissionStep::Hide).await;
    submit(&past, 2, None).await;
    let undone = submit(&past, 3, FAR_FUTURE_MS).await;
    advance(&past, undone, SubmissionStep::Cancel).await;
    assert_eq!(merge(&past, &live, u64::MAX).await, [], "all are older than the fork");

    let merged = merge(&past, &live, 0).await;
    assert_eq!(merged.len(), 2);
    for row in merged {
        assert!(row.is_held_as_restored() && !row.is_hidden, "{row:?}");
        let body = live.read_by_id(row.body().unwrap()).await;
        assert_eq!(body.unwrap().read_head(usize::MAX).await.unwrap(), MESSAGE);
    }
}

#[tokio::test]
async fn mail_that_the_old_site_has_sent_cancelled_or_held_is_not_released_as_restored() {
    let (_old_site, past) = site().await;
    let (_new_site, live) = site().await;
    let sent = SubmissionResult::default();
    for (number, hold_until_ms, step) in [
        (1, None, SubmissionStep::Finish(sent.clone())),
        (2, FAR_FUTURE_MS, SubmissionStep::Cancel),
        (3, FAR_FUTURE_MS, SubmissionStep::Hold(NewPassword)),
    ] {
        let id = submit(&past, number, hold_until_ms).await;
        advance(&past, id, step).await;
        submit(&live, number, FAR_FUTURE_MS).await;
        advance(&live, id, SubmissionStep::Hold(Restored)).await;
    }
    let not_due = submit(&past, 4, FAR_FUTURE_MS).await;
    advance(&past, not_due, SubmissionStep::Hold(NewPassword)).await;
    submit(&live, 4, FAR_FUTURE_MS).await;
    let merged = merge(&past, &live, u64::MAX).await;
    assert_eq!(merged[0].stage, SubmissionStage::Finished(sent));
    assert_eq!(merged[1].stage, SubmissionStage::Cancelled);
    assert_eq!(merged[2].hold().unwrap().reason, NewPassword);
    assert_eq!(merged[3].hold().unwrap().reason, NewPassword);
}

#[test]
fn only_invitations_of_the_lost_seconds_are_named() {
    let outbox = [10, 20].map(|changed_ms| OutboxRow {
        number: changed_ms,
        changed_ms,
        changed_by: None,
        uid: "meeting".to_owned(),
        resend_to: Vec::new(),
        bytes: 1,
        cursor: 0,
    });
    let named = unsent_invitations(&outbox, 20).unwrap();
    assert_eq!((named.count, named.needs_attention), (1, true));
    assert!(unsent_invitations(&outbox, 21).is_none());
}
