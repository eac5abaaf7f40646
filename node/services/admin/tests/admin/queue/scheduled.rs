//! Tests of the calls for scheduled mail.

use std::collections::BTreeMap;

use admin::internals::queue::scheduled::{change_all, hold_after_new_password, page};
use admin::limits::QUEUE_ROWS_MAX;
use admin::testing::AdminNode;
use admin_api::{
    ChangeQueue, ChangeScheduled, FailureKind, GetAccountItems, GranteeName, LeaveAccount, ListScheduled, QueueAction,
    QueueChanged, QueueFilter, QueueReason, QueueRow, RemoveAccount, RevokeAccess, SecureAccount,
};
use cluster_directory::testing::{address, set_share, update_account};
use cluster_directory::{LoginChange, Read};
use mail_model::{FlagSet, Grantee, Rights, SendRight, SubmissionId};
use mailstore::Account;
use mailstore::command::{NewSubmission, Operation, Outcome, SubmissionStep};
use mailstore::front::{Freshness, NewMessage};
use mailstore::record::{SubmissionDelegate, SubmissionRequest};
use mailstore::testing::{DATE, name};
use node_base::clock::now_ms;
use node_testing::shares::add_office;
use node_testing::{TestNode, node_at_jmap_level, node_at_latest_level};

const DAY_MS: u64 = 86_400_000;

pub(super) async fn user(node: &TestNode, number: usize) -> (Account, cluster_directory::Account) {
    let directory = &node.services.directory;
    let address = address(&format!("user{number}@demo.test"));
    let id = directory.account_of(&address, Read::Fresh).await.unwrap().unwrap();
    let record = directory.account(id, Read::Fresh).await.unwrap().unwrap();
    (node.services.store.account(id, record.group), record)
}

/// Schedules a message from `<>` for tomorrow, as before level 23. Destroys its copy, and hides it from the owner.
async fn schedule(account: &Account, number: u8, recipients: usize) -> SubmissionId {
    Box::pin(schedule_by(account, None, number, recipients)).await
}

async fn schedule_by(
    account: &Account,
    delegate: Option<SubmissionDelegate>,
    number: u8,
    recipients: usize,
) -> SubmissionId {
    account.states(Freshness::Latest).await.unwrap();
    let inbox = account.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    let mut writer = account.body_writer();
    writer.push(b"Subject: later\r\n\r\n").await.unwrap();
    let message = NewMessage {
        body: writer.finish().await.unwrap(),
        flags: FlagSet::default(),
        date: DATE,
        pop3: None,
    };
    let created = account.create_email(None, message, [inbox].into()).await.unwrap();
    let Outcome::Email(email, ..) = created.into_outcome().unwrap() else {
        panic!("no email was created")
    };
    let id = SubmissionId([number; 16]);
    let submission = NewSubmission {
        id,
        request: SubmissionRequest {
            email,
            identity: "I1".to_owned(),
            sender: String::new(),
            parameters: BTreeMap::new(),
            recipients: (0..recipients).map(|to| format!("u{to}@far.example")).collect(),
            client: "192.0.2.1".to_owned(),
            delegate,
        },
        hold_until_ms: Some(now_ms() + DAY_MS),
        password_version: None,
    };
    let operations = vec![
        Operation::Submit(submission),
        Operation::DestroyEmail(email),
        Operation::AdvanceSubmission(id, SubmissionStep::Hide),
    ];
    let changed = account.change_objects(None, operations).await.unwrap();
    changed.into_outcome().unwrap();
    id
}

fn from(number: usize) -> QueueFilter {
    QueueFilter {
        from: Some(format!("user{number}@demo.test")),
        ..QueueFilter::default()
    }
}

fn list_call(account: &Account, filter: QueueFilter) -> ListScheduled {
    let (group, after) = (account.group().0, None);
    ListScheduled { group, filter, after }
}

