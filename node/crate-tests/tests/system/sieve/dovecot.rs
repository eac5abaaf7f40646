//! Compares the actions of generated scripts with those that Dovecot's `sieve-test` reports.
//!
//! These differences are known, and the test avoids them. `corpus/sieve/dovecot_exceptions.txt` lists
//! the messages that show them.
//!
//! | case | here | Dovecot 2.3 |
//! |---|---|---|
//! | `\d` in `:regex` | a digit | the letter d |
//! | one folder twice | the last flags (RFC 5232 3) | all flags |
//! | one redirect with `:copy` and then without | cancels the implicit keep | keeps |
//! | `string` without a comparator | i;ascii-casemap (RFC 5228 2.7.3) | i;octet |
//! | the order of i;ascii-casemap | `[` follows the letters (RFC 4790 9.2) | `[` precedes them |
//! | `:count` with `:index` | 1 for a field that exists | 0 |
//! | a value that begins on the second line | no leading space (RFC 5228 5.7) | a leading space |
//! | an empty group or field | `:count` leaves it out (RFC 5231 4.2) | counts it |
//! | an address in UTF-8 | valid (RFC 6532) | invalid |
//! | a malformed address | valid if it is written out in the field | invalid, or its beginning |
//! | a malformed date | read as IMAP's SORT reads it | no date |
//! | malformed MIME, another transfer encoding | the parts that IMAP shows, as text | other parts, or no text |
//! | a boundary encoded as in RFC 2231 | finds the parts | finds none |
//! | `:anychild` and a part without a header | goes on (RFC 5703 4.1) | stops there |
//! | `:anychild` or an inner loop in a last part | ends with that part | goes on to the end of the message |
//! | an inner loop that is not the last command of its loop | runs | can fail |
//! | text after a media type, without a semicolon | has that type | has the empty string as its type |
//! | a parameter in another charset (RFC 2231) | converted to UTF-8 | its octets |
//! | `extracttext :first` | counts characters (RFC 5703 7) | counts octets |

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::process::Command;

use mail_message::StructureReader;
use sieve::{ActionKind, Outcome};

use crate::sieve::generator::Generator;
use crate::sieve::harness::Delivery;
use crate::sieve::part_generator::record;

const GROUPS: usize = 8;
const GROUP_TESTS: usize = 10;
const REQUIRE: &str = r#"require ["body", "comparator-i;ascii-numeric", "copy", "date", "envelope", "fileinto", "imap4flags",
    "index", "regex", "relational", "subaddress", "vacation", "variables",
    "editheader", "enotify", "environment", "extracttext", "foreverypart", "mime"];"#;

pub(crate) struct Dovecot(tempfile::TempDir);

