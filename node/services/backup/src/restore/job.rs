//! One restore job: finds the accounts in the past directory, opens each of their groups once, restores their mail, and
//! compares the result with the archive.
//!
//! Invariants
//! - Mail goes to the account that owned it. If that account is gone and an administrator names its address, the mail goes to the
//!   account that now has this primary address.
//! - The caller must have access to each named account that is read, whoever has its address now.
//! - The notice of a copy to another account goes to the owner of the mail, whoever has the named address now.
//! - A failure in one account or group does not stop the others.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use anyhow::{Context, anyhow, bail, ensure};
use backup_archive::{ArchiveError, Gap, History, Reader};
use cluster_config::admin::{
    LeftOut, MissingBodyRow, RemainingCopiesRow, RestoreSpec, RestoredAccount, RestoredFolder, RestoredItems,
};
use cluster_directory::{Directory, Read};
use futures::future::BoxFuture;
use inspect::amounts::bytes;
use mail_model::{AccountId, Address, CollectionKind, GroupId, Level, LogIndex, LogPosition, MailboxId, Uid};
use mailstore::front::{Freshness, RestoreError, RestoreFilter, RestoreMode, RestoreProgress, RestoreSelection};
use mailstore::{Account, Mailstore};
use scheduling::Scheduling;

use super::JobProgress;
use super::account_page::missing_reply;
use super::archive_end::{LiveArchive, describe_end};
use super::compare::{Comparison, Place, Side, compare_members};
use super::creators::restore_creators;
use super::former_holders::FormerHolders;
use super::gauge::ClusterGauge;
use super::held::{compare_held, copy_held};
use super::moved::{Next, PastState, Sighting, Trail};
use super::sources::{Source, find_account, find_same_account};
use super::space::SpaceGuard;
use crate::limits::{MISSING_BODIES_LISTED_MAX, ON_DEMAND_ACCOUNTS_MAX};
use crate::scratch::ScratchDisks;
use crate::{Loading, Past, PastError};

/// Fails if the caller may not restore an account.
pub type Authorize = Box<dyn Fn(AccountId) -> BoxFuture<'static, anyhow::Result<()>> + Send + Sync>;

/// Tells the owner of an account that its mail is being copied to the account with an address.
type NotifyOwner = Box<dyn Fn(AccountId, &Address) -> BoxFuture<'static, ()> + Send + Sync>;

/// The inputs of one restore.
pub struct Job {
    /// The current directory.
    pub directory: Directory,
    /// Receives the restored mail.
    pub store: Mailstore,
    /// Receives the restored events.
    pub scheduling: Scheduling,
    /// Reads and decrypts the archive to restore from.
    pub reader: Reader,
    /// The restore request as it was submitted.
    pub spec: RestoreSpec,
    /// The validated addresses of the accounts that the request names. `None` selects all accounts.
    pub accounts: Option<Vec<Address>>,
    /// The address of the account that receives the mail. `None` restores each account to itself.
    pub to: Option<Address>,
    /// Called for each named account that is found in the archive. `None` if the caller has a certificate.
    pub authorize: Option<Authorize>,
    /// Called before the mail of an account that still exists is copied to another one.
    pub notify_owner: NotifyOwner,
    /// Selects the mail in the backup that is restored.
    pub filter: RestoreFilter,
    /// The last archived position of each group that the cluster currently cannot archive. No file shows that gap yet.
    pub stalled: BTreeMap<GroupId, LogPosition>,
    /// Set if the cluster writes to this archive.
    pub live: Option<LiveArchive>,
}

/// A group rebuilt from the archive at some time.
struct OpenedGroup {
    group: GroupId,
    past: Arc<Past>,
    store: Mailstore,
    history: History,
    state: LogPosition,
    /// The gap in which that time lies.
    gap: Option<Gap>,
    /// Whether the running group has changes from before that time that are not archived yet.
    is_behind: bool,
}

/// An account that is being looked for.
struct Search {
    source: Source,
    trail: Trail,
    /// What to report if no group has it.
    error: Option<String>,
    /// Whether the archive of the group that the directory names has a gap.
    has_gap: bool,
}

