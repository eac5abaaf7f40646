//! The ids of emails and threads, as both protocols show them (RFC 8474).

use std::collections::BTreeMap;

use crate::imap_model::command::Content;
use crate::imap_model::{Breach, require};

/// The id and the thread id of each content that a client has seen.
#[derive(Default)]
pub(crate) struct EmailIds(BTreeMap<Content, (String, String)>);

impl EmailIds {
    /// Each content has one id of its own, and each conversation one thread id of its own.
    pub(crate) fn record(&mut self, content: Content, id: &str, thread: &str) -> Result<(), Breach> {
        for (other, (other_id, other_thread)) in &self.0 {
            let holds = (*other == content) == (other_id == id)
                && (other.conversation() == content.conversation()) == (other_thread == thread);
            require!(
                holds,
                Ids,
                "{content:?} is {id} in {thread}, and {other:?} was {other_id} in {other_thread}"
            );
        }
        self.0.insert(content, (id.to_owned(), thread.to_owned()));
        Ok(())
    }

    pub(super) fn content_of(&self, id: &str) -> Option<Content> {
        let mut known = self.0.iter();
        known.find_map(|(content, (known_id, _))| (known_id == id).then_some(*content))
    }

    pub(super) fn id_of(&self, content: Content) -> &str {
        &self.0[&content].0
    }
}
