//! Iterates over the messages that are sorted or threaded. It reads only rows, one page at a time.
//!
//! An *excerpt* is the data that the operation needs of one message, as bytes. Webmail sorts a whole mailbox for every view, so the
//! node caches excerpts like header fields. The next operation then reads no structure rows.

use mail_message::{Envelope, Structure, StructureRow};
use mailstore::StoreError;
use mailstore::front::{FieldList, MailboxView};
use mailstore::query::Summary;
use mailstore::record::HotRow;
use tokio::task::{spawn_blocking, yield_now};

use crate::Error;
use crate::limits::FIELDS_READ_MESSAGES_MIN;
use crate::operation::Operation;
use crate::rows::Pages;

/// The rows of one message.
pub(crate) struct Message<'a> {
    pub(crate) hot: &'a HotRow,
    /// Present if it was requested and is not damaged.
    pub(crate) structure: Option<&'a Structure>,
}

impl Message<'_> {
    pub(crate) fn envelope(&self) -> Option<&Envelope> {
        self.structure?.envelope()
    }

    /// The sent date in seconds since 1970. Falls back to INTERNALDATE if the Date field is missing or invalid (RFC 5256, section
    /// 2.2).
    pub(crate) fn sent_seconds(&self) -> i64 {
        let sent = self.structure.and_then(Structure::sent_date);
        sent.map_or(self.hot.date.utc_seconds, |sent| sent.utc_seconds)
    }

    pub(crate) fn base_subject(&self) -> &str {
        self.structure.map_or("", |structure| &structure.base_subject)
    }
}

/// How excerpts are made.
pub(crate) trait Excerpt: Sync {
    /// The cache key: everything that determines the bytes of an excerpt. `None` if excerpts need no structure.
    fn cache_key(&self) -> Option<Vec<u8>>;

    /// Appends the excerpt of `message`. It depends on nothing that can change, such as flags.
    fn write(&self, message: &Message<'_>, out: &mut Vec<u8>);
}

/// Calls `visit` with each of `positions`, which ascend, and the excerpt of its message. Skips messages that are permanently
/// gone.
pub(crate) async fn visit_found(
    view: &MailboxView,
    mut positions: &[usize],
    excerpt: &impl Excerpt,
    operation: &mut Operation<'_>,
    mut visit: impl FnMut(usize, &[u8]) -> Result<(), Error>,
) -> Result<(), Error> {
    let list = excerpt
        .cache_key()
        .map(|key| view.account().field_list(view.mailbox(), &key));
    let uid = |at: &usize| view.entries().get(*at).map(|entry| entry.uid);
    while !positions.is_empty() {
        let uids = || positions.iter().map_while(uid);
        let cached = list.as_ref().map(|list| list.get_leading(uids())).unwrap_or_default();
        let (count, with_structure) = match &list {
            None => (positions.len(), false),
            Some(list) if cached.is_empty() => (list.count_leading_misses(uids()).max(FIELDS_READ_MESSAGES_MIN), true),
            Some(_) => (cached.len(), false),
        };
        let (run, rest) = positions.split_at(count.min(positions.len()));
        positions = rest;
        let (mut pages, mut cached) = (Pages::new(view, run), cached.iter());
        while !pages.is_done() {
            operation.check().await?;
            for (position, summary) in pages.summaries(with_structure).await? {
                let cached = cached.next();
                let Some(summary) = summary else { continue };
                match cached.and_then(|cached| cached.verified_bytes(&summary)) {
                    Some(bytes) => visit(position, bytes)?,
                    None => visit(position, &build_excerpt(excerpt, view, &summary, list.as_ref()).await?)?,
                }
            }
            yield_now().await;
        }
    }
    Ok(())
}

/// Builds the excerpt of a message. With a `list`, it reads the structure and caches the result.
async fn build_excerpt(
    excerpt: &impl Excerpt,
    view: &MailboxView,
    summary: &Summary,
    list: Option<&FieldList>,
) -> Result<Vec<u8>, StoreError> {
    let mut structure = None;
    if list.is_some() {
        match view.account().structure(summary).await {
            Ok(row) => structure = Some(StructureRow::decode(&row)?.structure),
            // The message still appears in the response. Fetching it reports the problem.
            Err(StoreError::Expunged) => {}
            Err(error) if error.is_unreadable() => {}
            Err(error) => return Err(error),
        }
    }
    let (hot, structure, mut bytes) = (&summary.hot, structure.as_ref(), Vec::new());
    excerpt.write(&Message { hot, structure }, &mut bytes);
    if let Some(list) = list.filter(|_| structure.is_some()) {
        list.insert(summary, &bytes);
    }
    Ok(bytes)
}

/// Runs `work` on the blocking pool, so that it delays no other session.
pub(crate) async fn run_blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Error> {
    let result = spawn_blocking(work).await;
    result.map_err(|error| StoreError::Inconsistent(format!("failed to sort or thread messages: {error}")).into())
}
