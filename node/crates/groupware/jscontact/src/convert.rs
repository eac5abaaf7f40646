//! Calls `calcard`, for one line at a time. No other file uses it.
//!
//! With a whole card, it would order and number entries differently from run to run, take quadratic time, and lose the card to one
//! panic. It gets only the parameters that it maps, and the version does not matter for those.

use std::panic::{AssertUnwindSafe, catch_unwind};

use calcard::jscontact::JSContact;
use calcard::jscontact::import::ConversionOptions;
use calcard::vcard::{
    Jscomp, VCardEntry, VCardParameter, VCardParameterName, VCardParameterValue, VCardProperty, VCardValue,
};
use calcard::{Entry, Parser};
use serde_json::Value;
use vcard::Property;

/// The parameters whose values are any text. They bypass its parser and writer, which lack RFC 6868.
const TEXT_PARAMETERS: &str = "AUTHOR AUTHOR-NAME CC GEO LABEL MEDIATYPE SERVICE-TYPE SORT-AS TZ USERNAME";
const TOKEN_PARAMETERS: &str = "CREATED INDEX LEVEL PREF";
/// The values of `TYPE` that are contexts, or features of a phone.
const TYPES: &str = "HOME WORK BILLING DELIVERY CELL FAX MAIN-NUMBER PAGER TEXT TEXTPHONE VIDEO VOICE";

fn is_among(words: &str, word: &str) -> bool {
    words.split(' ').any(|known| known.eq_ignore_ascii_case(word))
}

fn is_token(text: &str) -> bool {
    !text.is_empty()
        && text
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"+-:".contains(&byte))
}

fn is_mapped_type(line: &str, value: &str) -> bool {
    is_among(TYPES, value) || (line == "RELATED" && is_token(value) && !value.eq_ignore_ascii_case("PREF"))
}

/// The Card that has only this line.
pub(crate) fn to_card(line: &Property) -> Option<Value> {
    let (mut text, mut text_parameters) = (format!("BEGIN:VCARD\r\n{}", line.name), Vec::new());
    let mut parameters = Vec::from_iter(&line.parameters);
    parameters.sort_by_key(|(name, _)| name);
    for values in parameters.chunk_by(|one, next| one.0 == next.0 && one.0 != "TYPE") {
        let name = values[0].0.as_str();
        let value = Vec::from_iter(values.iter().map(|(_, value)| value.as_str())).join(",");
        let is_parsed = match name {
            "TYPE" => is_mapped_type(&line.name, &value),
            "JSCOMPS" => !value.contains(['"', '\n']),
            _ => is_among(TOKEN_PARAMETERS, name) && is_token(&value),
        };
        if is_parsed {
            text.extend([";", name, "=\"", &value, "\""]);
        } else if is_among(TEXT_PARAMETERS, name) {
            let name = VCardParameterName::try_parse(name.as_bytes());
            text_parameters.extend(name.map(|name| VCardParameter::new(name, VCardParameterValue::Text(value))));
        }
    }
    text.extend([":", &line.value, "\r\nEND:VCARD\r\n"]);
    let convert = || {
        let Entry::VCard(mut card) = Parser::new(&text).entry() else {
            return None;
        };
        card.entries.first_mut()?.params.extend(text_parameters);
        let options = ConversionOptions::default().include_vcard_parameters(false);
        serde_json::to_value(card.into_jscontact_with_options::<String, String>(options)).ok()
    };
    catch_unwind(AssertUnwindSafe(convert)).ok().flatten()
}

/// The line of a Card that has only one entry, or only a name.
pub(crate) fn to_line(card: &Value, is_ordered: bool) -> Option<Property> {
    let text = card.to_string();
    let convert = || {
        let mut entries = JSContact::<String, String>::parse(&text).ok()?.into_vcard()?.entries;
        entries.retain(|entry| !matches!(entry.name, VCardProperty::Fn | VCardProperty::Jsprop));
        let mut entry = entries.pop()?;
        shorten(&mut entry, is_ordered);
        property_of(entry, is_ordered)
    };
    catch_unwind(AssertUnwindSafe(convert)).ok().flatten()
}

/// Leaves out the components that RFC 9554 has added, unless they are needed.
fn shorten(entry: &mut VCardEntry, is_ordered: bool) {
    let values = &mut entry.values;
    let is_empty = |index: usize| matches!(values.get(index), Some(VCardValue::Text(text)) if text.is_empty());
    match entry.name {
        VCardProperty::N if is_empty(5) && is_empty(6) => values.truncate(5),
        // The apartment (8) and the street (11) are also in their older places.
        VCardProperty::Adr if !is_ordered && [7, 9, 10].into_iter().chain(12..18).all(is_empty) => values.truncate(7),
        VCardProperty::Adr => {
            for value in values.iter_mut().take(3).skip(1) {
                if let VCardValue::Component(parts) = value {
                    *value = VCardValue::Text(parts.join(" "));
                }
            }
        }
        _ => {}
    }
}

fn property_of(mut entry: VCardEntry, is_ordered: bool) -> Option<Property> {
    let mut parameters = Vec::new();
    entry.params.retain(|parameter| {
        let name = parameter.name.as_str().to_owned();
        match &parameter.value {
            VCardParameterValue::Text(_) if name == "PROP-ID" => {}
            VCardParameterValue::Text(text) => parameters.push((name, text.clone())),
            VCardParameterValue::Jscomps(order) => parameters.extend(is_ordered.then(|| (name, order_text(order)))),
            _ => return true,
        }
        false
    });
    let mut folded = String::new();
    entry.write_to(&mut folded, true).ok()?;
    let mut line = Property::parse(folded.replace("\r\n ", "").trim_end_matches(['\r', '\n']))?;
    line.parameters.extend(parameters);
    (line.parameters).retain(|(name, value)| name != "TYPE" || is_mapped_type(&line.name, value));
    Some(line)
}

/// The value of `JSCOMPS` (RFC 9555 3.3.1).
fn order_text(order: &[Jscomp]) -> String {
    let text = |item: &Jscomp| match item {
        Jscomp::Entry { position, value: 0 } => position.to_string(),
        Jscomp::Entry { position, value } => format!("{position},{value}"),
        Jscomp::Separator(text) if text.is_empty() => String::new(),
        Jscomp::Separator(text) => format!("s,{}", Property::text("", text).value),
    };
    Vec::from_iter(order.iter().map(text)).join(";")
}
