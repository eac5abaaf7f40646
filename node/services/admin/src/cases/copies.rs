//! Stores the hits of a case in its shared account: one folder for each searched account, and the folder `Origins`. An account has
//! a limited number of folders, so the last accounts of a large case share one.
//!
//! Invariants
//! - A folder has each hit once. Each copy carries the id of its content as its UIDL, and a folder's ids are read before anything
//!   is added to it.
//! - Copies are added by import steps, whose number is read before those ids. So the group rejects the step of a worker that has
//!   missed a copy, whether from another node or from its own proposal with an unknown outcome.
//! - A copy has the bytes of its original. Where it was found is written in a separate message.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_directory::CaseTarget;
use mail_model::{AccountId, FlagSet, InternalDate, MailboxId, MailboxName, Uid};
use mailstore::front::{Freshness, ImportedMessage};
use mailstore::limits::{DETAILS_PER_QUERY, IMPORT_STEP_MESSAGES};
use mailstore::{Account, StoreError};

use crate::limits::{CASE_ACCOUNT_FOLDERS_MAX, CASE_ORIGINS_PER_MESSAGE, CASE_PENDING_BYTES};

/// The folder with the lists of origins.
pub const ORIGINS: &str = "Origins";

/// The folder for the accounts that have none of their own.
pub const FURTHER_ACCOUNTS: &str = "Further accounts";

/// The id of a hit's content.
pub(super) type HitId = [u8; 16];

/// The account of a case, opened for one run of the worker. After an error other than a limit it must be opened again.
pub struct Copies {
    account: Account,
    step: u64,
    /// The folders that exist. A searched account may have been renamed since it got one.
    names: BTreeMap<AccountId, String>,
    /// How many searched accounts get a folder of their own.
    pub names_max: usize,
    /// The folder of the last hit. Only [`FURTHER_ACCOUNTS`] stays open for the next account.
    folder: Option<Folder>,
    origins: Folder,
}

/// A folder of copies.
struct Folder {
    id: MailboxId,
    is_shared: bool,
    /// The UID of each copy by its UIDL, including the pending ones.
    uids: BTreeMap<String, u64>,
    uid_next: u64,
    pending: Vec<ImportedMessage>,
}

/// The copies of one searched account. Its folder is created with the first hit.
pub(super) struct AccountCopies<'a> {
    copies: &'a mut Copies,
    account: AccountId,
    name: String,
    has_own_folder: bool,
    /// Lines for the list of origins, each with the UID of its copy.
    lines: BTreeSet<(u64, String)>,
    now: InternalDate,
}

impl Copies {
    pub(super) async fn open(account: Account) -> Result<Self, StoreError> {
        let step = account.imports().await?.step;
        let list = account.list(Freshness::Latest).await?;
        let with_id = |name: String| {
            let id = name.strip_suffix(')')?.rsplit_once('(')?.1.parse().ok()?;
            Some((AccountId(id), name))
        };
        let names = list
            .mailboxes
            .into_iter()
            .map(|info| info.name)
            .filter_map(with_id)
            .collect();
        let origins = Folder::open(&account, ORIGINS).await?;
        Ok(Self {
            account,
            step,
            names,
            names_max: CASE_ACCOUNT_FOLDERS_MAX,
            folder: None,
            origins,
        })
    }

    /// The number of copies, without the lists of origins.
    pub(super) async fn count(&self) -> Result<u64, StoreError> {
        let messages = self.account.quota(Freshness::Seen).await?.messages;
        Ok(messages.saturating_sub(self.origins.uids.len() as u64))
    }

    pub(super) fn of(&mut self, target: &CaseTarget, now: InternalDate) -> AccountCopies<'_> {
        // The id tells a removed account from a later one with its address.
        let new_name = || format!("{} ({})", target.address.replace(['/', '#'], "_"), target.account.0);
        let known = self.names.get(&target.account).cloned();
        let has_own_folder = known.is_some() || self.names.len() < self.names_max;
        self.folder.take_if(|folder| has_own_folder || !folder.is_shared);
        AccountCopies {
            copies: self,
            account: target.account,
            name: known.unwrap_or_else(new_name),
            has_own_folder,
            lines: BTreeSet::new(),
            now,
        }
    }
}

impl Folder {
    async fn open(account: &Account, name: &str) -> Result<Self, StoreError> {
        let is_shared = name == FURTHER_ACCOUNTS;
        let name = MailboxName::new(name).map_err(|_| mailstore::Rejection::Malformed)?;
        let id = account.prepare_import(name, None, None).await?.mailbox;
        let uid_next = account.mailbox(id, Freshness::Latest).await?.info.uid_next;
        let (mut uids, mut first) = (BTreeMap::new(), 1);
        while first < uid_next {
            let end = uid_next.min(first + DETAILS_PER_QUERY as u64);
            let asked = Vec::from_iter((first..end).filter_map(|uid| Uid::new(u32::try_from(uid).ok()?)));
            let (page, is_cut_short) = account.details(id, &asked, false).await?;
            let last = page.last().filter(|_| is_cut_short);
            first = last.map_or(end, |details| u64::from(details.summary.uid.get()) + 1);
            for details in page {
                let uid = u64::from(details.summary.uid.get());
                uids.extend(details.cold.pop3.map(|pop3| (pop3.uidl, uid)));
            }
        }
        Ok(Self {
            id,
            is_shared,
            uids,
            uid_next,
            pending: Vec::new(),
        })
    }

