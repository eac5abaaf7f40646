//! One list, with the settings that it had when it was found.

use std::sync::OnceLock;

use delivery::DeliveryContext;
use mail_model::{Address, ListAddress, ListRole, MailboxId, Uid};
use mailing_list::{Links, ListSecret, SenderPatterns, Settings};
use mailstore::Account;
use mailstore::query::Details;
use mailstore::record::{ObjectValue, RESTORED_RECORDS, TaskQueue};
use minicbor::Decode;

use super::roles::{NamedRole, RoleContext};
use crate::limits::MEMBERS_PER_ENTRY;
use crate::records::{self, REQUESTS, decode};
use crate::txn::Attempts;
use crate::{ListError, Lists};

/// The commands after a `+`, as mlmmj and Google Groups have them. Nobody can join with mail switched off, so `-nomail` is a mere request.
const TAG_COMMANDS: [(&str, ListRole); 10] = [
    ("subscribe", ListRole::Join),
    (DIGEST_TAG, ListRole::Join),
    ("subscribe-nomail", ListRole::Request),
    ("unsubscribe", ListRole::Leave),
    ("unsubscribe-digest", ListRole::Leave),
    ("unsubscribe-nomail", ListRole::Leave),
    ("help", ListRole::Request),
    ("owner", ListRole::Owner),
    ("owners", ListRole::Owner),
    ("managers", ListRole::Owner),
];
/// The tag with which somebody joins for digests.
pub(crate) const DIGEST_TAG: &str = "subscribe-digest";

/// A mailing list. Its methods check no rights; see [`List::role_of`].
#[derive(Clone)]
pub struct List {
    pub(crate) lists: Lists,
    /// The account that holds its mailboxes.
    pub account: Account,
    /// Its primary address, and its URLs.
    pub links: Links,
    /// All its addresses for posts.
    pub addresses: Vec<Address>,
    pub(crate) secret: ListSecret,
    /// Its settings. They name each person by a present address, and name nobody whose account is removed.
    pub settings: Settings,
    /// The addresses in the stored settings, each with its holder.
    pub(crate) named: Vec<NamedRole>,
    pub(crate) role_context: RoleContext,
    /// Compiled when it is first needed.
    pub(crate) banned: OnceLock<SenderPatterns>,
    /// The number of its members.
    pub member_count: usize,
}

/// What waits in a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ListStatus {
    /// Messages that it has not decided on yet.
    pub incoming: usize,
    /// Posts that wait for a moderator.
    pub held: usize,
    /// Requests to join that wait for a moderator.
    pub requests: usize,
    /// Messages that are not queued for all members yet.
    pub outgoing: usize,
    /// Posts that wait for the next digest.
    pub digest: usize,
    /// Messages that a restore of the cluster has set aside.
    pub restored: usize,
}

impl List {
    /// The primary address.
    #[must_use]
    pub fn address(&self) -> &Address {
        &self.links.list
    }

