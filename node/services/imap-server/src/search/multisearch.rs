//! ESEARCH (MULTISEARCH, RFC 7377): one search in several mailboxes, with a response for each that has a match.
//!
//! The selected mailbox is searched first, in the session's view. Sequence numbers and `*` apply to each mailbox in turn, and `$`
//! names messages of the selected mailbox only.

use imap_wire::command::{MultiSearch, Search};
use imap_wire::response::{MailboxCorrelator, SearchResults, write_esearch};
use imap_wire::{Encoding, MailboxPath, Numbering, Tag};
use mail_model::{InternalDate, NumberRanges};
use mail_session::channel::Channel;
use mailbox::{FolderSearch, is_folder_deleted};
use mailstore::front::{Freshness, MailboxView};
use mailstore::query::MailboxInfo;

use super::filter::filter_in;
use super::highest_modseq;
use crate::ImapContext;
use crate::error::Failure;
use crate::handle::MailboxKey;
use crate::hierarchy::{AccountList, Hierarchy, IfDown};
use crate::outcome::{CommandResult, Done};
use crate::progress::ProgressLines;
use crate::selected::Selected;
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
        let coverage = |level: &MailboxPath| command.coverage(level);
        let root = command.shared_root(self.machine.shared_root());
        let hierarchy = self.hierarchy(root, &coverage, IfDown::Fail).await?;
        let selected_path = self.selected_source(&hierarchy, command).await?;
        let (selected, own) = (self.selected.as_deref(), self.account()?.clone());
        let mut run = Run {
            folders: self.context.mail.search_folders(&own, &[]),
            channel: &mut self.channel,
            context: &self.context,
            tag,
            search: &command.search,
            encoding: self.machine.encoding(),
            now: self.context.mail.zone.now(),
        };
        let mut found = Vec::new();
        if let Some(selected) = selected.filter(|_| selected_path.is_some()) {
            found = run.search_in(&selected.view, selected_path, &selected.saved).await?;
        }
        let nothing_saved = NumberRanges::default();
        for source in &hierarchy.accounts {
            let others = other_sources(source, command, selected.map(Selected::key));
            run.folders.continue_with(&source.account, &others);
            while let Some(mut view) = run.open_next().await? {
                if self.is_rev2 {
                    view.disable_recent();
                }
                let path = source.prefix.path(&view.selected().info.name);
                run.search_in(&view, path, &nothing_saved).await?;
            }
        }
        Ok(found)
    }

    /// The current name of the selected mailbox, if `command` covers it. The view still has the old name after a RENAME.
    async fn selected_source(
        &self,
        hierarchy: &Hierarchy,
        command: &MultiSearch,
    ) -> Result<Option<MailboxPath>, Failure> {
        let Some(selected) = &self.selected else {
            return Ok(None);
        };
        let (account, mailbox) = (selected.view.account(), selected.view.mailbox());
        if let Some(source) = hierarchy
            .accounts
            .iter()
            .find(|source| source.account.id() == account.id())
            && let Some(info) = source.list.mailboxes.iter().find(|info| info.id == mailbox)
        {
            let is_searched = command.includes_selected || is_covered(source, info, command);
            return Ok(source.prefix.path(&info.name).filter(|_| is_searched));
        }
        // Its account was not listed, or the client may read it but not list it.
        let Some(shared) = selected.shared.as_ref().filter(|_| command.includes_selected) else {
            return Ok(None);
        };
        let found = account.mailbox(mailbox, Freshness::Latest).await;
        Ok(shared
            .prefix
            .path(&found.map_err(Failure::from_selected_error)?.info.name))
    }
}

fn is_covered(source: &AccountList, info: &MailboxInfo, command: &MultiSearch) -> bool {
    let path = source.prefix.path(&info.name);
    path.is_some_and(|path| command.covers(source.prefix.facts(&source.list, &path)))
}

/// The mailboxes of one account that `command` covers, except the selected one.
fn other_sources<'a>(
    source: &'a AccountList,
    command: &MultiSearch,
    selected: Option<MailboxKey>,
) -> Vec<&'a MailboxInfo> {
    let is_other = |info: &&MailboxInfo| Some(MailboxKey::new(&source.account, info.id)) != selected;
    let others = source.list.mailboxes.iter().filter(is_other);
    others.filter(|info| is_covered(source, info, command)).collect()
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
        path: Option<MailboxPath>,
        saved: &NumberRanges,
    ) -> Result<Vec<usize>, Failure> {
        let filter = filter_in(&self.search.key, view, saved, self.now);
        let mut progress = ProgressLines::new(self.channel, view, self.context);
        let found = self.folders.find(view, &filter, &mut progress).await;
        let found = found.map_err(|error| progress.failure(error))?;
        let returns = self.search.returns.filter(|it| !it.is_silent() && !found.is_empty());
        let (Some(returns), Some(name)) = (returns, path) else {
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
