//! The URLs. OWNER is any name by which the account logs in, and KIND is `addressbooks` or `calendars`.

use dav_wire::{encode_segment, path_segments};
use mail_model::CollectionKind;

/// The name of the scheduling inbox, which is a collection of the calendar home.
pub(crate) const INBOX_NAME: &str = "inbox";

/// What a URL names, whether or not it exists.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    /// `/`, where clients that know only the host ask for their principal.
    Site,
    /// `/dav/`.
    Root,
    /// `/dav/principals/`.
    Principals,
    /// `/dav/principals/OWNER/`.
    Principal,
    /// `/dav/principals/ADDRESS/` of somebody else.
    OtherPrincipal(String),
    /// `/dav/KIND/`.
    Homes(CollectionKind),
    /// `/dav/KIND/OWNER/`.
    Home(CollectionKind),
    /// `/dav/calendars/OWNER/outbox/`.
    Outbox,
    /// `/dav/KIND/OWNER/COLLECTION/`.
    Collection(CollectionKind, String),
    /// `/dav/KIND/OWNER/COLLECTION/ITEM`.
    Item(CollectionKind, String, String),
}

/// The kind of collections that a path is about. `None` for a path that both protocols share, or that neither has.
#[must_use]
pub fn kind_at(path: &str) -> Option<CollectionKind> {
    Target::parse("/", path)?.0.kind()
}

fn segment_of(kind: CollectionKind) -> &'static str {
    match kind {
        CollectionKind::Books => "addressbooks",
        CollectionKind::Calendars => "calendars",
    }
}

impl Target {
    /// Reads an href that may be relative to `base`. Also returns its owner, if it has one.
    pub(crate) fn parse(base: &str, href: &str) -> Option<(Self, Option<String>)> {
        let segments = path_segments(base, href)?;
        let kind = |segment: &str| {
            CollectionKind::ALL
                .into_iter()
                .find(|kind| segment_of(*kind) == segment)
        };
        let target = match Vec::from_iter(segments.iter().map(String::as_str))[..] {
            [] => Self::Site,
            ["dav"] => Self::Root,
            ["dav", "principals"] => Self::Principals,
            ["dav", "principals", _] => Self::Principal,
            ["dav", "calendars", _, "outbox"] => Self::Outbox,
            ["dav", homes] => Self::Homes(kind(homes)?),
            ["dav", homes, _] => Self::Home(kind(homes)?),
            ["dav", homes, _, collection] => Self::Collection(kind(homes)?, collection.to_owned()),
            ["dav", homes, _, collection, item] => Self::Item(kind(homes)?, collection.to_owned(), item.to_owned()),
            _ => return None,
        };
        Some((target, segments.into_iter().nth(2)))
    }

    pub(crate) fn kind(&self) -> Option<CollectionKind> {
        match self {
            Self::Site | Self::Root | Self::Principals | Self::Principal | Self::OtherPrincipal(_) => None,
            Self::Outbox => Some(CollectionKind::Calendars),
            Self::Homes(kind) | Self::Home(kind) | Self::Collection(kind, _) | Self::Item(kind, ..) => Some(*kind),
        }
    }

    /// The path, in the one spelling that all responses have.
    pub(crate) fn href(&self, owner: &str) -> String {
        let home = |kind: CollectionKind| format!("/dav/{}/{}/", segment_of(kind), encode_segment(owner));
        match self {
            Self::Site => "/".to_owned(),
            Self::Root => "/dav/".to_owned(),
            Self::Principals => "/dav/principals/".to_owned(),
            Self::Principal => format!("/dav/principals/{}/", encode_segment(owner)),
            Self::OtherPrincipal(address) => Self::Principal.href(address),
            Self::Homes(kind) => format!("/dav/{}/", segment_of(*kind)),
            Self::Home(kind) => home(*kind),
            Self::Outbox => home(CollectionKind::Calendars) + "outbox/",
            Self::Collection(kind, name) => home(*kind) + &encode_segment(name) + "/",
            Self::Item(kind, collection, name) => {
                home(*kind) + &encode_segment(collection) + "/" + &encode_segment(name)
            }
        }
    }
}
