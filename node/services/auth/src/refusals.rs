//! Remembers the latest refused logins of each account, for the help desk. Pure: the caller passes the time.
//!
//! Invariants
//! - Nothing here decides on a login. Whether a client is blocked is asked of the throttle.
//! - Memory is bounded, and unknown names take none.

use std::collections::HashMap;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use super::daily_counter::keep_higher_half;
use super::limits::{DAILY_COUNTER_WINDOW, REFUSED_ACCOUNTS_MAX, REFUSED_CLIENTS_MAX};
use super::throttle::{Attempt, LoginTarget, Throttle};

/// The refused logins of one client to one account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RefusedClient {
    /// The client's address.
    pub client: IpAddr,
    /// How many logins were refused.
    pub count: u32,
    /// The time since the last one.
    pub age: Duration,
    /// Whether even the right password is refused now.
    pub is_blocked: bool,
}

struct Refusal {
    client: IpAddr,
    count: u32,
    last_at: Instant,
    last_attempt: Attempt,
}

impl Refusal {
    fn age(&self, now: Instant) -> Duration {
        now.saturating_duration_since(self.last_at)
    }
}

/// The refusals of each account, the latest first.
#[derive(Default)]
pub(super) struct Refusals(HashMap<LoginTarget, Vec<Refusal>>);

impl Refusals {
    pub(super) fn record(&mut self, attempt: &Attempt, client: IpAddr, throttle: &Throttle, now: Instant) {
        if matches!(attempt.target, LoginTarget::Unknown(_)) {
            return;
        }
        if self.0.len() >= REFUSED_ACCOUNTS_MAX && !self.0.contains_key(&attempt.target) {
            keep_higher_half(&mut self.0, |refusals| {
                let age_s = refusals.first().map_or(u64::MAX, |latest| latest.age(now).as_secs());
                u32::MAX - u32::try_from(age_s).unwrap_or(u32::MAX)
            });
        }
        let refusals = self.0.entry(attempt.target).or_default();
        refusals.retain(|refusal| refusal.age(now) < DAILY_COUNTER_WINDOW);
        let earlier = refusals.iter().position(|refusal| refusal.client == client);
        let count = earlier.map_or(0, |index| refusals.remove(index).count);
        if refusals.len() >= REFUSED_CLIENTS_MAX {
            let unblocked = refusals
                .iter()
                .rposition(|it| !throttle.is_blocked(&it.last_attempt, now));
            refusals.remove(unblocked.unwrap_or(REFUSED_CLIENTS_MAX - 1));
        }
        let latest = Refusal {
            client,
            count: count.saturating_add(1),
            last_at: now,
            last_attempt: *attempt,
        };
        refusals.insert(0, latest);
    }

    pub(super) fn last_attempt(&self, target: LoginTarget, client: IpAddr) -> Option<Attempt> {
        let refusal = self.0.get(&target)?.iter().find(|refusal| refusal.client == client)?;
        Some(refusal.last_attempt)
    }

    pub(super) fn of(&self, target: LoginTarget, throttle: &Throttle, now: Instant) -> Vec<RefusedClient> {
        let refusals = self.0.get(&target).into_iter().flatten();
        let clients = refusals.map(|refusal| RefusedClient {
            client: refusal.client,
            count: refusal.count,
            age: refusal.age(now),
            is_blocked: throttle.is_blocked(&refusal.last_attempt, now),
        });
        clients.filter(|client| client.age < DAILY_COUNTER_WINDOW).collect()
    }
}

#[cfg(test)]
mod tests {
    use mail_model::AccountId;
    use net::client_network::ClientNetwork;

    use super::super::limits::GUESSES_MAX;
    use super::*;

    const ANN: LoginTarget = LoginTarget::Account(AccountId(1), 1);

    fn attempt(target: LoginTarget, client: IpAddr, guess: u64) -> Attempt {
        Attempt {
            networks: ClientNetwork::all_containing(client),
            target,
            guess,
            guess_in_period: None,
            is_known: false,
            is_website: false,
        }
    }

    #[test]
    fn block_is_shown_and_lifted_for_one_client() {
        let (mut refusals, mut throttle, now) = (Refusals::default(), Throttle::default(), Instant::now());
        let [owner, attacker] = [[192, 0, 2, 1], [203, 0, 113, 1]].map(IpAddr::from);
        for (client, first_guess) in [(attacker, 0), (owner, 100)] {
            for guess in first_guess..first_guess + u64::from(GUESSES_MAX) {
                throttle.record_failure(&attempt(ANN, client, guess), now);
                refusals.record(&attempt(ANN, client, guess), client, &throttle, now);
            }
        }
        let shown = |throttle: &Throttle, now| {
            let clients = refusals.of(ANN, throttle, now).into_iter();
            Vec::from_iter(clients.map(|it| (it.client, it.count, it.is_blocked)))
        };
        let expected = |is_blocked| [(owner, GUESSES_MAX, is_blocked), (attacker, GUESSES_MAX, true)];
        assert_eq!(shown(&throttle, now), expected(true));
        assert!(throttle.unblock(&attempt(ANN, owner, 0), now));
        assert!(!throttle.unblock(&attempt(ANN, owner, 0), now));
        assert_eq!(shown(&throttle, now), expected(false));
        assert!(shown(&throttle, now + DAILY_COUNTER_WINDOW).is_empty());
        for number in 0..2 * REFUSED_CLIENTS_MAX as u8 {
            let other = IpAddr::from([10, number, 0, 1]);
            refusals.record(&attempt(ANN, other, 0), other, &throttle, now);
        }
        assert!(refusals.last_attempt(ANN, attacker).is_some(), "a blocked client stays");
    }

    #[test]
    fn flood_takes_bounded_memory_and_keeps_the_latest() {
        let (mut refusals, start) = (Refusals::default(), Instant::now());
        let mut record = |target, number: u64| {
            let client = IpAddr::from([10, 0, 0, (number % 256) as u8]);
            refusals.record(
                &attempt(target, client, 0),
                client,
                &Throttle::default(),
                start + Duration::from_secs(number),
            );
        };
        let end = 2 * REFUSED_ACCOUNTS_MAX as u64;
        for number in 0..end {
            record(LoginTarget::Account(AccountId(number + 2), 1), number);
            record(LoginTarget::Unknown(number), number);
            record(ANN, number);
        }
        assert!(refusals.0.len() <= REFUSED_ACCOUNTS_MAX);
        assert!(
            refusals
                .0
                .keys()
                .all(|target| matches!(target, LoginTarget::Account(..)))
        );
        assert!(refusals.0.contains_key(&LoginTarget::Account(AccountId(end), 1)));
        assert_eq!(refusals.0[&ANN].len(), REFUSED_CLIENTS_MAX);
    }
}
