//! Removes messages that a search has found, into undelete.
//!
//! Invariants
//! - A message is removed only if the call names its location, and it matches the call's filter.
//! - A message is removed only if undelete retains it, and purges no older mail for it. A concurrent deletion by the owner has the
//!   same effect as a later one.
//! - A message counts as removed only if it is found in undelete afterwards.

use std::collections::{BTreeMap, BTreeSet};

use ::accounts::undelete_days;
use admin_api::{RemovalOutcome, RemovalTarget, RemoveMessages};
use cluster_config::limits::REMOVED_MESSAGES_PER_CALL;
use cluster_directory::{Account as AccountRecord, Read};
use futures::{StreamExt, stream};
use list_server::List;
use mail_model::{AccountId, MailboxId, ModSeq, SpecialUse, SystemFlags, Uid};
use mailbox::{Filter, Unobserved};
use mailstore::front::{Freshness, MailboxView};
use mailstore::query::{MailboxList, Summary, UndeleteSpace};
use mailstore::{Account, StoreError};
use tokio::time::{Instant, timeout_at};

use super::search::live_summaries;
use super::{MailAccess, SilentGroups, filter};
use crate::failure::ApiError;
use crate::limits::{MESSAGE_ACCOUNT_CONCURRENCY, MESSAGE_CALL_TIMEOUT};

const RESTORED: &str =
    "undelete keeps nothing from a folder that was restored from the backup; that folder expires by itself";
const NO_SPACE: &str = "the account's undelete is full, and would drop older mail; raise the quota with holdfast account quota, \
    or make room with holdfast mailbox forget";

/// What the accounts of one call share.
struct Removal {
    filter: Filter,
    silent_groups: SilentGroups,
    deadline: Instant,
    is_dry_run: bool,
}

/// What to remove from one account.
#[derive(Default)]
struct Plan {
    /// The UIDs ascend.
    messages: BTreeMap<MailboxId, Vec<Uid>>,
    /// The number of messages that stay, by folder and reason.
    left: BTreeMap<(String, &'static str), u64>,
    /// No deletion of this plan is older than this change.
    since: ModSeq,
}

impl Plan {
    /// Adds the messages of one folder, if undelete would retain them.
    fn add(&mut self, view: &MailboxView, summaries: &[Summary], folders: &MailboxList, space: &mut UndeleteSpace) {
        let folder = &view.selected().info;
        let is_restored = folders.restored_top(&folder.name).is_some();
        let is_drafts = folders.is_regarded_as(folder, SpecialUse::Drafts);
        let keyword_bytes: usize = view.keywords().iter().map(|keyword| keyword.as_str().len()).sum();
        let extra_bytes = (folder.name.len() + keyword_bytes) as u64;
        for summary in summaries {
            let may_be_draft = is_drafts || summary.hot.flags.contains(SystemFlags::DRAFT);
            if !is_restored && space.reserve(u64::from(summary.hot.size) + extra_bytes, may_be_draft) {
                self.messages.entry(folder.id).or_default().push(summary.uid);
            } else {
                let reason = if is_restored { RESTORED } else { NO_SPACE };
                *self.left.entry((folder.name.clone(), reason)).or_default() += 1;
            }
        }
    }
}

impl MailAccess {
    /// Removes the messages that the call names. A dry run only reports what would happen.
    pub async fn remove(&self, call: &RemoveMessages, is_dry_run: bool) -> Result<Vec<RemovalOutcome>, ApiError> {
        let deadline = Instant::now() + MESSAGE_CALL_TIMEOUT;
        let filter = filter::parse_for_removal(&call.filter)?;
        check_targets(&call.targets)?;
        // After this read, the local ones are fresh too.
        if undelete_days(&self.directory.policy(Read::Fresh).await?) == 0 {
            return Err(ApiError::refused(
                "undelete is off, so removed mail would be lost: holdfast policy set --undelete-days 30 switches it on",
            ));
        }
        let mut records = Vec::with_capacity(call.targets.len());
        for target in &call.targets {
            records.push(self.directory.account(AccountId(target.account), Read::Local).await?);
        }
        let groups = BTreeSet::from_iter(records.iter().flatten().map(|record| record.group));
        let removal = Removal {
            filter,
            silent_groups: self.silent_groups(groups).await,
            deadline,
            is_dry_run,
        };
        let mut removals = Vec::new();
        for (target, record) in call.targets.iter().zip(&records) {
            removals.push(Box::pin(self.remove_target(&removal, target, record.as_ref())));
        }
        let removals = stream::iter(removals).buffered(MESSAGE_ACCOUNT_CONCURRENCY);
        let outcomes: Vec<RemovalOutcome> = removals.collect().await;
        self.audit_removal(call, &records, &outcomes, is_dry_run);
        Ok(outcomes)
    }

    /// The dispatcher records a removal itself, but not its check, and not each account.
    fn audit_removal(
        &self,
        call: &RemoveMessages,
        records: &[Option<AccountRecord>],
        outcomes: &[RemovalOutcome],
        is_dry_run: bool,
    ) {
        if is_dry_run {
            let terms = serde_json::to_string(&call.filter).unwrap_or_default();
            self.audit(format!(
                "message remove check filter={terms} accounts={}",
                records.len()
            ));
            return;
        }
        let changed = records.iter().zip(outcomes).filter(|(_, outcome)| outcome.removed > 0);
        let addresses = Vec::from_iter(changed.filter_map(|(record, _)| Some(record.as_ref()?.primary()?.to_string())));
        self.audit_accounts("message removed", &Vec::from_iter(addresses.iter().map(String::as_str)));
    }

