//! SEARCH (RFC 3501, section 6.4.4) runs in passes. Each reads more data for fewer messages: the view, hot rows, structure rows,
//! and finally the messages themselves, piece by piece.
//!
//! SORT and THREAD find their messages in the same way, and then order them.
//!
//! A search has a timeout, bounds the memory of each pass, and yields to other tasks. A long search sends progress lines.

mod answer;
mod criteria;
mod facts;
mod found;
mod sort;
mod text;
mod thread;

use criteria::Criteria;
use facts::Facts;
use imap_wire::Tag;
use imap_wire::command::{Returns, Search, SearchKey};
use imap_wire::response::{Code, Status, write_search, write_untagged};
use mail_message::StructureRow;
use mail_session::channel::Channel;
use mailstore::StoreError;
use tokio::time::Instant;

use super::error::Failure;
use super::limits::{MESSAGES_PER_TURN, SEARCH_PROGRESS, SEARCH_WITHIN};
use super::outcome::CommandResult;
use super::rows::Pages;
use super::selected::Selected;
use super::selection::seq_at;
use super::session::Session;
use super::unreadable;

/// The deadline and the progress timer of one SEARCH.
struct Clock {
    ends: Instant,
    speaks: Instant,
}

impl Session {
    pub(super) async fn search(&mut self, tag: &Tag, mut command: Search) -> CommandResult {
        if self.is_rev2 {
            // RFC 9051, section 6.4.4.
            command.returns.get_or_insert(Returns {
                all: true,
                ..Returns::default()
            });
        }
        let found = self.find(&command.key, &mut Clock::new()).await;
        self.report_found(tag, &command, found, write_search).await
    }

    /// The positions of the matching messages, ascending.
    async fn find(&mut self, key: &SearchKey, clock: &mut Clock) -> Result<Vec<usize>, Failure> {
        let criteria = Criteria::new(key, self.selected()?)?;
        let mut found = Vec::new();
        let open = self.search_view(&criteria, &mut found, clock).await?;
        let open = if criteria.needs_rows() {
            self.search_rows(&criteria, open, &mut found, clock).await?
        } else {
            open
        };
        let _turn = self.permit_if(!open.is_empty()).await?;
        self.search_messages(&criteria, &open, &mut found, clock).await?;
        found.sort_unstable();
        Ok(found)
    }

    /// Adds the messages that match by the view alone to `found`. Returns the undecided ones.
    async fn search_view(
        &mut self,
        criteria: &Criteria,
        found: &mut Vec<usize>,
        clock: &mut Clock,
    ) -> Result<Vec<usize>, Failure> {
        let mut open = Vec::new();
        let count = self
            .selected
            .as_ref()
            .map_or(0, |selected| selected.view.entries().len());
        for start in (0..count).step_by(MESSAGES_PER_TURN) {
            self.check_search(clock).await?;
            let Some(selected) = &self.selected else { break };
            let end = count.min(start + MESSAGES_PER_TURN);
            for at in start..end {
                let Some(entry) = selected.view.entries().get(at) else {
                    break;
                };
                match criteria.holds(&Facts::of_view(seq_at(at), entry, selected.view.is_recent(entry.uid))) {
                    Some(true) => found.push(at),
                    Some(false) => {}
                    None => open.push(at),
                }
            }
            if end < count {
                tokio::task::yield_now().await;
            }
        }
        Ok(open)
    }

    async fn search_rows(
        &mut self,
        criteria: &Criteria,
        open: Vec<usize>,
        found: &mut Vec<usize>,
        clock: &mut Clock,
    ) -> Result<Vec<usize>, Failure> {
        let mut still_open = Vec::new();
        let mut rest = open.as_slice();
        while !rest.is_empty() {
            self.check_search(clock).await?;
            let Some(selected) = &self.selected else { break };
            let (now, later) = rest.split_at(rest.len().min(MESSAGES_PER_TURN));
            rest = later;
            let mut pages = Pages::new(&selected.view, now);
            while !pages.is_over() {
                for (at, summary) in pages.summaries(false).await? {
                    let (Some(summary), Some(entry)) = (summary, selected.view.entries().get(at)) else {
                        continue;
                    };
                    let facts = Facts::of_view(seq_at(at), entry, selected.view.is_recent(entry.uid));
                    let facts = facts.with_row(&summary.hot);
                    match criteria.holds(&facts) {
                        Some(true) => found.push(at),
                        Some(false) => {}
                        None => still_open.push(at),
                    }
                }
            }
        }
        Ok(still_open)
    }

    async fn search_messages(
        &mut self,
        criteria: &Criteria,
        open: &[usize],
        found: &mut Vec<usize>,
        clock: &mut Clock,
    ) -> Result<(), Failure> {
        let Self { channel, selected, .. } = self;
        let Some(selected) = selected else { return Ok(()) };
        let mut pages = Pages::new(&selected.view, open);
        while !pages.is_over() {
            for (at, details) in pages.details(true).await? {
                channel.check()?;
                clock.check(channel).await?;
                // Each message may be tested against hundreds of keys.
                tokio::task::yield_now().await;
                let Some(details) = details else { continue };
                match holds(criteria, selected, at, &details, clock, channel).await {
                    Ok(true) => found.push(at),
                    // A message that was expunged during the search does not match.
                    Ok(false) | Err(Failure::Store(StoreError::Expunged)) => {}
                    // An unreadable message does not fail the search.
                    Err(Failure::Store(error)) if error.is_unreadable() => {
                        unreadable::report(channel, &selected.view, at, &error).await?;
                    }
                    Err(failure) => return Err(failure),
                }
            }
        }
        Ok(())
    }

    async fn check_search(&mut self, clock: &mut Clock) -> Result<(), Failure> {
        self.channel.check()?;
        clock.check(&mut self.channel).await
    }
}

/// Whether a message matches: decided by its structure if possible, else by its octets.
async fn holds(
    criteria: &Criteria,
    selected: &Selected,
    position: usize,
    details: &mailstore::query::Details,
    clock: &mut Clock,
    channel: &mut Channel,
) -> Result<bool, Failure> {
    let Some(entry) = selected.view.entries().get(position) else {
        return Ok(false);
    };
    let account = selected.view.account();
    let row = account.structure(&details.summary).await?;
    let structure = StructureRow::decode(&row).map_err(StoreError::from)?.structure;
    let facts = Facts::of_view(seq_at(position), entry, selected.view.is_recent(entry.uid))
        .with_row(&details.summary.hot)
        .with_cold_row(&details.cold, &selected.zone)
        .with_structure(&structure);
    if let Some(holds) = criteria.holds(&facts) {
        return Ok(holds);
    }
    let strings = text::look(criteria, account, details, &structure, clock, channel).await?;
    Ok(criteria.holds(&facts.with_strings(&strings)).unwrap_or(false))
}

impl Clock {
    fn new() -> Self {
        let now = Instant::now();
        Self {
            ends: now + SEARCH_WITHIN,
            speaks: now + SEARCH_PROGRESS,
        }
    }

    /// Enforces the timeout, and sends a progress line when one is due.
    async fn check(&mut self, channel: &mut Channel) -> Result<(), Failure> {
        let now = Instant::now();
        if now >= self.ends {
            return Err(Failure::no(
                Code::Limit,
                "the search takes too long, look for less at a time",
            ));
        }
        if now >= self.speaks {
            self.speaks = now + SEARCH_PROGRESS;
            write_untagged(&mut channel.out, Status::Ok, None, "still searching");
            channel.flush().await?;
        }
        Ok(())
    }
}
