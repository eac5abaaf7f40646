//! Migration: makes the folders of an account equal to those of the old server, in passes while its owner works there.
//!
//! A folder is *mirrored* if it has the old server's UIDVALIDITY and only its UIDs, by this migration or by an import. Any other folder
//! has mail of its own, and is left to a [merge](Mirror::merge).
//!
//! Invariants
//! - Messages are removed only from mirrored folders, so only copies are removed.
//! - Before the last pass, no message gets a UID that the old server has not given it.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{FlagSet, MailboxId, MailboxName, Uid, UidValidity};

use crate::account::{Account, Endpoint};
use crate::copy::{CopyOptions, attempt};
use crate::error::Error;
use crate::names::{FolderMap, NamedFolder, name_folders};
use crate::progress::Progress;
use crate::protocol::{Description, Entry, Folder, NewFolder, Numbers};
use crate::report::Report;
use crate::source::{Catalog, Item, LiveSource, Problem, Selection};
use crate::writer::BatchWriter;

/// The migration of one account. It only remembers notes and which folders need no comparison, and can be dropped at any time.
#[derive(Debug)]
pub struct Mirror {
    id: u64,
    /// The numbers and the message count of each folder when it was last found to be equal.
    equal_at: BTreeMap<MailboxName, (Numbers, u32)>,
    /// The UIDLs and keywords that earlier passes could not keep.
    losses: Report,
}

/// The result of one pass.
#[derive(Debug, Default)]
pub struct MirrorOutcome {
    /// What is missing, and notes. It has no folders.
    pub report: Report,
    /// The messages in mirrored folders.
    pub messages: u64,
    /// The mirrored folders, each with its UIDVALIDITY and UIDNEXT.
    pub mirrored: BTreeMap<MailboxName, (UidValidity, Uid)>,
    /// The folders that have mail of their own here.
    pub to_merge: BTreeSet<MailboxName>,
}

/// How a mirrored folder differs from the old server's.
#[derive(Debug, Default, PartialEq, Eq)]
struct Difference {
    /// New flags, and `None` for expunged messages.
    changes: Vec<(Uid, Option<FlagSet>)>,
    lacking: BTreeSet<Uid>,
}

/// One pass in progress.
struct Pass<'p> {
    mirror: &'p mut Mirror,
    source: &'p mut dyn LiveSource,
    account: Account<'p>,
    catalog: Catalog,
    before: Description,
    /// Each mirrored folder with its UIDNEXT.
    unfinished: Vec<(MailboxId, u32)>,
    /// Messages that the old server could not send in time, and that need new UIDs.
    late: Vec<(NamedFolder, MailboxId, BTreeSet<Uid>)>,
    outcome: MirrorOutcome,
}

impl Mirror {
    /// `id` is unique to the migration.
    #[must_use]
    pub fn new(id: u64) -> Self {
        Self {
            id,
            equal_at: BTreeMap::new(),
            losses: Report::default(),
        }
    }

    /// The id of the migration.
    #[must_use]
    pub fn id(&self) -> u64 {
        self.id
    }

    /// Copies what has changed. After the last pass the account is ready for mail of its own.
    ///
    /// # Errors
    /// If the old server or the account cannot be used. The next pass continues.
    pub async fn pass(
        &mut self,
        source: &mut dyn LiveSource,
        endpoint: &dyn Endpoint,
        is_last: bool,
    ) -> Result<MirrorOutcome, Error> {
        let catalog = source.catalog().await?;
        let folders = name_folders(&catalog.folders, &FolderMap::default());
        let (account, before) = Account::open(endpoint).await?;
        let mut pass = Pass {
            mirror: self,
            source,
            account,
            catalog,
            before,
            unfinished: Vec::new(),
            late: Vec::new(),
            outcome: MirrorOutcome::default(),
        };
        std::mem::take(&mut pass.catalog.problems)
            .into_iter()
            .for_each(|problem| pass.outcome.report.record(problem));
        pass.delete_vanished(&folders).await?;
        for folder in &folders {
            match pass.copy_folder(folder).await {
                Err(Error::UnreadableFolder(cause)) => pass.outcome.report.record(Problem::Missing(cause)),
                copied => copied?,
            }
        }
        pass.copy_subscriptions(&folders).await?;
        pass.end(is_last).await
    }

    /// Adds the messages of some folders, each from a UID on, unless the account has them.
    ///
    /// # Errors
    /// As for [`Mirror::pass`].
    pub async fn merge(
        source: &mut dyn LiveSource,
        endpoint: &dyn Endpoint,
        options: &CopyOptions,
    ) -> Result<Report, Error> {
        match options.only.as_ref().is_some_and(BTreeMap::is_empty) {
            true => Ok(Report::default()),
            false => attempt(source, endpoint, options, &Progress::default()).await,
        }
    }

