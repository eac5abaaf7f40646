//! Finds the accounts that a restore names in the past directory.
//!
//! Invariant: an address that a removed account of the archive has had needs a time at which it led to the wanted account. Its
//! present holder may be an empty successor, or another person.

use anyhow::{Context, anyhow, bail, ensure};
use cluster_directory::{Directory, Read};
use mail_model::{AccountId, Address, GroupId};

use super::former_owner::PastDirectories;
use super::job::{Authorize, Job, format_exact_time};
use crate::scratch::ScratchDisks;

/// An account in the backup.
pub(super) struct Source {
    /// The address that the request names, or else the primary one.
    pub(super) address: Address,
    pub(super) primary: Address,
    pub(super) id: AccountId,
    pub(super) group: GroupId,
    pub(super) created_ms: u64,
}

impl Job {
    /// Finds the accounts to restore. `state_ms` is the timestamp of the last log entry applied to `past_directory`.
    pub(super) async fn sources(
        &self,
        past_directory: &Directory,
        state_ms: u64,
        disks: &ScratchDisks,
    ) -> anyhow::Result<Vec<Source>> {
        let is_too_new = |created_ms| state_ms < created_ms && created_ms <= self.moment_ms();
        let Some(addresses) = &self.accounts else {
            if self.is_exact() && self.live.is_some() {
                let current = all_accounts(&self.directory).await?;
                ensure!(
                    !current.iter().any(|account| is_too_new(account.created_ms)),
                    self.describe_end(state_ms)
                );
            }
            return all_accounts(past_directory).await;
        };
        let mut sources = Vec::new();
        for address in addresses {
            let found = find_account(past_directory, address).await?;
            if self.spec.at_ms.is_none() || found.is_none() {
                let directories = PastDirectories {
                    reader: &self.reader,
                    disks,
                    restored: past_directory,
                };
                let mut last_ms = directories.last_recorded_moment_of(address).await?;
                if last_ms.is_none() && self.spec.at_ms.is_none() {
                    let created_ms = found.as_ref().map_or(u64::MAX, |(_, account)| account.created_ms);
                    last_ms = directories.last_moment_in_bases(address, created_ms).await?;
                }
                if let Some(last_ms) = last_ms {
                    let primary = directories.primary_at(address, last_ms).await?;
                    bail!(describe_former_owner(address, primary.as_ref(), last_ms));
                }
            }
            let found = match found {
                Some(found) => Some(found),
                // The account may have been given the address after the requested time.
                None => match find_account(&self.directory, address).await? {
                    Some((_, current)) if is_too_new(current.created_ms) => {
                        bail!("found no account {address}: {}", self.describe_end(state_ms))
                    }
                    Some((id, current)) => {
                        let past_account = find_same_account(past_directory, id, current.created_ms).await?;
                        if let Some(former_address) = past_account.as_ref().and_then(|account| account.primary()) {
                            ensure!(
                                self.directory.release_time(address, Read::Fresh).await?.is_none(),
                                "no account had the address {address} at that time, and it has had several holders: give \
                                 another --at, or name the account that has it now as {former_address}"
                            );
                        }
                        past_account.map(|past_account| (id, past_account))
                    }
                    None => None,
                },
            };
            let (id, past_account) = found.with_context(|| {
                format!("no account had the address {address} at that time; for a former holder, give an earlier --at")
            })?;
            if let Some(authorize) = &self.authorize {
                check_access(authorize, past_directory, address, id).await?;
            }
            sources.push(Source {
                address: address.clone(),
                primary: past_account.primary().unwrap_or(address).clone(),
                id,
                group: past_account.group,
                created_ms: past_account.created_ms,
            });
        }
        Ok(sources)
    }
}

/// The request was authorized for the present holder of `address`, which may be another account than `id`, or none.
async fn check_access(
    authorize: &Authorize,
    past_directory: &Directory,
    address: &Address,
    id: AccountId,
) -> anyhow::Result<()> {
    // Once the case is closed, only the archive knows what this account was.
    ensure!(
        !past_directory.case_auditors(Read::Local).await?.contains_key(&id),
        "{address} held the copies of a case: restoring them needs an administrator's certificate"
    );
    let outcome = authorize(id).await;
    outcome.map_err(|error| anyhow!("cannot restore the account that had the address {address}: {error}"))
}

