//! The level that the cluster may use, as far as this node has heard, and what the journal is told when it rises.

use std::sync::{Arc, Mutex, PoisonError};

use mail_model::LevelMark;

/// A cheap handle to what was heard last.
#[derive(Clone, Default)]
pub struct AllowedLevel(Arc<Mutex<Option<LevelMark>>>);

impl AllowedLevel {
    /// What the directory said last; `None` until this node has read it.
    pub fn heard(&self) -> Option<LevelMark> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Takes note of what the directory says. Gives the line for the journal when that is more than before; what a node
    /// hears first is no news.
    pub fn hear(&self, allowed: &LevelMark) -> Option<String> {
        let mut heard = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let before = heard.replace(allowed.clone());
        let has_risen = before.is_some_and(|before| before.level < allowed.level);
        has_risen.then(|| format!("the groups of the cluster take up {allowed}"))
    }
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;

    #[test]
    fn only_a_rise_is_told_and_once() {
        let mark = |level, program: &str| LevelMark {
            level: Level(level),
            program: program.to_owned(),
        };
        let (first, second) = (mark(1, "0.2.0"), mark(2, "0.3.0"));
        let allowed = AllowedLevel::default();
        assert_eq!((allowed.heard(), allowed.hear(&first)), (None, None));
        let told = allowed.hear(&second).unwrap();
        assert_eq!(
            told,
            "the groups of the cluster take up level 2, which needs holdfast 0.3.0 or later"
        );
        assert_eq!((allowed.hear(&second), allowed.heard()), (None, Some(second.clone())));
        // The directory has gone on from a copy that had not heard of it.
        assert_eq!(allowed.hear(&first), None);
        assert!(allowed.hear(&second).is_some());
    }
}
