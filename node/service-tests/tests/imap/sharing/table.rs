//! Tries every command with every right (RFC 4314, section 4).

use mail_model::Rights;

use self::Sign::{Changes, Shows, Succeeds};
use super::{Fixture, OWNER, READER, THIRD, expand, log_in};

/// What shows that a command was allowed.
#[derive(Clone, Copy, PartialEq)]
enum Sign {
    /// The tagged reply is OK.
    Succeeds,
    /// The answer has this text.
    Shows(&'static str),
    /// The owner sees a change. No other command may cause one.
    Changes,
}

/// A command, the rights on `~/f` that it needs, and its sign. `|` separates alternative sets of rights.
type Row = (&'static str, &'static str, Sign);

/// `~/f` has two messages, and the second has `\Deleted`. The reader has all rights on `~/Open`, which has one message.
const UNSELECTED: &[Row] = &[
    ("CAPABILITY", "", Succeeds),
    ("NAMESPACE", "", Succeeds),
    ("ID NIL", "", Succeeds),
    ("ENABLE QRESYNC", "", Succeeds),
    ("COMPRESS DEFLATE", "", Succeeds),
    ("LOGOUT", "", Succeeds),
    ("STARTTLS", "", Shows("tag BAD")),
    ("LOGIN user1@demo.test demo", "", Shows("tag BAD")),
    ("AUTHENTICATE PLAIN", "", Shows("tag BAD")),
    ("SETQUOTA ~ (STORAGE 1)", "", Shows("[NOPERM]")),
    // Only a reader of the whole account sees its usage.
    ("GETQUOTA ~", "", Shows("\" ()")),
    ("GETQUOTAROOT ~/f", "", Shows("/f\n")),
    ("SELECT ~/f", "r", Succeeds),
    ("SELECT ~/f", "rs|rw|ri|rt|re", Shows("[READ-WRITE]")),
    ("SELECT ~/f", "rw", Shows("\\*)]")),
    ("EXAMINE ~/f", "r", Succeeds),
    ("STATUS ~/f (MESSAGES)", "r", Succeeds),
    ("LIST \"\" *", "l", Shows("/f\n")),
    ("LIST \"\" ~/f RETURN (STATUS (MESSAGES))", "lr", Shows("* STATUS")),
    ("LIST \"\" ~/f RETURN (MYRIGHTS)", "l", Shows("* MYRIGHTS")),
    ("LSUB \"\" *", "l", Shows("/f\n")),
    ("SUBSCRIBE ~/f", "l|r|i|k|x|a", Succeeds),
    ("UNSUBSCRIBE ~/f/missing", "", Succeeds),
    ("ESEARCH IN (subtree ~) SUBJECT secret", "lr", Shows("/f UIDVALIDITY")),
    (
        "UID ESEARCH IN (subscribed) SUBJECT secret",
        "lr",
        Shows("/f UIDVALIDITY"),
    ),
    (
        "NOTIFY SET STATUS (subtree ~ (MessageNew MessageExpunge))",
        "lr",
        Shows("/f (MESSAGES"),
    ),
    ("GETMETADATA ~/f /shared/comment", "lr|ls|lw|li", Shows("\"note\"")),
    ("SETMETADATA ~/f (/shared/comment \"new\")", "lw", Changes),
    ("MYRIGHTS ~/f", "l|r|i|k|x|a", Succeeds),
    ("GETACL ~/f", "a", Succeeds),
    ("LISTRIGHTS ~/f anyone", "a", Succeeds),
    ("SETACL ~/f user3@demo.test +r", "ar", Changes),
    ("DELETEACL ~/f user3@demo.test", "a", Changes),
    ("APPEND ~/f {1+}\r\nx", "i", Changes),
    ("APPEND ~/f {1+}\r\nx", "ir", Shows("APPENDUID")),
    ("CREATE ~/f/new", "k", Changes),
    ("DELETE ~/f", "x", Changes),
    ("RENAME ~/f ~/Open/f", "x", Changes),
];

/// After `SELECT ~/f`.
const SELECTED: &[Row] = &[
    ("NOOP", "", Succeeds),
    ("IDLE\r\nDONE", "", Succeeds),
    ("CHECK", "r", Succeeds),
    ("UNSELECT", "r", Succeeds),
    ("FETCH 1 BODY.PEEK[]", "r", Shows("secret")),
    ("UID FETCH 1 BODY[]", "rs", Changes),
    ("SEARCH TEXT secret", "r", Succeeds),
    ("UID SEARCH ALL", "r", Succeeds),
    ("SORT (DATE) UTF-8 ALL", "r", Succeeds),
    ("UID SORT (DATE) UTF-8 ALL", "r", Succeeds),
    ("THREAD REFS UTF-8 ALL", "r", Succeeds),
    ("UID THREAD REFS UTF-8 ALL", "r", Succeeds),
    ("ESEARCH IN (selected) ALL", "r", Shows("* ESEARCH")),
    ("STORE 1 +FLAGS (\\Seen)", "rs", Changes),
    ("STORE 1 +FLAGS (\\Flagged word)", "rw", Changes),
    ("STORE 2 FLAGS ()", "rt", Changes),
    (
        "UID STORE 1 (UNCHANGEDSINCE 999999999) +FLAGS (\\Deleted)",
        "rt",
        Changes,
    ),
    ("EXPUNGE", "re", Changes),
    ("UID EXPUNGE 2", "re", Changes),
    ("CLOSE", "re", Changes),
    ("COPY 1 Trash", "r", Succeeds),
    ("UID COPY 1 ~/f", "ri", Changes),
    ("MOVE 1 Trash", "rte", Changes),
    ("UID MOVE 1 Trash", "rte", Changes),
];

/// After selecting a mailbox in which the reader may do everything.
const WITH_SOURCE: &[(&str, Row)] = &[
    ("INBOX", ("COPY 1 ~/f", "i", Changes)),
    ("INBOX", ("COPY 1 ~/f", "ir", Shows("COPYUID"))),
    ("~/Open", ("COPY 1 ~/f", "i", Changes)),
];

fn rows() -> impl Iterator<Item = (Option<&'static str>, Row)> {
    let unselected = UNSELECTED.iter().map(|row| (None, *row));
    let selected = SELECTED.iter().map(|row| (Some("~/f"), *row));
    let with_source = WITH_SOURCE.iter().map(|(source, row)| (Some(*source), *row));
    unselected.chain(selected).chain(with_source)
}

/// Reads the verbs from the parser's source, so that a new command fails this test until it has a row.
#[test]
fn every_command_has_a_row() {
    let source = include_str!("../../../../crates/protocols/imap-wire/src/command/mod.rs");
    let (plain, after_uid) = source.split_once("fn read_uid(").unwrap();
    let verbs = |text: &'static str| {
        let arms = text
            .lines()
            .filter_map(|line| line.trim().strip_prefix('"')?.split_once("\" =>"));
        Vec::from_iter(arms.map(|(verb, _)| verb.to_owned()))
    };
    let mut all = verbs(plain);
    all.extend(verbs(after_uid).iter().map(|verb| format!("UID {verb}")));
    all.extend(["APPEND", "SETMETADATA"].map(str::to_owned));
    assert!(all.len() > 50, "{all:?}");
    let has_row = |verb: &String| {
        rows().any(|(_, (command, ..))| {
            command
                .strip_prefix(verb.as_str())
                .is_some_and(|rest| !rest.starts_with(char::is_alphabetic))
        })
    };
    all.retain(|verb| !has_row(verb));
    assert!(all.is_empty(), "these commands have no row: {all:?}");
}

