//! Whatever happens in hidden folders, the answers to a reader stay the same.

use cluster_directory::Read;
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use super::{Fixture, OWNER, READER, expand, log_in};

const SEEDS: u64 = 3;
const STEPS: usize = 30;

/// The names that hidden folders can get: at the top, below a visible one, beside one, and those of special uses.
const HIDDEN: [&str; 7] = [
    "Secret",
    "Secret/a",
    "Team/Secret",
    "Parent/Secret",
    "INBOX",
    "Sent",
    "Trash",
];
const MESSAGE: &str = "Message-ID: <b@x>\r\nReferences: <a@x>\r\nSubject: Re: plan\r\n\r\nplan\r\n";
const FIRST_MESSAGE: &str = "Message-ID: <a@x>\r\nSubject: plan\r\n\r\nplan\r\n";
/// Only [`MESSAGE`] connects it with the first one.
const REPLY: &str = "Message-ID: <c@x>\r\nIn-Reply-To: <b@x>\r\nSubject: other\r\n\r\nother\r\n";

/// What the reader asks. None of it changes anything.
fn probes() -> Vec<String> {
    let general = [
        "LIST \"\" * RETURN (SUBSCRIBED MYRIGHTS STATUS (MESSAGES UNSEEN UIDNEXT SIZE) METADATA (/shared/comment))",
        "LIST (SUBSCRIBED RECURSIVEMATCH) \"\" ~/%",
        "LIST (SPECIAL-USE) \"\" *",
        "LSUB \"\" *",
        "GETQUOTAROOT ~/Team",
        "GETQUOTA ~",
        "GETMETADATA (DEPTH infinity) ~/Team (/private /shared)",
        "ESEARCH IN (subtree #shared) RETURN (COUNT ALL) TEXT plan",
        "SELECT ~/Team",
        "FETCH 1:* (FLAGS EMAILID THREADID BODY.PEEK[])",
        "THREAD REFERENCES UTF-8 ALL",
        "SEARCH TEXT plan",
    ];
    let mut probes = Vec::from(general.map(str::to_owned));
    for name in HIDDEN.into_iter().chain(["Parent"]) {
        for command in [
            "STATUS ? (MESSAGES)",
            "MYRIGHTS ?",
            "GETACL ?",
            "GETMETADATA ? /shared/comment",
            "SUBSCRIBE ?",
            "APPEND ? {1+}\r\nx",
            "COPY 1 ?",
            "CREATE ?",
            "DELETE ?",
        ] {
            probes.push(command.replace('?', &format!("~/{name}")));
        }
    }
    probes.push("UNSELECT".to_owned());
    probes
}

async fn answers(fixture: &mut Fixture, probes: &[String]) -> Vec<Vec<String>> {
    let mut answers = Vec::new();
    for probe in probes {
        let mut lines = fixture.reader.answer(&expand(probe)).await;
        lines.retain(|line| !line.contains("HIGHESTMODSEQ"));
        answers.push(lines);
    }
    answers
}

/// Commands of the owner, which may fail. A folder that is created below a visible one would inherit its grants, so each is
/// created at the top and then renamed.
fn hidden_change(random: &mut SmallRng, names: &[&str]) -> Vec<String> {
    let [one, other] = [(); 2].map(|()| names[random.random_range(0..names.len())]);
    let commands = match random.random_range(0..13) {
        0 | 1 => format!("CREATE New|RENAME New {one}|DELETE New"),
        2 => format!("DELETE {one}"),
        3 => format!("RENAME {one} {other}"),
        4 | 5 => format!("APPEND {one} (word) {{{}+}}\r\n{MESSAGE}", MESSAGE.len()),
        6 => format!("EXAMINE Team|COPY 1 {one}|UNSELECT"),
        7 => format!("SELECT {one}|STORE 1 +FLAGS (\\Seen \\Deleted other)|CLOSE"),
        8 => format!("SETMETADATA {one} (/shared/comment \"x\" /private/specialuse \"\\\\Archive\")"),
        9 => format!("SETACL {one} user3@demo.test lr|SUBSCRIBE {one}|UNSUBSCRIBE Team"),
        10 => "DELETE Parent".to_owned(),
        11 => "CREATE Parent".to_owned(),
        _ => "SETMETADATA Parent (/shared/comment \"x\")|APPEND Parent {1+}\r\nx".to_owned(),
    };
    commands.split('|').map(str::to_owned).collect()
}

