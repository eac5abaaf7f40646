//! Checks Mailman's patterns of addresses, which are addresses or Python's regular expressions.

use std::collections::HashSet;

use mail_model::Address;
use regex_automata::meta::Regex;
use regex_syntax::ParserBuilder;

use crate::limits::PATTERN_PROGRAM_BYTES_MAX;

/// Whether mail can be sent to `address`, and a line of a setting can hold it.
pub(crate) fn is_address(address: &str) -> bool {
    Address::new(address).is_ok_and(|parsed| address.starts_with('"') || !parsed.quoted().starts_with('"'))
}

/// Whether `pattern` matches one of `addresses`, which are in lower case. Fails with the reason if Holdfast cannot use it.
pub(crate) fn matches_any(pattern: &str, addresses: &HashSet<String>) -> Result<bool, &'static str> {
    if pattern.starts_with('@') {
        return Err("a pattern cannot name the members of another list");
    }
    if !pattern.starts_with('^') {
        return if is_address(pattern) {
            Ok(addresses.contains(&pattern.to_lowercase()))
        } else {
            Err("not an address")
        };
    }
    let config = Regex::config().nfa_size_limit(Some(PATTERN_PROGRAM_BYTES_MAX));
    let parsed = ParserBuilder::new().case_insensitive(true).build().parse(pattern).ok();
    let parsed = parsed.filter(|_| !pattern.contains(char::is_control));
    let regex = parsed.and_then(|parsed| Regex::builder().configure(config).build_from_hir(&parsed).ok());
    let regex =
        regex.ok_or("the regular expression is invalid or too large, or uses look-around or back-references")?;
    Ok(addresses.iter().any(|address| regex.is_match(address)))
}
