//! `rights` (RFC 4314 2.1), with the obsolete rights `c` and `d` (2.1.1).
//!
//! The right `p` is accepted and not stored, because anybody may send mail to an address. Replies have it together with `a`:
//! clients recognize full access only if it is present.

use mail_model::Rights;

use crate::refusal::{Parse, Refusal};

/// Each obsolete right, and the rights that it stands for.
const OBSOLETE: [(char, Rights); 2] = [
    ('c', Rights::CREATE.union(Rights::DELETE_MAILBOX)),
    ('d', Rights::REMOVE),
];

/// Parses letters without a sign.
pub(crate) fn read_rights(letters: &[u8]) -> Parse<Rights> {
    let mut rights = Rights::NONE;
    for letter in letters.iter().copied().map(char::from).filter(|letter| *letter != 'p') {
        let mut known = Rights::LETTERS.iter().chain(&OBSOLETE);
        let Some((_, right)) = known.find(|(known, _)| *known == letter) else {
            return Err(Refusal::bad("rights are letters from lrswipkxteacd"));
        };
        rights |= *right;
    }
    Ok(rights)
}

/// The letters of `rights` in a reply.
pub(crate) fn rights_letters(rights: Rights) -> String {
    let mut letters = rights.to_string();
    letters.extend(rights.contains(Rights::ADMINISTER).then_some('p'));
    let obsolete = OBSOLETE.iter().filter(|(_, members)| rights.intersects(*members));
    letters.extend(obsolete.map(|(letter, _)| *letter));
    letters
}
