//! One merge job: copies what only the kept replicas of a former primary site have into the running cluster. It is a restore in
//! place whose source is such a replica, and which selects only the writes since the group's fork.
//!
//! Invariants
//! - An erased account gets nothing, and nothing that it has sent is queued again. A removed account gets its mail.
//! - The mail of an account that only the old directory has goes only to an account that was created after the promotion.
//! - An account gets no mail before the access that the old site had ended is ended again. A queue has mail for the accounts of
//!   any group, so the tool first runs a job with `only_access` for all groups.
//! - The quota does not apply, because the mail was accepted.
//! - A group is recorded as merged only if the comparison finds nothing missing in any of its accounts (DESIGN D43).
//!   An account that has lost its hold lacks what that hold kept.
//! - Nor is it recorded as merged before every piece of the running group is verified, repaired, or known to be lost on all nodes.
//! - A failure in one account or group does not stop the others.

mod rejections;
mod submissions;

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Context, anyhow, ensure};
use cluster_config::admin::{LeftOut, LostAccount, MergedGroup, RestoredAccount, StartMerge};
use cluster_directory::{Directory, Fork, MergeStep, Read, RecordSiteMerge, SiteMerge};
use mail_model::{AccountId, Address, GroupId};
use mailstore::front::{
    Freshness, LostCommands, LostWrites, OutboundKeys, RestoreFilter, RestoreMode, RestoreSelection,
};
use mailstore::query::OutboundEntry;
use mailstore::record::{ListFolder, MoveState, Originator};
use mailstore::{Account, Mailstore};
use node_base::replicator::NodeReplicator;
use scheduling::Scheduling;

use super::JobProgress;
use super::compare::{Comparison, Place, Side};
use super::ended_access::{AccountAccess, MergeMode, departed_members, lost_restrictions};
use super::gauge::ClusterGauge;
use super::held::merge_held;
use super::job::{copy_mail, copy_objects, fill_report_row, format_time};
use super::kept_replicas::KeptReplica;
use super::merge_pieces::{report_lost_pieces, verify_pieces};
use super::sources::find_account;
use super::space::SpaceGuard;

const UNSENT_POST: &str = "the list stores it, but no moderator or member gets it; its author has to send it again";
const OUTGOING_POST: &str = "the list stores it, but no digest has it, and some members may have missed it";

/// The inputs of one merge.
pub struct Merge {
    /// The current directory.
    pub directory: Directory,
    /// Receives the mail.
    pub store: Mailstore,
    /// Receives the events.
    pub scheduling: Scheduling,
    /// Verifies and repairs the older mail of the running groups.
    pub replicator: NodeReplicator,
    /// The forks, and the groups that are merged already.
    pub state: SiteMerge,
    /// One replica of each mail group to merge.
    pub replicas: Vec<KeptReplica>,
    /// The request as it was submitted.
    pub spec: StartMerge,
}

/// A kept replica, opened.
struct OldGroup {
    group: GroupId,
    store: Mailstore,
    fork: Fork,
    /// What its entries after the fork have done to each account. `None` if its log no longer has all of them.
    commands: Option<BTreeMap<AccountId, LostCommands>>,
    outbound_keys: OutboundKeys,
}

impl OldGroup {
    async fn open(kept: &KeptReplica, fork: Fork, replicator: &NodeReplicator) -> anyhow::Result<Self> {
        let mut commands = BTreeMap::new();
        let mut keys = OutboundKeys::default();
        let mut collect = |payload: &[u8]| {
            LostCommands::add_payload(&mut commands, payload);
            keys.add_payload(payload);
        };
        let has_whole_log = kept.visit_commands(fork.index, &mut collect).await?;
        let client = Arc::new(kept.open().await?.with_repair(replicator.clone()));
        Ok(Self {
            group: kept.group,
            store: Mailstore::of_backup(client),
            fork,
            commands: has_whole_log.then_some(commands),
            outbound_keys: if has_whole_log { keys } else { OutboundKeys::default() },
        })
    }

