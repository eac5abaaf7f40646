//! A FETCH whose only section is HEADER.FIELDS or HEADER.FIELDS.NOT. Mail clients use it to list a mailbox.
//!
//! The node caches these sections, so the next FETCH of the same fields reads rows and no bodies. The rows still decide whether a
//! message exists.

use imap_wire::command::{FetchItem, SectionText};
use mailbox::limits::FIELDS_READ_MESSAGES_MIN;
use mailstore::front::{FieldList, MailboxView};

use super::FetchWriter;
use super::message::RequiredData;
use crate::error::Failure;

/// The cache for the fields, if `items` form such a FETCH.
pub(super) fn field_cache(view: &MailboxView, items: &[FetchItem], downgrades: bool) -> Option<FieldList> {
    let mut sections = items.iter().filter_map(|item| match item {
        FetchItem::Section(item) => Some(&item.section),
        _ => None,
    });
    let section = sections.next()?;
    if !section.part.is_empty() || sections.next().is_some() {
        return None;
    }
    let others = needs_without_sections(items);
    if others.octets || others.cold_row {
        return None;
    }
    let (names, negated) = match &section.text {
        SectionText::HeaderFields(names) => (names, false),
        SectionText::HeaderFieldsNot(names) => (names, true),
        _ => return None,
    };
    let mut choice = vec![u8::from(negated), u8::from(downgrades)];
    for name in names {
        choice.extend_from_slice(name.as_str().as_bytes());
        // A colon is a safe separator, because no field name contains one.
        choice.push(b':');
    }
    Some(view.account().field_list(view.mailbox(), &choice))
}

fn needs_without_sections(items: &[FetchItem]) -> RequiredData {
    let mut others = items.to_vec();
    others.retain(|item| !matches!(item, FetchItem::Section(_)));
    RequiredData::of(&others)
}

impl FetchWriter<'_> {
    /// Answers consecutive messages from the cache `list`. On a cache miss, reads the bodies and fills `list`.
    pub(super) async fn write_fields(&mut self, mut positions: &[usize], list: &FieldList) -> Result<(), Failure> {
        let needs = needs_without_sections(self.items);
        let view = &self.selected.view;
        let uid = |at: &usize| view.entries().get(*at).map(|entry| entry.uid);
        while !positions.is_empty() {
            let cached = list.get_leading(positions.iter().map_while(uid));
            let run;
            if cached.is_empty() {
                let missing = list.count_leading_misses(positions.iter().map_while(uid));
                (run, positions) = positions.split_at(missing.max(FIELDS_READ_MESSAGES_MIN).min(positions.len()));
                self.write_messages(run).await?;
            } else {
                (run, positions) = positions.split_at(cached.len());
                self.write_rows(run, needs, &cached).await?;
            }
        }
        Ok(())
    }
}
