//! Reads the members that an owner has typed or pasted into the form.

use mail_model::TypedAddress;
use mailing_list::Member;
use node_base::clock::now_ms;

/// Reads addresses, each by itself or as `Name <address>`. Also returns what is neither.
pub fn parse_members(text: &str) -> (Vec<Member>, Vec<String>) {
    let is_separator = |letter: char| letter.is_whitespace() || matches!(letter, ',' | ';');
    let (mut members, mut invalid) = (Vec::new(), Vec::new());
    let mut take = |address: &str, name: &str| match TypedAddress::parse(address)
        .ok()
        .and_then(|typed| Member::new(&typed.mailbox, name, now_ms()))
    {
        Some(member) => members.push(member),
        None => invalid.push(address.to_owned()),
    };
    for piece in text.lines().flat_map(|line| line.split('>')) {
        // Comments and quoted local parts can have blanks.
        if TypedAddress::parse(piece).is_ok() {
            take(piece, "");
            continue;
        }
        let (before, bracketed) = piece
            .split_once('<')
            .map_or((piece, None), |(before, address)| (before, Some(address)));
        // Bare addresses may stand before a name.
        let name_start = match (bracketed, before.rfind('@')) {
            (None, _) => before.len(),
            (Some(_), None) => 0,
            (Some(_), Some(at)) => before[at..].find([',', ';']).map_or(0, |end| at + end),
        };
        for address in before[..name_start].split(is_separator).filter(|word| !word.is_empty()) {
            take(address, "");
        }
        if let Some(address) = bracketed {
            take(
                address.trim(),
                before[name_start..].trim_matches(is_separator).trim_matches('"'),
            );
        }
    }
    (members, invalid)
}