impl Job {
    pub(super) async fn run(
        &self,
        disks: &ScratchDisks,
        mut space: SpaceGuard<ClusterGauge>,
        job_progress: &JobProgress,
    ) -> anyhow::Result<()> {
        let system_group = self
            .open((GroupId::SYSTEM, self.moment_ms()), disks, job_progress)
            .await;
        let system_group = system_group.map_err(|error| anyhow!(describe_failure(&error)))?;
        self.check_gaps(&system_group)?;
        let past_directory = Directory::new(system_group.past);
        job_progress.set_activity("looking for the accounts".to_owned());
        let sources = Box::pin(self.sources(&past_directory, system_group.state.time_ms, disks)).await?;
        let holders = Box::pin(FormerHolders::new(&past_directory, &self.directory)).await?;
        let topology = past_directory.topology(Read::Local).await?;
        let groups = topology
            .iter()
            .flat_map(|topology| &topology.groups)
            .map(|info| info.id);
        let groups = Arc::<[GroupId]>::from_iter(groups.filter(|group| *group != GroupId::SYSTEM));
        let mut states = BTreeMap::<PastState, Vec<Search>>::new();
        for source in sources {
            let current_move = past_directory.account_place(source.id, Read::Local).await?.current_move;
            let state = (source.group, self.moment_ms());
            let trail = Trail::new(state, current_move.map(|row| row.from), groups.clone());
            states.entry(state).or_default().push(Search {
                source,
                trail,
                error: None,
                has_gap: false,
            });
        }
        while let Some((state, mut searches)) = states.pop_first() {
            let opened = self.open(state, disks, job_progress).await;
            // Two addresses may name one account.
            searches.sort_by_key(|search| search.source.id);
            searches.dedup_by_key(|search| search.source.id);
            for mut search in searches {
                let mut row = RestoredAccount {
                    address: search.source.address.to_string(),
                    ..RestoredAccount::default()
                };
                let outcome = match (self.look(&mut search, state, &opened).await, &opened) {
                    (Ok(Some(next)), _) => {
                        states.entry(next).or_default().push(search);
                        continue;
                    }
                    (Ok(None), Ok(opened)) => {
                        Box::pin(self.restore(&search, opened, &holders, &mut space, &mut row, job_progress)).await
                    }
                    (Ok(None), Err(error)) => Err(anyhow!(describe_failure(error))),
                    (Err(error), _) => Err(error),
                };
                row.trouble = outcome.err().map(|error| error.to_string());
                job_progress.push_finished_account(row);
            }
        }
        Ok(())
    }

    /// Looks for an account in one state. Returns the state to read next, or `None` if this is the one to restore.
    async fn look(
        &self,
        Search {
            source,
            trail,
            error,
            has_gap,
        }: &mut Search,
        state: PastState,
        opened: &anyhow::Result<OpenedGroup>,
    ) -> anyhow::Result<Option<PastState>> {
        *has_gap |= trail.is_new() && !opened.as_ref().is_ok_and(|opened| opened.gap.is_none());
        let mut next = match opened {
            Ok(opened) => {
                let holding = opened.store.holding(source.id, state.0).await?;
                if trail.is_new() {
                    self.check_gaps(opened)?;
                    // A new account is in no other group either.
                    let is_too_new =
                        opened.is_behind && opened.gap.is_none() && opened.state.time_ms <= source.created_ms;
                    ensure!(
                        holding.has_account_row || !is_too_new,
                        self.describe_end(opened.state.time_ms)
                    );
                }
                let is_last = opened.gap.is_some() || opened.history.latest() == Some(opened.state);
                trail.next(
                    state,
                    Some(&Sighting {
                        holding: &holding,
                        position: opened.state,
                        is_last,
                        is_before_gap: opened.gap.is_some(),
                    }),
                )
            }
            Err(cause) => {
                let text = describe_failure(cause);
                ensure!(cause.downcast_ref().is_some_and(PastError::is_archive_fault), text);
                ensure!(
                    self.spec.accept_gap || !trail.is_new(),
                    "{text}; if the account has moved, --accept-gap looks for it in the other groups"
                );
                error.get_or_insert(text);
                trail.next(state, None)
            }
        };
        loop {
            next = match next {
                Next::Restore => return Ok(None),
                Next::Read(state) => return Ok(Some(state)),
                Next::LookBefore(group, index) => {
                    let history = self.reader.archive().history(group).await?;
                    trail.look_before((group, index), times_around(&history, index))
                }
                Next::NotFound => {
                    let cause = error
                        .as_deref()
                        .unwrap_or("holdfast backup check names the faults of the archive");
                    bail!("no group of the archive has this account at that time: {cause}")
                }
            };
        }
    }

