//! Bounds the memory of one request. Without that, references could double a response with each call.

use serde_json::Value;

use crate::MethodError;
use crate::limits::JMAP_RESPONSE_BYTES_MAX;

/// A node of the B-tree behind an object. It has room for eleven members, and even an object with one member takes it whole.
pub(crate) const OBJECT_NODE_BYTES: usize = 640;
/// What the allocator adds to a string.
const ALLOCATION_BYTES: usize = 16;

/// Counts the memory of a request together with that of others.
pub trait Meter: Sync {
    /// Whether the request may hold this many bytes in all.
    fn allows(&self, bytes: usize) -> bool;
}

/// The memory that a request has taken. A method that collects a large response checks each part against a copy.
#[derive(Clone, Copy, Default)]
pub struct JsonBudget<'a> {
    used_bytes: usize,
    meter: Option<&'a dyn Meter>,
}

impl<'a> JsonBudget<'a> {
    /// A budget that also asks `meter`.
    #[must_use]
    pub fn metered(meter: &'a dyn Meter) -> Self {
        Self {
            used_bytes: 0,
            meter: Some(meter),
        }
    }

    /// Takes the size of `value` from the budget.
    ///
    /// # Errors
    /// As [`Self::charge_bytes`].
    pub fn charge(&mut self, value: &Value) -> Result<(), MethodError> {
        self.charge_bytes(memory_of(value))
    }

    /// Takes bytes from the budget.
    ///
    /// # Errors
    /// `requestTooLarge` if they do not fit, `serverUnavailable` if the meter refuses them.
    pub fn charge_bytes(&mut self, bytes: usize) -> Result<(), MethodError> {
        let used_bytes = self.used_bytes.saturating_add(bytes);
        if used_bytes > JMAP_RESPONSE_BYTES_MAX {
            let description = "the response would be too large, ask for less at a time";
            return Err(MethodError::new("requestTooLarge", description));
        }
        if self.meter.is_some_and(|meter| !meter.allows(used_bytes)) {
            let description = "too many large requests are running, try again later";
            return Err(MethodError::new("serverUnavailable", description));
        }
        self.used_bytes = used_bytes;
        Ok(())
    }
}

pub(crate) fn memory_of(value: &Value) -> usize {
    size_of::<Value>() + heap_of(value)
}

fn heap_of(value: &Value) -> usize {
    match value {
        Value::String(text) => ALLOCATION_BYTES + text.len(),
        Value::Array(items) => items.iter().map(memory_of).sum(),
        Value::Object(members) if !members.is_empty() => {
            let member = |(name, value): (&String, _)| ALLOCATION_BYTES + name.len() + heap_of(value);
            // A node that overflows splits into two that are half full.
            let nodes = 1 + members.len() / 12 * 2;
            nodes * OBJECT_NODE_BYTES + members.iter().map(member).sum::<usize>()
        }
        Value::Object(_) | Value::Null | Value::Bool(_) | Value::Number(_) => 0,
    }
}
