//! The names of index files: `GROUP-ACCOUNT/MAILBOX-UIDVALIDITY/FIRST-LAST`.

use std::path::PathBuf;
use std::str::FromStr;

use mail_model::{AccountId, GroupId, MailboxId};
use mailstore::Account;
use mailstore::query::MailboxInfo;

/// Incremented whenever a message gets other records or texts than before.
const CONTENT_VERSION: u32 = 2;

/// Identifies the files of an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct AccountKey {
    /// The group that has the account.
    pub group: GroupId,
    /// The account.
    pub account: AccountId,
}

impl AccountKey {
    /// The key of an account.
    #[must_use]
    pub fn of(account: &Account) -> Self {
        Self {
            group: account.group(),
            account: account.id(),
        }
    }

    pub(super) fn parse(name: &str) -> Option<Self> {
        let (group, account) = parse_pair(name)?;
        Some(Self {
            group: GroupId(group),
            account: AccountId(account),
        })
    }

    pub(super) fn path(self) -> PathBuf {
        format!("{}-{}", self.group.0, self.account.0).into()
    }
}

/// Identifies the files of a mailbox.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct MailboxKey {
    /// The account that has the mailbox.
    pub account: AccountKey,
    /// The mailbox.
    pub mailbox: MailboxId,
    uid_validity: u32,
}

impl MailboxKey {
    /// The key of a mailbox.
    #[must_use]
    pub fn new(account: AccountKey, info: &MailboxInfo) -> Self {
        Self {
            account,
            mailbox: info.id,
            uid_validity: info.uid_validity.get(),
        }
    }

    pub(super) fn parse(account: AccountKey, name: &str) -> Option<Self> {
        let (mailbox, uid_validity) = parse_pair(name)?;
        Some(Self {
            account,
            mailbox: MailboxId(mailbox),
            uid_validity,
        })
    }

    pub(super) fn path(self) -> PathBuf {
        self.account
            .path()
            .join(format!("{}-{}", self.mailbox.0, self.uid_validity))
    }

    /// Each segment of the mailbox contains this label, so that a file in the wrong place is not used.
    #[must_use]
    pub fn label(self) -> String {
        format!("content {CONTENT_VERSION}; {}", self.path().display())
    }
}

/// The UIDs that a file covers, which are also its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UidSpan {
    /// The lowest UID.
    pub first: u32,
    /// The highest UID.
    pub last: u32,
}

impl UidSpan {
    pub(super) fn parse(name: &str) -> Option<Self> {
        let (first, last) = parse_pair(name)?;
        (1..=last).contains(&first).then_some(Self { first, last })
    }

    pub(super) fn path(self, mailbox: MailboxKey) -> PathBuf {
        mailbox.path().join(format!("{}-{}", self.first, self.last))
    }
}

fn parse_pair<A: FromStr, B: FromStr>(name: &str) -> Option<(A, B)> {
    let (first, second) = name.split_once('-')?;
    Some((first.parse().ok()?, second.parse().ok()?))
}
