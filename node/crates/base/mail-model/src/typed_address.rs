//! The strict parser for an address that a person has typed: in a script, a form, a table or a command.
//!
//! It accepts one `addr-spec`, alone or in `<>` after an optional name, with comments and blanks (RFC 5228 2.4.2.3, RFC 5322 3.4
//! and 4.4, RFC 6532 3.2). [`Address::new`] and [`Mailbox::parse`] check no syntax: they read what is already stored.

use std::iter::Peekable;
use std::str::Chars;

use crate::address::{Address, Domain, InvalidAddress};
use crate::envelope::{Host, Mailbox, is_atom_byte};

/// An address as a person has typed it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TypedAddress {
    /// The name before `<`, without its quotes; empty if there is none. Encoded words are not decoded.
    pub name: String,
    /// The address, with the case of its local part. Its host is a domain.
    pub mailbox: Mailbox,
    /// The address as the directory compares it.
    pub address: Address,
}

#[derive(Debug, PartialEq, Eq)]
enum Token {
    /// An atom, or the content of a quoted string.
    Word { text: String, is_quoted: bool },
    /// One of the `specials` of RFC 5322 3.2.3.
    Special(char),
    /// Only a name may have this. The obsolete syntax would read `Dr. carol@c.test` as `Dr.carol@c.test`.
    DotBeforeBlank,
}

impl TypedAddress {
    /// Parses exactly one address.
    ///
    /// # Errors
    /// What is wrong, for the person who has typed it.
    pub fn parse(text: &str) -> Result<Self, InvalidAddress> {
        let tokens = tokens(text.trim())?;
        let position = |special| tokens.iter().position(|token| *token == Token::Special(special));
        if position(',').or(position(';')).is_some() {
            return Err(syntax("write only one address, and put a name with a comma in quotes"));
        }
        let (name, addr_spec) = match (position('<'), position('>')) {
            (None, None) => (String::new(), &tokens[..]),
            (Some(open), Some(close)) if open < close && close + 1 == tokens.len() => {
                (phrase(&tokens[..open])?, &tokens[open + 1..close])
            }
            (Some(_), Some(_)) => return Err(syntax("nothing may follow the >")),
            _ => return Err(syntax("< and > must come as a pair")),
        };
        let (local, domain) = local_and_domain(addr_spec)?;
        Ok(Self {
            name,
            address: Address::of(&local, domain.clone())?,
            mailbox: Mailbox::new(local, Host::Domain(domain)).ok_or(InvalidAddress::LocalPart)?,
        })
    }

    /// Like [`Self::parse`], for a value that is stored or sent as it is written. It may have no name, comment or blank.
    ///
    /// # Errors
    /// What is wrong, for the person who has typed it.
    pub fn parse_bare(text: &str) -> Result<Self, InvalidAddress> {
        let typed = Self::parse(text)?;
        let is_bare = Mailbox::parse(text).as_ref() == Some(&typed.mailbox);
        is_bare
            .then_some(typed)
            .ok_or(syntax("write the address alone, as in ann@example.org"))
    }
}

fn syntax(cause: &'static str) -> InvalidAddress {
    InvalidAddress::Syntax(cause)
}

fn is_atom_char(c: char) -> bool {
    !c.is_control() && u8::try_from(c).ok().is_none_or(is_atom_byte)
}

/// Splits the text, and drops its blanks and comments.
fn tokens(text: &str) -> Result<Vec<Token>, InvalidAddress> {
    let (mut tokens, mut chars) = (Vec::new(), text.chars().peekable());
    while let Some(first) = chars.next() {
        match first {
            ' ' | '\t' | '\r' | '\n' => {}
            '(' => skip_comment(&mut chars).ok_or(syntax("a ( is not closed"))?,
            '"' => tokens.push(Token::Word {
                text: quoted_string(&mut chars).ok_or(syntax("a quote is not closed"))?,
                is_quoted: true,
            }),
            '.' if chars.peek().is_some_and(char::is_ascii_whitespace) => tokens.push(Token::DotBeforeBlank),
            _ if first.is_control() => return Err(syntax("it has a control character")),
            _ if is_atom_char(first) => {
                let mut text = String::from(first);
                text.extend(std::iter::from_fn(|| chars.next_if(|c| is_atom_char(*c))));
                tokens.push(Token::Word { text, is_quoted: false });
            }
            _ => tokens.push(Token::Special(first)),
        }
    }
    Ok(tokens)
}

