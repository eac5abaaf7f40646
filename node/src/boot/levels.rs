//! Checks that this release supports the levels of the stored data. An older release exits before it changes anything.

use anyhow::bail;
use futures::future::join_all;
use mail_model::{Level, LevelMark};
use shelf::{ShelfLabel, read_level};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::setup::Setup;
use crate::limits::SHELF_METADATA_TIMEOUT;

/// Checks that this release supports every level that the shelves may hold.
///
/// # Errors
/// If a shelf may hold a level that this release does not support. The error names the release that supports it.
pub(super) async fn ensure_shelf_levels_supported(setup: &Setup) -> anyhow::Result<()> {
    let level_checks = setup.shelves().into_iter().map(|shelf| async move {
        let (name, dir) = (shelf.config.name, shelf.config.dir);
        let label = ShelfLabel::new(&name, 0);
        let read_task = spawn_blocking(move || read_level(&label, &dir));
        // Other shelf errors are left to the shelf's supervisor.
        let level_mark = timeout(SHELF_METADATA_TIMEOUT, read_task).await.ok()?.ok()?.ok()?;
        (!level_mark.is_supported(setup.supported_level)).then_some((name, level_mark))
    });
    if let Some((name, level_mark)) = join_all(level_checks).await.into_iter().flatten().next() {
        let subject = format!("{name} of node {}", setup.node.name);
        bail!(
            "{}. Nothing was changed",
            unsupported_level_message(&subject, &level_mark, setup.supported_level)
        );
    }
    Ok(())
}

/// Returns the error message for an unsupported level, which names the release that supports it.
pub(super) fn unsupported_level_message(subject: &str, mark: &LevelMark, max_supported_level: Level) -> String {
    let version = env!("CARGO_PKG_VERSION");
    format!("{subject} is at {mark}: this is holdfast {version}, which knows levels up to {max_supported_level}")
}
