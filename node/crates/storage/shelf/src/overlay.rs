//! An engine whose applied state begins as *base rows* that are stored elsewhere, such as in a backup. It reads those on demand,
//! and stores only what changes. It serves a [scratch shelf](crate::open_scratch) with one replica.
//!
//! Invariants
//! - Each stored row of the state column begins with a tag. A deletion is stored too, and hides the base row.
//! - The base rows appear under every replica and generation. Deleting a range, which only drops a generation, does not hide them.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use bytes::Bytes;
use mail_model::LevelMark;
use parking_lot::Mutex;

use crate::engine::{Batch, BatchOp, Column, Engine, EngineSnapshot, KeyRange, RowVisitor};
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::key::PREFIX_BYTES;
use crate::limits::CACHED_BASE_PAGES_MAX;

const DELETED: u8 = 0;
const PRESENT: u8 = 1;

type Row = (Bytes, Bytes);
type Page = Arc<[Row]>;
type ReadPage = dyn Fn(usize) -> Result<Vec<Row>, String> + Send + Sync;

/// The rows of a state, in pages of ascending keys.
pub struct BaseRows {
    first_keys: Vec<Box<[u8]>>,
    read_page: Box<ReadPage>,
    cache: Mutex<Cache>,
}

#[derive(Default)]
struct Cache {
    /// Pages by number, each with the number of its last use.
    pages: BTreeMap<usize, (Page, u64)>,
    uses: u64,
}

impl BaseRows {
    /// `first_keys` has the first key of each page. `read_page` gets a position in that list, and may block.
    pub fn new(
        first_keys: Vec<Box<[u8]>>,
        read_page: impl Fn(usize) -> Result<Vec<Row>, String> + Send + Sync + 'static,
    ) -> Self {
        Self {
            first_keys,
            read_page: Box::new(read_page),
            cache: Mutex::default(),
        }
    }

    fn page(&self, number: usize) -> Result<Page, ShelfError> {
        let cached = self.cache.lock().pages.get(&number).map(|(page, _)| page.clone());
        let page = match cached {
            Some(page) => page,
            // This class does not fail the shelf.
            None => Page::from((self.read_page)(number).map_err(|detail| {
                ShelfError::new(
                    &ShelfLabel::new("scratch", 1),
                    ErrorClass::Refused,
                    "read base rows",
                    detail,
                )
            })?),
        };
        let Cache { pages, uses } = &mut *self.cache.lock();
        *uses += 1;
        pages.insert(number, (page.clone(), *uses));
        if pages.len() > CACHED_BASE_PAGES_MAX {
            let oldest = pages.values().map(|(_, last_use)| *last_use).min();
            pages.retain(|_, (_, last_use)| Some(*last_use) != oldest);
        }
        Ok(page)
    }

    /// The page that would have `key`.
    fn page_of(&self, key: &[u8]) -> usize {
        self.first_keys
            .partition_point(|first| **first <= *key)
            .saturating_sub(1)
    }

    fn get(&self, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        if self.first_keys.is_empty() {
            return Ok(None);
        }
        let page = self.page(self.page_of(key))?;
        let position = page.binary_search_by(|(other, _)| other[..].cmp(key)).ok();
        // A copy, because the caller may cache it, and a slice would keep the whole page in memory.
        Ok(position.map(|position| Bytes::copy_from_slice(&page[position].1)))
    }

    /// The rows from `from` on and before `to`. Each page is read when the iterator reaches it.
    fn rows<'r>(
        &'r self,
        from: &'r [u8],
        to: Option<&'r [u8]>,
        is_reverse: bool,
    ) -> impl Iterator<Item = Result<Row, ShelfError>> + 'r {
        let end = to.map_or(self.first_keys.len(), |to| {
            self.first_keys.partition_point(|first| **first < *to)
        });
        let ordered = move |range: std::ops::Range<usize>| {
            let (first, last) = (range.start, range.end.saturating_sub(1));
            range.map(move |position| {
                if is_reverse {
                    last - (position - first)
                } else {
                    position
                }
            })
        };
        ordered(self.page_of(from)..end).flat_map(move |number| {
            let (page, error) = self
                .page(number)
                .map_or_else(|error| (Page::default(), Some(error)), |page| (page, None));
            let position_of = |bound: &[u8]| page.partition_point(|(key, _)| key[..] < *bound);
            let positions = ordered(position_of(from)..to.map_or(page.len(), position_of));
            let rows = positions.map(move |position| Ok(page[position].clone()));
            error.map(Err).into_iter().chain(rows)
        })
    }
}

