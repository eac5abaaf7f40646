//! Checks that this release fully reads the data that earlier releases stored, and continues to work with it, both at the earlier
//! release's level and at the highest level. `chaos-tests/released` has archives of some releases, and next to each archive a
//! record of what users and the administrator could see (`chaos-tests/scenarios/record.py`).

mod backups;
mod rebuilt;
mod recorded;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};
use std::thread;

use chaos_tests::clients::{Endpoint, Python};
use chaos_tests::process::client::{Appended, ClientError, Imap, Pop3, Smtp, SmtpProtocol, retry_while_temporary};
use chaos_tests::process::{Cluster, directory, wait_until};
use chaos_tests::released::{self, archives, assert_success, raise_level, released_dir};
use chaos_tests::sending::Receiver;
use mail_model::Level;
use serde_json::Value;

use self::recorded::{Recorded, contains_recorded};

const PASSWORD: &str = "demo";

/// Issues new certificates to the nodes and the administrator. The certificates in the archive expire, but the archive's CA is
/// valid for twenty years.
fn renew_certificates(cluster: &Cluster, recovery_key: &str) {
    let issue = |arguments: &[&str], target_dirs: &[PathBuf]| {
        let new = tempfile::tempdir().expect("a directory can be made");
        let (out, from) = (new.path().to_str().expect("UTF-8"), cluster.node_dir(1));
        let arguments = [
            &["ca", "issue", "--out", out, "--from", from.to_str().expect("UTF-8")],
            arguments,
        ]
        .concat();
        assert_success(&cluster.tool_with_stdin(recovery_key, &arguments));
        for file in fs::read_dir(new.path()).expect("it was made") {
            let file = file.expect("an entry of a directory");
            for target_dir in target_dirs {
                fs::copy(file.path(), target_dir.join(file.file_name())).expect("a certificate can be replaced");
            }
        }
    };
    let nodes: Vec<_> = cluster.nodes().map(|node| cluster.node_dir(node)).collect();
    issue(&["--service"], &nodes);
    issue(&["--admin", "founder"], &[cluster.dir().join("admin")]);
    for (node, target_dir) in cluster.nodes().zip(&nodes) {
        issue(&["--node", &format!("n{node}")], std::slice::from_ref(target_dir));
    }
}

/// Checks that the operator's tool still prints every recorded row, except those of commands that begin with `changed`.
fn assert_tool_output(cluster: &Cluster, recorded: &Recorded, changed: &[&str]) {
    let mut commands: BTreeSet<_> = recorded.rows.iter().map(|(command, _)| command).collect();
    commands.retain(|command| !changed.contains(&command[0].as_str()));
    for command in commands {
        let actual_rows = cluster.tool_json(&command.iter().map(String::as_str).collect::<Vec<_>>());
        let actual_rows = actual_rows
            .as_array()
            .map_or_else(|| vec![actual_rows.clone()], Vec::clone);
        for row in recorded.rows_of(&command.join(" ")) {
            assert!(
                actual_rows.iter().any(|now| contains_recorded(now, row)),
                "{command:?}: no {row} in {actual_rows:#?}"
            );
        }
    }
}

/// Checks that every user finds all mail at every node.
fn assert_mail_intact(cluster: &Cluster, accounts: &BTreeSet<&str>, facts: &BTreeSet<String>) {
    let is_restored = released::is_restored(cluster);
    let comparable = |facts: &BTreeSet<String>| -> BTreeSet<String> {
        facts
            .iter()
            .map(|fact| released::comparable(fact, is_restored))
            .collect()
    };
    let facts = comparable(facts);
    let compare = |endpoint: &Endpoint| {
        let found = comparable(&Python::cacheable_facts(endpoint, accounts));
        let missing: Vec<_> = facts.difference(&found).collect();
        let new: Vec<_> = found.difference(&facts).collect();
        assert!(
            missing.is_empty() && new.is_empty(),
            "{endpoint:?} lacks {missing:#?} and has {new:#?}"
        );
    };
    thread::scope(|threads| {
        for node in cluster.nodes() {
            let endpoint = Endpoint::new(cluster, node, cluster.dir());
            threads.spawn(move || compare(&endpoint));
        }
    });
}

/// Checks that scripts and cards have their recorded text, and that each node's searches find the recorded messages.
fn assert_exports_and_searches(cluster: &Cluster, recorded: &Recorded) {
    for (command, lines) in &recorded.exports {
        let output = cluster.tool(&Vec::from_iter(command.split(' ')));
        assert_success(&output);
        let text = String::from_utf8_lossy(&output.stdout);
        assert_eq!(Vec::from_iter(text.lines()), *lines, "{command}");
    }
    for node in cluster.nodes() {
        for [account, mailbox, query, uids] in &recorded.searches {
            let mut session = Imap::log_in(cluster.port(node, 143), account, PASSWORD).expect("it lets in");
            session.untagged(&format!("EXAMINE {mailbox}")).expect("it is there");
            let found = session.untagged(&format!("UID SEARCH {query}")).expect("a result");
            assert_eq!(found.trim_end(), format!("* SEARCH {uids}"), "n{node}: {query}");
        }
    }
}

