//! Tests of finding and removing messages, against an in-memory node.

use std::collections::BTreeSet;

use admin::internals::failure::ApiError;
use admin::internals::messages::{MailAccess, filter};
use admin::limits::MESSAGE_ROWS_MAX;
use admin_api::{
    FailureKind, FindMessages, FoundMessages, MessageFilter, MessageRow, RemovalOutcome, RemovalTarget, RemoveMessages,
    SearchedAccount,
};
use cluster_directory::testing::address;
use cluster_directory::{PolicyChange, Read, SetPolicy};
use delivery::{Origin, Transaction};
use list_server::Lists;
use mail_model::{
    FlagSet, ForwardPath, GroupId, InternalDate, Mailbox, MailboxId, MessageDsn, NodeId, RecipientDsn, ReversePath,
    SystemFlags, Uid,
};
use mailbox::MailLayer;
use mailstore::Account;
use mailstore::command::StoreMode;
use mailstore::front::{DeletedFilter, Freshness, NewMessage, RestoreFilter, RestoreMode, RestoreSpace};
use mailstore::testing::name;
use net::peer::Peer;
use node_base::events::Journal;
use node_testing::faults::{Fault, FaultyNode, with_faults};
use node_testing::node_at_latest_level;
use serde_json::json;
use tokio::time::Instant;

const ANN: &str = "user1@demo.test";
const BOB: &str = "user2@demo.test";
const LIST: &str = "news@demo.test";
const PHISH: &str = "From: Bank <it@bank.example>\nSubject: Verify your account\nMessage-ID: <1@bank.example>";
const OTHER: &str =
    "From: edit@bank.example\nSubject: Lunch\nMessage-ID: <11@bank.example>\nReferences: <1@bank.example>";
const ARRIVED_S: i64 = 1_790_000_000;

struct World {
    node: FaultyNode,
    access: MailAccess,
    _dir: tempfile::TempDir,
}

fn by_subject(text: &str) -> MessageFilter {
    MessageFilter {
        subject: Some(text.to_owned()),
        ..MessageFilter::default()
    }
}

fn terms(json: serde_json::Value) -> MessageFilter {
    serde_json::from_value(json).unwrap()
}

fn flags(system: SystemFlags) -> FlagSet {
    let keywords = Vec::new();
    FlagSet { system, keywords }
}

fn uid(number: u32) -> Uid {
    Uid::new(number).unwrap()
}

fn text_of(header: &str) -> String {
    format!("{header}\n\nText {}.\n", rand::random::<u64>()).replace('\n', "\r\n")
}

impl World {
    async fn new() -> Self {
        let node = with_faults(node_at_latest_level(2).await);
        let (services, dir) = (node.services.clone(), tempfile::tempdir().unwrap());
        let access = MailAccess {
            directory: services.directory.clone(),
            store: services.store.clone(),
            mail: MailLayer {
                zone: services.delivery.zone.clone(),
                screening: services.screening.clone(),
                budgets: services.budgets.clone(),
                index: mailbox::Index::default(),
            },
            lists: Lists::new(services.delivery.clone(), None),
            journal: Journal::open(dir.path(), NodeId([1; 16])),
            administrator: "eve".to_owned(),
        };
        Self {
            node,
            access,
            _dir: dir,
        }
    }

    async fn account(&self, text: &str) -> Account {
        let directory = &self.access.directory;
        let id = directory
            .account_of(&address(text), Read::Fresh)
            .await
            .unwrap()
            .unwrap();
        let record = directory.account(id, Read::Fresh).await.unwrap().unwrap();
        self.access.store.account(id, record.group)
    }

    async fn folder(&self, owner: &str, folder: &str) -> (Account, MailboxId) {
        let account = self.account(owner).await;
        let selected = account.mailbox(name(folder), Freshness::Latest).await.unwrap();
        (account, selected.info.id)
    }

