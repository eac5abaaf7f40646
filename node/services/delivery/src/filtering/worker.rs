//! The worker that sends the pending replies and notifications of the groups that this node leads.
//!
//! Invariant: a reply is removed only after it is stored or queued, journaled, and kept for the accounts on hold. It is sent
//! under its own key, so a repeat arrives once.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_directory::Read;
use futures::future::BoxFuture;
use futures::{StreamExt, stream};
use localization::Language;
use mail_message::Notice;
use mail_model::{AccountId, Address, GroupId, Mailbox};
use mailstore::command::Filtering;
use mailstore::front::{Freshness, GeneratedMessage, GeneratedRecipient, GroupVisits};
use mailstore::limits::QUEUE_LIFETIME_MS;
use mailstore::record::{
    DsnTarget, FailureCause, NotificationMessage, NotificationRecipient, PendingReply, PendingReplyId, ReplyContent,
    ReplyMessage, ScriptLine,
};
use mailstore::{DeliveryId, DeliveryKey, Rejection, StoreError, derive_id};
use node_base::clock::now_ms;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use replication::Token;
use screening::Content;
use tokio::time::Instant;

use super::{Arrival, Runner, StoredMessage};
use crate::held_copies::SendingAccounts;
use crate::journaling::{JournalEntry, JournalTarget, Journaling, Party};
use crate::limits::{QUEUE_CONCURRENCY, REPLY_CONCURRENCY, REPLY_POLL_INTERVAL, REPLY_RETRY_DELAY};
use crate::notifier::local_recipient;
use crate::theft::TheftDetector;
use crate::{DeliveryContext, MailReader, Notifier, NotifyError};

/// Sends pending replies until it is dropped.
pub struct ReplyWorker {
    context: Arc<DeliveryContext>,
    notifier: Notifier,
}

/// What the worker knows of a group.
#[derive(Default)]
struct GroupState {
    /// The group had nothing new when it had applied this entry.
    scanned_at: Option<Token>,
    /// The replies that have failed, and when to try them again.
    failed: BTreeSet<PendingReplyId>,
    retry_at: Option<Instant>,
}

/// Where a reply or a notification has gone.
#[derive(Default)]
struct Reach {
    targets: Vec<JournalTarget>,
    /// The account that sends it, and those that edit it, or forward it without getting it.
    accounts: SendingAccounts,
}

impl Reach {
    /// Adds what the address `to` leads to. `sender` is the account whose script has written the message.
    fn add(&mut self, sender: AccountId, to: &Mailbox, accounts: &[cluster_directory::Recipient], remote: &[Mailbox]) {
        self.accounts.add(sender, [to.to_string()]);
        let local = accounts.iter().map(|target| Party::Account(target.account));
        for party in local.chain(remote.iter().map(|mailbox| Party::Address(mailbox.to_string()))) {
            self.targets.push(JournalTarget {
                party,
                named: to.to_string(),
                is_forwarded: false,
            });
        }
    }
}

impl Worker for ReplyWorker {
    const NAME: &'static str = "replies";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut states: BTreeMap<GroupId, GroupState> = BTreeMap::new();
            let mut visits = GroupVisits::default();
            loop {
                next_poll(REPLY_POLL_INTERVAL).await;
                let mut groups = visits.next_round(&self.context.store, states.keys().copied()).visit;
                groups.retain(|group| self.context.store.supports_scripts(*group));
                let rounds = Vec::from_iter(
                    groups
                        .into_iter()
                        .map(|group| self.round(group, states.remove(&group).unwrap_or_default())),
                );
                states = stream::iter(rounds).buffer_unordered(QUEUE_CONCURRENCY).collect().await;
                states.retain(|_, state| state.scanned_at.is_none() || state.retry_at.is_some());
            }
        })
    }
}

impl ReplyWorker {
    /// Creates a worker for whichever groups this node currently leads.
    #[must_use]
    pub fn new(context: Arc<DeliveryContext>) -> Self {
        let notifier = Notifier::new(&context);
        Self { context, notifier }
    }

