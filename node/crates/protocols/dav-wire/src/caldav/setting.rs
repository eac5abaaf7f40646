//! The properties of a calendar that MKCALENDAR, MKCOL and PROPPATCH set.

use std::collections::BTreeSet;

use super::query::zone_text;
use super::{ClientZone, property};
use crate::limits::DAV_COLOR_BYTES_MAX;
use crate::protocol::name_attribute;
use crate::{Element, Name, PropertyUpdate};

/// The status of an instruction that has failed, and its precondition. See [`crate::Propstats::with_error`].
pub type PropertyFailure = (u16, Option<Name<'static>>);

const PROTECTED: PropertyFailure = (403, Some(Name::dav("cannot-modify-protected-property")));
/// RFC 4918 9.2.1.
const INVALID_VALUE: PropertyFailure = (409, None);

/// A stored value of one of these would pass for a statement of the server.
const PROTECTED_NAMES: [Name<'static>; 15] = [
    property::HOME_SET,
    property::USER_ADDRESSES,
    property::USER_TYPE,
    property::INBOX_URL,
    property::OUTBOX_URL,
    property::COMPONENTS,
    property::MEDIA_TYPES,
    property::MAX_SIZE,
    property::MIN_DATE_TIME,
    property::MAX_DATE_TIME,
    property::MAX_INSTANCES,
    property::MAX_ATTENDEES,
    property::COLLATIONS,
    property::COLLECTION_TAG,
    property::SCHEDULE_TAG,
];

/// A new value for a calendar. A removal is like an empty value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CalendarSetting {
    /// Its description.
    Description(String),
    /// Its colour.
    Color(Option<Color>),
    /// Its place in a list, below 2^31 as in JMAP.
    Order(Option<u32>),
    /// The zone of its dates and floating times. Both properties set the same zone (RFC 7809 3.1.5).
    Zone(Option<ClientZone>),
    /// Whether its events do not count as busy time.
    IsTransparent(bool),
    /// The types of component that it takes, in upper case. Empty if the client leaves that to the server.
    Components(BTreeSet<String>),
}

impl CalendarSetting {
    /// Reads an instruction for a calendar that exists, or for one that the request creates. `None` for a property that is not
    /// CalDAV's, such as `displayname` or a dead one.
    ///
    /// # Errors
    /// 403 for a protected property, and 409 for an invalid value.
    pub fn parse(update: &PropertyUpdate<'_>, is_creation: bool) -> Result<Option<Self>, PropertyFailure> {
        let name = update.property.name();
        let text = if update.is_removal {
            ""
        } else {
            update.property.text.as_str()
        };
        let value = Some(text.trim()).filter(|value| !value.is_empty());
        let zone = || zone_text(text).map_err(|_| INVALID_VALUE);
        Ok(Some(match name {
            property::DESCRIPTION => Self::Description(text.to_owned()),
            property::COLOR => Self::Color(value.map(|it| Color::parse(it).ok_or(INVALID_VALUE)).transpose()?),
            property::ORDER => Self::Order(value.map(order).transpose()?),
            property::TIME_ZONE => Self::Zone(zone()?.map(ClientZone::Definition)),
            property::TIME_ZONE_ID => Self::Zone(zone()?.map(ClientZone::Id)),
            property::TRANSPARENCY => Self::IsTransparent(!update.is_removal && is_transparent(update.property)?),
            property::COMPONENTS if is_creation && !update.is_removal => Self::Components(components(update.property)?),
            _ if PROTECTED_NAMES.contains(&name) || name == super::CalendarData::NAME => return Err(PROTECTED),
            _ => return Ok(None),
        }))
    }
}

/// A number outside the range moves the calendar to that end of the list.
fn order(text: &str) -> Result<u32, PropertyFailure> {
    let number: i64 = text.parse().map_err(|_| INVALID_VALUE)?;
    Ok(number.clamp(0, i64::from(i32::MAX)) as u32)
}

fn is_transparent(element: &Element) -> Result<bool, PropertyFailure> {
    let has = |local| element.child(Name::caldav(local)).is_some();
    if has("transparent") == has("opaque") {
        return Err(INVALID_VALUE);
    }
    Ok(has("transparent"))
}

fn components(element: &Element) -> Result<BTreeSet<String>, PropertyFailure> {
    let names = element.all(Name::caldav("comp")).map(name_attribute);
    names.collect::<Result<_, _>>().map_err(|_| INVALID_VALUE)
}

/// `#RGB`, `#RRGGBB`, `#RRGGBBAA` as Apple's clients and DAVx5 write it, or a name. It has only ASCII letters, digits and `#`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Color(String);

impl Color {
    /// `None` if `text` has none of these forms. A name is not looked up.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let is_valid = match text.strip_prefix('#') {
            Some(digits) => matches!(digits.len(), 3 | 6 | 8) && digits.bytes().all(|it| it.is_ascii_hexdigit()),
            None => (1..=DAV_COLOR_BYTES_MAX).contains(&text.len()) && text.bytes().all(|it| it.is_ascii_alphabetic()),
        };
        is_valid.then(|| Self(text.to_owned()))
    }

    /// As the client wrote it.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}
