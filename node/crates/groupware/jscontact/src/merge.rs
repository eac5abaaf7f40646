//! Applies a change to a line, and keeps the rest of it: its group, its unknown parameters, and the spelling of the others.

use std::collections::BTreeMap;

use vcard::Property;

use crate::date::OMITTED_YEAR;
use crate::entry::{self, Content};
use crate::media;

/// The aspect of the parameters that describe the value, and so are replaced with it.
const VALUE: &str = "VALUE";

/// The fact that a parameter describes. Different spellings of one fact have the same aspect.
fn aspect(line: &Property, (name, value): &(String, String)) -> String {
    let is_media = || entry::mapping(&line.name).is_some_and(|(_, content)| content == Content::Media);
    match name.as_str() {
        "TYPE" if value.eq_ignore_ascii_case("PREF") => "PREF".to_owned(),
        "TYPE" if media::is_format(value) && is_media() => VALUE.to_owned(),
        "TYPE" => format!("TYPE={}", value.to_ascii_uppercase()),
        "CHARSET" | "DERIVED" | "ENCODING" | "JSCOMPS" | OMITTED_YEAR => VALUE.to_owned(),
        "X-SERVICE-TYPE" => "SERVICE-TYPE".to_owned(),
        _ => name.clone(),
    }
}

fn by_aspect(line: &Property) -> BTreeMap<String, Vec<&(String, String)>> {
    let mut aspects = BTreeMap::<_, Vec<_>>::new();
    for parameter in &line.parameters {
        aspects.entry(aspect(line, parameter)).or_default().push(parameter);
    }
    aspects
}

/// `original` with the differences between `base` and `new`, which are the conversions of its old and its new meaning.
pub(crate) fn merge(original: &Property, base: &Property, new: &Property) -> Property {
    let (before, after) = (by_aspect(base), by_aspect(new));
    let differs =
        |aspect: &str| before.get(aspect) != after.get(aspect) || (aspect == VALUE && base.value != new.value);
    let kept = original.parameters.iter().filter(|it| !differs(&aspect(original, it)));
    let added = new.parameters.iter().filter(|it| differs(&aspect(new, it)));
    Property {
        group: original.group.clone(),
        name: if base.name == new.name { original } else { new }.name.clone(),
        parameters: kept.chain(added).cloned().collect(),
        value: if differs(VALUE) { new } else { original }.value.clone(),
    }
}
