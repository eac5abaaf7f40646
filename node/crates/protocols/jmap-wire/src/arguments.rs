//! Takes typed values out of the arguments of a method, or the properties of an object.

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::{MethodError, Object, SetError};

/// The largest `Int` (RFC 8620 1.3).
pub(crate) const INT_MAX: u64 = (1 << 53) - 1;

/// Whether a string has the syntax of an `Id` (1.2).
pub(crate) fn is_id(text: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_');
    (1..=255).contains(&text.len()) && text.bytes().all(is_allowed)
}

/// An integer from -2^53 + 1 to 2^53 - 1.
#[derive(Clone, Copy, Default, Deserialize)]
#[serde(try_from = "i64")]
pub(crate) struct Int(pub(crate) i64);

impl TryFrom<i64> for Int {
    type Error = &'static str;

    fn try_from(number: i64) -> Result<Self, Self::Error> {
        UnsignedInt::try_from(number.unsigned_abs()).map(|_| Self(number))
    }
}

/// An integer from 0 to 2^53 - 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "u64")]
pub struct UnsignedInt(pub u64);

impl TryFrom<u64> for UnsignedInt {
    type Error = &'static str;

    fn try_from(number: u64) -> Result<Self, Self::Error> {
        (number <= INT_MAX)
            .then_some(Self(number))
            .ok_or("the number is too large")
    }
}

impl UnsignedInt {
    /// The number, as a count of things in memory.
    #[must_use]
    pub fn count(self) -> usize {
        usize::try_from(self.0).unwrap_or(usize::MAX)
    }
}

/// Named values that have not been taken yet. `null` counts as absent.
#[derive(Clone, Debug, Default)]
pub struct Arguments(Object);

impl Arguments {
    /// Wraps an object.
    #[must_use]
    pub fn new(object: Object) -> Self {
        Self(object)
    }

    /// Whether `name` is there, even if it is `null`.
    #[must_use]
    pub fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    /// Takes a value that may be absent.
    ///
    /// # Errors
    /// If it has another type.
    pub fn optional<T: DeserializeOwned>(&mut self, name: &str) -> Result<Option<T>, MethodError> {
        serde_json::from_value(self.value(name))
            .map_err(|error| MethodError::invalid(format!("{name}: {:.200}", error.to_string())))
    }

    /// Takes a value that has the default of its type.
    ///
    /// # Errors
    /// If it has another type.
    pub fn or_default<T: DeserializeOwned + Default>(&mut self, name: &str) -> Result<T, MethodError> {
        Ok(self.optional(name)?.unwrap_or_default())
    }

    /// Takes a value.
    ///
    /// # Errors
    /// If it is absent, or has another type.
    pub fn required<T: DeserializeOwned>(&mut self, name: &str) -> Result<T, MethodError> {
        self.optional(name)?
            .ok_or_else(|| MethodError::invalid(format!("{name} is missing")))
    }

    /// Takes a value as it is. Deserializing would rebuild it, once for each level of a nested filter.
    pub(crate) fn value(&mut self, name: &str) -> Value {
        self.0.remove(name).unwrap_or_default()
    }

    /// Checks that nothing is left, so that a misspelled argument is not silently ignored.
    ///
    /// # Errors
    /// If something is.
    pub fn finish(self) -> Result<(), MethodError> {
        match self.0.keys().next() {
            Some(name) => Err(MethodError::invalid(format!(
                "{name:.200} is not an argument of this method"
            ))),
            None => Ok(()),
        }
    }

    /// Like [`Self::optional`], for a property in a `/set`.
    ///
    /// # Errors
    /// `invalidProperties`.
    pub fn property<T: DeserializeOwned>(&mut self, name: &str) -> Result<Option<T>, SetError> {
        self.optional(name)
            .map_err(|error| SetError::invalid([name], error.description))
    }

    /// Like [`Self::required`], for a property in a `/set`.
    ///
    /// # Errors
    /// `invalidProperties`.
    pub fn required_property<T: DeserializeOwned>(&mut self, name: &str) -> Result<T, SetError> {
        self.required(name)
            .map_err(|error| SetError::invalid([name], error.description))
    }

    /// Checks that no property is left.
    ///
    /// # Errors
    /// `invalidProperties`.
    pub fn finish_properties(self) -> Result<(), SetError> {
        if self.0.is_empty() {
            Ok(())
        } else {
            Err(SetError::invalid(
                self.0.into_iter().map(|(name, _)| name),
                "a client cannot set these",
            ))
        }
    }

    /// What is left.
    #[must_use]
    pub fn into_rest(self) -> Object {
        self.0
    }
}
