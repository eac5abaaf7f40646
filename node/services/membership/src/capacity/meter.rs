//! Takes one measurement: asks every node for its shelves, and every mail group for its accounts.
//!
//! Invariant: an account counts only in the group that the directory names, although a moving one has rows in two.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use cluster_config::admin::group_list;
use cluster_config::limits::SHELF_WEIGHT_DEFAULT;
use cluster_directory::limits::MEASURED_DOMAINS_MAX;
use cluster_directory::{Directory, Growth, Read, Topology, Unavailable};
use futures::{StreamExt, stream};
use mail_model::{AccountId, Address, GroupId, ShelfId};
use mailstore::Mailstore;
use placement::{AccountSize, ShelfSpace, Usage};
use tokio::time::{Instant, timeout_at};

use super::with_planner_input;
use crate::cluster_reports::ClusterReports;
use crate::limits::{MEASURED_GROUPS_CONCURRENCY, MEASUREMENT_TIMEOUT};

/// Measures the cluster. Needs level 20. Cheap to clone.
#[derive(Clone)]
pub struct Meter {
    /// Asks the nodes.
    pub reports: ClusterReports,
    /// Asks the groups.
    pub store: Mailstore,
    /// Has the accounts and the history.
    pub directory: Directory,
}

/// The result of [`Meter::measure`].
pub struct Measurement {
    /// What the directory records.
    pub usage: Usage,
    /// The growth that the history shows.
    pub growth: Growth,
    /// The accounts of the groups that have answered, with their primary addresses, the largest first.
    pub accounts: Vec<(AccountSize, Address)>,
    /// The shelves and groups that did not answer, in words.
    pub unmeasured: Vec<String>,
}

/// The group and primary address of each account that is not removed.
type Homes = BTreeMap<AccountId, (GroupId, Address)>;
/// The accounts that have rows in each group, with their bytes.
type Sizes = BTreeMap<GroupId, Vec<(AccountId, u64)>>;

impl Meter {
    /// Measures everything that answers in time. The rest keeps its values from `topology`.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn measure(&self, topology: &Topology) -> Result<Measurement, Unavailable> {
        let growth = self.directory.growth(Read::Fresh).await?;
        let groups = Vec::from_iter(topology.open_mail_groups().map(|info| info.id));
        let (homes, sizes, (spaces, mut unmeasured)) =
            tokio::join!(self.homes(), self.sizes(groups.clone()), self.spaces(&growth));
        let (group_bytes, accounts) = sum_groups(&sizes, &homes?);
        let node = &self.reports.node;
        let mut usage = with_planner_input(node, topology, |input| input.updated_usage(&spaces, &group_bytes));
        let silent_groups = Vec::from_iter(groups.iter().filter(|id| !sizes.contains_key(id)).map(|id| id.0));
        // A domain has accounts in many groups, so a sum without one of them would look like a loss of mail.
        if silent_groups.is_empty() {
            usage.domains = largest_domains(&accounts);
        } else {
            unmeasured.push(group_list(silent_groups))
        }
        Ok(Measurement {
            usage,
            growth,
            accounts,
            unmeasured,
        })
    }

    async fn homes(&self) -> Result<Homes, Unavailable> {
        let (mut homes, mut after) = (Homes::new(), None);
        loop {
            let page = self.directory.accounts(after, Read::Local).await?;
            after = page.rows.last().map(|summary| summary.account);
            for summary in page.rows {
                let address = summary.addresses.into_iter().next();
                homes.extend(address.map(|address| (summary.account, (summary.group, address))));
            }
            if !page.has_more {
                return Ok(homes);
            }
        }
    }

    async fn sizes(&self, groups: Vec<GroupId>) -> Sizes {
        let deadline = Instant::now() + MEASUREMENT_TIMEOUT;
        let read_group = |group| async move {
            let sizes = timeout_at(deadline, Box::pin(self.store.account_sizes(group))).await;
            Some((group, sizes.ok()?.ok()?))
        };
        let answers = stream::iter(groups).map(read_group);
        let answers: Vec<_> = answers.buffer_unordered(MEASURED_GROUPS_CONCURRENCY).collect().await;
        answers.into_iter().flatten().collect()
    }

    /// Returns the spaces, and the names of the shelves that are missing.
    async fn spaces(&self, growth: &Growth) -> (BTreeMap<ShelfId, ShelfSpace>, Vec<String>) {
        let answers = BTreeMap::from_iter(self.reports.answers().await);
        let (mut spaces, mut missing) = (BTreeMap::new(), Vec::new());
        for node in &self.reports.node.machines.current().nodes {
            let report = answers.get(&node.name).and_then(|answer| answer.as_ref().ok());
            for shelf in &node.shelves {
                let Some(row) = report.and_then(|report| report.spaces.iter().find(|row| row.name == shelf.name))
                else {
                    missing.push(format!("shelf {}/{}", node.name, shelf.name));
                    continue;
                };
                let space = ShelfSpace {
                    size_bytes: row.size_bytes,
                    used_bytes: row.used_bytes,
                    spare_bytes: row.spare_bytes,
                    has_weight: has_weight(shelf.weight, row.written_weight),
                    growth_bytes: growth.shelves.get(&shelf.id).copied(),
                };
                spaces.insert(shelf.id, space);
            }
        }
        (spaces, missing)
    }
}

