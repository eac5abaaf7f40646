//! Carries out the [actions](super::filtering) of one recipient's scripts, within the entry that delivers the message.
//!
//! Invariants
//! - No action rejects the entry, which has other recipients. If a copy or a redirect fails, the message goes where it would go
//!   without scripts, and the owner of the script gets a note (incident i24).
//! - A mailbox gets at most one copy.
//! - The copy that replaces a failed action is of the version of the message that this action had.

use mail_model::{EmailId, FlagSet, Level, MailboxId, MailboxName, Uid};

use super::create_mailbox::{check_name, find_or_create};
use super::enqueue_outbound::rows_for;
use super::filtering::{Filing, FilterActions, FilterReport, Filtering, LocalRedirects, RemoteRedirects};
use super::{Deliver, DeliverTo};
use crate::id::{DeliveryKey, RememberedId, derive_id};
use crate::key;
use crate::limits::{FAILURE_NOTE_INTERVAL_MS, KEYWORDS_PER_MESSAGE};
use crate::record::{
    FailureCause, OutboundMessage, OutboundRowId, PendingReply, PendingReplyId, QueuedRow, ReplyContent, RequestedDsn,
    ScriptLine,
};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{
    AccountTxn, DeletedMailFate, INBOX, NewMailboxMessage, OutboundTxn, StoredBody, account_row, add_body_reference,
    all_mailboxes, charge_allowance, check_counts, find, hot_row, remembered_until, special_use_holders, store_sender,
};

impl Filtering {
    /// Whether the scripts and what they remember are as they were when the scripts ran, and what they have uploaded is in this
    /// group. The account must exist.
    pub(super) fn is_current(&self, buffer: &WriteBuffer<'_, '_>, recipient: &DeliverTo) -> Result<bool, Failure> {
        for mark in self.actions.iter().flat_map(|actions| &actions.duplicates) {
            if remembered_until(buffer, recipient.account, mark.id)? != mark.seen_until_ms {
                return Ok(false);
            }
        }
        for message in recipient.edited() {
            if !message.is_uploaded(buffer)? {
                return Ok(false);
            }
        }
        Ok(account_row(buffer, recipient.account)?.scripts_version.unwrap_or(0) == self.scripts_version)
    }
}

/// The first of `names` with the fewest missing levels below a folder that exists. So `Lists.chess` is created as `Lists/chess`.
fn name_with_parent<'n>(
    account: &AccountTxn<'_, '_, '_>,
    names: &'n [MailboxName],
) -> Result<Option<&'n MailboxName>, Failure> {
    if account.buffer.level() < Level::SIEVE_EXTENSIONS {
        return Ok(None);
    }
    let mut candidates = Vec::new();
    for name in names {
        check_name(name)?;
        for (missing, ancestor) in std::iter::successors(name.parent(), MailboxName::parent).enumerate() {
            match find(account.buffer, account.account, &ancestor) {
                Ok(_) => candidates.push((missing, name)),
                Err(Failure::Rejected(_)) => {}
                Err(failure) => return Err(failure),
            }
        }
    }
    let best = candidates.into_iter().min_by_key(|(missing, _)| *missing);
    Ok(best.map(|(_, name)| name))
}

/// Where a copy is, and its EMAILID.
pub(super) type StoredCopy = (MailboxId, Uid, EmailId);

/// The delivery of one message to one recipient with actions.
pub(super) struct FilteredDelivery<'a, 'w, 't, 'v> {
    pub(super) command: &'a Deliver,
    pub(super) recipient: &'a DeliverTo,
    pub(super) account: &'a mut AccountTxn<'w, 't, 'v>,
    /// The original message, without flags. If the actions do not need it, an edited one may take its place.
    pub(super) message: NewMailboxMessage,
    /// One for each of [`FilterActions::edited`].
    pub(super) edited: Vec<NewMailboxMessage>,
    pub(super) copies: Vec<StoredCopy>,
    pub(super) report: FilterReport,
}

