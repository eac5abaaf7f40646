//! A merge from the retired replicas of one node into the groups of another, which stands for the promoted site.

use std::collections::BTreeMap;
use std::time::Duration;

use admin::testing::{AdminNode, certificate};
use admin_api::{DirectoryChanges, FailureCode, GetRestore, RestoredAccount, StartMerge};
use backup::{KeptReplica, Merge, MergeMode, directory_changes};
use cluster_directory::{Fork, GroupMerge, Read, RecoverFromReplica, SiteMerge};
use mail_model::{AccountId, Address, FlagSet, GroupId, LogIndex, MailboxName, ReplicaId};
use mailstore::Account;
use mailstore::front::{Freshness, NewMessage};
use mailstore::testing::{DATE, message};
use serde_json::json;

const ANN: &str = "ann@demo.test";

pub(super) async fn handle(admin: &AdminNode, id: AccountId) -> Account {
    let services = &admin.node.services;
    let account = services.directory.account(id, Read::Fresh).await.unwrap();
    services.store.account(id, account.unwrap().group)
}

async fn append(admin: &AdminNode, id: AccountId) {
    append_to(&handle(admin, id).await, "INBOX").await;
}

pub(super) async fn append_to(account: &Account, folder: &str) {
    let folder = account
        .mailbox(MailboxName::new(folder).unwrap(), Freshness::Latest)
        .await
        .unwrap();
    let mut writer = account.body_writer();
    writer.push(&message(account.id().0)).await.unwrap();
    let new_message = NewMessage {
        body: writer.finish().await.unwrap(),
        flags: FlagSet::default(),
        date: DATE,
        pop3: None,
    };
    account.append(folder.info.id, new_message).await.unwrap();
}

/// Stops a node, and retires its replicas. The first is that of the directory.
pub(super) async fn retire(former: &AdminNode) -> Vec<KeptReplica> {
    former.node.replicator.stop().await;
    let (shelf, mut kept) = (&former.node.shelf, Vec::new());
    for stored in shelf.replicas().unwrap() {
        shelf.retire_replica(stored.id).unwrap();
        kept.extend(KeptReplica::on(shelf, stored.group, stored.id).await.unwrap());
    }
    kept.sort_by_key(|replica| replica.group != GroupId::SYSTEM);
    kept
}

/// Skips the ids that the former site may have given out, as a promotion does.
pub(super) async fn promote(live: &AdminNode) {
    let command = RecoverFromReplica::of(ReplicaId(1));
    live.node.services.directory.change(command).await.unwrap();
}

/// Runs a merge. A group without a fork has lost its whole log.
pub(super) async fn merge_from(
    live: &AdminNode,
    kept: &[KeptReplica],
    forks: &BTreeMap<GroupId, Fork>,
    dry_run: bool,
) -> (DirectoryChanges, Vec<RestoredAccount>) {
    let spec = StartMerge {
        dry_run,
        ..StartMerge::default()
    };
    merge_with(live, kept, forks, spec).await
}

pub(super) async fn merge_with(
    live: &AdminNode,
    kept: &[KeptReplica],
    forks: &BTreeMap<GroupId, Fork>,
    spec: StartMerge,
) -> (DirectoryChanges, Vec<RestoredAccount>) {
    let node = live.dispatcher.context();
    let row_of = |group| GroupMerge {
        fork: forks.get(&group).copied().unwrap_or_default(),
        ..GroupMerge::default()
    };
    let mode = if spec.dry_run {
        MergeMode::DryRun
    } else {
        MergeMode::Apply
    };
    let changes = directory_changes(&kept[0], &node.directory, row_of(GroupId::SYSTEM).fork, mode);
    let changes = Box::pin(changes).await.unwrap();
    let groups = kept.iter().map(|replica| (replica.group, row_of(replica.group)));
    let merge = Merge {
        directory: node.directory.clone(),
        store: node.store.clone(),
        scheduling: node.scheduling(),
        replicator: node.local.replicator.clone(),
        state: SiteMerge {
            groups: groups.collect(),
            ..SiteMerge::default()
        },
        replicas: kept[1..].to_vec(),
        spec: StartMerge {
            lost_accounts: changes.lost_accounts.clone(),
            ..spec
        },
    };
    let job = node.restores.start_merge(merge, Box::pin(std::future::pending()));
    let call = GetRestore {
        job: job.unwrap(),
        known: 0,
        known_members: 0,
    };
    let mut report = live.call(call).await;
    while !report.is_over {
        tokio::time::sleep(Duration::from_millis(10)).await;
        report = live.call(call).await;
    }
    assert_eq!(report.trouble, None);
    (changes, report.accounts)
}