    async fn round(&self, group: GroupId, mut state: GroupState) -> (GroupId, GroupState) {
        if state.retry_at.is_some_and(|at| at <= Instant::now()) {
            state = GroupState::default();
        }
        let applied = self.context.store.applied_token(group);
        if applied.is_none() || applied != state.scanned_at {
            let result = self.send_all(group, &mut state).await;
            let result =
                result.inspect_err(|error| tracing::debug!(%group, %error, "failed to send replies, will retry"));
            state.scanned_at = applied.filter(|_| result.is_ok());
        }
        (group, state)
    }

    async fn send_all(&self, group: GroupId, state: &mut GroupState) -> Result<(), StoreError> {
        let (store, mut after) = (&self.context.store, None);
        loop {
            let mut page = store.pending_replies(group, after).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = Some(last.id);
            page.retain(|reply| !state.failed.contains(&reply.id));
            let attempts = Vec::from_iter(page.iter().map(|reply| self.attempt(group, reply)));
            let results: Vec<bool> = stream::iter(attempts).buffered(REPLY_CONCURRENCY).collect().await;
            let mut done = Vec::new();
            for (reply, is_done) in page.iter().zip(results) {
                if is_done {
                    done.push(reply.id);
                } else {
                    state.failed.insert(reply.id);
                    state.retry_at.get_or_insert(Instant::now() + REPLY_RETRY_DELAY);
                }
            }
            if !done.is_empty() {
                store.complete_replies(group, done).await?;
            }
        }
    }

    /// Returns whether the reply is sent or given up.
    async fn attempt(&self, group: GroupId, reply: &PendingReply) -> bool {
        let result = match Box::pin(self.send(group, reply)).await {
            Ok(true) => "sent",
            Ok(false) => "dropped",
            Err(error) => {
                let is_final = match &error {
                    NotifyError::Store(error) => error.rejection() == Some(Rejection::OverQuota),
                    error => matches!(error, NotifyError::OutboundDisabled),
                };
                if !is_final && now_ms() < reply.id.queued_ms + QUEUE_LIFETIME_MS {
                    tracing::debug!(account = %reply.account, %error, "failed to send an automatic reply, will retry");
                    return false;
                }
                tracing::warn!(account = %reply.account, %error, "failed to send an automatic reply, dropped");
                "dropped"
            }
        };
        if matches!(reply.content, ReplyContent::Notification(_)) {
            metrics::counter!("holdfast_sieve_notifications_total", "result" => result).increment(1);
        } else {
            metrics::counter!("holdfast_sieve_replies_total", "result" => result).increment(1);
        }
        true
    }

    /// Returns false if there is nobody to send it to.
    async fn send(&self, group: GroupId, reply: &PendingReply) -> Result<bool, NotifyError> {
        let account = self.context.directory.account(reply.account, Read::Fresh).await?;
        let Some((owner, own_group)) = account
            .as_ref()
            .and_then(|account| Some((account.primary()?, account.group)))
        else {
            return Ok(false);
        };
        match &reply.content {
            ReplyContent::Message(message) => {
                Box::pin(self.send_message(group, reply.id.key, (reply.account, owner), message)).await
            }
            ReplyContent::Notification(notification) => {
                let account = (reply.account, own_group);
                Box::pin(self.send_notification(group, reply.id.key, account, owner, notification)).await
            }
            ReplyContent::FailureNote(line, cause) => self
                .send_note(own_group, reply, owner, (line, cause))
                .await
                .map(|()| true),
        }
    }

    async fn send_message(
        &self,
        group: GroupId,
        key: DeliveryKey,
        (account, owner): (AccountId, &Address),
        reply: &ReplyMessage,
    ) -> Result<bool, NotifyError> {
        let Some(recipients) = self
            .notifier
            .resolve_sender(&DsnTarget::Trusted(reply.to.clone()))
            .await?
        else {
            return Ok(false);
        };
        let (bytes, date) = (&reply.bytes[..], self.context.zone.now());
        let (message, mut local) = (GeneratedMessage { bytes, date, key }, Vec::new());
        let mut reach = Reach::default();
        reach.add(account, &reply.to, recipients.accounts(), recipients.remote());
        reach.accounts.merge(&recipients.forwarders);
        for mut recipient in recipients.accounts().iter().map(local_recipient) {
            recipient.filtering = self.filter(&message, &reply.to, &recipient, false, &mut reach).await?;
            local.push(recipient);
        }
        self.context.store.deliver_generated(&message, local).await?;
        self.notifier.send_reply(&recipients, &message, group, owner).await?;
        self.record(account, &message, reach).await?;
        Ok(true)
    }