    /// `None` if no lost entry, apart from deliveries, is about the account.
    async fn lost_commands(&self, id: AccountId) -> anyhow::Result<Option<LostCommands>> {
        let holding = self.store.holding(id, self.group).await?;
        // The earlier entries of an account that has moved here since the fork are in the log of another group.
        let arrival = holding.marker.as_ref().and_then(|marker| marker.arrival);
        let has_arrived = arrival.is_some() && holding.version() > self.fork.index;
        Ok(match &self.commands {
            Some(commands) if !has_arrived => commands.get(&id).cloned(),
            _ => Some(LostCommands::unknown()),
        })
    }
}

/// Where the mail of an old account goes.
enum Target {
    Account(AccountId, GroupId),
    Erased,
}

impl Merge {
    pub(super) async fn run(&self, mut space: SpaceGuard<ClusterGauge>, progress: &JobProgress) -> anyhow::Result<()> {
        let running = self.spec.running_groups.iter().map(|group| GroupId(*group));
        for group in Vec::from_iter(self.replicas.iter().map(|kept| kept.group).chain(running)) {
            let mut result = MergedGroup {
                group: group.0,
                ..MergedGroup::default()
            };
            let outcome = match self.replicas.iter().find(|kept| kept.group == group) {
                Some(kept) => Box::pin(self.merge_group(kept, &mut result, &mut space, progress)).await,
                None => Box::pin(self.merge_running_group(group, &mut result, &mut space, progress)).await,
            };
            progress.push_finished_account(RestoredAccount {
                address: format!("group {group}"),
                merged_group: Some(result),
                trouble: outcome.err().map(|error| format!("{error:#}")),
                ..RestoredAccount::default()
            });
        }
        Ok(())
    }

    /// The default for a group that the promoted site has never had.
    fn fork_of(&self, group: GroupId) -> Fork {
        self.state.groups.get(&group).map(|row| row.fork).unwrap_or_default()
    }

    async fn record(&self, group: GroupId, step: MergeStep) -> anyhow::Result<()> {
        if !self.spec.dry_run {
            self.directory.change(RecordSiteMerge { group, step }).await?;
        }
        Ok(())
    }

    async fn merge_group(
        &self,
        kept: &KeptReplica,
        result: &mut MergedGroup,
        space: &mut SpaceGuard<ClusterGauge>,
        progress: &JobProgress,
    ) -> anyhow::Result<()> {
        let (group, fork) = (kept.group, self.fork_of(kept.group));
        match self.state.groups.get(&group) {
            Some(row) if row.is_merged => {
                result.is_merged = true;
                return Ok(());
            }
            Some(_) => {}
            // The recovery records the fork.
            None if self.store.mail_groups().contains(&group) && self.store.account_sizes(group).await.is_err() => {
                anyhow::bail!("the promotion has left it down: run holdfast group recover, which uses its old replicas")
            }
            // Without a row, the merge could count as complete although this group has failed.
            None => self.record(group, MergeStep::Promoted(fork)).await?,
        }
        let mut is_whole = !self.spec.only_access;
        if kept.last.index > fork.index || self.spec.lost_accounts.iter().any(|lost| lost.group == group.0) {
            progress.set_activity(format!("reading the old replica of group {group}"));
            let old = Box::pin(OldGroup::open(kept, fork, &self.replicator)).await?;
            for (id, _) in old.store.account_sizes(group).await? {
                is_whole &= Box::pin(self.merge_and_report(&old, id, result, space, progress)).await;
            }
            if self.spec.only_access {
                return Ok(());
            }
            progress.set_activity(format!("the queues of group {group}"));
            let (incoming, outgoing) = (
                Box::pin(self.merge_queue(&old, &mut result.queued)).await,
                Box::pin(self.merge_outbound(&old, &mut result.held)).await,
            );
            incoming.context("queue its deliveries again")?;
            outgoing.context("queue its outgoing mail again")?;
            if let Some(rejections) = Box::pin(self.unsent_rejections(&old)).await? {
                progress.push_finished_account(RestoredAccount {
                    address: format!("the filters of group {group}"),
                    left_out: vec![rejections],
                    ..RestoredAccount::default()
                });
            }
        }
        let mut lost_pieces = 0;
        if is_whole && !self.spec.dry_run {
            progress.set_activity(format!("verifying all messages of group {group}"));
            lost_pieces = Box::pin(verify_pieces(&self.replicator, kept, fork.index, result)).await?;
        }
        if is_whole && self.spec.is_final && !self.spec.dry_run {
            Box::pin(kept.settle(&self.directory, &self.state)).await?;
            result.is_merged = true;
        }
        report_lost_pieces(lost_pieces)
    }