impl Dovecot {
    pub(crate) fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().display();
        let mut config =
            format!("mail_location = maildir:{path}/mail\nmail_home = {path}\nssl = no\nstats_writer_socket_path =\n");
        config += "plugin {\nsieve_extensions = +editheader\nsieve_max_actions = 64\nsieve_max_redirects = 32\n}\n";
        // Dovecot does not handle mail as root.
        if dir.path().metadata().unwrap().uid() == 0 {
            config += "mail_uid = nobody\nmail_gid = nogroup\n";
            fs::set_permissions(&dir, fs::Permissions::from_mode(0o777)).unwrap();
        }
        fs::write(dir.path().join("dovecot.conf"), config).unwrap();
        Self(dir)
    }

    fn actions(&self, script: &str, message: &[u8]) -> BTreeSet<String> {
        let dir = self.0.path();
        fs::write(dir.join("main.sieve"), script).unwrap();
        fs::write(dir.join("message"), message).unwrap();
        let output = Command::new("sieve-test")
            .envs([("HOME", dir.to_str().unwrap()), ("USER", "nobody"), ("TZ", "UTC")])
            .arg("-c")
            .arg(dir.join("dovecot.conf"))
            .args("-C -f bob@b.test -a ann+shop@a.test -r ann+shop@a.test".split(' '))
            .args([dir.join("main.sieve"), dir.join("message")])
            .output()
            .expect("run sieve-test; `.ci/packages test` installs it");
        assert!(
            output.status.success(),
            "{}\n{script}",
            String::from_utf8_lossy(&output.stderr)
        );
        let mut actions: Vec<String> = Vec::new();
        for line in String::from_utf8_lossy(&output.stdout).lines().map(str::trim) {
            if let Some(folder) = line.strip_prefix("* store message in folder: ") {
                actions.push(folder.to_owned());
            } else if let Some(to) = line.strip_prefix("* redirect message to: ") {
                actions.push(to.to_owned());
            } else if line.starts_with("* send vacation message") {
                actions.push("vacation".to_owned());
            } else if line.starts_with("* send notification") {
                actions.push("notify".to_owned());
            } else if ["=> importance", "=> subject", "+ To:", "+ Cc:"]
                .iter()
                .any(|name| line.starts_with(name))
            {
                *actions.last_mut().unwrap() += line.split_once(':').unwrap().1;
            } else if let Some(flags) = line.strip_prefix("+ add IMAP flags:") {
                *actions.last_mut().unwrap() += &sorted(flags.split_whitespace());
            }
        }
        actions.into_iter().collect()
    }
}

fn sorted<'a>(flags: impl Iterator<Item = &'a str>) -> String {
    let flags = BTreeSet::from_iter(flags.map(|flag| format!(" {}", flag.to_ascii_lowercase())));
    flags.into_iter().collect()
}

fn our_actions(outcome: &Outcome) -> BTreeSet<String> {
    assert_eq!(outcome.failures, []);
    let describe = |kind: &ActionKind| {
        let (folder, flags) = match kind {
            ActionKind::Keep(flags) | ActionKind::LegacyKeep(flags) | ActionKind::ImplicitKeep(flags) => {
                ("INBOX", flags)
            }
            ActionKind::FileInto(folder, flags) => (folder.name.as_str(), flags),
            ActionKind::Redirect(to) => return Some(format!("<{to}>")),
            // `sieve-test` lists the action before it decides whether to reply.
            ActionKind::Vacation(_) | ActionKind::NoReply(_) => return Some("vacation".to_owned()),
            ActionKind::Notify(notification) => {
                let recipients = notification.recipients.to.iter().chain(&notification.recipients.cc);
                let recipients = String::from_iter(recipients.map(|to| format!(" {to}")));
                let (importance, subject) = (notification.importance, &notification.subject);
                return Some(format!("notify {importance} {subject}{recipients}"));
            }
            ActionKind::Discard
            | ActionKind::Reject { .. }
            | ActionKind::NoNotification(_)
            | ActionKind::NoHeaderEdit(_) => return None,
        };
        let mut names: Vec<&str> = flags.system.names().collect();
        names.extend(flags.keywords.iter().map(|keyword| keyword.as_str()));
        Some(folder.to_owned() + &sorted(names.into_iter()))
    };
    outcome
        .actions
        .iter()
        .filter_map(|action| describe(&action.kind))
        .collect()
}

