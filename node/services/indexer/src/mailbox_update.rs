//! Builds, merges and purges the files of one mailbox.
//!
//! The files cover consecutive spans of UIDs from 1. A gap between them, as after damage, is filled like the one at their end.

use std::io::ErrorKind;
use std::sync::Arc;

use mail_index::limits::SEGMENT_MESSAGES_MAX;
use mail_index::{Builder, Error};
use mail_model::Uid;
use mailbox::index::{FileError, Files, IndexShelf, MailboxKey, UidSpan};
use mailbox::indexing::add_message;
use mailstore::query::MailboxInfo;
use mailstore::{Account, StoreError};

use crate::UpdateError;
use crate::limits::{FILE_TIMEOUT, MESSAGES_PER_READ};
use crate::plan::{FileSize, first_gap, is_batch, next_merge};
use crate::throttle::Throttle;

pub(crate) struct MailboxUpdate<'a> {
    pub(crate) account: &'a Account,
    pub(crate) info: &'a MailboxInfo,
    pub(crate) key: MailboxKey,
    pub(crate) shelf: &'a Arc<IndexShelf>,
    pub(crate) throttle: &'a Throttle,
}

/// The messages that a mailbox has in a span, as many as one file takes.
pub(crate) struct Listing {
    /// Ends early if there are more messages.
    span: UidSpan,
    uids: Vec<u32>,
    bytes: u64,
}

