//! The SieveScript type (RFC 9661): the same scripts as those of ManageSieve.

mod dry_run;
mod forwarding;
mod order;
mod scripts_call;
mod set;

use std::collections::BTreeMap;

use bytes::Bytes;
use delivery::filtering::validate::error_of_new;
use jmap_wire::{Arguments, Object, SetError, Window, into_object};
use mail_model::limits::SCRIPT_BYTES_MAX;
use mailstore::front::Freshness;
use mailstore::query::ScriptList;
use mailstore::{Rejection, StoreError};
use serde_json::{Value, json};

pub(crate) use self::dry_run::test;
pub(crate) use self::scripts_call::ScriptsCall;
pub(crate) use self::set::set;
use crate::blob::script_blob_id;
use crate::call::Call;
use crate::error::{Failure, Refused, Result, for_object, set_error};
use crate::limits::JMAP_ATTEMPTS_MAX;
use crate::list_query::{Queryable, Test, any_id, respond_to_get};
use crate::state;

const PROPERTIES: [&str; 4] = ["id", "name", "blobId", "isActive"];
const SCRIPTS: Queryable = Queryable {
    conditions: &[("name", "name", Test::Contains), ("isActive", "isActive", Test::Is)],
    sort_keys: &[("name", "name"), ("isActive", "isActive")],
};

/// The number and the name of each script.
fn numbers_and_names(scripts: &ScriptList) -> impl Iterator<Item = (u64, &str)> {
    let numbers = scripts.ids.iter().flatten().copied();
    numbers.zip(scripts.scripts.iter().map(|(name, _)| name.as_str()))
}

fn script_id(number: u64) -> String {
    format!("R{number:016x}")
}

impl Call<'_> {
    /// `None` if the script was deleted or renamed after its list was read.
    async fn script_source(&self, name: &str) -> Result<Option<Vec<u8>>> {
        match self.account.script(name).await {
            Err(StoreError::Rejected(Rejection::NoSuchScript)) => Ok(None),
            source => Ok(Some(source?)),
        }
    }

    /// The list, and the source of each script in it. It starts over if one is renamed or deleted meanwhile.
    async fn scripts_with_sources(&self) -> Result<(ScriptList, Vec<Vec<u8>>)> {
        for _ in 0..JMAP_ATTEMPTS_MAX {
            let (scripts, mut sources) = (self.account.scripts(Freshness::Seen).await?, Vec::new());
            for (name, _) in &scripts.scripts {
                sources.extend(self.script_source(name).await?);
            }
            if sources.len() == scripts.scripts.len() {
                return Ok((scripts, sources));
            }
            self.account.states(Freshness::Latest).await?;
        }
        Err(Failure::new(
            "serverUnavailable",
            "another client is changing the scripts",
        ))
    }

    /// The sources by blob id. They are read once for a method, so a blob outlasts the change that drops it (RFC 8620 6).
    pub(crate) async fn read_script_blobs(&self) -> Result<&BTreeMap<String, Bytes>> {
        if let Some(blobs) = self.script_blobs.get() {
            return Ok(blobs);
        }
        let sources = self.scripts_with_sources().await?.1.into_iter();
        let blobs = BTreeMap::from_iter(sources.map(|source| (script_blob_id(&source), Bytes::from(source))));
        Ok(self.script_blobs.get_or_init(|| std::future::ready(blobs)).await)
    }
}

/// Without the source, it lacks `blobId`.
fn object(scripts: &ScriptList, id: &str, name: &str, source: Option<Vec<u8>>) -> Object {
    let mut object = into_object(json!({"id": id, "name": name, "isActive": scripts.active.as_deref() == Some(name)}));
    object.extend(source.map(|source| ("blobId".to_owned(), script_blob_id(&source).into())));
    object
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (get, (scripts, sources)) = (call.get_arguments(arguments)?, call.scripts_with_sources().await?);
    let objects = (numbers_and_names(&scripts).zip(sources))
        .map(|((number, name), source)| object(&scripts, &script_id(number), name, Some(source)))
        .collect();
    Ok(respond_to_get(get, &PROPERTIES, objects)?.into_json(&state::of_scripts(scripts.version)))
}

pub(crate) async fn query(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (query, window) = (
        SCRIPTS.take(call, &mut arguments)?,
        Window::take(&mut arguments, |id| call.resolve(id))?,
    );
    arguments.finish()?;
    let scripts = call.account.scripts(Freshness::Seen).await?;
    let objects = numbers_and_names(&scripts).map(|(number, name)| object(&scripts, &script_id(number), name, None));
    let state = state::of_scripts(scripts.version);
    Ok(window.respond((&query.results(objects), None), any_id, (&state, false))?)
}

pub(crate) async fn validate(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let blob_id: String = arguments.required("blobId")?;
    arguments.finish()?;
    let error = for_object(valid_source(call, &blob_id).await)?.err();
    Ok(json!({"error": error.map(Value::from)}))
}

/// The content of a blob, if it is a valid script.
async fn valid_source(call: &Call<'_>, blob_id: &str) -> Result<Vec<u8>, Refused> {
    let not_found = || SetError::new("blobNotFound", "there is no such blob").with("notFound", [blob_id]);
    let blob = call.blob(blob_id).await?.ok_or_else(not_found)?;
    if blob.stored_bytes() > SCRIPT_BYTES_MAX as u64 {
        return Err(set_error(Rejection::ScriptTooLarge).into());
    }
    let source = Vec::from(call.load(blob).await?.bytes);
    checked_source(call, source).await
}

/// `source`, if it is a valid script.
async fn checked_source(call: &Call<'_>, source: Vec<u8>) -> Result<Vec<u8>, Refused> {
    if source.len() > SCRIPT_BYTES_MAX {
        return Err(set_error(Rejection::ScriptTooLarge).into());
    }
    // RFC 9661 2.2 asks for UTF-8. But a client must be able to save what it has read, which may be an imported script in Latin-1.
    if source.is_empty() {
        return Err(SetError::new("invalidSieve", "a script cannot be empty").into());
    }
    refuse_invalid(error_of_new(&call.jmap.delivery.filters, &call.account, &source).await?)?;
    Ok(source)
}

fn refuse_invalid(error: Option<String>) -> Result<(), SetError> {
    error.map_or(Ok(()), |cause| Err(SetError::new("invalidSieve", cause)))
}
