//! The property `snoozed`, the role of the same name, and the sort key `snoozedUntil` (draft-ietf-extra-email-snooze).

use std::time::Duration;

use cluster_directory::RemoveShare;
use cluster_directory::testing::set_share;
use mail_model::{Grantee, Level, Rights, SendRight, SpecialUse};
use mailstore::front::{Freshness, Sweeper};
use node_testing::{TestNode, node_at, node_at_latest_level};
use serde_json::{Value, json};

use crate::jmap_server::client::Client;
use crate::jmap_server::raw::{import_on_day, session};

const SNOOZE: &str = "urn:ietf:params:jmap:mail:snooze";
const PAST: &str = "2021-01-01T00:00:00Z";
const FUTURE: &str = "2999-01-01T00:00:00Z";

async fn start() -> (TestNode, Client) {
    let node = node_at_latest_level(2).await;
    let client = Client::new(&node.services, 1).await;
    (node, client)
}

async fn create_snoozed(client: &Client) -> String {
    client
        .create("Mailbox", json!({"name": "Later", "role": "snoozed"}))
        .await
}

fn snooze(mailbox: &str, until: &str) -> Value {
    json!({"mailboxIds": {mailbox: true}, "snoozed": {"until": until}})
}

async fn read(client: &Client, id: &str) -> Value {
    let arguments = json!({"ids": [id], "properties": ["snoozed", "mailboxIds", "keywords", "receivedAt"]});
    client.call("Email/get", arguments).await["list"][0].clone()
}

/// The error for a patch that is refused.
async fn refusal(client: &Client, id: &str, patch: Value) -> Value {
    client.call("Email/set", json!({"update": {id: patch}})).await["notUpdated"][id].clone()
}

/// Sweeps until only so many messages of the client's own account are waiting.
async fn sweep(node: &TestNode, client: &Client, waiting: usize) {
    let sweeper = Sweeper::new(node.services.store.clone());
    let woken = Box::pin(async {
        while client.account.snoozed().await.unwrap().len() > waiting {
            tokio::task::yield_now().await;
        }
    });
    tokio::select! {
        woken = tokio::time::timeout(Duration::from_mins(2), woken) => woken.expect("the mail wakes"),
        () = Box::pin(sweeper.run(drop)) => panic!("the sweeper has ended"),
    }
}

#[tokio::test]
async fn woken_mail_is_unread_and_sorts_first_without_a_new_date() {
    let (node, client) = start().await;
    let (inbox, later) = (client.mailbox("inbox").await, create_snoozed(&client).await);
    let mut days = Vec::new();
    for day in 1..=4 {
        days.push(import_on_day(&client, day).await);
    }
    let query = |mailbox: &str, is_ascending: bool| {
        let sort = json!({"property": "snoozedUntil", "mailboxId": mailbox, "isAscending": is_ascending});
        json!({"filter": {"inMailbox": mailbox}, "sort": [sort], "collapseThreads": true})
    };
    client.update("Email", &days[0], json!({"keywords/$seen": true})).await;
    client.update("Email", &days[0], snooze(&later, FUTURE)).await;
    client.update("Email", &days[1], snooze(&later, PAST)).await;
    let keywords = json!({"$new": true, "$seen": false});
    assert_eq!(
        read(&client, &days[0]).await["snoozed"],
        json!({"until": FUTURE, "moveToMailboxId": inbox, "setKeywords": keywords})
    );
    let waiting = client.call("Email/query", query(&later, true)).await;
    assert_eq!(waiting["ids"], json!([days[1], days[0]]));

    client.update("Email", &days[0], json!({"snoozed/until": PAST})).await;
    client.update("Email", &days[1], json!({"snoozed/until": FUTURE})).await;
    let mut since = query(&later, true);
    since["sinceQueryState"] = waiting["queryState"].clone();
    let changes = client.call("Email/queryChanges", since).await;
    assert_eq!(
        changes["added"],
        json!([{"id": days[0], "index": 0}, {"id": days[1], "index": 1}])
    );

    let state = client.state("Email").await;
    sweep(&node, &client, 1).await;
    let changes = client.call("Email/changes", json!({"sinceState": state})).await;
    assert_eq!(changes["updated"], json!([days[0]]));
    let woken = read(&client, &days[0]).await;
    assert_eq!(
        json!([woken["mailboxIds"], woken["keywords"], woken["receivedAt"]]),
        json!([{&inbox: true}, {"$new": true}, "2020-01-01T00:00:00Z"])
    );
    client
        .update("Email", &days[0], json!({"snoozed": woken["snoozed"]}))
        .await;

    let (mut with_second_key, mut for_other_mailbox) = (query(&inbox, false), query(&inbox, false));
    with_second_key["sort"] = json!([with_second_key["sort"][0], {"property": "size"}]);
    for_other_mailbox["sort"][0]["mailboxId"] = later.as_str().into();
    for (arguments, expected) in [
        (query(&inbox, false), [0, 3, 2]),
        (query(&inbox, true), [2, 3, 0]),
        (with_second_key, [0, 3, 2]),
        (for_other_mailbox, [3, 2, 0]),
    ] {
        let found = client.call("Email/query", arguments.clone()).await;
        assert_eq!(found["ids"], json!(expected.map(|index| &days[index])), "{arguments}");
    }

    client.update("Email", &days[0], json!({"snoozed": null})).await;
    client
        .update("Email", &days[1], json!({"mailboxIds": {&inbox: true}}))
        .await;
    let found = client.call("Email/query", query(&inbox, false)).await;
    assert_eq!(found["ids"], json!([days[3], days[2], days[1], days[0]]));
    assert!(read(&client, &days[1]).await["snoozed"].is_null());
    assert_eq!(client.account.check().await.unwrap().findings, Vec::<String>::new());
}

