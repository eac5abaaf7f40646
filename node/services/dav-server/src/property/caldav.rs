//! The live properties that CalDAV adds to principals, calendars, the inbox and events.

use calendar::limits::OBJECT_BYTES_MAX;
use dav_wire::Name;
use dav_wire::caldav::property;
use mail_model::{CollectionId, CollectionKind};
use mailstore::record::Component;

use super::{Value, content, href};
use crate::calendars::{component_name, zone};
use crate::collection::Collection;
use crate::message::schedule_tag;
use crate::path::{INBOX_NAME, Target};
use crate::principal::Principal;
use crate::resource::Resource;
use crate::scope::Scope;

const CALENDARS: CollectionKind = CollectionKind::Calendars;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CalDavProperty {
    HomeSet,
    UserAddresses,
    UserType,
    InboxUrl,
    OutboxUrl,
    EmailAddresses,
    RecordType,
    Description,
    TimeZone,
    TimeZoneId,
    Components,
    MediaTypes,
    MaxSize,
    Collations,
    Transparency,
    Color,
    Order,
    DefaultCalendarUrl,
    ScheduleTag,
}

pub(super) const CALDAV_PROPERTIES: [(CalDavProperty, Name<'static>); 19] = [
    (CalDavProperty::HomeSet, property::HOME_SET),
    (CalDavProperty::UserAddresses, property::USER_ADDRESSES),
    (CalDavProperty::UserType, property::USER_TYPE),
    (CalDavProperty::InboxUrl, property::INBOX_URL),
    (CalDavProperty::OutboxUrl, property::OUTBOX_URL),
    (CalDavProperty::EmailAddresses, property::EMAIL_ADDRESSES),
    (CalDavProperty::RecordType, property::RECORD_TYPE),
    (CalDavProperty::Description, property::DESCRIPTION),
    (CalDavProperty::TimeZone, property::TIME_ZONE),
    (CalDavProperty::TimeZoneId, property::TIME_ZONE_ID),
    (CalDavProperty::Components, property::COMPONENTS),
    (CalDavProperty::MediaTypes, property::MEDIA_TYPES),
    (CalDavProperty::MaxSize, property::MAX_SIZE),
    (CalDavProperty::Collations, property::COLLATIONS),
    (CalDavProperty::Transparency, property::TRANSPARENCY),
    (CalDavProperty::Color, property::COLOR),
    (CalDavProperty::Order, property::ORDER),
    (CalDavProperty::DefaultCalendarUrl, property::DEFAULT_CALENDAR_URL),
    (CalDavProperty::ScheduleTag, property::SCHEDULE_TAG),
];

impl CalDavProperty {
    /// `None` if the resource does not have it.
    pub(super) fn value(self, scope: &Scope, resource: &Resource) -> Option<Value> {
        match (self, resource) {
            _ if !scope.has_calendars() || resource.kind() == Some(CollectionKind::Books) => None,
            (Self::HomeSet, Resource::Fixed(Target::Principal)) => Some(Value::Link(Target::Home(CALENDARS))),
            (Self::OutboxUrl, Resource::Fixed(Target::Principal)) => Some(Value::Link(Target::Outbox)),
            (Self::InboxUrl, Resource::Fixed(Target::Principal)) => {
                Some(href(&scope.href(&Target::Collection(CALENDARS, INBOX_NAME.to_owned()))))
            }
            (_, Resource::Fixed(Target::Principal)) => self.of_principal(scope.principal.get()?),
            (_, Resource::OtherPrincipal(principal)) => self.of_principal(principal),
            (Self::Collations, Resource::Collection(_) | Resource::Item(..)) => {
                Some(content(property::write_collations))
            }
            (Self::DefaultCalendarUrl, Resource::Collection(collection)) if collection.is_inbox() => {
                let name = scope.own.list.get(CollectionId::default())?.settings.name.clone();
                Some(href(&scope.href(&Target::Collection(CALENDARS, name))))
            }
            (_, Resource::Collection(collection)) if !collection.is_inbox() => self.of_calendar(scope, collection),
            (Self::ScheduleTag, Resource::Item(_, item)) => Some(Value::Text(schedule_tag(item.schedule_tag?))),
            _ => None,
        }
    }

    fn of_principal(self, principal: &Principal) -> Option<Value> {
        Some(match self {
            Self::HomeSet => href(&principal.home()),
            // Thunderbird takes the first address as the organizer's, and Apple's clients the preferred one.
            Self::UserAddresses => content(|xml| {
                for (index, address) in principal.user_addresses().iter().enumerate() {
                    let preferred = (index == 0).then_some(("preferred", "1"));
                    xml.text_with(Name::dav("href"), preferred.as_slice(), address);
                }
            }),
            Self::EmailAddresses => content(|xml| property::write_email_addresses(xml, &principal.addresses)),
            Self::UserType => Value::Text(principal.user_type.name().to_owned()),
            Self::RecordType => Value::Text(principal.user_type.record_type().to_owned()),
            _ => return None,
        })
    }

    fn of_calendar(self, scope: &Scope, collection: &Collection) -> Option<Value> {
        let settings = &collection.settings;
        let calendar = settings.calendar.as_ref()?;
        let text = |text: &str| (!text.is_empty()).then(|| Value::Text(text.to_owned()));
        match self {
            Self::Description => text(&settings.description),
            Self::Color => text(&calendar.color),
            Self::Order => text(&settings.sort_order.to_string()),
            Self::TimeZone => text(&zone::definition(scope.scheduling().ok()?, &calendar.time_zone)?),
            Self::TimeZoneId => text(&zone::id(&calendar.time_zone)?),
            Self::Components => {
                let all = vec![Component::Event, Component::Task];
                let taken = calendar.only_component.map_or(all, |only| vec![only]);
                let names = Vec::from_iter(taken.into_iter().map(component_name));
                Some(content(|xml| property::write_components(xml, &names)))
            }
            Self::MediaTypes => Some(content(property::write_media_types)),
            Self::MaxSize => text(&OBJECT_BYTES_MAX.to_string()),
            // The events of another account never make the user busy.
            Self::Transparency => Some(content(|xml| {
                property::write_transparency(xml, calendar.is_transparent || !collection.is_own());
            })),
            _ => None,
        }
    }
}
