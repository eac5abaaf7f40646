//! Recognizes what a client is after by the comparisons in its filter.

use ldap_wire::{Comparison, Filter};

use crate::schema::Attribute;

/// Whether the filter asks for the entries that were created or changed since some time.
#[must_use]
pub fn asks_for_changes(filter: &Filter) -> bool {
    has_comparison(filter, &|comparison, attribute, _| {
        matches!(comparison, Comparison::AtLeast) && matches!(attribute, "createTimestamp" | "modifyTimestamp")
    })
}

/// Whether the filter asks for POSIX groups. Only such a filter finds private groups, which would otherwise fill address books and
/// the group lists of websites.
pub(crate) fn asks_for_posix_groups(filter: &Filter) -> bool {
    has_comparison(filter, &|_, attribute, value| {
        attribute == "gidNumber" || attribute == "objectClass" && value.eq_ignore_ascii_case(b"posixGroup")
    })
}

/// Whether a comparison outside any negation passes `test`, which gets the attribute's first name.
fn has_comparison(filter: &Filter, test: &dyn Fn(Comparison, &str, &[u8]) -> bool) -> bool {
    match filter {
        Filter::And(filters) | Filter::Or(filters) => filters.iter().any(|filter| has_comparison(filter, test)),
        Filter::Compare(comparison, assertion) => Attribute::named(&assertion.attribute)
            .is_some_and(|attribute| test(*comparison, attribute.name(), &assertion.value)),
        _ => false,
    }
}
