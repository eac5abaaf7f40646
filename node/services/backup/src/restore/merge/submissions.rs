//! Merges the submissions of an account: the messages that webmail and other JMAP clients have asked to send. Their senders
//! already see them in Sent, so each one must leave or wait visibly.
//!
//! | at the old site | in the running account | the merge |
//! |---|---|---|
//! | unfinished, and made after the fork | absent | adds it on hold; below level 30 it only names it |
//! | cancelled | scheduled or held | cancels it |
//! | finished | held as restored | finishes it. What the old site has delivered or queued is merged like other mail |
//! | held for another reason | scheduled, or held as restored | holds it for that reason, because a thief may have scheduled it |
//!
//! Invariant: a merge sends nothing. So it only names the invitations that the old site had not sent.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use anyhow::Context;
use cluster_config::admin::{LeftOut, RestoredAccount};
use cluster_directory::Read;
use mail_model::{AccountId, SubmissionId};
use mailstore::Account;
use mailstore::command::SubmissionStep;
use mailstore::record::{OutboxRow, SubmissionRow, SubmissionStage};

use super::{Merge, OldGroup, Target};
use crate::limits::LEFT_OUT_NAMES_MAX;
use crate::restore::job::format_exact_time;

/// How the submissions of the running account differ from those at the old site.
#[derive(Debug, Default, PartialEq)]
struct Difference {
    /// The unfinished ones that only the old site has.
    lost: Vec<(SubmissionId, SubmissionRow)>,
    /// The steps that only the old site has taken.
    steps: Vec<(SubmissionId, SubmissionStep)>,
}

impl Merge {
    /// Returns how many messages it has put on hold. Leaves `row` as it is if there is nothing to report.
    pub(super) async fn merge_submissions(
        &self,
        old: &OldGroup,
        id: AccountId,
        row: &mut RestoredAccount,
    ) -> anyhow::Result<u64> {
        let Some((past, since_ms)) = self.old_account(old, id).await? else {
            return Ok(0);
        };
        let submissions = past.all_submissions().await?;
        let invitations = unsent_invitations(&past.scheduling_work().await?.outbox, since_ms);
        if submissions.is_empty() && invitations.is_none() {
            return Ok(0);
        }
        let Target::Account(live_id, group) = self.target(id).await? else {
            return Ok(0);
        };
        let account = self.live_account(live_id, group).await?;
        let can_restore = self.store.supports_restored_submissions(group);
        let mut live = account.all_submissions().await?;
        // Below level 30, the promotion has cancelled those that the standby had received but not yet applied.
        live.retain(|(_, submission)| can_restore || submission.stage != SubmissionStage::Cancelled);
        let mut difference = Difference::between(submissions, live, since_ms);
        let mut left_out = Vec::from_iter(invitations);
        if !difference.lost.is_empty() && !can_restore {
            left_out.push(unsent(&std::mem::take(&mut difference.lost)));
        }
        if !left_out.is_empty() {
            row.left_out.append(&mut left_out);
            let record = self.directory.account(live_id, Read::Fresh).await?;
            if let Some(address) = record.as_ref().and_then(|record| record.primary()) {
                row.address = address.to_string();
            }
        }
        if !self.spec.dry_run {
            Box::pin(difference.apply(&past, &account)).await?;
        }
        Ok(difference.lost.len() as u64)
    }
}

impl Difference {
    fn between(
        old: Vec<(SubmissionId, SubmissionRow)>,
        live: Vec<(SubmissionId, SubmissionRow)>,
        since_ms: u64,
    ) -> Self {
        let live = BTreeMap::from_iter(live);
        let mut difference = Self::default();
        for (id, old) in old {
            match live.get(&id) {
                Some(live) => difference.steps.extend(lost_step(&old, live).map(|step| (id, step))),
                None if old.body().is_some() && old.created_ms >= since_ms => difference.lost.push((id, old)),
                None => {}
            }
        }
        difference
    }

    /// A message that cannot be copied does not stop the others.
    async fn apply(&self, past: &Account, account: &Account) -> anyhow::Result<()> {
        for (id, step) in &self.steps {
            // The group rejects the step if the owner or an administrator has decided meanwhile.
            account.advance_submissions(&[*id], step).await?;
        }
        let mut outcome = Ok(());
        for (id, row) in &self.lost {
            if let Err(error) = Box::pin(account.restore_submission(past, *id, row)).await {
                outcome = Err(error).with_context(|| format!("copy the unsent message {id}"));
            }
        }
        outcome
    }
}

fn lost_step(old: &SubmissionRow, live: &SubmissionRow) -> Option<SubmissionStep> {
    match &old.stage {
        SubmissionStage::Cancelled if live.is_scheduled() || live.hold().is_some() => Some(SubmissionStep::Remove),
        // No row says whether an administrator has released it here since, unless that has changed the password version.
        SubmissionStage::Held(_, hold) if live.is_scheduled() && !old.is_held_as_restored() => {
            (live.password_version == old.password_version).then_some(SubmissionStep::Hold(hold.reason))
        }
        _ if !live.is_held_as_restored() => None,
        SubmissionStage::Finished(result) => Some(SubmissionStep::Finish(result.clone())),
        SubmissionStage::Held(_, hold) if !old.is_held_as_restored() => Some(SubmissionStep::Hold(hold.reason)),
        _ => None,
    }
}

/// The changes of meetings since the fork whose messages still waited in the old site's outbox.
fn unsent_invitations(outbox: &[OutboxRow], since_ms: u64) -> Option<LeftOut> {
    let lost = Vec::from_iter(outbox.iter().filter(|row| row.changed_ms >= since_ms));
    let shown = lost.iter().take(LEFT_OUT_NAMES_MAX);
    let names = Vec::from_iter(shown.map(|row| format!("a change of {}", format_exact_time(row.changed_ms))));
    (!lost.is_empty()).then(|| LeftOut {
        kind: "meeting update".to_owned(),
        count: lost.len() as u64,
        names,
        reason: "its invitations or answers may not have been sent; the owner has to repeat the change".to_owned(),
        needs_attention: true,
    })
}

fn unsent(lost: &[(SubmissionId, SubmissionRow)]) -> LeftOut {
    let shown = lost.iter().take(LEFT_OUT_NAMES_MAX);
    LeftOut {
        kind: "unsent message".to_owned(),
        count: lost.len() as u64,
        names: Vec::from_iter(shown.map(|(_, row)| format!("one for {}", format_exact_time(row.send_at_ms)))),
        reason: "it may be in Sent, but a cluster below level 30 cannot queue it; the owner has to send it again"
            .to_owned(),
        needs_attention: true,
    }
}