    async fn remove_target(
        &self,
        removal: &Removal,
        target: &RemovalTarget,
        record: Option<&AccountRecord>,
    ) -> RemovalOutcome {
        let mut outcome = RemovalOutcome::default();
        let result = match record {
            Some(record) => Box::pin(self.remove_from(removal, target, record, &mut outcome)).await,
            None => Err(ApiError::refused("the account was removed meanwhile")),
        };
        outcome.failure = result.err().map(ApiError::into_failure);
        outcome
    }

    async fn remove_from(
        &self,
        removal: &Removal,
        target: &RemovalTarget,
        record: &AccountRecord,
        outcome: &mut RemovalOutcome,
    ) -> Result<(), ApiError> {
        let account = self.open(AccountId(target.account), record, &removal.silent_groups)?;
        let planning = Box::pin(async {
            let list = self.mailing_list(record).await?;
            Ok::<_, ApiError>((list, self.plan(&account, target, &removal.filter).await?))
        });
        // `timeout_at` would still start the work.
        let timed_out = || ApiError::unavailable("the call has timed out: repeat the command");
        if Instant::now() >= removal.deadline {
            return Err(timed_out());
        }
        let (list, plan) = timeout_at(removal.deadline, planning)
            .await
            .map_err(|_| timed_out())??;
        for ((folder, reason), count) in &plan.left {
            outcome.left.push(format!("{count} in {folder}: {reason}"));
        }
        if removal.is_dry_run {
            outcome.removed = plan.messages.values().map(|uids| uids.len() as u64).sum();
        } else if !plan.messages.is_empty() {
            let deleted = timeout_at(removal.deadline, Box::pin(delete(&account, list.as_ref(), &plan))).await;
            let counted = count_retained(&account, &plan, outcome).await;
            counted.map_err(ApiError::uncertain)?;
            deleted.map_err(|_| ApiError::uncertain("the removal has timed out"))??;
        }
        let accounted_for = outcome.removed + plan.left.values().sum::<u64>();
        if let gone @ 1.. = (target.messages.len() as u64).saturating_sub(accounted_for) {
            outcome
                .left
                .push(format!("{gone} moved or deleted since the search: repeat the command"));
        }
        Ok(())
    }

    /// `None` for a person.
    async fn mailing_list(&self, record: &AccountRecord) -> Result<Option<List>, ApiError> {
        let Some(address) = record.primary().filter(|_| record.kind.is_list()) else {
            return Ok(None);
        };
        let list = Box::pin(self.lists.find(address, Read::Local)).await?;
        list.map(Some).ok_or_else(|| {
            ApiError::refused(format_args!(
                "the mailing list is disabled: holdfast account enable {address} enables it"
            ))
        })
    }

    async fn plan(&self, account: &Account, target: &RemovalTarget, filter: &Filter) -> Result<Plan, ApiError> {
        let mut wanted = BTreeMap::<MailboxId, Vec<u32>>::new();
        for message in &target.messages {
            wanted.entry(MailboxId(message.mailbox)).or_default().push(message.uid);
        }
        let folders = account.list(Freshness::Latest).await?;
        let mut space = account.undelete_space().await?;
        let latest_change = folders.mailboxes.iter().map(|info| info.highest_modseq).max();
        let mut plan = Plan {
            since: latest_change.unwrap_or_default(),
            ..Plan::default()
        };
        let named = Vec::from_iter(folders.mailboxes.iter().filter(|info| wanted.contains_key(&info.id)));
        let mut search = self.mail.search_folders(account, &named);
        while let Some(view) = search.open_next(&mut Unobserved).await? {
            let uids = wanted.remove(&view.mailbox()).unwrap_or_default();
            let named_matches = filter::among(uids.into_iter().map(|uid| uid..=uid), filter);
            let positions = search.find(&view, &named_matches, &mut Unobserved).await?;
            let summaries = live_summaries(&view, &positions).await?;
            plan.add(&view, &summaries, &folders, &mut space);
        }
        Ok(plan)
    }
}

fn check_targets(targets: &[RemovalTarget]) -> Result<(), ApiError> {
    let messages: usize = targets.iter().map(|target| target.messages.len().max(1)).sum();
    // Concurrent removals from one account would each count on the same free space.
    let accounts = BTreeSet::from_iter(targets.iter().map(|target| target.account));
    if messages > REMOVED_MESSAGES_PER_CALL || accounts.len() < targets.len() {
        return Err(ApiError::refused(format_args!(
            "one call removes at most {REMOVED_MESSAGES_PER_CALL} messages, and names each account once"
        )));
    }
    Ok(())
}

async fn delete(account: &Account, list: Option<&List>, plan: &Plan) -> Result<(), ApiError> {
    for (mailbox, uids) in &plan.messages {
        let Some(list) = list else {
            account.delete_retaining(*mailbox, uids).await?;
            continue;
        };
        for uid in uids {
            Box::pin(list.remove_message(*mailbox, *uid)).await?;
        }
    }
    Ok(())
}

/// Counts the messages of `plan` that are in undelete, and notes when they were deleted.
async fn count_retained(account: &Account, plan: &Plan, outcome: &mut RemovalOutcome) -> Result<(), StoreError> {
    let mut next = Some((plan.since, 0));
    while let Some(from) = next {
        let page = account.deleted_page(from, Freshness::Latest).await?;
        next = page.next;
        for part in page.parts {
            let Some(planned) = plan.messages.get(&part.location.mailbox) else {
                continue;
            };
            let messages = part.messages.iter();
            let count = messages
                .filter(|message| planned.binary_search(&message.uid).is_ok())
                .count();
            if count > 0 {
                outcome.removed += count as u64;
                let first_ms = outcome.deleted_ms.map_or(part.deleted_ms, |(first_ms, _)| first_ms);
                outcome.deleted_ms = Some((first_ms, part.deleted_ms));
            }
        }
    }
    Ok(())
}
