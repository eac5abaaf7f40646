//! Holds (DESIGN D49): sets and reads them, keeps copies of sent mail, and lists what an account has outside its mailboxes and
//! collections. All calls are for the owner's handle, and no protocol uses them to answer a client.

use std::collections::BTreeMap;

use futures::future::BoxFuture;
use mail_message::StructureReader;
use mail_model::{
    AccountId, CollectionKind, EmailId, FlagSet, GroupId, HoldTerms, InternalDate, Keyword, Level, ModSeq, SystemFlags,
    ThreadId, Uid,
};

use super::routing::Route;
use super::{Account, Body, Freshness, Mailstore, StoreError, now_ms};
use crate::command::{HoldMessage, HoldUpdate, SetHolds};
use crate::id::content_id;
use crate::limits::{COMMAND_TIMEOUT, HOLDS_PER_COMMAND, READ_TIMEOUT, SENT_ENVELOPE_BYTES_MAX};
use crate::query::{
    Details, GetHold, HoldStatus, ListHolds, ListRemovedItems, ListRemovedMessages, RemovedCursor, RemovedItem,
    RemovedRows, Summary,
};
use crate::record::{AccountHold, ColdRow, HeldMessage, HotRow, KeywordBits, MessageOrigin, SentEnvelope};
use crate::rejection::Rejection;
use crate::state::TOP;

/// A deleted message, or a copy of a sent one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RemovedMessage {
    /// Its [`content_id`].
    pub id: [u8; 16],
    /// Its folder, or its envelope.
    pub origin: MessageOrigin,
    /// When it was deleted or sent, in milliseconds since 1970.
    pub removed_ms: u64,
    /// Its last keywords.
    pub keywords: Vec<Keyword>,
    /// What [`Account::read`] needs, and its structure. Its mailbox, UID, modseqs and thread mean nothing.
    pub details: Details,
}

/// Such a message as a hold stores it, and as the readers of bodies take it.
type StoredMessage = (HeldMessage, Details);

impl Mailstore {
    /// Whether a group is known to have reached [`Level::HOLDS`].
    #[must_use]
    pub fn supports_holds(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::HOLDS
    }

    /// Sets the holds of many accounts of one group. Returns for each the hold that it has afterwards; `None` if the account is not
    /// live in that group, or is paused by a move. Safe to repeat.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn set_holds(
        &self,
        group: GroupId,
        updates: &[HoldUpdate],
    ) -> Result<Vec<Option<AccountHold>>, StoreError> {
        let mut holds = Vec::with_capacity(updates.len());
        for updates in updates.chunks(HOLDS_PER_COMMAND) {
            let updates = updates.to_vec();
            let (replies, _) = self.run(group, SetHolds { updates }, None, COMMAND_TIMEOUT).await?;
            holds.extend(replies.into_iter().map(Result::ok));
        }
        Ok(holds)
    }

    /// The latest holds of all live accounts of a group that ever had one.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn list_holds(&self, group: GroupId) -> Result<BTreeMap<AccountId, HoldStatus>, StoreError> {
        let (mut holds, mut after) = (BTreeMap::new(), None);
        if !self.supports_holds(group) {
            return Ok(holds);
        }
        let latest = self.client().read_index(group, READ_TIMEOUT).await?;
        loop {
            let ((page, last), _) = self.query(group, latest, ListHolds { after }).await?;
            holds.extend(page);
            if last.is_none() {
                return Ok(holds);
            }
            after = last;
            tokio::task::yield_now().await;
        }
    }
}