async fn list(node: &TestNode, account: &Account, filter: QueueFilter) -> Vec<QueueRow> {
    let call = list_call(account, filter);
    page(&node.services.delivery, &call).await.unwrap().rows
}

async fn change(node: &TestNode, account: &Account, action: QueueAction, filter: QueueFilter) -> QueueChanged {
    let group = account.group().0;
    let call = ChangeScheduled { group, action, filter };
    Box::pin(change_all(&node.services.delivery, &call)).await.unwrap()
}

#[tokio::test]
async fn hidden_scheduled_mail_is_listed_held_released_and_cancelled_by_its_account() {
    let node = node_at_latest_level(2).await;
    let (ann, bob) = (user(&node, 1).await.0, user(&node, 2).await.0);
    let id = schedule(&ann, 1, 2).await;
    schedule(&bob, 2, 1).await;
    let (before, of_bob) = (list(&node, &ann, from(1)).await, list(&node, &bob, from(2)).await);
    assert_eq!((before.len(), of_bob.len()), (2, 1));
    assert_eq!(
        (&before[0].id, before[0].reason()),
        (&id.to_string(), QueueReason::Scheduled)
    );

    assert_eq!(change(&node, &ann, QueueAction::Hold, from(1)).await.held, 2);
    let held = list(&node, &ann, from(1)).await.remove(0);
    assert_eq!((held.reason(), held.next_ms), (QueueReason::Held, 0));
    assert_eq!(change(&node, &ann, QueueAction::Release, from(1)).await.scheduled, 2);
    assert_eq!(list(&node, &ann, from(1)).await, before, "it keeps its time");

    let one_recipient = QueueFilter {
        recipient: Some("u0@far.example".to_owned()),
        ..from(1)
    };
    let partly = change(&node, &ann, QueueAction::Remove, one_recipient).await;
    assert_eq!((partly.dropped, partly.waiting), (0, 1));
    assert_eq!(change(&node, &ann, QueueAction::Remove, from(1)).await.dropped, 2);
    assert_eq!(list(&node, &ann, from(1)).await, []);
    assert_eq!(list(&node, &bob, from(2)).await, of_bob);
}

#[tokio::test]
async fn retry_and_the_calls_of_older_tools_leave_scheduled_mail_alone() {
    let node = node_at_latest_level(1).await;
    let ann = user(&node, 1).await.0;
    schedule(&ann, 1, 1).await;
    let before = list(&node, &ann, from(1)).await;
    for action in [QueueAction::Retry, QueueAction::Bounce] {
        assert_eq!(change(&node, &ann, action, from(1)).await, QueueChanged::default());
    }
    for action in [QueueAction::Retry, QueueAction::Hold, QueueAction::Remove] {
        let call = ChangeQueue {
            group: ann.group().0,
            action,
            filter: from(1),
            redirect: None,
        };
        let changed = admin::internals::queue::change_all(&node.services.delivery, &call)
            .await
            .unwrap();
        assert_eq!(changed, QueueChanged::default());
    }
    assert_eq!(list(&node, &ann, from(1)).await, before);
}

#[tokio::test]
async fn new_password_holds_mail_from_before_the_upgrade_until_it_is_released_by_name() {
    let node = node_at_latest_level(1).await;
    let ann = user(&node, 1).await.0;
    schedule(&ann, 1, 1).await;
    hold_after_new_password(&ann).await;
    let by_reason = QueueFilter {
        reason: Some(QueueReason::Password),
        ..from(1)
    };
    for (is_locked, filter, expected) in [
        (false, from(1), QueueReason::Password),
        (true, by_reason.clone(), QueueReason::Password),
        (false, by_reason, QueueReason::Scheduled),
    ] {
        let lock = update_account(ann.id(), &[LoginChange::Locked(is_locked)]);
        node.services.directory.change(lock).await.unwrap();
        let changed = change(&node, &ann, QueueAction::Release, filter).await;
        assert_eq!(changed.waiting, usize::from(expected == QueueReason::Password));
        assert_eq!(list(&node, &ann, from(1)).await[0].reason(), expected);
    }
}

