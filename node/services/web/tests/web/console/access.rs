//! Who gets in, and what a form needs.

use admin_api::FindAccount;
use cluster_config::{ConsoleConfig, Networks};
use mail_model::Domain;

use super::*;

async fn is_locked(site: &Site, address: &str) -> bool {
    site.admin
        .call(FindAccount {
            address: address.to_owned(),
        })
        .await
        .details
        .is_locked
}

#[tokio::test]
async fn only_a_complete_session_of_a_person_with_a_role_opens_the_console() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    boss.get("/accounts").await.has(200, "boss@demo.test");

    let stranger = Browser {
        cookie: "__Host-session=1.x".to_owned(),
        ..boss
    };
    assert_eq!(
        stranger.get("/accounts?q=a").await.location,
        "/account/sign-in?next=%2Faccounts%3Fq%3Da"
    );
    let half = site
        .sign_in(
            "boss@demo.test",
            SignIn {
                awaits_code: true,
                ..by_password()
            },
        )
        .await;
    assert_eq!(half.get("/accounts").await.location, "/account");

    site.admin.account("ann@demo.test").await;
    let seen = site
        .sign_in("ann@demo.test", by_password())
        .await
        .get("/accounts")
        .await;
    seen.has(403, "You have no role");
    assert!(!seen.text.contains("boss@"));
}

#[tokio::test]
async fn failed_sign_in_is_recorded_without_what_was_typed() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    let context = web_context(&site.admin.node.services);
    let config = cluster_config::SiteConfig {
        name: None,
        contact: None,
        logo: None,
    };
    let branding = Branding::load(&config, &context.settings.host);
    let account = web::account::routes(std::sync::Arc::new(context), branding, false);
    let dispatcher = &site.admin.dispatcher;
    let stranger = Browser {
        routes: account.of_console(dispatcher.clone()),
        cookie: String::new(),
        token: String::new(),
    };
    let try_name = async |name: &str| {
        let form = format!("address={name}&password=guess");
        Box::pin(stranger.send(Request::post("/account/sign-in"), form)).await
    };
    assert_eq!(try_name("my-password").await.status, 403);
    // Other names cannot use up the records of an administrator.
    for _ in 0..admin::limits::AUDIT_REFUSAL_BURST_MAX + 5 {
        dispatcher.record_failed_sign_in("my-password", CLIENT, "wrong").await;
    }
    try_name("BOSS@demo.test").await;
    let rows = site.admin.call(admin_api::ListAudit::default()).await.rows;
    let failed = Vec::from_iter(rows.iter().filter(|row| row.outcome == "unauthorized"));
    assert_eq!(failed.len() as u64, admin::limits::AUDIT_REFUSAL_BURST_MAX + 1);
    assert_eq!(failed[0].actor, "boss@demo.test");
    assert!(!format!("{rows:?}").contains("my-password"));
    boss.get("/audit").await.has(200, "Tried to sign in");
}

#[tokio::test]
async fn session_that_outlasts_the_browser_does_not_open_the_console() {
    let site = Site::new().await;
    site.administrator().await;
    let persistent = SignIn {
        is_persistent: true,
        ..by_password()
    };
    let browser = site.sign_in("boss@demo.test", persistent).await;
    assert_eq!(
        browser.get("/accounts").await.location,
        "/account/sign-in?next=%2Faccounts"
    );
}

#[tokio::test]
async fn password_alone_does_not_open_a_console_that_needs_a_second_factor() {
    let site = Site::of(AdminNode::new().await, true);
    let boss = site.administrator().await;
    site.admin.account("ann@demo.test").await;
    boss.get("/accounts").await.has(403, "Set up a second factor");
    boss.post("lock", "address=ann@demo.test")
        .await
        .has(403, "Set up a second factor");
    assert!(!is_locked(&site, "ann@demo.test").await);
    let by_openid = site
        .sign_in(
            "boss@demo.test",
            SignIn {
                is_by_openid: true,
                ..by_password()
            },
        )
        .await;
    by_openid.get("/accounts").await.has(200, "ann@demo.test");
}

