//! A hash table from names of pieces to small values, in a [`Spill`]. A name may have several values. All calls may block.
//!
//! It uses linear probing, and never deletes. An entry has the name and then the value. A value is never all zeros, since that marks
//! a free entry.

use std::hash::{BuildHasher, RandomState};

use crate::error::ArchiveError;
use crate::limits::{TABLE_PROBE_ENTRIES, TABLE_SCAN_ENTRIES};
use crate::names::PieceName;
use crate::spill::{Spill, SpillPolicy};

pub(crate) type Value = [u8; 16];
/// A name and a value.
type Entry = [[u8; 16]; 2];

const ENTRY_BYTES: u64 = size_of::<Entry>() as u64;
const FREE: Value = [0; 16];

pub(crate) struct PieceTable {
    /// The number of entries is a power of two.
    entries: Spill,
    used: u64,
    /// Names come from files that anybody with access to the destination may have added.
    hasher: RandomState,
}

impl PieceTable {
    pub(crate) fn new(policy: &SpillPolicy) -> Self {
        Self {
            entries: Spill::new(policy),
            used: 0,
            hasher: RandomState::new(),
        }
    }

    fn capacity(&self) -> u64 {
        self.entries.len() / ENTRY_BYTES
    }

    /// Adds a value, beside those that the name has.
    pub(crate) fn insert(&mut self, name: PieceName, value: Value) -> Result<(), ArchiveError> {
        if 4 * (self.used + 1) > 3 * self.capacity() {
            self.double()?;
        }
        let free = self.probe(name, |_, _| ())?;
        self.used += 1;
        self.entries.write(free * ENTRY_BYTES, [name.0, value].as_flattened())
    }

    /// Adds a name unless it is there. Returns whether it was new.
    pub(crate) fn insert_new(&mut self, name: PieceName) -> Result<bool, ArchiveError> {
        let is_new = self.get(name)?.is_empty();
        if is_new {
            self.insert(name, [1; 16])?;
        }
        Ok(is_new)
    }

    /// The values of a name, in no particular order.
    pub(crate) fn get(&self, name: PieceName) -> Result<Vec<Value>, ArchiveError> {
        let mut values = Vec::new();
        self.probe(name, |_, value| values.push(value))?;
        Ok(values)
    }

    /// Replaces each value of a name.
    pub(crate) fn update(&mut self, name: PieceName, change: impl Fn(Value) -> Value) -> Result<(), ArchiveError> {
        let mut found = Vec::new();
        self.probe(name, |position, value| found.push((position, value)))?;
        for (position, value) in found.into_iter().filter(|(_, value)| change(*value) != *value) {
            self.entries
                .write(position * ENTRY_BYTES, [name.0, change(value)].as_flattened())?;
        }
        Ok(())
    }

    /// Visits all entries, in no particular order.
    pub(crate) fn scan(
        &self,
        mut visit: impl FnMut(PieceName, Value) -> Result<(), ArchiveError>,
    ) -> Result<(), ArchiveError> {
        let mut buffer = vec![Entry::default(); TABLE_SCAN_ENTRIES];
        for first in (0..self.capacity()).step_by(TABLE_SCAN_ENTRIES) {
            for [name, value] in self
                .read(first, &mut buffer)?
                .iter()
                .filter(|[_, value]| *value != FREE)
            {
                visit(PieceName(*name), *value)?;
            }
        }
        Ok(())
    }

    /// Passes the position and value of each entry of `name` to `found`. Returns the position of the next free entry.
    fn probe(&self, name: PieceName, mut found: impl FnMut(u64, Value)) -> Result<u64, ArchiveError> {
        let Some(bits) = self.capacity().checked_ilog2() else {
            return Ok(0);
        };
        // With the high bits, a doubling writes the new table nearly in order.
        let mut position = self.hasher.hash_one(name) >> (u64::BITS - bits);
        let mut buffer = [Entry::default(); TABLE_PROBE_ENTRIES];
        loop {
            for [stored_name, value] in self.read(position, &mut buffer)? {
                if *value == FREE {
                    return Ok(position);
                }
                if *stored_name == name.0 {
                    found(position, *value);
                }
                position += 1;
            }
            position %= self.capacity();
        }
    }

    /// Reads entries until the buffer is full or the table ends.
    fn read<'b>(&self, first: u64, buffer: &'b mut [Entry]) -> Result<&'b [Entry], ArchiveError> {
        let count = usize::try_from(self.capacity() - first).map_or(buffer.len(), |rest| rest.min(buffer.len()));
        let bytes = buffer[..count].as_flattened_mut().as_flattened_mut();
        self.entries.read(first * ENTRY_BYTES, bytes)?;
        Ok(&buffer[..count])
    }

    fn double(&mut self) -> Result<(), ArchiveError> {
        let mut larger = Self {
            hasher: self.hasher.clone(),
            ..Self::new(&self.entries.policy)
        };
        larger.entries.grow(self.capacity().max(32) * 2 * ENTRY_BYTES)?;
        self.scan(|name, value| larger.insert(name, value))?;
        *self = larger;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn table_keeps_all_values_while_it_grows_and_moves_to_a_file() {
        let mut table = PieceTable::new(&SpillPolicy {
            memory_bytes_max: 10_000,
            ..SpillPolicy::default()
        });
        let name = |number: u128| PieceName((number % 3_000).to_le_bytes());
        let value = |number: u128| (number + 1).to_le_bytes();
        assert!(table.get(name(0)).unwrap().is_empty());
        (0..5_000).for_each(|number| table.insert(name(number), value(number)).unwrap());
        table.update(name(7), |_| value(9)).unwrap();
        for number in (0..3_000).filter(|number| *number != 7) {
            let expected = (number..5_000).step_by(3_000).map(value);
            assert_eq!(
                BTreeSet::from_iter(table.get(name(number)).unwrap()),
                expected.collect()
            );
        }
        assert_eq!(table.get(name(7)).unwrap(), [value(9); 2]);
        let mut count = 0;
        let counted = table.scan(|_, _| {
            count += 1;
            Ok(())
        });
        assert_eq!((counted, count), (Ok(()), 5_000));
        assert!(!table.insert_new(name(1)).unwrap() && table.insert_new(PieceName([0xFF; 16])).unwrap());
    }

    #[test]
    fn missing_directory_for_the_file_is_named() {
        let mut table = PieceTable::new(&SpillPolicy {
            dir: std::path::Path::new("/no/such/dir").into(),
            memory_bytes_max: 0,
        });
        let error = table.insert_new(PieceName::NONE).unwrap_err().to_string();
        assert!(
            error.starts_with("failed to use a temporary file in /no/such/dir"),
            "{error}"
        );
    }
}
