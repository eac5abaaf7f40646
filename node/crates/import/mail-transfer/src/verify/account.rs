//! The messages of an account, for a comparison. The node computes each digest from the stored bytes.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{MailboxId, MailboxName, Uid};

use crate::account::Account;
use crate::digest::{Sameness, ShortHash};
use crate::error::Error;
use crate::protocol::Folder;

/// What an account had when it was last read.
#[derive(Debug, Default)]
pub(super) struct AccountContents(BTreeMap<MailboxId, FolderContents>);

#[derive(Debug, Default)]
struct FolderContents {
    /// The identity of each message; `None` if it is damaged.
    messages: BTreeMap<Uid, Option<ShortHash>>,
    /// The folder's UIDNEXT before it was read.
    uid_next: u64,
}

impl AccountContents {
    pub(super) fn identities(&self) -> impl Iterator<Item = ShortHash> {
        self.all().flatten()
    }

    pub(super) fn damaged(&self) -> u64 {
        self.all().filter(Option::is_none).count() as u64
    }

    fn all(&self) -> impl Iterator<Item = Option<ShortHash>> {
        self.0.values().flat_map(|folder| folder.messages.values().copied())
    }

    /// Reads all folders, or those below `top`. Returns whether any had changed.
    pub(super) async fn read_changes(
        &mut self,
        account: &Account<'_>,
        top: Option<&MailboxName>,
        sameness: Sameness,
    ) -> Result<bool, Error> {
        let mut folders = account.folders().await?;
        folders.retain(|folder| top.is_none_or(|top| folder.name.is_below(top)));
        let (mut earlier, mut has_changed) = (std::mem::take(&mut self.0), false);
        for folder in &folders {
            let mut contents = earlier.remove(&folder.id).unwrap_or_default();
            if contents.uid_next != folder.uid_next || contents.messages.len() != folder.messages as usize {
                contents.read_changes(account, folder, sameness).await?;
                has_changed = true;
            }
            self.0.insert(folder.id, contents);
        }
        Ok(has_changed || !earlier.is_empty())
    }
}

impl FolderContents {
    async fn read_changes(&mut self, account: &Account<'_>, folder: &Folder, sameness: Sameness) -> Result<(), Error> {
        self.uid_next = folder.uid_next;
        if folder.messages == 0 {
            self.messages.clear();
            return Ok(());
        }
        if !self.messages.is_empty() {
            let listed = BTreeSet::from_iter(account.list(folder.id).await?.into_iter().map(|entry| entry.uid));
            self.messages.retain(|uid, _| listed.contains(uid));
        }
        let mut next = match self.messages.last_key_value() {
            Some((last, _)) => last.get().checked_add(1).and_then(Uid::new),
            None => Some(Uid::MIN),
        };
        while let Some(from) = next {
            let page = account.digests(folder.id, from, sameness).await?;
            let readable = page
                .items
                .iter()
                .map(|(entry, digest)| (entry.uid, Some(digest.identity)));
            let damaged = page.unreadable.iter().map(|uid| (*uid, None));
            self.messages.extend(readable.chain(damaged));
            next = page.next;
        }
        Ok(())
    }
}
