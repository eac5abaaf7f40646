//! Runs the tool's private parsers on any text, for the fuzz target `sheet`. No I/O.

use mail_model::Address;

use super::account::import;
use super::read_list::normalize_lines;
use super::transfer::accounts::parse_list;
use super::transfer::old_server::parse_url;

/// Reads `text` as each file of the account import, as each list of people, and as the URL of an old server.
///
/// # Panics
/// Panics if a result breaks an invariant of its parser.
pub fn read_as_every_format(text: &str) {
    import::fuzzing::read_as_every_format(text);
    check_password_list(text);
    for person in parse_list(text).unwrap_or_default() {
        let is_word = |name: &String| !name.is_empty() && !name.contains(char::is_whitespace);
        assert!(person.old_name.iter().all(is_word));
    }
    if let Ok((user, host, _)) = parse_url(text) {
        assert!(!user.unwrap_or_default().contains(':') && !host.contains(['/', '@']));
    }
    assert!(parse_url(&format!("imaps://ann:{text}@old.test")).is_err());
}

/// A shell loop gets an address and each password from every line.
fn check_password_list(text: &str) {
    for passwords in 0..3 {
        for line in normalize_lines(text, passwords).unwrap_or_default() {
            let fields = Vec::from_iter(line.splitn(passwords + 1, '\t'));
            assert_eq!(fields.len(), passwords + 1);
            assert!(Address::new(fields[0]).is_ok() && !fields.contains(&"") && !line.contains('\n'));
        }
    }
}