/// Each group of tests files into a folder whose name has a digit for each result, such as `g3-0110`. So does each probe.
fn script(generator: &mut Generator, tests: &[String], probes: &[String]) -> String {
    let mut script = REQUIRE.to_owned();
    for (group, tests) in tests.chunks(GROUP_TESTS).enumerate() {
        for test in tests {
            script += &record(test);
        }
        script += &format!(
            "fileinto :copy \"g{group}-${{r}}\"; set \"r\" \"\";\n{}\n",
            generator.action()
        );
    }
    for (number, probe) in probes.iter().enumerate() {
        script += &format!("{probe}\nfileinto :copy \"p{number:02}-${{r}}\"; set \"r\" \"\";\n");
    }
    script + generator.pick(r#"||keep;|stop; keep;|vacation "away";|if hasflag "one" { keep :flags "three"; }"#)
}

/// Commands over the parts, the server and the header that leave their results in the variable `r`.
fn probes(generator: &mut Generator, message: &[u8], left_out: &[&str]) -> Vec<String> {
    let mut reader = StructureReader::new();
    reader.push(message);
    let parts = reader.finish().parts;
    let has_headers = parts.iter().all(|part| part.body_start - part.header_start > 2);
    // Whether nothing follows the last child of any part, but what that child contains.
    let is_regular = parts.is_sorted_by_key(|part| part.parent);
    let mut probes = Vec::new();
    for _ in 0..3 {
        probes.push(String::from_iter(
            (0..3).map(|_| record(&generator.part_test(has_headers))),
        ));
        probes.push(generator.part_loop(has_headers && is_regular));
        probes.push(generator.part_loop(has_headers && is_regular));
    }
    probes.push(String::from_iter((0..4).map(|_| generator.server_test())));
    probes.push(String::from_iter(
        (0..generator.below(3)).map(|number| generator.notification(number)),
    ));
    // Last, because Dovecot does not show an edit to tests of parts.
    // Until it has deleted a field, its tests see added fields in the wrong order.
    let first_edit = r#"addheader "X-Start" "1"; deleteheader :is "X-Start" "1";"#.to_owned();
    probes.push(first_edit + &String::from_iter((0..6).map(|_| generator.header_edit())));
    // Dovecot crashes when it edits a header that has a line that is no field, or no end.
    let mut lines = message[..parts[0].body_start as usize].split_inclusive(|byte| *byte == b'\n');
    if lines.next_back() != Some(&b"\r\n"[..])
        || lines.any(|line| !line.contains(&b':') && !line[0].is_ascii_whitespace())
    {
        probes.pop();
    }
    let is_malformed = left_out.contains(&"body :content");
    for probe in &mut probes {
        if is_malformed && probe.contains(":mime") || left_out.iter().any(|kind| probe.contains(kind)) {
            probe.clear();
        }
    }
    probes
}

/// Returns the tests whose results differ, or else the actions that differ.
pub(crate) fn differences(dovecot: &Dovecot, seed: u64, message: &[u8], left_out: &[&str]) -> Vec<String> {
    let mut generator = Generator::new(seed, message);
    let mut tests = Vec::from_iter((0..GROUPS * GROUP_TESTS).map(|_| generator.test(1)));
    // Replaced in place, so that an exception does not change the other tests.
    for test in tests
        .iter_mut()
        .filter(|test| left_out.iter().any(|kind| test.contains(kind)))
    {
        *test = "true".to_owned();
    }
    let probes = probes(&mut Generator::new(!seed, message), message, left_out);
    let script = script(&mut generator, &tests, &probes);
    let mut delivery = Delivery::of(message);
    delivery.facts.now.offset_minutes = 0;
    let (ours, theirs) = (
        our_actions(&delivery.run_exactly(&script)),
        dovecot.actions(&script, message),
    );
    let results = |actions: &BTreeSet<String>| {
        let groups = actions.iter().filter(|action| action.starts_with('g'));
        Vec::from_iter(groups.flat_map(|group| group[3..3 + GROUP_TESTS].bytes().map(|digit| digit == b'1')))
    };
    let compared = tests.iter().zip(results(&ours)).zip(results(&theirs));
    let different = compared.filter(|((_, ours), theirs)| ours != theirs);
    let mut lines = Vec::from_iter(different.map(|((test, ours), _)| format!("{ours} only here: {test}")));
    for (number, probe) in probes.iter().enumerate() {
        let name = format!("p{number:02}-");
        let [ours, theirs] = [&ours, &theirs].map(|actions| actions.iter().find(|action| action.starts_with(&name)));
        lines.extend((ours != theirs).then(|| format!("here {ours:?}, there {theirs:?}: {probe}")));
    }
    if lines.is_empty() && ours != theirs {
        lines.push(format!("here {ours:?}, there {theirs:?}"));
    }
    lines
}
