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
    let other_needs = needs_without_sections(items);
    if other_needs.octets || other_needs.cold_row {
        return None;
    }
    let (names, negated) = match &section.text {
        SectionText::HeaderFields(names) => (names, false),
        SectionText::HeaderFieldsNot(names) => (names, true),
        _ => return None,
    };
    let mut cache_key = vec![u8::from(negated), u8::from(downgrades)];
    for name in names {
        cache_key.extend_from_slice(name.as_str().as_bytes());
        // A colon is a safe separator, because no field name contains one.
        cache_key.push(b':');
    }
    Some(view.account().field_list(view.mailbox(), &cache_key))
}

fn needs_without_sections(items: &[FetchItem]) -> RequiredData {
    let mut other_items = items.to_vec();
    other_items.retain(|item| !matches!(item, FetchItem::Section(_)));
    RequiredData::for_items(&other_items)
}

impl FetchWriter<'_> {
    /// Answers consecutive messages from the cache `list`. On a cache miss, reads the bodies and fills `list`.
    pub(super) async fn write_fields(&mut self, mut positions: &[usize], list: &FieldList) -> Result<(), Failure> {
        let needs = needs_without_sections(self.items);
        let view = &self.selected.view;
        let uid = |position: &usize| view.entries().get(*position).map(|entry| entry.uid);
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
