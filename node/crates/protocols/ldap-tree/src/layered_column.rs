//! The values of one attribute by the ids of a tree, from the columns of its two layers.

use std::ops::Range;
use std::sync::Arc;

use memchr::memmem::Finder;

use crate::column::Column;
use crate::limits::LISTED_MEMBERS_MAX;
use crate::numbering::Numbering;

/// The methods are those of [`Column`].
pub(crate) struct LayeredColumn {
    pub(crate) layers: [Arc<Column>; 2],
    pub(crate) numbering: Arc<Numbering>,
}

impl LayeredColumn {
    pub(crate) fn folded(&self, id: u32) -> impl Iterator<Item = &[u8]> {
        let (layer, source) = self.numbering.source(id);
        self.layers[layer].folded(source)
    }

    pub(crate) fn written(&self, id: u32) -> impl Iterator<Item = &[u8]> {
        let (layer, source) = self.numbering.source(id);
        self.layers[layer].written(source)
    }

    pub(crate) fn size(&self, ids: &Range<u32>) -> usize {
        let runs = self.numbering.runs(ids.clone());
        runs.map(|run| self.layers[run.layer].size(&run.sources())).sum()
    }

    /// Also `None` if a layer has more than [`LISTED_MEMBERS_MAX`] candidates.
    pub(crate) fn candidates(&self, value: &[u8]) -> Option<Vec<u32>> {
        let mut ids = Vec::new();
        for (layer, column) in self.layers.iter().enumerate() {
            let sources = column.candidates(value)?;
            if sources.len() > LISTED_MEMBERS_MAX {
                return None;
            }
            ids.extend(sources.filter_map(|source| self.numbering.id(layer, source)));
        }
        ids.sort_unstable();
        Some(ids)
    }

    pub(crate) fn containing(&self, needle: &Finder<'_>, ids: Range<u32>) -> impl Iterator<Item = u32> {
        self.numbering.runs(ids).flat_map(move |run| {
            let sources = self.layers[run.layer].containing(needle, run.sources());
            sources.map(move |source| run.start + (source - run.source))
        })
    }
}
