//! IMAP4rev2 (RFC 9051) beside IMAP4rev1: the first client enables it, the second one does not.

use mail_model::{Level, MailboxId};

use super::condstore::Fixture;

const ENABLE: &str = "ENABLE IMAP4rev2";

#[tokio::test]
async fn rfc9051_6_3_2_select_has_list_and_closed_and_neither_recent_nor_unseen() {
    let script = r#"C: a ENABLE imap4REV2
        S: * ENABLED IMAP4rev2
        S: a OK …
        C: b SELECT INBOX
        S: * FLAGS (…)
        S: * OK [PERMANENTFLAGS (… \*)] …
        S: * 4 EXISTS
        S: * LIST (\HasNoChildren…) "/" INBOX
        S: * OK [UIDVALIDITY …] …
        S: * OK [UIDNEXT 5] …
        S: * OK [MAILBOXID (…)] …
        S: * OK [HIGHESTMODSEQ …] …
        S: b OK [READ-WRITE] …
        C: c EXAMINE Sent
        S: * OK [CLOSED] …
        S# 3
        S: * LIST (\HasChildren \Sent \Subscribed) "/" Sent
        S# 4
        S: c OK [READ-ONLY] …
        C: d SELECT missing
        S: * OK [CLOSED] …
        S: d NO [NONEXISTENT] …
        C: e SELECT Sent/old
        S# 3
        S: * LIST (\HasNoChildren) "/" Sent/old
        S# 4
        S: e OK …
        C: f SELECT "no//name"
        S: * OK [CLOSED] …
        S: f NO [NONEXISTENT] …
        C: g UNSELECT
        S: g BAD …"#;
    // Older levels have no query for one name.
    for level in [Level::SCREENING, Level::MAX_SUPPORTED] {
        let mut fixture = Fixture::new().await;
        fixture.cluster.set_level(fixture.account.group(), level);
        fixture.run(&["CREATE Sent/old", "SUBSCRIBE Sent"], script).await;
    }
}

#[tokio::test]
async fn rfc9051_2_3_2_recent_is_neither_shown_nor_claimed() {
    let mut fixture = Fixture::new().await;
    fixture.cluster.fill(&fixture.account, MailboxId(1), 1, 10);
    fixture
        .run(
            &[ENABLE, "EXAMINE INBOX"],
            "C: a FETCH 5 FLAGS\nS: * 5 FETCH (FLAGS ())\nS: a OK …",
        )
        .await;
    fixture.one.command("SELECT INBOX").await;
    fixture.cluster.fill(&fixture.account, MailboxId(1), 1, 10);
    let script = r"C: b NOOP
        S: * 6 EXISTS
        S: b OK …
        C+ c APPEND INBOX|x
        S: * 7 EXISTS
        S: c OK [APPENDUID … 7] …
        C: d FETCH 7 FLAGS
        S: * 7 FETCH (FLAGS ())
        S: d OK …
        2C: e NOOP
        2S: * 7 EXISTS
        2S: * 3 RECENT
        2S: e OK …
        2C: f ENABLE IMAP4rev2
        2S# 2
        2C: g FETCH 7 FLAGS
        2S: * 7 FETCH (FLAGS ())";
    fixture.run(&[], script).await;
}

