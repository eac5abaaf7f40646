//! The demo as users see it: real processes on real disks. Mail is delivered at one node and read at another. A node is killed
//! and restarted with the command that the demo prints. The next demo on the same directory finds all mail.

mod calendar_files;
mod contacts;
mod daily;
mod people;
mod sample_mail;

use std::path::PathBuf;
use std::process::{Child, Command, ExitStatus, Output};
use std::thread;
use std::time::Instant;

use chaos_tests::process::client::{ClientError, Pop3, Smtp, SmtpProtocol, retry_while_temporary};
use chaos_tests::process::limits::{POLL_INTERVAL, WAIT_TIMEOUT};
use chaos_tests::process::{Cluster, Shape};
use nix::sys::signal::Signal;

fn deliver(cluster: &Cluster, node: u16, to: &str, message: &str) {
    let delivery = retry_while_temporary(ClientError::is_temporary, || {
        let mut session = Smtp::connect(cluster.port(node, 25), SmtpProtocol::Smtp)?;
        let outcomes = session.deliver("sender@example.org", &[to.to_owned()], message.as_bytes());
        outcomes.into_iter().collect::<Result<Vec<_>, _>>().map(|_| session)
    });
    let session = delivery.unwrap_or_else(|error| panic!("n{node} does not take mail: {error}"));
    session.quit().expect("an orderly end");
}

/// Unique id and text of the only message of the first account, as a node shows it.
fn only_message(cluster: &Cluster, node: u16) -> (String, String) {
    let mut session = Pop3::log_in(cluster.port(node, 110), "user1@demo.test", "demo").expect("it lets in");
    let rows = session.uidl().expect("a list");
    let [(number, id)] = rows.as_slice() else {
        panic!("not one message: {rows:?}")
    };
    let message = session.retrieve(*number).expect("the message");
    session.quit().expect("an orderly end");
    (id.clone(), String::from_utf8(message).expect("ASCII"))
}

/// The commands that the demo prints for pasting send a message to one node and show it at another. The message is then deleted.
fn run_printed_commands(demo: &mut Cluster) {
    let outputs = ["printf ", "curl "].map(|start| {
        let command = demo.line(start);
        let pasted = Command::new("sh")
            .args(["-c", &command])
            .output()
            .expect("there is a shell");
        assert!(
            pasted.status.success(),
            "{command}: {}",
            String::from_utf8_lossy(&pasted.stderr)
        );
        String::from_utf8(pasted.stdout).expect("ASCII")
    });
    assert!(outputs[1].contains("It works."), "{outputs:?}");
    let mut session = Pop3::log_in(demo.port(2, 110), "user1@demo.test", "demo").expect("it lets in");
    session.delete(1).expect("it is there");
    session.quit().expect("an orderly end");
}

/// The sample messages of `--screen` end up where the demo says.
fn send_the_samples(demo: &Cluster) {
    for sender in [
        "ann@friend.test",
        "news@paper.test",
        "boss@bank.test",
        "offer@spam.test",
    ] {
        let command = demo.output_line_containing(sender);
        let sent = Command::new("sh")
            .args(["-c", command])
            .output()
            .expect("there is a shell");
        assert_eq!(
            sent.status.success(),
            sender != "offer@spam.test",
            "{command}: {sent:?}"
        );
    }
    let trace = String::from_utf8(demo.tool(&["trace", "user1@demo.test"]).stdout).unwrap();
    for (sender, fate, finding) in [
        ("ann@friend.test", "INBOX", "dmarc=pass"),
        ("news@paper.test", "INBOX", "dmarc=pass"),
        ("boss@bank.test", "Junk", "dmarc=fail"),
        ("offer@spam.test", "550 5.7.1", "listed in demo"),
    ] {
        let is_expected_line = |line: &str| [sender, fate, finding].iter().all(|part| line.contains(part));
        assert!(trace.lines().any(is_expected_line), "{sender}: {trace}");
    }
}

