//! A client that changes the account by JMAP, one object in each request.
//!
//! Invariant: `serverUnavailable` and `stateMismatch` claim no change. Any effect of such a call is therefore a violation.

use serde_json::{Value, json};

use super::requester::Requester;
use super::snapshot::{self, Snapshot};
use super::{Failure, Request, text, wire};
use crate::imap_model::account::jmap::{JmapClaim, Operation};
use crate::imap_model::account::{Claim, Line};
use crate::imap_model::client::{COMMANDS_PER_CLIENT, CUT_ONE_IN, Servers};
use crate::imap_model::connection::required;
use crate::imap_model::history::History;
use crate::imap_model::{Breach, Rule};

/// One change in this many has `ifInState`.
const CONDITIONAL_ONE_IN: u32 = 3;

pub(super) async fn run<S: Servers>(mut requester: Requester<'_, S>) {
    let mut known = None;
    for _ in 0..COMMANDS_PER_CLIENT {
        if requester.history().has_failed() {
            return;
        }
        requester.pause(6).await;
        let is_conditional = requester.chooser.one_in(CONDITIONAL_ONE_IN);
        if known.is_none() || is_conditional && !requester.chooser.one_in(4) {
            known = snapshot::read(&mut requester).await.or(known);
        }
        if let Some(snapshot) = &known {
            change(&mut requester, snapshot, is_conditional).await;
        }
        requester.run.servers.count_command();
    }
}

async fn change<S: Servers>(requester: &mut Requester<'_, S>, known: &Snapshot, is_conditional: bool) -> Option<()> {
    let (operation, mut blob_id) = (requester.chooser.next_operation(known), None);
    if let Operation::AddEmail(content, ..) = operation
        && requester.chooser.one_in(2)
    {
        let uploaded = requester.send(Request::Upload(content.text())).await;
        blob_id = Some(requester.expect_success(uploaded)?["blobId"].take());
    }
    let (method, mut arguments) = wire::method_call(&operation, blob_id, &requester.history().email_ids);
    let (kind, state, read) = match method {
        "Mailbox/set" => (
            "Mailbox",
            &known.mailbox_state,
            JmapClaim::Mailboxes(known.mailboxes.clone()),
        ),
        _ => ("Email", &known.email_state, JmapClaim::Emails(known.emails.clone())),
    };
    if is_conditional {
        arguments["ifInState"] = json!(state);
    }
    if requester.chooser.one_in(CUT_ONE_IN) {
        requester.cut_after = Some(requester.random_duration(20));
    }
    let condition = is_conditional.then(|| Box::new(read));
    match requester.call([json!([method, arguments, "c"])]).await {
        Ok([response]) => {
            requester.history().report.count(method);
            let outcome = claim(
                operation,
                condition,
                &response,
                requester.begin,
                &mut requester.history(),
            );
            requester.check(outcome)
        }
        Err(Failure::Unknown) => {
            let claim = Claim::Jmap(JmapClaim::Done(operation, condition));
            requester.history().allow_unanswered_change(requester.begin, claim);
            None
        }
        Err(Failure::Error(error)) if is_conditional && error == "stateMismatch" => {
            requester.history().report.count("stateMismatch");
            check_outdated(requester, kind, state).await
        }
        failure => requester.expect_success(failure).map(drop),
    }
}

/// A state never returns, so one that was refused must not be current afterwards.
async fn check_outdated<S: Servers>(requester: &mut Requester<'_, S>, kind: &str, state: &str) -> Option<()> {
    let read = requester.call([json!([format!("{kind}/get"), {"ids": []}, "s"])]).await;
    let [response] = requester.expect_success(read)?;
    let is_outdated = (response["state"] != state).then_some(());
    requester.check(required(
        is_outdated,
        Rule::State,
        "no stateMismatch for the current state",
    ))
}

/// Claims the effect of an operation, or the reason for its refusal.
fn claim(
    operation: Operation,
    condition: Option<Box<JmapClaim>>,
    response: &Value,
    begin: Line,
    history: &mut History,
) -> Result<(), Breach> {
    let mut errors = ["notCreated", "notUpdated", "notDestroyed"].into_iter();
    if let Some(error) = errors.find_map(|name| response[name].as_object()?.values().next()) {
        history.report.count("JMAP refusals");
        let refused = JmapClaim::Refused(operation, text(&error["type"]));
        history.claim(Rule::Answer, begin, None, Claim::Jmap(refused));
        return Ok(());
    }
    let mut results = ["created", "updated", "destroyed"].into_iter();
    let result = results.find(|name| !response[name].is_null());
    history
        .report
        .count(required(result, Rule::Answer, "a result for the object")?);
    if let Operation::AddEmail(content, ..) = operation {
        let email = &response["created"][wire::NEW];
        (history.email_ids).record(content, &text(&email["id"]), &text(&email["threadId"]))?;
    }
    let rule = if condition.is_some() {
        history.report.count("ifInState");
        Rule::State
    } else {
        Rule::Change
    };
    history.claim(rule, begin, None, Claim::Jmap(JmapClaim::Done(operation, condition)));
    Ok(())
}
