//! Parsing the values of a form.

use node_base::time_zone::ClusterZone;
use web::console::form::Input;

fn input(value: &str) -> Input {
    Input::new(vec![("a".to_owned(), value.to_owned())], ClusterZone::default())
}

#[test]
fn size_is_a_number_of_gibibytes_and_survives_its_form() {
    for invalid in ["5 GB", "-1", "NaN", "inf", "1e30"] {
        assert!(input(invalid).gibibytes("a").is_err(), "{invalid}");
    }
    for bytes in [None, Some(0), Some(1), Some(1_000_000_000), Some(5 << 30)] {
        let mut form = input("");
        form.preset_size("size", bytes);
        assert_eq!(form.gibibytes("size").unwrap(), bytes);
    }
}

#[test]
fn list_keeps_a_quoted_name_with_its_address() {
    let items = input("\"Doe, Jo\" <jo@a.org>; b@a.org,\"c\r\nd@a.org,").list("a");
    assert_eq!(items, ["\"Doe, Jo\" <jo@a.org>", "b@a.org", "\"c", "d@a.org"]);
}

#[test]
fn value_is_no_template() {
    assert_eq!(input("{a}").fill("x {a} y{b}.", str::to_owned), "x {a} y.");
}
