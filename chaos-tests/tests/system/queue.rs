//! Delivers a message of which some recipients are unreachable (DESIGN M13). The groups of a cluster are not all on the same
//! nodes, so with two nodes down some groups lose their quorum and others do not.

use std::collections::BTreeSet;
use std::thread;
use std::time::{Duration, Instant};

use chaos_tests::process::client::{Pop3, Smtp, SmtpProtocol};
use chaos_tests::process::limits::{QUEUE_DRAIN_TIMEOUT, SLOW_POLL_INTERVAL, WAIT_TIMEOUT};
use chaos_tests::process::{Cluster, Shape};
use serde_json::Value;

const SHAPE: Shape = Shape {
    nodes: 5,
    shelves: 1,
    groups: 5,
    accounts: 10,
};

/// The nodes that hold replicas of each group, the system group first.
fn placement(status: &Value) -> Vec<BTreeSet<u16>> {
    let number = |replica: &Value| replica["node"].as_str().unwrap()[1..].parse().unwrap();
    let groups = status["groups"].as_array().unwrap().iter();
    groups
        .map(|group| group["replicas"].as_array().unwrap().iter().map(number).collect())
        .collect()
}

/// Picks two nodes whose loss leaves the system group and one mail group working, and another mail group not.
fn two_to_kill(placement: &[BTreeSet<u16>]) -> [u16; 2] {
    let has_quorum = |group: &BTreeSet<u16>, down: [u16; 2]| {
        let live_replicas = group.iter().filter(|node| !down.contains(node)).count();
        2 * live_replicas > group.len()
    };
    let pairs = (1..=SHAPE.nodes).flat_map(|one| (one + 1..=SHAPE.nodes).map(move |other| [one, other]));
    let splits = |down: &[u16; 2]| {
        let mail: Vec<_> = placement[1..].iter().map(|group| has_quorum(group, *down)).collect();
        has_quorum(&placement[0], *down) && mail.contains(&true) && mail.contains(&false)
    };
    pairs
        .into_iter()
        .find(splits)
        .expect("groups are spread over the nodes")
}

/// Counts an account's messages at a node that can answer.
fn count(cluster: &Cluster, node: u16, account: usize) -> usize {
    let session = Pop3::log_in(cluster.port(node, 110), &format!("user{account}@demo.test"), "demo");
    let mut session = session.expect("it lets in");
    let count = session.uidl().expect("a list").len();
    session.quit().expect("an orderly end");
    count
}

#[test]
fn i05_m13_unreachable_recipients_get_the_message_later_exactly_once() {
    let mut cluster = Cluster::bootstrap(SHAPE);
    let placement = placement(&cluster.status().0);
    let down = two_to_kill(&placement);
    let entry_node = cluster.nodes().find(|node| !down.contains(node)).unwrap();
    cluster.kill_all(&down);

    let recipients: Vec<_> = (1..=SHAPE.accounts)
        .map(|account| format!("user{account}@demo.test"))
        .collect();
    let large = format!("Subject: large\r\n\r\n{}", "a line of text\r\n".repeat(40_000));
    let messages = ["Subject: small\r\n\r\nx\r\n", large.as_str()];
    let mut session = Smtp::connect(cluster.port(entry_node, 25), SmtpProtocol::Smtp).expect("the node listens");
    for message in messages {
        // While groups elect new leaders the reply is 451, and the client retries.
        let deadline = Instant::now() + QUEUE_DRAIN_TIMEOUT;
        let delivery = loop {
            match session
                .deliver("sender@example.org", &recipients, message.as_bytes())
                .swap_remove(0)
            {
                Ok(delivery) => break delivery,
                Err(trouble) if trouble.is_temporary() && Instant::now() < deadline => {}
                Err(trouble) => panic!("{trouble}"),
            }
        };
        assert!(delivery.contains("queued as "), "{delivery}");
    }
    session.quit().expect("an orderly end");
    // The queried replica may learn of the queued delivery a moment later.
    let deadline = Instant::now() + WAIT_TIMEOUT;
    let mut queued = cluster.queued();
    while queued.is_empty() && Instant::now() < deadline {
        thread::sleep(SLOW_POLL_INTERVAL);
        queued = cluster.queued();
    }
    assert!(
        !queued.is_empty() && queued.len() < messages.len() * recipients.len(),
        "{queued:#?}"
    );
    assert!(
        queued.iter().all(|row| row["sender"] == "sender@example.org"),
        "{queued:#?}"
    );

    // Restart the whole cluster: accepted mail must survive.
    let all: Vec<_> = cluster.nodes().collect();
    let surviving_nodes: Vec<_> = all.iter().copied().filter(|node| !down.contains(node)).collect();
    cluster.kill_all(&surviving_nodes);
    for node in &all {
        cluster.start_node(*node);
    }
    for node in &all {
        cluster.wait_until_up(*node);
    }
    cluster.wait_for_leaders();
    let deadline = Instant::now() + QUEUE_DRAIN_TIMEOUT;
    for account in 1..=recipients.len() {
        while count(&cluster, entry_node, account) < messages.len() {
            assert!(
                Instant::now() < deadline,
                "user{account} does not get a message that was taken"
            );
            thread::sleep(Duration::from_millis(500));
        }
    }
    for account in 1..=recipients.len() {
        assert_eq!(count(&cluster, down[0], account), messages.len(), "user{account}");
    }
    cluster.wait_until_delivered();
    let check = cluster.tool(&["check"]);
    assert!(check.status.success(), "{}", String::from_utf8_lossy(&check.stdout));
    let trace = cluster.tool(&["trace", "sender@example.org"]);
    let trace = String::from_utf8(trace.stdout).unwrap();
    assert!(trace.contains("queued"), "{trace}");
}
