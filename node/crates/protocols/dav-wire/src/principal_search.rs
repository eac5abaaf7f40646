//! The reports that search for people and rooms: `principal-property-search` and `principal-search-property-set` (RFC 3744 9.4
//! and 9.5) with Apple's attributes, and `calendarserver-principal-search`, which Apple's newer clients use.

use crate::caldav::property;
use crate::limits::DAV_FILTER_TESTS_MAX;
use crate::protocol::{combine, needs_all};
use crate::text_match::TextMatch;
use crate::{Element, Name, Refusal, Selection, Xml, result_limit};

/// A property of principals that can be searched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchProperty {
    /// The full name.
    DisplayName,
    /// The given name.
    FirstName,
    /// The family name.
    LastName,
    /// Addresses without `mailto:`.
    EmailAddresses,
    /// The hrefs of `calendar-user-address-set`.
    UserAddresses,
    /// [`UserType::name`].
    UserType,
    /// The href of the calendar home. Thunderbird finds its own principal by it.
    CalendarHome,
}

const SEARCH_PROPERTIES: [(SearchProperty, Name<'static>, &str); 7] = [
    (SearchProperty::DisplayName, Name::dav("displayname"), "Name"),
    (SearchProperty::FirstName, property::FIRST_NAME, "First name"),
    (SearchProperty::LastName, property::LAST_NAME, "Last name"),
    (
        SearchProperty::EmailAddresses,
        property::EMAIL_ADDRESSES,
        "Email addresses",
    ),
    (
        SearchProperty::UserAddresses,
        property::USER_ADDRESSES,
        "Calendar user addresses",
    ),
    (SearchProperty::UserType, property::USER_TYPE, "Calendar user type"),
    (SearchProperty::CalendarHome, property::HOME_SET, "Calendar home"),
];

impl SearchProperty {
    /// The report that lists them.
    pub const REPORT: Name<'static> = Name::dav("principal-search-property-set");

    /// The response to [`Self::REPORT`]. Its status is 200.
    #[must_use]
    pub fn report() -> String {
        Xml::document(Self::REPORT, |xml| {
            for (_, name, description) in SEARCH_PROPERTIES {
                xml.nest(Name::dav("principal-search-property"), |xml| {
                    xml.nest(Name::dav("prop"), |xml| xml.empty(name));
                    xml.text_with(Name::dav("description"), &[("xml:lang", "en")], description);
                });
            }
        })
    }

    fn named(name: Name<'_>) -> Option<Self> {
        let found = SEARCH_PROPERTIES.iter().find(|(_, known, _)| *known == name);
        found.map(|(property, ..)| *property)
    }
}

/// What a principal stands for (RFC 5545 3.2.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UserType {
    /// A person.
    Individual,
    /// Several people.
    Group,
    /// Equipment.
    Resource,
    /// A room.
    Room,
}

impl UserType {
    const ALL: [Self; 4] = [Self::Individual, Self::Group, Self::Resource, Self::Room];

    /// The value of `calendar-user-type` (RFC 6638 2.4.2).
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Individual => "INDIVIDUAL",
            Self::Group => "GROUP",
            Self::Resource => "RESOURCE",
            Self::Room => "ROOM",
        }
    }

    /// The value of CalendarServer's `record-type`.
    #[must_use]
    pub fn record_type(self) -> &'static str {
        match self {
            Self::Individual => "users",
            Self::Group => "groups",
            Self::Resource => "resources",
            Self::Room => "locations",
        }
    }

    /// The types that the attribute `type` or `context` of a search asks for.
    fn wanted_by(body: &Element) -> Vec<Self> {
        if let Some(name) = body.attribute("type") {
            return Vec::from_iter(Self::ALL.into_iter().filter(|it| it.name().eq_ignore_ascii_case(name)));
        }
        match body.attribute("context") {
            Some("attendee") => vec![Self::Individual, Self::Group, Self::Resource],
            Some("user") => vec![Self::Individual],
            Some("group") => vec![Self::Group],
            Some("location") => vec![Self::Room],
            _ => Self::ALL.to_vec(),
        }
    }
}

