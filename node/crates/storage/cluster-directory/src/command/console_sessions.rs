//! ChangeConsoleSessions: starts, updates or ends an account's sessions at the console. They are stored here, so that the console
//! needs no mail group (DESIGN D37).
//!
//! Invariants
//! - A session that has ended never comes back: an update needs the stored session, and a recovery or a restore of the
//!   directory, which may have lost a sign-out, ends all sessions.
//! - The row exists only while its account does, and has a session.

use mail_model::{AccountId, WebSession, WebSessionChange};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, ShelfError, StateTxn};

use super::{ChangeReply, existing_account};
use crate::limits::{CONSOLE_SESSION_TEXT_BYTES_MAX, CONSOLE_SESSIONS_MAX};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Changes the console sessions of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeConsoleSessions {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The change.
    #[n(1)]
    pub change: WebSessionChange,
}

impl ChangeConsoleSessions {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        existing_account(txn, self.account)?;
        if let WebSessionChange::Start(id, session) | WebSessionChange::Update(id, session) = &self.change
            && session.longest_text(id) > CONSOLE_SESSION_TEXT_BYTES_MAX
        {
            return Err(Rejection::too_many("octets in a text of a session", CONSOLE_SESSION_TEXT_BYTES_MAX).into());
        }
        let row = key::console_sessions(self.account);
        let mut sessions: Vec<(String, WebSession)> = rows::read(txn, &row)?.unwrap_or_default();
        match &self.change {
            WebSessionChange::Start(id, session) => {
                sessions.retain(|(other, _)| other != id);
                let displaced = session.displaces(sessions.clone(), CONSOLE_SESSIONS_MAX, applied.log_time_ms);
                sessions.retain(|(other, _)| !displaced.contains(other));
                sessions.push((id.clone(), session.clone()));
            }
            WebSessionChange::Update(id, session) => {
                if let Some((_, stored)) = sessions.iter_mut().find(|(other, _)| other == id) {
                    *stored = session.clone();
                }
            }
            WebSessionChange::End(id) => sessions.retain(|(other, _)| other != id),
            WebSessionChange::EndAll(kept) => sessions.retain(|(id, _)| Some(id) == kept.as_ref()),
        }
        if sessions.is_empty() {
            delete_row(txn, self.account)?;
        } else {
            rows::write(txn, row, &sessions);
        }
        Ok(ChangeReply::Done)
    }
}

/// Ends all console sessions of an account.
pub(super) fn delete_row(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), ShelfError> {
    if txn.get(&key::console_sessions(account))?.is_some() {
        txn.delete(key::console_sessions(account));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use mail_model::{Level, ReplicaId};

    use super::*;
    use crate::command::DirectoryCommand;
    use crate::testing::{Replica, rebootstrap_command};
    use crate::{RecoverFromReplica, RemoveAccount};

    fn session(used_ms: u64, awaits_code: bool) -> WebSession {
        WebSession {
            credential_version: 1,
            awaits_code,
            is_by_openid: false,
            created_ms: 0,
            used_ms,
            expires_ms: u64::MAX,
            device: "Firefox on Linux".to_owned(),
            client: "192.0.2.1".to_owned(),
            authenticated_ms: 0,
        }
    }

    /// A directory in which an account has the session `a`.
    fn signed_in() -> (Replica, AccountId) {
        let mut directory = Replica::with_domain_at("a.org", Level::ONE_ZERO);
        let account = directory.add_active_account("ann@a.org");
        let change = WebSessionChange::Start("a".to_owned(), session(0, false));
        directory.apply_ok(ChangeConsoleSessions { account, change });
        (directory, account)
    }

    fn ids(directory: &Replica, account: AccountId) -> Option<Vec<String>> {
        let row = rows::read::<Vec<(String, WebSession)>>(&directory.view(), &key::console_sessions(account));
        Some(row.unwrap()?.into_iter().map(|(id, _)| id).collect())
    }

    #[test]
    fn sign_ins_without_the_code_displace_no_session() {
        let (mut directory, account) = signed_in();
        let mut start = |awaits_code| {
            for number in 1..=2 * CONSOLE_SESSIONS_MAX as u64 {
                let change = WebSessionChange::Start(format!("{awaits_code} {number}"), session(number, awaits_code));
                directory.apply_ok(ChangeConsoleSessions { account, change });
            }
            let ids = ids(&directory, account).unwrap();
            (ids.len(), ids.contains(&"a".to_owned()))
        };
        assert_eq!(start(true), (CONSOLE_SESSIONS_MAX + 1, true));
        assert_eq!(start(false), (2 * CONSOLE_SESSIONS_MAX, false));
    }

    #[test]
    fn update_does_not_bring_an_ended_session_back() {
        let (mut directory, account) = signed_in();
        for change in [
            WebSessionChange::End("a".to_owned()),
            WebSessionChange::Update("a".to_owned(), session(1, false)),
        ] {
            directory.apply_ok(ChangeConsoleSessions { account, change });
            assert_eq!(ids(&directory, account), None);
        }
    }

    #[test]
    fn removal_recovery_and_restore_end_the_sessions() {
        let ends: [fn(AccountId) -> DirectoryCommand; 3] = [
            |account| RemoveAccount { account }.into(),
            |_| RecoverFromReplica::of(ReplicaId(3)).into(),
            |_| rebootstrap_command().into(),
        ];
        for end in ends {
            let (mut directory, account) = signed_in();
            directory.apply_ok(end(account));
            assert_eq!(ids(&directory, account), None, "{:?}", end(account));
        }
    }
}
