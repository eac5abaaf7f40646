//! A dictionary: the sorted words of one scope, and the posting list of each.
//!
//! A lookup decodes each chunk of words that its filter does not rule out, to a text with a [`SEPARATOR`] before and after each
//! word. It scans that for its terms, so it finds parts of words as quickly as whole words.
//!
//! Words are stored with their accents. A lookup that ignores accents removes them from the decoded chunk, so both kinds of search
//! share all words and posting lists.

use std::collections::hash_map::Entry;

use foldhash::HashMap;
use mail_message::{ACCENT_RULES_VERSION, Accents, ends_in_partial_letter, find_folded, is_accent, remove_accents};
use memchr::memmem::Finder;
use memchr::{memchr, memchr_iter, memrchr};

use crate::bit_stream::{BitReader, BitWriter};
use crate::bitset::Bitset;
use crate::format::{Chunk, ContainerReader, ContainerWriter, DictionaryChunks, Error, PackedChunk, Source, chunk_of};
use crate::limits::{CHUNK_BYTES, POSTINGS_CHUNK_BYTES, WORD_CHARACTERS_MAX};
use crate::query::{Matches, Query};
use crate::{front_coding, gram_filter, postings};

/// Occurs in no word.
pub(crate) const SEPARATOR: char = '\0';
pub(crate) const SEPARATOR_BYTE: u8 = SEPARATOR as u8;
/// Memory of a word under construction, apart from its letters and postings.
const WORD_OVERHEAD_BYTES: usize = 96;

/// The part of a message that a dictionary covers. The order is part of the format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// See [`mail_message::TextPlace::Header`].
    Header,
    /// See [`mail_message::TextPlace::Body`].
    Body,
    /// The subject in the envelope.
    Subject,
    /// The From addresses in the envelope.
    From,
    /// The To addresses in the envelope.
    To,
    /// The Cc addresses in the envelope.
    Cc,
    /// The Bcc addresses in the envelope.
    Bcc,
}

impl Scope {
    /// All scopes, in their order.
    pub const ALL: [Self; 7] = [
        Self::Header,
        Self::Body,
        Self::Subject,
        Self::From,
        Self::To,
        Self::Cc,
        Self::Bcc,
    ];
}

/// A key that needs no pointer for most words, since following one would be a cache miss for each word of a message.
#[derive(PartialEq, Eq, Hash)]
enum Word {
    /// Filled up with separators.
    Short([u8; 16]),
    Long(Box<[u8]>),
}

impl Word {
    fn new(word: &[u8]) -> Self {
        let mut short = [SEPARATOR_BYTE; 16];
        let Some(start) = short.get_mut(..word.len()) else {
            return Self::Long(word.into());
        };
        start.copy_from_slice(word);
        Self::Short(short)
    }

    /// Sorts like [`Self::bytes`], and is quicker.
    fn padded_bytes(&self) -> &[u8] {
        match self {
            Self::Short(bytes) => bytes,
            Self::Long(bytes) => bytes,
        }
    }

    fn bytes(&self) -> &[u8] {
        let padded = self.padded_bytes();
        &padded[..memchr(SEPARATOR_BYTE, padded).unwrap_or(padded.len())]
    }
}

/// The messages that have a word. Most words have only one, which then takes no allocation.
struct Postings {
    earlier: Vec<u16>,
    last: u16,
}

/// Messages must be added in ascending order.
#[derive(Default)]
pub(crate) struct DictionaryWriter {
    postings: HashMap<Word, Postings>,
    incomplete: Vec<u16>,
    memory_bytes: usize,
}

impl DictionaryWriter {
    pub(crate) fn add(&mut self, word: &[u8], messages: &[u16]) {
        let Some((&last, earlier)) = messages.split_last() else {
            return;
        };
        match self.postings.entry(Word::new(word)) {
            Entry::Occupied(entry) if entry.get().last == last => return,
            Entry::Occupied(entry) => {
                let postings = entry.into_mut();
                postings.earlier.push(std::mem::replace(&mut postings.last, last));
                postings.earlier.extend(earlier);
            }
            Entry::Vacant(entry) => {
                self.memory_bytes += word.len() + WORD_OVERHEAD_BYTES;
                let earlier = earlier.to_vec();
                entry.insert(Postings { earlier, last });
            }
        }
        self.memory_bytes += size_of_val(messages);
    }

    pub(crate) fn mark_incomplete(&mut self, message: u16) {
        if self.incomplete.last() != Some(&message) {
            self.incomplete.push(message);
        }
    }

    pub(crate) fn memory_bytes(&self) -> usize {
        self.memory_bytes
    }

