//! Which files of a directory are folders, what they are called, and what is never opened.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::symlink;

use mail_files::{Content, Folder, FolderReader, FolderWriter, OpenError, ReadOptions};
use nix::sys::stat::Mode;
use nix::unistd::mkfifo;

use crate::mail_files::harness::{Contents, Directory, SEPARATOR, names, open, subscriptions};

#[test]
fn values_can_move_between_threads() {
    fn is_send<T: Send + 'static>() {}
    fn is_shared<T: Clone + Send + Sync>() {}
    is_send::<(Content, FolderReader, FolderWriter)>();
    is_shared::<Folder>();
}

#[test]
fn home_may_mix_formats_and_unrelated_files() {
    let home = Directory::new();
    home.write("Maildir/cur/1", "a");
    home.write("mail/Empty", "");
    home.write(OsStr::from_bytes(b"mail/B\xfcro"), SEPARATOR);
    home.write("mbox", SEPARATOR);
    let unrelated = [".profile", "backup.gz", "empty", "notes/letter"].map(|name| home.write(name, ""));
    home.write("backup.gz", b"\x1f\x8b");
    home.write("notes/letter", "From here on\n");
    let store = home.open();
    assert_eq!(names(&store), ["INBOX", "Büro", "Empty", "mbox"]);
    assert_eq!(store.ignored, unrelated);
    assert_eq!((store.problems, store.subscriptions), (vec![], None));
}

#[test]
fn names_keep_the_prefix_that_uw_showed() {
    let home = Directory::new();
    home.write("mail/Sent", SEPARATOR);
    home.write(".mailboxlist", "mail/Sent\n");
    let store = home.open();
    assert_eq!(names(&store), ["mail/Sent"]);
    assert_eq!(subscriptions(&store), ["mail/Sent"]);
}

#[test]
fn spool_file_is_the_inbox_and_another_inbox_is_renamed() {
    let directory = Directory::new();
    let spool = directory.write("spool", SEPARATOR);
    directory.write("ann/INBOX", SEPARATOR);
    symlink(&spool, directory.path("ann/link")).unwrap();
    let options = ReadOptions {
        inbox: Some(spool.clone()),
        ..ReadOptions::default()
    };
    let store = mail_files::open(&directory.path("ann"), &options).unwrap();
    assert_eq!(names(&store), ["INBOX", "INBOX (2)"]);
    assert_eq!(store.folders[0].path, spool);
    assert!(matches!(&store.problems[..], [note] if !note.is_loss));
}

#[test]
fn files_that_cannot_be_imported_say_why() {
    let directory = Directory::new();
    let error = |name, content: &[u8]| mail_files::open(&directory.write(name, content), &ReadOptions::default());
    assert!(matches!(error("text", b"hello"), Err(OpenError::UnknownFormat { .. })));
    assert!(error("old.gz", b"\x1f\x8b").unwrap_err().to_string().contains("gzip"));
    assert!(matches!(&directory.open().problems[..], [loss] if loss.is_loss && loss.detail.contains("gzip")));
}

#[test]
fn links_out_of_the_tree_loops_and_fifos_are_not_read() {
    let directory = Directory::new();
    let secret = directory.write("bob/cur/1", SEPARATOR);
    directory.write("ann/cur/1", "A: own");
    symlink(&secret, directory.path("ann/cur/2")).unwrap();
    symlink(&secret, directory.path("ann/file")).unwrap();
    symlink("../bob", directory.path("ann/.Bob")).unwrap();
    symlink(".", directory.path("ann/loop")).unwrap();
    mkfifo(&directory.path("ann/fifo"), Mode::S_IRWXU).unwrap();
    mkfifo(&directory.path("ann/cur/3"), Mode::S_IRWXU).unwrap();
    let store = open(&directory.path("ann"));
    assert_eq!(names(&store), ["INBOX"]);
    assert_eq!(store.ignored, [directory.path("ann/fifo")]);
    let losses: Vec<_> = store.problems.iter().map(|problem| problem.is_loss).collect();
    assert_eq!(losses, [true, true, false]);
    let contents = Contents::of(&store.folders[0]);
    assert_eq!(contents.summary(), ["1 () A: own"]);
    assert_eq!(contents.losses(), [true, true]);
}

#[test]
fn directory_that_becomes_a_link_after_the_search_is_not_read() {
    for replaced in ["ann", "ann/Work"] {
        let directory = Directory::new();
        directory.write("ann/Work/Old", SEPARATOR);
        directory.write("bob/Work/Old", SEPARATOR);
        let store = open(&directory.path("ann"));
        fs::rename(directory.path(replaced), directory.path("moved")).unwrap();
        symlink(directory.path(replaced.replace("ann", "bob")), directory.path(replaced)).unwrap();
        assert!(store.folders[0].read().is_err());
    }
}

#[test]
fn mail_in_other_formats_is_a_loss_with_advice() {
    for (name, content, word) in [
        ("spool/user/ann/12.", "Return-Path: <>\r\n", "Cyrus"),
        (".spool/cyrus.header", "", "Cyrus"),
        ("Mail/inbox/12", "Return-Path: <>\n", "packf"),
        ("Tax.mbox/Messages/12.emlx", "120\n", "Export Mailbox"),
        ("Maildir/.Work/new/1.a", "From: ann\n", "cur"),
        ("old.pst", "!BDN", "readpst"),
    ] {
        let home = Directory::new();
        home.write("Maildir/cur/1", "");
        home.write(name, content);
        let others = ["notes/12", "notes/13."].map(|name| home.write(name, "Note: some text\n"));
        let store = home.open();
        assert!(
            matches!(&store.problems[..], [loss] if loss.is_loss && loss.detail.contains(word)),
            "{name}"
        );
        assert_eq!(
            (names(&store), store.ignored),
            (vec!["INBOX".to_owned()], others.to_vec())
        );
    }
}

