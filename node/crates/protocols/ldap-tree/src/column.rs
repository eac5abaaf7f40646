//! The values of one attribute for all entries, in one buffer, so that a substring search is `memmem` over the parts that may match.

use std::hash::{DefaultHasher, Hasher};
use std::ops::Range;

use memchr::memmem::Finder;

use crate::fold::Place;
use crate::schema::Syntax;
use crate::trigrams::{Probe, Trigrams};

/// Precedes and follows every value. UTF-8 does not use this byte.
pub const SEPARATOR: u8 = 0xff;

/// Texts by entry id.
#[derive(PartialEq, Eq)]
struct Texts {
    bytes: Vec<u8>,
    /// The offset of each entry's first value, and then the end.
    starts: Vec<u32>,
}

impl Texts {
    fn new() -> Self {
        Self {
            bytes: vec![SEPARATOR],
            starts: vec![1],
        }
    }

    fn push(&mut self, id: u32, value: &str) {
        let id = id as usize;
        self.starts.resize(id + 2, self.end());
        self.bytes.extend_from_slice(value.as_bytes());
        self.bytes.push(SEPARATOR);
        self.starts[id + 1] = self.end();
    }

    fn end(&self) -> u32 {
        u32::try_from(self.bytes.len()).expect("the values of one attribute take less than 4 GiB")
    }

    fn start(&self, id: u32) -> usize {
        self.starts
            .get(id as usize)
            .map_or(self.bytes.len(), |start| *start as usize)
    }

    /// The values of these entries, each between two separators.
    fn text(&self, ids: Range<u32>) -> &[u8] {
        &self.bytes[self.start(ids.start) - 1..self.start(ids.end)]
    }

    fn values(&self, id: u32) -> impl Iterator<Item = &[u8]> {
        let values = self.bytes[self.start(id)..self.start(id + 1)].split_inclusive(|byte| *byte == SEPARATOR);
        values.map(|value| &value[..value.len() - 1])
    }

    /// The entry whose values contain `offset`. It is `from` or a later one, and often a near one.
    fn owner(&self, offset: usize, from: u32) -> u32 {
        let ends = &self.starts[from as usize + 1..];
        let mut reach = 1;
        while reach < ends.len() && ends[reach - 1] as usize <= offset {
            reach *= 2;
        }
        from + ends[..reach.min(ends.len())].partition_point(|end| *end as usize <= offset) as u32
    }

    fn shrink(&mut self) {
        self.bytes.shrink_to_fit();
        self.starts.shrink_to_fit();
    }
}

/// The values of one attribute.
pub struct Column {
    folded: Texts,
    /// The values as they are written; `None` if folding changes none of them.
    written: Option<Texts>,
    /// The hash of each folded value with its entry, in ascending order.
    index: Option<Vec<(u32, u32)>>,
    trigrams: Trigrams,
}

impl Column {
    /// Builds a column. `fill` passes values with their entries, in the order of the entries. Empty values are skipped.
    pub fn build(syntax: Syntax, is_indexed: bool, fill: impl FnOnce(&mut dyn FnMut(u32, &str))) -> Self {
        let (mut folded, mut written, mut index) = (Texts::new(), Texts::new(), is_indexed.then(Vec::new));
        fill(&mut |id, value| {
            if value.is_empty() {
                return;
            }
            // Times and UUIDs are generated in their folded form.
            let key = (!matches!(syntax, Syntax::Time | Syntax::Uuid))
                .then(|| syntax.fold(value, Place::Whole))
                .flatten();
            let key = key.as_deref().unwrap_or(value);
            folded.push(id, key);
            written.push(id, value);
            if let Some(index) = &mut index {
                index.push((hash(key.as_bytes()), id));
            }
        });
        if let Some(index) = &mut index {
            index.sort_unstable();
            index.dedup();
            index.shrink_to_fit();
        }
        folded.shrink();
        written.shrink();
        let written = (written != folded).then_some(written);
        let trigrams = Trigrams::build(folded.starts.len() as u32 - 1, |ids| folded.text(ids));
        Self {
            folded,
            written,
            index,
            trigrams,
        }
    }

    /// The values of an entry, in the form in which they are compared.
    pub fn folded(&self, id: u32) -> impl Iterator<Item = &[u8]> {
        self.folded.values(id)
    }

    pub(crate) fn written(&self, id: u32) -> impl Iterator<Item = &[u8]> {
        self.written.as_ref().unwrap_or(&self.folded).values(id)
    }

    /// The size of the folded values of these entries, in bytes.
    pub(crate) fn size(&self, ids: &Range<u32>) -> usize {
        self.folded.start(ids.end).saturating_sub(self.folded.start(ids.start))
    }

    /// The entries that may have this folded value, in ascending order; `None` without an index.
    pub(crate) fn candidates(&self, value: &[u8]) -> Option<impl ExactSizeIterator<Item = u32>> {
        let (index, hash) = (self.index.as_ref()?, hash(value));
        let rest = &index[index.partition_point(|row| row.0 < hash)..];
        Some(
            rest[..rest.partition_point(|row| row.0 == hash)]
                .iter()
                .map(|row| row.1),
        )
    }

    /// The entries among `ids` whose folded values contain the needle. The needle may start or end with [`SEPARATOR`], and has
    /// other bytes too.
    pub fn containing(&self, needle: &Finder<'_>, ids: Range<u32>) -> impl Iterator<Item = u32> {
        let (texts, mut next) = (&self.folded, ids.start);
        let probe = Probe::new(needle.needle());
        let skipped = usize::from(needle.needle().first() == Some(&SEPARATOR));
        std::iter::from_fn(move || {
            loop {
                let run = self.trigrams.next_run(&probe, next..ids.end)?;
                next = run.end;
                if let Some(offset) = needle.find(texts.text(run.clone())) {
                    let id = texts.owner(texts.start(run.start) - 1 + offset + skipped, run.start);
                    next = id + 1;
                    return Some(id);
                }
            }
        })
    }
}

fn hash(value: &[u8]) -> u32 {
    let mut hasher = DefaultHasher::new();
    hasher.write(value);
    hasher.finish() as u32
}
