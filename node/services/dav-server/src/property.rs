//! The live properties of resources, and their values.

mod caldav;

use dav_wire::caldav::property::{CALENDAR_TYPES, COLLECTION_TAG, INBOX_TYPES, OUTBOX_TYPES};
use dav_wire::{Collation, Name, Xml, http_date};
use mail_model::limits::CARD_BYTES_MAX;
use mail_model::{CollectionKind, Rights};

use self::caldav::{CALDAV_PROPERTIES, CalDavProperty};
use crate::collection::{Collection, Item};
use crate::home_properties::ME_CARD;
use crate::limits::CARDDAV_PHOTO_BYTES_MAX;
use crate::message::{entity_tag, media_type};
use crate::path::Target;
use crate::report::Report;
use crate::resource::Resource;
use crate::scope::Scope;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Property {
    ResourceType,
    DisplayName,
    EntityTag,
    ContentType,
    ContentLength,
    LastModified,
    CurrentUserPrincipal,
    PrincipalUrl,
    PrincipalCollections,
    Owner,
    Privileges,
    Reports,
    SyncToken,
    CollectionTag,
    /// This and the following are CardDAV's.
    HomeSet,
    MeCard,
    Description,
    MediaTypes,
    Collations,
    CardBytesMax,
    PhotoBytesMax,
    CalDav(CalDavProperty),
}

const PROPERTIES: [(Property, Name<'static>); 21] = [
    (Property::ResourceType, Name::dav("resourcetype")),
    (Property::DisplayName, Name::dav("displayname")),
    (Property::EntityTag, Name::dav("getetag")),
    (Property::ContentType, Name::dav("getcontenttype")),
    (Property::ContentLength, Name::dav("getcontentlength")),
    (Property::LastModified, Name::dav("getlastmodified")),
    (Property::CurrentUserPrincipal, Name::dav("current-user-principal")),
    (Property::PrincipalUrl, Name::dav("principal-URL")),
    (Property::PrincipalCollections, Name::dav("principal-collection-set")),
    (Property::Owner, Name::dav("owner")),
    (Property::Privileges, Name::dav("current-user-privilege-set")),
    (Property::Reports, Name::dav("supported-report-set")),
    (Property::SyncToken, Name::dav("sync-token")),
    (Property::CollectionTag, COLLECTION_TAG),
    (Property::MeCard, ME_CARD),
    (Property::HomeSet, Name::carddav("addressbook-home-set")),
    (Property::Description, Name::carddav("addressbook-description")),
    (Property::MediaTypes, Name::carddav("supported-address-data")),
    (Property::Collations, Name::carddav("supported-collation-set")),
    (Property::CardBytesMax, Name::carddav("max-resource-size")),
    (Property::PhotoBytesMax, Name::carddav("max-image-size")),
];

pub(crate) enum Value {
    Text(String),
    Elements(Xml),
    /// The href of a [`Resource::Fixed`].
    Link(Target),
}

impl Property {
    /// Each with its name.
    pub(crate) fn all() -> impl Iterator<Item = (Self, Name<'static>)> {
        let of_caldav = CALDAV_PROPERTIES
            .into_iter()
            .map(|(property, name)| (Self::CalDav(property), name));
        PROPERTIES.into_iter().chain(of_caldav)
    }

    pub(crate) fn named(name: Name<'_>) -> Option<Self> {
        let found = Self::all().find(|(_, known)| *known == name);
        found.map(|(property, _)| property)
    }

    /// Whether `allprop` includes it: only those of RFC 4918 do.
    pub(crate) fn is_usual(self) -> bool {
        use Property::{ContentLength, ContentType, DisplayName, EntityTag, LastModified, ResourceType};
        matches!(
            self,
            ResourceType | DisplayName | EntityTag | ContentType | ContentLength | LastModified
        )
    }

    /// `None` if the resource does not have it.
    pub(crate) fn value(self, scope: &Scope, resource: &Resource) -> Option<Value> {
        const BOOKS: CollectionKind = CollectionKind::Books;
        Some(match (self, resource) {
            (Self::CalDav(property), _) => property.value(scope, resource)?,
            (Self::ResourceType, _) => elements(types(resource), |xml, name| xml.empty(*name)),
            (Self::CurrentUserPrincipal, _) => Value::Link(Target::Principal),
            (Self::PrincipalCollections, _) => Value::Link(Target::Principals),
            (Self::Privileges, _) => elements(privileges(resource), |xml, name| {
                xml.nest(Name::dav("privilege"), |xml| xml.empty(name));
            }),
            (Self::Reports, _) => reports(scope, resource),
            (Self::Owner, Resource::Fixed(Target::Home(_) | Target::Outbox)) => Value::Link(Target::Principal),
            (Self::Owner, _) if resource.collection()?.is_own() => Value::Link(Target::Principal),
            (Self::Collations, _) if resource.kind() == Some(BOOKS) => elements(Collation::ALL, |xml, collation| {
                xml.text(Name::carddav("supported-collation"), collation.name());
            }),
            (Self::DisplayName, Resource::Fixed(Target::Principal)) => {
                Value::Text(scope.principal.get().map_or(&scope.address, |it| &it.name).clone())
            }
            (Self::DisplayName, Resource::OtherPrincipal(principal)) => Value::Text(principal.name.clone()),
            (Self::PrincipalUrl, Resource::Fixed(Target::Principal)) => Value::Link(Target::Principal),
            (Self::PrincipalUrl, Resource::OtherPrincipal(_)) => href(&scope.href(&resource.target())),
            (Self::HomeSet, Resource::Fixed(Target::Principal)) if scope.kinds.contains(&BOOKS) => {
                Value::Link(Target::Home(BOOKS))
            }
            (Self::MeCard, Resource::Fixed(Target::Home(BOOKS))) => href(scope.home_properties.get(&ME_CARD.to_key())?),
            (_, Resource::Fixed(_) | Resource::OtherPrincipal(_)) => return None,
            (_, Resource::Collection(collection)) => self.of_collection(collection)?,
            (_, Resource::Item(collection, item)) => Value::Text(self.of_item(collection.kind, item)?),
        })
    }

    fn of_collection(self, collection: &Collection) -> Option<Value> {
        let settings = &collection.settings;
        Some(match self {
            Self::DisplayName => Value::Text(settings.title.clone()),
            Self::SyncToken => Value::Text(collection.sync_token()?.to_string()),
            Self::CollectionTag => Value::Text(collection.version()),
            _ if !collection.kind.is_books() => return None,
            Self::Description if !settings.description.is_empty() => Value::Text(settings.description.clone()),
            Self::CardBytesMax => Value::Text(CARD_BYTES_MAX.to_string()),
            Self::PhotoBytesMax => Value::Text(CARDDAV_PHOTO_BYTES_MAX.to_string()),
            // Version 4.0 is accepted too. If it were listed, DAVx5 would write it, and Apple's clients need 3.0.
            Self::MediaTypes => elements(["3.0"], |xml, version| {
                let attributes = [("content-type", "text/vcard"), ("version", version)];
                xml.empty_with(Name::carddav("address-data-type"), &attributes);
            }),
            _ => return None,
        })
    }

    fn of_item(self, kind: CollectionKind, item: &Item) -> Option<String> {
        match self {
            Self::EntityTag => Some(entity_tag(item.tag)),
            Self::ContentType => Some(media_type(kind).to_owned()),
            Self::ContentLength => Some(item.bytes?.to_string()),
            Self::LastModified => http_date(item.modified_ms?),
            _ => None,
        }
    }
}

fn content(write: impl FnOnce(&mut Xml)) -> Value {
    let mut xml = Xml::default();
    write(&mut xml);
    Value::Elements(xml)
}

fn elements<T>(items: impl IntoIterator<Item = T>, write: impl Fn(&mut Xml, T)) -> Value {
    content(|xml| items.into_iter().for_each(|item| write(xml, item)))
}

/// An href that `expand-property` does not follow.
fn href(text: &str) -> Value {
    content(|xml| xml.text(Name::dav("href"), text))
}

const BOOK_TYPES: [Name<'static>; 2] = [Name::dav("collection"), Name::carddav("addressbook")];

/// The content of `resourcetype` of a book or a calendar.
pub(crate) fn collection_types(kind: CollectionKind) -> &'static [Name<'static>] {
    match kind {
        CollectionKind::Books => &BOOK_TYPES,
        CollectionKind::Calendars => &CALENDAR_TYPES,
    }
}

fn types(resource: &Resource) -> &'static [Name<'static>] {
    match resource {
        Resource::Fixed(Target::Outbox) => &OUTBOX_TYPES,
        Resource::Fixed(Target::Principal) | Resource::OtherPrincipal(_) => {
            const { &[Name::dav("collection"), Name::dav("principal")] }
        }
        Resource::Fixed(_) => const { &[Name::dav("collection")] },
        Resource::Collection(collection) if collection.is_inbox() => &INBOX_TYPES,
        Resource::Collection(collection) => collection_types(collection.kind),
        Resource::Item(..) => &[],
    }
}

