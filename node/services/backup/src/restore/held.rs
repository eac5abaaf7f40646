//! Restores the deleted and sent data that a hold had kept for an account (DESIGN D49).

use anyhow::Context;
use cluster_config::admin::{LeftOut, RestoredAccount};
use mailstore::Account;
use mailstore::front::RestoredHeld;

use super::gauge::ClusterGauge;
use super::space::SpaceGuard;

/// Copies what `past` has deleted or sent. Notes missing bodies in `row`, and returns their number.
pub(super) async fn copy_held(
    (past, account): (&Account, &Account),
    space: &mut SpaceGuard<ClusterGauge>,
    row: &mut RestoredAccount,
) -> anyhow::Result<u64> {
    let held = account.restore_held(past, space).await;
    let held = held.context("restore the data that a hold keeps")?;
    report(held, row);
    Ok(held.missing_bodies)
}

/// Keeps as held data all that `past` has under a hold, and `account` lacks. The owner may have deleted it while that hold was lost.
pub(super) async fn merge_held(
    (past, account): (&Account, &Account),
    space: &mut SpaceGuard<ClusterGauge>,
    row: &mut RestoredAccount,
) -> anyhow::Result<()> {
    Box::pin(copy_held((past, account), space, row)).await?;
    let held = Box::pin(account.hold_vanished(past, space)).await;
    report(held.context("keep what was deleted while a hold was lost")?, row);
    Ok(())
}

fn report(held: RestoredHeld, row: &mut RestoredAccount) {
    row.has_changed |= held.restored > 0;
    row.left_out.extend((held.missing_bodies > 0).then(|| LeftOut {
        kind: "held message".to_owned(),
        count: held.missing_bodies,
        names: Vec::new(),
        reason: "the source has no intact copy".to_owned(),
        needs_attention: true,
    }));
}

/// Reports the held data of `past` that `account` lacks after [`copy_held`], which has already reported `missing_bodies` of it.
pub(super) async fn compare_held(
    past: &Account,
    account: &Account,
    missing_bodies: u64,
) -> anyhow::Result<Option<LeftOut>> {
    let missing = account.count_missing_held(past).await;
    let missing = missing.context("compare the data that a hold keeps")?;
    Ok((missing > missing_bodies).then(|| LeftOut {
        kind: "held item".to_owned(),
        count: missing - missing_bodies,
        names: Vec::new(),
        reason: "no hold covers this data now; if you need it, run holdfast hold add and restore again".to_owned(),
        needs_attention: true,
    }))
}

#[cfg(test)]
mod tests {
    use mail_model::{AccountId, HoldTerms};
    use mailstore::front::Freshness;
    use mailstore::record::SentEnvelope;
    use mailstore::testing::{Cluster, ONE, name, uid};

    use super::*;

    #[tokio::test]
    async fn held_data_that_the_account_lacks_needs_attention() {
        let cluster = Cluster::new(&[ONE]);
        let [past, account] = [1, 2].map(|id| cluster.mailstore().account(AccountId(id), ONE));
        past.ensure(None).await.unwrap();
        account.ensure(None).await.unwrap();
        let inbox = past.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
        cluster.fill(&past, inbox, 1, 100);
        past.delete_retaining(inbox, &[uid(1)]).await.unwrap();
        assert!(compare_held(&past, &account, 0).await.unwrap().is_none());

        past.set_hold(1, HoldTerms::INDEFINITE).await.unwrap();
        let kept = past.keep_sent_bytes(b"Subject: x\r\n\r\ny\r\n", SentEnvelope::default());
        assert!(Box::pin(kept).await.unwrap());
        let left_out = compare_held(&past, &account, 0).await.unwrap();
        assert_eq!(left_out.map(|row| (row.count, row.needs_attention)), Some((2, true)));
        assert!(compare_held(&past, &account, 2).await.unwrap().is_none());
    }
}
