//! Reports mail that is held by a sending limit: with an event, and in `holdfast status` while it waits. The status also shows
//! mail that is held because the cluster was restored. Journal reports that are held or late are reported like held mail.
//!
//! Each node watches the groups that it leads. The node reads the queue itself, so mail is reported even after a crash that
//! follows the `250` reply. A new leader emits the event again.

use std::collections::BTreeMap;
use std::sync::Arc;

use admin_api::{HeldRow, QueueReason, QueueRow};
use cluster_directory::Subject;
use delivery::DeliveryContext;
use futures::future::BoxFuture;
use mail_model::GroupId;
use mailstore::StoreError;
use mailstore::front::QueueKind;
use node_base::clock::now_ms;
use node_base::events::{EventKind, Journal};
use node_base::poll::next_poll;
use node_base::worker::Worker;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::scan::Scan;
use crate::limits::{HELD_MAIL_CHECK_INTERVAL, HELD_MAIL_RESCAN_INTERVAL, JOURNAL_REPORT_LATE_MS};

/// The held mail last found in the groups that this node leads. Cheap to clone.
#[derive(Clone, Default)]
pub struct HeldMail(Arc<Mutex<Vec<HeldRow>>>);

impl HeldMail {
    /// Returns a copy of the rows that the monitor last published.
    pub fn rows(&self) -> Vec<HeldRow> {
        self.0.lock().clone()
    }
}

/// The worker that counts held mail and reports it.
pub struct HeldMailMonitor {
    /// Gives access to the queues that are scanned.
    pub context: Arc<DeliveryContext>,
    /// Receives an event when a sender's mail starts to be held.
    pub journal: Journal,
    /// Where the monitor publishes its counts.
    pub held: HeldMail,
}

/// The result of one scan of a queue.
struct HeldCounts {
    scanned_at: Instant,
    /// The number of held rows in the queue's summary.
    held: u64,
    /// The number of held deliveries per sending limit, and that of held or late journal reports.
    deliveries: BTreeMap<String, u64>,
    /// The number of deliveries held because the cluster was restored.
    restored: u64,
}

impl HeldCounts {
    fn rows(&self) -> impl Iterator<Item = HeldRow> {
        let row = |charged_to, deliveries, is_restored| HeldRow {
            charged_to,
            deliveries,
            is_restored,
        };
        let restored = (self.restored > 0).then(|| row(String::new(), self.restored, true));
        let allowances = self.deliveries.clone().into_iter();
        allowances
            .map(move |(name, count)| row(name, count, false))
            .chain(restored)
    }
}

impl Worker for HeldMailMonitor {
    const NAME: &'static str = "held-mail";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut counts = BTreeMap::new();
            let mut found_none_at = BTreeMap::new();
            loop {
                let groups = self.context.store.led_groups_with(QueueKind::Outbound).await;
                counts.retain(|group, _| groups.binary_search(group).is_ok());
                for group in groups {
                    if let Err(error) = self.scan_group(group, &mut counts).await {
                        tracing::debug!(%group, %error, "failed to count held mail, will retry");
                    }
                }
                let mut rows = Vec::from_iter(counts.values().flat_map(HeldCounts::rows));
                rows.extend(self.restored_submissions(&mut found_none_at).await);
                *self.held.0.lock() = rows;
                next_poll(HELD_MAIL_CHECK_INTERVAL).await;
            }
        })
    }
}

impl HeldMailMonitor {
    /// The scheduled mail that a restore, a promotion or a merge has put on hold. A group that had none at the time in
    /// `found_none_at` is read again only after an interval.
    async fn restored_submissions(&self, found_none_at: &mut BTreeMap<GroupId, Instant>) -> Option<HeldRow> {
        let store = &self.context.store;
        let groups = store.led_groups_with(QueueKind::Scheduled).await;
        found_none_at
            .retain(|group, at| groups.binary_search(group).is_ok() && at.elapsed() < HELD_MAIL_RESCAN_INTERVAL);
        let mut deliveries = 0;
        for group in groups {
            if found_none_at.contains_key(&group) || !store.supports_restored_submissions(group) {
                continue;
            }
            match count_restored_submissions(&self.context, group).await {
                Ok(0) => {
                    found_none_at.insert(group, Instant::now());
                }
                Ok(count) => deliveries += count,
                Err(error) => tracing::debug!(%group, %error, "failed to count held scheduled mail, will retry"),
            }
        }
        (deliveries > 0).then(|| HeldRow {
            charged_to: String::new(),
            deliveries,
            is_restored: true,
        })
    }

