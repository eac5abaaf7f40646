//! Checks that this release supports the levels of the stored data. An older release exits before it changes anything.

use anyhow::bail;
use futures::future::join_all;
use mail_model::{Level, LevelMark};
use shelf::{ShelfLabel, read_level};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::setup::Setup;
use crate::limits::SHELVES_SAY_WITHIN;

/// Checks that this release supports every level that the shelves may hold.
///
/// # Errors
/// If a shelf may hold a level that this release does not support. The error names the release that supports it.
pub(super) async fn ensure_shelf_levels_supported(setup: &Setup) -> anyhow::Result<()> {
    let read = setup.shelves().into_iter().map(|shelf| async move {
        let (name, dir) = (shelf.config.name, shelf.config.dir);
        let label = ShelfLabel::new(&name, 0);
        let reading = spawn_blocking(move || read_level(&label, &dir));
        // Other shelf errors are left to the shelf's supervisor.
        let mark = timeout(SHELVES_SAY_WITHIN, reading).await.ok()?.ok()?.ok()?;
        (mark.level > setup.supported_level).then_some((name, mark))
    });
    if let Some((name, mark)) = join_all(read).await.into_iter().flatten().next() {
        let what = format!("{name} of node {}", setup.node.name);
        bail!(
            "{}. Nothing was changed",
            unsupported_level_message(&what, &mark, setup.supported_level)
        );
    }
    Ok(())
}

/// Returns the error message for an unsupported level, which names the release that supports it.
pub(super) fn unsupported_level_message(what: &str, mark: &LevelMark, knows: Level) -> String {
    let version = env!("CARGO_PKG_VERSION");
    format!("{what} is at {mark}: this is holdfast {version}, which knows levels up to {knows}")
}
