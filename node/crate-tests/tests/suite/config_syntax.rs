//! The checks of scripts, distinguished names and language tags in the cluster file.

use config_syntax::SYNTAX;

#[test]
fn invalid_scripts_and_names_are_refused() {
    assert!((SYNTAX.script)("keep;").is_ok() && (SYNTAX.script)("keep").is_err());
    assert!((SYNTAX.dn)("dc=example,dc=org").is_ok() && (SYNTAX.dn)("example.org").is_err());
}

#[test]
fn unknown_language_is_refused_with_the_known_ones() {
    assert_eq!((SYNTAX.language)("pt-BR"), Ok(()));
    assert!((SYNTAX.language)("German").unwrap_err().starts_with("en, de, "));
}
