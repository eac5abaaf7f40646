//! The level that the cluster may use, as last seen by this node, and the journal text for a level raise.

use std::sync::Arc;

use mail_model::LevelMark;
use parking_lot::Mutex;

/// A cheap handle to the last level seen.
#[derive(Clone, Default)]
pub struct AllowedLevel(Arc<Mutex<Option<LevelMark>>>);

impl AllowedLevel {
    /// The level last read from the directory; `None` until this node has read it.
    pub fn last_seen(&self) -> Option<LevelMark> {
        self.0.lock().clone()
    }

    /// Records the level from the directory. Returns the journal text if the level has risen. The first level that a node sees
    /// does not count as a rise.
    pub fn update(&self, allowed: &LevelMark) -> Option<String> {
        let mut last_seen = self.0.lock();
        let previous = last_seen.replace(allowed.clone());
        let has_risen = previous.is_some_and(|previous| previous.level < allowed.level);
        has_risen.then(|| format!("the groups of the cluster take up {allowed}"))
    }
}
