//! Replaces a lost shelf with a new one. All checks precede the first write, so a refusal has no side effects.

use std::path::Path;

use anyhow::{Context, bail};
use nix::unistd::{AccessFlags, access};
use shelf::{ShelfConfig, ShelfError, ShelfLabel};
use tokio::sync::SemaphorePermit;
use tokio::task::spawn_blocking;

use super::{ShelfHandle, locked_hint, mount};

/// A directory that has passed the checks for a new shelf. Nothing is written yet.
pub struct Replacement<'a> {
    shelf: &'a ShelfHandle,
    _permit: SemaphorePermit<'a>,
}

impl ShelfHandle {
    /// Waits for any other replacement to end, then checks the shelf's directory. Returns `None` if a new shelf is already being
    /// created in that directory.
    ///
    /// # Errors
    /// When the directory is not empty or not writable, or no disk seems to be mounted and that risk is not accepted.
    pub async fn prepare_replacement(&self, accept_risk: bool) -> anyhow::Result<Option<Replacement<'_>>> {
        let permit = self.replacement_permit.acquire().await?;
        let config = self.config.clone();
        let check_task = spawn_blocking(move || {
            if shelf::is_reserved(config.dir_to_replace()) {
                Ok(false)
            } else {
                check(&config, &[], accept_risk).map(|()| true)
            }
        });
        Ok(check_task.await??.then_some(Replacement {
            shelf: self,
            _permit: permit,
        }))
    }
}

impl Replacement<'_> {
    /// Marks the directory for a new shelf. The supervisor creates the new shelf during its next examination.
    pub async fn reserve(self) -> anyhow::Result<()> {
        let config = self.shelf.config.clone();
        Ok(spawn_blocking(move || reserve(&config)).await??)
    }
}

/// The directories of a shelf that must be filled: one or both, depending on which disks are new.
fn new_dirs(config: &ShelfConfig) -> Vec<&Path> {
    let replaced = config.dir_to_replace();
    let fast_dir = (config.fast_dir.as_deref()).filter(|dir| *dir != replaced && !shelf::is_shelf(dir));
    // The replacement begins when the last one is reserved.
    fast_dir.into_iter().chain([replaced]).collect()
}

pub(super) fn reserve(config: &ShelfConfig) -> Result<(), ShelfError> {
    let label = ShelfLabel::new(&config.name, 0);
    new_dirs(config)
        .into_iter()
        .try_for_each(|dir| shelf::reserve(&label, dir))
}

/// Checks whether a new shelf may be created in its directories. The new shelf should not share a file system with
/// `other_shelves`.
pub(super) fn check(config: &ShelfConfig, other_shelves: &[String], accept_risk: bool) -> anyhow::Result<()> {
    let name = &config.name;
    for dir in new_dirs(config).into_iter().rev() {
        shelf::check_reservable(&ShelfLabel::new(name, 0), dir)?;
        let warning = locked_hint(dir).or_else(|| {
            if dir == config.dir {
                mount::unmounted_warning(config, other_shelves)
            } else {
                mount::fast_disk_warning(config)
            }
        });
        if let Some(warning) = warning.filter(|_| !accept_risk) {
            bail!(
                "shelf {name}: {warning}; is its disk mounted? Nothing was changed. To make it there anyway, add --accept-risk"
            );
        }
        let writable_dir = dir.parent().filter(|_| !dir.exists()).unwrap_or(dir);
        access(writable_dir, AccessFlags::W_OK)
            .with_context(|| format!("the node cannot write to {}", writable_dir.display()))?;
    }
    Ok(())
}
