//! Compares the readers with what UW and Dovecot showed of their own files.

use std::fs;
use std::process::Command;

use mail_files::{Message, ReadOptions};
use serde_json::{Value, json};

use crate::mail_files::harness::{Contents, Directory, bytes, flag_names, subscriptions};

fn sha256(directory: &Directory, message: &Message) -> String {
    let path = directory.write("message", bytes(message));
    let output = Command::new("sha256sum").arg(path).output().unwrap();
    String::from_utf8_lossy(&output.stdout[..64]).into_owned()
}

fn check_folder(directory: &Directory, contents: &Contents, expected: &Value) {
    let name = &expected["name"];
    assert_eq!(contents.problems, [], "{name}");
    if expected["uidvalidity_is_stored"] != false {
        assert_eq!(json!(contents.uid_validity), expected["uidvalidity"], "{name}");
    }
    assert_eq!(contents.uid_next, expected["uidnext"], "{name}");
    let messages = expected["messages"].as_array().unwrap();
    assert_eq!(contents.messages.len(), messages.len(), "{name}");
    for (message, expected) in contents.messages.iter().zip(messages) {
        let found = [
            ("uid", json!(message.uid.get())),
            ("flags", json!(flag_names(&message.flags))),
            ("unix_time", json!(message.date.utc_seconds)),
            ("size", json!(message.content.size())),
            ("sha256", json!(sha256(directory, message))),
            ("uidl", json!(message.uidl)),
        ];
        for (key, value) in found {
            assert_eq!(value, expected[key], "{key} of UID {} in {name}", message.uid);
        }
    }
}

fn check_sample(name: &str, inbox: Option<&str>) {
    let sample = test_data::path("legacy").join(name);
    let expected = fs::read(sample.join("expected.json")).unwrap();
    let (expected, directory) = (serde_json::from_slice::<Value>(&expected).unwrap(), Directory::new());
    let mut tar = Command::new("tar");
    tar.arg("-xzf")
        .arg(sample.join("home.tar.gz"))
        .current_dir(directory.path(""));
    assert!(tar.status().unwrap().success());
    let home = directory.path("home");
    let options = ReadOptions {
        inbox: inbox.map(|name| home.join(name)),
        ..ReadOptions::default()
    };
    let store = mail_files::open(&home, &options).unwrap();
    assert_eq!((&store.problems[..], &store.ignored[..]), (&[][..], &[][..]));

    let mut subscribed: Vec<String> = serde_json::from_value(expected["subscribed"].clone()).unwrap();
    let mut found = subscriptions(&store);
    subscribed.sort();
    found.sort();
    assert_eq!(found, subscribed);
    let mailboxes = expected["mailboxes"].as_array().unwrap();
    assert_eq!(store.folders.len(), mailboxes.len());
    for folder in &store.folders {
        let mailbox = mailboxes
            .iter()
            .find(|mailbox| mailbox["name"] == folder.name.join("/"));
        check_folder(&directory, &Contents::of(folder), mailbox.unwrap());
    }
}

#[test]
fn uw_mbox_reads_as_uw_showed_it() {
    check_sample("uw-mbox", Some("spool"));
}

#[test]
fn mbx_reads_as_uw_showed_it() {
    check_sample("mbx", None);
}

#[test]
fn mix_reads_as_uw_showed_it() {
    check_sample("mix", None);
}

#[test]
fn maildir_reads_as_dovecot_showed_it() {
    check_sample("dovecot-maildir", None);
}

#[test]
fn dovecot_mbox_reads_as_dovecot_showed_it() {
    check_sample("dovecot-mbox", None);
    check_sample("dovecot-mbox", Some("inbox"));
}
