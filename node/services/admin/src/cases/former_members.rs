//! Finds the held accounts that a case on a team or a domain omits.
//!
//! The directory does not record why a hold covers an account. So any held account outside the case may be a former member, and
//! whoever opens or approves the case has to decide.

use std::collections::BTreeSet;

use accounts::teams::nested_members;
use cluster_directory::{CaseScope, Directory, Read};

use crate::failure::ApiError;

/// The addresses of the accounts outside `scope` that a legal hold on one of its teams or domains covers.
pub(super) async fn omitted(directory: &Directory, scope: &CaseScope) -> Result<Vec<String>, ApiError> {
    if scope.teams.is_empty() && scope.domains.is_empty() {
        return Ok(Vec::new());
    }
    let searched = nested_members(directory, scope.teams.clone()).await?;
    let mut omitted = BTreeSet::new();
    for hold in directory.holds(Read::Fresh).await? {
        if hold.days.is_some() {
            continue;
        }
        let held = nested_members(directory, Vec::from_iter(hold.teams.clone())).await?;
        let shares_domain = scope.domains.iter().any(|domain| hold.domains.contains(domain));
        if held.teams.is_disjoint(&searched.teams) && !shares_domain {
            continue;
        }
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
    }
    Ok(Vec::from_iter(omitted))
}
