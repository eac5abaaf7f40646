//! Adds a file to the plan of an import, and names the new cards of a plan.

use vcard::{EntryOutcome, Import, VCard};

use super::ContactFile;

impl ContactFile {
    /// Adds the entries to `plan` with the origin `source` and `name`. Returns the outcome of each, or why it is not imported.
    pub fn add_to(&self, plan: &mut Import, source: &str, name: &str) -> Vec<Result<EntryOutcome, String>> {
        let cards = Vec::from_iter(self.entries.iter().flat_map(|entry| &entry.card));
        let mut outcomes = plan.add_file(source, name, &cards).into_iter();
        let entries = self.entries.iter().map(|entry| {
            entry.card.as_ref().map_err(String::clone)?;
            let outcome = outcomes.next().expect("each card has an outcome");
            outcome.map_err(|error| error.to_string())
        });
        entries.collect()
    }
}

/// The last segment of the URL of an imported card. Its UID may have characters that do not fit into a URL.
#[must_use]
pub fn new_card_name(card: &VCard) -> String {
    format!("{}.vcf", vcard::derived_uid(&card.uid().unwrap_or_default()))
}
