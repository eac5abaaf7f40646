//! The accounts that wait for the indexer. An account is first examined. If it has a backlog, it is then built step by step, in
//! turns with the others. The accounts of a pass wait in a queue of their own, so that they do not delay new mail.

use std::collections::{BTreeSet, HashMap, HashSet, VecDeque};

use mail_model::GroupId;
use mailbox::index::AccountKey;

use crate::Depth;

/// Each account stays listed until its job has ended, so that the report counts it.
#[derive(Default)]
pub struct Jobs {
    to_examine: VecDeque<AccountKey>,
    depths: HashMap<AccountKey, Depth>,
    to_build: VecDeque<AccountKey>,
    backlogs: HashMap<AccountKey, u64>,
    /// The job that is running.
    running: Option<(AccountKey, Depth)>,
    failed: HashMap<AccountKey, Depth>,
    /// Groups whose accounts are not tried before the next retry, since each would wait for a timeout.
    failed_groups: BTreeSet<GroupId>,
    last_error: Option<String>,
    /// Accounts in `depths` that wait for a purge.
    purges: usize,
    /// The accounts that a pass has yet to purge. A later pass does not change their order.
    pass: VecDeque<AccountKey>,
    in_pass: HashSet<AccountKey>,
}

impl Jobs {
    /// Queues an examination, or deepens the one that is queued.
    pub fn add(&mut self, account: AccountKey, depth: Depth) {
        if depth == Depth::Changes && self.backlogs.contains_key(&account) {
            return;
        }
        let previous = self.depths.get(&account).copied();
        self.depths
            .insert(account, previous.map_or(depth, |previous| previous.max(depth)));
        self.purges += usize::from(depth >= Depth::Purge && previous < Some(Depth::Purge));
        match (previous, depth) {
            // A client waits for it. The later place in the queue is skipped.
            (None | Some(Depth::Changes), Depth::Gaps) => self.to_examine.push_front(account),
            (None, _) => self.to_examine.push_back(account),
            (Some(_), _) => {}
        }
    }

    /// Queues a purge that waits for [`Self::advance_pass`].
    pub fn add_to_pass(&mut self, account: AccountKey) {
        if self.in_pass.insert(account) {
            self.pass.push_back(account);
        }
    }

    /// Makes the next account of the pass the next examination. Returns false if none is left.
    pub fn advance_pass(&mut self) -> bool {
        let Some(account) = self.pass.pop_front() else {
            return false;
        };
        self.in_pass.remove(&account);
        // If `add` queues it too, that later place is skipped.
        self.to_examine.push_front(account);
        self.add(account, Depth::Purge);
        true
    }

    pub(crate) fn has_pass(&self) -> bool {
        !self.pass.is_empty()
    }

    /// Takes the next examination. The caller must end it with [`Self::end_examination`] or [`Self::fail`].
    pub fn next_examination(&mut self) -> Option<(AccountKey, Depth)> {
        while let Some(account) = self.to_examine.pop_front() {
            let Some(depth) = self.depths.remove(&account) else {
                continue;
            };
            self.purges -= usize::from(depth >= Depth::Purge);
            if !self.failed_groups.contains(&account.group) {
                self.running = Some((account, depth));
                return self.running;
            }
            self.postpone(account, depth);
        }
        None
    }

    /// Takes the account whose turn it is to be built. The caller must end the step with [`Self::end_build`] or [`Self::fail`].
    pub fn next_build(&mut self) -> Option<AccountKey> {
        while let Some(account) = self.to_build.pop_front() {
            if !self.failed_groups.contains(&account.group) {
                self.running = Some((account, Depth::Changes));
                return Some(account);
            }
            self.backlogs.remove(&account);
            self.postpone(account, Depth::Gaps);
        }
        None
    }

    /// Ends an examination.
    pub fn end_examination(&mut self, account: AccountKey, backlog: u64) {
        self.running = None;
        if backlog > 0 && self.backlogs.insert(account, backlog).is_none() {
            self.to_build.push_back(account);
        }
    }

    /// Ends a step of building.
    pub fn end_build(&mut self, account: AccountKey, backlog: u64) {
        self.backlogs.remove(&account);
        self.end_examination(account, backlog);
        // Changes during the step were not queued.
        self.add(account, Depth::Changes);
    }

    /// Ends a step of building that cannot be done.
    pub(crate) fn drop_build(&mut self, account: AccountKey) {
        self.backlogs.remove(&account);
        self.running = None;
    }

    /// Ends the running job, which is repeated after [`Self::retry`].
    pub fn fail(&mut self, error: String, affects_group: bool) {
        let Some((account, depth)) = self.running.take() else {
            return;
        };
        if self.backlogs.remove(&account).is_some() {
            self.to_build.retain(|other| *other != account);
        }
        self.postpone(account, depth.max(Depth::Gaps));
        self.failed_groups.extend(affects_group.then_some(account.group));
        self.last_error = Some(error);
    }

    fn postpone(&mut self, account: AccountKey, depth: Depth) {
        let postponed = self.failed.entry(account).or_insert(depth);
        *postponed = depth.max(*postponed);
    }

    /// Queues the failed accounts again.
    pub fn retry(&mut self) {
        self.failed_groups.clear();
        self.last_error = None;
        for (account, depth) in std::mem::take(&mut self.failed) {
            self.add(account, depth);
        }
    }

    /// Whether a job is left that must not wait for further changes.
    pub fn has_backlog(&self) -> bool {
        !self.to_build.is_empty() || self.purges > 0
    }

    /// Whether only changed accounts wait. A client's request would be first in the queue.
    pub fn can_wait(&self) -> bool {
        let first_depth = self.to_examine.front().and_then(|account| self.depths.get(account));
        !self.has_backlog() && first_depth.is_none_or(|depth| *depth == Depth::Changes)
    }

    /// Whether a pass or a purge is waiting or running.
    pub fn has_purges(&self) -> bool {
        self.has_pass() || self.purges > 0 || self.running.is_some_and(|(_, depth)| depth >= Depth::Purge)
    }

    /// The last error, if a purge waits for its retry.
    pub fn purge_error(&self) -> Option<String> {
        let has_failed = self.failed.values().any(|depth| *depth >= Depth::Purge);
        self.last_error().filter(|_| has_failed)
    }

    /// The number of waiting accounts, and of their messages as far as it is known.
    pub fn waiting(&self) -> (u64, u64) {
        let building = self
            .backlogs
            .keys()
            .filter(|account| !self.depths.contains_key(account));
        let running = self.running.filter(|(account, _)| !self.backlogs.contains_key(account));
        let accounts = self.depths.len() + building.count() + self.failed.len() + usize::from(running.is_some());
        let others = self.depths.keys().chain(self.backlogs.keys()).chain(self.failed.keys());
        let counted: HashSet<_> = others.filter(|account| self.in_pass.contains(*account)).collect();
        let accounts = accounts + self.pass.len() - counted.len();
        (accounts as u64, self.backlogs.values().sum())
    }

    /// The cause of the latest failure since the last retry.
    pub fn last_error(&self) -> Option<String> {
        self.last_error.clone()
    }
}
