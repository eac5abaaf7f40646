//! Tests of queue listing and changes, against an in-memory node.

mod held;
mod of_account;
mod scheduled;
mod survey;
mod undeliverable;

use admin::internals::queue::scan::Scan;
use admin::internals::queue::{change_all, page};
use admin_api::{ChangeQueue, ListQueue, QueueAction, QueueFilter, QueueReason};
use delivery::{Origin, Transaction};
use mail_model::{Domain, ForwardPath, GroupId, Host, Mailbox, MessageDsn, RecipientDsn, ReversePath};
use mailstore::limits::QUEUE_PAGE;
use net::peer::Peer;
use node_testing::{TestNode, node_with_outbound};

/// Sends a message from a relay host to `u0@DOMAIN`, `u1@DOMAIN` and so on. Returns the group that queues the message.
async fn queue(node: &TestNode, domain: &str, recipients: usize) -> u32 {
    let peer = Peer::Ip([10, 1, 2, 3].into());
    let origin = Origin {
        service: "smtp",
        protocol: "ESMTP".to_owned(),
        peer,
        submitter: None,
        relayer: node.services.delivery.relay_policy.relay_host(peer),
        is_secure: false,
        hello: None,
        replies_per_recipient: false,
        refusal_outcome: |refusal| panic!("{refusal:?}"),
    };
    let mut transaction = Transaction::new(
        node.services.delivery.clone(),
        origin,
        ReversePath::Null,
        MessageDsn::default(),
        None,
    );
    for number in 0..recipients {
        let to = Mailbox::new(format!("u{number}"), Host::Domain(Domain::new(domain).unwrap())).unwrap();
        transaction
            .add_recipient(ForwardPath::Mailbox(to), RecipientDsn::default())
            .await
            .unwrap();
    }
    let mut message = transaction.start_message().await;
    message.push(b"Subject: x\r\n\r\n").await;
    transaction.deliver(message, 14).await;
    let store = &node.services.delivery.store;
    for group in store.outbound_groups() {
        if store.outbound(group).summary().await.unwrap().rows > 0 {
            return group.0;
        }
    }
    panic!("nothing is queued")
}

#[tokio::test]
async fn pages_list_every_delivery_once() {
    let node = node_with_outbound(0).await;
    let mut group = 0;
    for number in 0..=QUEUE_PAGE {
        group = queue(&node, &format!("d{number}.example"), 1).await;
    }
    let group = GroupId(group);
    let mut scan = Scan::new(&node.services.delivery.store, &node.services.delivery.directory, group);
    let first = scan.next().await.unwrap().unwrap();
    let (filter, after) = (QueueFilter::default(), Some(scan.cursor()));
    let second_page = page(
        &node.services.delivery,
        ListQueue {
            group: group.0,
            filter,
            after,
        },
    )
    .await
    .unwrap();
    assert_eq!(
        (first.len(), second_page.rows.len(), second_page.more),
        (QUEUE_PAGE, 1, false)
    );
    assert!(!first.contains(&second_page.rows[0]));
}

#[tokio::test]
async fn queue_change_affects_only_selected_deliveries() {
    let node = node_with_outbound(0).await;
    queue(&node, "a.example", 2).await;
    let group = queue(&node, "b.example", 4).await;
    let change = async |action, filter: &str| {
        let filter = serde_json::from_str(&format!("{{\"ids\": [], {filter}}}")).unwrap();
        let changed = change_all(
            &node.services.delivery,
            &ChangeQueue {
                group,
                action,
                filter,
                redirect: None,
            },
        )
        .await
        .unwrap();
        let (filter, after) = (QueueFilter::default(), None);
        let remaining = page(&node.services.delivery, ListQueue { group, filter, after })
            .await
            .unwrap()
            .rows;
        let count = |reason| remaining.iter().filter(|row| row.reason() == reason).count();
        (
            changed,
            [QueueReason::New, QueueReason::Held, QueueReason::Allowance].map(count),
        )
    };
    let (changed, remaining) = change(QueueAction::Remove, r#""recipient": "u0@a.example""#).await;
    assert_eq!((changed.dropped, changed.waiting, remaining), (0, 1, [2, 0, 4]));
    let (changed, remaining) = change(QueueAction::Hold, r#""domain": "a.example""#).await;
    assert_eq!((changed.held, remaining), (2, [0, 2, 4]));
    let (changed, remaining) = change(QueueAction::Release, r#""from": "10.1.2.3", "reason": "allowance""#).await;
    assert_eq!((changed.due, remaining), (4, [4, 2, 0]));
    let (changed, remaining) = change(QueueAction::Remove, r#""reason": "held""#).await;
    assert_eq!((changed.dropped, remaining), (2, [4, 0, 0]));
    let (changed, remaining) = change(QueueAction::Bounce, r#""domain": "b.example""#).await;
    assert_eq!((changed.removed, remaining), (4, [0, 0, 0]));
}
