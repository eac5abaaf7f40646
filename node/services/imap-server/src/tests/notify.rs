//! NOTIFY (RFC 5465). The first client listens, and the second one changes things at another node.

use mail_model::{Level, MailboxId, SpecialUse};
use mailstore::front::{Change, Freshness};
use mailstore::limits::MESSAGES_PER_APPEND;
use mailstore::testing::{Fault, name};
use replication::limits::FEED_EVENTS_MAX;

use super::super::limits::NOTIFIED_MESSAGES_MAX;
use super::condstore::Scene;

const INBOX: MailboxId = MailboxId(1);

impl Scene {
    async fn listening(before: &[&str], groups: &str) -> Self {
        let mut scene = Self::new().await;
        scene.run(before, "").await;
        scene.one.command(&format!("NOTIFY SET {groups}")).await;
        scene
    }

    /// The second client runs a command. The first one gets these lines unsolicited, and a NOOP finds no more.
    async fn hears(&mut self, command: &str, lines: &[&str]) {
        self.two.command(command).await;
        self.only(lines).await;
    }

    async fn only(&mut self, lines: &[&str]) {
        let script: String = lines.iter().map(|line| format!("S: {line}\n")).collect();
        self.one.run(&format!("{script}C: quiet NOOP\nS: quiet OK …")).await;
    }
}

fn append(mailbox: &str) -> String {
    format!("APPEND {mailbox} {{12+}}\r\nSubject: x\r\n")
}

