//! ListMailboxes: all mailboxes and subscriptions of an account. The session does the pattern matching.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Level, MailboxId, ModSeq, Rights, SEPARATOR, SpecialUse, UidValidity};
use minicbor::{Decode, Encode};

use crate::key;
use crate::limits::SUBSCRIPTIONS_MAX;
use crate::query::{GroupQuery, Listing};
use crate::record::{MailboxRow, ReaderSettings, Restored};
use crate::rows::{Failure, Rows, missing};
use crate::state::{TOP, account_row, all_mailboxes, full_names, special_use_holders, use_of};

/// Lists an account's mailboxes and subscriptions.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListMailboxes {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

/// All mailboxes and subscriptions of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct MailboxList {
    /// Ordered by name, INBOX first.
    #[n(0)]
    pub mailboxes: Vec<MailboxInfo>,
    /// Subscribed names in order, whether or not there is a mailbox.
    #[n(1)]
    pub subscriptions: Vec<String>,
    /// Mailboxes with children: `\HasChildren`. SELECT does not query this, because it would take a scan.
    #[n(2)]
    pub parents: BTreeSet<MailboxId>,
    /// The mailbox of each special use, from level 3 on. [`MailboxList::uses_of`] works at every level.
    #[n(3)]
    pub special_use_mailboxes: Option<BTreeMap<SpecialUse, MailboxId>>,
}

impl MailboxList {
    /// A list of all mailboxes, without subscriptions.
    pub(super) fn of(rows: &BTreeMap<MailboxId, MailboxRow>, level: Level) -> Self {
        let mut mailboxes: Vec<_> = full_names(rows)
            .into_iter()
            .filter_map(|(id, name)| Some(MailboxInfo::new(rows.get(&id)?, name)))
            .collect();
        mailboxes.sort_by(|a, b| sort_key(&a.name).cmp(&sort_key(&b.name)));
        let parents = rows.values().map(|row| row.parent);
        Self {
            mailboxes,
            subscriptions: Vec::new(),
            special_use_mailboxes: (level >= Level::ACCOUNT_RULES).then(|| special_use_holders(rows)),
            parents: parents.filter(|parent| *parent != TOP).collect(),
        }
    }

    /// The mailbox of a name.
    #[must_use]
    pub fn by_name(&self, name: &str) -> Option<&MailboxInfo> {
        let index = self
            .mailboxes
            .binary_search_by(|info| sort_key(&info.name).cmp(&sort_key(name)));
        self.mailboxes.get(index.ok()?)
    }

    /// Returns the restored top-level mailbox that has this name or is an ancestor of it.
    #[must_use]
    pub fn restored_top(&self, name: &str) -> Option<&MailboxInfo> {
        let top = self.by_name(name.split(SEPARATOR).next()?)?;
        top.restored.is_some().then_some(top)
    }

    /// The top level of a name, if it is a restored mailbox that wildcards must skip.
    #[must_use]
    pub fn hidden_top(&self, name: &str) -> Option<&str> {
        let top = self.restored_top(name)?;
        (!top.restored?.is_visible).then_some(&top.name)
    }

    /// All mailboxes except restored ones.
    pub fn ordinary(&self) -> impl Iterator<Item = &MailboxInfo> {
        let all = self.mailboxes.iter();
        all.filter(|info| self.restored_top(&info.name).is_none())
    }

    /// Replaces the subscriptions by those of a reader.
    pub fn set_reader_subscriptions(&mut self, settings: &ReaderSettings) {
        let subscribed = (self.mailboxes.iter()).filter(|info| !info.no_select && settings.is_subscribed(info.id));
        self.subscriptions = subscribed.map(|info| info.name.clone()).collect();
        self.subscriptions.sort_unstable();
    }

    /// Whether a name is subscribed.
    #[must_use]
    pub fn is_subscribed(&self, name: &str) -> bool {
        self.subscriptions
            .binary_search_by(|subscription| subscription.as_str().cmp(name))
            .is_ok()
    }

    /// The attributes of a name.
    #[must_use]
    pub fn listing(&self, name: &str) -> Listing {
        let info = self.by_name(name);
        Listing {
            exists: info.is_some(),
            no_select: info.is_some_and(|info| info.no_select),
            has_children: info.is_some_and(|info| self.parents.contains(&info.id)),
            uses: info.into_iter().flat_map(|info| self.uses_of(info)).collect(),
            is_subscribed: self.is_subscribed(name),
        }
    }

    /// The special uses of one of the mailboxes.
    pub fn uses_of(&self, info: &MailboxInfo) -> impl Iterator<Item = SpecialUse> {
        SpecialUse::ALL
            .into_iter()
            .filter(move |special| match &self.special_use_mailboxes {
                Some(holders) => holders.get(special) == Some(&info.id),
                None => info.special_use == Some(*special),
            })
    }

    /// Whether users regard a mailbox as having this special use: the mailbox or an ancestor either has the use, or has a
    /// well-known name for it.
    #[must_use]
    pub fn is_regarded_as(&self, mailbox: &MailboxInfo, special: SpecialUse) -> bool {
        let mut all = self.mailboxes.iter();
        all.any(|other| is_at_or_below(mailbox, other) && self.has_use_or_its_name(other, special))
    }

