//! The EmailSubmission type (RFC 8621 7), with `/get`, `/query` and `/queryChanges`. `mailstore` has the stages of a submission.

mod attempt;
mod create;
mod envelope;
mod hold;
mod reply;
mod send;
mod set;
mod unstored;
mod worker;

use std::collections::BTreeSet;

use jmap_wire::{Arguments, Object, QueryChangesArguments, UtcDate, Window, into_object};
use localization::Language;
use mail_model::SubmissionId;
use mailstore::record::{DataKind, LogHead, SubmissionRow, SubmissionStage};
use serde_json::{Value, json};

pub(crate) use self::set::set;
pub(crate) use self::unstored::{NotSent, Unstored};
pub use self::worker::SubmissionWorker;
use crate::call::Call;
use crate::changes::{object_history, removed_and_affected};
use crate::error::{Failure, Result};
use crate::list_query::{Queryable, Test, any_id, respond_to_get};
use crate::state;

const PROPERTIES: [&str; 10] = [
    "id",
    "identityId",
    "emailId",
    "threadId",
    "envelope",
    "sendAt",
    "undoStatus",
    "deliveryStatus",
    "dsnBlobIds",
    "mdnBlobIds",
];

const SUBMISSIONS: Queryable = Queryable {
    conditions: &[
        ("identityIds", "identityId", Test::OneOfIds),
        ("emailIds", "emailId", Test::OneOfIds),
        ("threadIds", "threadId", Test::OneOfIds),
        ("undoStatus", "undoStatus", Test::Equals),
        ("before", "sendAt", Test::Before),
        ("after", "sendAt", Test::NotBefore),
    ],
    // The RFC calls the key `sentAt`, and the property `sendAt`.
    sort_keys: &[
        ("emailId", "emailId"),
        ("threadId", "threadId"),
        ("sentAt", "sendAt"),
        ("sendAt", "sendAt"),
    ],
};

fn object(id: SubmissionId, row: &SubmissionRow) -> Object {
    let request = &row.request;
    let recipients = request
        .recipients
        .iter()
        .map(|email| json!({"email": email, "parameters": null}));
    let parameters = (!request.parameters.is_empty()).then_some(&request.parameters);
    into_object(json!({
        "id": id.to_string(),
        "identityId": request.identity,
        "emailId": request.email.to_string(),
        "threadId": row.thread.to_string(),
        "envelope": {
            "mailFrom": {"email": request.sender, "parameters": parameters},
            "rcptTo": Value::from_iter(recipients),
        },
        "sendAt": Value::from(UtcDate::from_ms(row.send_at_ms)),
        "undoStatus": match row.stage {
            SubmissionStage::Scheduled(_) | SubmissionStage::Held(..) => "pending",
            SubmissionStage::Sending(_) | SubmissionStage::Finished(_) => "final",
            SubmissionStage::Cancelled => "canceled",
        },
        "deliveryStatus": delivery_status(row),
        "dsnBlobIds": [],
        "mdnBlobIds": [],
    }))
}

/// What the outbound queue does later is not followed: a failure there sends a bounce.
fn delivery_status(row: &SubmissionRow) -> Value {
    let status = |recipient: &String| match &row.stage {
        SubmissionStage::Scheduled(_) | SubmissionStage::Sending(_) => {
            ("queued", "250 2.1.5 recipient accepted".to_owned())
        }
        SubmissionStage::Held(_, state) => (
            "queued",
            format!(
                "450 4.7.0 held: {}",
                hold::describe(Language::English, row, state.reason)
            ),
        ),
        SubmissionStage::Cancelled => ("no", "554 5.0.0 cancelled".to_owned()),
        SubmissionStage::Finished(result) => {
            match (result.refusals.get(recipient), result.unconfirmed.get(recipient)) {
                (Some(reply), _) => ("no", reply.clone()),
                (None, Some(reply)) => ("unknown", reply.clone()),
                (None, None) if result.is_delivered => ("yes", "250 2.0.0 delivered".to_owned()),
                (None, None) => ("unknown", "250 2.0.0 queued".to_owned()),
            }
        }
    };
    let entry = |recipient: &String| {
        let (delivered, reply) = status(recipient);
        (
            recipient.clone(),
            json!({"smtpReply": reply, "delivered": delivered, "displayed": "unknown"}),
        )
    };
    row.request.recipients.iter().map(entry).collect()
}

/// The submissions with these ids, or else all, the oldest first. Also a head of the log that is not newer.
async fn objects(call: &Call<'_>, ids: Option<&[String]>) -> Result<(Vec<Object>, LogHead)> {
    let wanted = ids.map(|ids| BTreeSet::from_iter(ids.iter().filter_map(|id| SubmissionId::parse(id))));
    let head = call.states().await?.log;
    if wanted.as_ref().is_some_and(BTreeSet::is_empty) {
        return Ok((Vec::new(), head));
    }
    let mut rows = call.account.submissions().await?;
    rows.retain(|(id, _)| wanted.as_ref().is_none_or(|wanted| wanted.contains(id)));
    rows.sort_by_key(|(_, row)| row.created_ms);
    Ok((rows.iter().map(|(id, row)| object(*id, row)).collect(), head))
}

fn state_of(head: &LogHead) -> String {
    state::format(head.state(DataKind::Submission))
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let get = call.get_arguments(arguments)?;
    let (objects, head) = objects(call, get.ids.as_deref()).await?;
    Ok(respond_to_get(get, &PROPERTIES, objects)?.into_json(&state_of(&head)))
}

pub(crate) async fn query(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (query, window) = (
        SUBMISSIONS.take(call, &mut arguments)?,
        Window::take(&mut arguments, |id| call.resolve(id))?,
    );
    arguments.finish()?;
    let (objects, head) = objects(call, None).await?;
    Ok(window.respond((&query.results(objects), None), any_id, (&state_of(&head), true))?)
}

pub(crate) async fn query_changes(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (query, request) = (
        SUBMISSIONS.take(call, &mut arguments)?,
        QueryChangesArguments::take(&mut arguments)?,
    );
    arguments.finish()?;
    let (objects, head) = objects(call, None).await?;
    let changes = object_history(call, &head, DataKind::Submission, &request.since)
        .await?
        .objects(usize::MAX);
    let (removed, affected) = removed_and_affected(changes.ok_or_else(Failure::cannot_calculate_changes)?.objects);
    Ok(request.respond((&query.results(objects), None), (&removed, &affected), &state_of(&head))?)
}
