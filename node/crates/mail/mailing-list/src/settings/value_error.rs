//! What is wrong with the value of a setting.

use std::fmt;

use localization::{Argument, Language};
use mail_model::InvalidAddress;

use crate::limits::{EXPRESSIONS_MAX, OWNERS_MAX};

/// What is wrong with a value. A text in it is what was typed. It is displayed in English, for the tool and the admin API.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ValueError {
    /// It has more than this number of bytes.
    TooLong(usize),
    /// It has a line break or a control character.
    ControlCharacter,
    /// It is not a number.
    NoNumber(String),
    /// It is not a size.
    NoSize(String),
    /// It is none of these words.
    NoChoice(String, Vec<&'static str>),
    /// It is not an address.
    NoAddress(String, InvalidAddress),
    /// It is not an address, nor `author` or `list`.
    NoReplyTarget(String, InvalidAddress),
    /// It is not a pattern for senders.
    NoPattern(String),
    /// It is not a valid regular expression, or too large.
    NoExpression(String),
    /// It has too many addresses.
    TooManyAddresses,
    /// It has too many regular expressions.
    TooManyExpressions,
}

impl ValueError {
    /// A clause without a full stop.
    #[must_use]
    pub fn text(&self, language: Language) -> String {
        let quoted = |typed: &str| ("value", Argument::from(format!("{typed:?}")));
        match self {
            Self::TooLong(limit) => language.format("lists-value-too-long", &[("count", (*limit).into())]),
            Self::ControlCharacter => language.text("lists-value-control-character"),
            Self::NoNumber(typed) => language.format("lists-value-no-number", &[quoted(typed)]),
            Self::NoSize(typed) => language.format("lists-value-no-size", &[quoted(typed)]),
            Self::NoChoice(typed, words) => language.format(
                "lists-value-no-choice",
                &[quoted(typed), ("choices", words.join(", ").into())],
            ),
            Self::NoAddress(typed, cause) => language.format(
                "lists-value-no-address",
                &[quoted(typed), ("cause", cause.to_string().into())],
            ),
            Self::NoReplyTarget(typed, cause) => language.format(
                "lists-value-no-reply-target",
                &[quoted(typed), ("cause", cause.to_string().into())],
            ),
            Self::NoPattern(typed) => language.format("lists-value-no-pattern", &[quoted(typed)]),
            Self::NoExpression(typed) => language.format("lists-value-no-expression", &[quoted(typed)]),
            Self::TooManyAddresses => {
                language.format("lists-value-too-many-addresses", &[("count", OWNERS_MAX.into())])
            }
            Self::TooManyExpressions => {
                language.format("lists-value-too-many-expressions", &[("count", EXPRESSIONS_MAX.into())])
            }
        }
    }
}

impl fmt::Display for ValueError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Language::English))
    }
}
