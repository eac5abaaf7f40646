//! The messages that a person has scheduled by JMAP, in the own account and in those for which they may send.
//!
//! Leaving and removal hold them instead of cancelling them, because both can be undone. Erasing deletes them with the mailboxes.

use std::collections::BTreeMap;

use cluster_directory::Read;
use futures::future::{BoxFuture, join_all};
use inspect::amounts;
use mail_model::{AccountId, Address, Grantee, SendRight, SubmissionId};
use mailstore::command::SubmissionStep;
use mailstore::record::{SubmissionHoldReason, SubmissionRow};
use mailstore::{Account, Rejection, StoreError};

use super::kind::{Event, Item, ItemKind, Person, Step};
use super::queued_mail::name_of;
use crate::CallContext;
use crate::failure::ApiError;
use crate::limits::ACCOUNT_WAITING_MAIL_ROWS_MAX;
use crate::queue::scheduled::hold_all;

pub(super) struct ScheduledMail;

impl ItemKind for ScheduledMail {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let mut submissions = unfinished(&node.store.account(person.id, person.account.group)).await?;
            submissions.sort_by_key(|(_, submission)| submission.send_at_ms);
            let mut items = Vec::from_iter(submissions.iter().take(ACCOUNT_WAITING_MAIL_ROWS_MAX).map(item));
            if submissions.len() > items.len() {
                let name = format!("{} more", submissions.len() - items.len());
                items.push(Item::new(name, list_command(person)));
            }
            for delegated in delegated_mail(node, person).await? {
                let (address, submissions) = (delegated.address, delegated.submissions?);
                let is_in_view = node.view.has_account(&node.directory, delegated.account.id()).await?;
                let shown = submissions
                    .len()
                    .min(if is_in_view { ACCOUNT_WAITING_MAIL_ROWS_MAX } else { 0 });
                for submission in &submissions[..shown] {
                    let Item { name, detail } = item(submission);
                    items.push(Item::new(name, format!("in {address}: {detail}")));
                }
                if submissions.len() > shown {
                    let name = format!("{} more", submissions.len() - shown);
                    items.push(Item::new(name, format!("in {address}")));
                }
            }
            Ok(items)
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            let (reason, must_succeed) = match event {
                Event::Rename { .. } | Event::Erase => return Ok(Vec::new()),
                Event::Secure { password: Some(_), .. } => (SubmissionHoldReason::NewPassword, true),
                Event::Secure { password: None, .. } => (SubmissionHoldReason::Administrator, true),
                // A locked or removed account sends nothing anyway.
                Event::Leave { .. } | Event::Remove => (SubmissionHoldReason::Administrator, false),
            };
            let mut steps = own_steps(node, person, reason, must_succeed).await;
            for delegated in delegated_mail(node, person).await? {
                steps.extend(delegated_step(delegated, reason, must_succeed));
            }
            Ok(steps)
        })
    }
}

async fn own_steps<'a>(
    node: &CallContext,
    person: &Person,
    reason: SubmissionHoldReason,
    must_succeed: bool,
) -> Vec<Step<'a>> {
    let account = node.store.account(person.id, person.account.group);
    let (scheduled, held) = match unfinished(&account).await {
        Ok(submissions) => (
            messages(submissions.iter().filter(|(_, row)| row.is_scheduled()).count()),
            messages(submissions.iter().filter(|(_, row)| row.hold().is_some()).count()),
        ),
        Err(_) if must_succeed => (Some("all scheduled messages".to_owned()), None),
        Err(error) => {
            return vec![Step::warning(format!("failed to read the scheduled mail: {error}"))];
        }
    };
    let can_hold = node.store.supports_submission_holds(account.group());
    let change = scheduled.map(|scheduled| {
        if can_hold {
            Step::change(format!("hold {scheduled}"), async move {
                Ok(Box::pin(hold_all(&account, reason)).await?)
            })
        } else {
            Step::warning(format!(
                "{scheduled} cannot be held before holdfast upgrade finish; a locked or removed account sends none"
            ))
        }
    });
    let review = held.map(|held| Step::review(format!("{held} already held: {}", list_command(person))));
    change.into_iter().chain(review).collect()
}

