//! Identities and submissions under the address of another account.

use jmap_server::SubmissionWorker;
use node_testing::notices::inbox_texts;

use super::*;

const OWNER: &str = "holdfast.invalid:ownerAccountId";

async fn shared_identity(client: &Client) -> Option<Value> {
    let list = client.call("Identity/get", json!({})).await["list"].clone();
    (list.as_array().unwrap().iter())
        .find(|it| it["email"] == "user1@demo.test")
        .cloned()
}

/// Sends a draft under the owner's address as a client does, and files it in the Sent of the account that the client works in.
async fn send(client: &Client, parameters: Value) {
    let email = post_to(client, &client.mailbox("drafts").await, "Answer").await;
    let envelope = json!({
        "mailFrom": {"email": "user1@demo.test", "parameters": parameters},
        "rcptTo": [{"email": "user3@demo.test"}],
    });
    let identity = shared_identity(client).await.unwrap();
    let arguments = json!({
        "create": {"new": {"identityId": identity["id"], "emailId": email, "envelope": envelope}},
        "onSuccessUpdateEmail": {"#new": {"mailboxIds": {client.mailbox("sent").await: true}}},
    });
    let responses = client.batch(json!([["EmailSubmission/set", arguments, "c"]])).await;
    assert!(responses[0][1]["created"]["new"].is_object(), "{responses:?}");
    assert_eq!(keys(&responses[1][1]["updated"]), [email]);
}

async fn sent_count(client: &Client) -> Value {
    client.get("Mailbox", &client.mailbox("sent").await).await["totalEmails"].clone()
}

#[tokio::test]
async fn reply_is_in_the_common_sent_once_from_whichever_account_it_is_submitted() {
    let (_node, office) = start().await;
    office.share(Rights::PRESET_WRITE, SendRight::As).await;
    Box::pin(send(&office.reader, Value::Null)).await;
    assert_eq!(
        [sent_count(&office.owner).await, sent_count(&office.person).await],
        [1, 0]
    );
    Box::pin(send(&office.person, Value::Null)).await;
    assert_eq!(
        [sent_count(&office.owner).await, sent_count(&office.person).await],
        [2, 1]
    );
    office.share(Rights::PRESET_WRITE, SendRight::OnBehalf).await;
    Box::pin(send(&office.reader, Value::Null)).await;
    let received = inbox_texts(&office.services, "user3@demo.test").await;
    let names_person = received.iter().map(|text| text.contains("Sender: <user2@demo.test>"));
    assert_eq!(Vec::from_iter(names_person), [false, false, true]);
}

#[tokio::test]
async fn server_files_what_a_delegate_sends_who_may_not_add_mail() {
    let (_node, office) = start().await;
    office.share(Rights::PRESET_READ, SendRight::As).await;
    let email = post_to(&office.owner, &office.owner.mailbox("drafts").await, "Answer").await;
    let identity = shared_identity(&office.reader).await.unwrap();
    let submission = json!({"identityId": identity["id"], "emailId": email});
    Box::pin(office.reader.create("EmailSubmission", submission)).await;
    assert_eq!(sent_count(&office.owner).await, 1);
}

#[tokio::test]
async fn identities_of_a_shared_address_name_its_account_and_end_with_the_right() {
    let (_node, office) = start().await;
    let (person, state) = (&office.person, office.person.state("Identity").await);
    office.share(Rights::NONE, SendRight::As).await;
    assert_ne!(person.state("Identity").await, state);
    assert_eq!(shared_identity(person).await.unwrap()[OWNER], office.owner.account_id());
    let tagged = person
        .create("Identity", json!({"email": "user1+orders@demo.test"}))
        .await;
    assert_eq!(person.get("Identity", &tagged).await[OWNER], office.owner.account_id());

    let third = Grantee::Account(office.third.user.account);
    let onward = set_share(person.user.account, third, Rights::ALL, SendRight::As);
    office.services.directory.change(onward).await.unwrap();
    for client in [office.third.clone(), office.third.in_account_of(person)] {
        assert_eq!(shared_identity(&client).await, None, "rights are not transitive");
    }
    office.end_share().await;
    assert_eq!(shared_identity(person).await, None);
    assert_eq!(person.get("Identity", &tagged).await, Value::Null);
}

#[tokio::test]
async fn scheduled_mail_ends_with_the_right_to_send() {
    for (later_right, expected) in [(SendRight::As, 2), (SendRight::None, 0)] {
        let (node, office) = start().await;
        office.share(Rights::PRESET_WRITE, SendRight::As).await;
        for client in [&office.reader, &office.person] {
            Box::pin(send(client, json!({"HOLDFOR": "600"}))).await;
        }
        office.share(Rights::PRESET_WRITE, later_right).await;
        node.log_clock.advance_ms(601_000);
        let worker = SubmissionWorker(office.services.delivery.clone());
        for client in [&office.owner, &office.person] {
            Box::pin(worker.send_due(client.user.group, u64::MAX)).await.unwrap();
        }
        assert_eq!(inbox_texts(&office.services, "user3@demo.test").await.len(), expected);
        let notices = inbox_texts(&office.services, "user1@demo.test").await.concat();
        assert_eq!(
            notices.contains("may no longer send for this account"),
            expected == 0,
            "{notices}"
        );
    }
}
