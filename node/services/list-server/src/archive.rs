//! Reads a list's archive. Its posts are the messages of a mailbox, and `worker::indexing` keeps these records about them:
//!
//! | name | value |
//! |---|---|
//! | `post/ID`, `thread/ID` | a [`Post`], a [`Thread`] |
//! | `uid/UID` | the id of the post with this message |
//! | `in-thread/THREAD/TIME/ID` | nothing; the posts of a thread, oldest first |
//! | `latest-post/AGE/ID`, `latest-thread/AGE/ID` | nothing; all posts and threads, newest first |
//! | `month/MONTH` | the number of its posts |
//! | `old-url/KIND/NAME` | the id of a post |

use mail_model::{MailboxId, MailboxName, Uid};
use mailing_list::archive::{Post, Thread, month_of, month_range};
use mailstore::Rejection;
use mailstore::front::Freshness;
use mailstore::query::{Details, MailboxInfo};
use mailstore::record::{ListFolder, OLD_URL_RECORDS};

use crate::limits::MEMBERS_PER_ENTRY;
use crate::records::decode;
use crate::txn::{Attempts, Txn};
use crate::{List, ListError, Missing};

/// The name of the record with the UIDVALIDITY of the mailbox, and the first UID that is not indexed.
pub(crate) const INDEXED: &str = "indexed";
const MONTHS: &str = "month/";
const LATEST_POSTS: &str = "latest-post/";
const LATEST_THREADS: &str = "latest-thread/";

/// A thread, with its first and its last post.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ThreadSummary {
    /// The thread.
    pub thread: Thread,
    /// Its earliest post.
    pub first: Post,
    /// Its latest post.
    pub last: Post,
}

/// A URL of an imported pipermail archive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OldUrl {
    /// The page `NNNNNN.html`, in whichever volume.
    Page(u64),
    /// An attachment, or a page whose number is not unique, by its path below the archive.
    File(String),
}

impl OldUrl {
    fn record(&self) -> String {
        match self {
            Self::Page(number) => format!("{OLD_URL_RECORDS}page/{number}"),
            Self::File(path) => format!("{OLD_URL_RECORDS}file/{}", mailing_list::archive::post_id(path)),
        }
    }
}

/// Cut, so that an id from a URL gives a valid name.
pub(crate) fn post_record(id: &str) -> String {
    format!("post/{id:.40}")
}

pub(crate) fn uid_record(uid: Uid) -> String {
    format!("uid/{:08x}", uid.get())
}

fn thread_record(id: &str) -> String {
    format!("thread/{id:.40}")
}

fn thread_prefix(thread: &str) -> String {
    format!("in-thread/{thread:.40}/")
}

fn in_thread_record(post: &Post) -> String {
    format!("{}{:016x}/{}", thread_prefix(&post.thread), post.time_s, post.id)
}

fn latest_record(prefix: &str, time_s: u64, id: &str) -> String {
    format!("{prefix}{:016x}/{id}", u64::MAX - time_s)
}

/// The last two parts of a name: a time or an age, and an id.
fn number_and_id(name: &str) -> Option<(u64, String)> {
    let mut parts = name.rsplit('/');
    let id = parts.next()?.to_owned();
    Some((u64::from_str_radix(parts.next()?, 16).ok()?, id))
}

/// Adds a post that has no record yet.
pub(crate) async fn add_post(txn: &mut Txn, post: &Post) -> Result<(), ListError> {
    let (own, earlier) = (
        (post.time_s, post.id.clone()),
        txn.get::<Thread>(&thread_record(&post.thread)).await?,
    );
    let thread = Thread {
        id: post.thread.clone(),
        posts: earlier.as_ref().map_or(0, |thread| thread.posts) + 1,
        first: earlier.iter().map(|thread| &thread.first).fold(&own, Ord::min).clone(),
        last: earlier.iter().map(|thread| &thread.last).fold(&own, Ord::max).clone(),
    };
    replace_thread(txn, earlier, Some(thread));
    txn.put(post_record(&post.id), post);
    txn.put(uid_record(post.uid), &post.id);
    txn.put(in_thread_record(post), &());
    txn.put(latest_record(LATEST_POSTS, post.time_s, &post.id), &());
    count_month(txn, post, 1).await
}

