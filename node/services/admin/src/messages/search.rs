//! One page of a search through many accounts.
//!
//! Invariant: a page ends only after progress, or after an error of its first account.

use std::collections::BTreeSet;

use admin_api::{FindMessages, FoundMessages, MessageLocation, MessageRow, SearchedAccount};
use backup::one_line;
use cluster_config::limits::SEARCHED_ACCOUNTS_PER_CALL;
use cluster_directory::{Account as AccountRecord, AccountState, Read};
use futures::future::{BoxFuture, ready};
use futures::{StreamExt, stream};
use mail_model::{AccountId, Address, SystemFlags};
use mailbox::rows::Pages;
use mailbox::{Cancelled, Filter, Observer, Progress};
use mailstore::front::{Freshness, MailboxView, SenderAndSubject};
use mailstore::query::Summary;
use mailstore::{Account, StoreError};
use tokio::time::{Instant, timeout_at};

use super::{MailAccess, SilentGroups, filter};
use crate::failure::ApiError;
use crate::limits::{
    AUDIT_ADDRESSES_PER_LINE, MESSAGE_ACCOUNT_CONCURRENCY, MESSAGE_CALL_TIMEOUT, MESSAGE_ROWS_MAX, MESSAGE_SEARCH_STEP,
    MESSAGE_SEARCH_STEPS_TIMEOUT,
};

/// What the accounts of one call share.
struct Search {
    filter: Filter,
    silent_groups: SilentGroups,
    started: Instant,
}

impl Search {
    fn is_page_full(&self, rows: usize) -> bool {
        rows >= MESSAGE_ROWS_MAX || self.started.elapsed() >= MESSAGE_SEARCH_STEPS_TIMEOUT
    }
}

/// The result for one account so far.
#[derive(Default)]
struct Matches {
    rows: Vec<MessageRow>,
    unreadable: usize,
    resume: Option<MessageLocation>,
}

impl Observer for Matches {
    fn check(&mut self) -> Result<(), Cancelled> {
        Ok(())
    }

    fn report(&mut self, progress: Progress) -> BoxFuture<'_, Result<(), Cancelled>> {
        self.unreadable += usize::from(matches!(progress, Progress::Unreadable(..)));
        Box::pin(ready(Ok(())))
    }
}

impl MailAccess {
    /// Searches the accounts that the call names.
    pub async fn find(&self, call: &FindMessages) -> Result<FoundMessages, ApiError> {
        let (started, filter) = (Instant::now(), filter::parse(&call.filter)?);
        if call.addresses.len() > SEARCHED_ACCOUNTS_PER_CALL {
            return Err(ApiError::refused(format_args!(
                "one call searches at most {SEARCHED_ACCOUNTS_PER_CALL} accounts"
            )));
        }
        let accounts = self.look_up(&call.addresses).await?;
        let groups = BTreeSet::from_iter(accounts.iter().flatten().map(|(_, record)| record.group));
        let search = Search {
            filter,
            silent_groups: self.silent_groups(groups).await,
            started,
        };
        self.audit(describe(call));
        let mut searches = Vec::new();
        for (index, account) in accounts.into_iter().enumerate() {
            let from = call.resume.filter(|_| index == 0).unwrap_or_default();
            searches.push(Box::pin(self.search_account(&search, account, from)));
        }
        let mut results = stream::iter(searches).buffered(MESSAGE_ACCOUNT_CONCURRENCY);
        let (mut page, mut rows, mut shown) = (FoundMessages::default(), 0, Vec::new());
        while let Some((result, resume)) = results.next().await {
            rows += result.messages.len();
            if !result.messages.is_empty() {
                shown.push(call.addresses[page.accounts.len()].as_str());
            }
            page.accounts.push(result);
            page.resume = resume;
            if resume.is_some() || search.is_page_full(rows) {
                break;
            }
        }
        self.audit_accounts("message found", &shown);
        Ok(page)
    }

    async fn look_up(&self, addresses: &[String]) -> Result<Vec<Option<(AccountId, AccountRecord)>>, ApiError> {
        // After this read, the local ones are fresh too.
        self.directory.level(Read::Fresh).await?;
        let mut accounts = Vec::with_capacity(addresses.len());
        for text in addresses {
            let mut account = None;
            if let Ok(address) = Address::new(text)
                && let Some(id) = self.directory.account_of(&address, Read::Local).await?
            {
                account = self
                    .directory
                    .account(id, Read::Local)
                    .await?
                    .map(|record| (id, record));
            }
            accounts.push(account);
        }
        Ok(accounts)
    }

