//! A shelf for temporary data. It has no identity, marks or packs, and is never opened again.

use std::path::Path;
use std::sync::Arc;

use crate::engine::Engine;
use crate::error::{ShelfError, ShelfLabel};
use crate::identity::DATABASE;
use crate::overlay::{BaseRows, OverlayEngine};
use crate::rocks_engine::{self, RocksEngine, SharedPool};
use crate::shelf::Shelf;

/// Creates a scratch shelf in an empty directory. With `base`, the state of its replica begins with those rows. Blocks.
///
/// # Errors
/// If the database cannot be created.
pub fn open_scratch(dir: &Path, pool: &SharedPool, base: Option<BaseRows>) -> Result<Shelf, ShelfError> {
    let (label, dir) = (ShelfLabel::new("scratch", 1), dir.join(DATABASE));
    rocks_engine::create(&label, &dir, pool)?;
    let mut engine: Arc<dyn Engine> = Arc::new(RocksEngine::open(&label, &dir, pool)?);
    if let Some(base) = base {
        let (changes, base) = (engine, Arc::new(base));
        engine = Arc::new(OverlayEngine { changes, base });
    }
    Shelf::start(label, engine)
}
