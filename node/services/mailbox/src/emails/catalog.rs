//! The emails, threads and mailboxes of an account in memory.
//!
//! Invariant: a catalog depends only on its state, not on whether it was loaded or has followed the log.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashMap;
use mail_model::{EmailId, FlagSet, Keyword, MailboxId, SpecialUse, SystemFlags, ThreadId, Uid};
use mailstore::query::MailboxProperties;
use mailstore::record::{CopyId, CopyRow, LogHead, Snooze};

use super::counts::{Counts, thread_counts};

/// A system flag or a keyword.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Label {
    /// A system flag.
    Flag(SystemFlags),
    /// A keyword.
    Keyword(Keyword),
}

/// One message of an email.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EmailCopy {
    /// Its mailbox.
    pub mailbox: MailboxId,
    /// Its UID.
    pub uid: Uid,
    /// Its thread, date, size and flags.
    pub row: CopyRow,
    /// Whether its mailbox is a restored one.
    is_restored: bool,
}

/// All visible messages with one EMAILID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Email {
    /// The EMAILID.
    pub id: EmailId,
    /// By mailbox and UID. Never empty.
    copies: Vec<EmailCopy>,
}

/// Orders emails by the time of their arrival. From level 22 on, the ids of one second ascend in that order.
pub(super) type DateKey = (i64, EmailId);

/// Orders emails by some time, and then by their arrival.
pub(super) type TimeKey = (i64, DateKey);

impl Email {
    /// `email` with one copy set or removed; `None` if no copy is left.
    pub(super) fn with_copy(email: Option<Self>, id: CopyId, row: Option<CopyRow>, catalog: &Catalog) -> Option<Self> {
        let (mut copies, mailbox, uid) = (email.map(|email| email.copies).unwrap_or_default(), id.mailbox, id.uid);
        let is_restored = catalog.mailboxes.get(&mailbox).is_some_and(|it| it.is_restored);
        let copy = |row| EmailCopy {
            mailbox,
            uid,
            row,
            is_restored,
        };
        let position = copies.binary_search_by_key(&(mailbox, uid), |copy| (copy.mailbox, copy.uid));
        match (position, row) {
            (Ok(index), Some(row)) => copies[index].row = row,
            (Ok(index), None) => drop(copies.remove(index)),
            (Err(_), Some(row)) if copies.is_empty() => copies = vec![copy(row)],
            (Err(index), Some(row)) => copies.insert(index, copy(row)),
            (Err(_), None) => {}
        }
        (!copies.is_empty()).then_some(Self { id: id.email, copies })
    }

    /// The copy from which its content, thread, date and size are read.
    #[must_use]
    pub fn first(&self) -> &EmailCopy {
        &self.copies[0]
    }

    /// Its thread.
    #[must_use]
    pub fn thread(&self) -> ThreadId {
        self.first().row.thread
    }

    /// Its mailboxes, ascending.
    pub fn mailboxes(&self) -> impl Iterator<Item = MailboxId> + Clone {
        (self.copies.chunk_by(|one, next| one.mailbox == next.mailbox)).map(|copies| copies[0].mailbox)
    }

    /// The copies that decide its flags and keywords. A restored copy has those of the past, so it counts only without another.
    pub(super) fn current_copies(&self) -> impl Iterator<Item = &EmailCopy> + Clone {
        let is_restored = self.copies.iter().all(|copy| copy.is_restored);
        self.copies.iter().filter(move |copy| copy.is_restored == is_restored)
    }

    /// `\Seen` if every copy has it, and each other flag that some copy has.
    #[must_use]
    pub fn system_flags(&self) -> SystemFlags {
        let flags = self.current_copies().map(|copy| copy.row.flags);
        let union = flags.clone().fold(SystemFlags::NONE, |union, flags| union | flags);
        if flags.into_iter().all(|flags| flags.contains(SystemFlags::SEEN)) {
            union
        } else {
            union.without(SystemFlags::SEEN)
        }
    }

