//! `Blob/copy` (RFC 8620 6.3). A copy is an upload of the user.

use std::collections::BTreeSet;

use jmap_wire::limits::JMAP_SET_OBJECTS_MAX;
use jmap_wire::{Arguments, MethodError, Object, SetError};
use mailstore::StoreError;
use mailstore::front::Freshness;
use serde_json::{Value, json};

use super::Blob;
use crate::call::Call;
use crate::capability::CORE;
use crate::error::{Refused, Result, for_object, set_error};

pub(crate) async fn copy(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (from, ids): (String, BTreeSet<String>) =
        (arguments.required("fromAccountId")?, arguments.required("blobIds")?);
    arguments.finish()?;
    MethodError::check_count(ids.len(), JMAP_SET_OBJECTS_MAX)?;
    let source = call.open_source(&from, CORE).await?;
    // An upload needs the change log of the user's own account.
    call.own.states(Freshness::Seen).await?;
    let (mut copied, mut not_copied) = (Object::new(), Object::new());
    for id in ids {
        match for_object(Box::pin(copy_one(&source, &id)).await)? {
            Ok(new_id) => copied.insert(id, new_id.into()),
            Err(error) => not_copied.insert(id, error.into()),
        };
    }
    let or_null = |object: Object| (!object.is_empty()).then_some(Value::Object(object));
    Ok(json!({"fromAccountId": from, "copied": or_null(copied), "notCopied": or_null(not_copied)}))
}

/// Returns the id of the copy.
async fn copy_one(source: &Call<'_>, id: &str) -> Result<String, Refused> {
    let loaded = match source.blob(id).await?.ok_or_else(SetError::not_found)? {
        Blob::Upload(_) => return Ok(id.to_owned()),
        blob => source.load(blob).await?,
    };
    let mut writer = source.own.body_writer();
    if let Err(error) = writer.push(&loaded.bytes).await {
        tokio::spawn(writer.abort());
        return Err(error.into_upload_error().into());
    }
    let body = writer.finish().await.map_err(StoreError::into_upload_error)?;
    match source.own.store_blob(body).await {
        Err(StoreError::Rejected(rejection)) => Err(set_error(rejection).into()),
        stored => Ok(stored?.to_string()),
    }
}
