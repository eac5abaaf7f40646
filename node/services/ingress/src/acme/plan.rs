//! Decides which names to order next, and how long they wait after a failure.
//!
//! Invariants
//! - A name in backoff is not ordered, unless an administrator requests it.
//! - A failing name does not prevent certificates for other names.
//!
//! Must not know: the network, the clock.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use cluster_directory::{Certificate, NameRecord, Order, OrderFailure, OrderStep};
use mail_model::{Domain, NodeId};
use membership::keys::WrappingKeys;

use super::limits::{
    CHALLENGE_PROPAGATION_TIMEOUT, ORDER_REASON_BYTES_MAX, ORDER_RETRY_FACTOR, ORDER_RETRY_MAX, ORDER_RETRY_MIN,
    OUTAGE_RETRIES_MIN, RENEWAL_LIFETIME_PERCENT, RETRY_AFTER_MAX, SEPARATE_ORDER_FAILURES_MIN,
};
use super::renewal::RenewalAdvice;

/// Names that share a certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Bundle {
    pub(super) names: Vec<Domain>,
    /// Whether a name is wanted only if it resolves to the cluster.
    pub(super) is_optional: bool,
}

/// What to do while there is no order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum NextAction {
    /// No action is due.
    Idle,
    /// Check whether this name resolves to the cluster.
    Resolve(Domain),
    /// Order a certificate for these names.
    Order(Vec<Domain>),
    /// Delete the row of this name.
    Forget(Domain),
}

/// Why an order failed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct OrderError {
    /// The error message.
    pub(super) reason: String,
    /// The names that the CA has refused, each with its reason.
    pub(super) refused: BTreeMap<Domain, String>,
    /// The CA's `Retry-After`.
    pub(super) retry_after: Option<Duration>,
    /// Whether the CA no longer knows the account.
    pub(super) is_account_gone: bool,
    /// Whether retrying this order is pointless.
    pub(super) is_final: bool,
    /// Whether the CA was unreachable or had an internal error. Such an attempt does not count against its rate limits.
    pub(super) is_outage: bool,
}

impl OrderError {
    pub(super) fn fatal(reason: impl Into<String>) -> Self {
        Self {
            reason: reason.into(),
            is_final: true,
            ..Self::default()
        }
    }
}

/// The inputs of the decisions.
pub(super) struct Planner<'a> {
    pub(super) records: &'a BTreeMap<Domain, NameRecord>,
    /// The URL of the CA's directory.
    pub(super) authority: &'a str,
    pub(super) wrapping_keys: &'a WrappingKeys,
    pub(super) advice: &'a RenewalAdvice,
    pub(super) now_ms: u64,
}

