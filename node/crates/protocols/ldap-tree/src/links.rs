//! The links between teams and their members.

use std::collections::BTreeSet;

/// For each entry, the entries that it links to, in ascending order.
#[derive(Default)]
pub(crate) struct Links {
    /// The offset in `targets` of each entry's first link, and then the end.
    starts: Vec<usize>,
    targets: Vec<u32>,
}

impl Links {
    /// Builds the table from pairs of source and target.
    pub(crate) fn new(mut pairs: Vec<(u32, u32)>) -> Self {
        pairs.sort_unstable();
        pairs.dedup();
        let mut starts = Vec::new();
        for (offset, (source, _)) in pairs.iter().enumerate() {
            starts.resize(*source as usize + 1, offset);
        }
        starts.push(pairs.len());
        starts.shrink_to_fit();
        let targets = pairs.iter().map(|(_, target)| *target).collect();
        Self { starts, targets }
    }

    pub(crate) fn of(&self, id: u32) -> &[u32] {
        match self.starts.get(id as usize..id as usize + 2) {
            Some(&[start, end]) => &self.targets[start..end],
            _ => &[],
        }
    }

    /// The entries from `first` on that a chain of links leads to from `id`.
    pub(crate) fn reachable(&self, id: u32, first: u32) -> BTreeSet<u32> {
        self.reachable_from(vec![id], first)
    }

    /// Like [`Self::reachable`], from any of several entries.
    pub(crate) fn reachable_from(&self, mut pending: Vec<u32>, first: u32) -> BTreeSet<u32> {
        let mut reached = BTreeSet::new();
        while let Some(id) = pending.pop() {
            let targets = self.of(id);
            let targets = &targets[targets.partition_point(|target| *target < first)..];
            pending.extend(targets.iter().filter(|target| reached.insert(**target)));
        }
        reached
    }
}
