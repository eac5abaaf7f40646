//! Finds the folders that `LIST "" "*"` leaves out.
//!
//! | evidence of a folder | how the client asks for it |
//! |---|---|
//! | NAMESPACE announces its prefix | LIST with that prefix |
//! | its parent has `\HasChildren`, and no listed child | LIST below the parent |
//! | it is subscribed, has a listed child, or is known to the caller | STATUS with its name |

use std::collections::{BTreeMap, BTreeSet};

use tokio::io::{AsyncRead, AsyncWrite};

use super::folders::{Entries, Entry};
use super::namespace::{INBOX, Namespaces, decode_name};
use super::{ImapClient, RemoteFolder};
use crate::error::{Result, ensure_at_most, unless_refused};
use crate::limits::OLD_SERVER_FOLDERS_MAX;

impl<S: AsyncRead + AsyncWrite + Unpin + Send> ImapClient<S> {
    /// Adds what LIST or LSUB shows only to a client that names a prefix. Returns the prefixes that the server refuses to list.
    pub(super) async fn list_prefixes(
        &mut self,
        command: &'static str,
        namespaces: &Namespaces,
        entries: &mut Entries,
        foreign: &mut BTreeSet<String>,
    ) -> Result<Vec<String>> {
        let parents = entries.values().filter(|entry| entry.has_children && command == "LIST");
        let below_parents =
            parents.filter_map(|entry| Some([&entry.folder.wire_name[..], &[entry.separator?]].concat()));
        let mut prefixes = BTreeSet::from_iter(below_parents);
        prefixes.insert(namespaces.prefix().to_vec());
        prefixes.retain(|prefix| !prefix.is_empty() && !has_name_below(entries, prefix));
        prefixes.extend(namespaces.further_prefixes());
        let mut refused = Vec::new();
        for prefix in prefixes {
            let pattern = [&prefix[..], b"*"].concat();
            let Some(listed) = unless_refused(self.list(command, &pattern, namespaces, foreign).await)? else {
                refused.push(decode_name(&prefix));
                continue;
            };
            listed.into_values().for_each(|entry| entry.add_to(entries));
            ensure_at_most(entries.len(), OLD_SERVER_FOLDERS_MAX, "folders")?;
        }
        Ok(refused)
    }

    /// Adds those of the `candidates`, and of the parents of listed folders, that are not listed and may have messages.
    pub(super) async fn probe_folders(
        &mut self,
        namespaces: &Namespaces,
        entries: &mut Entries,
        mut candidates: Vec<Entry>,
    ) -> Result<()> {
        candidates.extend(entries.values().filter_map(|entry| entry.parent(namespaces)));
        // Some servers ignore case, and would show a listed folder again under another spelling.
        let key = |entry: &Entry| entry.folder.name.join("/").to_lowercase();
        let mut seen = BTreeSet::from_iter(entries.values().map(key));
        seen.insert(INBOX.to_lowercase());
        while let Some(entry) = candidates.pop() {
            if !namespaces.is_personal(&entry.folder.wire_name) || !seen.insert(key(&entry)) {
                continue;
            }
            ensure_at_most(seen.len(), 2 * OLD_SERVER_FOLDERS_MAX, "names of folders")?;
            candidates.extend(entry.parent(namespaces));
            let status = self.status(&entry.folder).await?;
            if status.messages > 0 || status.is_withheld {
                entry.add_to(entries);
            }
        }
        Ok(())
    }

    /// Marks an omitted folder as virtual if it seems to be one of the `listed` folders under a second prefix, which servers offer
    /// to old clients. A wrong guess loses nothing, because a copy still takes the messages that only a virtual folder has.
    pub(super) async fn mark_aliases(
        &mut self,
        namespaces: &Namespaces,
        listed: &Entries,
        entries: &mut Entries,
    ) -> Result<()> {
        let inbox = RemoteFolder::inbox();
        let mut by_name = BTreeMap::new();
        for entry in listed.values() {
            by_name.insert(&entry.folder.name[..], &entry.folder);
        }
        for Entry { folder, .. } in entries.values_mut() {
            if listed.contains_key(&folder.wire_name) {
                continue;
            }
            let original = (1..folder.name.len()).find_map(|depth| by_name.get(&folder.name[depth..]).copied());
            // Dovecot opens INBOX under the bare prefix of an alias.
            let inbox = namespaces.is_root(&folder.wire_name).then_some(&inbox);
            if let Some(original) = original.or(inbox)
                && self.is_same_folder(original, folder).await?
            {
                folder.is_virtual = true;
            }
        }
        Ok(())
    }

    /// Different folders can share a UIDVALIDITY, so the counts must agree too, unless they are just changing.
    async fn is_same_folder(&mut self, original: &RemoteFolder, other: &RemoteFolder) -> Result<bool> {
        let first = self.status(original).await?;
        let second = self.status(other).await?;
        if first.uid_validity.is_none() || first.uid_validity != second.uid_validity {
            return Ok(false);
        }
        Ok(first == second || first != self.status(original).await?)
    }
}

fn has_name_below(entries: &Entries, prefix: &[u8]) -> bool {
    let next = entries.range(prefix.to_vec()..).find(|(name, _)| name[..] != *prefix);
    next.is_some_and(|(name, _)| name.starts_with(prefix))
}
