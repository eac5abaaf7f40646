//! Notices that the old server has suddenly lost mail. The copies may then be the only ones, so a pass must not remove them.
//!
//! A message that has only moved is not lost. It keeps its date, so only messages with the dates in question are downloaded.

use std::collections::{BTreeSet, HashMap, HashSet};

use mail_model::{MailboxId, MailboxName, Uid};

use super::Pass;
use super::plan::Plan;
use crate::digest::{Sameness, ShortHash, hash_bytes};
use crate::error::Error;
use crate::limits::{SUDDEN_LOSS_MESSAGES, SUDDEN_LOSS_MESSAGES_MIN, SUDDEN_LOSS_PERCENT};
use crate::protocol::Folder;
use crate::source::{Item, LiveSource, Selection};

/// How the error of a pass begins if the old server has lost mail. The tool recognizes it by this text.
const LOSS_ERROR: &str = "mail would be missing";

/// The copies that a pass would remove: these UIDs of a folder, or all of it.
type Removals = Vec<(MailboxId, Option<BTreeSet<Uid>>)>;

/// The removals that the last pass has refused, with the hash and the date of each message. It saves reading them every minute.
#[derive(Debug, Default)]
pub(super) struct RefusedRemovals(Removals, Vec<(ShortHash, i64)>);

/// Whether a source that had `total` messages is more likely to have failed than to have been tidied, if `lost` of them are gone.
#[must_use]
pub fn is_sudden_loss(lost: u64, total: u64) -> bool {
    lost >= SUDDEN_LOSS_MESSAGES || lost >= SUDDEN_LOSS_MESSAGES_MIN && lost * 100 > total * SUDDEN_LOSS_PERCENT
}

impl Plan {
    /// The copies that lose messages, each with the UIDs unless it loses all.
    pub(super) fn removals(&self) -> impl Iterator<Item = (&Folder, Option<&BTreeSet<Uid>>)> {
        let shrinking = self.folders.iter().filter(|plan| !plan.difference.vanished.is_empty());
        let shrinking = shrinking.filter_map(|plan| Some((plan.copy.as_ref()?, Some(&plan.difference.vanished))));
        let obsolete = self.obsolete.iter().filter(|copy| copy.messages > 0);
        let is_kept = |name: &MailboxName| !self.discarded.iter().any(|top| name == top || name.is_below(top));
        let removals = obsolete.map(|copy| (copy, None)).chain(shrinking);
        removals.filter(move |(copy, _)| is_kept(&copy.name))
    }
}

impl Pass<'_> {
    /// Returns the error that describes the loss, if carrying out `plan` would remove mail that the old server has suddenly lost.
    pub(super) async fn find_loss(&mut self, plan: &Plan) -> Result<Option<Error>, Error> {
        let refused = std::mem::take(&mut self.mirror.refused);
        // It is temporary, because mail that keeps moving can look like a loss.
        let error = |cause: &str| {
            Some(Error::Temporary(format!(
                "{LOSS_ERROR} ({cause}), so the copy here is kept"
            )))
        };
        if plan.has_renumbered_inbox {
            return Ok(error(
                "INBOX has a new UIDVALIDITY on the old server, which may have lost the user's directory",
            ));
        }
        let total = self
            .before
            .folders
            .iter()
            .map(|folder| u64::from(folder.messages))
            .sum();
        let count = |(copy, uids): (&Folder, Option<&BTreeSet<Uid>>)| {
            uids.map_or(copy.messages.into(), |uids| uids.len() as u64)
        };
        if !is_sudden_loss(plan.removals().map(count).sum(), total) {
            return Ok(None);
        }
        let removals = Removals::from_iter(plan.removals().map(|(copy, uids)| (copy.id, uids.cloned())));
        let messages = match refused {
            RefusedRemovals(earlier, messages) if earlier == removals => messages,
            _ => self.read_removals(&removals).await?,
        };
        let mut gone = HashMap::from_iter(messages.iter().copied());
        for index in 0..self.catalog.folders.len() {
            match drop_those_in_folder(self.source, index, &mut gone).await {
                Err(Error::UnreadableFolder(_)) => {}
                searched => searched?,
            }
        }
        let lost = messages.iter().filter(|(hash, _)| gone.contains_key(hash)).count() as u64;
        if !is_sudden_loss(lost, total) {
            return Ok(None);
        }
        self.mirror.refused = RefusedRemovals(removals, messages);
        Ok(error(&format!(
            "{lost} of {total} messages have vanished from the old server"
        )))
    }

    async fn read_removals(&self, removals: &Removals) -> Result<Vec<(ShortHash, i64)>, Error> {
        let mut messages = Vec::new();
        for (folder, uids) in removals {
            let selection = uids.clone().map_or(Selection::From(Uid::MIN), Selection::Only);
            let mut next = selection.first_from(Uid::MIN);
            while let Some(from) = next {
                let page = self.account.digests(*folder, from, Sameness::Bytes).await?;
                let selected = page.items.iter().filter(|(entry, _)| selection.contains(entry.uid));
                messages.extend(selected.map(|(entry, digest)| (digest.hash, entry.date.utc_seconds)));
                next = page.next.and_then(|next| selection.first_from(next));
            }
        }
        Ok(messages)
    }
}

/// Removes the messages that a folder of the old server has from `gone`, which maps hashes to dates.
async fn drop_those_in_folder(
    source: &mut dyn LiveSource,
    index: usize,
    gone: &mut HashMap<ShortHash, i64>,
) -> Result<(), Error> {
    if gone.is_empty() {
        return Ok(());
    }
    source.status(index).await?;
    let (listed, dates) = (source.list(index).await?, HashSet::<&i64>::from_iter(gone.values()));
    let candidates = listed.iter().filter(|entry| dates.contains(&entry.date.utc_seconds));
    let candidates = BTreeSet::from_iter(candidates.map(|entry| entry.uid));
    if candidates.is_empty() {
        return Ok(());
    }
    source.open_without_uidls(index, Selection::Only(candidates)).await?;
    loop {
        match source.next().await? {
            Item::Message(message) => drop(gone.remove(&hash_bytes(&message.bytes))),
            Item::Problem(_) => {}
            Item::End(_) => return Ok(()),
        }
    }
}