/// The privileges in a collection, with the rights that each takes. Every reader may set a title of their own, but Thunderbird
/// takes `write-properties` to mean that items can be changed.
const PRIVILEGES: [(&str, Rights); 7] = [
    ("read", Rights::NONE),
    ("read-current-user-privilege-set", Rights::NONE),
    ("write", Rights::WRITE.union(Rights::INSERT).union(Rights::REMOVE)),
    ("write-properties", Rights::WRITE),
    ("write-content", Rights::WRITE),
    ("bind", Rights::INSERT),
    ("unbind", Rights::REMOVE),
];

/// RFC 3744 5.4, RFC 4791 6.1.1, RFC 6638 6.
fn privileges(resource: &Resource) -> Vec<Name<'static>> {
    let rights = match resource {
        Resource::Fixed(Target::Home(_)) => Rights::INSERT | Rights::REMOVE,
        _ => resource.collection().map_or(Rights::NONE, |it| it.rights()),
    };
    let of_caldav = match resource {
        Resource::Fixed(Target::Outbox) => Some("schedule-send"),
        Resource::Collection(collection) if collection.is_inbox() => Some("schedule-deliver"),
        _ => (resource.kind() == Some(CollectionKind::Calendars)).then_some("read-free-busy"),
    };
    let granted = PRIVILEGES.into_iter().filter(|(_, needed)| rights.contains(*needed));
    let names = granted.map(|(name, _)| Name::dav(name));
    names.chain(of_caldav.map(Name::caldav)).collect()
}

/// RFC 3253 3.1.5.
fn reports(scope: &Scope, resource: &Resource) -> Value {
    elements(Report::supported(scope, resource), |xml, (_, name)| {
        xml.nest(Name::dav("supported-report"), |xml| {
            xml.nest(Name::dav("report"), |xml| xml.empty(name));
        });
    })
}