impl MailboxUpdate<'_> {
    async fn run<T: Send + 'static>(
        &self,
        call: impl FnOnce(&Files, MailboxKey) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, FileError> {
        let key = self.key;
        let result = self.shelf.run(FILE_TIMEOUT, move |files| call(files, key)).await;
        self.throttle.pause().await;
        result
    }

    async fn list(&self, span: UidSpan) -> Result<Listing, StoreError> {
        let (uids, bytes) = (Vec::new(), 0);
        let (mut listing, mut next) = (Listing { span, uids, bytes }, Some(span.first));
        while let Some(from) = next.filter(|from| *from <= span.last) {
            let page = self.account.hot_page(self.key.mailbox, from, span.last).await?;
            for message in page.messages() {
                let (uid, hot) = message?;
                if listing.uids.len() == SEGMENT_MESSAGES_MAX {
                    listing.span.last = uid.get() - 1;
                    return Ok(listing);
                }
                listing.uids.push(uid.get());
                listing.bytes += u64::from(hot.size);
            }
            next = page.next;
            self.throttle.pause().await;
        }
        Ok(listing)
    }

    /// The messages of the next file, if one is due.
    pub(crate) async fn next_file(&self) -> Result<Option<Listing>, UpdateError> {
        let files = self.run(|files, key| Ok(files.segments(key)?)).await?;
        let Some(gap) = first_gap(&files, self.info.uid_next) else {
            return Ok(None);
        };
        let listing = self.list(gap).await?;
        let is_before_a_file = files.last().is_some_and(|file| gap.first < file.first);
        Ok((is_before_a_file || is_batch(listing.uids.len(), listing.bytes)).then_some(listing))
    }

    /// Estimates how many messages wait, if the next file would have those of `listing`. Never zero.
    pub(crate) async fn backlog(&self, listing: &Listing) -> Result<u64, UpdateError> {
        let indexed: usize = self.sizes().await?.iter().map(|file| file.messages).sum();
        let waiting = (self.info.messages as usize).saturating_sub(indexed);
        Ok(waiting.max(listing.uids.len()).max(1) as u64)
    }

    /// Reads the messages of `listing` and writes their file. Returns how many it has taken.
    pub(crate) async fn build(&self, Listing { mut span, uids, .. }: Listing) -> Result<usize, UpdateError> {
        let (mut builder, mut count) = (Box::<Builder>::default(), 0);
        let uids = Vec::from_iter(uids.into_iter().filter_map(Uid::new));
        let mut rest = &uids[..];
        'messages: while !rest.is_empty() {
            let requested = &rest[..rest.len().min(MESSAGES_PER_READ)];
            let (messages, is_truncated) = self.account.details(self.key.mailbox, requested, true).await?;
            let bodies = self.account.read_bodies(&Vec::from_iter(&messages)).await;
            for (details, body) in messages.iter().zip(&bodies) {
                if builder.is_full() {
                    span.last = details.summary.uid.get() - 1;
                    break 'messages;
                }
                add_message(&mut builder, self.account, details, body.as_deref()).await?;
                count += 1;
                self.throttle.pause().await;
            }
            let last = messages
                .last()
                .filter(|_| is_truncated)
                .map(|details| details.summary.uid);
            rest = &rest[requested.partition_point(|uid| last.is_none_or(|last| *uid <= last))..];
        }
        self.shelf.update_account(self.key.account, |_| {});
        self.run(move |files, key| Ok(files.write(key, span, &builder.finish(&key.label()))?))
            .await?;
        metrics::counter!("holdfast_index_messages_total").increment(count as u64);
        Ok(count)
    }

    /// The sizes of the usable files.
    async fn sizes(&self) -> Result<Vec<FileSize>, FileError> {
        let sizes = |files: &Files, key| {
            let mut sizes = Vec::new();
            for span in files.segments(key)? {
                let size = files.read(key, span, |segment| {
                    let (messages, bytes) = (segment.uids().len(), segment.builder_bytes());
                    Ok(FileSize { span, messages, bytes })
                });
                sizes.extend(if_usable(size)?);
            }
            Ok(sizes)
        };
        self.run(sizes).await
    }

    /// Merges small files.
    pub(crate) async fn merge(&self) -> Result<(), UpdateError> {
        loop {
            let sizes = self.sizes().await?;
            let Some(range) = next_merge(&sizes) else { return Ok(()) };
            self.rewrite(sizes[range].iter().map(|file| file.span).collect())
                .await?;
        }
    }

    /// Removes expunged messages from the files.
    pub(crate) async fn purge(&self) -> Result<(), UpdateError> {
        self.run(|files, key| Ok(files.remove_leftovers(key)?)).await?;
        for span in self.run(|files, key| Ok(files.segments(key)?)).await? {
            self.rewrite(vec![span]).await?;
        }
        Ok(())
    }

    /// Replaces adjacent files by one that has only the current messages. A single file stays if it has exactly those.
    ///
    /// Deletes a file instead if it lacks a message, as after the recovery of a group, so that it is built again.
    async fn rewrite(&self, spans: Vec<UidSpan>) -> Result<(), UpdateError> {
        let mut parts = Vec::new();
        for span in spans {
            parts.push((span, self.list(span).await?));
        }
        let rewrite = move |files: &Files, key: MailboxKey| {
            let mut builder = Builder::default();
            for (span, listing) in &parts {
                let outcome = files.read(key, *span, |segment| {
                    if listing.span != *span || segment.locate(&listing.uids).count() < listing.uids.len() {
                        Err(Error::Outdated)
                    } else if parts.len() == 1 && segment.uids() == listing.uids {
                        Ok(false)
                    } else {
                        builder.copy(segment, &listing.uids).map(|()| true)
                    }
                });
                if if_usable(outcome)? != Some(true) {
                    return Ok(());
                }
            }
            let (first, last) = (parts[0].0.first, parts[parts.len() - 1].0.last);
            Ok(files.write(key, UidSpan { first, last }, &builder.finish(&key.label()))?)
        };
        Ok(self.run(rewrite).await?)
    }
}

/// `None` if the file is gone, or was unusable and has been deleted.
fn if_usable<T>(result: Result<T, Error>) -> Result<Option<T>, Error> {
    match result {
        Err(Error::Io(error)) if error.kind() != ErrorKind::NotFound => Err(error.into()),
        result => Ok(result.ok()),
    }
}
