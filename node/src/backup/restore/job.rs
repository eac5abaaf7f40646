//! One restore: finds accounts in the directory as it was, opens each of their groups once, and brings their mail back.
//!
//! Invariants
//! - Mail goes to the account that had it. Only if that is gone, and an administrator names its address, it goes to the account
//!   that has it as its first address today.
//! - Trouble with one account or group does not stop the others.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Context, anyhow, bail, ensure};
use archive::{ArchiveError, Gap, Reader};
use cluster_config::admin::{LackingRow, RestoreOrder, RestoredAccount, RestoredFolder, StillThereRow};
use directory::{Directory, Read};
use inspect::amounts::bytes;
use mail_model::{AccountId, Address, GroupId, Level, LogPosition};
use mailstore::front::{Freshness, RestoreFilter, RestoreMode, RestoreProgress, RestoreSelection};
use mailstore::{Account, Mailstore};

use super::Board;
use crate::backup::limits::LACKING_NAMED_MAX;
use crate::backup::scratch::ScratchDisks;
use crate::backup::{Past, PastError};
use crate::services::SharedServices;

/// See the module.
pub(crate) struct Job {
    pub(crate) services: SharedServices,
    pub(crate) reader: Reader,
    pub(crate) order: RestoreOrder,
    /// What the order says, checked.
    pub(crate) accounts: Option<Vec<Address>>,
    pub(crate) to: Option<Address>,
    pub(crate) filter: RestoreFilter,
    /// Where the archive ends of groups that the cluster cannot write there now. No file shows that gap yet.
    pub(crate) stalled: BTreeMap<GroupId, LogPosition>,
}

/// An account of the past.
struct Source {
    address: Address,
    id: AccountId,
    group: GroupId,
    created_ms: u64,
}

impl Job {
    pub(super) async fn run(&self, disks: &ScratchDisks, board: &Board) -> anyhow::Result<()> {
        let (names, _) = self.open(GroupId::SYSTEM, disks, board).await?;
        let mut groups = BTreeMap::<GroupId, BTreeMap<AccountId, Source>>::new();
        for source in self.sources(Directory::new(names)).await? {
            groups.entry(source.group).or_default().insert(source.id, source);
        }
        for (group, sources) in groups {
            let opened = self.open(group, disks, board).await;
            let opened = opened.map(|(past, state_ms)| (Mailstore::new(past), state_ms));
            for source in sources.values() {
                let mut row = RestoredAccount {
                    address: source.address.to_string(),
                    ..RestoredAccount::default()
                };
                row.trouble = match &opened {
                    Ok((past, state_ms)) => {
                        let past = past.account(source.id, group);
                        let outcome = Box::pin(self.restore(source, (&past, *state_ms), &mut row, board)).await;
                        outcome.err().map(|error| error.to_string())
                    }
                    Err(error) => Some(error.to_string()),
                };
                board.finished(row);
            }
        }
        Ok(())
    }

    /// A group at the moment, and the log time of its state.
    async fn open(&self, group: GroupId, disks: &ScratchDisks, board: &Board) -> anyhow::Result<(Arc<Past>, u64)> {
        board.say(format!("reading group {group} from the backup"));
        let progress = |done, all| board.say(format!("reading group {group} from the backup: step {done} of {all}"));
        let moment_ms = self.order.at_ms.unwrap_or(u64::MAX);
        let past = disks.open(&self.reader, (group, moment_ms), progress).await;
        let past = past.map_err(|error| match error.downcast_ref() {
            Some(PastError::Archive(ArchiveError::TooEarly {
                oldest_ms: Some(oldest_ms),
                ..
            })) => anyhow!("{error}: the oldest is --at {}", exactly(*oldest_ms)),
            _ => error,
        })?;
        let end = self.stalled.get(&group).copied();
        let end = end.filter(|end| self.order.at_ms.is_some_and(|at_ms| end.time_ms < at_ms));
        if let Some(gap) = past.gap().or(end.map(|after| Gap { after, until_ms: None })) {
            ensure!(self.order.accept_gap, in_a_gap(group, gap));
        }
        let state_ms = past.state().position().time_ms;
        Ok((Arc::new(Past::new([Arc::new(past)])), state_ms))
    }

