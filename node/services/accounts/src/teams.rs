//! Resolves nested teams to their accounts.

use std::collections::BTreeSet;

use cluster_directory::{Directory, Read, Unavailable};
use mail_model::AccountId;

/// The direct and nested members of `teams`, as this node's replica of the directory has them.
pub(crate) async fn members(directory: &Directory, mut teams: Vec<String>) -> Result<BTreeSet<AccountId>, Unavailable> {
    let (mut accounts, mut visited) = (BTreeSet::new(), BTreeSet::new());
    while let Some(name) = teams.pop() {
        if visited.insert(name.clone())
            && let Some(summary) = directory.team(&name, Read::Local).await?
        {
            accounts.extend(summary.team.members.accounts);
            teams.extend(summary.team.members.teams);
        }
    }
    Ok(accounts)
}
