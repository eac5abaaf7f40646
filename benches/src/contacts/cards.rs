//! The cards of `bench contacts`: about 400 bytes each, without photos.

use std::collections::BTreeSet;

use anyhow::ensure;

const UID_PREFIX: &str = "UID:card-";

/// The last segment of a card's URL.
pub(super) fn name(number: usize) -> String {
    format!("card-{number}.vcf")
}

/// No two cards share a UID, a name or an address.
pub(super) fn vcard(number: usize) -> String {
    let (department, phone, house) = (number % 40, number % 10_000, number % 200);
    format!(
        "BEGIN:VCARD\r\nVERSION:3.0\r\n{UID_PREFIX}{number}\r\nFN:Zoë Example{number}\r\nN:Example{number};Zoë;;;\r\n\
         EMAIL;TYPE=WORK:person{number}@example.org\r\nEMAIL;TYPE=HOME:zoe{number}@example.net\r\n\
         TEL;TYPE=CELL:+44 7700 90{phone:04}\r\nORG:Smith & Sons;Department {department}\r\nTITLE:Engineer\r\n\
         ADR;TYPE=WORK:;;{house} Long Lane;Leeds;;LS1 4AB;United Kingdom\r\n\
         NOTE:Met at the spring meeting\\, and asked for the report.\r\nEND:VCARD\r\n"
    )
}

/// Checks that the responses hold each of the first `count` cards once, with its address. Radicale reorders the lines of a card,
/// so its bytes cannot be compared.
pub(super) fn ensure_complete(responses: &[String], count: usize) -> anyhow::Result<()> {
    let mut found = BTreeSet::new();
    for text in responses.iter().flat_map(|body| body.split("BEGIN:VCARD").skip(1)) {
        let after_prefix = text.split_once(UID_PREFIX).map_or("", |(_, rest)| rest);
        let digits = after_prefix.split(|it: char| !it.is_ascii_digit()).next();
        let number = digits.and_then(|digits| digits.parse::<usize>().ok());
        let is_intact = |number: &usize| text.contains(&format!(":person{number}@")) && text.contains("END:VCARD");
        let is_new = number.filter(is_intact).is_some_and(|number| found.insert(number));
        ensure!(is_new, "a card is damaged, or came twice: {text}");
    }
    ensure!(
        found.iter().copied().eq(0..count),
        "got {} cards instead of the {count} of the book",
        found.len()
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_repeated_and_cut_cards_are_noticed() {
        let check = |responses: &[String]| ensure_complete(responses, 2).is_ok();
        assert!(check(&[vcard(1) + &vcard(0)]));
        assert!(!check(&[vcard(0)]));
        assert!(!check(&[vcard(0), vcard(1), vcard(1)]));
        assert!(!check(&[vcard(0), vcard(1).replace("END:VCARD", "")]));
    }
}
