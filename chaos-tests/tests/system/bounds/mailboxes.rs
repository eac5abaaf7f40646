//! Excessive numbers of mailboxes and flags.

use std::fmt::Write as _;

use chaos_tests::process::Cluster;

use super::support::{BackgroundClient, Memory, RawImap, SINGLE_NODE};

/// Maximum node memory growth, in bytes.
const OVERHEAD_BYTES_MAX: u64 = 256 << 20;
/// Mailboxes that the test tries to create, and how many an account may have.
const MAILBOXES_ATTEMPTED: usize = 100_000;
const MAILBOXES_MAX: usize = 5_000;
/// Commands in flight at a time.
const PIPELINE_DEPTH: usize = 250;
/// Keywords that one message may have, and one mailbox.
const KEYWORDS_PER_MESSAGE_MAX: usize = 100;
const KEYWORDS_PER_MAILBOX_MAX: usize = 1_000;

#[test]
fn mailboxes_and_names_over_the_limit_are_rejected_and_others_work() {
    let cluster = Cluster::start(SINGLE_NODE);
    let background = BackgroundClient::start(&cluster, 1);
    let memory = Memory::of(&cluster, 1);
    let mut session = RawImap::log_in(&cluster, 1, "user1@demo.test");
    let long = format!("CREATE {}", "x".repeat(10_000));
    let reply = session.command(&long);
    assert!(reply.starts_with("NO ") || reply.starts_with("BAD "), "{reply}");
    let reply = session.command(&format!("CREATE {{10000+}}\r\n{}", "x".repeat(10_000)));
    assert!(reply.starts_with("NO ") || reply.starts_with("BAD "), "{reply}");
    let mut created = 0;
    let refusal = (0..MAILBOXES_ATTEMPTED / PIPELINE_DEPTH).find_map(|batch| {
        let mut commands = String::new();
        for number in 0..PIPELINE_DEPTH {
            // Writing to a string cannot fail.
            let _ = write!(commands, "t CREATE m{}\r\n", batch * PIPELINE_DEPTH + number);
        }
        session.send(commands.as_bytes()).expect("it is taken");
        let replies: Vec<_> = (0..PIPELINE_DEPTH).map(|_| session.tagged_reply()).collect();
        created += replies.iter().filter(|reply| reply.starts_with("OK")).count();
        replies.into_iter().find(|reply| !reply.starts_with("OK"))
    });
    let refusal = refusal.expect("some CREATE is rejected");
    assert!(refusal.starts_with("NO [LIMIT]"), "{refusal}");
    assert!(
        created <= MAILBOXES_MAX && created > MAILBOXES_MAX - 20,
        "{created} were made"
    );
    for command in ["SELECT m0", "DELETE m1", "CREATE another"] {
        let reply = session.command(command);
        assert!(reply.starts_with("OK"), "{command}: {reply}");
    }
    assert!(session.command("CREATE more").starts_with("NO [LIMIT]"));
    background.stop_and_assert_served();
    memory.assert_grew_less_than(OVERHEAD_BYTES_MAX);
}

#[test]
fn keywords_over_the_message_and_mailbox_limits_are_rejected() {
    let cluster = Cluster::start(SINGLE_NODE);
    let background = BackgroundClient::start(&cluster, 1);
    let mut session = RawImap::log_in(&cluster, 1, "user1@demo.test");
    for _ in 0..=KEYWORDS_PER_MAILBOX_MAX / KEYWORDS_PER_MESSAGE_MAX {
        assert!(session.command("APPEND INBOX {6+}\r\na: b\r\n").starts_with("OK"));
    }
    assert!(session.command("SELECT INBOX").starts_with("OK"));
    let keywords = |from: usize, count: usize| {
        let names: Vec<_> = (from..from + count).map(|number| format!("k{number}")).collect();
        names.join(" ")
    };
    for message in 0..KEYWORDS_PER_MAILBOX_MAX / KEYWORDS_PER_MESSAGE_MAX {
        let names = keywords(message * KEYWORDS_PER_MESSAGE_MAX, KEYWORDS_PER_MESSAGE_MAX);
        let reply = session.command(&format!("STORE {} +FLAGS.SILENT ({names})", message + 1));
        assert!(reply.starts_with("OK"), "message {}: {reply}", message + 1);
    }
    let reply = session.command("STORE 1 +FLAGS.SILENT (k999)");
    assert!(reply.starts_with("NO [LIMIT]"), "one more for the message: {reply}");
    let reply = session.command(&format!(
        "STORE {} +FLAGS.SILENT (new)",
        KEYWORDS_PER_MAILBOX_MAX / KEYWORDS_PER_MESSAGE_MAX + 1
    ));
    assert!(reply.starts_with("NO [LIMIT]"), "one more for the mailbox: {reply}");
    let reply = session.command("STORE 1 +FLAGS.SILENT (\\Seen)");
    assert!(reply.starts_with("OK"), "{reply}");
    let reply = session.command(&format!("STORE 1 +FLAGS ({})", keywords(0, 10_000)));
    assert!(reply.starts_with("NO [LIMIT]"), "ten thousand at once: {reply}");
    background.stop_and_assert_served();
}
