//! RecordImportedGrants: remembers which grants an import has read, so that the next one undoes no change. It gives no rights.

use mail_model::{AccountId, Level, MailboxName};
use minicbor::{Decode, Encode};

use crate::codec;
use crate::command::GroupCommand;
use crate::limits::IMPORTED_GRANTS_MAX;
use crate::record::{ImportedGrants, ObjectKind, ObjectValue};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::AccountTxn;

/// Replaces the record of one folder.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecordImportedGrants {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The name that the import gives the folder. The record outlives the mailbox.
    #[n(1)]
    pub folder: MailboxName,
    /// The record.
    #[n(2)]
    pub record: ImportedGrants,
}

impl GroupCommand for RecordImportedGrants {
    type Reply = ();

    fn level(&self) -> Level {
        Level::SHARING
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        let mut account = AccountTxn::begin(buffer, self.account)?;
        if self.record.grants.len() > IMPORTED_GRANTS_MAX || MailboxName::new(self.folder.as_str()).is_err() {
            return Err(Rejection::Malformed.into());
        }
        let value = ObjectValue(codec::encode(&self.record));
        account.set_object(ObjectKind::ImportedGrants, self.folder.as_str(), Some(&value));
        account.finish_quietly();
        Ok(())
    }
}
