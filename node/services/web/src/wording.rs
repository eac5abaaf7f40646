//! Adapts the messages of the node to pages.

/// Capitalizes the first word, unless it may be a name or a command.
pub(super) fn capitalized(text: &str) -> String {
    let first_word = text.split(' ').next().unwrap_or_default();
    let is_word = first_word == "a" || first_word.len() > 1 && first_word.bytes().all(|byte| byte.is_ascii_lowercase());
    if is_word && first_word != "holdfast" {
        text[..1].to_ascii_uppercase() + &text[1..]
    } else {
        text.to_owned()
    }
}