    pub(super) fn moment_ms(&self) -> u64 {
        self.spec.at_ms.unwrap_or(u64::MAX)
    }

    /// Whether the request names a point in time and accepts no earlier state.
    pub(super) fn is_exact(&self) -> bool {
        self.spec.at_ms.is_some() && !self.spec.accept_gap
    }

    async fn open(
        &self,
        (group, moment_ms): PastState,
        disks: &ScratchDisks,
        job_progress: &JobProgress,
    ) -> anyhow::Result<OpenedGroup> {
        job_progress.set_activity(format!("reading group {group} from the backup"));
        let on_progress = |done, all| {
            job_progress.set_activity(format!("reading group {group} from the backup: step {done} of {all}"))
        };
        let loading = match &self.accounts {
            Some(named) if named.len() <= ON_DEMAND_ACCOUNTS_MAX && group != GroupId::SYSTEM => Loading::OnDemand,
            _ => Loading::Whole,
        };
        let past = disks
            .open(&self.reader, (group, moment_ms), loading, on_progress)
            .await?;
        let history = self.reader.archive().history(group).await?;
        let recorded = history.latest().filter(|latest| history.is_stalled_after(*latest));
        let end = self.stalled.get(&group).copied().or(recorded);
        let end = end.filter(|end| moment_ms != u64::MAX && end.time_ms < moment_ms);
        let (state, gap) = (
            past.state().position(),
            past.gap().or(end.map(|after| Gap { after, until_ms: None })),
        );
        let is_behind = match &self.live {
            // The system group is always ahead because of its backup reports. `sources` looks for new accounts instead.
            Some(live) if group != GroupId::SYSTEM => live.lacks_changes(group, state, moment_ms).await,
            _ => false,
        };
        let past = Arc::new(Past::new([Arc::new(past)]));
        let store = Mailstore::of_backup(past.clone());
        Ok(OpenedGroup {
            group,
            past,
            store,
            history,
            state,
            gap,
            is_behind,
        })
    }

    /// Refuses a state that is older than the request accepts.
    fn check_gaps(&self, opened: &OpenedGroup) -> anyhow::Result<()> {
        if let Some(gap) = opened.gap {
            ensure!(self.spec.accept_gap, describe_gap(opened.group, gap));
        }
        ensure!(
            !(opened.is_behind && self.is_exact()),
            self.describe_end(opened.state.time_ms)
        );
        Ok(())
    }

    pub(super) fn describe_end(&self, end_ms: u64) -> String {
        describe_end(end_ms, self.live.as_ref())
    }

    /// The account that gets the mail, and its address.
    async fn target(&self, source: &Source, holders: &FormerHolders) -> anyhow::Result<(Account, Option<String>)> {
        let directory = &self.directory;
        let (id, account) = match (&self.to, find_same_account(directory, source.id, source.created_ms).await?) {
            (Some(to), _) => (find_account(directory, to).await?).with_context(|| format!("no account has the address {to}"))?,
            (None, Some(account)) => (source.id, account),
            (None, None) => (find_account(directory, &source.address).await?)
                .filter(|(_, current)| self.accounts.is_some() && current.primary() == Some(&source.address))
                .with_context(|| {
                    format!(
                        "the account is gone: give its mail to another one with --to, or create it again with holdfast account \
                         add (a shared one with holdfast shared add) and name it with --account {}",
                        source.primary
                    )
                })?,
        };
        // Until the backup has the removal, `sources` does not see that the address has changed hands.
        let is_successor = self.to.is_none() && id != source.id && !holders.is_other_cluster;
        // An account that existed beside the former one is not its replacement, but has taken over the address.
        let may_be_replacement = self.spec.at_ms.is_some_and(|at_ms| account.created_ms > at_ms);
        ensure!(
            !is_successor || may_be_replacement,
            "{} now belongs to another account than in the backup. To give it the mail of the former one, name it with --to as well",
            source.address
        );
        let (store, group) = (&self.store, account.group);
        ensure!(
            store.supports_restore(group),
            "group {group} has not taken up level {} yet",
            Level::BACKUP
        );
        Ok((store.account(id, group), account.primary().map(ToString::to_string)))
    }