#[tokio::test]
async fn change_needs_a_post_from_this_site_with_the_token_of_the_session() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    site.admin.account("ann@demo.test").await;
    let form = format!("address=ann@demo.test&token={}", boss.token);
    boss.get(&format!("/do/lock?{form}&confirmed=yes"))
        .await
        .has(200, "Mail still arrives");
    let from_elsewhere = Request::post("/do/lock").header("sec-fetch-site", "same-site");
    boss.send(from_elsewhere, form).await.has(403, "another site");
    let other_token = site.sign_in("boss@demo.test", by_password()).await.token;
    for token in ["", &other_token] {
        let form = format!("address=ann@demo.test&token={token}");
        boss.send(Request::post("/do/lock"), form)
            .await
            .has(403, "Nothing was changed");
    }
    assert!(!is_locked(&site, "ann@demo.test").await);
    boss.post("lock", "address=ann@demo.test")
        .await
        .has(200, "ann@demo.test is locked.");
    assert!(is_locked(&site, "ann@demo.test").await);
}

#[tokio::test]
async fn dangerous_change_needs_a_recent_sign_in_and_keeps_its_input() {
    let site = Site::new().await;
    site.administrator().await;
    site.admin.account("ann@demo.test").await;
    let old = site
        .sign_in(
            "boss@demo.test",
            SignIn {
                authenticated_ms: 1,
                ..by_password()
            },
        )
        .await;
    let seen = old.post("give-role", "who=ann@demo.test&role=administrator").await;
    assert_eq!(
        seen.location,
        "/account/sign-in?next=%2Fdo%2Fgive-role%3Fwho%3Dann@demo.test%26role%3Dadministrator%26typed%3Dyes"
    );
    assert!(!old.get("/roles").await.text.contains("ann@demo.test"));
    assert!(
        !old.post("restore", "address=ann@demo.test&key=secret")
            .await
            .location
            .contains("secret")
    );
    let long = old
        .post(
            "add-alias",
            &format!("address=all@demo.test&targets={}", "ann@demo.test,".repeat(200)),
        )
        .await;
    long.has(403, "ann@demo.test,ann@demo.test,");
    old.post("lock", "address=ann@demo.test").await.has(200, "is locked");
}

#[tokio::test]
async fn help_desk_has_no_button_on_an_administrator_and_its_form_is_refused() {
    let site = Site::new().await;
    site.administrator().await;
    site.admin.account("ann@demo.test").await;
    let desk = site.person("desk@demo.test", Role::HelpDesk, Scope::Cluster).await;
    desk.get("/accounts/show?address=ann@demo.test")
        .await
        .has(200, "/do/reset-password");
    let seen = desk.get("/accounts/show?address=boss@demo.test").await;
    assert!(seen.status == 200 && !seen.text.contains("/do/"), "{seen}");
    desk.post("reset-password", "address=boss@demo.test")
        .await
        .has(403, "Nothing was changed");
}

#[tokio::test]
async fn console_is_served_only_under_its_names_and_to_its_networks() {
    let status = async |networks, host: &str, path: &str| {
        let config = ConsoleConfig {
            names: vec![Domain::new("console.a.org").unwrap()],
            networks,
            needs_second_factor: true,
        };
        let console = Router::new()
            .route("/", axum::routing::get(async || "console"))
            .fallback(async || "other");
        let routes = web::hosts::split_off_console(&config, console, Router::new());
        let browser = Browser {
            routes,
            cookie: String::new(),
            token: String::new(),
        };
        browser
            .send(Request::get(path).header("host", host), String::new())
            .await
            .status
    };
    assert_eq!(status(None, "console.a.org:8443", "/").await, 200);
    assert_eq!(status(None, "mail.a.org", "/").await, 404);
    assert_eq!(status(Some(Networks::loopback()), "console.a.org", "/").await, 403);
    assert_eq!(
        status(Some(Networks::loopback()), "console.a.org", "/api/v1/x").await,
        403
    );
}

#[tokio::test]
async fn field_that_was_emptied_before_the_sign_in_stays_empty() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    site.admin.account("ann@demo.test").await;
    boss.post("forward", "address=boss@demo.test&targets=ann@demo.test")
        .await
        .has(200, "is saved");
    boss.get("/do/forward?address=boss@demo.test")
        .await
        .has(200, "ann@demo.test");
    assert!(
        !boss
            .get("/do/forward?address=boss@demo.test&typed=yes")
            .await
            .text
            .contains("ann@demo.test")
    );
}
