//! Finding accounts by a pattern.

use admin::internals::patterns::matching;
use admin::internals::view::View;
use admin_api::MatchAccounts;
use cluster_directory::AddAccount;
use cluster_directory::limits::PAGE_ROWS_MAX;
use cluster_directory::testing::{address, credential};
use node_testing::node_with_accounts;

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
