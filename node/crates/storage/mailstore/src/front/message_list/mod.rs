//! The messages of a mailbox in the order of UIDs, as a value that is cheap to clone, change and compare.
//!
//! A list consists of chunks, which its clones share. A change copies the table of chunks and the chunks that it touches. A chunk
//! has a column each for UIDs, flags and keywords, so a change of flags copies neither UIDs nor keywords.
//!
//! Invariants
//! - UIDs ascend. A change to one list never shows in a clone.
//! - A chunk has 1 to [`LIST_CHUNK_MESSAGES`] messages. Two adjacent chunks together have more than half of that number.
//!
//! Must not know: groups, sessions.

#[cfg(feature = "testing")]
mod testing;

use std::cmp::Ordering;
use std::sync::Arc;

use mail_model::{SystemFlags, Uid};

use crate::limits::{LIST_CHUNK_MESSAGES, LIST_KEYWORD_LOOKBACK};
use crate::record::{HotRow, KeywordBits};

/// The keywords of a message that has none.
pub static NO_KEYWORDS: KeywordBits = KeywordBits::NONE;

/// One message as a client knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ViewEntry<'a> {
    /// Its UID.
    pub uid: Uid,
    /// System flags.
    pub flags: SystemFlags,
    /// Keywords by their numbers.
    pub keywords: &'a KeywordBits,
}

impl<'a> ViewEntry<'a> {
    pub(super) fn new(uid: Uid, hot: &'a HotRow) -> Self {
        let (flags, keywords) = (hot.flags, &hot.keywords);
        Self { uid, flags, keywords }
    }
}

/// A change to a list.
#[derive(Clone, Copy, Debug)]
pub enum Edit<'a> {
    /// Adds a message, or replaces its flags and keywords.
    Put(ViewEntry<'a>),
    /// Removes a message, if the list has it.
    Remove(Uid),
}

/// How a newer list differs from an older one. Positions are those in the older one.
#[derive(Clone, Copy, Debug)]
pub enum Difference<'a> {
    /// Only the newer list has this message.
    Added(ViewEntry<'a>),
    /// The message at this position has new flags or keywords.
    Changed(usize, ViewEntry<'a>),
    /// Only the older list has the message at this position.
    Removed(usize, Uid),
}

impl<'a> Difference<'a> {
    /// The edit that applies this difference to the older list.
    pub fn edit(self) -> Edit<'a> {
        match self {
            Self::Added(entry) | Self::Changed(_, entry) => Edit::Put(entry),
            Self::Removed(_, uid) => Edit::Remove(uid),
        }
    }
}

/// The keywords of a chunk's messages. Messages beyond the end of the column have none.
#[derive(Clone, Debug, Default)]
struct KeywordColumn(Vec<Option<Arc<KeywordBits>>>);

impl KeywordColumn {
    fn get(&self, index: usize) -> Option<&Arc<KeywordBits>> {
        self.0.get(index)?.as_ref()
    }

    fn set(&mut self, index: usize, keywords: &KeywordBits) {
        self.0.resize(self.0.len().max(index + 1), None);
        self.0[index] = (!keywords.is_empty()).then(|| {
            let mut preceding = self.0[..index].iter().rev().take(LIST_KEYWORD_LOOKBACK).flatten();
            let shared = preceding.find(|candidate| candidate.as_ref() == keywords);
            shared.cloned().unwrap_or_else(|| Arc::new(keywords.clone()))
        });
    }
}

#[derive(Clone, Debug)]
struct Chunk {
    uids: Arc<Vec<Uid>>,
    flags: Vec<SystemFlags>,
    keywords: Arc<KeywordColumn>,
}

impl Chunk {
    fn len(&self) -> usize {
        self.flags.len()
    }

