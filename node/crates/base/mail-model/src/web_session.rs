//! A sign-in of a browser (DESIGN D37). Mail groups store them from level 16 on, and the directory those of the console from
//! level 30 on.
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

/// One change. Sessions are named by their ids.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum WebSessionChange {
    /// Adds a session. It removes those that are no longer valid, and the least recently used one if there are too many.
    #[n(0)]
    Start(#[n(0)] String, #[n(1)] WebSession),
    /// Replaces a session, if it still exists.
    #[n(1)]
    Update(#[n(0)] String, #[n(1)] WebSession),
    /// Removes a session, if it exists.
    #[n(2)]
    End(#[n(0)] String),
    /// Removes all sessions, except for this one if it is given.
    #[n(3)]
    EndAll(#[n(0)] Option<String>),
}

impl WebSession {
    /// The ids of the sessions that are removed when this one starts: the invalid ones, and the least recently used ones of its
    /// kind, so that at most `limit` remain. One that awaits its code displaces no complete one.
    #[must_use]
    pub fn displaces(&self, mut others: Vec<(String, Self)>, limit: usize, now_ms: u64) -> Vec<String> {
        let (mut room, mut displaced) = (limit - 1, Vec::new());
        others.sort_by_key(|(_, session)| std::cmp::Reverse(session.used_ms));
        for (id, session) in others {
            let is_same_kind = session.awaits_code == self.awaits_code;
            let is_invalid = session.expires_ms <= now_ms || session.credential_version < self.credential_version;
            if is_invalid || is_same_kind && room == 0 {
                displaced.push(id);
            } else if is_same_kind {
                room -= 1;
            }
        }
        displaced
    }

    /// The bytes of the longest of its texts and its `id`.
    #[must_use]
    pub fn longest_text(&self, id: &str) -> usize {
        id.len().max(self.device.len()).max(self.client.len())
    }
}
