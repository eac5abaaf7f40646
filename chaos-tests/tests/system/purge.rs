//! After `account erase` and `shelf purge`, no file of any shelf has a word of the account, compressed or not.

use std::collections::BTreeSet;
use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::Output;

use chaos_tests::process::client::{ClientError, Imap, retry_while_temporary};
use chaos_tests::process::{Cluster, Shape};

const SHAPE: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 2,
    accounts: 2,
};
const LEAVER: &str = "user1@demo.test";
const STAYER: &str = "user2@demo.test";
/// Enough for a file of the search index.
const MESSAGES: usize = 34;
const ZSTD_MAGIC: [u8; 4] = [0x28, 0xB5, 0x2F, 0xFD];

// No four letters of these words occur twice. So LZ4, which compresses tables, leaves the first use in each block as it is.
const BODY: &str = "qzvxkjwpfhgm";
const SUBJECT: &str = "wkqjzxvbnpfy";
const FOLDER: &str = "jxqwzkvmgyph";
const CARD: &str = "vqkzjwxhfbmy";
const SCRIPT: &str = "zjwqvkxypgnb";
const WORDS: [&str; 5] = [BODY, SUBJECT, FOLDER, CARD, SCRIPT];
const KEPT: &str = "xwjkqzvfymbh";
const HELD_FOR_N3: &str = "held for the lagging replica on n3/shelf1";

fn run(cluster: &Cluster, arguments: &[&str]) -> String {
    let output = cluster.tool(arguments);
    assert!(output.status.success(), "{arguments:?}: {output:?}");
    String::from_utf8(output.stdout).expect("text")
}

fn log_in(cluster: &Cluster, user: &str) -> Imap {
    Imap::log_in(cluster.port(2, 143), user, "demo").expect("it lets in")
}

/// The bodies repeat their word, so that they are stored compressed.
fn append(cluster: &Cluster, (user, folder): (&str, &str), (subject, word): (&str, &str), count: usize) {
    let mut session = log_in(cluster, user);
    for number in 0..count {
        let message = format!(
            "Subject: {subject}\r\n\r\n{number}\r\n{}",
            format!("{word}\r\n").repeat(200)
        );
        let append = || session.append(folder, "", message.as_bytes(), false);
        retry_while_temporary(ClientError::is_temporary, append).expect("it is taken");
    }
}

fn add_card_and_script(cluster: &Cluster) {
    let dir = tempfile::tempdir().expect("a directory");
    let write = |name: &str, text: String| {
        fs::write(dir.path().join(name), text).expect("written");
        dir.path().join(name).display().to_string()
    };
    let card = format!("BEGIN:VCARD\r\nVERSION:3.0\r\nUID:1\r\nFN:{CARD}\r\nN:{CARD};;;;\r\nEND:VCARD\r\n");
    run(cluster, &["contacts", "import", LEAVER, &write("card.vcf", card)]);
    let script = write("script", format!("# {SCRIPT}\nkeep;\n"));
    run(cluster, &["sieve", "put", LEAVER, "rules", &script, "--activate"]);
}

/// The bytes of a file, followed by the content of everything in it that begins like a zstd frame.
fn readable_bytes(path: &Path) -> Vec<u8> {
    // The node may have removed the file.
    let stored = fs::read(path).unwrap_or_default();
    let mut readable = stored.clone();
    for (start, _) in stored.windows(4).enumerate().filter(|(_, bytes)| *bytes == ZSTD_MAGIC) {
        let decoder = zstd::Decoder::with_buffer(&stored[start..]).expect("a decoder");
        // A frame that a block of the log interrupts gives what precedes the interruption.
        let _ = decoder.single_frame().read_to_end(&mut readable);
    }
    readable
}