pub(crate) struct OverlayEngine {
    pub(crate) changes: Arc<dyn Engine>,
    pub(crate) base: Arc<BaseRows>,
}

impl Engine for OverlayEngine {
    fn write(&self, batch: &Batch) -> Result<(), ShelfError> {
        let mut tagged = Batch::new();
        for op in batch.ops().iter().cloned() {
            match op {
                BatchOp::Put {
                    column: Column::State,
                    key,
                    value,
                } => tagged.put(Column::State, key, [&[PRESENT], &value[..]].concat()),
                BatchOp::Delete {
                    column: Column::State,
                    key,
                } => tagged.put(Column::State, key, vec![DELETED]),
                BatchOp::Put { column, key, value } => tagged.put(column, key, value),
                BatchOp::Delete { column, key } => tagged.delete(column, key),
                BatchOp::DeleteRange { column, from, to } => tagged.delete_range(column, from, to),
            }
        }
        self.changes.write(&tagged)
    }

    fn sync(&self) -> Result<(), ShelfError> {
        self.changes.sync()
    }

    fn write_unlogged(&self, blobs: &Batch) -> Result<(), ShelfError> {
        self.changes.write_unlogged(blobs)
    }

    fn flush_blobs(&self) -> Result<(), ShelfError> {
        self.changes.flush_blobs()
    }

    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        self.snapshot()?.get(column, key)
    }

    fn get_unchecked(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        self.get(column, key)
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        self.snapshot()?.multi_get(column, keys)
    }

    fn snapshot(&self) -> Result<Arc<dyn EngineSnapshot>, ShelfError> {
        let (changes, base) = (self.changes.snapshot()?, self.base.clone());
        Ok(Arc::new(OverlaySnapshot { changes, base }))
    }

    fn level_at_open(&self) -> LevelMark {
        self.changes.level_at_open()
    }

    fn write_level(&self, mark: &LevelMark) -> Result<(), ShelfError> {
        self.changes.write_level(mark)
    }
}

struct OverlaySnapshot {
    changes: Arc<dyn EngineSnapshot>,
    base: Arc<BaseRows>,
}

impl OverlaySnapshot {
    /// Merges the changed rows with the base rows. `range` must lie within one generation of a replica.
    fn merge(&self, range: &KeyRange, is_reverse: bool, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        let (prefix, from) = range.from.split_at(PREFIX_BYTES.min(range.from.len()));
        let to = range.to.as_ref().and_then(|to| to.strip_prefix(prefix));
        let mut base_rows = self.base.rows(from, to, is_reverse).peekable();
        // Visits the base rows before `changed`, and then that row.
        let mut visit_up_to = |changed: Option<(&[u8], &[u8])>| -> Result<ControlFlow<()>, ShelfError> {
            let changed_key = changed.map(|(key, _)| key.get(prefix.len()..).unwrap_or_default());
            let is_due = |key: &[u8]| changed_key.is_none_or(|end| if is_reverse { key >= end } else { key <= end });
            while let Some(row) = base_rows.next_if(|row| row.as_ref().map_or(true, |(key, _)| is_due(key))) {
                let (key, value) = row?;
                if changed_key != Some(&key[..]) && visit(&[prefix, &key].concat(), &value).is_break() {
                    return Ok(ControlFlow::Break(()));
                }
            }
            Ok(match changed {
                Some((key, [PRESENT, value @ ..])) => visit(key, value),
                _ => ControlFlow::Continue(()),
            })
        };
        let mut flow = Ok(ControlFlow::Continue(()));
        let mut visit_changed = |key: &[u8], value: &[u8]| {
            flow = visit_up_to(Some((key, value)));
            *flow.as_ref().unwrap_or(&ControlFlow::Break(()))
        };
        if is_reverse {
            self.changes.scan_reverse(Column::State, range, &mut visit_changed)?;
        } else {
            self.changes.scan(Column::State, range, &mut visit_changed)?;
        }
        if flow?.is_break() {
            return Ok(());
        }
        visit_up_to(None).map(drop)
    }
}

