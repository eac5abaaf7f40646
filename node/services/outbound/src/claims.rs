//! The claims that this node holds in one group, each with its expiry on this node's monotonic clock.
//!
//! Invariant: a claim expires [`CLAIM_LOCAL_TTL`] after an instant that precedes the proposal of the log entry that granted or
//! renewed the claim. Hence the holder stops before the group grants another claim (DESIGN D28).

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use mail_model::LogIndex;
use mailstore::record::OutboundRowId;
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio::time::Instant;

use super::limits::{CLAIM_USED_FOR, RENEWED_WITH_LEFT};

/// Identifies a claim by its row and by the log entry that granted it.
pub(super) type ClaimName = (OutboundRowId, LogIndex);

/// The claims that are to be renewed. Cheap to clone.
#[derive(Clone, Default)]
pub(super) struct Claims(Arc<Mutex<HashMap<ClaimName, watch::Sender<Instant>>>>);

/// A held claim. The claim is renewed, and its semaphore permits are held, until this guard is dropped.
pub(super) struct ClaimGuard {
    pub(super) name: ClaimName,
    end: watch::Sender<Instant>,
    claims: Claims,
    _permits: Option<OwnedSemaphorePermit>,
}

impl Claims {
    /// Registers a claim that was requested at `requested_at`.
    pub(super) fn hold(&self, name: ClaimName, asked_at: Instant, permits: Option<OwnedSemaphorePermit>) -> ClaimGuard {
        let end = watch::Sender::new(asked_at + CLAIM_USED_FOR);
        self.lock().insert(name, end.clone());
        ClaimGuard {
            name,
            end,
            claims: self.clone(),
            _permits: permits,
        }
    }

    /// Returns the claims that need a renewal.
    pub(super) fn due_for_renewal(&self, now: Instant) -> Vec<ClaimName> {
        let claims = self.lock();
        let ending = claims
            .iter()
            .filter(|(_, end)| *end.borrow() <= now + RENEWED_WITH_LEFT);
        ending.map(|(name, _)| *name).collect()
    }

    /// Records that the group has granted a renewal requested at `requested_at`.
    pub(super) fn renewed(&self, name: &ClaimName, asked_at: Instant) {
        if let Some(end) = self.lock().get(name) {
            end.send_replace(asked_at + CLAIM_USED_FOR);
        }
    }

    /// Expires a claim now. It is not renewed again.
    pub(super) fn expire(&self, name: &ClaimName) {
        if let Some(end) = self.lock().remove(name) {
            end.send_replace(Instant::now());
        }
    }

    /// Expires all claims now. They are not renewed again.
    pub(super) fn expire_all(&self) {
        for (_, end) in self.lock().drain() {
            end.send_replace(Instant::now());
        }
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<ClaimName, watch::Sender<Instant>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ClaimGuard {
    /// Subscribes to the expiry time of the claim.
    pub(super) fn end(&self) -> watch::Receiver<Instant> {
        self.end.subscribe()
    }
}

impl Drop for ClaimGuard {
    fn drop(&mut self) {
        self.claims.lock().remove(&self.name);
    }
}
