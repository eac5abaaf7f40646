//! Sums the queues of all groups by domain, for the administration page.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use admin::{groups_with_mail, queue_sums};
use admin_api::{QueueFilter, QueueSum, SumBy};
use futures::{StreamExt, stream};
use tokio::time::{Instant, timeout_at};

use crate::Site;
use crate::limits::{GROUP_QUERY_CONCURRENCY, QUEUE_DOMAINS_SHOWN_MAX};

/// The waiting mail of the whole cluster.
pub(super) struct QueueSummary {
    /// The largest sums first.
    pub(super) rows: Vec<QueueSum>,
    /// The number of deliveries that `rows` leaves out.
    pub(super) omitted: u64,
    /// The number of groups whose queue could not be read in time.
    pub(super) unread_groups: usize,
}

impl QueueSummary {
    pub(super) async fn read(site: &Site, deadline: Instant) -> Self {
        let (context, filter) = (&*site.context, &QueueFilter::default());
        let read_group = |group| async move {
            let sums = queue_sums(&context.store, &context.directory, group, filter, SumBy::Domain);
            timeout_at(deadline, Box::pin(sums)).await.ok()?.ok()
        };
        let groups = groups_with_mail(&site.reports, &context.store).await;
        let answers = stream::iter(groups).map(read_group);
        let answers: Vec<_> = answers.buffer_unordered(GROUP_QUERY_CONCURRENCY).collect().await;
        let unread_groups = answers.iter().filter(|answer| answer.is_none()).count();
        let mut sums = BTreeMap::new();
        answers
            .into_iter()
            .flatten()
            .flatten()
            .for_each(|sum| sum.add_to(&mut sums));
        let mut rows = Vec::from_iter(sums.into_values());
        rows.sort_by_key(|sum| Reverse(sum.deliveries));
        let omitted = rows.split_off(rows.len().min(QUEUE_DOMAINS_SHOWN_MAX));
        Self {
            rows,
            omitted: omitted.iter().map(|sum| sum.deliveries).sum(),
            unread_groups,
        }
    }
}