    /// Copies the mail of the accounts that a running group still has, although a recovery of the directory has lost them.
    async fn merge_running_group(
        &self,
        group: GroupId,
        result: &mut MergedGroup,
        space: &mut SpaceGuard<ClusterGauge>,
        progress: &JobProgress,
    ) -> anyhow::Result<()> {
        let old = OldGroup {
            group,
            store: self.store.clone(),
            fork: Fork::default(),
            commands: None,
            outbound_keys: OutboundKeys::default(),
        };
        let mut is_whole = !self.spec.only_access;
        for (id, _) in self.store.account_sizes(group).await? {
            if self.lost_account(id).is_some() {
                is_whole &= Box::pin(self.merge_and_report(&old, id, result, space, progress)).await;
            }
        }
        result.is_merged = is_whole && self.spec.is_final && !self.spec.dry_run;
        Ok(())
    }

    /// Merges an account with its submissions, and reports the result. Returns whether the account has all that can be copied.
    async fn merge_and_report(
        &self,
        old: &OldGroup,
        id: AccountId,
        result: &mut MergedGroup,
        space: &mut SpaceGuard<ClusterGauge>,
        progress: &JobProgress,
    ) -> bool {
        let mut row = RestoredAccount::default();
        let mut outcome = Box::pin(self.merge_account(old, id, space, &mut row, progress)).await;
        if !self.spec.only_access {
            match Box::pin(self.merge_submissions(old, id, &mut row)).await {
                Ok(count) => result.held += count,
                Err(error) => outcome = outcome.and(Err(error)),
            }
        }
        row.trouble = outcome.as_ref().err().map(|error| format!("{error:#}"));
        if row != RestoredAccount::default() {
            if row.address.is_empty() {
                let lost = self.lost_account(id);
                row.address = lost.map_or_else(|| format!("account {id}"), |lost| lost.address.clone());
            }
            progress.push_finished_account(row);
        }
        outcome.unwrap_or(false)
    }

    fn lost_account(&self, id: AccountId) -> Option<&LostAccount> {
        self.spec.lost_accounts.iter().find(|lost| lost.account == id.0)
    }

    async fn target(&self, id: AccountId) -> anyhow::Result<Target> {
        // A promotion skips the ids that the old directory may have given out, so an id means one account in both.
        let place = self.directory.account_place(id, Read::Fresh).await?;
        match place.group {
            _ if place.is_erased => return Ok(Target::Erased),
            Some(group) => return Ok(Target::Account(id, group)),
            None => {}
        }
        let lost = self.lost_account(id);
        let lost = lost.with_context(|| format!("no directory that can be read has account {id}"))?;
        let address = Address::new(&lost.address)?;
        let successor = find_account(&self.directory, &address).await?;
        let successor = successor.filter(|(_, account)| account.primary() == Some(&address));
        let (successor_id, account) = successor.with_context(|| {
            format!("only the old directory has {address}: create it with holdfast account add, and merge again")
        })?;
        // Ids rise, so a lower one is from before the promotion, and may be another person's.
        ensure!(
            successor_id > id,
            "the old site gave this address to a new account, but here the earlier account still has it: rename or remove that \
             account as the listed calls did, free the address, create the new one with holdfast account add, and merge again"
        );
        Ok(Target::Account(successor_id, account.group))
    }

    /// The copy of an account in an old group, and the log time from which the cluster may lack its writes. `None` for a partial
    /// or superseded copy.
    async fn old_account(&self, old: &OldGroup, id: AccountId) -> anyhow::Result<Option<(Account, u64)>> {
        let holding = old.store.holding(id, old.group).await?;
        let account = match holding.state() {
            _ if holding.is_erased => return Ok(None),
            _ if holding.is_live() => old.store.account(id, old.group),
            // Its target may never have become live.
            Some(MoveState::Left { .. }) => old.store.superseded_copy(id, old.group),
            _ => return Ok(None),
        };
        let arrival = holding.marker.as_ref().and_then(|marker| marker.arrival);
        let since_ms = match arrival {
            _ if self.lost_account(id).is_some() => 0,
            // The cluster may have continued with the copy in the source of that move.
            Some(arrival) if holding.version() > old.fork.index => match old.fork.time_ms {
                0 => self.fork_of(arrival.from).time_ms,
                own_ms => own_ms.min(self.fork_of(arrival.from).time_ms),
            },
            _ => old.fork.time_ms,
        };
        Ok(Some((account, since_ms)))
    }

