//! Signs outgoing mail (RFC 6376, RFC 8463) with keys that the cluster makes. `docs/developer/dkim.md` has the states.
//!
//! On the node that leads the system group, `plan` decides and `rotator` acts; `published` queries the name servers. On every
//! node `follower` reads the directory, `signing` digests a message, `key` signs it, and `report` builds the
//! status report. `prefix` finds the signatures again when the message is sent.
//!
//! Invariants
//! - A key signs for a domain only after each authoritative server of that domain has served its record, except for the servers
//!   that the cluster file skips.
//! - A private key leaves a node only wrapped.
//!
//! Must not know: who sent a message. Callers pass only mail whose From field the site is responsible for.

mod follower;
pub mod key;
pub mod limits;
pub mod plan;
mod prefix;
pub mod published;
mod report;
mod rotator;
pub mod signing;
#[cfg(feature = "testing")]
mod testing;

use std::collections::BTreeMap;
use std::sync::Arc;

use cluster_config::sending::{Algorithm, with_parents};
use cluster_directory::{DkimDomain, DkimKeys};
use mail_model::Domain;
use membership::keys::WrappingKeys;
use node_base::clock::now_ms;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

pub use self::follower::DkimFollower;
use self::key::Signer;
pub use self::key::records;
use self::limits::DKIM_READY_TIMEOUT;
pub use self::prefix::Prefix;
pub use self::report::report;
pub use self::rotator::DkimRotator;
use self::signing::Digest;
pub use self::signing::{SignedParts, Signing};

/// The DKIM keys of this node. Cheap to clone. The default value signs nothing and never waits for keys.
#[derive(Clone)]
pub struct Dkim(watch::Sender<Option<Arc<KeyState>>>);

/// The DKIM state that this node last read from the directory.
#[derive(Default)]
struct KeyState {
    keys: DkimKeys,
    domains: BTreeMap<Domain, DkimDomain>,
    /// `None` until the cluster secret has been encrypted for this node.
    wrapping_keys: Option<WrappingKeys>,
    /// The private keys that `wrapping_keys` can unwrap, by pair number and algorithm.
    signers: BTreeMap<(u64, Algorithm), Signer>,
}

/// The message may need a signature, and this node cannot make one now. Always temporary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("this node has not loaded the DKIM keys yet")]
pub struct NotReady;

impl Default for Dkim {
    fn default() -> Self {
        Self(watch::Sender::new(Some(Arc::default())))
    }
}

impl Dkim {
    /// For a node whose [`DkimFollower`] will read the keys.
    pub fn pending() -> Self {
        Self(watch::Sender::new(None))
    }

    /// Begins to digest a message. `None` if no domain signs.
    pub fn begin(&self) -> Option<Signing> {
        let is_in_use = |state: &KeyState| state.keys.pairs.iter().any(|pair| pair.domain_counts != [0; 2]);
        self.0.borrow().as_deref().is_none_or(is_in_use).then(Signing::new)
    }

    /// Returns the `DKIM-Signature` fields for a complete message, to be put above all its other fields. Empty if signing is not
    /// enabled for the author's domain. Cancel safe.
    ///
    /// # Errors
    /// If the keys are not loaded within [`DKIM_READY_TIMEOUT`].
    pub async fn sign(&self, signing: Signing) -> Result<String, NotReady> {
        self.with_keys(move |state, now_s| state.sign(signing.finish(), now_s))
            .await
    }

    /// Like [`Self::sign`], for `domain` whoever the author is. Signs one copy for each item of `added`, which has the fields that
    /// precede the message in that copy.
    pub async fn sign_copies(
        &self,
        domain: Domain,
        parts: SignedParts,
        added: Vec<String>,
    ) -> Result<Vec<String>, NotReady> {
        self.with_keys(move |state, now_s| {
            let digests = added
                .iter()
                .map(|fields| parts.digest(domain.clone(), fields.as_bytes()));
            digests.map(|digest| state.sign(digest, now_s)).collect()
        })
        .await
    }

    /// Whether mail from `domain` gets a signature.
    pub async fn signs_for(&self, domain: Domain) -> Result<bool, NotReady> {
        let parts = SignedParts {
            header: b"From:\r\n".to_vec(),
            body_hash: Vec::new(),
        };
        Ok(!self
            .sign_copies(domain, parts, vec![String::new()])
            .await?
            .concat()
            .is_empty())
    }

    async fn with_keys<T: Send + 'static>(
        &self,
        sign: impl FnOnce(&KeyState, u64) -> T + Send + 'static,
    ) -> Result<T, NotReady> {
        let state = timeout(DKIM_READY_TIMEOUT, self.wait_for_state())
            .await
            .map_err(|_| NotReady)?;
        // An RSA signature takes about a millisecond.
        let signed = spawn_blocking(move || sign(&state, now_ms() / 1_000));
        signed.await.map_err(|_| NotReady)
    }

    /// Like [`Self::sign`], for a message in memory.
    pub async fn sign_whole(&self, message: &[u8]) -> Result<String, NotReady> {
        let Some(mut signing) = self.begin() else {
            return Ok(String::new());
        };
        signing.push(message);
        self.sign(signing).await
    }

    async fn wait_for_state(&self) -> Arc<KeyState> {
        let mut updates = self.0.subscribe();
        // The wait cannot fail, because `self` holds the sender.
        let state = updates.wait_for(Option::is_some).await;
        state.ok().and_then(|state| state.clone()).unwrap_or_default()
    }
}

impl KeyState {
    /// Mail from a subdomain, such as a DSN or mail from a server, is signed by the nearest parent domain.
    fn sign(&self, digest: Option<Digest>, now_s: u64) -> String {
        let Some(digest) = digest else {
            return String::new();
        };
        let fields_of = |name| {
            let (domain, record) = self.domains.get_key_value(&Domain::new(name).ok()?)?;
            let keys = record.pairs.into_iter().zip(Algorithm::ALL);
            let signers = keys.filter_map(|(pair, algorithm)| self.signers.get(&(pair?, algorithm)));
            let fields: String = signers.filter_map(|key| key.sign(&digest, domain, now_s)).collect();
            (!fields.is_empty()).then_some(fields)
        };
        let fields = with_parents(digest.author.as_str()).find_map(fields_of);
        fields.unwrap_or_default()
    }
}