    fn entry(&self, index: usize) -> ViewEntry<'_> {
        ViewEntry {
            uid: self.uids[index],
            flags: self.flags[index],
            keywords: self.keywords.get(index).map_or(&NO_KEYWORDS, Arc::as_ref),
        }
    }

    fn entries(&self) -> impl Iterator<Item = ViewEntry<'_>> {
        (0..self.len()).map(|index| self.entry(index))
    }

    fn set(&mut self, index: usize, entry: ViewEntry<'_>) {
        self.flags[index] = entry.flags;
        if self.entry(index).keywords != entry.keywords {
            Arc::make_mut(&mut self.keywords).set(index, entry.keywords);
        }
    }

    fn insert(&mut self, index: usize, entry: ViewEntry<'_>) {
        Arc::make_mut(&mut self.uids).insert(index, entry.uid);
        self.flags.insert(index, entry.flags);
        if index < self.keywords.0.len() {
            Arc::make_mut(&mut self.keywords).0.insert(index, None);
        }
        self.set(index, entry);
    }

    fn remove(&mut self, index: usize) {
        Arc::make_mut(&mut self.uids).remove(index);
        self.flags.remove(index);
        if index < self.keywords.0.len() {
            Arc::make_mut(&mut self.keywords).0.remove(index);
        }
    }

    /// Returns how many consecutive messages, starting at `start`, equal the messages of `other` starting at `other_start`.
    fn common_prefix_len(&self, start: usize, other: &Self, other_start: usize) -> usize {
        if std::ptr::eq(self, other) && start == other_start {
            return self.len() - start;
        }
        let ours = self.uids[start..].iter().zip(&self.flags[start..]);
        let theirs = other.uids[other_start..].iter().zip(&other.flags[other_start..]);
        let same_keywords = |step| self.keywords.get(start + step) == other.keywords.get(other_start + step);
        let pairs = ours.zip(theirs).enumerate();
        pairs
            .take_while(|(step, (ours, theirs))| ours == theirs && same_keywords(*step))
            .count()
    }
}

/// A row of the table of chunks.
#[derive(Clone, Debug)]
struct Slot {
    /// The position of the chunk's first message.
    start: usize,
    chunk: Arc<Chunk>,
}

/// A copy-on-write list of messages in UID order. Positions count from 0.
#[derive(Clone, Debug, Default)]
pub struct MessageList {
    slots: Arc<[Slot]>,
    len: usize,
}

impl MessageList {
    /// Builds a list from slots: merges adjacent small chunks, and computes the start position of each slot.
    fn from_slots(mut slots: Vec<Slot>) -> Self {
        slots.dedup_by(|next, slot| {
            let are_small = slot.chunk.len() + next.chunk.len() <= LIST_CHUNK_MESSAGES / 2;
            if are_small {
                *slot = slot_of(slot.chunk.entries().chain(next.chunk.entries()));
            }
            are_small
        });
        let mut len = 0;
        for slot in &mut slots {
            slot.start = len;
            len += slot.chunk.len();
        }
        let slots = slots.into();
        Self { slots, len }
    }

