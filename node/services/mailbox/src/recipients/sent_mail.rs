//! The recipients of each sent message of one account, in memory. No I/O.
//!
//! Invariant: `bytes` and `spellings` cover exactly the messages. A ranking is dropped with any change of the messages.

use std::collections::BTreeMap;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use mail_model::{MailboxId, ModSeq, Uid, UidValidity};
use tokio::task::yield_now;

use super::ranking::{Ranking, Usage};
use super::spelling::Spelling;
use crate::Error;
use crate::limits::MESSAGES_PER_YIELD;
use crate::operation::run_blocking;

/// What decides which messages of a folder count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct FolderVersion {
    pub(super) uid_validity: UidValidity,
    pub(super) modseq: ModSeq,
    /// How many of the newest messages count.
    pub(super) messages: usize,
}

#[derive(Default)]
struct Folder {
    uid_validity: Option<UidValidity>,
    /// `None` while it is being read.
    version: Option<FolderVersion>,
    messages: BTreeMap<Uid, Message>,
}

struct Message {
    /// When it was sent, in seconds since 1970.
    seconds: i64,
    recipients: Box<[Arc<Spelling>]>,
}

impl Message {
    /// An estimate of its memory. The nodes of a map may be half empty.
    fn bytes(&self) -> usize {
        2 * size_of::<(Uid, Self)>() + size_of_val(&*self.recipients)
    }
}

/// The messages that have been read so far.
#[derive(Default)]
pub struct SentMail {
    folders: BTreeMap<MailboxId, Folder>,
    /// The messages share these.
    pub spellings: HashSet<Arc<Spelling>>,
    bytes: usize,
    ranking: Option<Arc<Ranking>>,
}

impl SentMail {
    /// The estimated size in memory.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Forgets all folders but `current`. Returns those of them that have to be read.
    pub(super) fn outdated_folders(
        &mut self,
        current: Vec<(MailboxId, FolderVersion)>,
    ) -> Vec<(MailboxId, FolderVersion)> {
        let (mut current, count) = (BTreeMap::from_iter(current), self.folders.len());
        self.folders.retain(|id, _| current.contains_key(id));
        if self.folders.len() < count {
            self.recount();
        }
        current.retain(|id, version| self.folders.get(id).and_then(|folder| folder.version) != Some(*version));
        Vec::from_iter(current)
    }

    /// Forgets all messages of a folder but `uids`, which ascend. Returns those of them that have not been read.
    pub fn retain_messages(&mut self, id: MailboxId, uid_validity: UidValidity, uids: &[Uid]) -> Vec<Uid> {
        let folder = self.folders.entry(id).or_default();
        let (count, is_same) = (folder.messages.len(), folder.uid_validity == Some(uid_validity));
        (folder.uid_validity, folder.version) = (Some(uid_validity), None);
        folder
            .messages
            .retain(|uid, _| is_same && uids.binary_search(uid).is_ok());
        let unread = Vec::from_iter(uids.iter().copied().filter(|uid| !folder.messages.contains_key(uid)));
        if folder.messages.len() < count {
            self.recount();
        }
        unread
    }

    /// Adds a message that [`Self::retain_messages`] has returned.
    pub fn add(&mut self, id: MailboxId, uid: Uid, seconds: i64, recipients: Vec<Spelling>) {
        let recipients = recipients.into_iter().map(|spelling| self.intern(spelling)).collect();
        let message = Message { seconds, recipients };
        self.bytes += message.bytes();
        self.ranking = None;
        self.folders.entry(id).or_default().messages.insert(uid, message);
    }

    pub(super) fn set_version(&mut self, id: MailboxId, version: FolderVersion) {
        self.folders.entry(id).or_default().version = Some(version);
    }

    /// Forgets the recipients of the oldest messages, a quarter at a time, until the rest fits. The messages still count as read.
    pub fn shrink_to(&mut self, bytes_max: usize) {
        while self.bytes > bytes_max {
            let messages = self
                .folders
                .values_mut()
                .flat_map(|folder| folder.messages.values_mut());
            let mut messages = Vec::from_iter(messages.filter(|message| !message.recipients.is_empty()));
            if messages.is_empty() {
                return;
            }
            messages.sort_by_key(|message| message.seconds);
            let count = messages.len().div_ceil(4);
            for message in messages.into_iter().take(count) {
                message.recipients = Box::default();
            }
            self.recount();
        }
    }

    fn intern(&mut self, spelling: Spelling) -> Arc<Spelling> {
        if let Some(known) = self.spellings.get(&spelling) {
            return known.clone();
        }
        let spelling = Arc::new(spelling);
        self.bytes += spelling.bytes();
        self.spellings.insert(spelling.clone());
        spelling
    }

    /// Frees the spellings that no message has any more.
    fn recount(&mut self) {
        self.ranking = None;
        let messages = || self.folders.values().flat_map(|folder| folder.messages.values());
        let recipients = messages().flat_map(|message| message.recipients.iter());
        let used = HashSet::from_iter(recipients.map(Arc::as_ptr));
        let message_bytes: usize = messages().map(Message::bytes).sum();
        self.spellings.retain(|spelling| used.contains(&Arc::as_ptr(spelling)));
        self.bytes = message_bytes + self.spellings.iter().map(|spelling| spelling.bytes()).sum::<usize>();
    }

    /// All messages age alike, so a ranking stays right until they change.
    pub async fn ranking(&mut self, now_seconds: i64) -> Result<Arc<Ranking>, Error> {
        if let Some(ranking) = &self.ranking {
            return Ok(ranking.clone());
        }
        // By the address of the spelling in memory, which is faster to hash than its texts.
        let (mut usages, mut count) = (HashMap::<usize, (Arc<Spelling>, Usage)>::default(), 0_usize);
        for folder in self.folders.values() {
            for message in folder.messages.values() {
                let usage = Usage::of_message(message.seconds, now_seconds);
                for spelling in message.recipients.iter() {
                    let entry = usages.entry(Arc::as_ptr(spelling).addr());
                    entry
                        .or_insert_with(|| (spelling.clone(), Usage::default()))
                        .1
                        .merge(usage);
                }
                count += 1;
                if count.is_multiple_of(MESSAGES_PER_YIELD) {
                    yield_now().await;
                }
            }
        }
        let ranking = Arc::new(run_blocking(move || Ranking::new(usages.into_values().collect())).await?);
        self.ranking = Some(ranking.clone());
        Ok(ranking)
    }
}
