//! Result references (RFC 8620 3.7), and JSON Pointer (RFC 6901).

use serde::Deserialize;
use serde_json::Value;

use crate::budget::memory_of;
use crate::limits::JMAP_REFERENCE_PARTS_MAX;
use crate::{Arguments, Invocation, JsonBudget, MethodError, Object};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ResultReference {
    result_of: String,
    name: String,
    path: String,
}

/// Replaces each argument `#name` by the part of an earlier response that it refers to.
///
/// # Errors
/// `invalidResultReference`; `invalidArguments` if there is also an argument `name`; those of the budget.
pub fn resolve_references(
    mut arguments: Object,
    responses: &[Invocation],
    budget: &mut JsonBudget<'_>,
) -> Result<Arguments, MethodError> {
    for key in Vec::from_iter(arguments.keys().filter(|key| key.starts_with('#')).cloned()) {
        let name = &key[1..];
        if arguments.contains_key(name) {
            return Err(MethodError::invalid(format!(
                "{name:.200} is given both as a value and as a reference"
            )));
        }
        let invalid = |cause: &str| MethodError::new("invalidResultReference", format!("{key:.200}: {cause}"));
        let reference = arguments
            .remove(&key)
            .filter(Value::is_object)
            .and_then(|value| serde_json::from_value(value).ok());
        let reference: ResultReference = reference.ok_or_else(|| invalid("expected resultOf, name and path"))?;
        let response = responses
            .iter()
            .find(|response| response.call_id == reference.result_of);
        let response = response.ok_or_else(|| invalid("no earlier call has this id"))?;
        if response.name != reference.name {
            return Err(invalid(&format!("the response to that call is {}", response.name)));
        }
        let tokens = match reference.path.strip_prefix('/') {
            Some(path) => pointer_tokens(path, JMAP_REFERENCE_PARTS_MAX),
            None => reference.path.is_empty().then(Vec::new),
        };
        let mut selection = Selection::default();
        let found = tokens.and_then(|tokens| selection.add(&response.arguments, &tokens));
        found.ok_or_else(|| invalid("the response has nothing at this path"))?;
        budget.charge_bytes(selection.cost())?;
        arguments.insert(name.to_owned(), selection.copy());
    }
    Ok(Arguments::new(arguments))
}

/// The parts of a pointer without its first slash. `None` if an escape is wrong, or there are too many parts.
pub(crate) fn pointer_tokens(path: &str, parts_max: usize) -> Option<Vec<String>> {
    let is_valid =
        path.split('/').nth(parts_max).is_none() && path.split('~').skip(1).all(|rest| rest.starts_with(['0', '1']));
    is_valid.then(|| {
        path.split('/')
            .map(|token| token.replace("~1", "/").replace("~0", "~"))
            .collect()
    })
}

/// The values that a path leads to. They are copied only after the budget has paid for them.
#[derive(Default)]
struct Selection<'a> {
    values: Vec<&'a Value>,
    has_wildcard: bool,
    steps: usize,
}

impl<'a> Selection<'a> {
    /// `None` if the path leads nowhere.
    fn add(&mut self, value: &'a Value, tokens: &[String]) -> Option<()> {
        self.steps += 1;
        let Some((token, rest)) = tokens.split_first() else {
            self.values.push(value);
            return Some(());
        };
        match value {
            Value::Object(members) => self.add(members.get(token)?, rest),
            Value::Array(items) if token == "*" => {
                self.has_wildcard = true;
                items.iter().try_for_each(|item| self.add(item, rest))
            }
            Value::Array(items) => {
                let is_index =
                    token.bytes().all(|byte| byte.is_ascii_digit()) && (token == "0" || !token.starts_with('0'));
                self.add(items.get(token.parse::<usize>().ok().filter(|_| is_index)?)?, rest)
            }
            _ => None,
        }
    }

    /// The steps count too, because a wildcard can walk a long list and find next to nothing.
    fn cost(&self) -> usize {
        self.steps * size_of::<Value>() + self.values.iter().copied().map(memory_of).sum::<usize>()
    }

    fn copy(&self) -> Value {
        let flattened = |value: &'a Value| value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
        match self.values[..] {
            [value] if !self.has_wildcard => value.clone(),
            _ => self.values.iter().copied().flat_map(flattened).cloned().collect(),
        }
    }
}