    /// Leaves `row` as it is if there is nothing to report. Returns whether the account has all that can be copied.
    async fn merge_account(
        &self,
        old: &OldGroup,
        id: AccountId,
        space: &mut SpaceGuard<ClusterGauge>,
        row: &mut RestoredAccount,
        progress: &JobProgress,
    ) -> anyhow::Result<bool> {
        let Some((past, since_ms)) = self.old_account(old, id).await? else {
            return Ok(true);
        };
        let commands = old.lost_commands(id).await?;
        let (has_commands, commands) = (commands.is_some(), commands.unwrap_or_default());
        if self.spec.only_access && (!has_commands || self.lost_account(id).is_some()) {
            return Ok(false);
        }
        let mut lost = past.writes_since(since_ms, &commands).await?;
        let has_data = !lost.is_empty() || past.has_hold().await?;
        // Without data to copy, an account that only the old site has need not be created.
        if !(has_data || has_commands && self.directory.account_place(id, Read::Fresh).await?.group.is_some()) {
            return Ok(true);
        }
        let Target::Account(live_id, group) = self.target(id).await? else {
            return Ok(true);
        };
        let account = self.live_account(live_id, group).await?;
        let record = self.directory.account(live_id, Read::Fresh).await?;
        let is_list = record.as_ref().is_some_and(|record| record.kind.is_list());
        let address = record.and_then(|record| record.primary().map(ToString::to_string));
        row.address = address.unwrap_or_else(|| format!("removed account {live_id}"));
        let unchanged_row = row.clone();
        account.remove_known(&mut lost).await?;
        // An account that was created after the promotion gives no access from before it.
        if live_id == id {
            let access = AccountAccess {
                directory: &self.directory,
                past: &past,
                live: &account,
                fork_ms: since_ms,
                mode: if self.spec.dry_run {
                    MergeMode::DryRun
                } else {
                    MergeMode::Apply
                },
                ended: &mut row.ended_access,
            };
            let ended = Box::pin(access.end(&commands, &lost)).await;
            ended.context("end the access that the old site had ended")?;
        }
        if self.spec.only_access {
            if *row == unchanged_row {
                row.address.clear();
            }
            return Ok(false);
        }
        row.left_out
            .extend(lost_hold(&self.directory, (&past, &account), &commands).await?);
        let mut notes = Vec::from_iter(lost.has_scripts().then(filter_change));
        if is_list {
            notes.extend(Box::pin(departed_members(&past, &account, since_ms)).await?);
        }
        if !lost.is_empty() {
            let selection = Box::pin(self.copy_lost(old, (&past, &account), lost, space, row, progress)).await?;
            if is_list {
                notes.extend(unfinished_posts(&selection));
            }
        }
        if !self.spec.dry_run {
            Box::pin(merge_held((&past, &account), space, row)).await?;
        }
        notes.extend(Box::pin(lost_deleted_mail(&past, &account, since_ms)).await?);
        let restrictions = lost_restrictions(&self.directory, (&past, &account), since_ms, &commands, is_list);
        notes.extend(Box::pin(restrictions).await?);
        // Repeating the merge would not bring what the notes name.
        let is_whole = row.lacking == 0 && row.left_out.iter().all(|it| !it.needs_attention);
        row.left_out.extend(notes);
        if *row == unchanged_row {
            row.address.clear();
        }
        Ok(is_whole)
    }

