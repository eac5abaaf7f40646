//! Fetches the mail that reaches the old server after the switch, and ends the migration.
//!
//! Invariant: the migration ends only after a comparison has found every message of the old server, apart from unreadable ones that
//! the administrator has accepted at the switch.

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::{CopyResult, TransferReport};
use mail_model::{MailboxName, Uid, UidValidity};
use mail_transfer::{CopyOptions, Error, FolderMap, Mirror, Progress, Report, Verifier, is_sudden_loss, name_folders};

use super::Job;
use crate::cursors::Cursors;
use crate::limits::FINISH_ROUNDS_MAX;
use crate::verify::compare_with_old_server;

impl Job<'_> {
    /// Mail still reaches the old server from queues, and from its own users and programs.
    pub(super) async fn fetch_late_mail(&mut self, copy: &mut CopyResult) -> Result<(), Error> {
        let mut cursors = Cursors::from_record(copy);
        // A message that the owner has sent to a list comes back with the identity of the copy in Sent.
        let options = CopyOptions {
            needs_same_bytes: true,
            ..CopyOptions::default()
        };
        let report = self.merge_new_mail(None, options, &mut cursors).await?;
        if let Some(first) = report.missing.first() {
            return Err(Error::Permanent(format!("late mail cannot be fetched ({first})")));
        }
        copy.messages += report.sum(|folder| folder.added);
        copy.cursors = cursors.into_record();
        Ok(())
    }

    pub(super) async fn finish(&mut self, mut copy: CopyResult) -> Result<(), Error> {
        let (mut verifier, progress, at_switch) = (Verifier::default(), Progress::default(), copy.messages);
        let missing = |cause: String| Error::Permanent(format!("mail may be missing ({cause})"));
        for round in 1.. {
            self.fetch_late_mail(&mut copy).await?;
            let comparing = compare_with_old_server(&mut verifier, self.source, self.endpoint, Some(&copy), &progress);
            let comparison = comparing.await?;
            // Late mail may be hidden with the rest.
            let (shown, lost) = (comparison.messages, at_switch.saturating_sub(comparison.messages));
            if is_sudden_loss(lost, at_switch) || shown == 0 && lost > 0 {
                return Err(missing(format!(
                    "the old server shows {shown} of its {at_switch} messages"
                )));
            }
            if comparison.unreadable.len() as u64 > copy.missing {
                return Err(missing(comparison.unreadable[0].clone()));
            }
            let cursors = Cursors::from_record(&copy);
            match comparison.absent.first() {
                None => break,
                Some(first) if round == FINISH_ROUNDS_MAX => return Err(missing(first.to_string())),
                // The old server has hidden these for a while, or they have just arrived.
                Some(_) if round > 1 || comparison.absent.iter().any(|message| cursors.has_passed(message)) => {
                    let report = Mirror::merge(self.source, self.endpoint, &CopyOptions::default()).await?;
                    copy.messages += report.sum(|folder| folder.added);
                }
                Some(_) => {}
            }
        }
        self.fetch_scripts_again().await?;
        self.report(TransferReport::Finished).await
    }

    /// Merges what the folders with these names, or all folders, have beyond their cursors, and advances the cursors.
    pub(super) async fn merge_new_mail(
        &mut self,
        names: Option<&BTreeSet<MailboxName>>,
        mut options: CopyOptions,
        cursors: &mut Cursors,
    ) -> Result<Report, Error> {
        let only = options.only.insert(BTreeMap::new());
        let mut folders = name_folders(&self.source.catalog().await?.folders, &FolderMap::default());
        folders.retain(|folder| names.is_none_or(|names| names.contains(&folder.name)));
        for folder in folders {
            let cursor = cursors.get(&folder.name);
            let numbers = match self.source.status(folder.index).await {
                // The comparison reports it.
                Err(Error::UnreadableFolder(_)) if cursor.is_none() => continue,
                status => status?.0,
            };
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
        Ok(report)
    }
}
