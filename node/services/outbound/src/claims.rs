//! The claims that this node holds in one group, each with its expiry on this node's monotonic clock.
//!
//! Invariant: a claim expires [`CLAIM_LOCAL_TTL`] after an instant that precedes the proposal of the log entry that granted or
//! renewed the claim. Hence the holder stops before the group grants another claim (DESIGN D28).

use std::collections::HashMap;
use std::sync::Arc;

use mail_model::LogIndex;
use mailstore::record::OutboundRowId;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio::time::Instant;

use super::limits::{CLAIM_LOCAL_TTL, CLAIM_RENEWAL_THRESHOLD};

/// Identifies a claim by its row and by the log entry that granted it.
pub(super) type ClaimId = (OutboundRowId, LogIndex);

/// The claims that are to be renewed. Cheap to clone.
#[derive(Clone, Default)]
pub(super) struct Claims(Arc<Mutex<HashMap<ClaimId, watch::Sender<Instant>>>>);

/// A held claim. The claim is renewed, and its semaphore permits are held, until this guard is dropped.
pub(super) struct ClaimGuard {
    pub(super) id: ClaimId,
    expiry: watch::Sender<Instant>,
    claims: Claims,
    _permits: Option<OwnedSemaphorePermit>,
}

impl Claims {
    /// Registers a claim that was requested at `requested_at`.
    pub(super) fn hold(&self, id: ClaimId, requested_at: Instant, permits: Option<OwnedSemaphorePermit>) -> ClaimGuard {
        let expiry = watch::Sender::new(requested_at + CLAIM_LOCAL_TTL);
        self.lock().insert(id, expiry.clone());
        ClaimGuard {
            id,
            expiry,
            claims: self.clone(),
            _permits: permits,
        }
    }

    /// Returns the claims that need a renewal.
    pub(super) fn due_for_renewal(&self, now: Instant) -> Vec<ClaimId> {
        let claims = self.lock();
        let expiring = claims
            .iter()
            .filter(|(_, expiry)| *expiry.borrow() <= now + CLAIM_RENEWAL_THRESHOLD);
        expiring.map(|(id, _)| *id).collect()
    }

    /// Records that the group has granted a renewal requested at `requested_at`.
    pub(super) fn record_renewal(&self, id: &ClaimId, requested_at: Instant) {
        if let Some(expiry) = self.lock().get(id) {
            expiry.send_replace(requested_at + CLAIM_LOCAL_TTL);
        }
    }

    /// Expires a claim now. It is not renewed again.
    pub(super) fn expire(&self, id: &ClaimId) {
        if let Some(expiry) = self.lock().remove(id) {
            expiry.send_replace(Instant::now());
        }
    }

    /// Expires all claims now. They are not renewed again.
    pub(super) fn expire_all(&self) {
        for (_, expiry) in self.lock().drain() {
            expiry.send_replace(Instant::now());
        }
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<ClaimId, watch::Sender<Instant>>> {
        self.0.lock()
    }
}

impl ClaimGuard {
    /// Subscribes to the expiry time of the claim.
    pub(super) fn subscribe_expiry(&self) -> watch::Receiver<Instant> {
        self.expiry.subscribe()
    }
}

impl Drop for ClaimGuard {
    fn drop(&mut self) {
        self.claims.lock().remove(&self.id);
    }
}
