//! A selected mailbox as its client knows it from the responses alone (RFC 3501, sections 2.3.1 and 7.3 to 7.4).
//!
//! A session may show a stale state (DESIGN D6). But it shows nothing older than at its last fresh read, and a message's flags
//! never revert.

use std::collections::BTreeMap;

use super::account::{Claim, Fact, Line, MessageRef};
use super::command::{Cache, Flags, Key, Set};
use super::history::History;
use super::response::Fetched;
use super::{Breach, Rule, require};

/// One message of a view.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Entry {
    pub(super) slot: usize,
    pub(super) uid: Option<u32>,
    pub(super) flags: Option<Flags>,
    /// The server has not reported `flags`: the client assumes them from its silent STORE or its cache.
    pub(super) is_assumed: bool,
    /// The last MODSEQ, and the flags that came with it.
    pub(super) version: Option<(u64, Flags)>,
    is_recent: bool,
    /// The last step that observed this message's flags.
    last_flags_step: Option<usize>,
}

/// A cache that SELECT has updated. It is tracked until the client knows the UIDs of the view.
pub(super) struct Resync {
    /// The messages that must be in the view and have not been seen there yet.
    pub(super) expected: BTreeMap<u32, Option<Flags>>,
    /// The slots below this index existed when the mailbox was opened.
    pub(super) slots_end: usize,
}

/// A client's view of the selected mailbox.
#[derive(Default)]
pub(super) struct View {
    pub(super) name: String,
    pub(super) validity: u32,
    pub(super) is_read_only: bool,
    /// The transcript line of the SELECT that opened the view.
    pub(super) select_line: Line,
    /// The first line of the last command that had to show all acknowledged changes.
    pub(super) fresh_since: Line,
    pub(super) entries: Vec<Entry>,
    /// The count in the last RECENT response.
    pub(super) recent_count: u32,
    /// The UIDs that have left the view, in that order.
    pub(super) removed_uids: Vec<u32>,
    /// The HIGHESTMODSEQ that the SELECT reported.
    pub(super) first_modseq: u64,
    /// The client has been notified of every change up to this MODSEQ (RFC 7162, section 3.2).
    pub(super) modseq: u64,
    pub(super) resync: Option<Resync>,
}

impl View {
    pub(super) fn len(&self) -> u32 {
        u32::try_from(self.entries.len()).expect("a few messages")
    }

    /// The number of the first message whose UID the client does not know.
    pub(super) fn first_without_uid(&self) -> Option<u32> {
        let mut numbered = (1..).zip(&self.entries);
        numbered.find_map(|(number, entry)| entry.uid.is_none().then_some(number))
    }

    pub(super) fn position(&self, uid: u32) -> Option<usize> {
        self.entries.iter().position(|entry| entry.uid == Some(uid))
    }

    /// Returns the messages in a sequence set.
    pub(super) fn entries_in(&self, set: &Set) -> Vec<Entry> {
        let number = |seq: u32, entry: &Entry| if set.by_uid { entry.uid.unwrap_or(0) } else { seq };
        let last = self.entries.last().map_or(0, |entry| number(self.len(), entry));
        let numbered = (1..).zip(&self.entries);
        let named = numbered.filter(|(seq, entry)| set.has(number(*seq, entry), last));
        named.map(|(_, entry)| *entry).collect()
    }

    /// Returns what a QRESYNC client may cache after a command completes.
    pub(super) fn cache(&self) -> Option<Cache> {
        let messages = self.entries.iter().map(|entry| Some((entry.uid?, entry.flags)));
        Some(Cache {
            validity: self.validity,
            modseq: self.modseq,
            messages: messages.collect::<Option<_>>()?,
        })
    }

    pub(super) fn claim_gone(&self, rule: Rule, uid: u32, history: &mut History) {
        history.claim_by_now(rule, Claim::Gone(self.validity, vec![uid]));
    }

    /// Claims that the view is the whole mailbox.
    pub(super) fn snapshot(&self, may_include_expunged: bool, uid_next_min: u32) -> Claim {
        let messages = self
            .entries
            .iter()
            .map(|entry| (MessageRef::Slot(entry.slot), entry.flags));
        Claim::Snapshot {
            validity: self.validity,
            messages: messages.collect(),
            may_include_expunged,
            uid_next_min,
        }
    }

