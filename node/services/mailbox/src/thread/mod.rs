//! Threading (RFC 5256, section 3; REFS, draft-ietf-morg-inthread).
//!
//! Invariants
//! - Nothing recurses: a thread may be as deep as the mailbox is long.
//! - A message takes the same memory whatever its header says: ids and subjects are held as hashes.

pub mod forest;
pub mod links;

use mail_model::{ThreadToken, Threading};
use mailstore::front::MailboxView;
use mailstore::{StoreError, ThreadKey};

use self::forest::{Forest, Mail};
use self::links::Links;
use crate::keys::{Key, ThreadRecord, visit_keys};
use crate::limits::{LIGHT_MESSAGES_MAX, THREAD_MESSAGES_MAX};
use crate::operation::{Operation, run_blocking};
use crate::search::find;
use crate::{Error, Filter, LimitExceeded, MailLayer, Observer};

impl MailLayer {
    /// Returns the threads of the messages in `view` that match `filter`. The tokens hold positions.
    ///
    /// # Errors
    /// As [`Self::search`].
    pub async fn thread(
        &self,
        view: &MailboxView,
        filter: &Filter,
        algorithm: Threading,
        observer: &mut dyn Observer,
    ) -> Result<Vec<ThreadToken>, Error> {
        let operation = &mut Operation::start(self, observer);
        let found = find(view, filter, operation).await?;
        if found.len() > THREAD_MESSAGES_MAX {
            return Err(LimitExceeded::ThreadMessages.into());
        }
        let _permit = operation
            .permit_if(found.len() > LIGHT_MESSAGES_MAX, view.account().own_account().id())
            .await?;
        let mut links = Links::default();
        visit_keys(view, &found, &[Key::Thread], operation, |position, keys| {
            add(&mut links, algorithm, position, keys[0])
        })
        .await?;
        run_blocking(move || arrange(links, algorithm)).await
    }
}

fn add(links: &mut Links, algorithm: Threading, position: usize, key: &[u8]) -> Result<(), Error> {
    let too_short = || StoreError::Inconsistent("the thread key of a message is too short".to_owned());
    let record = ThreadRecord::parse(key).ok_or_else(too_short)?;
    let mail = Mail {
        date: record.date,
        received: record.received,
        position: u32::try_from(position).unwrap_or(u32::MAX),
        subject: record.subject,
        is_reply: record.is_reply,
    };
    if algorithm == Threading::OrderedSubject {
        links.add(mail, None, []);
    } else {
        links.add(
            mail,
            record.message_id,
            record.references.iter().copied().map(ThreadKey),
        );
    }
    Ok(())
}

/// Arranges the linked messages into threads.
pub fn arrange(links: Links, algorithm: Threading) -> Vec<ThreadToken> {
    let mut forest = Forest::new(links.into_parents());
    match algorithm {
        Threading::OrderedSubject => forest.group_under_first_message(),
        Threading::References => forest.merge_by_subject(),
        Threading::Refs => forest.sort_by_newest(),
    }
    forest.tokens()
}
