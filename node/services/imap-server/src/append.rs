//! APPEND (RFC 3501, section 6.3.11) of one message or several (MULTIAPPEND, RFC 3502; APPENDUID, RFC 4315). Messages stream into
//! the mail store as they arrive.
//!
//! Invariants
//! - A missing mailbox or a full quota is rejected before the client sends the message.
//! - The command is atomic: all messages are in the mailbox when OK is sent, or none is.
//! - A message has a deadline and a minimum rate. The messages after the first share one deadline.
//! - A failure during a message is reported at its end, because the client cannot be interrupted. The remaining bytes are
//!   discarded.

use super::incoming::{CurrentMessage, Incoming};
use imap_wire::response::Code;
use imap_wire::{Append, AppendMessage, Tag};
use mail_model::MailboxName;
use mailstore::front::Freshness;
use mailstore::record::Amount;
use mailstore::Rejection;
use net::budget::Client;

use super::error::{End, Failure};
use super::limits::APPEND_WITHIN;
use super::outcome::CommandResult;
use super::session::{InProgress, Session};

impl Session {
    /// Handles the announcement of the first message of an APPEND.
    pub(super) async fn append_offered(&mut self, append: Append) -> Result<(), End> {
        let Append {
            tag,
            mailbox,
            spelling,
            message,
        } = append;
        let mut outcome = self.prepare(mailbox.clone(), message).await;
        if let Ok(incoming) = &mut outcome {
            incoming.spelling = spelling.map(|spelling| (mailbox, spelling));
        }
        self.decide(&tag, outcome)
    }

    /// Finishes the current message and starts the next announced one.
    pub(super) async fn append_next(&mut self, tag: &Tag, message: AppendMessage) -> Result<(), End> {
        let outcome = match std::mem::replace(&mut self.doing, InProgress::Nothing) {
            InProgress::Append(incoming) => incoming.next(message, |limit| self.refusal(limit, NO_BUDGET)).await,
            other => {
                self.doing = other;
                Err(NOTHING_COMES)
            }
        };
        self.decide(tag, outcome)
    }

    /// Tells the client to send the message, or rejects the command.
    fn decide(&mut self, tag: &Tag, outcome: Result<Box<Incoming>, Failure>) -> Result<(), End> {
        match outcome {
            Ok(incoming) => {
                self.doing = InProgress::Append(incoming);
                self.machine.accept_append();
                Ok(())
            }
            Err(failure) => {
                self.machine.refuse_append();
                self.complete(tag, Err(failure))
            }
        }
    }

    async fn prepare(&mut self, mailbox: MailboxName, message: AppendMessage) -> Result<Box<Incoming>, Failure> {
        let account = self.account()?.clone();
        let mailbox = account.mailbox(mailbox, Freshness::Latest).await;
        let info = mailbox.map_err(Failure::of_target)?.info;
        if info.no_select {
            return Err(Failure::of_target(Rejection::NotSelectable.into()));
        }
        let quota = account.quota(Freshness::Seen).await?;
        let announced = Amount {
            messages: 1,
            bytes: message.size,
        };
        let appending = account.appending(info.id);
        appending.check_room(quota, info.messages, announced).await?;
        let upload = self
            .context
            .mail
            .budgets
            .uploads
            .begin(Client::Account(account.id()), APPEND_WITHIN);
        let upload = upload.map_err(|limit| self.refusal(limit, NO_BUDGET))?;
        Ok(Box::new(Incoming {
            zone: self.context.mail.zone.clone(),
            mailbox: info.id,
            spelling: None,
            quota,
            in_mailbox: info.messages,
            announced,
            coming: CurrentMessage::new(&appending, message, &self.context.mail.zone),
            appending,
            upload,
        }))
    }

    /// Takes the next octets of the message. Waits while the mail store applies backpressure.
    pub(super) async fn append_octets(&mut self, octets: &[u8]) {
        let InProgress::Append(incoming) = &mut self.doing else {
            return;
        };
        incoming.coming.push(octets).await;
        incoming.upload.count_arrived(octets.len());
        if let Ok(writer) = &incoming.coming.writer
            && let Err(limit) = incoming.upload.hold(writer.footprint())
        {
            self.context
                .session
                .refusals
                .report(limit, self.channel.connection.peer().ip());
            Box::pin(incoming.coming.fail(Failure::no(Code::Unavailable, NO_BUDGET))).await;
            incoming.upload.release_message();
        }
    }

    /// Finishes the last message and completes the command.
    pub(super) async fn append_end(&mut self) -> CommandResult {
        match std::mem::replace(&mut self.doing, InProgress::Nothing) {
            InProgress::Append(mut incoming) => {
                let (mailbox, spelling) = (incoming.mailbox, incoming.spelling.take());
                let view = self.selected.as_mut().map(|selected| &mut selected.view);
                let outcome = incoming.finish(view).await;
                if let Some(selected) = &mut self.selected {
                    selected.changed(mailbox);
                }
                if let Some((name, spelling)) = spelling.filter(|_| outcome.is_ok()) {
                    self.report_normal_name(&name, Some(&spelling)).await;
                }
                outcome
            }
            other => {
                self.doing = other;
                Err(NOTHING_COMES)
            }
        }
    }
}

const NO_BUDGET: &str = "too many messages are arriving at once, try again later";
const NOTHING_COMES: Failure = Failure::Bad("no message is being appended");
