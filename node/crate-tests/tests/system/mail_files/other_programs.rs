//! Reads what UW's `mailutil` and Dovecot write, and lets Dovecot read an export.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use mail_files::{ExportFormat, Format};
use mail_model::{Keyword, SystemFlags};
use nix::unistd::{User, geteuid};

use crate::mail_files::exported::{FORMATS, Mail, UID_NEXT, UID_VALIDITY, export};
use crate::mail_files::harness::{Contents, Directory, SEPARATOR, SEPARATOR_SECONDS, bytes, names, open};

/// A program with `home` as its home directory. These programs are for ordinary users, so root runs them as `nobody`.
fn command(program: &str, home: &Directory) -> Command {
    let mut command = Command::new(program);
    command
        .current_dir(home.path(""))
        .env("HOME", home.path(""))
        .env("USER", "ann")
        .env("TZ", "UTC");
    if geteuid().is_root() {
        let nobody = User::from_name("nobody").unwrap().unwrap();
        assert!(
            Command::new("chown")
                .args(["-R", "nobody"])
                .arg(home.path(""))
                .status()
                .unwrap()
                .success()
        );
        command.uid(nobody.uid.as_raw()).gid(nobody.gid.as_raw());
    }
    command
}

/// Lets Dovecot store a message in the INBOX, with these settings.
fn save_with_dovecot(home: &Directory, settings: &str, message: &str) {
    let run = home.path("run").display().to_string();
    let outside = Directory::new();
    let settings =
        format!("base_dir = {run}\nssl = no\nlog_path = /dev/stderr\nstats_writer_socket_path =\n{settings}\n");
    let settings = home.write("dovecot.conf", settings);
    let input = File::open(outside.write("message", message)).unwrap();
    let mut doveadm = command("doveadm", home);
    doveadm.arg("-c").arg(settings).args(["save", "-m", "INBOX"]);
    let output = doveadm.stdin(input).output().expect("start doveadm");
    assert!(output.status.success() && output.stderr.is_empty(), "{output:?}");
}

fn only_file_in(directory: &Path) -> PathBuf {
    fs::read_dir(directory).unwrap().next().unwrap().unwrap().path()
}

#[test]
fn compressed_maildirs_are_read_and_truncated_files_are_losses() {
    // Several blocks of LZ4.
    let lines = (0..20_000_u32).map(|number| format!("{}\r\n", number.wrapping_mul(2_654_435_761)));
    let text = format!("Subject: long\r\n\r\n{}", String::from_iter(lines));
    for format in ["gz", "bz2", "zstd", "lz4", "xz"] {
        let home = Directory::new();
        if format == "xz" {
            // Dovecot has stopped writing it. Older versions wrote what this program does.
            let xz = Command::new("xz").arg(home.write("Maildir/new/1", &text)).status();
            assert!(xz.expect("start xz").success());
            home.write("Maildir/tmp/.keep", "");
        } else {
            let settings =
                format!("mail_location = maildir:~/Maildir\nmail_plugins = zlib\nplugin {{\nzlib_save = {format}\n}}");
            save_with_dovecot(&home, &settings, &text);
        }
        let path = only_file_in(&home.path("Maildir/new"));
        let stored = fs::read(&path).unwrap();
        assert!(!stored.starts_with(b"Subject"), "{format}");
        let contents = Contents::of(&home.open().folders[0]);
        assert_eq!(contents.problems, [], "{format}");
        assert!(bytes(&contents.messages[0]) == text.as_bytes(), "{format}");
        for length in [19, stored.len() / 2, stored.len() - 1] {
            fs::write(&path, &stored[..length]).unwrap();
            let contents = Contents::of(&home.open().folders[0]);
            assert_eq!(
                (contents.messages.len(), contents.losses()),
                (0, vec![true]),
                "{format}, {length} bytes"
            );
        }
    }
}

