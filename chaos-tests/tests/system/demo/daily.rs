//! An administrator's daily tasks: find who fills the disks, what is queued for a full mailbox, who is logged in, who sends as
//! whom, and who deleted the wrong folder.

use chaos_tests::process::Cluster;
use chaos_tests::process::client::{Imap, Pop3, Smtp, SmtpProtocol, retry_while_temporary};
use nix::sys::signal::{Signal, kill};

const ANN: &str = "ann@demo.test";
const BOB: &str = "bob@demo.test";
const TEAM: &str = "team@demo.test";

/// Uses its own accounts, and removes them afterwards.
pub(super) fn run_daily_tasks(demo: &Cluster) {
    for name in [ANN, BOB] {
        let added = demo.tool_with_stdin("demo", &["account", "add", name, "--password-stdin"]);
        assert!(added.status.success(), "{added:?}");
    }
    run(demo, &["alias", "add", TEAM, ANN, BOB], 0);
    let events = run(demo, &["events"], 0);
    for part in ["administrator founder", "alias add address=\"team@demo.test\""] {
        assert!(events.contains(part), "{events}");
    }
    fill_a_mailbox(demo);
    retry_and_remove(demo);
    list_and_end_sessions(demo);
    reload(demo);
    send_as_others(demo);
    change_the_time_zone(demo);
    restore_deleted_folder(demo);
    run(demo, &["alias", "remove", TEAM], 0);
    for name in [ANN, BOB] {
        run(demo, &["account", "remove", name], 0);
    }
}

