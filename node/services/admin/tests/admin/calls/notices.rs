//! The mails that tell an owner who has been given a way to their mail.

use admin::testing::AdminNode;
use admin_api::{Role, Scope};
use cluster_directory::SyncAccount;
use cluster_directory::testing::source_entry;
use delivery::{OwnerNotice, notify_owner};
use node_testing::notices::inbox_texts;
use serde_json::json;

use super::requests::SECRET;

const ANN: &str = "ann@demo.test";
const BOB: &str = "bob@demo.test";

#[tokio::test]
async fn owner_is_told_of_each_way_to_their_mail() {
    let admin = AdminNode::new().await;
    let boss = admin
        .person("boss@demo.test", &[(Role::Administrator, Scope::Cluster)])
        .await;
    let (ann, services) = (admin.account(ANN).await, &admin.node.services);
    admin.account(BOB).await;
    // An account that has had neither a login nor mail gets no notice.
    let first = OwnerNotice {
        key: "first".to_owned(),
        language: Default::default(),
        subject: "First".to_owned(),
        text: String::new(),
    };
    Box::pin(notify_owner(&services.delivery, ann, first)).await.unwrap();
    let password = json!({"address": ANN, "password": SECRET});
    let by_certificate = [
        ("account/password", password.clone()),
        ("alias/add", json!({"address": "chair@demo.test", "targets": [ANN]})),
    ];
    admin.set_up(&by_certificate).await;
    let row = json!({"address": ANN, "settings": {}, "aliases": [], "forwarding": {"targets": ["boss@demo.test"]}});
    // redirect "cy@demo.test";
    let script = "cmVkaXJlY3QgImN5QGRlbW8udGVzdCI7";
    let cases = [
        ("account/password", password, "Your password was changed"),
        (
            "account/password/reset",
            json!({"address": ANN}),
            "Your password was changed",
        ),
        ("openid/reset", json!({"address": ANN}), "sign-in was reset"),
        (
            "send-as/set",
            json!({"account": BOB, "from": ANN, "allowed": true}),
            "may send in your name",
        ),
        (
            "alias/add",
            json!({"address": "chair@demo.test", "targets": [BOB]}),
            BOB,
        ),
        ("account/import", json!({"rows": [row]}), "forwarded to a new address"),
        (
            "sieve/put",
            json!({"account": ANN, "name": "s", "script_base64": script, "activate": true, "is_import": true}),
            "cy@demo.test",
        ),
    ];
    for (index, (path, request, part)) in cases.into_iter().enumerate() {
        admin.expect(&boss, &[(None, path, request)]).await;
        let texts = Box::pin(inbox_texts(services, ANN)).await;
        assert_eq!(texts.len(), index + 2, "{path}");
        assert!(texts[index + 1].contains(part), "{path}: {}", texts[index + 1]);
    }
}

#[tokio::test]
async fn securing_reports_a_new_password_only_if_it_has_set_one() {
    let admin = AdminNode::new().await;
    let boss = admin
        .person("boss@demo.test", &[(Role::Administrator, Scope::Cluster)])
        .await;
    let services = &admin.node.services;
    for (address, is_in_ldap) in [(ANN, true), (BOB, false)] {
        let account = admin.account(address).await;
        let first = OwnerNotice {
            key: "first".to_owned(),
            language: Default::default(),
            subject: "First".to_owned(),
            text: String::new(),
        };
        Box::pin(notify_owner(&services.delivery, account, first))
            .await
            .unwrap();
        if is_in_ldap {
            let link = SyncAccount {
                account,
                entry: Some(source_entry(&[address])),
                person: None,
            };
            services.directory.change(link).await.unwrap();
        }
        let request = json!({"address": address, "password": SECRET});
        admin.expect(&boss, &[(None, "account/secure", request)]).await;
        let texts = Box::pin(inbox_texts(services, address)).await.concat();
        assert_eq!(texts.contains("Your password was changed"), !is_in_ldap, "{texts}");
    }
}
