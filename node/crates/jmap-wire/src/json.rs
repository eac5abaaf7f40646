//! Reads I-JSON (RFC 7493), and bounds the memory of JSON values. `serde_json` limits the depth to 128.

use std::cell::Cell;
use std::fmt;

use serde::de::{self, DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::Value;

use crate::limits::{JMAP_REQUEST_VALUES_MAX, JMAP_RESPONSE_BYTES_MAX};
use crate::{MethodError, Object, Problem};

/// Like `serde_json::from_slice`, but refuses duplicate names, and stops after too many values.
pub(crate) fn parse(bytes: &[u8]) -> Result<Value, Problem> {
    let (count, mut deserializer) = (Cell::new(0), serde_json::Deserializer::from_slice(bytes));
    let value = Counted(&count).deserialize(&mut deserializer);
    value
        .and_then(|value| deserializer.end().map(|()| value))
        .map_err(|error| match count.get() {
            ..=JMAP_REQUEST_VALUES_MAX => Problem::of_kind("notJSON", format!("the request is not I-JSON: {error}")),
            _ => Problem::limit("maxSizeRequest", error.to_string()),
        })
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

    visit_scalars!(visit_bool bool visit_i64 i64 visit_u64 u64 visit_f64 f64 visit_str &str);

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        std::iter::from_fn(|| items.next_element_seed(self).transpose()).collect()
    }

    fn visit_map<A: MapAccess<'de>>(self, mut members: A) -> Result<Value, A::Error> {
        let mut object = Object::new();
        while let Some(name) = members.next_key::<String>()? {
            if object.insert(name, members.next_value_seed(self)?).is_some() {
                return Err(de::Error::custom("an object has two members of one name"));
            }
        }
        Ok(Value::Object(object))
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

/// The memory that the responses to one request may still take. Without it, references could double a response with each call.
#[derive(Clone, Copy)]
pub struct JsonBudget(usize);

impl Default for JsonBudget {
    fn default() -> Self {
        Self(JMAP_RESPONSE_BYTES_MAX)
    }
}

impl JsonBudget {
    /// Takes the size of `value` from the budget.
    ///
    /// # Errors
    /// `requestTooLarge` if it does not fit.
    pub fn charge(&mut self, value: &Value) -> Result<(), MethodError> {
        let too_large = || {
            MethodError::new(
                "requestTooLarge",
                "the response would be too large, ask for less at a time",
            )
        };
        self.0 = self.0.checked_sub(memory_of(value)).ok_or_else(too_large)?;
        Ok(())
    }
}

fn memory_of(value: &Value) -> usize {
    let member = |(name, value): (&String, _)| size_of::<String>() + name.len() + memory_of(value);
    size_of::<Value>()
        + match value {
            Value::String(text) => text.len(),
            Value::Array(items) => items.iter().map(memory_of).sum(),
            Value::Object(members) => members.iter().map(member).sum(),
            Value::Null | Value::Bool(_) | Value::Number(_) => 0,
        }
}
