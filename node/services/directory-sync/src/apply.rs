//! Carries out a plan.
//!
//! | stage | after a crash, the next plan |
//! |---|---|
//! | accounts and teams free the addresses that they give up | gives them to their new owners |
//! | accounts are added, linked and activated, or changed | adopts a new account by its address, and activates it |
//! | teams get their link and their people, and lose nested teams | finds them by their link |
//! | teams get nested teams and addresses | adds what is missing |
//! | the emptied teams of removed groups are removed | removes them |
//! | the mail groups get the holds of new teams and domains | leaves that to the worker for holds |
//!
//! A command that the directory rejects is reported, and the copy goes on. Any other error ends it.

use std::collections::HashMap;

use accounts::CreateError;
use accounts::bulk::{Unfinished, activate_each, change_each, concurrently};
use accounts::holds::confirm_joined;
use anyhow::Context;
use cluster_config::admin::SyncChange;
use cluster_directory::{
    AccountState, AccountStep, AddAccount, AddAlias, ChangeError, ChangeReply, ChangeTeam, Directory, DirectoryCommand,
    Members, NumberChange, PersonChange, PosixRejection, Read, Rejection, RemoveAlias, RemoveTeam, SourceEntry,
    SourceStatus, SyncAccount, Target,
};
use futures::future::BoxFuture;
use futures::{FutureExt, StreamExt, TryStreamExt, stream};
use mail_model::AccountId;
use mailstore::Mailstore;
use parking_lot::{Mutex, MutexGuard};
use replication::ProposeError;

use crate::limits::{SYNC_BATCH_PEOPLE, SYNC_CONCURRENCY};
use crate::plan::{PersonStep, Plan, TeamStep};
use crate::schema::SourceId;
use crate::tally::Tally;

pub(crate) async fn apply(directory: &Directory, store: &Mailstore, plan: &Plan, tally: &Tally) -> anyhow::Result<()> {
    let applier = &Applier {
        directory,
        store,
        tally,
        created: Mutex::default(),
    };
    each(&plan.people, |step| applier.release_addresses(step)).await?;
    each(&plan.teams, |step| applier.remove_aliases(step)).await?;
    for steps in plan.people.chunks(SYNC_BATCH_PEOPLE) {
        applier.copy_people(steps).boxed().await?;
    }
    each(&plan.teams, |step| applier.copy_team(step)).await?;
    each(&plan.teams, |step| applier.add_teams_and_aliases(step)).await?;
    each(&plan.teams, |step| applier.remove_team(step)).await?;
    Ok(confirm_joined(directory, store, applier.joined(plan)).await?)
}

/// Runs one stage for all steps, and stops at the first error.
fn each<'a, T: Sync, F>(steps: &'a [T], stage: impl FnMut(&'a T) -> F + Send + 'a) -> BoxFuture<'a, anyhow::Result<()>>
where
    F: Future<Output = anyhow::Result<()>> + Send + 'a,
{
    let running = stream::iter(steps).map(stage).buffer_unordered(SYNC_CONCURRENCY);
    running.try_collect::<()>().boxed()
}

struct Applier<'a> {
    directory: &'a Directory,
    store: &'a Mailstore,
    tally: &'a Tally,
    /// The accounts that this copy has added.
    created: Mutex<HashMap<SourceId, AccountId>>,
}

