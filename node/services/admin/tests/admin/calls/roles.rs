//! What each role may do, and the ways by which nobody may gain a privilege.

use std::sync::Arc;

use admin::internals::accounts;
use admin::internals::authorize::authorize;
use admin::internals::view::View;
use admin::testing::{AdminNode, certificate, in_domain};
use admin::{Caller, Identity};
use admin_api::FailureCode::{Forbidden, NotFound};
use admin_api::{
    CALLS, Call, CallKind, FailureCode, ListAccounts, Permission, Privileges, ResetPassword, Role, Scope, SetQuota,
};
use cluster_directory::Read;
use mail_model::Address;
use mail_transfer::protocol::{PATH as TRANSFER_PATH, Request, encode_request};
use serde_json::{Value, json};

use super::log_delivery;
use super::requests::SECRET;

const OK: Option<FailureCode> = None;
const FORBIDDEN: Option<FailureCode> = Some(Forbidden);
const NOT_FOUND: Option<FailureCode> = Some(NotFound);

/// The domains `a.org`, with the alias `alias.org`, and `b.org`; an account in each; and the administrator of `a.org`.
async fn two_domains() -> (AdminNode, Caller) {
    let admin = AdminNode::new().await;
    for (domain, alias_of) in [("a.org", None), ("b.org", None), ("alias.org", Some("a.org"))] {
        admin.add_domain(domain, alias_of).await;
    }
    for address in ["ann@a.org", "bob@b.org"] {
        admin.account(address).await;
    }
    let caller = admin
        .person("admin@a.org", &[(Role::DomainAdministrator, in_domain("a.org"))])
        .await;
    (admin, caller)
}

fn on(address: &str) -> Value {
    json!({"address": address})
}

fn import(addresses: &[&str]) -> Value {
    let row = |address: &&str| json!({"address": address, "settings": {}, "aliases": []});
    json!({"rows": Vec::from_iter(addresses.iter().map(row))})
}

fn assign(holder: Value, role: &str) -> (&'static str, Value) {
    (
        "role/assign",
        json!({"holder": holder, "role": role, "scope": "cluster"}),
    )
}

fn members(team: &str, addresses: &[&str], teams: &[&str]) -> Value {
    json!({"name": team, "addresses": addresses, "teams": teams})
}

fn new_team(name: &str) -> (&'static str, Value) {
    ("team/add", json!({"name": name, "addresses": []}))
}

fn token(owner: &Caller, permissions: &[Permission]) -> Caller {
    let Identity::Person { account } = owner.identity else {
        panic!("{} is not a person", owner.name);
    };
    let identity = Identity::Token {
        owner: Some(account),
        privileges: Privileges::of(permissions.iter().copied(), &Scope::Cluster),
    };
    Caller {
        identity,
        ..owner.clone()
    }
}

#[test]
fn help_desk_and_auditor_make_only_these_changes() {
    let changes = |role| {
        let privileges = Privileges::of_roles([(role, Scope::Cluster)]);
        let open = CALLS
            .iter()
            .filter(|info| info.kind == CallKind::Change && info.is_open_to(&privileges));
        let mut paths = Vec::from_iter(open.map(|info| &info.path["/v1/".len()..]));
        paths.sort_unstable();
        paths.join(" ")
    };
    let expected = "account/password/reset account/sign-out account/unlock account/vacation app-password/revoke \
                    calendar/undelete calendar/unpublish contacts/undelete login/unblock mailbox/undelete \
                    passkey/remove session/end session/end-web";
    assert_eq!(changes(Role::HelpDesk), expected);
    assert_eq!(changes(Role::Auditor), "");
}

#[tokio::test]
async fn help_desk_sets_only_a_generated_password_that_must_be_changed() {
    let (admin, _) = two_domains().await;
    let desk = admin.person("desk@a.org", &[(Role::HelpDesk, Scope::Cluster)]).await;
    let lock = json!({"address": "ann@a.org", "settings": {"is_locked": true}});
    admin.set_up(&[("account/set", lock)]).await;
    let calls = [
        (
            FORBIDDEN,
            "account/password",
            json!({"address": "ann@a.org", "password": SECRET}),
        ),
        (FORBIDDEN, "second-factor/remove", on("ann@a.org")),
        (FORBIDDEN, "account/password/reset", on("admin@a.org")),
        (OK, "account/unlock", on("ann@a.org")),
    ];
    admin.expect(&desk, &calls).await;
    let address = "ann@a.org".to_owned();
    let reply = admin.dispatcher.call(&desk, &ResetPassword { address }).await.unwrap();
    assert!(cluster_config::is_generated_password(&reply.password.0, 4));
    let row = admin.send(&desk, "account/find", &on("ann@a.org")).await.unwrap();
    assert_eq!(row["must_change_password"], true, "{row}");
    assert!(row["is_locked"] != true && row["lacks_password"] != true, "{row}");
}

