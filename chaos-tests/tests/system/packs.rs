//! Bodies in packs survive their shelf's database and a power cut, and leave the disk when they are erased.

use std::fs;
use std::path::PathBuf;

use chaos_tests::fault_fs::{Loss, may_mount};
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
/// The least space that all messages take.
const MAIL_BYTES: usize = 2 * MESSAGES * LINES * 32;

/// A message that compression halves at best.
fn message(number: usize) -> Vec<u8> {
    let mut rng = StdRng::seed_from_u64(number as u64);
    let lines = (0..LINES).map(|_| format!("{:032x}{:032x}\r\n", rng.random::<u128>(), rng.random::<u128>()));
    format!("Subject: {number}\r\n\r\n{}", lines.collect::<String>()).into_bytes()
}

fn last_node(cluster: &Cluster) -> u16 {
    cluster.nodes().last().expect("a cluster has nodes")
}

fn log_in(cluster: &Cluster, user: &str) -> Imap {
    Imap::log_in(cluster.port(last_node(cluster), 143), user, "demo").expect("the account exists")
}

/// The files in a directory of the last node's shelf.
fn files(cluster: &Cluster, dir: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(cluster.node_dir(last_node(cluster)).join("shelf1").join(dir));
    entries
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path())
        .collect()
}

/// The bytes in the last node's packs, without holes and padding.
fn packed_bytes(cluster: &Cluster) -> usize {
    let bytes = files(cluster, "packs/1")
        .into_iter()
        .flat_map(|path| fs::read(path).unwrap_or_default());
    bytes.filter(|byte| *byte != 0).count()
}

fn succeeds(cluster: &Cluster, arguments: &[&str]) -> bool {
    cluster.tool(arguments).status.success()
}

/// Gives the messages to the users in turn, and waits until their bodies are only in packs.
fn store_and_purge(cluster: &Cluster) {
    let mut sessions = USERS.map(|user| log_in(cluster, user));
    for number in 0..2 * MESSAGES {
        let append = || sessions[number % 2].append("INBOX", "", &message(number), false);
        retry_while_temporary(ClientError::is_temporary, append).expect("it is stored");
    }
    wait_until("the node has a pack", || packed_bytes(cluster) > MAIL_BYTES * 3 / 4);
    wait_until("the logs are purged", || succeeds(cluster, &["shelf", "purge"]));
}

fn erase_first_user(cluster: &Cluster) {
    for verb in ["remove", "erase"] {
        assert!(succeeds(cluster, &["account", verb, USERS[0]]));
    }
    wait_until("the erased mail is purged", || succeeds(cluster, &["shelf", "purge"]));
}

fn assert_half_is_packed(cluster: &Cluster) {
    let bytes = packed_bytes(cluster);
    assert!((MAIL_BYTES / 4..MAIL_BYTES * 5 / 8).contains(&bytes), "{bytes} bytes");
}

fn assert_has_mail(cluster: &Cluster, user: usize) {
    let mut session = log_in(cluster, USERS[user]);
    retry_while_temporary(ClientError::is_temporary, || session.select("INBOX")).expect("it is selected");
    let fetched = session.fetch("1:*", "BODY.PEEK[]").expect("it is read");
    let expected = (0..MESSAGES).map(|number| message(2 * number + user));
    assert!(fetched.into_iter().map(|row| row.octets).eq(expected));
}

#[test]
fn renewed_database_keeps_the_bodies_and_a_purge_removes_the_erased_ones() {
    let mut cluster = Cluster::start(SHAPE);
    cluster.wait_until_fully_replicated();
    // Without a log, the successor needs a snapshot.
    store_and_purge(&cluster);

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
        packed_bytes(&cluster) < before + MAIL_BYTES / 4,
        "the bodies were stored again"
    );

    fs::remove_dir_all(cluster.node_dir(3).join("shelf1/damaged")).expect("it is removed");
    erase_first_user(&cluster);
    assert_half_is_packed(&cluster);
    assert_has_mail(&cluster, 1);
    assert!(!cluster.events(&[]).contains(&"shelf-mended".to_owned()));
}

/// A single node has no other copy that would hide a loss.
#[test]
fn power_cut_loses_no_packed_body_and_brings_back_no_erased_one() {
    if !may_mount() {
        return;
    }
    let mut cluster = Cluster::start_on_mounts(Shape { nodes: 1, ..SHAPE }, 1);
    store_and_purge(&cluster);
    cluster.cut_power(&[1], Loss::Everything);
    cluster.start_node(1);
    cluster.wait_until_up(1);
    cluster.wait_for_leaders();
    assert_has_mail(&cluster, 0);
    assert_has_mail(&cluster, 1);

    erase_first_user(&cluster);
    cluster.cut_power(&[1], Loss::Everything);
    assert_half_is_packed(&cluster);
}
