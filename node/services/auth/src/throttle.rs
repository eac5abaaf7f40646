//! Delays password guessing, and finally blocks it. Pure: the caller passes the time.
//!
//! | counter | window | effect |
//! |---|---|---|
//! | failures of a network, and of an account | minutes | a delay; at most a second for a known client |
//! | failures of a network on one account | a day | that network is blocked for that account |
//! | failures of a network, and of an account | a day | unknown clients are blocked sooner |
//!
//! Invariants
//! - Only failures on the same account from the same network block an attempt. So an attacker locks out neither other users of
//!   that network nor an owner on another network. A new password or the help desk lifts the block.
//! - Networks are counted at three sizes. A network over its own limit adds nothing more to the wider ones.
//! - Failures at a website count only against the account, because all users of the website have its address.
//! - The same wrong password counts once a day, so a phone with an old password is not treated as an attacker.

use std::collections::HashMap;
use std::hash::Hash;
use std::time::{Duration, Instant};

use mail_model::AccountId;
use net::client_network::ClientNetwork;

use super::daily_counter::{DailyCounter, keep_higher_half};
use super::limits::{
    ACCOUNT_DAILY_FAILURES, ACCOUNT_DELAY_MAX, ACCOUNT_FAILURES_FREE, FAILURE_DECAY, FAILURES_MAX, GUESSES_MAX,
    INITIAL_DELAY, KNOWN_CLIENT_DELAY_MAX, KNOWN_GUESSES_MAX, METERS_MAX, NETWORK_DAILY_FAILURES, NETWORK_DELAY_MAX,
    NETWORK_FAILURES_FREE, SUSPECT_GUESSES_MAX, WIDER_NETWORK_FACTOR,
};

/// The target of an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum LoginTarget {
    /// An account, regardless of the name used to log in, with the version of its credentials.
    Account(AccountId, u64),
    /// The hash of an unknown name. Unauthenticated clients choose the names, which may be too long to store.
    Unknown(u64),
}

/// How far a client is trusted. Each trust level has its own queue, so a flood in one does not starve the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TrustLevel {
    /// Has logged in to this account from this network lately.
    Known,
    /// From a network with few failures.
    Neutral,
    /// From a network with many failures.
    Suspicious,
}

/// One attempt to log in.
#[derive(Clone, Copy)]
pub(super) struct Attempt {
    /// The networks that contain the client's address, narrowest first.
    pub(super) networks: [ClientNetwork; 3],
    pub(super) target: LoginTarget,
    /// A keyed hash of target, name and password.
    pub(super) guess: u64,
    /// Set if a denied password can become right without a new version: a hash of the guess and the current period. The denial
    /// is then repeated without a check only in that period.
    pub(super) guess_in_period: Option<u64>,
    /// Whether the account has recently logged in from the client's network.
    pub(super) is_known: bool,
    /// Whether the client is a website that checks the passwords of its many users.
    pub(super) is_website: bool,
}

impl Attempt {
    /// Each network with its limit, given the limit of the narrowest one.
    fn network_limits(&self, narrowest_limit: u32) -> impl Iterator<Item = (ClientNetwork, u32)> {
        let limits = (0..).map(move |size| narrowest_limit * WIDER_NETWORK_FACTOR.pow(size));
        self.networks.into_iter().zip(limits)
    }

    /// Calls `add` for each network, up to the first whose sum then exceeds its limit.
    fn count(&self, narrowest_limit: u32, mut add: impl FnMut(ClientNetwork) -> u32) {
        for (network, limit) in self.network_limits(narrowest_limit) {
            if add(network) > limit {
                break;
            }
        }
    }
}

#[derive(Default)]
pub(super) struct Throttle {
    networks: Meters<ClientNetwork>,
    targets: Meters<LoginTarget>,
    networks_today: DailyCounter<ClientNetwork>,
    targets_today: DailyCounter<LoginTarget>,
    pairs_today: DailyCounter<(ClientNetwork, LoginTarget)>,
    wrong_guesses: DailyCounter<u64>,
}

impl Throttle {
    pub(super) fn trust_level(&self, attempt: &Attempt, now: Instant) -> TrustLevel {
        if attempt.is_known {
            TrustLevel::Known
        } else if self.network_delay(attempt, now).is_zero() {
            TrustLevel::Neutral
        } else {
            TrustLevel::Suspicious
        }
    }

    /// How long an attempt waits before its password is checked.
    pub(super) fn delay(&self, attempt: &Attempt, now: Instant) -> Duration {
        let target_delay = delay(
            self.targets.level(&attempt.target, now),
            ACCOUNT_FAILURES_FREE,
            ACCOUNT_DELAY_MAX,
        );
        let max_delay = if attempt.is_known {
            KNOWN_CLIENT_DELAY_MAX
        } else {
            NETWORK_DELAY_MAX
        };
        self.network_delay(attempt, now).max(target_delay).min(max_delay)
    }

    fn network_delay(&self, attempt: &Attempt, now: Instant) -> Duration {
        if attempt.is_website {
            return Duration::ZERO;
        }
        let delay_for = |(network, free)| delay(self.networks.level(&network, now), free, NETWORK_DELAY_MAX);
        attempt
            .network_limits(NETWORK_FAILURES_FREE)
            .map(delay_for)
            .max()
            .unwrap_or_default()
    }