/// The other folder may be one that the owner shares with the help desk.
#[tokio::test]
async fn help_desk_undeletes_only_in_place() {
    let (admin, _) = two_domains().await;
    let undelete = |filter: Value| json!({"address": "ann@a.org", "filter": filter});
    let (help_desk, of_domain) = ((Role::HelpDesk, Scope::Cluster), Role::DomainAdministrator);
    for (name, roles, elsewhere) in [
        ("desk", vec![help_desk.clone()], FORBIDDEN),
        ("both", vec![help_desk, (of_domain, in_domain("b.org"))], NOT_FOUND),
        ("domain", vec![(of_domain, in_domain("a.org"))], OK),
        ("boss", vec![(Role::Administrator, Scope::Cluster)], OK),
    ] {
        let caller = admin.person(&format!("{name}@a.org"), &roles).await;
        let calls = [
            (OK, "mailbox/undelete", undelete(json!({}))),
            (elsewhere, "mailbox/undelete", undelete(json!({"to": "Projects"}))),
        ];
        admin.expect(&caller, &calls).await;
    }
}

#[tokio::test]
async fn nobody_joins_or_takes_over_a_team_with_more_privileges() {
    let (admin, _) = two_domains().await;
    let caller = admin
        .person("all@b.org", &[(Role::DomainAdministrator, Scope::Cluster)])
        .await;
    let removed = admin.account("gone@a.org").await;
    let calls = [
        new_team("Ops"),
        new_team("Über"),
        new_team("choir"),
        ("team/member/add", members("Ops", &[], &["Über"])),
        ("team/member/add", members("Über", &["ann@a.org", "gone@a.org"], &[])),
        ("account/remove", on("gone@a.org")),
        assign(json!({"team": "ops"}), "operator"),
    ];
    admin.set_up(&calls).await;
    let calls = [
        (FORBIDDEN, "team/member/add", members("OPS", &["all@b.org"], &[])),
        (FORBIDDEN, "team/member/add", members("über", &["all@b.org"], &[])),
        (FORBIDDEN, "team/member/add", members("Über", &[], &["choir"])),
        (FORBIDDEN, "team/remove", json!({"name": "Ops"})),
        (FORBIDDEN, "account/password/reset", on("ann@alias.org")),
        (
            FORBIDDEN,
            "alias/add",
            json!({"address": "ann+bank@a.org", "targets": ["all@b.org"]}),
        ),
        (FORBIDDEN, "account/import", import(&["ann@a.org"])),
        (
            FORBIDDEN,
            "account/restore",
            json!({"account": removed.0, "password": SECRET}),
        ),
        (OK, "account/items", on("ann@a.org")),
        (
            OK,
            "team/member/add",
            members("choir", &["all@b.org", "ann@a.org"], &[]),
        ),
    ];
    admin.expect(&caller, &calls).await;
}

#[tokio::test]
async fn nobody_changes_the_address_of_a_team_with_more_privileges() {
    let (admin, caller) = two_domains().await;
    let team = |name: &str| {
        (
            "team/add",
            json!({"name": name, "addresses": [format!("{name}@a.org")]}),
        )
    };
    let calls = [team("ops"), team("choir"), assign(json!({"team": "ops"}), "operator")];
    admin.set_up(&calls).await;
    let join = |address: &str| json!({"address": address, "targets": ["admin@a.org"]});
    let calls = [
        (FORBIDDEN, "alias/add", join("ops@a.org")),
        (FORBIDDEN, "alias/add", join("ops+bank@a.org")),
        (FORBIDDEN, "alias/remove", on("ops@a.org")),
        (OK, "alias/add", join("choir@a.org")),
    ];
    admin.expect(&caller, &calls).await;

    let right = |account: &str, from: &str| json!({"account": account, "from": from, "allowed": true});
    admin.set_up(&[("send-as/set", right("ann@a.org", "ops@a.org"))]).await;
    let calls = [
        (FORBIDDEN, "send-as/set", right("admin@a.org", "ops@a.org")),
        (FORBIDDEN, "send-as/set", right("admin@a.org", "ops@alias.org")),
        (FORBIDDEN, "account/password/reset", on("ann@a.org")),
    ];
    admin.expect(&caller, &calls).await;
}

