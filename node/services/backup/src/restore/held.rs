//! Restores the deleted and sent data that a hold had kept for an account (DESIGN D49).

use anyhow::Context;
use cluster_config::admin::{LeftOut, RestoredAccount};
use mailstore::Account;
use mailstore::front::Freshness;

use super::gauge::ClusterGauge;
use super::space::SpaceGuard;

/// Copies what `past` has deleted or sent at `since_ms` or later. Notes missing bodies in `row`.
pub(super) async fn copy_held(
    (past, account): (&Account, &Account),
    since_ms: u64,
    space: &mut SpaceGuard<ClusterGauge>,
    row: &mut RestoredAccount,
) -> anyhow::Result<()> {
    let held = account.restore_held(past, since_ms, space).await;
    let held = held.context("restore the data that a hold keeps")?;
    row.has_changed |= held.restored > 0;
    row.left_out.extend((held.missing_bodies > 0).then(|| LeftOut {
        kind: "held message".to_owned(),
        count: held.missing_bodies,
        names: Vec::new(),
        reason: "the source has no intact copy".to_owned(),
        needs_attention: true,
    }));
    Ok(())
}

/// Reports the held data of `past` that [`copy_held`] leaves out, because `account` has no hold.
pub(super) async fn data_without_hold(past: &Account, account: &Account) -> anyhow::Result<Option<LeftOut>> {
    let status = past.hold_status(Freshness::Latest).await?;
    let count = status.messages.messages + status.items.messages;
    if count == 0 || !status.hold.terms.is_active() || account.has_hold().await? {
        return Ok(None);
    }
    Ok(Some(LeftOut {
        kind: "held item".to_owned(),
        count,
        names: Vec::new(),
        reason: "the account has no hold now; for this data, run holdfast hold add and restore again".to_owned(),
        needs_attention: false,
    }))
}

#[cfg(test)]
mod tests {
    use mail_model::{AccountId, HoldTerms};
    use mailstore::record::SentEnvelope;
    use mailstore::testing::{Cluster, ONE};

    use super::*;

    #[tokio::test]
    async fn held_data_is_reported_if_the_account_has_no_hold() {
        let cluster = Cluster::new(&[ONE]);
        let [past, account] = [1, 2].map(|id| cluster.mailstore().account(AccountId(id), ONE));
        past.ensure(None).await.unwrap();
        account.ensure(None).await.unwrap();
        past.set_hold(1, HoldTerms::INDEFINITE).await.unwrap();
        let kept = past.keep_sent_bytes(b"Subject: x\r\n\r\ny\r\n", SentEnvelope::default());
        assert!(Box::pin(kept).await.unwrap());
        let left_out = data_without_hold(&past, &account).await.unwrap();
        assert_eq!(left_out.map(|row| row.count), Some(1));
        account.set_hold(1, HoldTerms::INDEFINITE).await.unwrap();
        assert!(data_without_hold(&past, &account).await.unwrap().is_none());
    }
}
