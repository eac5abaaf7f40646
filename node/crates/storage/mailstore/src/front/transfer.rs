//! COPY and MOVE between two accounts. No log entry changes two accounts, so each batch is appended to the target, and only then
//! removed from the source.
//!
//! Invariants
//! - A message leaves its source only after the target has acknowledged it. A failure in between leaves it in both.
//! - Each handle brings its own rights. The target's quota counts as for APPEND, also in Trash.
//! - A copy is a new message with a new EMAILID.
//! - Bodies are streamed, and verified while they are read.

use mail_model::{Keyword, MailboxId, Rights, Uid};

use super::{Account, Body, Freshness, NewMessage, PendingAppend, StoreError};
use crate::command::{Copied, RemoveMessages};
use crate::limits::{APPEND_BYTES_MAX, DETAILS_PER_QUERY, KEYWORDS_PER_MAILBOX, TRANSFER_BATCH_BYTES};
use crate::query::Details;
use crate::record::Amount;
use crate::rejection::Rejection;
use crate::state::require;
use crate::uid_set::UidSet;

/// A transfer in progress.
struct Transfer<'a> {
    source: &'a Account,
    from: MailboxId,
    target: &'a Account,
    to: MailboxId,
    /// The messages that no batch has taken yet, ascending.
    remaining: &'a [Uid],
}

/// The messages of one entry in the target.
struct Batch {
    append: PendingAppend,
    /// It is added when the next one arrives, or with the command.
    last: Option<NewMessage>,
    uids: Vec<Uid>,
    entry_bytes: usize,
    body_bytes: u64,
}

impl Account {
    /// Writes a message of `source` as a body for this account, with its trace fields.
    ///
    /// # Errors
    /// `Expunged` if the message is gone; see [`StoreError`].
    pub async fn copy_body_from(&self, source: &Self, details: &Details) -> Result<Body, StoreError> {
        let mut reader = source.read(details, 0..u64::MAX);
        let mut writer = self.body_writer().with_utf8(details.summary.hot.has_downgrade);
        let copied = async {
            while let Some(bytes) = reader.next().await? {
                writer.push(&bytes).await?;
            }
            Ok::<(), StoreError>(())
        };
        match copied.await {
            Ok(()) => writer.finish().await.map_err(StoreError::into_upload_error),
            Err(error) => {
                writer.abort().await;
                Err(error.into_upload_error())
            }
        }
    }

    /// Like [`Self::copy`], to a mailbox of another account. Not cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`]. No copy is left, unless the error is `Uncertain`.
    pub async fn copy_to(
        &self,
        from: MailboxId,
        uids: &[Uid],
        (target, to): (&Self, MailboxId),
    ) -> Result<Vec<Copied>, StoreError> {
        let mut transfer = Transfer::begin((self, from), uids, (target, to), Rights::READ).await?;
        let mut batches = Vec::new();
        loop {
            match transfer.copy_batch().await {
                Ok(Some(copied)) => batches.push(copied),
                Ok(None) => return Ok(batches),
                Err(error) => return Err(target.fail_copy(to, &batches, error).await),
            }
        }
    }

    /// Like [`Self::move_messages`], to a mailbox of another account. Undelete gets the originals. Not cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`]. The error comes with the batches that were moved before it. After `Uncertain`, one more batch may be in
    /// both mailboxes. A repetition moves what is left.
    pub async fn move_to(
        &self,
        from: MailboxId,
        uids: &[Uid],
        (target, to): (&Self, MailboxId),
    ) -> Result<Vec<Copied>, (Vec<Copied>, StoreError)> {
        let mut batches = Vec::new();
        let moved = async {
            let needed = Rights::READ | Rights::REMOVE;
            let mut transfer = Transfer::begin((self, from), uids, (target, to), needed).await?;
            while let Some(copied) = transfer.copy_batch().await? {
                self.remove_originals(from, &copied.source).await?;
                batches.push(copied);
            }
            Ok::<(), StoreError>(())
        };
        match moved.await {
            Ok(()) => Ok(batches),
            Err(error) => Err((batches, error)),
        }
    }

    /// The copies stay after a failure, since another session may have deleted the originals in the meantime.
    async fn remove_originals(&self, mailbox: MailboxId, uids: &UidSet) -> Result<(), StoreError> {
        let command = RemoveMessages {
            account: self.id(),
            mailbox,
            uids: uids.clone(),
            retains_deleted: self.store().retains_deleted(),
        };
        let removed = self.run(command, None).await;
        removed.map_err(|cause| StoreError::Uncertain(format!("the messages were copied, but not removed: {cause}")))
    }
}