/// The unfinished submissions of a person in one other account.
struct DelegatedMail {
    address: Address,
    account: Account,
    submissions: Result<Vec<(SubmissionId, SubmissionRow)>, StoreError>,
}

/// Includes the accounts whose shares have expired.
async fn delegated_mail(node: &CallContext, person: &Person) -> Result<Vec<DelegatedMail>, ApiError> {
    let (directory, mut accounts) = (&node.directory, BTreeMap::new());
    for summary in directory
        .received_shares(Grantee::Account(person.id), Read::Fresh)
        .await?
    {
        if summary.share.send != SendRight::None
            && let Some(owner) = directory.account(summary.owner, Read::Local).await?
        {
            accounts.insert(summary.owner_address, node.store.account(summary.owner, owner.group));
        }
    }
    let mut reads = Vec::new();
    for (address, account) in accounts {
        reads.push(read_delegated(address, account, person.id));
    }
    Ok(join_all(reads).await)
}

async fn read_delegated(address: Address, account: Account, person: AccountId) -> DelegatedMail {
    let mut submissions = unfinished(&account).await;
    if let Ok(submissions) = &mut submissions {
        submissions.retain(|(_, row)| row.request.delegate.is_some_and(|delegate| delegate.account == person));
    }
    DelegatedMail {
        address,
        account,
        submissions,
    }
}

fn delegated_step<'a>(delegated: DelegatedMail, reason: SubmissionHoldReason, must_succeed: bool) -> Option<Step<'a>> {
    let DelegatedMail {
        address,
        account,
        submissions,
    } = delegated;
    let mut submissions = match submissions {
        Ok(submissions) => submissions,
        Err(error) => {
            let text = format!("failed to read the scheduled mail in {address}: {error}");
            return Some(if must_succeed {
                Step::missing(ApiError::unavailable(text))
            } else {
                Step::warning(text)
            });
        }
    };
    submissions.retain(|(_, row)| row.is_scheduled());
    let ids = Vec::from_iter(submissions.into_iter().map(|(id, _)| id));
    let text = format!("hold {} in {address}", messages(ids.len())?);
    Some(Step::change(text, async move {
        let step = SubmissionStep::Hold(reason);
        Box::pin(account.advance_submissions(&ids, &step)).await?;
        Ok(())
    }))
}

/// An account that is being created or erased has no rows.
async fn unfinished(account: &Account) -> Result<Vec<(SubmissionId, SubmissionRow)>, StoreError> {
    match Box::pin(account.unfinished_submissions()).await {
        Err(error) if matches!(error.rejection(), Some(Rejection::NoSuchAccount)) => Ok(Vec::new()),
        result => result,
    }
}

fn item((id, submission): &(SubmissionId, SubmissionRow)) -> Item {
    let recipients = &submission.request.recipients;
    let others = match recipients.len().saturating_sub(1) {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    let state = match submission.hold().map(|hold| hold.reason) {
        Some(SubmissionHoldReason::Administrator) => ", held",
        Some(SubmissionHoldReason::NewPassword) => ", held after a new password",
        Some(SubmissionHoldReason::Restored) => ", held after a restore",
        None if submission.is_scheduled() => "",
        None => ", being sent",
    };
    let (first, time) = (
        recipients.first().map_or("", String::as_str),
        amounts::time(submission.send_at_ms),
    );
    Item::new(id, format!("to <{first}>{others} at {time} UTC{state}"))
}

fn messages(count: usize) -> Option<String> {
    match count {
        0 => None,
        1 => Some("1 scheduled message".to_owned()),
        _ => Some(format!("{count} scheduled messages")),
    }
}

fn list_command(person: &Person) -> String {
    format!("holdfast queue list --scheduled --from {}", name_of(person))
}
