//! An account of the cluster as a source.

use std::collections::VecDeque;

use futures::future::BoxFuture;
use mail_model::{MailboxName, Uid};

use super::{Catalog, Item, Problem, Selection, Source, SourceFolder};
use crate::account::{Account, Endpoint};
use crate::error::Error;
use crate::protocol::{Folder, Numbers};

/// An account that is read.
pub struct AccountSource<'e> {
    endpoint: &'e dyn Endpoint,
    account: Option<Account<'e>>,
    folders: Vec<Folder>,
    open_folder: usize,
    selection: Selection,
    /// Where the next page begins.
    next: Option<Uid>,
    page: VecDeque<Item>,
    /// If the whole folder is read: how many of the messages that the catalog counted were found.
    seen: Option<usize>,
}

impl<'e> AccountSource<'e> {
    /// Reads nothing yet.
    #[must_use]
    pub fn new(endpoint: &'e dyn Endpoint) -> Self {
        Self {
            endpoint,
            account: None,
            folders: Vec::new(),
            open_folder: 0,
            selection: Selection::From(Uid::MIN),
            next: None,
            page: VecDeque::new(),
            seen: None,
        }
    }
}

/// UIDNEXT as IMAP shows it.
pub(crate) fn uid_next(folder: &Folder) -> Uid {
    u32::try_from(folder.uid_next)
        .ok()
        .and_then(Uid::new)
        .unwrap_or(Uid::MAX)
}

pub(crate) fn damaged(folder: &Folder, uid: Uid) -> Problem {
    Problem::Missing(format!("{}: the message with UID {uid} is damaged", folder.name))
}

/// A message that has left a folder before it was read may have moved to one that was read already.
pub(crate) fn vanished(folder: &Folder, seen: usize) -> Option<Problem> {
    let count = (folder.messages as usize)
        .checked_sub(seen)
        .filter(|count| *count > 0)?;
    Some(Problem::Missing(format!(
        "{}: messages that were moved or deleted before they were read: {count}; repeat the command",
        folder.name
    )))
}

impl Source for AccountSource<'_> {
    fn catalog(&mut self) -> BoxFuture<'_, Result<Catalog, Error>> {
        Box::pin(async move {
            let (account, description) = Account::open(self.endpoint).await?;
            (self.account, self.folders) = (Some(account), description.folders);
            let levels = |name: &MailboxName| name.leaves().map(str::to_owned).collect();
            let folders = self.folders.iter().map(|folder| SourceFolder {
                name: levels(&folder.name),
                special_use: folder.special_use,
                view: None,
            });
            Ok(Catalog {
                folders: folders.collect(),
                subscriptions: Some(description.subscriptions.iter().map(levels).collect()),
                problems: Vec::new(),
                is_live: false,
            })
        })
    }

    fn bytes(&mut self, folder: usize) -> BoxFuture<'_, Result<u64, Error>> {
        Box::pin(async move { Ok(self.folders[folder].bytes) })
    }

    fn open(&mut self, folder: usize, selection: Selection) -> BoxFuture<'_, Result<Option<Numbers>, Error>> {
        Box::pin(async move {
            (self.next, self.page) = (selection.first_from(Uid::MIN), VecDeque::new());
            self.seen = matches!(selection, Selection::From(Uid::MIN)).then_some(0);
            (self.open_folder, self.selection) = (folder, selection);
            Ok(Some(Numbers {
                uid_validity: self.folders[folder].uid_validity,
                uid_next: uid_next(&self.folders[folder]),
                highest_modseq: None,
            }))
        })
    }

    fn next(&mut self) -> BoxFuture<'_, Result<Item, Error>> {
        Box::pin(async move {
            let folder = &self.folders[self.open_folder];
            loop {
                if let Some(item) = self.page.pop_front() {
                    return Ok(item);
                }
                let Some((account, from)) = self.account.as_ref().zip(self.next) else {
                    let problem = self.seen.take().and_then(|seen| vanished(folder, seen));
                    return Ok(problem.map_or(Item::End(uid_next(folder)), Item::Problem));
                };
                let page = account.read(folder.id, from).await?;
                self.next = page.next.and_then(|next| self.selection.first_from(next));
                let uids = page
                    .items
                    .iter()
                    .map(|message| &message.entry.uid)
                    .chain(&page.unreadable);
                let counted = uids.filter(|uid| u64::from(uid.get()) < folder.uid_next).count();
                self.seen = self.seen.map(|seen| seen + counted);
                let selected = page
                    .items
                    .into_iter()
                    .filter(|message| self.selection.contains(message.entry.uid));
                self.page.extend(selected.map(Item::Message));
                let problems = page.unreadable.into_iter().map(|uid| damaged(folder, uid));
                self.page.extend(problems.map(Item::Problem));
            }
        })
    }
}
