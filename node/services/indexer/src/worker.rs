//! The worker. Four loops run side by side, so that a long job or a hanging disk in one does not delay the others: they follow
//! the changes, watch the shelves, begin the passes, and run the jobs.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use cluster_config::admin::IndexReport;
use cluster_directory::{Directory, Read, Unavailable};
use futures::future::{BoxFuture, join_all};
use mail_model::{AccountId, GroupId, Level, ShelfId};
use mailbox::Index;
use mailbox::index::{AccountKey, FileError};
use mailbox::limits::INDEX_READ_TIMEOUT;
use mailstore::{Mailstore, StoreError};
use membership::context::NodeContext;
use membership::shelves::DerivedSpace;
use node_base::lock;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use crate::jobs::Jobs;
use crate::limits::{
    BYTES_PER_CHANGE, DELAY_PER_EXAMINATION, EXAMINATION_DELAY_MAX, FILE_TIMEOUT, LISTED_BETWEEN_PAUSES, LISTING_PAUSE,
    PASS_DELAY, PASS_INTERVAL, PASS_SLICE, POLL_INTERVAL, REST, RETRY_DELAY, SHELF_CHECK_INTERVAL, TIME_SLICE,
};
use crate::passes::{Passes, Placement, Scope};
use crate::shelves::{LocalShelf, LocalShelves};
use crate::{Depth, UpdateError, Updater};

/// The worker that keeps the index of this node up to date.
pub struct Indexer {
    index: Index,
    updater: Updater,
    store: Mailstore,
    directory: Directory,
    local: Arc<NodeContext>,
    shelves: Mutex<Arc<LocalShelves>>,
    jobs: Mutex<Jobs>,
    passes: Mutex<Passes>,
    /// Cloned by each caller that waits for a pass. Such a pass is not throttled.
    waiters: Arc<()>,
}

impl Worker for Indexer {
    const NAME: &'static str = "indexer";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            lock(&self.jobs).fail("the indexer has panicked".to_owned(), false);
            tokio::join!(
                self.follow_changes(),
                self.watch_shelves(),
                self.begin_passes(),
                self.run_jobs()
            );
        })
    }
}

impl Indexer {
    /// Creates the worker for `index`.
    #[must_use]
    pub fn new(index: Index, store: Mailstore, directory: Directory, local: Arc<NodeContext>) -> Self {
        let indexer = Self {
            index,
            updater: Updater::new(store.clone()),
            store,
            directory,
            local,
            shelves: Mutex::default(),
            jobs: Mutex::default(),
            passes: Mutex::default(),
            waiters: Arc::default(),
        };
        indexer.request_pass(Instant::now() + PASS_DELAY, Depth::Purge, Scope::All);
        indexer
    }

    /// The state of the index.
    #[must_use]
    pub fn report(&self) -> IndexReport {
        let (shelves, passes, jobs) = (self.shelves().rows(), lock(&self.passes), lock(&self.jobs));
        let (waiting_accounts, waiting_messages) = jobs.waiting();
        IndexReport {
            is_enabled: self.local.config.search_index,
            is_checking: passes.is_pending() || jobs.has_purges(),
            waiting_accounts,
            waiting_messages,
            last_error: jobs.last_error(),
            shelves,
        }
    }

    /// Has the files of one account, or of all, deleted and built again.
    pub fn rebuild(&self, account: Option<(AccountId, GroupId)>) {
        match account {
            Some((account, group)) => self.queue([AccountKey { group, account }], Depth::Rebuild),
            None => self.request_pass(Instant::now(), Depth::Rebuild, Scope::All),
        }
    }

    /// Runs a pass now, which removes erased accounts and deleted mail from the files, and waits for it.
    ///
    /// # Errors
    /// A sentence on what may be left.
    pub async fn purge(&self) -> Result<(), String> {
        // The pass reads the local replica. If there is no leader, it would retry forever.
        let fresh = self.directory.level(Read::Fresh).await;
        fresh.map_err(|error| error.to_string())?;
        let _waiter = self.waiters.clone();
        lock(&self.jobs).retry();
        self.request_pass(Instant::now(), Depth::Purge, Scope::All);
        while self.report().is_checking {
            next_poll(POLL_INTERVAL).await;
        }
        let shelves = self.shelves();
        for shelf in shelves.accessible() {
            self.check_purged(shelf).await?;
        }
        lock(&self.jobs).purge_error().map_or(Ok(()), Err)
    }