fn describe_former_owner(address: &Address, primary: Option<&Address>, last_ms: u64) -> String {
    let owner = match primary {
        Some(primary) if primary != address => format!("a further address of {primary}, which"),
        _ => "the address of an account that".to_owned(),
    };
    format!(
        "{address} was {owner} has been removed: --at {} restores its last state with that address. For an earlier or a later \
         holder, give a time at which that account had the address",
        format_exact_time(last_ms)
    )
}

/// Leaves out the accounts with the copies of a case, which only its search may change.
async fn all_accounts(directory: &Directory) -> anyhow::Result<Vec<Source>> {
    let source = |summary: cluster_directory::AccountSummary| {
        let primary = summary.addresses.into_iter().next()?;
        Some(Source {
            address: primary.clone(),
            primary,
            id: summary.account,
            group: summary.group,
            created_ms: summary.created_ms,
        })
    };
    let of_cases = directory.case_auditors(Read::Fresh).await?;
    let mut accounts = crate::past::finished_accounts(directory).await?;
    accounts.retain(|summary| !of_cases.contains_key(&summary.account));
    Ok(accounts.into_iter().filter_map(source).collect())
}

pub(super) async fn find_account(
    directory: &Directory,
    address: &Address,
) -> anyhow::Result<Option<(AccountId, cluster_directory::Account)>> {
    let Some(id) = directory.account_of(address, Read::Fresh).await? else {
        return Ok(None);
    };
    Ok(directory.account(id, Read::Fresh).await?.map(|account| (id, account)))
}

/// Looks up an account by id and creation time. In another cluster's archive, the same id is a different account.
pub(super) async fn find_same_account(
    directory: &Directory,
    id: AccountId,
    created_ms: u64,
) -> anyhow::Result<Option<cluster_directory::Account>> {
    let account = directory.account(id, Read::Fresh).await?;
    Ok(account.filter(|account| account.created_ms == created_ms))
}

#[cfg(test)]
mod tests {
    use cluster_directory::testing::{add_active_account, address, bootstrap_with_domain, empty_group_at};
    use cluster_directory::{CaseCriteria, CaseParty, CaseScope, CaseStep, CaseTerms, ChangeCases};
    use mail_model::Level;

    use super::*;

    /// Also returns the auditor, and the account with the copies.
    async fn directory_with_a_case() -> (Directory, AccountId, AccountId) {
        let directory = Directory::new(empty_group_at(Level::MAX_SUPPORTED));
        bootstrap_with_domain(&directory, "a.org").await;
        let ann = add_active_account(&directory, "ann@a.org").await.account;
        let terms = CaseTerms {
            name: "tender".to_owned(),
            reason: "inquiry".to_owned(),
            auditor: (ann, address("ann@a.org")),
            address: address("case-tender@a.org"),
            scope: CaseScope::default(),
            criteria: CaseCriteria::default(),
        };
        let step = |step| ChangeCases::Step("tender".to_owned(), step);
        for command in [
            ChangeCases::Switch(true),
            ChangeCases::Open(Box::new(terms), CaseParty::default()),
            step(CaseStep::Approve(CaseParty::default())),
        ] {
            directory.change(command).await.unwrap();
        }
        let case = directory.case("tender", Read::Fresh).await.unwrap().unwrap();
        let publish = step(CaseStep::Publish(case.progress.version));
        directory.change(publish).await.unwrap();
        let (copies, _) = directory.case_auditors(Read::Fresh).await.unwrap().pop_first().unwrap();
        (directory, ann, copies)
    }

    #[tokio::test]
    async fn role_cannot_restore_the_copies_of_a_case_that_only_the_archive_knows() {
        let (past, ann, copies) = directory_with_a_case().await;
        let allow_all: Authorize = Box::new(|_| Box::pin(async { Ok(()) }));
        check_access(&allow_all, &past, &address("ann@a.org"), ann)
            .await
            .unwrap();
        let refusal = check_access(&allow_all, &past, &address("case-tender@a.org"), copies).await;
        assert!(refusal.unwrap_err().to_string().contains("held the copies of a case"));
    }

    #[tokio::test]
    async fn restore_of_all_accounts_leaves_out_the_copies_of_a_case() {
        let (directory, ann, _) = directory_with_a_case().await;
        assert_eq!(crate::past::finished_accounts(&directory).await.unwrap().len(), 2);

        let sources = all_accounts(&directory).await.unwrap();
        assert_eq!(Vec::from_iter(sources.iter().map(|source| source.id)), [ann]);
    }
}
