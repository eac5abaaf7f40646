//! Disks that fill up. Growth is rejected while most replicas lack free space, deleting and reading continue, and the cluster
//! recovers once space is available (DESIGN D12).

use std::ffi::OsStr;
use std::fmt::Display;
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::thread;
use std::time::Instant;

use chaos_tests::process::client::{ClientError, Imap, Smtp, SmtpProtocol, retry_while_temporary};
use chaos_tests::process::limits::{POLL_INTERVAL, WAIT_TIMEOUT};
use chaos_tests::process::{Cluster, Shape, wait_for_ok};

use super::support::{BackgroundClient, RawImap};
use crate::restore_point::restore_point;

const THREE_NODES: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 1,
    accounts: 3,
};
/// Runs a program with the directory in `$0` replaced by a small file system with the same files.
const SMALL_FS_WRAPPER: &str = r#"was="$0.was" && mkdir "$was" && mount --bind "$0" "$was" &&
    mount -t tmpfs -o size=512m small "$0" && cp -a "$was/." "$0" && exec "$@""#;

/// Runs a program with the state directory in `$0` replaced by a full file system with the same files and shelves. The pid file,
/// which a clean shutdown removes, would otherwise free space for the next one.
const FULL_FS_WRAPPER: &str = r#"was="$0.was" && mkdir "$was" && mount --bind "$0" "$was" && mount -t tmpfs -o size=64m small "$0" &&
    for file in "$was"/*; do
        here="$0/${file##*/}"
        case "$here" in
        */shelf*) mkdir "$here" && mount --bind "$file" "$here" || exit ;;
        */pid) ;;
        *) cp -a "$file" "$here" || exit ;;
        esac
    done
    cat /dev/zero >"$0/core" 2>/dev/null
    exec "$@""#;

/// Returns the path by which this process reaches a file in a node's own mount namespace.
fn path_in_namespace(pid: impl Display, file: &Path) -> PathBuf {
    let root = PathBuf::from(format!("/proc/{pid}/root"));
    root.join(file.strip_prefix("/").expect("it is absolute"))
}

struct Rig {
    cluster: Cluster,
}

impl Rig {
    /// Creates a cluster that uses the production thresholds for full shelves instead of the demo's. Every shelf is on a small file
    /// system of its own, since the machine's disk may itself be above those thresholds.
    fn new() -> Self {
        let mut cluster = Cluster::start(THREE_NODES);
        let path = cluster.dir().join("cluster.toml");
        let file = fs::read_to_string(&path).expect("the cluster file exists");
        let usual = file.replace("shelf_full_percent = 99", "shelf_full_percent = 95");
        assert_ne!(usual, file);
        fs::write(&path, usual).expect("writes");
        let wrapper = ["unshare", "--mount", "--map-root-user", "sh", "-c", SMALL_FS_WRAPPER].map(OsStr::new);
        for node in 1..=THREE_NODES.nodes {
            let shelf = cluster.node_dir(node).join("shelf1");
            cluster.kill(node);
            cluster.start_node_under(node, &[&wrapper[..], &[shelf.as_os_str()]].concat());
            cluster.wait_until_up(node);
        }
        cluster.wait_for_leaders();
        Self { cluster }
    }

    /// The file that fills a node's shelf. It is foreign data, as when backups land on the wrong disk.
    fn filler(&self, node: u16) -> PathBuf {
        let shelf = self.cluster.node_dir(node).join("shelf1");
        path_in_namespace(self.cluster.pid(node), &shelf.join("backup.tar"))
    }

    /// Fills a node's shelf to `percent`.
    fn fill(&self, node: u16, percent: u64) {
        let filler = self.filler(node);
        let dir = filler.parent().expect("the filler is in a directory");
        let stats = nix::sys::statvfs::statvfs(dir).expect("the file system is mounted");
        let (total, free) = (stats.blocks(), stats.blocks_free());
        let bytes = (free - total * (100 - percent) / 100) * stats.fragment_size();
        let written = fs::write(&filler, vec![0; usize::try_from(bytes).expect("a few hundred MB")]);
        match written.map_err(|error| error.kind()) {
            // The node's own writes have used the remaining space.
            Ok(()) | Err(ErrorKind::StorageFull) => {}
            Err(error) => panic!("fill {}: {error}", filler.display()),
        }
    }

    fn empty(&self, node: u16) {
        fs::remove_file(self.filler(node)).expect("it is there");
    }

    /// Waits until the operator's tool says that a node's shelf is full.
    fn wait_until_full(&self, node: u16) {
        wait_for_ok(&format!("n{node} is reported as full"), || {
            let (status, code) = self.cluster.status();
            let reason = &status["nodes"][usize::from(node) - 1]["shelves"][0]["reason"];
            let is_full = reason.as_str().is_some_and(|reason| reason.starts_with("full: "));
            if is_full && code != Some(0) {
                Ok(())
            } else {
                Err(status)
            }
        });
    }

