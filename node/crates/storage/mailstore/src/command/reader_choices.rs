//! SetReaderChoices: a person subscribes to, orders, titles or colours a collection of another account. The choice is stored
//! in the person's own account and names ids, so it survives renaming and changes nothing for the owner.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::limits::{
    CALENDAR_COLOR_BYTES_MAX, COLLECTION_NAME_BYTES_MAX, READER_SETTINGS_BYTES_MAX, READER_SETTINGS_OWNERS_MAX,
};
use crate::record::{Collection, ReaderChoices, ReaderSettings};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::AccountTxn;
use crate::tables::AccountTable;
use crate::{codec, key};

/// Changes a reader's choices for one collection.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetReaderChoices {
    /// The reader's account.
    #[n(0)]
    pub account: AccountId,
    /// The account that has the collection.
    #[n(1)]
    pub owner: AccountId,
    /// The collection.
    #[n(2)]
    pub collection: Collection,
    /// The choices that change.
    #[n(3)]
    pub change: ReaderChoices,
}

impl GroupCommand for SetReaderChoices {
    type Reply = ();

    fn level(&self) -> Level {
        if self.change.color.is_some() || self.change.is_hidden.is_some() {
            return Level::CALENDARS;
        }
        self.collection.level()
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        let exceeds =
            |text: &Option<String>, bytes_max: usize| text.as_ref().is_some_and(|text| text.len() > bytes_max);
        if exceeds(&self.change.title, COLLECTION_NAME_BYTES_MAX)
            || exceeds(&self.change.color, CALENDAR_COLOR_BYTES_MAX)
        {
            return Err(Rejection::Limit(LimitKind::NameLength).into());
        }
        let txn = AccountTxn::begin(buffer, self.account)?;
        let row_key = key::sharing::reader_settings(self.account, self.owner);
        let stored: Option<ReaderSettings> = txn.buffer.row("reader settings", &row_key)?;
        let is_new_owner = stored.is_none();
        let mut settings = stored.unwrap_or_default();
        let old = settings.choices.remove(&self.collection).unwrap_or_default();
        let new = old.clone().changed_by(self.change.clone());
        if new == old {
            return Ok(());
        }
        if new != ReaderChoices::default() {
            settings.choices.insert(self.collection, new);
        }
        settings.changed_ms = txn.buffer.now_ms();
        while codec::encode(&settings).len() > READER_SETTINGS_BYTES_MAX {
            // The row has room for more mailboxes than an account can have, so the lowest ids are probably of deleted ones.
            let oldest = settings.choices.keys().copied().find(|other| *other != self.collection);
            match (self.collection, oldest) {
                (Collection::Mailbox(_), Some(oldest @ Collection::Mailbox(_))) => settings.choices.remove(&oldest),
                _ => return Err(Rejection::Limit(LimitKind::Subscriptions).into()),
            };
        }
        if is_new_owner {
            make_room(txn.buffer, self.account)?;
        }
        if settings.choices.is_empty() {
            txn.buffer.delete(row_key);
        } else {
            txn.buffer.put(row_key, &settings);
        }
        txn.finish();
        Ok(())
    }
}

/// Nothing tells a reader's group that a share has ended, so the row that has changed longest ago makes room for a new one.
fn make_room(buffer: &mut WriteBuffer<'_, '_>, reader: AccountId) -> Result<(), Failure> {
    let table = key::table_of_account(AccountTable::ReaderSettings, reader);
    let rows = buffer.rows(&table, READER_SETTINGS_OWNERS_MAX)?;
    if rows.len() < READER_SETTINGS_OWNERS_MAX {
        return Ok(());
    }
    let mut by_age = Vec::new();
    for (row_key, bytes) in rows {
        let settings: ReaderSettings = codec::decode("reader settings", &bytes)?;
        by_age.push((settings.changed_ms, row_key));
    }
    if let Some((_, oldest)) = by_age.into_iter().min() {
        buffer.delete(oldest);
    }
    Ok(())
}
