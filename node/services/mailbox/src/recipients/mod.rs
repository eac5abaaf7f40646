//! The people whom an account has written to, for the completion of addresses. They come from To, Cc and Bcc of the messages in
//! its Sent folders. Nothing is stored: a node reads each message's envelope once, and caches its recipients.
//!
//! Invariants
//! - A cached account is never assumed to be current: each use compares the modseqs of its Sent folders.
//! - A use that is dropped keeps what it has read, so a client that cancels its request with each key still gets an answer.

mod ranking;
pub mod sent_mail;
pub mod spelling;

use std::sync::Arc;

use foldhash::HashMap;
use futures::future::BoxFuture;
use mail_model::{AccountId, MailboxId, SpecialUse, SystemFlags, Uid};
use mailstore::Account;
use mailstore::front::{Freshness, MailboxView, SelectMode};
use mailstore::query::MailboxList;
use node_base::clock::now_ms;
use node_base::lock;
use parking_lot::Mutex;
use tokio::task::yield_now;

pub use self::ranking::{Ranking, Recipient};
use self::sent_mail::{FolderVersion, SentMail};
use self::spelling::Spelling;
use crate::keys::structure_of;
use crate::limits::{
    LIGHT_MESSAGES_MAX, RECIPIENT_BYTES_PER_ACCOUNT, RECIPIENT_CACHE_BYTES_MAX, RECIPIENT_CACHE_ENTRY_BYTES_MIN,
    RECIPIENT_MESSAGES_MAX,
};
use crate::operation::Operation;
use crate::rows::Pages;
use crate::{Error, MailLayer, Unobserved, is_folder_deleted};

/// An LRU cache of the recipients of accounts. Cheap to clone.
#[derive(Clone, Default)]
pub struct Recipients(Arc<Mutex<Slots>>);

/// The cached accounts. A full cache evicts the one that was used least recently.
#[derive(Default)]
pub struct Slots {
    /// The entry of each cached account.
    pub by_account: HashMap<AccountId, Slot>,
    uses: u64,
    /// The sum of the slots' bytes.
    pub bytes: usize,
}

/// The sent mail of one account, with its size and its last use.
#[derive(Default)]
pub struct Slot {
    /// Concurrent requests wait for this lock, so that only one of them reads the messages.
    sent: Arc<tokio::sync::Mutex<SentMail>>,
    last_use: u64,
    bytes: usize,
}

impl Slots {
    /// Returns the entry of `account`, which is created if necessary, and records its use.
    pub fn open(&mut self, account: AccountId) -> Arc<tokio::sync::Mutex<SentMail>> {
        let slot = self.by_account.entry(account).or_default();
        let (sent, bytes) = (slot.sent.clone(), slot.bytes);
        self.record_use(account, bytes);
        sent
    }

    /// Records the size of an account that is in use, and evicts others to make room for it.
    pub fn record_use(&mut self, account: AccountId, bytes: usize) {
        let Some(slot) = self.by_account.get_mut(&account) else {
            return;
        };
        let bytes = bytes.max(RECIPIENT_CACHE_ENTRY_BYTES_MIN);
        self.uses += 1;
        self.bytes = self.bytes + bytes - slot.bytes;
        (slot.last_use, slot.bytes) = (self.uses, bytes);
        while self.bytes > RECIPIENT_CACHE_BYTES_MAX && self.by_account.len() > 1 {
            let oldest = self.by_account.iter().min_by_key(|(_, slot)| slot.last_use);
            let oldest = oldest.map(|(account, _)| *account);
            let evicted = oldest.and_then(|account| self.by_account.remove(&account));
            self.bytes -= evicted.map_or(0, |slot| slot.bytes);
        }
    }
}

