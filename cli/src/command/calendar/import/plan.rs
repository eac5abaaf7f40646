//! Decides what an import does with each event of its files.
//!
//! Invariants
//! - Of the entries with one UID, only the newest can be stored, and of equally new ones the first.
//! - An entry whose checksum is in an origin is skipped, whatever has become of the event. So a plan that was stored in part can
//!   be made again, and a second run changes nothing.
//! - An event that was changed here, or did not come from an import, is replaced only by a higher `SEQUENCE`.
//! - Each replacement can be undone.

use std::collections::{HashMap, HashSet};
use std::path::Path;

use admin_api::StoredItem;
use calendar::{Calendar, Component, Entry, Object};
use mail_model::{ImportUndo, ItemOrigin, Splice};
use vcard::{checksum, origins_fit};

use super::{Calendars, Source};

/// What an import does with a valid entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Created,
    Updated,
    /// The account has it, or an earlier import has taken it.
    Skipped,
    /// The account has, or gets, another version of it.
    Kept,
    /// It is left out, because the owner has deleted it.
    Deleted,
    Failed(String),
}

pub(super) struct Decision {
    pub(super) verdict: Verdict,
    pub(super) write: Option<Write>,
}

/// How an entry is stored.
pub(super) struct Write {
    /// The index of the item that it replaces.
    pub(super) replaces: Option<usize>,
    pub(super) origins: Vec<ItemOrigin>,
}

impl Decision {
    pub(super) fn creates(&self) -> bool {
        self.write.as_ref().is_some_and(|write| write.replaces.is_none())
    }
}

impl From<Verdict> for Decision {
    fn from(verdict: Verdict) -> Self {
        Self { verdict, write: None }
    }
}

/// A valid entry of a file.
pub(super) struct Candidate<'s> {
    /// The index of its file.
    pub(super) source: usize,
    path: &'s str,
    pub(super) entry: &'s Entry,
    pub(super) object: &'s Object,
    version: Version,
}

/// Tells two versions of an event apart.
struct Version {
    /// Of what it says, whatever its folding, the order of its lines, its zone definitions, and the time of its export.
    checksum: u64,
    /// The highest `SEQUENCE` of its components, and the latest `LAST-MODIFIED`.
    age: (i64, Option<String>),
}

impl Version {
    fn of(text: &str) -> Self {
        let object = Calendar::parse(text).unwrap_or_default();
        let sequence = object.items().map(Component::sequence).max().unwrap_or_default();
        let modified = object.items().filter_map(|item| item.text("LAST-MODIFIED")).max();
        Self {
            checksum: checksum(&sorted(object.items().map(content))),
            age: (sequence, modified),
        }
    }
}

fn content(component: &Component) -> String {
    let properties = component.properties().filter(|property| property.name != "DTSTAMP");
    let parts = (properties.map(ToString::to_string)).chain(component.components().map(content));
    format!("BEGIN:{}\n{}\nEND", component.name(), sorted(parts))
}

fn sorted(parts: impl Iterator<Item = String>) -> String {
    let mut parts = Vec::from_iter(parts);
    parts.sort_unstable();
    parts.join("\n")
}

pub(super) fn candidates(sources: &[Source]) -> Vec<Candidate<'_>> {
    let mut candidates = Vec::new();
    for (source, Source { path, file }) in sources.iter().enumerate() {
        for entry in &file.entries {
            if let Ok(object) = &entry.object {
                candidates.push(Candidate {
                    source,
                    path,
                    entry,
                    object,
                    version: Version::of(&object.text),
                });
            }
        }
    }
    candidates
}

