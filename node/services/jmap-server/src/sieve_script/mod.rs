//! The SieveScript type (RFC 9661): the same scripts as those of ManageSieve.

mod set;

use jmap_wire::{Arguments, Object, SetError, Window, into_object};
use mail_model::limits::SCRIPT_BYTES_MAX;
use mailstore::front::Freshness;
use mailstore::query::ScriptList;
use mailstore::{Rejection, StoreError};
use serde_json::{Value, json};
use sieve::Script;
use tokio::task::spawn_blocking;

pub(crate) use self::set::{ScriptsCall, set};
use crate::blob::script_blob_id;
use crate::call::Call;
use crate::error::{Refused, Result, for_object, set_error};
use crate::list_query::{Queryable, Test, any_id, respond_to_get};
use crate::state;

const PROPERTIES: [&str; 4] = ["id", "name", "blobId", "isActive"];
const SCRIPTS: Queryable = Queryable {
    conditions: &[("name", "name", Test::Contains), ("isActive", "isActive", Test::Is)],
    sort_keys: &[("name", "name"), ("isActive", "isActive")],
};

/// The id and the name of each script.
fn ids_and_names(scripts: &ScriptList) -> impl Iterator<Item = (String, &str)> {
    let ids = scripts.ids.iter().flatten().map(|id| format!("R{id:016x}"));
    ids.zip(scripts.scripts.iter().map(|(name, _)| name.as_str()))
}

impl Call<'_> {
    /// `None` if the script was deleted or renamed after its list was read.
    pub(crate) async fn script_source(&self, name: &str) -> Result<Option<Vec<u8>>> {
        match self.account.script(name).await {
            Err(StoreError::Rejected(Rejection::NoSuchScript)) => Ok(None),
            source => Ok(Some(source?)),
        }
    }
}

async fn object(call: &Call<'_>, scripts: &ScriptList, (id, name): (String, &str)) -> Result<Option<Object>> {
    let is_active = scripts.active.as_deref() == Some(name);
    let blob_id = call.script_source(name).await?.map(|source| script_blob_id(&source));
    Ok(blob_id.map(|blob_id| into_object(json!({"id": id, "name": name, "blobId": blob_id, "isActive": is_active}))))
}

/// All scripts, and their state.
async fn objects(call: &Call<'_>) -> Result<(Vec<Object>, String)> {
    let (scripts, mut objects) = (call.account.scripts(Freshness::Seen).await?, Vec::new());
    for script in Vec::from_iter(ids_and_names(&scripts)) {
        objects.extend(object(call, &scripts, script).await?);
    }
    Ok((objects, state::of_scripts(scripts.version)))
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (get, (objects, state)) = (call.get_arguments(arguments)?, objects(call).await?);
    Ok(respond_to_get(get, &PROPERTIES, objects)?.into_json(&state))
}

pub(crate) async fn query(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (query, window) = (
        SCRIPTS.take(call, &mut arguments)?,
        Window::take(&mut arguments, |id| call.resolve(id))?,
    );
    arguments.finish()?;
    let (objects, state) = objects(call).await?;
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
    checked(call.load(blob).await?.bytes.into()).await
}

async fn checked(source: Vec<u8>) -> Result<Vec<u8>, Refused> {
    let compiling = spawn_blocking(move || {
        Script::compile(&source)
            .map(|_| source)
            .map_err(|error| error.to_string())
    });
    let compiled = compiling
        .await
        .map_err(|error| StoreError::Inconsistent(error.to_string()))?;
    Ok(compiled.map_err(|cause| SetError::new("invalidSieve", cause))?)
}