#[test]
fn directories_of_apple_mail_are_folders() {
    let directory = Directory::new();
    for folder in ["INBOX.mbox", "Tax.mbox", "Tax/2020.mbox"] {
        directory.write(format!("{folder}/mbox"), SEPARATOR);
        directory.write(format!("{folder}/table_of_contents"), b"\0\x0d\xbb\xa0");
    }
    let store = directory.open();
    assert_eq!(names(&store), ["INBOX", "Tax", "Tax/2020"]);
    assert_eq!((store.problems, store.ignored), (vec![], vec![]));
    for path in ["Tax.mbox", "Tax.mbox/mbox"] {
        assert_eq!(names(&open(&directory.path(path))), ["Tax"]);
    }
    directory.write("Big.partial.mbox/mbox", SEPARATOR);
    assert!(matches!(&directory.open().problems[..], [loss] if loss.is_loss));
}

#[test]
fn hidden_directory_in_a_mail_directory_has_folders_if_it_has_mail() {
    let home = Directory::new();
    home.write("mail/.archive/2019", SEPARATOR);
    home.write("mail/.index/empty", "");
    home.write(".vacation.msg", "From: ann\nSubject: away\n\n");
    let store = home.open();
    assert_eq!(names(&store), [".archive/2019"]);
    assert_eq!(
        store.ignored,
        [".vacation.msg", "mail/.index"].map(|name| home.path(name))
    );
    assert_eq!(store.problems, []);
}

#[test]
fn mail_that_no_folder_has_is_a_loss_wherever_it_is() {
    let message = "From: ann\nSubject: hi\n\ntext\n";
    let mbox = format!("{SEPARATOR}{message}");
    let files: [(&str, Vec<u8>); 11] = [
        ("Maildir/1600000001.M2.host", message.into()),
        ("Maildir/cur/.2", message.into()),
        ("mail/saved/msg.AbC", message.into()),
        ("mail/dovecot-question", message.into()),
        ("mail/mmdf", format!("\x01\x01\x01\x01\n{message}").into()),
        (
            "mail/tenex",
            format!(" 5-Jan-2015 10:00:00 +0000,28;000000000000\n{message}").into(),
        ),
        ("mail/zeroed", format!("{}\n{mbox}", "\0".repeat(20_000)).into()),
        (".client/local/Saved", mbox.clone().into()),
        ("archive/2019.zst", zstd::encode_all(mbox.as_bytes(), 1).unwrap()),
        ("mail/.2019.zst", zstd::encode_all(mbox.as_bytes(), 1).unwrap()),
        ("old.zip", [&b"PK\x03\x04"[..], &[0; 22], b"\x05\0\0\0a.eml"].concat()),
    ];
    for (name, content) in files {
        let home = Directory::new();
        home.write("Maildir/cur/1", message);
        let path = home.write(name, content);
        let problems = home.open().problems;
        assert!(
            matches!(&problems[..], [loss] if loss.is_loss && loss.path == path),
            "{name}: {problems:?}"
        );
    }
}

#[test]
fn hidden_link_out_of_the_tree_is_a_loss_only_where_a_server_would_show_it() {
    for (link, is_loss) in [("mail/.archive", true), ("mail/.imap", false), (".config", false)] {
        let directory = Directory::new();
        directory.write("ann/mail/Work", SEPARATOR);
        directory.write("elsewhere/2019", SEPARATOR);
        symlink(directory.path("elsewhere"), directory.path("ann").join(link)).unwrap();
        let problems = open(&directory.path("ann")).problems;
        assert!(
            matches!(&problems[..], [only] if only.is_loss == is_loss),
            "{link}: {problems:?}"
        );
    }
}

#[test]
fn excluded_path_is_named_and_does_not_hide_the_mail_beside_it() {
    let home = Directory::new();
    for name in ["Maildir/cur/1", ".client/a", ".client/ab", "mh/1", "mh/2"] {
        home.write(name, "From: ann\nSubject: hi\n\ntext\n");
    }
    for (excluded, lost) in [
        ([".client/a", "mh/1"], &[".client/ab", "mh/2"][..]),
        ([".client/", "./mh"], &[][..]),
    ] {
        let options = ReadOptions {
            excluded_paths: vec![
                home.path(excluded[0]),
                excluded[1].into(),
                "absent".into(),
                "mh/../mh".into(),
            ],
            ..ReadOptions::default()
        };
        let problems = mail_files::open(&home.path(""), &options).unwrap().problems;
        let found = Vec::from_iter(problems.into_iter().map(|problem| (problem.path, problem.is_loss)));
        let mut expected = Vec::from(excluded.map(|name| (home.path(name), false)));
        expected.extend([("absent".into(), false), ("mh/../mh".into(), false)]);
        expected.extend(lost.iter().map(|name| (home.path(name), true)));
        assert_eq!(found, expected);
    }
}
