//! Sessions against a node in memory.

use std::sync::Arc;

use managesieve_server::{ManageSieveContext, serve};
use net::peer::Peer;
use node_testing::notices::inbox_texts;
use node_testing::transcript::{Client, pair};
use node_testing::{TestNode, node_at_import_level, node_at_latest_level, node_at_sieve_level};

async fn log_in(node: &TestNode) -> Client {
    let context = ManageSieveContext {
        session: node.services.session.clone(),
        delivery: node.services.delivery.clone(),
    };
    let (mut client, connection) = pair(Peer::Ip([127, 0, 0, 1].into()), None);
    tokio::spawn(serve(connection, Arc::new(context)));
    while !client.line().await.unwrap().starts_with("OK") {}
    let script = r#"
        C: AUTHENTICATE "PLAIN" "AHVzZXIxAHdyb25n"
        S: NO "name or password is wrong"
        C: AUTHENTICATE "PLAIN" "AHVzZXIxAGRlbW8="
        S: OK "logged in"
    "#;
    client.run(script).await;
    client
}

#[tokio::test]
async fn filters_of_a_shared_account_need_the_right_to_manage() {
    use base64::Engine;
    use mail_model::{Rights, SendRight};
    use mailstore::front::Freshness;
    use node_testing::shares::{add_office, share_with};

    let node = node_at_latest_level(1).await;
    let office = add_office(&node.services).await;
    let context = ManageSieveContext {
        session: node.services.session.clone(),
        delivery: node.services.delivery.clone(),
    };
    let (mut client, connection) = pair(Peer::Ip([127, 0, 0, 1].into()), None);
    tokio::spawn(serve(connection, Arc::new(context)));
    while !client.line().await.unwrap().starts_with("OK") {}
    let plain = base64::engine::general_purpose::STANDARD.encode("office@demo.test\0user1\0demo");
    for (rights, expected) in [(Rights::PRESET_WRITE, "NO "), (Rights::PRESET_MANAGE, "OK ")] {
        share_with(&node.services, &office, "user1", rights, SendRight::As).await;
        let reply = client.ask(&format!("AUTHENTICATE \"PLAIN\" \"{plain}\"")).await;
        assert!(reply.starts_with(expected), "{rights}: {reply}");
    }
    client.run("C: PUTSCRIPT \"a\" \"keep;\"\nS: OK \"done\"").await;
    assert!(office.scripts(Freshness::Latest).await.unwrap().contains("a"));
    share_with(&node.services, &office, "user1", Rights::PRESET_WRITE, SendRight::As).await;
    assert!(client.line().await.unwrap().starts_with("BYE"));
}

#[tokio::test]
async fn rfc_5804_2_scripts_are_checked_stored_unchanged_and_managed() {
    let node = node_at_sieve_level(1).await;
    let mut client = log_in(&node).await;
    client.send(b"PUTSCRIPT \"a\" {14+}\r\n# rule\r\nkeep; \r\n").await;
    let script = r#"
        S: OK "done"
        C: PUTSCRIPT "a" "kep;"
        S: NO "line 1: unknown command \"kep\" (column 1)"
        C: CHECKSCRIPT "if true {"
        S: NO "line 1: expected a command or '}', found the end of the script (column 10)"
        C: PUTSCRIPT "b" ""
        S: OK "done"
        C: SETACTIVE "c"
        S: NO (NONEXISTENT) "there is no such script"
        C: SETACTIVE "a"
        S: OK "done"
        C: DELETESCRIPT "a"
        S: NO (ACTIVE) "the script is active"
        C: RENAMESCRIPT "a" "b"
        S: NO (ALREADYEXISTS) "a script of this name exists already"
        C: RENAMESCRIPT "a" "c"
        S: OK "done"
        C: LISTSCRIPTS
        S: "b"
        S: "c" ACTIVE
        S: OK "done"
        C: HAVESPACE "d" 600000
        S: NO (QUOTA/MAXSIZE) "the account has no room for a script of this size"
        C: SETACTIVE ""
        S: OK "done"
        C: DELETESCRIPT "b"
        S: OK "done"
        C: GETSCRIPT "b"
        S: NO (NONEXISTENT) "there is no such script"
        C: GETSCRIPT "c"
        S: {14}
        S: # rule
    "#;
    client.run(script).await;
    assert_eq!(client.line().await.unwrap().trim_end_matches(['\r', '\n']), "keep; ");
    client.run("S: OK \"done\"\nC: LOGOUT\nS: OK \"goodbye\"\nS!").await;
}