    /// Whether this very password was wrong before.
    pub(super) fn is_repetition(&self, attempt: &Attempt, now: Instant) -> bool {
        self.wrong_guesses
            .get(&attempt.guess_in_period.unwrap_or(attempt.guess), now)
            > 0
    }

    /// Whether this network has used up today's guesses for this account.
    pub(super) fn is_blocked(&self, attempt: &Attempt, now: Instant) -> bool {
        let is_used_up = |(network, limit)| self.pairs_today.get(&(network, attempt.target), now) >= limit;
        if attempt.is_known || attempt.is_website {
            return is_used_up((attempt.networks[0], KNOWN_GUESSES_MAX));
        }
        let is_over = |(network, limit)| self.networks_today.get(&network, now) >= limit;
        let is_suspect = self.targets_today.get(&attempt.target, now) >= ACCOUNT_DAILY_FAILURES
            || attempt.network_limits(NETWORK_DAILY_FAILURES).any(is_over);
        let limit = if is_suspect { SUSPECT_GUESSES_MAX } else { GUESSES_MAX };
        attempt.network_limits(limit).any(is_used_up)
    }

    /// Forgets the failures of the client's networks on the target, from the narrowest on, until the attempt is no longer
    /// blocked. Returns whether it was. Delays stay.
    pub(super) fn unblock(&mut self, attempt: &Attempt, now: Instant) -> bool {
        let was_blocked = self.is_blocked(attempt, now);
        for network in attempt.networks {
            if self.is_blocked(attempt, now) {
                self.pairs_today.remove(&(network, attempt.target));
            }
        }
        was_blocked
    }

    /// Counts a wrong password. Returns true once a day for an account under attack. A success never resets failures: otherwise
    /// the owner of one account could use it to keep guessing at another.
    pub(super) fn record_failure(&mut self, attempt: &Attempt, now: Instant) -> bool {
        if let Some(guess) = attempt.guess_in_period {
            self.wrong_guesses.add(guess, now);
        }
        if self.wrong_guesses.add(attempt.guess, now) > 1 {
            return false;
        }
        let target = attempt.target;
        if !attempt.is_website {
            attempt.count(NETWORK_FAILURES_FREE, |network| self.networks.add(network, now));
            attempt.count(NETWORK_DAILY_FAILURES, |network| self.networks_today.add(network, now));
        }
        attempt.count(GUESSES_MAX, |network| self.pairs_today.add((network, target), now));
        self.targets.add(target, now);
        self.targets_today.add(target, now) == GUESSES_MAX
    }
}

fn delay(level: u32, free: u32, max_delay: Duration) -> Duration {
    let Some(excess) = level.checked_sub(free + 1) else {
        return Duration::ZERO;
    };
    let factor = 1u32.checked_shl(excess).unwrap_or(u32::MAX);
    INITIAL_DELAY
        .checked_mul(factor)
        .map_or(max_delay, |delay| delay.min(max_delay))
}

/// Leaky buckets of failures. Each loses one per [`FAILURE_DECAY`].
struct Meters<K> {
    meters: HashMap<K, Meter>,
}

#[derive(Clone, Copy)]
struct Meter {
    failures: u32,
    /// When `failures` was last updated.
    updated_at: Instant,
}

impl Meter {
    fn level(&self, now: Instant) -> u32 {
        let decayed = now.saturating_duration_since(self.updated_at).as_secs() / FAILURE_DECAY.as_secs();
        self.failures.saturating_sub(u32::try_from(decayed).unwrap_or(u32::MAX))
    }
}

impl<K> Default for Meters<K> {
    fn default() -> Self {
        Self { meters: HashMap::new() }
    }
}

impl<K: Copy + Eq + Hash> Meters<K> {
    fn level(&self, key: &K, now: Instant) -> u32 {
        self.meters.get(key).map_or(0, |meter| meter.level(now))
    }

    /// Counts a failure, and returns the new level.
    fn add(&mut self, key: K, now: Instant) -> u32 {
        if self.meters.len() >= METERS_MAX && !self.meters.contains_key(&key) {
            keep_higher_half(&mut self.meters, |meter| meter.level(now));
        }
        let failures = self.level(&key, now).saturating_add(1).min(FAILURES_MAX);
        self.meters.insert(
            key,
            Meter {
                failures,
                updated_at: now,
            },
        );
        failures
    }
}

#[cfg(test)]
mod tests {
    use super::super::limits::DAILY_COUNTER_WINDOW;
    use super::*;

    const ANN: LoginTarget = LoginTarget::Account(AccountId(1), 1);
    const BOB: LoginTarget = LoginTarget::Account(AccountId(2), 1);

    fn attempt_from(address: &str, target: LoginTarget) -> Attempt {
        Attempt {
            networks: ClientNetwork::all_containing(address.parse().expect("an address")),
            target,
            guess: 0,
            guess_in_period: None,
            is_known: false,
            is_website: false,
        }
    }

