//! Translates between the ids of a tree and the ids of its two layers.
//!
//! Invariant: the ids of the tree have no gaps, and the entries of one layer have the same order in the tree as in the layer.

use std::ops::Range;

/// The index of the large layer that successive trees share.
pub(crate) const BASE: usize = 0;
/// The index of the small layer with all other entries.
pub(crate) const OVERLAY: usize = 1;

/// Entries that are consecutive both in the tree and in one layer.
#[derive(Clone, Copy)]
pub(crate) struct Run {
    pub(crate) layer: usize,
    /// The first id in the tree.
    pub(crate) start: u32,
    /// The first id in the layer.
    pub(crate) source: u32,
    length: u32,
}

impl Run {
    pub(crate) fn sources(self) -> Range<u32> {
        self.source..self.source + self.length
    }

    fn end(self) -> u32 {
        self.start + self.length
    }
}

#[derive(Default)]
pub(crate) struct Numbering {
    runs: Vec<Run>,
    by_layer: [Vec<Run>; 2],
}

impl Numbering {
    /// The number of entries so far.
    pub(crate) fn end(&self) -> u32 {
        self.runs.last().map_or(0, |run| run.end())
    }

    /// Gives the next ids of the tree to these entries of a layer.
    pub(crate) fn push(&mut self, layer: usize, sources: Range<u32>) {
        if sources.is_empty() {
            return;
        }
        let run = Run {
            layer,
            start: self.end(),
            source: sources.start,
            length: sources.end - sources.start,
        };
        self.runs.push(run);
        self.by_layer[layer].push(run);
    }

    /// The layer of an entry of the tree, and its id there.
    pub(crate) fn source(&self, id: u32) -> (usize, u32) {
        let run = self.runs[self.runs.partition_point(|run| run.start <= id) - 1];
        (run.layer, run.source + (id - run.start))
    }

    /// The id in the tree of an entry of a layer; `None` if the tree does not have it.
    pub(crate) fn id(&self, layer: usize, source: u32) -> Option<u32> {
        let runs = &self.by_layer[layer];
        let run = runs[runs.partition_point(|run| run.source <= source).checked_sub(1)?];
        (source - run.source < run.length).then(|| run.start + (source - run.source))
    }

    /// The runs that make up `ids`, in order.
    pub(crate) fn runs(&self, ids: Range<u32>) -> impl Iterator<Item = Run> {
        let (first, end) = (ids.start, ids.end);
        let rest = &self.runs[self.runs.partition_point(|run| run.end() <= first)..];
        rest.iter().map_while(move |run| {
            let (start, stop) = (run.start.max(first), run.end().min(end));
            (start < stop).then(|| Run {
                layer: run.layer,
                start,
                source: run.source + (start - run.start),
                length: stop - start,
            })
        })
    }
}
