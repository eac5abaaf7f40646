//! ChangeAccountRecovery: verifies a recovery address, and resets a password by a link to it.
//!
//! Invariants
//! - A link works once, until it expires, and only while the account has the credential version of its creation.
//! - A reset keeps the second factor. Its sender has checked a code.
//! - An account gets at most [`RECOVERY_LINKS_MAX`] links within [`RECOVERY_LINK_TTL_MS`], however many nodes are asked. So
//!   while strangers use up that limit, the owner has a link that works.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, SetCredentials, existing_account};
use crate::limits::{RECOVERY_ADDRESS_BYTES_MAX, RECOVERY_LINK_TTL_MS, RECOVERY_LINKS_MAX};
use crate::record::{Account, AccountRecovery, Credential, RecoveryHash, RecoveryLink};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Changes the [`AccountRecovery`] of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeAccountRecovery {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The change.
    #[n(1)]
    pub step: RecoveryStep,
}

/// One change. A `hash` is that of a [`RecoveryLink`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
#[allow(missing_docs, reason = "each variant documents its fields")]
pub enum RecoveryStep {
    /// Creates the code that verifies `address`. `version` is the credential version of the owner's login.
    #[n(0)]
    Propose {
        #[n(0)]
        version: u64,
        #[n(1)]
        address: String,
        #[n(2)]
        hash: RecoveryHash,
    },
    /// Makes the proposed address the recovery address.
    #[n(1)]
    Verify {
        #[n(0)]
        hash: RecoveryHash,
    },
    /// Removes both addresses and their links. It may be repeated.
    #[n(2)]
    Remove,
    /// Creates the link that the sender will mail to `address`, which must still be the recovery address.
    #[n(3)]
    BeginReset {
        #[n(0)]
        address: String,
        #[n(1)]
        hash: RecoveryHash,
    },
    /// Sets the password, as [`SetCredentials`] does.
    #[n(4)]
    Reset {
        #[n(0)]
        hash: RecoveryHash,
        #[n(1)]
        credentials: Vec<Credential>,
    },
}

impl ChangeAccountRecovery {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let (account, now_ms) = (existing_account(txn, self.account)?, applied.log_time_ms);
        if self.step != RecoveryStep::Remove && !AccountRecovery::is_allowed(&account, &rows::policy(txn)?, now_ms) {
            return Err(Rejection::RecoveryNotAllowed.into());
        }
        let row = key::account_recovery(self.account);
        let mut recovery: AccountRecovery = rows::read(txn, &row)?.unwrap_or_default();
        match &self.step {
            RecoveryStep::Propose { version, address, hash } => {
                if *version != account.credential_version {
                    return Err(Rejection::PasswordChanged.into());
                }
                if address.len() > RECOVERY_ADDRESS_BYTES_MAX {
                    return Err(Rejection::too_many("octets of an address", RECOVERY_ADDRESS_BYTES_MAX).into());
                }
                recovery.proposed = Some((address.clone(), new_link(&mut recovery, &account, *hash, now_ms)?));
            }
            RecoveryStep::Verify { hash } => {
                let proposed = recovery
                    .proposed
                    .take_if(|(_, link)| link.is_valid(hash, &account, now_ms));
                let (address, _) = proposed.ok_or(Rejection::InvalidRecoveryLink)?;
                (recovery.verified, recovery.reset) = (Some((address, now_ms)), None);
            }
            // The times stay, so that a removal does not lift the limit.
            RecoveryStep::Remove => (recovery.verified, recovery.proposed, recovery.reset) = (None, None, None),
            RecoveryStep::BeginReset { address, hash } => {
                if recovery
                    .verified
                    .as_ref()
                    .is_none_or(|(verified, _)| verified != address)
                {
                    return Err(Rejection::RecoveryNotAllowed.into());
                }
                recovery.reset = Some(new_link(&mut recovery, &account, *hash, now_ms)?);
            }
            RecoveryStep::Reset { hash, credentials } => {
                let link = recovery.reset.take_if(|link| link.is_valid(hash, &account, now_ms));
                link.ok_or(Rejection::InvalidRecoveryLink)?;
                let (account, credentials) = (self.account, credentials.clone());
                SetCredentials { account, credentials }.apply(txn, applied)?;
            }
        }
        rows::write(txn, row, &recovery);
        Ok(ChangeReply::Done)
    }
}

fn new_link(
    recovery: &mut AccountRecovery,
    account: &Account,
    hash: RecoveryHash,
    now_ms: u64,
) -> Result<RecoveryLink, Rejection> {
    (recovery.created_ms).retain(|created_ms| now_ms.saturating_sub(*created_ms) < RECOVERY_LINK_TTL_MS);
    if recovery.created_ms.len() >= RECOVERY_LINKS_MAX {
        return Err(Rejection::too_many("links in an hour", RECOVERY_LINKS_MAX));
    }
    recovery.created_ms.push(now_ms);
    Ok(RecoveryLink {
        hash,
        version: account.credential_version,
        expires_ms: now_ms.saturating_add(RECOVERY_LINK_TTL_MS),
    })
}

/// Deletes the row of a removed account.
pub(super) fn delete_row(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), CommandError> {
    if txn.get(&key::account_recovery(account))?.is_some() {
        txn.delete(key::account_recovery(account));
    }
    Ok(())
}
