//! A merge copies what only a former primary has, and nothing that the live account has had.

use std::time::Duration;

use mail_model::{MailboxId, SystemFlags};
use mailstore::command::{
    AnyCommand, CloseDeliveries, CloseScope, ClosedDelivery, CollectionOperation, EnqueueOutbound, Enqueued,
    QueuedRecipient,
};
use mailstore::front::{Freshness, LostCommands, NewMessage, OutboundKeys, RestoreFilter};
use mailstore::record::Hold;
use mailstore::state::{BodySource, INBOX};
use mailstore::testing::{ANN, Cluster, DATE, MailReplica, ONE, flags, message, name, outgoing, uid};
use mailstore::{Account, DeliveryKey, codec};

use super::contacts::builders::{DEFAULT, delete, put};
use super::full_accounts::expunge;
use super::restore::{FreeSpace, IN_PLACE};

/// Two histories of one group. In both, INBOX has messages 1 to 6, the folder Old has message 7, and there is one card.
struct Sites {
    former: Cluster,
    promoted: Cluster,
    since_ms: u64,
}

impl Sites {
    async fn new() -> Self {
        let (former, ann) = Cluster::with_account(ANN).await;
        for number in 1..=6 {
            append(&former, INBOX, number).await;
        }
        append(&former, ann.create(name("Old")).await.unwrap(), 7).await;
        change_cards(&former, put(DEFAULT, "old", "1")).await;
        let (promoted, since_ms) = (former.fork(ONE), former.now_ms(ONE) + 1_000);
        former.advance_time(ONE, Duration::from_secs(2));
        promoted.replica(ONE, |replica| replica.now_ms = since_ms + 60_000);
        Self {
            former,
            promoted,
            since_ms,
        }
    }

    /// Merges, and lists the folders that have mail or are named New, as in `INBOX:2`.
    async fn merge(&self) -> String {
        let (kept, live) = (account(&self.former), account(&self.promoted));
        let mut lost = kept
            .writes_since(self.since_ms, &LostCommands::default())
            .await
            .unwrap();
        live.remove_known(&mut lost).await.unwrap();
        let filter = RestoreFilter {
            only_lost: Some(lost),
            ..RestoreFilter::default()
        };
        let selection = live.select_to_restore(&kept, &filter, &IN_PLACE).await.unwrap();
        let mut space = FreeSpace(u64::MAX);
        live.restore(&kept, &selection, &mut space, drop).await.unwrap();
        let cards = live.books().restore(&kept, &selection, "Merged", &mut space);
        cards.await.unwrap();
        self.promoted.check(ONE, &[ANN]);
        let mailboxes = live.list(Freshness::Latest).await.unwrap().mailboxes.into_iter();
        let listed = mailboxes.filter(|info| info.messages > 0 || info.name.starts_with("New"));
        Vec::from_iter(listed.map(|info| format!("{}:{}", info.name, info.messages))).join(" ")
    }

    async fn card_names(&self) -> Vec<String> {
        let items = account(&self.promoted).books().item_rows().await.unwrap();
        items.into_iter().map(|item| item.place.name).collect()
    }
}

fn account(cluster: &Cluster) -> Account {
    cluster.mailstore().account(ANN, ONE)
}

async fn append(cluster: &Cluster, mailbox: MailboxId, number: u64) {
    let new_message = NewMessage {
        body: cluster.body(&[ONE], &message(number)).await,
        flags: flags(SystemFlags::SEEN, &["red"]),
        date: DATE,
        pop3: None,
    };
    account(cluster).append(mailbox, new_message).await.unwrap();
}

async fn change_cards(cluster: &Cluster, operation: impl Into<CollectionOperation>) {
    account(cluster).books().run(operation.into()).await.unwrap();
}

#[tokio::test]
async fn an_unchanged_account_has_no_lost_writes() {
    let sites = Sites::new().await;
    let lost = account(&sites.former)
        .writes_since(sites.since_ms, &LostCommands::default())
        .await
        .unwrap();
    assert!(lost.is_empty(), "{lost:?}");
}

#[tokio::test]
async fn merge_adds_the_lost_writes_and_not_what_was_deleted_since() {
    let sites = Sites::new().await;
    let (kept, live) = (account(&sites.former), account(&sites.promoted));
    for number in 10..15 {
        append(&sites.former, INBOX, number).await;
    }
    append(&sites.former, kept.create(name("New")).await.unwrap(), 20).await;
    kept.create(name("New and empty")).await.unwrap();
    change_cards(&sites.former, put(DEFAULT, "new", "2")).await;
    expunge(&live, INBOX, &[uid(1)]).await;
    live.delete(name("Old")).await.unwrap();
    change_cards(&sites.promoted, delete(DEFAULT, "old")).await;

    for _ in 0..2 {
        assert_eq!(sites.merge().await, "INBOX:10 New:1 New and empty:0");
        assert_eq!(sites.card_names().await, ["new"]);
    }
}

