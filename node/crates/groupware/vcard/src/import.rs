//! Plans an import: which entries of some files become new cards of an account, and which are merged into its cards.
//!
//! Invariants
//! - An entry goes into one card at most, and two cards are never joined. A list matches by UID only.
//! - An address that one file gives to several names matches only together with the name.
//! - An entry whose checksum is in an origin is skipped, whatever has become of the card. So a plan that was stored in part can
//!   be made again.
//! - An entry whose card was deleted makes no new card, if the caller passes the checksums of that card's origins.
//! - A member of a group stays in it, whichever card it goes into.
//! - The work for one entry is bounded, because a card takes only [`ENTRIES_PER_CARD`] entries.

mod members;

use std::collections::{BTreeSet, HashMap, HashSet};

use mail_model::limits::{CARD_BYTES_MAX, CARD_LINES_MAX};
use mail_model::{ImportUndo, ItemOrigin};

use crate::group::uid_key;
use crate::limits::{ENTRIES_PER_CARD, IDENTITIES_PER_ENTRY, MERGED_ORIGINS_BYTES_MAX, PARAMETERS_PER_CARD};
use crate::merge::{MERGED_UID, lacks_name, merge};
use crate::undo::{checksum, splices};
use crate::values::{dialed, folded, words};
use crate::{InvalidCard, Property, VCard, dialect, uuid_text};

/// What an import does with an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryOutcome {
    /// It becomes a card.
    Created,
    /// It is added to a card.
    Merged,
    /// An earlier import has taken it, or it repeats an entry.
    Skipped,
    /// It is left out, because the owner has deleted its card.
    Deleted,
}

/// A card that has to be stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedCard {
    /// The index of the card that it replaces, in the order given to [`Import::new`].
    pub replaces: Option<usize>,
    /// Its content.
    pub card: VCard,
    /// All its origins.
    pub origins: Vec<ItemOrigin>,
}

/// A card of the account while the plan is made.
struct Slot {
    /// `None` if it cannot be parsed.
    card: Option<VCard>,
    origins: Vec<ItemOrigin>,
    is_changed: bool,
}

/// One file while it is added.
struct File<'f> {
    source: &'f str,
    name: &'f str,
    /// The UIDs of its entries.
    uids: HashSet<String>,
    /// The addresses that it gives to several names, such as that of a family or an office.
    shared_addresses: HashSet<String>,
    /// The slots that it has touched, each with its former card unless the file has created it.
    touched: HashMap<usize, Option<VCard>>,
}

/// What the origin of a card records of one entry.
struct Checksums {
    /// Of its source and its content.
    entry: u64,
    /// The first of [`identities`].
    identities: Vec<u64>,
}

/// A plan in the making.
#[derive(Default)]
pub struct Import {
    import_ms: u64,
    slots: Vec<Slot>,
    existing_count: usize,
    /// By [`uid_key`].
    by_uid: HashMap<String, usize>,
    by_address: HashMap<String, usize>,
    /// Also by number and name.
    by_address_and_name: HashMap<(String, u64), usize>,
    /// The checksums of the entries that are in a card, with the outcome to report when one is next met.
    taken: HashMap<u64, EntryOutcome>,
    /// The checksums in the origins of deleted cards.
    deleted: HashSet<u64>,
    /// The source and the name of the file that was added last.
    last_file: (String, String),
}

