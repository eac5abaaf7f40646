//! Compares a past state of an account with a live account, and decides which messages to restore into which folder.
//!
//! Invariant: each live message matches one past message with its EMAILID, preferably a message from the same folder. So a moved
//! message stays where it is, and if one of two copies was deleted, that copy is restored.

use std::collections::{BTreeMap, HashMap};

use mail_model::{CollectionKind, EmailId, LogIndex, MailboxId, MailboxName, SEPARATOR, Uid};

use super::collections::MissingItems;
use super::lost_writes::LostWrites;
use super::metadata::Targets;
use super::scripts::MissingScript;
use crate::command::RestoredFolderOptions;
use crate::front::{Account, Freshness, StoreError};
use crate::id::{RestoreStep, Snapshot};
use crate::limits::{
    COPY_SCAN_PASSES_MAX, DETAILS_PER_QUERY, MAILBOXES_MAX, MESSAGES_PER_ACCOUNT, RESTORED_PERCENT_MAX,
};
use crate::query::{GetRestores, MailboxInfo, MailboxList};
use crate::record::{Amount, ObjectValue};
use crate::rejection::Rejection;
use crate::state::TOP;

/// A filter on the mail in the backup. All conditions must match.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RestoreFilter {
    /// Mail of these folders and their subfolders, by their names in the backup. All folders if this is empty.
    pub folders: Vec<MailboxName>,
    /// A substring of the From field, ignoring case.
    pub from: Option<String>,
    /// A substring of the Subject field, ignoring case.
    pub subject: Option<String>,
    /// The mail goes to another person, who does not get the metadata of the server.
    pub is_for_other_account: bool,
    /// Selects no mail, but the address books with these titles or names in the backup. All books if this is empty.
    pub only_books: Option<Vec<String>>,
    /// The same for calendars.
    pub only_calendars: Option<Vec<String>>,
    /// Selects only these messages, folders, cards and events, and no metadata, scripts or settings.
    pub only_lost: Option<LostWrites>,
}

/// Where the mail goes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RestoreMode {
    /// Below a restored top-level folder. If the account already has such a folder for the same past state, that folder is
    /// reused.
    Beside {
        /// The name for a new top folder. A number is appended if the name is taken.
        top: String,
        /// Its lifetime in milliseconds.
        lifetime_ms: u64,
        /// Whether LIST wildcards match the folder.
        is_visible: bool,
    },
    /// Into the original folders, skipping mail that the account still has.
    InPlace {
        /// A copy counts only if it is in the same folder.
        with_copies: bool,
    },
}

