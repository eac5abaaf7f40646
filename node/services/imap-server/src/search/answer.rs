//! The answer to SEARCH and SORT: plain, or as RETURN asks (ESEARCH, RFC 4731; SEARCHRES, RFC 5182; PARTIAL, RFC 9394).

use bytes::BytesMut;
use imap_wire::command::Search;
use imap_wire::response::{Found, write_esearch};
use imap_wire::{NumberRanges, Numbering, Tag};
use mail_model::ModSeq;
use mailstore::front::MailboxView;

use super::super::error::Failure;
use super::super::outcome::{CommandResult, Done};
use super::super::rows::modseqs;
use super::super::selection::{numbers, ranges_of};
use super::super::session::Session;

impl Session {
    /// `found` has positions in the order of the answer.
    pub(super) async fn report_found(
        &mut self,
        tag: &Tag,
        search: &Search,
        found: Result<Vec<usize>, Failure>,
        write_plain: fn(&mut BytesMut, Found<'_>),
    ) -> CommandResult {
        let selected = self.selected.as_mut().ok_or(Failure::Bad("no mailbox is selected"))?;
        let saving = search.returns.filter(|returns| returns.save);
        if saving.is_some() {
            // So it stays after a NO (RFC 5182, section 2.1).
            selected.saved = NumberRanges::default();
        }
        let (found, view) = (found?, &selected.view);
        let mut modseq = None;
        if search.key.has_modseq() {
            let told = search
                .returns
                .map_or_else(|| found.clone(), |returns| returns.chosen(&found));
            modseq = highest_modseq(view, told).await?;
        }
        if let Some(returns) = saving {
            selected.saved = ranges_of(numbers(view, Numbering::Uid, &returns.chosen(&found)));
        }
        let numbers = &numbers(view, search.numbering, &found);
        let (out, found) = (&mut self.channel.out, Found { numbers, modseq });
        match search.returns {
            None => write_plain(out, found),
            Some(returns) if returns.is_silent() => {}
            Some(returns) => write_esearch(out, tag, search.numbering, returns, found),
        }
        Ok(Done::new("that is all"))
    }
}

async fn highest_modseq(view: &MailboxView, mut positions: Vec<usize>) -> Result<Option<ModSeq>, Failure> {
    positions.sort_unstable();
    positions.dedup();
    Ok(modseqs(view, &positions)
        .await?
        .into_iter()
        .map(|(_, modseq)| modseq)
        .max())
}