    /// The snooze of a copy that is waiting, or else of the one that has woken last.
    #[must_use]
    pub fn snooze(&self) -> Option<Snooze> {
        self.snoozed_copy().map(|(_, snooze)| snooze)
    }

    fn snoozed_copy(&self) -> Option<(MailboxId, Snooze)> {
        let snoozes = (self.current_copies()).filter_map(|copy| Some((copy.mailbox, copy.row.snooze()?)));
        snoozes.max_by_key(|(_, snooze)| (snooze.is_pending(), snooze.until))
    }

    /// When it wakes or has woken. With a mailbox, only if it waits there, or has returned there.
    pub(super) fn snoozed_until(&self, mailbox: Option<MailboxId>) -> Option<i64> {
        let (current, snooze) = self.snoozed_copy()?;
        let counts_in = if snooze.has_woken { snooze.target } else { current };
        mailbox
            .is_none_or(|mailbox| mailbox == counts_in)
            .then_some(snooze.until)
    }

    /// Its place in the order by [`Self::snoozed_until`], which is by its arrival if it has no such time.
    pub(super) fn snooze_key(&self, mailbox: Option<MailboxId>) -> TimeKey {
        let date_key = self.date_key();
        (self.snoozed_until(mailbox).unwrap_or(date_key.0), date_key)
    }

    pub(super) fn has_same_places(&self, other: &Self) -> bool {
        let place = |copy: &EmailCopy| (copy.mailbox, copy.uid);
        self.copies.iter().map(place).eq(other.copies.iter().map(place))
    }

    fn date_key(&self) -> DateKey {
        (self.first().row.received, self.id)
    }
}

/// An account at one state.
#[derive(Clone, Default)]
pub struct Catalog {
    /// The state.
    pub log: LogHead,
    /// The mailboxes that it is limited to; `None` for the whole account.
    pub scope: Option<BTreeSet<MailboxId>>,
    /// The visible mailboxes.
    pub mailboxes: BTreeMap<MailboxId, MailboxProperties>,
    /// The keywords of each mailbox by their numbers, as far as the emails use them.
    pub(super) keywords: HashMap<MailboxId, Vec<Keyword>>,
    pub(super) by_date: BTreeMap<DateKey, Email>,
    /// The emails that are snoozed or have been, by the time of that.
    pub(super) snoozed: BTreeSet<TimeKey>,
    dates: HashMap<EmailId, i64>,
    /// The members of each thread, ascending.
    threads: HashMap<ThreadId, Vec<DateKey>>,
    counts: HashMap<MailboxId, Counts>,
    trash: Option<MailboxId>,
    /// The copies of all emails.
    copies: usize,
}

impl Catalog {
    /// The email with this id.
    #[must_use]
    pub fn email(&self, id: EmailId) -> Option<&Email> {
        self.by_date.get(&(*self.dates.get(&id)?, id))
    }

    /// All emails, the oldest first.
    pub fn emails(&self) -> impl DoubleEndedIterator<Item = &Email> + ExactSizeIterator {
        self.by_date.values()
    }

    /// The emails of a thread, the oldest first. None if there is no such thread.
    pub fn thread(&self, id: ThreadId) -> impl Iterator<Item = &Email> + Clone {
        let members = self.threads.get(&id).into_iter().flatten();
        members.filter_map(|key| self.by_date.get(key))
    }

    /// All threads, in no order.
    pub fn threads(&self) -> impl ExactSizeIterator<Item = ThreadId> {
        self.threads.keys().copied()
    }

    /// The number of its messages and mailboxes, with which its memory grows.
    pub fn size(&self) -> usize {
        self.copies + self.mailboxes.len()
    }

    /// The counts of a mailbox.
    #[must_use]
    pub fn counts(&self, mailbox: MailboxId) -> Counts {
        self.counts.get(&mailbox).copied().unwrap_or_default()
    }

    /// The flags of an email, and each keyword that some copy has.
    #[must_use]
    pub fn flags(&self, email: &Email) -> FlagSet {
        let mut flags = FlagSet::from(email.system_flags());
        self.keywords_of(email)
            .for_each(|keyword| flags.add_keyword(keyword.clone()));
        flags
    }

