//! The site's people as a read-only book.

use cluster_directory::{PersonChange, UpdateAccount};
use mailstore::record::CollectionSettings;

use super::*;

async fn name_person(client: &Client, account: u8, name: &str) {
    let person = PersonChange {
        uuid: [account; 16],
        name: Some(name.to_owned()),
        ..PersonChange::default()
    };
    let change = UpdateAccount {
        account: AccountId(account.into()),
        login_changes: Vec::new(),
        person: Some(person),
        first_password: None,
    };
    client.service.directory.change(change).await.unwrap();
}

async fn start_with_people() -> (TestNode, Client) {
    let (node, mut client) = start().await;
    client.service.people = Some(PeopleBook::new(node.services.directory.clone(), "Staff"));
    name_person(&client, 1, "Ann").await;
    name_person(&client, 2, "Bob").await;
    (node, client)
}

#[tokio::test]
async fn people_are_listed_searched_and_followed_by_their_tags() {
    let (_node, client) = start_with_people().await;
    let home = client
        .propfind(HOME, "1", "<displayname/><sync-token/><current-user-privilege-set/>")
        .await;
    assert_eq!(home.values("displayname"), ["", "Contacts", "Staff"]);
    assert_eq!(home.values("sync-token")[2], "");
    assert_eq!(
        home.values("current-user-privilege-set")[2],
        "read read-current-user-privilege-set"
    );
    let list = async || client.propfind("site-people/", "1", "<cs:getctag/><getetag/>").await;
    let before = list().await;
    client.get(&before.hrefs()[1]).await.assert(200, "FN:Ann");
    let filter = "<c:filter><c:prop-filter name='FN'><c:text-match>bob</c:text-match></c:prop-filter></c:filter>";
    assert_eq!(
        client
            .report("site-people/", "c:addressbook-query", filter)
            .await
            .hrefs(),
        before.hrefs()[2..]
    );
    name_person(&client, 2, "Robert").await;
    let after = list().await;
    let is_same = |name, index: usize| before.values(name)[index] == after.values(name)[index];
    assert_eq!(
        [is_same("getctag", 0), is_same("getetag", 1), is_same("getetag", 2)],
        [false, true, false]
    );
    client
        .report("site-people/", "sync-collection", "")
        .await
        .assert(403, "supported-report");
}

#[tokio::test]
async fn people_can_be_copied_but_not_changed() {
    let (_node, client) = start_with_people().await;
    let ann = client.propfind("site-people/", "1", "").await.hrefs().remove(1);
    let destination = [("destination", &*format!("{BOOK}ann"))];
    let rename = document("propertyupdate", "<set><prop><displayname>x</displayname></prop></set>");
    for (method, path, body) in [
        ("PUT", &*ann, card("a", "")),
        ("DELETE", &ann, String::new()),
        ("MOVE", &ann, String::new()),
        ("DELETE", "site-people/", String::new()),
        ("PROPPATCH", "site-people/", rename),
    ] {
        client
            .send(method, path, &destination, body)
            .await
            .assert(403, "need-privileges");
    }
    client.send("COPY", &ann, &destination, "").await.assert(201, "");
    client.get("contacts/ann").await.assert(200, "FN:Ann");
}

#[tokio::test]
async fn own_book_with_the_name_of_the_people_keeps_its_url() {
    let (_node, client) = start_with_people().await;
    let create =
        CollectionOperation::CreateCollection(CollectionSettings::new("site-people".to_owned(), "Mine".to_owned()));
    client.account().books().run(create).await.unwrap();
    for (path, title) in [("site-people/", "Mine"), ("site-people-2/", "Staff")] {
        assert_eq!(
            client.propfind(path, "0", "<displayname/>").await.values("displayname"),
            [title]
        );
    }
}
