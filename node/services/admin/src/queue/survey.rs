//! Finds the groups that have waiting mail, with one call to each node. A node answers for the groups that it leads.
//!
//! Invariant: a group is left out only if a leader has reported it empty, and no node has reported otherwise. The caller reads all
//! other groups, and so learns which of them do not answer.

use std::collections::BTreeSet;

use admin_api::{ListQueueGroups, NodeCall, QueueGroups};
use cluster_config::NodeConfig;
use futures::future::join_all;
use futures::{FutureExt, StreamExt, stream};
use mail_model::GroupId;
use mailstore::Mailstore;
use mailstore::front::QueueKind;
use membership::cluster_reports::ClusterReports;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, timeout, timeout_at};

use crate::CallContext;
use crate::failure::ApiError;
use crate::limits::{ACCOUNT_QUEUE_SEARCH_CONCURRENCY, QUEUE_SURVEY_CALL_TIMEOUT, QUEUE_SURVEY_READ_TIMEOUT};

/// Asks a node about the queues of the groups that it leads. Releases before 0.28.0 refuse it.
#[derive(Serialize, Deserialize)]
pub struct SurveyQueues {
    /// See [`ListQueueGroups::scheduled`].
    pub scheduled: bool,
}

impl NodeCall for SurveyQueues {
    const PATH: &'static str = "/v1/queue/survey";
    type Reply = Survey;
}

/// The groups that one node leads.
#[derive(Default, Serialize, Deserialize)]
pub struct Survey {
    /// The groups whose queue the node has found empty.
    pub empty: Vec<u32>,
    /// Those that have mail, or could not be read in time.
    pub others: Vec<u32>,
}

impl SurveyQueues {
    /// Answers for this node.
    pub async fn run(&self, store: &Mailstore) -> Survey {
        let deadline = Instant::now() + QUEUE_SURVEY_READ_TIMEOUT;
        let mut reads = Vec::new();
        for group in store.led_groups() {
            reads.push(async move { (group, timeout_at(deadline, self.is_empty(store, group)).await) }.boxed());
        }
        let mut answers = stream::iter(reads).buffer_unordered(ACCOUNT_QUEUE_SEARCH_CONCURRENCY);
        let mut survey = Survey::default();
        while let Some((group, is_empty)) = answers.next().await {
            match is_empty {
                Ok(true) => survey.empty.push(group.0),
                Ok(false) | Err(_) => survey.others.push(group.0),
            }
        }
        survey
    }

    async fn is_empty(&self, store: &Mailstore, group: GroupId) -> bool {
        if self.scheduled {
            return store.is_queue_empty(group, QueueKind::Scheduled).await;
        }
        store.is_queue_empty(group, QueueKind::Local).await
            && store.is_queue_empty(group, QueueKind::Outbound).await
            && store.is_queue_empty(group, QueueKind::Undeliverable).await
    }

    /// A node that does not answer reports no group.
    pub async fn ask(&self, reports: &ClusterReports, store: &Mailstore, other: &NodeConfig) -> Survey {
        let (local, name) = (&reports.node, other.name.as_str());
        if name == local.name {
            return self.run(store).await;
        }
        let id = local.machines.current().node(name).map(|entry| entry.id);
        if id.is_some_and(|id| local.replicator.health().dead.contains(&id)) {
            return Survey::default();
        }
        match timeout(QUEUE_SURVEY_CALL_TIMEOUT, Box::pin(reports.calls.call(other, self))).await {
            Ok(Ok(survey)) => survey,
            Ok(Err(_)) | Err(_) => Survey::default(),
        }
    }

    async fn ask_all(&self, reports: &ClusterReports, store: &Mailstore) -> Vec<GroupId> {
        let (cluster, mut calls) = (reports.node.cluster(), Vec::new());
        for other in &cluster.nodes {
            calls.push(self.ask(reports, store, other).boxed());
        }
        let surveys = join_all(calls).await;
        let seats = reports.node.directory_view.borrow().seats.clone();
        let mut groups = store.mail_groups();
        groups.retain(|group| !seats.forming.contains(group));
        groups_to_read(groups, &surveys)
    }
}

/// The groups that may have queued or undeliverable mail, in ascending order.
pub async fn groups_with_mail(reports: &ClusterReports, store: &Mailstore) -> Vec<GroupId> {
    let call = SurveyQueues { scheduled: false };
    call.ask_all(reports, store).boxed().await
}

pub(crate) async fn list(node: CallContext, call: ListQueueGroups) -> Result<QueueGroups, ApiError> {
    let ListQueueGroups { scheduled } = call;
    let call = SurveyQueues { scheduled };
    let groups = call.ask_all(&node.meter.reports, &node.store).boxed().await;
    Ok(QueueGroups {
        groups: groups.into_iter().map(|group| group.0).collect(),
    })
}

/// The groups that may have mail. A group is left out only if all nodes that answer for it have found it empty.
pub fn groups_to_read(known_groups: Vec<GroupId>, surveys: &[Survey]) -> Vec<GroupId> {
    let mut groups = BTreeSet::from_iter(known_groups);
    for group in surveys.iter().flat_map(|survey| &survey.empty) {
        groups.remove(&GroupId(*group));
    }
    // During a failover two nodes may answer for one group.
    groups.extend(surveys.iter().flat_map(|survey| &survey.others).copied().map(GroupId));
    groups.into_iter().collect()
}
