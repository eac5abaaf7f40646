//! THREAD (RFC 5256, section 3; REFS, draft-ietf-morg-inthread).
//!
//! Invariants
//! - Nothing recurses: a thread may be as deep as the mailbox is long.
//! - A message takes the same memory whatever its header says: ids and subjects are held as hashes.

mod forest;
mod links;
#[cfg(test)]
mod tests;

use imap_wire::command::{Thread, Threading};
use imap_wire::response::{Code, ThreadToken, write_thread};
use mail_message::{collation_key, is_reply_or_forward};
use mailstore::ThreadKey;

use super::super::error::Failure;
use super::super::limits::{LIGHT_MESSAGES_MAX, THREAD_MESSAGES_MAX};
use super::super::outcome::{CommandResult, Done};
use super::super::selection::number_at;
use super::super::session::Session;
use super::Clock;
use super::found::{Message, aside};
use forest::{Forest, Mail};
use links::Links;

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
        let _turn = self.turn_if(found.len() > LIGHT_MESSAGES_MAX).await?;
        let mut links = Links::default();
        let add = |message: &Message<'_>| {
            add(&mut links, message, algorithm);
            Ok(())
        };
        self.visit_found(&found, true, &mut clock, add).await?;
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

fn add(links: &mut Links, message: &Message<'_>, algorithm: Threading) {
    let subject = Some(message.base_subject()).filter(|subject| !subject.is_empty() && algorithm != Threading::Refs);
    let written = message.envelope().and_then(|envelope| envelope.subject.as_deref());
    let mail = Mail {
        date: message.sent(),
        received: message.hot.date.utc_seconds,
        position: u32::try_from(message.position).unwrap_or(u32::MAX),
        subject: subject.map(|subject| ThreadKey::of_message_id(collation_key(subject).as_bytes())),
        is_reply: algorithm == Threading::References && written.is_some_and(is_reply_or_forward),
    };
    let Some(structure) = message.structure.filter(|_| algorithm != Threading::OrderedSubject) else {
        return links.add(mail, None, []);
    };
    let ids = &structure.thread;
    let references = match &ids.references[..] {
        [] => ids.in_reply_to.get(..1).unwrap_or_default(),
        references => references,
    };
    let own = ids.message_id.as_deref().map(ThreadKey::of_message_id);
    links.add(mail, own, references.iter().map(|id| ThreadKey::of_message_id(id)));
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