/// Why a selection failed.
#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    /// The filter names a folder that is not in the backup.
    #[error("there was no folder {:?} at that time", .0.as_str())]
    NoSuchFolder(MailboxName),
    /// The filter names an address book or a calendar that is not in the backup.
    #[error("there was no {} {name:?} at that time, only {known}", .kind.collection_noun())]
    NoSuchCollection {
        /// Its kind.
        kind: CollectionKind,
        /// Its name in the filter.
        name: String,
        /// The titles of those that are in the backup.
        known: String,
    },
    /// A folder would get a name that is too long or too deep.
    #[error("the folder {0:?} would exceed the name length limit: select other folders, or restore it in place")]
    LongName(String),
    /// Restored folders count towards an account's limits, and must leave capacity for its ordinary folders.
    #[error("that would leave the account no room for more {0}: select fewer folders, or restore in place")]
    NearLimit(&'static str),
    /// One of the two accounts cannot be read.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// What a restore would do.
#[derive(Clone, Debug, Default)]
pub struct RestoreSelection {
    /// Ordered by their names in the backup.
    pub folders: Vec<RestoreFolder>,
    /// The other folders to which selected messages have moved, with the count for each. These messages are skipped.
    pub moved: BTreeMap<String, u64>,
    /// The number of metadata entries to restore.
    pub entries: u64,
    pub(super) scripts: Vec<MissingScript>,
    pub(super) identities: Vec<(String, ObjectValue)>,
    pub(super) books: MissingItems,
    pub(super) calendars: MissingItems,
    pub(super) targets: Targets,
    pub(super) restored_folder: Option<RestoredFolderOptions>,
    pub(super) previous_step: Option<RestoreStep>,
    /// The live mailbox for each one in the backup that still exists. `None` if restored mail is not to wake.
    pub(super) snooze_targets: Option<BTreeMap<MailboxId, MailboxId>>,
}

/// One folder in the backup.
#[derive(Clone, Debug)]
pub struct RestoreFolder {
    /// Its name in the backup.
    pub name: String,
    /// The folder that gets its mail.
    pub target: MailboxName,
    /// Whether the target folder exists in the account.
    pub exists: bool,
    /// The messages to restore.
    pub missing: Amount,
    /// The selected messages that the account has already.
    pub present: u64,
    pub(super) id: MailboxId,
    pub(super) was_subscribed: bool,
    pub(super) uids: Vec<Uid>,
}

impl RestoreSelection {
    /// All messages to restore.
    #[must_use]
    pub fn amount(&self) -> Amount {
        let missing = self.folders.iter().map(|folder| folder.missing);
        missing.fold(Amount::default(), Amount::plus)
    }

    /// Whether it restores a whole account in place and for its owner, and so also what the account has besides mail.
    #[must_use]
    pub fn is_whole_account(&self) -> bool {
        self.targets.contains_key(&TOP)
    }

    fn check_capacity(&self, live_list: &MailboxList) -> Result<(), RestoreError> {
        let mailboxes = live_list.mailboxes.len() + self.folders.iter().filter(|folder| !folder.exists).count();
        let messages: u64 = live_list.mailboxes.iter().map(|info| u64::from(info.messages)).sum();
        let counts = [
            ("folders", mailboxes as u64, MAILBOXES_MAX as u64),
            ("messages", messages + self.amount().messages, MESSAGES_PER_ACCOUNT),
        ];
        let mut counts = counts.into_iter();
        let exceeded = counts.find(|(_, count, limit)| 100 * count > RESTORED_PERCENT_MAX * limit);
        exceeded.map_or(Ok(()), |(what, ..)| Err(RestoreError::NearLimit(what)))
    }
}

/// One message in one mailbox.
pub(super) struct MessageInstance {
    pub(super) email: EmailId,
    pub(super) uid: Uid,
    size: u32,
    body: LogIndex,
}

/// The live mailboxes that contain each message, once per copy.
type Copies = HashMap<EmailId, Vec<MailboxId>>;

impl Account {
    /// Selects the mail for [`Account::restore`] from `backup`. Reads the rows of the selected messages. For an in-place restore,
    /// reads the rows of all messages of both accounts.
    ///
    /// # Errors
    /// See [`RestoreError`].
    pub async fn select_to_restore(
        &self,
        backup: &Account,
        filter: &RestoreFilter,
        mode: &RestoreMode,
    ) -> Result<RestoreSelection, RestoreError> {
        if filter.selects_only_collections() {
            return Ok(RestoreSelection {
                books: self.books().missing(backup, filter).await?,
                calendars: self.calendars().missing(backup, filter).await?,
                ..RestoreSelection::default()
            });
        }
        // Read this first, so that the group rejects a selection that misses what a concurrent restore has added.
        let account = self.id();
        let previous_step = self.query(Freshness::Latest, GetRestores { account }).await?.last_step;
        let (backup_list, live_list) = (backup.list(Freshness::Seen).await?, self.list(Freshness::Seen).await?);
        let ordinary_mailboxes: Vec<_> = backup_list.ordinary().collect();
        if let Some(unknown) = filter
            .folders
            .iter()
            .find(|name| backup_list.by_name(name.as_str()).is_none())
        {
            return Err(RestoreError::NoSuchFolder(unknown.clone()));
        }
        let (top, restored_folder) = mode
            .top_folder(snapshot(backup, &ordinary_mailboxes), &live_list)
            .unzip();
        let follows_moves = *mode == RestoreMode::InPlace { with_copies: false };
        let mut copies = self.copies_below(top.as_deref()).await?;
        let target_name = |info: &MailboxInfo| match &top {
            Some(top) => format!("{top}{SEPARATOR}{}", info.name),
            None if backup.id() == account => current_name(info, &backup_list, &live_list),
            None => info.name.clone(),
        };
        let targets = filter.metadata_targets(&ordinary_mailboxes, restored_folder.is_none(), target_name);
        let restores_snoozes = restored_folder.is_none() && !filter.is_for_other_account && self.supports_snooze();
        let snooze_targets = restores_snoozes.then(|| {
            let live_id = |info: &MailboxInfo| live_list.by_name(&target_name(info)).map(|live| live.id);
            BTreeMap::from_iter(
                ordinary_mailboxes
                    .iter()
                    .filter_map(|info| Some((info.id, live_id(info)?))),
            )
        });
        let mut unmatched_folders = Vec::new();
        for info in ordinary_mailboxes.into_iter().filter(|info| !info.no_select) {
            let is_selected = filter.matches_folder(&info.name);
            if !is_selected && !follows_moves {
                continue;
            }
            let target = target_name(info);
            let target_id = live_list
                .by_name(&target)
                .filter(|target_id| !target_id.no_select)
                .map(|target_id| target_id.id);
            let mail = backup.instances(info.id, 1).await?;
            let are_selected = if is_selected {
                backup.match_mail(info.id, &mail, filter).await?
            } else {
                vec![false; mail.len()]
            };
            let (mut missing, mut present) = (Vec::new(), 0);
            for (message, is_selected) in mail.into_iter().zip(are_selected) {
                match take_copy(&mut copies, message.email, |mailbox_id| Some(mailbox_id) == target_id) {
                    Some(_) => present += u64::from(is_selected),
                    None => missing.push((message, is_selected)),
                }
            }
            let folder = is_selected.then(|| {
                MailboxName::new(&target).map(|target| RestoreFolder {
                    name: info.name.clone(),
                    target,
                    exists: target_id.is_some(),
                    missing: Amount::default(),
                    present,
                    id: info.id,
                    was_subscribed: backup_list.is_subscribed(&info.name),
                    uids: Vec::new(),
                })
            });
            let folder = folder.transpose();
            unmatched_folders.push((folder.map_err(|_| RestoreError::LongName(info.name.clone()))?, missing));
        }
        if !follows_moves {
            copies.clear();
        }
        let (mut folders, moved) = match_moved_messages(unmatched_folders, copies, &live_list);
        folders.retain(|folder| filter.keeps_folder(folder));
        // Like the metadata of the server, scripts, identities, cards and events come back with the whole account.
        let (mut scripts, mut identities, mut books, mut calendars) = Default::default();
        if targets.contains_key(&TOP) {
            scripts = self.missing_scripts(backup).await?;
            identities = self.missing_identities(backup).await?;
        }
        if targets.contains_key(&TOP) || filter.only_lost.is_some() {
            books = self.books().missing(backup, filter).await?;
            calendars = self.calendars().missing(backup, filter).await?;
        }
        let selection = RestoreSelection {
            scripts,
            identities,
            books,
            calendars,
            folders,
            moved,
            entries: self.missing_entries(backup, &targets).await?.len() as u64,
            targets,
            restored_folder,
            previous_step,
            snooze_targets,
        };
        restored_folder.map_or(Ok(()), |_| selection.check_capacity(&live_list))?;
        Ok(selection)
    }

    async fn match_mail(
        &self,
        mailbox: MailboxId,
        mail: &[MessageInstance],
        filter: &RestoreFilter,
    ) -> Result<Vec<bool>, StoreError> {
        if let Some(lost) = &filter.only_lost {
            return Ok(mail.iter().map(|it| lost.has_message(mailbox, it.uid)).collect());
        }
        let bodies: Vec<_> = mail.iter().map(|message| message.body).collect();
        self.match_headlines(&bodies, filter.from.as_deref(), filter.subject.as_deref())
            .await
    }

    /// The messages below a restored top folder, or in all ordinary folders.
    ///
    /// A message may move concurrently into a mailbox that was already scanned, so this rescans newly added messages.
    pub(super) async fn copies_below(&self, top: Option<&str>) -> Result<Copies, StoreError> {
        let (mut copies, mut scanned_uid_next) = (Copies::new(), BTreeMap::new());
        for _ in 0..COPY_SCAN_PASSES_MAX {
            let (list, mut has_new_messages) = (self.list(Freshness::Latest).await?, false);
            for info in &list.mailboxes {
                let from = scanned_uid_next.get(&info.id).copied().unwrap_or(1);
                if list.restored_top(&info.name).map(|found| found.name.as_str()) != top || from >= info.uid_next {
                    continue;
                }
                has_new_messages = true;
                scanned_uid_next.insert(info.id, info.uid_next);
                let mail = match self.instances(info.id, from).await {
                    Err(StoreError::Rejected(Rejection::NoSuchMailbox)) => continue,
                    mail => mail?,
                };
                for message in mail
                    .into_iter()
                    .filter(|message| u64::from(message.uid.get()) < info.uid_next)
                {
                    copies.entry(message.email).or_default().push(info.id);
                }
            }
            if !has_new_messages {
                break;
            }
        }
        Ok(copies)
    }

    /// The messages of a mailbox from a UID on.
    pub(super) async fn instances(
        &self,
        mailbox: MailboxId,
        from_uid: u64,
    ) -> Result<Vec<MessageInstance>, StoreError> {
        let (mut messages, mut next) = (Vec::new(), u32::try_from(from_uid).ok());
        while let Some(from) = next {
            let page = self.hot_page(mailbox, from, u32::MAX).await?;
            let uids = page.messages().map(|message| message.map(|(uid, _)| uid));
            let uids: Vec<_> = uids.collect::<Result<_, _>>()?;
            for mut remaining_uids in uids.chunks(DETAILS_PER_QUERY) {
                while !remaining_uids.is_empty() {
                    let found = self
                        .next_details(mailbox, &mut remaining_uids, false)
                        .await?
                        .into_iter();
                    messages.extend(
                        found
                            .filter(|details| !details.summary.expunged)
                            .map(|details| MessageInstance {
                                email: details.cold.email,
                                uid: details.summary.uid,
                                size: details.summary.hot.size,
                                body: details.summary.hot.body,
                            }),
                    );
                }
                tokio::task::yield_now().await;
            }
            next = page.next;
        }
        Ok(messages)
    }
}

impl RestoreFilter {
    fn matches_folder(&self, name: &str) -> bool {
        let contains_name = |folder: &MailboxName| {
            let rest = name.strip_prefix(folder.as_str());
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(SEPARATOR))
        };
        self.folders.is_empty() || self.folders.iter().any(contains_name)
    }

    /// Selects the mailboxes whose metadata is restored; none if the filter searches for individual messages. Server metadata
    /// cannot be restored next to the account's current server metadata, so it is restored only when the whole account is
    /// restored in place.
    fn metadata_targets(
        &self,
        mailboxes: &[&MailboxInfo],
        is_in_place: bool,
        target_name: impl Fn(&MailboxInfo) -> String,
    ) -> Targets {
        let mut targets = Targets::new();
        if self.reads_headers() || self.only_lost.is_some() {
            return targets;
        }
        for info in mailboxes.iter().filter(|info| self.matches_folder(&info.name)) {
            // The selection refuses a name that is too long.
            if let Ok(name) = MailboxName::new(&target_name(info)) {
                targets.insert(info.id, Some(name));
            }
        }
        if is_in_place && self.folders.is_empty() && !self.is_for_other_account {
            targets.insert(TOP, None);
        }
        targets
    }

    /// Whether a folder stays in the selection, and so is created if the account lacks it.
    fn keeps_folder(&self, folder: &RestoreFolder) -> bool {
        match &self.only_lost {
            Some(lost) => folder.missing.messages > 0 || lost.has_folder(folder.id),
            None => !self.reads_headers() || folder.present + folder.missing.messages > 0,
        }
    }

    fn reads_headers(&self) -> bool {
        self.from.is_some() || self.subject.is_some()
    }
}

