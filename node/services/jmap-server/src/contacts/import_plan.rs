//! Turns the plan of a `ContactCard/import` into operations of the store, and their outcomes into its response.
//!
//! Invariant: an entry counts as created or merged only if its card is stored.

use mail_model::{CollectionId, CollectionKind, ImportUndo};
use mailstore::command::{CollectionOperation, CollectionOutcome, ItemCondition, PutItem};
use mailstore::limits::ITEM_UID_BYTES_MAX;
use mailstore::query::Item;
use mailstore::record::{ItemPlace, ItemRow};
use serde_json::{Value, json};
use user_files::contacts::{ContactFile, new_card_name};
use vcard::{EntryOutcome, Import, PlannedCard};

use crate::limits::{JMAP_CONTACT_PROBLEMS_MAX, JMAP_CONTACT_TEXT_CHARS_MAX};

/// Where new cards go, and what the origins of the cards say.
#[derive(Clone)]
pub(super) struct Target {
    pub(super) book: CollectionId,
    pub(super) file_name: String,
    pub(super) import_ms: u64,
    /// Whether the entries of deleted cards are imported too.
    pub(super) includes_deleted: bool,
}

/// What has become of the entries of a file.
#[derive(Default)]
pub(super) struct Report {
    created: usize,
    merged: usize,
    skipped: usize,
    deleted: usize,
    problem_count: usize,
    problems: Vec<Value>,
}

/// What a card that is to be stored adds to the report.
struct Share {
    name: String,
    created: usize,
    merged: usize,
}

/// The changes of one attempt.
pub(super) struct Plan {
    pub(super) operations: Vec<CollectionOperation>,
    /// One for each operation.
    shares: Vec<Share>,
    report: Report,
}

/// The start of a text, without control characters.
pub(super) fn shortened(text: &str) -> String {
    let letters = text
        .chars()
        .map(|letter| if letter.is_control() { ' ' } else { letter });
    letters.take(JMAP_CONTACT_TEXT_CHARS_MAX).collect()
}

impl Plan {
    /// Compares a file with all cards of the account, and with the checksums of the deleted ones.
    pub(super) fn new(file: &ContactFile, cards: &[Item], deleted: Vec<u64>, target: &Target) -> Self {
        let existing = Vec::from_iter(cards.iter().filter_map(|card| Some((&card.row, card.data.as_ref()?))));
        let contents = existing.iter().map(|(_, data)| (&data.text[..], &data.origins[..]));
        let (mut import, mut report) = (Import::new(target.import_ms, contents), Report::default());
        import.leave_out(deleted);
        let outcomes = file.add_to(&mut import, file.source, &target.file_name);
        for (entry, outcome) in file.entries.iter().zip(outcomes) {
            match outcome {
                Ok(EntryOutcome::Created) => report.created += 1,
                Ok(EntryOutcome::Merged) => report.merged += 1,
                Ok(EntryOutcome::Skipped) => report.skipped += 1,
                Ok(EntryOutcome::Deleted) => report.deleted += 1,
                Err(cause) => report.add_problem(Some(entry.line), &format!("the entry is not imported: {cause}")),
            }
        }
        let (mut operations, mut shares) = (Vec::new(), Vec::new());
        for planned in import.finish() {
            let (share, old) = (Share::of(&planned), planned.replaces.map(|index| existing[index].0));
            let put = to_put(planned, old, target.book);
            // The command has the UID twice, so a long one could make it too large for the log.
            if put.uid.len() > ITEM_UID_BYTES_MAX {
                report.refuse(&share, "its UID is too long");
                continue;
            }
            operations.push(CollectionOperation::from(put));
            shares.push(share);
        }
        Self {
            operations,
            shares,
            report,
        }
    }

    /// Takes an outcome for each operation. Remarks come last, so that they do not displace entries that are missing.
    pub(super) fn finish(mut self, file: &ContactFile, outcomes: &[CollectionOutcome]) -> Report {
        for (share, outcome) in self.shares.iter().zip(outcomes) {
            if let CollectionOutcome::Rejected(rejection) = outcome {
                self.report.refuse(share, &rejection.text(CollectionKind::Books));
            }
        }
        for entry in &file.entries {
            for remark in &entry.remarks {
                self.report.add_problem(Some(entry.line), &remark.text);
            }
        }
        self.report
    }
}

fn to_put(planned: PlannedCard, old: Option<&ItemRow>, book: CollectionId) -> PutItem {
    let (place, condition) = match old {
        Some(row) => (row.place.clone(), ItemCondition::unchanged(row.tag)),
        None => {
            let name = new_card_name(&planned.card);
            (ItemPlace { collection: book, name }, ItemCondition::absent())
        }
    };
    let (uid, vcard) = (planned.card.uid().unwrap_or_default(), planned.card.to_string());
    PutItem {
        origins: Some(planned.origins),
        needs_unique_uid: true,
        ..PutItem::new(place, condition, uid, vcard)
    }
}

impl Share {
    /// The last origin of a planned card lists the entries that the file adds to it.
    fn of(planned: &PlannedCard) -> Self {
        let origin = planned.origins.last();
        let created = usize::from(origin.is_some_and(|origin| matches!(origin.undo, ImportUndo::Delete)));
        Self {
            name: planned.card.display_name(),
            created,
            merged: origin.map_or(0, |origin| origin.entries.len()) - created,
        }
    }
}

impl Report {
    fn add_problem(&mut self, line: Option<usize>, description: &str) {
        self.problem_count += 1;
        if self.problems.len() < JMAP_CONTACT_PROBLEMS_MAX {
            self.problems
                .push(json!({"line": line, "description": shortened(description)}));
        }
    }

    fn refuse(&mut self, share: &Share, reason: &str) {
        self.created -= share.created;
        self.merged -= share.merged;
        self.add_problem(
            None,
            &format!("the card of {:.100} is not stored: {reason}", share.name),
        );
    }

    pub(super) fn into_response(self, source: Option<&str>) -> Value {
        json!({
            "source": source,
            "created": self.created,
            "merged": self.merged,
            "skipped": self.skipped,
            "deleted": self.deleted,
            "problemCount": self.problem_count,
            "problems": self.problems,
        })
    }
}
