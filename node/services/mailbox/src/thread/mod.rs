//! Threading (RFC 5256, section 3; REFS, draft-ietf-morg-inthread).
//!
//! Invariants
//! - Nothing recurses: a thread may be as deep as the mailbox is long.
//! - A message takes the same memory whatever its header says: ids and subjects are held as hashes.

mod excerpt;
mod forest;
mod links;
#[cfg(test)]
mod tests;

use mail_model::{ThreadToken, Threading};
use mailstore::front::MailboxView;

use self::forest::Forest;
use self::links::Links;
use crate::excerpts::{run_blocking, visit_found};
use crate::limits::{LIGHT_MESSAGES_MAX, THREAD_MESSAGES_MAX};
use crate::operation::Operation;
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
            .permit_if(found.len() > LIGHT_MESSAGES_MAX, view.account().id())
            .await?;
        let mut links = Links::default();
        let add = |position, excerpt: &[u8]| excerpt::add(&mut links, position, excerpt);
        visit_found(view, &found, &algorithm, operation, add).await?;
        run_blocking(move || arrange(links, algorithm)).await
    }
}

fn arrange(links: Links, algorithm: Threading) -> Vec<ThreadToken> {
    let mut forest = Forest::new(links.into_parents());
    match algorithm {
        Threading::OrderedSubject => forest.group_under_first_message(),
        Threading::References => forest.merge_by_subject(),
        Threading::Refs => forest.sort_by_newest(),
    }
    forest.tokens()
}
