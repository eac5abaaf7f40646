//! The values of a card that an import compares and extends.

use std::collections::HashSet;

use crate::{Property, VCard};

/// The category of a card whose addresses belong to different people.
pub const LIST_CATEGORY: &str = "distribution list";

/// Text without differences of letter case and white space.
pub(crate) fn folded(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ").to_lowercase()
}

/// A telephone number without its layout. Apple adds invisible marks, and spaces and hyphens that do not break.
pub(crate) fn dialed(number: &Property) -> String {
    let text = number.to_text().to_lowercase();
    let letters = text.trim().trim_start_matches("tel:").chars();
    let digits = String::from_iter(letters.filter(|letter| letter.is_alphanumeric() || "+*#,;".contains(*letter)));
    match digits.strip_prefix("00") {
        Some(international) => format!("+{international}"),
        None => digits,
    }
}

/// The words of a text, in lower case.
pub fn words(text: &str) -> impl Iterator<Item = String> {
    let parts = text.split(|letter: char| !letter.is_alphanumeric());
    parts.filter(|word| !word.is_empty()).map(str::to_lowercase)
}

impl VCard {
    /// Its mail addresses.
    #[must_use]
    pub fn addresses(&self) -> Vec<String> {
        let addresses = self.all("EMAIL").map(|address| address.to_text().trim().to_owned());
        addresses.filter(|address| !address.is_empty()).collect()
    }

    /// The items of `CATEGORIES` or `NICKNAME`.
    #[must_use]
    pub fn items(&self, name: &str) -> Vec<String> {
        let items = self.all(name).flat_map(|property| property.split(','));
        items
            .map(|item| item.trim().to_owned())
            .filter(|item| !item.is_empty())
            .collect()
    }

    /// Whether it stands for several people.
    #[must_use]
    pub fn is_list(&self) -> bool {
        let mut kinds = self.all("KIND").chain(self.all("X-ADDRESSBOOKSERVER-KIND"));
        kinds.any(|kind| folded(&kind.value) == "group")
            || self
                .items("CATEGORIES")
                .iter()
                .any(|item| folded(item) == LIST_CATEGORY)
    }

    /// Adds the items that `CATEGORIES` or `NICKNAME` lacks. Many clients read only the first such line.
    pub fn add_items(&mut self, name: &str, items: &[String]) {
        let mut present = HashSet::<String>::from_iter(self.items(name).iter().map(|item| folded(item)));
        present.insert(String::new());
        let missing = items.iter().filter(|item| present.insert(folded(item)));
        let missing = Vec::from_iter(missing.map(|item| item.trim()));
        if !missing.is_empty() {
            self.extend_first(Property::list(name, &missing), ",");
        }
    }

    /// Adds the lines of `text` that the note lacks.
    pub fn add_note(&mut self, text: &str) {
        let notes = Vec::from_iter(self.all("NOTE").map(Property::to_text));
        let present = HashSet::<&str>::from_iter(notes.iter().flat_map(|note| note.lines()).map(str::trim));
        let is_missing = |line: &&str| line.trim().is_empty() || !present.contains(line.trim());
        let missing = Vec::from_iter(text.lines().filter(is_missing)).join("\n");
        if !missing.trim().is_empty() {
            self.extend_first(Property::text("NOTE", missing.trim()), "\\n");
        }
    }

    pub(crate) fn position(&self, name: &str) -> Option<usize> {
        self.lines().iter().position(|line| line.property().name == name)
    }

    /// Replaces the first property with this name, or adds it.
    pub(crate) fn set(&mut self, property: Property) {
        match self.position(&property.name) {
            Some(index) => self.replace(index, property),
            None => self.push(property),
        }
    }

    fn extend_first(&mut self, mut addition: Property, separator: &str) {
        if let Some(old) = self.first(&addition.name).filter(|old| !old.value.trim().is_empty()) {
            let mut extended = old.clone();
            extended.append(separator, &addition.value);
            addition = extended;
        }
        self.set(addition);
    }
}
