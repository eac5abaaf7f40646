//! The VacationResponse type (RFC 8621 8). It is the vacation reply of the account page, and touches no script.

use delivery::filtering::settings::{decode, today};
use jmap_wire::{
    Arguments, Object, SetArguments, SetError, SetResponse, UtcDate, changed_properties, into_object, patch_paths,
};
use mailstore::command::ScriptChange;
use mailstore::front::Freshness;
use mailstore::record::ObjectValue;
use node_base::time_zone::ClusterZone;
use serde_json::{Value, json};
use sieve::AutoReply;

use crate::call::Call;
use crate::error::{Refused, Result, for_object};
use crate::list_query::respond_to_get;
use crate::sieve_script::ScriptsCall;
use crate::state;

const ID: &str = "singleton";
const PROPERTIES: [&str; 7] = [
    "id",
    "isEnabled",
    "fromDate",
    "toDate",
    "subject",
    "textBody",
    "htmlBody",
];

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (get, scripts) = (
        call.get_arguments(arguments)?,
        call.account.scripts(Freshness::Seen).await?,
    );
    let object = object(&decode(&scripts)?.auto_reply, &call.jmap.delivery.zone);
    Ok(respond_to_get(get, &PROPERTIES, vec![object])?.into_json(&state::of_scripts(scripts.version)))
}

pub(crate) async fn set(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let set = SetArguments::take(&mut arguments)?;
    arguments.finish()?;
    let (mut run, mut response) = (
        ScriptsCall::begin(call, set.if_in_state.as_deref()).await?,
        SetResponse::default(),
    );
    let singleton = || SetError::new("singleton", "an account has exactly one vacation response");
    set.create
        .into_keys()
        .for_each(|id| response.create(id, Err(singleton())));
    for (id, patch) in set.update {
        let result = if id == ID {
            for_object(update(call, &mut run, patch).await)?
        } else {
            Err(SetError::not_found())
        };
        response.update(id, result);
    }
    for id in set.destroy {
        let error = if id == ID { singleton() } else { SetError::not_found() };
        response.destroy(id, Err(error));
    }
    Ok(run.finish(response))
}

fn object(reply: &AutoReply, zone: &ClusterZone) -> Object {
    let start = reply
        .start
        .map(UtcDate)
        .or_else(|| zone.start_of_day_ms(&reply.first_day).map(UtcDate::from_ms));
    let end = reply
        .end
        .map(UtcDate)
        .or_else(|| zone.end_of_day_ms(&reply.last_day).map(UtcDate::from_ms));
    let or_null = |text: &str| (!text.is_empty()).then(|| text.to_owned());
    into_object(json!({
        "id": ID,
        "isEnabled": reply.is_on,
        "fromDate": start.map(Value::from),
        "toDate": end.map(Value::from),
        "subject": or_null(&reply.subject),
        "textBody": or_null(&reply.text),
        "htmlBody": reply.html,
    }))
}

/// Returns the properties that read back differently from the patch, such as an empty subject.
async fn update(call: &mut Call<'_>, run: &mut ScriptsCall, patch: Object) -> Result<Value, Refused> {
    let (mut settings, zone) = (decode(&run.scripts)?, &call.jmap.delivery.zone);
    let changed = changed_properties(&object(&settings.auto_reply, zone), patch_paths(patch)?)?;
    let names = Vec::from_iter(changed.keys().cloned());
    if names.is_empty() {
        return Ok(Value::Null);
    }
    apply(&mut settings.auto_reply, Arguments::new(changed.clone()), zone)?;
    // JMAP allows what the account page refuses in a reply that is on: no text, and a period that is over.
    let switched_off = AutoReply {
        is_on: false,
        ..settings.auto_reply.clone()
    };
    switched_off
        .check(&today(&call.jmap.delivery))
        .map_err(|cause| SetError::invalid(names, cause.to_string()))?;
    let mut adjusted = object(&settings.auto_reply, zone);
    adjusted.retain(|name, value| changed.get(name).is_some_and(|sent| sent != value));
    let change = ScriptChange::SetSettings(settings.to_bytes().map(ObjectValue));
    run.change(call, change).await?;
    Ok(if adjusted.is_empty() {
        Value::Null
    } else {
        adjusted.into()
    })
}

/// The days are for the account page. The exact times decide.
fn apply(reply: &mut AutoReply, mut changed: Arguments, zone: &ClusterZone) -> Result<(), SetError> {
    let day_of = |seconds: i64| {
        zone.zoned_datetime(seconds.max(0).cast_unsigned() * 1_000)
            .date()
            .to_string()
    };
    if changed.has("isEnabled") {
        reply.is_on = changed.required_property("isEnabled")?;
    }
    if changed.has("fromDate") {
        reply.start = changed.property("fromDate")?.map(|UtcDate(seconds)| seconds);
        reply.first_day = reply.start.map(day_of).unwrap_or_default();
    }
    if changed.has("toDate") {
        reply.end = changed.property("toDate")?.map(|UtcDate(seconds)| seconds);
        reply.last_day = reply.end.map(|end| day_of(end - 1)).unwrap_or_default();
    }
    for (name, field) in [("subject", &mut reply.subject), ("textBody", &mut reply.text)] {
        if changed.has(name) {
            *field = changed.property(name)?.unwrap_or_default();
        }
    }
    if changed.has("htmlBody") {
        reply.html = changed.property("htmlBody")?;
    }
    changed.finish_properties()
}
