//! Makes sure that each recovery of a mail group is reviewed, even if its node stops.
//!
//! Invariant: the journal has the event [`BEGUN`] before the group continues, and [`REVIEWED`] only after a complete review.
//! A repetition of `holdfast group recover` reviews the groups that have only the first.

use std::collections::BTreeMap;

use admin_api::GroupRecoveryReport;
use backup::review_recovery;
use cluster_directory::limits::{EVENT_EVIDENCE_MAX, PAGE_ROWS_MAX};
use cluster_directory::{AppendEvents, ChangeError, Event, Read, Subject, Unavailable};
use futures::future::join_all;
use mail_model::{GroupId, Level};
use node_base::clock::now_ms;
use node_base::events::EventKind;
use tokio::time::timeout;

use super::CallContext;
use crate::limits::{JOURNAL_CATCH_UP_TIMEOUT, RECOVERY_REVIEW_TIMEOUT};

/// The evidence of this event is the time of the copy's last write, in milliseconds since 1970.
const BEGUN: &str = "a recovery of this group begins";
const REVIEWED: &str = "the web sessions and the access of this recovered group were checked";

/// Records that a mail group is about to continue from its state at `written_ms`.
///
/// # Errors
/// When the directory cannot be changed.
pub async fn begin(node: &CallContext, group: GroupId, written_ms: u64) -> Result<(), ChangeError> {
    append(node, group, BEGUN, vec![written_ms.to_string()]).await
}

/// Bypasses the node's queue of events, which a crash may lose.
async fn append(node: &CallContext, group: GroupId, text: &str, evidence: Vec<String>) -> Result<(), ChangeError> {
    let events = vec![Event {
        time_ms: now_ms(),
        node: node.local.id,
        kind: EventKind::GroupRecovered.as_str().to_owned(),
        subject: Subject::Group(group),
        text: text.to_owned(),
        evidence,
    }];
    Box::pin(node.directory.change(AppendEvents { events })).await.map(drop)
}

/// The groups that await a review, each with the last write of the oldest copy that it has continued from.
async fn pending(node: &CallContext) -> Result<BTreeMap<GroupId, u64>, Unavailable> {
    let (mut groups, mut after, mut has_more) = (BTreeMap::<GroupId, u64>::new(), None, true);
    while has_more {
        let page = node.directory.events(after, PAGE_ROWS_MAX as u32, Read::Fresh).await?;
        (after, has_more) = (page.rows.last().map(|row| row.number), page.has_more);
        for event in page.rows.into_iter().map(|row| row.event) {
            match (event.subject, event.text.as_str()) {
                (Subject::Group(group), BEGUN) => {
                    let oldest_ms = groups.entry(group).or_insert(u64::MAX);
                    *oldest_ms = event.evidence.concat().parse::<u64>().unwrap_or(0).min(*oldest_ms);
                }
                (Subject::Group(group), REVIEWED) => {
                    groups.remove(&group);
                }
                _ => {}
            }
        }
    }
    Ok(groups)
}

/// Adds what an administrator has to review to `report` and to the journal.
pub async fn review(node: &CallContext, report: &mut GroupRecoveryReport) {
    let (group, journal) = (GroupId(report.group), &node.local.journal);
    let level = node.directory.level(Read::Local).await;
    if !report.given_up.is_empty() && level.is_ok_and(|level| level < Level::ONE_ZERO) {
        report.to_review.push(format!(
            "the disks of {}, which are emptied if they return, because the upgrade is not finished: copy them first",
            report.given_up.join(" and ")
        ));
    }
    let mut is_complete = false;
    if group != GroupId::SYSTEM {
        let review = async {
            let written_ms = pending(node).await?.remove(&group).unwrap_or(report.written_ms);
            review_recovery(&node.directory, &node.store, group, written_ms, &mut report.to_review).await
        };
        let outcome = timeout(RECOVERY_REVIEW_TIMEOUT, Box::pin(review)).await;
        match outcome.unwrap_or_else(|elapsed| Err(elapsed.into())) {
            Ok(needs_attention) => (is_complete, report.needs_attention) = (true, needs_attention),
            Err(error) => {
                report.needs_attention = true;
                let text = format!("all other commands, web sessions and rights, which were not checked: {error}");
                report.to_review.push(text);
            }
        }
    }
    for (part, lines) in (1..).zip(report.to_review.chunks(EVENT_EVIDENCE_MAX)) {
        let text = format!("review these commands and this access after the recovery of group {group} (part {part})");
        journal.record_with_evidence(EventKind::GroupRecovered, Subject::Group(group), text, lines.to_vec());
    }
    let _ = timeout(JOURNAL_CATCH_UP_TIMEOUT, journal.flushed()).await;
    if is_complete && let Err(error) = append(node, group, REVIEWED, Vec::new()).await {
        tracing::warn!(%group, %error, "failed to record the review of a recovery, which will be repeated");
    }
}

/// Reviews the groups whose recovery was interrupted, and returns the findings.
pub(super) async fn review_pending(node: &CallContext) -> Result<Vec<String>, Unavailable> {
    let mut reviews = Vec::new();
    for (group, written_ms) in pending(node).await? {
        reviews.push(async move {
            let mut report = GroupRecoveryReport {
                group: group.0,
                written_ms,
                ..GroupRecoveryReport::default()
            };
            review(node, &mut report).await;
            let lines = report.to_review.into_iter();
            Vec::from_iter(lines.map(|text| format!("after the recovery of group {group}, review {text}")))
        });
    }
    Ok(join_all(reviews).await.concat())
}