impl Import {
    /// Begins with the vCards and origins that the account has.
    pub fn new<'c>(import_ms: u64, existing: impl IntoIterator<Item = (&'c str, &'c [ItemOrigin])>) -> Self {
        let mut import = Self {
            import_ms,
            ..Self::default()
        };
        for (vcard, origins) in existing {
            for origin in origins {
                let outcome = |index| match (&origin.undo, index) {
                    _ if origin.import_ms != import_ms => EntryOutcome::Skipped,
                    (ImportUndo::Delete, 0) => EntryOutcome::Created,
                    _ => EntryOutcome::Merged,
                };
                import.taken.extend(
                    origin
                        .entries
                        .iter()
                        .zip((0..).map(outcome))
                        .map(|(sum, outcome)| (*sum, outcome)),
                );
            }
            let (card, origins) = (VCard::parse(vcard).ok(), origins.to_vec());
            import.slots.push(Slot {
                card,
                origins,
                is_changed: false,
            });
            import.index(import.slots.len() - 1);
        }
        import.existing_count = import.slots.len();
        import
    }

    /// Leaves out the entries of deleted cards. `checksums` are the entries and the identities in the origins of those cards.
    pub fn leave_out(&mut self, checksums: impl IntoIterator<Item = u64>) {
        self.deleted.extend(checksums);
    }

    /// Adds the entries of a file from `source`, and returns an outcome for each.
    pub fn add_file(&mut self, source: &str, name: &str, entries: &[&VCard]) -> Vec<Result<EntryOutcome, InvalidCard>> {
        self.last_file = (source.to_owned(), name.to_owned());
        let uids = entries.iter().filter_map(|entry| entry.uid().ok()).collect();
        let mut file = File {
            source,
            name,
            uids,
            shared_addresses: shared_addresses(entries),
            touched: HashMap::new(),
        };
        entries.iter().map(|entry| self.add_entry(&mut file, entry)).collect()
    }

    /// The names that an imported card shares with another card. They may be one person, or two.
    #[must_use]
    pub fn namesakes(&self) -> BTreeSet<String> {
        let mut counts = HashMap::<String, usize>::new();
        for card in self.slots.iter().filter_map(|slot| slot.card.as_ref()) {
            *counts.entry(folded(&card.display_name())).or_default() += 1;
        }
        let is_imported = |slot: &&Slot| slot.origins.iter().any(|origin| origin.import_ms == self.import_ms);
        let names = self
            .slots
            .iter()
            .filter(is_imported)
            .filter_map(|slot| slot.card.as_ref());
        names
            .map(VCard::display_name)
            .filter(|name| !name.is_empty() && counts[&folded(name)] > 1)
            .collect()
    }

    /// The new and the changed cards.
    #[must_use]
    pub fn finish(mut self) -> Vec<PlannedCard> {
        self.update_members();
        let planned = |(index, slot): (usize, Slot)| {
            Some(PlannedCard {
                replaces: (index < self.existing_count).then_some(index),
                card: slot.card.filter(|_| slot.is_changed)?,
                origins: slot.origins,
            })
        };
        self.slots.into_iter().enumerate().filter_map(planned).collect()
    }

    fn index(&mut self, index: usize) {
        let Some(card) = &self.slots[index].card else { return };
        self.by_uid.extend(card.uid().map(|uid| (uid_key(&uid), index)));
        for uid in card.all(MERGED_UID) {
            self.by_uid.entry(uid_key(&uid.to_text())).or_insert(index);
        }
        for key in named_addresses(card).into_iter().chain(named_numbers(card)) {
            self.by_address_and_name.entry(key).or_insert(index);
        }
        for address in addresses_to_match(card) {
            self.by_address.entry(address).or_insert(index);
        }
    }

    fn add_entry(&mut self, file: &mut File<'_>, entry: &VCard) -> Result<EntryOutcome, InvalidCard> {
        let content = content(entry);
        let sum = checksum(&format!("{}\n{content}", folded(file.source)));
        if let Some(outcome) = self.taken.get_mut(&sum) {
            return Ok(std::mem::replace(outcome, EntryOutcome::Skipped));
        }
        // The checksum is that of the entry as it came, so a release that repairs more still recognizes it.
        let mut entry = entry.with_repaired_lines()?;
        dialect::translate(&mut entry);
        let entry = &entry;
        let uid = entry.uid().unwrap_or_else(|_| derived_uid(&content));
        let target = self
            .by_uid
            .get(&uid_key(&uid))
            .copied()
            .or_else(|| self.find_by_address(file, entry));
        let (mut identities, was_deleted) = (identities(entry, &uid), self.deleted.contains(&sum));
        let was_person_deleted = identities.iter().any(|identity| self.deleted.contains(identity));
        identities.truncate(IDENTITIES_PER_ENTRY);
        let sums = Checksums { entry: sum, identities };
        let outcome = match target {
            // A client moves a card by storing it again, without its origins, and deleting the old one.
            Some(_) if was_deleted => return Ok(EntryOutcome::Skipped),
            None if was_deleted || was_person_deleted => return Ok(EntryOutcome::Deleted),
            Some(index) if self.merge_into(index, file, entry, &sums) => EntryOutcome::Merged,
            _ => {
                let index = self.create(file, entry, uid.clone(), &sums)?;
                // The card that has this UID or these addresses is full.
                if target.is_some() {
                    self.by_uid.insert(uid_key(&uid), index);
                    let named = named_addresses(entry).into_iter().chain(named_numbers(entry));
                    self.by_address_and_name.extend(named.map(|key| (key, index)));
                    self.by_address
                        .extend(addresses_to_match(entry).into_iter().map(|address| (address, index)));
                }
                EntryOutcome::Created
            }
        };
        self.taken.insert(sum, EntryOutcome::Skipped);
        Ok(outcome)
    }

    fn find_by_address(&self, file: &File<'_>, entry: &VCard) -> Option<usize> {
        let named = named_addresses(entry);
        // Without a UID or an address, each change of an entry in a later export would make another card.
        let numbers = if entry.uid().is_ok() {
            Vec::new()
        } else {
            named_numbers(entry)
        };
        if let Some(index) = named
            .iter()
            .chain(&numbers)
            .find_map(|key| self.by_address_and_name.get(key))
        {
            return Some(*index);
        }
        // A file that gives two names and two UIDs to one address means two people, such as a couple.
        let is_other_person = |card: &VCard| {
            entry.uid().is_ok()
                && card.uid().is_ok_and(|uid| file.uids.contains(&uid))
                && folded(&card.display_name()) != folded(&entry.display_name())
        };
        let mut candidates = addresses_to_match(entry)
            .into_iter()
            .filter(|address| named.is_empty() || !file.shared_addresses.contains(address))
            .filter_map(|address| self.by_address.get(&address).copied());
        candidates.find(|index| !self.slots[*index].card.as_ref().is_some_and(is_other_person))
    }

    /// Returns false if the card has no room for the entry.
    fn merge_into(&mut self, index: usize, file: &mut File<'_>, entry: &VCard, sums: &Checksums) -> bool {
        let slot = &self.slots[index];
        let has_room = slot.origins.iter().map(|origin| origin.entries.len()).sum::<usize>() < ENTRIES_PER_CARD;
        let Some(old) = slot.card.as_ref().filter(|_| has_room) else {
            return false;
        };
        let (mut card, mut origins) = (old.clone(), slot.origins.clone());
        merge(&mut card, entry);
        let (former, earlier) = match file.touched.get(&index) {
            Some(former) => (former.as_ref(), origins.pop()),
            None => (Some(old), None),
        };
        let origin = earlier.unwrap_or_else(|| self.new_origin(file.source, file.name));
        let Ok(origin) = mark(&mut card, origin, sums, former) else {
            return false;
        };
        origins.push(origin);
        if !origins_fit(&origins) {
            return false;
        }
        let slot = Slot {
            card: Some(card),
            origins,
            is_changed: true,
        };
        let old = std::mem::replace(&mut self.slots[index], slot);
        file.touched.entry(index).or_insert(old.card);
        self.index(index);
        true
    }

    fn create(
        &mut self,
        file: &mut File<'_>,
        entry: &VCard,
        mut uid: String,
        sums: &Checksums,
    ) -> Result<usize, InvalidCard> {
        let (mut card, index) = (entry.clone(), self.slots.len());
        while self.by_uid.contains_key(&uid_key(&uid)) {
            uid = derived_uid(&format!("{} {uid}", sums.entry));
        }
        if entry.uid().as_ref() != Ok(&uid) {
            card.set(Property::text("UID", &uid));
            entry
                .uid()
                .into_iter()
                .for_each(|own| card.push(Property::text(MERGED_UID, &own)));
        }
        card.add_missing_name();
        let origins = vec![mark(&mut card, self.new_origin(file.source, file.name), sums, None)?];
        self.slots.push(Slot {
            card: Some(card),
            origins,
            is_changed: true,
        });
        file.touched.insert(index, None);
        self.index(index);
        Ok(index)
    }

    /// An origin without entries, which [`record_change`] completes.
    fn new_origin(&self, source: &str, file: &str) -> ItemOrigin {
        ItemOrigin {
            import_ms: self.import_ms,
            source: source.to_owned(),
            file: file.to_owned(),
            entries: Vec::new(),
            result: 0,
            undo: ImportUndo::Delete,
            identities: None,
        }
    }
}