impl RestoreMode {
    /// Returns the name and settings of the restored top folder for a snapshot.
    fn top_folder(&self, snapshot: Snapshot, live_list: &MailboxList) -> Option<(String, RestoredFolderOptions)> {
        let &Self::Beside {
            ref top,
            lifetime_ms: folder_lifetime_ms,
            is_visible: is_shown,
        } = self
        else {
            return None;
        };
        let is_same = |info: &&MailboxInfo| info.restored.is_some_and(|restored| restored.snapshot == snapshot);
        let existing_name = live_list.mailboxes.iter().find(is_same).map(|info| info.name.clone());
        let mut names = std::iter::once(top.clone()).chain((2_u32..).map(|number| format!("{top} ({number})")));
        let name = existing_name.or_else(|| names.find(|name| live_list.by_name(name).is_none()))?;
        Some((
            name,
            RestoredFolderOptions {
                snapshot,
                lifetime_ms: folder_lifetime_ms,
                is_visible: is_shown,
            },
        ))
    }
}

/// Hashes the state of an account's ordinary mailboxes. A restore into a separate top-level folder does not change the hash.
fn snapshot(backup: &Account, mailboxes: &[&MailboxInfo]) -> Snapshot {
    let mut hasher = blake3::Hasher::new();
    hasher.update(&backup.id().0.to_be_bytes());
    for info in mailboxes {
        hasher.update(&info.uid_validity.get().to_be_bytes());
        hasher.update(&info.highest_modseq.0.to_be_bytes());
        hasher.update(info.name.as_bytes()).update(&[0]);
    }
    let mut name = [0; 16];
    hasher.finalize_xof().fill(&mut name);
    Snapshot(name)
}