impl Planner<'_> {
    /// Earlier bundles come first. `resolves_here` records which optional names are known to resolve to the cluster, or not to.
    pub(super) fn next(&self, bundles: &[Bundle], resolves_here: &BTreeMap<Domain, bool>) -> NextAction {
        let wanted: BTreeSet<&Domain> = bundles.iter().flat_map(|bundle| &bundle.names).collect();
        let mut unwanted = self.records.keys().filter(|name| !wanted.contains(name));
        let next = bundles
            .iter()
            .find_map(|bundle| self.next_for_bundle(bundle, resolves_here));
        next.or_else(|| {
            unwanted
                .find(|name| self.can_forget(name))
                .cloned()
                .map(NextAction::Forget)
        })
        .unwrap_or(NextAction::Idle)
    }

    fn next_for_bundle(&self, bundle: &Bundle, resolves_here: &BTreeMap<Domain, bool>) -> Option<NextAction> {
        let orderable = || bundle.names.iter().filter(|name| !self.is_in_backoff(name));
        orderable().find(|name| self.is_due(name))?;
        let mut names = Vec::new();
        for name in orderable() {
            match resolves_here.get(name) {
                _ if !bundle.is_optional || self.is_requested(name) => names.push(name),
                Some(true) => names.push(name),
                Some(false) if self.can_forget(name) => return Some(NextAction::Forget(name.clone())),
                Some(false) => {}
                None => return Some(NextAction::Resolve(name.clone())),
            }
        }
        let first = *names.iter().find(|name| self.is_due(name))?;
        // A CA may refuse an order without saying which name caused it. Only separate orders can then identify that name.
        let is_suspect = |name| self.failures(name) >= SEPARATE_ORDER_FAILURES_MIN;
        names.retain(|name| *name == first || self.failures(name) == 0 || !(is_suspect(first) || is_suspect(*name)));
        Some(NextAction::Order(names.into_iter().cloned().collect()))
    }

    /// The step that ends an order of these names.
    pub(super) fn failure_step(&self, names: &[Domain], error: &OrderError) -> OrderStep {
        let is_general = error.refused.is_empty();
        let requested_delay = error.retry_after.unwrap_or_default().min(RETRY_AFTER_MAX);
        let failure = |name: &Domain| {
            let general = (is_general && self.is_due(name)).then_some(&error.reason);
            let reason = one_line(error.refused.get(name).or(general)?);
            let count = self.failures(name).saturating_add(1);
            let wait = match self.certificate(name).filter(|_| error.is_outage) {
                Some(old) => {
                    let lifetime_share =
                        Duration::from_millis(old.expiry_ms.saturating_sub(self.now_ms) / OUTAGE_RETRIES_MIN);
                    lifetime_share.clamp(ORDER_RETRY_MIN, backoff(count))
                }
                None => backoff(count),
            };
            let retry_ms = add_duration_ms(self.now_ms, wait.max(requested_delay));
            let failure = OrderFailure {
                count,
                retry_ms,
                reason,
            };
            Some((name.clone(), failure))
        };
        OrderStep::Failed {
            failures: names.iter().filter_map(failure).collect(),
            // The orders of other bundles would fail in the same way.
            paused_until_ms: if is_general {
                add_duration_ms(self.now_ms, ORDER_RETRY_MIN)
            } else {
                0
            },
            is_account_gone: error.is_account_gone,
        }
    }

    /// The certificate that an order of these names replaces (RFC 9773 section 5). Returns `None` after a failure, in case the
    /// `replaces` field caused the failure.
    pub(super) fn replaced_certificate(&self, names: &[Domain]) -> Option<&Certificate> {
        let old = names.iter().find_map(|name| self.certificate(name))?;
        (old.authority == self.authority && names.iter().all(|name| self.failures(name) == 0)).then_some(old)
    }

    fn is_due(&self, name: &Domain) -> bool {
        let is_good = |certificate: &Certificate| {
            self.now_ms < self.advice.renew_ms(certificate)
                && certificate.authority == self.authority
                && self.wrapping_keys.is_wrapped_by_current(&certificate.key)
        };
        self.is_requested(name) || self.failures(name) > 0 || !self.certificate(name).is_some_and(is_good)
    }

    fn is_in_backoff(&self, name: &Domain) -> bool {
        !self.is_requested(name) && self.failure(name).is_some_and(|failure| self.now_ms < failure.retry_ms)
    }

    /// Whether the row of an unwanted name can be deleted. A valid certificate stays, because the next leader may have a
    /// different cluster file.
    fn can_forget(&self, name: &Domain) -> bool {
        let has_expired = self.certificate(name).is_none_or(|old| old.expiry_ms <= self.now_ms);
        self.records.contains_key(name) && (has_expired || self.is_requested(name) || self.failures(name) > 0)
    }

    fn is_requested(&self, name: &Domain) -> bool {
        self.records.get(name).is_some_and(|record| record.is_renewal_requested)
    }

    fn failures(&self, name: &Domain) -> u32 {
        self.failure(name).map_or(0, |failure| failure.count)
    }

    fn failure(&self, name: &Domain) -> Option<&OrderFailure> {
        self.records.get(name)?.failure.as_ref()
    }

    fn certificate(&self, name: &Domain) -> Option<&Certificate> {
        self.records.get(name)?.certificate.as_ref()
    }
}