    async fn append(&self, owner: &str, folder: &str, header: &str) {
        let (account, mailbox) = self.folder(owner, folder).await;
        let mut writer = account.body_writer();
        writer.push(text_of(header).as_bytes()).await.unwrap();
        let message = NewMessage {
            body: writer.finish().await.unwrap(),
            flags: flags(SystemFlags::NONE),
            date: InternalDate {
                utc_seconds: ARRIVED_S,
                offset_minutes: 120,
            },
            pop3: None,
        };
        Box::pin(account.append(mailbox, message)).await.unwrap();
    }

    /// Copies the messages of INBOX into it, until it has 2 to the power of `times` as many.
    async fn double_inbox(&self, owner: &str, times: u32) {
        let (account, inbox) = self.folder(owner, "INBOX").await;
        for round in 0..times {
            let uids: Vec<Uid> = (1..=1_u32 << round).map(uid).collect();
            Box::pin(account.copy(inbox, &uids, inbox)).await.unwrap();
        }
    }

    async fn page(&self, filter: &MessageFilter, addresses: &[&str], previous: &FoundMessages) -> FoundMessages {
        let call = FindMessages {
            filter: filter.clone(),
            addresses: addresses.iter().map(ToString::to_string).collect(),
            resume: previous.resume,
        };
        Box::pin(self.access.find(&call)).await.unwrap()
    }

    async fn find(&self, filter: &MessageFilter, addresses: &[&str]) -> Vec<SearchedAccount> {
        let page = self.page(filter, addresses, &FoundMessages::default()).await;
        assert_eq!((page.accounts.len(), page.resume), (addresses.len(), None));
        page.accounts
    }

    async fn rows(&self, filter: &MessageFilter, owner: &str) -> Vec<MessageRow> {
        let found = self.find(filter, &[owner]).await.remove(0);
        assert_eq!(found.error, None);
        found.messages
    }

    /// The call that removes what a search finds now.
    async fn removal(&self, filter: &MessageFilter, addresses: &[&str]) -> RemoveMessages {
        let found = self.find(filter, addresses).await.into_iter().zip(addresses);
        let targets = found.map(|(found, address)| RemovalTarget {
            address: (*address).to_owned(),
            account: found.account.unwrap(),
            messages: found.messages.iter().map(|row| row.location).collect(),
        });
        RemoveMessages {
            filter: filter.clone(),
            targets: targets.collect(),
        }
    }

    async fn remove(&self, call: &RemoveMessages) -> Result<Vec<RemovalOutcome>, ApiError> {
        Box::pin(self.access.remove(call, false)).await
    }

    /// Does what the command does that the tool prints.
    async fn undo(&self, owner: &str, outcome: &RemovalOutcome) -> u64 {
        let (first_ms, last_ms) = outcome.deleted_ms.unwrap();
        let filter = DeletedFilter {
            since_ms: Some(first_ms),
            before_ms: Some(last_ms + 1),
            with_drafts: true,
            with_copies: true,
            ..DeletedFilter::default()
        };
        let account = self.account(owner).await;
        let selection = Box::pin(account.select_deleted(&filter)).await.unwrap();
        let deadline = Instant::now() + std::time::Duration::from_secs(3_600);
        Box::pin(account.undelete(&selection, deadline))
            .await
            .processed
            .messages
    }

    async fn post(&self, header: &str) {
        let origin = Origin {
            service: "smtp",
            protocol: "ESMTP".to_owned(),
            peer: Peer::Ip([192, 0, 2, 1].into()),
            submitter: None,
            relayer: None,
            is_secure: false,
            hello: None,
            replies_per_recipient: false,
            refusal_outcome: |refusal| panic!("{refusal:?}"),
        };
        let sender = ReversePath::Mailbox(Mailbox::parse("it@bank.example").unwrap());
        let delivery = self.node.services.delivery.clone();
        let mut transaction = Transaction::new(delivery, origin, sender, MessageDsn::default(), None);
        let path = ForwardPath::Mailbox(Mailbox::parse(LIST).unwrap());
        transaction.add_recipient(path, RecipientDsn::default()).await.unwrap();
        let (mut message, text) = (
            transaction.start_message().await,
            text_of(&format!("To: {LIST}\n{header}")),
        );
        message.push(text.as_bytes()).await;
        Box::pin(transaction.deliver(message, text.len() as u64)).await;
        Box::pin(self.access.lists.settle()).await;
    }

