//! Orders recipients by how often and how recently they were written to, and finds those that complete a text.

use std::collections::BTreeSet;
use std::sync::Arc;

use foldhash::HashMap;
use mail_message::fold_ignoring_accents;
use tokio::task::yield_now;

use super::spelling::{Match, Spelling};
use crate::limits::{MESSAGES_PER_YIELD, RECIPIENT_HALF_LIFE};

/// What some messages add to the rank of a recipient.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Usage {
    /// A new message counts 1, and an older one less.
    score: f64,
    messages: u32,
    last_seconds: i64,
}

impl Usage {
    pub(super) fn of_message(seconds: i64, now_seconds: i64) -> Self {
        let last_seconds = seconds.min(now_seconds).max(0);
        let age = (now_seconds - last_seconds) as f64 / RECIPIENT_HALF_LIFE.as_secs_f64();
        Self {
            score: (-age).exp2(),
            messages: 1,
            last_seconds,
        }
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.score += other.score;
        self.messages += other.messages;
        self.last_seconds = self.last_seconds.max(other.last_seconds);
    }
}

/// Somebody whom the account has written to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recipient {
    /// Empty if no message has one.
    pub name: String,
    /// The address, with its domain as A-labels.
    pub email: String,
    /// The messages to this address, under any name.
    pub messages: u32,
    /// When the last one was sent, in seconds since 1970.
    pub last_seconds: i64,
}

struct Entry {
    spelling: Arc<Spelling>,
    /// When this spelling was last used.
    last_seconds: i64,
    /// See [`Spelling::address`].
    address: String,
    /// That of all spellings of the address.
    total: Usage,
}

impl Entry {
    /// The worst match of the words; `None` if one is missing.
    fn find(&self, words: &[&str]) -> Option<Match> {
        let mut worst = Match::WordStart;
        for word in words {
            worst = worst.max(self.spelling.find(word)?);
        }
        Some(worst)
    }
}

/// All spellings, the best address first. Of one address, the newest name comes first.
pub struct Ranking(Vec<Entry>);

impl Ranking {
    pub(super) fn new(usages: Vec<(Arc<Spelling>, Usage)>) -> Self {
        let mut totals = HashMap::<String, Usage>::default();
        for (spelling, usage) in &usages {
            totals.entry(spelling.address()).or_default().merge(*usage);
        }
        let mut entries = Vec::with_capacity(usages.len());
        for (spelling, usage) in usages {
            let address = spelling.address();
            entries.push(Entry {
                spelling,
                last_seconds: usage.last_seconds,
                total: totals[&address],
                address,
            });
        }
        entries.sort_unstable_by(|one, other| {
            let (name, other_name) = (&one.spelling.name, &other.spelling.name);
            (other.total.score.total_cmp(&one.total.score))
                .then_with(|| one.address.cmp(&other.address))
                .then_with(|| name.is_empty().cmp(&other_name.is_empty()))
                .then_with(|| other.last_seconds.cmp(&one.last_seconds))
                .then_with(|| name.cmp(other_name))
        });
        Self(entries)
    }

    /// The best `limit` addresses that have each word of `text` in a name or in the address, ignoring case and accents. Those in
    /// which each begins a word come first. `hidden` has addresses in lower case.
    pub async fn suggest(&self, text: &str, hidden: &BTreeSet<String>, limit: usize) -> Vec<Recipient> {
        let text = fold_ignoring_accents(text);
        let words = words_of(&text);
        let (mut best, mut others) = (Vec::<&Entry>::new(), Vec::<&Entry>::new());
        for (number, entry) in (1_usize..).zip(&self.0) {
            if best.len() >= limit {
                break;
            }
            match entry.find(&words) {
                Some(_) if hidden.contains(&entry.address) => {}
                Some(Match::WordStart) => add_once(&mut best, entry, limit),
                Some(Match::Elsewhere) => add_once(&mut others, entry, limit),
                None => {}
            }
            if number.is_multiple_of(MESSAGES_PER_YIELD) {
                yield_now().await;
            }
        }
        for entry in others {
            add_once(&mut best, entry, limit);
        }
        let recipient = |entry: &Entry| Recipient {
            name: entry.spelling.name.clone(),
            email: entry.spelling.email.clone(),
            messages: entry.total.messages,
            last_seconds: entry.total.last_seconds,
        };
        best.into_iter().map(recipient).collect()
    }
}

/// Leaves out the punctuation of an address list, as in `"Lee, Ann" <ann@`.
fn words_of(text: &str) -> Vec<&str> {
    let words = text.split([' ', '"', ',', '<', '>']);
    words.filter(|word| !word.is_empty()).collect()
}

fn add_once<'a>(entries: &mut Vec<&'a Entry>, entry: &'a Entry, limit: usize) {
    if entries.len() < limit && entries.iter().all(|other| other.address != entry.address) {
        entries.push(entry);
    }
}
