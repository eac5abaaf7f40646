//! Tests of the account page against an in-memory node.

mod activity;
mod console;
mod languages;
mod passkeys;
mod password_reset;
mod sessions;
mod sharing;
mod webmail;

use std::net::IpAddr;
use std::sync::Arc;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::http::Request;
use axum::response::Response;
use cluster_directory::testing::update_account;
use cluster_directory::{DisableAccount, LoginChange, Read};
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use mail_model::Secret;
use node_testing::{OtherNode, PASSWORD, TestServices, node_at_sieve_level, node_with_lists, node_with_scram};
use web::account::routes;
use web::account::state::AccountPageState;
use web::branding::Branding;
use web::connection::ClientAddress;

use crate::site::web_context;

const CLIENT: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(192, 0, 2, 1));
const STRONG_PASSWORD: &str = "kettle-on-a-blue-moor";

fn page_state(services: &TestServices) -> AccountPageState {
    let context = web_context(services);
    let site = cluster_config::SiteConfig {
        name: Some("<Lab>".to_owned()),
        contact: Some("Room 12".to_owned()),
        logo: None,
    };
    let branding = Branding::load(&site, &context.settings.host);
    AccountPageState::new(Arc::new(context), branding, true)
}

/// Sends a request with this form to a node that refuses weak passwords. Each request gets a new state of the page.
async fn send(services: &TestServices, request: axum::http::request::Builder, form: String) -> Response {
    let AccountPageState { context, branding, .. } = page_state(services);
    send_to(routes(context, branding, true).of_site, request, form).await
}

async fn send_to(routes: Router, request: axum::http::request::Builder, form: String) -> Response {
    let request = request
        .header("content-type", "application/x-www-form-urlencoded")
        .extension(ClientAddress(CLIENT))
        .body(Body::from(form));
    TowerToHyperService::new(routes).call(request.unwrap()).await.unwrap()
}

async fn status_and_text(response: Response) -> (u16, String) {
    let status = response.status().as_u16();
    let body = to_bytes(response.into_body(), usize::MAX).await.unwrap();
    (status, String::from_utf8(body.to_vec()).unwrap())
}

/// Posts a form with the password of `user1`, as a browser would from `site`.
async fn post_from(site: &str, services: &TestServices, password: &str, fields: &str) -> (u16, String) {
    let request = Request::post("/account").header("sec-fetch-site", site);
    status_and_text(send(services, request, format!("address=user1&password={password}&{fields}")).await).await
}

async fn post(services: &TestServices, password: &str, fields: &str) -> (u16, String) {
    post_from("same-origin", services, password, fields).await
}

#[track_caller]
fn assert_response((status, text): &(u16, String), expected: u16, part: &str) {
    assert!(*status == expected && text.contains(part), "{status}: {text}");
}

fn between<'t>(text: &'t str, before: &str, after: char) -> &'t str {
    text.rsplit_once(before).unwrap().1.split_once(after).unwrap().0
}

async fn can_log_in(services: &TestServices, password: &str) -> bool {
    let password = Secret::new(password.to_owned());
    services.auth.log_in("user1", &password, CLIENT).await.is_ok()
}

fn change_to(new: &str, again: &str) -> String {
    format!("action=change-password&new={new}&again={again}")
}

#[tokio::test]
async fn app_password_is_shown_once_cannot_sign_in_and_can_be_revoked() {
    let node = node_with_scram(1).await;
    let (services, other) = (&node.services, OtherNode::sharing_groups_with(&node));
    let created = post(services, PASSWORD, "action=make&name=%3Cb%3E%22phone").await;
    assert_response(&created, 200, "&#60;b&#62;&#34;phone");
    assert!(!created.1.contains("<b>"));
    let (secret, id) = (
        between(&created.1, "\"secret\">", '<'),
        between(&created.1, "name=\"id\" value=\"", '"'),
    );
    assert_response(&post(services, secret, "").await, 403, "App passwords do not work");
    assert!(can_log_in(services, secret).await, "though it was wrong on the page");
    let listed = post(&other.services, PASSWORD, "").await;
    assert!(listed.1.contains("phone") && !listed.1.contains(secret));
    for (name, expected_error) in [
        ("+%3Cb%3E%22phone", "of this name already"),
        ("+", "a name in one line"),
        ("a%0Ab", "a name in one line"),
        (&"x".repeat(101), "too long"),
    ] {
        assert_response(
            &post(services, PASSWORD, &format!("action=make&name={name}")).await,
            422,
            expected_error,
        );
    }
    let revoke_form = format!("action=take-back&id={id}");
    assert_response(
        &post(&other.services, PASSWORD, &revoke_form).await,
        200,
        "You have none",
    );
    assert!(!can_log_in(services, secret).await);
    assert_response(&post(services, PASSWORD, &revoke_form).await, 422, "gone already");
}

