//! A shelf fails, and the other shelf of its node lacks the space for its replicas. The waits for measurements take minutes.

use std::time::{Duration, Instant};

use chaos_tests::fault_fs::{Fault, LinkError, may_mount};
use chaos_tests::process::client::{ClientError, Imap, retry_while_temporary};
use chaos_tests::process::{Cluster, Shape, wait_for, wait_until};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

const SHAPE: Shape = Shape {
    nodes: 3,
    shelves: 2,
    groups: 2,
    accounts: 2,
};
const USERS: [&str; 2] = ["user1@demo.test", "user2@demo.test"];
/// About 64 MB on the disk for each user.
const MESSAGES: u64 = 40;
const LINES: usize = 50_000;
/// Long enough for the measurement that follows a failure within a minute.
const REPLACE_AFTER: Duration = Duration::from_secs(80);

fn append(cluster: &Cluster, user: &str, message: &str) {
    let append =
        || Imap::log_in_once(cluster.port(3, 143), user, "demo")?.append("INBOX", "", message.as_bytes(), false);
    retry_while_temporary(ClientError::is_temporary, append).expect("it is stored");
}

/// The text of the problem that reports the lack of space.
fn lack_of_space(cluster: &Cluster) -> Option<String> {
    let (status, _) = cluster.status();
    let mut texts = status["problems"].as_array()?.iter().map(ToString::to_string);
    texts.find(|text| text.contains("cannot be rebuilt: the shelves lack space for about"))
}

/// Short form: the tests in `placement/src/required_moves`.
#[test]
fn status_reports_the_lacking_space_and_the_rebuild_starts_when_it_is_added() {
    if !may_mount() {
        return;
    }
    let mut cluster = Cluster::prepare(SHAPE);
    cluster.add_setting("limits", &format!("replace_after_s = {}", REPLACE_AFTER.as_secs()));
    cluster.mount_and_start(1);
    cluster.wait_until_fully_replicated();
    let mut rng = StdRng::seed_from_u64(1);
    for (number, user) in (0..MESSAGES).flat_map(|number| USERS.map(|user| (number, user))) {
        let lines = (0..LINES).map(|_| format!("{:032x}{:032x}\r\n", rng.random::<u128>(), rng.random::<u128>()));
        append(
            &cluster,
            user,
            &format!("Subject: {number}\r\n\r\n{}", String::from_iter(lines)),
        );
    }
    wait_until("the logs are purged", || {
        cluster.tool(&["shelf", "purge"]).status.success()
    });
    let (failed, other) = (cluster.shelf(3, 1), cluster.shelf(3, 2));
    let capacity = other.used_bytes() * 100 / 80;
    other.set_capacity(capacity);

    failed.inject(Fault::LinkCut(LinkError::Io));
    let overdue_at = Instant::now() + REPLACE_AFTER + Duration::from_secs(20);
    println!(
        "{}",
        wait_for("status reports the lack of space", || lack_of_space(&cluster))
    );
    std::thread::sleep(overdue_at.saturating_duration_since(Instant::now()));
    for user in USERS {
        append(&cluster, user, "Subject: meanwhile\r\n\r\nx\r\n");
    }
    assert!(other.used_bytes() < capacity / 100 * 95, "a copy has filled the shelf");

    other.set_capacity(4 * capacity);
    cluster.wait_until_fully_replicated();
    wait_until("the problem has ended", || lack_of_space(&cluster).is_none());
}