/// Returns a mailbox's current name. If it is gone, returns its old name under the nearest ancestor that still exists.
pub(super) fn current_name(info: &MailboxInfo, backup_list: &MailboxList, live_list: &MailboxList) -> String {
    let ends = info.name.match_indices(SEPARATOR).map(|(at, _)| at);
    let name_below_ancestor = |end: usize| {
        let (ancestor_name, rest) = info.name.split_at(end);
        let ancestor = backup_list.by_name(ancestor_name)?;
        let is_same =
            |candidate: &&MailboxInfo| (candidate.id, candidate.uid_validity) == (ancestor.id, ancestor.uid_validity);
        Some(format!("{}{rest}", live_list.mailboxes.iter().find(is_same)?.name))
    };
    let nearest = ends.chain([info.name.len()]).rev().find_map(name_below_ancestor);
    nearest.unwrap_or_else(|| info.name.clone())
}

/// Removes one copy of a message whose mailbox satisfies `is_match`, and returns that mailbox.
fn take_copy(copies: &mut Copies, email: EmailId, is_match: impl Fn(MailboxId) -> bool) -> Option<MailboxId> {
    let mailboxes = copies.get_mut(&email)?;
    let index = mailboxes.iter().position(|mailbox| is_match(*mailbox))?;
    Some(mailboxes.swap_remove(index))
}