impl Fixture {
    /// Makes `f` as the table describes it, and returns what the owner then sees.
    async fn reset_folder(&mut self, rights: Rights) -> Vec<String> {
        for name in ["f/new", "f", "Open/f"] {
            self.owner.answer(&format!("DELETE {name}")).await;
        }
        self.prepare(&[
            "CREATE f",
            "APPEND f {19+}\r\nSubject: secret\r\n\r\n (\\Deleted) {1+}\r\nx",
            "SETMETADATA f (/shared/comment \"note\")",
            &format!("SETACL f {THIRD} l"),
            &format!("SETACL f {READER} \"{rights}\""),
        ])
        .await;
        self.owners_view().await
    }

    async fn owners_view(&mut self) -> Vec<String> {
        let mut lines = Vec::new();
        for command in [
            "LIST \"\" *f* RETURN (METADATA (/shared/comment))",
            "GETACL f",
            "EXAMINE f",
            "FETCH 1:* FLAGS",
            "UNSELECT",
        ] {
            lines.extend(self.owner.answer(command).await);
        }
        lines
    }
}

/// Returns the answer to a command in a new session of the reader.
async fn answer(fixture: &Fixture, selected: Option<&str>, command: &str) -> String {
    let mut reader = log_in(&fixture.node.services, READER).await;
    if let Some(name) = selected {
        reader.answer(&expand(&format!("SELECT {name}"))).await;
    }
    reader.answer(&expand(command)).await.join("\n")
}

