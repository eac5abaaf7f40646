//! Tests of the module `mailstore::front::restore::scripts`.

use mail_model::limits::SCRIPT_NAME_BYTES_MAX;
use mail_model::{Level, ScriptName};
use mailstore::front::restore::scripts::missing_scripts;

fn names(past: &[(&str, &str)], live: &[(&str, &str)]) -> Vec<String> {
    let scripts = |list: &[(&str, &str)]| {
        Vec::from_iter(
            list.iter()
                .map(|(name, text)| ((*name).to_owned(), (text.as_bytes().to_vec(), Level::SIEVE))),
        )
    };
    let missing = missing_scripts(&scripts(past), &scripts(live), true);
    missing.into_iter().map(|(name, _)| name).collect()
}

#[test]
fn an_overwritten_script_gets_a_free_name_once() {
    let past = [("a", "old"), ("b", "gone"), ("c", "same")];
    let mut live = vec![("a", "new"), ("a (restored)", "older"), ("c", "same")];
    assert_eq!(names(&past, &live), ["a (restored 2)", "b"]);
    live.extend([("a (restored 2)", "old"), ("b", "gone")]);
    assert_eq!(names(&past, &live), [""; 0]);
    let long = "é".repeat(SCRIPT_NAME_BYTES_MAX / 2);
    assert!(ScriptName::new(&names(&[(&long, "old")], &[(&long, "new")])[0]).is_ok());
}

#[test]
fn a_script_that_another_would_include_gets_another_name() {
    let live = [("main", r#"require "include"; include :optional "x";"#)];
    assert_eq!(names(&[("x", "redirect"), ("y", "keep")], &live), ["x (restored)", "y"]);
}