    /// The name of restored folders, address books and calendars. Some mail clients store folders as files, so it has no colon.
    fn title(&self, state_ms: u64) -> String {
        format_time(self.spec.at_ms.unwrap_or(state_ms), "Restored %Y-%m-%d %H.%M.%S")
    }

    fn mode(&self, state_ms: u64) -> RestoreMode {
        let spec = &self.spec;
        if spec.in_place {
            RestoreMode::InPlace {
                with_copies: spec.copies,
            }
        } else {
            RestoreMode::Beside {
                top: self.title(state_ms),
                lifetime_ms: u64::from(spec.keep_days) * 86_400_000,
                is_visible: spec.show,
            }
        }
    }

    async fn restore(
        &self,
        Search {
            source, trail, has_gap, ..
        }: &Search,
        opened: &OpenedGroup,
        holders: &FormerHolders,
        space: &mut SpaceGuard<ClusterGauge>,
        row: &mut RestoredAccount,
        job_progress: &JobProgress,
    ) -> anyhow::Result<()> {
        let activity = |text: &str| job_progress.set_activity(format!("{}: {text}", source.address));
        self.check_gaps(opened)?;
        let (group, state_ms) = (opened.group, opened.state.time_ms);
        ensure!(
            !(trail.lacks_later_changes() && self.is_exact()),
            "the archive lacks the changes of this account since it left group {group}. The latest earlier restore point is \
             --at {}; --accept-gap takes that state",
            format_exact_time(state_ms)
        );
        activity("selecting");
        let ((account, to), past) = (
            self.target(source, holders).await?,
            opened.store.account(source.id, group),
        );
        (row.to, row.state_ms) = (to, Some(state_ms));
        row.is_before_gap = trail.lacks_later_changes() || opened.gap.is_some() || *has_gap;
        let filter = RestoreFilter {
            is_for_other_account: self.to.is_some() && account.id() != past.id(),
            ..self.filter.clone()
        };
        let selection = self.select(&account, &past, &filter, opened).await?;
        self.check_quota(&account, &selection).await?;
        let size = account.bytes_to_restore(&past, &selection).await?;
        let estimate = space.estimate(account.group(), size).await;
        row.needed_bytes = Some(estimate.needed_bytes);
        row.room_bytes = estimate.tightest.as_ref().map(|(_, remaining_bytes)| *remaining_bytes);
        estimate.check().map_err(anyhow::Error::msg)?;
        fill_report_row(&selection, self.spec.dry_run, row);
        row.is_shown_in_jmap = self.store.shows_restored_in_jmap(account.group());
        let live = Side {
            store: &self.store,
            account: &account,
        };
        let past_side = Side {
            store: &opened.store,
            account: &past,
        };
        if self.spec.dry_run {
            space.subtract(size);
        } else {
            if let Some(to) = &self.to
                && filter.is_for_other_account
                && find_same_account(&self.directory, source.id, source.created_ms)
                    .await?
                    .is_some()
            {
                (self.notify_owner)(source.id, to).await;
            }
            let lacking = copy_mail((&past, &account), &selection, space, row, &activity).await?;
            activity("metadata, scripts, address books and calendars");
            let (accounts, title) = ((&past, &account), self.title(state_ms));
            let copying = copy_objects(&self.scheduling, accounts, &selection, &title, space, row);
            let overlapping = Box::pin(copying).await?;
            let restored_list = account.restore_list(&past, &selection, holders.origin(state_ms)).await;
            row.has_changed |= restored_list.context("restore the members of the mailing list")?;
            if selection.is_whole_account() {
                let missing_bodies = Box::pin(copy_held((&past, &account), space, row)).await?;
                let left_out = Box::pin(compare_held(&past, &account, missing_bodies)).await?;
                row.left_out.extend(left_out);
            }
            activity("comparing the result with the archive");
            let place = match (self.spec.in_place, self.spec.copies) {
                (false, _) => Place::Beside,
                (true, true) => Place::OwnFolder,
                (true, false) => Place::AnyFolder,
            };
            let comparison = Comparison {
                past: past_side,
                live,
                filter: &filter,
                place,
                lacking: &lacking,
                overlapping: &overlapping,
            };
            let compared = Box::pin(comparison.run(row)).await;
            compared.map_err(|error| anyhow!("compare the result with the archive: {error}"))?;
        }
        if filter.selects_only_collections() {
            return Ok(());
        }
        let members = Box::pin(compare_members(past_side, live, holders, row)).await?;
        if self.spec.with_members {
            job_progress.lock().members = members;
        }
        self.check_not_empty(source, &past, row).await
    }

