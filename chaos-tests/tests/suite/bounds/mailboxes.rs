//! Excessive numbers of mailboxes and flags.

use std::fmt::Write as _;

use chaos_tests::process::Cluster;

use super::support::{BackgroundClient, Memory, RawImap, SINGLE_NODE};

/// Maximum node memory growth, in bytes.
const OVERHEAD_BYTES_MAX: u64 = 256 << 20;
/// Mailboxes that the test tries to create, and how many an account may have.
const MAILBOXES: usize = 100_000;
const MAILBOXES_MAX: usize = 5_000;
/// Commands in flight at a time.
const PIPELINED: usize = 250;
/// Keywords that one message may have, and one mailbox.
const PER_MESSAGE: usize = 100;
const PER_MAILBOX: usize = 1_000;

#[test]
fn mailboxes_and_names_over_the_limit_are_rejected_and_others_work() {
    let cluster = Cluster::start(SINGLE_NODE);
    let beside = BackgroundClient::start(&cluster, 1);
    let memory = Memory::of(&cluster, 1);
    let mut session = RawImap::log_in(&cluster, 1, "user1@demo.test");
    let long = format!("CREATE {}", "x".repeat(10_000));
    let end = session.command(&long);
    assert!(end.starts_with("NO ") || end.starts_with("BAD "), "{end}");
    let end = session.command(&format!("CREATE {{10000+}}\r\n{}", "x".repeat(10_000)));
    assert!(end.starts_with("NO ") || end.starts_with("BAD "), "{end}");
    let mut created = 0;
    let refusal = (0..MAILBOXES / PIPELINED).find_map(|batch| {
        let mut commands = String::new();
        for number in 0..PIPELINED {
            // Writing to a string cannot fail.
            let _ = write!(commands, "t CREATE m{}\r\n", batch * PIPELINED + number);
        }
        session.send(commands.as_bytes()).expect("it is taken");
        let ends: Vec<_> = (0..PIPELINED).map(|_| session.tagged_reply()).collect();
        created += ends.iter().filter(|end| end.starts_with("OK")).count();
        ends.into_iter().find(|end| !end.starts_with("OK"))
    });
    let refusal = refusal.expect("some CREATE is rejected");
    assert!(refusal.starts_with("NO [LIMIT]"), "{refusal}");
    assert!(
        created <= MAILBOXES_MAX && created > MAILBOXES_MAX - 20,
        "{created} were made"
    );
    for command in ["SELECT m0", "DELETE m1", "CREATE another"] {
        let end = session.command(command);
        assert!(end.starts_with("OK"), "{command}: {end}");
    }
    assert!(session.command("CREATE more").starts_with("NO [LIMIT]"));
    beside.stop_and_assert_served();
    memory.assert_grew_less_than(OVERHEAD_BYTES_MAX);
}

#[test]
fn keywords_over_the_message_and_mailbox_limits_are_rejected() {
    let cluster = Cluster::start(SINGLE_NODE);
    let beside = BackgroundClient::start(&cluster, 1);
    let mut session = RawImap::log_in(&cluster, 1, "user1@demo.test");
    for _ in 0..=PER_MAILBOX / PER_MESSAGE {
        assert!(session.command("APPEND INBOX {6+}\r\na: b\r\n").starts_with("OK"));
    }
    assert!(session.command("SELECT INBOX").starts_with("OK"));
    let keywords = |from: usize, count: usize| {
        let names: Vec<_> = (from..from + count).map(|number| format!("k{number}")).collect();
        names.join(" ")
    };
    for message in 0..PER_MAILBOX / PER_MESSAGE {
        let names = keywords(message * PER_MESSAGE, PER_MESSAGE);
        let end = session.command(&format!("STORE {} +FLAGS.SILENT ({names})", message + 1));
        assert!(end.starts_with("OK"), "message {}: {end}", message + 1);
    }
    let end = session.command("STORE 1 +FLAGS.SILENT (k999)");
    assert!(end.starts_with("NO [LIMIT]"), "one more for the message: {end}");
    let end = session.command(&format!("STORE {} +FLAGS.SILENT (new)", PER_MAILBOX / PER_MESSAGE + 1));
    assert!(end.starts_with("NO [LIMIT]"), "one more for the mailbox: {end}");
    let end = session.command("STORE 1 +FLAGS.SILENT (\\Seen)");
    assert!(end.starts_with("OK"), "{end}");
    let end = session.command(&format!("STORE 1 +FLAGS ({})", keywords(0, 10_000)));
    assert!(end.starts_with("NO [LIMIT]"), "ten thousand at once: {end}");
    beside.stop_and_assert_served();
}
