//! Restores (DESIGN D31): copies mail from a past state of an account, served by a read-only mail store, into a live account.
//!
//! Invariants
//! - A message is identified by its EMAILID, which a restore preserves. An interrupted caller can select again and resume.
//! - A restore only adds. Before each entry it reserves the space that the entry takes.

mod bodies;
mod collections;
mod held;
mod identities;
mod lost_commands;
mod lost_hold;
mod lost_writes;
mod mailing_list;
mod metadata;
mod moved_bodies;
mod outbound_keys;
mod queues;
mod revoked_grants;
pub mod scripts;
mod select;
mod size;
mod unreadable;

use std::collections::BTreeMap;

use mail_model::{FlagSet, GroupId, Keyword, Level, MailboxId, SystemFlags, Uid};

pub use self::collections::MissingItems;
pub use self::held::RestoredHeld;
pub use self::lost_commands::LostCommands;
pub use self::lost_writes::LostWrites;
pub use self::metadata::RestoredEntries;
use self::moved_bodies::MovedBodies;
pub use self::outbound_keys::OutboundKeys;
pub use self::revoked_grants::RevokedGrant;
pub use self::select::{RestoreError, RestoreFilter, RestoreFolder, RestoreMode, RestoreSelection};
pub use self::size::RestoreSpace;
pub use self::unreadable::Unreadable;
use super::{Account, ErrorClass, Freshness, Mailstore, StoreError};
use crate::command::{RestoreMailbox, RestoreMessages, RestoredItem};
use crate::id::RestoreStep;
use crate::limits::{
    APPEND_BYTES_MAX, APPEND_ITEM_BYTES, DETAILS_PER_QUERY, RESTORE_ATTEMPTS_MAX, RESTORE_RETRY_DELAY,
    RESTORE_STEP_BYTES,
};
use crate::query::Details;
use crate::record::{Amount, Snooze};
use crate::state::{BodySource, INBOX};

/// What one entry of a restore has done.
#[derive(Debug, Default)]
pub struct RestoreProgress {
    /// The index of its folder in the selection.
    pub folder: usize,
    /// The messages restored.
    pub restored: Amount,
    /// Messages without an intact body in the backup.
    pub missing_bodies: Vec<Details>,
}

/// The restore of one folder.
struct FolderRestore<'r> {
    backup: &'r Account,
    account: &'r Account,
    target_mailbox: MailboxId,
    keywords: Vec<Keyword>,
    /// Flags to clear. In a live mailbox, the next EXPUNGE would remove a message with `\Deleted` again.
    cleared_flags: SystemFlags,
    /// That of the selection.
    snooze_targets: Option<&'r BTreeMap<MailboxId, MailboxId>>,
}

impl Mailstore {
    /// Whether a group is known to have reached [`Level::BACKUP`].
    #[must_use]
    pub fn supports_restore(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::BACKUP
    }

    /// Whether a group is known to have the level from which JMAP shows restored folders.
    #[must_use]
    pub fn shows_restored_in_jmap(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::RESTORED_FOLDERS_IN_JMAP
    }
}

impl Account {
    /// Restores what [`Account::select_to_restore`] found in `backup`. Calls `progress` after each entry, including an entry that
    /// only creates a folder. Cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`]; `OtherRestore` if another restore has added messages since the selection, `NoSpace` if `space`
    /// refuses an entry.
    pub async fn restore(
        &self,
        backup: &Account,
        selection: &RestoreSelection,
        space: &mut impl RestoreSpace,
        mut progress: impl FnMut(RestoreProgress),
    ) -> Result<(), StoreError> {
        let (mut previous_step, restored_folder) = (selection.previous_step, selection.restored_folder);
        let mut moved_bodies = MovedBodies::default();
        for (folder_index, folder) in selection.folders.iter().enumerate() {
            if folder.exists && folder.uids.is_empty() && restored_folder.is_none() {
                continue;
            }
            let create_command = RestoreMailbox {
                account: self.id(),
                name: folder.target.clone(),
                subscribes: folder.was_subscribed && restored_folder.is_none(),
                restored_folder,
            };
            let restoring = FolderRestore {
                backup,
                account: self,
                target_mailbox: with_retries(|| self.run(create_command.clone(), None)).await?,
                keywords: backup.mailbox(folder.id, Freshness::Seen).await?.keywords,
                cleared_flags: restored_folder.map_or(SystemFlags::DELETED, |_| SystemFlags::NONE),
                snooze_targets: selection.snooze_targets.as_ref(),
            };
            progress(RestoreProgress {
                folder: folder_index,
                ..RestoreProgress::default()
            });
            for uids in folder.uids.chunks(DETAILS_PER_QUERY) {
                let mut remaining_uids = uids;
                while !remaining_uids.is_empty() {
                    let mut messages = backup.next_details(folder.id, &mut remaining_uids, true).await?;
                    while !messages.is_empty() {
                        let batch: Vec<_> = messages.drain(..restoring.batch_len(&messages)).collect();
                        let located = moved_bodies.locate(self, folder.id, &batch).await?;
                        let bytes = with_retries(|| self.bytes_to_store(&located)).await?;
                        space.reserve(self.group(), bytes).await.map_err(StoreError::NoSpace)?;
                        let step = RestoreStep::random();
                        let (restored, missing_bodies) =
                            with_retries(|| restoring.step(&batch, &located, previous_step, step)).await?;
                        previous_step = Some(step);
                        progress(RestoreProgress {
                            folder: folder_index,
                            restored,
                            missing_bodies,
                        });
                    }
                }
            }
        }
        Ok(())
    }