    /// All mailboxes that [`Self::is_regarded_as`] is true for.
    #[must_use]
    pub fn all_regarded_as(&self, special: SpecialUse) -> Vec<&MailboxInfo> {
        let all = self.mailboxes.iter();
        let tops = Vec::from_iter(all.clone().filter(|info| self.has_use_or_its_name(info, special)));
        all.filter(|info| tops.iter().any(|top| is_at_or_below(info, top)))
            .collect()
    }

    fn has_use_or_its_name(&self, info: &MailboxInfo, special: SpecialUse) -> bool {
        let in_inbox = (info.name.strip_prefix("INBOX")).and_then(|rest| rest.strip_prefix(SEPARATOR));
        use_of(in_inbox.unwrap_or(&info.name)) == Some(special) || self.uses_of(info).any(|other| other == special)
    }
}

fn is_at_or_below(mailbox: &MailboxInfo, top: &MailboxInfo) -> bool {
    let rest = mailbox.name.strip_prefix(&top.name);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(SEPARATOR))
}

/// The sort key of a name.
fn sort_key(name: &str) -> (bool, &str) {
    (name != "INBOX", name)
}

/// What LIST, SELECT and STATUS say of a mailbox.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct MailboxInfo {
    /// MAILBOXID.
    #[n(0)]
    pub id: MailboxId,
    /// Its whole name.
    #[n(1)]
    pub name: String,
    /// The mailbox's special use. Only used below level 3.
    #[n(2)]
    special_use: Option<SpecialUse>,
    /// The mailbox only holds other mailboxes: `\Noselect`.
    #[n(3)]
    pub no_select: bool,
    /// UIDVALIDITY.
    #[n(5)]
    pub uid_validity: UidValidity,
    /// UIDNEXT; 2^32 when all UIDs are used.
    #[n(6)]
    pub uid_next: u64,
    /// MESSAGES.
    #[n(7)]
    pub messages: u32,
    /// The number of unseen messages: UNSEEN of STATUS.
    #[n(8)]
    pub unseen: u32,
    /// Messages with `\Deleted`.
    #[n(9)]
    pub deleted: u32,
    /// Bytes of its messages.
    #[n(10)]
    pub bytes: u64,
    /// HIGHESTMODSEQ.
    #[n(11)]
    pub highest_modseq: ModSeq,
    /// Messages from this UID on are recent for the next session.
    #[n(12)]
    pub first_recent: u64,
    /// Set on the top mailbox of a restored tree.
    #[n(13)]
    pub restored: Option<Restored>,
    /// The rights of the asker, unless that is the owner. From level 25 on.
    #[n(14)]
    reader_rights: Option<Rights>,
}

impl MailboxInfo {
    pub(crate) fn new(row: &MailboxRow, name: String) -> Self {
        Self {
            id: row.id,
            name,
            special_use: row.special_use,
            no_select: row.no_select,
            uid_validity: row.uid_validity,
            uid_next: row.uid_next,
            messages: row.messages,
            unseen: row.unseen,
            deleted: row.deleted,
            bytes: row.bytes,
            highest_modseq: row.highest_modseq,
            first_recent: row.first_recent,
            restored: row.restored,
            reader_rights: None,
        }
    }

    /// MYRIGHTS: what the asker may do in it.
    #[must_use]
    pub fn rights(&self) -> Rights {
        self.reader_rights.unwrap_or(Rights::ALL)
    }

    /// Checks beforehand what a command that needs these rights will check.
    ///
    /// # Errors
    /// The rejection that such a command gets.
    pub fn require(&self, needed: Rights) -> Result<(), crate::Rejection> {
        crate::state::require(self.rights(), needed)
    }

    /// Leaves what a reader with `rights` may know. No message is recent for a reader, and without `r` it seems empty.
    pub(super) fn limit_to(&mut self, rights: Rights) {
        if !rights.contains(Rights::READ) {
            (self.messages, self.unseen, self.deleted, self.bytes) = (0, 0, 0, 0);
            (self.uid_next, self.highest_modseq) = (1, ModSeq::default());
        }
        (self.reader_rights, self.first_recent, self.special_use) = (Some(rights), self.uid_next, None);
    }
}

impl GroupQuery for ListMailboxes {
    type Reply = MailboxList;

    fn run(&self, rows: &impl Rows, level: Level) -> Result<MailboxList, Failure> {
        account_row(rows, self.account)?;
        let list = MailboxList::of(&all_mailboxes(rows, self.account)?, level);
        let rows = rows.rows(&key::subscriptions(self.account), SUBSCRIPTIONS_MAX)?;
        let subscriptions = rows.iter().map(|(key, _)| {
            let name = std::str::from_utf8(key::after_account(key)).map_err(|_| missing("name of a subscription"));
            name.map(str::to_owned)
        });
        let subscriptions = subscriptions.collect::<Result<_, _>>()?;
        Ok(MailboxList { subscriptions, ..list })
    }
}
