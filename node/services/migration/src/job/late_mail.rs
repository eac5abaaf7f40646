//! Fetches the mail that reaches the old server after the switch, and ends the migration.
//!
//! Invariant: the migration ends only after a comparison has found every message of the old server, apart from as many as the
//! administrator has accepted as missing at the switch, and those that the owner seems to have deleted. The tool names both kinds
//! afterwards.

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::{CopyResult, TransferReport};
use mail_model::{MailboxName, Uid, UidValidity};
use mail_transfer::{
    AbsentMessage, CopyOptions, Error, FolderMap, MISSING_RIGHTS, Mirror, Progress, Report, Sameness, Verifier,
    name_folders, read_view_ends,
};

use super::Job;
use crate::cursors::{Cursors, has_gone_back};
use crate::limits::FINISH_ROUNDS_MAX;
use crate::rights::migrate_rights;
use crate::verify::compare_with_old_server;

impl Job<'_> {
    /// Mail still reaches the old server from queues, and from its own users and programs.
    pub(super) async fn fetch_late_mail(&mut self, copy: &mut CopyResult) -> Result<(), Error> {
        if has_gone_back(self.endpoint, copy).await? {
            tracing::warn!(account = %self.account, "account has lost migrated mail in a recovery, fetching it again");
            // This is recorded first, because fetching raises the import step again.
            copy.cursors.clear();
            self.record_copy(copy.clone()).await?;
        }
        let mut cursors = Cursors::from_record(copy);
        // Without cursors all mail is read again, so it is matched as at the switch, and what was unreadable then may still be.
        let (mut options, mut accepted_missing) = (CopyOptions::default(), copy.missing);
        if !copy.cursors.is_empty() {
            // A message that the owner has sent to a list comes back with the identity of the copy in Sent.
            (options.sameness, accepted_missing) = (Sameness::Bytes, 0);
        }
        let (report, on_old_server) = self.merge_new_mail(None, options, &mut cursors).await?;
        if report.missing_count > accepted_missing
            && let Some(first) = report.missing.first()
        {
            return Err(Error::Permanent(format!(
                "late mail cannot be fetched ({first}); if the old server cannot be repaired, holdfast migrate stop ends the migration"
            )));
        }
        // An earlier attempt may have added the present ones. A message that has only moved on the old server does not count.
        let fetched = copy.messages + report.sum(|folder| folder.added + folder.present);
        copy.messages = fetched.min(on_old_server).max(copy.messages);
        copy.import_step = self.import_step().await?;
        copy.cursors = cursors.into_record();
        Ok(())
    }

    pub(super) async fn finish(&mut self, mut copy: CopyResult) -> Result<(), Error> {
        let (mut verifier, progress) = (Verifier::default(), Progress::default());
        let missing = |cause: String| Error::Permanent(format!("mail may be missing ({cause})"));
        for round in 1.. {
            self.fetch_late_mail(&mut copy).await?;
            let cursors = Cursors::from_record(&copy);
            let comparing = compare_with_old_server(&mut verifier, self.source, self.endpoint, Some(&copy), &progress);
            let (mut comparison, hidden) = comparing.await?;
            if let Some(cause) = hidden {
                return Err(missing(cause));
            }
            // Undelete may no longer have what the owner has deleted since the switch, and that must not come back. The record
            // counts the messages that the account has had. If the old server has no more below its cursors, none of them is new.
            let is_intact = !has_gone_back(self.endpoint, &copy).await? && comparison.damaged == 0;
            let is_unread = |message: &&AbsentMessage| !message.is_in_view && !cursors.has_passed(message);
            let unread = comparison.absent.iter().filter(is_unread).count() as u64;
            if is_intact && comparison.messages - unread <= copy.messages {
                comparison.count_as_deleted(|message| cursors.has_passed(message));
            }
            if comparison.absent.is_empty() || round == FINISH_ROUNDS_MAX {
                match comparison
                    .missing()
                    .next()
                    .filter(|_| comparison.missing_count() > copy.missing)
                {
                    Some(first) => return Err(missing(first)),
                    None => break,
                }
            }
            // The old server has hidden these for a while. The others have just arrived, and are late mail.
            comparison.absent.retain(|message| cursors.has_passed(message));
            copy.messages += Mirror::add_absent(self.source, self.endpoint, &comparison.absent).await?;
        }
        self.fetch_scripts_again(&copy).await?;
        self.fetch_rights_again(&copy).await?;
        self.report(TransferReport::Finished).await
    }

    /// Grantees may have got their accounts since the switch. If that has left rights behind, the tool compares them afterwards.
    async fn fetch_rights_again(&mut self, copy: &CopyResult) -> Result<(), Error> {
        let outcome = Box::pin(migrate_rights(
            self.directory,
            &self.endpoint.account,
            self.source,
            false,
        ))
        .await;
        if copy.missing > 0 || copy.notes.iter().any(|note| note.starts_with(MISSING_RIGHTS)) {
            return Ok(());
        }
        match outcome?.missing.first() {
            Some(first) => Err(Error::Permanent(format!("rights may be missing ({first})"))),
            None => Ok(()),
        }
    }

    /// Merges what the folders with these names, or all folders, have beyond their cursors, and advances the cursors. Also returns
    /// how many messages they have in all, without views.
    pub(super) async fn merge_new_mail(
        &mut self,
        names: Option<&BTreeSet<MailboxName>>,
        mut options: CopyOptions,
        cursors: &mut Cursors,
    ) -> Result<(Report, u64), Error> {
        let (catalog, mut total) = (self.source.catalog().await?, 0);
        if options.view_ends.is_none() {
            options.view_ends = Some(read_view_ends(self.source, &catalog, &FolderMap::default()).await?);
        }
        let only = options.only.insert(BTreeMap::new());
        let mut folders = name_folders(&catalog.folders, &FolderMap::default());
        folders.retain(|folder| names.is_none_or(|names| names.contains(&folder.name)));
        for folder in folders {
            let cursor = cursors.get(&folder.name);
            let (numbers, count) = match self.source.status(folder.index).await {
                // The comparison reports it.
                Err(Error::UnreadableFolder(_)) if cursor.is_none() => continue,
                status => status?,
            };
            if catalog.folders[folder.index].view.is_none() {
                total += u64::from(count);
            }
            let cursor = cursor.filter(|(uid_validity, _)| *uid_validity == numbers.uid_validity);
            let from = cursor.and_then(|(_, uid_next)| Uid::new(uid_next));
            if from != Some(numbers.uid_next) {
                // A server that went back to a backup uses UIDs again.
                let from = from.filter(|from| *from < numbers.uid_next);
                only.insert(folder.name, from.unwrap_or(Uid::MIN));
            }
        }
        let report = Mirror::merge(self.source, self.endpoint, &options).await?;
        for folder in &report.folders {
            if let Some(uid_validity) = folder.uid_validity.and_then(UidValidity::new)
                && let Ok(name) = MailboxName::new(&folder.name)
            {
                cursors.set(&name, uid_validity, folder.uid_next);
            }
        }
        Ok((report, total))
    }
}
