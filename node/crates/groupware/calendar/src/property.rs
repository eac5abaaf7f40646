//! What iCalendar adds to the content lines that it shares with vCard.

use vcard::Property;

/// A property whose value is not text, such as an address or a rule. Only line breaks are escaped.
#[must_use]
pub fn raw_property(name: &str, value: &str) -> Property {
    Property {
        name: name.to_ascii_uppercase(),
        value: value.to_owned(),
        ..Property::default()
    }
}

/// Replaces, adds or removes a parameter, whose name is given in upper case. It keeps its place.
pub fn set_parameter(property: &mut Property, name: &str, value: Option<&str>) {
    let parameters = &mut property.parameters;
    let place = parameters.iter().position(|(other, _)| other == name);
    parameters.retain(|(other, _)| other != name);
    if let Some(value) = value {
        let place = place.unwrap_or(parameters.len());
        parameters.insert(place, (name.to_owned(), value.to_owned()));
    }
}

/// The mail address of an `ATTENDEE` or `ORGANIZER`, in lower case. Apple gives it as `EMAIL`, beside a value that is no address.
#[must_use]
pub fn address_of(property: &Property) -> Option<String> {
    let address = |text: &str| {
        let text = text.trim().to_lowercase();
        let address = text.strip_prefix("mailto:").unwrap_or(&text).trim();
        (address.contains('@') && !address.contains(':')).then(|| address.to_owned())
    };
    address(&property.value).or_else(|| property.parameter("EMAIL").find_map(address))
}

/// Whether a parameter has this value, in any letter case.
pub(crate) fn has_parameter(property: &Property, name: &str, value: &str) -> bool {
    property
        .parameter(name)
        .any(|other| other.trim().eq_ignore_ascii_case(value))
}

/// The value of `TZID`. Old versions of Outlook do not quote a name that has commas.
pub(crate) fn zone_name(property: &Property) -> Option<String> {
    let name = Vec::from_iter(property.parameter("TZID")).join(",");
    Some(name.trim().to_owned()).filter(|name| !name.is_empty())
}

/// The items of a list of times or periods.
pub(crate) fn list_items(property: &Property) -> impl Iterator<Item = &str> {
    property.value.split(',').map(str::trim).filter(|item| !item.is_empty())
}

/// Whether no value may have this character (RFC 5545 3.1), or XML cannot hold it.
pub(crate) fn is_forbidden(letter: char) -> bool {
    (letter.is_ascii_control() && !matches!(letter, '\t' | '\r' | '\n')) || matches!(letter, '\u{fffe}' | '\u{ffff}')
}
