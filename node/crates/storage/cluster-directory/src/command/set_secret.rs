//! SetSecret: a node replaces a secret of the cluster, or reseals it.
//!
//! Invariants
//! - A new version is sealed only to the current keys of current nodes.
//! - If two senders have read the same version, only one of them succeeds.

use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_mail_out_level, ensure_node_keys_level, ensure_one_name_level};
use crate::limits::ENVELOPE_BYTES_MAX;
use crate::record::{SealedSecret, SecretName};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Stores the next version of a secret.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetSecret {
    /// The name of the secret.
    #[n(0)]
    pub name: SecretName,
    /// The next version of the secret.
    #[n(1)]
    pub secret: SealedSecret,
}

impl SetSecret {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        ensure_node_keys_level(applied)?;
        match self.name {
            SecretName::TicketKeys => {}
            SecretName::CertificateKeys => ensure_one_name_level(applied)?,
            SecretName::SrsKeys => ensure_mail_out_level(applied)?,
        }
        let (row, new) = (key::secret(self.name), &self.secret);
        let old: Option<SealedSecret> = rows::read(txn, &row)?;
        let mut sealed = new.envelopes.iter().map(|envelope| &envelope.sealed);
        if new.for_recovery.len() > ENVELOPE_BYTES_MAX || sealed.any(|bytes| bytes.len() > ENVELOPE_BYTES_MAX) {
            return Err(Rejection::too_many("octets of a sealed secret", ENVELOPE_BYTES_MAX).into());
        }
        if new.envelopes.is_empty() || !new.envelopes.is_sorted_by(|a, b| a.node < b.node) {
            let reason = "a secret needs envelopes in the order of their nodes".to_owned();
            return Err(Rejection::Unreadable { reason }.into());
        }
        if new.version != old.map_or(0, |old| old.version) + 1 {
            return Err(Rejection::KeysChanged.into());
        }
        for envelope in &new.envelopes {
            let current = rows::node(txn, envelope.node)?.and_then(|node| node.key);
            if current.is_none_or(|key| key.encryption != envelope.key) {
                return Err(Rejection::KeysChanged.into());
            }
        }
        rows::write(txn, row, new);
        Ok(ChangeReply::Done)
    }
}
