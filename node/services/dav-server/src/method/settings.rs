//! The methods that set properties, such as the title of a collection: MKCOL (RFC 5689, RFC 6352 6.3.1), MKCALENDAR (RFC 4791
//! 5.3.1) and PROPPATCH (RFC 4918 9.2). Either all instructions of a request take effect, or none. The properties of another's
//! collection are the user's own.

use dav_wire::caldav::property::DEFAULT_CALENDAR_URL;
use dav_wire::caldav::{CalendarSetting, Precondition, PropertyFailure};
use dav_wire::{DeadPropertyError, Element, Method, Multistatus, Name, PropertyUpdate, Propstats, Refusal, Xml};
use mail_model::limits::ENTRY_VALUE_BYTES_MAX;
use mail_model::{CollectionId, CollectionKind};
use mailstore::command::{CollectionOperation, CollectionUpdate};
use mailstore::limits::{COLLECTION_DESCRIPTION_BYTES_MAX, COLLECTION_NAME_BYTES_MAX};
use mailstore::record::{CalendarSettings, CollectionSettings, ReaderChoices};

use crate::account_collections::{AccountCollections, parse_shared_name};
use crate::collection::PEOPLE_NAME;
use crate::contacts::address_data::ADDRESS_DATA;
use crate::failure::{no_collection, not_found, of_store};
use crate::path::Target;
use crate::property::{Property, collection_types};
use crate::resource::Resource;
use crate::scope::Scope;
use crate::{Request, Response, Result, calendars, home_properties};

const PROTECTED: PropertyFailure = (403, Some(Name::dav("cannot-modify-protected-property")));
const NO_ROOM: PropertyFailure = (507, None);

/// Whose collection the instructions of a request are for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Subject {
    New,
    Own,
    Shared,
}

/// What the instructions of a request make of a collection.
struct Change<'s> {
    scope: &'s Scope,
    subject: Subject,
    old: CollectionSettings,
    update: CollectionUpdate,
}

/// A plain MKCOL creates an address book or a calendar too, since a home has no other kind of member. At the URL of a shared
/// collection that the user has deleted, it brings that one back.
pub(super) async fn create(scope: &Scope, target: &Target, request: Request) -> Result {
    let (kind, is_mkcol) = (scope.kind(), request.method == Method::Mkcol);
    if !is_mkcol && target.kind() != Some(CollectionKind::Calendars) {
        return Err(misplaced(
            CollectionKind::Calendars,
            "a calendar has to be in the calendar home",
        ));
    }
    let name = new_name(scope, target).await?;
    if parse_shared_name(name).is_some() {
        let shared = scope.shared_collection(name).await?;
        let (source, id) = shared.ok_or_else(|| misplaced(kind, "this name is reserved for what others share"))?;
        let subscribed = source.choose(id, ReaderChoices::subscription(true)).await;
        subscribed.map_err(of_store)?;
        return Ok(Response::empty(201));
    }
    let body = scope.read_xml(request.body).await;
    let body = body.map_err(|refusal| match refusal.status {
        400 => Refusal::new(415, refusal.text),
        _ => refusal,
    })?;
    let (updates, root) = if is_mkcol {
        (body.as_ref().map(PropertyUpdate::of_mkcol), Name::dav("mkcol-response"))
    } else {
        (
            body.as_ref().map(PropertyUpdate::of_mkcalendar),
            Name::caldav("mkcalendar-response"),
        )
    };
    let updates = updates.transpose()?.unwrap_or_default();
    let initial = CollectionSettings {
        calendar: (kind == CollectionKind::Calendars).then(CalendarSettings::default),
        ..CollectionSettings::new(name.to_owned(), name.to_owned())
    };
    let mut change = Change::new(scope, Subject::New, initial);
    let (properties, is_accepted) = check_all(&updates, |update| match Property::named(update.property.name()) {
        Some(Property::ResourceType) if has_types_of(kind, update.property) => Ok(()),
        Some(Property::ResourceType) => Err((403, Some(Name::dav("valid-resourcetype")))),
        _ => change.add(update),
    });
    if !is_accepted {
        return Ok(Response::xml(403, Xml::document(root, |xml| properties.write(xml))));
    }
    let settings = change.update.applied_to(change.old);
    scope
        .change(&scope.own, CollectionOperation::CreateCollection(settings))
        .await?;
    Ok(Response::empty(201))
}

