//! The labels of values, as Apple and Google write them: `item1.TEL` and `item1.X-ABLabel` share a prefix, their *group*.

use std::collections::{HashMap, HashSet};

use crate::values::folded;
use crate::{Property, VCard};

pub(crate) const LABEL: &str = "X-ABLABEL";

/// Whether it only describes another line of its group. `X-ABADR` is the country of an address.
pub(crate) fn is_companion(property: &Property) -> bool {
    property.name == LABEL || property.name == "X-ABADR"
}

pub(crate) fn group_of(property: &Property) -> Option<String> {
    property.group.as_deref().map(str::to_lowercase)
}

/// What two labels have in common if they say the same. Apple marks the labels that it translates.
pub(crate) fn label_key(label: &Property) -> String {
    folded(label.to_text().trim_start_matches("_$!<").trim_end_matches(">!$_"))
}

/// The [`label_key`] of each group. Google writes empty labels, which do not count.
pub(crate) fn labels_by_group(card: &VCard) -> HashMap<String, String> {
    let labels = card
        .all(LABEL)
        .filter_map(|label| Some((group_of(label)?, label_key(label))));
    labels.filter(|(_, label)| !label.is_empty()).collect()
}

/// Hands out the names of groups that a card does not use.
pub(crate) struct FreeGroups {
    taken: HashSet<String>,
    last_number: usize,
}

impl FreeGroups {
    pub(crate) fn of(card: &VCard) -> Self {
        Self {
            taken: card
                .lines()
                .iter()
                .filter_map(|line| group_of(line.property()))
                .collect(),
            last_number: 0,
        }
    }

    pub(crate) fn take(&mut self) -> String {
        loop {
            self.last_number += 1;
            let name = format!("item{}", self.last_number);
            if !self.taken.contains(&name) {
                return name;
            }
        }
    }
}
