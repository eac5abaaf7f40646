//! `SieveScript/set` (RFC 9661 2.4).

use jmap_wire::{Arguments, Object, SetArguments, SetError, SetResponse, changed_properties, patch_paths};
use mail_model::ScriptName;
use mailstore::command::ScriptChange;
use mailstore::front::Freshness;
use mailstore::query::ScriptList;
use mailstore::record::ObjectValue;
use mailstore::{DeliveryId, Rejection, StoreError};
use serde_json::{Value, json};

use super::{checked, ids_and_names, object, valid_source};
use crate::blob::script_blob_id;
use crate::call::{Call, unknown_to_client};
use crate::error::{Failure, Refused, Result, for_object, set_error};
use crate::state;

/// A `/set` of the scripts or of the vacation response. Each change requires the version that the previous one has left.
pub(crate) struct ScriptsCall {
    pub(crate) scripts: ScriptList,
    old_version: u64,
    is_conditional: bool,
}

impl ScriptsCall {
    pub(crate) async fn begin(call: &Call<'_>, if_in_state: Option<&str>) -> Result<Self> {
        let scripts = call.account.scripts(Freshness::Seen).await?;
        if if_in_state.is_some_and(|expected| expected != state::of_scripts(scripts.version)) {
            return Err(Failure::state_mismatch());
        }
        let (old_version, is_conditional) = (scripts.version, if_in_state.is_some());
        Ok(Self {
            scripts,
            old_version,
            is_conditional,
        })
    }

    pub(crate) async fn change(&mut self, call: &mut Call<'_>, change: ScriptChange) -> Result<(), Refused> {
        match call.account.change_scripts(change, Some(self.scripts.version)).await {
            Ok(()) => call.has_changed = true,
            Err(StoreError::Rejected(rejection)) => {
                return Err(match rejection {
                    Rejection::FiltersChanged if self.is_conditional => Failure::state_mismatch().into(),
                    Rejection::FiltersChanged | Rejection::NoSuchAccount => StoreError::from(rejection).into(),
                    Rejection::ScriptIsActive => SetError::new("sieveIsActive", rejection.to_string()).into(),
                    other => set_error(other).into(),
                });
            }
            Err(error) => return Err(error.into()),
        }
        self.scripts = call.account.scripts(Freshness::Seen).await?;
        Ok(())
    }

    pub(crate) fn finish(self, response: SetResponse) -> Value {
        response.into_json(
            Some(&state::of_scripts(self.old_version)),
            &state::of_scripts(self.scripts.version),
        )
    }

    fn name_of(&self, id: &str) -> Result<ScriptName, SetError> {
        let script = ids_and_names(&self.scripts).find(|(other, _)| other == id);
        script
            .and_then(|(_, name)| ScriptName::new(name).ok())
            .ok_or_else(SetError::not_found)
    }

    fn id_of(&self, name: &str) -> Option<String> {
        ids_and_names(&self.scripts)
            .find(|(_, other)| *other == name)
            .map(|(id, _)| id)
    }

    /// Takes the property `name`, which no other script may have. For `null`, the server chooses one.
    fn take_free_name(&self, properties: &mut Arguments) -> Result<ScriptName, SetError> {
        let name = properties
            .property("name")?
            .unwrap_or_else(|| format!("script-{:.8}", DeliveryId::random().to_string()));
        match self.id_of(&name) {
            Some(id) => Err(SetError::new("alreadyExists", "a script has this name").with("existingId", id)),
            None => ScriptName::new(&name).map_err(|error| SetError::invalid(["name"], error.to_string())),
        }
    }
}