    /// Fetches details for a prefix of `remaining_uids`, and advances that slice. The slice must hold at most
    /// [`DETAILS_PER_QUERY`] ascending UIDs.
    async fn next_details(
        &self,
        mailbox: MailboxId,
        remaining_uids: &mut &[Uid],
        structure: bool,
    ) -> Result<Vec<Details>, StoreError> {
        let (found, has_more) = self.details(mailbox, remaining_uids, structure).await?;
        *remaining_uids = match found.last().filter(|_| has_more) {
            Some(last) => &remaining_uids[remaining_uids.partition_point(|uid| *uid <= last.summary.uid)..],
            None => &[],
        };
        Ok(found)
    }
}

impl FolderRestore<'_> {
    fn flags(&self, message: &Details) -> FlagSet {
        let hot = &message.summary.hot;
        let keywords = hot.keywords.iter().filter_map(|number| self.keywords.get(number));
        FlagSet {
            system: hot.flags.without(self.cleared_flags),
            keywords: keywords.cloned().collect(),
        }
    }

    fn snooze(&self, message: &Details) -> Option<Snooze> {
        let snooze = message.cold.snooze.filter(Snooze::is_pending)?;
        let target = self.snooze_targets?.get(&snooze.target).copied().unwrap_or(INBOX);
        Some(Snooze { target, ..snooze })
    }

    /// How many of these messages go into the next entry: one at least.
    fn batch_len(&self, messages: &[Details]) -> usize {
        let (mut entry_bytes, mut body_bytes) = (0, 0);
        let fits = |message: &&Details| {
            let keywords = self.flags(message).keywords;
            entry_bytes += keywords.iter().map(|word| word.as_str().len() + 4).sum::<usize>();
            entry_bytes += message.summary.structure.as_ref().map_or(0, |row| row.bytes.len());
            entry_bytes += APPEND_ITEM_BYTES + message.cold.prefix.len();
            body_bytes += message.body.facts.size;
            entry_bytes <= APPEND_BYTES_MAX && body_bytes <= RESTORE_STEP_BYTES
        };
        messages.iter().take_while(fits).count().max(1)
    }

    /// Runs one entry with its bodies. Returns what was restored and what the backup lacks. Safe to retry.
    async fn step(
        &self,
        messages: &[Details],
        located: &[Details],
        previous_step: Option<RestoreStep>,
        step: RestoreStep,
    ) -> Result<(Amount, Vec<Details>), StoreError> {
        // If the account moves meanwhile, the next attempt finds its bodies in the new group.
        let account = self.account.reopened();
        let sources = account.body_sources(self.backup, messages, located).await?;
        let (mut items, mut restored, mut missing_bodies) = (Vec::new(), Amount::default(), Vec::new());
        for (message, source) in messages.iter().zip(sources) {
            match source {
                Some(source) => {
                    items.push(self.item(message, source));
                    restored = restored.plus(Amount::of(&message.summary.hot));
                }
                None => missing_bodies.push(message.clone()),
            }
        }
        let command = RestoreMessages {
            account: self.account.id(),
            mailbox: self.target_mailbox,
            previous_step,
            step,
            messages: items,
        };
        account.run(command, None).await?;
        Ok((restored, missing_bodies))
    }

    fn item(&self, message: &Details, source: BodySource) -> RestoredItem {
        let (hot, cold) = (&message.summary.hot, &message.cold);
        RestoredItem {
            source,
            prefix: cold.prefix.clone(),
            flags: self.flags(message),
            date: hot.date,
            email: cold.email,
            thread: cold.thread,
            downgraded_size: hot.has_downgrade.then_some(hot.pop3_size),
            snooze: self.snooze(message),
        }
    }
}

/// Retries an idempotent step, so that a long restore survives a leader change or a broken connection to the backup.
async fn with_retries<T, F: Future<Output = Result<T, StoreError>>>(step: impl Fn() -> F) -> Result<T, StoreError> {
    for _ in 1..RESTORE_ATTEMPTS_MAX {
        match step().await {
            Err(error) if matches!(error.class(), ErrorClass::Temporary | ErrorClass::Uncertain) => {
                tracing::debug!(%error, "a restore step failed, will retry");
                tokio::time::sleep(RESTORE_RETRY_DELAY).await;
            }
            outcome => return outcome,
        }
    }
    step().await
}