    async fn search_account(
        &self,
        search: &Search,
        account: Option<(AccountId, AccountRecord)>,
        from: MessageLocation,
    ) -> (SearchedAccount, Option<MessageLocation>) {
        let mut result = SearchedAccount::default();
        let Some((id, record)) = account else {
            result.error = Some("no account has this address".to_owned());
            return (result, None);
        };
        let mut matches = Matches::default();
        let work = async {
            // Only its auditor reads the copies of a case.
            let is_case = record.kind.is_shared() && self.directory.case_auditors(Read::Local).await?.contains_key(&id);
            if record.state == AccountState::Creating || is_case {
                return Ok(());
            }
            let account = self.open(id, &record, &search.silent_groups)?;
            Box::pin(self.search_folders(search, &account, from, &mut matches)).await
        };
        let outcome = timeout_at(search.started + MESSAGE_CALL_TIMEOUT, work).await;
        result.error = match outcome {
            Ok(Ok(())) if matches.unreadable == 0 => None,
            Ok(Ok(())) => Some(format!("{} of its messages cannot be read", matches.unreadable)),
            Ok(Err(error)) => Some(error.to_string()),
            Err(_) => Some("the search has timed out".to_owned()),
        };
        result.account = Some(id.0);
        result.messages = matches.rows;
        (result, matches.resume)
    }

    /// Searches in the order of locations, from `from` on, until the page is full.
    async fn search_folders(
        &self,
        search: &Search,
        account: &Account,
        from: MessageLocation,
        matches: &mut Matches,
    ) -> Result<(), ApiError> {
        let list = account.list(Freshness::Latest).await?;
        let mut folders = Vec::from_iter(list.mailboxes.iter().filter(|info| info.id.0 >= from.mailbox));
        folders.sort_unstable_by_key(|info| info.id);
        let (mut folders, mut has_searched) = (self.mail.search_folders(account, &folders), false);
        while let Some(view) = folders.open_next(matches).await? {
            let (mailbox, entries) = (view.mailbox().0, view.entries());
            let first_uid = if mailbox == from.mailbox { from.uid } else { 0 };
            let mut position = entries.count_below(first_uid.into());
            while let Some(uid) = entries.get(position).map(|entry| entry.uid.get()) {
                if has_searched && search.is_page_full(matches.rows.len()) {
                    matches.resume = Some(MessageLocation { mailbox, uid });
                    return Ok(());
                }
                position += MESSAGE_SEARCH_STEP;
                let last_uid = entries.get(position - 1).map_or(u32::MAX, |entry| entry.uid.get());
                let step = filter::among(std::iter::once(uid..=last_uid), &search.filter);
                let mut found = folders.find(&view, &step, matches).await?;
                let free_rows = MESSAGE_ROWS_MAX - matches.rows.len();
                position = found.get(free_rows).copied().unwrap_or(position);
                found.truncate(free_rows);
                let rows = message_rows(&view, &found).await?;
                matches.rows.extend(rows);
                has_searched = true;
            }
        }
        Ok(())
    }
}

/// The line for the journal. The terms come first, because the journal truncates long lines.
fn describe(call: &FindMessages) -> String {
    let terms = serde_json::to_string(&call.filter).unwrap_or_default();
    match call.addresses.as_slice() {
        all @ [first, .., last] if all.len() > AUDIT_ADDRESSES_PER_LINE => {
            format!(
                "message find filter={terms} addresses={}, from {first:?} to {last:?}",
                all.len()
            )
        }
        all => format!("message find filter={terms} addresses={all:?}"),
    }
}

/// The summaries of the messages at `positions`, without those that were expunged meanwhile.
pub(super) async fn live_summaries(view: &MailboxView, positions: &[usize]) -> Result<Vec<Summary>, StoreError> {
    let (mut pages, mut summaries) = (Pages::new(view, positions), Vec::new());
    while !pages.is_done() {
        let page = pages.summaries(false).await?;
        summaries.extend(page.into_iter().filter_map(|(_, summary)| summary));
    }
    summaries.retain(|summary| !summary.expunged);
    Ok(summaries)
}

async fn message_rows(view: &MailboxView, positions: &[usize]) -> Result<Vec<MessageRow>, StoreError> {
    let summaries = live_summaries(view, positions).await?;
    let bodies = Vec::from_iter(summaries.iter().map(|summary| summary.hot.body));
    let shorten = |headline: SenderAndSubject| (one_line(&headline.from), one_line(&headline.subject));
    let headlines = view.account().headlines(&bodies, shorten).await?;
    let rows = summaries.into_iter().zip(headlines);
    let rows = rows.map(|(summary, (from, subject))| MessageRow {
        location: MessageLocation {
            mailbox: summary.mailbox.0,
            uid: summary.uid.get(),
        },
        folder: view.selected().info.name.clone(),
        arrived_ms: summary.hot.date.utc_seconds.saturating_mul(1_000),
        from,
        subject,
        is_read: summary.hot.flags.contains(SystemFlags::SEEN),
    });
    Ok(rows.collect())
}
