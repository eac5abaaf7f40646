//! The Principal type (RFC 9670 2).

use cluster_directory::{ChangeTeam, Members, PersonChange, UpdateAccount};
use people_book::PeopleBook;

use super::*;
use crate::jmap_server::raw::reference;

async fn describe(office: &Office, client: &Client, name: &str, is_hidden: bool) {
    let command = UpdateAccount {
        account: client.user.account,
        login_changes: Vec::new(),
        person: Some(PersonChange {
            uuid: [u8::from(is_hidden) + 1; 16],
            name: Some(name.to_owned()),
            is_hidden: Some(is_hidden),
            ..PersonChange::default()
        }),
        first_password: None,
    };
    office.services.directory.change(command).await.unwrap();
}

/// The principals that a query finds.
async fn find(client: &Client, filter: Value) -> Value {
    let ids = reference("q", "Principal/query", "/ids");
    let calls = json!([["Principal/query", {"filter": filter}, "q"], ["Principal/get", {"#ids": ids}, "g"]]);
    client.batch(calls).await[1][1]["list"].clone()
}

#[tokio::test]
async fn s2_person_outside_the_address_book_is_found_only_by_address_or_as_a_grantee() {
    let (_node, office) = start().await;
    describe(&office, &office.person, "Zoë Lee", false).await;
    describe(&office, &office.third, "Max Lee", true).await;
    let (mut owner, hidden) = (office.owner.clone(), office.third.account_id());
    assert_eq!(find(&owner, json!({"text": "lee"})).await, json!([]));
    let book = PeopleBook::new(office.services.directory.clone(), "Staff");
    owner.jmap = owner.jmap.with_people(Some(book));
    for filter in [json!({"text": "lee"}), json!({"name": "zoe"})] {
        let found = find(&owner, filter).await;
        assert!(found[0]["email"] == "user2@demo.test" && found[1].is_null(), "{found}");
    }
    assert_eq!(find(&owner, json!({"email": "user3@demo"})).await, json!([]));
    assert_eq!(owner.get("Principal", &hidden).await, Value::Null);
    assert_eq!(find(&owner, json!({"text": "user3@demo.test"})).await[0]["id"], hidden);
    let folder = new_folder(&owner, "Orders").await;
    grant(&owner, "Mailbox", &folder, &office.third, json!({"mayReadItems": true})).await;
    assert_eq!(owner.get("Principal", &hidden).await["name"], "Max Lee");
}

#[tokio::test]
async fn s2_team_is_a_principal_whose_members_get_its_grants() {
    let (_node, office) = start().await;
    let (owner, state) = (&office.owner, office.owner.state("Principal").await);
    let team = ChangeTeam {
        name: "sales".to_owned(),
        new_uuid: Some([7; 16]),
        description: None,
        remove: Members::default(),
        add: Members {
            accounts: [office.person.user.account].into(),
            ..Members::default()
        },
        source: None,
        gid_number: None,
    };
    office.services.directory.change(team).await.unwrap();
    assert_eq!(
        owner.error("Principal/changes", json!({"sinceState": state})).await,
        "cannotCalculateChanges"
    );
    let groups = find(owner, json!({"type": "group"})).await;
    assert_eq!([&groups[0]["id"], &groups[1]["name"]], ["everyone", "sales"]);
    let share_with = json!({text(&groups[1]["id"]): {"mayRead": true, "mayWrite": true}});
    let book = owner
        .create("AddressBook", json!({"name": "Customers", "shareWith": share_with}))
        .await;
    add_card(&office.reader, &book, "New customer").await;
    let principal = office.person.get("Principal", &owner.account_id()).await;
    assert_eq!(principal["accounts"][owner.account_id()]["isPersonal"], false);
    let outsider = office.third.in_account_of(owner);
    assert_eq!(outsider.error("AddressBook/get", json!({})).await, "accountNotFound");
}
