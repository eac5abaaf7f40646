//! Tests of the module `mail_model::level`.

use mail_model::{Level, LevelMark};

#[test]
fn level_info_exists_only_for_supported_levels() {
    let supported_levels = (0..=Level::MAX_SUPPORTED.0).map(Level);
    assert!(supported_levels.into_iter().all(|level| level.info().is_some()));
    assert_eq!(Level::MAX_SUPPORTED.next().info(), None);
    assert_eq!(Level(u32::MAX).next(), Level(u32::MAX));
}

#[test]
fn level_mark_names_the_required_release() {
    let mark = LevelMark {
        level: Level(7),
        release: "3.1.0".to_owned(),
    };
    assert_eq!(mark.to_string(), "level 7, which needs holdfast 3.1.0 or later");
    let bytes = minicbor::to_vec(&mark).unwrap();
    assert_eq!(minicbor::decode::<LevelMark>(&bytes).unwrap(), mark);
    assert_eq!(LevelMark::of(Level::FIRST).to_string(), "level 0");
}
