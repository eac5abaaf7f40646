//! Tracks whether the resolver and the block lists work. Their errors block no mail, so they would otherwise go unnoticed.

use std::sync::atomic::AtomicU32;
use std::sync::atomic::Ordering::Relaxed;

use cluster_config::BlockList;
use metrics::{counter, gauge};
use parking_lot::Mutex;

use super::block_list::Listing;
use super::evidence::Evidence;
use super::limits::CONSECUTIVE_ERRORS_MAX;
use super::outcome::Outcome;

const RESOLVER_FAILURE_TEXT: &str =
    "the DNS gave no answer about the senders of the latest messages: look at the resolver";

/// Counts check results and consecutive errors.
pub(super) struct Health {
    /// The number of consecutive messages for which the DNS lookup of the author failed.
    resolver_errors: AtomicU32,
    /// The health of each block list, in the order of the cluster file.
    lists: Vec<ListHealth>,
}

struct ListHealth {
    name: String,
    /// The number of consecutive messages for which the list has failed.
    errors: AtomicU32,
    /// The problem that the last probe found.
    fault: Mutex<Option<String>>,
}

impl Health {
    pub(super) fn new(lists: &[BlockList]) -> Self {
        let initial_health = |list: &BlockList| ListHealth {
            name: list.name.to_string(),
            errors: AtomicU32::new(0),
            fault: Mutex::default(),
        };
        Self {
            resolver_errors: AtomicU32::new(0),
            lists: lists.iter().map(initial_health).collect(),
        }
    }

    pub(super) fn count(&self, evidence: &Evidence) {
        let count = |check, outcome: Outcome| {
            counter!("holdfast_sender_checks_total", "check" => check, "result" => outcome.name()).increment(1);
        };
        let dmarc = evidence.dmarc.result.outcome;
        count("dmarc", dmarc);
        update_error_streak(&self.resolver_errors, dmarc == Outcome::TempError);
        let best = evidence.signatures.first();
        count("dkim", best.map_or(Outcome::None, |signature| signature.result.outcome));
        if let Some(chain) = &evidence.chain {
            count("arc", chain.result.outcome);
        }
        let Some(client) = &evidence.client else { return };
        count("spf", client.spf.outcome);
        count("ptr", client.ptr);
        count("helo", client.helo);
        for (ListHealth { name, errors, .. }, listing) in self.lists.iter().zip(&client.listings) {
            counter!("holdfast_block_list_answers_total", "list" => name.clone(), "answer" => listing.name())
                .increment(1);
            update_error_streak(errors, matches!(listing, Listing::Error(_)));
        }
    }

    /// Records the fault that a probe found in the list at this index.
    pub(super) fn record_probe(&self, index: usize, fault: Option<String>) {
        let list = &self.lists[index];
        gauge!("holdfast_block_list_failing", "list" => list.name.clone()).set(u8::from(fault.is_some()));
        *list.fault.lock() = fault;
    }

    /// Returns one line for each block list that has failed its probe, and for each block list or resolver that has failed for
    /// the last [`CONSECUTIVE_ERRORS_MAX`] messages.
    pub(super) fn problems(&self) -> Vec<String> {
        let is_failing = |errors: &AtomicU32| errors.load(Relaxed) >= CONSECUTIVE_ERRORS_MAX;
        let resolver = is_failing(&self.resolver_errors).then(|| RESOLVER_FAILURE_TEXT.to_owned());
        let lists = self.lists.iter().filter_map(|list| {
            let fault = list.fault.lock().clone();
            let errors = || is_failing(&list.errors).then(|| "answers only with errors: it blocks nobody".to_owned());
            Some(format!("block list {} {}", list.name, fault.or_else(errors)?))
        });
        resolver.into_iter().chain(lists).collect()
    }
}

fn update_error_streak(errors: &AtomicU32, is_error: bool) {
    errors.update(
        Relaxed,
        Relaxed,
        |count| if is_error { count.saturating_add(1) } else { 0 },
    );
}
