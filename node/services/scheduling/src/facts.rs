//! What the store keeps beside the text of an event: its name, its type and its span.

use calendar::{Calendar, Kind, Object, Summary, Window};
use mail_model::CollectionId;
use mailstore::command::{ItemCondition, PutItem};
use mailstore::derive_id;
use mailstore::record::{Component, EventFacts, ItemPlace, ItemRow, Span};
use node_base::clock::now_ms;

/// Begins the name of each event that mail has added. No client would choose it.
const INVITATION_PREFIX: &str = "holdfast-invitation-";

/// A name for an event that no client has named.
pub(crate) fn name_for(prefix: &str, uid: &str) -> String {
    format!("{prefix}{:032x}.ics", u128::from_be_bytes(derive_id(&[uid.as_bytes()])))
}

/// The place for an event that mail adds. Its name is not taken, whatever clients have stored.
pub(crate) fn place_for_invitation(collection: CollectionId, uid: &str) -> ItemPlace {
    let name = name_for(INVITATION_PREFIX, &format!("{uid} {}", now_ms()));
    ItemPlace { collection, name }
}

pub(crate) fn is_added_by_mail(row: &ItemRow) -> bool {
    row.place.name.starts_with(INVITATION_PREFIX)
}

pub(crate) fn span_of(window: Window) -> Span {
    Span {
        start: window.start,
        end: window.end,
    }
}

pub(crate) fn facts_of(summary: &Summary, calendar: &Calendar) -> EventFacts {
    EventFacts {
        component: match summary.kind {
            Kind::Event => Component::Event,
            Kind::Task => Component::Task,
        },
        span: span_of(summary.span),
        is_private: calendar.is_private(),
    }
}

/// The operation that imports an event. It invites nobody.
#[must_use]
pub fn import_put(place: ItemPlace, condition: ItemCondition, object: Object) -> PutItem {
    // The text has been parsed before, by the check.
    let calendar = Calendar::parse(&object.text).unwrap_or_default();
    PutItem {
        event: Some(facts_of(&object.summary, &calendar)),
        needs_unique_uid: true,
        ..PutItem::new(place, condition, object.summary.uid, object.text)
    }
}