impl FilteredDelivery<'_, '_, '_, '_> {
    /// Returns the first copy, which may already be deleted.
    pub(super) fn run(mut self, actions: &FilterActions) -> Result<(StoredCopy, FilterReport), Failure> {
        let mut fallback = None;
        for (index, filing) in (0..).zip(&actions.copies) {
            match self.mailbox_for(filing) {
                Ok(mailbox) => self.store(mailbox, &filing.flags, filing.edited)?,
                Err(Failure::Rejected(rejection)) => {
                    self.report.unfiled |= 1_u64.checked_shl(index).unwrap_or(0);
                    fallback = Some((filing.flags.clone(), filing.edited));
                    let name = filing.names.first().ok_or(rejection)?;
                    self.note(&filing.line, FailureCause::NotFiled(name.clone(), rejection))?;
                }
                Err(failure) => return Err(failure),
            }
        }
        let of_original = (None, &actions.local_redirects, &actions.remote_redirects);
        let of_edited = (0..=u8::MAX).zip(&actions.edited);
        let of_edited = of_edited.map(|(index, it)| (Some(index), &it.local_redirects, &it.remote_redirects));
        for (edited, local, remote) in [of_original].into_iter().chain(of_edited) {
            let body = self.version(edited)?.body;
            if let Some(redirects) = local {
                self.redirect_locally(redirects, body)?;
            }
            if let Some(redirects) = remote {
                self.redirect_to_other_sites(redirects, body)?;
            }
            if self.report.is_redirect_refused {
                fallback.get_or_insert((FlagSet::default(), edited));
            }
        }
        if let Some((flags, edited)) = fallback {
            let mailbox = self.default_mailbox(edited)?;
            self.store(mailbox, &flags, edited)?;
        }
        self.remember_and_reply(actions)?;
        let mailboxes = Vec::from_iter(self.copies.iter().map(|(mailbox, ..)| *mailbox));
        let (thread, time) = (self.message.thread, self.command.date.utc_seconds);
        self.account.wake_thread(thread, &mailboxes, time)?;
        if self.copies.is_empty() {
            self.store_as_deleted(actions.retains_deleted)?;
        }
        Ok((self.copies[0], self.report))
    }

    /// Where a version of the message would go without scripts. [`Self::store`] rejects a version that does not exist.
    fn default_mailbox(&mut self, edited: Option<u8>) -> Result<MailboxId, Failure> {
        let thread = self.version(edited).unwrap_or(&self.message).thread;
        self.account.default_mailbox(self.recipient.is_junk, thread)
    }

    fn mailbox_for(&mut self, filing: &Filing) -> Result<MailboxId, Failure> {
        let Some(first_name) = filing.names.first() else {
            return self.default_mailbox(filing.edited);
        };
        let account = &mut *self.account;
        let mut found = match filing.special_use {
            Some(special) => special_use_holders(&all_mailboxes(account.buffer, account.account)?).remove(&special),
            None => None,
        };
        for name in &filing.names {
            if found.is_some() {
                break;
            }
            match find(account.buffer, account.account, name) {
                Ok(id) => found = (!account.mailbox(id)?.no_select).then_some(id),
                Err(Failure::Rejected(_)) => {}
                Err(failure) => return Err(failure),
            }
        }
        let id = match found {
            Some(id) => id,
            None if filing.creates => {
                let name = name_with_parent(account, &filing.names)?.unwrap_or(first_name);
                check_name(name)?;
                account.inherits_grants = true;
                find_or_create(account, name, true)?
            }
            None => return Err(Rejection::NoSuchMailbox.into()),
        };
        account.check_writable(id)?;
        let (level, row) = (account.buffer.level(), account.mailbox(id)?);
        check_counts(level, 0, u64::from(row.messages) + 1)?;
        if row.next_uid() > u64::from(u32::MAX) {
            Err(Rejection::Limit(LimitKind::Uids).into())
        } else {
            Ok(id)
        }
    }

    fn version(&self, edited: Option<u8>) -> Result<&NewMailboxMessage, Rejection> {
        match edited {
            Some(index) => self.edited.get(usize::from(index)).ok_or(Rejection::Malformed),
            None => Ok(&self.message),
        }
    }

    fn store(&mut self, mailbox: MailboxId, flags: &FlagSet, edited: Option<u8>) -> Result<(), Failure> {
        if self.copies.iter().all(|(other, ..)| *other != mailbox) {
            let keywords = &flags.keywords[..flags.keywords.len().min(KEYWORDS_PER_MESSAGE)];
            let message = NewMailboxMessage {
                flags: flags.system,
                keywords: self.account.keyword_bits_in(mailbox, keywords)?,
                ..self.version(edited)?.clone()
            };
            let email = message.email;
            self.copies.push((mailbox, self.account.add(mailbox, message)?, email));
        }
        Ok(())
    }

    /// The message passes through INBOX, so that undelete has it, and a retry of the delivery finds a placement.
    fn store_as_deleted(&mut self, retains: bool) -> Result<(), Failure> {
        self.store(INBOX, &FlagSet::default(), None)?;
        let (account, (_, uid, _)) = (&mut *self.account, self.copies[0]);
        let hot = hot_row(account.buffer, account.account, INBOX, uid)?.ok_or_else(|| missing("hot row"))?;
        let fate = if retains {
            DeletedMailFate::Retained
        } else {
            DeletedMailFate::Discarded
        };
        // This deletion frees nothing, so it must not pay back what the account has taken beyond its quota.
        let debts = (account.row.overdraft, account.row.sent_over_quota);
        account.delete(INBOX, &[(uid, hot)], fate)?;
        (account.row.overdraft, account.row.sent_over_quota) = debts;
        self.report.is_removed = true;
        Ok(())
    }

