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

#[test]
fn build_reads_only_its_own_draft() {
    let level = Level::ONE_ZERO;
    let mark = |release: &str| LevelMark {
        level,
        release: release.to_owned(),
    };
    assert!(LevelMark::of(level).is_supported(level));
    assert!(!LevelMark::of(level).is_supported(Level::SITES));
    assert!(!mark("1.0.0-alpha.0").is_supported(level));
    assert_eq!(mark("1.0.0").is_supported(level), !level.is_draft());
}

#[test]
fn only_the_last_level_can_be_a_draft_and_the_version_names_it() {
    assert!((0..Level::MAX_SUPPORTED.0).all(|number| !Level(number).is_draft()));
    let last = LevelMark::of(Level::MAX_SUPPORTED);
    assert!(!last.is_draft() || last.release == env!("CARGO_PKG_VERSION"), "{last}");
}
