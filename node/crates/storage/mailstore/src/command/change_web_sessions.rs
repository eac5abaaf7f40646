//! ChangeWebSessions: starts, updates or ends web sessions of an account.
//!
//! Invariants
//! - A session that has ended never comes back: an update needs the stored session.
//! - A session that awaits its code displaces no complete one. So a stolen password signs nobody out.

pub use mail_model::WebSessionChange;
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
    if session.longest_text(id) > WEB_SESSION_TEXT_BYTES_MAX {
        return Err(Rejection::Malformed);
    }
    account.set_object(ObjectKind::WebSession, id, Some(&ObjectValue(codec::encode(session))));
    Ok(())
}

/// The ids of the sessions that are removed when `new` starts.
pub fn displaced_by(new: &WebSession, others: Vec<(String, WebSession)>, now_ms: u64) -> Vec<String> {
    let limit = if new.awaits_code {
        PENDING_WEB_SESSIONS_MAX
    } else {
        WEB_SESSIONS_MAX
    };
    new.displaces(others, limit, now_ms)
}