    /// Journals a message that a script of `account` has sent, and keeps it for the accounts on hold.
    async fn record(&self, account: AccountId, message: &GeneratedMessage<'_>, reach: Reach) -> Result<(), StoreError> {
        let (context, Reach { targets, accounts }) = (&*self.context, reach);
        if let Some(journaling) = Journaling::of(context) {
            let entry = JournalEntry {
                key: message.key,
                sender: String::new(),
                account: Some(account),
                involved: accounts.ids(),
                involved_addresses: Vec::new(),
                targets,
            };
            let content = Content::from_bytes(message.bytes.to_vec().into());
            journaling.queue(entry, content).await?;
        }
        accounts
            .keep_generated(&context.directory, &context.store, message.bytes)
            .await
    }

    /// Resolves the recipients again, by the rules of redirects. Returns false if none is left.
    async fn send_notification(
        &self,
        group: GroupId,
        key: DeliveryKey,
        account: (AccountId, GroupId),
        owner: &Address,
        notification: &NotificationMessage,
    ) -> Result<bool, NotifyError> {
        let (bytes, date) = (&notification.bytes[..], self.context.zone.now());
        let (message, is_junk) = (GeneratedMessage { bytes, date, key }, notification.is_about_junk);
        let (mut local, mut remote, mut chosen) = (BTreeMap::new(), Vec::new(), Vec::new());
        let mut reach = Reach::default();
        for NotificationRecipient(to) in &notification.recipients {
            let targets = Runner::new(&self.context).resolve_redirect(to).await;
            let Ok(targets) = targets.map_err(StoreError::from)? else {
                continue;
            };
            let sent_remotely: &[Mailbox] = if is_junk { &[] } else { &targets.remote };
            reach.add(account.0, to, &targets.accounts, sent_remotely);
            reach.accounts.merge(&targets.forwarders);
            for target in &targets.accounts {
                let mut recipient = local_recipient(target);
                if !local.contains_key(&target.account) && self.has_free_quota(&recipient).await? {
                    recipient.filtering = self.filter(&message, to, &recipient, is_junk, &mut reach).await?;
                    local.insert(target.account, recipient);
                }
            }
            // The members of an alias are not the account's choice.
            chosen.extend(targets.remote.contains(to).then_some(to));
            for mailbox in targets.remote {
                if !is_junk && !remote.contains(&mailbox) {
                    remote.push(mailbox);
                }
            }
        }
        let is_sent = !local.is_empty() || !remote.is_empty();
        self.context
            .store
            .deliver_generated(&message, local.into_values())
            .await?;
        let mut hold = None;
        if !remote.is_empty() && !notification.is_of_site {
            let checked = Box::pin(TheftDetector::new(&self.context).check(account, &chosen)).await;
            hold = checked.map_err(|error| StoreError::Unavailable(error.to_string()))?;
        }
        let sent = self
            .notifier
            .send_notification(&remote, &message, group, (account.0, owner), hold);
        sent.await?;
        if is_sent {
            self.record(account.0, &message, reach).await?;
        }
        Ok(is_sent)
    }

    /// Generated mail ignores quotas, but strangers can cause any number of notifications.
    async fn has_free_quota(&self, recipient: &GeneratedRecipient) -> Result<bool, StoreError> {
        let account = self.context.store.account(recipient.account, recipient.group);
        Ok(account.quota(Freshness::Seen).await?.fits(1))
    }

    /// Unlike the cluster's own notices, a reply passes the scripts of its recipient. They cannot send one about Junk to other sites.
    async fn filter(
        &self,
        message: &GeneratedMessage<'_>,
        to: &Mailbox,
        recipient: &GeneratedRecipient,
        is_junk: bool,
        reach: &mut Reach,
    ) -> Result<Option<Filtering>, StoreError> {
        let (runner, account) = (
            Runner::new(&self.context),
            self.context.store.account(recipient.account, recipient.group),
        );
        let Some(scripts) = runner.latest_scripts(&account).await? else {
            return Ok(None);
        };
        let arrival = Arrival {
            delivery: DeliveryId(message.key.0),
            account: recipient.account,
            group: recipient.group,
            sender: "",
            recipient: &to.to_string(),
            message_id: None,
            prefix: &recipient.prefix,
            date: message.date,
            is_junk,
        };
        let stored = StoredMessage::new(Content::from_bytes(message.bytes.to_vec().into()));
        let filtered = runner.run(&scripts, &arrival, &stored, Freshness::Seen).await?;
        if let Some(summary) = &filtered.summary {
            reach.targets.extend(summary.journal_targets(arrival.recipient));
            reach.accounts.merge(&summary.forwarders);
            if summary.is_edited {
                reach.accounts.add_received(recipient.account);
            }
        }
        Ok(Some(filtered.filtering))
    }

