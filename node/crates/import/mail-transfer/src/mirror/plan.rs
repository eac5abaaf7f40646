//! Finds out how the folders of an account differ from those of the old server. Changes nothing.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{FlagSet, MailboxName, SpecialUse, SystemFlags, Uid};

use super::{Pass, are_same_flags};
use crate::error::Error;
use crate::limits::FOLDER_LIMIT_STEP_MESSAGES;
use crate::names::NamedFolder;
use crate::protocol::{Entry, Folder, Numbers};
use crate::source::{EntryList, Problem};

/// What a pass has to do.
#[derive(Debug, Default)]
pub(super) struct Plan {
    pub(super) folders: Vec<FolderPlan>,
    /// The copies of folders that the old server has deleted or renumbered. Children come before their parents.
    pub(super) obsolete: Vec<Folder>,
    /// Trash and Junk. What vanishes from them, or from the folders below them, is no loss.
    pub(super) discarded: Vec<MailboxName>,
    /// Whether the old server has renumbered INBOX, as it does when it cannot find the user's directory.
    pub(super) has_renumbered_inbox: bool,
}

/// What one folder of the old server needs.
#[derive(Debug)]
pub(super) struct FolderPlan {
    pub(super) folder: NamedFolder,
    pub(super) numbers: Numbers,
    pub(super) count: u32,
    /// The folder here, if it is a copy that stays.
    pub(super) copy: Option<Folder>,
    pub(super) difference: Difference,
}

/// How a mirrored folder differs from the old server's.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Difference {
    /// New flags, and `None` for expunged messages.
    pub(super) changes: Vec<(Uid, Option<FlagSet>)>,
    pub(super) lacking: BTreeSet<Uid>,
    /// The expunged messages that the owner had not flagged as deleted.
    pub(super) vanished: BTreeSet<Uid>,
    /// Whether the old server has listed only a part of the folder. No message counts as expunged then.
    pub(super) is_partial: bool,
}