pub(super) async fn proppatch(scope: &Scope, target: &Target, request: Request) -> Result {
    let body = scope.read_xml(request.body).await?;
    let body = body.ok_or_else(|| Refusal::bad_request("PROPPATCH needs a body"))?;
    let updates = PropertyUpdate::of_proppatch(&body)?;
    let properties = match scope.resource(target, false).await? {
        Resource::Collection(inbox) if inbox.is_inbox() => check_all(&updates, |it| check_for_inbox(scope, it)).0,
        Resource::Collection(collection) => {
            let (source, id) = collection.to_change(scope, "write-properties")?;
            request.headers.check_for_collection()?;
            patch_collection(scope, &source, id, &updates).await?
        }
        Resource::Fixed(Target::Home(_)) => patch_home(scope, &updates).await?,
        _ => {
            let has_caldav = scope.has_calendars() && target.kind() != Some(CollectionKind::Books);
            check_all(&updates, |update| check_read_only(update, has_caldav)).0
        }
    };
    let mut multistatus = Multistatus::default();
    multistatus.properties(&scope.href(target), properties);
    Ok(Response::xml(207, multistatus.finish(None)))
}

async fn patch_collection(
    scope: &Scope,
    source: &AccountCollections,
    id: CollectionId,
    updates: &[PropertyUpdate<'_>],
) -> Result<Propstats> {
    let (mut old, mut subject) = (source.settings_of(source.row(id).ok_or_else(not_found)?), Subject::Own);
    if source.is_shared() {
        subject = Subject::Shared;
        // Without a title of the user's, it has the owner's again.
        old.name.clear();
    }
    let mut change = Change::new(scope, subject, old);
    change.make_room_for(updates);
    let (properties, is_accepted) = check_all(updates, |update| change.add(update));
    if is_accepted && subject == Subject::Shared {
        let choices = ReaderChoices {
            properties: Some(change.update.applied_to(change.old).properties.unwrap_or_default()),
            title: change.update.title,
            description: change.update.description,
            color: change.update.color,
            sort_order: change.update.sort_order,
            ..ReaderChoices::default()
        };
        source.choose(id, choices).await.map_err(of_store)?;
    } else if is_accepted {
        scope
            .change(source, CollectionOperation::UpdateCollection(id, change.update))
            .await?;
    }
    Ok(properties)
}

async fn patch_home(scope: &Scope, updates: &[PropertyUpdate<'_>]) -> Result<Propstats> {
    let (properties, is_accepted) = check_all(updates, |update| {
        if !home_properties::names(scope.kind()).contains(&update.property.name()) {
            return check_read_only(update, !scope.kind().is_books());
        }
        match home_properties::value_in(update) {
            Some(value) if value.len() > ENTRY_VALUE_BYTES_MAX => Err((409, None)),
            _ => Ok(()),
        }
    });
    if is_accepted {
        home_properties::write(&scope.own.account, scope.kind(), updates).await?;
    }
    Ok(properties)
}

/// Invitations always go to the default calendar, so that is the only value which the inbox accepts (RFC 6638 9.2).
fn check_for_inbox(scope: &Scope, update: PropertyUpdate<'_>) -> std::result::Result<(), PropertyFailure> {
    if update.property.name() != DEFAULT_CALENDAR_URL {
        return check_read_only(update, true);
    }
    let target = home_properties::href_in(update).and_then(|href| scope.target_of("/", &href));
    let row = match &target {
        Some(Target::Collection(_, name)) => scope.own.list.named(name),
        _ => None,
    };
    match row {
        Some(row) if row.id == CollectionId::default() => Ok(()),
        _ => Err((403, Some(Precondition::ValidDefaultCalendar.name()))),
    }
}

fn misplaced(kind: CollectionKind, text: &'static str) -> Refusal {
    Refusal::new(403, text).violating(match kind {
        CollectionKind::Books => Name::carddav("addressbook-collection-location-ok"),
        CollectionKind::Calendars => Precondition::CalendarLocation.name(),
    })
}

/// The name of the collection that can be created at `target`.
async fn new_name<'t>(scope: &Scope, target: &'t Target) -> Result<&'t str> {
    let kind = scope.kind();
    match target {
        _ if scope.find(target, false).await?.is_some() => {
            let in_use = Refusal::new(405, "this URL is in use");
            Err(match kind {
                CollectionKind::Books => in_use,
                CollectionKind::Calendars => in_use.violating(Name::dav("resource-must-be-null")),
            })
        }
        Target::Collection(CollectionKind::Books, name) if name == PEOPLE_NAME => {
            Err(misplaced(kind, "this name is reserved for the people of the site"))
        }
        Target::Collection(_, name) => Ok(name),
        Target::Item(_, parent, _) if scope.collection(parent).await?.is_some() => {
            Err(misplaced(kind, "a collection cannot be inside another one"))
        }
        _ => Err(no_collection(kind)),
    }
}

