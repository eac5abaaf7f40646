//! The kinds of report, and the resources that support each (RFC 3253 3.1.5).

use dav_wire::caldav::{CalendarQuery, FreeBusyQuery, MULTIGET};
use dav_wire::{Name, PrincipalSearch, SearchProperty};
use mail_model::CollectionKind;

use crate::path::Target;
use crate::resource::Resource;
use crate::scope::Scope;

#[derive(Clone, Copy)]
pub(crate) enum Report {
    ExpandProperty,
    Multiget(CollectionKind),
    Query(CollectionKind),
    SyncCollection,
    FreeBusy,
    PrincipalSearch,
    SearchProperties,
}

const REPORTS: [(Report, Name<'static>); 10] = [
    (Report::ExpandProperty, Name::dav("expand-property")),
    (
        Report::Multiget(CollectionKind::Books),
        Name::carddav("addressbook-multiget"),
    ),
    (Report::Query(CollectionKind::Books), Name::carddav("addressbook-query")),
    (Report::Multiget(CollectionKind::Calendars), MULTIGET),
    (Report::Query(CollectionKind::Calendars), CalendarQuery::NAME),
    (Report::SyncCollection, Name::dav("sync-collection")),
    (Report::FreeBusy, FreeBusyQuery::NAME),
    (Report::PrincipalSearch, PrincipalSearch::BY_PROPERTIES),
    (Report::PrincipalSearch, PrincipalSearch::BY_WORDS),
    (Report::SearchProperties, SearchProperty::REPORT),
];

impl Report {
    /// Those of a resource, with their names.
    pub(crate) fn supported(scope: &Scope, resource: &Resource) -> Vec<(Self, Name<'static>)> {
        Vec::from_iter(
            REPORTS
                .into_iter()
                .filter(|(report, _)| report.is_supported_by(scope, resource)),
        )
    }

    fn is_supported_by(self, scope: &Scope, resource: &Resource) -> bool {
        match (self, resource) {
            (Self::ExpandProperty, _) => true,
            (Self::Multiget(kind) | Self::Query(kind), _) => resource.kind() == Some(kind),
            (Self::SyncCollection, Resource::Collection(collection)) => collection.sync_token().is_some(),
            (Self::SyncCollection, _) => false,
            _ if !scope.has_calendars() || resource.kind() == Some(CollectionKind::Books) => false,
            // Evolution searches at the URL of a calendar.
            (Self::PrincipalSearch | Self::SearchProperties, _) => true,
            (Self::FreeBusy, Resource::Collection(collection)) => !collection.is_inbox(),
            // It asks a principal when that person is busy.
            (Self::FreeBusy, Resource::OtherPrincipal(principal)) => principal.account.is_some(),
            (Self::FreeBusy, _) => matches!(
                resource,
                Resource::Fixed(Target::Principal | Target::Home(CollectionKind::Calendars))
            ),
        }
    }
}
