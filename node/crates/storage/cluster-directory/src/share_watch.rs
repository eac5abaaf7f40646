//! Tells a session that a person's shares may have changed: by a share, a team, the owner's account, or an end date.
//!
//! Invariant: no change after the watch was created is missed. So create it first, and then read the standings.

use std::future::pending;
use std::time::Duration;

use mail_model::{AccountId, GroupId};
use replication::Feed;
use tokio::time::sleep;

use crate::front::{Directory, Read, Unavailable};
use crate::limits::{SHARE_WATCH_RETRY_DELAY, SHARE_WATCH_SLEEP_MAX};
use crate::shares::{EVERYONE_TOPIC, person_topic};

/// See [`Directory::watch_shares`]. A signal may be needless. After one, a read with [`Read::Local`] shows the change.
pub struct ShareWatch {
    directory: Directory,
    person: AccountId,
    clock: fn() -> u64,
    own_events: Feed,
    common_events: Feed,
    /// The time of the creation or of the last signal. Earlier end dates need no signal.
    since_ms: u64,
    next_end: NextEnd,
}

/// The first end date after [`ShareWatch::since_ms`].
#[derive(Clone, Copy)]
enum NextEnd {
    Unread,
    Never,
    At(u64),
}

impl Directory {
    /// Watches the shares of `person`. `clock` returns the time in milliseconds since 1970. Reads nothing yet.
    #[must_use]
    pub fn watch_shares(&self, person: AccountId, clock: fn() -> u64) -> ShareWatch {
        ShareWatch {
            directory: self.clone(),
            person,
            clock,
            own_events: self.client().subscribe(GroupId::SYSTEM, person_topic(person)),
            common_events: self.client().subscribe(GroupId::SYSTEM, EVERYONE_TOPIC),
            since_ms: clock(),
            next_end: NextEnd::Unread,
        }
    }
}

impl ShareWatch {
    /// Waits for the next signal. Never returns once the node has shut down. Cancel safe.
    pub async fn changed(&mut self) {
        // A session waits here after every command. Without an end date, only the feeds can signal, and they are polled below.
        while matches!(self.next_end, NextEnd::Never) || !self.take_change().await {
            let delay = match self.next_end {
                NextEnd::Never => None,
                NextEnd::Unread => Some(SHARE_WATCH_RETRY_DELAY),
                NextEnd::At(end_ms) => {
                    Some(Duration::from_millis(end_ms.saturating_sub((self.clock)())).min(SHARE_WATCH_SLEEP_MAX))
                }
            };
            let has_event = tokio::select! {
                Some(_) = self.own_events.next() => true,
                Some(_) = self.common_events.next() => true,
                () = sleep_if(delay) => false,
            };
            if has_event {
                self.reset();
                return;
            }
        }
    }

    /// Takes a signal without waiting for one. Only the first call after a signal reads the directory. Cancel safe.
    pub async fn take_change(&mut self) -> bool {
        if matches!(self.next_end, NextEnd::Unread)
            && let Ok(next_end) = Box::pin(self.read_next_end()).await
        {
            self.next_end = next_end;
        }
        let has_ended = matches!(self.next_end, NextEnd::At(end_ms) if end_ms <= (self.clock)());
        let has_changed = has_ended || self.own_events.try_next().is_some() || self.common_events.try_next().is_some();
        if has_changed {
            self.reset();
        }
        has_changed
    }

    /// One signal stands for all events so far.
    fn reset(&mut self) {
        while self.own_events.try_next().is_some() || self.common_events.try_next().is_some() {}
        (self.since_ms, self.next_end) = ((self.clock)(), NextEnd::Unread);
    }

    async fn read_next_end(&self) -> Result<NextEnd, Unavailable> {
        let standings = self
            .directory
            .standings(self.person, self.since_ms, Read::Local)
            .await?;
        let first = standings.iter().filter_map(|standing| standing.changes_ms).min();
        Ok(first.map_or(NextEnd::Never, NextEnd::At))
    }
}

async fn sleep_if(delay: Option<Duration>) {
    match delay {
        Some(delay) => sleep(delay).await,
        None => pending().await,
    }
}