#[tokio::test]
async fn nobody_takes_over_an_account_that_has_access_to_another_domain() {
    let (admin, caller) = two_domains().await;
    admin.account("cy@a.org").await;
    let calls = [
        (
            "shared/add",
            json!({"address": "office@b.org", "members": [{"account": "ann@a.org"}]}),
        ),
        (
            "send-as/set",
            json!({"account": "cy@a.org", "from": "@b.org", "allowed": true}),
        ),
    ];
    admin.set_up(&calls).await;
    let calls = [
        (FORBIDDEN, "account/password/reset", on("ann@a.org")),
        (FORBIDDEN, "account/password/reset", on("cy@a.org")),
        (OK, "account/sign-out", on("ann@a.org")),
    ];
    admin.expect(&caller, &calls).await;
}

#[tokio::test]
async fn nobody_gets_to_send_as_an_administrator() {
    let (admin, caller) = two_domains().await;
    let right =
        |account: &str, from: &str, allowed: bool| json!({"account": account, "from": from, "allowed": allowed});
    let detail = |enabled: bool| json!({"domain": "a.org", "enabled": enabled});
    let calls = [
        (OK, "send-as/set", right("ann@a.org", "@a.org", true)),
        (OK, "domain/detail", detail(false)),
        (OK, "domain/detail", detail(true)),
    ];
    admin.expect(&caller, &calls).await;
    for address in ["boss@a.org", "cy@a.org"] {
        admin.account(address).await;
    }
    let calls = [
        new_team("board"),
        new_team("chair"),
        ("team/member/add", members("board", &[], &["chair"])),
        ("team/member/add", members("chair", &["boss@a.org"], &[])),
        assign(json!({"team": "board"}), "administrator"),
        ("send-as/set", right("cy@a.org", "boss@a.org", true)),
    ];
    admin.set_up(&calls).await;
    let calls = [
        (FORBIDDEN, "send-as/set", right("admin@a.org", "boss@a.org", true)),
        (FORBIDDEN, "send-as/set", right("admin@a.org", "@a.org", true)),
        (FORBIDDEN, "send-as/set", right("admin@a.org", "@alias.org", true)),
        (FORBIDDEN, "domain/detail", detail(false)),
        (FORBIDDEN, "account/password/reset", on("ann@a.org")),
        (FORBIDDEN, "account/password/reset", on("cy@a.org")),
        (OK, "send-as/set", right("ann@a.org", "@a.org", false)),
        (OK, "account/password/reset", on("ann@a.org")),
    ];
    admin.expect(&caller, &calls).await;
}

#[tokio::test]
async fn nobody_gets_the_mail_that_is_forwarded_from_an_administrator() {
    let (admin, caller) = two_domains().await;
    admin
        .person("boss@b.org", &[(Role::Administrator, Scope::Cluster)])
        .await;
    admin.account("cy@a.org").await;
    let alias = |address: &str, targets: &[&str]| json!({"address": address, "targets": targets});
    let forward = |address: &str, target: &str| json!({"address": address, "targets": [target], "keeps_copy": true});
    let calls = [
        ("alias/add", alias("office@a.org", &["ann@a.org", "bob@b.org"])),
        ("account/forward", forward("boss@b.org", "office@a.org")),
    ];
    admin.set_up(&calls).await;
    let calls = [
        (FORBIDDEN, "alias/add", alias("office@a.org", &["admin@a.org"])),
        (FORBIDDEN, "alias/add", alias("office@alias.org", &["admin@a.org"])),
        (FORBIDDEN, "account/forward", forward("ann@a.org", "admin@a.org")),
        (FORBIDDEN, "account/password/reset", on("ann@a.org")),
        (OK, "account/items", on("ann@a.org")),
        (OK, "account/sign-out", on("ann@a.org")),
        (OK, "account/forward", forward("cy@a.org", "admin@a.org")),
    ];
    admin.expect(&caller, &calls).await;
}

