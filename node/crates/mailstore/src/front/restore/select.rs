//! Compares a past state of an account with a live account, and decides which messages to restore into which folder.
//!
//! Invariant: each live message matches one past message with its EMAILID, preferably a message from the same folder. So a moved
//! message stays where it is, and if one of two copies was deleted, that copy is restored.

use std::collections::{BTreeMap, HashMap};

use mail_model::{EmailId, LogIndex, MailboxId, MailboxName, SEPARATOR, Uid};

use super::metadata::Targets;
use crate::command::RestoredFolderOptions;
use crate::front::{Account, Freshness, StoreError};
use crate::id::{RestoreStep, Snapshot};
use crate::limits::{COPIES_LOOKS_MAX, DETAILS_PER_QUERY, MAILBOXES_MAX, MESSAGES_PER_ACCOUNT, RESTORED_PERCENT_MAX};
use crate::query::{GetRestores, MailboxInfo, MailboxList};
use crate::record::Amount;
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
#[derive(Clone, Debug)]
pub struct RestoreSelection {
    /// Ordered by their names in the backup.
    pub folders: Vec<RestoreFolder>,
    /// The other folders to which selected messages have moved, with the count for each. These messages are skipped.
    pub moved: BTreeMap<String, u64>,
    /// The number of metadata entries to restore.
    pub entries: u64,
    pub(super) targets: Targets,
    pub(super) beside: Option<RestoredFolderOptions>,
    pub(super) after: Option<RestoreStep>,
}

/// One folder in the backup.
#[derive(Clone, Debug)]
pub struct RestoreFolder {
    /// Its name in the backup.
    pub name: String,
    /// The folder that gets its mail.
    pub into: MailboxName,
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

    fn check_capacity(&self, now: &MailboxList) -> Result<(), RestoreError> {
        let mailboxes = now.mailboxes.len() + self.folders.iter().filter(|folder| !folder.exists).count();
        let messages: u64 = now.mailboxes.iter().map(|info| u64::from(info.messages)).sum();
        let counts = [
            ("folders", mailboxes as u64, MAILBOXES_MAX as u64),
            ("messages", messages + self.amount().messages, MESSAGES_PER_ACCOUNT),
        ];
        let mut counts = counts.into_iter();
        let crowded = counts.find(|(_, count, limit)| 100 * count > RESTORED_PERCENT_MAX * limit);
        crowded.map_or(Ok(()), |(what, ..)| Err(RestoreError::NearLimit(what)))
    }
}

