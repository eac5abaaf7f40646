//! Reads the index files of one mailbox for one command.

use std::io::ErrorKind;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use mail_index::{Error, Segment};
use mail_model::Uid;
use mailstore::front::MailboxView;

use super::{AccountKey, FileError, Index, IndexShelf, MailboxKey, SegmentFile, UidSpan};
use crate::limits::{INDEX_BATCH_MESSAGES, INDEX_READ_TIMEOUT, LIGHT_MESSAGES_MAX};

/// Consecutive positions of a view, and the file that covers them, if any.
pub(crate) type Run<'a> = (Option<UidSpan>, &'a [usize]);

/// The files that a mailbox had when the command began.
pub(crate) struct MailboxIndex<'a> {
    index: &'a Index,
    view: &'a MailboxView,
    key: MailboxKey,
    shelf: Option<Arc<IndexShelf>>,
    spans: Vec<UidSpan>,
    /// Expunged messages that the view does not know of yet, ascending.
    expunged: Vec<Uid>,
    /// After one timeout the command reads no further file. On a slow disk, each of them could take as long.
    has_timed_out: AtomicBool,
}

impl<'a> MailboxIndex<'a> {
    /// An index without files.
    pub(super) fn empty(index: &'a Index, view: &'a MailboxView) -> Self {
        Self {
            index,
            view,
            key: MailboxKey::new(AccountKey::of(view.account()), &view.selected().info),
            shelf: None,
            spans: Vec::new(),
            expunged: Vec::new(),
            has_timed_out: AtomicBool::new(false),
        }
    }

    /// Lists the files, and asks for an update if they lack many messages. An account without files, which is usually one
    /// without a local replica, gets them only for a command that needs `messages` in large numbers.
    pub(crate) async fn open(index: &'a Index, view: &'a MailboxView, messages: usize) -> Self {
        let mut opened = Self::empty(index, view);
        let key = opened.key;
        opened.shelf = index.shelf_of(key.account);
        if let Some(shelf) = &opened.shelf {
            shelf.mark_used(key.account);
            let listed = shelf.run(INDEX_READ_TIMEOUT, move |files| files.segments(key)).await;
            opened.spans = listed.unwrap_or_default();
        }
        let covered: usize = opened.spans.iter().map(|span| opened.positions_in(*span).len()).sum();
        let is_wanted = opened.shelf.is_some() || messages > LIGHT_MESSAGES_MAX;
        if is_wanted && view.entries().len() - covered >= INDEX_BATCH_MESSAGES {
            index.request(key.account);
        }
        if !opened.spans.is_empty() {
            match view.unsynced_expunges().await {
                Ok(Some(expunged)) => opened.expunged = expunged,
                // The command then reads the store, and reports its error.
                Ok(None) | Err(_) => opened.spans.clear(),
            }
        }
        opened
    }

    fn positions_in(&self, span: UidSpan) -> std::ops::Range<usize> {
        let entries = self.view.entries();
        entries.count_below(span.first.into())..entries.count_below(u64::from(span.last) + 1)
    }

    /// Splits `positions`, which ascend, by file.
    pub(crate) fn runs<'p>(&self, mut positions: &'p [usize]) -> Vec<Run<'p>> {
        let mut runs = Vec::new();
        for span in &self.spans {
            let covered = self.positions_in(*span);
            for (file, end) in [(None, covered.start), (Some(*span), covered.end)] {
                let run;
                (run, positions) = positions.split_at(positions.partition_point(|position| *position < end));
                runs.push((file, run));
            }
        }
        runs.push((None, positions));
        runs.retain(|(_, run)| !run.is_empty());
        runs
    }

    /// Passes a file to `read`, with the UIDs at `positions`. Returns `None` if that fails.
    ///
    /// An expunged message is passed as UID 0, which no file has: only the store knows whether it still has the message (M11).
    pub(crate) async fn read<T: Send + 'static>(
        &self,
        span: UidSpan,
        positions: &[usize],
        read: impl FnOnce(&Segment<SegmentFile>, &[u32]) -> Result<T, Error> + Send + 'static,
    ) -> Option<T> {
        if self.has_timed_out.load(Ordering::Relaxed) {
            return None;
        }
        let (shelf, key, uids) = (self.shelf.as_ref()?, self.key, self.live_uids(positions));
        let result = shelf
            .run(INDEX_READ_TIMEOUT, move |files| {
                files.read(key, span, |segment| read(segment, &uids))
            })
            .await;
        metrics::counter!("holdfast_index_reads_total", "result" => result_label(result.as_ref().err())).increment(1);
        if let Err(error) = &result {
            tracing::debug!(account = %key.account.account, %error, "failed to read an index file, reading its messages instead");
            self.has_timed_out
                .fetch_or(matches!(error, FileError::Timeout), Ordering::Relaxed);
            self.index.request(key.account);
        }
        result.ok()
    }

    fn live_uids(&self, positions: &[usize]) -> Vec<u32> {
        let uid = |position: &usize| {
            let uid = self.view.entries().get(*position).map(|entry| entry.uid);
            uid.filter(|uid| !self.view.is_held_back(*uid) && self.expunged.binary_search(uid).is_err())
                .map_or(0, |uid| uid.get())
        };
        positions.iter().map(uid).collect()
    }
}

fn result_label(error: Option<&FileError>) -> &'static str {
    match error {
        None => "ok",
        Some(FileError::Timeout) => "timeout",
        Some(FileError::Failed(Error::Damaged)) => "damaged",
        Some(FileError::Failed(Error::Outdated)) => "outdated",
        Some(FileError::Failed(Error::Io(error))) if error.kind() == ErrorKind::NotFound => "missing",
        Some(FileError::Failed(Error::Io(_))) => "failed",
    }
}