#[tokio::test]
async fn nobody_changes_an_alias_that_leads_only_to_administrators() {
    let (admin, caller) = two_domains().await;
    for address in ["boss@a.org", "chief@b.org"] {
        admin.person(address, &[(Role::Administrator, Scope::Cluster)]).await;
    }
    let alias = |address: &str, targets: &[&str]| json!({"address": address, "targets": targets});
    let calls = [
        ("alias/add", alias("board@a.org", &["boss@a.org", "chief@b.org"])),
        ("alias/add", alias("all@a.org", &["boss@a.org", "ann@a.org"])),
        ("alias/catch-all", json!({"domain": "a.org", "target": "boss@a.org"})),
    ];
    admin.set_up(&calls).await;
    let calls = [
        (FORBIDDEN, "alias/add", alias("board@a.org", &["admin@a.org"])),
        (FORBIDDEN, "alias/add", alias("board+bank@a.org", &["admin@a.org"])),
        (FORBIDDEN, "alias/remove", on("board@a.org")),
        (OK, "alias/add", alias("all@a.org", &["admin@a.org"])),
        (OK, "alias/add", alias("new@a.org", &["admin@a.org"])),
    ];
    admin.expect(&caller, &calls).await;
}

#[tokio::test]
async fn nobody_takes_an_alias_or_a_catch_all_from_an_administrator() {
    let (admin, caller) = two_domains().await;
    admin
        .person("boss@b.org", &[(Role::Administrator, Scope::Cluster)])
        .await;
    let alias = |address: &str, targets: &[&str]| json!({"address": address, "targets": targets});
    let catch_all = |target: Option<&str>| json!({"domain": "a.org", "target": target});
    let calls = [
        ("alias/add", alias("pair@a.org", &["boss@b.org", "bob@b.org"])),
        ("alias/add", alias("all@a.org", &["boss@b.org", "ann@a.org"])),
        ("alias/add", alias("outer@a.org", &["all@a.org", "admin@a.org"])),
        ("alias/catch-all", catch_all(Some("all@a.org"))),
    ];
    admin.set_up(&calls).await;
    let calls = [
        (FORBIDDEN, "alias/catch-all", catch_all(Some("admin@a.org"))),
        (FORBIDDEN, "alias/catch-all", catch_all(None)),
        // Bob has no role, but is outside the caller's domain.
        (FORBIDDEN, "alias/add", alias("pair@a.org", &["admin@a.org"])),
        (FORBIDDEN, "alias/add", alias("pair@alias.org", &["admin@a.org"])),
        (FORBIDDEN, "alias/add", alias("all+bank@a.org", &["admin@a.org"])),
        (FORBIDDEN, "alias/remove", alias("all@a.org", &["boss@b.org"])),
        (FORBIDDEN, "alias/remove", alias("outer@a.org", &["all@alias.org"])),
        (FORBIDDEN, "alias/remove", on("outer@a.org")),
        (OK, "alias/add", alias("all@a.org", &["admin@a.org"])),
        (OK, "alias/remove", alias("all@a.org", &["ann@a.org"])),
    ];
    admin.expect(&caller, &calls).await;

    admin.set_up(&[("alias/catch-all", catch_all(Some("ann@a.org")))]).await;
    let repoint = (OK, "alias/catch-all", catch_all(Some("admin@a.org")));
    admin.expect(&caller, &[repoint]).await;
}

#[tokio::test]
async fn nobody_joins_a_team_that_reads_the_mail_of_an_administrator() {
    let (admin, _) = two_domains().await;
    admin
        .person("boss@b.org", &[(Role::Administrator, Scope::Cluster)])
        .await;
    let caller = admin
        .person("all@b.org", &[(Role::DomainAdministrator, Scope::Cluster)])
        .await;
    let calls = [
        new_team("board"),
        new_team("office"),
        ("team/member/add", members("board", &[], &["office"])),
        (
            "shared/grant",
            json!({"address": "boss@b.org", "grantee": {"team": "board"}}),
        ),
    ];
    admin.set_up(&calls).await;
    let join = |team| (FORBIDDEN, "team/member/add", members(team, &["all@b.org"], &[]));
    admin.expect(&caller, &[join("board"), join("office")]).await;
}