    /// Fails if the disk has a directory of an erased account.
    async fn check_purged(&self, shelf: &LocalShelf) -> Result<(), String> {
        let listed = shelf.files.list_accounts(FILE_TIMEOUT).await;
        listed.map_err(|error| error.to_string())?;
        for AccountKey { account, .. } in shelf.files.accounts() {
            let place = self.directory.account_place(account, Read::Local).await;
            if place.map_err(|error| error.to_string())?.is_erased {
                return Err(format!("it still has files of the erased account {account}"));
            }
        }
        Ok(())
    }

    fn shelves(&self) -> Arc<LocalShelves> {
        lock(&self.shelves).clone()
    }

    /// Queues those of `accounts` that have a replica or files on this node.
    fn queue(&self, accounts: impl IntoIterator<Item = AccountKey>, depth: Depth) {
        let shelves = self.shelves();
        for account in accounts {
            if shelves.has_replica(account.group) || self.index.shelf_of(account).is_some() {
                lock(&self.jobs).add(account, depth);
            }
        }
    }

    fn request_pass(&self, at: Instant, depth: Depth, scope: Scope) {
        lock(&self.passes).request(at, depth, scope);
    }

    /// Queues changed and requested accounts, and throttles the jobs by the rate and size of changes.
    async fn follow_changes(&self) {
        loop {
            let since = Instant::now();
            next_poll(POLL_INTERVAL).await;
            let (activity, requests) = (self.local.replicator.take_activity(), self.index.take_requests());
            let events: u64 = activity.iter().map(|(_, activity)| activity.events).sum();
            let bytes: u64 = activity.iter().map(|(_, activity)| activity.blob_bytes).sum();
            let changes = events + bytes / BYTES_PER_CHANGE;
            let changes_per_second = (changes as f64 / since.elapsed().as_secs_f64()) as u64;
            let is_urgent = self.is_urgent();
            self.updater
                .throttle
                .set_load(if is_urgent { 0 } else { changes_per_second });
            if !self.local.config.search_index {
                continue;
            }
            for (group, activity) in activity {
                let accounts = activity
                    .topics
                    .iter()
                    .filter_map(|(topic, event)| mailstore::changed_account(*topic, event));
                self.queue(accounts.map(|account| AccountKey { group, account }), Depth::Changes);
            }
            requests
                .into_iter()
                .for_each(|account| lock(&self.jobs).add(account, Depth::Gaps));
        }
    }

    /// Whether the pass runs at full speed.
    fn is_urgent(&self) -> bool {
        self.is_purge_overdue() || Arc::strong_count(&self.waiters) > 1
    }

    fn is_purge_overdue(&self) -> bool {
        let has_purges = lock(&self.jobs).has_purges();
        let since = &mut lock(&self.passes).purging_since;
        *since = has_purges.then(|| since.unwrap_or_else(Instant::now));
        since.is_some_and(|since| since.elapsed() > PASS_INTERVAL)
    }

    /// Tells the readers which shelves are in use, and deletes the index of a shelf that fills up.
    async fn watch_shelves(&self) {
        let (mut placement, mut listed) = (Placement::new(), BTreeSet::<ShelfId>::new());
        loop {
            let shelves = Arc::new(self.shelves().refreshed(&self.local));
            self.index
                .set_shelves(shelves.in_use().map(|shelf| shelf.files.clone()).collect());
            *lock(&self.shelves) = shelves.clone();
            let current = Vec::from_iter(
                shelves
                    .in_use()
                    .map(|shelf| (shelf.id, shelf.space == DerivedSpace::Grow, shelf.groups.clone())),
            );
            if placement != current {
                let scope = Scope::between(&placement, &current);
                placement = current;
                lock(&self.passes)
                    .small_accounts
                    .retain(|key, _| !scope.contains(key.group));
                self.request_pass(Instant::now() + PASS_DELAY, Depth::Purge, scope);
            }
            let checks = Vec::from_iter(
                shelves
                    .accessible()
                    .map(|shelf| check_shelf(shelf, listed.contains(&shelf.id))),
            );
            listed = join_all(checks).await.into_iter().flatten().collect();
            next_poll(SHELF_CHECK_INTERVAL).await;
        }
    }