/// Adds the category of the source to a card, and an entry to its origin.
fn mark(
    card: &mut VCard,
    mut origin: ItemOrigin,
    sums: &Checksums,
    former: Option<&VCard>,
) -> Result<ItemOrigin, InvalidCard> {
    card.add_items("CATEGORIES", &[format!("from {}", origin.source)]);
    origin.entries.push(sums.entry);
    origin.identities.get_or_insert_default().extend(&sums.identities);
    record_change(card, origin, former)
}

/// Makes `origin` describe the change from `former` to `card`.
fn record_change(card: &VCard, origin: ItemOrigin, former: Option<&VCard>) -> Result<ItemOrigin, InvalidCard> {
    let text = card.to_string();
    let parameters: usize = card.lines().iter().map(|line| line.property().parameters.len()).sum();
    if text.len() > CARD_BYTES_MAX || card.lines().len() > CARD_LINES_MAX || parameters > PARAMETERS_PER_CARD {
        return Err(InvalidCard::TooLarge);
    }
    Ok(ItemOrigin {
        result: checksum(&text),
        undo: former.map_or(ImportUndo::Delete, |former| ImportUndo::Edit(splices(card, former))),
        ..origin
    })
}

/// What an entry says, regardless of its line ends, its folding, and the time of its export.
fn content(entry: &VCard) -> String {
    let lines = entry.lines().iter().filter_map(|line| match &*line.property().name {
        "REV" | "PRODID" => None,
        "" => Some(line.as_str().trim().to_owned()),
        _ => Some(line.property().to_string()),
    });
    Vec::from_iter(lines).join("\n")
}

