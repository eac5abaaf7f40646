//! One account: its mailboxes, subscriptions, quota, and changes to messages named by UID.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use mail_model::{AccountId, FlagSet, GroupId, Level, MailboxId, MailboxName, SpecialUse, Uid};
use parking_lot::{Mutex, MutexGuard};

use super::acting::Reader;
use super::routing::{AccountState, AnsweredBy};
use super::{Freshness, Mailstore, StoreError};
use crate::codec::CodecError;
use crate::command::{
    AssignSpecialUse, Copied, CreateMailbox, CreateWithUses, EnsureAccount, Expunge, MoveMessages, RecreateAccount,
    SetQuota, SetSubscription, StoreFlags, StoreMode, Stored,
};
use crate::limits::{CHECK_TIMEOUT, DETAILS_PER_QUERY, MESSAGES_PER_COMMAND, READ_TIMEOUT};
use crate::query::{
    CheckAccount, CheckReport, DetailRows, Details, GetAccount, GetDetails, GetHotPage, GetListing, GetMailbox,
    HotPage, ListMailboxes, Listing, MailboxList, MailboxRef, Quota, Selected, Summary,
};
use crate::uid_set::UidSet;

/// Handle to one account. Cheap to clone; clones on one node share the newest token seen.
#[derive(Clone)]
pub struct Account {
    store: Mailstore,
    shared: Arc<AccountState>,
    answered_by: Arc<Mutex<AnsweredBy>>,
    /// Set if the user of the handle is not the owner.
    reader: Option<Arc<Reader>>,
}

impl fmt::Debug for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Account({} in group {})", self.id(), self.group())
    }
}

impl Account {
    pub(super) fn new(store: Mailstore, shared: Arc<AccountState>, group: GroupId) -> Self {
        let hint = (group != shared.group()).then_some(group);
        let answered_by = Arc::new(Mutex::new(AnsweredBy::None { hint }));
        Self {
            store,
            shared,
            answered_by,
            reader: None,
        }
    }

    pub(super) fn reader(&self) -> Option<&Reader> {
        self.reader.as_deref()
    }

    pub(super) fn with_reader(self, reader: Option<Reader>) -> Self {
        let reader = reader.map(Arc::new);
        Self { reader, ..self }
    }

    /// Its id.
    #[must_use]
    pub fn id(&self) -> AccountId {
        self.shared.id
    }

    /// The group that holds it, as far as this node knows.
    #[must_use]
    pub fn group(&self) -> GroupId {
        self.hint().unwrap_or_else(|| self.shared.group())
    }

    /// Another handle, which has read no ids of bodies yet.
    pub(super) fn reopened(&self) -> Self {
        Self {
            reader: self.reader.clone(),
            ..Self::new(self.store.clone(), self.shared.clone(), self.group())
        }
    }

    /// Whether its group is known to have reached [`Level::ACCOUNT_RULES`].
    #[must_use]
    pub fn supports_account_rules(&self) -> bool {
        self.store.client().level(self.group()) >= Level::ACCOUNT_RULES
    }

    /// The store that has it.
    #[must_use]
    pub fn store(&self) -> &Mailstore {
        &self.store
    }

    pub(super) fn trackers(&self) -> &super::watch::Trackers {
        &self.shared.trackers
    }

    pub(super) fn shared(&self) -> &AccountState {
        &self.shared
    }