/// Runs a merge. Returns, sorted, the accounts that got mail as `address messages`, those that failed as `address!`, and those
/// that lack something as `address: kind`.
async fn merge(live: &AdminNode, kept: &[KeptReplica], dry_run: bool) -> Vec<String> {
    let (_, rows) = merge_from(live, kept, &BTreeMap::new(), dry_run).await;
    let describe = |row: &RestoredAccount| {
        assert!(row.trouble.is_none() || row.merged_group.is_none(), "{row:?}");
        let messages: u64 = row.folders.iter().map(|folder| folder.messages).sum();
        if row.trouble.is_some() {
            return Some(format!("{}!", row.address));
        }
        if let Some(left_out) = row.left_out.first() {
            return Some(format!("{}: {}", row.address, left_out.kind));
        }
        (messages > 0).then(|| format!("{} {messages}", row.address))
    };
    let mut results = Vec::from_iter(rows.iter().filter_map(describe));
    results.sort();
    results
}

#[tokio::test]
async fn merge_reaches_removed_and_recreated_accounts_but_no_erased_one() {
    let (former, live) = (AdminNode::new().await, AdminNode::new().await);
    let mut ids = Vec::new();
    for address in ["ann@demo.test", "removed@demo.test", "erased@demo.test"] {
        let id = former.account(address).await;
        assert_eq!(live.account(address).await, id);
        append(&former, id).await;
        ids.push(id);
    }
    promote(&live).await;
    let new = former.account("new@demo.test").await;
    append(&former, new).await;
    let calls = [
        ("account/remove", json!({"address": "removed@demo.test"})),
        ("account/remove", json!({"address": "erased@demo.test"})),
        ("account/erase", json!({"account": ids[2].0})),
    ];
    live.set_up(&calls).await;
    let kept = retire(&former).await;

    let expected = [
        "ann@demo.test 1".to_owned(),
        "new@demo.test!".to_owned(),
        format!("removed account {} 1", ids[1]),
    ];
    for dry_run in [true, false] {
        assert_eq!(merge(&live, &kept, dry_run).await, expected);
    }
    let successor = live.account("new@demo.test").await;
    assert_eq!(merge(&live, &kept, false).await, ["new@demo.test 1"]);
    assert_eq!(merge(&live, &kept, false).await, Vec::<String>::new());
    for id in [ids[0], successor] {
        let account = handle(&live, id).await;
        assert_eq!(account.quota(Freshness::Latest).await.unwrap().messages, 1);
    }
}

#[tokio::test]
async fn mail_of_a_new_account_does_not_reach_the_earlier_owner_of_its_address() {
    let (former, live) = (AdminNode::new().await, AdminNode::new().await);
    let removal = [("account/remove", json!({"address": ANN}))];
    assert_eq!(former.account(ANN).await, live.account(ANN).await);
    former.set_up(&removal).await;
    append(&former, former.account(ANN).await).await;
    promote(&live).await;
    let kept = retire(&former).await;

    assert_eq!(merge(&live, &kept, false).await, ["ann@demo.test!"]);
    live.set_up(&removal).await;
    live.account(ANN).await;
    assert_eq!(merge(&live, &kept, false).await, ["ann@demo.test 1"]);
}

#[tokio::test]
async fn account_that_the_former_site_has_created_and_removed_can_be_merged() {
    let (former, live) = (AdminNode::new().await, AdminNode::new().await);
    append(&former, former.account(ANN).await).await;
    former.set_up(&[("account/remove", json!({"address": ANN}))]).await;
    promote(&live).await;
    let kept = retire(&former).await;

    assert_eq!(merge(&live, &kept, false).await, ["ann@demo.test!"]);
    live.account(ANN).await;
    assert_eq!(merge(&live, &kept, false).await, ["ann@demo.test 1"]);
}

