//! A room or an instrument answers an invitation by itself.
//!
//! Invariants
//! - It accepts no item with an instance that overlaps the busy time of another event. Two series are compared for
//!   [`BOOKING_SEARCH_DAYS`] from the start of the later one, or from now.
//! - An invitation that waits for a manager is busy time too, so the manager's approval cannot cause a conflict.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use calendar::{Busy, BusyKind, Calendar, CalendarError, Duration, Window, address_of, merge_busy};

use crate::error::Result;
use crate::item::Item;
use crate::limits::{BOOKING_SEARCH_DAYS, NAMED_CONFLICTS_MAX};
use crate::meeting::{Key, Meeting};
use crate::participant::Answer;
use crate::scheduler::{Scheduler, Write};
use crate::times::{DAY, start_of, time_of};

const SEARCH_SECONDS: i64 = BOOKING_SEARCH_DAYS as i64 * DAY;

/// Which invitations a room accepts, if it is free.
#[derive(Clone, Copy, Debug, Default)]
pub struct Policy {
    /// Whether it leaves that to a manager.
    pub needs_approval: bool,
    /// The longest instance.
    pub minutes_max: Option<u32>,
    /// How far ahead the first instance may begin.
    pub days_ahead_max: Option<u32>,
}

/// Why a room declines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Objection {
    /// It is booked.
    Conflicts {
        /// The first of the requested instances for which it is not free.
        first: Vec<Window>,
        /// The number of all of them.
        count: usize,
    },
    /// An instance lasts more than this many minutes.
    TooLong(u32),
    /// It begins more than this many days ahead.
    TooFarAhead(u32),
}

/// A room's decision.
#[derive(Clone, Debug)]
pub struct Booking {
    /// The copy with the answers. It has to be stored on condition that no event of the room has changed.
    pub write: Write,
    /// The reason for the first item that it has declined now.
    pub objection: Option<Objection>,
    /// Whether a manager has to answer.
    pub needs_approval: bool,
}

/// What the instances of one item ask for.
#[derive(Default)]
struct Demand {
    longest_seconds: i64,
    conflicts: BTreeSet<Window>,
}

impl Scheduler {
    /// Answers the open items of the room's copy, and declines accepted ones that have a conflict now. A series is declined as a
    /// whole. `others` has at least the room's other events whose spans overlap that of the copy. `explain` gives the comment.
    ///
    /// # Errors
    /// If the times cannot be computed. The copy must not be stored then.
    pub fn book(
        &mut self,
        copy: &Calendar,
        others: &mut dyn Iterator<Item = Calendar>,
        policy: Policy,
        explain: &dyn Fn(&Objection) -> String,
    ) -> Result<Booking, CalendarError> {
        let mut meeting = Meeting::read(copy, &mut self.times)?;
        let demands = self.demands(&meeting, others)?;
        let stamp = self.next_reply_stamp(&meeting);
        let (mut first_objection, mut of_series, mut needs_approval) = (None, None, false);
        for (key, item) in &mut meeting.items {
            let Some(answer) = self.standing_answer(item) else {
                continue;
            };
            let is_open = answer == Answer::NeedsAction;
            let rules = if is_open { policy } else { Policy::default() };
            let own = demands
                .get(key)
                .and_then(|demand| objection(item, demand, rules, self.now));
            if key.is_none() {
                of_series.clone_from(&own);
            }
            if let Some(objection) = of_series.clone().or(own) {
                self.owner
                    .give(&mut item.component, Answer::Declined, stamp, &explain(&objection));
                first_objection.get_or_insert(objection);
            } else if is_open && policy.needs_approval {
                needs_approval = true;
            } else if is_open {
                self.owner.give(&mut item.component, Answer::Accepted, stamp, "");
            }
        }
        Ok(Booking {
            write: self.write_answers(Some(copy), meeting.to_calendar(), false)?,
            objection: first_objection,
            needs_approval,
        })
    }

    /// The instances of any event, from now on, that overlap the owner's busy time in `others`. Declined ones have no conflicts.
    ///
    /// # Errors
    /// If the times cannot be computed.
    pub fn conflicts(
        &mut self,
        event: &Calendar,
        others: &mut dyn Iterator<Item = Calendar>,
    ) -> Result<Vec<Window>, CalendarError> {
        let meeting = Meeting::read(event, &mut self.times)?;
        let mut demands = self.demands(&meeting, others)?;
        demands.retain(|key, _| {
            meeting
                .items
                .get(key)
                .is_some_and(|item| self.standing_answer(item).is_some())
        });
        let conflicts = BTreeSet::from_iter(demands.into_values().flat_map(|demand| demand.conflicts));
        Ok(Vec::from_iter(conflicts))
    }