    fn redirect_locally(&mut self, redirects: &LocalRedirects, body: StoredBody) -> Result<(), Failure> {
        let (buffer, command, body) = (&mut *self.account.buffer, self.command, body.id);
        for target in &redirects.targets {
            if buffer.bytes(&key::queued(target.key, command.delivery))?.is_some() {
                continue;
            }
            let row = QueuedRow {
                account: target.account,
                group: target.group,
                body,
                prefix: [&target.prefix[..], &redirects.trace].concat(),
                date: command.date,
                sender: redirects.sender.clone(),
                recipient: target.recipient.clone(),
                message_id: redirects.message_id.clone(),
                queued_ms: buffer.now_ms(),
                attempts: 0,
                next_attempt_ms: buffer.now_ms(),
                // No client sends this again on purpose, so every repeat counts as a duplicate.
                acknowledged_ms: Some(u64::MAX),
                received_ms: command.received_ms,
                enforces_quota: true,
                requested_dsn: redirects.is_sender_confirmed.then(RequestedDsn::default),
                is_junk: self.recipient.is_junk,
                is_restored: false,
                calendar_author: None,
            };
            add_body_reference(buffer, body)?;
            buffer.put(key::queued(target.key, command.delivery), &row);
            buffer.put_bytes(
                key::queue_due(row.next_attempt_ms, target.key, command.delivery),
                Vec::new(),
            );
        }
        Ok(())
    }

    fn redirect_to_other_sites(&mut self, redirects: &RemoteRedirects, body: StoredBody) -> Result<(), Failure> {
        let buffer = &mut *self.account.buffer;
        let hold = match charge_allowance(buffer, &redirects.envelope.originator, redirects.allowance) {
            Err(Failure::Rejected(_)) => {
                self.report.is_redirect_refused = true;
                return self.note(&redirects.line, FailureCause::TooMuchHeld);
            }
            hold => hold?,
        };
        self.report.is_redirect_held |= hold.is_some();
        let rows = rows_for(&Vec::from_iter(&redirects.recipients), hold, buffer.now_ms());
        let row_count = u16::try_from(rows.len()).ok().filter(|count| *count > 0);
        let message = OutboundMessage {
            envelope: redirects.envelope.clone(),
            body: body.id,
            bytes: body.facts.size + redirects.envelope.prefix.len() as u64,
            date: self.command.date,
            message_id: redirects.message_id.clone(),
            rows: row_count.ok_or(Rejection::Malformed)?,
            bounced: None,
        };
        if let Some(stored) = &redirects.stored_sender {
            store_sender(buffer, stored)?;
        }
        // One transaction can queue several messages, which differ only in their time. An `EnqueueOutbound` needs the current one.
        let mut id = OutboundRowId {
            queued_ms: buffer.now_ms().wrapping_sub(1),
            delivery: self.command.delivery,
            number: 0,
        };
        while buffer.bytes(&key::outbound_message(id))?.is_some() {
            id.queued_ms = id.queued_ms.wrapping_sub(1);
        }
        let mut queue = OutboundTxn::begin(buffer)?;
        queue.add(id, &message, &rows)?;
        queue.finish().map(drop)
    }

    fn remember_and_reply(&mut self, actions: &FilterActions) -> Result<(), Failure> {
        for mark in &actions.duplicates {
            if let Some(duration_ms) = mark.duration_ms {
                self.account.remember(mark.id, duration_ms)?;
            }
        }
        for (line, cause) in actions.failure.iter().chain(&actions.more_failures) {
            self.note(line, FailureCause::Text(cause.clone()))?;
        }
        for (number, notification) in (0_u32..).zip(&actions.notifications) {
            let purpose = derive_id(&[b"notification", &number.to_be_bytes()]);
            self.queue_reply(&purpose, ReplyContent::Notification(notification.clone()));
        }
        let Some(reply) = &actions.reply else { return Ok(()) };
        if let Some((id, duration_ms)) = reply.once {
            self.report.is_reply_suppressed = !self.account.remember_once(id, duration_ms)?;
        }
        if !self.report.is_reply_suppressed {
            self.queue_reply(b"reply", ReplyContent::Message(reply.message.clone()));
        }
        Ok(())
    }

    /// Queues a note about a line, unless that line of these scripts has caused one lately.
    fn note(&mut self, line: &ScriptLine, cause: FailureCause) -> Result<(), Failure> {
        let version = self.account.row.scripts_version.unwrap_or(0).to_be_bytes();
        let id = derive_id(&[b"note", &version, line.script.as_bytes(), &line.line.to_be_bytes()]);
        if self.account.remember_once(RememberedId(id), FAILURE_NOTE_INTERVAL_MS)? {
            self.queue_reply(&id, ReplyContent::FailureNote(line.clone(), cause));
        }
        Ok(())
    }

    fn queue_reply(&mut self, purpose: &[u8], content: ReplyContent) {
        let id = PendingReplyId {
            queued_ms: self.account.buffer.now_ms(),
            key: DeliveryKey(derive_id(&[&self.message.email.0, purpose])),
        };
        let account = self.account.account;
        self.account
            .buffer
            .put(key::pending_reply(id), &PendingReply { id, account, content });
    }
}
