//! Shared accounts in the session, their blobs, copies between accounts, and their push.

use node_testing::faults::{Fault, with_faults};

use super::*;
use crate::jmap_server::raw::request;

#[tokio::test]
async fn session_has_each_shared_account_with_the_capabilities_of_its_rights() {
    let (_node, office) = start().await;
    let (id, mut states) = (
        office.owner.account_id(),
        vec![session(&office.person).await["state"].clone()],
    );
    assert_eq!(office.reader.error("Mailbox/get", json!({})).await, "accountNotFound");
    for (rights, send, is_read_only, expected) in [
        (Rights::NONE, SendRight::As, false, ""),
        (Rights::PRESET_READ, SendRight::None, true, "quota"),
        (
            Rights::PRESET_WRITE,
            SendRight::OnBehalf,
            false,
            "mail:snooze mdn quota submission",
        ),
        (
            Rights::PRESET_MANAGE,
            SendRight::None,
            false,
            "mail:snooze quota sieve vacationresponse",
        ),
    ] {
        office.share(rights, send).await;
        let session = session(&office.person).await;
        let account = &session["accounts"][&id];
        assert_eq!(
            json!([account["name"], account["isPersonal"], account["isReadOnly"]]),
            json!(["user1@demo.test", false, is_read_only])
        );
        let mut names = keys(&account["accountCapabilities"]);
        names = names
            .into_iter()
            .filter_map(|name| name.strip_prefix("urn:ietf:params:jmap:"))
            .collect();
        names.retain(|name| !["core", "mail", "mail:share", "contacts", "principals:owner"].contains(name));
        names.retain(|name| !name.starts_with("calendars"));
        assert_eq!(names.join(" "), expected);
        assert!(!states.contains(&session["state"]));
        states.push(session["state"].clone());
    }
    office.end_share().await;
    let session = session(&office.person).await;
    assert!(session["accounts"][&id].is_null() && session["state"] == states[0]);
    assert_eq!(office.reader.error("Mailbox/get", json!({})).await, "accountNotFound");
    assert_eq!(office.reader.download("Bx").await, Err(404));
}

#[tokio::test]
async fn account_is_read_only_until_a_grant_gives_more() {
    let (_node, office) = start().await;
    let (owner, person, id) = (&office.owner, &office.person, office.owner.account_id());
    let folder = office.readable_folder("Orders").await;
    let before = session(person).await;
    assert_eq!(before["accounts"][&id]["isReadOnly"], true);
    let rights = json!({"mayReadItems": true, "maySetSeen": true});
    grant(owner, "Mailbox", &folder, person, rights).await;
    let using = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"];
    let calls = json!({"using": using, "methodCalls": [["Mailbox/get", {"accountId": id}, "a"]]});
    let state = request(person, calls).await.unwrap()["sessionState"].clone();
    assert_ne!(state, before["state"]);
    let after = session(person).await;
    assert_eq!(
        json!([after["state"], after["accounts"][&id]["isReadOnly"]]),
        json!([state, false])
    );
}

#[tokio::test]
async fn session_needs_no_quorum_of_an_owners_group() {
    let faulty = with_faults(node_at_latest_level(3).await);
    let office = Office::new(&faulty.services).await;
    office.share(Rights::PRESET_READ, SendRight::None).await;
    faulty.groups.set(office.owner.user.group, Fault::NoLeader);
    let session = session(&office.person).await;
    assert_eq!(session["accounts"][office.owner.account_id()]["isReadOnly"], true);
}

#[tokio::test]
async fn share_ends_with_its_last_folder_or_book() {
    let (_node, office) = start().await;
    let (owner, person) = (&office.owner, &office.person);
    for kinds in [["Mailbox", "AddressBook"], ["AddressBook", "Mailbox"]] {
        let mut ids = Vec::new();
        for kind in kinds {
            let id = owner.create(kind, json!({"name": "Orders"})).await;
            let right = if kind == "Mailbox" { "mayReadItems" } else { "mayRead" };
            grant(owner, kind, &id, person, json!({right: true})).await;
            ids.push(id);
        }
        for (index, kind) in kinds.into_iter().enumerate() {
            owner
                .call(&format!("{kind}/set"), json!({"destroy": [ids[index]]}))
                .await;
            let is_listed = session(person).await["accounts"][owner.account_id()].is_object();
            assert_eq!(is_listed, index == 0, "{kinds:?}");
        }
    }
}

#[tokio::test]
async fn owner_whose_group_is_down_does_not_affect_the_own_account() {
    let faulty = with_faults(node_at_latest_level(3).await);
    let office = Office::new(&faulty.services).await;
    let (person, owner) = (&office.person, &office.owner);
    assert_ne!(person.user.group, owner.user.group);
    office.share(Rights::PRESET_READ, SendRight::As).await;
    faulty.groups.set(owner.user.group, Fault::Unreadable);
    assert!(session(person).await["accounts"][owner.account_id()].is_object());
    let calls = json!([["Mailbox/get", {"accountId": owner.account_id()}, "a"], ["Identity/get", {}, "b"]]);
    let responses = person.batch(calls).await;
    assert_eq!(
        [&responses[0][1]["type"], &responses[1][0]],
        ["serverUnavailable", "Identity/get"]
    );
    let mut source = listen(person, ["Email", "no", ""], None).await;
    post_to(person, &person.mailbox("inbox").await, "own").await;
    assert_eq!(keys(&next_change(&mut source).await), [person.account_id()]);
    faulty.groups.clear_faults();
    assert_eq!(keys(&next_change(&mut source).await), [owner.account_id()]);
}