    pub(crate) fn finish(self, messages: u32, container: &mut ContainerWriter) -> DictionaryChunks {
        let mut entries = Vec::from_iter(self.postings);
        entries.sort_unstable_by(|(one, _), (other, _)| one.padded_bytes().cmp(other.padded_bytes()));
        let (mut word_chunks, mut filters, mut list_chunks) = (Vec::new(), Vec::new(), Vec::new());
        let (mut coded, mut text, mut previous, mut first_word) = (Vec::new(), vec![SEPARATOR_BYTE], &[][..], 0);
        let (mut lists, mut list, mut first_list) = (BitWriter::default(), Vec::new(), 0);
        for (count, (word, Postings { earlier, last })) in (1..).zip(&entries) {
            front_coding::encode(previous, word.bytes(), &mut coded);
            previous = word.bytes();
            text.extend_from_slice(previous);
            text.push(SEPARATOR_BYTE);
            if text.len() >= CHUNK_BYTES || count == entries.len() {
                word_chunks.push(PackedChunk::entropy_coded(first_word, &std::mem::take(&mut coded)));
                filters.push(PackedChunk::plain(first_word, filter_of(&text)));
                text.truncate(1);
                (previous, first_word) = (&[], count);
            }
            list.clone_from(earlier);
            list.push(*last);
            postings::write(&mut lists, &list, messages);
            if lists.byte_len() >= POSTINGS_CHUNK_BYTES || count == entries.len() {
                list_chunks.push(PackedChunk::plain(first_list, std::mem::take(&mut lists).finish()));
                first_list = count;
            }
        }
        DictionaryChunks {
            filters: container.append(filters),
            words: container.append(word_chunks),
            postings: container.append(list_chunks),
            incomplete: self.incomplete,
            accent_rules: Some(ACCENT_RULES_VERSION),
        }
    }
}

/// The filter of a chunk of words. It serves lookups with and without accents.
fn filter_of(text: &[u8]) -> Vec<u8> {
    match str::from_utf8(text) {
        Ok(words) if words.is_ascii() => gram_filter::build(text, &[]),
        Ok(words) if cut_accented_words(words).next().is_none() => {
            gram_filter::build(text, remove_accents(words).as_bytes())
        }
        // Every lookup has to read this chunk.
        _ => Vec::new(),
    }
}

/// Removes the accents of a chunk of words, and reports its [`cut_accented_words`] in order. `None` if it is not UTF-8.
///
/// Most words are ASCII, so only the words in blocks with other bytes are decoded.
fn without_accents(text: &[u8], mut on_cut_word: impl FnMut(usize)) -> Option<Vec<u8>> {
    const BLOCK_LEN: usize = 32;
    let (mut plain, mut copied) = (Vec::with_capacity(text.len()), 0);
    while let Some(skipped) = text[copied..].chunks(BLOCK_LEN).position(|block| !block.is_ascii()) {
        let from = copied + skipped * BLOCK_LEN;
        let blocks = text[from..].chunks(BLOCK_LEN).take_while(|block| !block.is_ascii());
        let to = from + blocks.map(<[u8]>::len).sum::<usize>();
        // Whole words, each with the separator before it.
        let start = copied + memrchr(SEPARATOR_BYTE, &text[copied..=from])?;
        let end = memchr(SEPARATOR_BYTE, &text[to..]).map_or(text.len(), |len| to + len);
        let words = str::from_utf8(&text[start..end]).ok()?;
        for position in cut_accented_words(words) {
            on_cut_word(memchr_iter(SEPARATOR_BYTE, &text[..start]).count() + position);
        }
        plain.extend_from_slice(&text[copied..start]);
        plain.extend_from_slice(remove_accents(words).as_bytes());
        copied = end;
    }
    plain.extend_from_slice(&text[copied..]);
    Some(plain)
}

/// The positions in a chunk of the words that may be pieces of a longer run, and whose cut may divide a match that ignores accents.
/// The overlap of pieces counts accents as characters, so it is too short for such a match.
fn cut_accented_words(words: &str) -> impl Iterator<Item = usize> {
    let is_cut = |word: &str| {
        word.len() > WORD_CHARACTERS_MAX
            && word.chars().count() == WORD_CHARACTERS_MAX
            && (word.contains(is_accent) || ends_in_partial_letter(word))
    };
    let words = words.split(SEPARATOR).skip(1).enumerate();
    words.filter_map(move |(position, word)| is_cut(word).then_some(position))
}

pub(crate) struct DictionaryReader<'a, S> {
    pub(crate) container: &'a ContainerReader<S>,
    pub(crate) chunks: &'a DictionaryChunks,
    /// The number of messages in the segment.
    pub(crate) messages: usize,
}