#[tokio::test]
async fn a_bad_snooze_is_refused_and_moves_nothing() {
    let (_node, client) = start().await;
    let (later, email) = (create_snoozed(&client).await, import_on_day(&client, 1).await);
    let before = read(&client, &email).await;
    for details in [
        json!(true),
        json!({}),
        json!({"until": "tomorrow"}),
        json!({"until": FUTURE, "colour": "red"}),
        json!({"until": FUTURE, "moveToMailboxId": "none"}),
        json!({"until": FUTURE, "moveToMailboxId": later}),
        json!({"until": FUTURE, "setKeywords": {"$flagged": true}}),
    ] {
        let error = refusal(
            &client,
            &email,
            json!({"mailboxIds": {&later: true}, "snoozed": details}),
        )
        .await;
        assert_eq!(error["properties"], json!(["snoozed"]), "{details}");
    }
    let error = refusal(&client, &email, json!({"snoozed": {"until": FUTURE}})).await;
    assert_eq!(error["properties"], json!(["snoozed", "mailboxIds"]));
    assert_eq!(read(&client, &email).await, before);

    let list = client.account.list(Freshness::Latest).await.unwrap();
    assert_eq!(list.listing("Later").uses, [SpecialUse::Snoozed]);
}

#[tokio::test]
async fn below_its_level_the_session_lacks_the_capability_and_a_snooze_says_why() {
    let node = node_at(Level::SHARING, 1).await;
    let client = Client::new(&node.services, 1).await;
    assert!(session(&client).await["capabilities"][SNOOZE].is_null());
    let create = json!({"create": {"new": {"name": "Later", "role": "snoozed"}}});
    let response = client.call("Mailbox/set", create).await;
    assert_eq!(response["notCreated"]["new"]["properties"], json!(["role"]));
    let email = import_on_day(&client, 1).await;
    let error = refusal(&client, &email, json!({"snoozed": {"until": FUTURE}})).await;
    assert!(error["description"].as_str().unwrap().contains("upgrade"), "{error}");
}

#[tokio::test]
async fn mail_that_a_colleague_has_snoozed_returns_after_the_share_has_ended() {
    let (node, owner) = start().await;
    let person = Client::new(&node.services, 2).await;
    let (directory, grantee) = (&node.services.directory, Grantee::Account(person.user.account));
    let share = |rights| set_share(owner.user.account, grantee, rights, SendRight::None);
    let (reader, email) = (person.in_account_of(&owner), import_on_day(&owner, 1).await);
    directory.change(share(Rights::PRESET_WRITE)).await.unwrap();
    let later = create_snoozed(&reader).await;
    reader.update("Email", &email, snooze(&later, PAST)).await;

    directory.change(share(Rights::PRESET_READ)).await.unwrap();
    let error = refusal(&reader, &email, json!({"snoozed": null})).await;
    assert_eq!(error["type"], "forbidden");
    let end = RemoveShare {
        owner: owner.user.account,
        grantee,
        keeps_rights: false,
    };
    directory.change(end).await.unwrap();
    sweep(&node, &owner, 0).await;
    let inbox = owner.mailbox("inbox").await;
    assert_eq!(read(&owner, &email).await["mailboxIds"], json!({inbox: true}));
}