    fn deliver(&self) -> Result<(), ClientError> {
        let mut sender = Smtp::connect(self.cluster.port(1, 24), SmtpProtocol::Lmtp)?;
        let to = ["user1@demo.test".to_owned()];
        let outcomes = sender.deliver("somebody@client.example", &to, b"Subject: x\r\n\r\nx\r\n");
        outcomes.into_iter().try_for_each(|outcome| outcome.map(drop))
    }

    /// Delivers until the outcome is the wanted one. Nodes check their shelves only every few seconds.
    fn deliver_until(&self, what: &str, is_wanted: impl Fn(&Result<(), ClientError>) -> bool) {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        loop {
            let outcome = self.deliver();
            if is_wanted(&outcome) {
                return;
            }
            assert!(
                Instant::now() < deadline,
                "{what}: the last delivery came to {outcome:?}"
            );
            thread::sleep(POLL_INTERVAL);
        }
    }
}

#[test]
fn full_system_disk_keeps_shelves_in_use_and_reports_refused_new_ones() {
    let mut cluster = Cluster::start(THREE_NODES);
    cluster.kill(3);
    let state_dir = cluster.node_dir(3);
    let wrapper = ["unshare", "--mount", "--map-root-user", "sh", "-c", FULL_FS_WRAPPER].map(OsStr::new);
    cluster.start_node_under(3, &[&wrapper[..], &[state_dir.as_os_str()]].concat());
    cluster.wait_until_up(3);
    cluster.wait_for_shelf(3, 1, &["suspect", "healthy"]);
    // From here on, every commit needs the shelf of n3.
    cluster.kill(2);
    BackgroundClient::start(&cluster, 3).stop_and_assert_served();
    let log = fs::read_to_string(state_dir.join("log")).expect("there is a log");
    assert!(log.contains("failed to write the pid file"), "it was not full:\n{log}");

    cluster.start_node(2);
    let table = "[[node.shelf]]\nname = 'new'\npath = 'new'\n";
    let text = fs::read_to_string(cluster.file()).expect("the demo wrote the cluster file");
    fs::write(cluster.file(), format!("{text}\n{table}")).expect("it can be written");
    let added = cluster.tool(&["shelf", "add", "n3/new", "--accept-risk"]);
    assert!(
        String::from_utf8_lossy(&added.stderr).contains("not in use yet"),
        "{added:?}"
    );
    let wait_for_reason = |phrases: &[&str]| {
        let poll = || {
            let (status, code) = cluster.status();
            let reason = status["nodes"][2]["reason"].as_str().unwrap_or_default();
            let is_reported = code == Some(3) && phrases.iter().all(|phrases| reason.contains(phrases));
            is_reported.then_some(()).ok_or(status)
        };
        retry_while_temporary(|_| true, poll).expect("the status names shelf and cause");
    };
    wait_for_reason(&["does not use shelf new", "inventory.toml", "No space left"]);
    fs::write(cluster.file(), &text).expect("it can be written");
    let pid = cluster.status().0["nodes"][2]["pid"].take();
    fs::remove_file(path_in_namespace(pid, &state_dir.join("core"))).expect("it fills the disk");
    wait_for_reason(&["does not use shelf new", "on its machine lacks"]);
    fs::write(cluster.file(), format!("{text}\n{table}")).expect("it can be written");
    cluster.wait_for_shelf(3, 2, &["healthy"]);
    retry_while_temporary(
        |_| true,
        || match &cluster.status().0["nodes"][2]["reason"] {
            reason if reason.is_null() => Ok(()),
            reason => Err(reason.clone()),
        },
    )
    .expect("the node has no trouble any more");
}

#[test]
fn completely_full_shelf_stops_and_resumes_when_space_is_freed() {
    let mut rig = Rig::new();
    let background = BackgroundClient::start(&rig.cluster, 1);
    rig.fill(2, 100);
    // The space reserved for the shelf's log is freed when the shelf stops, and may be enough for it to resume.
    rig.cluster.wait_for_shelf(2, 1, &["full", "suspect"]);
    background.stop_and_assert_served();
    rig.empty(2);
    rig.cluster.wait_for_shelf(2, 1, &["suspect", "healthy"]);
    // From here on, every commit needs the shelf of n2.
    rig.cluster.kill(3);
    rig.deliver_until("what came back is one of two", Result::is_ok);
    BackgroundClient::start(&rig.cluster, 1).stop_and_assert_served();
}

