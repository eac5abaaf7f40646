//! Tests of the recovery address, and of the links that reset a password.

use std::collections::BTreeSet;

use cluster_directory::limits::RECOVERY_LINK_TTL_MS;
use cluster_directory::{PolicyChange, SetPolicy};
use mail_model::AccountId;
use node_testing::notices::{inbox_texts, outgoing_texts, says};
use node_testing::{TestNode, node_at_latest_level, node_without_outbound};
use web::limits::RESET_REQUEST_BURST_MAX;

use super::sessions::Browser;
use super::*;

const PROPOSE: &str = "action=propose-recovery-address&recovery_address=";

async fn allow_resets(services: &TestServices, allows: bool) {
    let changes = vec![PolicyChange::PasswordReset(allows)];
    services.directory.change(SetPolicy { changes }).await.unwrap();
}

/// A node whose `user1` has been sent the code that is returned.
async fn node_with_proposal() -> (TestNode, String) {
    let node = node_at_latest_level(2).await;
    allow_resets(&node.services, true).await;
    let page = post(&node.services, PASSWORD, &format!("{PROPOSE}Me@example.net")).await;
    assert_response(&page, 200, "The code that was sent to Me@example.net");
    let mail = outgoing_texts(&node).await.pop().unwrap();
    assert!(mail.contains("To: <Me@example.net>"), "{mail}");
    let code = between(&mail, "\r\n    ", '\r').to_owned();
    (node, code)
}

async fn node_with_address() -> TestNode {
    let (node, code) = node_with_proposal().await;
    let page = post(
        &node.services,
        PASSWORD,
        &format!("action=verify-recovery-address&code={code}"),
    )
    .await;
    assert_response(&page, 200, "a link goes to Me@example.net");
    node
}

/// Asks for a link under a foreign host name. Returns the page, and the query of the link if one was mailed.
async fn request_link(node: &TestNode, name: &str) -> ((u16, String), Option<String>) {
    let before = BTreeSet::from_iter(outgoing_texts(node).await);
    let AccountPageState { context, branding, .. } = page_state(&node.services);
    let request = Request::post("/account/forgot").header("host", "other.example");
    let page = send_to(
        routes(context.clone(), branding, true).of_site,
        request,
        format!("address={name}"),
    )
    .await;
    context.clients.sessions.close();
    context.clients.sessions.wait().await;
    let mail = outgoing_texts(node)
        .await
        .into_iter()
        .find(|mail| !before.contains(mail));
    let query = mail.map(|mail| between(&mail, "\nhttps://mail.demo.test/account/reset?", '\r').to_owned());
    (status_and_text(page).await, query)
}

async fn use_link(services: &TestServices, query: &str, password: &str, code: &str) -> (u16, String) {
    let form = format!(
        "{}&new={password}&again={password}&code={code}",
        query.replace("account=", "id=")
    );
    status_and_text(send(services, Request::post("/account/reset"), form).await).await
}

#[tokio::test]
async fn link_resets_the_password_once_and_tells_the_owner() {
    let node = node_with_address().await;
    let services = &node.services;
    let replaced = request_link(&node, "user1").await.1.unwrap();
    let link = request_link(&node, "USER1@demo.test").await.1.unwrap();
    let opened = send(services, Request::get(format!("/account/reset?{link}")), String::new()).await;
    assert_response(&status_and_text(opened).await, 200, "user1@demo.test");
    for wrong in [replaced, format!("{link}x"), link.replace("account=1", "account=2")] {
        assert_response(
            &use_link(services, &wrong, STRONG_PASSWORD, "").await,
            404,
            "has expired",
        );
    }
    assert_response(&use_link(services, &link, "qwertyuiop", "").await, 422, "easy to guess");
    assert!(can_log_in(services, PASSWORD).await);
    assert_response(&use_link(services, &link, STRONG_PASSWORD, "").await, 200, "is changed");
    assert!(can_log_in(services, STRONG_PASSWORD).await && !can_log_in(services, PASSWORD).await);
    assert_response(
        &use_link(services, &link, "another-kettle-moor", "").await,
        404,
        "has been used",
    );
    let notices = inbox_texts(services, "user1").await.concat();
    assert!(
        notices.contains("new recovery address") && notices.contains("Your password was reset"),
        "{notices}"
    );
}

#[tokio::test]
async fn only_a_verified_address_at_another_site_gets_a_link_and_the_answer_does_not_tell() {
    let (node, _) = node_with_proposal().await;
    let services = &node.services;
    for (address, error) in [
        ("user2@demo.test", "another provider"),
        ("no@demo.test", "another provider"),
        ("me", "no mail address"),
    ] {
        assert_response(
            &post(services, PASSWORD, &format!("{PROPOSE}{address}")).await,
            422,
            error,
        );
    }
    assert_response(
        &post(services, PASSWORD, "action=verify-recovery-address&code=a").await,
        422,
        "is wrong",
    );
    let (page, link) = request_link(&node_with_address().await, "user1").await;
    assert!(link.is_some());
    for name in ["user1", "user2", "nobody"] {
        assert_eq!(request_link(&node, name).await, (page.clone(), None), "{name}");
    }
}