    fn claim(&mut self, rule: Rule, index: usize, fact: Fact, history: &mut History) {
        let entry = &mut self.entries[index];
        let claim = Claim::Message(self.validity, MessageRef::Slot(entry.slot), fact);
        if matches!(fact, Fact::Flags(_) | Fact::Flag(..)) {
            entry.last_flags_step = Some(history.claim(rule, self.fresh_since, entry.last_flags_step, claim));
        } else {
            history.claim(rule, self.fresh_since, None, claim);
        }
    }

    fn index_of(&self, number: u32) -> Result<usize, Breach> {
        require!(number <= self.len(), Numbers, "the session has {} messages", self.len());
        Ok(number as usize - 1)
    }

    pub(super) fn exists(&mut self, count: u32, history: &mut History) -> Result<(), Breach> {
        require!(count >= self.len(), Numbers, "EXISTS shrinks from {}", self.len());
        while self.len() < count {
            self.entries.push(Entry {
                slot: history.slots.len(),
                ..Entry::default()
            });
            history.slots.push(None);
            self.claim(Rule::Existence, self.entries.len() - 1, Fact::Exists, history);
        }
        Ok(())
    }

    pub(super) fn expunge(&mut self, number: u32, history: &mut History) -> Result<(), Breach> {
        let index = self.index_of(number)?;
        if let Some(uid) = self.entries.remove(index).uid {
            self.record_removal(uid, history);
        }
        Ok(())
    }

    /// VANISHED may name a message that the client knows only from EXISTS. For the sequence numbers, it does not matter which of
    /// the UID-less entries at that position is removed. Removing the first ensures that no other entry is assigned the UID of a
    /// later message.
    pub(super) fn vanish(&mut self, uid: u32, history: &mut History) -> Result<(), Breach> {
        let previous_index = self
            .entries
            .iter()
            .rposition(|entry| entry.uid.is_some_and(|other_uid| other_uid < uid));
        let index = self
            .position(uid)
            .unwrap_or(previous_index.map_or(0, |previous_index| previous_index + 1));
        let is_candidate = self
            .entries
            .get(index)
            .is_some_and(|entry| entry.uid.is_none_or(|other_uid| other_uid == uid));
        require!(
            is_candidate && !self.removed_uids.contains(&uid),
            Numbers,
            "the session has no UID {uid}"
        );
        self.entries.remove(index);
        self.record_removal(uid, history);
        Ok(())
    }

    fn record_removal(&mut self, uid: u32, history: &mut History) {
        self.removed_uids.push(uid);
        self.forget(uid);
        self.claim_gone(Rule::Existence, uid, history);
    }

    /// Removes a message from the client's cache.
    pub(super) fn forget(&mut self, uid: u32) {
        if let Some(resync) = &mut self.resync {
            resync.expected.remove(&uid);
        }
    }

    /// Processes a FETCH response. Returns the slot of the message.
    pub(super) fn fetch(&mut self, number: u32, fetched: &Fetched, history: &mut History) -> Result<usize, Breach> {
        let index = self.index_of(number)?;
        if let Some(uid) = fetched.uid {
            self.learn_uid(index, uid, fetched.flags.is_some(), history)?;
        }
        if let Some(content) = fetched.content {
            self.claim(Rule::Content, index, Fact::Is(content), history);
            if let (Some(id), Some(thread)) = (&fetched.email_id, &fetched.thread_id) {
                history.report.count("EMAILID");
                history.email_ids.record(content, id, thread)?;
            }
        }
        let Some(flags) = fetched.flags else {
            return Ok(self.entries[index].slot);
        };
        self.claim(Rule::Flags, index, Fact::Flags(flags), history);
        let entry = &mut self.entries[index];
        (entry.flags, entry.is_assumed, entry.is_recent) = (Some(flags), false, fetched.is_recent);
        let Entry { slot, uid, .. } = *entry;
        if let Some(uid) = uid {
            // EXAMINE shows `\Recent` without clearing it (RFC 3501, section 6.3.2).
            if fetched.is_recent && !self.is_read_only {
                let first = *history.recent.entry((self.validity, uid)).or_insert(self.select_line);
                require!(
                    first == self.select_line,
                    Recent,
                    "UID {uid} is recent since line {first}, too"
                );
            }
            if let Some(modseq) = fetched.modseq {
                self.record_version(index, uid, (modseq, flags), history);
            }
        }
        Ok(slot)
    }

