//! Bodies in packs survive their shelf's database, and leave the disk when they are erased.

use std::fs;
use std::path::PathBuf;

use chaos_tests::process::client::{ClientError, Imap, retry_while_temporary};
use chaos_tests::process::{Cluster, Shape, wait_until};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

const SHAPE: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 1,
    accounts: 2,
};
const USERS: [&str; 2] = ["user1@demo.test", "user2@demo.test"];
const MESSAGES: usize = 4;
const LINES: usize = 5_000;

/// A message that compression halves at best.
fn message(number: usize) -> Vec<u8> {
    let mut rng = StdRng::seed_from_u64(number as u64);
    let lines = (0..LINES).map(|_| format!("{:032x}{:032x}\r\n", rng.random::<u128>(), rng.random::<u128>()));
    format!("Subject: {number}\r\n\r\n{}", lines.collect::<String>()).into_bytes()
}

fn log_in(cluster: &Cluster, user: &str) -> Imap {
    Imap::log_in(cluster.port(3, 143), user, "demo").expect("the account exists")
}

/// The files in a directory of n3's shelf.
fn files(cluster: &Cluster, dir: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(cluster.node_dir(3).join("shelf1").join(dir));
    entries
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path())
        .collect()
}

/// The bytes in n3's packs, without holes and padding.
fn packed_bytes(cluster: &Cluster) -> usize {
    let bytes = files(cluster, "packs/1")
        .into_iter()
        .flat_map(|path| fs::read(path).unwrap_or_default());
    bytes.filter(|byte| *byte != 0).count()
}

fn succeeds(cluster: &Cluster, arguments: &[&str]) -> bool {
    cluster.tool(arguments).status.success()
}

#[test]
fn renewed_database_keeps_the_bodies_and_a_purge_removes_the_erased_ones() {
    let mut cluster = Cluster::start(SHAPE);
    cluster.wait_until_fully_replicated();
    let mut sessions = USERS.map(|user| log_in(&cluster, user));
    for number in 0..2 * MESSAGES {
        let append = || sessions[number % 2].append("INBOX", "", &message(number), false);
        retry_while_temporary(ClientError::is_temporary, append).expect("it is stored");
    }
    let mail_bytes = 2 * MESSAGES * LINES * 32;
    wait_until("n3 has a pack", || packed_bytes(&cluster) > mail_bytes * 3 / 4);
    // Without a log, the successor needs a snapshot.
    wait_until("the logs are purged", || succeeds(&cluster, &["shelf", "purge"]));

    cluster.stop_node(3);
    let packs = files(&cluster, "packs/1");
    let (before, tables) = (packed_bytes(&cluster), files(&cluster, "db"));
    let table = tables
        .iter()
        .find(|path| path.extension().is_some_and(|end| end == "sst"));
    fs::write(table.expect("the purge has written tables"), "damaged").expect("it is overwritten");
    cluster.start_node(3);
    wait_until("the database is quarantined", || !files(&cluster, "damaged").is_empty());
    cluster.wait_until_up(3);
    cluster.wait_until_fully_replicated();
    assert!(packs.iter().all(|path| path.exists()));
    assert!(
        packed_bytes(&cluster) < before + mail_bytes / 4,
        "the bodies were stored again"
    );

    fs::remove_dir_all(cluster.node_dir(3).join("shelf1/damaged")).expect("it is removed");
    for verb in ["remove", "erase"] {
        assert!(succeeds(&cluster, &["account", verb, USERS[0]]));
    }
    wait_until("the erased mail is purged", || succeeds(&cluster, &["shelf", "purge"]));
    assert!((mail_bytes / 4..mail_bytes * 5 / 8).contains(&packed_bytes(&cluster)));
    let mut session = log_in(&cluster, USERS[1]);
    session.select("INBOX").expect("it is selected");
    let fetched = session.fetch("1:*", "BODY.PEEK[]").expect("it is read");
    assert!(
        fetched
            .into_iter()
            .map(|row| row.octets)
            .eq((0..MESSAGES).map(|number| message(2 * number + 1)))
    );
    assert!(!cluster.events(&[]).contains(&"shelf-mended".to_owned()));
}