/// One message in one mailbox.
struct Instance {
    email: EmailId,
    uid: Uid,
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
        past: &Account,
        filter: &RestoreFilter,
        mode: &RestoreMode,
    ) -> Result<RestoreSelection, RestoreError> {
        // Read this first, so that the group rejects a selection that misses what a concurrent restore has added.
        let account = self.id();
        let after = self.query(Freshness::Latest, GetRestores { account }).await?.last_step;
        let (then, now) = (past.list(Freshness::Seen).await?, self.list(Freshness::Seen).await?);
        let own: Vec<_> = then.ordinary().collect();
        if let Some(unknown) = filter.folders.iter().find(|name| then.named(name.as_str()).is_none()) {
            return Err(RestoreError::NoSuchFolder(unknown.clone()));
        }
        let (top, beside) = mode.top(snapshot(past, &own), &now).unzip();
        let follows_moves = *mode == RestoreMode::InPlace { with_copies: false };
        let mut copies = self.copies_below(top.as_deref()).await?;
        let name_now = |info: &MailboxInfo| match &top {
            Some(top) => format!("{top}{SEPARATOR}{}", info.name),
            None if past.id() == account => current_name(info, &then, &now),
            None => info.name.clone(),
        };
        let targets = filter.metadata_targets(&own, beside.is_none(), name_now);
        let mut open = Vec::new();
        for info in own.into_iter().filter(|info| !info.no_select) {
            let is_selected = filter.covers(&info.name);
            if !is_selected && !follows_moves {
                continue;
            }
            let into = name_now(info);
            let there = now.named(&into).filter(|there| !there.no_select).map(|there| there.id);
            let mail = past.instances(info.id, 1).await?;
            let are_selected = match is_selected {
                true => past.match_mail(&mail, filter).await?,
                false => vec![false; mail.len()],
            };
            let (mut missing, mut present) = (Vec::new(), 0);
            for (one, is_selected) in mail.into_iter().zip(are_selected) {
                match take_copy(&mut copies, one.email, |has| Some(has) == there) {
                    Some(_) => present += u64::from(is_selected),
                    None => missing.push((one, is_selected)),
                }
            }
            let folder = is_selected.then(|| {
                MailboxName::new(&into).map(|into| RestoreFolder {
                    name: info.name.clone(),
                    into,
                    exists: there.is_some(),
                    missing: Amount::default(),
                    present,
                    id: info.id,
                    was_subscribed: then.is_subscribed(&info.name),
                    uids: Vec::new(),
                })
            });
            let folder = folder.transpose();
            open.push((folder.map_err(|_| RestoreError::LongName(info.name.clone()))?, missing));
        }
        if !follows_moves {
            copies.clear();
        }
        let (mut folders, moved) = match_moved_messages(open, copies, &now);
        folders.retain(|folder| !filter.reads_headers() || folder.present + folder.missing.messages > 0);
        let selection = RestoreSelection {
            folders,
            moved,
            entries: self.missing_entries(past, &targets).await?.len() as u64,
            targets,
            beside,
            after,
        };
        beside.map_or(Ok(()), |_| selection.check_capacity(&now))?;
        Ok(selection)
    }

    async fn match_mail(&self, mail: &[Instance], filter: &RestoreFilter) -> Result<Vec<bool>, StoreError> {
        let bodies: Vec<_> = mail.iter().map(|one| one.body).collect();
        self.match_headlines(&bodies, filter.from.as_deref(), filter.subject.as_deref())
            .await
    }

    /// The messages below a restored top folder, or in all ordinary folders.
    ///
    /// A message may move concurrently into a mailbox that was already scanned, so this rescans newly added messages.
    async fn copies_below(&self, top: Option<&str>) -> Result<Copies, StoreError> {
        let (mut copies, mut read_to) = (Copies::new(), BTreeMap::new());
        for _ in 0..COPIES_LOOKS_MAX {
            let (list, mut is_new) = (self.list(Freshness::Latest).await?, false);
            for info in &list.mailboxes {
                let from = read_to.get(&info.id).copied().unwrap_or(1);
                if list.restored_top(&info.name).map(|found| found.name.as_str()) != top || from >= info.uid_next {
                    continue;
                }
                is_new = true;
                read_to.insert(info.id, info.uid_next);
                let mail = match self.instances(info.id, from).await {
                    Err(StoreError::Rejected(Rejection::NoSuchMailbox)) => continue,
                    mail => mail?,
                };
                for one in mail.into_iter().filter(|one| u64::from(one.uid.get()) < info.uid_next) {
                    copies.entry(one.email).or_default().push(info.id);
                }
            }
            if !is_new {
                break;
            }
        }
        Ok(copies)
    }

    /// The messages of a mailbox from a UID on.
    async fn instances(&self, mailbox: MailboxId, from_uid: u64) -> Result<Vec<Instance>, StoreError> {
        let (mut all, mut next) = (Vec::new(), u32::try_from(from_uid).ok());
        while let Some(from) = next {
            let page = self.hot_page(mailbox, from, u32::MAX).await?;
            let uids = page.messages().map(|message| message.map(|(uid, _)| uid));
            let uids: Vec<_> = uids.collect::<Result<_, _>>()?;
            for mut left in uids.chunks(DETAILS_PER_QUERY) {
                while !left.is_empty() {
                    let found = self.next_details(mailbox, &mut left, false).await?.into_iter();
                    all.extend(found.filter(|one| !one.summary.expunged).map(|one| Instance {
                        email: one.cold.email,
                        uid: one.summary.uid,
                        size: one.summary.hot.size,
                        body: one.summary.hot.body,
                    }));
                }
                tokio::task::yield_now().await;
            }
            next = page.next;
        }
        Ok(all)
    }
}

impl RestoreFilter {
    fn covers(&self, name: &str) -> bool {
        let has = |folder: &MailboxName| {
            let rest = name.strip_prefix(folder.as_str());
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(SEPARATOR))
        };
        self.folders.is_empty() || self.folders.iter().any(has)
    }

    /// Selects the mailboxes whose metadata is restored; none if the filter searches for individual messages. Server metadata
    /// cannot be restored next to the account's current server metadata, so it is restored only when the whole account is
    /// restored in place.
    fn metadata_targets(
        &self,
        mailboxes: &[&MailboxInfo],
        is_in_place: bool,
        name_now: impl Fn(&MailboxInfo) -> String,
    ) -> Targets {
        let mut targets = Targets::new();
        if self.reads_headers() {
            return targets;
        }
        for info in mailboxes.iter().filter(|info| self.covers(&info.name)) {
            // The selection refuses a name that is too long.
            if let Ok(name) = MailboxName::new(&name_now(info)) {
                targets.insert(info.id, Some(name));
            }
        }
        if is_in_place && self.folders.is_empty() && !self.is_for_other_account {
            targets.insert(TOP, None);
        }
        targets
    }

    fn reads_headers(&self) -> bool {
        self.from.is_some() || self.subject.is_some()
    }
}

