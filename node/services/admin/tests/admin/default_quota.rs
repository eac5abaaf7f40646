//! Applying the default quota to existing accounts.

use admin::internals::default_quota::update_page;
use admin::limits::DEFAULT_QUOTA_CONCURRENCY;
use admin_api::DefaultQuotaProgress;
use cluster_directory::testing::{address, credential};
use cluster_directory::{AddAccount, NewAccount, PolicyChange, SetPolicy};
use mailstore::front::Freshness;
use node_testing::node_with_accounts;
use tokio::time::Instant;

#[tokio::test]
async fn default_quota_reaches_the_accounts_without_their_own_over_several_calls() {
    let node = node_with_accounts(0).await;
    let (directory, store) = (&node.services.directory, &node.services.store);
    let add = async |name: &str, quota_bytes| {
        let command = AddAccount {
            address: address(&format!("{name}@demo.test")),
            credentials: vec![credential("hash")],
            quota_bytes,
        };
        directory.add_account(command).await.unwrap()
    };
    add("unfinished", None).await;
    let mut expected = Vec::new();
    for number in 0..=DEFAULT_QUOTA_CONCURRENCY {
        let own_quota = (number == 1).then_some(77);
        let NewAccount { account, group, .. } = add(&format!("user{number}"), own_quota).await;
        accounts::activate(directory, store, account, group, own_quota)
            .await
            .unwrap();
        expected.push((store.account(account, group), own_quota.unwrap_or(500)));
    }
    let changes = vec![PolicyChange::DefaultQuotaBytes(Some(500))];
    directory.change(SetPolicy { changes }).await.unwrap();

    let expired = Instant::now();
    let first = update_page(directory, store, None, expired).await.unwrap();
    assert!(first.next.is_some() && first.failures.is_empty(), "{first:?}");
    let second = update_page(directory, store, first.next, expired).await.unwrap();
    assert_eq!(second, DefaultQuotaProgress::default());
    for (account, quota_bytes) in expected {
        assert_eq!(
            account.quota(Freshness::Latest).await.unwrap().quota_bytes,
            Some(quota_bytes)
        );
    }
}
