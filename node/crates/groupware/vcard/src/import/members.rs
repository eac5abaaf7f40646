//! The last step of a plan: makes the groups of the account name the cards that their members have gone into.
//!
//! It comes after all files, since a group may stand before its members, in another file, or in the account already.

use std::collections::{HashMap, HashSet};

use mail_model::ImportUndo;

use super::{Import, Slot, origins_fit, record_change};
use crate::VCard;
use crate::group::{bare_uid, is_member, uid_key, with_new_uids};
use crate::merge::MERGED_UID;
use crate::undo::apply;

/// The cards that a group can name.
#[derive(Default)]
struct Candidates {
    /// The [`bare_uid`] of each card.
    exact: HashSet<String>,
    /// The UID of a card and whether it has origins, by the [`uid_key`] of each id that it has had.
    by_key: HashMap<String, (String, bool)>,
}

impl Candidates {
    fn new(slots: &[Slot]) -> Self {
        let mut candidates = Self::default();
        // A card's own UID comes first. An export of macOS may have only `X-ABUID`.
        for name in ["UID", MERGED_UID, "X-ABUID"] {
            for slot in slots {
                let Some((card, Ok(uid))) = slot.card.as_ref().map(|card| (card, card.uid())) else {
                    continue;
                };
                for id in card.all(name) {
                    let key = uid_key(id.to_text().trim_end_matches(":ABPerson"));
                    let candidate = || (uid.clone(), !slot.origins.is_empty());
                    candidates.by_key.entry(key).or_insert_with(candidate);
                }
                candidates.exact.insert(bare_uid(&uid).to_owned());
            }
        }
        candidates
    }

    /// `None` if the member is right or unknown, or if no import has touched the group or the card.
    fn new_uid(&self, member: &str, is_group_imported: bool) -> Option<&str> {
        let (uid, is_imported) = self.by_key.get(&uid_key(member))?;
        let is_wrong = !self.exact.contains(bare_uid(member));
        (is_wrong && (is_group_imported || *is_imported)).then_some(uid.as_str())
    }
}

fn has_members(slot: &Slot) -> bool {
    let mut lines = slot.card.iter().flat_map(VCard::lines);
    lines.any(|line| is_member(line.property()))
}

impl Import {
    pub(super) fn update_members(&mut self) {
        let groups = Vec::from_iter((0..self.slots.len()).filter(|index| has_members(&self.slots[*index])));
        if groups.is_empty() {
            return;
        }
        let candidates = Candidates::new(&self.slots);
        for index in groups {
            // The undo of replaced lines has their old text. If the origins have no room for that, the old lines stay.
            let updated = |appends| self.updated_group(&self.slots[index], &candidates, appends);
            if let Some(slot) = updated(false).or_else(|| updated(true)) {
                self.slots[index] = slot;
            }
        }
    }

    /// The change becomes a part of this plan's last origin of the group, or gets an origin of its own.
    fn updated_group(&self, slot: &Slot, candidates: &Candidates, appends: bool) -> Option<Slot> {
        let (old, mut origins) = (slot.card.as_ref()?, slot.origins.clone());
        let own = origins.pop_if(|_| slot.is_changed);
        let former = match own.as_ref().map(|origin| &origin.undo) {
            None => Some(old.clone()),
            Some(ImportUndo::Delete) => None,
            Some(ImportUndo::Edit(splices)) => Some(VCard::parse(&apply(&old.to_string(), splices)?).ok()?),
        };
        let fixed_lines = former.as_ref().map_or(0, |former| former.lines().len());
        let new_uid = |member: &str| candidates.new_uid(member, !slot.origins.is_empty());
        let card = with_new_uids(old, fixed_lines, appends, new_uid)?;
        let origin = own.unwrap_or_else(|| self.new_origin(&self.last_file.0, &self.last_file.1));
        origins.push(record_change(&card, origin, former.as_ref()).ok()?);
        origins_fit(&origins).then_some(Slot {
            card: Some(card),
            origins,
            is_changed: true,
        })
    }
}