#[test]
fn encrypted_files_are_losses_that_name_the_way_by_imap() {
    let home = Directory::new();
    let keys = "openssl ecparam -name prime256v1 -genkey | openssl pkey -pubout -out .public.pem";
    assert!(command("sh", &home).args(["-c", keys]).status().unwrap().success());
    let settings = format!(
        "mail_location = maildir:~/Maildir\nmail_plugins = mail_crypt\n\
         plugin {{\nmail_crypt_global_public_key = <{}\nmail_crypt_save_version = 2\n}}",
        home.path(".public.pem").display()
    );
    save_with_dovecot(&home, &settings, "Subject: secret\n\n");
    let contents = Contents::of(&home.open().folders[0]);
    assert_eq!((contents.messages.len(), contents.losses()), (0, vec![true]));
    let detail = &contents.problems[0].detail;
    assert!(
        detail.contains("mail_crypt") && detail.contains("holdfast import ADDRESS imaps://"),
        "{detail}"
    );
}

#[test]
fn dbox_is_a_loss_that_names_the_way_by_imap() {
    for format in ["sdbox", "mdbox"] {
        for directory in ["~", "~/store", "~/.store"] {
            let home = Directory::new();
            let text = format!("Subject: a\n\n{SEPARATOR}Subject: b\n\n");
            save_with_dovecot(&home, &format!("mail_location = {format}:{directory}"), &text);
            home.write("mbox", SEPARATOR);
            let store = home.open();
            assert_eq!(names(&store), ["mbox"]);
            let is_advice = |detail: &str| detail.contains(&format!("= {format}:")) && detail.contains("imaps://");
            assert!(
                matches!(&store.problems[..], [loss] if loss.is_loss && is_advice(&loss.detail)),
                "{store:?}"
            );
        }
    }
}

/// Runs an IMAP session with the mail in the directory `mail`, and returns the responses.
fn dovecot(home: &Directory, format: ExportFormat, commands: &[&str]) -> String {
    let driver = if format == ExportFormat::Mbox {
        "mbox"
    } else {
        "maildir"
    };
    let run = home.path("run").display().to_string();
    let settings = format!(
        "mail_location = {driver}:~/mail\nbase_dir = {run}\nssl = no\nlog_path = /dev/stderr\nstats_writer_socket_path =\n"
    );
    let settings = home.write("dovecot.conf", settings);
    let mut imap = command("/usr/lib/dovecot/imap", home);
    imap.arg("-c")
        .arg(settings)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let mut imap = imap.spawn().expect("start Dovecot's imap");
    let (mut input, mut responses) = (imap.stdin.take().unwrap(), String::new());
    for command in commands.iter().chain(&["LOGOUT"]) {
        write!(input, "a {command}\r\n").unwrap();
    }
    imap.stdout.take().unwrap().read_to_string(&mut responses).unwrap();
    let output = imap.wait_with_output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    assert!(
        !responses.contains("\na NO") && !responses.contains("\na BAD"),
        "{responses}"
    );
    responses
}