#[tokio::test]
async fn changes_in_hidden_folders_change_no_answer_and_send_no_notification() {
    let probes = probes();
    for seed in 0..SEEDS {
        let (mut fixture, mut random) = (Fixture::new().await, SmallRng::seed_from_u64(seed));
        fixture.account(OWNER).await.set_quota(Some(1 << 30)).await.unwrap();
        let grants = ["Team", "Parent/Child"].map(|name| format!("SETACL {name} {READER} lrswite"));
        fixture
            .prepare(&[
                "CREATE Team",
                "CREATE Parent",
                "CREATE Parent/Child",
                &grants[0],
                &grants[1],
            ])
            .await;
        fixture.owner.append("Team", FIRST_MESSAGE.as_bytes()).await;
        let mut watcher = log_in(&fixture.node.services, READER).await;
        let events = "MessageNew MessageExpunge FlagChange MailboxName SubscriptionChange MailboxMetadataChange";
        watcher
            .command(&format!("NOTIFY SET (subtree #shared ({events} ServerMetadataChange))"))
            .await;
        let expected = answers(&mut fixture, &probes).await;
        assert!(
            expected[0].iter().any(|line| line.contains("/Parent/Child")),
            "{expected:?}"
        );
        for step in 0..STEPS {
            let change = hidden_change(&mut random, &HIDDEN);
            for command in &change {
                fixture.owner.answer(command).await;
            }
            let found = answers(&mut fixture, &probes).await;
            let differences = Vec::from_iter(
                probes
                    .iter()
                    .zip(expected.iter().zip(&found))
                    .filter(|(_, (a, b))| a != b),
            );
            assert!(
                differences.is_empty(),
                "seed {seed}, step {step}, {change:?}: {differences:#?}"
            );
            assert_eq!(
                watcher.command("NOOP").await,
                ["tag OK done"],
                "seed {seed}, step {step}, {change:?}"
            );
        }
    }
}

/// The reader adds mail to `folder`, moves the folder below Team, and deletes it. Returns the answers that have no counters.
async fn answers_to_changes(fixture: &mut Fixture, folder: &str) -> Vec<String> {
    for message in [FIRST_MESSAGE, REPLY] {
        fixture
            .reader
            .append(&expand(&format!("~/{folder}")), message.as_bytes())
            .await;
    }
    fixture.read(&format!("SELECT ~/{folder}")).await;
    let of_reply = fixture.read("FETCH 2 (THREADID)").await.concat();
    let thread = of_reply.rsplit('(').next().unwrap().trim_end_matches(')');
    let search = format!("SEARCH THREADID {thread}");
    assert_eq!(fixture.read(&search).await, ["* SEARCH 2"], "{of_reply}");
    let mut answers = Vec::<String>::new();
    for command in [
        "FETCH 1:* (THREADID)",
        "FETCH 1:* (THREADID BODY.PEEK[])",
        "THREAD REFERENCES UTF-8 ALL",
        "UNSELECT",
        "RENAME ~/? ~/Team/?",
        "LIST \"\" ~/*",
        "DELETE ~/Team/?",
        "LIST \"\" ~/*",
    ] {
        answers.extend(fixture.read(&command.replace('?', folder)).await);
    }
    for command in [
        "STATUS ? (MESSAGES)",
        "MYRIGHTS ?",
        "SUBSCRIBE ?",
        "SETMETADATA ? (/shared/comment \"x\")",
        "DELETE ?",
        "RENAME ? ~/Team/Other",
    ] {
        let command = command.replace('?', &format!("~/Team/{folder}"));
        answers.extend(fixture.reader.answer(&expand(&command)).await);
    }
    answers.iter().map(|line| line.replace(folder, "?")).collect()
}

#[tokio::test]
async fn hidden_replies_and_children_change_no_answer_to_the_readers_changes() {
    let (mut fixture, mut random, mut expected) = (Fixture::new().await, SmallRng::seed_from_u64(0), None);
    fixture.prepare(&["CREATE Team", "SETACL Team user2 lrk"]).await;
    for round in 0..12 {
        let (folder, mut changes) = (format!("Work{round}"), Vec::<String>::new());
        let child = format!("{folder}/Secret");
        fixture.prepare(&[&format!("CREATE {folder}")]).await;
        if round % 2 == 1 {
            fixture.prepare(&[&format!("CREATE {child}")]).await;
            fixture.owner.append(&child, MESSAGE.as_bytes()).await;
        }
        fixture.prepare(&[&format!("SETACL {folder} {READER} lrswikxte")]).await;
        for _ in 0..round / 2 {
            changes.extend(hidden_change(
                &mut random,
                &[child.as_str(), "Secret", "INBOX", "Trash"],
            ));
        }
        for command in &changes {
            fixture.owner.answer(command).await;
        }
        let found = answers_to_changes(&mut fixture, &folder).await;
        let expected = expected.get_or_insert_with(|| found.clone());
        assert_eq!(found, *expected, "round {round}, {changes:?}");
    }
}

#[tokio::test]
async fn share_ends_with_its_last_folder_also_if_a_hidden_child_stays() {
    let mut fixture = Fixture::new().await;
    let grants = ["SETACL One user2 lr", "SETACL Two user2 lr"];
    fixture
        .prepare(&["CREATE One", "CREATE Two/Secret", grants[0], grants[1]])
        .await;
    let owner = fixture.id(OWNER).await;
    for (command, expected) in [("DELETE One", 1), ("DELETE Two", 0)] {
        fixture.prepare(&[command]).await;
        let shares = fixture.node.services.directory.given_shares(owner, Read::Fresh);
        assert_eq!(shares.await.unwrap().len(), expected, "{command}");
    }
}

#[tokio::test]
async fn account_without_a_share_answers_like_a_missing_one() {
    let mut fixture = Fixture::new().await;
    for probe in probes() {
        let existing = fixture.reader.answer(&expand(&probe)).await.join("\n");
        let missing = fixture
            .reader
            .answer(&probe.replace('~', "#shared/user9@demo.test"))
            .await;
        assert_eq!(existing, missing.join("\n").replace("user9", "user1"), "{probe}");
    }
}