/// A UUID of version 8 (RFC 9562 5.8) that depends only on `text`.
#[must_use]
pub fn derived_uid(text: &str) -> String {
    let hash = blake3::hash(text.as_bytes());
    let mut bytes: [u8; 16] = std::array::from_fn(|index| hash.as_bytes()[index]);
    (bytes[6], bytes[8]) = ((bytes[6] & 0x0f) | 0x80, (bytes[8] & 0x3f) | 0x80);
    uuid_text(bytes)
}

fn addresses_to_match(card: &VCard) -> Vec<String> {
    let addresses = if card.is_list() { Vec::new() } else { card.addresses() };
    addresses
        .iter()
        .filter(|address| address.contains('@'))
        .map(|address| address.to_lowercase())
        .collect()
}

/// A checksum of the words of a card's name, in any order.
fn name_checksum(card: &VCard) -> u64 {
    let name = BTreeSet::from_iter(words(&card.display_name()));
    checksum(&Vec::from_iter(name).join(" "))
}

/// Checksums that stay when a later export changes the entry: of its UID, and of its name with each address and each number.
fn identities(entry: &VCard, uid: &str) -> Vec<u64> {
    let name = if lacks_name(entry) { 0 } else { name_checksum(entry) };
    let named = addresses_to_match(entry).into_iter().chain(numbers(entry));
    let texts = named.map(|value| format!("name {name} {value}"));
    let texts = std::iter::once(format!("uid {}", uid_key(uid))).chain(texts);
    texts.map(|text| checksum(&text)).collect()
}

/// Each address of a card with its [`name_checksum`]. Empty if the card has no real name.
fn named_addresses(card: &VCard) -> Vec<(String, u64)> {
    if lacks_name(card) {
        return Vec::new();
    }
    let name = name_checksum(card);
    Vec::from_iter(addresses_to_match(card).into_iter().map(|address| (address, name)))
}

/// Like [`named_addresses`], for telephone numbers.
fn named_numbers(card: &VCard) -> Vec<(String, u64)> {
    if lacks_name(card) || card.is_list() {
        return Vec::new();
    }
    let name = name_checksum(card);
    Vec::from_iter(numbers(card).map(|number| (number, name)))
}

fn numbers(card: &VCard) -> impl Iterator<Item = String> {
    card.all("TEL").map(dialed).filter(|number| !number.is_empty())
}

fn shared_addresses(entries: &[&VCard]) -> HashSet<String> {
    let mut first_names = HashMap::new();
    let named = entries.iter().flat_map(|entry| named_addresses(entry));
    named
        .filter(|(address, name)| *first_names.entry(address.clone()).or_insert(*name) != *name)
        .map(|(address, _)| address)
        .collect()
}

/// Whether an import may leave an item with these origins.
#[must_use]
pub fn origins_fit(origins: &[ItemOrigin]) -> bool {
    origins.iter().map(estimated_bytes).sum::<usize>() <= MERGED_ORIGINS_BYTES_MAX
}

/// An upper bound for the stored size.
fn estimated_bytes(origin: &ItemOrigin) -> usize {
    let undo = match &origin.undo {
        ImportUndo::Delete => 0,
        ImportUndo::Edit(splices) => splices.iter().map(|splice| splice.text.len() + 16).sum(),
    };
    let checksums = origin.entries.len() + origin.identities.as_ref().map_or(0, Vec::len);
    48 + origin.source.len() + origin.file.len() + 9 * checksums + undo
}

#[cfg(test)]
mod check;
#[cfg(test)]
mod tests;
