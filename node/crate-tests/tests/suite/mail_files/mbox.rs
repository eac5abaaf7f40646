//! The dialects of mbox, large messages, and damaged files.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;

use mail_files::{Folder, ReadOptions, Store};
use mail_model::SpecialUse;
use mail_model::limits::MESSAGE_BYTES_MAX;

use crate::mail_files::harness::{Contents, Directory, SEPARATOR, SEPARATOR_SECONDS, bytes, flag_names, names, open};

fn mbox(messages: &[&str]) -> String {
    messages
        .iter()
        .map(|message| format!("{SEPARATOR}{message}\n"))
        .collect()
}

#[test]
fn uw_file_keeps_its_numbers_and_hides_its_fields() {
    let file = mbox(&[
        "X-IMAP: 0000000007 0000000009 work\n\ninternal\n",
        "A: 1\nStatus: RO\nX-Status: AF\nX-Keywords: work\n home\nX-UID: 4\nContent-Length: 2\n\n>From x\nFrom here\n",
        "A: 2\nX-Mozilla-Status: 0008\n\nStatus: R\n",
    ]);
    assert_eq!(
        Contents::of_file(&file).losses(),
        [true],
        "a person's message is not skipped silently"
    );
    let contents = Contents::of_file(file.replacen("ann@example.org", "MAILER-DAEMON", 1));
    assert_eq!(contents.problems, []);
    let expected = [
        "4 (\\Answered \\Flagged \\Seen home work) A: 1\r\nContent-Length: 2\r\n\r\n>From x\r\nFrom here\r\n",
        "10 () A: 2\r\nX-Mozilla-Status: 0008\r\n\r\nStatus: R\r\n",
    ];
    assert_eq!(contents.summary(), expected);
    assert_eq!((contents.uid_validity, contents.uid_next), (Some(7), 11));
    assert_eq!(contents.uidls(), ["0000000700000004", "000000070000000a"]);
}

#[test]
fn content_length_is_believed_only_if_it_ends_at_a_separator() {
    let length = SEPARATOR.len();
    let contents = Contents::of_file(mbox(&[
        &format!("X-IMAPbase: 7 0000000002\nX-UID: 1\nContent-Length: {length}\n\n{SEPARATOR}"),
        "X-UID: 2\nContent-Length: 20\n\nshort\n",
        "Content-Length: 4000000000\n\nlast\n",
    ]));
    let first = format!("1 () \r\n{}\r\n", SEPARATOR.trim_end());
    assert_eq!(contents.summary(), [&first, "2 () \r\nshort\r\n", "3 () \r\nlast\r\n"]);
    assert_eq!(contents.uidls()[0], "0000000100000007");
}

#[test]
fn separators_may_have_a_zone_in_either_place() {
    let dates = [
        ("10:00 2015", 0),
        ("02:00:00 PST 2015", -480),
        ("11:30:00 2015 +0130", 90),
        ("09:00 -0100 2015", -60),
        ("10:00:00 2015 remote from x", 0),
    ];
    for (date, offset) in dates {
        let date = Contents::of_file(format!("From a Mon Jan 5 {date}\n\n")).messages[0].date;
        assert_eq!((date.utc_seconds, date.offset_minutes), (SEPARATOR_SECONDS, offset));
    }
}

#[test]
fn crlf_and_a_byte_order_mark_are_accepted() {
    let file = format!("\u{feff}{}", mbox(&["A: 1\nX-UIDL: one\n\na\n", "A: 2\n\nb\n"]));
    let contents = Contents::of_file(file.replace('\n', "\r\n"));
    let expected = ["1 () A: 1\r\nX-UIDL: one\r\n\r\na\r\n", "2 () A: 2\r\n\r\nb\r\n"];
    assert_eq!(contents.summary(), expected);
    assert_eq!((contents.uid_validity, contents.uidls()), (None, vec!["one", ""]));
}

#[test]
fn mboxrd_is_unquoted_on_request() {
    let directory = Directory::new();
    let path = directory.write("list.mbox", mbox(&["\n>From a\n>>From b\n> From c\n"]));
    let options = ReadOptions {
        mboxrd: true,
        ..ReadOptions::default()
    };
    let store = mail_files::open(&path, &options).unwrap();
    assert_eq!(names(&store), ["list"]);
    assert_eq!(
        Contents::of(&store.folders[0]).summary(),
        ["1 () \r\nFrom a\r\n>From b\r\n> From c\r\n"]
    );
}

