//! Which mailbox has which special use, and what else moves with a mailbox on RENAME.

use mail_model::SpecialUse::{self, Archive, Drafts, Junk, Sent, Trash};
use mail_model::{Level, NAME_BYTES_MAX};
use mailstore::front::Freshness;
use mailstore::testing::{ANN, Cluster, ONE, name};
use mailstore::{Account, Rejection};

/// The names of all mailboxes with this use.
async fn holder(account: &Account, special: SpecialUse) -> String {
    let list = account.list(Freshness::Latest).await.unwrap();
    let found = list
        .mailboxes
        .iter()
        .filter(|info| list.uses_of(info).any(|has| has == special));
    found.map(|info| info.name.as_str()).collect()
}

async fn rename(account: &Account, from: &str, to: &str) {
    account.rename(name(from), name(to)).await.unwrap();
}

#[tokio::test]
async fn unassigned_special_use_goes_to_the_best_matching_name() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    rename(&ann, "Sent", "Sent 2025").await;
    for (created, expected) in [
        ("Work/Sent", ""),
        ("INBOX/Sent", "INBOX/Sent"),
        ("Éléments envoyés", "Éléments envoyés"),
        ("Sent Items", "Éléments envoyés"),
    ] {
        ann.create(name(created)).await.unwrap();
        assert_eq!(holder(&ann, Sent).await, expected, "{created}");
    }
    rename(&ann, "Sent Items", "Sent").await;
    assert_eq!(holder(&ann, Sent).await, "Sent");
    ann.create(name("Sent/old")).await.unwrap();
    ann.delete(name("Sent")).await.unwrap();
    assert_eq!(holder(&ann, Sent).await, "Éléments envoyés", "Sent cannot be selected");
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn assigned_special_use_survives_rename_except_below_trash() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    ann.create_with_uses(name("Mail/Mine"), [Sent, Drafts].into())
        .await
        .unwrap();
    for (from, to, expected) in [
        ("Mail", "Trash/Mail", "Sent"),
        ("Trash/Mail", "Deleted Items/Mail", "Sent"),
        ("Deleted Items/Mail", "Post", "Post/Mine"),
    ] {
        rename(&ann, from, to).await;
        assert_eq!(holder(&ann, Sent).await, expected, "{to}");
    }
    for (chosen, expected) in [(Some("INBOX"), "INBOX"), (Some("INBOX"), "INBOX"), (None, "Sent")] {
        ann.assign_special_use(Sent, chosen.map(name)).await.unwrap();
        assert_eq!(holder(&ann, Sent).await, expected);
        assert_eq!(holder(&ann, Drafts).await, "Post/Mine");
    }
    ann.assign_special_use(Trash, Some(name("Post"))).await.unwrap();
    assert_eq!(holder(&ann, Drafts).await, "Drafts");
    ann.assign_special_use(Trash, Some(name("Archive"))).await.unwrap();
    assert_eq!(holder(&ann, Archive).await, "", "nobody archives into Trash by a name");
    ann.delete(name("Archive")).await.unwrap();
    assert_eq!(holder(&ann, Trash).await, "Trash");
    for (special, ineligible) in [(Trash, "INBOX"), (Junk, "INBOX")] {
        let error = ann
            .assign_special_use(special, Some(name(ineligible)))
            .await
            .unwrap_err();
        assert_eq!(error.rejection(), Some(Rejection::UnfitForUse));
    }
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn raising_the_level_repairs_special_uses_of_older_accounts() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    cluster.set_level(ONE, Level::RISKY_DRAINS);
    rename(&ann, "Archive", "Trash/Archive").await;
    rename(&ann, "Junk", "Trash/Junk").await;
    rename(&ann, "Sent", "Gone out").await;
    ann.create(name("Archive")).await.unwrap();
    assert_eq!(holder(&ann, Archive).await, "Trash/Archive");
    cluster.set_level(ONE, Level::ACCOUNT_RULES);
    for (special, expected) in [(Archive, "Archive"), (Junk, ""), (Sent, "Gone out")] {
        assert_eq!(holder(&ann, special).await, expected);
    }
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m06_rename_moves_the_subscriptions_of_all_descendants() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    ann.create(name("a/hidden/c")).await.unwrap();
    let longest = format!("a/{}", "z".repeat(NAME_BYTES_MAX - 2));
    for text in ["a", "a/hidden/c", "a b", "ab", "new", &longest] {
        ann.set_subscription(name(text), true).await.unwrap();
    }
    rename(&ann, "a", "new").await;
    rename(&ann, "INBOX", "old").await;
    let subscribed_names = ann.list(Freshness::Latest).await.unwrap().subscriptions;
    assert_eq!(subscribed_names[2], "INBOX");
    assert_eq!(
        subscribed_names[6..],
        ["a b", &longest, "ab", "new", "new/hidden/c", "old"]
    );
    cluster.check(ONE, &[ANN]);
}