impl Applier<'_> {
    /// Who may have joined a team or a domain in this copy.
    fn joined(&self, plan: &Plan) -> Members {
        let mut joined = Members::default();
        joined.accounts.extend(self.created().values());
        for step in &plan.people {
            joined
                .accounts
                .extend(step.account.as_ref().map(|summary| summary.account));
        }
        for step in &plan.teams {
            joined.accounts.extend(&step.command.add.accounts);
            joined.teams.extend(step.new_teams.iter().cloned());
        }
        joined
    }

    async fn release_addresses(&self, step: &PersonStep) -> anyhow::Result<()> {
        if let (Some(account), Some(entry)) = (&step.account, step.release.as_deref()) {
            let command = SyncAccount {
                account: account.account,
                entry: Some(entry.clone()),
                person: None,
            };
            self.propose(&step.change, command.into()).await?;
        }
        Ok(())
    }

    async fn remove_aliases(&self, step: &TeamStep) -> anyhow::Result<()> {
        for address in &step.old_addresses {
            let (address, targets) = (address.clone(), vec![Target::Team(step.command.name.clone())]);
            self.propose(&step.change, RemoveAlias { address, targets }.into())
                .await?;
        }
        Ok(())
    }

    /// The people of one batch are added together, then linked, then activated.
    async fn copy_people(&self, steps: &[PersonStep]) -> anyhow::Result<()> {
        let people = self.add_accounts(steps).await?;
        let default_bytes = self.directory.policy(Read::Fresh).await?.default_quota_bytes;
        let mut sequences = Vec::new();
        for (step, target, _) in &people {
            sequences.push(vec![AccountStep::Sync(Box::new(sync_command(target.account, step)))]);
        }
        let results = change_each(self.directory, sequences).await;
        let mut settling = Vec::new();
        for ((step, target, _), result) in people.iter().zip(results) {
            settling.push(self.settle_person(target.account, step, result).boxed());
        }
        let mut outcomes = concurrently(settling).await;
        let (mut indexes, mut unfinished) = (Vec::new(), Vec::new());
        for (index, (step, target, state)) in people.iter().enumerate() {
            let is_new = *state == AccountState::Creating && step.entry.status != SourceStatus::Removed;
            if is_new && matches!(outcomes[index], Ok(true)) {
                let quota_bytes = target.quota_bytes.or(default_bytes);
                indexes.push(index);
                unfinished.push(Unfinished { quota_bytes, ..*target });
            }
        }
        let results = activate_each(self.directory, self.store, &unfinished).await;
        for (index, result) in indexes.into_iter().zip(results) {
            outcomes[index] = match result {
                Ok(()) => Ok(true),
                Err(CreateError::Directory(error)) => {
                    let step = people[index].0;
                    self.unless_rejected::<()>(&step.change, Err(error)).map(|_| false)
                }
                Err(error) => Err(anyhow::anyhow!("{error}")),
            };
        }
        for ((step, ..), outcome) in people.iter().zip(&outcomes) {
            if matches!(outcome, Ok(true)) {
                self.tally.changed(&step.change);
            }
        }
        outcomes.into_iter().try_for_each(|outcome| outcome.map(drop))
    }

    /// Adds the missing accounts. Returns the steps that have one then, with its state.
    async fn add_accounts<'s>(
        &self,
        steps: &'s [PersonStep],
    ) -> anyhow::Result<Vec<(&'s PersonStep, Unfinished, AccountState)>> {
        let mut sequences = Vec::new();
        for step in steps.iter().filter(|step| step.account.is_none()) {
            let address = step.entry.addresses.first().context("a new account has no address")?;
            sequences.push(vec![AccountStep::Add(AddAccount {
                address: address.clone(),
                credentials: Vec::new(),
                quota_bytes: None,
            })]);
        }
        let mut results = change_each(self.directory, sequences).await.into_iter();
        let mut people = Vec::new();
        for step in steps {
            let (account, group, quota_bytes, state) = match &step.account {
                Some(stored) => (stored.account, stored.group, stored.quota_bytes, stored.state),
                None => {
                    let added = results
                        .next()
                        .context("the directory has not answered for an account")?;
                    let Some(reply) = self.unless_rejected(&step.change, added)? else {
                        continue;
                    };
                    let ChangeReply::AccountAdded { account, group, .. } = reply else {
                        anyhow::bail!("unexpected reply to adding an account: {reply:?}");
                    };
                    self.created().insert(step.entry.id, account);
                    (account, group, None, AccountState::Creating)
                }
            };
            let target = Unfinished {
                account,
                group,
                quota_bytes,
            };
            people.push((step, target, state));
        }
        Ok(people)
    }

    /// Deals with the `result` of a person's command. Returns whether the person is copied.
    async fn settle_person(
        &self,
        account: AccountId,
        step: &PersonStep,
        result: Result<ChangeReply, ChangeError>,
    ) -> anyhow::Result<bool> {
        let is_done = result.is_ok() || self.retry_reduced(account, step, result).await?;
        // A problem with addresses or names must not keep a person from being blocked.
        if let Some(link) = step
            .account
            .as_ref()
            .and_then(|stored| stored.source.as_ref())
            .filter(|_| !is_done)
        {
            let addresses = step.release.as_deref().unwrap_or(&link.entry).addresses.clone();
            let entry = Some(SourceEntry {
                addresses,
                ..step.entry.clone()
            });
            let command = SyncAccount {
                account,
                entry,
                person: None,
            };
            self.propose(&step.change, command.into()).await?;
        }
        Ok(is_done)
    }

    /// If the POSIX numbers or a name on Unix machines are rejected, the rest is copied without them.
    async fn retry_reduced(
        &self,
        account: AccountId,
        step: &PersonStep,
        mut result: Result<ChangeReply, ChangeError>,
    ) -> anyhow::Result<bool> {
        let mut command = sync_command(account, step);
        loop {
            let is_reduced = match (&result, &mut command.person) {
                (Err(ChangeError::Rejected(Rejection::Posix(rejection))), Some(names)) => {
                    leave_out(names, rejection, step)
                }
                _ => false,
            };
            let is_done = self.unless_rejected(&step.change, result)?.is_some();
            if !is_reduced {
                return Ok(is_done);
            }
            result = self.directory.change(command.clone()).await;
        }
    }

    async fn copy_team(&self, step: &TeamStep) -> anyhow::Result<()> {
        let mut command = step.command.clone();
        for id in &step.new_people {
            command.add.accounts.extend(self.created().get(id).copied());
        }
        let result = self.directory.change(command.clone()).await;
        let is_about_posix = matches!(result, Err(ChangeError::Rejected(Rejection::Posix(_))));
        let mut is_done = self.unless_rejected(&step.change, result)?.is_some();
        // A problem with the number must not keep a member from leaving.
        if is_about_posix {
            command.gid_number = step.is_new.then_some(NumberChange::Remove);
            is_done = self.propose(&step.change, command.into()).await?;
        }
        if is_done {
            self.tally.changed(&step.change);
        }
        Ok(())
    }

    async fn add_teams_and_aliases(&self, step: &TeamStep) -> anyhow::Result<()> {
        if !step.new_teams.is_empty() {
            let mut command = ChangeTeam {
                name: step.command.name.clone(),
                ..ChangeTeam::default()
            };
            command.add.teams.clone_from(&step.new_teams);
            self.propose(&step.change, command.into()).await?;
        }
        for address in &step.new_addresses {
            let (address, targets) = (address.clone(), vec![Target::Team(step.command.name.clone())]);
            self.propose(&step.change, AddAlias { address, targets }.into()).await?;
        }
        Ok(())
    }

    async fn remove_team(&self, step: &TeamStep) -> anyhow::Result<()> {
        if step.is_removed {
            let name = step.command.name.clone();
            self.propose(&step.change, RemoveTeam { name }.into()).await?;
        }
        Ok(())
    }

    /// Returns whether the directory has accepted the command.
    async fn propose(&self, change: &SyncChange, command: DirectoryCommand) -> anyhow::Result<bool> {
        let result = self.directory.change(command).await;
        Ok(self.unless_rejected(change, result)?.is_some())
    }

    /// Reports a rejection, and returns `None` for it.
    fn unless_rejected<T>(&self, change: &SyncChange, result: Result<T, ChangeError>) -> anyhow::Result<Option<T>> {
        match result {
            Err(error @ (ChangeError::Rejected(_) | ChangeError::Proposal(ProposeError::TooLarge { .. }))) => {
                self.tally.skipped(&format!("{} {}: {error}", change.kind, change.name));
                Ok(None)
            }
            result => Ok(Some(result?)),
        }
    }

    fn created(&self) -> MutexGuard<'_, HashMap<SourceId, AccountId>> {
        self.created.lock()
    }
}

fn sync_command(account: AccountId, step: &PersonStep) -> SyncAccount {
    SyncAccount {
        account,
        entry: Some(step.entry.clone()),
        person: step.names.clone(),
    }
}

/// Takes what `rejection` is about out of `names`. Returns false if that leaves them as they are.
fn leave_out(names: &mut PersonChange, rejection: &PosixRejection, step: &PersonStep) -> bool {
    let (before, stored) = (
        names.clone(),
        step.account.as_ref().and_then(|stored| stored.person.as_ref()),
    );
    let has_number = stored.is_some_and(|person| person.posix.is_some());
    if has_number && matches!(rejection, PosixRejection::BadName | PosixRejection::SystemName) {
        names.uid = None;
    } else if let Some(posix) = &mut names.posix {
        // An automatic number would not be that of a new person's files.
        (posix.uid_number, posix.gid_number) = (stored.is_none().then_some(NumberChange::Remove), None);
        if !has_number {
            (posix.home, posix.shell, posix.gecos) = (None, None, None);
        }
    }
    *names != before
}
