//! Finding the groups that have queued mail.

use admin::internals::queue::survey::{Survey, SurveyQueues, groups_to_read};
use admin::testing::AdminNode;
use futures::FutureExt;
use mail_model::GroupId;
use mailstore::testing::{Cluster, Fault, ONE, TWO, message, outgoing};

#[test]
fn group_is_left_out_only_if_all_who_answer_for_it_call_it_empty() {
    let survey = |empty: &[u32], others: &[u32]| Survey {
        empty: empty.to_vec(),
        others: others.to_vec(),
    };
    let surveys = [survey(&[1], &[2, 5]), survey(&[2], &[]), Survey::default()];
    let groups = groups_to_read([1, 2, 3].map(GroupId).to_vec(), &surveys);
    assert_eq!(groups, [2, 3, 5].map(GroupId));
}

#[tokio::test(start_paused = true)]
async fn node_calls_only_a_queue_empty_that_it_leads_and_has_read() {
    let (cluster, call) = (Cluster::new(&[ONE, TWO]), SurveyQueues { scheduled: false });
    cluster.submit_outgoing(&message(0), outgoing(&["x@a.org"])).await;
    for (fault, empty, others) in [
        (Some(Fault::Hangs), vec![], vec![ONE.0, TWO.0]),
        (None, vec![TWO.0], vec![ONE.0]),
        (Some(Fault::NoLeader), vec![], vec![ONE.0]),
    ] {
        cluster.groups.set(TWO, fault);
        let survey = call.run(cluster.mailstore()).await;
        assert_eq!((survey.empty, survey.others), (empty, others), "{fault:?}");
    }
}

#[tokio::test]
async fn other_node_answers_for_its_groups_and_a_stopped_node_for_none() {
    let admin = AdminNode::with_other_nodes().await;
    let (node, call) = (admin.dispatcher.context(), SurveyQueues { scheduled: false });
    let cluster = node.local.cluster();
    for (index, groups) in [(1, node.store.led_groups().len()), (2, 0)] {
        let survey = call
            .ask(&node.meter.reports, &node.store, &cluster.nodes[index])
            .boxed()
            .await;
        assert_eq!(survey.empty.len() + survey.others.len(), groups);
    }
}
