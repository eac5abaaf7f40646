//! The ParticipantIdentity type: the addresses by which events name an account. It is read-only, and has no log.

use jmap_wire::{Arguments, Object, into_object};
use serde_json::json;

use crate::call::Call;
use crate::changes::{ChangesArguments, no_changes};
use crate::error::{Failure, Result};
use crate::identity::name_of;
use crate::list_query::respond_to_get;
use crate::set_call::refuse_all;
use crate::state;
use crate::view::View;

const PROPERTIES: [&str; 4] = ["id", "name", "calendarAddress", "isDefault"];

/// All objects, and their state. A reader of single collections does not learn the owner's addresses.
async fn read(call: &Call<'_>) -> Result<(Vec<Object>, String)> {
    let mut objects = Vec::new();
    if View::without_settings(&call.account).await?.reads_all() {
        let name = name_of(&call.jmap.delivery.directory, call.account.id()).await?;
        for address in call.jmap.scheduling.addresses(call.account.id()).await? {
            let is_default = objects.is_empty();
            objects.push(into_object(json!({
                "id": format!("I{}", state::digest(&address)),
                "name": name,
                "calendarAddress": format!("mailto:{address}"),
                "isDefault": is_default,
            })));
        }
    }
    let state = state::digest(json!(objects).to_string());
    Ok((objects, state))
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (get, (objects, state)) = (call.get_arguments(arguments)?, read(call).await?);
    Ok(respond_to_get(get, &PROPERTIES, objects)?.into_json(&state))
}

pub(crate) async fn changes(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let since = ChangesArguments::take(arguments)?.since;
    if read(call).await?.1 != since {
        return Err(Failure::cannot_calculate_changes());
    }
    Ok(no_changes(&since))
}

pub(crate) async fn set(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    arguments.optional::<String>("onSuccessSetIsDefault")?;
    let (_, state) = read(call).await?;
    refuse_all(
        arguments,
        &state,
        "only an administrator can change the addresses of an account",
    )
}