    /// Copies the lost writes of an account, and compares the result with the old replica.
    async fn copy_lost(
        &self,
        old: &OldGroup,
        (past, account): (&Account, &Account),
        lost: LostWrites,
        space: &mut SpaceGuard<ClusterGauge>,
        row: &mut RestoredAccount,
        progress: &JobProgress,
    ) -> anyhow::Result<RestoreSelection> {
        let address = row.address.clone();
        let filter = RestoreFilter {
            only_lost: Some(lost),
            ..RestoreFilter::default()
        };
        let activity = |text: &str| progress.set_activity(format!("{address}: {text}"));
        activity("selecting");
        let mode = RestoreMode::InPlace { with_copies: false };
        let selection = Box::pin(account.select_to_restore(past, &filter, &mode)).await?;
        fill_report_row(&selection, self.spec.dry_run, row);
        if !self.spec.dry_run {
            let lacking = copy_mail((past, account), &selection, space, row, &activity).await?;
            let title = format_time(old.fork.time_ms, "Merged %Y-%m-%d %H.%M.%S");
            let copying = copy_objects(&self.scheduling, (past, account), &selection, &title, space, row);
            let overlapping = Box::pin(copying).await?;
            activity("comparing the result with the old replica");
            let comparison = Comparison {
                past: Side {
                    store: &old.store,
                    account: past,
                },
                live: Side {
                    store: &self.store,
                    account,
                },
                filter: &filter,
                place: Place::AnyFolder,
                lacking: &lacking,
                overlapping: &overlapping,
            };
            let compared = Box::pin(comparison.run(row)).await;
            compared.map_err(|error| anyhow!("compare the result with the old replica: {error}"))?;
        }
        Ok(selection)
    }

    /// The promoted directory may have an account whose creation its group has lost.
    async fn live_account(&self, id: AccountId, group: GroupId) -> anyhow::Result<Account> {
        let (account, holding) = (self.store.account(id, group), self.store.holding(id, group).await?);
        if !holding.has_account_row && holding.marker.is_none() && !self.spec.dry_run {
            let place = self.directory.account_place(id, Read::Fresh).await?;
            // During a move, an empty account would hide the mail in the other group.
            if place.current_move.is_none() && place.group == Some(group) {
                account.ensure(place.quota_bytes).await?;
            }
        }
        Ok(account)
    }

    /// The live group whose queues take the mail of an old group.
    fn queue_group(&self, old: &OldGroup) -> anyhow::Result<GroupId> {
        let groups = self.store.mail_groups();
        let same = groups.iter().find(|group| **group == old.group);
        same.or(groups.first())
            .copied()
            .context("this node knows no mail group")
    }

    async fn merge_queue(&self, old: &OldGroup, count: &mut u64) -> anyhow::Result<()> {
        let (queue, group) = (old.store.queue(old.group), self.queue_group(old)?);
        let (mut page, mut outcome) = (queue.page(None).await?, Ok(()));
        let is_unchecked = |group: GroupId| self.spec.unchecked_groups.contains(&group.0);
        while let Some(last) = page.last().cloned() {
            page.retain(|delivery| delivery.row().queued_ms >= old.fork.time_ms);
            for delivery in &page {
                match self.target(delivery.row().account).await {
                    Ok(Target::Erased) => {}
                    Ok(Target::Account(..)) if self.spec.dry_run => *count += 1,
                    Ok(Target::Account(_, its_group))
                        if is_unchecked(its_group) || is_unchecked(delivery.row().group) =>
                    {
                        outcome = Err(anyhow!(
                            "some wait until the merge has checked the access in group {its_group}"
                        ));
                    }
                    Ok(Target::Account(id, its_group)) => {
                        let queued = self.store.restore_queued(group, (&queue, delivery), (id, its_group));
                        match Box::pin(queued).await {
                            Ok(is_new) => *count += u64::from(is_new),
                            Err(error) => outcome = Err(anyhow::Error::from(error)),
                        }
                    }
                    Err(error) => outcome = Err(error),
                }
            }
            page = queue.page(Some(&last)).await?;
        }
        outcome
    }

