//! Carries holds from the directory to the mail groups, which enforce them (DESIGN D49).
//!
//! Invariants
//! - The directory is written first. A group gets an account's terms with their version, and ignores an older version.
//! - A group keeps less only after a release. If it has a hold that the directory has lost, the directory gets a recovered hold.
//! - An account becomes active only after its group has the holds of its domain.
//! - Whatever adds an account to a team or gives it an address reports success only after [`confirm_joined`].
//! - Every step may be repeated, by any node.

#[cfg(test)]
mod tests;
mod worker;

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::limits::PAGE_ROWS_MAX;
use cluster_directory::{
    AccountHolds, AccountState, ChangeError, ChangeHolds, Directory, HoldInGroup, Members, Read, RemovedSummary,
    Unavailable,
};
use futures::future::BoxFuture;
use futures::{FutureExt, StreamExt, stream};
use mail_model::{AccountId, GroupId};
use mailstore::command::HoldUpdate;
use mailstore::front::Freshness;
use mailstore::query::HoldStatus;
use mailstore::record::{AccountHold, MoveState};
use mailstore::{Mailstore, Rejection, StoreError};

pub use self::worker::HoldWorker;
use crate::limits::{HOLD_GROUP_CONCURRENCY, HOLD_SINGLE_READS_MAX};
use crate::teams;

/// What some accounts have in their group.
pub type Statuses = BTreeMap<AccountId, HoldStatus>;

/// A size in bytes for each of some accounts.
pub type Sizes = BTreeMap<AccountId, u64>;