fn replace_thread(txn: &mut Txn, earlier: Option<Thread>, thread: Option<Thread>) {
    if let Some(earlier) = earlier {
        txn.delete(latest_record(LATEST_THREADS, earlier.last.0, &earlier.id));
        txn.delete(thread_record(&earlier.id));
    }
    if let Some(thread) = thread {
        txn.put(latest_record(LATEST_THREADS, thread.last.0, &thread.id), &());
        txn.put(thread_record(&thread.id), &thread);
    }
}

async fn count_month(txn: &mut Txn, post: &Post, change: i64) -> Result<(), ListError> {
    let name = format!("{MONTHS}{}", month_of(post.time_s));
    match txn.get::<u64>(&name).await?.unwrap_or(0).saturating_add_signed(change) {
        0 => txn.delete(name),
        count => txn.put(name, &count),
    }
    Ok(())
}

impl List {
    /// The mailbox with the posts, for example to search it; `None` before the first post.
    ///
    /// # Errors
    /// See [`ListError`], as for all methods here.
    pub async fn archive_mailbox(&self) -> Result<Option<MailboxInfo>, ListError> {
        let name = MailboxName::new(ListFolder::Archive.name()).expect("the name is valid");
        match self.account.mailbox(name, Freshness::Seen).await {
            Err(error) if error.rejection() == Some(Rejection::NoSuchMailbox) => Ok(None),
            selected => Ok(Some(selected?.info)),
        }
    }

    /// The months that have posts, newest first, each with their number. A month is written like `2026-03`, and is in UTC.
    pub async fn months(&self) -> Result<Vec<(String, u64)>, ListError> {
        let mut months = Vec::new();
        for (name, count) in self
            .account
            .scan_list_records(MONTHS, None, usize::MAX)
            .await?
            .iter()
            .rev()
        {
            months.push((name[MONTHS.len()..].to_owned(), decode(count)?));
        }
        Ok(months)
    }

    /// The threads by their latest post, newest first. `after` is the last thread of the previous page.
    pub async fn threads(&self, after: Option<&Thread>, limit: usize) -> Result<Vec<ThreadSummary>, ListError> {
        let after = after.map(|thread| latest_record(LATEST_THREADS, thread.last.0, &thread.id));
        let ids = self.ids(LATEST_THREADS, after, limit).await?;
        self.thread_summaries(&Vec::from_iter(ids.into_iter().map(|(_, id)| id)))
            .await
    }

    /// Those of the threads that exist, in order.
    pub async fn thread_summaries(&self, ids: &[String]) -> Result<Vec<ThreadSummary>, ListError> {
        let threads: Vec<Thread> = self
            .records(&Vec::from_iter(ids.iter().map(|id| thread_record(id))))
            .await?;
        let ends = threads
            .iter()
            .flat_map(|thread| [thread.first.1.clone(), thread.last.1.clone()]);
        let posts = self.posts(&Vec::from_iter(ends)).await?;
        let post = |(_, id): &(u64, String)| posts.iter().find(|post| post.id == *id).cloned();
        let summary = |thread: Thread| {
            let (first, last) = (post(&thread.first)?, post(&thread.last)?);
            Some(ThreadSummary { thread, first, last })
        };
        Ok(threads.into_iter().filter_map(summary).collect())
    }

    /// The posts of a thread, oldest first, from the post `from` on.
    pub async fn thread_posts(&self, thread: &str, from: Option<&Post>, limit: usize) -> Result<Vec<Post>, ListError> {
        // Without its last letter, a name sorts just before itself.
        let after = from.map(in_thread_record).map(|name| name[..name.len() - 1].to_owned());
        let ids = self.ids(&thread_prefix(thread), after, limit).await?;
        self.posts(&Vec::from_iter(ids.into_iter().map(|(_, id)| id))).await
    }

    /// The posts of the whole archive or of one month, newest first. `after` is the last post of the previous page.
    pub async fn latest_posts(
        &self,
        month: Option<&str>,
        after: Option<&Post>,
        limit: usize,
    ) -> Result<Vec<Post>, ListError> {
        let Some((start, end)) = month.map_or(Some((0, u64::MAX)), month_range) else {
            return Ok(Vec::new());
        };
        let after = after.map_or_else(
            || latest_record(LATEST_POSTS, end, "~"),
            |post| latest_record(LATEST_POSTS, post.time_s, &post.id),
        );
        let ids = self.ids(LATEST_POSTS, Some(after), limit).await?.into_iter();
        let in_month = ids.filter(|(age, _)| (start..end).contains(&(u64::MAX - age)));
        self.posts(&Vec::from_iter(in_month.map(|(_, id)| id))).await
    }

