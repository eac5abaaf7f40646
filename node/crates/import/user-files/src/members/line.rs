//! Reads one member from a line of a file without headings, or from an argument.

use cluster_config::text::trimmed;
use mail_model::TypedAddress;

use super::{Entry, LeftOut, Member, values};

/// Reads `address`, `Name <address>` or `address (Name)`.
///
/// # Errors
/// When the text is not exactly one address.
pub fn parse_address(text: &str) -> Entry {
    let text = trimmed(text);
    // People leave out the quotes around a name with a comma, so only the address is parsed strictly.
    let in_brackets = text.strip_suffix('>').and_then(|rest| rest.rsplit_once('<'));
    let with_comment = text.strip_suffix(')').and_then(|rest| rest.split_once(" ("));
    let (name, address) = in_brackets
        .or(with_comment.map(|(address, name)| (name, address)))
        .unwrap_or(("", text));
    let (name, address) = (trimmed(name).trim_matches('"'), trimmed(address));
    let address = address.strip_prefix("mailto:").unwrap_or(address);
    if name.contains('@') && !name.trim_matches('\'').eq_ignore_ascii_case(address) {
        return Err(LeftOut::Invalid(format!("{text:?} has more than one address")));
    }
    // RFC 5322 allows a blank before a dot, which would make one domain of `ann@example.org .NET`.
    if !address.starts_with('"') && address.contains(" .") {
        return Err(LeftOut::Invalid(format!("{text:?} is not an address: it has a blank")));
    }
    let typed = TypedAddress::parse(address);
    let typed = typed.map_err(|cause| LeftOut::Invalid(format!("{text:?} is not an address: {cause}")))?;
    // Two dots in a row are nearly always a slip. The few real addresses that have them are written in quotes.
    if !address.contains('"') && typed.mailbox.local().split('.').any(str::is_empty) {
        return Err(LeftOut::Invalid(format!(
            "{text:?} is not an address: a dot must stand between two other characters"
        )));
    }
    Ok(Member {
        address: typed.mailbox.to_string(),
        name: if name.is_empty() { typed.name } else { name.to_owned() },
        ..Member::default()
    })
}

/// Also reads `address name`, and a row of a table without headings if only one of its cells has an address.
pub(super) fn parse_line(line: &str) -> Entry {
    parse_address(line).or_else(|error| {
        let cells = line.split([',', ';', '\t']).map(|cell| trimmed(cell).trim_matches('"'));
        let (addresses, names): (Vec<&str>, Vec<&str>) = cells.partition(|cell| cell.contains('@'));
        let mut member = match (with_name_after_blank(line), &addresses[..]) {
            (Some(member), _) => member,
            (None, [address]) => parse_address(address)?,
            (None, _) => return Err(error),
        };
        let texts = [&names[..], &[member.name.as_str()]].concat();
        if let Some(status) = texts.iter().find(|text| values::stops_mail(text)) {
            return Err(LeftOut::StatusWithoutHeading(
                member.address.clone(),
                (*status).to_owned(),
            ));
        }
        if member.name.is_empty() {
            member.name = names.join(" ").trim().to_owned();
        }
        Ok(member)
    })
}

/// Sympa's form. A blank that has slipped into a domain must not turn the rest of it into a name.
fn with_name_after_blank(line: &str) -> Option<Member> {
    let (address, name) = line.split_once(char::is_whitespace)?;
    let (member, name) = (parse_address(address).ok()?, trimmed(name).trim_matches('"'));
    let (_, domain) = member.address.rsplit_once('@')?;
    let is_name =
        !name.contains(['@', '\t']) && !name.starts_with(['.', ',', ';']) || name.eq_ignore_ascii_case(address);
    let (is_valid, name) = (is_name && domain.contains('.'), name.to_owned());
    is_valid.then_some(Member { name, ..member })
}
