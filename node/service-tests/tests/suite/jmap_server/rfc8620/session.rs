//! Chapter 2: the Session resource.

use serde_json::json;

use crate::jmap_server::client::{start, text, using};
use crate::jmap_server::raw::{CORE, core_limit, request, session, sorted};

#[tokio::test]
async fn s2_the_session_has_every_property_and_the_suggested_limits() {
    let (_node, client) = start().await;
    let (session, id) = (session(&client).await, client.user.account_id());
    for (limit, min) in [
        ("maxSizeUpload", 50_000_000),
        ("maxConcurrentUpload", 4),
        ("maxSizeRequest", 10_000_000),
        ("maxConcurrentRequests", 4),
        ("maxCallsInRequest", 16),
        ("maxObjectsInGet", 500),
        ("maxObjectsInSet", 500),
    ] {
        assert!(core_limit(&client, limit).await >= min, "{limit}");
    }
    assert_eq!(
        session["capabilities"][CORE]["collationAlgorithms"],
        json!(["i;unicode-casemap"])
    );
    let account = &session["accounts"][&id];
    assert_eq!([&account["name"], &session["username"]], ["user1@demo.test"; 2]);
    assert_eq!([&account["isPersonal"], &account["isReadOnly"]], [true, false]);
    let mut names = sorted(&using());
    names.push("urn:ietf:params:jmap:calendars:parse".to_owned());
    names.sort_unstable();
    for capabilities in [&session["capabilities"], &account["accountCapabilities"]] {
        assert_eq!(Vec::from_iter(capabilities.as_object().unwrap().keys().cloned()), names);
    }
    for capability in names {
        let expected = json!((capability != CORE).then_some(&id));
        assert_eq!(session["primaryAccounts"][&capability], expected);
    }
    let urls = ["apiUrl", "downloadUrl", "uploadUrl", "eventSourceUrl"].map(|name| text(&session[name]));
    assert_eq!(urls, ["api", "download", "upload", "events"]);
}

#[tokio::test]
async fn s2_the_state_is_that_of_responses_and_follows_the_session() {
    let (_node, mut client) = start().await;
    let state = text(&session(&client).await["state"]);
    client.create("Mailbox", json!({"name": "a"})).await;
    let response = request(&client, json!({"using": [], "methodCalls": []})).await.unwrap();
    assert_eq!(response["sessionState"], state);
    client.user.address = mail_model::Address::new("renamed@demo.test").unwrap();
    assert_ne!(session(&client).await["state"], state);
}