    /// Those of the posts that exist, in order.
    pub async fn posts(&self, ids: &[String]) -> Result<Vec<Post>, ListError> {
        self.records(&Vec::from_iter(ids.iter().map(|id| post_record(id))))
            .await
    }

    /// The posts of these messages of [`Self::archive_mailbox`], in order.
    pub async fn posts_by_uid(&self, uids: &[Uid]) -> Result<Vec<Post>, ListError> {
        let ids: Vec<String> = self
            .records(&Vec::from_iter(uids.iter().copied().map(uid_record)))
            .await?;
        self.posts(&ids).await
    }

    /// The messages of these posts, in order and with their structures. Read them through [`List::account`]. A post whose message
    /// is gone is left out.
    pub async fn post_messages(&self, posts: &[Post]) -> Result<Vec<Details>, ListError> {
        match self.archive_mailbox().await? {
            Some(mailbox) => {
                self.messages(mailbox.id, &Vec::from_iter(posts.iter().map(|post| post.uid)), true)
                    .await
            }
            None => Ok(Vec::new()),
        }
    }

    /// Removes a post. `holdfast mailbox undelete` can bring it back for a while.
    pub async fn remove_post(&self, id: &str) -> Result<(), ListError> {
        let (mut attempts, mailbox) = (Attempts::default(), self.archive_mailbox().await?);
        let mailbox: MailboxId = mailbox.ok_or(ListError::NotFound(Missing::Post))?.id;
        loop {
            let mut txn = attempts.begin(&self.account).await?;
            let post: Post = txn
                .get(&post_record(id))
                .await?
                .ok_or(ListError::NotFound(Missing::Post))?;
            self.unindex(&mut txn, &post).await?;
            txn.step.removed.push((mailbox, post.uid));
            txn.step.retains_removed = self.context().store.retains_deleted();
            if attempts.commit(txn).await? {
                return Ok(());
            }
        }
    }

    /// Deletes the records of a post.
    pub(crate) async fn unindex(&self, txn: &mut Txn, post: &Post) -> Result<(), ListError> {
        let earlier: Option<Thread> = txn.get(&thread_record(&post.thread)).await?;
        let mut others = self.ids(&thread_prefix(&post.thread), None, usize::MAX).await?;
        others.retain(|(_, other)| *other != post.id);
        let thread = others.first().zip(others.last()).map(|(first, last)| Thread {
            id: post.thread.clone(),
            posts: others.len() as u64,
            first: first.clone(),
            last: last.clone(),
        });
        replace_thread(txn, earlier, thread);
        let latest = latest_record(LATEST_POSTS, post.time_s, &post.id);
        for name in [
            post_record(&post.id),
            uid_record(post.uid),
            in_thread_record(post),
            latest,
        ] {
            txn.delete(name);
        }
        count_month(txn, post, -1).await
    }

    /// The id of the post that an old URL has led to.
    pub async fn old_url(&self, url: &OldUrl) -> Result<Option<String>, ListError> {
        self.record(url.record()).await
    }

    /// Stores old URLs, each with the id of its post. Can be repeated.
    pub async fn set_old_urls(&self, urls: &[(OldUrl, String)]) -> Result<(), ListError> {
        for chunk in urls.chunks(4 * MEMBERS_PER_ENTRY) {
            let mut txn = Txn::new(&self.account);
            chunk
                .iter()
                .for_each(|(url, id)| txn.put(url.record(), &format!("{id:.40}")));
            txn.commit().await?;
        }
        Ok(())
    }

    async fn ids(&self, prefix: &str, after: Option<String>, limit: usize) -> Result<Vec<(u64, String)>, ListError> {
        let page = self.account.scan_list_records(prefix, after.as_deref(), limit).await?;
        Ok(page.iter().filter_map(|(name, _)| number_and_id(name)).collect())
    }
}
