//! Chooses the led groups that a worker has to visit, at no cost for idle groups.
//!
//! Invariants
//! - A led group is returned when it is first seen, after each change of its applied index or level, and while the worker names it
//!   as pending. A worker must therefore name each group whose work is due or has failed.
//! - The worker must read at the applied index or later. While the local disk is slow, a replica that lags could answer otherwise.
//! - A new leader applies an entry, which reports its group as changed. The report may come just before the replica shows as the
//!   leader, so such a group is checked again for [`LEADERSHIP_RECHECK_PERIOD`].
//! - A leader that is cut off reports nothing. That loss is found at once for a pending group, and otherwise by a full pass.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{GroupId, Level};
use replication::Token;
use tokio::time::Instant;

use super::Mailstore;
use crate::limits::{FULL_PASS_INTERVAL, LEADERSHIP_RECHECK_PERIOD};

/// What one worker has seen of the groups.
#[derive(Default)]
pub struct GroupVisits {
    mark: u64,
    full_pass_at: Option<Instant>,
    /// The led groups, as they were last returned.
    seen: BTreeMap<GroupId, (Option<Token>, Level)>,
    /// Groups that have changed and were not led, with the end of their checks.
    rechecks: BTreeMap<GroupId, Instant>,
}

/// The groups of one round of a worker, in ascending order.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct GroupRound {
    /// The led groups that have changed or are pending.
    pub visit: Vec<GroupId>,
    /// The groups that an earlier round has returned, and that this node no longer leads.
    pub lost: Vec<GroupId>,
}

impl GroupVisits {
    /// Starts a round. `pending` has the groups of earlier rounds that need a visit even if they have not changed.
    pub fn next_round(&mut self, store: &Mailstore, pending: impl IntoIterator<Item = GroupId>) -> GroupRound {
        let (now, pending) = (Instant::now(), BTreeSet::from_iter(pending));
        let changed = store.client().changed_mail_groups(&mut self.mark);
        let is_full_pass = changed.is_none() || self.full_pass_at.is_none_or(|at| at <= now);
        for group in changed.unwrap_or_default() {
            self.rechecks.insert(group, now + LEADERSHIP_RECHECK_PERIOD);
        }
        let mut candidates = BTreeSet::from_iter(pending.iter().chain(self.rechecks.keys()).copied());
        self.rechecks.retain(|_, until| now < *until);
        if is_full_pass {
            self.full_pass_at = Some(now + FULL_PASS_INTERVAL);
            candidates.extend(store.led_groups());
            candidates.extend(self.seen.keys().copied());
        }
        let mut round = GroupRound::default();
        for group in candidates {
            if store.leads(group) {
                self.rechecks.remove(&group);
                let state = (store.applied_token(group), store.client().level(group));
                if self.seen.insert(group, state) != Some(state) || state.0.is_none() || pending.contains(&group) {
                    round.visit.push(group);
                }
            } else if self.seen.remove(&group).is_some() {
                round.lost.push(group);
            }
        }
        round
    }
}
