//! The requests that change an account.

use mail_model::{FlagSet, MailboxId, ModSeq, SpecialUse, Uid};
use mail_transfer::protocol::{Added, Message, NewFolder, Reply};
use mailstore::StoreError;
use mailstore::command::SourceNumbers;
use mailstore::front::{Freshness, ImportedMessage};
use mailstore::limits::KEYWORDS_PER_MESSAGE;

use super::LocalEndpoint;

impl LocalEndpoint {
    pub(super) async fn prepare(&self, folder: NewFolder) -> Result<Reply, StoreError> {
        let numbers = folder.numbers.map(|numbers| SourceNumbers {
            uid_validity: numbers.uid_validity,
            uid_next: numbers.uid_next.get(),
            highest_modseq: numbers.highest_modseq.unwrap_or(ModSeq(0)),
            migration: folder.migration,
        });
        let target = self
            .account
            .prepare_import(folder.name.clone(), folder.is_subscribed, numbers)
            .await?;
        if let Some(special) = folder.special_use
            && self.is_use_free(special, target.mailbox).await?
        {
            match self.account.assign_special_use(special, Some(folder.name)).await {
                // For example, the folder is below Trash.
                Err(StoreError::Rejected(_)) => {}
                assigned => assigned?,
            }
        }
        Ok(Reply::Prepared(target.mailbox, target.keeps_numbers))
    }

    /// Whether the use belongs to no folder, or to another one that has never had a message.
    async fn is_use_free(&self, special: SpecialUse, wanted_by: MailboxId) -> Result<bool, StoreError> {
        let list = self.account.list(Freshness::Seen).await?;
        let holder = list
            .mailboxes
            .iter()
            .find(|info| list.uses_of(info).any(|other| other == special));
        Ok(holder.is_none_or(|holder| holder.id != wanted_by && holder.uid_next == 1))
    }

    pub(super) async fn add(
        &self,
        mut step: u64,
        folder: MailboxId,
        keeps_numbers: bool,
        messages: Vec<Message>,
    ) -> Result<Added, StoreError> {
        let with_keywords = messages
            .iter()
            .map(|message| &message.entry.flags.keywords)
            .filter(|keywords| !keywords.is_empty());
        let wanted_keywords = Vec::from_iter(with_keywords.cloned());
        let imported = messages
            .into_iter()
            .map(|Message { entry, uidl, bytes }| ImportedMessage {
                uid: keeps_numbers.then_some(entry.uid),
                flags: within_limit(entry.flags),
                date: entry.date,
                // Another message may have had the UIDL here (DESIGN M9).
                uidl: uidl.filter(|_| keeps_numbers),
                bytes: bytes.into(),
            });
        let receipt = self.account.import(&mut step, folder, imported.collect()).await?;
        metrics::counter!("holdfast_imported_messages_total").increment(receipt.hashes.len() as u64);
        let registered = self.account.mailbox(folder, Freshness::Seen).await?.keywords;
        let incomplete = wanted_keywords.iter().filter(|wanted| {
            wanted.len() > KEYWORDS_PER_MESSAGE || !wanted.iter().all(|keyword| registered.contains(keyword))
        });
        Ok(Added {
            step,
            hash: blake3::hash(receipt.hashes.as_flattened()).into(),
            dropped_uidls: receipt.dropped_uidls,
            with_dropped_keywords: incomplete.count().try_into().unwrap_or(u32::MAX),
        })
    }

    pub(super) async fn update(
        &self,
        mut step: u64,
        folder: MailboxId,
        changes: Vec<(Uid, Option<FlagSet>)>,
    ) -> Result<u64, StoreError> {
        let changes = Vec::from_iter(changes.into_iter().map(|(uid, flags)| (uid, flags.map(within_limit))));
        self.account.update_imported(&mut step, folder, &changes).await?;
        Ok(step)
    }
}

fn within_limit(mut flags: FlagSet) -> FlagSet {
    flags.keywords.truncate(KEYWORDS_PER_MESSAGE);
    flags
}
