//! ESEARCH (MULTISEARCH, RFC 7377): one search in several mailboxes, with a response for each that has a match.
//!
//! The selected mailbox is searched first, in the session's view. Sequence numbers and `*` apply to each mailbox in turn, and `$`
//! names messages of the selected mailbox only.

use imap_wire::command::{MultiSearch, Search};
use imap_wire::response::{MailboxCorrelator, SearchResults, write_esearch};
use imap_wire::{Encoding, Numbering, Tag};
use mail_model::{InternalDate, MailboxId, MailboxName, NumberRanges};
use mail_session::channel::Channel;
use mailbox::{FolderSearch, is_folder_deleted};
use mailstore::front::{Freshness, MailboxView};
use mailstore::query::{MailboxInfo, MailboxList};

use super::filter::filter_in;
use super::highest_modseq;
use crate::ImapContext;
use crate::error::Failure;
use crate::notify::mailbox_facts;
use crate::outcome::{CommandResult, Done};
use crate::progress::ProgressLines;
use crate::selection::numbers;
use crate::session::Session;

impl Session {
    pub(crate) async fn multisearch(&mut self, tag: &Tag, command: MultiSearch) -> CommandResult {
        let found = self.search_sources(tag, &command).await;
        self.save_result(&command.search, found.as_deref().unwrap_or_default());
        found.map(|_| Done::new("that is all"))
    }

    /// Sends all responses. Returns the positions of the matches in the selected mailbox.
    async fn search_sources(&mut self, tag: &Tag, command: &MultiSearch) -> Result<Vec<usize>, Failure> {
        let account = self.account()?.clone();
        let list = account.list(Freshness::Latest).await?;
        let selected = self.selected.as_deref();
        let (selected_info, others) = sources(&list, command, selected.map(|it| it.view.mailbox()));
        let mut run = Run {
            folders: self.context.mail.search_folders(&account, &others),
            channel: &mut self.channel,
            context: &self.context,
            tag,
            search: &command.search,
            encoding: self.machine.encoding(),
            now: self.context.mail.zone.now(),
        };
        let mut found = Vec::new();
        if let (Some(selected), Some(info)) = (selected, selected_info) {
            // The view still has the old name after a RENAME.
            found = run.search_in(&selected.view, info, &selected.saved).await?;
        }
        let nothing_saved = NumberRanges::default();
        while let Some(mut view) = run.open_next().await? {
            if self.is_rev2 {
                view.disable_recent();
            }
            run.search_in(&view, &view.selected().info, &nothing_saved).await?;
        }
        Ok(found)
    }
}

/// The mailboxes that `command` covers: the selected one, and the others.
fn sources<'a>(
    list: &'a MailboxList,
    command: &MultiSearch,
    selected: Option<MailboxId>,
) -> (Option<&'a MailboxInfo>, Vec<&'a MailboxInfo>) {
    let (mut selected_info, mut others) = (None, Vec::new());
    for info in &list.mailboxes {
        let is_covered = || MailboxName::new(&info.name).is_ok_and(|name| command.covers(mailbox_facts(list, &name)));
        if Some(info.id) == selected {
            selected_info = (command.includes_selected || is_covered()).then_some(info);
        } else if is_covered() {
            others.push(info);
        }
    }
    (selected_info, others)
}

/// One running ESEARCH.
struct Run<'a> {
    folders: FolderSearch<'a>,
    channel: &'a mut Channel,
    context: &'a ImapContext,
    tag: &'a Tag,
    search: &'a Search,
    encoding: Encoding,
    /// OLDER and YOUNGER count from this time in all mailboxes.
    now: InternalDate,
}

impl Run<'_> {
    async fn open_next(&mut self) -> Result<Option<MailboxView>, Failure> {
        let mut progress = ProgressLines::new(self.channel, None, self.context);
        let view = self.folders.open_next(&mut progress).await;
        view.map_err(|error| progress.failure(error))
    }

    /// Searches one mailbox and sends its response (section 2.1). Returns the positions of the matches.
    async fn search_in(
        &mut self,
        view: &MailboxView,
        info: &MailboxInfo,
        saved: &NumberRanges,
    ) -> Result<Vec<usize>, Failure> {
        let filter = filter_in(&self.search.key, view, saved, self.now);
        let mut progress = ProgressLines::new(self.channel, view, self.context);
        let found = self.folders.find(view, &filter, &mut progress).await;
        let found = found.map_err(|error| progress.failure(error))?;
        let returns = self.search.returns.filter(|it| !it.is_silent() && !found.is_empty());
        let (Some(returns), Ok(name)) = (returns, MailboxName::new(&info.name)) else {
            return Ok(found);
        };
        let modseq = match highest_modseq(view, self.search, &found).await {
            Ok(modseq) => modseq,
            Err(error) if is_folder_deleted(&error) => return Ok(Vec::new()),
            Err(error) => return Err(error.into()),
        };
        let mailbox = MailboxCorrelator {
            name: &name,
            encoding: self.encoding,
            uid_validity: view.selected().info.uid_validity,
        };
        let numbers = &numbers(view, Numbering::Uid, &found);
        let (out, results) = (&mut self.channel.out, SearchResults { numbers, modseq });
        write_esearch(out, self.tag, Some(mailbox), Numbering::Uid, returns, results);
        self.channel.flush().await?;
        Ok(found)
    }
}
