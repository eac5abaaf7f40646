//! Queries on the [change log](crate::record::LogHead) of an account, and on its messages by EMAILID. From level 18 on.

use mail_model::{AccountId, Level, MailboxId, SpecialUse};
use minicbor::{Decode, Encode};
use replication::KeyRange;

use crate::limits::PAGE_ROWS;
use crate::query::{GetAccount, GroupQuery, Quota};
use crate::record::{CollectionsHead, CopyId, CopyRow, DataKind, LogEntry, LogHead, LogState, ShareNotificationIds};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, missing};
use crate::state::{
    TOP, Visibility, account_row, all_mailboxes, complete_log, full_names, has_restored_to_show, visibility,
};
use crate::tables::AccountTable;
use crate::{codec, key};

/// Reads the head of the log.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetLogHead {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Whether to read the mailboxes too.
    #[n(1)]
    pub with_mailboxes: bool,
    /// Leaves them out if their properties are in this state.
    #[n(2)]
    pub known_mailboxes: Option<LogState>,
    /// Whether to compute [`AccountStates::versions`]. From level 25 on.
    #[cbor(n(3), skip_if = "std::ops::Not::not")]
    pub with_versions: bool,
}

/// An account at one moment.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AccountStates {
    /// Its log.
    #[n(0)]
    pub log: LogHead,
    /// Its usage, and the version of its scripts.
    #[n(1)]
    pub quota: Quota,
    /// Its visible mailboxes, if they were asked for and are not known.
    #[n(2)]
    pub mailboxes: Option<Vec<MailboxProperties>>,
    /// Its address books, if it has ever changed them.
    #[n(3)]
    pub contacts: Option<CollectionsHead>,
    /// Whether restored mailboxes stay hidden until the next `StartChangeLog`. From level 22 on.
    #[cbor(n(4), skip_if = "std::ops::Not::not")]
    pub has_restored_to_show: bool,
    /// Its share notifications, if it has ever had one. From level 25 on.
    #[n(5)]
    pub share_notifications: Option<ShareNotificationIds>,
    /// Only for a reader without `lr` on the whole account who has asked for them. From level 25 on.
    #[n(6)]
    pub versions: Option<VisibleVersions>,
    /// Its calendars, if it has ever changed them. From level 28 on.
    #[n(7)]
    pub calendars: Option<CollectionsHead>,
}

/// Digests of the collections on which a reader has `lr`. Changes in other collections leave them as they are.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct VisibleVersions {
    /// Of the mailboxes, without their messages.
    #[n(0)]
    pub mailbox_properties: u64,
    /// Of the messages and their flags.
    #[n(1)]
    pub messages: u64,
    /// Changes when a message is added.
    #[n(2)]
    pub arrivals: u64,
    /// Of the address books and their cards.
    #[n(3)]
    pub contacts: u64,
    /// Of the calendars and their events. Below level 28 it is 0.
    #[cbor(n(4), skip_if = "is_zero")]
    pub calendars: u64,
}

fn is_zero(number: &u64) -> bool {
    *number == 0
}

/// A mailbox without its counts.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct MailboxProperties {
    /// Its id.
    #[n(0)]
    pub id: MailboxId,
    /// `None` at the top level.
    #[n(1)]
    pub parent: Option<MailboxId>,
    /// The last part of its name.
    #[n(2)]
    pub leaf: String,
    /// The first of its special uses.
    #[n(3)]
    pub special_use: Option<SpecialUse>,
    /// It only holds other mailboxes.
    #[n(4)]
    pub no_select: bool,
    /// Whether its name is subscribed.
    #[n(5)]
    pub is_subscribed: bool,
    /// Where clients list it.
    #[n(6)]
    pub sort_order: u32,
    /// Whether it is a restored mailbox, which takes nothing new and expires. From level 22 on.
    #[cbor(n(7), skip_if = "std::ops::Not::not")]
    pub is_restored: bool,
}

impl GroupQuery for GetLogHead {
    type Reply = AccountStates;

