//! The listings that read only a part of the directory.

use admin::testing::{AdminNode, certificate, in_domain};
use admin_api::Role;
use serde_json::{Value, json};

fn column(rows: &Value, field: &str) -> Value {
    Value::from_iter(rows.as_array().unwrap().iter().map(|row| row[field].clone()))
}

#[tokio::test]
async fn listings_of_one_domain_continue_after_their_cursor() {
    let admin = AdminNode::new().await;
    admin.add_domain("a.org", None).await;
    let roles = [(Role::DomainAdministrator, in_domain("a.org"))];
    let caller = admin.person("admin@demo.test", &roles).await;
    let (zoe, ann) = (admin.account("zoe@a.org").await, admin.account("ann@a.org").await);
    admin.account("both@a.org").await;
    let list = |address: &str| ("mailing-list/create", json!({"address": address, "settings": []}));
    let calls = [
        (
            "account/address/add",
            json!({"account": "both@a.org", "address": "both@demo.test"}),
        ),
        (
            "account/address/add",
            json!({"account": "ann@a.org", "address": "anna@a.org"}),
        ),
    ];
    admin.set_up(&calls).await;
    for (after, expected) in [(None, json!([zoe.0, ann.0])), (Some(zoe.0), json!([ann.0]))] {
        let page = admin
            .send(&caller, "account/list", &json!({"after": after}))
            .await
            .unwrap();
        assert_eq!(
            (column(&page["rows"], "account"), &page["more"]),
            (expected, &json!(false))
        );
    }
    let addresses = ["l4@a.org", "l3@a.org", "l2@demo.test", "l1@a.org"];
    admin.set_up(&addresses.map(list)).await;
    let request = json!({"after": "l1@a.org", "limit": 1});
    let lists = admin.send(&caller, "mailing-list/list", &request).await.unwrap();
    assert_eq!(column(&lists, "address"), json!(["l3@a.org"]));
}

#[tokio::test]
async fn teams_are_found_by_name_and_by_member() {
    let (admin, root) = (AdminNode::new().await, certificate());
    admin.account("ann@demo.test").await;
    let team = |name: &str| ("team/add", json!({"name": name, "addresses": []}));
    admin.set_up(&["Ärzte Nord", "Nordlicht", "Choir"].map(team)).await;
    let add = |name: &str, addresses: &[&str], teams: &[&str]| {
        (
            "team/member/add",
            json!({"name": name, "addresses": addresses, "teams": teams}),
        )
    };
    let calls = [
        add("Ärzte Nord", &["ann@demo.test"], &[]),
        add("Choir", &[], &["Ärzte Nord"]),
    ];
    admin.set_up(&calls).await;
    for (request, expected) in [
        (json!({"text": "NORD"}), json!(["Nordlicht", "Ärzte Nord"])),
        (json!({"text": "är"}), json!(["Ärzte Nord"])),
        (json!({"text": "", "after": "Nordlicht"}), json!(["Ärzte Nord"])),
    ] {
        let page = admin.send(&root, "team/search", &request).await.unwrap();
        assert_eq!(column(&page["rows"], "name"), expected, "{request}");
    }
    let request = json!({"address": "ann@demo.test"});
    let mut reply = admin.send(&root, "account/items", &request).await.unwrap();
    reply["items"]
        .as_array_mut()
        .unwrap()
        .retain(|item| item["kind"] == "team");
    assert_eq!(column(&reply["items"], "name"), json!(["Choir", "Ärzte Nord"]));
}
