//! Tests of the module `mail_model::rights`.

use mail_model::Rights;

#[test]
fn every_set_of_rights_round_trips_through_text() {
    for rights in (0..=Rights::ALL.0).map(Rights) {
        assert_eq!(rights.to_string().parse(), Ok(rights));
    }
    assert_eq!(Rights::ALL.to_string(), "lrswikxtea");
}

#[test]
fn presets_are_read_by_name() {
    for (name, rights) in Rights::PRESETS {
        assert_eq!(name.parse(), Ok(rights));
        assert_eq!(rights.preset(), Some(name));
    }
    assert!("lrp".parse::<Rights>().is_err());
}
