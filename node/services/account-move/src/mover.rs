//! Carries out the steps of one account's move.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use cluster_directory::{
    AccountMoveStep, ChangeAccountMove, ChangeError, Directory, MoveStage, Read, Rejection, Unavailable,
};
use futures::future::try_join_all;
use mail_model::{AccountId, GroupId, LogIndex};
use mailstore::command::MoveStep;
use mailstore::front::AccountCopy;
use mailstore::limits::{MOVE_PAUSE_MS_MAX, READ_TIMEOUT};
use mailstore::record::MoveState;
use mailstore::{Holding, Mailstore, StoreError};
use membership::guard::{self, Change};
use node_base::events::EventKind;
use replication::{CopySurvey, GroupClient, Token};
use tokio::time::{Instant, sleep};

use crate::limits::{FIRST_PAUSE_MS, MOVE_POLL_INTERVAL, SOURCE_GRACE};
use crate::plan::{Situation, Step};

/// Why a move cannot continue now.
#[derive(Debug, thiserror::Error)]
pub enum MoveError {
    /// The directory cannot be read.
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    /// The directory cannot be changed.
    #[error(transparent)]
    Directory(#[from] ChangeError),
    /// A group fails.
    #[error(transparent)]
    Group(#[from] StoreError),
}

impl MoveError {
    /// Whether the state has changed since it was read.
    fn is_outdated(&self) -> bool {
        matches!(
            self,
            Self::Directory(ChangeError::Rejected(Rejection::MoveChanged))
                | Self::Group(StoreError::Rejected(mailstore::Rejection::MoveChanged))
        )
    }
}

/// How far [`Mover::advance`] has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Nothing is left to do.
    Done,
    /// The account has moved. Its old copy stays until a second replica, the backup and the standby site have the new one.
    WaitsForBackup,
}

/// Records an event about a group.
pub type Report = dyn Fn(EventKind, GroupId, String) + Send + Sync;

/// Advances moves. Cheap to clone.
#[derive(Clone)]
pub struct Mover {
    pub(crate) client: Arc<dyn GroupClient>,
    pub(crate) store: Mailstore,
    pub(crate) directory: Directory,
    report: Arc<Report>,
    survey: Option<Arc<dyn CopySurvey>>,
}

impl Mover {
    /// A mover for the groups of `client`.
    #[must_use]
    pub fn new(client: Arc<dyn GroupClient>, report: Arc<Report>) -> Self {
        Self {
            store: Mailstore::new(client.clone()),
            directory: Directory::new(client.clone()),
            client,
            report,
            survey: None,
        }
    }

    /// Lets the guard count the replicas of the target before an old copy is discarded. Groups in memory have no replicas to count.
    #[must_use]
    pub fn with_survey(self, survey: Arc<dyn CopySurvey>) -> Self {
        Self {
            survey: Some(survey),
            ..self
        }
    }

    /// Runs the steps for an account until none is left. It also looks at `groups`, which may have a copy. Cancel safe.
    ///
    /// # Errors
    /// See [`MoveError`]. A later call continues.
    pub async fn advance(&self, account: AccountId, groups: BTreeSet<GroupId>) -> Result<Outcome, MoveError> {
        self.advance_until(account, groups, |_| false).await
    }

    /// Like [`Self::advance`], but ends before the first step for which `is_end` holds.
    pub(crate) async fn advance_until(
        &self,
        account: AccountId,
        mut groups: BTreeSet<GroupId>,
        is_end: fn(&Step) -> bool,
    ) -> Result<Outcome, MoveError> {
        self.abort_if_stopped(account).await?;
        let mut has_waited = false;
        loop {
            let situation = self.observe(account, &groups).await?;
            let step = match situation.next_step() {
                step if step == Step::Done || is_end(&step) => return Ok(Outcome::Done),
                Step::Release { home, .. } if !self.is_in_backup(&situation, home).await? => {
                    return Ok(Outcome::WaitsForBackup);
                }
                Step::Release { home, .. } if !self.is_at_standby(&situation, home).await => {
                    return Ok(Outcome::WaitsForBackup);
                }
                Step::Release { .. } if !std::mem::replace(&mut has_waited, true) => {
                    sleep(SOURCE_GRACE).await;
                    continue;
                }
                Step::Release { home, .. } if !self.has_enough_copies(home).await? => {
                    return Ok(Outcome::WaitsForBackup);
                }
                Step::NoCopy(..) if !groups.is_superset(&self.all_groups().await?) => {
                    groups.extend(self.all_groups().await?);
                    continue;
                }
                step => step,
            };
            tracing::debug!(%account, ?step, "next step of a move");
            match Box::pin(self.run(account, &situation, step)).await {
                Err(error) if error.is_outdated() => {}
                result => result?,
            }
        }
    }

