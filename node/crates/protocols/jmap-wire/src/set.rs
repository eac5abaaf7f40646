//! `/set` (RFC 8620 5.3).

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::limits::JMAP_SET_OBJECTS_MAX;
use crate::{Arguments, MethodError, Object, SetError};

/// The standard arguments.
#[derive(Default)]
pub struct SetArguments {
    /// The state that the type has to be in.
    pub if_in_state: Option<String>,
    /// The new objects by their creation ids.
    pub create: BTreeMap<String, Object>,
    /// The patches by id.
    pub update: BTreeMap<String, Object>,
    /// The ids to destroy, without repetitions.
    pub destroy: Vec<String>,
}

impl SetArguments {
    /// Takes them.
    ///
    /// # Errors
    /// `invalidArguments` or `requestTooLarge`.
    pub fn take(arguments: &mut Arguments) -> Result<Self, MethodError> {
        let mut set = Self {
            if_in_state: arguments.optional("ifInState")?,
            create: arguments.or_default("create")?,
            update: arguments.or_default("update")?,
            destroy: arguments.or_default("destroy")?,
        };
        MethodError::check_count(
            set.create.len() + set.update.len() + set.destroy.len(),
            JMAP_SET_OBJECTS_MAX,
        )?;
        let mut seen = BTreeSet::new();
        set.destroy.retain(|id| seen.insert(id.clone()));
        Ok(set)
    }
}

/// What a `/set` has done to each object.
#[derive(Default)]
pub struct SetResponse {
    created: Object,
    updated: Object,
    destroyed: Vec<String>,
    not_created: Object,
    not_updated: Object,
    not_destroyed: Object,
}

impl SetResponse {
    /// Records the properties that the server has set in a new object, or why there is none.
    pub fn create(&mut self, creation_id: String, result: Result<Value, SetError>) {
        match result {
            Ok(properties) => self.created.insert(creation_id, properties),
            Err(error) => self.not_created.insert(creation_id, error.into()),
        };
    }

    /// Records the properties that have changed beyond the patch, or `null`, or why nothing has.
    pub fn update(&mut self, id: String, result: Result<Value, SetError>) {
        match result {
            Ok(properties) => self.updated.insert(id, properties),
            Err(error) => self.not_updated.insert(id, error.into()),
        };
    }

    /// Records whether an object was destroyed.
    pub fn destroy(&mut self, id: String, result: Result<(), SetError>) {
        match result {
            Ok(()) => self.destroyed.push(id),
            Err(error) => drop(self.not_destroyed.insert(id, error.into())),
        }
    }

    /// Records a property that the server has changed as a side effect. `id` may be that of a new object.
    pub fn side_effect(&mut self, id: &str, property: &str, value: Value) {
        let created = self.created.values_mut().find(|object| object["id"] == id);
        created.unwrap_or_else(|| self.updated.entry(id).or_insert(Value::Null))[property] = value;
    }

    /// Whether nothing has failed.
    #[must_use]
    pub fn is_success(&self) -> bool {
        self.not_created.is_empty() && self.not_updated.is_empty() && self.not_destroyed.is_empty()
    }

    /// The arguments of the response, without `accountId`.
    #[must_use]
    pub fn into_json(self, old_state: Option<&str>, new_state: &str) -> Value {
        let or_null = |object: Object| (!object.is_empty()).then_some(object);
        json!({
            "oldState": old_state,
            "newState": new_state,
            "created": or_null(self.created),
            "updated": or_null(self.updated),
            "destroyed": (!self.destroyed.is_empty()).then_some(self.destroyed),
            "notCreated": or_null(self.not_created),
            "notUpdated": or_null(self.not_updated),
            "notDestroyed": or_null(self.not_destroyed),
        })
    }
}