#[tokio::test]
async fn rfc9051_5_1_and_6_3_9_7_names_are_utf8_and_other_spellings_get_oldname() {
    // U+0308 is the combining diaeresis.
    let script = "C: a CREATE \"Bu\u{308}ro\"
        S: * LIST (\\HasNoChildren) \"/\" \"Büro\" (\"OLDNAME\" (\"Bu\u{308}ro\"))
        S: a OK …
        C+ a APPEND \"Bu\u{308}ro\"|Subject: x
        S: * LIST (\\HasNoChildren) \"/\" \"Büro\" (\"OLDNAME\" (\"Bu\u{308}ro\"))
        S: a OK [APPENDUID …
        C: b CREATE R&D/
        S: b OK …
        2C: c LIST \"\" (B* R*)
        2S: * LIST (…) \"/\" B&APw-ro
        2S: * LIST (…) \"/\" R&-D
        2S: c OK …
        2C: d CREATE inbox/rev1
        2S: d OK …
        C: e RENAME \"Büro\" \"A\u{308}mter\"
        S: * LIST (\\HasNoChildren) \"/\" \"Ämter\" (\"OLDNAME\" (\"Büro\"))
        S: e OK …
        C: f DELETE \"A\u{308}mter\"
        S: * LIST (\\NonExistent) \"/\" \"Ämter\" (\"OLDNAME\" (\"A\u{308}mter\"))
        S: f OK …
        C: g DELETE \"A\u{308}mter\"
        S: g NO [NONEXISTENT] …
        C: h SELECT inbox
        S# 3
        S: * LIST (\\HasChildren…) \"/\" INBOX (\"OLDNAME\" (inbox))";
    Fixture::new().await.run(&[ENABLE], script).await;
}

#[tokio::test]
async fn rfc9051_6_4_4_search_answers_with_esearch_and_assumes_utf8() {
    let script = r#"C+ a APPEND INBOX ($Forwarded $MDNSent $Junk $Phishing)|Subject: Grüße\r\n\r\n
        S# 3
        S: a OK …
        C: b SEARCH 2:4
        S: * ESEARCH (TAG "b") ALL 2:4
        S: b OK …
        C: c UID SEARCH SUBJECT "GRÜ" KEYWORD $junk SMALLER 5000000000
        S: * ESEARCH (TAG "c") UID ALL 5
        S: c OK …
        C: d SEARCH KEYWORD $NotJunk
        S: * ESEARCH (TAG "d")
        S: d OK …
        C: e SEARCH CHARSET KOI8-R ALL
        S: e NO [BADCHARSET (US-ASCII UTF-8)] …
        C: f SORT (ARRIVAL) UTF-8 1:2
        S: * SORT 1 2
        S: f OK …
        2C: g SEARCH 2:4
        2S: * SEARCH 2 3 4"#;
    Fixture::new().await.run(&[ENABLE, "SELECT INBOX"], script).await;
}

#[tokio::test]
async fn rfc9051_7_5_2_an_unsolicited_fetch_has_the_uid() {
    let script = r"2C: a STORE 1 +FLAGS (\Flagged)
        2S: * 1 FETCH (FLAGS (\Flagged))
        2S: a OK …
        C: b IDLE
        S: + …
        S: * 1 FETCH (UID 1 FLAGS (\Flagged))
        C: DONE
        S: b OK …
        C: c FETCH 2 BODY[]<5000000000.5000000000>
        S: * 2 FETCH (BODY[]<5000000000> {0}
        S: )
        S: * 2 FETCH (UID 2 FLAGS (\Seen))
        S: c OK …";
    Fixture::new().await.run(&[ENABLE, "SELECT INBOX"], script).await;
}

#[tokio::test]
async fn rfc9051_6_4_8_and_6_3_11_move_has_copyuid_first_and_status_has_deleted_and_size() {
    let script = r"C: a MOVE 2 missing
        S: a NO [TRYCREATE] …
        C: b MOVE 2 Trash
        S: * OK [COPYUID … 2 1] …
        S: * 2 EXPUNGE
        S: b OK …
        C: c STATUS Trash (DELETED SIZE)
        S: * STATUS Trash (DELETED 1 SIZE 10)";
    let setup_commands = [ENABLE, "SELECT INBOX", r"STORE 2 FLAGS \Deleted"];
    Fixture::new().await.run(&setup_commands, script).await;
}

#[tokio::test]
async fn rfc9051_6_4_5_1_message_global_has_parts_only_in_rev2() {
    let mut fixture = Fixture::new().await;
    let inner = "Subject: in\r\nContent-Type: multipart/mixed; boundary=i\r\n\r\n--i\r\n\r\nöne\r\n--i--";
    let global = "--o\r\nContent-Type: message/global\r\n";
    let message = format!(
        "Content-Type: multipart/mixed; boundary=o\r\n\r\n{global}\r\n{inner}\r\n\
         {global}Content-Transfer-Encoding: base64\r\n\r\nVG86IGEKCmI=\r\n--o--\r\n"
    );
    fixture.two.append("INBOX", message.as_bytes()).await;
    fixture.run(&[ENABLE, "SELECT INBOX"], "").await;
    let Fixture { one, two, .. } = &mut fixture;
    let fields = format!(r#"("message" "global" NIL NIL NIL "7BIT" {}"#, inner.len());
    let body = one.command("FETCH 5 BODY").await.remove(0);
    assert!(
        body.contains(&format!(r#"{fields} (NIL "in" "#)) && body.contains(r#" "mixed") 7)"#),
        "{body}"
    );
    assert_eq!(one.fetch_literal(5, "BODY.PEEK[1.1]").await, "öne".as_bytes());
    assert_eq!(
        one.fetch_literal(5, "BODY.PEEK[1.HEADER.FIELDS (Subject)]").await,
        b"Subject: in\r\n\r\n"
    );
    assert_eq!(one.fetch_literal(5, "BODY.PEEK[1]").await, inner.as_bytes());
    assert_eq!(one.fetch_literal(5, "BODY BINARY.PEEK[2]").await, b"To: a\n\nb");
    let rev1_response = two.command("FETCH 5 (BODY BODY.PEEK[1.1])").await.remove(0);
    assert!(
        rev1_response.contains(&format!("{fields})")) && rev1_response.ends_with("BODY[1.1] NIL)"),
        "{rev1_response}"
    );
}

#[tokio::test]
async fn rfc9051_7_5_2_pieces_of_parameters_are_joined_and_decoded() {
    let script = r#"2C+ a APPEND INBOX|Content-Type: a/b; x*1=2; y=3; X*0=1; x=0; z*1=4\r\nContent-Disposition: c; n*0*=latin1''%E4; n*1=.txt\r\n\r\n
        2S# 3
        2C: b FETCH 5 BODY
        2S: * 5 FETCH (BODY ("a" "b" ("x*1" "2" "y" "3" "X*0" "1" "x" "0" "z*1" "4") …
        C: c NOOP
        S# 2
        C: d FETCH 5 BODYSTRUCTURE
        S: * 5 FETCH (BODYSTRUCTURE ("a" "b" ("x" "12" "y" "3" "z*1" "4") … ("c" ("n*" {6}
        S: ä.txt)) NIL NIL))"#;
    Fixture::new().await.run(&[ENABLE, "SELECT INBOX"], script).await;
}