    fn audit_lines(&self) -> Vec<String> {
        self.access.journal.end_series();
        let events = self.access.journal.pending().into_iter();
        events.flat_map(|event| event.evidence).collect()
    }
}

#[tokio::test]
async fn each_term_selects_its_messages() {
    let world = World::new().await;
    for header in [
        PHISH,
        OTHER,
        "From: =?iso-8859-1?q?J=FCrgen?= <j@x.example>\nSubject: =?utf-8?b?R3LDvMOfZQ==?=\nMessage-ID: bare@x",
        "Subject: 发票 Überweisung",
    ] {
        world.append(ANN, "INBOX", header).await;
    }
    let arrived_ms = ARRIVED_S * 1_000;
    for (json, expected) in [
        (json!({"message_id": "<1@bank.example>"}), &[1_u32][..]),
        (json!({"message_id": " 1@bank.example"}), &[1]),
        (json!({"message_id": "<bare@x>"}), &[3]),
        (json!({"message_id": "bank.example"}), &[]),
        (json!({"from": "IT@bank.example"}), &[1]),
        (json!({"from": "@bank.example"}), &[1, 2]),
        (json!({"from": "JÜRGEN"}), &[3]),
        (json!({"subject": "grüße"}), &[3]),
        (json!({"subject": "发票"}), &[4]),
        (json!({"subject": "lunch", "from": "it@bank.example"}), &[]),
        (json!({"since_ms": arrived_ms}), &[1, 2, 3, 4]),
        (json!({"since_ms": arrived_ms + 1_000}), &[]),
        (json!({"before_ms": arrived_ms}), &[]),
        (json!({"before_ms": arrived_ms + 1_000}), &[1, 2, 3, 4]),
    ] {
        let rows = world.rows(&terms(json.clone()), ANN).await;
        assert_eq!(
            Vec::from_iter(rows.iter().map(|row| row.location.uid)),
            expected,
            "{json}"
        );
    }
    let (ann, inbox) = world.folder(ANN, "INBOX").await;
    assert!(!world.rows(&by_subject("grüße"), ANN).await[0].is_read);
    let seen = flags(SystemFlags::SEEN);
    ann.store_flags(inbox, &[uid(3)], StoreMode::Add, &seen).await.unwrap();
    let row = world.rows(&by_subject("grüße"), ANN).await.remove(0);
    assert_eq!(
        (&*row.folder, &*row.from, &*row.subject, row.arrived_ms, row.is_read),
        ("INBOX", "Jürgen <j@x.example>", "Grüße", arrived_ms, true)
    );
}

#[test]
fn terms_that_select_all_mail_are_refused_for_a_removal() {
    for json in [
        json!({}),
        json!({"since_ms": 1, "before_ms": 2}),
        json!({"subject": " \u{200b}"}),
        json!({"from": "@"}),
        json!({"message_id": "<>"}),
        json!({"message_id": "<1@a> <2@a>"}),
    ] {
        assert!(filter::parse_for_removal(&terms(json.clone())).is_err(), "{json}");
    }
}

#[tokio::test]
async fn pages_have_each_match_once() {
    let world = World::new().await;
    world.append(ANN, "INBOX", PHISH).await;
    world.double_inbox(ANN, 10).await;
    world.append(ANN, "Junk", PHISH).await;
    world.append(BOB, "INBOX", PHISH).await;
    let filter = by_subject("verify");
    let first = world.page(&filter, &[ANN, BOB], &FoundMessages::default()).await;
    assert_eq!(
        (first.accounts.len(), first.accounts[0].messages.len()),
        (1, MESSAGE_ROWS_MAX)
    );
    let second = world.page(&filter, &[ANN, BOB], &first).await;
    assert_eq!((second.accounts[1].messages.len(), second.resume), (1, None));
    let rows = [&first.accounts[0].messages[..], &second.accounts[0].messages[..]].concat();
    let locations = BTreeSet::from_iter(rows.iter().map(|row| row.location));
    assert_eq!((rows.len(), locations.len()), (1_025, 1_025));
}

