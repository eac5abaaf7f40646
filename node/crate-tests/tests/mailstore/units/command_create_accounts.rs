//! Tests of the module `mailstore::command::create_accounts`.

use mail_model::AccountId;
use mailstore::command::EnsureAccount;
use mailstore::front::Freshness;
use mailstore::testing::{ANN, BOB, Cluster, ONE};

#[tokio::test]
async fn batch_creates_only_accounts_that_the_group_never_had() {
    let (cluster, new) = (Cluster::new(&[ONE]), [AccountId(901), AccountId(902)]);
    let store = cluster.mailstore();
    for id in [ANN, BOB] {
        store.account(id, ONE).ensure(None).await.unwrap();
    }
    while !store.erase_batch(BOB, ONE).await.unwrap() {}
    let accounts = [new[0], ANN, BOB, new[1]].map(|account| EnsureAccount {
        account,
        quota_bytes: None,
    });
    let created = store.create_accounts(ONE, accounts.to_vec()).await.unwrap();
    assert_eq!(created, [true, false, false, true]);
    for id in new {
        let account = store.account(id, ONE);
        assert_eq!(account.list(Freshness::Latest).await.unwrap().mailboxes.len(), 6);
        assert!(account.check().await.unwrap().findings.is_empty());
    }
}