#[tokio::test]
async fn events_do_not_show_an_operator_what_was_changed() {
    let (admin, _) = two_domains().await;
    for (role, is_shown) in [(Role::Operator, false), (Role::Auditor, true)] {
        let caller = admin.person(&format!("{role}@a.org"), &[(role, Scope::Cluster)]).await;
        let events = admin.send(&caller, "events/untold", &json!({})).await.unwrap();
        assert_eq!(events.to_string().contains("alias.org"), is_shown, "{events}");
    }
}

#[tokio::test]
async fn privileges_end_with_the_role_the_team_and_the_login() {
    let (admin, _) = two_domains().await;
    let eve = admin.person("eve@a.org", &[]).await;
    let set = |settings| ("account/set", json!({"address": "eve@a.org", "settings": settings}));
    let steps = [
        (new_team("desk"), FORBIDDEN),
        (assign(json!({"team": "desk"}), "help-desk"), FORBIDDEN),
        (("team/member/add", members("desk", &["eve@a.org"], &[])), OK),
        (set(json!({"is_locked": true})), FORBIDDEN),
        (set(json!({"is_locked": false, "end_date": "2001-01-01"})), FORBIDDEN),
        (set(json!({"end_date": "", "must_change": true})), FORBIDDEN),
        (set(json!({"must_change": false})), OK),
        (("team/remove", json!({"name": "desk"})), FORBIDDEN),
        (new_team("desk"), FORBIDDEN),
        (("team/member/add", members("desk", &["eve@a.org"], &[])), FORBIDDEN),
        (assign(json!({"account": "eve@a.org"}), "auditor"), OK),
        (("account/leave", on("eve@a.org")), FORBIDDEN),
        (("account/unlock", on("eve@a.org")), FORBIDDEN),
    ];
    for (step, expected) in steps {
        admin.set_up(std::slice::from_ref(&step)).await;
        for caller in [eve.clone(), token(&eve, &[Permission::ViewAccounts])] {
            let outcome = admin.send(&caller, "account/find", &on("bob@b.org")).await;
            assert_eq!(outcome.err().map(|failure| failure.code), expected, "after {step:?}");
        }
    }
}

#[tokio::test]
async fn preview_of_a_hand_over_is_refused_like_the_change() {
    let (admin, caller) = two_domains().await;
    let hand_over = json!({"address": "ann@a.org", "successor": "admin@a.org"});
    let calls = [
        (OK, "account/leave/preview", on("ann@a.org")),
        (FORBIDDEN, "account/leave/preview", hand_over.clone()),
        (FORBIDDEN, "account/leave", hand_over),
    ];
    admin.expect(&caller, &calls).await;
}

#[tokio::test]
async fn token_of_a_locked_owner_is_told_the_likely_reason() {
    let (admin, owner) = two_domains().await;
    let lock = json!({"address": "admin@a.org", "settings": {"is_locked": true}});
    admin.set_up(&[("account/set", lock)]).await;
    let caller = token(&owner, &[Permission::ViewAccounts]);
    let failure = admin.send(&caller, "account/find", &on("ann@a.org")).await.unwrap_err();
    assert!(failure.error.contains("is locked"), "{failure:?}");
}

#[tokio::test]
async fn token_cannot_reach_the_privileges_of_its_owner() {
    let (admin, _) = two_domains().await;
    let boss = admin
        .person("boss@b.org", &[(Role::Administrator, Scope::Cluster)])
        .await;
    let (path, request) = assign(json!({"account": "ann@a.org"}), "administrator");
    let calls = [
        (FORBIDDEN, path, request),
        (FORBIDDEN, "account/password/reset", on("boss@b.org")),
        (FORBIDDEN, "authority", json!({})),
        (OK, "account/password/reset", on("bob@b.org")),
    ];
    admin.expect(&token(&boss, &Permission::ALL), &calls).await;
    let place = json!({"place": "/backup", "place_password": "{}"});
    admin.expect(&boss, &[(FORBIDDEN, "backup/label", place)]).await;
}

