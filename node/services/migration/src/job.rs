//! One turn of work on one migrating account: a background copy, the switch, or fetching late mail.
//!
//! Invariants
//! - The directory has all state. A job that is cancelled anywhere is continued by the next one, on any node.
//! - The account is served here only after a copy that began when no session was passed to the old server any more.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_directory::{
    ChangeTransfer, CopyResult, Directory, Read, Stage, Transfer, TransferReport, TransferRequest, TransferStep,
};
use mail_model::{AccountId, MailboxName, Uid, UidValidity};
use mail_transfer::source::{ImapSource, LiveSource, Source};
use mail_transfer::{CopyOptions, Error, FolderMap, Mirror, MirrorOutcome, Report, name_folders};
use mailstore::Mailstore;
use node_base::clock::now_ms;
use tokio::time::{sleep, timeout};

use crate::endpoint::LocalEndpoint;
use crate::limits::{
    COPY_RECORD_INTERVAL_MS, MIGRATION_NOTE_BYTES_MAX, MIGRATION_NOTES_MAX, SWITCH_ATTEMPTS_MAX, SWITCH_GRACE_PERIOD,
    SWITCH_RETRY_DELAY, SWITCH_TIMEOUT,
};
use crate::old_server::{OldServerAccess, temporary};

/// The services that jobs use.
#[derive(Clone)]
pub(crate) struct JobContext {
    pub(crate) directory: Directory,
    pub(crate) store: Mailstore,
    pub(crate) old_server: Arc<OldServerAccess>,
}

/// How far each folder has been read, by the hash of its name.
type Cursors = BTreeMap<u64, (UidValidity, u32)>;

struct Job<'j> {
    directory: &'j Directory,
    account: AccountId,
    transfer: &'j Transfer,
    endpoint: &'j LocalEndpoint,
    source: ImapSource,
    mirror: &'j mut Mirror,
}

/// Does what the account's stage asks for, and records the result. `mirror` only saves work.
pub(crate) async fn run(context: &JobContext, account: AccountId, mirror: &mut Option<Mirror>) {
    for attempt in 1.. {
        let Ok(Some(summary)) = context.directory.transfer(account, Read::Fresh).await else {
            return;
        };
        let transfer = &summary.transfer;
        if transfer.stage == Stage::Importing {
            return;
        }
        let endpoint = LocalEndpoint {
            account: context.store.account(account, summary.group),
            has_import_level: true,
        };
        mirror.take_if(|mirror| mirror.id() != transfer.id);
        let working = async {
            let mut job = Job {
                directory: &context.directory,
                account,
                transfer,
                endpoint: &endpoint,
                source: context.old_server.source(&transfer.login).await?,
                mirror: mirror.get_or_insert_with(|| Mirror::new(transfer.id)),
            };
            job.run().await?;
            job.source.close().await;
            Ok(())
        };
        match working.await {
            Ok(()) => return,
            Err(Error::Temporary(_)) if attempt < SWITCH_ATTEMPTS_MAX => sleep(SWITCH_RETRY_DELAY).await,
            Err(error) => return record_failure(&context.directory, account, transfer, &error).await,
        }
    }
}

async fn record_failure(directory: &Directory, account: AccountId, transfer: &Transfer, error: &Error) {
    let error = shortened(error.to_string());
    if transfer.request.is_some() || transfer.error.as_ref() != Some(&error) {
        tracing::warn!(%account, error, "failed to copy an account from the old server, will retry");
        let step = TransferStep::Report(transfer.id, TransferReport::Failed(error));
        if let Err(error) = directory.change(ChangeTransfer { account, step }).await {
            tracing::debug!(%account, %error, "failed to record the failure of a migration");
        }
    }
}

