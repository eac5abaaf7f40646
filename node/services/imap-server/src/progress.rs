//! Connects a long operation of the mail layer to the client: sends progress lines, and cancels the operation when the session
//! ends.

use futures::future::BoxFuture;
use imap_wire::response::{Code, Status, write_untagged};
use mail_session::channel::Channel;
use mailbox::{Cancelled, Observer, Progress};
use mailstore::front::MailboxView;
use net::budget::ReachedLimit;

use crate::error::{End, Failure};
use crate::{ImapContext, unreadable};

/// The [`Observer`] of one command.
pub(super) struct ProgressLines<'a> {
    channel: &'a mut Channel,
    /// The mailbox that is being read, if any.
    view: Option<&'a MailboxView>,
    context: &'a ImapContext,
    /// How the session ends if the operation was cancelled.
    end: End,
}

impl<'a> ProgressLines<'a> {
    pub(super) fn new(
        channel: &'a mut Channel,
        view: impl Into<Option<&'a MailboxView>>,
        context: &'a ImapContext,
    ) -> Self {
        Self {
            channel,
            view: view.into(),
            context,
            end: End::Silent,
        }
    }

    /// Maps the error of the operation to a reply.
    pub(super) fn failure(self, error: mailbox::Error) -> Failure {
        match error {
            mailbox::Error::Store(error) => Failure::from_selected_error(error),
            mailbox::Error::Limit(limit) => Failure::no(Code::Limit, limit.to_string()),
            mailbox::Error::Busy => {
                let client = self.channel.connection.peer().ip();
                self.context
                    .session
                    .refusals
                    .report(ReachedLimit::HeavyCommands, client);
                Failure::no(Code::Unavailable, error.to_string())
            }
            mailbox::Error::Cancelled => self.end.into(),
        }
    }
}

impl Observer for ProgressLines<'_> {
    fn check(&mut self) -> Result<(), Cancelled> {
        self.channel.check().map_err(|halt| {
            self.end = halt.into();
            Cancelled
        })
    }

    fn report(&mut self, progress: Progress) -> BoxFuture<'_, Result<(), Cancelled>> {
        Box::pin(async move {
            let text = match progress {
                Progress::Waiting => "waiting for other commands",
                Progress::Searching => "still searching",
                Progress::Unreadable(position, error) => {
                    let Some(view) = self.view else { return Ok(()) };
                    let sent = unreadable::report(self.channel, view, position, &error).await;
                    return sent.map_err(|_| Cancelled);
                }
            };
            write_untagged(&mut self.channel.out, Status::Ok, None, text);
            self.channel.flush().await.map_err(|_| Cancelled)
        })
    }
}
