//! An export reads back as it was written, and says what its format cannot hold.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;

use mail_files::limits::FILE_LINE_BYTES_MAX;
use mail_files::{ExportFormat, Exporter};
use mail_model::{FlagSet, InternalDate, Keyword, SystemFlags};
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};

use crate::mail_files::exported::{FORMATS, Mail, UID_NEXT, UID_VALIDITY, export};
use crate::mail_files::harness::{Contents, Directory, SEPARATOR, bytes, names, subscriptions};

fn random_text(random: &mut StdRng) -> String {
    let (separator, long) = (SEPARATOR.replace('\n', "\r\n"), "x".repeat(FILE_LINE_BYTES_MAX - 1));
    let fields = [
        "A: 1\r\n",
        "B: 2\r\n folded\r\n",
        "X-UIDL: own\r\n",
        "X-Mozilla-Status: 0008\r\n",
    ];
    let body = ["\r\n", "\r", "\0é", "text", ">From x", "Status: R", &separator, &long];
    let mut some = |parts: &[&str], most| -> String {
        let count = random.random_range(0..=most);
        (0..count).map(|_| *parts.choose(random).unwrap()).collect()
    };
    let (header, body) = (some(&fields, 3), some(&body, 6));
    match random.random_range(0..6) {
        0 => header,
        1 => header + "Last: no line end",
        _ => format!("{header}\r\n{body}"),
    }
}

fn random_mail(random: &mut StdRng, uid: u32, is_inbox: bool, format: ExportFormat) -> Mail {
    let keywords = ["$Forwarded", "a,b"].into_iter().filter(|_| random.random());
    let keywords = keywords.map(|name| Keyword::new(name).unwrap()).collect();
    let has_zone = format == ExportFormat::Mbox;
    Mail {
        uid,
        flags: FlagSet {
            system: SystemFlags::from_bits(random.random()),
            keywords,
        },
        date: InternalDate {
            utc_seconds: random.random_range(-1_000_000..2_000_000_000),
            offset_minutes: if has_zone { 60 * random.random_range(-12..12) } else { 0 },
        },
        uidl: is_inbox.then(|| format!("u:{uid}")),
        text: random_text(random),
    }
}

fn random_folders(random: &mut StdRng, format: ExportFormat) -> Vec<(String, Vec<Mail>)> {
    let levels = "INBOX|a|a.b|..|.|cur|new|mail|Maildir|x.mbox|x.eml|a.sbd|a.lock|~|Bü&ro|\\2e|subscriptions|dovecot-uidlist|a b";
    let levels: Vec<_> = levels.split('|').collect();
    let mut names = vec!["INBOX".to_owned()];
    for _ in 0..6 {
        let (parent, level) = (names.choose(random).unwrap(), *levels.choose(random).unwrap());
        names.push(if random.random() {
            format!("{parent}/{level}")
        } else {
            level.to_owned()
        });
    }
    names.sort();
    names.dedup();
    names.shuffle(random);
    let folder = |name: String| {
        let uids: Vec<_> = (1..8).filter(|_| random.random()).collect();
        let mails = uids
            .iter()
            .map(|uid| random_mail(random, *uid, name == "INBOX", format));
        let mails = mails.collect();
        (name, mails)
    };
    names.into_iter().map(folder).collect()
}

fn read_back(contents: Contents) -> Vec<Mail> {
    assert_eq!(contents.problems, []);
    assert_eq!(
        (contents.uid_validity, contents.uid_next),
        (Some(UID_VALIDITY), UID_NEXT)
    );
    let mails = contents.messages.into_iter().map(|mut message| {
        message.flags.keywords.sort_by_key(ToString::to_string);
        Mail {
            text: String::from_utf8(bytes(&message)).unwrap(),
            uid: message.uid.get(),
            flags: message.flags,
            date: message.date,
            uidl: message.uidl,
        }
    });
    mails.collect()
}

#[test]
fn export_reads_back_unchanged() {
    for (seed, format) in (0..16).zip(FORMATS.into_iter().cycle()) {
        let directory = Directory::new();
        let folders = random_folders(&mut StdRng::seed_from_u64(seed), format);
        export(&directory.path(""), format, &folders);
        let store = directory.open();
        assert!(
            store.problems.is_empty() && store.ignored.is_empty(),
            "seed {seed}: {store:?}"
        );
        assert!(
            subscriptions(&store).iter().eq(folders.iter().map(|(name, _)| name)),
            "seed {seed}"
        );
        let mut expected = BTreeMap::from_iter(folders);
        for folder in &store.folders {
            let mails = expected.remove(&folder.name.join("/"));
            assert_eq!(
                Some(read_back(Contents::of(folder))),
                mails,
                "seed {seed}: {:?}",
                folder.name
            );
        }
        assert!(expected.is_empty(), "seed {seed}");
    }
}

#[test]
fn mbox_notes_what_it_changes() {
    let directory = Directory::new();
    let mail = Mail::new(1, "Status: RO\r\nA: 1\r\nX-UID: 9\r\n\r\nFrom a\nb");
    let notes = export(&directory.path(""), ExportFormat::Mbox, &[("A".to_owned(), vec![mail])]);
    assert_eq!(notes.len(), 3, "{notes:?}");
    assert_eq!(
        Contents::of(&directory.open().folders[0]).summary(),
        ["1 () A: 1\r\n\r\nFrom a\r\nb"]
    );
}

#[test]
fn maildir_notes_the_keywords_beyond_26() {
    let (directory, mut mail) = (Directory::new(), Mail::new(1, ""));
    mail.flags.keywords = (1..=27)
        .map(|number| Keyword::new(&format!("k{number}")).unwrap())
        .collect();
    let notes = export(
        &directory.path(""),
        ExportFormat::Maildir,
        &[("INBOX".to_owned(), vec![mail])],
    );
    assert!(matches!(&notes[..], [note] if note.ends_with(": k27")), "{notes:?}");
    assert_eq!(
        Contents::of(&directory.open().folders[0]).messages[0]
            .flags
            .keywords
            .len(),
        26
    );
}

#[test]
fn long_names_are_shortened_and_stay_distinct() {
    for format in FORMATS {
        let directory = Directory::new();
        let folders = ["INBOX".to_owned(), "ü".repeat(300), "ü".repeat(301)].map(|name| (name, Vec::new()));
        assert_eq!(export(&directory.path(""), format, &folders).len(), 2);
        let store = directory.open();
        let mut subscribed = subscriptions(&store);
        subscribed.sort();
        assert_eq!(names(&store), subscribed);
    }
}

#[test]
fn export_is_private_and_overwrites_nothing() {
    let directory = Directory::new();
    export(
        &directory.path("out"),
        ExportFormat::Mbox,
        &[("A/B".to_owned(), Vec::new())],
    );
    let mode = |name| fs::metadata(directory.path(name)).unwrap().permissions().mode() & 0o777;
    assert_eq!(["out", "out/A", "out/A/B"].map(mode), [0o700, 0o700, 0o600]);
    assert!(Exporter::create(&directory.path("out"), ExportFormat::Maildir).is_err());
}