    async fn merge_outbound(&self, old: &OldGroup, count: &mut u64) -> anyhow::Result<()> {
        let (queue, group) = (old.store.outbound(old.group), self.queue_group(old)?);
        let (mut page, mut outcome) = (queue.page(None).await?, Ok(()));
        let live_queue = self.store.outbound(group);
        live_queue.catch_up().await?;
        while let Some(last) = page.last().map(|entry| entry.id) {
            page.retain(|entry| {
                entry.id.queued_ms >= old.fork.time_ms && entry.row.pending_recipients().next().is_some()
            });
            for entry in &page {
                if live_queue.has_row(entry.id).await? || self.is_of_erased_account(entry).await? {
                    continue;
                }
                if self.spec.dry_run {
                    *count += 1;
                    continue;
                }
                match Box::pin(self.store.restore_outbound(group, (&queue, entry), &old.outbound_keys)).await {
                    Ok(is_new) => *count += u64::from(is_new),
                    Err(error) => outcome = Err(anyhow::Error::from(error)),
                }
            }
            page = queue.page(Some(last)).await?;
        }
        outcome
    }

    /// Whether all recipients of a row are there because of accounts that have been erased.
    async fn is_of_erased_account(&self, entry: &OutboundEntry) -> anyhow::Result<bool> {
        let mut causes = Vec::new();
        for recipient in &entry.row.recipients {
            causes.push(match &entry.message.envelope.originator {
                Originator::Account(id) | Originator::List(id) => Some(*id),
                _ => recipient.forwarded.and_then(|forwarded| forwarded.account),
            });
        }
        causes.dedup();
        for cause in causes {
            let Some(id) = cause else { return Ok(false) };
            if !self.directory.account_place(id, Read::Fresh).await?.is_erased {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

fn filter_change() -> LeftOut {
    LeftOut {
        kind: "filter change".to_owned(),
        count: 1,
        names: Vec::new(),
        reason: "the owner has to repeat the last change of a Sieve script, forwarding or vacation reply".to_owned(),
        needs_attention: true,
    }
}

/// Reports the mail that only the old site's undelete has.
async fn lost_deleted_mail(past: &Account, account: &Account, since_ms: u64) -> anyhow::Result<Option<LeftOut>> {
    let count = account.count_lost_deleted(past, since_ms).await?;
    Ok((count > 0).then(|| LeftOut {
        kind: "deleted message".to_owned(),
        count,
        names: Vec::new(),
        reason: "received and deleted at the old site, and cannot be undeleted here".to_owned(),
        needs_attention: false,
    }))
}

/// Reports a hold of the old site that keeps more than the account's present holds, unless a later release explains that. It
/// does not if the lost entries have set the holds, because the release may have been that of another hold.
async fn lost_hold(
    directory: &Directory,
    (past, account): (&Account, &Account),
    commands: &LostCommands,
) -> anyhow::Result<Option<LeftOut>> {
    let old = past.hold_status(Freshness::Latest).await?.hold;
    if !old.terms.is_active() {
        return Ok(None);
    }
    let live = account.hold_status(Freshness::Latest).await?.hold;
    let holds = directory.account_holds(&[account.id()], Read::Fresh).await?;
    let is_released = holds.iter().any(|it| it.applied.released_version > old.version);
    let was_known = !commands.sets_hold && past.id() == account.id();
    let is_lost = live.terms.union(old.terms) != live.terms && !(is_released && was_known);
    Ok(is_lost.then(|| LeftOut {
        kind: "hold".to_owned(),
        count: 1,
        names: Vec::new(),
        reason: "only the old site has it, and what it has kept. Add it with holdfast hold add, and merge again"
            .to_owned(),
        needs_attention: true,
    }))
}

/// Reports the selected messages that a mailing list had not finished. They are copied without the tasks that would send them.
fn unfinished_posts(selection: &RestoreSelection) -> Vec<LeftOut> {
    let (mut unsent, mut outgoing) = (0, 0);
    for folder in &selection.folders {
        if folder.name == ListFolder::Outgoing.name() {
            outgoing += folder.missing.messages;
        } else if folder.name != ListFolder::Archive.name() {
            unsent += folder.missing.messages;
        }
    }
    let kinds = [
        ("unsent post", UNSENT_POST, unsent),
        ("outgoing post", OUTGOING_POST, outgoing),
    ];
    let found = kinds.into_iter().filter(|(_, _, count)| *count > 0);
    Vec::from_iter(found.map(|(kind, reason, count)| LeftOut {
        kind: kind.to_owned(),
        count,
        names: Vec::new(),
        reason: reason.to_owned(),
        needs_attention: true,
    }))
}
