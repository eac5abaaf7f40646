//! Lists the accounts that the directory of a backup has, and what each mail group has of them. Decides nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_directory::{Directory, Read};
use mail_model::{AccountId, Address, GroupId};
use mailstore::record::{Amount, MoveRow};
use mailstore::{Mailstore, StoreError};

use super::past::finished_accounts;
use super::{Past, PastGroup};

/// An account whose mail has to be restored.
#[derive(Clone, Debug)]
pub(super) struct DirectoryAccount {
    /// Its primary address, or else its id.
    pub(super) address: String,
    pub(super) group: GroupId,
    pub(super) quota_bytes: Option<u64>,
    /// In milliseconds since 1970; 0 if unknown.
    pub(super) created_ms: u64,
    pub(super) is_removed: bool,
}

pub(super) type DirectoryAccounts = BTreeMap<AccountId, DirectoryAccount>;

/// Lists the accounts, with the removed ones whose mail is retained.
pub(super) async fn directory_accounts(directory: &Directory) -> anyhow::Result<DirectoryAccounts> {
    let name = |id, address: Option<&Address>| address.map_or_else(|| format!("account {id}"), Address::to_string);
    let mut accounts = DirectoryAccounts::new();
    for row in finished_accounts(directory).await? {
        let account = DirectoryAccount {
            address: name(row.account, row.addresses.first()),
            group: row.group,
            quota_bytes: row.quota_bytes,
            created_ms: row.created_ms,
            is_removed: false,
        };
        accounts.insert(row.account, account);
    }
    let (mut after, mut more) = (None, true);
    while more {
        let page = directory.removed_accounts(after, Read::Local).await?;
        for row in page.rows.iter().filter(|row| !row.record.is_erased) {
            let account = DirectoryAccount {
                address: name(row.account, row.record.address.as_ref()),
                group: row.record.group,
                quota_bytes: row.record.quota_bytes,
                created_ms: row.record.created_ms.unwrap_or(0),
                is_removed: true,
            };
            accounts.insert(row.account, account);
        }
        (after, more) = (page.rows.last().map(|row| row.account), page.has_more);
    }
    Ok(accounts)
}

/// The accounts in one state of a mail group. The default is a group of which the backup has no state.
#[derive(Clone, Debug, Default)]
pub(super) struct Inventory {
    /// The log time of the state, in milliseconds since 1970.
    pub(super) time_ms: Option<u64>,
    /// The accounts that the group serves, with their mail.
    pub(super) live: BTreeMap<AccountId, Amount>,
    pub(super) markers: BTreeMap<AccountId, MoveRow>,
    /// The accounts that the directory assigns to the group, and that the group has erased.
    pub(super) erased: BTreeSet<AccountId>,
}

pub(super) type Inventories = BTreeMap<GroupId, Inventory>;

impl Inventory {
    pub(super) async fn read(
        group: GroupId,
        past: &Arc<PastGroup>,
        accounts: &DirectoryAccounts,
    ) -> Result<Self, StoreError> {
        let store = store_of(past);
        let (live, mut erased) = (live_accounts(&store, group).await?, BTreeSet::new());
        for (id, account) in accounts {
            if account.group == group && !live.contains_key(id) && store.holding(*id, group).await?.is_erased {
                erased.insert(*id);
            }
        }
        Ok(Self {
            time_ms: Some(past.state().position().time_ms),
            live,
            markers: markers_of(group, past).await?,
            erased,
        })
    }
}

fn store_of(past: &Arc<PastGroup>) -> Mailstore {
    Mailstore::of_backup(Arc::new(Past::new([past.clone()])))
}

/// The markers that moves have left in a group.
pub(super) async fn markers_of(
    group: GroupId,
    past: &Arc<PastGroup>,
) -> Result<BTreeMap<AccountId, MoveRow>, StoreError> {
    Ok(store_of(past).move_markers(group).await?.into_iter().collect())
}

