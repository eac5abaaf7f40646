//! Result references (RFC 8620 3.7), and JSON Pointer (RFC 6901).

use serde::Deserialize;
use serde_json::Value;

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
/// `invalidResultReference`; `invalidArguments` if there is also an argument `name`.
pub fn resolve_references(
    mut arguments: Object,
    responses: &[Invocation],
    budget: &mut JsonBudget,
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
            Some(path) => pointer_tokens(path),
            None => reference.path.is_empty().then(Vec::new),
        };
        let value = tokens.and_then(|tokens| evaluate(&response.arguments, &tokens));
        let value = value.ok_or_else(|| invalid("the response has nothing at this path"))?;
        budget.charge(&value)?;
        arguments.insert(name.to_owned(), value);
    }
    Ok(Arguments::new(arguments))
}

/// The parts of a pointer without its first slash. `None` if an escape is wrong.
pub(crate) fn pointer_tokens(path: &str) -> Option<Vec<String>> {
    let is_valid = path.split('~').skip(1).all(|rest| rest.starts_with(['0', '1']));
    is_valid.then(|| {
        path.split('/')
            .map(|token| token.replace("~1", "/").replace("~0", "~"))
            .collect()
    })
}

fn evaluate(value: &Value, tokens: &[String]) -> Option<Value> {
    let Some((token, rest)) = tokens.split_first() else {
        return Some(value.clone());
    };
    match value {
        Value::Object(members) => evaluate(members.get(token)?, rest),
        Value::Array(items) if token == "*" => {
            let mut results = Vec::new();
            for item in items {
                match evaluate(item, rest)? {
                    Value::Array(inner) => results.extend(inner),
                    other => results.push(other),
                }
            }
            Some(Value::Array(results))
        }
        Value::Array(items) => {
            let index = token
                .parse::<usize>()
                .ok()
                .filter(|index| index.to_string() == *token)?;
            evaluate(items.get(index)?, rest)
        }
        _ => None,
    }
}
