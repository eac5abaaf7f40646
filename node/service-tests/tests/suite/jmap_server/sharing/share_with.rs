//! `shareWith`, `myRights` and `isSubscribed`, and the notifications of their changes (RFC 9670 3, 4).

use mail_model::{CollectionId, MailboxObjectId};
use mailbox::Access;
use mailstore::command::{GrantChange, GrantUpdate};

use super::*;

/// The names of the rights that are true.
fn granted(rights: &Value) -> Vec<&str> {
    keys(rights).into_iter().filter(|name| rights[*name] == true).collect()
}

#[tokio::test]
async fn s4_grant_shows_in_share_with_and_in_the_rights_of_its_reader() {
    let (_node, office) = start().await;
    let (owner, reader, id) = (&office.owner, &office.reader, office.person.account_id());
    let share_with = json!({&id: {"mayReadItems": true, "mayAddItems": true}});
    let folder = owner
        .create("Mailbox", json!({"name": "Orders", "shareWith": share_with}))
        .await;
    let state = owner.state("Mailbox").await;
    owner
        .update("Mailbox", &folder, json!({format!("shareWith/{id}/maySetSeen"): true}))
        .await;
    assert_eq!(
        owner.call("Mailbox/changes", json!({"sinceState": state})).await["updated"],
        json!([folder])
    );
    let expected = ["mayAddItems", "mayReadItems", "maySetSeen"];
    assert_eq!(
        granted(&owner.get("Mailbox", &folder).await["shareWith"][&id]),
        expected
    );
    let list = reader.call("Mailbox/get", json!({})).await["list"].clone();
    assert_eq!(granted(&list[0]["myRights"]), expected);
    assert!(list[0]["shareWith"].is_null() && list[1].is_null());

    reader
        .update("Mailbox", &folder, json!({"isSubscribed": false, "sortOrder": 5}))
        .await;
    for (client, expected) in [(reader, json!([false, 5])), (owner, json!([true, 0]))] {
        let mailbox = client.get("Mailbox", &folder).await;
        assert_eq!(json!([mailbox["isSubscribed"], mailbox["sortOrder"]]), expected);
    }
    owner.update("Mailbox", &folder, json!({"shareWith": null})).await;
    assert_eq!(reader.error("Mailbox/get", json!({})).await, "accountNotFound");
}

#[tokio::test]
async fn s4_letters_that_jmap_cannot_show_stay_until_the_last_right_ends() {
    let (_node, office) = start().await;
    let (owner, id) = (&office.owner, office.person.account_id());
    let folder = new_folder(owner, "Orders").await;
    let collection = MailboxObjectId::parse(owner.user.account, &folder).unwrap().into();
    let access = Access::new(office.services.store.clone(), office.services.directory.clone());
    let letters = GrantChange::Replace(Rights::from_letters("rt").unwrap());
    let update = GrantUpdate::of(Grantee::Account(office.person.user.account), letters);
    access.change_grants(&owner.account, collection, update).await.unwrap();
    assert_eq!(
        granted(&owner.get("Mailbox", &folder).await["shareWith"][&id]),
        ["mayReadItems"]
    );
    for (rights, expected) in [
        (json!({"mayReadItems": true, "maySetSeen": true}), "rst"),
        (json!({}), ""),
    ] {
        grant(owner, "Mailbox", &folder, &office.person, rights).await;
        let grants = access.grants(&owner.account, collection).await.unwrap();
        assert_eq!(
            String::from_iter(grants.iter().map(|it| it.rights.to_string())),
            expected
        );
    }
}

#[tokio::test]
async fn s4_invalid_share_with_is_refused_and_shares_nothing() {
    let (_node, office) = start().await;
    let (owner, id, read) = (&office.owner, office.person.account_id(), json!({"mayReadItems": true}));
    let folder = new_folder(owner, "Orders").await;
    for (patch, kind) in [
        (json!({"shareWith": true}), "invalidProperties"),
        (json!({"shareWith": {"user2@demo.test": read}}), "invalidProperties"),
        (json!({"shareWith": {"Affffff": read}}), "invalidProperties"),
        (json!({"shareWith": {&id: {"mayRead": true}}}), "invalidProperties"),
        (
            json!({"shareWith": {&id: {"mayReadItems": "yes"}}}),
            "invalidProperties",
        ),
        (json!({"shareWith": {&id: read}, "name": "Trash"}), "alreadyExists"),
    ] {
        let response = owner.call("Mailbox/set", json!({"update": {&folder: patch}})).await;
        assert_eq!(response["notUpdated"][&folder]["type"], kind, "{patch}");
    }
    assert_eq!(owner.get("Mailbox", &folder).await["shareWith"], Value::Null);
    assert_eq!(office.reader.error("Mailbox/get", json!({})).await, "accountNotFound");
}

