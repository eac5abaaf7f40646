//! Creates a submission (RFC 8621 7.5). Everything that can be checked is checked now, even if it is sent later.

use cluster_directory::Read;
use delivery::{Refusal, check_sender};
use jmap_email::ProjectionArgs;
use jmap_wire::{Arguments, Object, SetError};
use mail_model::{EmailId, ReversePath, SubmissionId};
use mailstore::command::{NewSubmission, Operation, Outcome, SubmissionStep};
use mailstore::record::{SubmissionDelegate, SubmissionRequest, SubmissionRow, SubmissionStage};
use mailstore::{DeliveryId, Rejection, derive_id};
use net::budget::Client;
use node_base::clock::now_ms;
use serde_json::{Value, json};

use super::envelope::{Envelope, addresses, recipient_properties, reverse_path, too_many_recipients};
use super::reply::Reply;
use super::send::Sender;
use crate::call::{Call, unknown_to_client};
use crate::email::read_email;
use crate::error::{Failure, Refused, Result, set_error};
use crate::identity::Identity;
use crate::set_call::{SetCall, unexpected};

impl Call<'_> {
    /// Whether the user may use `sender`, by the rules of SMTP submission (incident i31).
    pub(crate) async fn may_send_from(&self, sender: &ReversePath) -> Result<bool> {
        match check_sender(
            &self.jmap.delivery.directory,
            self.user.account,
            self.user.client,
            sender,
        )
        .await
        {
            Err(Refusal::TryLater) => Err(try_later()),
            checked => Ok(checked.is_ok()),
        }
    }
}

fn try_later() -> Failure {
    Failure::new("serverUnavailable", "the addresses cannot be checked now")
}

/// Returns the properties that the server has set, and the email that the client has named.
pub(super) async fn create(
    call: &mut Call<'_>,
    run: &mut SetCall,
    identities: &[Identity],
    (creation_id, sent): (&str, Object),
) -> Result<(Value, EmailId), Refused> {
    let sender = Sender::of(call).await?;
    let new = parse(call, (&sender, identities), creation_id, Arguments::new(sent.clone())).await?;
    let (proposed_id, email) = (new.id, new.request.email);
    let (id, mut row) = match run.run_one(call, Operation::Submit(new)).await? {
        Ok(Outcome::Submission(id, row)) => (id, *row),
        Ok(other) => return Err(unexpected(Some(other)).into()),
        Err(Rejection::NoSuchObject) => return Err(no_such_email().into()),
        Err(Rejection::TooManyObjects) => {
            return Err(SetError::new("rateLimit", "too much was sent or scheduled").into());
        }
        Err(rejection) => return Err(set_error(rejection).into()),
    };
    // After a recorded attempt only a claim begins another one, so that the group knows when a result is missing.
    if matches!(row.stage, SubmissionStage::Sending(_)) && row.progress.is_none() {
        row = send_now(call, run, sender, (id, row), id == proposed_id).await?;
    }
    Ok((unknown_to_client(super::object(id, &row), &sent), email))
}

fn no_such_email() -> SetError {
    SetError::invalid(["emailId"], "there is no such email")
}

async fn parse(
    call: &Call<'_>,
    (sender, identities): (&Sender, &[Identity]),
    creation_id: &str,
    mut properties: Arguments,
) -> Result<NewSubmission, Refused> {
    let identity = call.resolve(properties.required_property("identityId")?);
    let email = EmailId::parse(&call.resolve(properties.required_property("emailId")?)).ok_or_else(no_such_email)?;
    let envelope: Option<Envelope> = properties.property("envelope")?;
    properties.finish_properties()?;
    let found = identities.iter().find(|other| other.id == identity);
    let found = found.ok_or_else(|| SetError::invalid(["identityId"], "there is no such identity"))?;
    let read = read_email(call, email, &wanted_properties()).await?;
    let message = read.ok().flatten().ok_or_else(no_such_email)?;
    check_message(call, &message).await?;
    let envelope = envelope.map_or_else(|| Envelope::from_header(&message, &found.settings.email), Ok)?;
    let (recipients, hold_until_ms) = (envelope.recipients()?, envelope.hold_until_ms(now_ms())?);
    let request = SubmissionRequest {
        email,
        identity,
        sender: envelope.mail_from.email,
        parameters: envelope.mail_from.parameters.unwrap_or_default(),
        recipients,
        client: call.user.client.to_string(),
        delegate: if call.account.is_shared() {
            Some(SubmissionDelegate {
                account: call.user.account,
                password_version: password_version_of_user(call).await?,
            })
        } else {
            None
        },
    };
    check_envelope(call, sender, &request, message["size"].as_u64().unwrap_or(0)).await?;
    let id = submission_id(creation_id, message, &request);
    Ok(NewSubmission {
        id,
        request,
        hold_until_ms,
        password_version: password_version(call, sender).await?,
    })
}

/// The version of the owner's password under which the request is made. `None` if the group cannot store it yet.
async fn password_version(call: &Call<'_>, sender: &Sender) -> Result<Option<u64>> {
    if call.account.is_shared() || !call.jmap.delivery.store.supports_submission_holds(call.account.group()) {
        return Ok(sender.password_version(Read::Fresh).await?);
    }
    password_version_of_user(call).await.map(Some)
}

