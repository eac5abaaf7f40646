//! APPEND (RFC 3501, section 6.3.11) of one message or several (MULTIAPPEND, RFC 3502; APPENDUID, RFC 4315). Messages stream into
//! the mail store as they arrive.
//!
//! Invariants
//! - A missing mailbox or a full quota is rejected before the client sends the message.
//! - The command is atomic: all messages are in the mailbox when OK is sent, or none is.
//! - A message has a deadline and a minimum rate. The messages after the first share one deadline.
//! - A failure during a message is reported at its end, because the client cannot be interrupted. The remaining bytes are
//!   discarded.

use imap_wire::response::Code;
use imap_wire::{Append, AppendMessage, Tag};
use mail_model::{FlagSet, InternalDate, MailboxId, MailboxName, Uid};
use mailstore::front::{Appending, BodyWriter, Footprint, Freshness, MailboxView, NewMessage};
use mailstore::query::Quota;
use mailstore::record::Amount;
use mailstore::{Rejection, StoreError};
use net::budget::{Client, Reached, Upload};
use node_base::time_zone::ClusterZone;
use tokio::time::Instant;

use super::error::{End, Failure};
use super::limits::{APPEND_WITHIN, MULTIAPPEND_WITHIN};
use super::outcome::{CommandResult, Done, DoneCode};
use super::session::{InProgress, Session};

/// Messages on their way into a mailbox.
pub(super) struct Incoming {
    mailbox: MailboxId,
    /// The name of that mailbox and the client's text for it, if they differ.
    spelling: Option<(MailboxName, Box<str>)>,
    /// For messages that come without a date.
    zone: ClusterZone,
    /// The messages that have arrived completely.
    appending: Appending,
    /// The account's quota before the first message.
    quota: Quota,
    /// Messages that the mailbox had then.
    in_mailbox: u32,
    /// Count and size of all announced messages.
    announced: Amount,
    coming: CurrentMessage,
    /// The command's share of the budgets, and its deadline.
    upload: Upload,
}

/// The message that is being received.
struct CurrentMessage {
    flags: FlagSet,
    date: InternalDate,
    /// The writer for its bytes, or the reason why they are discarded.
    writer: Result<BodyWriter, Failure>,
}

impl Session {
    /// The first message of a command is announced.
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

    /// Has the client send the message, or refuses its command.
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
            .budgets
            .uploads
            .begin(Client::Account(account.id()), APPEND_WITHIN);
        let upload = upload.map_err(|limit| self.refusal(limit, NO_BUDGET))?;
        Ok(Box::new(Incoming {
            zone: self.context.zone.clone(),
            mailbox: info.id,
            spelling: None,
            quota,
            in_mailbox: info.messages,
            announced,
            coming: CurrentMessage::new(&appending, message, &self.context.zone),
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

impl Incoming {
    /// When the session ends, unless more arrives.
    pub(super) fn ends_at(&self) -> Instant {
        self.upload.deadline()
    }

    /// Starts the next message. If it is rejected, aborts the whole command.
    async fn next(
        mut self: Box<Self>,
        message: AppendMessage,
        refusal: impl FnOnce(Reached) -> Failure,
    ) -> Result<Box<Self>, Failure> {
        let taken = self.take_next(message).await;
        match taken.and_then(|kept| self.upload.next_message(kept).map_err(refusal)) {
            Ok(()) => Ok(self),
            Err(error) => {
                self.abort().await;
                Err(error)
            }
        }
    }

    /// Returns the resources that the previous message still holds.
    async fn take_next(&mut self, message: AppendMessage) -> Result<Footprint, Failure> {
        self.announced.messages += 1;
        self.announced.bytes = self.announced.bytes.saturating_add(message.size);
        self.appending
            .check_room(self.quota, self.in_mailbox, self.announced)
            .await?;
        let next = CurrentMessage::new(&self.appending, message, &self.zone);
        let whole = std::mem::replace(&mut self.coming, next).finish().await?;
        let kept = Footprint {
            memory_bytes: whole.body.structure().bytes.len() as u64,
            disk_bytes: whole.body.facts().size,
        };
        self.appending.push(whole).await?;
        self.upload.end_within(MULTIAPPEND_WITHIN);
        Ok(kept)
    }

    async fn finish(self, view: Option<&mut MailboxView>) -> CommandResult {
        let last = match self.coming.finish().await {
            Ok(last) => last,
            Err(error) => {
                self.appending.abort().await;
                return Err(error);
            }
        };
        let appended = match view {
            Some(view) => self.appending.finish_in(view, last).await,
            None => self.appending.finish(last).await,
        };
        let appended = appended.map_err(Failure::of_target)?;
        let numbers = appended.uids.first.get()..=appended.uids.last.get();
        let uids = numbers.filter_map(Uid::new).collect();
        Ok(Done::with(DoneCode::AppendUid(appended.uid_validity, uids), "appended"))
    }

    /// Discards all messages.
    pub(super) async fn abort(self) {
        if let Ok(writer) = self.coming.writer {
            writer.abort().await;
        }
        self.appending.abort().await;
    }
}

impl CurrentMessage {
    fn new(appending: &Appending, message: AppendMessage, zone: &ClusterZone) -> Self {
        Self {
            flags: message.flags.unwrap_or_default(),
            date: message.date.unwrap_or_else(|| zone.now()),
            writer: Ok(appending.writer().with_utf8(message.is_utf8)),
        }
    }

    async fn push(&mut self, octets: &[u8]) {
        let Ok(writer) = &mut self.writer else { return };
        if let Err(error) = writer.push(octets).await {
            Box::pin(self.fail(error.of_upload().into())).await;
        }
    }

    async fn fail(&mut self, failure: Failure) {
        if let Ok(writer) = std::mem::replace(&mut self.writer, Err(failure)) {
            writer.abort().await;
        }
    }

    async fn finish(self) -> Result<NewMessage, Failure> {
        Ok(NewMessage {
            body: self.writer?.finish().await.map_err(StoreError::of_upload)?,
            flags: self.flags,
            date: self.date,
            pop3: None,
        })
    }
}