    fn owns(&self, folder: &Folder) -> bool {
        folder.has_only_source_uids && folder.migration == Some(self.id)
    }
}

impl Pass<'_> {
    async fn delete_vanished(&mut self, folders: &[NamedFolder]) -> Result<(), Error> {
        let names = BTreeSet::from_iter(folders.iter().map(|folder| &folder.name));
        // Children sort after their parents, and have to go first.
        for folder in self.before.folders.iter().rev() {
            if self.mirror.owns(folder) && !names.contains(&folder.name) && !folder.name.is_inbox() {
                self.account.delete(folder.name.clone()).await?;
            }
        }
        Ok(())
    }

    async fn copy_folder(&mut self, folder: &NamedFolder) -> Result<(), Error> {
        self.outcome.report.begin_folder(folder);
        let status @ (numbers, count) = self.source.status(folder.index).await?;
        let existing = self
            .before
            .folders
            .iter()
            .find(|existing| existing.name == folder.name)
            .cloned();
        let is_imported = |copy: &Folder| copy.has_only_source_uids && copy.uid_validity == numbers.uid_validity;
        let copy = existing
            .clone()
            .filter(|existing| self.mirror.owns(existing) || is_imported(existing));
        let was_equal = self.mirror.equal_at.remove(&folder.name) == Some(status);
        let id = match &copy {
            // Without a modseq, flags can change unnoticed.
            Some(copy) if was_equal && numbers.highest_modseq.is_some() && copy.messages == count => {
                Some((copy.id, true))
            }
            None if existing.is_some_and(|existing| !existing.is_unused()) => None,
            _ => self.update_folder(folder, copy, numbers).await?,
        };
        let Some((id, is_equal)) = id else {
            self.outcome.to_merge.insert(folder.name.clone());
            return Ok(());
        };
        if is_equal {
            self.mirror.equal_at.insert(folder.name.clone(), status);
        }
        self.unfinished.push((id, numbers.uid_next.get()));
        self.outcome
            .mirrored
            .insert(folder.name.clone(), (numbers.uid_validity, numbers.uid_next));
        self.outcome.messages += u64::from(count);
        Ok(())
    }

    /// Returns the folder, and whether it lacks no message; `None` if it cannot have the old server's numbers.
    async fn update_folder(
        &mut self,
        folder: &NamedFolder,
        copy: Option<Folder>,
        numbers: Numbers,
    ) -> Result<Option<(MailboxId, bool)>, Error> {
        let mut theirs = self.source.list(folder.index).await?;
        theirs.retain(|entry| entry.uid < numbers.uid_next);
        let (mut difference, mut uid_next) = (compare(&theirs, &[]), 1);
        if let Some(copy) = &copy {
            let compared = compare(&theirs, &self.account.list(copy.id).await?);
            match compared.filter(|_| copy.uid_validity == numbers.uid_validity) {
                Some(compared) => (difference, uid_next) = (Some(compared), copy.uid_next),
                None if copy.is_unused() => {}
                // The old server has renumbered the folder. INBOX cannot be replaced, and an import is not.
                None if folder.name.is_inbox() || !self.mirror.owns(copy) => return Ok(None),
                None => self.account.delete(folder.name.clone()).await?,
            }
        }
        let Difference { changes, lacking } = difference.unwrap_or_default();
        let id = match copy {
            Some(copy)
                if copy.uid_validity == numbers.uid_validity
                    && uid_next > 1
                    && copy.is_unfinished
                    && self.mirror.owns(&copy)
                    && changes.is_empty()
                    && lacking.is_empty() =>
            {
                return Ok(Some((copy.id, true)));
            }
            _ => self.prepare(folder, numbers).await?,
        };
        let Some(id) = id else { return Ok(None) };
        if !changes.is_empty() {
            self.account.update(id, changes).await?;
        }
        let (new, late): (BTreeSet<_>, BTreeSet<_>) = lacking.iter().partition(|uid| u64::from(uid.get()) >= uid_next);
        let added = self
            .fetch(
                folder,
                new,
                Some(BatchWriter::new(id, true)),
                Some(numbers.uid_validity),
            )
            .await?;
        if !late.is_empty() {
            self.late.push((folder.clone(), id, late));
        }
        Ok(Some((id, added == lacking.len())))
    }

    async fn prepare(&mut self, folder: &NamedFolder, numbers: Numbers) -> Result<Option<MailboxId>, Error> {
        let new_folder = NewFolder {
            name: folder.name.clone(),
            is_subscribed: None,
            special_use: self.catalog.folders[folder.index].special_use,
            numbers: Some(numbers),
            migration: Some(self.mirror.id),
        };
        let (id, keeps_numbers) = self.account.prepare(new_folder).await?;
        Ok(keeps_numbers.then_some(id))
    }

    /// Reads messages, and returns how many the old server sent. Without a writer they are dropped.
    async fn fetch(
        &mut self,
        folder: &NamedFolder,
        uids: BTreeSet<Uid>,
        mut writer: Option<BatchWriter>,
        uid_validity: Option<UidValidity>,
    ) -> Result<usize, Error> {
        if uids.is_empty() {
            return Ok(0);
        }
        let numbers = self.source.open(folder.index, Selection::Only(uids)).await?;
        if numbers.map(|numbers| numbers.uid_validity) != uid_validity {
            return Err(Error::Temporary(format!(
                "the old server has renumbered {} meanwhile",
                folder.source_name
            )));
        }
        let mut count = 0;
        loop {
            match (self.source.next().await?, &mut writer) {
                (Item::Message(message), Some(writer)) => {
                    writer.push(&mut self.account, message).await.map(|()| count += 1)?
                }
                (Item::Message(_), None) => count += 1,
                (Item::Problem(problem), _) => self.outcome.report.record(problem),
                (Item::End(_), _) => break,
            }
        }
        if let Some(writer) = writer {
            writer
                .finish(&mut self.account, folder.name.as_str(), &mut self.mirror.losses)
                .await?;
        }
        Ok(count)
    }

    /// Folders that only this account has, such as Junk, stay subscribed.
    async fn copy_subscriptions(&mut self, folders: &[NamedFolder]) -> Result<(), Error> {
        let theirs = self.catalog.subscriptions.iter().flatten();
        let theirs = BTreeSet::from_iter(theirs.filter_map(|name| FolderMap::default().name_of(name)));
        let ours = BTreeSet::from_iter(self.before.subscriptions.iter().cloned());
        let own_folders = self.before.folders.iter().filter(|folder| !self.mirror.owns(folder));
        let names = BTreeSet::from_iter(folders.iter().map(|folder| &folder.name));
        let only_here = BTreeSet::from_iter(
            own_folders
                .map(|folder| &folder.name)
                .filter(|name| !names.contains(name)),
        );
        for name in theirs.symmetric_difference(&ours) {
            if theirs.contains(name) || !only_here.contains(name) {
                self.account.subscribe(name.clone(), theirs.contains(name)).await?;
            }
        }
        Ok(())
    }

    async fn end(mut self, is_last: bool) -> Result<MirrorOutcome, Error> {
        if is_last {
            self.mirror.equal_at.clear();
            self.account.finish(std::mem::take(&mut self.unfinished), true).await?;
        }
        for (folder, id, uids) in std::mem::take(&mut self.late) {
            let uid_validity = self
                .outcome
                .mirrored
                .get(&folder.name)
                .map(|(uid_validity, _)| *uid_validity);
            let writer = is_last.then(|| BatchWriter::new(id, false));
            let count = self.fetch(&folder, uids, writer, uid_validity).await?;
            if count > 0 {
                let note = format!(
                    "{}: messages that get new UIDs, because the old server could not send them at first: {count}",
                    folder.name
                );
                self.outcome.report.note(note);
            }
        }
        self.outcome.report.notes.extend(self.mirror.losses.notes.clone());
        Ok(self.outcome)
    }
}

/// Returns `None` if one UID has two dates, and so means different messages.
fn compare(theirs: &[Entry], ours: &[Entry]) -> Option<Difference> {
    let mut theirs = BTreeMap::from_iter(theirs.iter().map(|entry| (entry.uid, entry)));
    let mut changes = Vec::new();
    for entry in ours {
        match theirs.remove(&entry.uid) {
            Some(other) if other.date.utc_seconds != entry.date.utc_seconds => return None,
            Some(other) if are_same_flags(&other.flags, &entry.flags) => {}
            other => changes.push((entry.uid, other.map(|other| other.flags.clone()))),
        }
    }
    let lacking = theirs.into_keys().collect();
    Some(Difference { changes, lacking })
}

/// Ignores the order of the keywords.
pub(crate) fn are_same_flags(one: &FlagSet, other: &FlagSet) -> bool {
    one.system == other.system
        && one.keywords.len() == other.keywords.len()
        && one.keywords.iter().all(|keyword| other.keywords.contains(keyword))
}
