//! StartChangeLog: gives an account a change log, and indexes its messages by EMAILID. Each entry indexes a bounded number of
//! them. Changes in between keep their own rows up to date, so the steps need no lock.
//!
//! From level 22 on it also lets JMAP show the restored mailboxes of an account, once that has had a restore.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::key;
use crate::limits::MESSAGES_PER_COMMAND;
use crate::record::{LogHead, LogState, MailboxRow};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{TOP, account_row, all_mailboxes, copy_row_of, has_restored_to_show, log_gap, special_use_holders};
use crate::tables::AccountTable;

/// Takes the next step. Replies whether the log is complete.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct StartChangeLog {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl GroupCommand for StartChangeLog {
    type Reply = bool;

    fn level(&self) -> Level {
        Level::JMAP
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        show_restored(buffer, self.account)?;
        let (account, mut row) = (self.account, account_row(buffer, self.account)?);
        let mut head = match row.change_log.take() {
            Some(head) => head,
            None => LogHead {
                last: LogState {
                    epoch: buffer.now_ms(),
                    position: 0,
                },
                special_uses: special_use_holders(&all_mailboxes(buffer, account)?),
                next_to_index: Some((TOP, 0)),
                ..LogHead::default()
            },
        };
        let Some((mailbox, uid)) = head.next_to_index.take() else {
            return Ok(true);
        };
        let mut range = key::table_of_account(AccountTable::Hot, account);
        range.from = key::hot_rows_from(account, mailbox, uid).from;
        for (number, (row_key, hot)) in buffer.rows(&range, MESSAGES_PER_COMMAND + 1)?.into_iter().enumerate() {
            let place = key::mailbox_of(&row_key).zip(key::uid_of(&row_key));
            let (mailbox, uid) = place.ok_or_else(|| missing("uid of a hot row"))?;
            if number == MESSAGES_PER_COMMAND {
                head.next_to_index = Some((mailbox, uid.get()));
            } else {
                let (id, copy) = copy_row_of(buffer, account, (mailbox, uid), &hot)?;
                buffer.put(key::email_copy(account, id), &copy);
            }
        }
        let is_complete = head.is_complete();
        row.change_log = Some(head);
        buffer.put(key::account(account), &row);
        Ok(is_complete)
    }
}

fn show_restored(buffer: &mut WriteBuffer<'_, '_>, account: AccountId) -> Result<(), Failure> {
    let mut row = account_row(buffer, account)?;
    if !has_restored_to_show(&row, buffer.level()) {
        return Ok(());
    }
    row.restores.get_or_insert_default().are_in_jmap = true;
    let appears = |row: &MailboxRow| row.restored.is_some_and(|restored| restored.is_visible);
    if all_mailboxes(buffer, account)?.values().any(appears) {
        row.change_log = row.change_log.take().map(|head| log_gap(buffer, account, head));
    }
    buffer.put(key::account(account), &row);
    Ok(())
}
