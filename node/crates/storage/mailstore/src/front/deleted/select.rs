//! Selects deleted mail for an administrator, and determines its target folder.
//!
//! Invariants
//! - A selection for undelete has at most one copy of each message, and no copy if the account still has that message in a
//!   mailbox.
//! - Deleted mail is read before the mailboxes, so a message that a concurrent undelete recovers is seen in one of the two.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use mail_model::{InvalidName, MailboxId, MailboxName, ModSeq, SEPARATOR, SpecialUse};

use super::retained::{Bodies, DeletedMail, RetainedMail};
use crate::front::{Account, Freshness, StoreError};
use crate::query::MailboxList;
use crate::record::{Amount, DeletedItemId, MailboxLocation};
use crate::rejection::{LimitKind, Rejection};
use crate::state::use_of;

/// A filter on deleted mail. All conditions must match.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DeletedFilter {
    /// Mail of this folder and its subfolders, by current or former name. `A` also matches `Trash/A`, which is then recovered as
    /// `A`.
    pub folder: Option<MailboxName>,
    /// Mail that was deleted at this time or later, in milliseconds since 1970.
    pub since_ms: Option<u64>,
    /// Mail that was deleted before this time.
    pub before_ms: Option<u64>,
    /// A substring of the From field, ignoring case.
    pub from: Option<String>,
    /// A substring of the Subject field, ignoring case.
    pub subject: Option<String>,
    /// Includes expunged drafts. Mail clients expunge a draft each time they save a new version.
    pub with_drafts: bool,
    /// A copy counts as a duplicate only if it is in the same folder.
    pub with_copies: bool,
    /// The mail goes to this folder instead of `folder`. If `folder` is not set, all folders are recovered below this folder.
    pub to: Option<MailboxName>,
}

/// The deleted mail that matches a filter.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DeletedSelection {
    /// Ordered by name.
    pub folders: Vec<DeletedFolder>,
    /// Drafts that were left out.
    pub drafts: u64,
    /// The folders that still have copies of matching messages, with the count for each.
    pub remaining_copies: BTreeMap<String, u64>,
}

/// The selected mail for one target folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeletedFolder {
    /// Its current name, or the name under which it is recreated.
    pub name: MailboxName,
    /// Whether the folder exists in the account.
    pub exists: bool,
    /// The modseq and time, in milliseconds since 1970, of each selected DELETE of this folder.
    pub removals: Vec<(ModSeq, u64)>,
    /// The selected messages, in their original order.
    pub mail: Vec<DeletedMail>,
}

impl DeletedSelection {
    /// Returns the count and size of all selected messages.
    #[must_use]
    pub fn amount(&self) -> Amount {
        let mail = self.folders.iter().flat_map(|folder| &folder.mail);
        Amount {
            messages: mail.clone().count() as u64,
            bytes: mail.map(|mail| u64::from(mail.message.size)).sum(),
        }
    }
}

impl DeletedFolder {
    /// The ids by which commands name the selected deletions and messages.
    pub fn item_ids(&self) -> Vec<DeletedItemId> {
        let removals = self.removals.iter().map(|(deletion, _)| (*deletion, None));
        let mail = self.mail.iter().map(|mail| (mail.deletion, Some(mail.message.uid)));
        let ids = removals.chain(mail);
        ids.map(|(deletion, uid)| DeletedItemId { deletion, uid }).collect()
    }
}

/// How a selection treats one [`MailboxLocation`].
struct FolderTarget {
    /// The target mailbox.
    name: MailboxName,
    is_selected: bool,
    is_trash: bool,
    is_drafts: bool,
}

/// The deleted mail, with the folder information that a selection needs.
struct SelectionContext {
    retained: RetainedMail,
    /// One target for each entry of [`RetainedMail::locations`].
    targets: Vec<FolderTarget>,
    list: MailboxList,
}

