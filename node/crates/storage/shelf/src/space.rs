//! How much space the bodies of a shelf take, and how much its disk has left.

use crate::error::ShelfError;
use crate::limits::GARBAGE_PERMILLE_MIN;
use crate::shelf::Shelf;

/// The bytes in the blob files of a shelf, and on its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BlobUsage {
    /// The size of all blob files. Packs do not count.
    pub total_bytes: u64,
    /// The part of them that garbage collection can free.
    pub garbage_bytes: u64,
    /// The used bytes of the file system.
    pub disk_used_bytes: u64,
    /// The bytes of the file system that this process may still use.
    pub disk_free_bytes: u64,
}

impl BlobUsage {
    /// The used bytes at which the disk is `permille` thousandths full.
    #[must_use]
    pub fn disk_bytes_at(self, permille: u64) -> u64 {
        (self.disk_used_bytes + self.disk_free_bytes) / 1_000 * permille
    }

    /// The garbage that is collected if space is wanted. A little always stays.
    #[must_use]
    pub fn collectable_bytes(self) -> u64 {
        self.garbage_bytes
            .saturating_sub(self.disk_bytes_at(GARBAGE_PERMILLE_MIN))
    }
}

impl Shelf {
    /// Measures the shelf. `None` for a shelf without files. Blocks.
    ///
    /// # Errors
    /// If the shelf is closed or has failed, or its file system cannot be queried.
    pub fn blob_usage(&self) -> Result<Option<BlobUsage>, ShelfError> {
        self.core().engine()?.blob_usage()
    }
}
