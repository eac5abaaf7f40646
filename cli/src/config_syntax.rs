//! The checks of the Sieve scripts, distinguished names and language tags in the cluster file.

use cluster_config::SyntaxChecks;
use ldap_tree::Dn;
use sieve::{Language, Script};

pub(crate) const SYNTAX: SyntaxChecks = SyntaxChecks {
    script: |text| {
        // What depends on the level or on other keys does not keep a node from starting. `holdfast config` reports it.
        Script::compile_stored(text.as_bytes(), Language::LATEST)
            .map(drop)
            .map_err(|error| error.to_string())
    },
    dn: |text| Dn::parse(text).map(drop).map_err(|error| error.to_string()),
    language: |tag| match localization::Language::from_tag(tag) {
        Some(_) => Ok(()),
        None => Err(localization::Language::ALL.map(localization::Language::tag).join(", ")),
    },
};

#[cfg(test)]
mod tests {
    use super::*;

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
}
