//! The keys of nodes, and the secrets that are sealed to them, from [`mail_model::Level::NODE_KEYS`] on. The directory stores
//! these bytes, and cannot decrypt any of them.

use mail_model::NodeId;
use minicbor::{Decode, Encode};

/// The valid key of a node. `docs/developer/keys.md` has the rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct NodeKey {
    /// The number of the certificate by which the CA admitted the node. A later certificate has a higher number.
    #[n(0)]
    pub admission: u64,
    /// How often the node has renewed its key since that admission.
    #[n(1)]
    pub renewals: u32,
    /// SHA-256 of the public key that the node presents in handshakes.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub fingerprint: [u8; 32],
    /// The public key that secrets are sealed to (X25519).
    #[cbor(n(3), with = "minicbor::bytes")]
    pub encryption: [u8; 32],
}

/// The purpose of a secret. Adding a variant requires a new level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum SecretName {
    /// The keys of the TLS session tickets for mail clients.
    #[n(0)]
    TicketKeys = 0,
    /// The keys that encrypt the private keys of ordered certificates, of the ACME account, and of DKIM. From
    /// [`mail_model::Level::SERVICE_ADDRESSES`] on.
    #[n(1)]
    CertificateKeys = 1,
    /// The keys that sign the rewritten senders of forwarded mail. From [`mail_model::Level::OUTBOUND_MAIL`] on.
    #[n(2)]
    SrsKeys = 2,
}

/// A secret of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SealedSecret {
    /// The version: 1 when the secret is first set, and one more with each update.
    #[n(0)]
    pub version: u64,
    /// When the content was generated, in milliseconds since 1970, by the clock of the node that generated it.
    #[n(1)]
    pub created_ms: u64,
    /// The content, sealed once for each node, in the order of the node ids.
    #[n(2)]
    pub envelopes: Vec<Envelope>,
    /// The content, sealed to the key of the CA, which the recovery key decrypts. Empty if the secret must not be recoverable.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub for_recovery: Vec<u8>,
}

/// A secret that is sealed to one node.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Envelope {
    /// The node.
    #[n(0)]
    pub node: NodeId,
    /// The node's [`NodeKey::encryption`] when the secret was sealed.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub key: [u8; 32],
    /// The secret, sealed to that key.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub sealed: Vec<u8>,
}