#[tokio::test]
async fn accounts_that_cannot_be_searched_are_named_and_stop_no_other() {
    let world = World::new().await;
    world.append(BOB, "INBOX", PHISH).await;
    let (ann, bob) = (world.account(ANN).await, world.account(BOB).await);
    assert_ne!(ann.group(), bob.group());
    world.node.groups.set(ann.group(), Fault::NoLeader);
    let found = world.find(&by_subject("verify"), &[ANN, "nobody@demo.test", BOB]).await;
    let results = Vec::from_iter(found.iter().map(|found| (found.error.is_some(), found.messages.len())));
    assert_eq!(results, [(true, 0), (true, 0), (false, 1)]);
}

#[tokio::test]
async fn removal_takes_only_what_was_shown_and_is_audited_and_can_be_undone() {
    let world = World::new().await;
    for (owner, folder, header) in [
        (ANN, "INBOX", PHISH),
        (ANN, "INBOX", OTHER),
        (ANN, "Junk", PHISH),
        (BOB, "INBOX", PHISH),
    ] {
        world.append(owner, folder, header).await;
    }
    // Neither the owner's own mark nor this node's copy of the policy matters.
    let (ann, inbox) = world.folder(ANN, "INBOX").await;
    let deleted = flags(SystemFlags::DELETED);
    ann.store_flags(inbox, &[uid(2)], StoreMode::Add, &deleted)
        .await
        .unwrap();
    world.access.store.set_retain_deleted(false);
    let filter = by_subject("verify");
    let call = world.removal(&filter, &[ANN, BOB]).await;
    world.append(BOB, "INBOX", PHISH).await;

    let preview = Box::pin(world.access.remove(&call, true)).await.unwrap();
    assert_eq!((preview[0].removed, world.rows(&filter, ANN).await.len()), (2, 2));
    let outcomes = world.remove(&call).await.unwrap();
    assert_eq!((outcomes[0].removed, outcomes[1].removed), (2, 1));
    assert!(
        outcomes
            .iter()
            .all(|outcome| outcome.left.is_empty() && outcome.failure.is_none())
    );
    assert_eq!(world.rows(&MessageFilter::default(), ANN).await[0].subject, "Lunch");
    assert!(world.rows(&filter, ANN).await.is_empty());
    assert_eq!(world.rows(&filter, BOB).await[0].location.uid, 2);

    let lines = world.audit_lines();
    for start in [
        r#"message find filter={"subject":"verify"}"#,
        "message found",
        "message removed",
    ] {
        let line = format!("{start} addresses={:?}", [ANN, BOB]);
        assert!(lines.contains(&line), "{line} is not in {lines:?}");
    }
    let repeated = world.remove(&call).await.unwrap().remove(0);
    assert!(
        repeated.removed == 0 && repeated.left[0].starts_with("2 moved or deleted"),
        "{repeated:?}"
    );
    assert_eq!(world.undo(ANN, &outcomes[0]).await, 2);
    assert_eq!(world.rows(&filter, ANN).await.len(), 2);
}

#[tokio::test]
async fn nothing_is_removed_that_does_not_match_or_while_undelete_is_off() {
    let world = World::new().await;
    world.append(ANN, "INBOX", OTHER).await;
    let call = world.removal(&by_subject("lunch"), &[ANN]).await;
    let with_filter = |filter| RemoveMessages { filter, ..call.clone() };
    assert_eq!(
        world.remove(&with_filter(by_subject("verify"))).await.unwrap()[0].removed,
        0
    );
    let refusal = world.remove(&with_filter(MessageFilter::default())).await.unwrap_err();
    assert_eq!(refusal.kind(), FailureKind::Refused);

    let changes = vec![PolicyChange::UndeleteDays(0)];
    world.access.directory.change(SetPolicy { changes }).await.unwrap();
    let refusal = world.remove(&call).await.unwrap_err();
    assert!(refusal.to_string().starts_with("undelete is off"), "{refusal}");
    assert_eq!(world.rows(&call.filter, ANN).await.len(), 1);
}

