//! Nodes are killed with SIGKILL. Every acknowledged message must survive, exactly once.

use chaos_tests::process::Cluster;
use chaos_tests::scenarios::serving::{DeliveredMessages, THREE_NODES, tool};

#[test]
fn mail_is_accepted_while_any_one_node_is_killed_and_the_node_catches_up() {
    let mut cluster = Cluster::start(THREE_NODES);
    let mut messages = DeliveredMessages::default();
    for (killed_node, other_node) in [(1, 2), (2, 3), (3, 1)] {
        messages.deliver(&cluster, killed_node, 5);
        cluster.kill(killed_node);
        cluster.wait_for_leaders();
        messages.deliver(&cluster, other_node, 5);
        cluster.start_node(killed_node);
        cluster.wait_until_up(killed_node);
        cluster.wait_until_fully_replicated();
        messages.assert_intact(&cluster);
    }
    tool(&cluster, &["check"], true);
}

#[test]
fn acknowledged_mail_survives_when_all_nodes_are_killed_at_once() {
    let mut cluster = Cluster::start(THREE_NODES);
    let mut messages = DeliveredMessages::default();
    messages.deliver(&cluster, 1, 20);
    cluster.kill_all(&[1, 2, 3]);
    for node in cluster.nodes() {
        cluster.start_node(node);
    }
    for node in cluster.nodes() {
        cluster.wait_until_up(node);
    }
    cluster.wait_until_fully_replicated();
    messages.deliver(&cluster, 2, 1);
    messages.assert_intact(&cluster);
    tool(&cluster, &["check"], true);
}
