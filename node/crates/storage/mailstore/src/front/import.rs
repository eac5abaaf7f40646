//! Imports mail from another server, in [steps](crate::command::ImportMessages) (DESIGN D32).
//!
//! Invariant: an error may leave some steps applied. The caller reads the account again and continues from what it finds. Sweeps free
//! the bodies that were uploaded in vain.

use std::collections::BTreeMap;

use bytes::Bytes;
use futures::future::try_join_all;
use mail_model::{FlagSet, InternalDate, MailboxId, MailboxName, Uid};

use super::append::flag_bytes;
use super::{Account, Body, Freshness, NewMessage, StoreError};
use crate::command::{
    FinishImport, ImportMessages, ImportTarget, PrepareImport, RecordImportedGrants, SourceNumbers, UpdateImported,
};
use crate::id::IdSeed;
use crate::limits::{APPEND_BYTES_MAX, COMMAND_TIMEOUT, IMPORT_STEP_MESSAGES, MESSAGES_PER_COMMAND};
use crate::query::{GetImports, Imports, ListImportedGrants};
use crate::record::{ImportedGrants, Pop3Identity};

/// One message to import.
pub struct ImportedMessage {
    /// The UID that it keeps, if any.
    pub uid: Option<Uid>,
    /// Its flags.
    pub flags: FlagSet,
    /// Its INTERNALDATE.
    pub date: InternalDate,
    /// The UIDL that it keeps, if any.
    pub uidl: Option<String>,
    /// Its bytes.
    pub bytes: Bytes,
}

/// What [`Account::import`] has stored.
#[derive(Debug, Default)]
pub struct ImportReceipt {
    /// The BLAKE3 hash of each stored message.
    pub hashes: Vec<[u8; 32]>,
    /// The number of UIDLs that were invalid or repeated.
    pub dropped_uidls: u32,
}

