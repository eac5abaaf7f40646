//! THREAD (RFC 5256, section 3; REFS, draft-ietf-morg-inthread).
//!
//! Invariants
//! - Nothing recurses: a thread may be as deep as the mailbox is long.
//! - A message takes the same memory whatever its header says: ids and subjects are held as hashes.

mod excerpt;
mod forest;
mod links;
#[cfg(test)]
mod tests;

use forest::Forest;
use imap_wire::command::{Thread, Threading};
use imap_wire::response::{Code, ThreadToken, write_thread};
use links::Links;

use super::super::error::Failure;
use super::super::limits::{LIGHT_MESSAGES_MAX, THREAD_MESSAGES_MAX};
use super::super::outcome::{CommandResult, Done};
use super::super::selection::number_at;
use super::super::session::Session;
use super::Clock;
use super::found::aside;

impl Session {
    pub(in super::super) async fn thread(&mut self, Thread { algorithm, search }: Thread) -> CommandResult {
        let mut clock = Clock::new();
        let found = self.find(&search.key, &mut clock).await?;
        if found.len() > THREAD_MESSAGES_MAX {
            return Err(Failure::no(
                Code::Limit,
                "these are too many messages to thread, look for fewer",
            ));
        }
        let _turn = self.permit_if(found.len() > LIGHT_MESSAGES_MAX).await?;
        let mut links = Links::default();
        let add = |position, excerpt: &[u8]| excerpt::add(&mut links, position, excerpt);
        self.visit_found(&found, &algorithm, &mut clock, add).await?;
        let tokens = aside(move || arrange(links, algorithm)).await?;
        let view = &self
            .selected
            .as_ref()
            .ok_or(Failure::Bad("no mailbox is selected"))?
            .view;
        let numbered = tokens.into_iter().filter_map(|token| match token {
            ThreadToken::Message(at) => number_at(view, search.numbering, at as usize).map(ThreadToken::Message),
            parenthesis => Some(parenthesis),
        });
        write_thread(&mut self.channel.out, numbered);
        Ok(Done::new("that is all"))
    }
}

/// The answer, with positions in place of numbers.
fn arrange(links: Links, algorithm: Threading) -> Vec<ThreadToken> {
    let mut forest = Forest::new(links.into_parents());
    match algorithm {
        Threading::OrderedSubject => forest.gather_under_the_first(),
        Threading::References => forest.gather_by_subject(),
        Threading::Refs => forest.sort_by_newest(),
    }
    forest.tokens()
}