    async fn sources(&self, then: Directory) -> anyhow::Result<Vec<Source>> {
        let Some(addresses) = &self.accounts else {
            return all_accounts(&then).await;
        };
        let mut sources = Vec::new();
        for address in addresses {
            let found = match find(&then, address).await? {
                Some(found) => Some(found),
                // The account may have got the address later.
                None => match find(&self.services.directory, address).await? {
                    Some((id, today)) => same(&then, id, today.created_ms).await?.map(|was| (id, was)),
                    None => None,
                },
            };
            let (id, was) = found.with_context(|| {
                format!("no account had the address {address} at that time; for a removed one, give an earlier --at")
            })?;
            sources.push(Source {
                address: address.clone(),
                id,
                group: was.group,
                created_ms: was.created_ms,
            });
        }
        Ok(sources)
    }

    /// The account that gets the mail, and its address.
    async fn target(&self, source: &Source) -> anyhow::Result<(Account, Option<String>)> {
        let directory = &self.services.directory;
        let (id, account) = match (&self.to, same(directory, source.id, source.created_ms).await?) {
            (Some(to), _) => (find(directory, to).await?).with_context(|| format!("no account has the address {to}"))?,
            (None, Some(account)) => (source.id, account),
            (None, None) => (find(directory, &source.address).await?)
                .filter(|(_, today)| self.accounts.is_some() && today.primary() == Some(&source.address))
                .context(
                    "the account is gone: make it again with holdfast account add and name it with --account, or give its \
                     mail to another one with --to",
                )?,
        };
        let (store, group) = (&self.services.store, account.group);
        ensure!(
            store.has_restore(group),
            "group {group} has not taken up level {} yet",
            Level::BACKUP
        );
        Ok((store.account(id, group), account.primary().map(ToString::to_string)))
    }

    fn mode(&self, state_ms: u64) -> RestoreMode {
        let order = &self.order;
        match order.in_place {
            true => RestoreMode::InPlace {
                with_copies: order.copies,
            },
            // Some mail programs keep folders as files, whose names may have no colon.
            false => RestoreMode::Beside {
                top: shown(order.at_ms.unwrap_or(state_ms), "Restored %Y-%m-%d %H.%M.%S"),
                kept_ms: u64::from(order.keep_days) * 86_400_000,
                is_shown: order.show,
            },
        }
    }

    async fn restore(
        &self,
        source: &Source,
        (past, state_ms): (&Account, u64),
        row: &mut RestoredAccount,
        board: &Board,
    ) -> anyhow::Result<()> {
        board.say(format!("{}: comparing", source.address));
        let (account, to) = self.target(source).await?;
        (row.to, row.state_ms) = (to, Some(state_ms));
        let selection = account
            .select_to_restore(past, &self.filter, &self.mode(state_ms))
            .await?;
        self.check_quota(&account, &selection).await?;
        describe(&selection, self.order.dry_run, row);
        if self.order.dry_run {
            return Ok(());
        }
        let (all, mut done, mut lacking) = (selection.amount().messages, 0, Vec::new());
        let progress = |step: RestoreProgress| {
            let folder = &mut row.folders[step.folder];
            folder.messages += step.done.messages;
            folder.bytes += step.done.bytes;
            row.has_changed = true;
            row.lacking += step.lacking.len() as u64;
            let named = step.lacking.into_iter().take(LACKING_NAMED_MAX - lacking.len());
            lacking.extend(named.map(|message| (folder.name.clone(), message.summary)));
            done += step.done.messages;
            board.say(format!("{}: {done} of {all} messages", source.address));
        };
        let outcome = account.restore(past, &selection, progress).await;
        for (folder, message) in lacking {
            let headline = past.headline_if_known(message.hot.body).await;
            let (uid, from, subject) = (message.uid.get(), headline.from, headline.subject);
            row.lacking_first.push(LackingRow {
                folder,
                uid,
                from: crate::admin::one_line(&from),
                subject: crate::admin::one_line(&subject),
            });
        }
        Ok(outcome?)
    }

