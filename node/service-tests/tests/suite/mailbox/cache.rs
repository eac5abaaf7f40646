//! The size limit of the cache of catalogs.

use mail_model::MailboxName;
use mailbox::emails::Catalogs;
use mailbox::emails::cache::Key;
use mailbox::limits::CATALOG_EMAILS_MIN;
use mailstore::front::Freshness;
use mailstore::testing::{ANN, BOB, Cluster, ONE, uid};

#[tokio::test]
async fn each_copy_of_an_email_counts_against_the_limit() {
    let cluster = Cluster::new(&[ONE]);
    let [ann, bob] = [ANN, BOB].map(|id| cluster.mailstore().account(id, ONE));
    for account in [&ann, &bob] {
        account.ensure(None).await.unwrap();
    }
    let inbox = ann
        .mailbox(MailboxName::inbox(), Freshness::Latest)
        .await
        .unwrap()
        .info
        .id;
    cluster.fill(&ann, inbox, 1, 1);
    let catalogs = Catalogs::new(Some(3 * CATALOG_EMAILS_MIN));
    catalogs.get(&bob).await.unwrap();
    catalogs.get(&ann).await.unwrap();
    assert_eq!(catalogs.keys(), [BOB, ANN].map(Key::Owner));
    for doubling in 0..7 {
        let all = Vec::from_iter((1..=1 << doubling).map(uid));
        ann.copy(inbox, &all, inbox).await.unwrap();
    }
    let catalog = catalogs.get(&ann).await.unwrap();
    assert_eq!(
        (catalog.emails().len(), catalog.size()),
        (1, 128 + catalog.mailboxes.len())
    );
    assert_eq!(catalogs.keys(), [Key::Owner(ANN)]);
}
