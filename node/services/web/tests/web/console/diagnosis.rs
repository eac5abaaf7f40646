//! What the page of an account says about its login.

use auth::LoginError;
use cluster_directory::limits::WRONG_CODES_FREE;
use cluster_directory::{CodeAttempt, PolicyChange, SecondFactorRule, SetPolicy, SetSecondFactor, TotpKey, TryCode};
use mail_model::Secret;

use super::*;

const PAGE: &str = "/accounts/show?address=ann@demo.test";

/// Adds the account with a password, so that nothing prevents a login.
async fn add_ann(boss: &Browser) {
    let added = boss
        .post("add-account", "address=ann@demo.test&password=permanent")
        .await;
    added.has(200, "The account is added");
}

#[tokio::test]
async fn page_names_a_second_factor_that_is_required_or_blocked() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    add_ann(&boss).await;
    // The policy does not apply to this sign-in.
    let by_openid = SignIn {
        is_by_openid: true,
        ..by_password()
    };
    let boss = site.sign_in("boss@demo.test", by_openid).await;
    boss.get(PAGE).await.has(200, "Nothing prevents a login");

    let directory = &site.admin.node.services.directory;
    let changes = vec![PolicyChange::SecondFactor(Some(SecondFactorRule::Required))];
    directory.change(SetPolicy { changes }).await.unwrap();
    let seen = boss.get(PAGE).await;
    seen.has(200, "The policy requires a second factor");
    assert!(!seen.text.contains("Nothing prevents a login"), "{seen}");

    let address = Address::new("ann@demo.test").unwrap();
    let account = directory.account_of(&address, Read::Fresh).await.unwrap().unwrap();
    let record = directory.account(account, Read::Fresh).await.unwrap().unwrap();
    let factor = SetSecondFactor {
        account,
        version: record.credential_version,
        key: TotpKey([7; 20]),
        step: 0,
        recovery_hashes: Vec::new(),
    };
    directory.change(factor).await.unwrap();
    boss.get(PAGE).await.has(200, "Nothing prevents a login");

    let record = directory.account(account, Read::Fresh).await.unwrap().unwrap();
    for _ in 0..WRONG_CODES_FREE {
        let wrong = TryCode {
            account,
            version: record.credential_version,
            attempt: CodeAttempt::Wrong,
        };
        directory.change(wrong).await.unwrap();
    }
    boss.get(PAGE).await.has(200, "The next code is checked in");
}

/// Reaching a block takes minutes of delays, so the tests of `auth` cover that.
#[tokio::test]
async fn help_desk_sees_refused_logins_and_the_nodes_that_did_not_answer() {
    let site = Site::of(AdminNode::with_other_nodes().await, false);
    site.admin.account("ann@demo.test").await;
    let desk = site.person("desk@demo.test", Role::HelpDesk, Scope::Cluster).await;
    desk.get(PAGE).await.has(200, "The nodes remember no login");
    let other = &site.admin.second.as_ref().unwrap().services;
    for (services, password) in [(&site.admin.node.services, "one"), (other, "two")] {
        let password = Secret::new(password.to_owned());
        let outcome = Box::pin(services.auth.log_in("ann@demo.test", &password, CLIENT)).await;
        assert_eq!(outcome, Err(LoginError::Denied));
    }
    let seen = desk.get(PAGE).await;
    seen.has(200, &format!("<bdi>{CLIENT}</bdi>"));
    seen.has(200, "<bdi>2</bdi></span><small><bdi>last on");
    seen.has(200, "These nodes did not answer: n3.");
    assert!(!seen.text.contains("Lift block"), "{seen}");

    let fields = format!("address=ann@demo.test&client={CLIENT}");
    desk.post("unblock", &fields).await.has(200, "Not done at node n3");
}

#[tokio::test]
async fn page_tells_the_help_desk_why_it_cannot_change_an_account() {
    const NOTE: &str = "You cannot change this account";
    let site = Site::new().await;
    add_ann(&site.administrator().await).await;
    let desk = site.person("desk@demo.test", Role::HelpDesk, Scope::Cluster).await;
    let seen = desk.get("/accounts/show?address=boss@demo.test").await;
    seen.has(200, NOTE);
    let seen = desk.get(PAGE).await;
    seen.has(200, "no login yet");
    assert!(!seen.text.contains(NOTE), "{seen}");
}

#[tokio::test]
async fn node_that_is_down_is_no_session() {
    let site = Site::of(AdminNode::with_other_nodes().await, false);
    let boss = site.administrator().await;
    add_ann(&boss).await;
    boss.get(PAGE).await.has(200, "no login yet");
    site.sign_in("ann@demo.test", by_password()).await;
    let seen = boss.get(PAGE).await;
    seen.has(200, "Nothing prevents a login");
    assert!(!seen.text.contains("no login yet"), "{seen}");
}