    /// Changes settings: all, or none if one is invalid.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn change_settings(&mut self, values: &[(String, String)]) -> Result<(), ListError> {
        let mut attempts = Attempts::default();
        loop {
            let mut txn = attempts.begin(&self.account).await?;
            let (mut head, _) = self.current_head(&mut txn).await?;
            self.lists.apply(&mut head.settings, values).await?;
            self.put_head(&mut txn, &mut head).await?;
            let named = Box::pin(self.update_head(&mut head)).await?;
            if attempts.commit(txn).await? {
                (self.settings, self.named, self.banned) = (head.settings, named, OnceLock::new());
                return Ok(());
            }
        }
    }

    /// Counts what waits.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn status(&self) -> Result<ListStatus, ListError> {
        Ok(ListStatus {
            incoming: self.count(TaskQueue::Incoming.prefix()).await?,
            held: self.count(TaskQueue::Held.prefix()).await?,
            requests: self.count(REQUESTS).await?,
            outgoing: self.count(TaskQueue::Outgoing.prefix()).await?,
            digest: self.count(TaskQueue::Digest.prefix()).await?,
            restored: self.count(RESTORED_RECORDS).await?,
        })
    }

    /// Sends the messages that a restore has set aside, or drops them. Returns their number.
    ///
    /// # Errors
    /// See [`ListError`]. Some may be settled.
    pub async fn settle_restored(&self, sends: bool) -> Result<usize, ListError> {
        let mut count = 0;
        loop {
            let mut txn = Attempts::default().begin(&self.account).await?;
            let page = self
                .account
                .scan_list_records(RESTORED_RECORDS, None, MEMBERS_PER_ENTRY / 10)
                .await?;
            if page.is_empty() {
                return Ok(count);
            }
            count += page.len();
            for (name, value) in page {
                let task = &name[RESTORED_RECORDS.len()..];
                if sends {
                    txn.put_value(task, value.clone());
                } else {
                    txn.delete(records::cursor(task));
                    txn.step.removed.extend(TaskQueue::message_of(task));
                }
                txn.expect(&name, value);
                txn.delete(name);
            }
            txn.commit().await?;
        }
    }

    pub(crate) fn context(&self) -> &DeliveryContext {
        &self.lists.context
    }

    /// Whether the list's group has [`mail_model::Level::LIST_RELAY_POSTS`].
    pub(crate) fn has_relay_posts_level(&self) -> bool {
        self.context().store.supports_list_relay_posts(self.account.group())
    }

    /// What mail to `address` is for, and its token or tag. An alias that leads to the list is for posts, whatever its name.
    pub(crate) fn role_at(&self, address: &Address) -> (ListRole, Option<String>) {
        if self.addresses.contains(address) {
            return (ListRole::Post, None);
        }
        match ListAddress::split(address).filter(|parts| self.addresses.contains(&parts.list)) {
            Some(parts) => (parts.role, parts.token),
            None => self.role_in_tag(address).unwrap_or((ListRole::Post, None)),
        }
    }

    fn role_in_tag(&self, address: &Address) -> Option<(ListRole, Option<String>)> {
        let (base, tag) = address.split_detail().filter(|_| self.has_relay_posts_level())?;
        let (_, role) = TAG_COMMANDS.iter().find(|(name, _)| *name == tag)?;
        // After an alias, as in `office+help@`, only the words about a subscription are unmistakable.
        let is_command = self.addresses.contains(&base) || tag.contains("subscribe");
        is_command.then(|| (*role, Some(tag.to_owned())))
    }

    pub(crate) async fn count(&self, prefix: &str) -> Result<usize, ListError> {
        Ok(self.account.scan_list_records(prefix, None, usize::MAX).await?.len())
    }

    /// Reads a record outside a change.
    pub(crate) async fn record<T: for<'b> Decode<'b, ()>>(&self, name: String) -> Result<Option<T>, ListError> {
        Ok(self.records(&[name]).await?.pop())
    }

    /// Reads those of the records that exist.
    pub(crate) async fn records<T: for<'b> Decode<'b, ()>>(&self, names: &[String]) -> Result<Vec<T>, ListError> {
        let values = self.account.list_records(names).await?;
        Ok(values.iter().flatten().map(decode).collect::<Result<_, _>>()?)
    }

    pub(crate) async fn tasks(&self, queue: TaskQueue, limit: usize) -> Result<Vec<(String, ObjectValue)>, ListError> {
        Ok(self.account.scan_list_records(queue.prefix(), None, limit).await?)
    }

    /// The message of a task; `None` if something else has removed it.
    pub(crate) async fn message_of(&self, task: &str) -> Result<Option<(MailboxId, Details)>, ListError> {
        let Some((mailbox, uid)) = TaskQueue::message_of(task) else {
            return Ok(None);
        };
        Ok(self
            .messages(mailbox, &[uid], true)
            .await?
            .pop()
            .map(|details| (mailbox, details)))
    }

    /// Those of the messages that exist, in order.
    pub(crate) async fn messages(
        &self,
        mailbox: MailboxId,
        mut uids: &[Uid],
        structure: bool,
    ) -> Result<Vec<Details>, ListError> {
        let mut found = Vec::with_capacity(uids.len());
        while !uids.is_empty() {
            let asked = &uids[..uids.len().min(mailstore::limits::DETAILS_PER_QUERY)];
            let (page, has_more) = match self.account.details(mailbox, asked, structure).await {
                Err(error) if error.rejection() == Some(mailstore::Rejection::NoSuchMailbox) => break,
                page => page?,
            };
            let last = page
                .last()
                .filter(|_| has_more)
                .and_then(|last| asked.iter().position(|uid| *uid == last.summary.uid));
            uids = &uids[last.map_or(asked.len(), |last| last + 1)..];
            found.extend(page.into_iter().filter(|details| !details.summary.expunged));
        }
        Ok(found)
    }
}