    /// Returns the UID that the copy will have.
    fn push(&mut self, id: HitId, bytes: Vec<u8>, date: InternalDate, flags: FlagSet) -> u64 {
        let uid = self.uid_next;
        self.uid_next += 1;
        self.uids.insert(uidl(id), uid);
        self.pending.push(ImportedMessage {
            uid: None,
            flags,
            date,
            uidl: Some(uidl(id)),
            bytes: bytes.into(),
        });
        uid
    }

    fn is_full(&self) -> bool {
        let bytes: usize = self.pending.iter().map(|message| message.bytes.len()).sum();
        self.pending.len() >= IMPORT_STEP_MESSAGES || bytes >= CASE_PENDING_BYTES
    }

    /// Stores the pending copies, and returns their number.
    async fn flush(&mut self, account: &Account, step: &mut u64) -> Result<u64, StoreError> {
        let pending = std::mem::take(&mut self.pending);
        Ok(Box::pin(account.import(step, self.id, pending)).await?.hashes.len() as u64)
    }
}

impl AccountCopies<'_> {
    fn folder_name(&self) -> &str {
        if self.has_own_folder {
            &self.name
        } else {
            FURTHER_ACCOUNTS
        }
    }

    async fn folder(&mut self) -> Result<&mut Folder, StoreError> {
        if let Some(folder) = self.copies.folder.take() {
            return Ok(self.copies.folder.insert(folder));
        }
        let name = self.folder_name().to_owned();
        let folder = Box::pin(Folder::open(&self.copies.account, &name)).await?;
        if self.has_own_folder {
            self.copies.names.insert(self.account, name);
        }
        Ok(self.copies.folder.insert(folder))
    }

    /// The UID of a hit's copy, if it has one.
    pub(super) async fn find(&mut self, id: HitId) -> Result<Option<u64>, StoreError> {
        Ok(self.folder().await?.uids.get(&uidl(id)).copied())
    }

    /// Copies a hit that [`Self::find`] has not found, and returns the UID of the copy.
    pub(super) async fn add(
        &mut self,
        id: HitId,
        bytes: Vec<u8>,
        date: InternalDate,
        flags: FlagSet,
    ) -> Result<u64, StoreError> {
        let folder = self.folder().await?;
        let uid = folder.push(id, bytes, date, flags);
        if folder.is_full() {
            self.flush_copies().await?;
        }
        Ok(uid)
    }

    /// Records one place at which a hit was found.
    pub(super) async fn add_origin(&mut self, uid: u64, line: String) -> Result<(), StoreError> {
        self.lines.insert((uid, line));
        if self.lines.len() >= CASE_ORIGINS_PER_MESSAGE {
            self.flush().await?;
        }
        Ok(())
    }

    async fn flush_copies(&mut self) -> Result<(), StoreError> {
        // After an error the folder is read again, and no origin may refer to a copy that was not stored.
        if let Some(mut folder) = self.copies.folder.take() {
            let flushed = folder.flush(&self.copies.account, &mut self.copies.step).await;
            let count = flushed.inspect_err(|_| self.lines.clear())?;
            self.copies.folder = Some(folder);
            metrics::counter!("holdfast_case_copies_total").increment(count);
        }
        Ok(())
    }

    /// Stores all copies so far, and the list of their origins.
    pub(super) async fn flush(&mut self) -> Result<(), StoreError> {
        self.flush_copies().await?;
        if self.lines.is_empty() {
            return Ok(());
        }
        let mut text = format!(
            "Where these copies in the folder {} were found in {}.\r\n\r\n",
            self.folder_name(),
            self.name
        );
        for (uid, line) in std::mem::take(&mut self.lines) {
            text.push_str(&format!("{uid}. {line}\r\n"));
        }
        let (
            id,
            Copies {
                account, step, origins, ..
            },
        ) = (text_id(&text), &mut *self.copies);
        if !origins.uids.contains_key(&uidl(id)) {
            let message = text_message(&self.name, "text/plain", None, &text);
            origins.push(id, message, self.now, FlagSet::default());
            origins.flush(account, step).await?;
        }
        Ok(())
    }
}

fn uidl(id: HitId) -> String {
    format!("{:032x}", u128::from_be_bytes(id))
}

pub(super) fn text_id(text: &str) -> HitId {
    let mut id = HitId::default();
    id.copy_from_slice(&blake3::hash(text.as_bytes()).as_bytes()[..16]);
    id
}

/// A message whose only part is `text`. With a file name, that part is an attachment.
pub(super) fn text_message(subject: &str, media_type: &str, file_name: Option<&str>, text: &str) -> Vec<u8> {
    let mut message = "From: Holdfast <case@holdfast.invalid>\r\nSubject:".to_owned();
    if subject.bytes().all(|byte| byte == b' ' || byte.is_ascii_graphic()) && !subject.contains("=?") {
        message.push_str(&format!(" {subject}\r\n"));
    } else {
        // An encoded word has at most 75 characters (RFC 2047).
        for characters in Vec::from_iter(subject.chars()).chunks(11) {
            message.push_str(&format!(
                " =?utf-8?B?{}?=\r\n",
                STANDARD.encode(String::from_iter(characters))
            ));
        }
    }
    message.push_str(&format!(
        "MIME-Version: 1.0\r\nContent-Type: {media_type}; charset=utf-8\r\n"
    ));
    if let Some(name) = file_name {
        message.push_str(&format!("Content-Disposition: attachment; filename={name}\r\n"));
    }
    message.push_str("Content-Transfer-Encoding: base64\r\n\r\n");
    for line in text.as_bytes().chunks(57) {
        message.push_str(&STANDARD.encode(line));
        message.push_str("\r\n");
    }
    message.into_bytes()
}
