//! A JMAP push subscription (RFC 8620 7.2). From level 24 on.
//!
//! | stage | what the node sends to the URL | next stage |
//! |---|---|---|
//! | `Created` | nothing | `VerificationSent`, which a node commits before it sends the verification |
//! | `VerificationSent` | that one verification | `Verified`, when the client returns the code |
//! | `Verified` | state changes | none |
//!
//! Invariants
//! - The login and the endpoint of a subscription never change, and it never returns to an earlier stage.
//! - The entry that ends a web session removes the subscriptions of that session. None expires later than its session.

use std::collections::BTreeMap;
use std::fmt;

use minicbor::{Decode, Encode};

/// The state string of each JMAP type, by the type's name.
pub type TypeStates = BTreeMap<String, String>;

/// Identifies a subscription. It is random.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(transparent)]
pub struct PushId(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

impl fmt::Display for PushId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "P{:032x}", u128::from_be_bytes(self.0))
    }
}

/// What a client has logged in with.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum LoginCredential {
    /// The account's password.
    #[n(0)]
    Password,
    /// The app password with this id.
    #[n(1)]
    AppPassword(#[n(0)] u64),
    /// The web session with this id.
    #[n(2)]
    WebSession(#[n(0)] String),
    /// An OAuth token. Clients replace their tokens often, so all tokens of an account count as one credential.
    #[n(3)]
    Token,
}

impl LoginCredential {
    /// The id of the app password, if it is one.
    #[must_use]
    pub fn app_password(&self) -> Option<u64> {
        match self {
            Self::AppPassword(id) => Some(*id),
            Self::Password | Self::WebSession(_) | Self::Token => None,
        }
    }
}

/// The login that a subscription belongs to.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PushLogin {
    /// What the client has logged in with.
    #[n(0)]
    pub credential: LoginCredential,
    /// The version of the account's credentials at the login.
    #[n(1)]
    pub credential_version: u64,
    /// When the LDAP source last lacked the account, as the login has seen it.
    #[n(2)]
    pub missing_ms: Option<u64>,
}

/// Where messages are sent. It lets anybody wake the device, so its `Debug` shows nothing.
#[derive(Clone, PartialEq, Eq, Encode, Decode)]
pub struct PushEndpoint {
    /// The URL at the push service.
    #[n(0)]
    pub url: String,
    /// The keys for which messages are encrypted, if the client has given any.
    #[n(1)]
    pub keys: Option<PushKeys>,
    /// The public VAPID key that the cluster had when the subscription was created. A push service may accept no other one.
    #[n(2)]
    pub vapid_key: String,
    /// The code that proves that the client receives what is sent to the URL.
    #[n(3)]
    pub verification_code: String,
}

impl fmt::Debug for PushEndpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PushEndpoint(..)")
    }
}

/// The keys of a device (RFC 8291).
#[derive(Clone, PartialEq, Eq, Encode, Decode)]
pub struct PushKeys {
    /// Its public key: an uncompressed point of P-256.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub public_key: [u8; 65],
    /// Its authentication secret.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub auth_secret: [u8; 16],
}

/// See the table above.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum PushStage {
    /// No node has sent anything.
    #[n(0)]
    Created,
    /// A node has begun to send the verification.
    #[n(1)]
    VerificationSent,
    /// The client has returned the code. It knows these states, or its push service has accepted them.
    #[n(2)]
    Verified(#[n(0)] TypeStates),
}

/// A stored subscription. Times are in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PushSubscription {
    /// The login that has created it.
    #[n(0)]
    pub login: PushLogin,
    /// The client's name for itself and its device.
    #[n(1)]
    pub device_client_id: String,
    /// Where its messages are sent.
    #[n(2)]
    pub endpoint: PushEndpoint,
    /// The types that the client wants; `None` for all.
    #[n(3)]
    pub types: Option<Vec<String>>,
    /// Whether the login may learn the states of the address books.
    #[n(4)]
    pub has_contacts: bool,
    /// When it was created.
    #[n(5)]
    pub created_ms: u64,
    /// When it expires.
    #[n(6)]
    pub expires_ms: u64,
    /// How far it has got.
    #[n(7)]
    pub stage: PushStage,
}

impl PushSubscription {
    /// Whether the client has returned the verification code.
    #[must_use]
    pub fn is_verified(&self) -> bool {
        matches!(self.stage, PushStage::Verified(_))
    }
}