    /// Ends the source's part in a move that was stopped. Unlike the other steps, this does not need the target to answer.
    async fn abort_if_stopped(&self, account: AccountId) -> Result<(), MoveError> {
        let current = self.directory.account_place(account, Read::Fresh).await?.current_move;
        if let Some(row) = current.filter(|row| row.stage == MoveStage::Stopping) {
            let holding = self.store.holding(account, row.from).await?;
            let is_same_move = holding
                .marker
                .as_ref()
                .is_some_and(|marker| marker.number == row.number);
            if is_same_move && matches!(holding.state(), Some(MoveState::Sending { .. })) {
                let source = (row.from, holding.version());
                self.store.change_move(account, source, MoveStep::Abort).await?;
            }
        }
        Ok(())
    }

    /// Reads the directory and the groups until two rounds agree. The result is then their state at one moment.
    async fn observe(&self, account: AccountId, groups: &BTreeSet<GroupId>) -> Result<Situation, MoveError> {
        let versions = |situation: &Situation| {
            let holdings = situation.holdings.iter();
            Vec::from_iter(holdings.map(|(group, holding)| (*group, holding.version(), holding.is_live())))
        };
        let mut last = Situation {
            place: self.directory.account_place(account, Read::Fresh).await?,
            holdings: BTreeMap::new(),
        };
        let mut groups = groups.clone();
        loop {
            groups.extend(last.named_groups());
            let reads = try_join_all(groups.iter().map(|group| self.store.holding(account, *group)));
            let (holdings, place) = tokio::join!(reads, self.directory.account_place(account, Read::Fresh));
            let current = Situation {
                place: place?,
                holdings: groups.iter().copied().zip(holdings?).collect(),
            };
            if current.place == last.place && versions(&current) == versions(&last) {
                return Ok(current);
            }
            last = current;
        }
    }

    pub(crate) async fn all_groups(&self) -> Result<BTreeSet<GroupId>, MoveError> {
        let topology = self.directory.shared_topology(Read::Fresh).await?;
        let open = topology.iter().flat_map(|topology| {
            let groups = topology.groups.iter().map(|group| group.id);
            groups.filter(|group| *group != GroupId::SYSTEM && !topology.seats.forming.contains(group))
        });
        Ok(open.collect())
    }

    /// The old copy of an account is kept as long as a retired replica of `home` would be.
    async fn has_enough_copies(&self, home: GroupId) -> Result<bool, MoveError> {
        let Some(survey) = &self.survey else { return Ok(true) };
        let Some(topology) = self.directory.shared_topology(Read::Fresh).await? else {
            return Ok(false);
        };
        let change = Change::Delete(BTreeSet::from([home]));
        Ok(Box::pin(guard::check(survey.as_ref(), &topology, change)).await.is_ok())
    }

    /// Whether a restore from now on finds the account in `home`. Groups are restored to different moments, so until then it may
    /// need the old copy.
    async fn is_in_backup(&self, situation: &Situation, home: GroupId) -> Result<bool, MoveError> {
        let state = self.directory.backup(Read::Fresh).await?;
        if state.backup.destination.is_none() {
            return Ok(true);
        }
        let has_entry = |group, index: LogIndex| {
            state.groups.get(&group).is_some_and(|backup| {
                let is_restorable = backup.base.is_some() && backup.needs_base.is_none();
                is_restorable && backup.archived.is_some_and(|archived| archived.entry.index >= index)
            })
        };
        let has_switch = match situation.place.current_move.as_ref().map(|row| row.stage) {
            Some(MoveStage::Switched(index)) => has_entry(GroupId::SYSTEM, index),
            _ => true,
        };
        Ok(has_switch && has_entry(home, situation.holdings[&home].version()))
    }

    /// Whether a promotion from now on finds the account in `home`. Each group of the standby has its own lag, so the source may
    /// be cleared there before the target is complete.
    async fn is_at_standby(&self, situation: &Situation, home: GroupId) -> bool {
        let has_entry = |group, index: LogIndex| self.client.survives_promotion(group, Token(index.0), READ_TIMEOUT);
        let has_switch = match situation.place.current_move.as_ref().map(|row| row.stage) {
            Some(MoveStage::Switched(index)) => has_entry(GroupId::SYSTEM, index).await,
            _ => true,
        };
        has_switch && has_entry(home, situation.holdings[&home].version()).await
    }