#[tokio::test]
async fn changed_rights_invalidate_states_and_readers_keep_separate_catalogs() {
    let (_node, office) = start().await;
    let (owner, reader, third) = (&office.owner, &office.reader, office.third.in_account_of(&office.owner));
    let (first, second) = (office.readable_folder("First").await, new_folder(owner, "Second").await);
    grant(owner, "Mailbox", &second, &office.third, json!({"mayReadItems": true})).await;
    let emails = [
        post_to(owner, &first, "one").await,
        post_to(owner, &second, "two").await,
    ];
    for (client, email) in [reader, &third].into_iter().zip(&emails) {
        assert_eq!(client.call("Email/query", json!({})).await["ids"], json!([email]));
    }
    for rights in [json!({"mayReadItems": true}), Value::Null] {
        let states = [
            ("Email", reader.state("Email").await),
            ("Mailbox", reader.state("Mailbox").await),
        ];
        grant(owner, "Mailbox", &second, &office.person, rights.clone()).await;
        for (kind, state) in states {
            let error = reader
                .error(&format!("{kind}/changes"), json!({"sinceState": state}))
                .await;
            assert_eq!(error, "cannotCalculateChanges");
        }
        assert_eq!(reader.get("Email", &emails[1]).await.is_null(), rights.is_null());
    }
}

/// Clients keep states across releases, so what the digests cover must not depend on names in the source.
#[tokio::test]
async fn states_of_a_reader_contain_digests_of_fixed_bytes() {
    let (_node, office) = start().await;
    let (owner, reader, person) = (&office.owner, &office.reader, &office.person);
    let (inbox, book) = (owner.mailbox("inbox").await, CollectionId::default().to_string());
    grant(owner, "Mailbox", &inbox, person, json!({"mayReadItems": true})).await;
    grant(owner, "AddressBook", &book, person, json!({"mayRead": true})).await;
    // In CBOR: no right on the whole account, `lr` on one id, and no choice.
    let view_of = |id: &[u8]| [&[0x83_u8, 0, 0xA1][..], id, &[3, 0x82, 0xF4, 0xA0]].concat();
    for (kind, view) in [
        ("Email", b"{MailboxId(1)}".to_vec()),
        ("ContactCard", format!("{{BookId({book})}}").into_bytes()),
        ("Mailbox", view_of(&[1])),
        ("AddressBook", view_of(&[&[0x50_u8][..], &[0; 16]].concat())),
    ] {
        let digest = format!("{:032x}", u128::from_be_bytes(mailstore::derive_id(&[view.as_slice()])));
        let state = reader.state(kind).await;
        assert_eq!(state.split('_').nth(1), Some(&digest[..12]), "{kind}");
    }

    let before = [reader.state("Mailbox").await, reader.state("AddressBook").await];
    reader.update("AddressBook", &book, json!({"sortOrder": 3})).await;
    assert_eq!(reader.state("Mailbox").await, before[0]);
    assert_ne!(reader.state("AddressBook").await, before[1]);
}

#[tokio::test]
async fn s3_grantee_is_notified_of_each_change_and_can_destroy_the_notifications() {
    const TYPE: &str = "ShareNotification";
    let (_node, office) = start().await;
    let (owner, person) = (&office.owner, &office.person);
    let (first_state, mut source) = (person.state(TYPE).await, listen(person, [TYPE, "no", ""], None).await);
    let folder = office.readable_folder("Orders").await;
    assert_eq!(
        next_change(&mut source).await[person.account_id()][TYPE],
        person.state(TYPE).await
    );
    grant(owner, "Mailbox", &folder, person, Value::Null).await;
    // The person never sees this one.
    let hidden = new_folder(owner, "Drop box").await;
    grant(owner, "Mailbox", &hidden, person, json!({"mayAddItems": true})).await;

    let list = person.call("ShareNotification/get", json!({})).await["list"].clone();
    let (begun, ended) = (&list[0], &list[1]);
    assert_eq!(
        json!([
            begun["objectType"],
            begun["objectAccountId"],
            begun["objectId"],
            begun["name"]
        ]),
        json!(["Mailbox", owner.account_id(), folder, "Orders"])
    );
    assert_eq!(begun["changedBy"]["email"], "user1@demo.test");
    assert!(begun["oldRights"].is_null() && ended["newRights"].is_null() && list[2].is_null());
    assert_eq!(granted(&begun["newRights"]), ["mayReadItems"]);

    let arguments = json!({"destroy": [begun["id"], "N99"], "update": {text(&ended["id"]): {"name": "x"}}});
    let response = person.call("ShareNotification/set", arguments).await;
    assert_eq!(response["notDestroyed"]["N99"]["type"], "notFound");
    assert_eq!(response["notUpdated"][text(&ended["id"])]["type"], "forbidden");
    for (since, expected) in [
        (json!(first_state), json!([[ended["id"]], []])),
        (response["oldState"].clone(), json!([[], [begun["id"]]])),
    ] {
        let changes = person
            .call("ShareNotification/changes", json!({"sinceState": since}))
            .await;
        assert_eq!(json!([changes["created"], changes["destroyed"]]), expected);
    }
}