#[test]
fn thunderbird_has_its_own_flags_and_directories() {
    let directory = Directory::new();
    let file = "From - Mon Jan 05 10:00:00 2015\nX-Mozilla-Status: 1003\nX-Mozilla-Status2: 00800000\nX-Mozilla-Keys: $label1  \n\na\n\n\
                From - Mon Jan 05 10:00:00 2015\nX-Mozilla-Status: 0009\n\nexpunged\n\n\
                From \nX-Mozilla-Status: 0004\nDate: 5 Jan 2015 11:00 +0100\n\nFrom \nno field\n";
    directory.write("Inbox", file);
    for name in ["Inbox.msf", "Inbox.sbd/R&D", "Inbox.sbd/R&D.msf"] {
        directory.write(name, "");
    }
    let store = directory.open();
    assert_eq!(names(&store), ["INBOX", "INBOX/R&D"]);
    assert!(store.ignored.is_empty());
    let contents = Contents::of(&store.folders[0]);
    let expected = [
        "1 ($Forwarded $MDNSent $label1 \\Answered \\Seen) \r\na\r\n",
        "2 (\\Flagged) Date: 5 Jan 2015 11:00 +0100\r\n\r\nFrom \r\nno field\r\n",
    ];
    assert_eq!(contents.summary(), expected);
    assert_eq!(contents.messages[1].date.utc_seconds, SEPARATOR_SECONDS);
}

#[test]
fn takeout_labels_become_folders_flags_and_keywords() {
    let directory = Directory::new();
    let file = mbox(&[
        "X-GM-THRID: 1\nX-Gmail-Labels: Inbox,Unread,Category Updates,\"a, b\",\n Work/Old\n\n1\n",
        "X-GM-THRID: 2\nX-Gmail-Labels: Archived,Opened,Starred,Important\n\n2\n",
        "X-GM-THRID: 3\nX-Gmail-Labels: =?UTF-8?Q?Spam,B=C3=BC?=\n =?UTF-8?B?cm8=?=,Work/Old\n\n3\n",
    ]);
    let store = open(&directory.write("All mail.mbox", file));
    assert_eq!(names(&store), ["INBOX", "Archive", "Büro", "Junk", "Work/Old", "a, b"]);
    assert_eq!(store.folders[3].special_use, Some(SpecialUse::Junk));
    let summary = |index: usize| Contents::of(&store.folders[index]).summary();
    assert_eq!(summary(1), ["1 ($Important \\Flagged \\Seen) \r\n2\r\n"]);
    assert_eq!(summary(4), ["1 (Category_Updates) \r\n1\r\n", "2 (\\Seen) \r\n3\r\n"]);
}

fn takeout(labels: &[&str]) -> String {
    let messages = labels
        .iter()
        .map(|labels| format!("{SEPARATOR}X-GM-THRID: 1\nX-Gmail-Labels: {labels}\n\n\n"));
    messages.collect()
}

/// Each folder with the flags of its first message.
fn folders_and_flags(store: &Store) -> Vec<String> {
    let line = |folder: &Folder| {
        let flags = flag_names(&Contents::of(folder).messages[0].flags);
        format!("{} ({})", folder.name.join("/"), flags.join(" "))
    };
    store.folders.iter().map(line).collect()
}