#[test]
fn full_shelves_reject_new_mail_but_allow_deletion() {
    let rig = Rig::new();
    rig.deliver_until("at first there is room", Result::is_ok);
    rig.deliver_until("and for two", Result::is_ok);

    // One full shelf of three does not matter: the other two are a majority.
    rig.fill(2, 96);
    rig.wait_until_full(2);
    BackgroundClient::start(&rig.cluster, 1).stop_and_assert_served();

    rig.fill(3, 96);
    let no_space = |outcome: &Result<(), ClientError>| matches!(outcome, Err(ClientError::Refused(text)) if text.starts_with("452 4.3.1"));
    rig.deliver_until("two of three shelves are full", no_space);
    rig.wait_until_full(3);
    let mut session = RawImap::log_in(&rig.cluster, 1, "user1@demo.test");
    let reply = session.command("APPEND INBOX {6+}\r\na: b\r\n");
    assert!(reply.starts_with("NO [UNAVAILABLE] there is no space"), "{reply}");
    let reply = session.command(&format!("APPEND INBOX {{3000000+}}\r\n{}", "a: b\r\n".repeat(500_000)));
    assert!(
        reply.starts_with("NO [UNAVAILABLE] there is no space"),
        "a large one: {reply}"
    );
    for command in [
        "SELECT INBOX",
        "FETCH 1:* (FLAGS BODY.PEEK[HEADER])",
        "STORE 1 +FLAGS.SILENT (\\Deleted)",
        "EXPUNGE",
    ] {
        session
            .send(format!("t {command}\r\n").as_bytes())
            .expect("it is taken");
        let reply = loop {
            let line = session.line();
            if let Some(reply) = line.strip_prefix("t ") {
                break reply.to_owned();
            }
        };
        assert!(reply.starts_with("OK"), "{command}: {reply}");
    }
    // Mail retained for undelete is dropped to free space.
    let is_reported = || {
        let events = rig.cluster.tool_json(&["events"]).to_string();
        events.contains("deleted-dropped").then_some(()).ok_or(events)
    };
    retry_while_temporary(|_| true, is_reported).expect("the leader says that it drops deleted mail");
    let account = rig.cluster.tool_json(&["account", "show", "user1@demo.test"]);
    assert_eq!(account["deleted_messages"], 0);

    rig.empty(3);
    rig.deliver_until("there is room again", Result::is_ok);
    BackgroundClient::start(&rig.cluster, 1).stop_and_assert_served();
    rig.cluster.wait_for_leaders();
}

#[test]
fn restore_is_refused_before_a_remote_shelf_would_drop_deleted_mail() {
    let rig = Rig::new();
    let (cluster, destination) = (&rig.cluster, rig.cluster.dir().with_file_name("archive"));
    let destination = destination.to_str().expect("UTF-8");
    let users = [("user1@demo.test", 20 << 20), ("user2@demo.test", 1)];
    let mut sessions = users.map(|(user, bytes)| {
        let mut imap = Imap::log_in(cluster.port(1, 143), user, "demo").expect("logs in");
        let message = format!("Subject: x\r\n\r\n{}\r\n", "x".repeat(bytes));
        imap.untagged("CREATE Old").expect("it is made");
        imap.append("Old", "", message.as_bytes(), true).expect("it is taken");
        imap
    });
    assert_eq!(
        cluster.tool_json(&["backup", "run", "--to", destination])["is_complete"],
        true
    );
    let at = restore_point();
    for ((user, _), imap) in users.iter().zip(&mut sessions) {
        imap.untagged("DELETE Old").expect("it goes");
        assert!(cluster.tool(&["mailbox", "forget", user, "--all"]).status.success());
    }
    let restore = |extra_args: &[&str]| {
        let output = cluster.tool(
            &[
                &["backup", "restore", destination, "--at", &at, "--accept-gap"],
                extra_args,
            ]
            .concat(),
        );
        let text = [output.stdout, output.stderr].concat();
        (output.status.code(), String::from_utf8(text).expect("UTF-8"))
    };
    let dry_run = ["--account", users[0].0, "--dry-run"];
    let (status, text) = restore(&dry_run);
    assert!(
        status == Some(0) && text.contains("needs up to 40.0 MiB on each shelf"),
        "{text}"
    );

    // 6% of 512 MiB are left below the threshold. From 85% on, the node would flush its write-ahead log at some point to reclaim
    // the deleted bodies, and the mail would fit again.
    rig.fill(2, 84);
    let refused = || {
        Some(restore(&dry_run))
            .filter(|(status, _)| *status == Some(1))
            .ok_or("it still fits")
    };
    let (_, text) = retry_while_temporary(|_| true, refused).expect("the node measures its shelf");
    assert!(text.contains("40.0 MiB on shelf n2/shelf1"), "{text}");
    assert_eq!(restore(&dry_run[..2]).0, Some(1));
    let (status, text) = restore(&["--all-accounts", "--in-place"]);
    assert!(
        status == Some(3) && text.contains("user2@demo.test has 1 message"),
        "{text}"
    );
    assert!(sessions[0].select("Old").is_err());

    rig.empty(2);
    let restored = || {
        Some(restore(&dry_run[..2]))
            .filter(|(status, _)| *status == Some(0))
            .ok_or("no room yet")
    };
    retry_while_temporary(|_| true, restored).expect("it fits again");
}