/// Which of `words` are in which files of a node's shelf.
fn search(cluster: &Cluster, node: u16, words: &[&'static str]) -> BTreeSet<(&'static str, PathBuf)> {
    let (mut found, mut pending) = (BTreeSet::new(), vec![cluster.node_dir(node).join("shelf1")]);
    while let Some(path) = pending.pop() {
        if let Ok(entries) = fs::read_dir(&path) {
            pending.extend(entries.flatten().map(|entry| entry.path()));
            continue;
        }
        let bytes = readable_bytes(&path);
        let text = String::from_utf8_lossy(&bytes);
        // A key or a match may share its first or last letters with a neighbour.
        let present = words.iter().filter(|word| text.contains(&word[2..10]));
        found.extend(present.map(|word| (*word, path.clone())));
    }
    found
}

/// Waits until the node has each word in a file with the given text in its path.
fn wait_until_found(cluster: &Cluster, node: u16, expected: &[(&'static str, &str)]) {
    let check = || {
        let found = search(cluster, node, &WORDS);
        let is_found = |(word, part): &(&str, &str)| {
            (found.iter()).any(|(other, path)| other == word && path.to_string_lossy().contains(part))
        };
        expected.iter().all(is_found).then_some(()).ok_or(found)
    };
    retry_while_temporary(|_| true, check)
        .unwrap_or_else(|found| panic!("n{node} lacks one of {expected:?}: {found:?}"));
}

#[test]
fn erased_account_leaves_every_file_of_every_shelf_also_after_a_move() {
    let mut cluster = Cluster::start(SHAPE);
    log_in(&cluster, LEAVER)
        .untagged(&format!("CREATE {FOLDER}"))
        .expect("created");
    append(&cluster, (STAYER, "INBOX"), ("kept", KEPT), 3);
    append(&cluster, (LEAVER, FOLDER), (SUBJECT, BODY), 3);
    add_card_and_script(&cluster);
    let accounts = cluster.tool_json(&["account", "list"]);
    let mut rows = accounts.as_array().expect("a list").iter();
    let leaver = rows.find(|row| row["addresses"][0] == LEAVER).expect("listed");
    let other_group = if leaver["group"] == 1 { "2" } else { "1" };
    run(&cluster, &["account", "move", LEAVER, "--to-group", other_group]);
    append(&cluster, (LEAVER, FOLDER), (SUBJECT, BODY), MESSAGES);
    wait_until_found(&cluster, 2, &[(SUBJECT, "/index/")]);
    // An opening turns the write-ahead log into tables and a blob file.
    wait_until_found(&cluster, 1, &WORDS.map(|word| (word, ".log")));
    cluster.stop_node(1);
    cluster.start_node(1);
    cluster.wait_until_up(1);
    cluster.wait_until_fully_replicated();

    run(&cluster, &["account", "remove", LEAVER]);
    assert!(run(&cluster, &["account", "erase", LEAVER]).contains("holdfast shelf purge"));
    wait_until_found(
        &cluster,
        1,
        &WORDS.map(|word| (word, if word == BODY { ".blob" } else { ".sst" })),
    );
    wait_until_found(&cluster, 3, &WORDS.map(|word| (word, ".log")));

    cluster.stop_node(3);
    cluster.wait_for_leaders();
    let output = cluster.tool(&["shelf", "purge"]);
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(
        output.status.code() == Some(3) && text.contains("not purged: n3: "),
        "{output:?}"
    );
    assert!(text.contains(HELD_FOR_N3), "{text}");
    cluster.start_node(3);
    cluster.wait_until_up(3);
    cluster.wait_until_fully_replicated();
    // Each node finds out for itself that n3 is back. Until then a leader does not wait for the replica there.
    let is_held = |output: &Output| String::from_utf8_lossy(&output.stdout).contains(HELD_FOR_N3);
    let purge = || {
        let output = cluster.tool(&["shelf", "purge"]);
        output.status.success().then_some(()).ok_or(output)
    };
    retry_while_temporary(is_held, purge).expect("the purge finishes");
    for node in cluster.nodes() {
        assert_eq!(search(&cluster, node, &WORDS), BTreeSet::new(), "n{node}");
        assert!(!search(&cluster, node, &[KEPT]).is_empty(), "n{node}");
    }
    let mut session = log_in(&cluster, STAYER);
    session.select("INBOX").expect("selected");
    assert_eq!(session.fetch("1:*", "BODY.PEEK[]").expect("fetched").len(), 3);
    run(&cluster, &["check", "--mail"]);
}