impl<'a> Transfer<'a> {
    /// Checks the rights before anything is copied. Each step checks them again.
    async fn begin(
        (source, from): (&'a Account, MailboxId),
        uids: &'a [Uid],
        (target, to): (&'a Account, MailboxId),
        needed_in_source: Rights,
    ) -> Result<Self, StoreError> {
        require(
            source.mailbox(from, Freshness::Seen).await?.info.rights(),
            needed_in_source,
        )?;
        let info = target.find_mailbox(to, Freshness::Seen).await?.info;
        require(info.rights(), Rights::INSERT)?;
        if info.no_select {
            return Err(Rejection::NotSelectable.into());
        }
        Ok(Self {
            source,
            from,
            target,
            to,
            remaining: uids,
        })
    }

    /// Copies the next messages in one entry. `None` if none is left.
    async fn copy_batch(&mut self) -> Result<Option<Copied>, StoreError> {
        while !self.remaining.is_empty() {
            let mut batch = Batch {
                append: self.target.begin_append(self.to),
                last: None,
                uids: Vec::new(),
                entry_bytes: 0,
                body_bytes: 0,
            };
            if let Err(error) = self.fill(&mut batch).await {
                batch.append.abort().await;
                if let Some(last) = batch.last {
                    last.body.discard().await;
                }
                return Err(error);
            }
            if let Some(last) = batch.last {
                let appended = batch.append.finish(last).await?;
                return Ok(Some(Copied {
                    uid_validity: appended.uid_validity,
                    source: batch.uids.into_iter().collect(),
                    target: Some(appended.uids),
                }));
            }
        }
        Ok(None)
    }

    /// Takes at least one of the remaining UIDs. Messages that are gone are skipped.
    async fn fill(&mut self, batch: &mut Batch) -> Result<(), StoreError> {
        let asked = &self.remaining[..self.remaining.len().min(DETAILS_PER_QUERY)];
        let (mut page, is_cut_short) = self.source.details(self.from, asked, false).await?;
        let last_read = page.last().map(|details| details.summary.uid).filter(|_| is_cut_short);
        page.retain(|details| !details.summary.expunged);
        let (keywords, settable) = self.keywords(&page).await?;
        let quota = self.target.quota(Freshness::Seen).await?;
        for details in &page {
            let (uid, hot) = (details.summary.uid, &details.summary.hot);
            let amount = Amount {
                messages: batch.uids.len() as u64 + 1,
                bytes: batch.body_bytes + u64::from(hot.size),
            };
            // The group lets the last message exceed the quota. It does enforce the count of the mailbox.
            batch.append.check_capacity(quota, 0, amount).await?;
            let body = match self.target.copy_body_from(self.source, details).await {
                Err(StoreError::Expunged) => continue,
                body => body?,
            };
            let mut flags = hot.flag_set(&keywords);
            flags.keywords.retain(|keyword| settable.contains(keyword));
            let message = NewMessage {
                body,
                flags,
                date: hot.date,
                pop3: None,
            };
            batch.entry_bytes += message.entry_bytes();
            if batch.entry_bytes > APPEND_BYTES_MAX && batch.last.is_some() {
                message.body.discard().await;
                self.remaining = &self.remaining[self.remaining.partition_point(|other| *other < uid)..];
                return Ok(());
            }
            batch.uids.push(uid);
            batch.body_bytes += u64::from(hot.size);
            if let Some(previous) = batch.last.replace(message) {
                batch.append.push(previous).await?;
            }
            if batch.body_bytes >= TRANSFER_BATCH_BYTES {
                self.skip_through(uid);
                return Ok(());
            }
        }
        if let Some(last) = last_read.or(asked.last().copied()) {
            self.skip_through(last);
        }
        Ok(())
    }

    fn skip_through(&mut self, last: Uid) {
        self.remaining = &self.remaining[self.remaining.partition_point(|uid| *uid <= last)..];
    }

    /// The keywords of the source by number, and those that the copies of `page` get. A message must always be movable, so
    /// keywords for which the target has no room are dropped.
    async fn keywords(&self, page: &[Details]) -> Result<(Vec<Keyword>, Vec<Keyword>), StoreError> {
        if page.iter().all(|details| details.summary.hot.keywords.is_empty()) {
            return Ok((Vec::new(), Vec::new()));
        }
        let of_source = self.source.mailbox(self.from, Freshness::Seen).await?.keywords;
        let target = self.target.as_owner();
        let mut settable = target.mailbox(self.to, Freshness::Seen).await?.keywords;
        for (number, keyword) in of_source.iter().enumerate() {
            let is_used = (page.iter()).any(|details| details.summary.hot.keywords.contains(number));
            if is_used && settable.len() < KEYWORDS_PER_MAILBOX && !settable.contains(keyword) {
                settable.push(keyword.clone());
            }
        }
        Ok((of_source, settable))
    }
}
