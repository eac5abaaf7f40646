//! Checks that the systemd unit file matches the program's options, grants what it needs, and sandboxes it as far as possible.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::net::UnixDatagram;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::Duration;

use cluster_config::limits::CONNECTION_LIMIT_MAX;
use membership::limits::STALLED_CALL_THRESHOLD;
use node::boot::ExitReason;
use node::limits::{SHUTDOWN_TIMEOUT, descriptors_needed};

/// The directory in which the unit expects the programs, in these tests.
const BINDIR: &str = "/usr/local/bin";

fn packaging() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("packaging")
}

/// Returns the text of the unit as it is installed.
fn unit_text() -> String {
    let text = fs::read_to_string(packaging().join("holdfast-node@.service")).expect("the unit file is there");
    text.replace("@BINDIR@", BINDIR)
        .replace("@DOCDIR@", "/usr/local/share/doc/holdfast")
}

/// Returns the keys of the unit, each with its values in the order of the file.
fn unit() -> BTreeMap<String, Vec<String>> {
    let mut unit: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for line in unit_text().lines().filter(|line| !line.starts_with('#')) {
        if let Some((key, value)) = line.split_once('=') {
            unit.entry(key.to_owned()).or_default().push(value.to_owned());
        }
    }
    unit
}

fn single_value(key: &str) -> String {
    let unit = unit();
    let values = unit.get(key).unwrap_or_else(|| panic!("the unit has no {key}"));
    assert_eq!(values.len(), 1, "{key}");
    values[0].clone()
}

/// Returns the time span of `key` in seconds. systemd writes a span as plain seconds or with a unit.
fn seconds(key: &str) -> u64 {
    let text = single_value(key);
    let (number, factor) = match text.strip_suffix("min") {
        Some(number) => (number, 60),
        None => (text.as_str(), 1),
    };
    number.parse::<u64>().expect("a number") * factor
}

fn run_unit_command(config: &Path) -> Output {
    let line = single_value("ExecStart").replace("%i", "n1");
    let mut words = line.split_whitespace();
    assert_eq!(words.next(), Some("/usr/local/bin/holdfast-node"));
    let arguments = words.map(|word| match word {
        "/etc/holdfast/cluster.toml" => config.as_os_str().to_owned(),
        word => word.into(),
    });
    let mut node = Command::new(env!("CARGO_BIN_EXE_holdfast-node"));
    node.args(arguments).output().expect("the program runs")
}

#[test]
fn program_accepts_the_units_command_line() {
    let dir = tempfile::tempdir().expect("a directory");
    let missing = dir.path().join("cluster.toml");
    let output = run_unit_command(&missing);
    let stderr = String::from_utf8_lossy(&output.stderr);
    // The program gets as far as reading the file; an invalid option would make it exit with status 2 before that.
    assert_eq!(output.status.code(), Some(1), "{stderr}");
    assert!(stderr.contains(&missing.display().to_string()), "{stderr}");
}

#[test]
fn unit_grants_required_resources_and_timeouts() {
    let descriptors: u64 = single_value("LimitNOFILE").parse().expect("a number");
    assert!(descriptors >= descriptors_needed(CONNECTION_LIMIT_MAX), "{descriptors}");
    assert!(Duration::from_secs(seconds("TimeoutStopSec")) > SHUTDOWN_TIMEOUT);
    assert!(
        Duration::from_secs(seconds("WatchdogSec")) > 4 * STALLED_CALL_THRESHOLD,
        "a disk that hangs is a shelf's end, not the node's"
    );
    assert_eq!(single_value("AmbientCapabilities"), "CAP_NET_BIND_SERVICE");
    assert_eq!(single_value("CapabilityBoundingSet"), "CAP_NET_BIND_SERVICE");
    assert!(!unit().contains_key("ProcSubset"), "jemalloc reads /proc/sys/vm");
    for family in ["AF_INET", "AF_INET6", "AF_UNIX"] {
        assert!(single_value("RestrictAddressFamilies").contains(family));
    }
}

#[test]
fn unit_restarts_indefinitely_after_restart_request_or_failure() {
    assert_eq!(single_value("Restart"), "always");
    assert_eq!((ExitReason::Stop.status(), ExitReason::Restart.status()), (0, 75));
    assert_eq!(
        single_value("RestartPreventExitStatus"),
        node::boot::RemovedError::STATUS.to_string()
    );
    // Otherwise systemd may treat an exit status as success, or as final.
    for key in ["SuccessExitStatus", "RestartMode"] {
        assert!(!unit().contains_key(key), "{key}");
    }
    // By default, systemd gives up after five starts within ten seconds.
    assert!(5 * seconds("RestartSec") > 10);
}

#[test]
fn unit_user_and_directories_match_those_created() {
    let read = |name: &str| fs::read_to_string(packaging().join(name)).expect("is there");
    let (users, files) = (read("holdfast.sysusers.conf"), read("holdfast.tmpfiles.conf"));
    let user = single_value("User");
    assert!(users.contains(&format!("\nu {user} ")), "{users}");
    let state = format!("d /var/lib/{} 0700 {user} {user}", single_value("StateDirectory"));
    assert!(files.contains(&state), "{files}");
    let shelves = single_value("ReadWritePaths");
    let shelves = shelves.trim_start_matches('-');
    assert!(files.contains(&format!("d {shelves} ")), "{files}");
}

/// `Type=notify` requires this. `chaos-tests/src/scenarios/manual_setup.rs` tests the notification of a node that serves.
#[test]
fn failed_start_does_not_notify_ready() {
    assert_eq!(single_value("Type"), "notify");
    let dir = tempfile::tempdir().expect("a directory");
    let path = dir.path().join("notify");
    let socket = UnixDatagram::bind(&path).expect("binds");
    socket.set_nonblocking(true).expect("is set");
    let output = Command::new(env!("CARGO_BIN_EXE_holdfast-node"))
        .args(["--config", "/dev/null", "--node", "n1"])
        .env("NOTIFY_SOCKET", &path)
        .output();
    assert!(!output.expect("the program runs").status.success());
    assert!(socket.recv(&mut [0; 64]).is_err(), "it said something");
}
