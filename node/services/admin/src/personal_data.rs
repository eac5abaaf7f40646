//! Reads the data of a person that no other call returns, for `holdfast account report`.
//!
//! Invariant: the journal records the access before anything is read.

use std::collections::BTreeMap;

use admin_api::{
    DeletedCardRecord, DeletedEventRecord, DeletedMailChunk, DeletedMailPage, DeletedMailPosition, PersonalData,
    PreferenceRecord, ReadDeletedCards, ReadDeletedEvents, ReadDeletedMail, ReadPersonalData, SnoozeRecord,
    SubmissionRecord,
};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use mail_model::{CollectionKind, LogIndex, MailboxId, ModSeq};
use mailstore::front::Freshness;
use mailstore::{Account, StoreError};

use super::accounts::find_person;
use super::failure::ApiError;
use super::limits::{DELETED_MAIL_PAGE_BYTES, DELETED_MAIL_PAGE_MESSAGES};
use super::transfer::record_access;
use super::{CallContext, collections, deleted, identities};

pub(super) async fn read(node: CallContext, call: ReadPersonalData) -> Result<PersonalData, ApiError> {
    let (id, record) = find_person(&node, &call.address).await?;
    record_access(&node, id, "account report", &call.address);
    let account = node.store.account(id, record.group);
    let stored = identities::read(&account).await?;
    let preferences = account.preferences(Freshness::Latest).await?.values;
    let snoozed = Box::pin(snooze_records(&account)).await?;
    let submissions = account.submissions().await?.into_iter();
    let submissions = submissions.map(|(_, row)| SubmissionRecord {
        created_ms: row.created_ms,
        send_at_ms: row.send_at_ms,
        sender: row.request.sender,
        recipients: row.request.recipients,
        client: row.request.client,
    });
    let preferences = preferences.into_iter().map(|(name, value)| PreferenceRecord {
        name,
        value: String::from_utf8_lossy(&value).into_owned(),
    });
    Ok(PersonalData {
        identities: stored
            .iter()
            .map(|identity| identities::row(&identity.settings))
            .collect(),
        submissions: submissions.collect(),
        preferences: preferences.collect(),
        snoozed,
    })
}

async fn snooze_records(account: &Account) -> Result<Vec<SnoozeRecord>, StoreError> {
    let messages = account.snoozed().await?;
    let folders = account.list(Freshness::Seen).await?.mailboxes;
    let names = BTreeMap::from_iter(folders.into_iter().map(|info| (info.id, info.name)));
    // Mail whose folder is deleted goes to INBOX.
    let name = |id: MailboxId| names.get(&id).map_or("INBOX", String::as_str).to_owned();
    let records = messages.into_iter().map(|(mailbox, uid, snooze)| SnoozeRecord {
        folder: name(mailbox),
        uid: uid.get(),
        until_ms: snooze.until_ms(),
        target_folder: name(snooze.target),
    });
    Ok(records.collect())
}

pub(super) async fn read_deleted_cards(
    node: CallContext,
    call: ReadDeletedCards,
) -> Result<Vec<DeletedCardRecord>, ApiError> {
    let account = collections::find_to_read(&node, &call.address, CollectionKind::Books).await?;
    let cards = account.books().deleted_items_after(call.after).await?.into_iter();
    let records = cards.map(|(row, data)| DeletedCardRecord {
        position: row.position,
        deleted_ms: row.deleted_ms,
        book: row.collection_title,
        vcard: data.text,
    });
    Ok(records.collect())
}

pub(super) async fn read_deleted_events(
    node: CallContext,
    call: ReadDeletedEvents,
) -> Result<Vec<DeletedEventRecord>, ApiError> {
    let account = collections::find_to_read(&node, &call.address, CollectionKind::Calendars).await?;
    let events = account.calendars().deleted_items_after(call.after).await?.into_iter();
    let records = events.map(|(row, data)| DeletedEventRecord {
        position: row.position,
        deleted_ms: row.deleted_ms,
        calendar: row.collection_title,
        text: data.text,
    });
    Ok(records.collect())
}

pub(super) async fn read_deleted_mail(node: CallContext, call: ReadDeletedMail) -> Result<DeletedMailPage, ApiError> {
    let account = deleted::find(&node, &call.address).await?;
    record_access(&node, account.id(), "deleted mail read", &call.address);
    Ok(deleted_mail_page(&account, call.from, DELETED_MAIL_PAGE_BYTES).await?)
}

/// Reads at most `room` bytes of deleted mail.
pub async fn deleted_mail_page(
    account: &Account,
    from: DeletedMailPosition,
    mut room: usize,
) -> Result<DeletedMailPage, StoreError> {
    let start_of = |deletion: ModSeq, uid| DeletedMailPosition {
        deletion: deletion.0,
        uid,
        offset: 0,
    };
    let first = (ModSeq(from.deletion), from.uid);
    let (page, mut chunks) = (account.deleted_page(first, Freshness::Latest).await?, Vec::new());
    for part in &page.parts {
        for message in &part.messages {
            let key = (part.deletion, message.uid.get());
            let position = if key == first { from } else { start_of(key.0, key.1) };
            if room == 0 || chunks.len() == DELETED_MAIL_PAGE_MESSAGES {
                let next = Some(position);
                return Ok(DeletedMailPage { chunks, next });
            }
            let (message_bytes, content) = match read_range(account, message.body, position.offset, room).await {
                Ok((size, content)) => (size, Some(content)),
                // Its retention has just ended.
                Err(StoreError::Expunged) => continue,
                Err(StoreError::Damaged(_)) => (message.size.into(), None),
                Err(error) => return Err(error),
            };
            let read_bytes = content.as_ref().map_or(0, Vec::len);
            let offset = position.offset.saturating_add(read_bytes as u64);
            room -= read_bytes;
            chunks.push(DeletedMailChunk {
                position,
                folder: part.location.name.clone(),
                deleted_ms: part.deleted_ms,
                message_bytes,
                content_base64: content.map(|content| STANDARD.encode(content)),
            });
            if room == 0 && offset < message_bytes {
                let next = Some(DeletedMailPosition { offset, ..position });
                return Ok(DeletedMailPage { chunks, next });
            }
        }
    }
    let next = page.next.map(|(deletion, uid)| start_of(deletion, uid));
    Ok(DeletedMailPage { chunks, next })
}

/// Returns the size of a body, and at most `bytes_max` of its bytes from `offset` on.
async fn read_range(
    account: &Account,
    body: LogIndex,
    offset: u64,
    bytes_max: usize,
) -> Result<(u64, Vec<u8>), StoreError> {
    let mut reader = account.read_by_id(body).await?;
    let (size, mut content) = (reader.remaining(), Vec::new());
    let mut to_skip = usize::try_from(offset).unwrap_or(usize::MAX);
    while content.len() < bytes_max
        && let Some(piece) = reader.next().await?
    {
        let skipped = to_skip.min(piece.len());
        to_skip -= skipped;
        content.extend_from_slice(&piece[skipped..]);
    }
    content.truncate(bytes_max);
    Ok((size, content))
}