#[tokio::test]
async fn a_repeated_merge_leaves_out_merged_mail_that_was_deleted() {
    let sites = Sites::new().await;
    append(&sites.former, INBOX, 10).await;
    assert_eq!(sites.merge().await, "INBOX:7 Old:1");
    expunge(&account(&sites.promoted), INBOX, &[uid(7)]).await;
    assert_eq!(sites.merge().await, "INBOX:6 Old:1");
}

#[tokio::test]
async fn a_message_that_both_sites_have_received_is_not_merged() {
    let sites = Sites::new().await;
    append(&sites.former, INBOX, 10).await;
    append(&sites.promoted, INBOX, 10).await;
    assert_eq!(sites.merge().await, "INBOX:7 Old:1");
}

#[tokio::test]
async fn queued_mail_is_merged_once_and_outbound_mail_is_held() {
    let Sites { former, promoted, .. } = Sites::new().await;
    let recipient = QueuedRecipient {
        account: ANN,
        group: ONE,
        prefix: Vec::new(),
        key: DeliveryKey([1; 16]),
        recipient: "ann@a.org".to_owned(),
        enforces_quota: false,
        requested_dsn: None,
        is_junk: false,
        calendar_author: None,
    };
    former.enqueue(ONE, &message(10), "bob@b.org", recipient);
    former
        .submit_outgoing(&message(11), outgoing(&["x@b.org", "y@c.org"]))
        .await;
    let (queue, outbound) = (former.mailstore().queue(ONE), former.mailstore().outbound(ONE));
    let (deliveries, entries) = (queue.page(None).await.unwrap(), outbound.page(None).await.unwrap());
    let store = promoted.mailstore();
    for is_first in [true, false] {
        let queued = store.restore_queued(ONE, (&queue, &deliveries[0]), (ANN, ONE));
        assert_eq!(queued.await.unwrap(), is_first);
        for entry in &entries {
            let restored = store
                .restore_outbound(ONE, (&outbound, entry), &OutboundKeys::default())
                .await;
            assert_eq!(restored.unwrap(), is_first);
        }
    }
    assert_eq!(store.queue(ONE).page(None).await.unwrap().len(), 1);
    let merged = store.outbound(ONE).page(None).await.unwrap();
    let holds = Vec::from_iter(merged.iter().map(|entry| entry.row.hold));
    assert_eq!(holds, [Some(Hold::Restored); 2]);
}

#[tokio::test]
async fn mail_that_both_sites_have_queued_under_an_open_key_leaves_once() {
    let Sites { former, promoted, .. } = Sites::new().await;
    former.submit_outgoing(&message(11), outgoing(&["x@b.org"])).await;
    promoted.submit_outgoing(&message(11), outgoing(&["y@b.org"])).await;
    let (outbound, store) = (former.mailstore().outbound(ONE), promoted.mailstore());
    let entry = outbound.page(None).await.unwrap().remove(0);
    let body = store.outbound(ONE).page(None).await.unwrap()[0].message.body;
    let (delivery, key) = (entry.id.delivery, DeliveryKey([1; 16]));
    let command = EnqueueOutbound {
        source: BodySource::Stored { body },
        delivery,
        date: DATE,
        received_ms: 0,
        message_id: None,
        envelope: entry.message.envelope.clone(),
        recipients: vec![(outgoing(&["x@b.org"]).recipients.remove(0), key)],
        allowance: None,
        stored_sender: None,
        bounce_for: None,
    };
    let mut keys = OutboundKeys::default();
    keys.add_payload(&codec::encode(&AnyCommand::from(command.clone())));
    promoted.advance_time(ONE, Duration::from_secs(1));
    let released = promoted.replica(ONE, |replica| replica.apply(command, None));
    assert_eq!(released.unwrap(), Enqueued::Queued);
    promoted.advance_time(ONE, Duration::from_secs(1));
    assert!(!store.restore_outbound(ONE, (&outbound, &entry), &keys).await.unwrap());

    // Once the key was closed, the same text is another message.
    let deliveries = vec![ClosedDelivery {
        account: ANN,
        key,
        delivery,
        scope: CloseScope::Outbound,
        acknowledged_ms: 0,
    }];
    keys.add_payload(&codec::encode(&AnyCommand::from(CloseDeliveries { deliveries })));
    assert!(store.restore_outbound(ONE, (&outbound, &entry), &keys).await.unwrap());
}

#[tokio::test]
async fn shared_account_names_what_only_the_former_site_has_removed() {
    let sites = Sites::new().await;
    let (kept, live) = (account(&sites.former), account(&sites.promoted));
    let names = async |shares_all: bool| {
        live.shared_with_removed(&kept, sites.since_ms, shares_all)
            .await
            .unwrap()
    };
    change_cards(&sites.promoted, put(DEFAULT, "new", "2")).await;
    assert_eq!(names(true).await.len(), 0);
    expunge(&kept, INBOX, &[uid(1)]).await;
    change_cards(&sites.former, delete(DEFAULT, "old")).await;
    assert_eq!((names(false).await.len(), names(true).await.len()), (0, 2));
}
