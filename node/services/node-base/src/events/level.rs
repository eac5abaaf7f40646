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

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;

    #[test]
    fn only_a_level_raise_is_reported_and_only_once() {
        let mark = |level, release: &str| LevelMark {
            level: Level(level),
            release: release.to_owned(),
        };
        let (first, second) = (mark(1, "0.2.0"), mark(2, "0.3.0"));
        let allowed = AllowedLevel::default();
        assert_eq!((allowed.last_seen(), allowed.update(&first)), (None, None));
        let event_text = allowed.update(&second).unwrap();
        assert_eq!(
            event_text,
            "the groups of the cluster take up level 2, which needs holdfast 0.3.0 or later"
        );
        assert_eq!(
            (allowed.update(&second), allowed.last_seen()),
            (None, Some(second.clone()))
        );
        // The directory was recovered from a replica that lacked the raise.
        assert_eq!(allowed.update(&first), None);
        assert!(allowed.update(&second).is_some());
    }
}
