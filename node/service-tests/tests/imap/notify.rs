//! NOTIFY (RFC 5465). The first client listens, and the second client makes changes at another node.

use imap_server::limits::NOTIFIED_MESSAGES_MAX;
use mail_model::{Level, MailboxId, SpecialUse};
use mailstore::front::{Change, Freshness};
use mailstore::limits::MESSAGES_PER_APPEND;
use mailstore::testing::{Fault, name};
use replication::limits::FEED_EVENTS_MAX;

use super::condstore::Fixture;

const INBOX: MailboxId = MailboxId(1);

impl Fixture {
    async fn listening(setup_commands: &[&str], groups: &str) -> Self {
        let mut fixture = Self::new().await;
        fixture.run(setup_commands, "").await;
        fixture.one.command(&format!("NOTIFY SET {groups}")).await;
        fixture
    }

    /// Runs a command on the second client. Asserts that the first client gets these lines unsolicited, and that a NOOP returns
    /// no more.
    async fn assert_notified(&mut self, command: &str, lines: &[&str]) {
        self.two.command(command).await;
        self.assert_only_lines(lines).await;
    }

    async fn assert_only_lines(&mut self, lines: &[&str]) {
        let script: String = lines.iter().map(|line| format!("S: {line}\n")).collect();
        self.one.run(&format!("{script}C: quiet NOOP\nS: quiet OK …")).await;
    }
}

fn append(mailbox: &str) -> String {
    format!("APPEND {mailbox} {{12+}}\r\nSubject: x\r\n")
}

