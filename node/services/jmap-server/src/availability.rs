//! `Principal/getAvailability`: when a person or a room is busy. It never shows an event.
//!
//! Invariant: times that cannot be read give an error, and never an empty list.

use calendar::{Busy, BusyKind, Window};
use jmap_wire::{Arguments, MethodError, UtcDate};
use mail_model::Grantee;
use scheduling::FreeBusy;
use serde_json::{Value, json};

use crate::calendars::is_too_long;
use crate::call::Call;
use crate::capability::EXTENSIONS;
use crate::error::{Failure, Result};
use crate::ids::parse_principal_id;
use crate::principal;

pub(crate) async fn get(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let id: Option<String> = arguments.optional("id")?;
    let email: Option<String> = if call.using.contains(EXTENSIONS) {
        arguments.optional("email")?
    } else {
        None
    };
    let UtcDate(start) = arguments.required("utcStart")?;
    let UtcDate(end) = arguments.required("utcEnd")?;
    arguments.optional::<bool>("showDetails")?;
    arguments.optional::<Vec<String>>("eventProperties")?;
    arguments.finish()?;
    let window = Window::new(start, end);
    if end <= start {
        return Err(MethodError::invalid("utcEnd has to be after utcStart").into());
    }
    if is_too_long(window) {
        return Err(Failure::new(
            "tooLarge",
            "the period is longer than maxAvailabilityDuration",
        ));
    }
    let answer = match (id, email) {
        (Some(id), None) => of_principal(call, &id, window).await?,
        (None, Some(address)) => call.jmap.scheduling.free_busy(&call.own, &address, window, None).await,
        _ => return Err(MethodError::invalid("give either id or email").into()),
    };
    match answer {
        FreeBusy::Times(periods) => Ok(json!({"list": Value::from_iter(disjoint(&periods).into_iter().map(object))})),
        FreeBusy::UnknownUser => Err(Failure::new("notFound", "this site has no such person or room")),
        FreeBusy::Forbidden => Err(Failure::new("forbidden", "this person does not show busy times to you")),
        FreeBusy::Unavailable => Err(Failure::new("serverUnavailable", "the busy times cannot be read now")),
    }
}

async fn of_principal(call: &Call<'_>, id: &str, window: Window) -> Result<FreeBusy> {
    let Some(Grantee::Account(owner)) = parse_principal_id(id) else {
        return Ok(FreeBusy::UnknownUser);
    };
    if !Box::pin(principal::is_known(call, Grantee::Account(owner))).await? {
        return Ok(FreeBusy::UnknownUser);
    }
    Ok(call.jmap.scheduling.free_busy_of(&call.own, owner, window).await)
}

/// Cuts the confirmed periods out of the tentative ones. Those of one kind are in order, and do not overlap.
fn disjoint(periods: &[Busy]) -> Vec<Busy> {
    let (confirmed, tentative): (Vec<Busy>, Vec<Busy>) = periods.iter().partition(|it| it.kind == BusyKind::Busy);
    let mut all = confirmed.clone();
    for Busy { period, kind } in tentative {
        let first = confirmed.partition_point(|it| it.period.end <= period.start);
        let holes = confirmed[first..].iter().map(|it| it.period);
        let holes = holes.take_while(|hole| hole.start < period.end);
        let mut start = period.start;
        for hole in holes.chain([Window::new(period.end, period.end)]) {
            let period = Window::new(start, hole.start);
            all.extend((period.start < period.end).then_some(Busy { period, kind }));
            start = hole.end;
        }
    }
    all.sort_unstable();
    all
}

fn object(Busy { period, kind }: Busy) -> Value {
    let status = match kind {
        BusyKind::Busy => "confirmed",
        BusyKind::Tentative => "tentative",
    };
    let [start, end] = [period.start, period.end].map(|time| Value::from(UtcDate(time)));
    json!({"utcStart": start, "utcEnd": end, "busyStatus": status, "event": null})
}
