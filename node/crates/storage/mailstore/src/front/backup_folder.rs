//! Copies a mailbox into a hidden folder that expires, before a merge changes it (incident i14). The copy is a
//! [restored mailbox](crate::state): it shares the bodies, and no quota counts it.

use mail_model::{MailboxId, MailboxName, Uid};

use super::append::flag_bytes;
use super::import::fitting_count;
use super::{Account, Freshness, MailboxView, SelectMode, StoreError};
use crate::command::{RestoreMailbox, RestoreMessages, RestoredFolderOptions, RestoredItem};
use crate::id::{RestoreStep, Snapshot};
use crate::query::{Details, GetRestores};
use crate::state::BodySource;

impl Account {
    /// Copies all messages of `mailbox` to `copy`, whose top level expires after `lifetime_ms`. A repeated call completes the copy.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn back_up_mailbox(
        &self,
        mailbox: MailboxId,
        copy: MailboxName,
        lifetime_ms: u64,
    ) -> Result<(), StoreError> {
        let (account, target) = (self.id(), self.backup_target(copy, lifetime_ms).await?);
        let mut previous_step = self.query(Freshness::Latest, GetRestores { account }).await?.last_step;
        let copied = self.mailbox(target, Freshness::Seen).await?.info.messages as usize;
        let view = self.select_without_recent(mailbox, SelectMode::ReadOnly).await?;
        let uids: Vec<Uid> = view.entries().iter().skip(copied).map(|entry| entry.uid).collect();
        let mut remaining = &uids[..];
        while !remaining.is_empty() {
            let (mut page, has_more) = self.details(mailbox, remaining, false).await?;
            let mut messages = Vec::from_iter(page.iter().map(|details| copy_of(details, &view)));
            let count = fitting_count(messages.iter().map(|item| item.prefix.len() + flag_bytes(&item.flags)));
            let is_last = !has_more && count >= page.len();
            page.truncate(count);
            messages.truncate(count);
            remaining = match page.last() {
                _ if is_last => &[],
                Some(last) => &remaining[remaining.partition_point(|uid| *uid <= last.summary.uid)..],
                None => remaining.get(crate::limits::DETAILS_PER_QUERY..).unwrap_or_default(),
            };
            let step = RestoreStep::random();
            let command = RestoreMessages {
                account,
                mailbox: target,
                previous_step: previous_step.replace(step),
                step,
                messages,
            };
            self.run(command, None).await?;
        }
        Ok(())
    }

    async fn backup_target(&self, name: MailboxName, lifetime_ms: u64) -> Result<MailboxId, StoreError> {
        let top = blake3::hash(name.leaves().next().unwrap_or_default().as_bytes());
        let options = RestoredFolderOptions {
            snapshot: Snapshot(std::array::from_fn(|index| top.as_bytes()[index])),
            lifetime_ms,
            is_visible: false,
        };
        let command = RestoreMailbox {
            account: self.id(),
            name,
            subscribes: false,
            restored_folder: Some(options),
        };
        self.run(command, None).await
    }
}

fn copy_of(details: &Details, view: &MailboxView) -> RestoredItem {
    let (hot, cold) = (&details.summary.hot, &details.cold);
    RestoredItem {
        source: BodySource::Stored { body: hot.body },
        prefix: cold.prefix.clone(),
        flags: hot.flag_set(view.keywords()),
        date: hot.date,
        email: cold.email,
        thread: cold.thread,
        downgraded_size: hot.has_downgrade.then_some(hot.pop3_size),
        snooze: None,
    }
}
