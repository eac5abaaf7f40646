//! Parses a record by the grammar of RFC 7208 section 12.

use std::net::IpAddr;

use crate::macros::MacroString;

/// The result when a mechanism matches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Qualifier {
    /// `+`, or no qualifier.
    Pass,
    /// `-`.
    Fail,
    /// `~`.
    SoftFail,
    /// `?`.
    Neutral,
}

/// The terms that take part in an evaluation.
#[derive(Default)]
pub(crate) struct Record<'t> {
    pub(crate) directives: Vec<Directive<'t>>,
    pub(crate) redirect: Option<MacroString<'t>>,
}

pub(crate) struct Directive<'t> {
    pub(crate) text: &'t str,
    pub(crate) qualifier: Qualifier,
    pub(crate) mechanism: Mechanism<'t>,
}

/// A mechanism without a domain name applies to the domain of its record.
pub(crate) enum Mechanism<'t> {
    All,
    Include(MacroString<'t>),
    A(Option<MacroString<'t>>, Prefixes),
    Mx(Option<MacroString<'t>>, Prefixes),
    Ptr(Option<MacroString<'t>>),
    Network(IpAddr, Prefixes),
    Exists(MacroString<'t>),
}

/// Prefix lengths in bits, for each family.
#[derive(Clone, Copy)]
pub(crate) struct Prefixes {
    v4: u32,
    v6: u32,
}

impl Prefixes {
    /// Whether `client` is in the network around `address`.
    pub(crate) fn matches(self, address: IpAddr, client: IpAddr) -> bool {
        match (address, client) {
            (IpAddr::V4(one), IpAddr::V4(other)) => (one.to_bits() ^ other.to_bits()).leading_zeros() >= self.v4,
            (IpAddr::V6(one), IpAddr::V6(other)) => (one.to_bits() ^ other.to_bits()).leading_zeros() >= self.v6,
            _ => false,
        }
    }
}

/// Whether a TXT record is an SPF record (section 4.5).
pub(crate) fn is_record(text: &str) -> bool {
    let version = text.split(' ').next();
    version.is_some_and(|version| version.eq_ignore_ascii_case("v=spf1"))
}

impl<'t> Record<'t> {
    /// Parses a text for which [`is_record`] holds. The error is the first invalid term.
    pub(crate) fn parse(text: &'t str) -> Result<Self, &'t str> {
        let (mut record, mut explanation) = (Self::default(), None);
        for term in text.split(' ').skip(1).filter(|term| !term.is_empty()) {
            let Some((name, value)) = term.split_once('=').filter(|(name, _)| is_modifier_name(name)) else {
                record.directives.push(directive(term).ok_or(term)?);
                continue;
            };
            let modifier_slot = match name.to_ascii_lowercase().as_str() {
                "redirect" => &mut record.redirect,
                "exp" => &mut explanation,
                _ => {
                    MacroString::parse(value).ok_or(term)?;
                    continue;
                }
            };
            // `redirect` and `exp` may each appear only once (section 6).
            if modifier_slot.replace(MacroString::domain(value).ok_or(term)?).is_some() {
                return Err(term);
            }
        }
        Ok(record)
    }
}

fn is_modifier_name(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_alphabetic())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
}

fn directive(text: &str) -> Option<Directive<'_>> {
    let (qualifier, rest) = match text.split_at_checked(1) {
        Some(("+", rest)) => (Qualifier::Pass, rest),
        Some(("-", rest)) => (Qualifier::Fail, rest),
        Some(("~", rest)) => (Qualifier::SoftFail, rest),
        Some(("?", rest)) => (Qualifier::Neutral, rest),
        _ => (Qualifier::Pass, text),
    };
    let (name, argument) = rest.split_at(rest.find([':', '/']).unwrap_or(rest.len()));
    let mechanism = match name.to_ascii_lowercase().as_str() {
        "all" if argument.is_empty() => Mechanism::All,
        "include" => Mechanism::Include(optional_domain(argument)??),
        "exists" => Mechanism::Exists(optional_domain(argument)??),
        "ptr" => Mechanism::Ptr(optional_domain(argument)?),
        "a" => domain_and_prefixes(argument).map(|(name, prefixes)| Mechanism::A(name, prefixes))?,
        "mx" => domain_and_prefixes(argument).map(|(name, prefixes)| Mechanism::Mx(name, prefixes))?,
        "ip4" => {
            let (address, v4) = split_prefix(argument.strip_prefix(':')?, "/", 32)?;
            Mechanism::Network(IpAddr::V4(address.parse().ok()?), Prefixes { v4, v6: 128 })
        }
        "ip6" => {
            let (address, v6) = split_prefix(argument.strip_prefix(':')?, "/", 128)?;
            Mechanism::Network(IpAddr::V6(address.parse().ok()?), Prefixes { v4: 32, v6 })
        }
        _ => return None,
    };
    Some(Directive {
        text,
        qualifier,
        mechanism,
    })
}

/// `[ ":" domain-spec ]`. The outer `None` is a syntax error.
fn optional_domain(text: &str) -> Option<Option<MacroString<'_>>> {
    match text {
        "" => Some(None),
        _ => MacroString::domain(text.strip_prefix(':')?).map(Some),
    }
}

/// `[ ":" domain-spec ] [ dual-cidr-length ]`.
fn domain_and_prefixes(text: &str) -> Option<(Option<MacroString<'_>>, Prefixes)> {
    let (text, v6) = split_prefix(text, "//", 128)?;
    let (text, v4) = split_prefix(text, "/", 32)?;
    Some((optional_domain(text)?, Prefixes { v4, v6 }))
}

/// Strips a trailing `separator` and prefix length, if present. The name itself may contain slashes. The default is `bits_max`.
fn split_prefix<'t>(text: &'t str, separator: &str, bits_max: u32) -> Option<(&'t str, u32)> {
    let is_number = |digits: &str| !digits.is_empty() && digits.bytes().all(|digit| digit.is_ascii_digit());
    let Some((head, digits)) = text.rsplit_once(separator).filter(|(_, digits)| is_number(digits)) else {
        return Some((text, bits_max));
    };
    let bits = digits.parse().ok().filter(|bits| *bits <= bits_max)?;
    (digits == "0" || !digits.starts_with('0')).then_some((head, bits))
}
