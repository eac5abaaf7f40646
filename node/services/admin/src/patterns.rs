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
async fn matching(directory: &Directory, view: &View, call: &MatchAccounts) -> Result<Page<MatchRow>, ApiError> {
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

#[cfg(test)]
mod tests {
    use cluster_directory::AddAccount;
    use cluster_directory::limits::PAGE_ROWS_MAX;
    use cluster_directory::testing::{address, credential};
    use node_testing::node_with_accounts;

    use super::*;

    #[tokio::test]
    async fn matches_are_found_beyond_a_page_without_any() {
        let node = node_with_accounts(0).await;
        let directory = &node.services.directory;
        let others = (0..PAGE_ROWS_MAX).map(|number| format!("user{number}"));
        for name in others.chain(["ann", "bob", "anna"].map(str::to_owned)) {
            let command = AddAccount {
                address: address(&format!("{name}@demo.test")),
                credentials: vec![credential("hash")],
                quota_bytes: None,
            };
            directory.add_account(command).await.unwrap();
        }
        let mut call = MatchAccounts {
            pattern: "Ann*".to_owned(),
            includes_lists: false,
            after: None,
        };
        let page = matching(directory, &View::Cluster, &call).await.unwrap();
        let addresses = Vec::from_iter(page.rows.iter().map(|row| row.address.as_str()));
        assert_eq!(addresses, ["ann@demo.test", "anna@demo.test"]);
        assert!(!page.more);

        call.after = Some(page.rows[0].account);
        assert_eq!(
            matching(directory, &View::Cluster, &call).await.unwrap().rows,
            page.rows[1..]
        );
    }
}