    /// `None` if the item takes no time of the owner. An event without an invitation counts as accepted.
    fn standing_answer(&self, item: &Item) -> Option<Answer> {
        let answer = self.owner.answer(&item.component).unwrap_or(Answer::Accepted);
        (!item.is_cancelled && !matches!(answer, Answer::Declined | Answer::Delegated)).then_some(answer)
    }

    fn demands(
        &mut self,
        meeting: &Meeting,
        others: &mut dyn Iterator<Item = Calendar>,
    ) -> Result<BTreeMap<Key, Demand>> {
        let calendar = meeting.to_calendar();
        let keys: HashMap<_, _> = calendar
            .items()
            .map(std::ptr::from_ref)
            .zip(meeting.items.keys())
            .collect();
        let first = meeting.items.values().filter_map(|item| item.timing.start).min();
        let last = meeting.items.values().filter_map(|item| item.timing.end).max();
        let horizon = self.now.max(first.unwrap_or(self.now)) + SEARCH_SECONDS;
        let searched = Window::new(self.now, horizon.max(last.unwrap_or(horizon) + DAY));
        let mut instances = self.times.expander.instances(&calendar, searched)?;
        // Other series are expanded only as far as the request reaches.
        let start = instances
            .first()
            .map_or(self.now, |instance| instance.utc.start.saturating_sub(1));
        let ends = instances.iter().map(|instance| instance.utc.end.saturating_add(1));
        let requested = Window::new(self.now.max(start), ends.fold(self.now, i64::max));
        let calendar_bytes = calendar.to_string().len();
        let mut taken = Vec::new();
        for other in others {
            let lines = other.items().filter_map(|item| self.owner.line(item));
            let addresses = Vec::from_iter(BTreeSet::from_iter(lines.filter_map(address_of)));
            taken.extend(self.times.expander.busy(&other, requested, &addresses)?);
            // An endless series can also meet a booking, or another series, that begins later.
            for window in later_items(&other, searched.end) {
                self.times.spend(calendar_bytes)?;
                let later = self.times.expander.instances(&calendar, window)?;
                if !later.is_empty() {
                    taken.extend(self.times.expander.busy(&other, window, &addresses)?);
                    instances.extend(later);
                }
            }
        }
        let kind = BusyKind::Busy;
        let taken = merge_busy(taken.into_iter().map(|busy| Busy { kind, ..busy }).collect());
        let mut demands = BTreeMap::<Key, Demand>::new();
        for instance in instances {
            let Some(key) = keys.get(&std::ptr::from_ref(instance.component)) else {
                continue;
            };
            let (period, demand) = (instance.utc, demands.entry(**key).or_default());
            demand.longest_seconds = demand.longest_seconds.max(period.end.saturating_sub(period.start));
            let next = taken.get(taken.partition_point(|busy| busy.period.end <= period.start));
            if next.is_some_and(|busy| busy.period.overlaps(period)) {
                demand.conflicts.insert(period);
            }
        }
        Ok(demands)
    }
}

/// The times of the items, and the searched years of a series, after `end`. A day on each side covers every zone.
fn later_items(calendar: &Calendar, end: i64) -> impl Iterator<Item = Window> {
    calendar.items().filter_map(move |item| {
        let start = start_of(item)?.wall;
        let length = item.first("DURATION").and_then(|length| Duration::parse(&length.value));
        let length = length.map_or(DAY, Duration::total_seconds);
        let last = time_of(item, "DTEND").map_or(start + length, |time| time.wall) + DAY;
        let last = last + item.first("RRULE").map_or(0, |_| SEARCH_SECONDS);
        Some(Window::new(end.max(start - DAY), last)).filter(|window| window.start < window.end)
    })
}

fn objection(item: &Item, demand: &Demand, policy: Policy, now: i64) -> Option<Objection> {
    let too_long = policy
        .minutes_max
        .filter(|minutes| demand.longest_seconds > i64::from(*minutes) * 60);
    let is_later = |days: &u32| {
        item.timing
            .start
            .is_some_and(|start| start > now + i64::from(*days) * DAY)
    };
    let conflicts = (!demand.conflicts.is_empty()).then(|| Objection::Conflicts {
        first: demand.conflicts.iter().copied().take(NAMED_CONFLICTS_MAX).collect(),
        count: demand.conflicts.len(),
    });
    let of_policy = too_long.map(Objection::TooLong);
    of_policy
        .or(policy.days_ahead_max.filter(is_later).map(Objection::TooFarAhead))
        .or(conflicts)
}