    /// A note goes to the owner's INBOX whatever the scripts say. The postmaster gets one a day for each line of the site's scripts.
    async fn send_note(
        &self,
        group: GroupId,
        reply: &PendingReply,
        owner: &Address,
        (line, cause): (&ScriptLine, &FailureCause),
    ) -> Result<(), NotifyError> {
        let postmaster = Address::of("postmaster", owner.domain().clone()).unwrap_or_else(|_| owner.clone());
        let day = (reply.id.queued_ms / 86_400_000).to_be_bytes();
        let site_key = DeliveryKey(derive_id(&[
            b"site note",
            line.script.as_bytes(),
            &line.line.to_be_bytes(),
            &day,
        ]));
        let (to, key) = if line.is_site {
            (&postmaster, site_key)
        } else {
            (owner, reply.id.key)
        };
        let Some(mailbox) = Mailbox::parse(&to.quoted()) else {
            return Ok(());
        };
        let language = self.context.mail_language(MailReader::Address(to)).await;
        let (date, (subject, text)) = (self.context.zone.now(), note_text(language, owner, line, cause));
        let notice = Notice {
            from: &postmaster,
            to: &mailbox,
            subject: &subject,
            date,
            id: &format!("filter.{}", DeliveryId(key.0)),
            body: &text,
            language: language.tag(),
        };
        let message = GeneratedMessage {
            bytes: &notice.message(),
            date,
            key,
        };
        if line.is_site {
            return self
                .notifier
                .send(&self.notifier.resolve_postmaster().await?, &message, group)
                .await;
        }
        let recipient = cluster_directory::Recipient {
            account: reply.account,
            group,
            address: owner.clone(),
            detail: None,
            quota_bytes: None,
            forwarders: Vec::new(),
            is_list: false,
        };
        Ok(self
            .context
            .store
            .deliver_generated(&message, [local_recipient(&recipient)])
            .await?)
    }
}

/// Subject and text.
fn note_text(language: Language, owner: &Address, line: &ScriptLine, cause: &FailureCause) -> (String, String) {
    let cause = match cause {
        FailureCause::Text(text) => language.format("mail-filter-cause", &[("reason", text.into())]),
        FailureCause::NotFiled(name, Rejection::NoSuchMailbox) => {
            language.format("mail-filter-cause-no-folder", &[("folder", name.as_str().into())])
        }
        FailureCause::NotFiled(name, rejection) => language.format(
            "mail-filter-cause-not-filed",
            &[
                ("folder", name.as_str().into()),
                ("reason", rejection.to_string().into()),
            ],
        ),
        FailureCause::TooMuchHeld => language.text("mail-filter-cause-too-much-redirected"),
    };
    let (script, advice) = if line.is_site {
        (line.script.clone(), "mail-filter-advice-site")
    } else if line.script == sieve::SETTINGS_SCRIPT {
        (
            language.text("mail-filter-account-page"),
            "mail-filter-advice-account-page",
        )
    } else {
        (line.script.clone(), "mail-filter-advice-client")
    };
    let failed = language.format("mail-filter-failed", &[("address", owner.to_string().into())]);
    let place = language.format(
        "mail-filter-script",
        &[
            ("script", script.as_str().into()),
            ("line", line.line.to_string().into()),
        ],
    );
    let closing = ["mail-filter-nothing-lost", advice, "mail-filter-not-repeated"].map(|id| language.text(id));
    (
        language.format("mail-filter-subject", &[("script", script.into())]),
        format!("{failed}\n\n    {place}\n    {cause}\n\n{}\n", closing.join("\n")),
    )
}
