//! Resolves nested teams to their accounts.

use std::collections::BTreeSet;

use cluster_directory::{Directory, Members, Read, Unavailable};
use mail_model::AccountId;

/// The direct and nested members of `teams`, as this node's replica of the directory has them.
pub(crate) async fn members(directory: &Directory, teams: Vec<String>) -> Result<BTreeSet<AccountId>, Unavailable> {
    Ok(nested_members(directory, teams).await?.accounts)
}

/// These teams with all teams inside them, and their accounts, as this node's replica of the directory has them.
///
/// # Errors
/// When the directory cannot answer.
pub async fn nested_members(directory: &Directory, mut teams: Vec<String>) -> Result<Members, Unavailable> {
    let (mut accounts, mut visited) = (BTreeSet::new(), BTreeSet::new());
    while let Some(name) = teams.pop() {
        if visited.insert(name.clone())
            && let Some(summary) = directory.team(&name, Read::Local).await?
        {
            accounts.extend(summary.team.members.accounts);
            teams.extend(summary.team.members.teams);
        }
    }
    Ok(Members {
        accounts,
        teams: visited,
    })
}
