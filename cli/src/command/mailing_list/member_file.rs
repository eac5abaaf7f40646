//! Reads members as people write them: one on each line, or as a table with headings.
//!
//! Invariant: every line with text yields a member or an error, unless it is a comment, a title or the headings.

use admin_api::mailing_lists::{DeliveryState, NewMember};
use cluster_config::text::trimmed;
use mail_model::Mailbox;
use mailing_list::limits::LINE_BYTES_MAX;
use user_files::sheet::{Row, Sheet, unescape_formula};

/// The headings of a column, the preferred one first. `address` may be the postal address if there is another.
const ADDRESS: &[&str] = &[
    "email",
    "emailaddress",
    "mail",
    "mailaddress",
    "emailadresse",
    "address",
    "member",
];
const NAME: &[&str] = &["name", "fullname", "displayname", "realname"];
const GIVEN_NAME: &[&str] = &["firstname", "givenname"];
const SURNAME: &[&str] = &["lastname", "surname", "familyname"];
const STATE: &[&str] = &["state"];
const DIGEST: &[&str] = &["digest"];
const MODERATED: &[&str] = &["moderated"];

/// A member, or what is wrong with its line.
pub(super) type Parsed = Result<NewMember, String>;

fn column(headings: &[String], names: &[&str]) -> Option<usize> {
    let key = |heading: &String| heading.to_lowercase().replace([' ', '-', '_'], "");
    names
        .iter()
        .find_map(|name| headings.iter().position(|heading| key(heading) == *name))
}

/// Returns each entry with the number of its line.
pub(super) fn parse(text: &str) -> anyhow::Result<Vec<(usize, Parsed)>> {
    let score = |cells: &[String]| {
        let others = [NAME, GIVEN_NAME, SURNAME, STATE, DIGEST, MODERATED];
        let known = others.iter().filter_map(|names| column(cells, names)).count();
        let has_address = cells.iter().any(|cell| cell.contains('@'));
        column(cells, ADDRESS).filter(|_| !has_address).map_or(0, |_| 1 + known)
    };
    if let Some(Sheet { headings, rows }) = Sheet::parse(text, score)? {
        return Ok(rows.iter().map(|row| (row.line, parse_row(&headings, row))).collect());
    }
    let lines = text.lines().map(trimmed).zip(1..);
    let entries = lines.filter(|(line, _)| !line.is_empty() && !line.starts_with('#'));
    Ok(entries.map(|(line, number)| (number, parse_line(line))).collect())
}

fn parse_row(headings: &[String], row: &Row) -> Parsed {
    if let Some(defect) = row.defect {
        return Err(defect.to_owned());
    }
    let cell = |names: &[&str]| {
        let cell = column(headings, names).and_then(|index| row.cells.get(index));
        cell.map(|cell| unescape_formula(cell)).unwrap_or_default()
    };
    let flag = |names: &[&str]| match cell(names).to_lowercase().as_str() {
        "yes" | "y" | "true" | "1" | "x" => Ok(true),
        "no" | "n" | "false" | "0" | "" => Ok(false),
        other => Err(format!("{} is {other:?}, not yes or no", names[0])),
    };
    let mut member = parse_entry(&cell(ADDRESS))?;
    let names = [cell(NAME), format!("{} {}", cell(GIVEN_NAME), cell(SURNAME))];
    if let Some(name) = names.iter().find(|name| !name.trim().is_empty()) {
        member.name = short_name(name);
    }
    // In a table from elsewhere, `state` is part of the postal address.
    member.state = match cell(STATE).to_lowercase().as_str() {
        "paused" => DeliveryState::Paused,
        "disabled" => DeliveryState::Disabled,
        _ => DeliveryState::Active,
    };
    (member.is_digest, member.is_moderated) = (flag(DIGEST)?, flag(MODERATED)?);
    Ok(member)
}

/// Also reads a row of a table without headings, if only one of its cells has an address.
fn parse_line(line: &str) -> Parsed {
    parse_entry(line).or_else(|error| {
        let cells = line.split([',', ';', '\t']).map(|cell| trimmed(cell).trim_matches('"'));
        let (addresses, names): (Vec<&str>, Vec<&str>) = cells.partition(|cell| cell.contains('@'));
        let [address] = addresses[..] else {
            return Err(error);
        };
        let mut member = parse_entry(address)?;
        if member.name.is_empty() {
            member.name = short_name(&names.join(" "));
        }
        Ok(member)
    })
}

/// Reads `address`, `Name <address>` or `address (Name)`.
pub(super) fn parse_entry(text: &str) -> Parsed {
    let text = trimmed(text);
    let in_brackets = text.strip_suffix('>').and_then(|rest| rest.rsplit_once('<'));
    let with_comment = text.strip_suffix(')').and_then(|rest| rest.split_once(" ("));
    let (name, address) = in_brackets
        .or(with_comment.map(|(address, name)| (name, address)))
        .unwrap_or(("", text));
    let (name, address) = (trimmed(name).trim_matches('"'), trimmed(address));
    let address = address.strip_prefix("mailto:").unwrap_or(address);
    if name.contains('@') && !name.trim_matches('\'').eq_ignore_ascii_case(address) {
        return Err(format!("{text:?} has more than one address"));
    }
    // Any text before an @ is a valid local part once it is quoted, but here it is a mistake.
    let mailbox = Mailbox::parse(address).filter(|mailbox| mailbox.address().is_some());
    let written = mailbox.map(|mailbox| mailbox.to_string());
    let written = written.filter(|written| match written.starts_with('"') {
        true => written.eq_ignore_ascii_case(address),
        false => !written.contains(char::is_whitespace),
    });
    Ok(NewMember {
        address: written.ok_or_else(|| format!("{text:?} is not an address"))?,
        name: short_name(name),
        ..NewMember::default()
    })
}

/// A node shortens names, too. This keeps a batch of members within the size of a call.
pub(super) fn short_name(name: &str) -> String {
    let name = name.replace(char::is_control, " ");
    let name = name.trim();
    name[..name.floor_char_boundary(LINE_BYTES_MAX)].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(text: &str) -> Vec<String> {
        let show = |(line, parsed): (usize, Parsed)| match parsed {
            Ok(member) => format!("{}/{}", member.address, member.name),
            Err(_) => format!("bad {line}"),
        };
        parse(text).unwrap().into_iter().map(show).collect()
    }

    #[test]
    fn files_as_people_save_them_give_the_same_member() {
        for text in [
            "# staff\n\n Ida Noether <Ida@a.org> \n",
            "\"Ida Noether\" <mailto:Ida@a.org>,",
            "Ida@a.org (Ida Noether)",
            "Ida;Noether;Ida@a.org",
            "\"Ida Noether\",Ida@a.org",
            "Address;First Name;Last Name;E-Mail\nMain Street 1;Ida;Noether;Ida@a.org",
            "email\nIda Noether <Ida@a.org>",
        ] {
            assert_eq!(shown(text), ["Ida@a.org/Ida Noether"], "{text}");
        }
    }

    #[test]
    fn a_line_with_no_address_or_with_two_is_an_error() {
        assert_eq!(
            shown("ann\nAnn ann@a.org\nann@a.org, bob@a.org\nA <ann@a.org>, B <bob@a.org>\neve@a.org"),
            ["bad 1", "bad 2", "bad 3", "bad 4", "eve@a.org/"]
        );
    }
}