    fn learn_uid(&mut self, index: usize, uid: u32, has_flags: bool, history: &mut History) -> Result<(), Breach> {
        if let Some(known_uid) = self.entries[index].uid {
            require!(known_uid == uid, Numbers, "this number had UID {known_uid}");
            return Ok(());
        }
        let (before, after) = self.entries.split_at(index);
        let ascends = before.iter().filter_map(|entry| entry.uid).all(|other| other < uid)
            && after.iter().filter_map(|entry| entry.uid).all(|other| other > uid);
        require!(ascends, Numbers, "UIDs do not ascend with the sequence numbers");
        require!(!self.removed_uids.contains(&uid), Numbers, "UID {uid} was expunged");
        let entry = &mut self.entries[index];
        (entry.uid, history.slots[entry.slot]) = (Some(uid), Some(uid));
        let Some(resync) = &mut self.resync else { return Ok(()) };
        match resync.expected.remove(&uid) {
            Some(cached) => (entry.flags, entry.is_assumed) = (cached, true),
            // SELECT did not report this new message. Only a concurrent expunge can explain that.
            None if !has_flags && entry.slot < resync.slots_end => self.claim_gone(Rule::Resync, uid, history),
            None => {}
        }
        Ok(())
    }

    /// Records and checks a message's MODSEQ (RFC 7162, section 3.1). The RFC says nothing about the MODSEQ of an expunged
    /// message.
    fn record_version(&mut self, index: usize, uid: u32, (modseq, flags): (u64, Flags), history: &mut History) {
        let before = self.entries[index].version.replace((modseq, flags));
        let has_decreased = before.is_some_and(|(before, _)| modseq < before);
        let is_ambiguous = *history.versions.entry((self.validity, uid, modseq)).or_insert(flags) != flags;
        if has_decreased || is_ambiguous {
            self.claim_gone(Rule::ModSeq, uid, history);
        }
        let highest = history.modseqs.entry(self.validity).or_default();
        *highest = modseq.max(*highest);
    }

    /// Once the client knows all UIDs, its cache must have no message that the view lacks.
    pub(super) fn end_resync(&mut self) -> Result<(), Breach> {
        if self.first_without_uid().is_none()
            && let Some(Resync { expected, .. }) = self.resync.take()
        {
            let uids = expected.keys();
            require!(
                expected.is_empty(),
                Resync,
                "the client was not told that {uids:?} are gone"
            );
        }
        Ok(())
    }

    /// RECENT counts the messages with `\Recent`, as far as the client knows their flags.
    pub(super) fn check_recent(&self) -> Result<(), Breach> {
        let reported = self
            .entries
            .iter()
            .filter(|entry| entry.flags.is_some() && !entry.is_assumed);
        let (recent, others): (Vec<&Entry>, _) = reported.partition(|entry| entry.is_recent);
        let possible = recent.len()..=self.entries.len() - others.len();
        let count = self.recent_count as usize;
        require!(
            possible.contains(&count),
            Recent,
            "RECENT is {count}, and not in {possible:?}"
        );
        Ok(())
    }

    /// Checks the result of SEARCH.
    pub(super) fn check_search(
        &mut self,
        key: &Key,
        by_uid: bool,
        found: &[u32],
        history: &mut History,
    ) -> Result<(), Breach> {
        let numbers: Vec<Option<u32>> = if by_uid {
            self.entries.iter().map(|entry| entry.uid).collect()
        } else {
            (1..=self.len()).map(Some).collect()
        };
        let are_known = numbers.contains(&None) || found.iter().all(|number| numbers.contains(&Some(*number)));
        require!(
            are_known,
            Search,
            "SEARCH finds a message that the session does not have"
        );
        for (index, number) in numbers.into_iter().enumerate() {
            let Some(number) = number else { continue };
            let (entry, is_found) = (self.entries[index], found.contains(&number));
            match (key, entry.flags.filter(|_| !entry.is_assumed)) {
                (Key::Within(set), _) => {
                    let is_named = self.entries_in(set).iter().any(|named| named.slot == entry.slot);
                    require!(is_found == is_named, Search, "SEARCH is wrong about message {number}");
                }
                (Key::Flag(flag, is_wanted), Some(reported_flags)) => {
                    let matches = reported_flags.has(*flag) == *is_wanted;
                    require!(
                        is_found == matches,
                        Search,
                        "the session has shown {reported_flags:?} for {number}"
                    );
                }
                (Key::Flag(flag, is_wanted), None) => {
                    self.claim(Rule::Search, index, Fact::Flag(*flag, is_found == *is_wanted), history);
                }
                (Key::Subject(content), _) if is_found => self.claim(Rule::Search, index, Fact::Is(*content), history),
                (Key::Subject(content), _) => self.claim(Rule::Search, index, Fact::IsNot(*content), history),
            }
        }
        Ok(())
    }
}