impl Account {
    /// Selects the mail for [`Account::undelete`]. Reads one row for each deleted message and each message of the account.
    ///
    /// # Errors
    /// See [`StoreError`]; `Limit(NameLength)` if `to` makes a name too long.
    pub async fn select_deleted(&self, filter: &DeletedFilter) -> Result<DeletedSelection, StoreError> {
        let context = self.selection_context(filter).await?;
        let target_of = |mail: &DeletedMail| &context.targets[mail.location_index];
        let mut mail = self.matching(&context, filter).await?;
        let count_with_drafts = mail.len();
        let is_draft =
            |mail: &DeletedMail| !mail.is_mailbox_deletion && (mail.message.is_draft || target_of(mail).is_drafts);
        mail.retain(|mail| filter.with_drafts || !is_draft(mail));
        let drafts = (count_with_drafts - mail.len()) as u64;

        // COPY to Trash, EXPUNGE and emptying Trash leave two copies. Prefer the one from the original folder.
        let identity = |mail: &DeletedMail| (mail.message.body, filter.with_copies.then_some(&target_of(mail).name));
        mail.sort_unstable_by_key(|mail| {
            let rank = (target_of(mail).is_trash, Reverse(mail.deletion), mail.message.uid);
            (identity(mail), rank)
        });
        mail.dedup_by_key(|mail| identity(mail));

        let mut copies = self.find_copies(&bodies(&mail)).await?;
        // The ids of bodies from two groups cannot be compared.
        self.group_of_bodies()?;
        if filter.with_copies {
            let target_copies = mail
                .iter()
                .map(|mail| (target_of(mail).name.as_str(), mail.message.body));
            let target_copies: BTreeSet<_> = target_copies.collect();
            for (name, existing_bodies) in &mut copies {
                existing_bodies.retain(|body| target_copies.contains(&(name.as_str(), *body)));
            }
        }
        let all_existing_bodies: Bodies = copies.values().flatten().copied().collect();
        mail.retain(|mail| {
            let in_its_folder = copies.get(target_of(mail).name.as_str());
            let existing_bodies = if filter.with_copies {
                in_its_folder
            } else {
                Some(&all_existing_bodies)
            };
            existing_bodies.is_none_or(|existing_bodies| !existing_bodies.contains(&mail.message.body))
        });

        let mut folders = context.by_folder(filter, mail);
        folders.retain(|folder| !folder.exists || !folder.mail.is_empty());
        Ok(DeletedSelection {
            folders,
            drafts,
            remaining_copies: count_copies(copies),
        })
    }

    /// Selects the mail for [`Account::purge_selection`]: all matches, including drafts, and every other deleted copy of them.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn select_to_purge(&self, filter: &DeletedFilter) -> Result<DeletedSelection, StoreError> {
        let mut context = self.selection_context(filter).await?;
        let bodies = bodies(&self.matching(&context, filter).await?);
        let mut mail = std::mem::take(&mut context.retained.mail);
        mail.retain(|mail| bodies.contains(&mail.message.body));
        let remaining_copies = count_copies(self.find_copies(&bodies).await?);
        // The ids of bodies from two groups cannot be compared.
        self.group_of_bodies()?;
        Ok(DeletedSelection {
            folders: context.by_folder(filter, mail),
            drafts: 0,
            remaining_copies,
        })
    }

    async fn selection_context(&self, filter: &DeletedFilter) -> Result<SelectionContext, StoreError> {
        let retained = self.retained_mail().await?;
        let list = self.list(Freshness::Seen).await?;
        let names = latest_names(&list, &retained);
        let special_folder_name = |special| names.get(list.special_use_mailboxes.as_ref()?.get(&special)?);
        let mut targets = Vec::with_capacity(retained.locations.len());
        for location in &retained.locations {
            let name = current_name(location, &names);
            let suffix_below = |special| {
                let in_holder =
                    special_folder_name(special).and_then(|folder| strip_folder_prefix(name.as_str(), folder));
                in_holder.or_else(|| strip_well_known_prefix(name.as_str(), special))
            };
            let (in_trash, is_drafts) = (
                suffix_below(SpecialUse::Trash),
                suffix_below(SpecialUse::Drafts).is_some(),
            );
            let target = filter.target(&name, &location.name, in_trash);
            let target = target
                .transpose()
                .map_err(|_| Rejection::Limit(LimitKind::NameLength))?;
            targets.push(FolderTarget {
                is_selected: target.is_some(),
                is_trash: in_trash.is_some(),
                is_drafts,
                name: target.unwrap_or(name),
            });
        }
        Ok(SelectionContext {
            retained,
            targets,
            list,
        })
    }

    /// Returns the deleted messages that match a filter.
    async fn matching(
        &self,
        context: &SelectionContext,
        filter: &DeletedFilter,
    ) -> Result<Vec<DeletedMail>, StoreError> {
        let is_match = |mail: &&DeletedMail| {
            context.targets[mail.location_index].is_selected && filter.matches_time(mail.deleted_ms)
        };
        let mut mail: Vec<_> = context.retained.mail.iter().filter(is_match).copied().collect();
        let bodies: Vec<_> = mail.iter().map(|mail| mail.message.body).collect();
        let matches = self.match_headlines(&bodies, filter.from.as_deref(), filter.subject.as_deref());
        let mut matches = matches.await?.into_iter();
        mail.retain(|_| matches.next() == Some(true));
        Ok(mail)
    }
}

impl DeletedFilter {
    /// Returns the target for a folder's mail; `None` if the filter excludes the folder. `in_trash` is what follows Trash in
    /// `name`.
    fn target(
        &self,
        name: &MailboxName,
        old_name: &str,
        in_trash: Option<&str>,
    ) -> Option<Result<MailboxName, InvalidName>> {
        let joined = |to: &MailboxName, rest: &str| MailboxName::new(&format!("{to}{rest}"));
        let moved = |rest: &str| self.to.as_ref().map_or_else(|| Ok(name.clone()), |to| joined(to, rest));
        let Some(folder) = &self.folder else {
            return Some(moved(&format!("{SEPARATOR}{name}")));
        };
        // Many mail clients move a folder into Trash before they delete it. The user knows it by its earlier name.
        let name_before_trash = in_trash.and_then(|rest| rest.strip_prefix(SEPARATOR));
        if let Some(rest) = name_before_trash.and_then(|before| strip_folder_prefix(before, folder.as_str())) {
            return Some(joined(self.to.as_ref().unwrap_or(folder), rest));
        }
        let rest = strip_folder_prefix(name.as_str(), folder.as_str())
            .or_else(|| strip_folder_prefix(old_name, folder.as_str()));
        rest.map(moved)
    }