/// A backup folder (`None` if not selected) and the messages that have left it, each with whether it is selected.
type UnmatchedFolder = (Option<RestoreFolder>, Vec<(MessageInstance, bool)>);

/// Matches messages that have left their folder with copies in other folders. The unmatched selected messages are restored.
fn match_moved_messages(
    unmatched_folders: Vec<UnmatchedFolder>,
    mut copies: Copies,
    live_list: &MailboxList,
) -> (Vec<RestoreFolder>, BTreeMap<String, u64>) {
    for (message, _) in unmatched_folders
        .iter()
        .flat_map(|(_, unmatched_messages)| unmatched_messages)
        .filter(|(_, is_selected)| !is_selected)
    {
        take_copy(&mut copies, message.email, |_| true);
    }
    let (mut folders, mut moved) = (Vec::new(), BTreeMap::<MailboxId, u64>::new());
    for (folder, unmatched_messages) in unmatched_folders {
        let Some(mut folder) = folder else { continue };
        for (message, _) in unmatched_messages.into_iter().filter(|(_, is_selected)| *is_selected) {
            if let Some(mailbox) = take_copy(&mut copies, message.email, |_| true) {
                folder.present += 1;
                *moved.entry(mailbox).or_default() += 1;
            } else {
                folder.uids.push(message.uid);
                folder.missing.messages += 1;
                folder.missing.bytes += u64::from(message.size);
            }
        }
        folders.push(folder);
    }
    let name_and_count = |info: &MailboxInfo| Some((info.name.clone(), *moved.get(&info.id)?));
    (folders, live_list.mailboxes.iter().filter_map(name_and_count).collect())
}