#[tokio::test]
async fn writer_gives_no_special_name_to_a_folder_that_others_read() {
    let (_node, office) = start().await;
    let (owner, reader) = (&office.owner, &office.reader);
    office.share(Rights::PRESET_WRITE, SendRight::None).await;
    let (folder, other) = (new_folder(owner, "Orders").await, new_folder(owner, "Offers").await);
    grant(owner, "Mailbox", &folder, &office.third, json!({"mayReadItems": true})).await;
    let update = json!({&folder: {"name": "Sent Items"}, &other: {"name": "Archives"}});
    let response = reader.call("Mailbox/set", json!({"update": update})).await;
    assert_eq!(response["notUpdated"][&folder]["type"], "forbidden");
    assert_eq!(owner.get("Mailbox", &other).await["name"], "Archives");
}

#[tokio::test]
async fn reader_cannot_make_a_shared_folder_the_owners_sent_by_renaming_it() {
    let (_node, office) = start().await;
    let (owner, reader) = (&office.owner, &office.reader);
    let (folder, other) = (new_folder(owner, "Orders").await, new_folder(owner, "Offers").await);
    let rights = json!({"mayReadItems": true, "mayCreateChild": true, "mayRename": true, "mayDelete": true});
    for id in [&folder, &other] {
        grant(owner, "Mailbox", id, &office.person, rights.clone()).await;
    }
    let update = json!({&folder: {"name": "Sent Items"}, &other: {"name": "Quotes"}});
    let response = reader.call("Mailbox/set", json!({"update": update})).await;
    assert_eq!(response["notUpdated"][&folder]["type"], "forbidden");
    assert_eq!(owner.get("Mailbox", &folder).await["name"], "Orders");
    assert_eq!(owner.get("Mailbox", &other).await["name"], "Quotes");

    reader.update("Mailbox", &folder, json!({"parentId": other})).await;
    reader.update("Mailbox", &folder, json!({"name": "Sent"})).await;
    let inbox = owner.mailbox("inbox").await;
    let rights = json!({"mayReadItems": true, "mayCreateChild": true});
    grant(owner, "Mailbox", &inbox, &office.person, rights).await;
    let update = json!({&folder: {"parentId": inbox}});
    let response = reader.call("Mailbox/set", json!({"update": update})).await;
    assert_eq!(response["notUpdated"][&folder]["type"], "forbidden");
}

#[tokio::test]
async fn s4_share_with_of_a_new_mailbox_replaces_the_inherited_grants() {
    let (_node, office) = start().await;
    let (owner, parent) = (&office.owner, office.readable_folder("Orders").await);
    let (person, third) = (office.person.account_id(), office.third.account_id());
    for (name, share_with, expected) in [
        ("default", Value::Null, vec![person.as_str()]),
        ("nobody", json!({}), vec![]),
        ("third", json!({&third: {"mayReadItems": true}}), vec![third.as_str()]),
    ] {
        let mailbox = json!({"name": name, "parentId": parent, "shareWith": share_with});
        let id = owner.create("Mailbox", mailbox).await;
        assert_eq!(keys(&owner.get("Mailbox", &id).await["shareWith"]), expected, "{name}");
    }
}

#[tokio::test]
async fn s4_may_rename_alone_does_not_allow_deleting() {
    let (_node, office) = start().await;
    let folder = new_folder(&office.owner, "Orders").await;
    let rights = json!({"mayReadItems": true, "mayRename": true, "mayDelete": false});
    grant(&office.owner, "Mailbox", &folder, &office.person, rights).await;
    let mailbox = office.reader.get("Mailbox", &folder).await;
    assert_eq!(granted(&mailbox["myRights"]), ["mayReadItems"]);
}
