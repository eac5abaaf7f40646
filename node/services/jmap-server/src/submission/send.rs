//! One attempt to hand a submission to the delivery pipeline, which checks, signs, stores and queues it like mail from SMTP.
//!
//! Invariant: duplicate detection covers every later attempt (DESIGN M14). The deliveries are never closed, and only the own
//! group of the person who has submitted it queues the message for other sites. If a delegate moves to another group between two
//! attempts, those sites may get it twice.

use std::fmt;
use std::net::Ipv4Addr;
use std::sync::Arc;

use cluster_directory::Read;
use delivery::{Answer, DeliveryContext, MailReader, Origin, Refusal, Relayer, Transaction, check_sender};
use mail_message::{FieldReader, Notice, return_path_field};
use mail_model::{
    AccountId, Address, ForwardPath, GroupId, Mailbox, MessageDsn, RecipientDsn, ReversePath, Rights, SendRight,
    SubmissionId, TypedAddress,
};
use mailstore::command::SubmissionStep;
use mailstore::front::{Freshness, GeneratedMessage, GeneratedRecipient};
use mailstore::record::{SubmissionRequest, SubmissionResult, SubmissionRow};
use mailstore::{Account, DeliveryKey, StoreError, derive_id};
use net::peer::Peer;
use node_base::clock::now_ms;

use super::attempt::{Attempt, failure_subject, failure_text};
use super::envelope::reverse_path;
use super::reply::Reply;
use crate::call::Call;
use crate::limits::{JMAP_IMPORT_HEADER_BYTES, JMAP_SUBMISSION_RETRY_PERIOD};

/// Sends the submissions of one account.
#[derive(Clone)]
pub(super) struct Sender {
    pub(super) context: Arc<DeliveryContext>,
    /// The owner's handle, also if another person has submitted the message.
    pub(super) account: Account,
}

impl Sender {
    pub(super) async fn of(call: &Call<'_>) -> Result<Self, StoreError> {
        let (context, mut account) = (call.jmap.delivery.clone(), call.account.clone());
        if account.is_shared() {
            account = call.jmap.access.own(account.id(), account.group());
            // This ties the handle to the current group. If the account then moves, the id of the body is not used in the wrong one.
            account.states(Freshness::Seen).await?;
        }
        Ok(Self { context, account })
    }

    /// The person who has submitted the message.
    fn submitter(&self, request: &SubmissionRequest) -> AccountId {
        request.delegate.map_or(self.account.id(), |delegate| delegate.account)
    }

    /// A client files its own copy in this account's Sent folder, unless its user is a delegate who may not add mail.
    async fn client_files_copy(&self, request: &SubmissionRequest) -> bool {
        let Some(delegate) = request.delegate else { return true };
        let directory = &self.context.directory;
        let standing = directory.standing(delegate.account, self.account.id(), now_ms(), Read::Local);
        matches!(standing.await, Ok(Some(standing)) if standing.rights.contains(Rights::INSERT))
    }

    /// Opens a transaction, and returns it with the recipients that it refuses. `group` is that of the submitter.
    pub(super) async fn begin(
        &self,
        request: &SubmissionRequest,
        (sender, group): (ReversePath, GroupId),
        bytes: u64,
        has_utf8_header: bool,
    ) -> (Transaction, Vec<(String, Refusal)>) {
        let is_utf8 = has_utf8_header
            || !request
                .recipients
                .iter()
                .chain([&request.sender])
                .all(|it| it.is_ascii());
        let origin = Origin {
            service: "jmap",
            protocol: if is_utf8 { "UTF8SMTPSA" } else { "ESMTPSA" }.to_owned(),
            peer: Peer::Ip(client_of(request)),
            submitter: Some(self.submitter(request)),
            relayer: Some(Relayer::Account(self.submitter(request), group)),
            is_secure: true,
            hello: None,
            replies_per_recipient: false,
            refusal_outcome: |refusal| Reply::from(refusal).into(),
        };
        let mut transaction =
            Transaction::new(self.context.clone(), origin, sender, MessageDsn::default(), Some(bytes));
        transaction.forbid_failover();
        if Box::pin(self.client_files_copy(request)).await {
            transaction.skip_shared_sent_copy(self.account.id());
        }
        let mut refusals = Vec::new();
        for address in &request.recipients {
            let added = match TypedAddress::parse_bare(address).map(|typed| ForwardPath::Mailbox(typed.mailbox)) {
                Ok(path) => transaction.add_recipient(path, RecipientDsn::default()).await,
                Err(_) => Err(Refusal::NoSuchRecipient),
            };
            refusals.extend(added.err().map(|refusal| (address.clone(), refusal)));
        }
        (transaction, refusals)
    }

