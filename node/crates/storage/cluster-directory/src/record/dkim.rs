//! The keys that sign outgoing mail, from [`mail_model::Level::OUTBOUND_MAIL`] on. `docs/developer/dkim.md` has the states.
//!
//! Each array of two has one entry for each algorithm: RSA first, then ed25519. Times are log timestamps, in milliseconds since
//! 1970.

use minicbor::{Decode, Encode};

use crate::limits::DKIM_KEY_RETENTION_MS;

/// The DKIM keys of the cluster. All domains share them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct DkimKeys {
    /// Counts the changes to the pairs, and to any [`DkimDomain`].
    #[n(0)]
    pub steps: u64,
    /// The number of the most recently generated pair.
    #[n(1)]
    pub last_number: u64,
    /// The key pairs: at most two, the older pair first. One pair has an odd number, the other an even number.
    #[n(2)]
    pub pairs: Vec<DkimPair>,
    /// Whether an administrator's request for a new pair is pending.
    #[n(3)]
    pub is_rotation_requested: bool,
}

/// One key for each algorithm.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DkimPair {
    /// The pair's number, which is never reused. All odd-numbered pairs use the same selectors, and so do all even-numbered
    /// pairs.
    #[n(0)]
    pub number: u64,
    /// When the pair was generated.
    #[n(1)]
    pub created_ms: u64,
    /// The keys.
    #[n(2)]
    pub keys: [DkimKey; 2],
    /// How many domains sign with each key.
    #[n(3)]
    pub domain_counts: [u64; 2],
    /// When a domain last stopped signing with one of the pair's keys.
    #[n(4)]
    pub last_unused_ms: Option<u64>,
}

/// One key.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DkimKey {
    /// The public key, which the tag `p=` of the DNS record encodes.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub public: Vec<u8>,
    /// The private key (PKCS #8), encrypted with the secret [`super::SecretName::CertificateKeys`].
    #[cbor(n(1), with = "minicbor::bytes")]
    pub wrapped_private_key: Vec<u8>,
}

/// How the mail of one domain is signed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct DkimDomain {
    /// For each algorithm, the number of the pair whose key signs. A revoked pair signs nothing.
    #[n(0)]
    pub pairs: [Option<u64>; 2],
    /// Why a key of the newest pair is not used for this domain.
    #[n(1)]
    pub unused_key_reason: Option<String>,
}

impl DkimPair {
    /// The time from which no mail needs the pair's DNS records. `None` while a domain signs with the pair.
    #[must_use]
    pub fn withdrawable_at_ms(&self) -> Option<u64> {
        let retained_until = |unused_since_ms: u64| unused_since_ms.saturating_add(DKIM_KEY_RETENTION_MS);
        (self.domain_counts == [0; 2]).then(|| self.last_unused_ms.map_or(self.created_ms, retained_until))
    }

    /// Whether the pair may be withdrawn at `now_ms`.
    #[must_use]
    pub fn is_withdrawable(&self, now_ms: u64) -> bool {
        self.withdrawable_at_ms()
            .is_some_and(|withdrawable_ms| withdrawable_ms <= now_ms)
    }
}