/// Whether the CA might request a challenge from one of these nodes before that node has it. `age` counts from the order's last
/// step.
pub(super) fn waits_for_nodes(order: &Order, age: Duration, mut nodes: impl Iterator<Item = NodeId>) -> bool {
    !order.challenges.is_empty()
        && age < CHALLENGE_PROPAGATION_TIMEOUT
        && nodes.any(|node| !order.serving_nodes.contains(&node))
}

/// When to renew a newly issued certificate. Its start date is ignored, because CAs backdate it.
pub(super) fn renewal_ms(now_ms: u64, end_ms: u64) -> u64 {
    now_ms + end_ms.saturating_sub(now_ms) / 100 * RENEWAL_LIFETIME_PERCENT
}

/// The backoff for a name after this many consecutive failures.
fn backoff(failures: u32) -> Duration {
    let factor = ORDER_RETRY_FACTOR.saturating_pow(failures.saturating_sub(1));
    ORDER_RETRY_MIN.saturating_mul(factor).min(ORDER_RETRY_MAX)
}

fn add_duration_ms(now_ms: u64, duration: Duration) -> u64 {
    now_ms + duration.as_secs() * 1_000
}

/// Sanitizes and truncates a CA's message for a row, the journal and a terminal.
fn one_line(text: &str) -> String {
    let mut line = text.replace(char::is_control, " ");
    line.truncate(line.floor_char_boundary(ORDER_REASON_BYTES_MAX));
    line
}

#[cfg(test)]
mod tests {
    use cluster_directory::testing::domain;

    use super::*;

    const CA: &str = "https://ca.test/directory";
    const MINUTE_MS: u64 = 60_000;
    const DAY_MS: u64 = 1_440 * MINUTE_MS;

    /// A cluster with the names `a`, `b` and `c` for its service, and the optional `x` and `y`.
    struct Fixture {
        records: BTreeMap<Domain, NameRecord>,
        authority: &'static str,
        wrappers: WrappingKeys,
        advice: RenewalAdvice,
        leads: BTreeMap<Domain, bool>,
        now_ms: u64,
    }

    fn names(letters: &str) -> Vec<Domain> {
        letters.chars().map(|letter| domain(&letter.to_string())).collect()
    }

    fn order(letters: &str) -> NextAction {
        NextAction::Order(names(letters))
    }

    fn refusing(letter: &str) -> OrderError {
        OrderError {
            refused: [(domain(letter), "no".to_owned())].into(),
            ..OrderError::default()
        }
    }

    impl Fixture {
        fn new() -> Self {
            Self {
                records: BTreeMap::new(),
                authority: CA,
                wrappers: WrappingKeys::fresh(),
                advice: RenewalAdvice::default(),
                leads: names("xy").into_iter().map(|name| (name, false)).collect(),
                now_ms: 0,
            }
        }

        fn planner(&self) -> Planner<'_> {
            Planner {
                records: &self.records,
                authority: self.authority,
                wrapping_keys: &self.wrappers,
                advice: &self.advice,
                now_ms: self.now_ms,
            }
        }

        fn next(&self) -> NextAction {
            let bundles = [("abc", false), ("xy", true)].map(|(letters, is_optional)| Bundle {
                names: names(letters),
                is_optional,
            });
            self.planner().next(&bundles, &self.leads)
        }

        fn issue(&mut self, names: &[Domain]) {
            let end_ms = self.now_ms + 90 * DAY_MS;
            let certificate = Certificate {
                authority: self.authority.to_owned(),
                chain: String::new(),
                key: self.wrappers.wrap(b"key").unwrap(),
                renew_ms: renewal_ms(self.now_ms, end_ms),
                expiry_ms: end_ms,
            };
            let record = NameRecord {
                certificate: Some(certificate),
                ..NameRecord::default()
            };
            self.records
                .extend(names.iter().map(|name| (name.clone(), record.clone())));
        }