    fn matches_time(&self, deleted_ms: u64) -> bool {
        self.since_ms.is_none_or(|since| since <= deleted_ms) && self.before_ms.is_none_or(|before| deleted_ms < before)
    }

    fn reads_headers(&self) -> bool {
        self.from.is_some() || self.subject.is_some()
    }
}

impl SelectionContext {
    /// Groups mail by folder, and adds the deleted folders that match the filter.
    fn by_folder(&self, filter: &DeletedFilter, mut mail: Vec<DeletedMail>) -> Vec<DeletedFolder> {
        let selectable = self.list.mailboxes.iter().filter(|info| !info.no_select);
        let existing: BTreeSet<_> = selectable.map(|info| info.name.as_str()).collect();
        let new_folder = |name: &&MailboxName| DeletedFolder {
            name: (*name).clone(),
            exists: existing.contains(name.as_str()),
            removals: Vec::new(),
            mail: Vec::new(),
        };
        let mut folders = BTreeMap::new();
        mail.sort_unstable_by_key(|mail| (self.retained.locations[mail.location_index].mailbox, mail.message.uid));
        for mail in mail {
            let name = &self.targets[mail.location_index].name;
            folders.entry(name).or_insert_with_key(new_folder).mail.push(mail);
        }
        for removal in self.retained.mailbox_deletions.values() {
            let target = &self.targets[removal.location_index];
            if target.is_selected && filter.matches_time(removal.deleted_ms) && !filter.reads_headers() {
                let folder = folders.entry(&target.name).or_insert_with_key(new_folder);
                folder.removals.push((removal.deletion, removal.deleted_ms));
            }
        }
        folders.into_values().collect()
    }
}

/// Returns the latest names of all mailboxes, including retained deleted ones. Mail expunged before a RENAME and a DELETE thus
/// goes to the same folder as the rest of that mailbox.
fn latest_names(list: &MailboxList, retained: &RetainedMail) -> BTreeMap<MailboxId, String> {
    let mut names = BTreeMap::from_iter(list.mailboxes.iter().map(|info| (info.id, info.name.clone())));
    // The ancestors of a deleted mailbox were deleted later, if at all.
    let mut removals = Vec::from_iter(retained.mailbox_deletions.values());
    removals.sort_unstable_by_key(|removal| Reverse(removal.deletion));
    for location in removals
        .into_iter()
        .map(|removal| &retained.locations[removal.location_index])
    {
        let name = current_name(location, &names).to_string();
        names.insert(location.mailbox, name);
    }
    names
}

/// Returns a mailbox's name in `names`. If the mailbox is not in `names`, returns its old name under the nearest ancestor that
/// is.
fn current_name(location: &MailboxLocation, names: &BTreeMap<MailboxId, String>) -> MailboxName {
    let leaves: Vec<_> = location.name.split(SEPARATOR).collect();
    let ids = location.ancestors.iter().chain([&location.mailbox]);
    let name_below_ancestor = |(depth, id): (usize, &MailboxId)| {
        let parts = [&[names.get(id)?.as_str()], leaves.get(depth + 1..)?].concat();
        MailboxName::new(&parts.join(&SEPARATOR.to_string())).ok()
    };
    let nearest = ids.enumerate().filter_map(name_below_ancestor).last();
    let name = nearest.or_else(|| MailboxName::new(&location.name).ok());
    name.unwrap_or_else(MailboxName::inbox)
}

/// Returns the part of `name` after `folder`, if `name` is that folder or one of its descendants.
fn strip_folder_prefix<'n>(name: &'n str, folder: &str) -> Option<&'n str> {
    let rest = name.strip_prefix(folder)?;
    (rest.is_empty() || rest.starts_with(SEPARATOR)).then_some(rest)
}

/// Like `strip_folder_prefix`, for a folder with a well-known special-use name, at the top level or directly below INBOX.
fn strip_well_known_prefix(name: &str, special_use: SpecialUse) -> Option<&str> {
    let in_inbox =
        strip_folder_prefix(name, MailboxName::inbox().as_str()).and_then(|rest| rest.strip_prefix(SEPARATOR));
    let name = in_inbox.unwrap_or(name);
    let leaf = name.split(SEPARATOR).next()?;
    (use_of(leaf) == Some(special_use)).then(|| &name[leaf.len()..])
}

fn bodies(mail: &[DeletedMail]) -> Bodies {
    mail.iter().map(|mail| mail.message.body).collect()
}

fn count_copies(copies: BTreeMap<String, Bodies>) -> BTreeMap<String, u64> {
    let counts = copies.into_iter().map(|(name, bodies)| (name, bodies.len() as u64));
    counts.filter(|(_, count)| *count > 0).collect()
}