fn has_types_of(kind: CollectionKind, property: &Element) -> bool {
    let types = collection_types(kind);
    property.children.len() == types.len() && types.iter().all(|name| property.child(*name).is_some())
}

/// The status of each instruction, and whether `check` has accepted all.
fn check_all(
    updates: &[PropertyUpdate<'_>],
    mut check: impl FnMut(PropertyUpdate<'_>) -> std::result::Result<(), PropertyFailure>,
) -> (Propstats, bool) {
    let failures = Vec::from_iter(updates.iter().map(|update| check(*update).err()));
    let (mut properties, is_accepted) = (Propstats::default(), failures.iter().all(Option::is_none));
    for (update, failure) in updates.iter().zip(failures) {
        let (status, condition) = failure.unwrap_or((if is_accepted { 200 } else { 424 }, None));
        properties.with_error(status, condition).empty(update.property.name());
    }
    (properties, is_accepted)
}

impl<'s> Change<'s> {
    fn new(scope: &'s Scope, subject: Subject, old: CollectionSettings) -> Self {
        Self {
            scope,
            subject,
            old,
            update: CollectionUpdate::default(),
        }
    }

    /// The values that the instructions replace or remove do not count against the limit, wherever those stand in the request.
    fn make_room_for(&mut self, updates: &[PropertyUpdate<'_>]) {
        if let Some(properties) = &mut self.old.properties {
            for update in updates {
                properties.remove(&update.property.name().to_key());
            }
        }
    }

    /// A collection without a title shows its name.
    fn add(&mut self, update: PropertyUpdate<'_>) -> std::result::Result<(), PropertyFailure> {
        let is_book = self.scope.kind().is_books();
        if !is_book && let Some(setting) = CalendarSetting::parse(&update, self.subject == Subject::New)? {
            return self.add_for_calendar(setting);
        }
        let property = live_property(update, !is_book);
        let stores_dead_properties = self.scope.own.account.supports_contact_history();
        let text = if update.is_removal { "" } else { &update.property.text };
        let (field, text, bytes_max) = match property {
            Some(Property::DisplayName) if text.trim().is_empty() => (
                &mut self.update.title,
                self.old.name.as_str(),
                COLLECTION_NAME_BYTES_MAX,
            ),
            Some(Property::DisplayName) => (&mut self.update.title, text, COLLECTION_NAME_BYTES_MAX),
            Some(Property::Description) if is_book => {
                (&mut self.update.description, text, COLLECTION_DESCRIPTION_BYTES_MAX)
            }
            None if stores_dead_properties && update.property.name() != ADDRESS_DATA => return self.add_dead(update),
            _ => return check_read_only(update, !is_book),
        };
        if text.len() > bytes_max {
            return Err((409, None));
        }
        *field = Some(text.to_owned());
        Ok(())
    }

    fn add_for_calendar(&mut self, setting: CalendarSetting) -> std::result::Result<(), PropertyFailure> {
        match self.scope.scheduling() {
            Ok(scheduling) if self.subject != Subject::Shared || calendars::settings::is_readers_choice(&setting) => {
                calendars::settings::add(scheduling, setting, &mut self.old, &mut self.update)
            }
            _ => Err((403, None)),
        }
    }

    fn add_dead(&mut self, update: PropertyUpdate<'_>) -> std::result::Result<(), PropertyFailure> {
        let value = update.dead_value().map_err(|error| match error {
            DeadPropertyError::Protected => PROTECTED,
            DeadPropertyError::Malformed => (409, None),
            DeadPropertyError::TooLarge => NO_ROOM,
        })?;
        let mut extended = self.update.clone();
        let properties = extended.properties.get_or_insert_default();
        properties.insert(update.property.name().to_key(), value);
        if !extended.applied_to(self.old.clone()).has_room_for_properties() {
            return Err(NO_ROOM);
        }
        self.update = extended;
        Ok(())
    }
}

/// The names of CalDAV mean nothing to a resource without it. Clients store the colour of a book under one of them.
fn live_property(update: PropertyUpdate<'_>, has_caldav: bool) -> Option<Property> {
    Property::named(update.property.name()).filter(|it| has_caldav || !matches!(it, Property::CalDav(_)))
}

/// Accepts only the removal of a property that is not live.
fn check_read_only(update: PropertyUpdate<'_>, has_caldav: bool) -> std::result::Result<(), PropertyFailure> {
    match live_property(update, has_caldav) {
        Some(_) => Err(PROTECTED),
        None if update.is_removal => Ok(()),
        None => Err((403, None)),
    }
}