impl Recipients {
    /// The recipients of the person who uses `account`, at least as new as all that this node has seen of their own account.
    /// Cancel safe.
    ///
    /// # Errors
    /// When the account's group does not answer, or the node has too many heavy operations.
    pub fn ranking<'a>(
        &'a self,
        layer: &'a MailLayer,
        account: &'a Account,
    ) -> BoxFuture<'a, Result<Arc<Ranking>, Error>> {
        Box::pin(async move {
            let account = account.own_account();
            let slot = lock(&self.0).open(account.id());
            let mut sent = slot.lock().await;
            let folders = sent_folders(&account.list(Freshness::Seen).await?);
            for folder in sent.outdated_folders(folders) {
                match self.read_folder(layer, account, &mut sent, folder).await {
                    Err(Error::Store(error)) if is_folder_deleted(&error) => {}
                    outcome => outcome?,
                }
            }
            lock(&self.0).record_use(account.id(), sent.bytes());
            sent.ranking((now_ms() / 1_000).cast_signed()).await
        })
    }

    /// Forgets the messages that have left a folder, and reads those that are new.
    async fn read_folder(
        &self,
        layer: &MailLayer,
        account: &Account,
        sent: &mut SentMail,
        (folder, version): (MailboxId, FolderVersion),
    ) -> Result<(), Error> {
        let view = account.select(folder, SelectMode::ReadOnly).await?;
        let unread = sent.retain_messages(folder, version.uid_validity, &newest_uids(&view, version.messages));
        let positions = positions_of(&view, &unread);
        let mut observer = Unobserved;
        let mut operation = Operation::start(layer, &mut observer);
        let is_heavy = positions.len() > LIGHT_MESSAGES_MAX;
        let _permit = operation.permit_if(is_heavy, account.id()).await?;
        let mut pages = Pages::new(&view, &positions);
        while !pages.is_done() {
            let page = pages.summaries(true).await?;
            for (_, summary) in page {
                let Some(summary) = summary else { continue };
                let structure = match structure_of(account, &summary).await {
                    Err(error) if error.is_unreadable() => None,
                    structure => structure?,
                };
                // An import or a client may have stored the message long after it was sent.
                let stored_seconds = summary.hot.date.utc_seconds;
                let date = structure.as_ref().and_then(|structure| structure.sent_date());
                let seconds = date.map_or(stored_seconds, |date| date.utc_seconds.min(stored_seconds));
                let envelope = structure.as_ref().and_then(|structure| structure.envelope());
                let recipients = envelope.map(Spelling::of_recipients).unwrap_or_default();
                sent.add(folder, summary.uid, seconds, recipients);
                sent.shrink_to(RECIPIENT_BYTES_PER_ACCOUNT);
            }
            lock(&self.0).record_use(account.id(), sent.bytes());
            yield_now().await;
        }
        sent.set_version(folder, version);
        Ok(())
    }
}

/// The Sent folders and those below them. They share [`RECIPIENT_MESSAGES_MAX`] equally, and a small one leaves its rest to
/// the others.
fn sent_folders(list: &MailboxList) -> Vec<(MailboxId, FolderVersion)> {
    let mut infos = list.all_regarded_as(SpecialUse::Sent);
    infos.retain(|info| !info.no_select && info.messages > 0);
    infos.sort_by_key(|info| info.messages);
    let (mut folders, mut room) = (Vec::new(), RECIPIENT_MESSAGES_MAX);
    for (index, info) in infos.iter().enumerate() {
        let messages = (info.messages as usize).min(room / (infos.len() - index));
        room -= messages;
        let version = FolderVersion {
            uid_validity: info.uid_validity,
            modseq: info.highest_modseq,
            messages,
        };
        folders.push((info.id, version));
    }
    folders
}

/// The last `count` messages without `\Deleted`, ascending.
fn newest_uids(view: &MailboxView, count: usize) -> Vec<Uid> {
    let entries = view.entries().iter();
    let kept = entries.filter(|entry| !entry.flags.contains(SystemFlags::DELETED));
    let mut uids = Vec::from_iter(kept.map(|entry| entry.uid));
    uids.split_off(uids.len().saturating_sub(count))
}

fn positions_of(view: &MailboxView, uids: &[Uid]) -> Vec<usize> {
    uids.iter().filter_map(|uid| view.entries().position(*uid)).collect()
}
