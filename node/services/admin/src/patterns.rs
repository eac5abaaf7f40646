//! Lists the accounts whose primary address matches a pattern.

use admin_api::{MatchAccounts, MatchRow, Page, matches_pattern};
use cluster_directory::{AccountSummary, Directory, Read};
use mail_model::AccountId;

use super::CallContext;
use super::failure::ApiError;
use super::limits::MATCH_ROWS_MAX;
use super::view::View;

pub(super) async fn list(node: CallContext, call: MatchAccounts) -> Result<Page<MatchRow>, ApiError> {
    matching(&node.directory, &node.view, &call).await
}

/// Reads on past the directory's pages without a match, because an empty page would end the caller's list.
pub async fn matching(directory: &Directory, view: &View, call: &MatchAccounts) -> Result<Page<MatchRow>, ApiError> {
    let row = |summary: &AccountSummary| {
        let address = summary.addresses.first()?.to_string();
        let is_match = (call.includes_lists || !summary.kind.is_list()) && matches_pattern(&call.pattern, &address);
        (is_match && view.has_addresses(&summary.addresses)).then_some(MatchRow {
            account: summary.account.0,
            address,
        })
    };
    let mut rows = Vec::new();
    let mut after = call.after.map(AccountId);
    loop {
        let page = directory.accounts(after, Read::Fresh).await?;
        after = page.rows.last().map(|last| last.account);
        rows.extend(page.rows.iter().filter_map(row));
        if !page.has_more || rows.len() >= MATCH_ROWS_MAX {
            return Ok(Page {
                rows,
                more: page.has_more,
            });
        }
    }
}
