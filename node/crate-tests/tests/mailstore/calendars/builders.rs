//! Commands and operations on Ann's calendars. Those that both kinds have are with the address books.

use mail_model::{CollectionId, CollectionKind, SpecialUse};
use mailstore::command::{
    Announcement, CalendarOperation, CalendarWorker, ChangeCollections, CollectionOperation, Deliver, DeliverTo,
    Filing, FilterActions, Filtering, ItemCondition, PutItem, UnstoredChange,
};
use mailstore::record::{
    AuthorProof, BookingPolicy, BusyAudience, CalendarSettings, CollectionSettings, Component, EventFacts, LinkHash,
    SchedulingSettings, Span,
};
use mailstore::testing::ANN;

use crate::contacts::builders as cards;
use crate::golden::builders::{deliver, inline, to};

pub(crate) use crate::contacts::builders::{DEFAULT, create_book as create, delete, place};

pub(crate) const DAY: i64 = 86_400;

/// An event in the first hour of 1970.
pub(crate) const FACTS: EventFacts = EventFacts {
    component: Component::Event,
    span: Span { start: 0, end: 3_600 },
    is_private: false,
};

/// Settings that differ from the default in every part.
pub(crate) const ROOM: SchedulingSettings = SchedulingSettings {
    busy_audience: BusyAudience::Grantees,
    booking: Some(BookingPolicy {
        needs_approval: true,
        minutes_max: Some(480),
        days_ahead_max: Some(365),
    }),
};

pub(crate) fn change(operations: impl IntoIterator<Item = impl Into<CollectionOperation>>) -> ChangeCollections {
    ChangeCollections {
        kind: CollectionKind::Calendars,
        ..cards::change(operations)
    }
}

pub(crate) fn by_worker(worker: CalendarWorker, command: ChangeCollections) -> ChangeCollections {
    let worker = Some(worker);
    ChangeCollections { worker, ..command }
}

pub(crate) fn atomic(command: ChangeCollections) -> ChangeCollections {
    let is_atomic = true;
    ChangeCollections { is_atomic, ..command }
}

pub(crate) fn with_facts(facts: EventFacts, put: PutItem) -> PutItem {
    let event = Some(facts);
    PutItem { event, ..put }
}

/// Stores an event unconditionally. Its UID is its name.
pub(crate) fn event(calendar: CollectionId, name: &str, text: &str) -> PutItem {
    with_facts(FACTS, cards::put(calendar, name, text))
}

pub(crate) fn during(start: i64, end: i64, put: PutItem) -> PutItem {
    let span = Span { start, end };
    with_facts(EventFacts { span, ..FACTS }, put)
}

pub(crate) fn private(put: PutItem) -> PutItem {
    let is_private = true;
    with_facts(EventFacts { is_private, ..FACTS }, put)
}

pub(crate) fn task(put: PutItem) -> PutItem {
    let component = Component::Task;
    with_facts(EventFacts { component, ..FACTS }, put)
}

pub(crate) fn announced(put: PutItem) -> PutItem {
    let announcement = Some(Announcement::default());
    PutItem { announcement, ..put }
}

pub(crate) fn cancel(calendar: CollectionId, name: &str) -> CollectionOperation {
    CollectionOperation::DeleteAndAnnounce(place(calendar, name), ItemCondition::default())
}

pub(crate) fn decline_unstored(uid: &str) -> CalendarOperation {
    CalendarOperation::Announce(UnstoredChange {
        uid: uid.to_owned(),
        before: Some("invited".to_owned()),
        after: None,
    })
}

pub(crate) fn create_with(name: &str, calendar: CalendarSettings) -> CollectionOperation {
    CollectionOperation::CreateCollection(CollectionSettings {
        calendar: Some(calendar),
        ..CollectionSettings::new(name.to_owned(), "Title".to_owned())
    })
}

pub(crate) fn subscribe(name: &str) -> CollectionOperation {
    let calendar = CalendarSettings {
        source_url: Some("https://calendar.test/secret.ics".to_owned()),
        ..CalendarSettings::default()
    };
    create_with(name, calendar)
}

pub(crate) fn link(number: u8) -> LinkHash {
    LinkHash::of(&[number])
}

pub(crate) fn add_link(calendar: CollectionId, number: u8) -> CalendarOperation {
    CalendarOperation::AddLink(calendar, link(number), true)
}

/// Ann as the recipient of a message with a calendar part.
pub(crate) fn invited(key: Option<u64>) -> DeliverTo {
    DeliverTo {
        calendar_author: Some(AuthorProof::Confirmed),
        ..to(ANN, key)
    }
}

/// Like [`invited`], with a script that files the message into a folder, or with `None` discards it.
pub(crate) fn filed(folder: Option<SpecialUse>) -> DeliverTo {
    let copy = folder.map(|folder| Filing {
        names: vec![mailstore::testing::name(folder.mailbox())],
        ..Filing::default()
    });
    let actions = FilterActions {
        copies: Vec::from_iter(copy),
        ..FilterActions::default()
    };
    let filtering = Some(Filtering {
        scripts_version: 0,
        actions: Some(Box::new(actions)),
    });
    DeliverTo {
        filtering,
        ..invited(None)
    }
}

/// It needs a blob.
pub(crate) fn invitation(number: u64, recipient: DeliverTo) -> Deliver {
    deliver(number, inline("invitation"), vec![recipient])
}