#[test]
fn takeout_is_read_in_the_language_of_its_account() {
    for labels in [
        ["Inbox,Unread", "Sent,Opened", "Archived,Opened,Starred", "Kosz,Opened"],
        [
            "Posteingang,Ungelesen",
            "=?UTF-8?Q?Gesendet,Ge=C3=B6ffnet?=",
            "Archiviert,Markiert",
            "Kosz",
        ],
        [
            "Boîte de réception,Non lus",
            "Envoyé,Ouvert",
            "Archivés,Favoris",
            "Kosz",
        ],
        [
            "Recibidos,No leídos",
            "Enviados,Abierto",
            "Archivado,Destacados",
            "Kosz",
        ],
        ["Inbox,Ongelezen", "Verzonden,Geopend", "Gearchiveerd,Met ster", "Kosz"],
    ] {
        let directory = Directory::new();
        // The Polish word for the trash is an ordinary label in all of these.
        let expected = [
            "INBOX ()",
            "Archive (\\Flagged \\Seen)",
            "Kosz (\\Seen)",
            "Sent (\\Seen)",
        ];
        assert_eq!(
            folders_and_flags(&open(&directory.write("a.mbox", takeout(&labels)))),
            expected,
            "{labels:?}"
        );
    }
    let directory = Directory::new();
    let store = open(&directory.write("a.mbox", takeout(&["Non lus,Catégorie\u{a0}: Mises à jour"])));
    assert_eq!(folders_and_flags(&store), ["Archive (Category_Mises_a_jour)"]);
}

#[test]
fn takeout_in_an_unknown_language_is_refused_until_it_is_translated() {
    let home = Directory::new();
    home.write("Maildir/cur/1", "");
    let path = home.write("Takeout/a.mbox", takeout(&["Doručené,Nepřečtené", "Spam,Important"]));
    let error = mail_files::open(&path, &ReadOptions::default())
        .unwrap_err()
        .to_string();
    assert!(error.contains("\"Doručené\"") && error.contains("--label"), "{error}");
    assert!(matches!(&home.open().problems[..], [loss] if loss.is_loss));

    let only_inbox = ReadOptions {
        labels: vec![("Doručené".to_owned(), "Inbox".to_owned())],
        ..ReadOptions::default()
    };
    assert!(mail_files::open(&path, &only_inbox).is_err());

    let labels = [("Doručené", "Inbox"), ("Nepřečtené", "Unread")];
    let options = ReadOptions {
        labels: labels.map(|(old, new)| (old.to_owned(), new.to_owned())).into(),
        ..ReadOptions::default()
    };
    let store = mail_files::open(&path, &options).unwrap();
    assert_eq!(folders_and_flags(&store), ["INBOX ()", "Junk ($Important \\Seen)"]);
}

#[test]
fn uids_out_of_order_and_invalid_keywords_are_notes() {
    let contents = Contents::of_file(mbox(&[
        "X-IMAPbase: 7 9\nX-UID: 5\nX-Keywords: a(b ok\n\n",
        "X-UID: 5\nX-Keywords: a(b\n\n",
    ]));
    assert_eq!(contents.summary(), ["5 (ok) \r\n", "10 () \r\n"]);
    assert_eq!(contents.losses(), [false, false]);
}

#[test]
fn damaged_start_costs_only_the_first_message() {
    let contents = Contents::of_file(format!("\0\0\0\0rest of a message\n\n{}", mbox(&["A: 2\n\nb\n"])));
    assert_eq!(contents.summary(), ["1 () A: 2\r\n\r\nb\r\n"]);
    assert_eq!(contents.losses(), [true]);
}

#[test]
fn large_message_is_streamed_and_a_change_is_detected() {
    let (directory, line) = (Directory::new(), "x".repeat(3 << 20));
    let path = directory.write("big", mbox(&[&format!("Status: R\n\n{line}\nend\n")]));
    let message = Contents::of(&open(&path).folders[0]).messages.remove(0);
    assert!(message.content.as_bytes().is_none());
    assert!(bytes(&message) == format!("\r\n{line}\r\nend\r\n").as_bytes());
    let file = File::options().write(true).open(&path).unwrap();
    file.write_all_at(b"y", 1000).unwrap();
    let mut exact = io::Read::take(message.content.reader().unwrap(), message.content.size());
    assert!(io::copy(&mut exact, &mut io::sink()).is_err());
}

#[test]
fn oversized_message_is_a_loss_and_the_next_is_read() {
    let directory = Directory::new();
    let path = directory.write("big", format!("{SEPARATOR}\n"));
    let (file, rest) = (File::options().write(true).open(&path).unwrap(), mbox(&["\nb\n"]));
    file.write_all_at(format!("\n{rest}").as_bytes(), MESSAGE_BYTES_MAX + 100)
        .unwrap();
    let contents = Contents::of(&open(&path).folders[0]);
    assert_eq!((contents.uids(), contents.losses()), (vec![2], vec![true]));
}
