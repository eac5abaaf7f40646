//! Every bound on ordering certificates, with the relations between them proved.

use std::time::Duration;

use directory::limits::{ORDER_NAMES_MAX, ORDER_STEP_BYTES_MAX};
use mail_model::DOMAIN_BYTES_MAX;

/// How often a node looks at orders and certificates while nothing changes.
pub(super) const ORDERS_EVERY: Duration = Duration::from_secs(1);
/// The share of its life, in percent, after which a certificate is renewed.
pub(super) const RENEWED_AT_PERCENT: u64 = 66;
/// How long a certificate may be due without an order before the nodes warn.
pub(super) const OVERDUE_AFTER: Duration = Duration::from_secs(3_600);

/// How often the CA is asked when to renew a certificate, unless it names a time itself.
pub(super) const RENEWAL_INFO_INTERVAL: Duration = Duration::from_hours(6);
/// The least time between two such questions, and before the first. So no CA can cause more than one renewal in this time.
pub(super) const RENEWAL_INFO_INTERVAL_MIN: Duration = Duration::from_hours(1);
/// The most time between them.
pub(super) const RENEWAL_INFO_INTERVAL_MAX: Duration = Duration::from_hours(24);

/// How long a name waits after its first failed order.
pub(super) const ORDER_RETRY_MIN: Duration = Duration::from_secs(60);
/// Each further failure makes it wait so many times as long.
pub(super) const ORDER_RETRY_FACTOR: u32 = 4;
/// The longest of these waits.
pub(super) const ORDER_RETRY_MAX: Duration = Duration::from_secs(86_400);
/// While the CA cannot be reached, a name waits at most the remaining life of its certificate divided by this.
pub(super) const OUTAGE_RETRIES_MIN: u64 = 10;
/// The longest wait that a CA can ask for. Its rate limits count a week at most.
pub(super) const RETRY_AFTER_MAX: Duration = Duration::from_secs(7 * 86_400);
/// Failures in a row after which a name no longer shares an order with names that are due.
pub(super) const ORDERED_APART_AFTER: u32 = 3;

/// How long an order waits for a node that answers its peers and does not have the challenges.
pub(super) const CHALLENGES_HELD_WITHIN: Duration = Duration::from_secs(30);
/// How long a CA may take to check the challenges and to issue a certificate.
pub(super) const ISSUED_WITHIN: Duration = Duration::from_secs(15 * 60);
/// The least time between two questions to the CA about an order. It grows with the age of the order.
pub(super) const ORDER_POLL_MIN: Duration = Duration::from_millis(500);
/// The most time between them.
pub(super) const ORDER_POLL_MAX: Duration = Duration::from_secs(30);
/// Errors in a row after which an order that the CA has taken is given up.
pub(super) const ORDER_ERRORS_MAX: u32 = 5;
/// The pause after each of them.
pub(super) const ORDER_ERROR_PAUSE: Duration = Duration::from_secs(5);

/// Time for one request to the CA, with its response.
pub(super) const CA_ANSWERS_WITHIN: Duration = Duration::from_secs(30);
/// Bytes of one response of the CA.
pub(super) const CA_ANSWER_BYTES_MAX: usize = 256 << 10;
/// Bytes that are kept of the reason of a failure.
pub(super) const ORDER_REASON_BYTES_MAX: usize = 400;

/// Domains for which `autoconfig` and `autodiscover` get certificates: the first ones in the alphabet.
pub(super) const CERTIFIED_DOMAINS_MAX: usize = 500;
/// Time for finding the addresses of one name.
pub(super) const NAME_RESOLVED_WITHIN: Duration = Duration::from_secs(5);
/// How often the cluster looks again whether such a name leads to it.
pub(super) const NAMES_RESOLVED_EVERY: Duration = Duration::from_secs(600);
/// Names with trouble that a node tells `holdfast status` of.
pub(super) const TROUBLED_NAMES_MAX: usize = 20;

// Let's Encrypt allows five failed checks of a name in an hour: the fifth order comes later than that.
const _: () = assert!(
    ORDER_RETRY_MIN.as_secs() * (1 + ORDER_RETRY_FACTOR + ORDER_RETRY_FACTOR.pow(2) + ORDER_RETRY_FACTOR.pow(3)) as u64
        > 3_600
);
const _: () = assert!(ORDER_NAMES_MAX * (DOMAIN_BYTES_MAX + ORDER_REASON_BYTES_MAX + 32) < ORDER_STEP_BYTES_MAX);
const _: () = assert!(ORDER_RETRY_MAX.as_secs() <= RETRY_AFTER_MAX.as_secs());
const _: () = assert!(CHALLENGES_HELD_WITHIN.as_secs() < ISSUED_WITHIN.as_secs());
const _: () = assert!(ISSUED_WITHIN.as_secs() < OVERDUE_AFTER.as_secs());

mail_model::limits_table!("node: acme":
    ORDERS_EVERY, RENEWED_AT_PERCENT, OVERDUE_AFTER, ORDER_RETRY_MIN, ORDER_RETRY_FACTOR, ORDER_RETRY_MAX, RETRY_AFTER_MAX,
    ORDERED_APART_AFTER, CHALLENGES_HELD_WITHIN, ISSUED_WITHIN, ORDER_POLL_MIN, ORDER_POLL_MAX, ORDER_ERRORS_MAX, ORDER_ERROR_PAUSE,
    CA_ANSWERS_WITHIN, CA_ANSWER_BYTES_MAX, ORDER_REASON_BYTES_MAX, CERTIFIED_DOMAINS_MAX, NAME_RESOLVED_WITHIN,
    NAMES_RESOLVED_EVERY, TROUBLED_NAMES_MAX, OUTAGE_RETRIES_MIN, RENEWAL_INFO_INTERVAL, RENEWAL_INFO_INTERVAL_MIN,
    RENEWAL_INFO_INTERVAL_MAX,
);
