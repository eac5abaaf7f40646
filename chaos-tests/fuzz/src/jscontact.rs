//! Fuzzes a vCard with a change of its JSContact view. Checks for no panic, that writing the view back changes no byte, and that a
//! change leaves the other properties and the unknown lines as they are.

use jscontact::{Object, patch, view};

// The crate's own tests run the same check.
#[path = "../../../node/crate-tests/tests/suite/jscontact/any_card.rs"]
mod any_card;

pub(crate) fn run(input: &[u8]) {
    any_card::check(input);
}
