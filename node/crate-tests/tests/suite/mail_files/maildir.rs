//! Maildir with the lists of Dovecot and Courier, and trees of `.eml` files.

use crate::mail_files::harness::{Contents, Directory, SEPARATOR_SECONDS, names, open, subscriptions};

#[test]
fn dovecot_lists_give_uids_uidls_and_keywords() {
    let directory = Directory::new();
    directory.write("dovecot-uidlist", "3 V7 N2\n3 W9 Pold :50.b,S=400\n4 :gone\n6 :40.a\n");
    directory.write("dovecot-keywords", "0 home\n2 work\n");
    directory.write("cur/50.b,S=400:2,RSc", "X:b\n");
    directory.write("cur/40.a:2,", "X:a\r\n");
    directory.write("new/100.d", "X:d");
    directory.write("new/99.c", "X:c");
    let store = directory.open();
    let contents = Contents::of(&store.folders[0]);
    let expected = [
        "3 (\\Answered \\Seen work) X:b\r\n",
        "6 () X:a\r\n",
        "7 () X:c",
        "8 () X:d",
    ];
    assert_eq!(contents.summary(), expected);
    assert_eq!(contents.uidls()[..2], ["old", "0000000600000007"]);
    assert_eq!((contents.uid_next, store.folders[0].bytes), (9, 411));
}

#[test]
fn courier_lists_give_uids_uidls_keywords_and_subscriptions() {
    let directory = Directory::new();
    directory.write("courierimapuiddb", "1 7 9\n2 1.a\n5 2.b\n");
    directory.write("courierpop3dsizelist", "/2 4 88\n1.a:2,S 1 3:88\n2.b:2, 1 0:88\n");
    directory.write("courierimapkeywords/:list", "home\nwork\n\n1.a:1\n2.b:0 1\n");
    directory.write("courierimapkeywords/2.b", "later\n");
    directory.write("courierimapsubscribed", "INBOX\nINBOX.A.B\n");
    directory.write("cur/1.a:2,S", "X:a");
    directory.write("cur/2.b:2,", "X:b");
    let store = directory.open();
    let contents = Contents::of(&store.folders[0]);
    assert_eq!(contents.summary(), ["2 (\\Seen work) X:a", "5 (later) X:b"]);
    assert_eq!(contents.uidls(), ["UID3-88", "2.b"]);
    assert_eq!(subscriptions(&store), ["INBOX", "A/B"]);
    assert!(store.ignored.is_empty());
}

#[test]
fn both_layouts_give_the_same_names() {
    for folder in [".A.B&APw-ro", "A/B&APw-ro"] {
        let directory = Directory::new();
        directory.write("Maildir/cur/1", "");
        directory.write(format!("Maildir/{folder}/cur/1"), "");
        assert_eq!(names(&directory.open()), ["INBOX", "A/Büro"]);
        assert_eq!(names(&open(&directory.path("Maildir"))), ["INBOX", "A/Büro"]);
    }
}

#[test]
fn single_folder_of_a_maildir_keeps_its_name() {
    let directory = Directory::new();
    directory.write("cur/1", "");
    directory.write(".A.B/cur/1", "");
    assert_eq!(names(&open(&directory.path(".A.B"))), ["A/B"]);
}

#[test]
fn damage_costs_only_the_damaged_messages() {
    let directory = Directory::new();
    directory.write("dovecot-uidlist", "3 V7 N9\n1 :1.a\n\0\0\0\n3 :3.c\n4 :4.d\n");
    directory.write("cur/1.a", "X:a");
    directory.write("cur/2.b", "X:b");
    directory.write("cur/3.c", b"\x1f\x8b\x08");
    directory.write("cur/4.d", "X:d");
    let contents = Contents::of(&directory.open().folders[0]);
    assert_eq!(contents.summary(), ["1 () X:a", "4 () X:d", "9 () X:b"]);
    assert_eq!(contents.losses(), [false, true]);
    assert!(contents.problems[1].detail.contains("gzip"));
}

#[test]
fn only_files_that_begin_like_a_message_are_mail() {
    let messages: [&[u8]; 5] = [
        b"",
        b"\r\ntext",
        b"From ann\nA: 1\n",
        b"Subject : old\n",
        b"Subject: \xe4\x1b$B\n",
    ];
    let others: [&[u8]; 5] = [
        b"\0\0\0\0",
        b"just text: here\n",
        b"k7:\x91\x02\xd3\n",
        b"\x0b\x2e\x4d\xca",
        b"PK\x03\x04",
    ];
    for name in ["cur/1", "a.eml"] {
        for content in messages.iter().chain(&others) {
            let directory = Directory::new();
            directory.write(name, content);
            let contents = Contents::of(&directory.open().folders[0]);
            let expected = if messages.contains(content) {
                (1, vec![])
            } else {
                (0, vec![true])
            };
            assert_eq!(
                (contents.messages.len(), contents.losses()),
                expected,
                "{name}: {content:?}"
            );
        }
    }
}

#[test]
fn directories_of_eml_files_are_folders() {
    let directory = Directory::new();
    let single = directory.write("saved/a.eml", "\u{feff}Date: Mon, 5 Jan 2015 10:00:00 +0000\n\na\n");
    directory.write("saved/Work/b.EML", "\r\nb");
    let store = open(&directory.path("saved"));
    assert_eq!(names(&store), ["Work", "saved"]);
    assert_eq!(Contents::of(&store.folders[0]).summary(), ["1 () \r\nb"]);
    let store = open(&single);
    assert_eq!(names(&store), ["a"]);
    assert_eq!(
        Contents::of(&store.folders[0]).messages[0].date.utc_seconds,
        SEPARATOR_SECONDS
    );
}