/// Checks that disabled and removed accounts cannot log in, then reinstates them and checks that they can.
fn reinstate_accounts(cluster: &Cluster, recorded: &Recorded) {
    let address = |row: &Value| row["addresses"][0].as_str().expect("an address").to_owned();
    let locked = recorded
        .rows_of("account list")
        .filter(|row| row["state"] == "disabled");
    let locked: Vec<_> = locked.map(address).collect();
    let removed: Vec<_> = recorded.rows_of("account list --removed").map(address).collect();
    for account in locked.iter().chain(&removed) {
        let login_error = Imap::log_in(cluster.port(1, 143), account, PASSWORD).err();
        assert!(
            matches!(login_error, Some(ClientError::Refused(_))),
            "{account}: {login_error:?}"
        );
    }
    for account in &locked {
        assert_success(&cluster.tool(&["account", "enable", account]));
    }
    for row in recorded.rows_of("account list").filter(|row| row["is_locked"] == true) {
        assert_success(&cluster.tool(&["account", "unlock", &address(row)]));
    }
    for account in &removed {
        assert_success(&cluster.tool_with_stdin(PASSWORD, &["account", "restore", account, "--password-stdin"]));
    }
    cluster.wait_until_applied();
}

/// Checks that a delivery that was waiting for space is still queued. After five days it expires, and the postmaster is notified.
fn assert_still_queued(cluster: &Cluster, recorded: &Recorded) {
    let postmaster = recorded
        .rows_of("policy show")
        .find_map(|row| row["postmaster"].as_str());
    let has_notice_for = |message_id: &str| {
        let mut session =
            Pop3::log_in(cluster.port(1, 110), postmaster.expect("there is one"), PASSWORD).expect("it lets in");
        let messages = session.uidl().expect("a list");
        let mut notices = messages
            .iter()
            .map(|(number, _)| session.retrieve(*number).expect("it is there"));
        notices.any(|notice| {
            let notice = String::from_utf8_lossy(&notice);
            notice.contains("multipart/report") && notice.contains(message_id)
        })
    };
    for row in recorded.rows_of("queue") {
        let found = retry_while_temporary(
            |_: &Vec<Value>| true,
            || {
                let queued = cluster.queued();
                let is_queued = queued.iter().any(|current_row| contains_recorded(current_row, row));
                if is_queued || has_notice_for(row["message_id"].as_str().expect("an id")) {
                    Ok(())
                } else {
                    Err(queued)
                }
            },
        );
        assert_eq!(found, Ok(()), "{row} is neither delivered nor given up");
    }
}

/// A new message in each mailbox gets the announced UID. A full account accepts only drafts and sent mail.
fn append_everywhere(cluster: &Cluster, recorded: &Recorded) {
    for account in recorded.accounts() {
        let mut session = Imap::log_in(cluster.port(2, 143), account, PASSWORD).expect("it lets in");
        let is_full = recorded.rows_of("queue").any(|row| row["recipient"] == account);
        for fact in &recorded.facts {
            let Some(mailbox) = fact.strip_prefix(&format!("{account} mailbox UIDVALIDITY ")) else {
                continue;
            };
            let (numbers, name) = mailbox.split_once(") ").expect("the name is behind the attributes");
            let (uid_validity, uid) = numbers.split_once(" UIDNEXT ").expect("both are told");
            let announced = Appended {
                uid_validity: uid_validity.parse().expect("a number"),
                uid: uid
                    .split(' ')
                    .next()
                    .and_then(|uid| uid.parse().ok())
                    .expect("a number"),
            };
            let is_full = is_full && !numbers.contains("\\Drafts") && !numbers.contains("\\Sent");
            match session.append(name, "", b"Subject: later\r\n\r\n", false) {
                Ok(appended) => assert_eq!((appended, is_full), (announced, false), "{fact}"),
                Err(trouble) => assert!(
                    is_full && trouble.to_string().contains("[OVERQUOTA]"),
                    "{fact}: {trouble}"
                ),
            }
        }
        session.log_out().expect("an orderly end");
    }
}

/// Each alias, catch-all and domain gets mail.
fn deliver_everywhere(cluster: &Cluster, recorded: &Recorded) {
    let text = |row: &Value, key: &str| row[key].as_str().expect("a text").to_owned();
    let aliases = recorded.rows_of("alias list").map(|row| text(row, "address"));
    let aliases = aliases.map(|address| {
        if address.starts_with('@') {
            format!("whoever{address}")
        } else {
            address
        }
    });
    let domains = recorded.rows_of("domain list").map(|row| text(row, "domain"));
    let mut session = Smtp::connect(cluster.port(3, 25), SmtpProtocol::Smtp).expect("the node listens");
    for address in aliases.chain(domains.map(|domain| format!("postmaster@{domain}"))) {
        let message = format!("Subject: to {address}\r\n\r\n");
        let outcomes = session.deliver("sender@example.org", std::slice::from_ref(&address), message.as_bytes());
        assert!(outcomes.iter().all(Result::is_ok), "{address}: {outcomes:?}");
    }
    session.quit().expect("an orderly end");
}