#[tokio::test]
async fn reset_warns_of_a_weak_password_where_the_site_accepts_it() {
    let node = node_with_address().await;
    let link = request_link(&node, "user1").await.1.unwrap();
    let form = format!("{}&new=qwertyuiop&again=qwertyuiop", link.replace("account=", "id="));
    let AccountPageState { context, branding, .. } = page_state(&node.services);
    let site = routes(context, branding, false).of_site;
    let page = send_to(site, Request::post("/account/reset"), form).await;
    assert_response(&status_and_text(page).await, 200, "some unrelated words would be safer");
}

#[tokio::test]
async fn reset_needs_the_second_factor() {
    let node = node_with_address().await;
    let services = &node.services;
    let before_factor = request_link(&node, "user1").await.1.unwrap();
    let (_, page) = Browser::signed_in(services).await.set_up_factor(services).await;
    assert_response(
        &use_link(services, &before_factor, STRONG_PASSWORD, "").await,
        404,
        "has expired",
    );
    let link = request_link(&node, "user1").await.1.unwrap();
    assert_response(
        &use_link(services, &link, STRONG_PASSWORD, "").await,
        403,
        "This code is wrong",
    );
    let recovery_code = between(&page, "\"secret\">", '<');
    assert_response(
        &use_link(services, &link, STRONG_PASSWORD, recovery_code).await,
        200,
        "is changed",
    );
    let account = services.directory.account(AccountId(1), Read::Fresh).await.unwrap();
    assert!(account.unwrap().second_factor.is_some());
}

#[tokio::test]
async fn link_ends_with_the_policy_a_lock_and_the_address() {
    let node = node_with_address().await;
    let services = &node.services;
    let link = request_link(&node, "user1").await.1.unwrap();
    allow_resets(services, false).await;
    assert_response(
        &use_link(services, &link, STRONG_PASSWORD, "").await,
        200,
        "Ask your administrator",
    );
    allow_resets(services, true).await;
    for is_locked in [true, false] {
        let command = update_account(AccountId(1), &[LoginChange::Locked(is_locked)]);
        services.directory.change(command).await.unwrap();
        assert_eq!(use_link(services, &link, STRONG_PASSWORD, "").await.0, 404);
    }
    let link = request_link(&node, "user1").await.1.unwrap();
    assert_response(
        &post(services, PASSWORD, "action=remove-recovery-address").await,
        200,
        "You have none",
    );
    assert_eq!(use_link(services, &link, STRONG_PASSWORD, "").await.0, 404);
    assert!(can_log_in(services, PASSWORD).await);
}

#[tokio::test]
async fn link_expires() {
    let node = node_with_address().await;
    let services = &node.services;
    let link = request_link(&node, "user1").await.1.unwrap();
    // Log time follows the clock only in small steps, and only with an entry.
    for _ in 0..6 {
        node.log_clock.advance_ms(RECOVERY_LINK_TTL_MS / 6 + 1_000);
        allow_resets(services, true).await;
    }
    assert_response(
        &use_link(services, &link, STRONG_PASSWORD, "").await,
        422,
        "has expired",
    );
    assert!(can_log_in(services, PASSWORD).await);
}

#[tokio::test]
async fn cluster_without_outbound_mail_says_why_it_sends_no_code() {
    let node = node_without_outbound(1).await;
    allow_resets(&node.services, true).await;
    let page = post(&node.services, PASSWORD, &format!("{PROPOSE}me@example.net")).await;
    assert_response(&page, 422, "sends no mail to other providers");
}

#[tokio::test]
async fn requests_for_links_are_limited_for_each_host() {
    let node = node_at_latest_level(1).await;
    allow_resets(&node.services, true).await;
    let AccountPageState { context, branding, .. } = page_state(&node.services);
    let routes = routes(context, branding, true).of_site;
    for number in 0..=RESET_REQUEST_BURST_MAX {
        let response = send_to(routes.clone(), Request::post("/account/forgot"), "address=a".to_owned()).await;
        assert_eq!(response.status().is_success(), number < RESET_REQUEST_BURST_MAX);
    }
}

#[tokio::test]
async fn link_is_mailed_in_the_language_of_the_page_or_else_of_the_account() {
    for (accepted, tag) in [("de-CH, en;q=0.5", "de"), ("sv", "fr")] {
        let node = node_with_address().await;
        let record = node
            .services
            .directory
            .login_record("user1", cluster_directory::Read::Fresh);
        let record = record.await.unwrap().unwrap();
        let account = node.services.store.account(record.account, record.group);
        account.set_language(Some("fr")).await.unwrap();
        let AccountPageState { context, branding, .. } = page_state(&node.services);
        let request = Request::post("/account/forgot").header("accept-language", accepted);
        let routes = routes(context.clone(), branding, true).of_site;
        send_to(routes, request, "address=user1@demo.test".to_owned()).await;
        context.clients.sessions.close();
        context.clients.sessions.wait().await;
        let mut mails = outgoing_texts(&node).await.into_iter();
        let mail = mails.find(|mail| mail.contains(&format!("Content-Language: {tag}\r\n")));
        let (mail, language) = (mail.unwrap(), localization::Language::from_tag(tag).unwrap());
        for text in [language.text("mail-reset-subject"), language.text("mail-reset-link")] {
            assert!(says(&mail, &text), "{text} in {mail}");
        }
    }
}
