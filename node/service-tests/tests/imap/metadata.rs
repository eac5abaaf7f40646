//! METADATA (RFC 5464), with `/private/specialuse` (RFC 6154) and LIST-METADATA (RFC 9590).

use mail_model::Level;
use mail_model::limits::{ENTRIES_PER_MAILBOX, ENTRY_VALUE_BYTES_MAX};

use super::condstore::Fixture;

/// Runs a transcript, and then the store's consistency check.
async fn run(setup_commands: &[&str], script: &str) {
    let mut fixture = Fixture::new().await;
    fixture.run(setup_commands, script).await;
    fixture.cluster.check(fixture.account.group(), &[fixture.account.id()]);
}

#[tokio::test]
async fn rfc5464_1_metadata_is_offered_once_the_group_has_the_level() {
    let mut fixture = Fixture::new().await;
    assert!(fixture.one.command("CAPABILITY").await[0].contains(" METADATA LIST-METADATA"));
    fixture.cluster.set_level(fixture.account.group(), Level::SCREENING);
    assert!(!fixture.one.command("CAPABILITY").await[0].contains("METADATA"));
    let script = r#"C: a GETMETADATA "" /shared/admin
        S: a NO [CANNOT] … holdfast upgrade finish
        C: b SETMETADATA INBOX (/private/comment "x")
        S: b NO [CANNOT] … holdfast upgrade finish
        C: c LIST "" % RETURN (METADATA (/private/comment))
        S: c NO [CANNOT] …"#;
    fixture.run(&[], script).await;
}

#[tokio::test]
async fn rfc5464_4_2_and_4_3_what_is_set_at_one_node_is_read_at_another() {
    let script = r#"C: a SETMETADATA inbox (/private/Comment "mine" "/shared/a b" "" /shared/gone "x")
        S: a OK …
        C= b SETMETADATA INBOX (/shared/gone NIL /shared/lines {4}\r\n
        S: + …
        C= a\r\nb /shared/nul ~{3+}\r\na\0b)\r\n
        S: b OK …
        2C: c GETMETADATA INBOX (/PRIVATE/comment "/shared/a b" /shared/gone /shared/lines /shared/nul)
        2S: * METADATA INBOX (/private/comment "mine" "/shared/a b" "" /shared/gone NIL /shared/lines {4}
        2S: a
        2S: b /shared/nul ~{3}
        2S: a…b)
        2S: c OK that is all
        2C: d GETMETADATA Sent /private/comment /shared/lines
        2S: * METADATA Sent (/private/comment NIL /shared/lines NIL)
        2S: d OK …
        C: e GETMETADATA missing /private/comment
        S: e NO [NONEXISTENT] …
        C: f SETMETADATA missing (/private/comment "x")
        S: f NO [NONEXISTENT] …"#;
    run(&[], script).await;
}

#[tokio::test]
async fn rfc5464_3_2_and_5_wrong_names_and_forms_are_bad() {
    let mut fixture = Fixture::new().await;
    for command in [
        "GETMETADATA INBOX",
        "GETMETADATA INBOX ()",
        "GETMETADATA INBOX /comment",
        "GETMETADATA INBOX /privately",
        "GETMETADATA INBOX /private/",
        "GETMETADATA INBOX /private//a",
        "GETMETADATA INBOX \"/private/*\"",
        "GETMETADATA INBOX \"/private/ä\"",
        "GETMETADATA (DEPTH 2) INBOX /private",
        "GETMETADATA (COLOR 2) INBOX /private",
        "SETMETADATA INBOX ()",
        "SETMETADATA INBOX (/private \"x\")",
        "SETMETADATA INBOX (/private/a)",
        "SETMETADATA INBOX (/private/a atom)",
        "SETMETADATA INBOX (/private/a {1+}\r\n\0)",
    ] {
        assert!(fixture.one.answer(command).await[0].starts_with("tag BAD"), "{command}");
    }
}

#[tokio::test]
async fn rfc5464_3_2_1_1_two_entries_of_the_server_are_read_only() {
    let script = r#"C: a SETMETADATA "" (/private/devicetoken "t" /shared/vendor/a/b "c")
        S: a OK …
        C: b SETMETADATA "" (/private/devicetoken NIL /shared/admin "tel:1")
        S: b NO [NOPERM] …
        C: c SETMETADATA "" (/shared/comment NIL)
        S: c NO [NOPERM] …
        2C: d GETMETADATA "" (/shared/comment /private/devicetoken)
        2S: * METADATA "" (/shared/comment NIL /private/devicetoken "t")
        2S: d OK …
        2C: e GETMETADATA (DEPTH infinity) "" /shared
        2S: * METADATA "" (/shared/vendor/a/b "c" /shared/admin "mailto:postmaster@demo.test")"#;
    run(&[], script).await;
}

#[tokio::test]
async fn rfc5464_4_2_1_and_4_2_2_maxsize_and_depth_choose_among_entries() {
    let set = r#"SETMETADATA INBOX (/shared/a "1" /shared/a/b "22" /shared/a/b/c "4444" /shared/ab "333")"#;
    let script = r#"C: a GETMETADATA (DEPTH 0) INBOX /shared/a
        S: * METADATA INBOX (/shared/a "1")
        S: a OK that is all
        C: b GETMETADATA INBOX (DEPTH 1) (/shared/a)
        S: * METADATA INBOX (/shared/a "1" /shared/a/b "22")
        S: b OK that is all
        C: c GETMETADATA (MAXSIZE 2 depth INFINITY) INBOX (/shared /shared/a /private)
        S: * METADATA INBOX (/shared/a "1" /shared/a/b "22")
        S: c OK [METADATA LONGENTRIES 4] …
        C: d GETMETADATA (MAXSIZE 0) INBOX /shared/ab
        S: d OK [METADATA LONGENTRIES 3] …"#;
    run(&[set], script).await;
}