#[tokio::test]
async fn push_follows_a_share_from_its_beginning_to_its_end() {
    let (_node, office) = start().await;
    let (person, owner, id) = (&office.person, &office.owner, office.owner.account_id());
    let (inbox, mut source) = (
        owner.mailbox("inbox").await,
        listen(person, ["Email,Mailbox", "no", ""], None).await,
    );
    office.share(Rights::PRESET_READ, SendRight::None).await;
    assert_eq!(keys(&next_change(&mut source).await[&id]), ["Email", "Mailbox"]);
    post_to(owner, &inbox, "news").await;
    assert_eq!(
        next_change(&mut source).await[&id]["Email"],
        office.reader.state("Email").await
    );
    office
        .reader
        .update("Mailbox", &inbox, json!({"isSubscribed": false}))
        .await;
    let state = office.reader.state("Mailbox").await;
    assert_eq!(next_change(&mut source).await, json!({&id: {"Mailbox": state}}));
    office.end_share().await;
    assert_eq!(next_change(&mut source).await, json!({&id: {}}));
    post_to(owner, &inbox, "more news").await;
    post_to(person, &person.mailbox("inbox").await, "own").await;
    assert_eq!(keys(&next_change(&mut source).await), [person.account_id()]);
}

#[tokio::test]
async fn upload_belongs_to_its_uploader_and_a_script_to_managers() {
    let (_node, office) = start().await;
    let (owner, reader) = (&office.owner, &office.reader);
    office.share(Rights::PRESET_WRITE, SendRight::As).await;
    let (of_owner, of_reader) = (owner.upload(b"keep;").await, reader.upload(b"private").await);
    assert_eq!(reader.download(&of_reader).await.unwrap(), b"private");
    assert_eq!(
        [owner.download(&of_reader).await, reader.download(&of_owner).await],
        [Err(404), Err(404)]
    );
    let script = owner
        .create("SieveScript", json!({"name": "rules", "blobId": of_owner}))
        .await;
    let blob = text(&owner.get("SieveScript", &script).await["blobId"]);
    assert_eq!(reader.download(&blob).await, Err(404));
    office.share(Rights::PRESET_MANAGE, SendRight::None).await;
    assert_eq!(reader.download(&blob).await.unwrap(), b"keep;");
}

#[tokio::test]
async fn copy_must_fit_the_quota_of_its_target() {
    let (_node, office) = start().await;
    let (owner, person) = (&office.owner, &office.person);
    office.share(Rights::PRESET_READ, SendRight::None).await;
    let email = post_to(owner, &owner.mailbox("inbox").await, "large").await;
    person.account.set_quota(Some(10)).await.unwrap();
    let trash = person.mailbox("trash").await;
    let create = json!({"a": {"id": email, "mailboxIds": {&trash: true}}});
    let arguments = json!({"fromAccountId": owner.account_id(), "create": create});
    let response = person.call("Email/copy", arguments).await;
    assert_eq!(response["notCreated"]["a"]["type"], "overQuota");
}

#[tokio::test]
async fn copy_destroys_only_the_originals_that_it_has_copied() {
    let (_node, office) = start().await;
    let (owner, person) = (&office.owner, &office.person);
    office.share(Rights::PRESET_WRITE, SendRight::None).await;
    let (inbox, trash) = (owner.mailbox("inbox").await, person.mailbox("trash").await);
    let (moved, kept) = (
        post_to(owner, &inbox, "moved").await,
        post_to(owner, &inbox, "kept").await,
    );
    owner.update("Email", &moved, json!({"keywords/urgent": true})).await;
    let (original, source) = (
        owner.get("Email", &moved).await,
        owner.download(&format!("B{moved}")).await,
    );
    let create =
        json!({"a": {"id": moved, "mailboxIds": {&trash: true}}, "b": {"id": kept, "mailboxIds": {&inbox: true}}});
    let arguments = json!({"fromAccountId": owner.account_id(), "create": create, "onSuccessDestroyOriginal": true});
    let responses = person.batch(json!([["Email/copy", arguments, "c"]])).await;
    let (copied, destroyed) = (&responses[0][1], &responses[1][1]);
    assert_eq!(copied["notCreated"]["b"]["type"], "invalidProperties");
    assert_eq!(
        json!([responses[1][0], destroyed["accountId"], destroyed["destroyed"]]),
        json!(["Email/set", owner.account_id(), [moved]])
    );
    let copy = person.get("Email", &text(&copied["created"]["a"]["id"])).await;
    assert_eq!(
        [&copy["keywords"], &copy["receivedAt"]],
        [&original["keywords"], &original["receivedAt"]]
    );
    assert_eq!(person.download(&text(&copy["blobId"])).await, source);
    assert_eq!(owner.call("Email/query", json!({})).await["ids"], json!([kept]));

    let part = format!("B{kept}-1");
    let copied = person
        .call(
            "Blob/copy",
            json!({"fromAccountId": owner.account_id(), "blobIds": [part]}),
        )
        .await;
    assert_eq!(
        person.download(&text(&copied["copied"][&part])).await.unwrap(),
        b"the text of kept\r\n"
    );
}
