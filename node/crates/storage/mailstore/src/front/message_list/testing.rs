//! Shows tests how lists are laid out in memory.

use std::collections::HashMap;
use std::sync::Arc;

use mail_model::Uid;

use super::{MessageList, Slot};

impl MessageList {
    /// The number of messages in each chunk.
    pub fn chunk_lengths(&self) -> Vec<usize> {
        self.slots.iter().map(|slot| slot.chunk.len()).collect()
    }

    /// The total memory of some lists in bytes. Shared data counts once.
    pub fn bytes_of<'a>(lists: impl IntoIterator<Item = &'a Self>) -> usize {
        fn count<T: ?Sized>(counted_allocations: &mut HashMap<usize, usize>, shared: &Arc<T>, owned: usize) -> bool {
            let bytes = 2 * size_of::<usize>() + size_of_val(&**shared) + owned;
            counted_allocations.insert(Arc::as_ptr(shared).addr(), bytes).is_none()
        }
        let counted_allocations = &mut HashMap::new();
        for list in lists {
            count(counted_allocations, &list.slots, 0);
            for Slot { chunk, .. } in list.slots.iter() {
                count(counted_allocations, chunk, chunk.flags.capacity());
                count(
                    counted_allocations,
                    &chunk.uids,
                    chunk.uids.capacity() * size_of::<Uid>(),
                );
                if count(
                    counted_allocations,
                    &chunk.keywords,
                    chunk.keywords.0.capacity() * size_of::<usize>(),
                ) {
                    for keywords in chunk.keywords.0.iter().flatten() {
                        count(counted_allocations, keywords, keywords.as_bytes().len());
                    }
                }
            }
        }
        counted_allocations.values().sum()
    }
}