#[tokio::test]
async fn rfc5464_4_1_rename_moves_entries_and_copies_those_of_inbox() {
    let setup_commands = [
        "CREATE a/b",
        r#"SETMETADATA a (/shared/x "a")"#,
        r#"SETMETADATA a/b (/shared/x "b")"#,
        r#"SETMETADATA INBOX (/shared/x "in")"#,
        "RENAME a c",
        "RENAME INBOX old",
        "CREATE a",
    ];
    let script = r#"C: a LIST "" (INBOX a c* old) RETURN (METADATA (/shared/x))
        S: * LIST (…) "/" INBOX
        S: * METADATA INBOX (/shared/x "in")
        S: * LIST (…) "/" a
        S: * METADATA a (/shared/x NIL)
        S: * LIST (…) "/" c
        S: * METADATA c (/shared/x "a")
        S: * LIST (…) "/" c/b
        S: * METADATA c/b (/shared/x "b")
        S: * LIST (…) "/" old
        S: * METADATA old (/shared/x "in")
        S: a OK …
        C: b DELETE c
        S: b OK …
        C: c SETMETADATA c (/shared/y "on a name that only holds another")
        S: c OK …
        C: d GETMETADATA c /shared/x
        S: * METADATA c (/shared/x NIL)
        S: d OK …
        C: e DELETE c/b
        S: e OK …
        C: f LIST "" % RETURN (METADATA ())
        S: f BAD …"#;
    run(&setup_commands, script).await;
}

#[tokio::test]
async fn rfc5464_4_3_limits_refuse_the_whole_command() {
    let mut fixture = Fixture::new().await;
    let set = |numbers: std::ops::Range<usize>, value: &str| {
        let entries: Vec<_> = numbers.map(|number| format!("/shared/{number} {value}")).collect();
        format!("SETMETADATA INBOX ({})", entries.join(" "))
    };
    let literal = |octets: usize| format!("{{{octets}+}}\r\n{}", "x".repeat(octets));
    let largest = literal(ENTRY_VALUE_BYTES_MAX);
    fixture.one.command(&set(0..ENTRIES_PER_MAILBOX, "\"\"")).await;
    for (command, code) in [
        (
            set(0..1, &literal(ENTRY_VALUE_BYTES_MAX + 1)),
            "METADATA MAXSIZE 131072",
        ),
        (
            "SETMETADATA INBOX (/shared/0 {131073}".to_owned(),
            "METADATA MAXSIZE 131072",
        ),
        (set(0..5, &largest), "LIMIT"),
        (set(1..ENTRIES_PER_MAILBOX + 1, "\"new\""), "METADATA TOOMANY"),
        (set(0..ENTRIES_PER_MAILBOX + 1, "NIL"), "METADATA TOOMANY"),
        (format!("GETMETADATA INBOX /shared/{}", "x".repeat(256)), "LIMIT"),
    ] {
        let answer = fixture.one.answer(&command).await;
        assert!(answer[0].starts_with(&format!("tag NO [{code}]")), "{answer:?}");
    }
    let unchanged = fixture.one.command("GETMETADATA INBOX (/shared/0 /shared/1)").await;
    assert_eq!(unchanged[0], r#"* METADATA INBOX (/shared/0 "" /shared/1 "")"#);
    // More than one page of values.
    for first in [0, 3, 6] {
        fixture.one.command(&set(first..first + 3, &largest)).await;
    }
    let response = fixture
        .one
        .command("GETMETADATA (DEPTH 1) INBOX /shared")
        .await
        .concat();
    let count = |text: &str| response.matches(text).count();
    assert_eq!(
        (count("/shared/"), count("x")),
        (ENTRIES_PER_MAILBOX, 9 * ENTRY_VALUE_BYTES_MAX)
    );
}

#[tokio::test]
async fn rfc6154_4_specialuse_shows_and_sets_the_uses() {
    let script = r#"C: a SETMETADATA mine (/private/specialuse "\\sent \\Drafts")
        S: a OK …
        C: b GETMETADATA Sent /private/specialuse
        S: * METADATA Sent (/private/specialuse NIL)
        S: b OK …
        C: c SETMETADATA mine (/private/specialuse "\\All")
        S: c NO [USEATTR] …
        C: d SETMETADATA Trash (/private/comment "x" /private/specialuse NIL)
        S: d NO [USEATTR] the mailbox has a special use by its name…
        C: e LIST "" (Trash mine) RETURN (METADATA (/private/specialuse /private/comment))
        S: * LIST (\HasNoChildren \Trash) "/" Trash
        S: * METADATA Trash (/private/specialuse "\\Trash" /private/comment NIL)
        S: * LIST (\HasNoChildren \Drafts \Sent) "/" mine
        S: * METADATA mine (/private/specialuse "\\Drafts \\Sent" /private/comment NIL)
        S: e OK …
        C: f SETMETADATA mine (/private/specialuse NIL)
        S: f OK …
        C: g GETMETADATA (DEPTH 1) Sent /private
        S: * METADATA Sent (/private/specialuse "\\Sent")"#;
    run(&["CREATE mine"], script).await;
}