    /// No quota counts restored mailboxes, so only a restore in place can fill an account.
    async fn check_quota(&self, account: &Account, selection: &RestoreSelection) -> anyhow::Result<()> {
        if !self.order.in_place || self.order.over_quota {
            return Ok(());
        }
        let quota = account.quota(Freshness::Seen).await?;
        if let Some((limit, needed)) = quota.quota_bytes.zip(quota.lacks_room_for(selection.amount())) {
            bail!(
                "this mail takes {}, and the account uses {} of its {}. Select less, raise the quota with holdfast account \
                 quota, or leave out --in-place. With --over-quota it comes back anyway, and the account takes no new mail \
                 until it has room",
                bytes(needed),
                bytes(quota.used_bytes),
                bytes(limit)
            );
        }
        Ok(())
    }
}

fn describe(selection: &RestoreSelection, as_done: bool, row: &mut RestoredAccount) {
    let folders = selection.folders.iter().map(|folder| RestoredFolder {
        name: folder.name.clone(),
        into: folder.into.to_string(),
        messages: if as_done { folder.missing.messages } else { 0 },
        bytes: if as_done { folder.missing.bytes } else { 0 },
        present: folder.present,
    });
    row.folders = folders.collect();
    let moved = selection.moved.iter().map(|(folder, messages)| StillThereRow {
        folder: folder.clone(),
        messages: *messages,
    });
    row.still_there = moved.collect();
}

async fn all_accounts(then: &Directory) -> anyhow::Result<Vec<Source>> {
    let source = |summary: directory::AccountSummary| {
        Some(Source {
            address: summary.addresses.into_iter().next()?,
            id: summary.account,
            group: summary.group,
            created_ms: summary.created_ms,
        })
    };
    let all = crate::backup::past::finished_accounts(then).await?;
    Ok(all.into_iter().filter_map(source).collect())
}

async fn find(directory: &Directory, address: &Address) -> anyhow::Result<Option<(AccountId, directory::Account)>> {
    let Some(id) = directory.account_of(address, Read::Fresh).await? else {
        return Ok(None);
    };
    Ok(directory.account(id, Read::Fresh).await?.map(|account| (id, account)))
}

/// The account with an id, if it is the one that was made then. In the archive of another cluster the id means another account.
async fn same(directory: &Directory, id: AccountId, created_ms: u64) -> anyhow::Result<Option<directory::Account>> {
    let account = directory.account(id, Read::Fresh).await?;
    Ok(account.filter(|account| account.created_ms == created_ms))
}

fn in_a_gap(group: GroupId, gap: Gap) -> String {
    let before = exactly(gap.after.time_ms);
    let nearest = match gap.until_ms {
        Some(until_ms) => format!("The nearest moments are --at {before} and --at {}", exactly(until_ms)),
        None => format!("The last moment before it is --at {before}"),
    };
    format!(
        "the archive has a gap in group {group} at that time. {nearest}; --accept-gap takes the state before the gap"
    )
}

/// A moment as `--at` takes it.
fn exactly(ms: u64) -> String {
    shown(ms, "%Y-%m-%dT%H:%M:%S%.3fZ")
}

fn shown(ms: u64, format: &str) -> String {
    let time = i64::try_from(ms).ok();
    let time = time.and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    time.unwrap_or(jiff::Timestamp::MAX).strftime(format).to_string()
}

#[cfg(test)]
mod tests {
    use mail_model::{EntryId, LogIndex, ReplicaId};

    use super::*;

    #[test]
    fn a_gap_is_told_with_moments_that_lie_outside_it() {
        let (term, leader, index) = (1, ReplicaId(1), LogIndex(1));
        let (entry, time_ms) = (EntryId { term, leader, index }, 1_000);
        let (after, until_ms) = (LogPosition { entry, time_ms }, Some(61_250));
        let text = in_a_gap(GroupId(2), Gap { after, until_ms });
        let moments = "--at 1970-01-01T00:00:01.000Z and --at 1970-01-01T00:01:01.250Z;";
        assert!(text.contains(moments), "{text}");
    }
}