/// Returns a decision for each candidate. `deleted` has the checksums in the origins of deleted events.
pub(super) fn decide(
    import_ms: u64,
    candidates: &[Candidate<'_>],
    account: &Calendars,
    deleted: Vec<u64>,
) -> Vec<Decision> {
    let (deleted, stored) = (HashSet::<u64>::from_iter(deleted), indexes_by_uid(account));
    let mut newest = HashMap::<&str, usize>::new();
    for (index, candidate) in candidates.iter().enumerate() {
        let best = newest.entry(candidate.uid()).or_insert(index);
        if candidate.version.age > candidates[*best].version.age {
            *best = index;
        }
    }
    let mut decisions = Vec::new();
    for (index, candidate) in candidates.iter().enumerate() {
        let (best, sum) = (newest[candidate.uid()], candidate.version.checksum);
        let existing = stored.get(candidate.uid()).copied();
        let was_deleted = deleted.contains(&sum);
        let decision: Decision = match existing {
            None if was_deleted || deleted.contains(&candidate.identity()) => Verdict::Deleted.into(),
            _ if best != index && candidates[best].version.checksum == sum => Verdict::Skipped.into(),
            _ if best != index => Verdict::Kept.into(),
            None => candidate.create(import_ms),
            // A client moves an event by storing it again, without its origins, and deleting the old one.
            Some(existing) if was_deleted && account.items[existing].origins.is_empty() => Verdict::Skipped.into(),
            Some(existing) => candidate.update(import_ms, existing, &account.items[existing]),
        };
        decisions.push(decision);
    }
    decisions
}

/// A former version in a restored calendar counts only if the account has no other.
fn indexes_by_uid(account: &Calendars) -> HashMap<String, usize> {
    let mut indexes = HashMap::new();
    for (index, item) in account.items.iter().enumerate() {
        let is_former = account.collection_of(item).is_some_and(|row| row.is_restored);
        if let Some(uid) = uid_of(item).filter(|uid| !(is_former && indexes.contains_key(uid))) {
            indexes.insert(uid, index);
        }
    }
    indexes
}

pub(super) fn uid_of(item: &StoredItem) -> Option<String> {
    Calendar::parse(&item.text).ok()?.uid()
}

impl Candidate<'_> {
    pub(super) fn uid(&self) -> &str {
        &self.object.summary.uid
    }

    /// A checksum that all versions of the event have.
    fn identity(&self) -> u64 {
        checksum(&format!("uid {}", self.uid()))
    }

    fn origin(&self, import_ms: u64, undo: ImportUndo) -> ItemOrigin {
        let file = Path::new(self.path).file_name().unwrap_or_default();
        ItemOrigin {
            import_ms,
            source: "iCalendar".to_owned(),
            file: file.to_string_lossy().into_owned(),
            entries: vec![self.version.checksum],
            result: checksum(&self.object.text),
            undo,
            identities: Some(vec![self.identity()]),
        }
    }

    fn create(&self, import_ms: u64) -> Decision {
        let origins = vec![self.origin(import_ms, ImportUndo::Delete)];
        Decision {
            verdict: Verdict::Created,
            write: Some(Write {
                replaces: None,
                origins,
            }),
        }
    }

    /// `item` has its UID, and the index `index`.
    fn update(&self, import_ms: u64, index: usize, item: &StoredItem) -> Decision {
        let (new, old) = (&self.version, Version::of(&item.text));
        if let Some(origin) = item.origins.iter().find(|it| it.entries.contains(&new.checksum)) {
            // An earlier plan of this run may have stored it.
            let verdict = match origin.undo {
                _ if origin.import_ms != import_ms => Verdict::Skipped,
                ImportUndo::Delete => Verdict::Created,
                ImportUndo::Edit(_) => Verdict::Updated,
            };
            return verdict.into();
        }
        if old.checksum == new.checksum {
            return Verdict::Skipped.into();
        }
        let is_as_imported = item.origins.last().is_some_and(|it| it.result == checksum(&item.text));
        let is_successor = new.age.0 > old.age.0 || (is_as_imported && new.age >= old.age);
        if !is_successor {
            return Verdict::Kept.into();
        }
        let mut origins = item.origins.clone();
        origins.push(self.origin(import_ms, ImportUndo::Edit(splices(&self.object.text, &item.text))));
        while origins.len() > 1 && !origins_fit(&origins) {
            origins.remove(0);
        }
        if !origins_fit(&origins) {
            let reason = "the account has an older version, and the difference is too large to be undone; delete that \
                          version, and import with --include-deleted";
            return Verdict::Failed(reason.to_owned()).into();
        }
        Decision {
            verdict: Verdict::Updated,
            write: Some(Write {
                replaces: Some(index),
                origins,
            }),
        }
    }
}

