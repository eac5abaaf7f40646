//! Runs the trainer of the spam filters by hand, and records what it sends to other machines.

use std::sync::Arc;

use cluster_config::admin::TrainFilters;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use screening::learning::{FilterTrainer, OtherMachines, TrainingHistory};
use tokio::time::Instant;

use crate::TestServices;

#[derive(Default)]
struct Forwarded(Mutex<Vec<TrainFilters>>);

impl OtherMachines for Forwarded {
    fn forward<'a>(&'a self, call: &'a TrainFilters) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            self.0.lock().push(call.clone());
        })
    }
}

/// A trainer that runs only when a test tells it to.
pub struct Training {
    /// The trainer under test.
    pub trainer: FilterTrainer,
    /// What the trainer remembers between its runs.
    pub history: TrainingHistory,
    forwarded: Arc<Forwarded>,
}

impl Training {
    /// A trainer for the filters of this node.
    pub fn new(services: &TestServices) -> Self {
        let forwarded = Arc::new(Forwarded::default());
        let trainer = FilterTrainer {
            screening: services.screening.clone(),
            directory: services.directory.clone(),
            others: forwarded.clone(),
        };
        Self {
            trainer,
            history: TrainingHistory::default(),
            forwarded,
        }
    }

    /// Trains with all that is due by `now`.
    pub async fn run(&mut self, now: Instant) {
        self.trainer.train_due_actions(now, &mut self.history).await;
    }

    /// Returns the calls to other machines since the last time that a test asked.
    pub fn take_forwarded(&self) -> Vec<TrainFilters> {
        std::mem::take(&mut *self.forwarded.0.lock())
    }
}