#[test]
fn dovecot_shows_the_numbers_of_an_export() {
    let text = format!("A: 1\r\n\r\n{}\r\nend", SEPARATOR.trim_end());
    let mut mail = Mail::new(7, &text);
    mail.flags.system = SystemFlags::SEEN | SystemFlags::FLAGGED;
    mail.flags.add_keyword(Keyword::new("work").unwrap());
    (mail.date.utc_seconds, mail.date.offset_minutes) = (SEPARATOR_SECONDS, 90);
    let mut first = Mail::new(3, "B: 2\r\n\r\n");
    (first.date.utc_seconds, first.date.offset_minutes) = (SEPARATOR_SECONDS + 1, -300);
    let mails = vec![first, mail];
    let folders = ["INBOX", "v1.2", "A/Büro"].map(|name| (name.to_owned(), mails.clone()));
    for format in FORMATS {
        let home = Directory::new();
        export(&home.path("mail"), format, &folders);
        let names = match format {
            ExportFormat::Maildir => ["INBOX", "\"v1\\\\2e2\"", "A.B&APw-ro"],
            ExportFormat::Mbox => ["INBOX", "v1.2", "A/B&APw-ro"],
        };
        for name in names {
            let fetch = "FETCH 1:2 (UID FLAGS INTERNALDATE BODY.PEEK[])";
            let responses = dovecot(&home, format, &["LSUB \"\" *", &format!("EXAMINE {name}"), fetch]);
            let expected = [
                "B&APw-ro\r\n",
                "* 2 EXISTS",
                "UID 3 FLAGS () INTERNALDATE \"05-Jan-2015 10:00:01 +0000\"",
                &format!("[UIDVALIDITY {UID_VALIDITY}]"),
                &format!("[UIDNEXT {UID_NEXT}]"),
                "UID 7 FLAGS (\\Flagged \\Seen work) INTERNALDATE \"05-Jan-2015 10:00:00 +0000\"",
                &format!("{{{}}}\r\n{text})", text.len()),
            ];
            let responses = responses.replace(" \\Recent", "").replace("\\Recent", "");
            assert!(
                expected.iter().all(|part| responses.contains(part)),
                "{format:?}: {responses}"
            );
        }
    }
}

#[test]
fn files_of_dovecot_are_read() {
    let text = "A: 1\r\n\r\nFrom here\r\n";
    let append = format!(
        "APPEND Work (\\Seen todo) \"05-Jan-2015 10:00:00 +0000\" {{{}+}}\r\n{text}",
        text.len()
    );
    let commands = [
        "CREATE Work",
        &append,
        &append,
        "SELECT Work",
        "STORE 1 +FLAGS \\Deleted",
        "EXPUNGE",
    ];
    for format in FORMATS {
        let home = Directory::new();
        let responses = dovecot(&home, format, &commands);
        let store = open(&home.path("mail"));
        assert!(store.ignored.is_empty(), "{:?}", store.ignored);
        let contents = Contents::of(store.folders.last().unwrap());
        assert_eq!(contents.summary(), [format!("2 (\\Seen todo) {text}")]);
        assert_eq!(contents.messages[0].date.utc_seconds, SEPARATOR_SECONDS);
        assert!(responses.contains(&format!("[UIDVALIDITY {}]", contents.uid_validity.unwrap())));
    }
}

#[test]
fn files_of_mailutil_are_read() {
    let home = Directory::new();
    let first = "A: 1\nX-IMAPbase: 7 2 work\nStatus: RO\nX-Status: F\nX-Keywords: work\nX-UID: 1\n\na\n";
    home.write(
        "box",
        format!("{SEPARATOR}{first}\n{SEPARATOR}A: 2\nStatus: O\nX-UID: 2\n\n>From b\n\n"),
    );
    // The copies are numbered from 2, because `-kwcopy` uses up a UID to create the keywords.
    let expected = [
        "2 (\\Flagged \\Seen work) A: 1\r\n\r\na\r\n",
        "3 () A: 2\r\n\r\n>From b\r\n",
    ];
    for driver in ["mbx", "mix", "unix"] {
        // It takes only names that are relative to the home directory.
        let arguments = ["copy", "-kwcopy", "box", &format!("#driver.{driver}/{driver}")];
        let output = command("mailutil", &home).args(arguments).output();
        assert!(
            output.as_ref().is_ok_and(|output| output.status.success()),
            "{output:?}"
        );
    }
    let store = home.open();
    assert_eq!(names(&store), ["box", "mbx", "mix", "unix"]);
    for (folder, format) in store.folders[1..].iter().zip([Format::Mbx, Format::Mix, Format::Mbox]) {
        let contents = Contents::of(folder);
        assert_eq!(folder.format, format);
        assert_eq!(contents.summary(), expected);
        assert!(contents.uid_validity.is_some() && contents.problems.is_empty());
    }
}