/// The accounts that a group serves, with their mail.
pub(super) async fn live_accounts(
    store: &Mailstore,
    group: GroupId,
) -> Result<BTreeMap<AccountId, Amount>, StoreError> {
    let ids = store.account_sizes(group).await?.into_iter().map(|(id, _)| id);
    let usage = store.usage(group, ids.collect()).await?.into_iter();
    let amounts = usage.map(|(id, usage)| {
        let (messages, bytes) = (usage.quota.messages, usage.quota.used_bytes);
        (id, Amount { messages, bytes })
    });
    Ok(amounts.collect())
}

/// Builds inventories for tests.
#[cfg(test)]
pub(super) mod testing {
    use mail_model::LogIndex;
    use mailstore::record::{Arrival, MoveCursor, MoveState};

    use super::*;

    pub(crate) const ANN: AccountId = AccountId(1);

    /// What a group has of [`ANN`]. The first number is that of a move, and also the time of its request.
    #[derive(Clone, Copy, Debug)]
    pub(crate) enum Has {
        Nothing,
        /// It is live, and has never moved.
        Original,
        Sending(u64, u32),
        Receiving(u64, u32),
        Arrived(u64, u32),
        /// It has left 5 ms after the request.
        Left(u64, u32),
        /// It was deleted by the entry whose index is the number of the move.
        Gone(u64, u32),
        Superseded(u64, u32),
        Erased,
        /// The backup has no state of the group.
        NoState,
    }

    pub(crate) fn marker(has: Has) -> Option<MoveRow> {
        let (cursor, copied, paused_until_ms) = (MoveCursor::default(), Amount::default(), 0);
        let (number, state) = match has {
            Has::Nothing | Has::Original | Has::Erased | Has::NoState => return None,
            Has::Sending(number, to) => (
                number,
                MoveState::Sending {
                    to: GroupId(to),
                    paused_until_ms,
                },
            ),
            Has::Receiving(number, from) => (
                number,
                MoveState::Receiving {
                    from: GroupId(from),
                    cursor,
                    copied,
                },
            ),
            Has::Arrived(number, _) => (number, MoveState::Resident),
            Has::Left(number, to) => (
                number,
                MoveState::Left {
                    to: GroupId(to),
                    cursor,
                    left_ms: number + 5,
                },
            ),
            Has::Gone(number, to) => (number, MoveState::Gone { to: GroupId(to) }),
            Has::Superseded(number, to) => (number, MoveState::Superseded { to: GroupId(to) }),
        };
        let arrival = match has {
            Has::Arrived(number, from) | Has::Superseded(number, from) => Some(Arrival {
                number,
                from: GroupId(from),
            }),
            _ => None,
        };
        Some(MoveRow {
            state,
            changed: LogIndex(number),
            number,
            arrival,
            cleanup: None,
        })
    }

    /// The groups 1, 2 and so on, each with the time of its state.
    pub(crate) fn groups(states: &[(u64, Has)]) -> Inventories {
        let inventory = |&(time_ms, has): &(u64, Has)| {
            let is_live = matches!(has, Has::Original | Has::Sending(..) | Has::Arrived(..));
            Inventory {
                time_ms: (!matches!(has, Has::NoState)).then_some(time_ms),
                live: is_live.then_some((ANN, Amount::default())).into_iter().collect(),
                markers: marker(has).map(|marker| (ANN, marker)).into_iter().collect(),
                erased: matches!(has, Has::Erased).then_some(ANN).into_iter().collect(),
            }
        };
        (1..).map(GroupId).zip(states.iter().map(inventory)).collect()
    }

    /// A directory in which [`ANN`] was created at time 10.
    pub(crate) fn directory(group: u32) -> DirectoryAccounts {
        let account = DirectoryAccount {
            address: "ann@example.org".to_owned(),
            group: GroupId(group),
            quota_bytes: None,
            created_ms: 10,
            is_removed: false,
        };
        DirectoryAccounts::from([(ANN, account)])
    }
}