/// The replacements that turn `after` into `before`. They lie between the lines that each text has once, in the same order.
fn splices(after: &str, before: &str) -> Vec<Splice> {
    let (in_after, in_before) = (offsets_of_lines(after), offsets_of_lines(before));
    let (mut splices, mut after_start, mut before_start) = (Vec::new(), 0, 0);
    for line in after.split_inclusive('\n') {
        if let (Some(&Some(after_end)), Some(&Some(before_end))) = (in_after.get(line), in_before.get(line))
            && before_end >= before_start
        {
            splices.extend(splice(
                after_start,
                &after[after_start..after_end],
                &before[before_start..before_end],
            ));
            (after_start, before_start) = (after_end + line.len(), before_end + line.len());
        }
    }
    splices.extend(splice(after_start, &after[after_start..], &before[before_start..]));
    splices
}

/// `None` for a line that the text has several times.
fn offsets_of_lines(text: &str) -> HashMap<&str, Option<usize>> {
    let (mut offsets, mut offset) = (HashMap::<&str, Option<usize>>::new(), 0);
    for line in text.split_inclusive('\n') {
        offsets.entry(line).and_modify(|it| *it = None).or_insert(Some(offset));
        offset += line.len();
    }
    offsets
}

/// The replacement that turns `after`, which begins at `offset`, into `before`. `None` if they are equal.
fn splice(offset: usize, after: &str, before: &str) -> Option<Splice> {
    let start = common_bytes(after.chars(), before.chars());
    let tail = common_bytes(after[start..].chars().rev(), before[start..].chars().rev());
    (after != before).then(|| Splice {
        start: (offset + start) as u32,
        end: (offset + after.len() - tail) as u32,
        text: before[start..before.len() - tail].to_owned(),
    })
}

fn common_bytes(one: impl Iterator<Item = char>, other: impl Iterator<Item = char>) -> usize {
    let same = one.zip(other).take_while(|(one, other)| one == other);
    same.map(|(letter, _)| letter.len_utf8()).sum()
}

#[cfg(test)]
mod tests {
    use admin_api::ItemLocation;
    use calendar::Expander;
    use mail_model::ItemTag;
    use vcard::{Undo, undo};

    use super::Verdict::{Created, Deleted, Kept, Skipped, Updated};
    use super::*;

    fn empty() -> Calendars {
        Calendars {
            collections: Vec::new(),
            items: Vec::new(),
        }
    }

    /// Imports a file for each text, which has the further lines of the event `a`.
    fn import(account: &mut Calendars, import_ms: u64, texts: &[&str], deleted: &[u64]) -> Vec<Verdict> {
        let source = |lines: &&str| {
            let text = format!(
                "BEGIN:VCALENDAR\nBEGIN:VEVENT\nUID:a\nDTSTAMP:20260101T0000{import_ms:02}Z\nDTSTART:20260302T090000Z\n\
                 {lines}\nEND:VEVENT\nEND:VCALENDAR\n"
            );
            let file = calendar::split(&text.replace('\n', "\r\n"), &mut Expander::new(jiff::tz::db())).unwrap();
            let path = "a.ics".to_owned();
            Source { path, file }
        };
        let sources = Vec::from_iter(texts.iter().map(source));
        let (candidates, mut verdicts) = (candidates(&sources), Vec::new());
        let decisions = decide(import_ms, &candidates, account, deleted.to_vec());
        for (candidate, Decision { verdict, write }) in candidates.iter().zip(decisions) {
            verdicts.push(verdict);
            let Some(Write { replaces, origins }) = write else {
                continue;
            };
            assert_eq!(replaces.is_some(), account.items.pop().is_some());
            account.items.push(StoredItem {
                location: ItemLocation {
                    collection: String::new(),
                    name: String::new(),
                },
                tag: ItemTag([0; 16]),
                text: candidate.object.text.clone(),
                origins,
            });
        }
        verdicts
    }

