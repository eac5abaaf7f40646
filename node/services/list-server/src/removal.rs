//! Removes one message of a list for an administrator, wherever it is: archived, held, or waiting to be sent.

use mail_model::{MailboxId, Uid};
use mailing_list::archive::Post;
use mailstore::record::{RESTORED_RECORDS, TaskQueue};

use crate::archive::{INDEXED, post_record, uid_record};
use crate::txn::{Attempts, Txn};
use crate::{List, ListError, records};

const QUEUES: [TaskQueue; 4] = [
    TaskQueue::Incoming,
    TaskQueue::Held,
    TaskQueue::Outgoing,
    TaskQueue::Digest,
];

impl List {
    /// Deletes a message with its task and its entry in the archive, and retains it for undelete. Skips a message that is gone.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn remove_message(&self, mailbox: MailboxId, uid: Uid) -> Result<(), ListError> {
        let tasks = QUEUES.map(|queue| queue.task_name((mailbox, uid)));
        let with_related = |task: String| [format!("{RESTORED_RECORDS}{task}"), records::cursor(&task), task];
        let names = Vec::from_iter(tasks.into_iter().flat_map(with_related));
        let mut attempts = Attempts::default();
        loop {
            let mut txn = attempts.begin(&self.account).await?;
            txn.prefetch(names.clone()).await?;
            for name in &names {
                txn.delete(name);
            }
            if let Some(post) = self.archived_post(&mut txn, mailbox, uid).await? {
                self.unindex(&mut txn, &post).await?;
            }
            txn.step.removed.push((mailbox, uid));
            txn.step.retains_removed = true;
            if attempts.commit(txn).await? {
                return Ok(());
            }
        }
    }

    /// `None` for a message outside the archive, and for a second copy of a post.
    async fn archived_post(&self, txn: &mut Txn, mailbox: MailboxId, uid: Uid) -> Result<Option<Post>, ListError> {
        let Some(archive) = self.archive_mailbox().await?.filter(|archive| archive.id == mailbox) else {
            return Ok(None);
        };
        // The worker may have read the message already, and would add its subject to the index after the removal.
        let indexed: Option<(u32, u64)> = self.record(INDEXED.to_owned()).await?;
        let uid_validity = archive.uid_validity.get();
        if !indexed.is_some_and(|(known, next)| known == uid_validity && u64::from(uid.get()) < next) {
            return Err(ListError::refused(
                "a post is still being added to the archive: repeat the command",
            ));
        }
        let Some(id) = txn.get::<String>(&uid_record(uid)).await? else {
            return Ok(None);
        };
        Ok(txn.get::<Post>(&post_record(&id)).await?.filter(|post| post.uid == uid))
    }
}
