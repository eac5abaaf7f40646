//! Adds and removes LDAP applications, and replaces their passwords.

use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_entry_name, require_cluster};
use crate::record::Application;
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Adds an application, or gives it a new password.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetApplication {
    /// The application.
    #[n(0)]
    pub name: String,
    /// The UUID of a new application; `None` for one that exists.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub new_uuid: Option<[u8; 16]>,
    /// See [`Application::password_sha256`].
    #[cbor(n(2), with = "minicbor::bytes")]
    pub password_sha256: [u8; 32],
}

/// Removes an application.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoveApplication {
    /// The application.
    #[n(0)]
    pub name: String,
}

impl SetApplication {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        ensure_entry_name(&self.name)?;
        let (name, password_sha256) = (self.name.clone(), self.password_sha256);
        let row = key::application(&name);
        let application = match (rows::read::<Application>(txn, &row)?, self.new_uuid) {
            (None, None) => return Err(Rejection::NoSuchApplication { name }.into()),
            (Some(_), Some(_)) => return Err(Rejection::ApplicationExists { name }.into()),
            (Some(before), None) => Application {
                password_sha256,
                ..before
            },
            (None, Some(uuid)) => Application {
                uuid,
                name,
                password_sha256,
                created_ms: applied.log_time_ms,
            },
        };
        rows::write(txn, row, &application);
        Ok(ChangeReply::Done)
    }
}

impl RemoveApplication {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let (name, row) = (self.name.clone(), key::application(&self.name));
        rows::read::<Application>(txn, &row)?.ok_or(Rejection::NoSuchApplication { name })?;
        txn.delete(row);
        Ok(ChangeReply::Done)
    }
}