#[tokio::test]
async fn new_password_must_be_strong_and_revokes_app_passwords() {
    let node = node_with_scram(1).await;
    let services = &node.services;
    let created = post(services, PASSWORD, "action=make&name=phone").await;
    for (fields, expected_error) in [
        (change_to(STRONG_PASSWORD, "other"), "differ"),
        (change_to("", ""), "must not be empty"),
        (change_to("qwertyuiop", "qwertyuiop"), "easy to guess"),
    ] {
        assert_response(&post(services, PASSWORD, &fields).await, 422, expected_error);
    }
    let change = change_to(STRONG_PASSWORD, STRONG_PASSWORD);
    assert_response(&post(services, "wrong", &change).await, 403, "password is wrong");
    for site in ["cross-site", "same-site"] {
        assert_response(&post_from(site, services, PASSWORD, &change).await, 403, "another site");
    }
    assert_response(&post(services, PASSWORD, "action=other").await, 422, "cannot be read");
    assert!(can_log_in(services, PASSWORD).await);
    let changed = post(services, PASSWORD, &change).await;
    assert_response(&changed, 200, "Your app passwords no longer work");
    assert!(!changed.1.contains(STRONG_PASSWORD));
    assert!(can_log_in(services, STRONG_PASSWORD).await && !can_log_in(services, PASSWORD).await);
    assert!(!can_log_in(services, between(&created.1, "\"secret\">", '<')).await);
}

#[tokio::test]
async fn enabled_owner_can_change_password_below_app_password_level() {
    let node = node_with_lists(1).await;
    let services = &node.services;
    assert!(!post(services, PASSWORD, "").await.1.contains("app password"));
    assert_response(
        &post(services, PASSWORD, "action=make&name=a").await,
        422,
        "holdfast upgrade finish",
    );
    assert_response(
        &post(services, PASSWORD, &change_to(STRONG_PASSWORD, STRONG_PASSWORD)).await,
        200,
        "is changed",
    );
    let record = services.directory.login_record("user1", Read::Fresh).await.unwrap();
    let account = record.unwrap().account;
    services.directory.change(DisableAccount { account }).await.unwrap();
    assert_response(
        &post(services, STRONG_PASSWORD, "").await,
        403,
        "This account is disabled",
    );
    assert_response(&post(services, PASSWORD, "").await, 403, "password is wrong");
}

#[tokio::test]
async fn page_shows_the_site_and_the_usage_before_the_forms() {
    let node = node_testing::node_with_outbound(1).await;
    let response = post(&node.services, "demo", "").await;
    for part in ["Your account at &#60;Lab&#62;", "Room 12", "0 B used, no limit"] {
        assert_response(&response, 200, part);
    }
    assert!(response.1.find("Forwarding") < response.1.find("Change your password"));
}

#[tokio::test]
async fn first_password_must_be_replaced_by_another_one() {
    let node = node_testing::node_at_persons_level(1).await;
    let services = &node.services;
    let command = update_account(mail_model::AccountId(1), &[LoginChange::MustChangePassword(true)]);
    services.directory.change(command).await.unwrap();
    assert!(!can_log_in(services, PASSWORD).await);
    assert_response(&post(services, PASSWORD, "").await, 200, "Choose your own password now");
    assert_response(
        &post(services, PASSWORD, "action=make&name=phone").await,
        422,
        "Change your password first",
    );
    let change = |new| format!("action=change-password&new={new}&again={new}");
    assert_response(&post(services, PASSWORD, &change(PASSWORD)).await, 422, "must differ");
    let changed = post(services, PASSWORD, &change(STRONG_PASSWORD)).await;
    assert!(
        changed.0 == 200 && !changed.1.contains("Choose your own"),
        "{changed:?}"
    );
    assert!(can_log_in(services, STRONG_PASSWORD).await);
}

#[tokio::test]
async fn vacation_reply_and_forwarding_are_checked_and_leave_scripts_intact() {
    use mailstore::command::ScriptChange;
    let node = node_at_sieve_level(2).await;
    let services = &node.services;
    let password = Secret::new(PASSWORD.to_owned());
    let user = services.auth.log_in("user1", &password, CLIENT).await.unwrap();
    let account = services.store.account(user.account, user.group);
    let name = mail_model::ScriptName::new("<mine>").unwrap();
    let put = ScriptChange::Put(name.clone(), mailstore::record::ObjectValue("keep;".into()));
    for change in [put, ScriptChange::Activate(Some(name))] {
        account.change_scripts(change, None).await.unwrap();
    }
    let vacation = "action=vacation&is_on=on&text=%22%3C/textarea%3E";
    for (fields, status, text) in [
        (
            format!("{vacation}&last_day=2001-01-01"),
            422,
            "the last day has passed",
        ),
        (format!("{vacation}&last_day=31.3.2099"), 422, "write a day as in"),
        (format!("{vacation}&last_day=2099-03-31"), 200, "on until 31 Mar 2099"),
        (
            "action=forward&forward_to=user1@demo.test".to_owned(),
            422,
            "an address of this account",
        ),
        (
            "action=forward&forward_to=nobody@demo.test".to_owned(),
            422,
            "does not exist",
        ),
        (
            "action=forward&forward_to=user2@demo.test".to_owned(),
            200,
            "no copy stays",
        ),
        (String::new(), 200, "on until 31 Mar 2099"),
        ("action=forward".to_owned(), 200, "Forwarding is off"),
    ] {
        let response = post(services, PASSWORD, &fields).await;
        assert_response(&response, status, text);
        assert_response(&response, status, "&#60;mine&#62;");
        assert_eq!(response.1.matches("</textarea>").count(), 1);
    }
    assert_eq!(account.script("<mine>").await.unwrap(), b"keep;");
}
