//! Quota checks. A full mailbox is reported while the sender still has the message (DESIGN M13).

use std::collections::BTreeSet;

use cluster_directory::Recipient;
use futures::stream::{self, StreamExt};
use mail_model::GroupId;
use mailstore::Mailstore;
use mailstore::front::Freshness;
use mailstore::query::Quota;
use tokio::time::{Instant, timeout_at};

use super::limits::{QUOTA_WITHIN, QUOTAS_AT_ONCE};

/// Whether an account can take a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum QuotaCheck {
    /// The message fits, or the quota could not be read.
    Left,
    /// The message does not fit until the owner frees space.
    Full,
    /// The message exceeds the whole quota.
    TooSmall,
}

/// Checks for each account, in order, whether a message of this size fits. Groups in `unresponsive` are skipped, and groups that
/// do not answer are added to it.
pub(super) async fn rooms(
    store: &Mailstore,
    accounts: &[Recipient],
    bytes: u64,
    mute: &mut BTreeSet<GroupId>,
) -> Vec<QuotaCheck> {
    let deadline = Instant::now() + QUOTA_WITHIN;
    let asked = |recipient: Recipient| {
        let is_mute = mute.contains(&recipient.group);
        async move {
            if is_mute {
                return Ok(QuotaCheck::Left);
            }
            let account = store.account(recipient.account, recipient.group);
            match timeout_at(deadline, account.quota(Freshness::Seen)).await {
                Ok(Ok(quota)) => Ok(room(&quota, recipient.quota_bytes, bytes)),
                Ok(Err(_)) | Err(_) => Err(recipient.group),
            }
        }
    };
    let asked: Vec<_> = accounts.iter().cloned().map(asked).collect();
    let answers: Vec<_> = stream::iter(asked).buffered(QUOTAS_AT_ONCE).collect().await;
    let told = |answer: Result<QuotaCheck, GroupId>| {
        answer.unwrap_or_else(|group| {
            mute.insert(group);
            QuotaCheck::Left
        })
    };
    answers.into_iter().map(told).collect()
}

/// Applies the stricter of the account's own quota and the quota in the directory.
fn room(held: &Quota, quota_bytes: Option<u64>, bytes: u64) -> QuotaCheck {
    let quota_bytes = match (held.quota_bytes, quota_bytes) {
        (Some(one), Some(other)) => Some(one.min(other)),
        (one, other) => one.or(other),
    };
    let quota = Quota { quota_bytes, ..*held };
    if quota.fits(bytes) {
        QuotaCheck::Left
    } else if quota_bytes.is_some_and(|all| bytes > all) && bytes > 1 {
        QuotaCheck::TooSmall
    } else {
        QuotaCheck::Full
    }
}

#[cfg(test)]
mod tests {
    use mail_model::ModSeq;

    use super::*;

    #[test]
    fn the_stricter_quota_counts() {
        let held = |quota_bytes, used_bytes| Quota {
            quota_bytes,
            used_bytes,
            messages: 1,
            modseq: ModSeq(1),
            suppressed: 0,
            has_most_messages: None,
        };
        for (own, policy, used, bytes, expected) in [
            (None, None, u64::MAX, 1, QuotaCheck::Left),
            (Some(10), None, 9, 1, QuotaCheck::Left),
            (Some(10), None, 10, 1, QuotaCheck::Full),
            (None, Some(10), 10, 1, QuotaCheck::Full),
            (Some(20), Some(10), 5, 6, QuotaCheck::Full),
            (Some(10), Some(20), 5, 11, QuotaCheck::TooSmall),
            (Some(0), None, 0, 1, QuotaCheck::Full),
        ] {
            let found = room(&held(own, used), policy, bytes);
            assert_eq!(found, expected, "{own:?} {policy:?} {used} {bytes}");
        }
    }
}