impl Pass<'_> {
    /// Also records the state of the old server, and the folders that cannot be mirrored.
    pub(super) async fn plan(&mut self, folders: &[NamedFolder]) -> Result<Plan, Error> {
        let is_discarded = |copy: &&Folder| matches!(copy.special_use, Some(SpecialUse::Trash | SpecialUse::Junk));
        let discarded = self.before.folders.iter().filter(is_discarded);
        let mut plan = Plan {
            discarded: discarded.map(|copy| copy.name.clone()).collect(),
            ..Plan::default()
        };
        for folder in folders {
            match self.plan_folder(folder, &mut plan).await {
                Err(Error::UnreadableFolder(cause)) => self.record(Problem::Missing(cause)),
                planned => planned?,
            }
        }
        let ordinary = folders
            .iter()
            .filter(|folder| !self.outcome.views.contains(&folder.name));
        let names = BTreeSet::from_iter(ordinary.map(|folder| &folder.name));
        let is_gone = |copy: &&Folder| self.mirror.owns(copy) && !names.contains(&copy.name) && !copy.name.is_inbox();
        plan.obsolete
            .extend(self.before.folders.iter().filter(is_gone).cloned());
        plan.obsolete.sort_by(|one, other| other.name.cmp(&one.name));
        Ok(plan)
    }

    async fn plan_folder(&mut self, folder: &NamedFolder, plan: &mut Plan) -> Result<(), Error> {
        self.outcome.report.begin_folder(folder);
        let was_equal_at = self.mirror.equal_at.remove(&folder.name);
        let state = &mut self.outcome.state;
        let status @ (numbers, count) = state.read_folder(self.source, &self.catalog, folder.index).await?;
        if self.catalog.folders[folder.index].view.is_some() {
            self.outcome.views.insert(folder.name.clone());
            return Ok(());
        }
        let existing = self.before.folders.iter().find(|existing| existing.name == folder.name);
        let is_imported = |copy: &Folder| copy.has_only_source_uids && copy.uid_validity == numbers.uid_validity;
        let copy = existing.filter(|existing| self.mirror.owns(existing) || is_imported(existing));
        let planned = match copy.cloned() {
            // Without a modseq, flags can change unnoticed.
            Some(copy)
                if was_equal_at == Some(status) && numbers.highest_modseq.is_some() && copy.messages == count =>
            {
                Some((Some(copy), Difference::default()))
            }
            None if existing.is_some_and(|existing| !existing.is_unused()) => None,
            copy => self.compare_folder(folder, copy, numbers, plan).await?,
        };
        match planned {
            Some((copy, difference)) => plan.folders.push(FolderPlan {
                folder: folder.clone(),
                numbers,
                count,
                copy,
                difference,
            }),
            None => drop(self.outcome.to_merge.insert(folder.name.clone())),
        }
        Ok(())
    }

    /// Returns the copy if it stays, and the difference; `None` if the folder cannot have the old server's numbers.
    async fn compare_folder(
        &mut self,
        folder: &NamedFolder,
        copy: Option<Folder>,
        numbers: Numbers,
        plan: &mut Plan,
    ) -> Result<Option<(Option<Folder>, Difference)>, Error> {
        let mut theirs = self.source.list(folder.index).await?;
        let may_be_limited = theirs.entries.len().is_multiple_of(FOLDER_LIMIT_STEP_MESSAGES);
        let oldest_shown = theirs.entries.first().map(|entry| entry.uid);
        theirs.entries.retain(|entry| entry.uid < numbers.uid_next);
        if let Some(gap) = &theirs.gap {
            self.record(Problem::Missing(gap.clone()));
        }
        if let Some(copy) = copy.filter(|copy| !copy.is_unused() || copy.uid_validity == numbers.uid_validity) {
            let mut ours = self.account.list(copy.id).await?;
            let older = ours.partition_point(|entry| Some(entry.uid) < oldest_shown);
            if may_be_limited && older > 0 {
                ours.drain(..older);
                self.record(Problem::Note(format!(
                    "{}: the old server seems to show only the newest messages, so older copies are kept: {older}",
                    folder.name
                )));
            }
            let compared = compare(&theirs, &ours);
            match compared.filter(|_| copy.uid_validity == numbers.uid_validity) {
                Some(difference) => return Ok(Some((Some(copy), difference))),
                // The old server has renumbered the folder. INBOX cannot be replaced, and an import is not.
                None if folder.name.is_inbox() || !self.mirror.owns(&copy) => {
                    plan.has_renumbered_inbox |= folder.name.is_inbox() && copy.uid_validity != numbers.uid_validity;
                    return Ok(None);
                }
                None => plan.obsolete.push(copy),
            }
        }
        Ok(compare(&theirs, &[]).map(|difference| (None, difference)))
    }
}

/// Returns `None` if one UID has two dates, and so means different messages.
fn compare(list: &EntryList, ours: &[Entry]) -> Option<Difference> {
    let mut theirs = BTreeMap::from_iter(list.entries.iter().map(|entry| (entry.uid, entry)));
    let mut difference = Difference {
        is_partial: list.gap.is_some(),
        ..Difference::default()
    };
    for entry in ours {
        match theirs.remove(&entry.uid) {
            Some(other) if other.date.utc_seconds != entry.date.utc_seconds => return None,
            Some(other) if are_same_flags(&other.flags, &entry.flags) => {}
            Some(other) => difference.changes.push((entry.uid, Some(other.flags.clone()))),
            None if difference.is_partial => {}
            None => {
                difference.changes.push((entry.uid, None));
                if !entry.flags.system.contains(SystemFlags::DELETED) {
                    difference.vanished.insert(entry.uid);
                }
            }
        }
    }
    difference.lacking = theirs.into_keys().collect();
    Some(difference)
}
