//! The SchedulingSettings type, an extension: who sees the busy times of an account, and how a room answers. It is a singleton.
//!
//! Invariant: only an administrator makes an account a room, or ends that.

use jmap_wire::{Arguments, Object, SetArguments, SetError, SetResponse, changed_properties, into_object, patch_paths};
use mail_model::CollectionKind;
use mailstore::command::{CalendarOperation, CollectionOutcome};
use mailstore::front::Freshness;
use mailstore::record::{BookingPolicy, BusyAudience, SchedulingSettings};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::call::Call;
use crate::error::{Failure, Refused, Result, for_object};
use crate::list_query::respond_to_get;
use crate::state;
use crate::view::View;

const ID: &str = "singleton";
const PROPERTIES: [&str; 3] = ["id", "busyAudience", "booking"];

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
struct Booking {
    needs_approval: bool,
    max_minutes: Option<u32>,
    max_days_ahead: Option<u32>,
}

fn object(settings: SchedulingSettings) -> Object {
    let audience = match settings.busy_audience {
        BusyAudience::Everyone => "everyone",
        BusyAudience::Grantees => "grantees",
    };
    let booking = settings.booking.map(|policy| {
        json!({
            "needsApproval": policy.needs_approval,
            "maxMinutes": policy.minutes_max,
            "maxDaysAhead": policy.days_ahead_max,
        })
    });
    into_object(json!({"id": ID, "busyAudience": audience, "booking": booking}))
}

fn state_of(settings: SchedulingSettings) -> String {
    state::digest(Value::from(object(settings)).to_string())
}

async fn read(call: &Call<'_>) -> Result<SchedulingSettings> {
    call.require_calendars()?;
    if !View::without_settings(&call.account).await?.reads_all() {
        return Err(Failure::new("forbidden", "these settings belong to the whole account"));
    }
    Ok(call.account.calendars().list(Freshness::Seen).await?.scheduling)
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (get, settings) = (call.get_arguments(arguments)?, read(call).await?);
    Ok(respond_to_get(get, &PROPERTIES, vec![object(settings)])?.into_json(&state_of(settings)))
}

pub(crate) async fn set(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (set, mut response) = (SetArguments::take(&mut arguments)?, SetResponse::default());
    arguments.finish()?;
    let mut settings = read(call).await?;
    let old_state = state_of(settings);
    if set.if_in_state.is_some_and(|expected| expected != old_state) {
        return Err(Failure::state_mismatch());
    }
    let singleton = || SetError::new("singleton", "an account has exactly one object of this type");
    for id in set.create.into_keys() {
        response.create(id, Err(singleton()));
    }
    for (id, patch) in set.update {
        let updated = if id == ID {
            for_object(update(call, &mut settings, patch).await)?
        } else {
            Err(SetError::not_found())
        };
        response.update(id, updated.map(|()| Value::Null));
    }
    for id in set.destroy {
        let error = if id == ID { singleton() } else { SetError::not_found() };
        response.destroy(id, Err(error));
    }
    Ok(response.into_json(Some(&old_state), &state_of(settings)))
}

fn patched(mut settings: SchedulingSettings, patch: Object) -> Result<SchedulingSettings, SetError> {
    let mut changed = Arguments::new(changed_properties(&object(settings), patch_paths(patch)?)?);
    if changed.has("busyAudience") {
        settings.busy_audience = match changed.property::<String>("busyAudience")?.as_deref() {
            None | Some("everyone") => BusyAudience::Everyone,
            Some("grantees") => BusyAudience::Grantees,
            Some(_) => return Err(SetError::invalid(["busyAudience"], "expected everyone or grantees")),
        };
    }
    if changed.has("booking") {
        let booking = changed
            .property::<Booking>("booking")?
            .filter(|_| settings.booking.is_some());
        let refusal = || {
            SetError::new(
                "forbidden",
                "only an administrator decides whether an account is a room",
            )
        };
        let booking = booking.ok_or_else(refusal)?;
        settings.booking = Some(BookingPolicy {
            needs_approval: booking.needs_approval,
            minutes_max: booking.max_minutes.filter(|minutes| *minutes > 0),
            days_ahead_max: booking.max_days_ahead.filter(|days| *days > 0),
        });
    }
    changed.finish_properties()?;
    Ok(settings)
}

async fn update(call: &mut Call<'_>, settings: &mut SchedulingSettings, patch: Object) -> Result<(), Refused> {
    let new = patched(*settings, patch)?;
    let operation = CalendarOperation::SetScheduling(new);
    if let CollectionOutcome::Rejected(rejection) = call.account.calendars().run(operation.into()).await? {
        return Err(SetError::new("forbidden", rejection.text(CollectionKind::Calendars)).into());
    }
    (*settings, call.has_changed) = (new, true);
    Ok(())
}