#[tokio::test]
async fn rfc5465_3_1_wrong_commands_leave_the_last_one_in_force() {
    let mut fixture = Fixture::listening(&[], "(personal (MailboxName))").await;
    for arguments in [
        "",
        "SET",
        "SET STATUS",
        "NONE (personal NONE)",
        "SET (personal ())",
        "SET (others (MailboxName))",
        "SET (subtree (MailboxName))",
        "SET (personal (MessageNew))",
        "SET (personal (MessageExpunge))",
        "SET (personal (FlagChange))",
        "SET (personal (MessageNew (UID) MessageExpunge))",
        "SET (selected (MessageNew (COLOR) MessageExpunge))",
        "SET (selected (MailboxName))",
        "SET (selected NONE) (selected-delayed NONE)",
    ] {
        let answer = fixture.one.answer(&format!("NOTIFY {arguments}")).await;
        assert!(answer[0].starts_with("tag BAD"), "{arguments}: {answer:?}");
    }
    let script = "C: a NOTIFY SET (personal (MessageNew MessageExpunge AnnotationChange))
        S: a NO [BADEVENT (MessageNew MessageExpunge FlagChange MailboxName SubscriptionChange MailboxMetadataChange ServerMetadataChange)] …";
    fixture.run(&[], script).await;
    fixture.cluster.set_level(fixture.account.group(), Level::SCREENING);
    let script = "C: b NOTIFY SET (personal (ServerMetadataChange))
        S: b NO [BADEVENT (MessageNew … SubscriptionChange)] … holdfast upgrade finish";
    fixture.run(&[], script).await;
    fixture
        .assert_notified("CREATE a", &[r#"* LIST (\HasNoChildren) "/" a"#])
        .await;
}

#[tokio::test]
async fn rfc5465_3_1_set_is_a_noop_and_status_names_the_other_mailboxes() {
    let script = r#"2C: a STORE 1 +FLAGS.SILENT (\Seen)
        2S: a OK …
        C: b NOTIFY SET STATUS (inboxes (MessageNew MessageExpunge)) (mailboxes (Sent missing "*") (FlagChange MessageNew MessageExpunge))
        S: * STATUS Junk (MESSAGES 0 UIDNEXT 1 UIDVALIDITY …)
        S: * STATUS Sent (MESSAGES 0 UIDNEXT 1 UIDVALIDITY … UNSEEN 0 HIGHESTMODSEQ 1)
        S: * 1 FETCH (UID 1 FLAGS (\Seen))
        S: b OK …"#;
    Fixture::new().await.run(&["SELECT INBOX"], script).await;
}

#[tokio::test]
async fn rfc5465_3_1_and_4_none_applies_to_noop_and_idle_until_next_set() {
    let mut fixture = Fixture::listening(&["SELECT INBOX"], "(personal (MailboxName))").await;
    fixture.one.command("NOTIFY NONE").await;
    fixture.assert_notified("CREATE a", &[]).await;
    fixture.assert_notified("MOVE 1 a", &[]).await;
    let script = "C: a IDLE\nS: + …\nC: DONE\nS: a OK …\nC: b NOTIFY SET (selected NONE)\nS: * 1 EXPUNGE\nS: b OK …";
    fixture.run(&[], script).await;
}

#[tokio::test]
async fn rfc5465_5_2_new_messages_come_with_their_items_and_stay_unseen() {
    let groups = "(selected (MessageNew (FLAGS BODY[HEADER.FIELDS (Subject)]<0.7>) MessageExpunge))";
    let mut fixture = Fixture::listening(&["ENABLE IMAP4rev2"], groups).await;
    fixture.one.command("SELECT INBOX").await;
    let fetch = "* 5 FETCH (UID 5 FLAGS () BODY[HEADER.FIELDS (Subject)]<0> {7}";
    fixture
        .assert_notified(&append("INBOX"), &["* 5 EXISTS", fetch, "Subject)"])
        .await;
    assert_eq!(fixture.two.command("SEARCH SEEN").await[0], "* SEARCH");
    fixture.assert_notified(r"STORE 2 FLAGS \Deleted", &[]).await;
    fixture.assert_notified("EXPUNGE", &["* 2 EXPUNGE"]).await;
    // Messages that the client adds itself get no items.
    for own_command in [append("INBOX").as_str(), "UID COPY 1 INBOX"] {
        assert_eq!(fixture.one.command(own_command).await.len(), 2, "{own_command}");
    }
    fixture.assert_only_lines(&[]).await;
}

#[tokio::test]
async fn rfc5465_5_2_undecodable_part_reports_only_the_uid() {
    let groups = "(selected (MessageNew (BINARY.PEEK[1]) MessageExpunge))";
    let mut fixture = Fixture::listening(&["ENABLE IMAP4rev2", "SELECT INBOX"], groups).await;
    fixture
        .two
        .append("INBOX", b"Content-Transfer-Encoding: x\r\n\r\ny")
        .await;
    fixture.assert_only_lines(&["* 5 EXISTS", "* 5 FETCH (UID 5)"]).await;
}

#[tokio::test]
async fn rfc5465_6_1_2_delayed_expunges_wait_for_a_command_and_hold_the_modseq_back() {
    let groups = "(selected-delayed (MessageNew MessageExpunge FlagChange))";
    let mut fixture = Fixture::listening(&["ENABLE QRESYNC", "SELECT INBOX"], groups).await;
    let script = r"2C: a MOVE 1 Trash
        2S# 3
        2C: b UID STORE 2 FLAGS.SILENT \Seen
        2S: b OK …
        S: * 2 FETCH (UID 2 FLAGS (\Seen) MODSEQ (7))
        S: * OK [HIGHESTMODSEQ 5] …
        C: c IDLE
        S: + …
        S: * VANISHED 1";
    fixture.run(&[], script).await;
}

#[tokio::test]
async fn rfc5465_5_1_to_5_3_other_mailboxes_get_a_status() {
    let groups = "(inboxes (MessageNew MessageExpunge FlagChange)) (personal (MessageNew MessageExpunge))";
    let mut fixture = Fixture::listening(&[], groups).await;
    fixture
        .assert_notified(&append("Sent"), &["* STATUS Sent (MESSAGES 1 UIDNEXT 2)"])
        .await;
    fixture.assert_notified(r"STORE 1 +FLAGS \Flagged", &[]).await;
    fixture
        .assert_notified(r"STORE 1 +FLAGS \Seen", &["* STATUS INBOX (UNSEEN 3)"])
        .await;
    fixture.one.command("ENABLE CONDSTORE").await;
    fixture
        .assert_notified(
            r"STORE 1 +FLAGS \Deleted",
            &["* STATUS INBOX (UIDVALIDITY … HIGHESTMODSEQ 9)"],
        )
        .await;
    fixture
        .assert_notified(
            "EXPUNGE",
            &["* STATUS INBOX (MESSAGES 3 UIDNEXT 5 UIDVALIDITY … HIGHESTMODSEQ 10)"],
        )
        .await;
    fixture.two.command("SELECT Sent").await;
    fixture.assert_notified(r"STORE 1 +FLAGS \Seen", &[]).await;
    fixture.assert_notified("DELETE Junk", &[]).await;
    fixture
        .assert_notified("CREATE Junk", &["* STATUS Junk (UIDVALIDITY … HIGHESTMODSEQ 13)"])
        .await;
}

#[tokio::test]
async fn rfc5465_6_the_selected_mailbox_gets_its_status_when_it_is_left() {
    let mut fixture = Fixture::listening(&["EXAMINE INBOX"], "(personal (MessageNew MessageExpunge))").await;
    fixture.assert_notified(&append("INBOX"), &[]).await;
    fixture.one.command("UNSELECT").await;
    fixture
        .assert_only_lines(&["* STATUS INBOX (MESSAGES 5 UIDNEXT 6)"])
        .await;
}

#[tokio::test]
async fn rfc5465_6_each_specifier_covers_its_mailboxes() {
    let setup_commands = ["CREATE a/b/c", "CREATE ab", "CREATE d/e", "UNSUBSCRIBE Trash"];
    let events = "(MessageNew MessageExpunge)";
    let groups =
        format!("(subtree a {events}) (mailboxes d {events}) (subscribed {events}) (mailboxes (Sent a/b) NONE)");
    let mut fixture = Fixture::listening(&setup_commands, &groups).await;
    for mailbox in ["ab", "d/e", "Trash", "Sent", "a/b"] {
        fixture.assert_notified(&append(mailbox), &[]).await;
    }
    fixture.assert_notified("SUBSCRIBE ab", &[]).await;
    for mailbox in ["a", "a/b/c", "d", "Drafts", "ab"] {
        fixture
            .assert_notified(&append(mailbox), &[&format!("* STATUS {mailbox} (…)")])
            .await;
    }
}

#[tokio::test]
async fn rfc5465_5_4_name_events_include_parents_and_old_names() {
    let mut fixture = Fixture::listening(&["CREATE a"], "(personal (MailboxName))").await;
    let created = [r#"* LIST (\HasChildren) "/" a"#, r#"* LIST (\HasNoChildren) "/" a/b"#];
    fixture.assert_notified("CREATE a/b", &created).await;
    fixture
        .assert_notified(
            "RENAME a &AOQ-",
            &[r#"* LIST (\HasChildren) "/" &AOQ- ("OLDNAME" (a))"#],
        )
        .await;
    fixture
        .assert_notified("DELETE &AOQ-", &[r#"* LIST (\Noselect \HasChildren) "/" &AOQ-"#])
        .await;
    let deleted = [
        r#"* LIST (\NonExistent) "/" &AOQ-/b"#,
        r#"* LIST (\NonExistent) "/" &AOQ-"#,
    ];
    fixture.assert_notified("DELETE &AOQ-/b", &deleted).await;
    fixture
        .assert_notified("RENAME INBOX old", &[r#"* LIST (\HasNoChildren \Subscribed) "/" old"#])
        .await;
    // A client that watches only a child is notified that it has moved.
    fixture
        .run(&["CREATE x/y", "NOTIFY SET (mailboxes x/y (MailboxName))"], "")
        .await;
    fixture
        .assert_notified("RENAME x z", &[r#"* LIST (\HasNoChildren) "/" z/y ("OLDNAME" (x/y))"#])
        .await;
}

#[tokio::test]
async fn rfc5465_5_5_and_4_subscriptions_are_also_reported_during_idle() {
    let script = r#"C: a IDLE
        S: + …
        2C: b UNSUBSCRIBE Sent
        S: * LIST (\HasNoChildren \Sent) "/" Sent
        2C: c SUBSCRIBE missing
        S: * LIST (\NonExistent \Subscribed) "/" missing"#;
    Fixture::listening(&[], "(subscribed (SubscriptionChange))")
        .await
        .run(&[], script)
        .await;
}

#[tokio::test]
async fn rfc5465_5_6_and_5_7_changed_entries_are_named_without_values() {
    let groups = "(mailboxes (INBOX Sent) (MailboxMetadataChange ServerMetadataChange))";
    let mut fixture = Fixture::listening(&[r#"SETMETADATA INBOX (/shared/a "1" /shared/b "1")"#], groups).await;
    fixture
        .assert_notified(
            r#"SETMETADATA INBOX (/shared/a NIL /shared/c "2")"#,
            &["* METADATA INBOX /shared/a /shared/c"],
        )
        .await;
    fixture
        .assert_notified(r#"SETMETADATA INBOX (/shared/c "3")"#, &["* METADATA INBOX /shared/c"])
        .await;
    fixture
        .assert_notified(r#"SETMETADATA Trash (/shared/c "3")"#, &[])
        .await;
    fixture
        .assert_notified(r#"SETMETADATA "" (/private/a "1")"#, &[r#"* METADATA "" /private/a"#])
        .await;
    let use_of_sent = ["* METADATA Sent /private/specialuse"];
    fixture
        .assert_notified(
            r#"SETMETADATA Drafts (/private/specialuse "\\Sent \\Drafts")"#,
            &use_of_sent,
        )
        .await;
    fixture
        .account
        .assign_special_use(SpecialUse::Sent, None)
        .await
        .unwrap();
    fixture.assert_only_lines(&use_of_sent).await;
}

#[tokio::test]
async fn rfc5465_5_own_changes_are_suppressed_unless_others_interleave() {
    let groups = "(personal (MailboxName SubscriptionChange MailboxMetadataChange))";
    let mut fixture = Fixture::listening(&[], groups).await;
    for own_command in [
        "CREATE a",
        "RENAME a b",
        "SUBSCRIBE b",
        r#"SETMETADATA b (/shared/a "1")"#,
        "DELETE b",
    ] {
        assert_eq!(fixture.one.command(own_command).await.len(), 1, "{own_command}");
        fixture.assert_only_lines(&[]).await;
    }
    // The other client's command runs between this client's command and its check for changes.
    let group = fixture.account.group();
    fixture.cluster.groups.queue_faults(group, [Some(Fault::Held)]);
    fixture.one.send(b"a CREATE own\r\n").await;
    while fixture.cluster.groups.counts(group).held == 0 {
        tokio::task::yield_now().await;
    }
    fixture.two.command("CREATE foreign").await;
    fixture.cluster.groups.release_one();
    fixture
        .assert_only_lines(&["a OK …", r#"* LIST (…) "/" foreign"#, r#"* LIST (…) "/" own"#])
        .await;
}

#[tokio::test]
async fn rfc5465_5_8_too_many_new_messages_end_all_notifications() {
    let groups = "(selected (MessageNew (UID) MessageExpunge)) (personal (MailboxName))";
    let mut fixture = Fixture::listening(&["ENABLE IMAP4rev2", "SELECT INBOX"], groups).await;
    for _ in 0..=NOTIFIED_MESSAGES_MAX / MESSAGES_PER_APPEND {
        fixture.cluster.fill(&fixture.account, INBOX, MESSAGES_PER_APPEND, 1);
    }
    fixture
        .run(
            &[],
            "C: a NOOP\nS: * 10504 EXISTS\nS: * OK [NOTIFICATIONOVERFLOW] …\nS: a OK …",
        )
        .await;
    fixture.assert_notified("CREATE a", &[]).await;
}

#[tokio::test]
async fn changes_are_reported_even_if_their_events_are_lost() {
    let mut fixture = Fixture::listening(&[], "(mailboxes (INBOX last) (MailboxName MessageNew MessageExpunge))").await;
    // `fill` announces nothing, so the next event leaves a gap.
    fixture.cluster.fill(&fixture.account, INBOX, 1, 1);
    fixture
        .assert_notified(&append("Sent"), &["* STATUS INBOX (MESSAGES 5 UIDNEXT 6)"])
        .await;
    // The session reads no events while it receives a message, so its feed overflows.
    fixture.run(&[], "C: a APPEND Sent {1}\nS: + …").await;
    let account = &fixture.account;
    for number in 0..FEED_EVENTS_MAX {
        account.create(name(&number.to_string())).await.unwrap();
    }
    account.create(name("last")).await.unwrap();
    fixture.run(&[], "C: x\nS: a OK …").await;
    fixture.assert_only_lines(&[r#"* LIST (…) "/" last"#]).await;
}

#[tokio::test]
async fn failed_check_is_retried_and_a_message_change_reads_one_row() {
    let mut fixture = Fixture::listening(&[], "(personal (MessageNew MessageExpunge MailboxName))").await;
    let (groups, group) = (fixture.cluster.groups.clone(), fixture.account.group());
    let before = groups.counts(group).queries;
    fixture
        .account
        .move_messages(INBOX, &[mail_model::Uid::MIN], MailboxId(3))
        .await
        .unwrap();
    fixture.run(&[], "S: * STATUS INBOX (…)\nS: * STATUS Sent (…)").await;
    assert_eq!(
        groups.counts(group).queries - before,
        2,
        "one for each of the two mailboxes"
    );

    groups.set(group, Fault::Unreadable);
    fixture.account.create(name("a")).await.unwrap();
    while groups.counts(group).refused_reads == 0 {
        tokio::task::yield_now().await;
    }
    groups.clear_faults();
    tokio::time::pause();
    fixture.run(&[], r#"S: * LIST (…) "/" a"#).await;
}

#[tokio::test]
async fn watches_share_one_read_and_a_late_watch_misses_nothing() {
    let fixture = Fixture::new().await;
    let (account, groups) = (&fixture.account, &fixture.cluster.groups);
    let mut watches = Vec::new();
    for _ in 0..20 {
        watches.push(account.watch(false).await.unwrap());
        watches
            .last_mut()
            .unwrap()
            .poll_changes(Freshness::Latest)
            .await
            .unwrap();
    }
    let mut late_watch = watches.pop().unwrap();
    account.set_subscription(name("a"), true).await.unwrap();
    let before = groups.total().queries;
    for watch in &mut watches {
        assert_eq!(
            watch.poll_changes(Freshness::Seen).await.unwrap(),
            [Change::Subscription(name("a"))]
        );
    }
    assert_eq!(groups.total().queries - before, 1);
    assert!(std::ptr::eq(watches[0].list(), watches[18].list()));

    account
        .move_messages(INBOX, &[mail_model::Uid::MIN], MailboxId(3))
        .await
        .unwrap();
    assert_eq!(watches[0].poll_changes(Freshness::Seen).await.unwrap().len(), 2);
    account.set_subscription(name("a"), false).await.unwrap();
    account.set_subscription(name("b"), true).await.unwrap();
    assert_eq!(watches[0].poll_changes(Freshness::Seen).await.unwrap().len(), 2);
    let changes = late_watch.poll_changes(Freshness::Seen).await.unwrap();
    assert!(
        matches!(&changes[..], [Change::Subscription(b), Change::Messages { .. }, Change::Messages { .. }] if *b == name("b")),
        "{changes:?}"
    );
    assert_eq!(watches[1].poll_changes(Freshness::Seen).await.unwrap().len(), 4);
    assert_eq!(late_watch.poll_changes(Freshness::Latest).await.unwrap(), []);
}