#[tokio::test]
async fn merge_lacks_a_hold_of_the_former_site_until_it_is_added_again() {
    let (former, live) = (AdminNode::new().await, AdminNode::new().await);
    assert_eq!(former.account(ANN).await, live.account(ANN).await);
    let hold = [(
        "hold/add",
        json!({"name": "smith", "reason": "lawsuit", "accounts": [ANN]}),
    )];
    former.set_up(&hold).await;
    let kept = retire(&former).await;

    for dry_run in [true, false] {
        assert_eq!(merge(&live, &kept, dry_run).await, ["ann@demo.test: hold"]);
    }
    live.set_up(&hold).await;
    assert_eq!(merge(&live, &kept, false).await, Vec::<String>::new());
}

#[tokio::test]
async fn merge_names_the_posts_that_a_list_had_not_sent() {
    let (former, live) = (AdminNode::new().await, AdminNode::new().await);
    let creation = [(
        "mailing-list/create",
        json!({"address": "news@demo.test", "settings": []}),
    )];
    former.set_up(&creation).await;
    live.set_up(&creation).await;
    let address = Address::new("news@demo.test").unwrap();
    let list = former.node.services.directory.account_of(&address, Read::Fresh).await;
    append(&former, list.unwrap().unwrap()).await;
    let kept = retire(&former).await;

    assert_eq!(merge(&live, &kept, false).await, ["news@demo.test: unsent post"]);
}

#[tokio::test]
async fn directory_changes_name_the_calls_with_an_effect_and_their_arguments_until_an_erasure() {
    let (former, live) = (AdminNode::new().await, AdminNode::new().await);
    let account = former.account(ANN).await;
    assert_eq!(live.account(ANN).await, account);
    // The second call fails, because its domain is unknown.
    for address in ["anna@demo.test", "bob@nowhere.test"] {
        let request = json!({"account": ANN, "address": address});
        let outcome = former.send(&certificate(), "account/address/add", &request).await;
        assert_eq!(outcome.is_ok(), address == "anna@demo.test");
    }
    assert!(former.dispatcher.context().audit.flush_briefly().await);
    let kept = retire(&former).await;

    let fork = Fork {
        index: LogIndex(u64::MAX),
        time_ms: 0,
    };
    let calls = async || {
        let changes = directory_changes(&kept[0], &live.node.services.directory, fork, MergeMode::DryRun);
        Box::pin(changes).await.unwrap().left_out.pop().unwrap().names
    };
    let names = calls().await;
    assert_eq!(names.len(), 1, "{names:?}");
    assert!(names[0].contains("(ann@demo.test): {"), "{names:?}");
    assert!(names[0].contains(r#""address":"anna@demo.test""#), "{names:?}");
    let erasure = [
        ("account/remove", json!({"address": ANN})),
        ("account/erase", json!({"account": account.0})),
    ];
    live.set_up(&erasure).await;
    assert!(!calls().await[0].contains("@demo.test"));
}

#[tokio::test]
async fn lost_hold_keeps_older_mail_that_the_account_lacks_and_a_retention_rule_does_not_replace_it() {
    let (former, live) = (AdminNode::new().await, AdminNode::new().await);
    let ann = former.account(ANN).await;
    assert_eq!(live.account(ANN).await, ann);
    let hold = |name: &str, days: Option<u32>| {
        (
            "hold/add",
            json!({"name": name, "reason": "law", "days": days, "accounts": [ANN]}),
        )
    };
    append(&former, ann).await;
    former.set_up(&[hold("week", Some(7)), hold("smith", None)]).await;
    live.set_up(&[hold("week", Some(7))]).await;
    let (kept, account) = (retire(&former).await, handle(&live, ann).await);
    // The message is older than this fork, so the promoted site has deleted it.
    let fork = Fork {
        time_ms: node_base::clock::now_ms() + 1,
        ..Fork::default()
    };
    let forks = BTreeMap::from([(account.group(), fork)]);
    let left_out = async || {
        let (_, rows) = merge_from(&live, &kept, &forks, false).await;
        Vec::from_iter(rows.into_iter().flat_map(|row| row.left_out).map(|it| it.kind))
    };

    assert_eq!(left_out().await, ["hold"]);
    live.set_up(&[hold("smith", None)]).await;
    assert_eq!(left_out().await, Vec::<String>::new());
    assert_eq!(
        account.hold_status(Freshness::Latest).await.unwrap().messages.messages,
        1
    );
    assert_eq!(account.quota(Freshness::Latest).await.unwrap().messages, 0);
}

#[tokio::test]
async fn merge_is_refused_without_a_former_site() {
    let call = (Some(FailureCode::Refused), "site/merge/replicas", json!({}));
    AdminNode::new().await.expect(&certificate(), &[call]).await;
}
