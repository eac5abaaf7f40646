//! Rejects patterns that match everybody, or so many senders that they must be a mistake (incident i25).

use std::net::IpAddr;

use cluster_directory::RuleEffect;
use mail_model::Domain;

use super::Pattern;
use super::limits::{LIST_IPV4_ADDRESSES_MAX, LIST_IPV6_SITES_MAX, RULE_LETTERS_MIN};

/// Header fields that most messages have, each with the text that it commonly contains.
const COMMON_FIELDS: &[(&str, &str)] = &[
    ("received", "from by with esmtps id for tls"),
    ("from", "@ .com .net .org"),
    ("to", "@ .com .net .org"),
    ("subject", ""),
    ("date", "+0000"),
    ("message-id", "@ .com .net .org"),
    ("mime-version", "1.0"),
    (
        "content-type",
        "text/plain; charset=utf-8 text/html multipart/alternative; boundary= multipart/mixed",
    ),
    ("content-transfer-encoding", "7bit 8bit quoted-printable base64"),
    ("dkim-signature", "v=1; a=rsa-sha256; c=relaxed/relaxed;"),
];

/// Why patterns match too many senders.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TooBroad {
    #[error("{0} would match nearly everybody")]
    Pattern(Pattern),
    #[error("the networks of the list would cover too much of {0}: more than {1}")]
    Networks(&'static str, &'static str),
}

/// Checks one pattern. `own_domains` are the names that appear in the header of mail for this site.
pub(super) fn check_pattern(pattern: &Pattern, effect: RuleEffect, own_domains: &[Domain]) -> Result<(), TooBroad> {
    let is_too_broad = match pattern {
        Pattern::Address(_) | Pattern::Network(_) => false,
        Pattern::Domain(domain) if effect == RuleEffect::Allow => is_registry(domain),
        Pattern::Domain(domain) => matches!(domain.as_str(), "com" | "net" | "org"),
        Pattern::Field { name, text } => COMMON_FIELDS.iter().any(|(field, common_text)| {
            let letters = text
                .bytes()
                .filter(|byte| byte.is_ascii_alphanumeric() || !byte.is_ascii());
            let matches_own_domain = || own_domains.iter().any(|domain| format!("@{domain}>").contains(text));
            field == name
                && (letters.count() < RULE_LETTERS_MIN
                    || common_text.contains(text)
                    || matches!(*field, "to" | "received") && matches_own_domain())
        }),
    };
    if is_too_broad {
        Err(TooBroad::Pattern(pattern.clone()))
    } else {
        Ok(())
    }
}

/// Whether anybody can register a domain below this one, as below `com` and `co.uk`.
fn is_registry(domain: &Domain) -> bool {
    domain.as_str().split_once('.').is_none_or(|(first, tld)| {
        tld.len() == 2 && matches!(first, "ac" | "co" | "com" | "edu" | "gov" | "ne" | "net" | "or" | "org")
    })
}

/// Checks the combined size of the networks among the patterns that have the same effect in one list. Only addresses that hosts
/// can have are counted, because bogon lists cover all other addresses.
pub(super) fn check_combined_networks<'p>(patterns: impl Iterator<Item = &'p Pattern>) -> Result<(), TooBroad> {
    let (mut v4, mut v6) = (Vec::new(), Vec::new());
    for pattern in patterns {
        let Pattern::Network(network) = pattern else { continue };
        match network.parts() {
            (IpAddr::V4(first), prefix) => v4.push((first.to_bits().into(), 1 << (32 - prefix))),
            (IpAddr::V6(first), prefix) => v6.push((first.to_bits() >> 80, 1 << 48_u8.saturating_sub(prefix))),
        }
    }
    // Count from 1.0.0.0 up to the multicast range for IPv4, and 2000::/3 for IPv6.
    if count_covered(v4, 1 << 24, 224 << 24) > LIST_IPV4_ADDRESSES_MAX.into() {
        return Err(TooBroad::Networks("IPv4", "an eighth"));
    }
    if count_covered(v6, 1 << 45, 2 << 45) > LIST_IPV6_SITES_MAX.into() {
        return Err(TooBroad::Networks("IPv6", "a /14"));
    }
    Ok(())
}

/// Returns how many numbers from `start` up to `end` lie in `ranges`. Each range is given as its first number and its length.
fn count_covered(mut ranges: Vec<(u128, u128)>, mut start: u128, end: u128) -> u128 {
    ranges.sort_unstable();
    let mut sum = 0;
    for (first, length) in ranges {
        let range_end = (first + length).min(end);
        sum += range_end.saturating_sub(first.max(start));
        start = start.max(range_end);
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    fn passes(effect: RuleEffect, texts: &str) -> bool {
        let patterns = Vec::from_iter(texts.split('|').map(|text| text.parse().unwrap()));
        let own_domains = [Domain::new("demo.test").unwrap()];
        patterns
            .iter()
            .all(|pattern| check_pattern(pattern, effect, &own_domains).is_ok())
            && check_combined_networks(patterns.iter()).is_ok()
    }

    #[test]
    fn i25_nothing_matches_everybody_however_it_is_put_together() {
        let slash_8_networks = |count| Vec::from_iter((1..=count).map(|first| format!("{first}.0.0.0/8"))).join("|");
        let broad = [
            "0.0.0.0/0",
            "::/0",
            "128.0.0.0/1",
            "2000::/3",
            "2a00::/12",
            "2400::/14|2600::/14",
            &slash_8_networks(33),
            ".com",
            "From: @",
            "Subject:",
            "Subject: e",
            "Received: from",
            "To: @demo.test",
            "MIME-Version: 1.0",
            "Content-Type: text",
        ];
        let narrow = [
            &slash_8_networks(32),
            "0.0.0.0/8|224.0.0.0/3|64.0.0.0/3|64.0.0.0/4",
            "8000::/1|2001:db8::/32|2001:db8::1",
            "example.co.uk",
            "To: info@demo.test",
            "X-Campaign:",
            "Subject: 发票",
        ];
        for effect in [RuleEffect::Allow, RuleEffect::Deny] {
            broad
                .iter()
                .for_each(|texts| assert!(!passes(effect, texts), "{texts}"));
            narrow
                .iter()
                .for_each(|texts| assert!(passes(effect, texts), "{texts}"));
            for registry in [".top", "co.uk"] {
                assert_eq!(passes(effect, registry), effect == RuleEffect::Deny);
            }
        }
    }
}