#[tokio::test]
async fn domain_administrator_needs_all_domains_of_a_change() {
    let (admin, caller) = two_domains().await;
    admin.account("both@a.org").await;
    let second = json!({"account": "both@a.org", "address": "both@b.org"});
    admin.set_up(&[("account/address/add", second)]).await;
    let alias = |address: &str, target: &str| json!({"address": address, "targets": [target]});
    let posix = json!({"address": "ann@a.org", "settings": {"posix": {"gid_number": 27}}});
    let calls = [
        (OK, "account/find", on("ann@alias.org")),
        (NOT_FOUND, "account/find", on("both@a.org")),
        (NOT_FOUND, "account/find", on("nobody@a.org")),
        (NOT_FOUND, "alias/add", alias("x@b.org", "ann@a.org")),
        (NOT_FOUND, "alias/add", alias("x@a.org", "Bob <bob@B.org>")),
        (OK, "alias/add", alias("x@a.org", "ann@a.org")),
        (NOT_FOUND, "account/import", import(&["new@a.org", "new@b.org"])),
        (NOT_FOUND, "account/find", on("new@a.org")),
        (FORBIDDEN, "account/set", posix),
        (
            FORBIDDEN,
            "mailing-list/create",
            json!({"address": "l@a.org", "settings": [["team", "all"]]}),
        ),
        (
            FORBIDDEN,
            "list/set",
            json!({"pattern": "x@example.net", "effect": "deny", "comment": ""}),
        ),
    ];
    admin.expect(&caller, &calls).await;
    let page = admin
        .dispatcher
        .call(&caller, &ListAccounts { after: None })
        .await
        .unwrap();
    let listed = Vec::from_iter(page.rows.iter().map(|row| row.addresses.join(" ")));
    assert_eq!(listed, ["ann@a.org", "admin@a.org"]);
}

#[tokio::test]
async fn limits_of_a_domain_bind_its_administrator() {
    let (admin, caller) = two_domains().await;
    let limits = json!({"domain": "a.org", "accounts_max": 4, "quota_bytes_max": 5_000_000});
    admin.set_up(&[("role/limit/set", limits.clone())]).await;
    let quota = |bytes: u64| json!({"address": "ann@a.org", "quota_bytes": bytes});
    let add = json!({"address": "late@a.org", "password": SECRET});
    let calls = [
        (FORBIDDEN, "role/limit/set", limits),
        (FORBIDDEN, "account/quota", quota(0)),
        (FORBIDDEN, "account/quota", quota(5_000_001)),
        (OK, "account/quota", quota(5_000_000)),
        (OK, "account/import", import(&["1@a.org", "2@a.org", "3@a.org"])),
        (FORBIDDEN, "account/add", add.clone()),
        (FORBIDDEN, "shared/add", on("office@a.org")),
        (
            FORBIDDEN,
            "mailing-list/create",
            json!({"address": "l@a.org", "settings": []}),
        ),
        (
            OK,
            "account/address/add",
            json!({"account": "ann@a.org", "address": "anna@a.org"}),
        ),
    ];
    admin.expect(&caller, &calls).await;
    let page = admin
        .dispatcher
        .call(&caller, &ListAccounts { after: None })
        .await
        .unwrap();
    let quotas = Vec::from_iter(page.rows.iter().map(|row| row.quota_bytes));
    assert_eq!(quotas, [Some(5_000_000), None, Some(5_000_000), Some(5_000_000)]);
    admin.set_up(&[("account/add", add)]).await;
}

#[tokio::test]
async fn handler_gets_the_account_that_was_checked() {
    let (admin, caller) = two_domains().await;
    let address = |account: &str| {
        (
            "account/address/add",
            json!({"account": account, "address": "spare@a.org"}),
        )
    };
    admin.set_up(&[address("ann@a.org")]).await;
    let call = SetQuota {
        address: "spare@a.org".to_owned(),
        quota_bytes: None,
    };
    let mut node = admin.dispatcher.context().for_caller(caller);
    authorize(&mut node, &SetQuota::INFO, &call.subjects()).await.unwrap();
    let moves = [("account/address/remove", on("spare@a.org")), address("bob@b.org")];
    admin.set_up(&moves).await;
    let (_, found) = accounts::find(&node, "spare@a.org").await.unwrap();
    assert_eq!(found.primary(), Some(&Address::new("ann@a.org").unwrap()));
    node.view = Arc::new(View::Cluster);
    let undeclared = accounts::find(&node, "admin@a.org").await;
    assert_eq!(undeclared.err().map(|error| error.code()), FORBIDDEN);
}

