//! Gives the policy's default quota to the accounts that have none of their own.
//!
//! Groups store the quotas of their accounts, not the policy, so each such account is updated. An account that is still being
//! created gets its quota on completion.

use admin_api::{ApplyDefaultQuota, DefaultQuotaProgress};
use cluster_directory::{AccountState, AccountSummary, Directory, Read};
use futures::future::join_all;
use mail_model::AccountId;
use mailstore::Mailstore;
use tokio::time::Instant;

use super::CallContext;
use super::accounts::set_store_quota;
use super::failure::ApiError;
use super::limits::{DEFAULT_QUOTA_CONCURRENCY, DEFAULT_QUOTA_TIMEOUT};

pub(super) async fn apply(node: CallContext, call: ApplyDefaultQuota) -> Result<DefaultQuotaProgress, ApiError> {
    let deadline = Instant::now() + DEFAULT_QUOTA_TIMEOUT;
    update_page(&node.directory, &node.store, call.after, deadline).await
}

/// Updates one page of accounts, or stops early after `deadline`. It always makes progress.
async fn update_page(
    directory: &Directory,
    store: &Mailstore,
    after: Option<u64>,
    deadline: Instant,
) -> Result<DefaultQuotaProgress, ApiError> {
    let page = directory.accounts(after.map(AccountId), Read::Fresh).await?;
    let mut progress = DefaultQuotaProgress::default();
    for batch in page.rows.chunks(DEFAULT_QUOTA_CONCURRENCY) {
        if progress.next.is_some() && Instant::now() >= deadline {
            return Ok(progress);
        }
        let updates = Vec::from_iter(batch.iter().map(|summary| update(directory, store, summary)));
        progress
            .failures
            .extend(join_all(updates).await.into_iter().filter_map(Result::err));
        progress.next = batch.last().map(|last| last.account.0);
    }
    if !page.has_more {
        progress.next = None;
    }
    Ok(progress)
}

/// The error is a line of [`DefaultQuotaProgress::failures`].
async fn update(directory: &Directory, store: &Mailstore, summary: &AccountSummary) -> Result<(), String> {
    if summary.quota_bytes.is_some() || summary.state == AccountState::Creating {
        return Ok(());
    }
    set_store_quota(directory, store, summary.account)
        .await
        .map_err(|error| {
            let address = summary.addresses.first().map(ToString::to_string).unwrap_or_default();
            format!("{address}: {error}")
        })
}

#[cfg(test)]
mod tests {
    use cluster_directory::testing::{address, credential};
    use cluster_directory::{AddAccount, NewAccount, PolicyChange, SetPolicy};
    use mailstore::front::Freshness;
    use node_testing::node_with_accounts;

    use super::*;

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
}
