//! The deleted mail, cards and events that an account retains.

use admin_api::{
    DeletedCardRecord, DeletedEventRecord, DeletedMailChunk, DeletedMailPosition, FailureCode, ReadDeletedCards,
    ReadDeletedEvents, ReadDeletedMail,
};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::Serialize;

use super::files::{ReportDir, Written};
use crate::admin_client::{AdminClient, CallError};
use crate::command::collections::calls::call_with_retries_if_known;

#[derive(Serialize)]
struct DeletedMessage {
    file: String,
    folder: String,
    deleted_ms: u64,
    bytes: u64,
}

/// Writes a file for each message, and a list of them.
pub(super) async fn write_mail(client: &AdminClient, address: &str, dir: &ReportDir) -> anyhow::Result<Written> {
    let (mut messages, mut next) = (Vec::new(), Some(DeletedMailPosition::default()));
    while let Some(from) = next {
        let address = address.to_owned();
        let page = client.call_with_retries(&ReadDeletedMail { address, from }).await?;
        for chunk in page.chunks {
            messages.extend(write_chunk(dir, chunk)?);
        }
        next = page.next;
    }
    Ok(Written {
        missing: incomplete_files(dir, &messages),
        ..dir.write_list("messages.json", &messages)?
    })
}

/// Returns the message if the chunk begins one.
fn write_chunk(dir: &ReportDir, chunk: DeletedMailChunk) -> anyhow::Result<Option<DeletedMessage>> {
    let file = format!("{}-{}.eml", chunk.position.deletion, chunk.position.uid);
    if let Some(content) = &chunk.content_base64 {
        dir.write(&file, &STANDARD.decode(content)?)?;
    }
    Ok((chunk.position.offset == 0).then_some(DeletedMessage {
        file,
        folder: chunk.folder,
        deleted_ms: chunk.deleted_ms,
        bytes: chunk.message_bytes,
    }))
}

/// Compares the size of each file with that of its message.
fn incomplete_files(dir: &ReportDir, messages: &[DeletedMessage]) -> Vec<String> {
    let is_incomplete = |message: &&DeletedMessage| {
        let metadata = dir.path().join(&message.file).metadata();
        !metadata.is_ok_and(|metadata| metadata.len() == message.bytes)
    };
    let describe =
        |message: &DeletedMessage| format!("{} is damaged, or its retention has ended meanwhile", message.file);
    messages.iter().filter(is_incomplete).map(describe).collect()
}

pub(super) async fn fetch_cards(client: &AdminClient, address: &str) -> Result<Vec<DeletedCardRecord>, CallError> {
    let mut cards = Vec::<DeletedCardRecord>::new();
    loop {
        let (address, after) = (address.to_owned(), cards.last().map_or(0, |card| card.position));
        match client.call_with_retries(&ReadDeletedCards { address, after }).await? {
            page if page.is_empty() => return Ok(cards),
            page => cards.extend(page),
        }
    }
}

/// A cluster that is not upgraded yet has none.
pub(super) async fn fetch_events(client: &AdminClient, address: &str) -> Result<Vec<DeletedEventRecord>, CallError> {
    let mut events = Vec::<DeletedEventRecord>::new();
    loop {
        let (address, after) = (address.to_owned(), events.last().map_or(0, |event| event.position));
        let page = match call_with_retries_if_known(client, &ReadDeletedEvents { address, after }).await {
            Err(CallError::Failed { failure }) if failure.code == FailureCode::NeedsUpgrade => Vec::new(),
            Err(error) if error.is_unknown_call() && after == 0 => Vec::new(),
            page => page?,
        };
        if page.is_empty() {
            return Ok(events);
        }
        events.extend(page);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chunks_are_joined_and_short_or_damaged_messages_are_named() {
        let temporary = tempfile::tempdir().unwrap();
        let dir = ReportDir::new(temporary.path()).unwrap();
        let chunks = [(1, 0, Some("ab")), (1, 2, Some("cd")), (2, 0, Some("ab")), (3, 0, None)];
        let write = |(uid, offset, content): (u32, u64, Option<&str>)| {
            let chunk = DeletedMailChunk {
                position: DeletedMailPosition {
                    deletion: 7,
                    uid,
                    offset,
                },
                folder: "Trash".to_owned(),
                deleted_ms: 1,
                message_bytes: 4,
                content_base64: content.map(|content| STANDARD.encode(content)),
            };
            write_chunk(&dir, chunk).unwrap()
        };
        let messages = Vec::from_iter(chunks.into_iter().filter_map(write));
        assert_eq!(std::fs::read(dir.path().join("7-1.eml")).unwrap(), b"abcd");
        let incomplete = incomplete_files(&dir, &messages);
        assert_eq!(
            Vec::from_iter(incomplete.iter().map(|text| &text[..7])),
            ["7-2.eml", "7-3.eml"]
        );
    }
}