    /// How many messages it has.
    #[must_use]
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether it has none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// The message at a position.
    #[must_use]
    pub fn get(&self, position: usize) -> Option<ViewEntry<'_>> {
        let messages_after = self.len.checked_sub(position)?.checked_sub(1)?;
        // The messages before and after `position` each need a minimum number of chunks. With full chunks, one or two candidate
        // slots remain.
        let slots =
            &self.slots[position / LIST_CHUNK_MESSAGES..self.slots.len() - messages_after / LIST_CHUNK_MESSAGES];
        let slot = &slots[slots[1..].partition_point(|slot| slot.start <= position)];
        Some(slot.chunk.entry(position - slot.start))
    }

    /// The message with the highest UID.
    #[must_use]
    pub fn last(&self) -> Option<ViewEntry<'_>> {
        self.get(self.len.checked_sub(1)?)
    }

    /// All messages.
    pub fn iter(&self) -> impl Iterator<Item = ViewEntry<'_>> {
        self.slots.iter().flat_map(|slot| slot.chunk.entries())
    }

    /// How many messages have a UID below `end`.
    #[must_use]
    pub fn count_below(&self, end: u64) -> usize {
        let is_below = |uid: &Uid| u64::from(uid.get()) < end;
        let slots = &self.slots[..self.slots.partition_point(|slot| is_below(&slot.chunk.uids[0]))];
        slots
            .last()
            .map_or(0, |slot| slot.start + slot.chunk.uids.partition_point(is_below))
    }

    /// The position of a message.
    #[must_use]
    pub fn position(&self, uid: Uid) -> Option<usize> {
        let slot = self.slots.get(slot_for(&self.slots, uid))?;
        Some(slot.start + slot.chunk.uids.binary_search(&uid).ok()?)
    }

    /// The position of the first message without `\Seen`.
    pub fn first_unseen(&self) -> Option<usize> {
        let is_unseen = |flags: &SystemFlags| !flags.contains(SystemFlags::SEEN);
        let in_slot = |slot: &Slot| Some(slot.start + slot.chunk.flags.iter().position(is_unseen)?);
        self.slots.iter().find_map(in_slot)
    }

    /// Whether one list is a clone of the other.
    pub(super) fn is_clone_of(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.slots, &other.slots)
    }

    /// This list after some edits, which may come in any order of UIDs.
    pub fn edited<'a>(&self, edits: impl Iterator<Item = Edit<'a>>) -> Self {
        let mut slots = None;
        for edit in edits {
            let slots = slots.get_or_insert_with(|| self.slots.to_vec());
            match edit {
                Edit::Put(entry) => put(slots, entry),
                Edit::Remove(uid) => remove(slots, uid),
            }
        }
        slots.map_or_else(|| self.clone(), Self::from_slots)
    }

    /// The same messages, in the chunks of `other` wherever those are equal.
    pub fn sharing_with(&self, other: &Self) -> Self {
        let shared = self.slots.iter().map(|ours| {
            let len = ours.chunk.len();
            let is_equal =
                |theirs: &&Slot| theirs.chunk.len() == len && ours.chunk.common_prefix_len(0, &theirs.chunk, 0) == len;
            let theirs = other.slots.get(slot_for(&other.slots, ours.chunk.uids[0]));
            theirs.filter(is_equal).unwrap_or(ours).clone()
        });
        Self::from_slots(shared.collect())
    }

    /// What differs in `newer`, in the order of UIDs. Shared chunks are not read.
    pub fn differences<'a>(&'a self, newer: &'a Self) -> impl Iterator<Item = Difference<'a>> {
        let [mut old, mut new] = [self, newer].map(|list| Cursor {
            slots: &list.slots,
            offset: 0,
        });
        std::iter::from_fn(move || {
            old.skip_common(&mut new);
            let order = match (old.peek(), new.peek()) {
                (Some(old), Some(new)) => old.cmp(&new),
                (Some(_), None) => Ordering::Less,
                (None, _) => Ordering::Greater,
            };
            match order {
                Ordering::Less => old
                    .take()
                    .map(|(position, entry)| Difference::Removed(position, entry.uid)),
                Ordering::Equal => Some(Difference::Changed(old.take()?.0, new.take()?.1)),
                Ordering::Greater => Some(Difference::Added(new.take()?.1)),
            }
        })
    }
}

/// Returns the index of the slot that contains `uid`, or into which `uid` would be inserted.
fn slot_for(slots: &[Slot], uid: Uid) -> usize {
    slots
        .partition_point(|slot| slot.chunk.uids[0] <= uid)
        .saturating_sub(1)
}

fn slot_of<'a>(entries: impl IntoIterator<Item = ViewEntry<'a>>) -> Slot {
    let mut builder = ListBuilder::default();
    entries.into_iter().for_each(|entry| builder.push(entry));
    builder.take_slot()
}

fn put(slots: &mut Vec<Slot>, entry: ViewEntry<'_>) {
    let index = slot_for(slots, entry.uid);
    let is_last = index + 1 == slots.len();
    let Some(Slot { chunk, .. }) = slots.get_mut(index) else {
        return slots.push(slot_of([entry]));
    };
    match chunk.uids.binary_search(&entry.uid) {
        Ok(position) if chunk.entry(position) == entry => {}
        Ok(position) => Arc::make_mut(chunk).set(position, entry),
        Err(position) if chunk.len() < LIST_CHUNK_MESSAGES => Arc::make_mut(chunk).insert(position, entry),
        Err(LIST_CHUNK_MESSAGES) if is_last => slots.push(slot_of([entry])),
        Err(_) => {
            let half = LIST_CHUNK_MESSAGES / 2;
            let halves = [slot_of(chunk.entries().take(half)), slot_of(chunk.entries().skip(half))];
            slots.splice(index..=index, halves);
            put(slots, entry);
        }
    }
}

fn remove(slots: &mut Vec<Slot>, uid: Uid) {
    let index = slot_for(slots, uid);
    let Some(Slot { chunk, .. }) = slots.get_mut(index) else {
        return;
    };
    match chunk.uids.binary_search(&uid) {
        Ok(_) if chunk.len() == 1 => drop(slots.remove(index)),
        Ok(position) => Arc::make_mut(chunk).remove(position),
        Err(_) => {}
    }
}

