//! Keeps a case on a team or a domain from omitting, unnoticed, people who have left it under a legal hold.
//!
//! The directory does not record why a hold covers an account. So any held account outside the case may be a former member, and
//! the person who opens the case has to decide.

use accounts::teams::nested_members;
use cluster_directory::{CaseScope, Directory, Read};
use inspect::amounts::abridged;

use crate::failure::ApiError;

/// Refuses a scope that lacks accounts of a legal hold on one of its teams or domains.
pub(super) async fn ensure_included(directory: &Directory, scope: &CaseScope) -> Result<(), ApiError> {
    if scope.teams.is_empty() && scope.domains.is_empty() {
        return Ok(());
    }
    let searched = nested_members(directory, scope.teams.clone()).await?;
    for hold in directory.holds(Read::Fresh).await? {
        if hold.days.is_some() {
            continue;
        }
        let held = nested_members(directory, Vec::from_iter(hold.teams.clone())).await?;
        let shares_domain = scope.domains.iter().any(|domain| hold.domains.contains(domain));
        if held.teams.is_disjoint(&searched.teams) && !shares_domain {
            continue;
        }
        let mut omitted = Vec::new();
        for found in directory
            .held_accounts(std::slice::from_ref(&hold), Read::Local)
            .await?
        {
            let is_named = searched.accounts.contains(&found.account)
                || scope.accounts.contains_key(&found.account)
                || scope.holds.iter().any(|name| found.applied.holds.contains_key(name));
            if is_named || found.is_erased {
                continue;
            }
            let record = directory.account(found.account, Read::Local).await?;
            let addresses = record.map_or_else(|| Vec::from_iter(found.address), |record| record.addresses);
            if !addresses.iter().any(|address| scope.domains.contains(address.domain())) {
                omitted.extend(addresses.first().map(ToString::to_string));
            }
        }
        if !omitted.is_empty() {
            return Err(ApiError::refused(format_args!(
                "the case would omit accounts that the legal hold {:?} covers, and that may be former members: {}. Add them \
                 with --hold or --account, or leave them out with --present-members",
                hold.name,
                abridged(&omitted)
            )));
        }
    }
    Ok(())
}
