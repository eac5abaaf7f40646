//! Tests of the module `mail_model::rights`.

use mail_model::Rights;

#[test]
fn every_set_of_rights_round_trips_through_text() {
    let all_bits: u16 = minicbor::decode(&minicbor::to_vec(Rights::ALL).unwrap()).unwrap();
    for bits in 0..=all_bits {
        let rights: Rights = minicbor::decode(&minicbor::to_vec(bits).unwrap()).unwrap();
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