/// Returns the output of a command that must exit with `status`.
#[track_caller]
pub(super) fn run(demo: &Cluster, arguments: &[&str], status: i32) -> String {
    let output = demo.tool(arguments);
    assert_eq!(output.status.code(), Some(status), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

fn fill_a_mailbox(demo: &Cluster) {
    let mut session = Imap::log_in(demo.port(2, 143), BOB, "demo").unwrap();
    session.append("Sent", "", &[b'x'; 8_192], true).unwrap();
    session.log_out().unwrap();
    run(demo, &["account", "quota", BOB, "4K"], 0);
    demo.wait_until_applied();
    let sizes = run(demo, &["account", "list", "--by-size"], 0);
    assert!(
        sizes.starts_with("bob@demo.test\t8.0 KiB\t4.0 KiB\t200%\t1\t"),
        "{sizes}"
    );
    assert_eq!(demo.tool_json(&["account", "show", BOB])["used_bytes"], 8_192);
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

fn restore_deleted_folder(demo: &Cluster) {
    let tool = |line: &str, status| run(demo, &line.split(' ').collect::<Vec<_>>(), status);
    let mut bob = Imap::log_in(demo.port(2, 143), BOB, "demo").unwrap();
    let budget = b"From: ann@demo.test\r\nSubject: =?utf-8?q?Budget_f=C3=BCr_May?=\r\n\r\n";
    bob.untagged("CREATE Board").unwrap();
    for message in [&budget[..], b"Subject: secret\r\n\r\n", b"Subject: minutes\r\n\r\n"] {
        bob.append("Board", "\\Flagged", message, true).unwrap();
    }
    bob.untagged("DELETE Board").unwrap();
    assert_eq!(demo.tool_json(&["account", "show", BOB])["deleted_messages"], 3);
    let listing = tool("mailbox deleted bob@demo.test --since 1h --subject FÜR", 0);
    assert!(listing.starts_with("folder\tBoard\tfolder\t1\t"), "{listing}");
    assert!(
        listing.ends_with("\tBoard\tann@demo.test\tBudget für May\n"),
        "{listing}"
    );
    tool("mailbox forget bob@demo.test --subject secret", 0);

    tool("account quota bob@demo.test 1K", 0);
    demo.wait_until_applied();
    tool("mailbox undelete bob@demo.test --folder Board", 1);
    tool("mailbox undelete bob@demo.test --from ann@ --over-quota", 0);
    tool("account quota bob@demo.test none", 0);
    demo.wait_until_applied();
    bob.select("Board").unwrap();
    bob.idle().unwrap();
    tool("mailbox undelete bob@demo.test --folder Board", 0);
    bob.wait_for_exists(2).unwrap();
    bob.done().unwrap();
    tool("mailbox undelete bob@demo.test --folder Board", 1);
    let restored_messages = bob.fetch("1:*", "BODY.PEEK[]").unwrap();
    assert!(
        restored_messages.len() == 2
            && restored_messages[0].octets == budget
            && restored_messages[0].flags.contains(&"\\Flagged".to_owned())
    );
    assert!(tool("events", 0).contains("mailbox undelete address=\"bob@demo.test\""));
    tool("policy set --undelete-days 7", 0);
    assert_eq!(demo.tool_json(&["policy", "show"])["undelete_days"], 7);
}

fn retry_and_remove(demo: &Cluster) {
    let mut session = Smtp::connect(demo.port(1, 25), SmtpProtocol::Smtp).unwrap();
    for message in [b"Subject: 1\r\n\r\n", b"Subject: 2\r\n\r\n"] {
        session.deliver(ANN, &[TEAM.to_owned()], message).remove(0).unwrap();
    }
    session.quit().unwrap();
    // The queried replica may learn of the queued messages a moment later.
    let [first, _] = retry_while_temporary(|_| true, || <[_; 2]>::try_from(demo.queued())).unwrap();
    let id = first["id"].as_str().unwrap();
    assert!(run(demo, &["queue", "retry"], 3).starts_with("2 still waiting"));
    assert!(run(demo, &["queue", "remove", id, "--to", "<team@demo.test>"], 0).starts_with("1 removed"));
    run(demo, &["queue", "remove", id], 1);
    assert!(run(demo, &["trace", id], 0).contains("an administrator removed it from the queue"));
    run(demo, &["account", "quota", BOB, "none"], 0);
    demo.wait_until_applied();
    run(demo, &["queue", "retry"], 0);
    // Ann has both messages and the notice. Bob has his own message and one of the two.
    for (name, messages) in [(ANN, 3), (BOB, 2)] {
        assert_eq!(
            demo.tool_json(&["account", "show", name])["messages"],
            messages,
            "{name}"
        );
    }
}

fn list_and_end_sessions(demo: &Cluster) {
    let mut phone = Imap::log_in(demo.port(1, 143), ANN, "demo").unwrap();
    let mut laptop = Imap::log_in(demo.port(2, 143), ANN, "demo").unwrap();
    let mut pop3_session = Pop3::log_in(demo.port(3, 110), ANN, "demo").unwrap();
    let mut bob_session = Imap::log_in(demo.port(2, 143), BOB, "demo").unwrap();
    assert!(run(demo, &["session", "list"], 0).contains("bob@demo.test\tn2/"));
    let listing = run(demo, &["session", "list", ANN], 0);
    assert!(
        listing.lines().count() == 3 && listing.contains("\tpop3\t127.0.0.1\t"),
        "{listing}"
    );
    let first = listing.split('\t').find(|field| field.starts_with("n1/")).unwrap();
    run(demo, &["session", "end", BOB, "--only", first], 1);
    run(demo, &["session", "end", ANN, "--only", first], 0);
    assert!(phone.noop().is_err() && laptop.noop().is_ok());
    assert_eq!(demo.tool_json(&["session", "end", ANN])["ended"], 2);
    assert!(laptop.noop().is_err() && pop3_session.uidl().is_err() && bob_session.noop().is_ok());
    assert_eq!(run(demo, &["session", "list", ANN], 0), "");
    Pop3::log_in(demo.port(1, 110), ANN, "demo").unwrap().quit().unwrap();
}

fn reload(demo: &Cluster) {
    let mut session = Imap::log_in(demo.port(1, 143), ANN, "demo").unwrap();
    kill(demo.pid(1), Signal::SIGHUP).unwrap();
    let reloaded = || run(demo, &["events"], 0).find("node-reloaded").ok_or("no event");
    retry_while_temporary(|_| true, reloaded).unwrap();
    session.noop().unwrap();
}

fn send_as_others(demo: &Cluster) {
    let tool = |line: &str, status| run(demo, &line.split(' ').collect::<Vec<_>>(), status);
    let mut ann = Smtp::connect(demo.port(2, 587), SmtpProtocol::Smtp).unwrap();
    ann.log_in("AGFubgBkZW1v").unwrap();
    let mut send = |sender: &str, from: &str| {
        let message = format!("From: Ann <{from}>\r\n\r\n");
        ann.deliver(sender, &[BOB.to_owned()], message.as_bytes()).remove(0)
    };
    send(ANN, ANN).unwrap();
    assert!(send(ANN, TEAM).unwrap_err().to_string().contains("550 5.7.1"));
    tool("account send-as add ann@demo.test team@demo.test", 0);
    send(TEAM, TEAM).unwrap();
    assert_eq!(tool("account send-as list", 0), "ann@demo.test\tteam@demo.test\n");
    tool("policy set --foreign-from warn", 0);
    send(ANN, BOB).unwrap();
    send(BOB, BOB).unwrap_err();
    let listed = || Some(tool("account send-as missing", 0)).filter(|rows| !rows.is_empty());
    let missing = retry_while_temporary(|()| true, || listed().ok_or(())).unwrap();
    assert!(
        missing.starts_with("ann@demo.test\tbob@demo.test\t127.0.0.1\t"),
        "{missing}"
    );
    tool("policy set --send-as-hosts 0.0.0.0/0", 1);
    tool(
        "policy set --foreign-from refuse --send-as-hosts 10.0.0.0/8,127.0.0.1",
        0,
    );
    send(BOB, BOB).unwrap();
    assert_eq!(listed(), None);
    tool("policy set --send-as-hosts none", 0);
    for status in [0, 1] {
        tool("account send-as remove ann@demo.test team@demo.test", status);
    }
}

fn change_the_time_zone(demo: &Cluster) {
    run(demo, &["policy", "set", "--time-zone", "Mars/Olympus"], 1);
    run(demo, &["policy", "set", "--time-zone", "pacific/kiritimati"], 0);
    assert_eq!(demo.tool_json(&["policy", "show"])["time_zone"], "Pacific/Kiritimati");
    let mut bob = Imap::log_in(demo.port(3, 143), BOB, "demo").unwrap();
    let last_date = |bob: &mut Imap| {
        bob.select("INBOX").unwrap();
        let fetched = bob.untagged("FETCH * INTERNALDATE").unwrap();
        fetched.split('"').nth(1).unwrap().trim().to_owned()
    };
    // A node applies the policy within a second.
    let delivered = || {
        super::deliver(demo, 3, BOB, "Subject: morning\r\n\r\n");
        Some(last_date(&mut bob))
            .filter(|date| date.ends_with(" +1400"))
            .ok_or(())
    };
    let date = retry_while_temporary(|()| true, delivered).unwrap();
    let (day, _) = date.split_once(' ').unwrap();
    assert_eq!(
        bob.untagged(&format!("SEARCH * ON {day}")).unwrap(),
        bob.untagged("SEARCH *").unwrap()
    );
    bob.append("INBOX", "", b"x", true).unwrap();
    assert!(last_date(&mut bob).ends_with(" +1400"));
    let explicit_date = "17-Jul-2020 23:00:00 +0000";
    bob.untagged(&format!("APPEND INBOX \"{explicit_date}\" {{1+}}\r\nx"))
        .unwrap();
    assert_eq!(last_date(&mut bob), explicit_date);
}