    fn known(attempt: Attempt) -> Attempt {
        Attempt {
            is_known: true,
            ..attempt
        }
    }

    /// A throttle whose time stands still.
    struct Rig {
        throttle: Throttle,
        now: Instant,
        guesses: u64,
    }

    impl Rig {
        fn new() -> Self {
            Self {
                throttle: Throttle::default(),
                now: Instant::now(),
                guesses: 0,
            }
        }

        /// Tries different passwords, and returns how many were checked.
        fn guess(&mut self, mut attempt: Attempt, times: u32) -> u32 {
            for checked in 0..times {
                if self.throttle.is_blocked(&attempt, self.now) {
                    return checked;
                }
                self.guesses += 1;
                attempt.guess = self.guesses;
                self.throttle.record_failure(&attempt, self.now);
            }
            times
        }

        /// Returns the delay, or `None` if the attempt is blocked.
        fn wait(&self, attempt: Attempt) -> Option<Duration> {
            (!self.throttle.is_blocked(&attempt, self.now)).then(|| self.throttle.delay(&attempt, self.now))
        }
    }

    #[test]
    fn delay_doubles_after_the_free_failures_and_decays() {
        let (mut rig, home) = (Rig::new(), attempt_from("192.0.2.1", ANN));
        let delays = [ACCOUNT_FAILURES_FREE, 1, 1, 1, 1, 1].map(|times| {
            rig.guess(home, times);
            rig.wait(home).unwrap().as_millis()
        });
        assert_eq!(delays, [0, 250, 500, 1_000, 2_000, 2_000]);
        let later = |times| rig.throttle.delay(&home, rig.now + FAILURE_DECAY * times).as_millis();
        assert_eq!([3, 4, 5].map(later), [500, 250, 0]);
    }

    #[test]
    fn attacker_is_blocked_for_a_day_or_until_the_password_changes() {
        let (mut rig, guesser) = (Rig::new(), attempt_from("192.0.2.1", ANN));
        assert_eq!(rig.guess(guesser, 86_400), GUESSES_MAX);
        assert!(rig.wait(attempt_from("192.0.2.1", BOB)).is_some(), "a neighbour");
        assert_eq!(rig.wait(attempt_from("192.0.2.2", ANN)), Some(ACCOUNT_DELAY_MAX));
        assert!(
            rig.wait(attempt_from("192.0.2.1", LoginTarget::Account(AccountId(1), 2)))
                .is_some()
        );
        assert_eq!(rig.guess(known(guesser), 86_400), KNOWN_GUESSES_MAX - GUESSES_MAX);
        rig.now += DAILY_COUNTER_WINDOW;
        assert_eq!(rig.wait(guesser), Some(Duration::ZERO));
    }

    #[test]
    fn a_site_with_many_networks_gains_little() {
        let mut rig = Rig::new();
        let guesses = (0..1_000).map(|net| rig.guess(attempt_from(&format!("2001:db8:1:{net}::1"), ANN), 1));
        assert_eq!(guesses.sum::<u32>(), WIDER_NETWORK_FACTOR * GUESSES_MAX);
        assert_eq!(
            rig.wait(attempt_from("2001:db8:1:ffff::1", BOB)),
            Some(NETWORK_DELAY_MAX)
        );
        assert_eq!(rig.wait(attempt_from("2001:db8:2::1", BOB)), Some(Duration::ZERO));
    }

    #[test]
    fn distributed_guessing_is_limited_and_does_not_block_the_owner() {
        let (mut rig, home) = (Rig::new(), attempt_from("192.0.2.1", ANN));
        let guesses: Vec<_> = (0..200)
            .map(|net| rig.guess(attempt_from(&format!("10.{net}.0.1"), ANN), 100))
            .collect();
        assert_eq!(guesses.last(), Some(&SUSPECT_GUESSES_MAX));
        assert_eq!(rig.wait(home), Some(ACCOUNT_DELAY_MAX));
        assert_eq!(rig.wait(known(home)), Some(KNOWN_CLIENT_DELAY_MAX));
        assert_eq!(rig.wait(attempt_from("192.0.2.1", BOB)), Some(Duration::ZERO));
    }

    #[test]
    fn password_spraying_is_limited_and_evicts_no_counter() {
        let (mut rig, bad) = (Rig::new(), |target| attempt_from("203.0.113.1", target));
        rig.guess(bad(ANN), 10);
        for name in 0..METERS_MAX as u64 + 50 {
            rig.guess(bad(LoginTarget::Unknown(name)), 1);
        }
        assert!(rig.throttle.targets.meters.len() <= METERS_MAX);
        assert_eq!(rig.throttle.targets.level(&ANN, rig.now), 10);
        let attempts = [bad(BOB), known(bad(BOB)), attempt_from("203.0.113.2", BOB)];
        let trust_levels = attempts.map(|attempt| rig.throttle.trust_level(&attempt, rig.now));
        assert_eq!(
            trust_levels,
            [TrustLevel::Suspicious, TrustLevel::Known, TrustLevel::Neutral]
        );
        assert_eq!(rig.guess(bad(BOB), 100), SUSPECT_GUESSES_MAX);
    }
}