/// The directory has only the applied number, which does not show whether the default was written. The cluster file may have a
/// number that `holdfast shelf add` has not applied yet.
fn has_weight(applied_weight: u32, written_weight: Option<u32>) -> bool {
    applied_weight != SHELF_WEIGHT_DEFAULT || written_weight.is_some()
}

/// Returns the bytes of each group, and the accounts, the largest first. Removed accounts count until they are erased.
fn sum_groups(sizes: &Sizes, homes: &Homes) -> (BTreeMap<GroupId, u64>, Vec<(AccountSize, Address)>) {
    let (mut group_bytes, mut accounts) = (BTreeMap::new(), Vec::new());
    for (&group, sizes) in sizes {
        let total = group_bytes.entry(group).or_insert(0);
        for &(account, bytes) in sizes {
            match homes.get(&account) {
                Some((home, _)) if *home != group => continue,
                Some((_, address)) => accounts.push((AccountSize { account, group, bytes }, address.clone())),
                None => {}
            }
            *total += bytes;
        }
    }
    accounts.sort_by_key(|(size, _)| (Reverse(size.bytes), size.account));
    (group_bytes, accounts)
}

fn largest_domains(accounts: &[(AccountSize, Address)]) -> BTreeMap<String, u64> {
    let mut sums: BTreeMap<&str, u64> = BTreeMap::new();
    for (size, address) in accounts {
        *sums.entry(address.domain().as_str()).or_default() += size.bytes;
    }
    let mut sums = Vec::from_iter(sums);
    sums.sort_by_key(|(_, bytes)| Reverse(*bytes));
    let largest = sums.into_iter().take(MEASURED_DOMAINS_MAX);
    largest.map(|(domain, bytes)| (domain.to_owned(), bytes)).collect()
}

#[cfg(test)]
mod tests {
    use cluster_directory::testing::address;

    use super::*;

    #[test]
    fn a_moving_account_counts_once_and_a_removed_one_only_for_its_group() {
        let [moving, other, removed] = [1, 2, 3].map(AccountId);
        let [source, target] = [1, 2].map(GroupId);
        let homes = [
            (moving, (target, address("a@a.org"))),
            (other, (source, address("b@a.org"))),
        ];
        let sizes = [
            (source, vec![(moving, 100), (other, 20), (removed, 3)]),
            (target, vec![(moving, 100)]),
        ];
        let (group_bytes, accounts) = sum_groups(&sizes.into(), &homes.into());
        assert_eq!(group_bytes, [(source, 23), (target, 100)].into());
        assert_eq!(
            Vec::from_iter(accounts.iter().map(|(size, _)| size.account)),
            [moving, other]
        );
        assert_eq!(largest_domains(&accounts), [("a.org".to_owned(), 120)].into());
    }

    #[test]
    fn a_shelf_keeps_its_weight_until_an_edit_is_applied() {
        assert!(has_weight(100, Some(100)) && has_weight(100, Some(200)) && has_weight(200, None));
        assert!(!has_weight(100, None));
    }
}
