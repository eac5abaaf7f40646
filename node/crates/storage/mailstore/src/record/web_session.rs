//! A sign-in of a browser (DESIGN D37). From level 16 on.
//!
//! Invariant: the id of a session is a hash of its cookie, so the stored data signs nobody in.

use minicbor::{Decode, Encode};

/// One browser that has signed in. All times are in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct WebSession {
    /// The version of the account's credentials at the sign-in. The session ends when the account has a later one.
    #[n(0)]
    pub credential_version: u64,
    /// Whether the code of the second factor is still missing. Such a session opens nothing.
    #[n(1)]
    pub awaits_code: bool,
    /// Whether an OpenID provider has identified the owner, and not the password.
    #[n(2)]
    pub is_by_openid: bool,
    /// The time of the sign-in.
    #[n(3)]
    pub created_ms: u64,
    /// The time of the last request that was recorded.
    #[n(4)]
    pub used_ms: u64,
    /// The time at which the session ends.
    #[n(5)]
    pub expires_ms: u64,
    /// The browser and its system, such as `Firefox on Linux`.
    #[n(6)]
    pub device: String,
    /// The IP address of the last request that was recorded.
    #[n(7)]
    pub client: String,
    /// When the owner last proved who they are. That is before the sign-in if an OpenID provider has remembered them.
    #[n(8)]
    pub authenticated_ms: u64,
}