impl RestoreMode {
    /// Returns the name and settings of the restored top folder for a snapshot.
    fn top(&self, of: Snapshot, now: &MailboxList) -> Option<(String, RestoredFolderOptions)> {
        let &Self::Beside {
            ref top,
            lifetime_ms: kept_ms,
            is_visible: is_shown,
        } = self
        else {
            return None;
        };
        let is_same = |info: &&MailboxInfo| info.restored.is_some_and(|restored| restored.snapshot == of);
        let known = now.mailboxes.iter().find(is_same).map(|info| info.name.clone());
        let mut names = std::iter::once(top.clone()).chain((2_u32..).map(|number| format!("{top} ({number})")));
        let name = known.or_else(|| names.find(|name| now.named(name).is_none()))?;
        Some((
            name,
            RestoredFolderOptions {
                snapshot: of,
                lifetime_ms: kept_ms,
                is_visible: is_shown,
            },
        ))
    }
}

/// Hashes the state of an account's ordinary mailboxes. A restore into a separate top-level folder does not change the hash.
fn snapshot(past: &Account, mailboxes: &[&MailboxInfo]) -> Snapshot {
    let mut hasher = blake3::Hasher::new();
    hasher.update(&past.id().0.to_be_bytes());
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
fn current_name(info: &MailboxInfo, then: &MailboxList, now: &MailboxList) -> String {
    let ends = info.name.match_indices(SEPARATOR).map(|(at, _)| at);
    let below = |end: usize| {
        let (above, rest) = info.name.split_at(end);
        let was = then.named(above)?;
        let is_same = |is: &&MailboxInfo| (is.id, is.uid_validity) == (was.id, was.uid_validity);
        Some(format!("{}{rest}", now.mailboxes.iter().find(is_same)?.name))
    };
    let nearest = ends.chain([info.name.len()]).rev().find_map(below);
    nearest.unwrap_or_else(|| info.name.clone())
}

/// Removes one copy of a message whose mailbox satisfies `is_match`, and returns that mailbox.
fn take_copy(copies: &mut Copies, email: EmailId, fits: impl Fn(MailboxId) -> bool) -> Option<MailboxId> {
    let mailboxes = copies.get_mut(&email)?;
    let at = mailboxes.iter().position(|mailbox| fits(*mailbox))?;
    Some(mailboxes.swap_remove(at))
}

/// A backup folder (`None` if not selected) and the messages that have left it, each with whether it is selected.
type UnmatchedFolder = (Option<RestoreFolder>, Vec<(Instance, bool)>);

/// Matches messages that have left their folder with copies in other folders. The unmatched selected messages are restored.
fn match_moved_messages(
    open: Vec<UnmatchedFolder>,
    mut copies: Copies,
    now: &MailboxList,
) -> (Vec<RestoreFolder>, BTreeMap<String, u64>) {
    for (one, _) in open
        .iter()
        .flat_map(|(_, left)| left)
        .filter(|(_, is_selected)| !is_selected)
    {
        take_copy(&mut copies, one.email, |_| true);
    }
    let (mut folders, mut moved) = (Vec::new(), BTreeMap::<MailboxId, u64>::new());
    for (folder, left) in open {
        let Some(mut folder) = folder else { continue };
        for (one, _) in left.into_iter().filter(|(_, is_selected)| *is_selected) {
            if let Some(mailbox) = take_copy(&mut copies, one.email, |_| true) {
                folder.present += 1;
                *moved.entry(mailbox).or_default() += 1;
            } else {
                folder.uids.push(one.uid);
                folder.missing.messages += 1;
                folder.missing.bytes += u64::from(one.size);
            }
        }
        folders.push(folder);
    }
    let named = |info: &MailboxInfo| Some((info.name.clone(), *moved.get(&info.id)?));
    (folders, now.mailboxes.iter().filter_map(named).collect())
}
