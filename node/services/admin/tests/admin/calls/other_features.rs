//! Roles, tokens and shares together with an LDAP source, a conversion, an import, and the level before theirs.

use admin::testing::{AdminNode, certificate};
use admin_api::FailureCode::{NeedsUpgrade, Refused};
use admin_api::{
    ConvertAccount, CreateToken, EventReport, GetAccountItems, GrantAccess, GranteeName, ListTokens, Permission,
};
use cluster_directory::testing::source_entry;
use cluster_directory::{Read, SourceEntry, SyncAccount};
use mail_model::Level;
use node_base::clock::now_ms;
use serde_json::{Value, json};

const ANN: &str = "ann@demo.test";
const BOB: &str = "bob@demo.test";

#[tokio::test]
async fn token_stops_while_the_source_misses_its_owner_and_ends_with_a_conversion() {
    let admin = AdminNode::new().await;
    let account = admin.account(ANN).await;
    let role = |holder: Value| json!({"holder": holder, "role": "auditor", "scope": "cluster"});
    let calls = [
        ("team/add", json!({"name": "desk", "addresses": []})),
        (
            "team/member/add",
            json!({"name": "desk", "addresses": [ANN], "teams": []}),
        ),
        ("role/assign", role(json!({"team": "desk"}))),
    ];
    admin.set_up(&calls).await;
    let request = CreateToken {
        name: "reports".to_owned(),
        account: Some(ANN.to_owned()),
        permissions: vec![Permission::Audit],
        ..CreateToken::default()
    };
    let (dispatcher, secret) = (&admin.dispatcher, admin.call(request.clone()).await.token.0);
    let token = dispatcher.authenticate(&secret, [192, 0, 2, 1].into()).await.unwrap();
    for is_missing in [true, false] {
        let entry = Some(SourceEntry {
            is_missing,
            ..source_entry(&[ANN])
        });
        let command = SyncAccount {
            account,
            entry,
            person: None,
        };
        admin.node.services.directory.change(command).await.unwrap();
        assert_eq!(dispatcher.privileges(&token).await.unwrap().is_empty(), is_missing);
    }

    let (address, is_shared) = (ANN.to_owned(), true);
    admin.call(ConvertAccount { address, is_shared }).await;
    assert!(dispatcher.privileges(&token).await.unwrap().is_empty());
    assert!(admin.call(ListTokens {}).await.is_empty());
    let calls = [
        (Some(Refused), "token/create", json!(request)),
        (Some(Refused), "role/assign", role(json!({"account": ANN}))),
    ];
    admin.expect(&certificate(), &calls).await;
}

#[tokio::test]
async fn access_that_is_given_during_an_import_begins_at_its_end() {
    let admin = AdminNode::new().await;
    admin.account(ANN).await;
    let (directory, bob) = (&admin.node.services.directory, admin.account(BOB).await);
    for is_importing in [true, false] {
        let import = json!({"address": ANN, "is_importing": is_importing});
        admin.set_up(&[("import/set", import)]).await;
        let grant = GrantAccess {
            address: ANN.to_owned(),
            grantee: GranteeName::Account(BOB.to_owned()),
            collection: None,
            rights: None,
            send: None,
            end_date: None,
        };
        let warnings = admin.call(grant).await.warnings;
        let is_warned = warnings.iter().any(|text| text.starts_with("the access begins"));
        let standings = directory.standings(bob, now_ms(), Read::Fresh).await.unwrap();
        assert_eq!((is_warned, standings.is_empty()), (is_importing, is_importing));
    }
}

#[tokio::test]
async fn before_the_upgrade_new_calls_ask_for_it_and_the_events_of_a_person_are_complete() {
    let admin = AdminNode::at_level(Level::POSIX_ACCOUNTS).await;
    for address in [ANN, BOB] {
        admin.account(address).await;
    }
    let calls = [
        ("shared/add", json!({"address": "office@demo.test"})),
        ("shared/show", json!({"address": ANN})),
        ("account/leave", json!({"address": ANN, "successor": BOB})),
        ("role/list", json!({})),
        ("token/list", json!({})),
        ("audit/list", json!({})),
    ];
    let calls = calls.map(|(path, request)| (Some(NeedsUpgrade), path, request));
    admin.expect(&certificate(), &calls).await;

    let address = ANN.to_owned();
    assert!(admin.call(GetAccountItems { address }).await.missing_kinds.is_empty());
    let request = json!({"address": ANN, "password": "lantern gravel mitten orbit"});
    for path in ["account/secure", "account/leave", "account/remove"] {
        let reply = admin.send(&certificate(), path, &request).await.unwrap();
        let report: EventReport = serde_json::from_value(reply).unwrap();
        assert!(report.is_complete(), "{path}: {report:?}");
    }
}
