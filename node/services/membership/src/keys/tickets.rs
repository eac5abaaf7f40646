//! TLS session tickets that every node can decrypt, so that a mail client can resume its session at any node.
//!
//! The secret is the current key, followed by the previous key if there is one. A ticket is a random nonce and the ciphertext
//! (AES-256-GCM).
//!
//! Invariants
//! - Each key is random, and reveals nothing about an earlier one.
//! - A node uses no secret that is older than two rotation periods. It then falls back to a local key.

use std::fmt;
use std::sync::Arc;

use aws_lc_rs::aead::{AES_256_GCM, Aad, NONCE_LEN, Nonce, RandomizedNonceKey};
use node_base::clock::now_ms;
use parking_lot::RwLock;
use rustls::server::ProducesTickets;

use super::plan::SealStatus;
use crate::limits::TICKET_KEY_RENEWAL_INTERVAL;

const KEY_LEN: usize = 32;

/// The number of whole rotation periods between `created_ms` and now. A wrong clock may have put `created_ms` in the future.
fn periods_since(created_ms: u64, now_ms: u64) -> u64 {
    created_ms.abs_diff(now_ms) / 1_000 / TICKET_KEY_RENEWAL_INTERVAL.as_secs()
}

/// Returns the next content of the secret and its creation time, if the secret has to change. `old` is the secret that this node
/// could open.
///
/// New keys cost each client only one full handshake, so the cluster does not wait for a node that could open the old ones.
pub(crate) fn next_secret(
    old: Option<(SealStatus, &[u8], u64)>,
    now_ms: u64,
) -> anyhow::Result<Option<(Vec<u8>, u64)>> {
    let retained = match old
        .map(|(status, content, created_ms)| (status, periods_since(created_ms, now_ms), content, created_ms))
    {
        None | Some((SealStatus::Leaked, ..) | (_, 2.., ..)) => &[][..],
        Some((_, 1, content, _)) => content.get(..KEY_LEN).unwrap_or_default(),
        Some((SealStatus::Incomplete, 0, content, created_ms)) => return Ok(Some((content.to_vec(), created_ms))),
        Some((SealStatus::Complete, 0, ..)) => return Ok(None),
    };
    let mut key = [0; KEY_LEN];
    aws_lc_rs::rand::fill(&mut key)?;
    Ok(Some(([&key, retained].concat(), now_ms)))
}

/// Encrypts and decrypts session tickets with the shared keys, or else with a local key.
pub struct Tickets {
    local: Arc<dyn ProducesTickets>,
    /// The keys of the shared secret, and the secret's creation time.
    shared: RwLock<(Vec<RandomizedNonceKey>, u64)>,
}

impl Tickets {
    /// Creates a ticketer that uses `local` until a shared secret is set.
    pub fn new(local: Arc<dyn ProducesTickets>) -> Arc<Self> {
        let shared = RwLock::default();
        Arc::new(Self { local, shared })
    }

    /// Replaces the shared secret. An empty secret is allowed.
    pub fn set(&self, secret: &[u8], created_ms: u64) {
        let keys = secret.chunks(KEY_LEN);
        let keys = keys.filter_map(|key| RandomizedNonceKey::new(&AES_256_GCM, key).ok());
        *self.shared.write() = (keys.collect(), created_ms);
    }

    /// Applies `operation` to each shared key, and returns the first success.
    fn with_shared(&self, operation: impl Fn(&RandomizedNonceKey) -> Option<Vec<u8>>) -> Option<Vec<u8>> {
        let (keys, created_ms) = &*self.shared.read();
        keys.iter()
            .filter(|_| periods_since(*created_ms, now_ms()) < 2)
            .find_map(operation)
    }
}

impl ProducesTickets for Tickets {
    fn enabled(&self) -> bool {
        true
    }

    fn lifetime(&self) -> u32 {
        self.local.lifetime()
    }

    fn encrypt(&self, plain: &[u8]) -> Option<Vec<u8>> {
        let ticket = self.with_shared(|key| {
            let mut text = plain.to_vec();
            let nonce = key.seal_in_place_append_tag(Aad::empty(), &mut text).ok()?;
            Some([nonce.as_ref().as_slice(), &text].concat())
        });
        ticket.or_else(|| self.local.encrypt(plain))
    }

    fn decrypt(&self, ticket: &[u8]) -> Option<Vec<u8>> {
        let plain = self.with_shared(|key| {
            let (nonce, text) = ticket.split_first_chunk::<NONCE_LEN>()?;
            let (nonce, mut text) = (Nonce::from(nonce), text.to_vec());
            Some(key.open_in_place(nonce, Aad::empty(), &mut text).ok()?.to_vec())
        });
        plain.or_else(|| self.local.decrypt(ticket))
    }
}

impl fmt::Debug for Tickets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Tickets(…)")
    }
}
