//! How long an administrator waits for commands and for pages of the console. The times include the start of the tool, or of curl.

use std::fs::{self, File};
use std::process::Command;
use std::time::Instant;

use anyhow::ensure;
use serde_json::Value;

use super::site::{Site, poll};
use crate::limits::{SCALE_REPEAT_DURATION, SCALE_REPEATS};
use crate::statistics::median;

pub(super) const STATUS: &str = "status, ms";
pub(super) const QUEUE_LIST: &str = "queue list, ms";
pub(super) const ACCOUNT_SHOW: &str = "account show, ms";
pub(super) const ADD_ACCOUNT: &str = "account add, ms";
pub(super) const ADD_GROUP: &str = "adding a group until it takes accounts, s";
pub(super) const ADD_NODE: &str = "adding a node until the status is healthy, s";

/// Figures, each with its command.
pub(super) const QUERIES: [(&str, &str); 5] = [
    (STATUS, "status"),
    (QUEUE_LIST, "queue list"),
    ("trace, ms", "trace user7@demo.test"),
    ("account list, ms", "account list"),
    (ACCOUNT_SHOW, "account show user7@demo.test"),
];

/// Figures, each with its page.
pub(super) const PAGES: [(&str, &str); 5] = [
    ("console: overview, ms", "/"),
    ("console: nodes, ms", "/nodes"),
    ("console: queue, ms", "/queue"),
    ("console: accounts, ms", "/accounts"),
    ("console: search, ms", "/search?q=number77"),
];

/// Returns the median milliseconds of some runs of `step`, which gets the number of the run. A slow step runs less often.
fn median_ms(mut step: impl FnMut(usize) -> anyhow::Result<()>) -> anyhow::Result<[f64; 1]> {
    let (began, mut times) = (Instant::now(), Vec::new());
    while times.len() < SCALE_REPEATS && began.elapsed() < SCALE_REPEAT_DURATION {
        let started = Instant::now();
        step(times.len())?;
        times.push(1e3 * started.elapsed().as_secs_f64());
    }
    Ok([median(times)])
}

pub(super) fn query(site: &Site, command: &str) -> anyhow::Result<[f64; 1]> {
    let arguments = Vec::from_iter(command.split(' '));
    // These two exit with 3 if they have a warning, or find nothing. For others it means that groups did not answer.
    let may_warn = matches!(arguments[0], "status" | "trace");
    let codes: &[i32] = if may_warn { &[0, 3] } else { &[0] };
    median_ms(|_| site.run(site.server.tool(&arguments)?, codes).map(drop))
}

pub(super) fn open_page(site: &Site, path: &str) -> anyhow::Result<[f64; 1]> {
    let form = ["--data", "address=user1@demo.test&password=demo"];
    request(site, "/account/sign-in", &form, "303")?;
    median_ms(|_| request(site, path, &[], "200"))
}

/// Sends a request to the console at the first node, with the cookies of earlier responses.
fn request(site: &Site, path: &str, options: &[&str], expected_status: &str) -> anyhow::Result<()> {
    let (address, cookies) = (site.server.http[0], site.file("cookies"));
    let host = format!("console.localhost:{}", address.port());
    let mut curl = Command::new("curl");
    curl.args(["--disable", "--silent", "--show-error", "--noproxy", "*"]);
    curl.args(["--output", "/dev/null", "--write-out", "%{http_code}"]);
    curl.arg("--resolve").arg(format!("{host}:{}", address.ip()));
    curl.arg("--cacert").arg(&site.server.trust_anchor);
    curl.arg("--cookie").arg(&cookies).arg("--cookie-jar").arg(&cookies);
    curl.args(options).arg(format!("https://{host}{path}"));
    let status = String::from_utf8(site.run(curl, &[0])?)?;
    ensure!(status == expected_status, "{path} has the status {status}");
    Ok(())
}

/// The time includes hashing the password.
pub(super) fn add_account(site: &Site) -> anyhow::Result<[f64; 1]> {
    let password_file = site.file("password");
    fs::write(&password_file, "seven-Green-ladders-41\n")?;
    median_ms(|run| {
        let address = format!("new{run}-{}@demo.test", site.accounts);
        let mut add = site.server.tool(&["account", "add", &address, "--password-stdin"])?;
        add.stdin(File::open(&password_file)?);
        site.run(add, &[0]).map(drop)
    })
}

/// Adds groups one by one, and returns the median seconds. It polls the events, because a status costs more with more groups.
pub(super) fn add_groups(site: &mut Site, count: u32) -> anyhow::Result<[f64; 1]> {
    let mut times = Vec::new();
    for _ in 0..count {
        site.groups += 1;
        let (group, started) = (site.groups.to_string(), Instant::now());
        site.json(&["group", "resize", "--groups", &group, "--accept-risk"], &[0])?;
        let text = format!("group {group} is added");
        let is_added = |event: &Value| event["text"].as_str().is_some_and(|said| said.starts_with(&text));
        poll(&text, || {
            let events = site.json(&["events"], &[0])?;
            Ok(events.as_array().is_some_and(|events| events.iter().any(is_added)))
        })?;
        times.push(started.elapsed().as_secs_f64());
    }
    Ok([median(times)])
}

pub(super) fn add_node(site: &mut Site) -> anyhow::Result<[f64; 1]> {
    let started = Instant::now();
    site.server.add_node()?;
    Ok([started.elapsed().as_secs_f64()])
}
