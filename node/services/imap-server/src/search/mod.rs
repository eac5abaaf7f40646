//! SEARCH (RFC 3501, section 6.4.4), SORT and THREAD (RFC 5256). The mail layer finds and orders the messages. The response is
//! plain, or as RETURN asks (ESEARCH, RFC 4731; ESORT, RFC 5267; SEARCHRES, RFC 5182; PARTIAL, RFC 9394).

mod filter;
mod multisearch;

use bytes::BytesMut;
use imap_wire::command::{ReturnOptions, Search, Sort, Thread};
use imap_wire::response::{SearchResults, write_esearch, write_search, write_sort, write_thread};
use imap_wire::{Numbering, Tag};
use mail_model::{ModSeq, ThreadToken};
use mailbox::rows::modseqs;
use mailstore::StoreError;
use mailstore::front::MailboxView;

use self::filter::filter;
use crate::error::Failure;
use crate::outcome::{CommandResult, Done};
use crate::progress::ProgressLines;
use crate::selection::{number_at, numbers, ranges_of};
use crate::session::Session;

impl Session {
    pub(super) async fn search(&mut self, tag: &Tag, mut command: Search) -> CommandResult {
        if self.is_rev2 {
            // RFC 9051, section 6.4.4.
            command.returns.get_or_insert(ReturnOptions::ALL);
        }
        let selected = self.selected.as_ref().ok_or(Failure::NOT_SELECTED)?;
        let (view, filter) = (&selected.view, filter(&command.key, selected));
        let mut progress = ProgressLines::new(&mut self.channel, view, &self.context);
        let found = self.context.mail.search(view, &filter, &mut progress).await;
        let found = found.map_err(|error| progress.failure(error));
        self.report_search_result(tag, &command, found, write_search).await
    }

    pub(super) async fn sort(&mut self, tag: &Tag, Sort { order, search }: Sort) -> CommandResult {
        let selected = self.selected.as_ref().ok_or(Failure::NOT_SELECTED)?;
        let (view, filter) = (&selected.view, filter(&search.key, selected));
        let mut progress = ProgressLines::new(&mut self.channel, view, &self.context);
        let sorted = self.context.mail.sort(view, &filter, &order, &mut progress).await;
        let sorted = sorted.map_err(|error| progress.failure(error));
        self.report_search_result(tag, &search, sorted, write_sort).await
    }

    pub(super) async fn thread(&mut self, Thread { algorithm, search }: Thread) -> CommandResult {
        let selected = self.selected.as_ref().ok_or(Failure::NOT_SELECTED)?;
        let (view, filter) = (&selected.view, filter(&search.key, selected));
        let mut progress = ProgressLines::new(&mut self.channel, view, &self.context);
        let tokens = self.context.mail.thread(view, &filter, algorithm, &mut progress).await;
        let tokens = tokens.map_err(|error| progress.failure(error))?;
        let numbered = tokens.into_iter().filter_map(|token| match token {
            ThreadToken::Message(position) => {
                number_at(view, search.numbering, position as usize).map(ThreadToken::Message)
            }
            parenthesis => Some(parenthesis),
        });
        write_thread(&mut self.channel.out, numbered);
        Ok(Done::new("that is all"))
    }

    /// Sends the result of SEARCH or SORT. `found` has the positions in response order.
    async fn report_search_result(
        &mut self,
        tag: &Tag,
        search: &Search,
        found: Result<Vec<usize>, Failure>,
        write_plain: fn(&mut BytesMut, SearchResults<'_>),
    ) -> CommandResult {
        // The saved result stays empty after a NO (RFC 5182, section 2.1).
        self.save_result(search, &[]);
        let (found, view) = (found?, &self.selected()?.view);
        let modseq = highest_modseq(view, search, &found).await;
        let modseq = modseq.map_err(Failure::from_selected_error)?;
        let numbers = &numbers(view, search.numbering, &found);
        self.save_result(search, &found);
        let (out, found) = (&mut self.channel.out, SearchResults { numbers, modseq });
        match search.returns {
            None => write_plain(out, found),
            Some(returns) if returns.is_silent() => {}
            Some(returns) => write_esearch(out, tag, None, search.numbering, returns, found),
        }
        Ok(Done::new("that is all"))
    }

    /// Sets `$` if `search` has the option SAVE. `found` has positions in the selected mailbox.
    fn save_result(&mut self, search: &Search, found: &[usize]) {
        if let (Some(selected), Some(returns)) = (&mut self.selected, search.returns.filter(|returns| returns.save)) {
            let positions = returns.selected_results(found);
            selected.saved = ranges_of(numbers(&selected.view, Numbering::Uid, &positions));
        }
    }
}

/// The highest MODSEQ of the messages that `search` returns, if MODSEQ is among its keys.
async fn highest_modseq(view: &MailboxView, search: &Search, found: &[usize]) -> Result<Option<ModSeq>, StoreError> {
    if !search.key.has_modseq() {
        return Ok(None);
    }
    let mut positions = match search.returns {
        Some(returns) => returns.selected_results(found),
        None => found.to_vec(),
    };
    positions.sort_unstable();
    positions.dedup();
    let modseqs = modseqs(view, &positions).await?;
    Ok(modseqs.into_iter().map(|(_, modseq)| modseq).max())
}