#[tokio::test]
async fn removal_never_displaces_the_owners_deleted_mail() {
    let world = World::new().await;
    // 128 copies of 1 MB leave 6.2 MB of the smallest limit, which is 128 MiB.
    let large =
        |header: &str, megabytes: usize| format!("{header}\n\n{}", format!("{:98}\n", "x").repeat(10_000 * megabytes));
    world.append(ANN, "INBOX", &large(OTHER, 1)).await;
    world.double_inbox(ANN, 7).await;
    world.append(ANN, "Junk", &large(PHISH, 7)).await;
    world.append(ANN, "Junk", PHISH).await;
    let (ann, inbox) = world.folder(ANN, "INBOX").await;
    let copies: Vec<Uid> = (1..=128).map(uid).collect();
    ann.delete_retaining(inbox, &copies).await.unwrap();
    ann.set_quota(Some(1)).await.unwrap();

    let call = world.removal(&by_subject("verify"), &[ANN]).await;
    let outcome = world.remove(&call).await.unwrap().remove(0);
    assert!(
        outcome.left[0].starts_with("1 in Junk: the account's undelete is full"),
        "{outcome:?}"
    );
    assert_eq!((outcome.removed, world.rows(&call.filter, ANN).await.len()), (1, 1));
    let usage = world.access.store.usage(ann.group(), vec![ann.id()]).await.unwrap();
    assert_eq!(usage[0].1.deleted.unwrap().messages, 129);
}

struct EndlessSpace;

impl RestoreSpace for EndlessSpace {
    async fn reserve(&mut self, _: GroupId, _: u64) -> Result<(), String> {
        Ok(())
    }
}

#[tokio::test]
async fn mail_in_a_restored_folder_is_named_and_stays() {
    let world = World::new().await;
    world.append(BOB, "INBOX", PHISH).await;
    let (ann, backup) = (world.account(ANN).await, world.account(BOB).await);
    let mode = RestoreMode::Beside {
        top: "Restored".to_owned(),
        lifetime_ms: 86_400_000,
        is_visible: true,
    };
    let everything = RestoreFilter::default();
    let selection = Box::pin(ann.select_to_restore(&backup, &everything, &mode))
        .await
        .unwrap();
    Box::pin(ann.restore(&backup, &selection, &mut EndlessSpace, drop))
        .await
        .unwrap();

    let call = world.removal(&by_subject("verify"), &[ANN]).await;
    let outcome = world.remove(&call).await.unwrap().remove(0);
    assert!(outcome.left[0].starts_with("1 in Restored/INBOX: "), "{outcome:?}");
    assert_eq!((outcome.removed, world.rows(&call.filter, ANN).await.len()), (0, 1));
}

#[tokio::test]
async fn removal_reaches_the_archive_the_digest_and_the_held_posts_of_a_list() {
    let world = World::new().await;
    let setting = |key: &str, value: &str| (key.to_owned(), value.to_owned());
    let settings = [setting("who-may-post", "anyone"), setting("digest", "daily")];
    let list = Box::pin(world.access.lists.create(&address(LIST), &settings))
        .await
        .unwrap();
    // The second post with the same Message-ID is held.
    for header in [PHISH, PHISH, OTHER] {
        Box::pin(world.post(header)).await;
    }
    let state = async || {
        let (status, posts) = (
            list.status().await.unwrap(),
            list.latest_posts(None, None, 9).await.unwrap(),
        );
        (status.held, status.digest, posts.len())
    };
    assert_eq!(state().await, (1, 2, 2));

    let call = world
        .removal(&terms(json!({"message_id": "1@bank.example"})), &[LIST])
        .await;
    let outcome = world.remove(&call).await.unwrap().remove(0);
    assert_eq!((outcome.removed, outcome.left.len(), &outcome.failure), (3, 0, &None));
    Box::pin(world.access.lists.settle()).await;
    assert_eq!(state().await, (0, 1, 1));
    assert_eq!(list.account.check().await.unwrap().findings, [""; 0]);

    assert_eq!(world.undo(LIST, &outcome).await, 3);
    Box::pin(world.access.lists.settle()).await;
    assert_eq!(
        state().await,
        (0, 1, 2),
        "the post is archived again, and nothing is sent"
    );
}