        fn fail(&mut self, names: &[Domain], error: &OrderError) {
            let OrderStep::Failed { failures, .. } = self.planner().failure_step(names, error) else {
                panic!("it has failed");
            };
            for (name, failure) in failures {
                let record = self.records.entry(name).or_default();
                (record.failure, record.is_renewal_requested) = (Some(failure), false);
            }
        }

        /// Advances time with a CA that refuses every order containing `b`. Returns the minutes at which refusals and
        /// certificates occurred.
        fn run(&mut self, minutes: u64, error: &OrderError) -> (Vec<u64>, Vec<u64>) {
            let (mut refusals, mut certificates) = (Vec::new(), Vec::new());
            for minute in 0..minutes {
                self.now_ms = minute * MINUTE_MS;
                while let NextAction::Order(names) = self.next() {
                    if names.contains(&domain("b")) {
                        self.fail(&names, error);
                        refusals.push(minute);
                    } else {
                        self.issue(&names);
                        certificates.push(minute);
                    }
                    assert!(refusals.len() + certificates.len() < 100, "orders never end");
                }
            }
            (refusals, certificates)
        }

        fn certified(&self) -> Vec<Domain> {
            let certified = self.records.iter().filter(|(_, record)| record.certificate.is_some());
            certified.map(|(name, _)| name.clone()).collect()
        }
    }

    #[test]
    fn certificate_is_renewed_when_due_on_ca_change_and_after_node_removal() {
        let mut fixture = Fixture::new();
        assert_eq!(fixture.next(), order("abc"));
        fixture.issue(&names("abc"));
        fixture.now_ms = 59 * DAY_MS;
        assert_eq!(fixture.next(), NextAction::Idle);
        fixture.now_ms = 60 * DAY_MS;
        assert_eq!(fixture.next(), order("abc"));
        fixture.issue(&names("abc"));
        fixture.authority = "https://other.test/directory";
        assert_eq!(fixture.next(), order("abc"));
        fixture.issue(&names("abc"));
        assert_eq!(fixture.next(), NextAction::Idle);
        fixture.wrappers = fixture.wrappers.after_a_removal();
        assert_eq!(fixture.next(), order("abc"));
    }

    #[test]
    fn renewal_info_can_only_advance_a_renewal() {
        let mut fixture = Fixture::new();
        fixture.issue(&names("abc"));
        let certificate = fixture.planner().replaced_certificate(&names("abc")).unwrap().clone();
        for (advised_day, due_day) in [(5, 5), (80, 60)] {
            fixture
                .advice
                .record_window(&certificate, Some(advised_day * DAY_MS..advised_day * DAY_MS + 1), 0);
            fixture.now_ms = (due_day - 1) * DAY_MS;
            assert_eq!(fixture.next(), NextAction::Idle);
            fixture.now_ms = due_day * DAY_MS;
            assert_eq!(fixture.next(), order("abc"));
        }
        fixture.fail(&names("abc"), &OrderError::fatal("no"));
        assert!(fixture.planner().replaced_certificate(&names("abc")).is_none());
    }

    #[test]
    fn outage_retries_speed_up_as_expiry_approaches() {
        let mut fixture = Fixture::new();
        fixture.issue(&names("abc"));
        let outage = OrderError {
            is_outage: true,
            ..OrderError::default()
        };
        fixture.now_ms = 60 * DAY_MS;
        (0..9).for_each(|_| fixture.fail(&names("abc"), &outage));
        let mut wait_minutes = |minutes_left: u64, error: &OrderError| {
            fixture.now_ms = 90 * DAY_MS - minutes_left * MINUTE_MS;
            fixture.fail(&names("abc"), error);
            (fixture.planner().failure(&domain("a")).unwrap().retry_ms - fixture.now_ms) / MINUTE_MS
        };
        assert_eq!(
            [40_000, 480, 5, 0].map(|left| wait_minutes(left, &outage)),
            [1_440, 48, 1, 1]
        );
        assert_eq!(wait_minutes(480, &OrderError::fatal("no")), 1_440);
    }

    #[test]
    fn refused_name_backs_off_and_other_names_are_ordered_at_once() {
        let mut fixture = Fixture::new();
        let (refusals, certificates) = fixture.run(3 * 1_440, &refusing("b"));
        assert_eq!(refusals, [0, 1, 5, 21, 85, 341, 1_365, 2_805, 4_245]);
        assert_eq!((certificates, fixture.certified()), (vec![0], names("ac")));
    }

    #[test]
    fn name_causing_unattributed_refusals_is_isolated() {
        let mut fixture = Fixture::new();
        let (_, certificates) = fixture.run(3 * 1_440, &OrderError::fatal("no"));
        assert_eq!((certificates, fixture.certified()), (vec![21, 21], names("ac")));
    }

    #[test]
    fn retry_after_is_honoured_unless_an_administrator_requests_an_order() {
        let mut fixture = Fixture::new();
        let limited = OrderError {
            retry_after: Some(Duration::MAX),
            ..OrderError::fatal("too\nmany \u{1b}é".repeat(100))
        };
        fixture.fail(&names("abc"), &limited);
        let reason = &fixture.records[&domain("a")].failure.as_ref().unwrap().reason;
        assert!(reason.len() <= ORDER_REASON_BYTES_MAX && !reason.contains(char::is_control));
        fixture.now_ms = 7 * DAY_MS - 1;
        assert_eq!(fixture.next(), NextAction::Idle);
        fixture.records.get_mut(&domain("b")).unwrap().is_renewal_requested = true;
        assert_eq!(fixture.next(), order("b"));
        fixture.now_ms += 1;
        assert_eq!(fixture.next(), order("abc"));
    }

    #[test]
    fn optional_name_is_ordered_only_while_it_resolves_to_the_cluster() {
        let mut fixture = Fixture::new();
        fixture.leads.clear();
        fixture.issue(&names("abc"));
        assert_eq!(fixture.next(), NextAction::Resolve(domain("x")));
        fixture.leads = [(domain("x"), false), (domain("y"), true)].into();
        assert_eq!(fixture.next(), order("y"));
        fixture.fail(&names("y"), &refusing("y"));
        fixture.leads.insert(domain("y"), false);
        assert_eq!(fixture.next(), NextAction::Idle);
        fixture.now_ms = MINUTE_MS;
        assert_eq!(fixture.next(), NextAction::Forget(domain("y")));
    }

    #[test]
    fn validation_waits_until_all_nodes_hold_challenges_or_time_out() {
        let (name, answer) = (domain("a"), String::new());
        let order = Order {
            names: names("a"),
            key: Vec::new(),
            last_step_ms: 0,
            url: Some(String::new()),
            challenges: vec![cluster_directory::Challenge::Dns { name, answer }],
            serving_nodes: [1, 2].map(|node| NodeId([node; 16])).into(),
        };
        let waits = |nodes, age| waits_for_nodes(&order, age, (1..=nodes).map(|node| NodeId([node; 16])));
        assert!(waits(3, Duration::ZERO));
        assert!(!waits(2, Duration::ZERO) && !waits(3, CHALLENGE_PROPAGATION_TIMEOUT));
    }

    #[test]
    fn removed_name_keeps_its_certificate_until_expiry() {
        let mut fixture = Fixture::new();
        fixture.issue(&names("z"));
        fixture.now_ms = 89 * DAY_MS;
        fixture.issue(&names("abc"));
        assert_eq!(fixture.next(), NextAction::Idle);
        fixture.now_ms = 90 * DAY_MS;
        assert_eq!(fixture.next(), NextAction::Forget(domain("z")));
    }
}
