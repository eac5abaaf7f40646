//! The values that a text takes, and their isolation in right-to-left text.

use std::borrow::Cow;

/// The value of a variable in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Argument {
    /// Inserted as it is. A port, a year or an id is a text, because its digits must not be grouped.
    Text(String),
    /// A count. It selects a plural form, and its digits are grouped.
    Number(u64),
}

impl From<&str> for Argument {
    fn from(text: &str) -> Self {
        Self::Text(text.to_owned())
    }
}

impl From<String> for Argument {
    fn from(text: String) -> Self {
        Self::Text(text)
    }
}

impl From<&String> for Argument {
    fn from(text: &String) -> Self {
        Self::Text(text.clone())
    }
}

macro_rules! from_unsigned {
    ($($type:ty),*) => {$(
        impl From<$type> for Argument {
            fn from(number: $type) -> Self {
                Self::Number(number.into())
            }
        }
    )*};
}

from_unsigned!(u8, u16, u32);

impl From<u64> for Argument {
    fn from(number: u64) -> Self {
        Self::Number(number)
    }
}

impl From<usize> for Argument {
    fn from(number: usize) -> Self {
        Self::Number(number as u64)
    }
}

/// Prepares `text` for a right-to-left sentence: between the marks FSI and PDI, it does not reorder the words around it (UAX #9).
///
/// The marks are invisible, and would spoil a URL, an address, a code or a command that somebody copies. These get none. Neither
/// does a text of several lines, because an isolate ends with its line.
pub(crate) fn isolated(text: &str) -> Cow<'_, str> {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b" -_./:=@+*".contains(&byte);
    let is_word = !text.contains(char::is_whitespace);
    let is_address = text.contains("://") || is_word && text.contains('@');
    if is_address || text.bytes().all(is_plain) || text.contains('\n') {
        Cow::Borrowed(text)
    } else {
        Cow::Owned(format!("\u{2068}{text}\u{2069}"))
    }
}