/// An account that was removed by mistake is restored with its mail. Then its mail is erased permanently.
fn remove_restore_and_erase(demo: &Cluster) {
    let name = "leaver@demo.test";
    let assert_success =
        |output: Output| assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    assert_success(demo.tool_with_stdin("first", &["account", "add", name, "--password-stdin"]));
    deliver(demo, 1, name, "Subject: missed\r\n\r\n");
    assert_success(demo.tool(&["account", "remove", name]));
    assert_success(demo.tool_with_stdin("second", &["account", "restore", name, "--password-stdin"]));
    demo.wait_until_applied();
    let mut session = Pop3::log_in(demo.port(2, 110), name, "second").expect("it lets in");
    assert_eq!(session.uidl().expect("a list").len(), 1);
    session.quit().expect("an orderly end");
    assert_success(demo.tool(&["account", "remove", name]));
    assert_success(demo.tool(&["account", "erase", name]));
    let late_restore = demo.tool_with_stdin("third", &["account", "restore", name, "--password-stdin"]);
    assert_eq!(late_restore.status.code(), Some(1), "nothing brings it back");
}

/// Tracing an account's address finds mail sent to its alias, even if there was no space for the mail.
fn trace_through_an_alias(demo: &Cluster) {
    let (name, alias) = ("user2@demo.test", "info@demo.test");
    let unusable_alias = demo.tool(&["alias", "add", "büro@demo.test", name]);
    assert!(String::from_utf8_lossy(&unusable_alias.stderr).contains("SMTPUTF8"));
    assert!(demo.tool(&["alias", "add", alias, name]).status.success());
    deliver(demo, 1, alias, "Subject: first\r\n\r\n");
    assert!(demo.tool(&["account", "quota", name, "1B"]).status.success());
    // With a stale quota the node would accept the recipient, and then refuse the message with 552 as too large.
    demo.wait_until_applied();
    let mut session = Smtp::connect(demo.port(1, 25), SmtpProtocol::Smtp).expect("it greets");
    assert!(session.deliver("sender@example.org", &[alias.to_owned()], b"\r\n")[0].is_err());
    assert!(demo.tool(&["account", "quota", name, "default"]).status.success());
    demo.wait_until_applied();
    let trace = |address| String::from_utf8(demo.tool(&["trace", address]).stdout).unwrap();
    let trace_output = trace(name);
    assert!(
        trace_output.contains("<info@demo.test>\taccepted\tuser2@demo.test INBOX uid 1"),
        "{trace_output}"
    );
    assert!(
        trace_output.contains("<info@demo.test>\tdeferred\t452 4.2.2"),
        "{trace_output}"
    );
    assert!(!trace("user1@demo.test").contains(alias));
}

/// `holdfast events --follow`, running on a terminal.
struct Follower {
    process: Child,
    shown: PathBuf,
}

impl Follower {
    fn start(demo: &Cluster) -> Self {
        let shown = demo.dir().join("shown");
        let process = demo.tool_on_terminal("events --follow --after 0", &shown);
        Self { process, shown }
    }

    /// Waits for an event of this kind. Each earlier line must belong to an event: it starts with the event's number, a dash, or
    /// the indentation of the evidence.
    fn assert_only_events_up_to(mut self, kind: &str) {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        let shown = loop {
            let shown = std::fs::read_to_string(&self.shown).unwrap_or_default();
            if shown.contains(kind) {
                break shown;
            }
            assert!(Instant::now() < deadline, "no {kind} in {shown:?}");
            thread::sleep(POLL_INTERVAL);
        };
        self.process.kill().expect("it goes on until it is ended");
        self.process.wait().expect("it ends");
        // `script` prints the first line.
        let (complete_lines, _) = shown.rsplit_once('\n').expect("a line");
        let unexpected = |line: &&str| !line.starts_with(|start: char| start.is_ascii_digit() || "- ".contains(start));
        let unexpected: Vec<_> = complete_lines.lines().skip(1).filter(unexpected).collect();
        assert!(unexpected.is_empty(), "between the events: {unexpected:?}");
    }
}

