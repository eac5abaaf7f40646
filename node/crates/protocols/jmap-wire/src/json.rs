//! Reads I-JSON (RFC 7493) within a bound on memory. `serde_json` limits the depth to 128.

use std::cell::Cell;
use std::fmt;

use serde::de::{self, DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::Value;

use crate::arguments::INT_MAX;
use crate::budget::OBJECT_NODE_BYTES;
use crate::limits::JMAP_REQUEST_VALUES_MAX;
use crate::{Object, Problem};

/// The memory of a value, with its name and its share of the array or object around it.
const VALUE_BYTES: usize = 128;

/// Wherever `serde_json` deserializes an object with such a member, it parses the member's string as JSON, beyond all our limits.
/// A key of a patch can hide the name in a path.
const RESERVED_NAME: &str = "$serde_json::private::";

/// Like `serde_json::from_slice`, but refuses duplicate names, and stops after too many values. Also estimates the memory.
pub fn parse(bytes: &[u8]) -> Result<(Value, usize), Problem> {
    let (count, mut deserializer) = (Cell::new(0), serde_json::Deserializer::from_slice(bytes));
    let value = Counted(&count).deserialize(&mut deserializer);
    value
        .and_then(|value| {
            deserializer
                .end()
                .map(|()| (value, bytes.len() + count.get() * VALUE_BYTES))
        })
        .map_err(|error| match count.get() {
            ..=JMAP_REQUEST_VALUES_MAX => Problem::of_kind("notJSON", format!("the request is not I-JSON: {error}")),
            _ => Problem::limit("maxSizeRequest", error.to_string()),
        })
}

/// Reads stored JSON by the rules for a request. `None` if it breaks one of them.
#[must_use]
pub fn parse_value(bytes: &[u8]) -> Option<Value> {
    parse(bytes).ok().map(|(value, _)| value)
}

#[derive(Clone, Copy)]
struct Counted<'a>(&'a Cell<usize>);

impl<'de> DeserializeSeed<'de> for Counted<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        self.0.set(self.0.get() + 1);
        if self.0.get() > JMAP_REQUEST_VALUES_MAX {
            return Err(de::Error::custom(format!(
                "the request has more than {JMAP_REQUEST_VALUES_MAX} values"
            )));
        }
        deserializer.deserialize_any(self)
    }
}

macro_rules! visit_scalars {
    ($($method:ident $type:ty)*) => {$(
        fn $method<E>(self, value: $type) -> Result<Value, E> {
            Ok(value.into())
        }
    )*};
}

impl<'de> Visitor<'de> for Counted<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    visit_scalars!(visit_bool bool visit_i64 i64 visit_u64 u64);

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Value, E> {
        check_characters(text).map(|()| text.into())
    }

    /// JSON has one type of number, so `10.0` and `1e1` are the integer 10.
    fn visit_f64<E>(self, number: f64) -> Result<Value, E> {
        Ok(if number.fract() == 0.0 && number.abs() <= INT_MAX as f64 {
            (number as i64).into()
        } else {
            number.into()
        })
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        std::iter::from_fn(|| items.next_element_seed(self).transpose()).collect()
    }

    fn visit_map<A: MapAccess<'de>>(self, mut members: A) -> Result<Value, A::Error> {
        let mut object = Object::new();
        while let Some(name) = members.next_key::<String>()? {
            check_characters(&name)?;
            if name.contains(RESERVED_NAME) {
                return Err(de::Error::custom(format!("a name cannot contain {RESERVED_NAME}")));
            }
            if object.is_empty() {
                self.0.set(self.0.get() + OBJECT_NODE_BYTES / VALUE_BYTES - 1);
            }
            if object.insert(name, members.next_value_seed(self)?).is_some() {
                return Err(de::Error::custom("an object has two members of one name"));
            }
        }
        Ok(Value::Object(object))
    }
}

/// RFC 7493 2.1. `serde_json` refuses surrogates itself.
fn check_characters<E: de::Error>(text: &str) -> Result<(), E> {
    if !text.is_ascii() && text.contains(is_noncharacter) {
        Err(E::custom("a string has a Unicode noncharacter"))
    } else {
        Ok(())
    }
}

fn is_noncharacter(letter: char) -> bool {
    matches!(letter, '\u{fdd0}'..='\u{fdef}') || u32::from(letter) & 0xfffe == 0xfffe
}

/// Replaces the noncharacters in serialized JSON by U+FFFD. A message may have them, and a response must not.
#[must_use]
pub fn without_noncharacters(json: String) -> String {
    if !json.is_ascii() && json.contains(is_noncharacter) {
        json.replace(is_noncharacter, "\u{fffd}")
    } else {
        json
    }
}

/// The members of a value that was built as an object.
#[must_use]
pub fn into_object(value: Value) -> Object {
    match value {
        Value::Object(object) => object,
        _ => Object::new(),
    }
}