    /// An empty account that is newer than the archive may have replaced one that no base snapshot of the directory has.
    async fn check_not_empty(&self, source: &Source, past: &Account, row: &mut RestoredAccount) -> anyhow::Result<()> {
        if self.spec.at_ms.is_some() || self.accounts.is_none() || row.is_list == Some(true) {
            return Ok(());
        }
        for kind in CollectionKind::ALL {
            let collections = past.collections(kind);
            if collections.is_supported() && !collections.item_rows().await?.is_empty() {
                return Ok(());
            }
        }
        if !past.scripts(Freshness::Seen).await?.scripts.is_empty() {
            return Ok(());
        }
        if past
            .list(Freshness::Seen)
            .await?
            .mailboxes
            .iter()
            .any(|info| info.messages > 0)
        {
            return Ok(());
        }
        let history = self.reader.archive().history(GroupId::SYSTEM).await?;
        if history
            .bases()
            .first()
            .is_some_and(|base| base.time_ms < source.created_ms)
        {
            let created = format_exact_time(source.created_ms);
            row.left_out.push(LeftOut {
                kind: "account".to_owned(),
                count: 1,
                names: vec![source.address.to_string()],
                reason: format!(
                    "it was created at {created}, and has no mail; for an earlier account with its address, give --at"
                ),
                needs_attention: true,
            });
        }
        Ok(())
    }

    async fn select(
        &self,
        account: &Account,
        past: &Account,
        filter: &RestoreFilter,
        opened: &OpenedGroup,
    ) -> anyhow::Result<RestoreSelection> {
        let mode = self.mode(opened.state.time_ms);
        let selected = account.select_to_restore(past, filter, &mode).await;
        if let Err(RestoreError::NoSuchFolder(name)) = &selected
            && self.may_end_early(opened)
        {
            bail!(
                "found no folder {:?}: {}",
                name.as_str(),
                self.describe_end(opened.state.time_ms)
            );
        }
        Ok(selected?)
    }

    /// Whether a group may have changed between the end of the archive and the requested time.
    fn may_end_early(&self, opened: &OpenedGroup) -> bool {
        match self.live {
            Some(_) => opened.is_behind,
            None => opened.history.latest() == Some(opened.state),
        }
    }