#[tokio::test]
async fn rfc_5804_1_7_notify_is_announced_together_with_enotify() {
    for (node, has_enotify) in [
        (node_at_sieve_level(1).await, false),
        (node_at_latest_level(1).await, true),
    ] {
        let (mut client, mut capabilities) = (log_in(&node).await, String::new());
        client.send(b"CAPABILITY\r\n").await;
        while !capabilities.contains("OK \"") {
            capabilities += &client.line().await.unwrap();
        }
        let announced = ["enotify", r#""NOTIFY" "mailto""#].map(|part| capabilities.contains(part));
        assert_eq!(announced, [has_enotify; 2], "{capabilities}");
    }
}

#[tokio::test]
async fn below_its_level_nothing_is_stored_and_the_reply_says_why() {
    let node = node_at_import_level(1).await;
    let script = r#"
        C: LISTSCRIPTS
        S: OK "done"
        C: PUTSCRIPT "a" "keep;"
        S: NO (TRYLATER) "filters can be saved once the administrator has finished the upgrade"
    "#;
    log_in(&node).await.run(script).await;
}

#[tokio::test]
async fn owner_is_told_once_when_a_script_begins_to_redirect_to_a_new_address() {
    let node = node_at_latest_level(1).await;
    let mut client = log_in(&node).await;
    let mut told = 0;
    for (command, target) in [
        (r#"PUTSCRIPT "a" "redirect \"ann@b.org\";""#, None),
        (r#"SETACTIVE "a""#, Some("ann@b.org")),
        (r#"PUTSCRIPT "a" "keep; redirect \"ANN@b.org\";""#, None),
        (r#"PUTSCRIPT "a" "require \"include\"; include :optional \"c\";""#, None),
        (r#"PUTSCRIPT "b" "if false { redirect \"eve@b.org\"; }""#, None),
        (r#"RENAMESCRIPT "b" "c""#, Some("eve@b.org")),
        (
            r#"PUTSCRIPT "c" "require \"variables\"; redirect \"${a}@b.org\";""#,
            Some("computes"),
        ),
        (r#"PUTSCRIPT "b" "keep;""#, None),
        (
            r#"PUTSCRIPT "c" "require \"enotify\"; notify \"mailto:pager@b.org?body=x\";""#,
            Some("pager@b.org"),
        ),
        (r#"SETACTIVE """#, None),
    ] {
        client.send(format!("{command}\r\n").as_bytes()).await;
        client.run(r#"S: OK "done""#).await;
        let notices = inbox_texts(&node.services, "user1").await;
        told += usize::from(target.is_some());
        assert_eq!(notices.len(), told, "{command}");
        for part in target
            .into_iter()
            .chain(target.and(Some("From: 127.0.0.1, through a filter editor")))
        {
            assert!(notices[told - 1].contains(part), "{command}: {notices:?}");
        }
    }
}

#[tokio::test]
async fn what_is_announced_is_what_can_be_saved() {
    for (node, is_offered) in [
        (node_at_sieve_level(1).await, false),
        (node_at_latest_level(1).await, true),
    ] {
        let mut client = log_in(&node).await;
        client.send(b"CAPABILITY\r\n").await;
        let mut capabilities = String::new();
        while !capabilities.contains("\nOK") {
            capabilities.extend(["\n", client.line().await.unwrap().as_str()]);
        }
        assert_eq!(capabilities.contains(" foreverypart "), is_offered);
        let reply = client.ask(r#"PUTSCRIPT "a" "require \"foreverypart\";""#).await;
        assert_eq!(reply.starts_with("OK"), is_offered, "{reply}");
        let reply = client.ask(r#"PUTSCRIPT "a" "redirect \"Cy cy@c.test\";""#).await;
        assert!(
            reply.starts_with("NO \"line 1: ") && reply.contains("a blank"),
            "{reply}"
        );
    }
}

#[tokio::test]
async fn a_script_in_latin_1_is_saved_once_all_nodes_can_run_it() {
    let source = b"require \"vacation\"; vacation \"Gr\xfc\xdfe\";";
    let put = [
        format!("PUTSCRIPT \"a\" {{{}+}}\r\n", source.len()).as_bytes(),
        source,
        b"\r\n",
    ]
    .concat();
    for (node, expected) in [
        (node_at_sieve_level(1).await, "NO"),
        (node_at_latest_level(1).await, "OK"),
    ] {
        let mut client = log_in(&node).await;
        client.send(&put).await;
        let reply = client.line().await.unwrap();
        assert!(reply.starts_with(expected), "{reply}");
    }
}
