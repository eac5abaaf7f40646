//! Push by an event source (RFC 8620 7.1, 7.3). An event has the newest states, so a slow client skips changes and needs no queue.

use std::collections::BTreeMap;
use std::time::Duration;

use jmap_wire::Problem;
use mailstore::Account;
use mailstore::front::{AccountFeed, FeedNotification, Freshness};
use mailstore::record::TypeStates;
use serde_json::json;
use tokio::time::{Instant, sleep_until};

use crate::error::Result;
use crate::limits::JMAP_PING_SECONDS_MAX;
use crate::shared_watch::{SharedStates, SharedWatch, changed_accounts, digest_of};
use crate::type_states::{self, Scopes, TYPES};
use crate::{Activity, Jmap, Permit, User, account_id, state};

/// The variables of `eventSourceUrl`.
#[derive(Debug, Default)]
pub struct PushOptions {
    /// Whether the client has left out each of [`TYPES`].
    ignores: [bool; TYPES.len()],
    closes_after_state: bool,
    ping_seconds: Option<u64>,
}

impl PushOptions {
    /// Reads the variables. One that is absent or empty has its default.
    ///
    /// # Errors
    /// When one is not valid.
    pub fn parse(types: &str, close_after: &str, ping: &str) -> Result<Self, Problem> {
        let invalid = |cause: &str| Problem::status(400, cause);
        let seconds = if ping.is_empty() { Ok(0) } else { ping.parse::<u64>() };
        let seconds = seconds.map_err(|_| invalid("ping is a number of seconds"))?;
        Ok(Self {
            ignores: TYPES.map(|(name, _)| !matches!(types, "" | "*") && types.split(',').all(|it| it.trim() != name)),
            closes_after_state: match close_after {
                "" | "no" => false,
                "state" => true,
                _ => return Err(invalid("closeafter is state or no")),
            },
            ping_seconds: (seconds > 0).then_some(seconds.min(JMAP_PING_SECONDS_MAX)),
        })
    }
}

/// The states of the own account, and those of the shared ones.
type States = (TypeStates, SharedStates);

/// An open event source.
pub struct EventSource {
    jmap: Jmap,
    user: User,
    options: PushOptions,
    account: Account,
    feed: AccountFeed,
    shared: Box<SharedWatch>,
    /// What the client knows.
    sent: States,
    /// How to read the states before the next wait, if they may have changed.
    pending_read: Option<Freshness>,
    last_event: Instant,
    is_closed: bool,
    _permit: Permit,
}

impl Jmap {
    /// Opens an event source. If `last_event_id` is not that of the current states, the first event comes at once.
    ///
    /// # Errors
    /// When the account has too many of them, or its group does not answer.
    pub async fn event_source(
        &self,
        user: User,
        options: PushOptions,
        last_event_id: Option<&str>,
    ) -> Result<EventSource, Problem> {
        let (_permit, account) = (self.admit(&user, Activity::Push)?, self.account_of(&user)?);
        let mut source = EventSource {
            _permit,
            feed: account.subscribe_changes(),
            shared: SharedWatch::new(&self.delivery.directory, account.clone()),
            account,
            jmap: self.clone(),
            user,
            options,
            sent: States::default(),
            pending_read: None,
            last_event: Instant::now(),
            is_closed: false,
        };
        let states = source.read_states(Freshness::Latest).await?;
        match last_event_id {
            Some(id) if id != event_id(&states) => source.pending_read = Some(Freshness::Seen),
            _ => source.sent = states,
        }
        Ok(source)
    }
}

impl EventSource {
    /// Waits for the next event, and returns its text. `None` ends the response, and the client connects again. Cancel safe.
    pub async fn next(&mut self) -> Option<String> {
        while !self.is_closed {
            if let Some(freshness) = self.pending_read {
                // Boxed, so that it does not enlarge the future of an idle client.
                let states = Box::pin(self.read_states(freshness)).await.ok()?;
                self.pending_read = None;
                match self.state_event(states) {
                    Some(event) => return Some(event),
                    None => continue,
                }
            }
            let ping_seconds = self.options.ping_seconds;
            let ping_time = self.last_event + Duration::from_secs(ping_seconds.unwrap_or(0));
            let first = tokio::select! {
                biased;
                notification = self.feed.next() => notification?,
                () = self.shared.changed() => {
                    self.pending_read = Some(Freshness::Seen);
                    continue;
                }
                () = sleep_until(ping_time), if ping_seconds.is_some() => {
                    self.last_event = Instant::now();
                    return Some(format!("event: ping\ndata: {}\n\n", json!({"interval": ping_seconds})));
                }
            };
            let notifications = std::iter::once(first).chain(std::iter::from_fn(|| self.feed.try_next()));
            let has_lagged = notifications.filter(|it| *it == FeedNotification::Lagged).count() > 0;
            self.pending_read = Some(if has_lagged { Freshness::Latest } else { Freshness::Seen });
        }
        None
    }

    fn state_event(&mut self, states: States) -> Option<String> {
        let own = Some(type_states::changed(Some(&self.sent.0), &states.0)).filter(|own| !own.is_empty());
        let accounts = changed_accounts(&self.sent.1, &states.1).into_iter();
        let accounts = accounts.chain(own.map(|own| (self.user.account, own)));
        let changed = BTreeMap::from_iter(accounts.map(|(id, states)| (account_id(id), states)));
        if changed.is_empty() {
            return None;
        }
        let change = json!({"@type": "StateChange", "changed": changed});
        let event = format!("event: state\nid: {}\ndata: {change}\n\n", event_id(&states));
        (self.sent, self.last_event, self.is_closed) = (states, Instant::now(), self.options.closes_after_state);
        Some(event)
    }

    /// The states of the types that the client wants.
    async fn read_states(&mut self, freshness: Freshness) -> Result<States> {
        let scopes = Scopes {
            has_contacts: self.jmap.has_contacts(&self.user),
            has_calendars: self.jmap.has_calendars(&self.user),
        };
        let directory = &self.jmap.delivery.directory;
        let mut own = type_states::read(directory, &self.account, scopes, freshness).await?;
        let mut shared = self.shared.current(scopes).await?;
        for ((name, _), is_ignored) in TYPES.into_iter().zip(self.options.ignores) {
            if is_ignored {
                own.remove(name);
                for states in shared.values_mut() {
                    states.remove(name);
                }
            }
        }
        Ok((own, shared))
    }
}

fn event_id((own, shared): &States) -> String {
    state::digest(format!("{}{}", json!(own), digest_of(shared).unwrap_or_default()))
}
