//! New mail of a thread with the keyword `$muted` skips INBOX.

use mail_model::{FlagSet, Keyword, ScriptName};
use mailstore::command::{ScriptChange, StoreMode};
use mailstore::front::Freshness;
use mailstore::record::ObjectValue;
use mailstore::testing::{name, uid};
use node_testing::node_without_outbound;

use super::*;

/// The numbers of messages in INBOX, Archive and Sent.
async fn counts(account: &Account) -> [u32; 3] {
    let list = account.list(Freshness::Latest).await.unwrap();
    ["INBOX", "Archive", "Sent"].map(|folder| list.by_name(folder).unwrap().messages)
}

/// Sends message `number`, which refers to the first one unless it is that.
async fn post(client: &mut Client, number: u32, subject: &str) {
    let references = if number > 1 {
        "References: <1@example.org>\r\n"
    } else {
        ""
    };
    let message = format!("Message-ID: <{number}@example.org>\r\n{references}Subject: {subject}\r\n\r\ntext");
    let reply = deliver(client, &["user1@demo.test"], &message).await;
    assert!(reply.starts_with("250 "), "{reply}");
}

#[tokio::test]
async fn replies_go_to_the_archive_unless_a_script_files_them() {
    for profile in [Profile::Smtp, Profile::Lmtp] {
        let node = node_without_outbound(1).await;
        let user = account(&node.services, "user1").await;
        let mut client = greeted(&node.services, profile).await;
        post(&mut client, 1, "plan").await;
        let inbox = user.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
        let mut muted = FlagSet::default();
        muted.add_keyword(Keyword::new("$muted").unwrap());
        user.store_flags(inbox, &[uid(1)], StoreMode::Add, &muted)
            .await
            .unwrap();
        post(&mut client, 2, "Re: plan").await;
        assert_eq!(counts(&user).await, [1, 1, 0]);

        let script = r#"require ["fileinto", "imap4flags"]; addflag "red";
            if header :contains "subject" "urgent" { fileinto "INBOX"; }
            elsif header :contains "subject" "mine" { fileinto "Sent"; }
            elsif header :contains "subject" "keep" { keep; }"#;
        let put = ScriptChange::PutActive(ScriptName::new("rules").unwrap(), ObjectValue(script.into()));
        user.change_scripts(put, None).await.unwrap();
        for (number, subject) in (3..).zip(["Re: plan", "keep", "urgent", "mine"]) {
            post(&mut client, number, subject).await;
        }
        assert_eq!(counts(&user).await, [2, 3, 1]);
    }
}