    async fn begin_passes(&self) {
        loop {
            next_poll(POLL_INTERVAL).await;
            let Some((depth, scope)) = lock(&self.passes).take_due(Instant::now()) else {
                continue;
            };
            if let Err(error) = self.queue_pass(depth, &scope).await {
                tracing::debug!(%error, "failed to list the accounts to index, will retry");
                self.request_pass(Instant::now() + RETRY_DELAY, depth, scope);
            }
            lock(&self.passes).is_queueing = false;
        }
    }

    /// Queues the accounts of `scope` that have files on this node, or mail in one of its replicas.
    async fn queue_pass(&self, depth: Depth, scope: &Scope) -> Result<(), Unavailable> {
        let shelves = self.shelves();
        if *scope == Scope::All {
            // A write may have recreated files while they were deleted.
            let checks = Vec::from_iter(shelves.accessible().map(|shelf| check_shelf(shelf, false)));
            join_all(checks).await;
        }
        if !self.local.config.search_index {
            return Ok(());
        }
        let (mut with_files, mut groups) = (BTreeSet::new(), BTreeSet::new());
        for shelf in shelves.in_use() {
            let accounts = shelf.files.accounts().into_iter();
            with_files.extend(accounts.filter(|account| scope.contains(account.group)));
            groups.extend(shelf.groups.iter().copied().filter(|group| scope.contains(*group)));
        }
        for account in &with_files {
            match depth {
                Depth::Rebuild => lock(&self.jobs).add(*account, depth),
                Depth::Changes | Depth::Gaps | Depth::Purge => lock(&self.jobs).add_to_pass(*account),
            }
        }
        let mut listed = 0;
        while let Some(&group) = groups.first()
            && self.local.machines.has_reached(Level::CAPACITY)
            && let Ok(sizes) = Box::pin(self.store.account_sizes(group)).await
        {
            for (account, bytes) in sizes {
                let key = AccountKey { group, account };
                let is_unchanged = lock(&self.passes).small_accounts.get(&key) == Some(&bytes);
                if bytes > 0 && !is_unchanged && !with_files.contains(&key) && self.is_home(key).await? {
                    // The examination removes the entry if it finds a backlog.
                    lock(&self.passes).small_accounts.insert(key, bytes);
                    lock(&self.jobs).add_to_pass(key);
                }
                self.pace_listing(&mut listed).await;
            }
            groups.remove(&group);
            tokio::task::yield_now().await;
        }
        // These groups cannot list their accounts, or follow one that has no leader. Each would wait for a timeout.
        let (mut after, mut has_more) = (None, !groups.is_empty());
        while has_more {
            let page = self.directory.accounts(after, Read::Local).await?;
            for row in &page.rows {
                let (group, account) = (row.group, row.account);
                let key = AccountKey { group, account };
                if groups.contains(&group) && !with_files.contains(&key) {
                    lock(&self.jobs).add_to_pass(key);
                }
                self.pace_listing(&mut listed).await;
            }
            (after, has_more) = (page.rows.last().map(|row| row.account), page.has_more);
        }
        Ok(())
    }

    /// Counts one listed account, and pauses if it is time to.
    async fn pace_listing(&self, listed: &mut usize) {
        *listed += 1;
        if *listed == LISTED_BETWEEN_PAUSES {
            *listed = 0;
            if !self.is_urgent() {
                sleep(LISTING_PAUSE).await;
            }
        }
    }

    /// Whether an account is in use in this group. A group also has rows of removed and moving accounts.
    async fn is_home(&self, key: AccountKey) -> Result<bool, Unavailable> {
        // Reading a cached row never yields.
        tokio::task::yield_now().await;
        let record = self.directory.account(key.account, Read::Local).await?;
        Ok(record.is_some_and(|record| record.group == key.group))
    }

    async fn run_jobs(&self) {
        let mut next_retry = Instant::now() + RETRY_DELAY;
        let mut next_pass_slice = Instant::now();
        let mut next_examinations = Instant::now();
        loop {
            if Instant::now() >= next_examinations || !lock(&self.jobs).can_wait() {
                let delay = self.examine_waiting().await;
                next_examinations = Instant::now() + delay;
            }
            let is_urgent = self.is_urgent();
            if is_urgent || Instant::now() >= next_pass_slice {
                self.continue_pass(if is_urgent { TIME_SLICE } else { PASS_SLICE })
                    .await;
                next_pass_slice = Instant::now() + REST;
            }
            let slice_end = Instant::now() + TIME_SLICE;
            while Instant::now() < slice_end && self.build_next().await {}
            let has_urgent_pass = is_urgent && lock(&self.jobs).has_pass();
            if !has_urgent_pass && !lock(&self.jobs).has_backlog() {
                sleep(REST).await;
                self.updater.throttle.resume();
            }
            if Instant::now() >= next_retry {
                next_retry = Instant::now() + RETRY_DELAY;
                lock(&self.jobs).retry();
            }
        }
    }