/// Why a group may lack the holds of an account.
#[derive(Clone, Debug, thiserror::Error)]
pub enum HoldError {
    /// The directory cannot be read.
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    /// The directory cannot be changed.
    #[error(transparent)]
    Directory(#[from] ChangeError),
    /// The group cannot be reached.
    #[error(transparent)]
    Group(#[from] StoreError),
}

/// Accounts have joined a team or a domain, and their groups may still lack its holds. The text does not mention holds, because
/// whoever manages teams and addresses may not be allowed to know of them.
#[derive(Clone, Debug, thiserror::Error)]
#[error("the change is saved, but is not in force in all mail groups yet ({0}); the cluster completes it by itself")]
pub struct Unconfirmed(HoldError);

/// The result of comparing groups with the directory.
#[derive(Debug, Default)]
pub struct Comparison {
    /// The accounts whose group may still differ from the directory.
    pub pending: BTreeMap<AccountId, HoldError>,
    /// The groups that could not be compared at all.
    pub failed_groups: BTreeSet<GroupId>,
    /// How many accounts got a recovered hold.
    pub recovered: usize,
    /// How many of the compared accounts are held.
    pub held_accounts: usize,
    /// The size of the data that only a hold keeps.
    pub held_bytes: u64,
}

impl Comparison {
    fn failed(group: GroupId, accounts: &[AccountHolds], error: &HoldError) -> Self {
        Self {
            pending: accounts.iter().map(|found| (found.account, error.clone())).collect(),
            failed_groups: BTreeSet::from([group]),
            ..Self::default()
        }
    }

    fn add(mut self, other: Self) -> Self {
        self.pending.extend(other.pending);
        self.failed_groups.extend(other.failed_groups);
        self.recovered += other.recovered;
        self.held_accounts += other.held_accounts;
        self.held_bytes += other.held_bytes;
        self
    }
}

/// The size of the data that an account has only because of a hold.
fn held_bytes(status: &HoldStatus) -> u64 {
    status.messages.bytes + status.items.bytes
}

/// The size of each account's held data, with the mail in undelete that its hold will take over. Under retention it is an upper
/// bound, because the total of undelete includes older mail.
///
/// # Errors
/// When the group cannot be reached.
pub async fn covered_bytes(store: &Mailstore, group: GroupId, statuses: &Statuses) -> Result<Sizes, StoreError> {
    let (mut sizes, mut active) = (Sizes::new(), Vec::new());
    for (account, status) in statuses {
        sizes.insert(*account, held_bytes(status));
        if status.hold.terms.is_active() {
            active.push(*account);
        }
    }
    if !active.is_empty() {
        for (account, usage) in Box::pin(store.usage(group, active)).await? {
            *sizes.entry(account).or_default() += usage.deleted.map_or(0, |deleted| deleted.bytes);
        }
    }
    Ok(sizes)
}

/// Sorts accounts by their group.
#[must_use]
pub fn by_group(accounts: Vec<AccountHolds>) -> BTreeMap<GroupId, Vec<AccountHolds>> {
    let mut groups = BTreeMap::<GroupId, Vec<AccountHolds>>::new();
    for found in accounts {
        groups.entry(found.group).or_default().push(found);
    }
    groups
}

/// Gives the groups of `accounts` what the directory has for them.
pub fn apply<'a>(
    directory: &'a Directory,
    store: &'a Mailstore,
    accounts: Vec<AccountHolds>,
) -> BoxFuture<'a, Comparison> {
    let mut groups = Vec::new();
    for (group, accounts) in by_group(accounts) {
        groups.push(Box::pin(async move {
            let outcome = match statuses(store, group, &accounts).await {
                Ok(actual) => update_group(directory, store, group, &accounts, &actual).await,
                Err(error) => Err(error.into()),
            };
            outcome.unwrap_or_else(|error| Comparison::failed(group, &accounts, &error))
        }) as BoxFuture<'a, Comparison>);
    }
    sum(groups)
}

/// Like [`apply`] for one account.
///
/// # Errors
/// When its group may still differ from the directory.
pub async fn apply_to_account(directory: &Directory, store: &Mailstore, account: AccountId) -> Result<(), HoldError> {
    let mut pending = apply_to_accounts(directory, store, &[account]).await?;
    pending.remove(&account).map_or(Ok(()), Err)
}

/// Waits until the groups enforce the holds that `joined` have just got from a team, or from the domain of a new address.
///
/// # Errors
/// When a group may still lack them. The [`HoldWorker`] then sends them later.
pub async fn confirm_joined(directory: &Directory, store: &Mailstore, joined: Members) -> Result<(), Unconfirmed> {
    let applying = Box::pin(apply_to_members(directory, store, joined));
    applying.await.map_err(Unconfirmed)
}

async fn apply_to_members(directory: &Directory, store: &Mailstore, members: Members) -> Result<(), HoldError> {
    // This read is fresh, so the local reads of the teams are too.
    if members == Members::default() || !directory.holds_version(Read::Fresh).await?.is_in_use() {
        return Ok(());
    }
    let mut ids = teams::members(directory, Vec::from_iter(members.teams)).await?;
    ids.extend(members.accounts);
    let pending = apply_to_accounts(directory, store, &Vec::from_iter(ids)).await?;
    pending.into_values().next().map_or(Ok(()), Err)
}

/// Like [`apply`] for those of `ids` that have or had a hold. Returns the accounts that are pending.
pub(crate) fn apply_to_accounts<'a>(
    directory: &'a Directory,
    store: &'a Mailstore,
    ids: &'a [AccountId],
) -> BoxFuture<'a, Result<BTreeMap<AccountId, HoldError>, Unavailable>> {
    Box::pin(async move {
        if ids.is_empty() || !directory.holds_version(Read::Fresh).await?.is_in_use() {
            return Ok(BTreeMap::new());
        }
        let mut accounts = directory.account_holds(ids, Read::Fresh).await?;
        accounts.retain(|found| found.applied.version > 0);
        Ok(apply(directory, store, accounts).await.pending)
    })
}