    pub(super) fn answered_by(&self) -> MutexGuard<'_, AnsweredBy> {
        self.answered_by.lock()
    }

    /// Creates the account in its group, with INBOX and the special-use mailboxes. Returns whether it is new. The quota of an
    /// existing account is unchanged.
    ///
    /// # Errors
    /// See [`StoreError`]; safe to repeat.
    pub async fn ensure(&self, quota_bytes: Option<u64>) -> Result<bool, StoreError> {
        let account = self.id();
        self.run(EnsureAccount { account, quota_bytes }, None).await
    }

    /// Like [`Self::ensure`], for an account that a recovery has lost. From level 30 on, its counters begin after `skip_count`.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn recreate(&self, quota_bytes: Option<u64>, skip_count: u32) -> Result<bool, StoreError> {
        if self.store().client().level(self.group()) < mail_model::Level::ONE_ZERO {
            return self.ensure(quota_bytes).await;
        }
        let ensure = EnsureAccount {
            account: self.id(),
            quota_bytes,
        };
        self.run(RecreateAccount { ensure, skip_count }, None).await
    }

    /// Returns its usage and quota.
    ///
    /// # Errors
    /// See [`StoreError`]; `NoSuchAccount` if the account's group does not have the account.
    pub async fn quota(&self, freshness: Freshness) -> Result<Quota, StoreError> {
        let account = self.id();
        self.query(freshness, GetAccount { account }).await
    }

    /// Sets its quota; `None` for no limit.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn set_quota(&self, quota_bytes: Option<u64>) -> Result<(), StoreError> {
        let account = self.id();
        self.run(SetQuota { account, quota_bytes }, None).await
    }

    /// All mailboxes and subscriptions (LIST, LSUB). A reader gets the mailboxes with `l`, and the own subscriptions to them.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn list(&self, freshness: Freshness) -> Result<MailboxList, StoreError> {
        if self.is_shared() {
            return self.list_for_reader(freshness).await;
        }
        let account = self.id();
        self.query(freshness, ListMailboxes { account }).await
    }

    /// Returns the LIST data for one name, at least as fresh as this node's last access to the account.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn listing(&self, name: &MailboxName) -> Result<Listing, StoreError> {
        if self.is_shared() || self.store.client().level(self.group()) < Level::METADATA {
            return Ok(self.list(Freshness::Seen).await?.listing(name.as_str()));
        }
        let (account, name) = (self.id(), name.clone());
        self.query(Freshness::Seen, GetListing { account, name }).await
    }

    /// One mailbox (STATUS, and the first half of SELECT).
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn mailbox(&self, mailbox: impl Into<MailboxRef>, freshness: Freshness) -> Result<Selected, StoreError> {
        let (account, mailbox) = (self.id(), mailbox.into());
        self.query(freshness, GetMailbox { account, mailbox }).await
    }

    /// CREATE. Returns MAILBOXID.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn create(&self, name: MailboxName) -> Result<MailboxId, StoreError> {
        self.check_new_name(&name, None).await?;
        let account = self.id();
        self.run(CreateMailbox { account, name }, None).await
    }

    /// CREATE with special uses, which other mailboxes lose. Needs [`Account::supports_account_rules`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn create_with_uses(
        &self,
        name: MailboxName,
        uses: BTreeSet<SpecialUse>,
    ) -> Result<MailboxId, StoreError> {
        self.check_new_name(&name, None).await?;
        let account = self.id();
        let create = CreateMailbox { account, name };
        self.run(CreateWithUses { create, uses }, None).await
    }

    /// Assigns a special use to a mailbox; `None` reverts to detection by name. Needs [`Account::supports_account_rules`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn assign_special_use(
        &self,
        special: SpecialUse,
        mailbox: Option<MailboxName>,
    ) -> Result<(), StoreError> {
        let account = self.id();
        self.run(
            AssignSpecialUse {
                account,
                special_use: special,
                mailbox,
            },
            None,
        )
        .await
    }

    /// SUBSCRIBE and UNSUBSCRIBE.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn set_subscription(&self, name: MailboxName, subscribed: bool) -> Result<(), StoreError> {
        if self.is_shared() {
            return self.subscribe_reader(name, subscribed).await;
        }
        let account = self.id();
        self.run(
            SetSubscription {
                account,
                name,
                subscribed,
            },
            None,
        )
        .await
    }

    /// STORE, and the `\Seen` of a FETCH. Each entry covers at most [`MESSAGES_PER_COMMAND`] messages. After an error the earlier
    /// entries may remain applied, as RFC 3501 allows. `uids` must be ascending.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn store_flags(
        &self,
        mailbox: MailboxId,
        uids: &[Uid],
        mode: StoreMode,
        flags: &FlagSet,
    ) -> Result<Vec<Stored>, StoreError> {
        let mut stored = Vec::new();
        for uids in uids.chunks(MESSAGES_PER_COMMAND) {
            let command = StoreFlags {
                account: self.id(),
                mailbox,
                uids: uids.iter().copied().collect(),
                mode,
                flags: flags.clone(),
            };
            stored.push(self.run(command, None).await?);
        }
        Ok(stored)
    }

    /// Expunges those of `uids` that have `\Deleted`, and returns them. Chunks as in [`Account::store_flags`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn expunge(&self, mailbox: MailboxId, uids: &[Uid]) -> Result<UidSet, StoreError> {
        let mut expunged_ranges = Vec::new();
        for uids in uids.chunks(MESSAGES_PER_COMMAND) {
            let (account, uids) = (self.id(), uids.iter().copied().collect());
            let expunged = self.run_deleting(Expunge { account, mailbox, uids }).await?;
            expunged_ranges.extend(expunged.uids.ranges().iter().map(|range| (range.first, range.last)));
        }
        Ok(UidSet::from_ranges(expunged_ranges))
    }

    /// MOVE, in chunks as in [`Account::store_flags`]. After an error the earlier chunks remain moved.
    ///
    /// # Errors
    /// See [`StoreError`]. The error comes with the chunks that were moved before it.
    pub async fn move_messages(
        &self,
        from: MailboxId,
        uids: &[Uid],
        to: MailboxId,
    ) -> Result<Vec<Copied>, (Vec<Copied>, StoreError)> {
        let mut moved = Vec::new();
        for uids in uids.chunks(MESSAGES_PER_COMMAND) {
            let (account, uids) = (self.id(), uids.iter().copied().collect());
            match self
                .run(
                    MoveMessages {
                        account,
                        from,
                        uids,
                        to,
                    },
                    None,
                )
                .await
            {
                Ok(copied) => moved.push(copied),
                Err(error) => return Err((moved, error)),
            }
        }
        Ok(moved)
    }

    /// Returns the details of messages, in the order of `uids`. Permanently removed messages are omitted; expunged ones that are
    /// still retained are included (DESIGN M11). Queries at most [`DETAILS_PER_QUERY`] and may return fewer. The returned flag is
    /// `true` if the caller must ask again for the remaining UIDs.
    ///
    /// A reader of single mailboxes gets each [`Account::header_thread`] in place of the stored thread. That needs `structure`.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn details(
        &self,
        mailbox: MailboxId,
        uids: &[Uid],
        structure: bool,
    ) -> Result<(Vec<Details>, bool), StoreError> {
        let has_partial_reader = self.has_partial_reader().await?;
        let (mut found, has_more) = self
            .detail_page(mailbox, uids, structure, false, DetailRows::details)
            .await?;
        if has_partial_reader {
            for Details { cold, summary, .. } in &mut found {
                cold.thread = self.header_thread(cold.email, summary.structure.as_ref());
            }
        }
        Ok((found, has_more))
    }

    /// Like [`Account::details`], without the fields that are only needed to read the message's bytes. Costs half as much.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn summaries(
        &self,
        mailbox: MailboxId,
        uids: &[Uid],
        structure: bool,
    ) -> Result<(Vec<Summary>, bool), StoreError> {
        self.detail_page(mailbox, uids, structure, true, |rows, mailbox, _| rows.summary(mailbox))
            .await
    }

    async fn detail_page<T>(
        &self,
        mailbox: MailboxId,
        uids: &[Uid],
        structure: bool,
        brief: bool,
        decode_row: fn(&DetailRows, MailboxId, GroupId) -> Result<T, CodecError>,
    ) -> Result<(Vec<T>, bool), StoreError> {
        let query = GetDetails {
            account: self.id(),
            mailbox,
            uids: uids.iter().copied().take(DETAILS_PER_QUERY).collect(),
            structure,
            summary_only: brief,
        };
        let (page, group) = self.query_with(Freshness::Seen, query, READ_TIMEOUT).await?;
        let has_more = uids.len() > DETAILS_PER_QUERY || page.contains(&None);
        let found = page.iter().flatten().map(|rows| decode_row(rows, mailbox, group));
        Ok((found.collect::<Result<_, _>>()?, has_more))
    }

    /// Flags, dates and sizes of the messages with UIDs from `from` to `to`, as one page; [`HotPage::next`] says where
    /// the next one begins. Expunged messages are not in it.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn hot_page(&self, mailbox: MailboxId, from: u32, to: u32) -> Result<HotPage, StoreError> {
        let account = self.id();
        let query = GetHotPage {
            account,
            mailbox,
            from,
            to,
        };
        self.query(Freshness::Seen, query).await
    }

    /// Runs the consistency check.
    ///
    /// # Errors
    /// See [`StoreError`]. Inconsistencies are in the report and are not errors.
    pub async fn check(&self) -> Result<CheckReport, StoreError> {
        let account = self.id();
        let check = self.query_with(Freshness::Latest, CheckAccount { account }, CHECK_TIMEOUT);
        Ok(check.await?.0)
    }
}