#[test]
fn mail_survives_a_node_kill_and_a_demo_restart() {
    let mut demo = Cluster::bootstrap(Shape::SMALL);
    demo.wait_until_fully_replicated();
    let (status, _) = demo.status();
    assert_eq!(status["survives_now"], "the loss of any one node with all its shelves");

    // The system group stores the material for issuing certificates, and the recovery key unlocks it.
    let recovery_key = demo.recovery_key();
    let out = demo.dir().join("new-n2");
    let arguments = ["ca", "issue", "--node", "n2", "--out", out.to_str().unwrap()];
    let issue_output = demo.tool_with_stdin(recovery_key, &arguments);
    assert!(
        issue_output.status.success(),
        "{}",
        String::from_utf8_lossy(&issue_output.stderr)
    );
    assert!(out.join("node.key").is_file());

    run_printed_commands(&mut demo);
    daily::run_daily_tasks(&demo);
    remove_restore_and_erase(&demo);
    trace_through_an_alias(&demo);

    // Deliver at one node and read at another, byte for byte.
    let text = "Subject: kept\r\nMessage-ID: <kept@example.org>\r\n\r\nHello.\r\n.. and a dot\r\n";
    deliver(&demo, 1, "user1@demo.test", text);
    let (uidl, message) = only_message(&demo, 2);
    assert!(message.ends_with(text), "{message}");

    // Kill the node that received the mail. It stays down, and the mail is still available.
    let follower = Follower::start(&demo);
    demo.kill(1);
    let after_kill = only_message(&demo, 2);
    assert_eq!(after_kill, (uidl.clone(), message.clone()));
    let down_line = demo.line("n1 is down; start it: ");
    let status = demo.wait_for_status(3);
    assert_eq!(status["nodes"][0]["state"], "down", "{status:#}");
    deliver(&demo, 3, "user2@demo.test", "Subject: meanwhile\r\n\r\n");
    follower.assert_only_events_up_to("node-silent");

    // The command that the demo prints brings the node back with all its data.
    let (_, command) = down_line.split_once("start it: ").unwrap();
    let mut manual_start = Command::new("sh")
        .args(["-c", &format!("exec {command} 2>/dev/null")])
        .spawn()
        .unwrap();
    demo.line("n1 is up");
    assert_eq!(only_message(&demo, 1), (uidl.clone(), message.clone()));
    let check = demo.tool(&["check"]);
    let check_output = String::from_utf8(check.stdout).unwrap();
    assert!(
        check.status.success() && check_output.contains("group 3\tok"),
        "{check_output}"
    );
    let trace = demo.tool(&["trace", "kept@example.org"]);
    let trace = String::from_utf8(trace.stdout).unwrap();
    assert!(
        trace.contains("accepted") && trace.contains("<user1@demo.test>"),
        "{trace}"
    );

    // The shutdown is clean, including that of the manually started node.
    assert!(demo.stop().iter().all(|status| status.success()));
    assert!(manual_start.wait().unwrap().success());
    assert!(demo.nodes().all(|node| !demo.node_dir(node).join("pid").exists()));

    // A second demo on the same directory resumes the same cluster.
    let ready = demo.start_demo_with(&["--screen"]);
    assert!(
        ready.starts_with("ready: 3 nodes, 6 shelves, 4 groups, 2 accounts in "),
        "{ready}"
    );
    assert_eq!(only_message(&demo, 3), (uidl, message));
    send_the_samples(&demo);

    // Closing the terminal leaves no nodes running.
    assert!(demo.stop_by(Signal::SIGHUP).iter().all(ExitStatus::success));
    assert!(demo.nodes().all(|node| !demo.is_running(node)));
}