/// Compares all accounts of `groups` with the directory, and removes the differences.
///
/// # Errors
/// When the directory cannot be read.
pub fn compare_groups<'a>(
    directory: &'a Directory,
    store: &'a Mailstore,
    groups: &'a [GroupId],
) -> BoxFuture<'a, Result<Comparison, Unavailable>> {
    Box::pin(async move {
        if groups.is_empty() {
            return Ok(Comparison::default());
        }
        let holds = directory.holds(Read::Local).await?;
        let mut held = by_group(directory.held_accounts(&holds, Read::Local).await?);
        let mut comparisons: Vec<BoxFuture<'a, Comparison>> = Vec::new();
        for &group in groups {
            let accounts = held.remove(&group).unwrap_or_default();
            comparisons.push(Box::pin(async move {
                let outcome = compare_group(directory, store, group, &accounts).await;
                outcome.unwrap_or_else(|error| {
                    tracing::debug!(%group, %error, "failed to compare the holds of a group, will retry");
                    Comparison::failed(group, &accounts, &error)
                })
            }));
        }
        Ok(sum(comparisons).await)
    })
}

fn sum(groups: Vec<BoxFuture<'_, Comparison>>) -> BoxFuture<'_, Comparison> {
    let results = stream::iter(groups).buffer_unordered(HOLD_GROUP_CONCURRENCY);
    let all = results.collect::<Vec<Comparison>>();
    all.map(|all| all.into_iter().fold(Comparison::default(), Comparison::add))
        .boxed()
}

async fn compare_group(
    directory: &Directory,
    store: &Mailstore,
    group: GroupId,
    held: &[AccountHolds],
) -> Result<Comparison, HoldError> {
    let actual = store.list_holds(group).await?;
    let known = BTreeSet::from_iter(held.iter().map(|found| found.account));
    let mut only_in_group = Vec::new();
    for (account, status) in &actual {
        if status.hold.terms.is_active() && !known.contains(account) {
            only_in_group.push(*account);
        }
    }
    let mut accounts = directory.account_holds(&only_in_group, Read::Local).await?;
    accounts.extend_from_slice(held);
    let comparison = update_group(directory, store, group, &accounts, &actual).await?;
    if directory.holds_version(Read::Local).await?.is_in_use() {
        update_superseded_copies(directory, store, group).await?;
    }
    Ok(Comparison {
        held_accounts: held.len(),
        held_bytes: actual.values().map(held_bytes).sum(),
        ..comparison
    })
}

/// A copy that a recovery has left behind can be discarded only if it knows that its hold is released.
async fn update_superseded_copies(directory: &Directory, store: &Mailstore, group: GroupId) -> Result<(), HoldError> {
    let mut ids = Vec::new();
    for (account, marker) in store.move_markers(group).await? {
        if matches!(marker.state, MoveState::Superseded { .. }) {
            ids.push(account);
        }
    }
    let mut accounts = directory.account_holds(&ids, Read::Local).await?;
    accounts.retain(|found| found.applied.version > 0);
    let updates = Vec::from_iter(accounts.iter().map(update_for));
    if !updates.is_empty() {
        store.set_holds(group, &updates).await?;
    }
    Ok(())
}

/// What `accounts` have in their group. It may have further accounts, and lacks those that never had a hold.
///
/// # Errors
/// When the group cannot be reached.
pub async fn statuses(store: &Mailstore, group: GroupId, accounts: &[AccountHolds]) -> Result<Statuses, StoreError> {
    if accounts.len() > HOLD_SINGLE_READS_MAX {
        return store.list_holds(group).await;
    }
    let mut found = Statuses::new();
    for account in accounts {
        let status = status_of(store, account.account, group).await?;
        if status.hold.version > 0 {
            found.insert(account.account, status);
        }
    }
    Ok(found)
}

async fn status_of(store: &Mailstore, account: AccountId, group: GroupId) -> Result<HoldStatus, StoreError> {
    let handle = store.account(account, group);
    match handle.hold_status(Freshness::Latest).await {
        Err(error) if is_unknown_account(&error) => Ok(HoldStatus::default()),
        outcome => outcome,
    }
}

/// The account has no mailboxes yet, or no more.
fn is_unknown_account(error: &StoreError) -> bool {
    matches!(error.rejection(), Some(Rejection::NoSuchAccount))
}

fn hold_in(actual: &Statuses, account: AccountId) -> AccountHold {
    actual.get(&account).map(|status| status.hold).unwrap_or_default()
}

/// Whether the group shows that the directory has lost a change, or that the read of the directory was stale.
fn is_group_ahead(found: &AccountHolds, actual: &Statuses) -> bool {
    let hold = hold_in(actual, found.account);
    let is_held = hold.terms.is_active() || found.applied.terms().is_active();
    is_held && found.applied.lacks_change(hold.terms, hold.version)
}

/// Equal terms get the newer version too, so that a slow writer with an older release changes nothing.
fn is_group_behind(found: &AccountHolds, actual: &Statuses) -> bool {
    let hold = hold_in(actual, found.account);
    let is_held = hold.terms.is_active() || (found.applied.terms().is_active() && !found.is_erased);
    is_held && found.applied.version > hold.version
}

fn update_for(found: &AccountHolds) -> HoldUpdate {
    HoldUpdate {
        account: found.account,
        version: found.applied.version,
        terms: found.applied.terms(),
    }
}

async fn update_group(
    directory: &Directory,
    store: &Mailstore,
    group: GroupId,
    accounts: &[AccountHolds],
    actual: &Statuses,
) -> Result<Comparison, HoldError> {
    let (mut ahead, mut behind) = (Vec::new(), Vec::new());
    for found in accounts {
        if is_group_ahead(found, actual) {
            ahead.push(found.account);
        } else if is_group_behind(found, actual) {
            behind.push(found.clone());
        }
    }
    let recovered = Box::pin(recover(directory, &ahead, actual)).await?;
    for found in directory.account_holds(&ahead, Read::Fresh).await? {
        if is_group_behind(&found, actual) {
            behind.push(found);
        }
    }
    let mut comparison = Comparison {
        recovered,
        ..Comparison::default()
    };
    if behind.is_empty() {
        return Ok(comparison);
    }
    let updates = Vec::from_iter(behind.iter().map(update_for));
    let replies = store.set_holds(group, &updates).await?;
    for (index, found) in behind.iter().enumerate() {
        // An account without mailboxes gets its holds when it is activated. Any other that is not there is moving.
        if matches!(replies.get(index), Some(Some(_))) || found.state == Some(AccountState::Creating) {
            continue;
        }
        let (handle, update) = (store.account(found.account, group), updates[index]);
        if let Err(error) = handle.set_hold(update.version, update.terms).await
            && !is_unknown_account(&error)
        {
            comparison.pending.insert(found.account, error.into());
        }
    }
    Ok(comparison)
}

/// Tells the directory what it has lost of these accounts. Returns how many of them get a recovered hold.
async fn recover(directory: &Directory, ids: &[AccountId], actual: &Statuses) -> Result<usize, HoldError> {
    let mut lost = Vec::new();
    for found in directory.account_holds(ids, Read::Fresh).await? {
        if is_group_ahead(&found, actual) {
            let (account, hold) = (found.account, hold_in(actual, found.account));
            lost.push(HoldInGroup {
                account,
                terms: hold.terms,
                version: hold.version,
            });
        }
    }
    for batch in lost.chunks(PAGE_ROWS_MAX) {
        directory.change(ChangeHolds::Recover(batch.to_vec())).await?;
    }
    Ok(lost.iter().filter(|hold| hold.terms.is_active()).count())
}

/// Whether a removed account must not be erased at `now_ms`. The directory and the group each refuse that by themselves, but an
/// erasure that only the directory allows would leave an account that can be neither restored nor erased.
///
/// # Errors
/// When the directory or the group cannot be read.
pub fn blocks_erasure<'a>(
    directory: &'a Directory,
    store: &'a Mailstore,
    removed: &'a RemovedSummary,
    now_ms: u64,
) -> BoxFuture<'a, Result<bool, HoldError>> {
    Box::pin(async move {
        if !directory.holds_version(Read::Local).await?.is_in_use() {
            return Ok(false);
        }
        let (account, record) = (removed.account, &removed.record);
        for found in directory.account_holds(&[account], Read::Local).await? {
            if !found.is_erased && found.applied.covering(record.removed_ms, now_ms).is_some() {
                return Ok(true);
            }
        }
        Ok(status_of(store, account, record.group)
            .await?
            .hold
            .has_covered_data(now_ms))
    })
}
