//! The pattern of a rule, and its text syntax.
//!
//! Invariant: all spellings of a pattern give the same text, and that text reads back as the same pattern.

use std::fmt;
use std::str::FromStr;

use cluster_config::text::{describe_lookalike, trimmed};
use cluster_config::{InvalidNetwork, Network};
use mail_message::fold;
use mail_model::{Address, Domain};

/// The senders, clients or header fields that a rule matches.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Pattern {
    /// The sender or an author is this address, with any `+detail`.
    Address(Address),
    /// The sender or an author is in this domain or in a subdomain of it.
    Domain(Domain),
    /// The sender's own host connects from this network.
    Network(Network),
    /// A header field of this name contains the text. Both are in lower case; the text may be empty.
    Field {
        /// The name of the header field, in lower case.
        name: String,
        /// The substring to look for, in lower case; may be empty.
        text: String,
    },
}

/// Why a text is not a valid pattern.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidPattern {
    /// It has only wildcards.
    #[error("{0:?} would match everybody")]
    Everybody(String),
    /// It has a character that only looks like the intended one, which the second field describes.
    #[error("{0:?} has {1}: type it again")]
    Lookalike(String, String),
    /// It is a network that cannot be used.
    #[error(transparent)]
    Network(#[from] InvalidNetwork),
    /// It has none of the forms of a pattern.
    #[error(
        "{0:?} is no address, domain or network: write ann@example.org, example.org, .top, 192.0.2.0/24, or 'Subject: text'"
    )]
    Other(String),
}

impl Pattern {
    /// Returns the specificity: of several matching patterns, the one with the highest rank wins.
    pub(super) fn rank(&self) -> (u8, usize) {
        match self {
            Self::Address(address) => (3, address.local().len()),
            Self::Domain(domain) => (2, domain.as_str().split('.').count()),
            Self::Network(network) => (1, network.parts().1.into()),
            Self::Field { .. } => (0, 0),
        }
    }

    /// Parses a word that names an address, a domain or a network, but not a header field.
    pub(super) fn parse_word(word: &str) -> Result<Self, InvalidPattern> {
        let invalid = || InvalidPattern::Other(word.to_owned());
        if let Some(lookalike) = describe_lookalike(word) {
            return Err(InvalidPattern::Lookalike(word.to_owned(), lookalike));
        }
        if word.contains('*') && word.chars().all(|letter| matches!(letter, '*' | '@' | '.')) {
            return Err(InvalidPattern::Everybody(word.to_owned()));
        }
        let bare = word
            .strip_prefix("mailto:")
            .unwrap_or(word)
            .trim_matches(['<', '>', '[', ']']);
        let name = ["*@*.", "*@", "@", "*.", "."]
            .iter()
            .find_map(|wildcard| bare.strip_prefix(wildcard));
        if name
            .unwrap_or(bare)
            .contains(['*', ' ', '<', '>', ',', ';', char::REPLACEMENT_CHARACTER])
        {
            return Err(invalid());
        }
        if name.is_none() && bare.contains('@') {
            return Address::new(bare).map(Self::Address).map_err(|_| invalid());
        }
        match bare.parse() {
            Ok(network) => return Ok(Self::Network(network)),
            Err(InvalidNetwork::Syntax(_)) => {}
            Err(error) => return Err(error.into()),
        }
        let domain = Domain::new(name.unwrap_or(bare)).map_err(|_| invalid())?;
        let tld = domain.as_str().rsplit('.').next().unwrap_or_default();
        // Syntactically, a date, a mistyped IP address and any single word are all valid domains, so reject them here.
        let is_plausible = tld.starts_with(char::is_alphabetic) && (name.is_some() || tld != domain.as_str());
        is_plausible.then_some(Self::Domain(domain)).ok_or_else(invalid)
    }
}

impl FromStr for Pattern {
    type Err = InvalidPattern;

    fn from_str(text: &str) -> Result<Self, InvalidPattern> {
        let text = trimmed(text);
        let is_name = |name: &str| {
            !name.is_empty()
                && name
                    .bytes()
                    .all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
        };
        match text.split_once(':') {
            Some((name, rest)) if is_name(name) && (rest.is_empty() || rest.starts_with(char::is_whitespace)) => {
                if rest.contains(char::is_control) {
                    return Err(InvalidPattern::Other(text.to_owned()));
                }
                Ok(Self::Field {
                    name: name.to_ascii_lowercase(),
                    text: fold(rest).trim().to_owned(),
                })
            }
            _ => Self::parse_word(text),
        }
    }
}

impl fmt::Display for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Address(address) => f.write_str(&address.quoted()),
            Self::Domain(domain) if domain.as_str().contains('.') => domain.fmt(f),
            Self::Domain(tld) => write!(f, ".{tld}"),
            Self::Network(network) => network.fmt(f),
            Self::Field { name, text } if text.is_empty() => write!(f, "{name}:"),
            Self::Field { name, text } => write!(f, "{name}: {text}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_spellings_give_one_text() {
        for (text, spellings) in [
            (
                "ann@example.org",
                &[" Ann@Example.ORG.", "<ann@example.org>", "mailto:ann@example.org"][..],
            ),
            (
                "example.org",
                &[
                    "@Example.org.",
                    "*@example.org",
                    "*.example.org",
                    "*@*.example.org",
                    ".example.org",
                ],
            ),
            ("xn--bcher-kva.example", &["Bücher.example"]),
            (".top", &["*.TOP"]),
            ("192.0.2.7/32", &["192.0.2.7", "[192.0.2.7]"]),
            ("2001:db8::/32", &["2001:DB8:0::/32"]),
            ("subject: you have won", &["Subject:  You  have WON "]),
            ("x-campaign:", &["X-Campaign: "]),
        ] {
            for spelling in spellings.iter().chain([&text]) {
                assert_eq!(spelling.parse::<Pattern>().unwrap().to_string(), text);
            }
        }
    }

    #[test]
    fn ambiguous_patterns_are_rejected() {
        for (text, expected_error) in [
            ("*@*", "everybody"),
            ("192.0.2.7/24", "the network is 192.0.2.0/24"),
            ("my\u{2013}shop.example", "typographic dash"),
        ] {
            assert!(
                text.parse::<Pattern>()
                    .unwrap_err()
                    .to_string()
                    .contains(expected_error),
                "{text}"
            );
        }
        let invalid = "|spam|192.0.2|192.0.2.256|192.0.2.*|spam*@example.org|::ffff:0:0/96|a@b.org, c@d.org|Ann <a@b.org>|X: \u{1b}";
        for text in invalid.split('|') {
            assert_eq!(text.parse::<Pattern>(), Err(InvalidPattern::Other(text.to_owned())));
        }
    }
}