    fn run(&self, rows: &impl Rows, level: Level) -> Result<AccountStates, Failure> {
        let (account, log) = (self.account, complete_log(rows, self.account)?);
        let is_known = self.known_mailboxes == Some(log.state(DataKind::MailboxProperties));
        let mailboxes = (self.with_mailboxes && !is_known).then(|| mailbox_properties(rows, account, &log));
        let row = account_row(rows, account)?;
        Ok(AccountStates {
            quota: GetAccount { account }.run(rows, level)?,
            mailboxes: mailboxes.transpose()?,
            contacts: row.contacts,
            calendars: row.calendars,
            share_notifications: row.share_notifications,
            has_restored_to_show: has_restored_to_show(&row, level),
            versions: None,
            log,
        })
    }
}

fn mailbox_properties(rows: &impl Rows, account: AccountId, log: &LogHead) -> Result<Vec<MailboxProperties>, Failure> {
    let (mailboxes, mut list) = (all_mailboxes(rows, account)?, Vec::new());
    let has_restored = mailboxes.values().any(|row| row.restored.is_some());
    for (id, name) in full_names(&mailboxes) {
        let shown = if has_restored {
            visibility(rows, account, id)?
        } else {
            Visibility::Ordinary
        };
        if shown == Visibility::Hidden {
            continue;
        }
        let (row, mut uses) = (&mailboxes[&id], log.special_uses.iter());
        list.push(MailboxProperties {
            id,
            parent: (row.parent != TOP).then_some(row.parent),
            leaf: row.leaf.clone(),
            special_use: uses.find(|(_, holder)| **holder == id).map(|(special, _)| *special),
            no_select: row.no_select,
            is_subscribed: rows.bytes(&key::subscription(account, &name))?.is_some(),
            sort_order: row.sort_order.unwrap_or(0),
            is_restored: shown == Visibility::Restored,
        });
    }
    Ok(list)
}

/// Reads a page of the entries after a state.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetLogEntries {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The state.
    #[n(1)]
    pub since: LogState,
    /// The position of the last entry to read.
    #[n(2)]
    pub until: u64,
}

impl GroupQuery for GetLogEntries {
    type Reply = Vec<LogEntry>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Vec<LogEntry>, Failure> {
        let (log, LogState { epoch, position }) = (complete_log(rows, self.account)?, self.since);
        if epoch != log.last.epoch || position < log.floor || position >= self.until || self.until > log.last.position {
            return Err(Rejection::ChangesUnknown.into());
        }
        let [from, to] = [position, self.until].map(|position| key::log_entry(self.account, position + 1));
        let entries = rows.rows(&KeyRange::new(from, to), PAGE_ROWS)?;
        if entries.is_empty() {
            return Err(missing("entry of the change log"));
        }
        let entries = entries.iter().map(|(_, bytes)| codec::decode("log entry", bytes));
        Ok(entries.collect::<Result<_, _>>()?)
    }
}

/// Reads a page of the copies that have no `\Deleted`, whatever their mailbox.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetCopies {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The last copy of the previous page.
    #[n(1)]
    pub after: Option<CopyId>,
}

impl GroupQuery for GetCopies {
    /// The copies, and where the page ends unless it is the last.
    type Reply = (Vec<(CopyId, CopyRow)>, Option<CopyId>);

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let table = key::table_of_account(AccountTable::EmailCopy, self.account);
        let range = key::after(table, self.after.map(|id| key::email_copy(self.account, id)));
        let mut copies = Vec::new();
        for (row_key, bytes) in rows.rows(&range, PAGE_ROWS)? {
            let id = key::email_copy_of(&row_key).ok_or_else(|| missing("id of a copy"))?;
            copies.push((id, codec::decode::<CopyRow>("copy row", &bytes)?));
        }
        let end = copies.get(PAGE_ROWS - 1).map(|(id, _)| *id);
        copies.retain(|(_, row)| row.is_visible());
        Ok((copies, end))
    }
}