impl Job<'_> {
    async fn run(&mut self) -> Result<(), Error> {
        match (self.transfer.stage, self.transfer.request) {
            (Stage::Switched, _) => self.fetch_late_mail().await,
            (_, Some(request)) => self.switch(request == TransferRequest::SwitchDespiteMissing).await,
            (_, None) => {
                let mut outcome = self.mirror.pass(&mut self.source, self.endpoint, false).await?;
                let to_merge = outcome.to_merge.iter();
                let notes =
                    to_merge.map(|name| format!("{name} has mail of its own here, and is merged at the switch"));
                outcome.report.notes.extend(notes);
                self.record_copy(result(outcome.messages, &[outcome.report], Cursors::new()))
                    .await
            }
        }
    }

    async fn switch(&mut self, accepts_missing: bool) -> Result<(), Error> {
        let check = |reports: &[Report]| match reports.iter().flat_map(|report| &report.missing).next() {
            Some(first) if !accepts_missing => Err(Error::Permanent(format!("mail would be missing ({first})"))),
            _ => Ok(()),
        };
        // Most of the work is done while the owner can still read mail.
        let mut cursors = Cursors::new();
        let first = self.mirror.pass(&mut self.source, self.endpoint, false).await?;
        let merged = self.merge_unmirrored(&first, &mut cursors).await?;
        check(&[first.report, merged.clone()])?;

        self.report(TransferReport::Paused).await?;
        sleep(SWITCH_GRACE_PERIOD).await;
        let last_copy = async {
            let last = self.mirror.pass(&mut self.source, self.endpoint, true).await?;
            let merged_last = self.merge_unmirrored(&last, &mut cursors).await?;
            Ok::<_, Error>((last, merged_last))
        };
        let timed_out = |_| Error::Permanent("the last copy took too long".to_owned());
        let (last, merged_last) = timeout(SWITCH_TIMEOUT, last_copy).await.map_err(timed_out)??;
        let mirrored = last.mirrored.iter();
        cursors.extend(
            mirrored.map(|(name, (uid_validity, uid_next))| (name_hash(name), (*uid_validity, uid_next.get()))),
        );
        let mut reports = [last.report, merged, merged_last];
        let note = |name| format!("{name} was merged, so it still has what was deleted on the old server");
        reports[0].notes.extend(last.to_merge.iter().map(note));
        check(&reports)?;
        self.report(TransferReport::Switched(result(last.messages, &reports, cursors)))
            .await?;
        tracing::info!(account = %self.account, "account switched from the old server");
        Ok(())
    }

    /// The old server decides on flags, because the owner has been working there. Nothing is removed.
    async fn merge_unmirrored(&mut self, outcome: &MirrorOutcome, cursors: &mut Cursors) -> Result<Report, Error> {
        if outcome.to_merge.is_empty() {
            return Ok(Report::default());
        }
        let options = CopyOptions {
            keeps_numbers: true,
            includes_deleted: true,
            copies_flags: true,
            ignored: outcome.mirrored.keys().cloned().collect(),
            ..CopyOptions::default()
        };
        self.merge_new_mail(Some(&outcome.to_merge), options, cursors).await
    }

    /// Mail still reaches the old server from queues, and from its own users and programs.
    async fn fetch_late_mail(&mut self) -> Result<(), Error> {
        let mut copy = self.transfer.copy.clone().unwrap_or_default().0;
        let mut cursors = Cursors::from_iter(
            copy.cursors
                .iter()
                .map(|(name, uid_validity, uid_next)| (*name, (*uid_validity, *uid_next))),
        );
        // A message that the owner has sent to a list comes back with the identity of the copy in Sent.
        let options = CopyOptions {
            needs_same_bytes: true,
            ..CopyOptions::default()
        };
        let report = self.merge_new_mail(None, options, &mut cursors).await?;
        if let Some(first) = report.missing.first() {
            return Err(Error::Permanent(format!("late mail cannot be fetched ({first})")));
        }
        if self.transfer.request.is_some() {
            return self.report(TransferReport::Finished).await;
        }
        copy.messages += report.sum(|folder| folder.added);
        copy.cursors = flatten(cursors);
        self.record_copy(copy).await
    }

    /// Merges what the folders with these names, or all folders, have beyond their cursors, and advances the cursors.
    async fn merge_new_mail(
        &mut self,
        names: Option<&BTreeSet<MailboxName>>,
        mut options: CopyOptions,
        cursors: &mut Cursors,
    ) -> Result<Report, Error> {
        let only = options.only.insert(BTreeMap::new());
        let folders = name_folders(&self.source.catalog().await?.folders, &FolderMap::default());
        for folder in folders
            .into_iter()
            .filter(|folder| names.is_none_or(|names| names.contains(&folder.name)))
        {
            let cursor = cursors.get(&name_hash(&folder.name));
            let numbers = match self.source.status(folder.index).await {
                // The switch has reported it, and no new mail arrives in it.
                Err(Error::UnreadableFolder(_)) if cursor.is_none() => continue,
                status => status?.0,
            };
            let cursor = cursor.filter(|(uid_validity, _)| *uid_validity == numbers.uid_validity);
            match cursor.and_then(|(_, uid_next)| Uid::new(*uid_next)) {
                Some(from) if from == numbers.uid_next => {}
                // A server that went back to a backup uses UIDs again.
                from => drop(only.insert(
                    folder.name,
                    from.filter(|from| *from < numbers.uid_next).unwrap_or(Uid::MIN),
                )),
            }
        }
        let report = Mirror::merge(&mut self.source, self.endpoint, &options).await?;
        cursors.extend(report.folders.iter().filter_map(|folder| {
            let uid_validity = UidValidity::new(folder.uid_validity?)?;
            Some((
                name_hash(&MailboxName::new(&folder.name).ok()?),
                (uid_validity, folder.uid_next),
            ))
        }));
        Ok(report)
    }

    async fn record_copy(&self, copy: CopyResult) -> Result<(), Error> {
        let is_recorded =
            |(recorded, time_ms): &(CopyResult, u64)| *recorded == copy && now_ms() < time_ms + COPY_RECORD_INTERVAL_MS;
        match self.transfer.error.is_none() && self.transfer.copy.as_ref().is_some_and(is_recorded) {
            true => Ok(()),
            false => self.report(TransferReport::Copied(self.transfer.stage, copy)).await,
        }
    }

    async fn report(&self, report: TransferReport) -> Result<(), Error> {
        let (account, step) = (self.account, TransferStep::Report(self.transfer.id, report));
        self.directory
            .change(ChangeTransfer { account, step })
            .await
            .map(drop)
            .map_err(temporary)
    }
}

