//! Tests of the languages of the mail that the cluster writes.

use delivery::MailReader;
use delivery::security_notice::{ChangedBy, Interface, SecurityChange, report_change};
use localization::Language;
use mail_model::EntryName;
use mailstore::record::EntryValue;
use node_testing::faults::{Fault, with_faults};
use node_testing::notices::{outgoing_texts, says};
use node_testing::{OtherNode, TestNode, node_at_latest_level};

use super::filtering::{accept, set_script, settle};
use super::other_sites::{authenticated_client, client, send};
use super::*;

const ANN: &str = "user1@demo.test";
const BOB: &str = "user2@demo.test";
const CY: &str = "user3@demo.test";

/// From now on the site has this language. Keep the result as long as the node.
fn set_site_language(node: &mut TestNode, language: Language) -> OtherNode {
    let other = OtherNode::with_delivery(node, |context| context.languages.site = language);
    node.services = other.services.clone();
    other
}

async fn choose(node: &TestNode, user: &str, tag: &str) {
    let account = account(&node.services, user).await;
    account.set_language(Some(tag)).await.unwrap();
}

fn assert_german(message: &str, ids: &[&str]) {
    assert!(message.contains("\r\nContent-Language: de\r\n"), "{message}");
    for id in ids {
        assert!(says(message, &Language::German.text(id)), "{id} in {message}");
    }
}

#[tokio::test]
async fn mail_has_the_chosen_language_or_that_of_the_browser_or_of_the_site() {
    let mut node = node_at_latest_level(1).await;
    let _services = set_site_language(&mut node, Language::Dutch);
    let (delivery, ann) = (&node.services.delivery, account(&node.services, ANN).await);
    let (tagged, stranger) = (address("user1+shop@demo.test"), address("zoe@far.example"));
    let reader = MailReader::Address(&tagged);
    assert_eq!(delivery.mail_language(reader).await, Language::Dutch);

    let name = EntryName::new(b"/private/vendor/holdfast/browser-language").unwrap();
    let entries = [(name, Some(EntryValue(b"\"fr-CA\"".to_vec())))];
    ann.set_metadata(None, entries.into(), None).await.unwrap();
    // There is no catalogue for Swedish.
    for (chosen, expected) in [("sv", Language::French), ("de", Language::German)] {
        choose(&node, ANN, chosen).await;
        assert_eq!(delivery.mail_language(reader).await, expected);
        assert_eq!(delivery.mail_language(MailReader::Account(ann.id())).await, expected);
    }
    assert_eq!(delivery.own_language(MailReader::Address(&stranger)).await, None);
}

#[tokio::test]
async fn language_needs_no_quorum_and_is_the_sites_if_the_group_does_not_answer() {
    let faulty = with_faults(node_at_latest_level(1).await);
    choose(&faulty.node, ANN, "de").await;
    let ann = account(&faulty.node.services, ANN).await;
    for (fault, expected) in [
        (Fault::NoLeader, Language::German),
        (Fault::Unreadable, Language::English),
        (Fault::Hangs, Language::English),
    ] {
        faulty.groups.set(ann.group(), fault);
        let found = faulty.services.delivery.mail_language(MailReader::Account(ann.id()));
        assert_eq!(found.await, expected, "{fault:?}");
    }
}

#[tokio::test]
async fn dsn_is_in_the_language_of_a_sender_here_and_also_in_english_for_any_other() {
    let mut node = node_at_latest_level(2).await;
    let _services = set_site_language(&mut node, Language::French);
    choose(&node, ANN, "de").await;
    let to = ["<user2@demo.test> NOTIFY=SUCCESS"];
    let subject = |language: Language| language.format("mail-dsn-subject-delivered", &[("recipient", BOB.into())]);

    let mut ann = authenticated_client(&node).await;
    send(&mut ann, "<user1@demo.test>", &to, "Subject: x").await;
    let dsn = inbox(&node.services, ANN).await.concat();
    assert_german(&dsn, &["mail-dsn-delivered-next"]);
    assert!(says(&dsn, &subject(Language::German)), "{dsn}");
    assert!(dsn.contains("\r\nAction: delivered\r\nStatus: 2.0.0\r\n"), "{dsn}");

    let (mut host, _) = client(&node, Profile::Smtp, "10.1.2.3").await;
    send(&mut host, "<app@b.example>", &to, "Subject: y").await;
    let dsn = outgoing_texts(&node).await.concat();
    assert!(dsn.contains("\r\nContent-Language: fr, en\r\n"), "{dsn}");
    for language in [Language::French, Language::English] {
        assert!(says(&dsn, &subject(language)), "{dsn}");
        assert!(says(&dsn, &language.text("mail-dsn-delivered-next")), "{dsn}");
    }
}

#[tokio::test]
async fn filters_write_in_the_language_of_their_owner() {
    let node = node_at_latest_level(3).await;
    choose(&node, ANN, "de").await;
    let rules = format!(r#"require "enotify"; vacation "Away."; notify "mailto:{CY}";"#);
    set_script(&node, ANN, &rules).await;
    accept(&node, BOB, ANN, &format!("To: {ANN}")).await;
    settle(&node).await;
    let notification = inbox(&node.services, CY).await.concat();
    assert_german(&notification, &["mail-notification-no-subject", "mail-notification"]);
    // The language of the owner's own text is unknown.
    let reply = inbox(&node.services, BOB).await.concat();
    assert!(says(&reply, &Language::German.text("mail-vacation-subject")), "{reply}");
    assert!(
        reply.contains("Away.") && !reply.contains("Content-Language"),
        "{reply}"
    );

    set_script(&node, ANN, r#"fileinto "gone";"#).await;
    accept(&node, BOB, ANN, "Subject: 2").await;
    settle(&node).await;
    let note = inbox(&node.services, ANN).await.pop().unwrap();
    assert_german(&note, &["mail-filter-nothing-lost", "mail-filter-advice-client"]);
}

#[tokio::test]
async fn rejection_is_in_the_language_of_the_sender_and_keeps_the_reason() {
    let node = node_at_latest_level(2).await;
    choose(&node, ANN, "de").await;
    choose(&node, BOB, "fr").await;
    // A reason that is not ASCII cannot be an SMTP reply.
    set_script(&node, BOB, r#"require "reject"; reject "Désolé.";"#).await;
    let mut ann = authenticated_client(&node).await;
    send(&mut ann, "<user1@demo.test>", &["<user2@demo.test>"], "Subject: x").await;
    settle(&node).await;
    let notice = inbox(&node.services, ANN).await.concat();
    assert_german(&notice, &[]);
    let introduction = Language::German.format("mail-reject", &[("recipient", BOB.into())]);
    assert!(says(&notice, &format!("{introduction} Désolé.")), "{notice}");
}

#[tokio::test]
async fn security_notice_is_translated_and_not_repeated_in_another_language() {
    let node = node_at_latest_level(1).await;
    let ann = account(&node.services, ANN).await.id();
    for tag in ["de", "ja"] {
        choose(&node, ANN, tag).await;
        let by = ChangedBy::User {
            through: Interface::Webmail,
            client: REMOTE_IP.into(),
        };
        let change = SecurityChange::Forwarding(vec!["zoe@far.example".to_owned()]);
        report_change(&node.services.delivery, ann, change, by).await;
    }
    let notices = inbox(&node.services, ANN).await;
    assert_eq!(notices.len(), 1, "{notices:?}");
    let ids = ["mail-security-forwarding-subject", "mail-security-remedy-forwarding"];
    assert_german(&notices[0], &ids);
}
