//! Gives the rows of a catalog of some mailboxes their [`Account::header_thread`], since stored threads depend on hidden mail.
//!
//! A structure is read only for an email that the catalog lacks: once when it enters, and for a history after it has left.

use std::collections::BTreeMap;

use foldhash::HashMap;
use mail_model::{EmailId, MailboxId, ThreadId, Uid};
use mailstore::limits::DETAILS_PER_QUERY;
use mailstore::record::{CopyId, CopyRow};
use mailstore::{Account, Rejection, StoreError};

use super::Catalog;
use crate::is_folder_deleted;

/// Replaces the thread of each row. Returns false if an email is permanently gone; it then is a thread by itself.
///
/// Fails with `Forbidden` if a mailbox is deleted or no longer readable, like a read of the log.
pub(super) async fn replace_threads(
    account: &Account,
    catalog: &Catalog,
    rows: Vec<(CopyId, &mut CopyRow)>,
) -> Result<bool, StoreError> {
    let mut threads = HashMap::<EmailId, ThreadId>::default();
    let mut unknown = BTreeMap::<MailboxId, BTreeMap<Uid, EmailId>>::new();
    for (id, _) in &rows {
        if let Some(email) = catalog.email(id.email) {
            threads.insert(id.email, email.thread());
        } else {
            unknown.entry(id.mailbox).or_default().insert(id.uid, id.email);
        }
    }
    for (mailbox, emails) in unknown {
        match read_threads(account, mailbox, &emails).await {
            Err(error) if is_folder_deleted(&error) => return Err(Rejection::Forbidden.into()),
            found => threads.extend(found?),
        }
    }
    let mut is_complete = true;
    for (id, row) in rows {
        let thread = threads.get(&id.email).copied();
        is_complete &= thread.is_some();
        row.thread = thread.unwrap_or_else(|| account.header_thread(id.email, None));
    }
    Ok(is_complete)
}

/// Also finds expunged messages while the store retains them.
async fn read_threads(
    account: &Account,
    mailbox: MailboxId,
    emails: &BTreeMap<Uid, EmailId>,
) -> Result<Vec<(EmailId, ThreadId)>, StoreError> {
    let (uids, mut threads) = (Vec::from_iter(emails.keys().copied()), Vec::new());
    for mut batch in uids.chunks(DETAILS_PER_QUERY) {
        while !batch.is_empty() {
            let (summaries, has_more) = account.summaries(mailbox, batch, true).await?;
            for summary in &summaries {
                if let Some(email) = emails.get(&summary.uid) {
                    threads.push((*email, account.header_thread(*email, summary.structure.as_ref())));
                }
            }
            batch = match summaries.last() {
                Some(last) if has_more => &batch[batch.partition_point(|uid| *uid <= last.uid)..],
                _ => &[],
            };
        }
    }
    Ok(threads)
}
