//! Renewal: replaces the damaged database of a shelf with an empty one. The shelf keeps its identity.
//!
//! | found | meaning | action |
//! |---|---|---|
//! | `db`, `db.new` | the new database was being created | a renewal recreates it; an opening uses `db` |
//! | `db.new` alone | the damaged database is quarantined, the new database is complete | the next renewal or opening renames it to `db` |
//!
//! Invariants
//! - The damaged database is moved, never changed. The packs stay, and the new database adopts them (`packs/adopt.rs`).
//! - Batch numbers continue far above all recorded numbers. So no high-water mark of the old database makes the new database
//!   doubtful, not even a mark on a sibling shelf that was unreachable.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use crate::clean_stop;
use crate::crashsafe;
use crate::engine::{Batch, Column, Engine};
use crate::error::{ShelfError, ShelfLabel};
use crate::fast_disk;
use crate::high_water;
use crate::identity::{self, DATABASE};
use crate::key;
use crate::level;
use crate::limits::RENEWAL_BATCHES;
use crate::open::ShelfConfig;
use crate::open_rollback;
use crate::quarantine;
use crate::record;
use crate::rocks_engine::{self, RocksEngine, SharedPool};

pub(crate) const NEW_DATABASE: &str = "db.new";

/// Quarantines the database of a closed shelf, and replaces it with an empty database. The next opening is trusted and has no
/// replicas. Returns the new path of the old database. If the fast directory is reserved, because its disk was lost, the new
/// database is created there. Blocks.
///
/// # Errors
/// `Refused` if the shelf belongs to another node or is in use, `Newer` if only a newer release can read it, or an I/O error. The
/// call is safe to retry.
pub fn renew(config: &ShelfConfig, pool: &SharedPool) -> Result<Option<PathBuf>, ShelfError> {
    const RENEW: &str = "renew shelf";
    let label = ShelfLabel::new(&config.name, config.epoch);
    let dir = config.database_dir();
    let io = |error: io::Error| ShelfError::io(&label, RENEW, dir.display(), &error);
    let shelf_identity = identity::check(&label, &config.dir, config.cluster, config.node)?;
    let _lock = identity::lock(&label, &config.dir)?;
    level::check(&label, &config.dir, config.max_level)?;
    let new_disk_pairing = identity::pairing(&label, &config.dir)?.filter(|_| identity::is_reserved(dir));
    if new_disk_pairing.is_none() {
        fast_disk::check(config, &label)?;
    }
    open_rollback::recover(dir)
        .and_then(|()| open_rollback::settle_displaced(dir, false))
        .and_then(|()| finish_interrupted(dir))
        .map_err(io)?;

    let mark = high_water::highest_mark(&label, shelf_identity.shelf, config.mark_locations());
    let recorded = mark.max(clean_stop::read(&label, dir)?).unwrap_or(0);
    let first_batch = (recorded / RENEWAL_BATCHES + 1) * RENEWAL_BATCHES;
    create_database(&label, &dir.join(NEW_DATABASE), first_batch, pool)?;
    clean_stop::write(&label, dir, first_batch)?;

    let old = quarantine::move_database(dir, DATABASE).map_err(io)?;
    finish_interrupted(dir).map_err(io)?;
    if let Some(pairing) = new_disk_pairing {
        fast_disk::mark_complete(&label, dir, shelf_identity.shelf, pairing)?;
        identity::end_reservation(dir).map_err(io)?;
    }
    let old_path = old.as_ref().map(|old| tracing::field::display(old.display()));
    tracing::warn!(shelf = %config.name, old = old_path, "replaced the shelf's database with an empty one");
    Ok(old)
}

/// Completes an interrupted renewal that had already moved the old database.
pub(crate) fn finish_interrupted(shelf: &Path) -> io::Result<()> {
    let (new, database) = (shelf.join(NEW_DATABASE), shelf.join(DATABASE));
    if new.try_exists()? && !database.try_exists()? {
        crashsafe::rename(shelf, &new, &database)?;
    }
    Ok(())
}

/// Creates an empty database whose last batch has the number `last`.
fn create_database(label: &ShelfLabel, dir: &Path, last: u64, pool: &SharedPool) -> Result<(), ShelfError> {
    match fs::remove_dir_all(dir) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            return Err(ShelfError::io(
                label,
                "remove unfinished database",
                dir.display(),
                &error,
            ));
        }
        _ => {}
    }
    rocks_engine::create(label, dir, pool)?;
    let engine = RocksEngine::open(label, dir, pool)?;
    let key = key::sequence();
    let mut batch = Batch::new();
    batch.put(Column::Shelf, key.clone(), record::seal(&key, &last.to_be_bytes()));
    engine.write(&batch)?;
    engine.sync()
}