/// A search for principals. Without conditions, it finds all.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PrincipalSearch {
    /// The properties to return.
    pub selection: Selection,
    /// The most principals to return.
    pub limit: Option<usize>,
    /// Whether it searches the collections of `principal-collection-set` instead of the URL of the request.
    pub applies_to_principal_collections: bool,
    types: Vec<UserType>,
    needs_all: bool,
    conditions: Vec<Condition>,
}

/// Holds if the text is found in one of the properties.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Condition {
    /// Empty for a property that cannot be searched.
    properties: Vec<SearchProperty>,
    text: TextMatch,
}

impl PrincipalSearch {
    /// The report of RFC 3744.
    pub const BY_PROPERTIES: Name<'static> = Name::dav("principal-property-search");
    /// CalendarServer's report. Each of its words has to be in the name or in an address.
    pub const BY_WORDS: Name<'static> = Name::calendar_server("calendarserver-principal-search");

    /// Reads either report.
    ///
    /// # Errors
    /// 400.
    pub fn parse(body: &Element) -> Result<Self, Refusal> {
        let conditions = if body.name() == Self::BY_WORDS {
            word_conditions(body)?
        } else {
            body.ensure_is(Self::BY_PROPERTIES)?;
            property_conditions(body)?
        };
        Ok(Self {
            selection: selection(body)?,
            limit: result_limit(body, Self::BY_WORDS.namespace)?.or(result_limit(body, "DAV:")?),
            applies_to_principal_collections: body.child(Name::dav("apply-to-principal-collection-set")).is_some(),
            types: UserType::wanted_by(body),
            needs_all: needs_all(body, true)?,
            conditions,
        })
    }

    /// Whether a principal matches. `values` returns the values of one of its properties.
    pub fn matches(&self, user_type: UserType, values: impl Fn(SearchProperty) -> Vec<String>) -> bool {
        let holds = |condition: &Condition| {
            let mut properties = condition.properties.iter();
            properties.any(|property| condition.text.matches(values(*property)))
        };
        self.types.contains(&user_type)
            && (self.conditions.is_empty() || combine(self.needs_all, self.conditions.iter().map(holds)))
    }
}

fn property_conditions(body: &Element) -> Result<Vec<Condition>, Refusal> {
    let mut conditions = Vec::new();
    for search in body.all(Name::dav("property-search")) {
        let list = search.child(Name::dav("prop")).filter(|list| !list.children.is_empty());
        let (Some(list), Some(text)) = (list, search.child(Name::dav("match"))) else {
            return Err(Refusal::bad_request("property-search needs a property and a match"));
        };
        for property in &list.children {
            let properties = Vec::from_iter(SearchProperty::named(property.name()));
            add_condition(&mut conditions, properties, text)?;
        }
    }
    Ok(conditions)
}

fn word_conditions(body: &Element) -> Result<Vec<Condition>, Refusal> {
    let mut conditions = Vec::new();
    for word in body.all(Name::calendar_server("search-token")) {
        let properties = vec![SearchProperty::DisplayName, SearchProperty::EmailAddresses];
        add_condition(&mut conditions, properties, word)?;
    }
    Ok(conditions)
}

fn add_condition(
    conditions: &mut Vec<Condition>,
    properties: Vec<SearchProperty>,
    text: &Element,
) -> Result<(), Refusal> {
    if conditions.len() == DAV_FILTER_TESTS_MAX {
        let text = format!("the search has more than {DAV_FILTER_TESTS_MAX} conditions");
        return Err(Refusal::bad_request(text));
    }
    let text = TextMatch::caseless(text)?;
    conditions.push(Condition { properties, text });
    Ok(())
}

/// python-caldav leaves `prop` empty, and puts the properties that it wants beside it.
fn selection(body: &Element) -> Result<Selection, Refusal> {
    match Selection::of_report(body)? {
        Selection::Listed(listed) if listed.is_empty() => {
            let beside = SEARCH_PROPERTIES.iter().filter_map(|(_, name, _)| body.child(*name));
            Ok(Selection::Listed(beside.cloned().collect()))
        }
        selection => Ok(selection),
    }
}