async fn password_version_of_user(call: &Call<'_>) -> Result<u64> {
    let account = call
        .jmap
        .delivery
        .directory
        .account(call.user.account, Read::Fresh)
        .await?;
    // A password that was set after the login is newer than the login's version, and does not count for this request.
    let current = account.map_or(u64::MAX, |account| account.password_set_at());
    Ok(current.min(call.user.credential_version))
}

/// What is checked of an email, and what tells it from an edited one.
fn wanted_properties() -> ProjectionArgs {
    let names = [
        "size",
        "messageId",
        "sender",
        "from",
        "subject",
        "bodyValues",
        "attachments",
    ]
    .map(str::to_owned);
    ProjectionArgs {
        properties: Some(names.into_iter().chain(recipient_properties()).collect()),
        body_properties: Some(vec!["name".to_owned(), "type".to_owned()]),
        fetch_text_body_values: true,
        fetch_html_body_values: true,
        ..ProjectionArgs::default()
    }
}

/// A client that repeats a whole request creates its draft again, with a new id, date and boundaries. So the Message-ID and the
/// content identify the message.
fn submission_id(creation_id: &str, mut message: Object, request: &SubmissionRequest) -> SubmissionId {
    if !message["messageId"].is_null() {
        message.remove("id");
    }
    let content = json!([
        creation_id,
        message,
        request.sender,
        request.parameters,
        request.recipients
    ]);
    let person = request.delegate.map(|it| it.account.to_string()).unwrap_or_default();
    let mut id = derive_id(&[format!("{content}{person}").as_bytes()]);
    id[8..].copy_from_slice(&DeliveryId::random().0[8..]);
    SubmissionId(id)
}

async fn check_message(call: &Call<'_>, header: &Object) -> Result<(), Refused> {
    let bytes_max = call.jmap.delivery.settings.message_bytes_max;
    if header["size"].as_u64().is_some_and(|size| size > bytes_max) {
        return Err(SetError::new("tooLarge", "the message is too large to send")
            .with("maxSize", bytes_max)
            .into());
    }
    let authors = Vec::from_iter(addresses(&header["from"]).map(reverse_path));
    if authors.is_empty()
        || authors
            .iter()
            .any(|author| !matches!(author, Some(ReversePath::Mailbox(_))))
    {
        return Err(SetError::new("invalidEmail", "the message needs an address in From")
            .with("properties", ["from"])
            .into());
    }
    if call
        .jmap
        .delivery
        .directory
        .policy(Read::Local)
        .await?
        .refuses_foreign_from
    {
        for author in authors.iter().flatten() {
            if !call.may_send_from(author).await? {
                return Err(Reply::from(&Refusal::FromNotOwned).set_error().into());
            }
        }
    }
    Ok(())
}

pub(super) async fn check_envelope(
    call: &Call<'_>,
    sender: &Sender,
    request: &SubmissionRequest,
    bytes: u64,
) -> Result<(), Refused> {
    let path =
        reverse_path(&request.sender).ok_or_else(|| SetError::invalid(["envelope"], "mailFrom is not an address"))?;
    if !call.may_send_from(&path).await? {
        return Err(Reply::from(&Refusal::SenderNotOwned).set_error().into());
    }
    let (_, refusals) = sender.begin(request, (path, call.own.group()), bytes, false).await;
    if refusals
        .iter()
        .any(|(_, refusal)| matches!(refusal, Refusal::TryLater | Refusal::NoSpace))
    {
        return Err(try_later().into());
    } else if refusals
        .iter()
        .any(|(_, refusal)| *refusal == Refusal::TooManyRecipients)
    {
        return Err(too_many_recipients().into());
    } else if let Some((address, refusal)) = refusals.first() {
        let error = SetError::new(
            "invalidRecipients",
            format!("{address:.200}: {}", Reply::from(refusal).text),
        );
        return Err(error
            .with(
                "invalidRecipients",
                Value::from_iter(refusals.into_iter().map(|it| it.0)),
            )
            .into());
    }
    let (senders, client) = (&call.jmap.mail.budgets.senders, Client::Account(call.user.account));
    senders
        .begin_message(client)
        .map_err(|_| SetError::new("rateLimit", "too much was sent, try again later"))?;
    senders.count_bytes(client, bytes);
    Ok(())
}

/// Whatever is left undone here, the worker does when the lease ends.
async fn send_now(
    call: &mut Call<'_>,
    run: &mut SetCall,
    sender: Sender,
    (id, mut row): (SubmissionId, SubmissionRow),
    is_first_attempt: bool,
) -> Result<SubmissionRow, Refused> {
    if !is_first_attempt {
        row.begin_retry();
    }
    // In a task of its own, so that a client that hangs up does not delay its message.
    let Ok(mut attempt) = tokio::spawn(sender.clone().attempt(id, row.clone())).await else {
        return Ok(row);
    };
    if let Some(reply) = attempt.take_refusal_for_all() {
        run.run_one(call, Operation::AdvanceSubmission(id, SubmissionStep::Withdraw))
            .await?
            .ok();
        return Err(reply.set_error().into());
    }
    let step = sender.conclude(id, &row, attempt).await;
    let Some(step) = step else { return Ok(row) };
    Ok(match run.run_one(call, Operation::AdvanceSubmission(id, step)).await {
        Ok(Ok(Outcome::Submission(_, finished))) => *finished,
        _ => row,
    })
}
