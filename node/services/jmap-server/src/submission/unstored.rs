//! Sends a message that the server has written for the user, such as a read receipt. It has the checks, signatures and limits of a
//! submission, and the null sender.
//!
//! Invariant: nothing stores the message, so there is one attempt, and no worker repeats it.

use mail_model::{EmailId, GroupId, ReversePath};
use mailstore::record::{SubmissionDelegate, SubmissionProgress, SubmissionRequest};

use super::attempt::Attempt;
use super::create::check_envelope;
use super::reply::Reply;
use super::send::{Sender, complete};
use crate::call::Call;
use crate::email::has_utf8_header;
use crate::error::{Failure, Refused};

/// A message that has passed the checks.
pub(crate) struct Unstored {
    sender: Sender,
    request: SubmissionRequest,
    /// That of the user.
    group: GroupId,
    bytes: Vec<u8>,
}

/// Why no recipient is known to have the message.
pub(crate) enum NotSent {
    /// None has it.
    Refused(Refused),
    /// One may have it.
    Unconfirmed,
}

impl Unstored {
    /// Checks the recipients, and charges the message to the user's rate limit. It is an answer to `email`.
    pub(crate) async fn check(
        call: &Call<'_>,
        (email, identity): (EmailId, String),
        recipients: Vec<String>,
        bytes: Vec<u8>,
    ) -> Result<Self, Refused> {
        let sender = Sender::of(call).await?;
        let request = SubmissionRequest {
            email,
            identity,
            sender: String::new(),
            parameters: Default::default(),
            recipients,
            client: call.user.client.to_string(),
            delegate: call.account.is_shared().then_some(SubmissionDelegate {
                account: call.user.account,
                password_version: call.user.credential_version,
            }),
        };
        Box::pin(check_envelope(call, &sender, &request, bytes.len() as u64)).await?;
        Ok(Self {
            sender,
            request,
            group: call.own.group(),
            bytes,
        })
    }

    /// Succeeds if a recipient has the message, in a mailbox or in a queue.
    pub(crate) async fn send(self) -> Result<(), NotSent> {
        // In a task of its own, so that a client that hangs up does not lose its message.
        let task = tokio::spawn(async move {
            let mut attempt = Attempt::after(SubmissionProgress::default());
            let delivered = Box::pin(self.deliver(&mut attempt)).await;
            (attempt, delivered)
        });
        let (attempt, Err(reply)) = task.await.map_err(|_| NotSent::Unconfirmed)? else {
            return Ok(());
        };
        if !attempt.progress.accepted.is_empty() {
            Ok(())
        } else if !attempt.progress.unconfirmed.is_empty() {
            Err(NotSent::Unconfirmed)
        } else if reply.is_permanent() {
            Err(NotSent::Refused(reply.set_error().into()))
        } else {
            Err(NotSent::Refused(Failure::new("serverUnavailable", reply.text).into()))
        }
    }

    async fn deliver(self, attempt: &mut Attempt) -> Result<(), Reply> {
        let (size, is_utf8) = (self.bytes.len() as u64, has_utf8_header(&self.bytes));
        let origin = (ReversePath::Null, self.group);
        let (mut transaction, refusals) = self.sender.begin(&self.request, origin, size, is_utf8).await;
        if let Some((_, refusal)) = refusals.first() {
            return Err(refusal.into());
        }
        let mut message = transaction.start_message().await;
        message.push(&self.bytes).await;
        complete(transaction, (message, size), self.request.recipients, attempt).await
    }
}