/// Uses the calendars, shares, roles, passkey and legal hold that are recorded in the file `offices`.
fn assert_offices_usable(cluster: &Cluster, offices: &str) {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/check_recording.py");
    let mut python = Command::new("python3");
    python.args(["-B", script]).arg(directory()).arg("running");
    python
        .arg(cluster.dir())
        .arg(cluster.port(0, 0).to_string())
        .arg(offices);
    assert_success(&python.output().expect("python3 runs"));
}

/// The entries of a directory, or nothing if it is none.
fn list(dir: PathBuf) -> impl Iterator<Item = PathBuf> {
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    entries.map(|entry| entry.path())
}

/// The entries of the directory with this name on all shelves.
fn list_on_shelves(cluster: &Cluster, name: &str) -> Vec<PathBuf> {
    let shelves = cluster.nodes().flat_map(|node| list(cluster.node_dir(node)));
    shelves.flat_map(|shelf| list(shelf.join(name))).collect()
}

/// The files in which the databases of all shelves have bodies.
fn blob_files(cluster: &Cluster) -> BTreeSet<PathBuf> {
    let files = list_on_shelves(cluster, "db").into_iter();
    files
        .filter(|path| path.extension().is_some_and(|end| end == "blob"))
        .collect()
}

/// Starts a cluster from an archive and compares it with the record. Then raises the level and compares, exercises all recorded
/// objects, restarts, and compares again.
fn assert_archive_usable(archive: &Path) {
    let name = archive.to_string_lossy();
    let recorded = Recorded::read(Path::new(&name.replace(".tar.zst", ".txt")));
    let accounts = recorded.accounts();
    let mut cluster = Cluster::unpack(archive);
    let has_packs = list_on_shelves(&cluster, "packs").into_iter().flat_map(list).count() > 0;
    assert_eq!(has_packs, recorded.level >= Some(Level::ONE_ZERO.0));
    renew_certificates(&cluster, &recorded.recovery_key);
    // Some aliases lead to other sites.
    let relay = Receiver::start().expect("a port is free");
    let demo_options = ["--relay", &format!("127.0.0.1:{}", relay.port)];
    cluster.start_demo_with(&demo_options);

    // Queued mail expires eventually.
    assert_tool_output(&cluster, &recorded, &["queue"]);
    assert_still_queued(&cluster, &recorded);
    reinstate_accounts(&cluster, &recorded);
    assert_mail_intact(&cluster, &accounts, &recorded.facts);
    assert_exports_and_searches(&cluster, &recorded);

    let has_offices = recorded.level >= Some(Level::HOLDS.0);
    let offices = name.replace(".tar.zst", ".offices.json");
    if has_offices {
        assert_offices_usable(&cluster, &offices);
    }

    // `days.py` left a shelf drained, and the level can be raised only while the cluster is healthy.
    assert_success(&cluster.tool(&["shelf", "drain", "n3/shelf2", "--cancel"]));
    let old_files = blob_files(&cluster);
    raise_level(&cluster);
    if !has_packs {
        assert!(!old_files.is_empty());
        wait_until("the bodies have moved into packs", || {
            blob_files(&cluster).is_disjoint(&old_files)
        });
    }
    // Accounts were enabled and restored.
    assert_tool_output(&cluster, &recorded, &["queue", "account"]);
    assert_mail_intact(&cluster, &accounts, &recorded.facts);
    assert_exports_and_searches(&cluster, &recorded);

    append_everywhere(&cluster, &recorded);
    deliver_everywhere(&cluster, &recorded);
    assert_success(&cluster.tool(&["check"]));
    let facts = Python::cacheable_facts(&Endpoint::new(&cluster, 1, cluster.dir()), &accounts);
    let lost: Vec<_> = recorded
        .facts
        .difference(&facts)
        .filter(|fact| !fact.contains(" mailbox UIDVALIDITY "))
        .collect();
    assert!(lost.is_empty(), "{lost:#?}");

    assert!(cluster.stop().iter().all(ExitStatus::success));
    cluster.start_demo_with(&demo_options);
    assert_mail_intact(&cluster, &accounts, &facts);
    if has_offices {
        assert_offices_usable(&cluster, &offices);
    }
}

/// Declares one test for each archive, so that they run in parallel, and a test that no archive is left out.
macro_rules! archive_tests {
    ($($test:ident: $commit:literal,)*) => {
        $(#[test]
        fn $test() {
            assert_archive_usable(&released_dir().join(concat!($commit, ".tar.zst")));
        })*

        #[test]
        fn every_archive_has_a_test() {
            let tested = BTreeSet::from([$(released_dir().join(concat!($commit, ".tar.zst"))),*]);
            assert_eq!(BTreeSet::from_iter(archives(&released_dir())), tested);
        }
    };
}

archive_tests! {
    data_of_0_1_0_is_intact_and_usable: "66f3db8",
    data_of_0_11_0_is_intact_and_usable: "c425f3e",
    data_of_0_22_0_is_intact_and_usable: "ed454933",
    data_of_0_30_0_is_intact_and_usable: "382c68c1",
    data_of_1_0_0_is_intact_and_usable: "1.0.0",
}
