//! Lets `systemd-analyze` check the unit files.

use std::fs;
use std::path::Path;
use std::process::Command;

/// The highest exposure, out of 10, that `systemd-analyze security` may report; it rates below 2 as OK. A node needs the network
/// and a low port.
const EXPOSURE_MAX: f64 = 1.9;

#[test]
fn systemd_accepts_the_unit_and_rates_it_sandboxed() {
    let dir = tempfile::tempdir().expect("a directory");
    let path = dir.path().join("holdfast-node@n1.service");
    // The verification also checks that the programs exist.
    let node_binary = Path::new(env!("CARGO_BIN_EXE_holdfast-node"));
    let bindir = node_binary.parent().expect("it is in a directory");
    let docs = dir.path().join("README.md");
    fs::write(&docs, "").expect("writes");
    let packaging = Path::new(env!("CARGO_MANIFEST_DIR")).join("packaging");
    let helpers = ["holdfast-smart.service", "holdfast-smart.timer"];
    let units = helpers.map(|name| (name, dir.path().join(name)));
    for (name, target) in units.iter().chain([&("holdfast-node@.service", path.clone())]) {
        let text = fs::read_to_string(packaging.join(name)).expect("the unit file is there");
        let text = text
            .replace("@BINDIR@", &bindir.display().to_string())
            .replace("@DATADIR@/holdfast", &packaging.display().to_string())
            .replace("@DOCDIR@", &dir.path().display().to_string());
        fs::write(target, text).expect("writes");
    }
    let analyze = |arguments: &[&str]| {
        let mut analyze = Command::new("systemd-analyze");
        let output = analyze.args(arguments).arg(&path).output();
        let output = output.expect("systemd-analyze is there, as .ci/packages wants it");
        let both = [output.stdout, output.stderr].concat();
        (output.status.success(), String::from_utf8_lossy(&both).into_owned())
    };
    let [service, timer] = units.map(|(_, path)| path.display().to_string());
    let (is_valid, report) = analyze(&["verify", "--man=no", &service, &timer]);
    let our_lines: Vec<&str> = report.lines().filter(|line| line.contains("holdfast")).collect();
    assert!(is_valid && our_lines.is_empty(), "{report}");
    let (_, report) = analyze(&["security", "--offline=yes", "--no-pager"]);
    let (_, exposure) = report.rsplit_once("Overall exposure level for ").expect("a last line");
    let number = exposure.split_whitespace().nth(1).expect("a number");
    let number: f64 = number.parse().unwrap_or_else(|_| panic!("{exposure}"));
    assert!(number <= EXPOSURE_MAX, "{report}");
}