/// The remainder of a list, starting at message `offset` of the first slot.
struct Cursor<'a> {
    slots: &'a [Slot],
    offset: usize,
}

impl<'a> Cursor<'a> {
    fn peek(&self) -> Option<Uid> {
        Some(self.slots.first()?.chunk.uids[self.offset])
    }

    fn take(&mut self) -> Option<(usize, ViewEntry<'a>)> {
        let (slot, offset) = (self.slots.first()?, self.offset);
        self.advance(1);
        Some((slot.start + offset, slot.chunk.entry(offset)))
    }

    fn advance(&mut self, steps: usize) {
        self.offset += steps;
        if self.offset == self.slots[0].chunk.len() {
            (self.slots, self.offset) = (&self.slots[1..], 0);
        }
    }

    fn skip_common(&mut self, other: &mut Self) {
        while let (Some(ours), Some(theirs)) = (self.slots.first(), other.slots.first()) {
            let common = ours.chunk.common_prefix_len(self.offset, &theirs.chunk, other.offset);
            if common == 0 {
                break;
            }
            self.advance(common);
            other.advance(common);
        }
    }
}

/// Builds a list from messages in UID order.
#[derive(Default)]
pub struct ListBuilder {
    slots: Vec<Slot>,
    uids: Vec<Uid>,
    flags: Vec<SystemFlags>,
    keywords: KeywordColumn,
}

impl ListBuilder {
    /// Reserves capacity for `messages` more messages.
    pub(super) fn reserve(&mut self, messages: usize) {
        let messages = messages.min(LIST_CHUNK_MESSAGES - self.uids.len());
        self.uids.reserve_exact(messages);
        self.flags.reserve_exact(messages);
    }

    /// Adds a message, whose UID must be higher than all earlier ones.
    #[inline]
    pub fn push(&mut self, entry: ViewEntry<'_>) {
        if self.uids.len() == LIST_CHUNK_MESSAGES {
            self.end_chunk();
            self.reserve(LIST_CHUNK_MESSAGES);
        }
        if !entry.keywords.is_empty() {
            self.keywords.set(self.uids.len(), entry.keywords);
        }
        self.uids.push(entry.uid);
        self.flags.push(entry.flags);
    }

    /// Adds `first`, and a message with the next UID and the same keywords for each byte of `flags`.
    #[inline]
    pub(super) fn push_run(&mut self, mut first: ViewEntry<'_>, mut flags: &[u8]) {
        self.push(first);
        while !flags.is_empty() {
            let (fitting, rest) = flags.split_at(flags.len().min(LIST_CHUNK_MESSAGES - self.uids.len()));
            let (base, count) = (first.uid.0, fitting.len() as u32 + 1);
            let keywords = self.keywords.get(self.uids.len() - 1).cloned();
            self.uids.extend((1..count).map(|step| Uid(base.saturating_add(step))));
            self.flags.extend(fitting.iter().copied().map(SystemFlags::from_bits));
            if keywords.is_some() {
                self.keywords.0.resize(self.uids.len(), keywords);
            }
            // The next message begins a new chunk.
            let Some((next, rest)) = rest.split_first() else { break };
            (first.uid, first.flags) = (Uid(base.saturating_add(count)), SystemFlags::from_bits(*next));
            self.push(first);
            flags = rest;
        }
    }

    /// Adds the messages of another builder.
    pub(super) fn append(&mut self, mut other: Self) {
        self.end_chunk();
        other.end_chunk();
        self.slots.append(&mut other.slots);
    }

    /// Returns the list of the added messages.
    pub fn finish(mut self) -> MessageList {
        self.end_chunk();
        MessageList::from_slots(self.slots)
    }

    fn end_chunk(&mut self) {
        if !self.uids.is_empty() {
            let slot = self.take_slot();
            self.slots.push(slot);
        }
    }

    fn take_slot(&mut self) -> Slot {
        let chunk = Arc::new(Chunk {
            uids: Arc::new(std::mem::take(&mut self.uids)),
            flags: std::mem::take(&mut self.flags),
            keywords: Arc::new(std::mem::take(&mut self.keywords)),
        });
        Slot { start: 0, chunk }
    }
}
