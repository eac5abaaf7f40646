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
pub async fn update_page(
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
