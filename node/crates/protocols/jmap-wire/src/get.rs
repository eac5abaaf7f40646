//! `/get` (RFC 8620 5.1).

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::limits::JMAP_GET_OBJECTS_MAX;
use crate::{Arguments, MethodError, Object};

/// The standard arguments.
pub struct GetArguments {
    /// Without repetitions; `None` for all objects.
    pub ids: Option<Vec<String>>,
    /// `None` for the default.
    pub properties: Option<Vec<String>>,
}

impl GetArguments {
    /// Takes them. `resolve` replaces a creation id.
    ///
    /// # Errors
    /// `invalidArguments` or `requestTooLarge`.
    pub fn take(arguments: &mut Arguments, resolve: impl Fn(String) -> String) -> Result<Self, MethodError> {
        let ids: Option<Vec<String>> = arguments.optional("ids")?;
        MethodError::check_count(ids.as_ref().map_or(0, Vec::len), JMAP_GET_OBJECTS_MAX)?;
        let mut seen = BTreeSet::new();
        Ok(Self {
            ids: ids.map(|ids| {
                ids.into_iter()
                    .map(resolve)
                    .filter(|id| seen.insert(id.clone()))
                    .collect()
            }),
            properties: arguments.optional("properties")?,
        })
    }

    /// The ids that were asked for, or else `all`.
    ///
    /// # Errors
    /// `requestTooLarge`.
    pub fn ids_or<Id: ToString>(&mut self, all: impl ExactSizeIterator<Item = Id>) -> Result<Vec<String>, MethodError> {
        if let Some(ids) = self.ids.take() {
            return Ok(ids);
        }
        MethodError::check_count(all.len(), JMAP_GET_OBJECTS_MAX)?;
        Ok(all.map(|id| id.to_string()).collect())
    }

    /// Answers for a type that has the properties `known`. `find` returns the whole object with an id.
    ///
    /// # Errors
    /// `invalidArguments` for an unknown property, or `requestTooLarge`.
    pub fn respond<Id: ToString>(
        mut self,
        known: &[&str],
        all: impl ExactSizeIterator<Item = Id>,
        mut find: impl FnMut(&str) -> Option<Object>,
    ) -> Result<GetResponse, MethodError> {
        if let Some(unknown) = self
            .properties
            .iter()
            .flatten()
            .find(|name| !known.contains(&name.as_str()))
        {
            return Err(MethodError::invalid(format!(
                "{unknown:.200} is not a property of this type"
            )));
        }
        let (ids, mut response) = (self.ids_or(all)?, GetResponse::default());
        let wanted = self.properties.map(BTreeSet::from_iter);
        for id in ids {
            match find(&id) {
                Some(mut object) => {
                    object.retain(|name, _| name == "id" || wanted.as_ref().is_none_or(|wanted| wanted.contains(name)));
                    response.list.push(object.into());
                }
                None => response.not_found.push(id),
            }
        }
        Ok(response)
    }
}

/// What a `/get` has found.
#[derive(Default)]
pub struct GetResponse {
    /// The objects.
    pub list: Vec<Value>,
    /// The other ids.
    pub not_found: Vec<String>,
}

impl GetResponse {
    /// The arguments of the response, without `accountId`.
    #[must_use]
    pub fn into_json(self, state: &str) -> Value {
        let mut response = json!({"state": state, "notFound": self.not_found});
        response["list"] = self.list.into();
        response
    }
}
