//! The event that reports a new level.

use mail_model::{Level, LevelMark};
use node_base::events::AllowedLevel;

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
