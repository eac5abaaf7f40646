//! An administrator's day: who fills the disks, what waits for a full mailbox, and who is logged in.

use chaos_tests::process::Cluster;
use chaos_tests::process::client::{Dialect, Imap, Pop3, Smtp, patiently};

const ANN: &str = "ann@demo.test";
const BOB: &str = "bob@demo.test";
const TEAM: &str = "team@demo.test";

/// Works with accounts of its own, and removes them again.
pub(super) fn go_through(demo: &Cluster) {
    for name in [ANN, BOB] {
        let added = demo.tool_reading("demo", &["account", "add", name, "--password-stdin"]);
        assert!(added.status.success(), "{added:?}");
    }
    run(demo, &["alias", "add", TEAM, ANN, BOB], 0);
    fill_a_mailbox(demo);
    retry_and_remove(demo);
    list_and_end_sessions(demo);
    run(demo, &["alias", "remove", TEAM], 0);
    for name in [ANN, BOB] {
        run(demo, &["account", "remove", name], 0);
    }
}

/// What a command shows that has to end with `status`.
#[track_caller]
fn run(demo: &Cluster, arguments: &[&str], status: i32) -> String {
    let output = demo.tool(arguments);
    assert_eq!(output.status.code(), Some(status), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

fn fill_a_mailbox(demo: &Cluster) {
    let mut session = Imap::log_in(demo.port(2, 143), BOB, "demo").unwrap();
    session.append("Sent", "", &[b'x'; 8_192], true).unwrap();
    session.log_out().unwrap();
    run(demo, &["account", "quota", BOB, "4K"], 0);
    let sizes = run(demo, &["account", "list", "--by-size"], 0);
    assert!(
        sizes.starts_with("bob@demo.test\t8.0 KiB\t4.0 KiB\t200%\t1\t"),
        "{sizes}"
    );
    assert_eq!(demo.told(&["account", "show", BOB])["used_bytes"], 8_192);
    let mailboxes = run(demo, &["mailbox", "list", BOB], 0);
    assert!(
        mailboxes.contains("\nSent\t8.0 KiB\t1\t1\t0\tyes\t\\Sent\n"),
        "{mailboxes}"
    );
    run(demo, &["mailbox", "use", BOB, "drafts", "Sent"], 0);
    assert!(run(demo, &["mailbox", "list", BOB], 0).contains("\t\\Drafts \\Sent\n"));
    run(demo, &["mailbox", "use", BOB, "drafts", "--by-name"], 0);
    run(demo, &["mailbox", "use", BOB, "trash", "INBOX"], 1);
    assert_eq!(run(demo, &["mailbox", "list", BOB], 0), mailboxes);
    run(demo, &["account", "show", "nobody@demo.test"], 1);
}

fn retry_and_remove(demo: &Cluster) {
    let mut session = Smtp::connect(demo.port(1, 25), Dialect::Smtp).unwrap();
    for message in [b"Subject: 1\r\n\r\n", b"Subject: 2\r\n\r\n"] {
        session.deliver(ANN, &[TEAM.to_owned()], message).remove(0).unwrap();
    }
    session.quit().unwrap();
    // The replica that is asked may hear of them a moment later.
    let [first, _] = patiently(|_| true, || <[_; 2]>::try_from(demo.queued())).unwrap();
    let id = first["id"].as_str().unwrap();
    assert!(run(demo, &["queue", "retry"], 3).starts_with("2 still waiting"));
    assert!(run(demo, &["queue", "remove", id, "--to", "<team@demo.test>"], 0).starts_with("1 removed"));
    run(demo, &["queue", "remove", id], 1);
    assert!(run(demo, &["trace", id], 0).contains("an administrator removed it from the queue"));
    run(demo, &["account", "quota", BOB, "none"], 0);
    run(demo, &["queue", "retry"], 0);
    // Ann has both messages and the notice. Bob has his own message and one of the two.
    for (name, messages) in [(ANN, 3), (BOB, 2)] {
        assert_eq!(demo.told(&["account", "show", name])["messages"], messages, "{name}");
    }
}

fn list_and_end_sessions(demo: &Cluster) {
    let mut phone = Imap::log_in(demo.port(1, 143), ANN, "demo").unwrap();
    let mut laptop = Imap::log_in(demo.port(2, 143), ANN, "demo").unwrap();
    let mut fetcher = Pop3::log_in(demo.port(3, 110), ANN, "demo").unwrap();
    let mut other = Imap::log_in(demo.port(2, 143), BOB, "demo").unwrap();
    assert!(run(demo, &["session", "list"], 0).contains("bob@demo.test\tn2/"));
    let listed = run(demo, &["session", "list", ANN], 0);
    assert!(
        listed.lines().count() == 3 && listed.contains("\tpop3\t127.0.0.1\t"),
        "{listed}"
    );
    let first = listed.split('\t').find(|field| field.starts_with("n1/")).unwrap();
    run(demo, &["session", "end", BOB, "--only", first], 1);
    run(demo, &["session", "end", ANN, "--only", first], 0);
    assert!(phone.noop().is_err() && laptop.noop().is_ok());
    assert_eq!(demo.told(&["session", "end", ANN])["ended"], 2);
    assert!(laptop.noop().is_err() && fetcher.uidl().is_err() && other.noop().is_ok());
    assert_eq!(run(demo, &["session", "list", ANN], 0), "");
    Pop3::log_in(demo.port(1, 110), ANN, "demo").unwrap().quit().unwrap();
}
