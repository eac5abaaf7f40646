//! Messages whose text a search has to read. Small ones are read together, in one call to the disk's threads.

use mail_message::Structure;
use mailstore::Account;
use mailstore::front::VerifiedBody;
use mailstore::query::Details;

use crate::limits::{SEARCH_BATCH_BYTES, SEARCH_BATCH_MESSAGES};

/// A message that its rows do not decide.
pub(super) struct Candidate {
    pub(super) position: usize,
    pub(super) details: Details,
    pub(super) structure: Structure,
    /// The verified body. Without it, the scan reads the message piece by piece, and reports why it cannot.
    pub(super) body: Option<VerifiedBody>,
}

/// Candidates whose bodies have not been read yet.
#[derive(Default)]
pub(super) struct Batch {
    candidates: Vec<Candidate>,
    bytes: u64,
}

impl Batch {
    pub(super) fn push(&mut self, position: usize, details: Details, structure: Structure) {
        self.bytes += details.body.facts.size;
        self.candidates.push(Candidate {
            position,
            details,
            structure,
            body: None,
        });
    }

    pub(super) fn is_full(&self) -> bool {
        self.bytes >= SEARCH_BATCH_BYTES || self.candidates.len() >= SEARCH_BATCH_MESSAGES
    }

    /// Reads the bodies that have one piece, if a local replica has them.
    pub(super) async fn read(self, account: &Account) -> Vec<Candidate> {
        let mut candidates = self.candidates;
        if candidates.len() > 1 {
            let details: Vec<&Details> = candidates.iter().map(|candidate| &candidate.details).collect();
            let bodies = account.read_bodies(&details).await;
            for (candidate, body) in candidates.iter_mut().zip(bodies) {
                candidate.body = body;
            }
        }
        candidates
    }
}
