//! Changes to more messages than fit into one log entry, and the state after a failure between steps (DESIGN D18, P6).

use mail_model::{Level, MailboxId};
use mailstore::front::{ErrorClass, Freshness};
use mailstore::state::INBOX;
use mailstore::testing::{ANN, ARCHIVE, Cluster, ONE, TRASH, name, uid_range};
use mailstore::{Account, Rejection};
use replication::testing::Fault::{LostAnswer, NotDone};

async fn count(ann: &Account, mailbox: MailboxId) -> u32 {
    ann.mailbox(mailbox, Freshness::Latest).await.unwrap().info.messages
}

#[tokio::test]
async fn p6_a_large_copy_that_fails_leaves_nothing_or_is_uncertain() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    cluster.fill(&ann, INBOX, 10_001, 2_000);
    let all_uids = uid_range(1, 10_001);
    for (faults, class, expected_remaining) in [
        (vec![None, None, Some(NotDone)], ErrorClass::Temporary, 0),
        (vec![None, Some(NotDone), Some(NotDone)], ErrorClass::Uncertain, 1_000),
        (vec![None, Some(LostAnswer)], ErrorClass::Uncertain, 2_000),
    ] {
        let count_before = count(&ann, ARCHIVE).await;
        cluster.groups.queue_faults(ONE, faults);
        assert_eq!(ann.copy(INBOX, &all_uids, ARCHIVE).await.unwrap_err().class(), class);
        assert_eq!(count(&ann, ARCHIVE).await - count_before, expected_remaining);
    }
    let deletion_rows = cluster.replica(ONE, |replica| replica.count_rows(0x28));
    assert_eq!(deletion_rows, 0, "undelete keeps no copy that was taken back");
    // Level 3 rejects the first step. A lower level fails at the second step, and rolls back the first.
    for (level, capacity, entries) in [(Level::RISKY_DRAINS, 1_500, 4), (Level::ACCOUNT_RULES, 10_000, 1)] {
        cluster.set_level(ONE, level);
        ann.set_quota(Some((13_001 + capacity) * 2_000)).await.unwrap();
        let count_before = cluster.groups.total().proposals;
        let error = ann.copy(INBOX, &all_uids, ARCHIVE).await.unwrap_err();
        assert_eq!(error.rejection(), Some(Rejection::OverQuota));
        assert_eq!(cluster.groups.total().proposals - count_before, entries);
        assert_eq!(count(&ann, ARCHIVE).await, 3_000);
    }
    ann.set_quota(Some(1)).await.unwrap();
    assert_eq!(ann.copy(INBOX, &all_uids, TRASH).await.unwrap().len(), 11);
    assert_eq!((count(&ann, INBOX).await, count(&ann, TRASH).await), (10_001, 10_001));
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn a_large_inbox_is_renamed_in_steps() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    cluster.fill(&ann, INBOX, 11_001, 1);
    cluster
        .groups
        .queue_faults(ONE, [None, None, None, None, Some(NotDone)]);
    let error = ann.rename(name("INBOX"), name("part")).await.unwrap_err();
    assert_eq!(error.class(), ErrorClass::Uncertain);
    ann.rename(name("INBOX"), name("rest")).await.unwrap();
    let list = ann.list(Freshness::Latest).await.unwrap();
    let non_empty = list.mailboxes.iter().filter(|info| info.messages > 0);
    let non_empty: Vec<_> = non_empty.map(|info| (info.name.as_str(), info.messages)).collect();
    assert_eq!(non_empty, [("part", 1_000), ("rest", 10_001)]);
    assert_eq!(list.subscriptions[6..], ["part", "rest"]);
    cluster.check(ONE, &[ANN]);
}