    /// Examines the waiting accounts for one time slice. Returns how long further changes can wait.
    async fn examine_waiting(&self) -> Duration {
        let (slice_end, mut delay) = (Instant::now() + TIME_SLICE, Duration::ZERO);
        while Instant::now() < slice_end {
            if !self.examine_next().await {
                return delay.min(EXAMINATION_DELAY_MAX);
            }
            delay += DELAY_PER_EXAMINATION;
        }
        Duration::ZERO
    }

    /// Examines accounts of the pass for this long.
    async fn continue_pass(&self, slice: Duration) {
        let slice_end = Instant::now() + slice;
        while Instant::now() < slice_end && lock(&self.jobs).advance_pass() {
            self.examine_next().await;
        }
    }

    /// Returns false if no account waits.
    async fn examine_next(&self) -> bool {
        let Some((account, depth)) = lock(&self.jobs).next_examination() else {
            return false;
        };
        match self.examine(account, depth).await {
            Ok(backlog) => {
                if backlog > 0 {
                    lock(&self.passes).small_accounts.remove(&account);
                }
                lock(&self.jobs).end_examination(account, backlog);
            }
            Err(error) => self.fail(account, &error),
        }
        true
    }

    async fn examine(&self, account: AccountKey, depth: Depth) -> Result<u64, UpdateError> {
        let shelves = self.shelves();
        let with_files = Vec::from_iter(shelves.in_use().filter(|shelf| shelf.files.account(account).is_some()));
        for shelf in with_files {
            if depth >= Depth::Purge && shelves.is_misplaced(shelf, account) {
                shelf.files.remove_account(account, FILE_TIMEOUT).await?;
                if !shelves.has_replica(account.group) && self.index.shelf_of(account).is_none() {
                    return Ok(0);
                }
            }
        }
        let is_allowed = |shelf: &&LocalShelf| match shelf.space {
            DerivedSpace::Grow => true,
            DerivedSpace::Keep => depth >= Depth::Purge,
            DerivedSpace::Delete => false,
        };
        let Some(shelf) = shelves.choose(account).filter(is_allowed) else {
            return Ok(0);
        };
        self.updater.examine(&shelf.files, account, depth).await
    }

    /// Returns false if no account waits.
    async fn build_next(&self) -> bool {
        let Some(account) = lock(&self.jobs).next_build() else {
            return false;
        };
        let shelves = self.shelves();
        // Without space the job is dropped. A pass follows when the shelf has space again.
        let Some(shelf) = shelves
            .choose(account)
            .filter(|shelf| shelf.space == DerivedSpace::Grow)
        else {
            lock(&self.jobs).drop_build(account);
            return true;
        };
        match self.updater.build(&shelf.files, account).await {
            Ok(backlog) => lock(&self.jobs).end_build(account, backlog),
            Err(error) => self.fail(account, &error),
        }
        true
    }

    fn fail(&self, AccountKey { account, .. }: AccountKey, error: &UpdateError) {
        tracing::debug!(%account, %error, "failed to update the search index, will retry");
        let affects_group = matches!(error, UpdateError::Store(StoreError::Unavailable(_)));
        lock(&self.jobs).fail(format!("account {account}: {error}"), affects_group);
    }
}

/// Lists the accounts of a shelf unless that was done, and deletes them if they must go. Returns the shelf once it is listed.
async fn check_shelf(shelf: &LocalShelf, is_listed: bool) -> Option<ShelfId> {
    let log = |error: &FileError| tracing::debug!(%error, "failed to check the search index of a shelf, will retry");
    if !is_listed {
        shelf
            .files
            .list_accounts(INDEX_READ_TIMEOUT)
            .await
            .inspect_err(log)
            .ok()?;
    }
    if shelf.space == DerivedSpace::Delete {
        // The next check goes on, so that the other shelves are not kept waiting.
        let deadline = Instant::now() + SHELF_CHECK_INTERVAL;
        for account in shelf.files.accounts() {
            if Instant::now() >= deadline {
                break;
            }
            if let Err(error) = shelf.files.remove_account(account, INDEX_READ_TIMEOUT).await {
                log(&error);
            }
        }
    }
    Some(shelf.id)
}