impl Account {
    /// Sets its hold, unless it has one of a higher version. Returns the hold that it has afterwards. Safe to repeat.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn set_hold(&self, version: u64, terms: HoldTerms) -> Result<AccountHold, StoreError> {
        let account = self.id();
        let command = SetHolds {
            updates: vec![HoldUpdate {
                account,
                version,
                terms,
            }],
        };
        let mut route = Route::new(self.group(), COMMAND_TIMEOUT);
        loop {
            let setting = self.store().run(route.group, command.clone(), None, COMMAND_TIMEOUT);
            let (mut replies, token) = setting.await?;
            self.shared().observe_token(route.group, token);
            match replies.pop().ok_or(Rejection::Malformed)? {
                Err(redirect @ (Rejection::Moved(_) | Rejection::Paused)) => {
                    if !route.follow(redirect).await {
                        return Err(redirect.into());
                    }
                }
                reply => return Ok(reply?),
            }
        }
    }

    /// Its hold, and what only that hold keeps.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn hold_status(&self, freshness: Freshness) -> Result<HoldStatus, StoreError> {
        if !self.store().supports_holds(self.group()) {
            return Ok(HoldStatus::default());
        }
        let account = self.id();
        self.query(freshness, GetHold { account }).await
    }

    /// Whether it has a hold of either kind now.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn has_hold(&self) -> Result<bool, StoreError> {
        Ok(self.hold_status(Freshness::Latest).await?.hold.terms.is_active())
    }

    /// Keeps a copy of a message that the account sends, if it has a hold, and returns whether it has. The caller must not have
    /// stored or queued `body` yet, and can do so afterwards.
    ///
    /// # Errors
    /// See [`StoreError`]. The message must then not be sent.
    pub fn keep_sent<'a>(
        &'a self,
        body: &'a Body,
        prefix: &'a [u8],
        envelope: SentEnvelope,
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        Box::pin(async move {
            if !self.store().supports_holds(self.group()) {
                return Ok(false);
            }
            for part in split_envelope(envelope) {
                let copy = body.duplicate(self.group()).await?;
                let (source, blob) = copy.source_for_account()?;
                let command = HoldMessage {
                    account: self.id(),
                    source,
                    message: Box::new(sent_message(body, prefix, part)),
                    is_restored: false,
                };
                if !self.run_with(command, blob, &[&copy], COMMAND_TIMEOUT).await? {
                    return Ok(false);
                }
            }
            Ok(true)
        })
    }

    /// Like [`Account::keep_sent`], for a message in memory.
    ///
    /// # Errors
    /// As for [`Account::keep_sent`].
    pub fn keep_sent_bytes<'a>(
        &'a self,
        message: &'a [u8],
        envelope: SentEnvelope,
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        Box::pin(async move {
            let mut writer = self.store().body_writer([self.group()]);
            writer.push(message).await?;
            let body = writer.finish().await?;
            let kept = self.keep_sent(&body, b"", envelope).await;
            body.discard().await;
            kept
        })
    }

    /// A page of the mail that undelete retains or a hold keeps, and where the next page begins. A page before the last may be
    /// empty, and a message may come twice. Whoever reads the mailboxes first misses nothing that is deleted meanwhile.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn removed_messages(
        &self,
        from: &RemovedCursor,
    ) -> Result<(Vec<RemovedMessage>, Option<RemovedCursor>), StoreError> {
        let (page, next) = self.removed_page(from).await?;
        let mut messages = Vec::with_capacity(page.len());
        for (message, mut details) in page {
            if details
                .summary
                .structure
                .as_ref()
                .is_some_and(|row| row.bytes.is_empty())
            {
                let reader = self.read(&details, message.prefix.len() as u64..u64::MAX);
                let parsed = Box::pin(reader.parse_structure(StructureReader::new())).await?;
                if let Some(row) = &mut details.summary.structure {
                    row.bytes = parsed;
                }
            }
            messages.push(RemovedMessage {
                id: content_id(&message.prefix, &details.body.facts),
                origin: message.origin,
                removed_ms: message.removed_ms,
                keywords: message.flags.keywords,
                details,
            });
        }
        Ok((messages, next))
    }

    /// Like [`Account::removed_messages`], with each structure as it is stored.
    pub(super) async fn removed_page(
        &self,
        from: &RemovedCursor,
    ) -> Result<(Vec<StoredMessage>, Option<RemovedCursor>), StoreError> {
        let query = ListRemovedMessages {
            account: self.id(),
            from: from.clone(),
        };
        let ((page, next), group) = self.query_with(freshness_at(from), query, READ_TIMEOUT).await?;
        Ok((page.into_iter().map(|rows| with_details(rows, group)).collect(), next))
    }

    /// Like [`Account::removed_messages`], for deleted cards or events and their earlier versions.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn removed_items(
        &self,
        kind: CollectionKind,
        from: &RemovedCursor,
    ) -> Result<(Vec<RemovedItem>, Option<RemovedCursor>), StoreError> {
        let query = ListRemovedItems {
            account: self.id(),
            kind,
            from: from.clone(),
        };
        self.query(freshness_at(from), query).await
    }
}

fn freshness_at(cursor: &RemovedCursor) -> Freshness {
    if *cursor == RemovedCursor::default() {
        Freshness::Latest
    } else {
        Freshness::Seen
    }
}

/// Splits the recipients into parts that fit into an entry. There is one part at least.
fn split_envelope(SentEnvelope { sender, recipients }: SentEnvelope) -> Vec<SentEnvelope> {
    let (mut parts, mut part, mut bytes) = (Vec::new(), Vec::new(), 0);
    for recipient in recipients {
        if bytes >= SENT_ENVELOPE_BYTES_MAX {
            parts.push(std::mem::take(&mut part));
            bytes = 0;
        }
        bytes += recipient.len() + 4;
        part.push(recipient);
    }
    parts.push(part);
    let envelope = |recipients| SentEnvelope {
        sender: sender.clone(),
        recipients,
    };
    parts.into_iter().map(envelope).collect()
}

/// The group sets its two times.
fn sent_message(body: &Body, prefix: &[u8], envelope: SentEnvelope) -> HeldMessage {
    HeldMessage {
        arrived_ms: 0,
        removed_ms: 0,
        origin: MessageOrigin::Sent(envelope),
        prefix: prefix.to_vec(),
        flags: FlagSet {
            system: SystemFlags::SEEN,
            keywords: Vec::new(),
        },
        date: InternalDate {
            utc_seconds: (now_ms() / 1_000).cast_signed(),
            offset_minutes: 0,
        },
        email: EmailId(content_id(prefix, body.facts())),
        downgraded_size: body.downgraded_size(prefix),
    }
}

fn with_details(RemovedRows { message, body_id, body }: RemovedRows, group: GroupId) -> StoredMessage {
    let with_prefix = |bytes: u64| u32::try_from(bytes + message.prefix.len() as u64).unwrap_or(u32::MAX);
    let hot = HotRow {
        flags: message.flags.system,
        keywords: KeywordBits::NONE,
        modseq: ModSeq(0),
        created_modseq: ModSeq(0),
        date: message.date,
        size: with_prefix(body.row.facts.size),
        pop3_size: message.downgraded_size.unwrap_or(with_prefix(body.row.facts.pop3_size)),
        body: body_id,
        has_pop3_identity: false,
        has_downgrade: message.downgraded_size.is_some(),
    };
    let details = Details {
        summary: Summary {
            mailbox: TOP,
            uid: Uid::MIN,
            expunged: true,
            hot,
            structure: Some(body.structure),
        },
        cold: ColdRow {
            email: message.email,
            thread: ThreadId::default(),
            prefix: message.prefix.clone(),
            saved_ms: message.arrived_ms,
            pop3: None,
            snooze: None,
            arrived_ms: None,
        },
        body: body.row,
        group,
        edits: None,
    };
    (message, details)
}