fn skip_comment(chars: &mut Peekable<Chars<'_>>) -> Option<()> {
    let mut depth = 1_usize;
    while depth > 0 {
        match chars.next()? {
            '(' => depth += 1,
            ')' => depth -= 1,
            '\\' => {
                chars.next()?;
            }
            _ => {}
        }
    }
    Some(())
}

fn quoted_string(chars: &mut Peekable<Chars<'_>>) -> Option<String> {
    let mut text = String::new();
    loop {
        match chars.next()? {
            '"' => return Some(text),
            '\\' => text.push(chars.next()?),
            other => text.push(other),
        }
    }
}

/// A display name. It may have dots, as in `J. Smith` (RFC 5322 4.1).
fn phrase(tokens: &[Token]) -> Result<String, InvalidAddress> {
    let mut name = String::new();
    for token in tokens {
        match token {
            Token::Word { text, .. } => name.extend([" ", text.as_str()]),
            Token::Special('.') | Token::DotBeforeBlank => name.push('.'),
            Token::Special(_) => return Err(syntax("put a name with @, : or brackets in quotes")),
        }
    }
    Ok(name.replace(char::is_control, " ").trim().to_owned())
}

fn local_and_domain(addr_spec: &[Token]) -> Result<(String, Domain), InvalidAddress> {
    let (local, domain) = match Vec::from_iter(addr_spec.split(|token| *token == Token::Special('@')))[..] {
        [local, domain] if !local.is_empty() && !domain.is_empty() => (local, domain),
        [_] | [_, _] => return Err(InvalidAddress::NoLocalPart),
        _ => return Err(syntax("it has more than one @")),
    };
    let is_quoted = |token: &Token| matches!(token, Token::Word { is_quoted: true, .. });
    if domain.iter().any(is_quoted) || domain.contains(&Token::Special('[')) {
        return Err(InvalidAddress::Domain);
    }
    let (local_text, domain) = (dotted_words(local)?, dotted_words(domain)?);
    // Some providers have issued addresses such as `a..b@` and `a.@`. Dovecot accepts them too, and they are sent in quotes.
    if domain.split('.').any(str::is_empty) {
        return Err(syntax("a dot must stand between two other characters"));
    }
    Ok((local_text, Domain::new(&domain)?))
}

/// Words with dots between them.
fn dotted_words(tokens: &[Token]) -> Result<String, InvalidAddress> {
    let mut words = Vec::new();
    for part in tokens.split(|token| *token == Token::Special('.')) {
        match part {
            [Token::Word { text, .. }] if text.contains(is_invisible) => {
                return Err(syntax("it has an invisible character, so type it again"));
            }
            [Token::Word { text, .. }] => words.push(text.as_str()),
            [] => words.push(""),
            _ if part.iter().any(|token| matches!(token, Token::Special(_))) => {
                return Err(syntax("it has a colon, a bracket or a backslash"));
            }
            _ => return Err(syntax("it has a blank; with a name, write Name <name@example.org>")),
        }
    }
    Ok(words.join("."))
}

/// Characters that come along when an address is copied from a page: special spaces, soft hyphens and marks of direction.
/// RFC 6532 would make them a part of the address. The joiners U+200C and U+200D are a part of some languages' words.
fn is_invisible(c: char) -> bool {
    let is_format = matches!(c, '\u{ad}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{feff}');
    is_format || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}') || c.is_whitespace() && !c.is_ascii()
}
