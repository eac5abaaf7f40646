//! Tests of the module `mail_model::message`.

use mail_model::{EmailId, Uid};

#[test]
fn protocol_numbers_are_never_zero() {
    assert_eq!(Uid::new(0), None);
    assert_eq!(Uid::new(7).map(Uid::get), Some(7));
    assert_eq!(Uid::MAX.next(), None);
}

#[test]
fn an_object_id_is_a_letter_and_hexadecimal_digits() {
    let text = EmailId([0xAB; 16]).to_string();
    assert_eq!(text, format!("M{}", "ab".repeat(16)));
}
