//! Applies the filter of `addressbook-query` (RFC 6352 10.5) to vCards.

use dav_wire::CardFilter;
use vcard::VCard;

use crate::TextPass;
use crate::content_line::PropertyView;

/// Leaves out the cards that do not match.
pub(crate) fn pass(filter: CardFilter) -> TextPass {
    Box::new(move |text: String| Ok(matches(&filter, &text).then_some(text)))
}

fn matches(filter: &CardFilter, vcard: &str) -> bool {
    let Ok(card) = VCard::parse(vcard) else {
        return false;
    };
    filter.matches(card.lines().iter().map(|line| PropertyView(line.property())))
}
