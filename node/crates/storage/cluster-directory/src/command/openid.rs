//! Binds an account to its subject at an OpenID Connect issuer, and resets that.
//!
//! Invariants
//! - Of two subjects that race for an account, the first in the log gets it.
//! - The bindings stay until the account is erased, so a restored account has the same owner.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, ShelfError, StateTxn};

use super::{ChangeReply, existing_account};
use crate::limits::{OPENID_BINDINGS_MAX, OPENID_TEXT_BYTES_MAX};
use crate::record::{OpenidBinding, OpenidSubject, SubjectMatch};
use crate::rejection::{CommandError, Rejection};
use crate::{access, key, rows};

/// Binds an account to a subject, unless it belongs to another one.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct BindOpenidSubject {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The subject.
    #[n(1)]
    pub subject: OpenidSubject,
    /// See [`OpenidSubject::compare`].
    #[n(2)]
    pub may_be_pairwise: bool,
}

/// Deletes the bindings of an account, so that the next sign-in binds it again. If there were any, all sessions end and all
/// tokens are revoked. Otherwise a client of the former subject would reconnect, and get the account back.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ResetOpenidSubjects {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl BindOpenidSubject {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        existing_account(txn, self.account)?;
        let texts = [&self.subject.issuer, &self.subject.client, &self.subject.subject];
        if texts.iter().any(|text| text.len() > OPENID_TEXT_BYTES_MAX) {
            return Err(Rejection::too_many("bytes in a claim", OPENID_TEXT_BYTES_MAX).into());
        }
        let mut bindings = rows::openid_bindings(txn, self.account)?;
        match self.subject.compare(&bindings, self.may_be_pairwise) {
            SubjectMatch::Bound => return Ok(ChangeReply::Done),
            SubjectMatch::Conflict => return Err(Rejection::OtherOpenidSubject.into()),
            SubjectMatch::Unbound => {}
        }
        if bindings.len() >= OPENID_BINDINGS_MAX {
            bindings.remove(0);
        }
        bindings.push(OpenidBinding {
            subject: self.subject.clone(),
            bound_ms: applied.log_time_ms,
        });
        rows::write(txn, key::openid_bindings(self.account), &bindings);
        Ok(ChangeReply::Done)
    }
}

impl ResetOpenidSubjects {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut record = existing_account(txn, self.account)?;
        if delete_bindings(txn, self.account)? {
            record.end_sessions(applied.index.0);
            record.login_rules.tokens_revoked_ms = Some(applied.log_time_ms);
            rows::write(txn, key::account(self.account), &record);
            access::emit_access_event(txn, self.account);
        }
        Ok(ChangeReply::Done)
    }
}

/// Returns whether the account had bindings.
pub(super) fn delete_bindings(txn: &mut StateTxn<'_>, account: AccountId) -> Result<bool, ShelfError> {
    let has_bindings = txn.get(&key::openid_bindings(account))?.is_some();
    if has_bindings {
        txn.delete(key::openid_bindings(account));
    }
    Ok(has_bindings)
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;
    use crate::command::{BeginErasure, EndErasure, RemoveAccount, RestoreAccount};
    use crate::testing::{Replica, credential};

    fn ann() -> (Replica, AccountId) {
        let mut replica = Replica::with_domain("a.org").at_level(Level::OPENID_SUBJECTS);
        let account = replica.add_active_account("ann@a.org");
        (replica, account)
    }

    fn bind(account: AccountId, [issuer, client, subject]: [&str; 3], may_be_pairwise: bool) -> BindOpenidSubject {
        BindOpenidSubject {
            account,
            subject: OpenidSubject {
                issuer: issuer.to_owned(),
                client: client.to_owned(),
                subject: subject.to_owned(),
            },
            may_be_pairwise,
        }
    }

    fn bindings(replica: &Replica, account: AccountId) -> Vec<OpenidBinding> {
        rows::openid_bindings(&replica.view(), account).unwrap()
    }

    #[test]
    fn first_subject_of_an_issuer_keeps_the_account() {
        let (mut replica, account) = ann();
        for (subject, may_be_pairwise, is_accepted) in [
            (["old", "web", "ann"], false, true),
            (["old", "web", "ann"], false, true),
            (["old", "web", "eve"], true, false),
            (["old", "phone", "eve"], false, false),
            (["old", "phone", "ann"], false, true),
            (["old", "phone", "eve"], true, false),
            (["old", "laptop", "ann at laptop"], true, true),
            (["new", "web", "17"], false, true),
            (["new", "web", "ann"], false, false),
            (["old", "web", "17"], false, false),
        ] {
            let expected = if is_accepted {
                ChangeReply::Done
            } else {
                ChangeReply::Rejected(Rejection::OtherOpenidSubject)
            };
            assert_eq!(
                replica.apply(bind(account, subject, may_be_pairwise)),
                expected,
                "{subject:?}"
            );
        }
        assert_eq!(bindings(&replica, account).len(), 4);
    }

    #[test]
    fn many_clients_neither_grow_the_row_nor_free_the_account() {
        let (mut replica, account) = ann();
        for client in 0..2 * OPENID_BINDINGS_MAX {
            replica.apply_ok(bind(account, ["id", &client.to_string(), "ann"], false));
        }
        assert_eq!(bindings(&replica, account).len(), OPENID_BINDINGS_MAX);
        let refusal = replica.apply_rejected(bind(account, ["id", "0", "eve"], false));
        assert_eq!(refusal, Rejection::OtherOpenidSubject);
    }

    #[test]
    fn reset_frees_the_account_and_ends_its_sessions() {
        let (mut replica, account) = ann();
        let version = replica.account(account).credential_version;
        replica.apply_ok(ResetOpenidSubjects { account });
        assert_eq!(replica.account(account).credential_version, version);
        replica.apply_ok(bind(account, ["id", "web", "eve"], false));
        replica.apply_ok(ResetOpenidSubjects { account });
        assert!(replica.account(account).credential_version > version);
        replica.apply_ok(bind(account, ["id", "web", "ann"], false));
    }

    #[test]
    fn binding_survives_removal_but_not_erasure() {
        let (mut replica, account) = ann();
        replica.apply_ok(bind(account, ["id", "web", "ann"], false));
        replica.apply_ok(RemoveAccount { account });
        let credentials = vec![credential("new")];
        replica.apply_ok(RestoreAccount { account, credentials });
        let refusal = replica.apply_rejected(bind(account, ["id", "web", "eve"], false));
        assert_eq!(refusal, Rejection::OtherOpenidSubject);
        replica.apply_ok(RemoveAccount { account });
        let newcomer = replica.add_active_account("ann@a.org");
        replica.apply_ok(bind(newcomer, ["id", "web", "other ann"], false));
        replica.apply_ok(BeginErasure {
            account,
            retention_ms: 0,
        });
        replica.apply_ok(EndErasure { account });
        assert!(bindings(&replica, account).is_empty());
    }
}