    async fn run(&self, account: AccountId, situation: &Situation, step: Step) -> Result<(), MoveError> {
        match step {
            Step::InGroup(group, step) | Step::NoCopy(group, Some(step)) => {
                self.run_in_group(account, situation, group, step).await
            }
            Step::Release { old, home } => {
                self.run_in_group(account, situation, old, MoveStep::Discard(home))
                    .await
            }
            Step::Copy(from, to) => match self.copy(account, situation, (from, to)).await {
                // A body was freed after its page had been read, or the account is sending a message.
                Err(MoveError::Group(
                    StoreError::Expunged | StoreError::Rejected(mailstore::Rejection::WrongStage),
                )) => {
                    sleep(MOVE_POLL_INTERVAL).await;
                    Ok(())
                }
                copied => copied,
            },
            Step::Switch(from, to) => self.change(account, AccountMoveStep::Switch(from, to)).await,
            Step::NoCopy(group, None) => {
                let handle = self.store.account(account, group);
                if handle.ensure(situation.place.quota_bytes).await? {
                    let text = format!(
                        "no group has the mail of account {account} since a restore or recovery; it starts empty in group {group}"
                    );
                    (self.report)(EventKind::AccountCopyLost, group, text);
                }
                Ok(())
            }
            Step::Fail(number, reason) => {
                self.change(account, AccountMoveStep::Fail(number, reason.to_owned()))
                    .await
            }
            Step::Finish(number, stage) => {
                self.change(account, AccountMoveStep::Finish(number, stage)).await?;
                if let Some(row) = &situation.place.current_move
                    && let Some(error) = &row.error
                {
                    let text = format!("account {account} was not moved to group {}: {error}", row.to);
                    (self.report)(EventKind::AccountMoveFailed, row.to, text);
                }
                Ok(())
            }
            Step::Done => Ok(()),
        }
    }

    async fn run_in_group(
        &self,
        account: AccountId,
        situation: &Situation,
        group: GroupId,
        step: MoveStep,
    ) -> Result<(), MoveError> {
        let seen = (group, situation.holdings[&group].version());
        while self.store.change_move(account, seen, step.clone()).await? && step == MoveStep::Clean {}
        if matches!(step, MoveStep::Retire(..) | MoveStep::Supersede(_))
            && let Some(MoveState::Superseded { to: home }) = self.store.holding(account, group).await?.state()
        {
            let text = format!(
                "since a restore or recovery, account {account} is served by group {home}; group {group} keeps a copy with \
                 changes that it lacks"
            );
            (self.report)(EventKind::AccountCopyLost, group, text);
        }
        Ok(())
    }

    pub(crate) async fn change(&self, account: AccountId, step: AccountMoveStep) -> Result<(), MoveError> {
        self.directory.change(ChangeAccountMove { account, step }).await?;
        Ok(())
    }

    /// Copies until the source has given the account up, or the directory no longer asks for it.
    async fn copy(
        &self,
        account: AccountId,
        situation: &Situation,
        groups: (GroupId, GroupId),
    ) -> Result<(), MoveError> {
        let [source, target] = [groups.0, groups.1].map(|group| (group, &situation.holdings[&group]));
        let Some(MoveState::Receiving { cursor, .. }) = target.1.state() else {
            return Ok(());
        };
        let version = |(group, holding): (GroupId, &Holding)| (group, holding.version());
        let mut copy = AccountCopy {
            store: &self.store,
            account,
            source: version(source),
            target: version(target),
            cursor: cursor.clone(),
        };
        let mut pause_ms = FIRST_PAUSE_MS;
        while self.directory.account_place(account, Read::Fresh).await?.current_move == situation.place.current_move {
            if !copy.copy_page().await? {
                continue;
            }
            // An idle account needs no pause.
            if copy.leave().await? {
                break;
            }
            // What has changed during the last page is copied before commands have to wait.
            if copy.copy_page().await? {
                let pause = MoveStep::Pause(pause_ms);
                self.store.change_move(account, copy.source, pause).await?;
                // Sweeps and the closes of deliveries do not wait, so one page may not be enough.
                let pause_end = Instant::now() + Duration::from_millis(pause_ms);
                while Instant::now() < pause_end {
                    if copy.copy_page().await? && copy.leave().await? {
                        return Ok(());
                    }
                }
                sleep(Duration::from_millis(pause_ms)).await;
                pause_ms = MOVE_PAUSE_MS_MAX.min(2 * pause_ms);
            }
        }
        Ok(())
    }
}
