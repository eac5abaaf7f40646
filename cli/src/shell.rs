//! Quoting for a POSIX shell.

use std::ffi::OsStr;

/// Returns `word` in a form that a shell reads as one word, without expanding it.
pub(crate) fn quote(word: impl AsRef<OsStr>) -> String {
    let text = word.as_ref().to_string_lossy();
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"/._-+,:@%".contains(&byte);
    if !text.is_empty() && text.bytes().all(is_plain) {
        return text.into_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_words_that_need_it_are_quoted() {
        assert_eq!(quote("/srv/demo-1/n1"), "/srv/demo-1/n1");
        assert_eq!(quote("/srv/my demo"), "'/srv/my demo'");
        assert_eq!(quote("/srv/ann's"), r"'/srv/ann'\''s'");
        assert_eq!(quote("$(id)"), "'$(id)'");
        assert_eq!(quote(""), "''");
    }
}
