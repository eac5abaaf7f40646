//! Decides when a node without a quorum answers from its last zone. No I/O and no clock.
//!
//! The node cannot tell whether it is cut off, or whether all nodes have lost the quorum. A resolver can: after SERVFAIL it asks the
//! other nodes, and caches their answer for the zone's TTL. If it repeats its query sooner, probably no node has answered.
//! That guess is wrong for several caches behind one address, so it holds only briefly, and the resolver then gets SERVFAIL again.

use std::collections::HashMap;
use std::net::IpAddr;

use hickory_proto::op::Query;
use hickory_proto::rr::{Name, RecordType};
use tokio::time::Instant;

use super::limits::{LAST_RESORT_DELAY, LAST_RESORT_QUERIES_MAX, LAST_RESORT_WINDOW};

/// The queries that have recently failed.
#[derive(Default)]
pub(super) struct LastResort {
    first_failures: HashMap<(IpAddr, Name, RecordType), Instant>,
}

impl LastResort {
    /// Whether this query gets the last known records instead of SERVFAIL.
    pub(super) fn admits(&mut self, resolver: IpAddr, query: &Query, now: Instant) -> bool {
        // ACME and DKIM rely on nodes never serving outdated TXT records.
        if matches!(query.query_type, RecordType::TXT | RecordType::ANY) {
            return false;
        }
        let key = (resolver, query.name.clone(), query.query_type);
        let age = self.first_failures.get(&key).map(|failed_at| now - *failed_at);
        if let Some(age) = age.filter(|age| *age < LAST_RESORT_WINDOW) {
            return age >= LAST_RESORT_DELAY;
        }
        if self.first_failures.len() >= LAST_RESORT_QUERIES_MAX {
            self.first_failures.clear();
        }
        self.first_failures.insert(key, now);
        false
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn answers(times_s: &[u64]) -> Vec<bool> {
        let (mut last_resort, start) = (LastResort::default(), Instant::now());
        let mut query = Query::default();
        query.name = super::super::zone::name("mail.example.org").unwrap();
        let admits =
            |time_s: &u64| last_resort.admits([192, 0, 2, 1].into(), &query, start + Duration::from_secs(*time_s));
        times_s.iter().map(admits).collect()
    }

    #[test]
    fn resolver_that_another_node_answers_always_gets_servfail() {
        assert_eq!(answers(&[0, 1, 27, 57, 58, 90]), [false; 6]);
    }

    #[test]
    fn resolver_that_no_node_answers_gets_the_last_records_when_it_retries() {
        assert_eq!(answers(&[0, 5, 19, 35, 40]), [false, true, true, false, true]);
    }
}