impl EngineSnapshot for OverlaySnapshot {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, ShelfError> {
        match self.changes.get(column, key)? {
            value if column != Column::State => Ok(value),
            Some(tagged) => Ok((tagged.first() == Some(&PRESENT)).then(|| tagged.slice(1..))),
            None => self.base.get(key.get(PREFIX_BYTES..).unwrap_or_default()),
        }
    }

    fn multi_get(&self, column: Column, keys: &[Vec<u8>]) -> Result<Vec<Option<Bytes>>, ShelfError> {
        keys.iter().map(|key| self.get(column, key)).collect()
    }

    fn scan(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        match column {
            Column::State => self.merge(range, false, visit),
            _ => self.changes.scan(column, range, visit),
        }
    }

    fn scan_reverse(&self, column: Column, range: &KeyRange, visit: &mut RowVisitor<'_>) -> Result<(), ShelfError> {
        match column {
            Column::State => self.merge(range, true, visit),
            _ => self.changes.scan_reverse(column, range, visit),
        }
    }
}

#[cfg(test)]
mod tests {
    use mail_model::ReplicaId;
    use proptest::collection::{btree_map, vec};
    use proptest::prelude::*;

    use super::*;
    use crate::MemDisk;
    use crate::key::Prefix;

    fn engine(base: BaseRows) -> OverlayEngine {
        let (changes, base) = (Arc::new(MemDisk::new("mem").open()), Arc::new(base));
        OverlayEngine { changes, base }
    }

    proptest! {
        #[test]
        fn reads_equal_those_of_a_copy_of_all_rows(
            mut rows in btree_map(0..40_u8, any::<u8>(), 0..30),
            changes in vec((0..40_u8, any::<Option<u8>>()), 0..20),
            (page_rows, from, to, limit) in (1..8_usize, 0..40_u8, proptest::option::of(0..41_u8), 1..40_usize),
        ) {
            let row = |(key, value): (&u8, &u8)| (Bytes::from(vec![*key]), Bytes::from(vec![*value]));
            let pages = Vec::from_iter(Vec::from_iter(rows.iter().map(row)).chunks(page_rows).map(<[Row]>::to_vec));
            let first_keys = pages.iter().map(|page| page[0].0[..].into()).collect();
            let engine = engine(BaseRows::new(first_keys, move |number| Ok(pages[number].clone())));
            let (prefix, mut batch) = (Prefix::new(ReplicaId(1), 1), Batch::new());
            for (key, value) in changes {
                rows.remove(&key);
                rows.extend(value.map(|value| (key, value)));
                match value {
                    Some(value) => batch.put(Column::State, prefix.join(&[key]), vec![value]),
                    None => batch.delete(Column::State, prefix.join(&[key])),
                }
            }
            engine.write(&batch).unwrap();
            let snapshot = engine.snapshot().unwrap();
            for key in 0..40 {
                let value = snapshot.get(Column::State, &prefix.join(&[key])).unwrap();
                prop_assert_eq!(value.map(|value| value[0]), rows.get(&key).copied());
            }
            let to = to.map(|to| to.max(from));
            let range = prefix.range(&KeyRange { from: vec![from], to: to.map(|to| vec![to]) });
            let mut expected = Vec::from_iter(rows.range(from..to.unwrap_or(40)).map(|(key, value)| (*key, *value)));
            for scan in [EngineSnapshot::scan, EngineSnapshot::scan_reverse] {
                let mut found = Vec::new();
                let mut visit = |key: &[u8], value: &[u8]| {
                    found.push((key[PREFIX_BYTES], value[0]));
                    if found.len() < limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
                };
                scan(snapshot.as_ref(), Column::State, &range, &mut visit).unwrap();
                prop_assert_eq!(&found[..], &expected[..limit.min(expected.len())]);
                expected.reverse();
            }
        }
    }

    #[test]
    fn unreadable_page_is_an_error_and_not_an_absence() {
        let engine = engine(BaseRows::new(vec![Box::default()], |_| {
            Err("the link is down".to_owned())
        }));
        let (snapshot, prefix) = (engine.snapshot().unwrap(), Prefix::new(ReplicaId(1), 1));
        let scanned = snapshot.scan(Column::State, &prefix.all(), &mut |_, _| ControlFlow::Continue(()));
        for error in [scanned.err(), snapshot.get(Column::State, &prefix.join(b"key")).err()] {
            assert!(error.unwrap().to_string().ends_with("the link is down"));
        }
    }
}
