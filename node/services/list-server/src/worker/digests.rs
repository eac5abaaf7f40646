//! Makes a digest. The entry that adds it to the outgoing queue removes its posts from the digest queue, so none is sent twice.

use mailing_list::DigestInterval;
use mailing_list::digest::{DigestFrame, DigestItem};
use mailstore::DeliveryId;
use mailstore::record::TaskQueue;

use super::posting::{OutgoingWriter, add_job};
use super::{AGAIN, Due};
use crate::limits::{DIGEST_BYTES_MAX, DIGEST_POSTS_MAX};
use crate::records::{Audience, DAY_MS, decode};
use crate::txn::Txn;
use crate::{List, ListError};

impl List {
    pub(super) async fn make_digest(&self) -> Due {
        let tasks = self.tasks(TaskQueue::Digest, DIGEST_POSTS_MAX).await?;
        let Some((_, oldest)) = tasks.first() else {
            return Ok(None);
        };
        let due_ms = decode::<DigestItem>(oldest)?.accepted_ms
            + match self.settings.digest() {
                DigestInterval::Off => 0,
                DigestInterval::Daily => DAY_MS,
                DigestInterval::Weekly => 7 * DAY_MS,
            };
        if node_base::clock::now_ms() < due_ms && tasks.len() < DIGEST_POSTS_MAX {
            return Ok(Some(due_ms));
        }
        self.send_digest().await?;
        AGAIN
    }

    /// Makes a digest of the posts that wait for one, without waiting for its time. Returns their number.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn send_digest(&self) -> Result<usize, ListError> {
        let (mut txn, mut items, mut messages, mut bytes) = (Txn::new(&self.account), Vec::new(), Vec::new(), 0);
        for (task, value) in self.tasks(TaskQueue::Digest, DIGEST_POSTS_MAX).await? {
            if let Some((mailbox, details)) = self.message_of(&task).await? {
                bytes += details.body.facts.size;
                if bytes > DIGEST_BYTES_MAX && !messages.is_empty() {
                    break;
                }
                items.push(decode::<DigestItem>(&value)?);
                txn.step.removed.push((mailbox, details.summary.uid));
                messages.push(details);
            }
            txn.expect(&task, value);
            txn.delete(task);
        }
        if !messages.is_empty() {
            let (delivery, date) = (DeliveryId::random(), self.context().zone.now());
            let list = (&self.links, &self.settings, self.language());
            let frame = DigestFrame::new(list, &items, &delivery.to_string(), date);
            let mut writer = OutgoingWriter::new(self);
            writer.push(frame.head.as_bytes()).await?;
            for details in &messages {
                writer.push(frame.separator.as_bytes()).await?;
                let mut post = self.post_reader(details).await?;
                while let Some(bytes) = post.next().await? {
                    writer.push(&bytes).await?;
                }
            }
            writer.push(frame.tail.as_bytes()).await?;
            let mut job = writer.finish(&mut txn, Audience::Digests, delivery).await?;
            job.message_id = Some(frame.message_id);
            add_job(&mut txn, &job, date);
        }
        txn.commit().await.map(|()| messages.len())
    }
}
