//! ChangeWebSessions: starts, updates or ends web sessions of an account.
//!
//! Invariants
//! - A session that has ended never comes back: an update needs the stored session.
//! - A session that awaits its code displaces no complete one. So a stolen password signs nobody out.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::codec;
use crate::command::GroupCommand;
use crate::limits::{PENDING_WEB_SESSIONS_MAX, WEB_SESSION_TEXT_BYTES_MAX, WEB_SESSIONS_MAX};
use crate::record::{ObjectKind, ObjectValue, WebSession};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{AccountTxn, remove_push_subscriptions_of_sessions, web_session, web_sessions};

/// Changes the web sessions of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeWebSessions {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The change.
    #[n(1)]
    pub change: WebSessionChange,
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

impl GroupCommand for ChangeWebSessions {
    type Reply = ();

    fn level(&self) -> Level {
        Level::SIGN_IN
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        let mut account = AccountTxn::begin(buffer, self.account)?;
        let ended = match &self.change {
            WebSessionChange::Start(id, session) => {
                let stored = web_sessions(account.buffer, self.account)?;
                put(&mut account, id, session)?;
                let others = stored.into_iter().filter(|(other, _)| other != id);
                displaced_by(session, others.collect(), account.buffer.now_ms())
            }
            WebSessionChange::Update(id, session) => {
                if web_session(account.buffer, self.account, id)?.is_some() {
                    put(&mut account, id, session)?;
                }
                Vec::new()
            }
            WebSessionChange::End(id) if id.len() > WEB_SESSION_TEXT_BYTES_MAX => Vec::new(),
            WebSessionChange::End(id) => vec![id.clone()],
            WebSessionChange::EndAll(kept) => {
                let ids = web_sessions(account.buffer, self.account)?.into_iter();
                ids.map(|(id, _)| id).filter(|id| Some(id) != kept.as_ref()).collect()
            }
        };
        remove_push_subscriptions_of_sessions(account.buffer, self.account, &ended)?;
        for id in ended {
            account.set_object(ObjectKind::WebSession, &id, None);
        }
        account.finish_quietly();
        Ok(())
    }
}

fn put(account: &mut AccountTxn<'_, '_, '_>, id: &str, session: &WebSession) -> Result<(), Rejection> {
    let texts = [id, &session.device, &session.client];
    if texts.iter().any(|text| text.len() > WEB_SESSION_TEXT_BYTES_MAX) {
        return Err(Rejection::Malformed);
    }
    account.set_object(ObjectKind::WebSession, id, Some(&ObjectValue(codec::encode(session))));
    Ok(())
}

/// The ids of the sessions that are removed when `new` starts.
pub fn displaced_by(new: &WebSession, mut others: Vec<(String, WebSession)>, now_ms: u64) -> Vec<String> {
    let mut room = if new.awaits_code {
        PENDING_WEB_SESSIONS_MAX - 1
    } else {
        WEB_SESSIONS_MAX - 1
    };
    let mut displaced = Vec::new();
    others.sort_by_key(|(_, session)| std::cmp::Reverse(session.used_ms));
    for (id, session) in others {
        let is_same_kind = session.awaits_code == new.awaits_code;
        let is_invalid = session.expires_ms <= now_ms || session.credential_version < new.credential_version;
        if is_invalid || is_same_kind && room == 0 {
            displaced.push(id);
        } else if is_same_kind {
            room -= 1;
        }
    }
    displaced
}
