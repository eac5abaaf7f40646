//! The Preference type, an extension: named JSON values of the user. The id is the name.
//!
//! Invariants
//! - The changes of one `/set` are one entry of the group, which takes effect only if the preferences are as they were read.
//! - A state is a digest of the stored values, so it also follows the changes of IMAP clients and restores.
//! - A stored value that is not JSON counts as absent.

use std::collections::BTreeMap;

use jmap_wire::{Arguments, Object, SetArguments, SetError, SetResponse, changed_properties, parse_value, patch_paths};
use mail_model::limits::ENTRY_VALUE_BYTES_MAX;
use mailstore::front::{Freshness, is_preference_name};
use mailstore::limits::PREFERENCE_NAME_BYTES_MAX;
use mailstore::{Rejection, StoreError, derive_id};
use serde_json::Value;

use crate::call::Call;
use crate::error::{Failure, Result, set_error};
use crate::limits::JMAP_ATTEMPTS_MAX;
use crate::list_query::respond_to_get;
use crate::state;

const PROPERTIES: [&str; 2] = ["id", "value"];

/// The stored octets by name.
type Values = BTreeMap<String, Vec<u8>>;

fn state_of(values: &Values) -> String {
    let parts = values
        .iter()
        .flat_map(|(name, value)| [name.as_bytes(), value.as_slice()]);
    state::digest(derive_id(&Vec::from_iter(parts)))
}

fn value_of(values: &Values, name: &str) -> Option<Value> {
    parse_value(values.get(name)?).filter(|value| !value.is_null())
}

fn object(name: &str, value: Value) -> Object {
    Object::from_iter([("id".to_owned(), Value::from(name)), ("value".to_owned(), value)])
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    call.require_own_account()?;
    let get = call.get_arguments(arguments)?;
    let values = call.own.preferences(Freshness::Seen).await?.values;
    let (mut objects, mut budget) = (Vec::new(), call.budget);
    let names = get.ids.clone().unwrap_or_else(|| values.keys().cloned().collect());
    for name in &names {
        if let Some(value) = value_of(&values, name) {
            budget.charge(&value)?;
            objects.push(object(name, value));
        }
    }
    Ok(respond_to_get(get, &PROPERTIES, objects)?.into_json(&state_of(&values)))
}

pub(crate) async fn set(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    call.require_own_account()?;
    let set = SetArguments::take(&mut arguments)?;
    arguments.finish()?;
    let mut freshness = Freshness::Seen;
    for _ in 0..JMAP_ATTEMPTS_MAX {
        let known = call.own.preferences(freshness).await?;
        let old_state = state_of(&known.values);
        if set.if_in_state.as_ref().is_some_and(|expected| *expected != old_state) {
            return Err(Failure::state_mismatch());
        }
        let plan = Plan::new(&set, known.values.clone());
        let changes = plan.changes_from(&known.values);
        if changes.is_empty() {
            return Ok(plan.into_response(&old_state, None));
        }
        match call.own.change_preferences(&known, changes).await {
            Ok(()) => {
                call.has_changed = true;
                return Ok(plan.into_response(&old_state, None));
            }
            Err(StoreError::Rejected(Rejection::StateMismatch)) => freshness = Freshness::Latest,
            Err(StoreError::Rejected(
                rejection @ (Rejection::TooManyEntries | Rejection::MetadataFull | Rejection::Limit(_)),
            )) => return Ok(plan.into_response(&old_state, Some(set_error(rejection)))),
            Err(error) => return Err(error.into()),
        }
    }
    Err(Failure::new(
        "serverUnavailable",
        "other clients are changing the preferences",
    ))
}

/// What a `/set` makes of the stored values.
struct Plan {
    values: Values,
    creation_ids: Vec<String>,
    updates: Vec<(String, Result<(), SetError>)>,
    destructions: Vec<(String, Result<(), SetError>)>,
}

impl Plan {
    fn new(set: &SetArguments, mut values: Values) -> Self {
        let (mut updates, mut destructions) = (Vec::new(), Vec::new());
        for (name, patch) in &set.update {
            updates.push((name.clone(), update(&mut values, name, patch.clone())));
        }
        for name in &set.destroy {
            let removed = values.remove(name).map(drop);
            destructions.push((name.clone(), removed.ok_or_else(SetError::not_found)));
        }
        Self {
            values,
            creation_ids: set.create.keys().cloned().collect(),
            updates,
            destructions,
        }
    }

    fn changes_from(&self, old: &Values) -> BTreeMap<String, Option<Vec<u8>>> {
        let mut changes = BTreeMap::new();
        for (name, _) in self.updates.iter().chain(&self.destructions) {
            if self.values.get(name) != old.get(name) {
                changes.insert(name.clone(), self.values.get(name).cloned());
            }
        }
        changes
    }

    /// `refusal` says why the store has taken none of the changes.
    fn into_response(self, old_state: &str, refusal: Option<SetError>) -> Value {
        let new_state = match refusal {
            Some(_) => old_state.to_owned(),
            None => state_of(&self.values),
        };
        let (mut response, stored) = (SetResponse::default(), refusal.map_or(Ok(()), Err));
        for creation_id in self.creation_ids {
            let error = SetError::new("forbidden", "update the name of a preference to create it");
            response.create(creation_id, Err(error));
        }
        for (name, result) in self.updates {
            response.update(name, result.and(stored.clone()).map(|()| Value::Null));
        }
        for (name, result) in self.destructions {
            response.destroy(name, result.and(stored.clone()));
        }
        response.into_json(Some(old_state), &new_state)
    }
}

/// Also creates and removes a preference, so that a client can repeat any change.
fn update(values: &mut Values, name: &str, patch: Object) -> Result<(), SetError> {
    if !is_preference_name(name) {
        let rule = format!("a name has 1 to {PREFERENCE_NAME_BYTES_MAX} of the characters a to z, 0 to 9, - and _");
        return Err(SetError::invalid(["id"], rule));
    }
    let paths = patch_paths(patch)?;
    // Two clients may each add the first member to an object.
    let empty = paths.iter().any(|(path, _)| path.len() > 1).then(Object::new);
    let old = value_of(values, name).or(empty.map(Value::Object));
    let mut current = object(name, old.unwrap_or_default());
    let mut changed = changed_properties(&current, paths)?;
    let value = changed.remove("value").or_else(|| current.remove("value"));
    Arguments::new(changed).finish_properties()?;
    let Some(value) = value.filter(|value| !value.is_null()) else {
        values.remove(name);
        return Ok(());
    };
    let bytes = value.to_string().into_bytes();
    if bytes.len() > ENTRY_VALUE_BYTES_MAX {
        let rule = format!("a value has at most {ENTRY_VALUE_BYTES_MAX} bytes of JSON");
        return Err(SetError::new("tooLarge", rule));
    }
    // Patches can nest a value more deeply than a request can.
    if parse_value(&bytes).is_none() {
        return Err(SetError::invalid(["value"], "the value is nested too deeply"));
    }
    values.insert(name.to_owned(), bytes);
    Ok(())
}