    async fn scan_group(&self, group: GroupId, counts: &mut BTreeMap<GroupId, HeldCounts>) -> Result<(), StoreError> {
        let summary = self.context.store.outbound(group).summary().await?;
        let held = summary.held;
        let may_have_late_report = self.context.settings.journal.is_some() && summary.oldest_ms.is_some_and(is_late);
        let previous = counts.get(&group);
        if held == 0 && !may_have_late_report {
            counts.remove(&group);
            return Ok(());
        }
        // During a flood the count only grows, so skip the scan. A release of held mail still shows immediately.
        if previous
            .is_some_and(|previous| previous.held <= held && previous.scanned_at.elapsed() < HELD_MAIL_RESCAN_INTERVAL)
        {
            return Ok(());
        }
        let (deliveries, restored) = count_held(&self.context, group).await?;
        let is_new = |name: &&String| previous.is_none_or(|previous| !previous.deliveries.contains_key(*name));
        for name in deliveries.keys().filter(is_new) {
            let text = if name == QueueRow::JOURNAL {
                "the archive has not accepted some journal reports, and they are kept".to_owned()
            } else {
                format!("{name} has used up its allowance, and its further mail to other sites is held")
            };
            self.journal
                .record_with_evidence(EventKind::MailHeld, Subject::Group(group), text, advice(name));
        }
        let at = Instant::now();
        counts.insert(
            group,
            HeldCounts {
                scanned_at: at,
                held,
                deliveries,
                restored,
            },
        );
        Ok(())
    }
}

/// Counts the held deliveries of a group: per sending limit, and those held because the cluster was restored.
async fn count_held(context: &DeliveryContext, group: GroupId) -> Result<(BTreeMap<String, u64>, u64), StoreError> {
    let (mut scan, mut deliveries, mut restored) =
        (Scan::new(&context.store, &context.directory, group), BTreeMap::new(), 0);
    while let Some(rows) = scan.next().await? {
        restored += rows.iter().filter(|row| row.reason() == QueueReason::Restored).count() as u64;
        let held = rows.into_iter().filter(is_reported);
        for name in held.filter_map(|row| row.charged_to) {
            *deliveries.entry(name).or_default() += 1;
        }
    }
    Ok((deliveries, restored))
}

/// Counts the recipients of a group's submissions that are held as restored.
async fn count_restored_submissions(context: &DeliveryContext, group: GroupId) -> Result<u64, StoreError> {
    let queue = context.store.outbound(group);
    let (mut count, mut after) = (0, None);
    loop {
        let page = queue.unfinished_submissions(after).await?;
        if page.is_empty() {
            return Ok(count);
        }
        for (account, id, row) in page {
            after = Some((account, id));
            if row.is_held_as_restored() {
                count += row.request.recipients.len() as u64;
            }
        }
    }
}

/// Whether the administrator is told about this queued message.
pub fn is_reported(row: &QueueRow) -> bool {
    let is_journal_report = row.charged_to.as_deref() == Some(QueueRow::JOURNAL);
    match row.reason() {
        QueueReason::Allowance => true,
        QueueReason::Held => is_journal_report,
        QueueReason::New | QueueReason::Deferred => is_journal_report && is_late(row.queued_ms),
        _ => false,
    }
}

fn is_late(queued_ms: u64) -> bool {
    now_ms().saturating_sub(queued_ms) > JOURNAL_REPORT_LATE_MS
}

fn advice(name: &str) -> Vec<String> {
    if name == QueueRow::JOURNAL {
        return vec![
            format!("see the archive's reply: holdfast queue list --from {name}"),
            format!("once the archive works: holdfast queue release --from {name}"),
        ];
    }
    let is_account = name.contains('@') && !name.starts_with("via:");
    let password_advice = format!("if the password is stolen: holdfast account secure {name}");
    let steps = [
        Some(format!("see what waits: holdfast queue list --from {name}")),
        is_account.then_some(password_advice),
        Some(format!(
            "if it is spam: holdfast queue remove --from {name} --reason allowance"
        )),
        Some(format!("if it is wanted: holdfast queue release --from {name}")),
    ];
    steps.into_iter().flatten().collect()
}
