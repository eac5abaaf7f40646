//! Decides which key of a node is valid. `docs/developer/keys.md` has the rationale.
//!
//! A node presents its [`Lineage`], the chain of its keys: the certificate by which the CA admitted the node, and one more
//! certificate for each renewal, signed by the previous key. The directory has one [`KeyEntry`] for each node.
//!
//! Invariants
//! - A lineage is accepted only if it contains the registered key, or begins with a later admission.
//! - That decision does not depend on any clock.
//!
//! Must not know: files, connections, private keys.

use std::collections::BTreeMap;
use std::sync::Arc;

use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::signature::{ECDSA_P256_SHA256_ASN1, UnparsedPublicKey};
use mail_model::NodeId;
use parking_lot::RwLock;
use rustls::pki_types::CertificateDer;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use x509_parser::prelude::{FromDer, X509Certificate};

use crate::limits::KEY_RENEWALS_MAX;
use crate::{id_text, tls};

/// The key of a node, as registered in the directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KeyEntry {
    /// The node.
    #[serde(with = "id_text")]
    #[schemars(with = "String")]
    pub node: NodeId,
    /// See [`Lineage::admission`].
    pub admission: u64,
    /// The number of key renewals since the admission.
    pub renewals: u32,
    /// SHA-256 of the public key.
    pub fingerprint: [u8; 32],
}

impl KeyEntry {
    /// The sort order of a node's keys: of two keys of one node, the later key has the higher rank.
    #[must_use]
    pub fn rank(&self) -> (u64, u32) {
        (self.admission, self.renewals)
    }
}

/// The certificates of one node, from its current key back to its admission.
pub struct Lineage<'a> {
    node: NodeId,
    /// The certificates, oldest first, at least one.
    certificates: Vec<X509Certificate<'a>>,
}

impl<'a> Lineage<'a> {
    /// Reads the certificates at the head of a chain that name the same node. Verifies nothing. Returns `None` if the first
    /// certificate names no node, or if there are too many certificates.
    #[must_use]
    pub fn from_chain(chain: &'a [CertificateDer<'_>]) -> Option<Self> {
        let node = tls::peer_node(chain).ok()?;
        let node_certificates = chain
            .chunks(1)
            .take_while(|certificate| tls::peer_node(certificate).is_ok_and(|named_node| named_node == node));
        let parsed = node_certificates.map(|certificate| Some(X509Certificate::from_der(&certificate[0]).ok()?.1));
        let mut certificates: Vec<_> = parsed.take(KEY_RENEWALS_MAX as usize + 2).collect::<Option<_>>()?;
        certificates.reverse();
        let lineage = Self { node, certificates };
        (lineage.renewals() <= KEY_RENEWALS_MAX).then_some(lineage)
    }

    /// The serial number of the certificate that the CA issued. Older tools generated longer, random serial numbers; for such
    /// certificates, returns the start of validity in milliseconds since 1970.
    #[must_use]
    pub fn admission(&self) -> u64 {
        let serial = u64::try_from(&self.certificates[0].serial);
        serial.unwrap_or_else(|_| self.admitted_s().saturating_mul(1_000))
    }

    /// When the certificate that the CA issued became valid, in seconds since 1970.
    pub(crate) fn admitted_s(&self) -> u64 {
        not_before_s(&self.certificates[0])
    }

    /// The number of key renewals. The certificate that the CA issued is at this index of the chain.
    #[must_use]
    pub fn renewals(&self) -> u32 {
        u32::try_from(self.certificates.len() - 1).unwrap_or(u32::MAX)
    }

    /// When the current key was created, in seconds since 1970.
    #[must_use]
    pub fn key_created_s(&self) -> u64 {
        not_before_s(self.current())
    }

    /// The directory entry for the current key.
    #[must_use]
    pub fn entry(&self) -> KeyEntry {
        KeyEntry {
            node: self.node,
            admission: self.admission(),
            renewals: self.renewals(),
            fingerprint: fingerprint(self.current()),
        }
    }

    /// Whether each key has signed the certificate of the next key.
    #[must_use]
    pub fn has_valid_signatures(&self) -> bool {
        self.certificates.windows(2).all(|pair| {
            let key = UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, &pair[0].public_key().subject_public_key.data);
            let (signed, signature) = (pair[1].tbs_certificate.as_ref(), &pair[1].signature_value.data);
            key.verify(signed, signature).is_ok()
        })
    }

    /// Whether this lineage is accepted, given the node's `registered` key. TLS must also verify the chain.
    #[must_use]
    pub fn is_accepted(&self, registered: &KeyEntry) -> bool {
        let registered_certificate = self.certificates.get(registered.renewals as usize);
        let contains_registered_key = registered_certificate
            .is_some_and(|registered_certificate| fingerprint(registered_certificate) == registered.fingerprint);
        self.admission() > registered.admission || self.admission() == registered.admission && contains_registered_key
    }

    fn current(&self) -> &X509Certificate<'a> {
        &self.certificates[self.certificates.len() - 1]
    }
}

fn not_before_s(certificate: &X509Certificate<'_>) -> u64 {
    u64::try_from(certificate.validity().not_before.timestamp()).unwrap_or(0)
}

fn fingerprint(certificate: &X509Certificate<'_>) -> [u8; 32] {
    let mut bytes = [0; 32];
    bytes.copy_from_slice(digest(&SHA256, certificate.public_key().raw).as_ref());
    bytes
}

/// The registered keys known to a node or the tool. Clones share one table.
#[derive(Clone, Debug, Default)]
pub struct KnownKeys(Arc<RwLock<BTreeMap<NodeId, KeyEntry>>>);

impl KnownKeys {
    /// Replaces the keys with those of an inventory.
    pub fn set(&self, keys: &[KeyEntry]) {
        let keys = keys.iter().map(|key| (key.node, *key)).collect();
        *self.0.write() = keys;
    }

    /// Whether to accept a chain that TLS has verified. For a node without a registered key, the CA's signature is enough.
    #[must_use]
    pub fn accepts(&self, chain: &[CertificateDer<'_>]) -> bool {
        Lineage::from_chain(chain).is_some_and(|lineage| {
            self.registered_key(&lineage)
                .is_none_or(|registered| lineage.is_accepted(&registered))
        })
    }

    /// Whether the cluster has registered this lineage's admission, or a later admission.
    pub(crate) fn has_admitted(&self, lineage: &Lineage<'_>) -> bool {
        self.registered_key(lineage)
            .is_some_and(|registered| lineage.admission() <= registered.admission)
    }

    fn registered_key(&self, lineage: &Lineage<'_>) -> Option<KeyEntry> {
        let keys = self.0.read();
        keys.get(&lineage.node).copied()
    }
}