#[tokio::test]
async fn mail_transfer_gets_the_same_check() {
    let (admin, domain_administrator) = two_domains().await;
    let boss = admin
        .person("boss@a.org", &[(Role::Administrator, in_domain("a.org"))])
        .await;
    let cases = [
        (&domain_administrator, "ann@a.org", FORBIDDEN),
        (&boss, "bob@b.org", NOT_FOUND),
        (&boss, "ann@a.org", OK),
    ];
    for (caller, address, expected) in cases {
        let body = encode_request(address, &Request::Describe).into();
        let outcome = admin.dispatcher.dispatch(caller, TRANSFER_PATH, body).await;
        assert_eq!(outcome.err().map(|failure| failure.code), expected, "{address}");
    }
}

#[tokio::test]
async fn trace_shows_own_mail_but_not_what_another_domain_did_with_it() {
    let (admin, caller) = two_domains().await;
    let services = &admin.node.services;
    let routes = [
        ("ann@a.org", "bob@b.org"),
        ("bob@b.org", "ann@a.org"),
        ("zoe@example.net", "bob@b.org"),
    ];
    for route in routes {
        let recipient = Address::new(route.1).unwrap();
        let account = services
            .directory
            .account_of(&recipient, Read::Local)
            .await
            .unwrap()
            .unwrap();
        log_delivery(&services.delivery.delivery_log, route, account, "filed").await;
    }
    let reply = admin
        .send(&caller, "trace", &json!({"text": "@", "limit": 2}))
        .await
        .unwrap();
    let shown = |row: &Value| json!([row["recipient"], row["detail_by_name"], row["filtered"]]);
    let expected = json!([
        ["ann@a.org", "ann@a.org", "filed"],
        ["bob@b.org", "(another domain)", null]
    ]);
    assert_eq!(
        Value::from_iter(reply["records"].as_array().unwrap().iter().map(shown)),
        expected
    );
}

#[tokio::test]
async fn roles_are_listed_and_a_revocation_says_what_remains() {
    let (admin, _) = two_domains().await;
    let ann = json!({"account": "ann@a.org"});
    let calls = [
        new_team("desk"),
        ("team/member/add", members("desk", &["ann@a.org"], &[])),
        assign(json!({"team": "DESK"}), "help-desk"),
        assign(ann.clone(), "help-desk"),
    ];
    admin.set_up(&calls).await;
    let (root, revoke) = (certificate(), json!({"holder": ann, "role": "help-desk"}));
    let reply = admin.send(&root, "role/revoke", &revoke).await.unwrap();
    assert_eq!(
        reply["warnings"],
        json!(["ann@a.org has the role help-desk through the team desk"])
    );
    admin.expect(&root, &[(NOT_FOUND, "role/revoke", revoke)]).await;
    let expected = json!([
        {"holder": {"account": "admin@a.org"}, "role": "domain-administrator", "scope": {"domains": ["a.org"]}},
        {"holder": {"team": "desk"}, "role": "help-desk", "scope": "cluster"},
    ]);
    assert_eq!(admin.send(&root, "role/list", &json!({})).await.unwrap(), expected);
}

#[tokio::test]
async fn revocation_names_the_tokens_that_the_person_has_created() {
    let (admin, _) = two_domains().await;
    let boss = admin
        .person("boss@b.org", &[(Role::Administrator, Scope::Cluster)])
        .await;
    let token = json!({"name": "billing", "permissions": ["accounts"]});
    admin.expect(&boss, &[(OK, "token/create", token)]).await;
    let revoke = json!({"holder": {"account": "boss@b.org"}, "role": "administrator"});
    let reply = admin.send(&certificate(), "role/revoke", &revoke).await.unwrap();
    assert!(
        reply.to_string().contains("the API token billing is suspended"),
        "{reply}"
    );
}

#[tokio::test]
async fn domain_that_is_added_again_has_no_administrator() {
    let (admin, _) = two_domains().await;
    admin.add_domain("c.org", None).await;
    let caller = admin
        .person("cy@a.org", &[(Role::DomainAdministrator, in_domain("c.org"))])
        .await;
    admin.set_up(&[("domain/remove", json!({"domain": "c.org"}))]).await;
    admin.add_domain("c.org", None).await;
    assert!(admin.dispatcher.privileges(&caller).await.unwrap().is_empty());
}