async fn assert_table_holds(sets: impl IntoIterator<Item = Rights>) {
    let mut fixture = Fixture::new().await;
    fixture.account(OWNER).await.set_quota(Some(1 << 30)).await.unwrap();
    let grants = [READER, THIRD].map(|grantee| format!("SETACL Open {grantee} lrswikxtea"));
    fixture
        .prepare(&["CREATE Open", "APPEND Open {1+}\r\nx", &grants[0], &grants[1]])
        .await;
    fixture.read("APPEND INBOX {1+}\r\nx").await;
    let mut mismatches = Vec::new();
    for rights in sets {
        let mut before = fixture.reset_folder(rights).await;
        for (selected, (command, needs, sign)) in rows() {
            let is_allowed = needs
                .split('|')
                .any(|set| rights.contains(Rights::from_letters(set).unwrap()));
            let answer = answer(&fixture, selected, command).await;
            let has_changed = fixture.owners_view().await != before;
            let was_allowed = match sign {
                Succeeds => answer.contains("tag OK"),
                Shows(text) => answer.contains(text),
                Changes => has_changed,
            };
            // The rows that look for the new UIDs add a message too.
            let may_change = sign == Changes || matches!(sign, Shows("APPENDUID" | "COPYUID"));
            let leaks = answer.contains("secret") && !rights.contains(Rights::READ);
            if was_allowed != is_allowed || (has_changed && !may_change) || leaks {
                mismatches.push(format!("{rights:?}, {command:?}, changed: {has_changed}\n{answer}"));
            }
            if has_changed {
                before = fixture.reset_folder(rights).await;
            }
        }
    }
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n\n"));
}

#[tokio::test]
async fn rfc4314_4_each_right_alone_allows_only_its_commands() {
    assert_table_holds(
        Rights::LETTERS
            .map(|(_, right)| right)
            .into_iter()
            .chain([Rights::NONE]),
    )
    .await;
}

#[tokio::test]
async fn rfc4314_4_each_right_beside_read_allows_only_its_commands() {
    let others = Rights::LETTERS.into_iter().filter(|(_, right)| *right != Rights::READ);
    assert_table_holds(others.map(|(_, right)| right | Rights::READ)).await;
}

#[tokio::test]
async fn rfc4314_4_each_missing_right_forbids_only_its_commands() {
    assert_table_holds(
        Rights::LETTERS
            .map(|(_, right)| Rights::ALL - right)
            .into_iter()
            .chain([Rights::ALL]),
    )
    .await;
}
