//! Finds the accounts on which the groups and the directory disagree, although no move is recorded. Only a restore or a recovery
//! causes that.

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::{AccountPlace, MoveStage, Read};
use mail_model::{AccountId, GroupId, Level};
use mailstore::command::MoveStep;
use mailstore::record::{MoveRow, MoveState};

use crate::mover::{MoveError, Mover};
use crate::plan::Step;

impl Mover {
    /// Compares the markers of all groups with the directory, and repairs what differs. Does nothing below the level of moves.
    ///
    /// # Errors
    /// If a group or the directory does not answer. The other accounts are repaired all the same.
    pub async fn audit(&self) -> Result<(), MoveError> {
        if self.directory.level(Read::Fresh).await? < Level::ACCOUNT_MOVES {
            return Ok(());
        }
        let (mut accounts, mut result) = (BTreeMap::<AccountId, BTreeMap<GroupId, MoveRow>>::new(), Ok(()));
        let mut silent_groups = Vec::new();
        for group in self.all_groups().await? {
            match self.store.move_markers(group).await {
                Ok(markers) => markers.into_iter().for_each(|(account, marker)| {
                    accounts.entry(account).or_default().insert(group, marker);
                }),
                Err(error) => {
                    silent_groups.push(group);
                    result = Err(error.into());
                }
            }
        }
        let mut unsettled = Vec::new();
        for (account, markers) in accounts {
            let place = self.directory.account_place(account, Read::Local).await?;
            let names = |marker: &MoveRow| marker.redirect().into_iter().chain(marker.arrival.map(|it| it.from));
            let mut named = markers.values().flat_map(names).chain(place.group);
            if needs_repair(&place, &markers) && !named.any(|group| silent_groups.contains(&group)) {
                unsettled.push((account, BTreeSet::from_iter(markers.into_keys())));
            }
        }
        // Each account gets its one live copy before any deleting begins, because that takes long.
        let is_deletion = |step: &Step| matches!(step, Step::Release { .. } | Step::InGroup(_, MoveStep::Clean));
        for is_end in [is_deletion, |_: &Step| false] {
            for (account, groups) in &unsettled {
                let advanced = self.advance_until(*account, groups.clone(), is_end).await;
                result = result.and(advanced.map(drop));
            }
        }
        result
    }

    /// Deletes now what moves have left of erased accounts in other groups than their own.
    ///
    /// # Errors
    /// If a group or the directory does not answer. The copies in the other groups are deleted all the same.
    pub async fn delete_erased_copies(&self) -> Result<(), MoveError> {
        if self.directory.level(Read::Fresh).await? < Level::ACCOUNT_MOVES {
            return Ok(());
        }
        let mut result = Ok(());
        for group in self.all_groups().await? {
            result = result.and(self.delete_erased_copies_in(group).await);
        }
        result
    }

    async fn delete_erased_copies_in(&self, group: GroupId) -> Result<(), MoveError> {
        for (account, _) in self.store.move_markers(group).await? {
            // The fresh read of the level has brought the local replica up to date.
            if self.directory.account_place(account, Read::Local).await?.is_erased {
                self.advance(account, BTreeSet::from([group])).await?;
            }
        }
        Ok(())
    }
}

fn needs_repair(place: &AccountPlace, markers: &BTreeMap<GroupId, MoveRow>) -> bool {
    // The worker is dealing with it.
    if place
        .current_move
        .as_ref()
        .is_some_and(|row| row.stage != MoveStage::Failed)
    {
        return false;
    }
    let Some(home) = place.group.filter(|_| !place.is_erased) else {
        return place.is_erased;
    };
    let is_settled = |(group, marker): (&GroupId, &MoveRow)| match marker.state {
        _ if marker.cleanup.is_some() => false,
        MoveState::Resident => *group == home && marker.arrival.is_none_or(|it| markers.contains_key(&it.from)),
        MoveState::Gone { .. } | MoveState::Superseded { .. } => *group != home,
        _ => false,
    };
    !(markers.contains_key(&home) && markers.iter().all(is_settled))
}