pub(crate) async fn set(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let set = SetArguments::take(&mut arguments)?;
    let activated: Option<String> = arguments.optional("onSuccessActivateScript")?;
    let deactivates: bool = arguments.or_default("onSuccessDeactivateScript")?;
    arguments.finish()?;
    let (mut run, mut response) = (
        ScriptsCall::begin(call, set.if_in_state.as_deref()).await?,
        SetResponse::default(),
    );
    for (creation_id, properties) in set.create {
        let created = for_object(create(call, &mut run, properties).await)?;
        call.record_creation(&mut response, creation_id, created);
    }
    for (id, patch) in set.update {
        let id = call.resolve(id);
        let updated = for_object(update(call, &mut run, &id, patch).await)?;
        response.update(id, updated);
    }
    for id in set.destroy {
        let id = call.resolve(id);
        let destroyed = match run.name_of(&id) {
            Ok(name) => for_object(run.change(call, ScriptChange::Delete(name)).await)?,
            Err(error) => Err(error),
        };
        response.destroy(id, destroyed);
    }
    // An id that names no script is ignored.
    let activated = activated.and_then(|id| run.name_of(&call.resolve(id)).ok());
    if response.is_success() && (activated.is_some() || deactivates) {
        activate(call, &mut run, &mut response, activated).await?;
    }
    Ok(run.finish(response))
}

async fn create(call: &mut Call<'_>, run: &mut ScriptsCall, sent: Object) -> Result<Value, Refused> {
    let mut properties = Arguments::new(sent.clone());
    let (name, blob_id): (_, String) = (
        run.take_free_name(&mut properties)?,
        properties.required_property("blobId")?,
    );
    properties.finish_properties()?;
    let source = valid_source(call, &blob_id).await?;
    let blob_id = script_blob_id(&source);
    run.change(call, ScriptChange::Put(name.clone(), ObjectValue(source)))
        .await?;
    let created = json!({"id": run.id_of(name.as_str()), "name": name.as_str(), "blobId": blob_id, "isActive": false});
    Ok(unknown_to_client(jmap_wire::into_object(created), &sent))
}

async fn update(call: &mut Call<'_>, run: &mut ScriptsCall, id: &str, patch: Object) -> Result<Value, Refused> {
    let name = run.name_of(id)?;
    let current = object(call, &run.scripts, (id.to_owned(), name.as_str()))
        .await?
        .ok_or_else(SetError::not_found)?;
    let sent = changed_properties(&current, patch_paths(patch)?)?;
    let (mut changed, mut side_effects) = (Arguments::new(sent.clone()), Value::Null);
    let new_name = changed
        .has("name")
        .then(|| run.take_free_name(&mut changed))
        .transpose()?;
    let blob_id = changed
        .has("blobId")
        .then(|| changed.required_property::<String>("blobId"))
        .transpose()?;
    changed.finish_properties()?;
    if let Some(blob_id) = blob_id {
        let source = valid_source(call, &blob_id).await?;
        side_effects["blobId"] = script_blob_id(&source).into();
        run.change(call, ScriptChange::Put(name.clone(), ObjectValue(source)))
            .await?;
    }
    if let Some(new_name) = new_name {
        if sent["name"].is_null() {
            side_effects["name"] = new_name.as_str().into();
        }
        run.change(call, ScriptChange::Rename(name, new_name)).await?;
    }
    Ok(side_effects)
}

async fn activate(
    call: &mut Call<'_>,
    run: &mut ScriptsCall,
    response: &mut SetResponse,
    name: Option<ScriptName>,
) -> Result<()> {
    let [old_id, new_id] =
        [run.scripts.active.as_deref(), name.as_ref().map(ScriptName::as_str)].map(|name| run.id_of(name?));
    if old_id == new_id {
        return Ok(());
    }
    let activating = async {
        if let Some(name) = &name {
            // An import stores scripts that are not valid here, so that their owners can correct them.
            checked(call.script_source(name.as_str()).await?.unwrap_or_default()).await?;
        }
        run.change(call, ScriptChange::Activate(name)).await
    };
    match for_object(activating.await)? {
        Ok(()) => {
            old_id.inspect(|id| response.side_effect(id, "isActive", false.into()));
            new_id.inspect(|id| response.side_effect(id, "isActive", true.into()));
        }
        Err(error) => response.update(new_id.or(old_id).unwrap_or_default(), Err(error)),
    }
    Ok(())
}
