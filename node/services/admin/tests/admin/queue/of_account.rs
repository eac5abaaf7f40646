//! Tests of the search for the queued mail of one account.

use admin::internals::queue::of_account::{Found, Search};
use mail_model::{AccountId, GroupId};
use mailstore::DeliveryId;
use mailstore::command::OutboundChange;
use mailstore::front::{Delivery, Outgoing};
use mailstore::record::Originator;
use mailstore::testing::{DATE, forwarded, outgoing};
use node_base::clock::now_ms;
use node_testing::{TestNode, node_at_latest_level};

use super::scheduled::user;

async fn enqueue(node: &TestNode, group: GroupId, originator: Originator, mut mail: Outgoing) {
    (mail.group, mail.envelope.originator) = (group, originator);
    let store = &node.services.store;
    let mut writer = store.body_writer([group]);
    let text = format!("Subject: {}\r\n\r\n", DeliveryId::random());
    writer.push(text.as_bytes()).await.unwrap();
    let delivery = Delivery {
        id: DeliveryId::random(),
        date: DATE,
        received_ms: now_ms(),
        sender: Some("other@test.example".to_owned()),
        message_id: None,
        may_queue: true,
        outgoing: Some(mail),
        author: None,
    };
    let delivered = Box::pin(store.deliver(writer.finish().await.unwrap(), &delivery, &[])).await;
    delivered.outgoing.unwrap().unwrap();
}

fn redirect(recipient: &str, account: AccountId) -> Outgoing {
    let mut mail = forwarded(&[recipient]);
    mail.recipients[0].forwarded.as_mut().unwrap().account = Some(account);
    mail
}

/// The recipients, sorted, each with whether it is held.
fn recipients(found: &Found) -> Vec<(&str, bool)> {
    let mut all = Vec::from_iter(
        found
            .messages
            .iter()
            .map(|it| (it.first.recipient.as_str(), it.is_held)),
    );
    all.sort_unstable();
    all
}

#[tokio::test]
async fn sent_and_redirected_mail_and_replies_are_found_held_and_erased_in_every_group() {
    let node = node_at_latest_level(2).await;
    let ((ann, ann_record), (bob, bob_record)) = (user(&node, 1).await, user(&node, 2).await);
    let mut groups = node.services.store.outbound_groups().into_iter();
    let (own, other) = (ann.group(), groups.find(|group| *group != ann.group()).unwrap());
    let via = |name: &str| Originator::Forwarding(name.to_owned());
    enqueue(&node, own, Originator::Account(ann.id()), outgoing(&["a@far.example"])).await;
    enqueue(&node, other, via("demo.test"), redirect("b@far.example", ann.id())).await;
    enqueue(&node, other, via("user1@demo.test"), outgoing(&["c@far.example"])).await;
    enqueue(
        &node,
        other,
        Originator::Account(bob.id()),
        outgoing(&["d@far.example"]),
    )
    .await;

    let context = &node.services.delivery;
    let search = Search::new(context, ann.id(), &ann_record).await.unwrap();
    let sample = search.sample(context.store.outbound_groups(), 1).await;
    assert_eq!(recipients(&sample), [("a@far.example", false)]);
    assert!(sample.unsearched.contains(&other));

    assert!(Box::pin(search.change(OutboundChange::Hold, |_| true)).await.is_empty());
    let expected = ["a@far.example", "b@far.example", "c@far.example"].map(|to| (to, true));
    assert_eq!(recipients(&search.all().await), expected);

    node.services.store.erase_held_outbound(ann.id()).await.unwrap();
    assert_eq!(recipients(&search.all().await), [("c@far.example", true)]);
    let of_bob = Search::new(context, bob.id(), &bob_record).await.unwrap();
    assert_eq!(recipients(&of_bob.all().await), [("d@far.example", false)]);
}

#[tokio::test]
async fn replies_of_another_owner_of_the_address_are_not_found() {
    let node = node_at_latest_level(1).await;
    let (ann, mut record) = user(&node, 1).await;
    let originator = Originator::Forwarding("user1@demo.test".to_owned());
    enqueue(&node, ann.group(), originator, outgoing(&["a@far.example"])).await;
    let context = &node.services.delivery;
    for (id, created_ms) in [(AccountId(9_999), 0), (ann.id(), u64::MAX)] {
        record.created_ms = created_ms;
        let search = Search::new(context, id, &record).await.unwrap();
        assert!(search.all().await.messages.is_empty());
    }
}
