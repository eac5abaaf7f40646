//! The keywords that the emails of a catalog have, with their counts.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashMap;
use mail_model::{MailboxId, SystemFlags};
use tokio::task::yield_now;

use super::{Catalog, Email};
use crate::limits::MESSAGES_PER_YIELD;

/// How many emails have a keyword.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KeywordCounts {
    /// All of them.
    pub emails: u32,
    /// Those that are neither seen nor drafts.
    pub unread_emails: u32,
}

/// The counts so far. Each mailbox numbers its keywords itself, so the tally gives them common indexes.
#[derive(Default)]
struct Tally {
    /// The index of each keyword, in lower case.
    indexes: BTreeMap<String, usize>,
    /// The indexes of a mailbox's keywords, by their numbers.
    by_mailbox: HashMap<MailboxId, Vec<usize>>,
    /// `None` while no email has the keyword.
    counts: Vec<Option<KeywordCounts>>,
    /// The indexes of the current email's keywords.
    current: Vec<usize>,
}

impl Tally {
    fn new(catalog: &Catalog) -> Self {
        let mut tally = Self::default();
        for (mailbox, keywords) in &catalog.keywords {
            let indexes = tally.by_mailbox.entry(*mailbox).or_default();
            for keyword in keywords {
                let (name, next) = (keyword.as_str().to_ascii_lowercase(), tally.indexes.len());
                indexes.push(*tally.indexes.entry(name).or_insert(next));
            }
        }
        tally.counts = vec![None; tally.indexes.len()];
        tally
    }

    fn add(&mut self, email: &Email, excluded: &BTreeSet<MailboxId>) {
        self.current.clear();
        for copy in email.current_copies() {
            for number in copy.row.keywords.iter() {
                let indexes = self.by_mailbox.get(&copy.mailbox);
                self.current
                    .extend(indexes.and_then(|indexes| indexes.get(number)).copied());
            }
        }
        if self.current.is_empty() {
            return;
        }
        self.current.sort_unstable();
        self.current.dedup();
        let (flags, is_counted) = (
            email.system_flags(),
            email.mailboxes().any(|id| !excluded.contains(&id)),
        );
        let is_unread = !flags.contains(SystemFlags::SEEN) && !flags.contains(SystemFlags::DRAFT);
        for index in &self.current {
            let counts = self.counts[*index].get_or_insert_default();
            counts.emails += u32::from(is_counted);
            counts.unread_emails += u32::from(is_counted && is_unread);
        }
    }

    fn finish(self) -> Vec<(String, KeywordCounts)> {
        let Self { indexes, counts, .. } = self;
        let used = indexes
            .into_iter()
            .filter_map(|(name, index)| Some((name, counts[index]?)));
        used.collect()
    }
}

impl Catalog {
    /// Each keyword that some email has, in lower case and ascending. The counts leave out the emails that are only in `excluded`
    /// mailboxes.
    pub async fn keyword_counts(&self, excluded: &BTreeSet<MailboxId>) -> Vec<(String, KeywordCounts)> {
        let mut tally = Tally::new(self);
        if tally.indexes.is_empty() {
            return Vec::new();
        }
        for (number, email) in (1_usize..).zip(self.emails()) {
            tally.add(email, excluded);
            if number.is_multiple_of(MESSAGES_PER_YIELD) {
                yield_now().await;
            }
        }
        tally.finish()
    }
}
