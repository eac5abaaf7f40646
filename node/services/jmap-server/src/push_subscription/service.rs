//! What the methods and the senders of a node share: the client, the VAPID keys and the rate limits.

use std::sync::Arc;
use std::time::Duration;

use mail_model::AccountId;
use net::budget::{Client, RateLimiter};
use net::public_https::PublicClient;
use net::web_push::VapidKey;
use node_base::lock;
use parking_lot::Mutex;

use crate::limits::{
    JMAP_ACCOUNT_PUSH_BURST_MAX, JMAP_PUSH_RATE_PERIOD, JMAP_VERIFICATION_BURST_MAX, JMAP_VERIFICATION_TTL,
};

/// Exists only if the cluster file switches push subscriptions on.
pub struct PushService {
    pub(super) client: PublicClient,
    pub(super) contact: String,
    /// The current key, and then the former ones. Those still sign for their subscriptions, which cannot be extended (RFC 9749 5).
    keys: Mutex<Vec<Arc<VapidKey>>>,
    verifications: Mutex<RateLimiter>,
    messages: Mutex<RateLimiter>,
}

impl PushService {
    /// Creates a service without keys. `contact` is the `mailto:` or `https:` URL of the site.
    #[must_use]
    pub fn new(client: PublicClient, contact: String) -> Self {
        Self {
            client,
            contact,
            keys: Mutex::default(),
            verifications: Mutex::new(RateLimiter::new(JMAP_VERIFICATION_BURST_MAX, JMAP_VERIFICATION_TTL)),
            messages: Mutex::new(RateLimiter::new(JMAP_ACCOUNT_PUSH_BURST_MAX, JMAP_PUSH_RATE_PERIOD)),
        }
    }

    /// Derives the VAPID keys from secrets that all nodes have, the current one first.
    pub fn set_secrets(&self, secrets: &[[u8; 32]]) {
        let keys = secrets.iter().filter_map(VapidKey::from_secret).map(Arc::new).collect();
        *lock(&self.keys) = keys;
    }

    /// The current public key in base64url, once this node has it.
    #[must_use]
    pub fn public_key(&self) -> Option<String> {
        lock(&self.keys).first().map(|key| key.public().to_owned())
    }

    pub(super) fn key(&self, public: &str) -> Option<Arc<VapidKey>> {
        lock(&self.keys).iter().find(|key| key.public() == public).cloned()
    }

    /// Whether this node has the cluster's keys, and this one is not among them.
    pub(super) fn has_lost_key(&self, public: &str) -> bool {
        self.public_key().is_some() && self.key(public).is_none()
    }

    /// Counts a new subscription, unless the account has created too many.
    pub(super) fn admit_verification(&self, account: AccountId) -> bool {
        charge_or_wait(&self.verifications, account).is_zero()
    }

    /// Counts a message and returns zero, or returns how long the account has to wait.
    pub(super) fn admit_message(&self, account: AccountId) -> Duration {
        charge_or_wait(&self.messages, account)
    }
}

fn charge_or_wait(limiter: &Mutex<RateLimiter>, account: AccountId) -> Duration {
    let (mut limiter, client) = (lock(limiter), Client::Account(account));
    let delay = limiter.wait_time(client);
    if delay.is_zero() {
        limiter.charge(client, 1);
    }
    delay
}
