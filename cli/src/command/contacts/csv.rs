//! Writes cards as a table that `contacts import` reads again. As in Google's tables, ` ::: ` separates the values of a cell.

use std::collections::BTreeSet;
use std::io::Write;

use user_files::sheet;
use vcard::{Property, VCard};

/// What a column shows of each property with its name.
#[derive(Clone, Copy)]
enum Part {
    Text,
    /// Only the first property has room.
    First,
    Lines,
    Items,
    Types,
    Component(usize),
    /// The components after the first one.
    Units,
}

const COLUMNS: [(&str, &str, Part); 28] = [
    ("vCard UID", "UID", Part::First),
    ("Name", "FN", Part::First),
    ("Last Name", "N", Part::Component(0)),
    ("First Name", "N", Part::Component(1)),
    ("Middle Name", "N", Part::Component(2)),
    ("Name Prefix", "N", Part::Component(3)),
    ("Name Suffix", "N", Part::Component(4)),
    ("Nickname", "NICKNAME", Part::Items),
    ("E-mail 1 - Label", "EMAIL", Part::Types),
    ("E-mail 1 - Value", "EMAIL", Part::Text),
    ("Phone 1 - Label", "TEL", Part::Types),
    ("Phone 1 - Value", "TEL", Part::Text),
    ("Website 1 - Label", "URL", Part::Types),
    ("Website 1 - Value", "URL", Part::Text),
    ("Address 1 - Label", "ADR", Part::Types),
    ("Address 1 - PO Box", "ADR", Part::Component(0)),
    ("Address 1 - Extended Address", "ADR", Part::Component(1)),
    ("Address 1 - Street", "ADR", Part::Component(2)),
    ("Address 1 - City", "ADR", Part::Component(3)),
    ("Address 1 - Region", "ADR", Part::Component(4)),
    ("Address 1 - Postal Code", "ADR", Part::Component(5)),
    ("Address 1 - Country", "ADR", Part::Component(6)),
    ("Organization Name", "ORG", Part::Component(0)),
    ("Organization Department", "ORG", Part::Units),
    ("Organization Title", "TITLE", Part::Text),
    ("Birthday", "BDAY", Part::First),
    ("Notes", "NOTE", Part::Lines),
    ("Labels", "CATEGORIES", Part::Items),
];

fn cell(card: &VCard, name: &str, part: Part) -> String {
    let text = |property: &Property| match part {
        Part::Types => Vec::from_iter(property.parameter("TYPE")).join(" "),
        Part::Component(index) => property.split(';').into_iter().nth(index).unwrap_or_default(),
        Part::Units => property.split(';')[1..].join(", "),
        _ => property.to_text(),
    };
    let texts = Vec::from_iter(card.all(name).map(text));
    match part {
        _ if texts.iter().all(String::is_empty) => String::new(),
        Part::First => texts[0].clone(),
        Part::Lines => texts.join("\n"),
        Part::Items => card.items(name).join(" ::: "),
        _ => texts.join(" ::: "),
    }
}

/// Returns the names of the properties that the table has no room for.
pub(super) fn write(output: impl Write, separator: u8, cards: &[VCard]) -> anyhow::Result<BTreeSet<String>> {
    let headings = COLUMNS.map(|(heading, ..)| heading.to_owned()).to_vec();
    let rows = cards
        .iter()
        .map(|card| COLUMNS.map(|(_, name, part)| cell(card, name, part)).to_vec());
    sheet::write(output, separator, [headings].into_iter().chain(rows))?;
    let mut left_out = BTreeSet::new();
    for card in cards {
        let has_room = |name: &str| match COLUMNS.iter().find(|column| column.1 == name) {
            Some((.., Part::First)) => card.all(name).nth(1).is_none(),
            column => column.is_some() || matches!(name, "" | "VERSION" | "PRODID" | "REV"),
        };
        let names = BTreeSet::from_iter(card.lines().iter().map(|line| &line.property().name));
        left_out.extend(names.into_iter().filter(|name| !has_room(name)).cloned());
    }
    Ok(left_out)
}

#[cfg(test)]
mod tests {
    use user_files::contacts::{ReadOptions, read};

    use super::*;

    #[test]
    fn exported_table_has_no_formula_and_imports_to_the_same_values() {
        let text = "BEGIN:VCARD\nVERSION:3.0\nUID:1\nFN:=Ann\\, Lee\nN:Lee;@Ann;;;\nNICKNAME:a\\,b,-c\nEMAIL:a@x\nEMAIL;TYPE=WORK:b@x\n\
            TEL;TYPE=CELL,VOICE:+1 23\nURL:https://x/a,b\nADR;TYPE=HOME:;;A\\nB;;;;\nADR:;;;Ulm;;;\nORG:Lab;IT\nTITLE:Chef\n\
            BDAY:--03-04\nNOTE:\"x\"\\;=1\\nb@x\\,\\,\nCATEGORIES:a\\,b,c\nEND:VCARD\n";
        let (card, mut file) = (VCard::parse(text).unwrap(), Vec::new());
        assert!(write(&mut file, b',', std::slice::from_ref(&card)).unwrap().is_empty());
        assert!(String::from_utf8_lossy(&file).contains("1,\"'=Ann, Lee\",Lee,'@Ann"));
        let lines = |card: &VCard| Vec::from_iter(card.lines()[1..].iter().map(|line| line.property().to_string()));
        let file = read(&file, ReadOptions::default()).unwrap();
        assert_eq!((file.source, file.entries.len()), ("CSV", 1));
        assert_eq!(lines(file.entries[0].card.as_ref().unwrap()), lines(&card));
    }
}