    /// Sends the message to the recipients that are not known to have it.
    pub(super) async fn attempt(self, id: SubmissionId, row: SubmissionRow) -> Attempt {
        let mut attempt = Attempt::after(row.progress.clone().unwrap_or_default());
        let delivered = Box::pin(self.deliver(id, &row, &mut attempt)).await;
        attempt.failure = delivered.err();
        let result = match &attempt.failure {
            None => "sent",
            Some(reply) if reply.is_permanent() => "refused",
            Some(_) => "deferred",
        };
        metrics::counter!("holdfast_jmap_submissions_total", "result" => result).increment(1);
        attempt
    }

    async fn deliver(&self, id: SubmissionId, row: &SubmissionRow, attempt: &mut Attempt) -> Result<(), Reply> {
        let (mut request, body) = (row.request.clone(), row.body().ok_or(Refusal::TryLater)?);
        request.recipients.retain(|to| !attempt.progress.accepted.contains(to));
        if request.recipients.is_empty() {
            return Ok(());
        }
        let sender = self.checked_sender(row).await?;
        let mut reader = self.account.read_by_id(body).await.map_err(try_later)?;
        let mut piece = reader.next().await.map_err(try_later)?;
        // All recipients count, so that each attempt sends the same message.
        let is_utf8 = piece.as_deref().is_some_and(crate::email::has_utf8_header)
            || !row.request.recipients.iter().all(|to| to.is_ascii());
        let (mut transaction, refusals) = self.begin(&request, sender, row.bytes, is_utf8).await;
        // A full mailbox must not hold up the other recipients, so only an outage defers the message.
        if let Some((_, refusal)) = refusals
            .iter()
            .find(|(_, it)| matches!(it, Refusal::TryLater | Refusal::NoSpace))
        {
            return Err(refusal.into());
        }
        attempt
            .refusals
            .extend(refusals.into_iter().map(|(to, refusal)| (to, Reply::from(refusal))));
        request.recipients.retain(|to| !attempt.refusals.contains_key(to));
        if request.recipients.is_empty() {
            return Ok(());
        }
        let mut message = transaction.start_message().await;
        message.set_idempotency_key(&id.0);
        while let Some(bytes) = piece {
            message.push(&bytes).await;
            piece = match reader.next().await {
                Ok(piece) => piece,
                Err(error) => {
                    message.abort();
                    return Err(try_later(error).into());
                }
            };
        }
        complete(transaction, (message, row.bytes), request.recipients, attempt).await
    }

    /// Since the request, the submitter may have been locked, may have lost the address or the right, or may have got another
    /// password. It is too late for a hold, because an earlier attempt may have reached some recipients. Also returns their group.
    async fn checked_sender(&self, row: &SubmissionRow) -> Result<(ReversePath, GroupId), Reply> {
        let (directory, id, request) = (&self.context.directory, self.submitter(&row.request), &row.request);
        let account = directory.account(id, Read::Fresh).await.map_err(try_later)?;
        let Some(account) = account.filter(|account| account.allows_sessions(now_ms())) else {
            return Err(Reply::account_is_locked());
        };
        let version = request.delegate.map(|it| it.password_version).or(row.password_version);
        if version.is_some_and(|version| version != account.password_set_at()) {
            return Err(Reply::password_has_changed());
        }
        let mut group = self.account.group();
        if request.delegate.is_some() {
            let standing = directory.standing(id, self.account.id(), now_ms(), Read::Local);
            if (standing.await.map_err(try_later)?).is_none_or(|standing| standing.send == SendRight::None) {
                return Err(Reply::right_has_ended());
            }
            group = account.group;
        }
        let sender = reverse_path(&request.sender).ok_or(Refusal::SenderNotOwned)?;
        check_sender(directory, id, client_of(request), &sender).await?;
        Ok((sender, group))
    }