fn result(mirrored_messages: u64, reports: &[Report], cursors: Cursors) -> CopyResult {
    let mut notes = Vec::from_iter(reports.iter().flat_map(|report| report.missing.clone()));
    let renumbered = reports
        .iter()
        .flat_map(|report| &report.folders)
        .filter(|folder| !folder.has_source_numbers);
    notes.extend(renumbered.map(|folder| {
        format!(
            "{} keeps its own numbers, so mail clients download it again",
            folder.name
        )
    }));
    notes.extend(reports.iter().flat_map(|report| report.notes.clone()));
    let mut seen = BTreeSet::new();
    notes.retain(|note| seen.insert(note.clone()));
    CopyResult {
        messages: mirrored_messages
            + reports
                .iter()
                .map(|report| report.sum(|folder| folder.messages))
                .sum::<u64>(),
        missing: reports.iter().map(|report| report.missing_count).sum(),
        notes: notes.into_iter().take(MIGRATION_NOTES_MAX).map(shortened).collect(),
        cursors: flatten(cursors),
    }
}

fn flatten(cursors: Cursors) -> Vec<(u64, UidValidity, u32)> {
    cursors
        .into_iter()
        .map(|(name, (uid_validity, uid_next))| (name, uid_validity, uid_next))
        .collect()
}

fn name_hash(name: &MailboxName) -> u64 {
    let hash = blake3::hash(name.as_str().as_bytes());
    u64::from_le_bytes(std::array::from_fn(|index| hash.as_bytes()[index]))
}

fn shortened(mut text: String) -> String {
    text.truncate(text.floor_char_boundary(MIGRATION_NOTE_BYTES_MAX));
    text
}