impl<S: Source> DictionaryReader<'_, S> {
    pub(crate) fn find(&self, query: &Query) -> Result<Matches, Error> {
        let finders = Vec::from_iter(query.terms.iter().map(Finder::new));
        let (mut words_by_term, mut cut_words) = (vec![Vec::new(); finders.len()], Vec::new());
        let ignores_accents = query.accents == Accents::Ignored;
        for (chunk, filter) in self.chunks.words.iter().zip(&self.chunks.filters) {
            if !self.may_have_term(filter, query)? {
                continue;
            }
            let mut text = self.read_words(chunk)?;
            if ignores_accents && !text.is_ascii() {
                let on_cut_word = |position: usize| cut_words.push(chunk.first() + position);
                text = without_accents(&text, on_cut_word).ok_or(Error::Damaged)?;
            }
            for ((term, finder), words) in query.terms.iter().zip(&finders).zip(&mut words_by_term) {
                if ignores_accents && query.is_exact && ends_in_partial_letter(term) {
                    find_words(|text| find_folded(text, term), &text, chunk.first(), words);
                } else {
                    find_words(|text| finder.find(text), &text, chunk.first(), words);
                }
            }
        }
        words_by_term.sort_unstable_by_key(Vec::len);
        let mut words_by_term = words_by_term.iter();
        let mut possible = self.messages_with(words_by_term.next().map_or(&[], Vec::as_slice))?;
        for words in words_by_term {
            if possible.len() > 0 {
                possible.intersect(&self.messages_with(words)?);
            }
        }
        let mut certain = if query.is_exact {
            possible.clone()
        } else {
            Bitset::new(self.messages)
        };
        let undecided = self.messages_with(&cut_words)?;
        certain.subtract(&undecided);
        possible.unite(&undecided);
        self.incomplete().for_each(|message| possible.insert(message));
        Ok(Matches { certain, possible })
    }

    /// False if the filter of a chunk rules out all terms.
    fn may_have_term(&self, filter: &Chunk, query: &Query) -> Result<bool, Error> {
        if query.accents == Accents::Ignored && self.chunks.accent_rules != Some(ACCENT_RULES_VERSION) {
            return Ok(true);
        }
        let (filter, mut terms) = (self.container.read(filter)?, query.terms.iter());
        Ok(terms.any(|term| gram_filter::may_contain(&filter, term.as_bytes())))
    }

    fn read_words(&self, chunk: &Chunk) -> Result<Vec<u8>, Error> {
        let len_max = CHUNK_BYTES + 2 + WORD_CHARACTERS_MAX * size_of::<char>();
        front_coding::decode(self.container.read(chunk)?, len_max).ok_or(Error::Damaged)
    }

    pub(crate) fn incomplete(&self) -> impl Iterator<Item = usize> {
        let messages = self.chunks.incomplete.iter().copied().map(usize::from);
        messages.filter(|message| *message < self.messages)
    }

    /// The messages that have any of the words with these numbers, which ascend.
    fn messages_with(&self, mut words: &[usize]) -> Result<Bitset, Error> {
        let (chunks, bound, mut found) = (&self.chunks.postings, self.messages as u32, Bitset::new(self.messages));
        while let Some(first) = words.first()
            && found.len() < self.messages
        {
            let index = chunk_of(chunks, *first)?;
            let end = chunks.get(index + 1).map_or(usize::MAX, Chunk::first);
            let in_chunk;
            (in_chunk, words) = words.split_at(words.partition_point(|word| *word < end).max(1));
            let bytes = self.container.read(&chunks[index])?;
            let (mut input, mut next) = (BitReader::new(&bytes), chunks[index].first());
            for word in in_chunk {
                let skipped = (next..*word).try_for_each(|_| postings::skip(&mut input, bound));
                let read = skipped.and_then(|()| postings::read(&mut input, bound, |message| found.insert(message)));
                read.ok_or(Error::Damaged)?;
                next = word + 1;
            }
        }
        Ok(found)
    }

    /// Calls `visit` with each word and its messages.
    pub(crate) fn for_each(&self, mut visit: impl FnMut(&[u8], &[usize])) -> Result<(), Error> {
        let (mut word_chunks, mut text, mut offset) = (self.chunks.words.iter(), Vec::new(), 0);
        let mut list = Vec::new();
        for (index, chunk) in self.chunks.postings.iter().enumerate() {
            let bytes = self.container.read(chunk)?;
            let mut input = BitReader::new(&bytes);
            for _ in chunk.first()..self.chunks.postings.get(index + 1).map_or(usize::MAX, Chunk::first) {
                if offset >= text.len() {
                    let Some(chunk) = word_chunks.next() else { return Ok(()) };
                    (text, offset) = (self.read_words(chunk)?, 1);
                }
                let rest = text.get(offset..).unwrap_or_default();
                let word = &rest[..memchr(SEPARATOR_BYTE, rest).ok_or(Error::Damaged)?];
                offset += word.len() + 1;
                list.clear();
                postings::read(&mut input, self.messages as u32, |message| list.push(message)).ok_or(Error::Damaged)?;
                visit(word, &list);
            }
        }
        Ok(())
    }
}

/// Appends the number of each word of a chunk in which `find` finds its term.
fn find_words(find: impl Fn(&[u8]) -> Option<usize>, text: &[u8], first_word: usize, found: &mut Vec<usize>) {
    // `rest` begins with the separator before the word `next_word`.
    let (mut rest, mut next_word) = (text, first_word);
    while let Some(start) = find(rest) {
        let word = next_word + memchr_iter(SEPARATOR_BYTE, &rest[1..start + 1]).count();
        found.push(word);
        let Some(len) = memchr(SEPARATOR_BYTE, &rest[start + 1..]) else {
            return;
        };
        (rest, next_word) = (&rest[start + 1 + len..], word + 1);
    }
}