    /// The step that follows an attempt, if any. Before the last one, the owner gets a notice of any failure.
    pub(super) async fn conclude(
        &self,
        id: SubmissionId,
        row: &SubmissionRow,
        attempt: Attempt,
    ) -> Option<SubmissionStep> {
        let is_overdue = u128::from(now_ms().saturating_sub(row.send_at_ms)) > JMAP_SUBMISSION_RETRY_PERIOD.as_millis();
        let records_progress = self.context.store.supports_submission_progress(self.account.group());
        if is_overdue || attempt.failure.as_ref().is_none_or(Reply::is_permanent) {
            let mut result = attempt.result(&row.request.recipients);
            let notified = self.notify_owner(id, row, &result).await;
            if !records_progress {
                // The group cannot store these. Their status is "unknown" then, as that of queued mail.
                result.is_delivered &= result.unconfirmed.is_empty();
                result.unconfirmed.clear();
            }
            match notified {
                Ok(()) => return Some(SubmissionStep::Finish(result)),
                Err(error) => tracing::debug!(%error, "failed to store a failure notice, will retry"),
            }
        }
        records_progress.then_some(SubmissionStep::RecordProgress(attempt.progress))
    }

    async fn notify_owner(
        &self,
        id: SubmissionId,
        row: &SubmissionRow,
        result: &SubmissionResult,
    ) -> Result<(), StoreError> {
        let Some(headline) = failure_subject(result) else {
            return Ok(());
        };
        let host = &self.context.settings.host;
        let from =
            Address::of("postmaster", host.clone()).map_err(|error| StoreError::Inconsistent(error.to_string()))?;
        let to = Mailbox::parse(&row.request.sender).or_else(|| Mailbox::parse(&from.quoted()));
        let Some(to) = to else { return Ok(()) };
        let language = self.context.mail_language(MailReader::Account(self.account.id())).await;
        let subject = self.subject_of(row).await;
        let notice = Notice {
            from: &from,
            to: &to,
            subject: &language.format(headline, &[("subject", subject.into())]),
            date: self.context.zone.now(),
            id: &format!("submission.{id}"),
            body: &failure_text(language, result, row.request.recipients.len()),
            language: language.tag(),
        };
        let message = GeneratedMessage {
            bytes: &notice.message(),
            date: notice.date,
            key: DeliveryKey(derive_id(&[b"submission notice", &id.0])),
        };
        let owner = GeneratedRecipient {
            account: self.account.id(),
            group: self.account.group(),
            prefix: return_path_field(&ReversePath::Null).into_bytes(),
            filtering: None,
        };
        self.context.store.deliver_generated(&message, [owner]).await
    }

    /// Empty if the message cannot be read.
    pub(super) async fn subject_of(&self, row: &SubmissionRow) -> String {
        let read = async {
            self.account
                .read_by_id(row.body()?)
                .await
                .ok()?
                .read_head(JMAP_IMPORT_HEADER_BYTES)
                .await
                .ok()
        };
        let mut fields = FieldReader::new(&["Subject"], JMAP_IMPORT_HEADER_BYTES);
        fields.push(&read.await.unwrap_or_default());
        let subject = fields.finish().first().map(|field| field.text()).unwrap_or_default();
        format!("{:.200}", subject.replace(char::is_control, " "))
    }
}

/// Delivers a whole message of so many bytes, and notes the answer for each recipient of the transaction.
pub(super) async fn complete(
    transaction: Transaction,
    (message, bytes): (delivery::Message, u64),
    recipients: Vec<String>,
    attempt: &mut Attempt,
) -> Result<(), Reply> {
    let mut delivered = transaction.deliver(message, bytes).await;
    let answer = delivered.answers.pop().unwrap_or(Answer::Refused(Refusal::TryLater));
    if let Answer::Refused(refusal) = answer {
        for (to, outcome) in recipients.into_iter().zip(delivered.after_refusal) {
            attempt.note(to, &outcome.answer, outcome.may_be_stored);
        }
        return Err(refusal.into());
    }
    for to in recipients {
        attempt.note(to, &answer, true);
    }
    Ok(())
}

fn client_of(request: &SubmissionRequest) -> std::net::IpAddr {
    request.client.parse().unwrap_or(Ipv4Addr::UNSPECIFIED.into())
}

fn try_later(error: impl fmt::Display) -> Refusal {
    tracing::debug!(%error, "failed to send a submission, will retry");
    Refusal::TryLater
}