impl Account {
    /// Reads what earlier imports have left. Needs a cluster at level 13.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn imports(&self) -> Result<Imports, StoreError> {
        let account = self.id();
        self.query(Freshness::Latest, GetImports { account }).await
    }

    /// Reads which grants earlier imports have found, by the name of the folder. Needs a cluster at level 25.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn imported_grants(&self) -> Result<BTreeMap<String, ImportedGrants>, StoreError> {
        let (account, mut all) = (self.id(), BTreeMap::<String, ImportedGrants>::new());
        loop {
            let after = all.keys().next_back().cloned();
            match self
                .query(Freshness::Latest, ListImportedGrants { account, after })
                .await?
            {
                page if page.is_empty() => return Ok(all),
                page => all.extend(page),
            }
        }
    }

    /// Runs [`RecordImportedGrants`].
    ///
    /// # Errors
    /// See [`StoreError`]; safe to repeat.
    pub async fn record_imported_grants(&self, folder: MailboxName, record: ImportedGrants) -> Result<(), StoreError> {
        let account = self.id();
        self.run(
            RecordImportedGrants {
                account,
                folder,
                record,
            },
            None,
        )
        .await
    }

    /// Runs [`PrepareImport`].
    ///
    /// # Errors
    /// See [`StoreError`]; safe to repeat.
    pub async fn prepare_import(
        &self,
        name: MailboxName,
        is_subscribed: Option<bool>,
        numbers: Option<SourceNumbers>,
    ) -> Result<ImportTarget, StoreError> {
        let command = PrepareImport {
            account: self.id(),
            name,
            is_subscribed,
            numbers,
        };
        self.run(command, None).await
    }

    /// Adds messages in their order, and advances `step`.
    ///
    /// # Errors
    /// See [`StoreError`]; `ImportConflict` if the account has changed since `step` was read.
    pub async fn import(
        &self,
        step: &mut u64,
        mailbox: MailboxId,
        messages: Vec<ImportedMessage>,
    ) -> Result<ImportReceipt, StoreError> {
        let (mut receipt, mut remaining) = (ImportReceipt::default(), messages.into_iter());
        while remaining.len() > 0 {
            let uploads = remaining
                .by_ref()
                .take(IMPORT_STEP_MESSAGES)
                .map(|message| self.upload(message));
            let (mut pending, mut entry_bytes) = (Vec::new(), 0);
            for (uid, message) in try_join_all(uploads).await? {
                if entry_bytes + message.entry_bytes() > APPEND_BYTES_MAX {
                    receipt.dropped_uidls += self.import_step(step, mailbox, std::mem::take(&mut pending)).await?;
                    entry_bytes = 0;
                }
                entry_bytes += message.entry_bytes();
                receipt.hashes.push(message.body.facts.root);
                pending.push((uid, message));
            }
            receipt.dropped_uidls += self.import_step(step, mailbox, pending).await?;
        }
        Ok(receipt)
    }

    async fn upload(&self, message: ImportedMessage) -> Result<(Option<Uid>, NewMessage), StoreError> {
        let new = NewMessage {
            body: self
                .upload_body(&message.bytes)
                .await
                .map_err(StoreError::into_upload_error)?,
            flags: message.flags,
            date: message.date,
            pop3: message.uidl.map(|uidl| Pop3Identity { uidl, order: None }),
        };
        Ok((message.uid, new))
    }

    async fn upload_body(&self, bytes: &[u8]) -> Result<Body, StoreError> {
        let mut writer = self.store().body_writer([self.group()]);
        for piece in bytes.chunks(replication::PIECE_BYTES) {
            writer.push(piece).await?;
        }
        let mut body = writer.finish().await?;
        if let Some((_, upload)) = body.make_upload(self.group()) {
            upload.await?;
        }
        Ok(body)
    }

    async fn import_step(
        &self,
        step: &mut u64,
        mailbox: MailboxId,
        uploaded: Vec<(Option<Uid>, NewMessage)>,
    ) -> Result<u32, StoreError> {
        let items = uploaded.iter().map(|(uid, message)| Ok((*uid, message.item()?.0)));
        let command = ImportMessages {
            account: self.id(),
            step: *step,
            mailbox,
            seed: IdSeed::random(),
            messages: items.collect::<Result<_, StoreError>>()?,
        };
        let bodies = Vec::from_iter(uploaded.iter().map(|(_, message)| &message.body));
        let dropped_uidls = self.run_with(command, None, &bodies, COMMAND_TIMEOUT).await?;
        *step += 1;
        Ok(dropped_uidls)
    }

    /// Runs [`UpdateImported`] for any number of messages, and advances `step`. Undelete does not get the expunged ones: they
    /// are copies, which the old server has moved or deleted.
    ///
    /// # Errors
    /// As for [`Account::import`].
    pub async fn update_imported(
        &self,
        step: &mut u64,
        mailbox: MailboxId,
        mut changes: &[(Uid, Option<FlagSet>)],
    ) -> Result<(), StoreError> {
        while !changes.is_empty() {
            let sizes = changes.iter().map(|(_, flags)| flags.as_ref().map_or(0, flag_bytes));
            let messages = changes.split_off(..fitting_count(sizes.take(MESSAGES_PER_COMMAND)));
            let command = UpdateImported {
                account: self.id(),
                step: *step,
                mailbox,
                messages: messages.unwrap_or_default().to_vec(),
                retains_deleted: false,
            };
            self.run(command, None).await?;
            *step += 1;
        }
        Ok(())
    }

    /// Runs [`FinishImport`], and advances `step`.
    ///
    /// # Errors
    /// As for [`Account::import`].
    pub async fn finish_import(
        &self,
        step: &mut u64,
        mailboxes: Vec<(MailboxId, u32)>,
        keeps_reservation: bool,
    ) -> Result<(), StoreError> {
        let command = FinishImport {
            account: self.id(),
            step: *step,
            mailboxes,
            keeps_reservation,
        };
        self.run(command, None).await?;
        *step += 1;
        Ok(())
    }
}

/// How many items with these variable sizes go into the next entry: at least one. Half of the entry is left for their fixed fields.
pub(super) fn fitting_count(sizes: impl Iterator<Item = usize>) -> usize {
    let totals = sizes.scan(0, |total, size| {
        *total += size;
        Some(*total)
    });
    totals.take_while(|total| *total <= APPEND_BYTES_MAX / 2).count().max(1)
}
