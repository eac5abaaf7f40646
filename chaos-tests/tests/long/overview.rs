//! Under each kind of fault, compares what the console's overview and `holdfast status` say about mail with what clients get.

use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use chaos_tests::fault_fs::{Calls, Fault, Files, LinkError, Loss, may_mount};
use chaos_tests::process::client::Imap;
use chaos_tests::process::{Cluster, PrivateNetwork, Shape, wait_for, wait_for_ok};

const SHAPE: Shape = Shape {
    nodes: 3,
    shelves: 2,
    groups: 2,
    accounts: 4,
};
/// Clients and the browser use this node, which no fault hits.
const NODE: u16 = 3;
const ALL_WORK: &str = "ll accounts can read and receive mail";

/// Loads a page of the console as a browser with cookies does.
fn browse(cluster: &Cluster, path: &str, form: Option<&str>) -> String {
    let (port, cookies) = (cluster.port(NODE, 443), cluster.dir().join("cookies"));
    let origin = format!("https://console.localhost:{port}");
    let mut curl = Command::new("curl");
    curl.args(["--silent", "--insecure", "--location", "--noproxy", "*"])
        .args(["--resolve", &format!("console.localhost:{port}:127.0.0.1")])
        .args(["--header", &format!("Origin: {origin}")])
        .args(form.iter().flat_map(|form| ["--data", form]));
    for option in ["--cookie", "--cookie-jar"] {
        curl.arg(option).arg(&cookies);
    }
    let output = curl.arg(format!("{origin}{path}")).output().expect("curl runs");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn sign_in(cluster: &Cluster, user: &str) {
    let form = format!("address={user}&password=demo");
    wait_for_ok("the console signs in", || {
        let page = browse(cluster, "/account/sign-in", Some(&form));
        page.contains("What happens next").then_some(()).ok_or(page)
    });
}

fn status_on_terminal(cluster: &Cluster) -> String {
    let file = cluster.dir().join("status");
    cluster.tool_on_terminal("status", &file).wait().expect("it ends");
    std::fs::read_to_string(file).expect("it has written its output")
}

/// Whether an account can read, and whether it can receive mail.
fn try_account(port: u16, user: &str) -> (bool, bool) {
    let log_in = || Imap::log_in_once(port, user, "demo");
    thread::scope(|scope| {
        let reading = scope.spawn(|| log_in().and_then(|mut session| session.select("INBOX")).is_ok());
        let appended = log_in().and_then(|mut session| session.append("INBOX", "", b"Subject: x\r\n\r\nx\r\n", false));
        (reading.join().expect("it does not panic"), appended.is_ok())
    })
}

/// The number of accounts whose mail fails, and the words that describe what their clients get.
fn experience(cluster: &Cluster) -> (usize, String) {
    let port = cluster.port(NODE, 143);
    let outcomes = thread::scope(|scope| {
        let clients = Vec::from_iter(
            (1..=SHAPE.accounts)
                .map(|number| scope.spawn(move || try_account(port, &format!("user{number}@demo.test")))),
        );
        Vec::from_iter(
            clients
                .into_iter()
                .map(|client| client.join().expect("it does not panic")),
        )
    });
    let failed = Vec::from_iter(outcomes.into_iter().filter(|outcome| *outcome != (true, true)));
    // The demo's mailing list is an account of that group too.
    let count = failed.len() + 1;
    let words = match failed.first() {
        None => ALL_WORK.to_owned(),
        Some((true, _)) => format!("{count} accounts in group 1 cannot receive mail"),
        Some((false, _)) => format!("{count} accounts in group 1 cannot read or receive mail"),
    };
    (failed.len(), words)
}

/// Waits until clients, the overview and `status` agree, with mail failing only if `stops_mail`.
fn wait_for_agreement(cluster: &Cluster, case: &str, stops_mail: bool) {
    wait_for_ok(case, || {
        let (failed_count, words) = experience(cluster);
        let (page, status) = (browse(cluster, "/", None), status_on_terminal(cluster));
        let agrees = (failed_count > 0) == stops_mail && page.contains(&words) && status.contains(&words);
        agrees
            .then_some(())
            .ok_or(format!("clients: {words}\n{status}\n{page}"))
    });
}

/// Prints how long the overview takes to show a problem, while a client writes.
fn wait_for_problem(cluster: &Cluster, case: &str) {
    let (started, port) = (Instant::now(), cluster.port(NODE, 143));
    wait_for(case, || {
        for number in 1..=SHAPE.accounts {
            thread::spawn(move || try_account(port, &format!("user{number}@demo.test")));
        }
        thread::sleep(Duration::from_millis(500));
        let page = browse(cluster, "/", None);
        (page.contains("What happens next") && !page.contains("No problems")).then_some(())
    });
    println!("{case}: shown after {:.1} s", started.elapsed().as_secs_f64());
}

fn wait_for_recovery(cluster: &Cluster) {
    cluster.wait_until_fully_replicated();
    wait_for_agreement(cluster, "the cluster has recovered", false);
    wait_for_ok("the overview has no problem", || {
        let page = browse(cluster, "/", None);
        page.contains("No problems").then_some(()).ok_or(page)
    });
}

/// Starts a cluster whose administrator has their mail in group 1. Returns it with the shelves of that group at n1 and n2.
fn start() -> (Cluster, String, Vec<(u16, u16)>) {
    let mut cluster = Cluster::prepare(SHAPE);
    cluster.mount_and_start(1);
    cluster.wait_until_fully_replicated();
    let accounts = cluster.tool_json(&["account", "list"]);
    let mut accounts = accounts.as_array().expect("a list").iter();
    let account = accounts.find(|row| row["group"] == 1).expect("group 1 has an account");
    let user = account["addresses"][0].as_str().expect("an address").to_owned();
    assert!(cluster.tool(&["role", "add", "administrator", &user]).status.success());
    sign_in(&cluster, &user);
    let (status, _) = cluster.status();
    let shelves = [1, 2].map(|node| {
        let mut replicas = status["groups"][1]["replicas"].as_array().expect("a list").iter();
        let replica = replicas
            .find(|replica| replica["node"] == format!("n{node}"))
            .expect("a replica");
        (node, if replica["shelf"] == "shelf1" { 1 } else { 2 })
    });
    (cluster, user, shelves.into())
}

/// Short form: `inspect/src/cluster_status/answer_tests.rs`.
#[test]
fn overview_and_status_say_what_clients_get_when_a_node_fails() {
    let Some(network) = PrivateNetwork::enter_or_skip().filter(|_| may_mount()) else {
        return;
    };
    let (mut cluster, ..) = start();
    for case in ["kill", "power cut", "partition"] {
        match case {
            "kill" => cluster.kill(1),
            "power cut" => drop(cluster.cut_power(&[1], Loss::Everything)),
            _ => network.isolate(cluster.port(1, 900)),
        }
        wait_for_problem(&cluster, case);
        wait_for_agreement(&cluster, case, false);
        if cluster.is_running(1) {
            network.heal();
        } else {
            cluster.start_node(1);
            cluster.wait_until_up(1);
        }
        wait_for_recovery(&cluster);
    }
}

/// Short form: `inspect/src/cluster_status/answer_tests.rs`.
#[test]
fn overview_and_status_say_what_clients_get_when_one_shelf_and_then_two_fail() {
    if !may_mount() {
        return;
    }
    let (cluster, user, shelves) = start();
    let (calls, duration) = (Calls::All, None);
    for fault in [
        Fault::LinkCut(LinkError::Io),
        Fault::Hang { calls, duration },
        Fault::Full,
        Fault::ReadOnly,
    ] {
        for (count, (node, shelf)) in (1..).zip(&shelves) {
            let case = format!("{fault:?} on {count} of 3 shelves");
            cluster.shelf(*node, *shelf).inject(fault);
            wait_for_problem(&cluster, &case);
            wait_for_agreement(&cluster, &case, count == 2);
        }
        sign_in(&cluster, &user);
        shelves
            .iter()
            .for_each(|(node, shelf)| cluster.shelf(*node, *shelf).heal());
        wait_for_recovery(&cluster);
    }
    // A shelf may not notice these at once, and clients never do.
    let (files, one_in, (node, shelf)) = (Files::All, 2, shelves[0]);
    for fault in [
        Fault::FlippedReads { files, one_in },
        Fault::FlippedWrites { files, one_in },
    ] {
        cluster.shelf(node, shelf).inject(fault);
        wait_for_agreement(&cluster, &format!("{fault:?}"), false);
        cluster.shelf(node, shelf).heal();
    }
}