#[tokio::test]
async fn rfc5465_3_1_wrong_commands_leave_the_last_one_in_force() {
    let mut scene = Scene::listening(&[], "(personal (MailboxName))").await;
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
        let answer = scene.one.answer(&format!("NOTIFY {arguments}")).await;
        assert!(answer[0].starts_with("tag BAD"), "{arguments}: {answer:?}");
    }
    let script = "C: a NOTIFY SET (personal (MessageNew MessageExpunge AnnotationChange))
        S: a NO [BADEVENT (MessageNew MessageExpunge FlagChange MailboxName SubscriptionChange MailboxMetadataChange ServerMetadataChange)] …";
    scene.run(&[], script).await;
    scene.cluster.set_level(scene.account.group(), Level::SCREENING);
    let script = "C: b NOTIFY SET (personal (ServerMetadataChange))
        S: b NO [BADEVENT (MessageNew … SubscriptionChange)] … holdfast upgrade finish";
    scene.run(&[], script).await;
    scene.hears("CREATE a", &[r#"* LIST (\HasNoChildren) "/" a"#]).await;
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
    Scene::new().await.run(&["SELECT INBOX"], script).await;
}

#[tokio::test]
async fn rfc5465_3_1_and_4_none_holds_for_noop_and_idle_until_the_next_set() {
    let mut scene = Scene::listening(&["SELECT INBOX"], "(personal (MailboxName))").await;
    scene.one.command("NOTIFY NONE").await;
    scene.hears("CREATE a", &[]).await;
    scene.hears("MOVE 1 a", &[]).await;
    let script = "C: a IDLE\nS: + …\nC: DONE\nS: a OK …\nC: b NOTIFY SET (selected NONE)\nS: * 1 EXPUNGE\nS: b OK …";
    scene.run(&[], script).await;
}

#[tokio::test]
async fn rfc5465_5_2_new_messages_come_with_their_items_and_stay_unseen() {
    let groups = "(selected (MessageNew (FLAGS BODY[HEADER.FIELDS (Subject)]<0.7>) MessageExpunge))";
    let mut scene = Scene::listening(&["ENABLE IMAP4rev2"], groups).await;
    scene.one.command("SELECT INBOX").await;
    let fetch = "* 5 FETCH (UID 5 FLAGS () BODY[HEADER.FIELDS (Subject)]<0> {7}";
    scene.hears(&append("INBOX"), &["* 5 EXISTS", fetch, "Subject)"]).await;
    assert_eq!(scene.two.command("SEARCH SEEN").await[0], "* SEARCH");
    scene.hears(r"STORE 2 FLAGS \Deleted", &[]).await;
    scene.hears("EXPUNGE", &["* 2 EXPUNGE"]).await;
    // Not those of the client itself.
    for own in [append("INBOX").as_str(), "UID COPY 1 INBOX"] {
        assert_eq!(scene.one.command(own).await.len(), 2, "{own}");
    }
    scene.only(&[]).await;
}

#[tokio::test]
async fn rfc5465_5_2_a_part_that_cannot_be_decoded_leaves_the_uid() {
    let groups = "(selected (MessageNew (BINARY.PEEK[1]) MessageExpunge))";
    let mut scene = Scene::listening(&["ENABLE IMAP4rev2", "SELECT INBOX"], groups).await;
    scene
        .two
        .append("INBOX", b"Content-Transfer-Encoding: x\r\n\r\ny")
        .await;
    scene.only(&["* 5 EXISTS", "* 5 FETCH (UID 5)"]).await;
}

#[tokio::test]
async fn rfc5465_6_1_2_delayed_expunges_wait_for_a_command_and_hold_the_modseq_back() {
    let groups = "(selected-delayed (MessageNew MessageExpunge FlagChange))";
    let mut scene = Scene::listening(&["ENABLE QRESYNC", "SELECT INBOX"], groups).await;
    let script = r"2C: a MOVE 1 Trash
        2S# 3
        2C: b UID STORE 2 FLAGS.SILENT \Seen
        2S: b OK …
        S: * 2 FETCH (UID 2 FLAGS (\Seen) MODSEQ (7))
        S: * OK [HIGHESTMODSEQ 5] …
        C: c IDLE
        S: + …
        S: * VANISHED 1";
    scene.run(&[], script).await;
}

#[tokio::test]
async fn rfc5465_5_1_to_5_3_other_mailboxes_get_a_status() {
    let groups = "(inboxes (MessageNew MessageExpunge FlagChange)) (personal (MessageNew MessageExpunge))";
    let mut scene = Scene::listening(&[], groups).await;
    scene
        .hears(&append("Sent"), &["* STATUS Sent (MESSAGES 1 UIDNEXT 2)"])
        .await;
    scene.hears(r"STORE 1 +FLAGS \Flagged", &[]).await;
    scene
        .hears(r"STORE 1 +FLAGS \Seen", &["* STATUS INBOX (UNSEEN 3)"])
        .await;
    scene.one.command("ENABLE CONDSTORE").await;
    scene
        .hears(
            r"STORE 1 +FLAGS \Deleted",
            &["* STATUS INBOX (UIDVALIDITY … HIGHESTMODSEQ 9)"],
        )
        .await;
    scene
        .hears(
            "EXPUNGE",
            &["* STATUS INBOX (MESSAGES 3 UIDNEXT 5 UIDVALIDITY … HIGHESTMODSEQ 10)"],
        )
        .await;
    scene.two.command("SELECT Sent").await;
    scene.hears(r"STORE 1 +FLAGS \Seen", &[]).await;
    scene.hears("DELETE Junk", &[]).await;
    scene
        .hears("CREATE Junk", &["* STATUS Junk (UIDVALIDITY … HIGHESTMODSEQ 13)"])
        .await;
}

#[tokio::test]
async fn rfc5465_6_the_selected_mailbox_gets_its_status_when_it_is_left() {
    let mut scene = Scene::listening(&["EXAMINE INBOX"], "(personal (MessageNew MessageExpunge))").await;
    scene.hears(&append("INBOX"), &[]).await;
    scene.one.command("UNSELECT").await;
    scene.only(&["* STATUS INBOX (MESSAGES 5 UIDNEXT 6)"]).await;
}

#[tokio::test]
async fn rfc5465_6_each_specifier_covers_its_mailboxes() {
    let before = ["CREATE a/b/c", "CREATE ab", "CREATE d/e", "UNSUBSCRIBE Trash"];
    let events = "(MessageNew MessageExpunge)";
    let groups =
        format!("(subtree a {events}) (mailboxes d {events}) (subscribed {events}) (mailboxes (Sent a/b) NONE)");
    let mut scene = Scene::listening(&before, &groups).await;
    for mailbox in ["ab", "d/e", "Trash", "Sent", "a/b"] {
        scene.hears(&append(mailbox), &[]).await;
    }
    scene.hears("SUBSCRIBE ab", &[]).await;
    for mailbox in ["a", "a/b/c", "d", "Drafts", "ab"] {
        scene
            .hears(&append(mailbox), &[&format!("* STATUS {mailbox} (…)")])
            .await;
    }
}

#[tokio::test]
async fn rfc5465_5_4_names_are_told_with_their_parents_and_old_names() {
    let mut scene = Scene::listening(&["CREATE a"], "(personal (MailboxName))").await;
    let created = [r#"* LIST (\HasChildren) "/" a"#, r#"* LIST (\HasNoChildren) "/" a/b"#];
    scene.hears("CREATE a/b", &created).await;
    scene
        .hears(
            "RENAME a &AOQ-",
            &[r#"* LIST (\HasChildren) "/" &AOQ- ("OLDNAME" (a))"#],
        )
        .await;
    scene
        .hears("DELETE &AOQ-", &[r#"* LIST (\Noselect \HasChildren) "/" &AOQ-"#])
        .await;
    let deleted = [
        r#"* LIST (\NonExistent) "/" &AOQ-/b"#,
        r#"* LIST (\NonExistent) "/" &AOQ-"#,
    ];
    scene.hears("DELETE &AOQ-/b", &deleted).await;
    scene
        .hears("RENAME INBOX old", &[r#"* LIST (\HasNoChildren \Subscribed) "/" old"#])
        .await;
    // A client that watches only a child is notified that it has moved.
    scene
        .run(&["CREATE x/y", "NOTIFY SET (mailboxes x/y (MailboxName))"], "")
        .await;
    scene
        .hears("RENAME x z", &[r#"* LIST (\HasNoChildren) "/" z/y ("OLDNAME" (x/y))"#])
        .await;
}

#[tokio::test]
async fn rfc5465_5_5_and_4_subscriptions_are_told_during_idle_too() {
    let script = r#"C: a IDLE
        S: + …
        2C: b UNSUBSCRIBE Sent
        S: * LIST (\HasNoChildren \Sent) "/" Sent
        2C: c SUBSCRIBE missing
        S: * LIST (\NonExistent \Subscribed) "/" missing"#;
    Scene::listening(&[], "(subscribed (SubscriptionChange))")
        .await
        .run(&[], script)
        .await;
}

#[tokio::test]
async fn rfc5465_5_6_and_5_7_changed_entries_are_named_without_values() {
    let groups = "(mailboxes (INBOX Sent) (MailboxMetadataChange ServerMetadataChange))";
    let mut scene = Scene::listening(&[r#"SETMETADATA INBOX (/shared/a "1" /shared/b "1")"#], groups).await;
    scene
        .hears(
            r#"SETMETADATA INBOX (/shared/a NIL /shared/c "2")"#,
            &["* METADATA INBOX /shared/a /shared/c"],
        )
        .await;
    scene
        .hears(r#"SETMETADATA INBOX (/shared/c "3")"#, &["* METADATA INBOX /shared/c"])
        .await;
    scene.hears(r#"SETMETADATA Trash (/shared/c "3")"#, &[]).await;
    scene
        .hears(r#"SETMETADATA "" (/private/a "1")"#, &[r#"* METADATA "" /private/a"#])
        .await;
    let use_of_sent = ["* METADATA Sent /private/specialuse"];
    scene
        .hears(
            r#"SETMETADATA Drafts (/private/specialuse "\\Sent \\Drafts")"#,
            &use_of_sent,
        )
        .await;
    scene.account.choose_use(SpecialUse::Sent, None).await.unwrap();
    scene.only(&use_of_sent).await;
}

#[tokio::test]
async fn rfc5465_5_a_client_does_not_hear_what_it_has_done_unless_others_did_more() {
    let groups = "(personal (MailboxName SubscriptionChange MailboxMetadataChange))";
    let mut scene = Scene::listening(&[], groups).await;
    for own in [
        "CREATE a",
        "RENAME a b",
        "SUBSCRIBE b",
        r#"SETMETADATA b (/shared/a "1")"#,
        "DELETE b",
    ] {
        assert_eq!(scene.one.command(own).await.len(), 1, "{own}");
        scene.only(&[]).await;
    }
    // The other client's command runs between this client's command and its check for changes.
    let group = scene.account.group();
    scene.cluster.groups.plan(group, [Some(Fault::Held)]);
    scene.one.send(b"a CREATE own\r\n").await;
    while scene.cluster.groups.counts(group).held == 0 {
        tokio::task::yield_now().await;
    }
    scene.two.command("CREATE foreign").await;
    scene.cluster.groups.release_one();
    scene
        .only(&["a OK …", r#"* LIST (…) "/" foreign"#, r#"* LIST (…) "/" own"#])
        .await;
}

#[tokio::test]
async fn rfc5465_5_8_too_many_new_messages_end_all_notifications() {
    let groups = "(selected (MessageNew (UID) MessageExpunge)) (personal (MailboxName))";
    let mut scene = Scene::listening(&["ENABLE IMAP4rev2", "SELECT INBOX"], groups).await;
    for _ in 0..=NOTIFIED_MESSAGES_MAX / MESSAGES_PER_APPEND {
        scene.cluster.fill(&scene.account, INBOX, MESSAGES_PER_APPEND, 1);
    }
    scene
        .run(
            &[],
            "C: a NOOP\nS: * 10504 EXISTS\nS: * OK [NOTIFICATIONOVERFLOW] …\nS: a OK …",
        )
        .await;
    scene.hears("CREATE a", &[]).await;
}

#[tokio::test]
async fn changes_whose_events_are_lost_are_told_all_the_same() {
    let mut scene = Scene::listening(&[], "(mailboxes (INBOX last) (MailboxName MessageNew MessageExpunge))").await;
    // `fill` announces nothing, so the next event leaves a gap.
    scene.cluster.fill(&scene.account, INBOX, 1, 1);
    scene
        .hears(&append("Sent"), &["* STATUS INBOX (MESSAGES 5 UIDNEXT 6)"])
        .await;
    // The session takes no events while a message comes, so its feed overflows.
    scene.run(&[], "C: a APPEND Sent {1}\nS: + …").await;
    let account = &scene.account;
    for number in 0..FEED_EVENTS_MAX {
        account.create(name(&number.to_string())).await.unwrap();
    }
    account.create(name("last")).await.unwrap();
    scene.run(&[], "C: x\nS: a OK …").await;
    scene.only(&[r#"* LIST (…) "/" last"#]).await;
}

#[tokio::test]
async fn a_look_that_fails_is_repeated_and_a_change_of_messages_reads_one_row() {
    let mut scene = Scene::listening(&[], "(personal (MessageNew MessageExpunge MailboxName))").await;
    let (groups, group) = (scene.cluster.groups.clone(), scene.account.group());
    let before = groups.counts(group).queries;
    scene
        .account
        .move_messages(INBOX, &[mail_model::Uid::MIN], MailboxId(3))
        .await
        .unwrap();
    scene.run(&[], "S: * STATUS INBOX (…)\nS: * STATUS Sent (…)").await;
    assert_eq!(
        groups.counts(group).queries - before,
        2,
        "one for each of the two mailboxes"
    );

    groups.set(group, Fault::Unreadable);
    scene.account.create(name("a")).await.unwrap();
    while groups.counts(group).refused_reads == 0 {
        tokio::task::yield_now().await;
    }
    groups.heal();
    tokio::time::pause();
    scene.run(&[], r#"S: * LIST (…) "/" a"#).await;
}

#[tokio::test]
async fn the_watches_of_a_node_read_a_change_once_and_a_late_one_misses_nothing() {
    let scene = Scene::new().await;
    let (account, groups) = (&scene.account, &scene.cluster.groups);
    let mut watches = Vec::new();
    for _ in 0..20 {
        watches.push(account.watch(false).await.unwrap());
        watches.last_mut().unwrap().look(Freshness::Latest).await.unwrap();
    }
    let mut late = watches.pop().unwrap();
    account.set_subscription(name("a"), true).await.unwrap();
    let before = groups.total().queries;
    for watch in &mut watches {
        assert_eq!(
            watch.look(Freshness::Seen).await.unwrap(),
            [Change::Subscription(name("a"))]
        );
    }
    assert_eq!(groups.total().queries - before, 1);
    assert!(std::ptr::eq(watches[0].list(), watches[18].list()));

    account
        .move_messages(INBOX, &[mail_model::Uid::MIN], MailboxId(3))
        .await
        .unwrap();
    assert_eq!(watches[0].look(Freshness::Seen).await.unwrap().len(), 2);
    account.set_subscription(name("a"), false).await.unwrap();
    account.set_subscription(name("b"), true).await.unwrap();
    assert_eq!(watches[0].look(Freshness::Seen).await.unwrap().len(), 2);
    let changes = late.look(Freshness::Seen).await.unwrap();
    assert!(
        matches!(&changes[..], [Change::Subscription(b), Change::Messages { .. }, Change::Messages { .. }] if *b == name("b")),
        "{changes:?}"
    );
    assert_eq!(watches[1].look(Freshness::Seen).await.unwrap().len(), 4);
    assert_eq!(late.look(Freshness::Latest).await.unwrap(), []);
}