    #[test]
    fn second_run_changes_nothing_even_if_files_disagree() {
        let (mut account, files) = (empty(), ["SUMMARY:A\nLOCATION:1", "SUMMARY:B", "LOCATION:1\nSUMMARY:A"]);
        assert_eq!(import(&mut account, 1, &files, &[]), [Created, Kept, Skipped]);
        let after = account.items.clone();
        assert_eq!(import(&mut account, 1, &files, &[]), [Created, Kept, Skipped]);
        assert_eq!(import(&mut account, 2, &files, &[]), [Skipped, Kept, Skipped]);
        assert_eq!(account.items, after);
        let newer_last = ["SUMMARY:A", "SEQUENCE:1"];
        assert_eq!(import(&mut empty(), 1, &newer_last, &[]), [Kept, Created]);
    }

    #[test]
    fn later_export_updates_an_untouched_event_and_is_undone_exactly() {
        let mut account = empty();
        import(&mut account, 1, &["SUMMARY:Café\nLAST-MODIFIED:20260102T000000Z"], &[]);
        let before = account.items[0].clone();
        let older = ["SUMMARY:Tea\nLAST-MODIFIED:20260101T000000Z"];
        assert_eq!(import(&mut account, 2, &older, &[]), [Kept]);
        let newer = ["SUMMARY:Cafè\nLAST-MODIFIED:20260103T000000Z"];
        assert_eq!(import(&mut account, 3, &newer, &[]), [Updated]);
        let after = &account.items[0];
        assert_eq!(undo(&before.text, &before.origins, 1), Undo::Delete);
        assert_eq!(
            undo(&after.text, &after.origins, 3),
            Undo::Restore(before.text, before.origins)
        );
    }

    #[test]
    fn edit_of_the_owner_yields_only_to_a_higher_sequence() {
        let mut account = empty();
        import(&mut account, 1, &["SUMMARY:A"], &[]);
        account.items[0].text = account.items[0].text.replace("SUMMARY:A", "SUMMARY:Mine");
        assert_eq!(import(&mut account, 2, &["SUMMARY:A"], &[]), [Skipped]);
        assert_eq!(import(&mut account, 3, &["SUMMARY:B"], &[]), [Kept]);
        assert_eq!(import(&mut account, 4, &["SEQUENCE:1"], &[]), [Updated]);
    }

    #[test]
    fn deleted_event_does_not_return_in_any_version() {
        let mut account = empty();
        import(&mut account, 1, &["SUMMARY:A"], &[]);
        let origin = account.items.remove(0).origins.remove(0);
        let deleted = [origin.entries, origin.identities.unwrap()].concat();
        assert_eq!(
            import(&mut account, 2, &["SUMMARY:A", "SEQUENCE:1"], &deleted),
            [Deleted, Deleted]
        );
    }

    #[test]
    fn small_changes_at_both_ends_of_a_large_event_are_undone_exactly() {
        let (mut account, long) = (empty(), "x".repeat(60_000));
        let old = format!("SUMMARY:A\nDESCRIPTION:{long}\nLOCATION:1\nCLASS:PUBLIC");
        let new = format!("SEQUENCE:1\nSUMMARY:B\nDESCRIPTION:{long}\nCLASS:PUBLIC\nLOCATION:1");
        import(&mut account, 1, &[old.as_str()], &[]);
        let before = account.items[0].clone();
        assert_eq!(import(&mut account, 2, &[new.as_str()], &[]), [Updated]);
        let after = &account.items[0];
        assert_eq!(
            undo(&after.text, &after.origins, 2),
            Undo::Restore(before.text, before.origins)
        );
    }

    #[test]
    fn replacement_that_cannot_be_undone_is_refused() {
        let (mut account, long) = (empty(), format!("DESCRIPTION:{}", "x".repeat(60_000)));
        import(&mut account, 1, &[long.as_str()], &[]);
        let verdicts = import(&mut account, 2, &["SEQUENCE:1"], &[]);
        assert!(matches!(verdicts[..], [Verdict::Failed(_)]), "{verdicts:?}");
    }
}
