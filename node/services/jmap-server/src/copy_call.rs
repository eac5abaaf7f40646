//! What the `/copy` methods have in common (RFC 8620 5.4, 6.3).
//!
//! Invariant: an original is destroyed only after its copy is stored. A failure in between leaves both.

use std::collections::{BTreeMap, BTreeSet};

use jmap_wire::limits::JMAP_SET_OBJECTS_MAX;
use jmap_wire::{Arguments, MethodError, Object, SetArguments, into_object};
use serde_json::Value;

use crate::call::{Call, ImplicitSet, SetKind};
use crate::error::{Failure, Result};

impl<'a> Call<'a> {
    /// A second call of the same user, in the account that a `/copy` reads.
    pub(crate) async fn open_source(&self, account_id: &str, capability: &str) -> Result<Box<Call<'a>>> {
        if account_id == self.account_id() {
            return Err(MethodError::invalid("the accounts have to differ").into());
        }
        let mut source = Box::new(Call::new(self.jmap, self.user, self.own.clone()));
        match source.open_account(account_id, capability).await {
            Ok(()) => Ok(source),
            Err(Failure(error)) => Err(match error.kind {
                "accountNotFound" => Failure::new("fromAccountNotFound", error.description),
                "accountNotSupportedByMethod" => Failure::new("fromAccountNotSupportedByMethod", error.description),
                _ => Failure(error),
            }),
        }
    }
}

/// The standard arguments besides the two accounts.
pub(crate) struct CopyArguments {
    /// By creation id: the id of the original if it is given, and the properties that differ.
    pub(crate) create: BTreeMap<String, (Option<String>, Object)>,
    pub(crate) if_in_state: Option<String>,
    if_from_in_state: Option<String>,
    destroys_originals: bool,
    destroy_from_if_in_state: Option<String>,
}

impl CopyArguments {
    pub(crate) fn take(call: &Call<'_>, mut arguments: Arguments) -> Result<Self> {
        let create: BTreeMap<String, Object> = arguments.required("create")?;
        MethodError::check_count(create.len(), JMAP_SET_OBJECTS_MAX)?;
        let with_original = |(creation_id, mut properties): (String, Object)| {
            let id = properties.remove("id").and_then(|id| id.as_str().map(str::to_owned));
            (creation_id, (id.map(|id| call.resolve(id)), properties))
        };
        let copy = Self {
            create: create.into_iter().map(with_original).collect(),
            if_in_state: arguments.optional("ifInState")?,
            if_from_in_state: arguments.optional("ifFromInState")?,
            destroys_originals: arguments.or_default("onSuccessDestroyOriginal")?,
            destroy_from_if_in_state: arguments.optional("destroyFromIfInState")?,
        };
        arguments.finish()?;
        Ok(copy)
    }

    pub(crate) fn check_source_state(&self, current: &str) -> Result<()> {
        if self
            .if_from_in_state
            .as_ref()
            .is_none_or(|expected| expected == current)
        {
            Ok(())
        } else {
            Err(Failure::new("stateMismatch", "ifFromInState is not the current state"))
        }
    }

    /// Turns the response of a `/set` into that of the `/copy`, and asks for the `/set` that destroys the originals.
    pub(crate) fn finish(self, call: &mut Call<'_>, source: &Call<'_>, kind: SetKind, set_response: Value) -> Value {
        let (mut originals, mut kept) = (BTreeSet::new(), BTreeSet::new());
        for (creation_id, (original, _)) in self.create {
            match set_response["created"].get(&creation_id) {
                Some(_) => originals.extend(original),
                None => kept.extend(original),
            }
        }
        call.implicit_set = self.destroys_originals.then(|| ImplicitSet {
            kind,
            account_id: source.account_id(),
            arguments: SetArguments {
                if_in_state: self.destroy_from_if_in_state,
                destroy: originals.difference(&kept).cloned().collect(),
                ..SetArguments::default()
            },
        });
        let mut response = into_object(set_response);
        response.retain(|name, _| ["oldState", "newState", "created", "notCreated"].contains(&name.as_str()));
        response.insert("fromAccountId".to_owned(), source.account_id().into());
        response.into()
    }
}