#[tokio::test]
async fn pages_list_every_scheduled_message_once() {
    let node = node_at_latest_level(1).await;
    let ann = user(&node, 1).await.0;
    schedule(&ann, 1, QUEUE_ROWS_MAX).await;
    let last = schedule(&ann, 2, 1).await;
    let mut call = list_call(&ann, QueueFilter::default());
    let first = page(&node.services.delivery, &call).await.unwrap();
    assert_eq!((first.rows.len(), first.more), (QUEUE_ROWS_MAX, true));
    call.after = first.next;
    let second = page(&node.services.delivery, &call).await.unwrap();
    assert_eq!((second.rows.len(), second.more), (1, false));
    assert_eq!(second.rows[0].id, last.to_string());
}

#[tokio::test]
async fn below_its_level_the_list_is_refused_and_a_new_password_changes_nothing() {
    let node = node_at_jmap_level(1).await;
    let ann = user(&node, 1).await.0;
    schedule(&ann, 1, 1).await;
    let listed = page(&node.services.delivery, &list_call(&ann, from(1))).await;
    assert_eq!(listed.unwrap_err().kind(), FailureKind::Refused);
    hold_after_new_password(&ann).await;
    assert!(ann.unfinished_submissions().await.unwrap()[0].1.is_scheduled());
}

/// Ends the access of Ann to the office in one way. Returns whether every step has succeeded.
async fn end_access(node: &AdminNode, event: &str) -> bool {
    let address = "ann@demo.test".to_owned();
    match event {
        "revoke" => {
            let call = RevokeAccess {
                address: "office@demo.test".to_owned(),
                grantee: GranteeName::Account(address),
                collection: None,
            };
            node.call(call).await.warnings.is_empty()
        }
        "secure" => {
            let call = SecureAccount {
                address,
                password: Some(admin_api::Password("lantern gravel mitten orbit".to_owned())),
                must_change: false,
            };
            node.call(call).await.is_complete()
        }
        "leave" => {
            let call = LeaveAccount {
                address,
                reply: None,
                colleague: None,
                successor: None,
                successor_end_date: None,
            };
            node.call(call).await.is_complete()
        }
        _ => node.call(RemoveAccount { address }).await.is_complete(),
    }
}

#[tokio::test]
async fn mail_that_a_delegate_has_scheduled_is_on_their_list_and_is_held_when_their_access_ends() {
    for event in ["revoke", "secure", "leave", "remove"] {
        let node = AdminNode::new().await;
        let office = Box::pin(add_office(&node.node.services)).await;
        for (number, address) in [(1, "ann@demo.test"), (2, "bob@demo.test")] {
            let account = node.account(address).await;
            let share = set_share(
                office.id(),
                Grantee::Account(account),
                Rights::PRESET_WRITE,
                SendRight::As,
            );
            node.node.services.directory.change(share).await.unwrap();
            let delegate = SubmissionDelegate {
                account,
                password_version: 0,
            };
            Box::pin(schedule_by(&office, Some(delegate), number, 1)).await;
        }
        let address = "ann@demo.test".to_owned();
        let mut items = node.call(GetAccountItems { address }).await.items;
        items.retain(|item| item.kind == "scheduled_mail");
        assert!(
            matches!(&items[..], [only] if only.detail.starts_with("in office@demo.test: to <u0@far.example>")),
            "{items:?}"
        );

        assert!(Box::pin(end_access(&node, event)).await, "{event}");
        let submissions = office.unfinished_submissions().await.unwrap();
        let are_held = Vec::from_iter(submissions.iter().map(|(_, row)| row.hold().is_some()));
        assert_eq!(are_held, [true, false], "{event}");
    }
}