    /// Restored mailboxes do not count against the quota, so only an in-place restore can exceed it.
    async fn check_quota(&self, account: &Account, selection: &RestoreSelection) -> anyhow::Result<()> {
        if !self.spec.in_place || self.spec.over_quota {
            return Ok(());
        }
        let quota = account.quota(Freshness::Seen).await?;
        let mut amount = selection.amount();
        for kind in CollectionKind::ALL {
            amount.bytes += selection.items(kind).bytes();
        }
        if let Some((limit, needed)) = quota.quota_bytes.zip(quota.bytes_over_quota(amount)) {
            ensure!(
                !self.filter.selects_only_collections(),
                "these {} take {}, and the account uses {} of its {}. Raise the quota with holdfast account quota, or give \
                 --over-quota",
                if self.filter.only_books.is_some() {
                    "cards"
                } else {
                    "events"
                },
                bytes(needed),
                bytes(quota.used_bytes),
                bytes(limit)
            );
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

/// Returns the past messages that lack a body.
pub(super) async fn copy_mail(
    (past, account): (&Account, &Account),
    selection: &RestoreSelection,
    space: &mut SpaceGuard<ClusterGauge>,
    row: &mut RestoredAccount,
    activity: &(impl Fn(&str) + Sync),
) -> anyhow::Result<BTreeSet<(MailboxId, Uid)>> {
    let (all, mut done, mut listed, mut lacking) = (selection.amount().messages, 0, Vec::new(), BTreeSet::new());
    let progress = |step: RestoreProgress| {
        let folder = &mut row.folders[step.folder];
        folder.messages += step.restored.messages;
        folder.bytes += step.restored.bytes;
        row.has_changed = true;
        for message in step.missing_bodies.into_iter().map(|message| message.summary) {
            row.lacking += 1;
            lacking.insert((message.mailbox, message.uid));
            listed.extend((listed.len() < MISSING_BODIES_LISTED_MAX).then(|| (folder.name.clone(), message)));
        }
        done += step.restored.messages;
        activity(&format!("{done} of {all} messages"));
    };
    let outcome = account.restore(past, selection, space, progress).await;
    for (folder, message) in listed {
        let headline = past.headline_if_known(message.hot.body).await;
        row.lacking_first.push(MissingBodyRow {
            folder,
            uid: message.uid.get(),
            from: crate::one_line(&headline.from),
            subject: crate::one_line(&headline.subject),
        });
    }
    outcome?;
    Ok(lacking)
}

/// Restores what an account has besides mail. The title of a restored address book or calendar begins with `title`. Returns the
/// descriptions of the events for which a room is not free, by their tags.
pub(super) async fn copy_objects(
    scheduling: &Scheduling,
    (past, account): (&Account, &Account),
    selection: &RestoreSelection,
    title: &str,
    space: &mut SpaceGuard<ClusterGauge>,
    row: &mut RestoredAccount,
) -> anyhow::Result<BTreeMap<[u8; 16], String>> {
    if selection.entries > 0 {
        row.has_changed = true;
        let entries = account.restore_metadata(past, selection).await?;
        (row.metadata_entries, row.metadata_left_out) = (entries.restored, entries.skipped);
    }
    if selection.scripts() + selection.identities() > 0 {
        Box::pin(restore_creators(account, past))
            .await
            .context("restore who has set up the filters")?;
    }
    if selection.is_whole_account()
        && let Some(change) = missing_reply(account, past).await?
    {
        row.has_changed = true;
        account
            .change_scripts(change, Some(0))
            .await
            .context("restore the vacation reply")?;
        row.scripts += 1;
    }
    if selection.scripts() > 0 {
        row.has_changed = true;
        row.script_names = account
            .restore_scripts(selection)
            .await
            .context("restore the Sieve scripts")?;
        row.scripts += row.script_names.len() as u64;
    }
    if selection.identities() > 0 {
        row.has_changed = true;
        row.identities = account
            .restore_identities(selection)
            .await
            .context("restore the identities")?;
    }
    let mut overlapping = BTreeMap::new();
    for kind in CollectionKind::ALL {
        let missing = selection.items(kind);
        if missing.is_empty() {
            continue;
        }
        row.has_changed = true;
        let added = if kind.is_books() {
            let restored = Box::pin(account.books().restore(past, selection, title, space)).await;
            restored.map_err(|error| anyhow!("restore the address books: {error}"))?
        } else {
            let restoring = scheduling.restore((past, account), selection, title, space);
            let restored = restoring
                .await
                .map_err(|error| anyhow!("restore the calendars: {error}"))?;
            overlapping.extend(restored.left_out.into_iter().map(|it| (it.tag.0, it.description)));
            restored.items
        };
        let items = RestoredItems {
            restored: added.added,
            selected: missing.selected(),
            left_out: added.refused,
            overwritten: missing.overwritten().min(added.added),
        };
        row.set_items(kind, items);
    }
    Ok(overlapping)
}

/// A time before an entry, and one after it. Both are that of the last earlier state if no segment has the entry.
fn times_around(history: &History, index: LogIndex) -> Option<(u64, u64)> {
    let mut segments = history.segments().iter();
    if let Some(segment) = segments.rfind(|segment| segment.after.index < index && index <= segment.last.entry.index) {
        return Some((segment.first_ms.saturating_sub(1), segment.last.time_ms));
    }
    let states = (history.segments().iter().map(|segment| &segment.last)).chain(history.bases());
    let last = states.filter(|state| state.entry.index < index).max()?;
    Some((last.time_ms, last.time_ms))
}

/// Why a group cannot be opened.
fn describe_failure(error: &anyhow::Error) -> String {
    match error.downcast_ref() {
        Some(PastError::Archive(ArchiveError::TooEarly {
            oldest_ms: Some(oldest_ms),
            ..
        })) => format!("{error}: the oldest is --at {}", format_exact_time(*oldest_ms)),
        _ => error.to_string(),
    }
}

pub(super) fn fill_report_row(selection: &RestoreSelection, is_dry_run: bool, row: &mut RestoredAccount) {
    let folders = selection.folders.iter().map(|folder| RestoredFolder {
        name: folder.name.clone(),
        into: folder.target.to_string(),
        messages: if is_dry_run { folder.missing.messages } else { 0 },
        bytes: if is_dry_run { folder.missing.bytes } else { 0 },
        present: folder.present,
    });
    row.folders = folders.collect();
    row.metadata_entries = if is_dry_run { selection.entries } else { 0 };
    row.scripts = if is_dry_run { selection.scripts() } else { 0 };
    row.identities = if is_dry_run { selection.identities() } else { 0 };
    for kind in CollectionKind::ALL {
        let missing = selection.items(kind);
        let items = RestoredItems {
            restored: if is_dry_run { missing.count() } else { 0 },
            selected: missing.selected(),
            left_out: 0,
            overwritten: if is_dry_run { missing.overwritten() } else { 0 },
        };
        row.set_items(kind, items);
    }
    let moved = selection.moved.iter().map(|(folder, messages)| RemainingCopiesRow {
        folder: folder.clone(),
        messages: *messages,
    });
    row.still_there = moved.collect();
}

fn describe_gap(group: GroupId, gap: Gap) -> String {
    let before = format_exact_time(gap.after.time_ms);
    let nearest = match gap.until_ms {
        Some(until_ms) => format!(
            "The nearest restore points are --at {before} and --at {}",
            format_exact_time(until_ms)
        ),
        None => format!("The latest earlier restore point is --at {before}"),
    };
    format!(
        "the archive has a gap in group {group} at that time. {nearest}; --accept-gap takes the state before the gap"
    )
}

/// Formats a time as `--at` accepts it.
pub(super) fn format_exact_time(ms: u64) -> String {
    format_time(ms, "%Y-%m-%dT%H:%M:%S%.3fZ")
}

pub(super) fn format_time(ms: u64, format: &str) -> String {
    let time = i64::try_from(ms).ok();
    let time = time.and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    time.unwrap_or(jiff::Timestamp::MAX).strftime(format).to_string()
}

#[cfg(test)]
mod tests {
    use mail_model::{EntryId, LogIndex, ReplicaId};

    use super::*;

    #[test]
    fn gap_message_suggests_times_outside_the_gap() {
        let (term, leader, index) = (1, ReplicaId(1), LogIndex(1));
        let (entry, time_ms) = (EntryId { term, leader, index }, 1_000);
        let (after, until_ms) = (LogPosition { entry, time_ms }, Some(61_250));
        let text = describe_gap(GroupId(2), Gap { after, until_ms });
        let restore_points = "--at 1970-01-01T00:00:01.000Z and --at 1970-01-01T00:01:01.250Z;";
        assert!(text.contains(restore_points), "{text}");
    }
}