    /// Whether [`Self::flags`] has `label`.
    #[must_use]
    pub fn has(&self, email: &Email, label: &Label) -> bool {
        match label {
            Label::Flag(flag) => email.system_flags().contains(*flag),
            Label::Keyword(keyword) => self.keywords_of(email).any(|other| other == keyword),
        }
    }

    fn keywords_of<'a>(&'a self, email: &'a Email) -> impl Iterator<Item = &'a Keyword> {
        email.current_copies().flat_map(|copy| {
            let numbers = copy.row.keywords.iter();
            numbers.filter_map(|number| self.keywords.get(&copy.mailbox)?.get(number))
        })
    }

    pub(super) fn set_mailboxes(&mut self, mailboxes: Vec<MailboxProperties>) {
        let trash = mailboxes.iter().find(|it| it.special_use == Some(SpecialUse::Trash));
        let trash = trash.map(|mailbox| mailbox.id);
        self.mailboxes = mailboxes.into_iter().map(|mailbox| (mailbox.id, mailbox)).collect();
        self.keywords.retain(|id, _| self.mailboxes.contains_key(id));
        if std::mem::replace(&mut self.trash, trash) != trash {
            self.counts.clear();
            self.count(&self.threads().collect(), 1);
        }
    }

    /// Sets or removes copies, in order. A copy in a mailbox that the catalog lacks is removed.
    pub(super) fn set_copies(&mut self, copies: Vec<(CopyId, Option<CopyRow>)>) {
        let mut changed = HashMap::<EmailId, Option<Email>>::default();
        for (id, row) in copies {
            let email = changed.entry(id.email).or_insert_with(|| self.email(id.email).cloned());
            let row = row.filter(|_| self.mailboxes.contains_key(&id.mailbox));
            *email = Email::with_copy(email.take(), id, row, self);
        }
        let old = changed.keys().filter_map(|id| self.email(*id));
        let mut old = Vec::from_iter(old.map(|email| (email.date_key(), email.thread())));
        let mut new = Vec::from_iter(changed.into_values().flatten());
        let threads = BTreeSet::from_iter(old.iter().map(|it| it.1).chain(new.iter().map(Email::thread)));
        // In this order the members of a long thread change at its end, so they are not shifted again and again.
        old.sort_unstable();
        new.sort_by_cached_key(Email::date_key);
        self.count(&threads, -1);
        for ((_, id), _) in old.into_iter().rev() {
            self.remove(id);
        }
        for email in new {
            self.insert(email);
        }
        self.count(&threads, 1);
    }

    fn remove(&mut self, id: EmailId) -> Option<Email> {
        let key = (self.dates.remove(&id)?, id);
        let email = self.by_date.remove(&key)?;
        self.copies -= email.copies.len();
        if let Some(snooze) = email.snooze() {
            self.snoozed.remove(&(snooze.until, key));
        }
        let members = self.threads.get_mut(&email.thread())?;
        members.remove(members.binary_search(&key).ok()?);
        if members.is_empty() {
            self.threads.remove(&email.thread());
        }
        Some(email)
    }

    fn insert(&mut self, email: Email) {
        let key = email.date_key();
        let members = self
            .threads
            .entry(email.thread())
            .or_insert_with(|| Vec::with_capacity(1));
        members.insert(members.partition_point(|member| *member < key), key);
        self.dates.insert(email.id, key.0);
        self.copies += email.copies.len();
        self.snoozed.extend(email.snooze().map(|snooze| (snooze.until, key)));
        self.by_date.insert(key, email);
    }

    /// Adds what `threads` contribute to the counts, times `sign`.
    fn count(&mut self, threads: &BTreeSet<ThreadId>, sign: i32) {
        for thread in threads {
            for (mailbox, counts) in thread_counts(self.thread(*thread), self.trash) {
                self.counts.entry(mailbox).or_default().add(counts, sign);
            }
        }
    }
}
