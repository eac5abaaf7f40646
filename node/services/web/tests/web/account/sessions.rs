//! Tests of the web sign-in, and of the forms that a session opens.

use auth::second_factor::{code_at, parse_key};
use cluster_directory::{PolicyChange, SecondFactorRule, SetPolicy, TotpKey};
use mail_model::{AccountId, FlagSet, InternalDate, Level, MailboxName};
use mailstore::command::WebSessionChange;
use mailstore::front::{Freshness, NewMessage};
use mailstore::record::WebSession;
use node_base::clock::now_ms;
use node_testing::node_at_sign_in_level;
use web::limits::RULE_CHANGE_BURST_MAX;
use web::visitor::Visitor;

use super::*;

const SIGN_IN_FORM: &str = "action=\"/account/sign-in\"";
const SIGNED_IN: &str = "value=\"sign-out\"";

/// Keeps the session cookie and the form token, and follows redirects.
#[derive(Clone, Default)]
pub(super) struct Browser {
    cookie: String,
    token: String,
}

impl Browser {
    pub(super) async fn signed_in(services: &TestServices) -> Self {
        let mut browser = Self::default();
        assert_response(&browser.sign_in(services, PASSWORD).await, 200, SIGNED_IN);
        browser
    }

    async fn sign_in(&mut self, services: &TestServices, password: &str) -> (u16, String) {
        let form = format!("address=user1&password={password}");
        self.send(services, Request::post("/account/sign-in"), form).await
    }

    async fn send_code(&mut self, services: &TestServices, code: &str) -> (u16, String) {
        let form = format!("token={}&code={code}", self.token);
        self.send(services, Request::post("/account/code"), form).await
    }

    async fn get(&mut self, services: &TestServices) -> (u16, String) {
        self.send(services, Request::get("/account"), String::new()).await
    }

    pub(super) async fn post(&mut self, services: &TestServices, fields: &str) -> (u16, String) {
        let form = format!("token={}&{fields}", self.token);
        self.send(services, Request::post("/account"), form).await
    }

    pub(super) async fn send(
        &mut self,
        services: &TestServices,
        request: axum::http::request::Builder,
        form: String,
    ) -> (u16, String) {
        let response = send(services, request.header("cookie", &self.cookie), form).await;
        if let Some(cookie) = response.headers().get("set-cookie") {
            self.cookie = cookie.to_str().unwrap().split_once(';').unwrap().0.to_owned();
        }
        if response.status().is_redirection() {
            return Box::pin(self.get(services)).await;
        }
        let page = status_and_text(response).await;
        if page.1.contains("name=\"token\"") {
            self.token = between(&page.1, "name=\"token\" value=\"", '"').to_owned();
        }
        page
    }

    /// Sets up a second factor, and returns its key and the page with the recovery codes.
    pub(super) async fn set_up_factor(&mut self, services: &TestServices) -> (TotpKey, String) {
        let page = self.post(services, "action=begin-second-factor").await;
        let text = between(&page.1, "name=\"key\" value=\"", '"');
        let (key, form) = (
            parse_key(text).unwrap(),
            format!("action=confirm-second-factor&key={text}"),
        );
        assert_response(&self.post(services, &format!("{form}&code=1")).await, 422, text);
        let page = self
            .post(services, &format!("{form}&code={}", code_at(&key, now_ms())))
            .await;
        assert_response(&page, 200, SIGNED_IN);
        (key, page.1)
    }
}

/// The mail account of `user1`.
async fn mail_account(services: &TestServices) -> mailstore::Account {
    let record = services
        .directory
        .login_record("user1", Read::Fresh)
        .await
        .unwrap()
        .unwrap();
    services.store.account(record.account, record.group)
}

/// Changes the stored record of the only session.
async fn edit_session(services: &TestServices, edit: impl Fn(&mut WebSession)) {
    let mail = mail_account(services).await;
    let (id, mut session) = mail.web_sessions().await.unwrap().pop().unwrap();
    edit(&mut session);
    let change = WebSessionChange::Update(id, session);
    mail.change_web_sessions(change).await.unwrap();
}

#[tokio::test]
async fn session_is_valid_at_every_node_until_it_is_ended() {
    let node = node_at_sign_in_level(1).await;
    let (services, other) = (&node.services, OtherNode::sharing_groups_with(&node));
    let (mut desk, mut phone) = (Browser::signed_in(services).await, Browser::signed_in(services).await);
    assert_response(&desk.get(&other.services).await, 200, "Sign out all others");
    assert_response(
        &desk.post(&other.services, "action=end-other-sessions").await,
        200,
        SIGNED_IN,
    );
    assert_response(&phone.get(services).await, 200, SIGN_IN_FORM);

    let mut stolen = desk.clone();
    assert_response(&desk.post(services, "action=sign-out").await, 200, "You are signed out");
    assert_response(&stolen.post(services, "action=make&name=a").await, 403, "has ended");

    let mut old = Browser::signed_in(services).await;
    edit_session(services, |session| session.expires_ms = now_ms()).await;
    assert_response(&old.get(services).await, 200, SIGN_IN_FORM);
}

#[tokio::test]
async fn held_removal_at_the_source_suspends_earlier_sessions() {
    let node = node_testing::node_at_latest_level(1).await;
    let services = &node.services;
    let mut browser = Browser::signed_in(services).await;
    for (is_missing, created_ms, expected) in [
        (false, 1, SIGNED_IN),
        (true, 1, SIGN_IN_FORM),
        (true, now_ms() + 3_600_000, SIGNED_IN),
        (false, 1, SIGNED_IN),
    ] {
        let entry = cluster_directory::SourceEntry {
            is_missing,
            ..cluster_directory::testing::source_entry(&["user1@demo.test"])
        };
        let command = cluster_directory::SyncAccount {
            account: AccountId(1),
            entry: Some(entry),
            person: None,
        };
        services.directory.change(command).await.unwrap();
        // Linking the account has raised the version.
        let account = services.directory.account(AccountId(1), Read::Fresh).await;
        let version = account.unwrap().unwrap().credential_version;
        let mail = mail_account(services).await;
        let (id, mut session) = mail.web_sessions().await.unwrap().pop().unwrap();
        (session.credential_version, session.created_ms) = (version, created_ms);
        mail.change_web_sessions(WebSessionChange::Start(id, session))
            .await
            .unwrap();
        assert_response(&browser.clone().get(services).await, 200, expected);
    }
    assert_response(&browser.get(services).await, 200, SIGNED_IN);
}

#[tokio::test]
async fn new_password_ends_all_other_sessions_and_a_lock_ends_all_for_good() {
    let node = node_at_sign_in_level(1).await;
    let services = &node.services;
    let (mut desk, mut phone) = (Browser::signed_in(services).await, Browser::signed_in(services).await);
    let (mut stolen, change) = (desk.clone(), change_to(STRONG_PASSWORD, STRONG_PASSWORD));
    let wrong = desk.post(services, &format!("{change}&password=wrong")).await;
    assert_response(&wrong, 422, "current password is wrong");
    let changed = desk.post(services, &format!("{change}&password={PASSWORD}")).await;
    assert_response(&changed, 200, "is changed");
    assert_response(&desk.get(services).await, 200, SIGNED_IN);
    for browser in [&mut phone, &mut stolen] {
        assert_response(&browser.get(services).await, 200, SIGN_IN_FORM);
    }
    for is_locked in [true, false] {
        let command = update_account(AccountId(1), &[LoginChange::Locked(is_locked)]);
        services.directory.change(command).await.unwrap();
        assert_response(&desk.get(services).await, 200, SIGN_IN_FORM);
    }
}

#[tokio::test]
async fn form_needs_the_token_of_its_own_session_and_must_come_from_this_site() {
    let node = node_at_sign_in_level(1).await;
    let services = &node.services;
    let (desk, phone) = (Browser::signed_in(services).await, Browser::signed_in(services).await);
    for (token, site, status) in [
        (&desk.token, "same-origin", 200),
        (&desk.token, "cross-site", 403),
        (&phone.token, "same-origin", 403),
        (&String::new(), "same-origin", 403),
    ] {
        let request = Request::post("/account").header("sec-fetch-site", site);
        let form = format!("token={token}&action=forward");
        assert_eq!(
            desk.clone().send(services, request, form).await.0,
            status,
            "{token} {site}"
        );
    }
}

#[tokio::test]
async fn old_session_makes_no_change_that_gives_lasting_access() {
    let node = node_at_sign_in_level(2).await;
    let services = &node.services;
    let mut browser = Browser::signed_in(services).await;
    edit_session(services, |session| session.authenticated_ms -= 3_600_000).await;
    for fields in [
        "make&name=a",
        "forward&forward_to=user2@demo.test",
        "begin-second-factor",
    ] {
        let page = browser.post(services, &format!("action={fields}")).await;
        assert_response(&page, 422, "Sign in again first");
        assert!(!page.1.contains("name=\"key\""));
    }
    assert_eq!(
        browser.post(services, "action=vacation&is_on=on&text=Away").await.0,
        200
    );
    assert_response(&browser.sign_in(services, PASSWORD).await, 200, SIGNED_IN);
    let page = browser.post(services, "action=make&name=a").await;
    assert!(page.0 == 200 && !page.1.contains("Sign out all others"), "{page:?}");
}

#[tokio::test]
async fn password_alone_opens_nothing_once_there_is_a_second_factor() {
    let node = node_at_sign_in_level(1).await;
    let (services, other) = (&node.services, OtherNode::sharing_groups_with(&node));
    let (mut desk, mut phone) = (Browser::signed_in(services).await, Browser::signed_in(services).await);
    let (key, page) = desk.set_up_factor(services).await;
    assert_response(&phone.get(services).await, 200, SIGN_IN_FORM);
    assert!(!can_log_in(services, PASSWORD).await);
    assert_response(&post(services, PASSWORD, "").await, 403, "needs a second factor");

    assert_response(&phone.sign_in(services, PASSWORD).await, 200, "/account/code");
    assert_response(&phone.get(services).await, 200, "/account/code");
    assert_eq!(phone.clone().post(services, "action=make&name=a").await.0, 403);
    assert_response(&phone.send_code(services, "12345").await, 403, "This code is wrong");
    let (mut before_code, next_code) = (phone.clone(), code_at(&key, now_ms() + 30_000));
    assert_response(&phone.send_code(&other.services, &next_code).await, 200, SIGNED_IN);
    assert_response(&before_code.get(services).await, 200, SIGN_IN_FORM);

    let recovery_code = between(&page, "\"secret\">", '<').to_uppercase();
    for (code, status, text) in [
        (&next_code, 403, "has been used"),
        (&recovery_code, 200, "codes: <strong>9<"),
        (&recovery_code, 403, "This code is wrong"),
    ] {
        let mut laptop = Browser::default();
        laptop.sign_in(services, PASSWORD).await;
        assert_response(&laptop.send_code(services, code).await, status, text);
    }
    assert_response(&desk.post(services, "action=remove-second-factor").await, 200, "is off");
    assert!(can_log_in(services, PASSWORD).await);
}

#[tokio::test]
async fn owner_is_told_about_a_new_app_password_forwarding_and_second_factor() {
    let node = node_at_sign_in_level(2).await;
    let services = &node.services;
    let mut browser = Browser::signed_in(services).await;
    let made = browser.post(services, "action=make&name=phone").await;
    for (fields, status) in [
        ("make&name=", 422),
        ("forward&forward_to=nobody@demo.test", 422),
        ("forward&forward_to=user2@demo.test", 200),
        ("forward&forward_to=user2@demo.test&keeps_copy=on", 200),
        ("vacation&is_on=on&text=Away", 200),
        ("forward&forward_to=user2@demo.test", 200),
    ] {
        assert_eq!(
            browser.post(services, &format!("action={fields}")).await.0,
            status,
            "{fields}"
        );
    }
    browser.set_up_factor(services).await;
    assert_eq!(browser.post(services, "action=renew-recovery-codes").await.0, 200);
    let notices = node_testing::notices::inbox_texts(services, "user1").await;
    assert_eq!(notices.len(), 4, "{notices:?}");
    let password = between(&made.1, "\"secret\">", '<');
    for (notice, what) in notices
        .iter()
        .zip(["\"phone\"", "    user2@demo.test", "second factor", "recovery codes"])
    {
        let parts = [
            what,
            "When: ",
            "From: 192.0.2.1, through the account page",
            "If it was not you",
        ];
        assert!(
            parts.iter().all(|part| notice.contains(part)) && !notice.contains(password),
            "{notice}"
        );
    }
    assert!(node_testing::notices::inbox_texts(services, "user2").await.is_empty());
}

#[tokio::test]
async fn policy_allows_nothing_before_the_second_factor_is_set_up() {
    let node = node_at_sign_in_level(1).await;
    let services = &node.services;
    let changes = vec![PolicyChange::SecondFactor(Some(SecondFactorRule::Web))];
    services.directory.change(SetPolicy { changes }).await.unwrap();
    let mut browser = Browser::signed_in(services).await;
    for fields in ["action=make&name=a", "action=find-deleted"] {
        assert_response(&browser.post(services, fields).await, 422, "second factor first");
        assert_response(&post(services, PASSWORD, fields).await, 422, "second factor first");
    }
    browser.set_up_factor(services).await;
    assert_response(
        &browser.post(services, "action=remove-second-factor").await,
        422,
        "demands",
    );
    let page = browser.post(services, "action=make&name=a").await;
    assert!(can_log_in(services, between(&page.1, "\"secret\">", '<')).await);
}

#[tokio::test]
async fn app_password_gets_the_scopes_and_the_end_of_its_form() {
    let node = node_at_sign_in_level(1).await;
    let services = &node.services;
    let mut browser = Browser::signed_in(services).await;
    for (fields, status, text) in [
        ("", 422, "Choose what"),
        ("ldap=on&last_day=2001-01-01", 422, "has passed"),
        ("ldap=on&last_day=tomorrow", 422, "Write the last day"),
        (
            "ldap=on&contacts=on&last_day=2099-03-31",
            200,
            "contacts, LDAP<small>until 31 Mar 2099",
        ),
    ] {
        let form = format!("action=make&name=a&has_scopes=on&{fields}");
        assert_response(&browser.post(services, &form).await, status, text);
    }
}

#[tokio::test]
async fn app_password_for_calendars_needs_their_level() {
    for (level, is_offered) in [(Level(Level::CALENDARS.0 - 1), false), (Level::CALENDARS, true)] {
        let node = node_testing::node_at(level, 1).await;
        let mut browser = Browser::signed_in(&node.services).await;
        let form = "action=make&name=a&has_scopes=on&calendars=on";
        let (_, page) = browser.post(&node.services, form).await;
        assert_eq!(page.contains("<td>calendars</td>"), is_offered);
        assert_eq!(page.contains("name=\"calendars\""), is_offered);
    }
}

#[tokio::test]
async fn below_the_level_of_sessions_each_form_asks_for_the_password() {
    let node = node_at_sieve_level(1).await;
    let page = Browser::default().sign_in(&node.services, PASSWORD).await;
    assert_response(&page, 200, "Each change asks for your password");
}

#[tokio::test]
async fn owner_adds_and_removes_personal_rules() {
    let node = node_at_sign_in_level(1).await;
    let services = &node.services;
    let mut browser = Browser::signed_in(services).await;
    for (fields, status, text) in [
        ("set-rule&pattern=*", 422, "would match everybody"),
        (
            "set-rule&pattern=+Shop.Example.ORG&effect=deny",
            200,
            "example.org</bdi></th><td>is refused",
        ),
        ("remove-rule&item=shop.example.org", 200, "no rules of your own"),
        ("remove-rule&item=shop.example.org", 422, "gone already"),
    ] {
        assert_response(&browser.post(services, &format!("action={fields}")).await, status, text);
    }
}

#[tokio::test]
async fn callback_of_openid_needs_the_cookie_of_its_flow() {
    let node = node_at_sign_in_level(1).await;
    let request = Request::get("/account/openid/callback?code=c&state=s").header("cookie", "__Host-openid=other");
    let page = status_and_text(send(&node.services, request, String::new()).await).await;
    assert_response(&page, 403, "begun in another browser");
}

#[tokio::test]
async fn cookie_outlasts_the_browser_only_if_the_owner_asks_to_stay_signed_in() {
    let node = node_at_sign_in_level(1).await;
    let (services, mail) = (&node.services, mail_account(&node.services).await);
    for (field, lifetime_s, is_persistent) in [("", 12 * 3_600, false), ("&stays_signed_in=on", 30 * 86_400, true)] {
        let form = format!("address=user1&password={PASSWORD}{field}");
        let response = send(services, Request::post("/account/sign-in"), form).await;
        let cookie = response.headers()["set-cookie"].to_str().unwrap();
        let id = accounts::web_sessions::id_of(between(cookie, "__Host-session=", ';'));
        let session = mail.web_session(&id).await.unwrap().unwrap();
        assert_eq!(session.expires_ms - session.created_ms, lifetime_s * 1_000);
        assert_eq!(cookie.contains("Max-Age="), is_persistent, "{cookie}");
        if is_persistent {
            // The cookie ends with the session, however long the request has taken.
            let left_s = (session.expires_ms - now_ms()) / 1_000;
            let max_age_s: u64 = between(cookie, "Max-Age=", ';').parse().unwrap();
            assert!((left_s..=lifetime_s).contains(&max_age_s), "{cookie}");
        }
    }
}

#[tokio::test]
async fn sign_in_that_the_openid_provider_remembered_is_not_recent() {
    let node = node_at_sign_in_level(1).await;
    let (services, state) = (&node.services, page_state(&node.services));
    let password = Secret::new(PASSWORD.to_owned());
    let user = services.auth.log_in("user1", &password, CLIENT).await.unwrap();
    let account = services.auth.confirm(&user, Read::Fresh).await.unwrap();
    let visitor = Visitor {
        client: CLIENT,
        authority: String::new(),
        headers: axum::http::HeaderMap::new(),
        limits: None,
        language: Default::default(),
    };
    for (age_ms, status, text) in [(3_600_000, 422, "Sign in again first"), (0, 200, "\"secret\">")] {
        let admitted = state.admit(&user, &account, Some(now_ms() - age_ms), false, &visitor);
        let response = admitted.await.unwrap();
        let cookie = response.headers()["set-cookie"].to_str().unwrap();
        let mut browser = Browser {
            cookie: cookie.split_once(';').unwrap().0.to_owned(),
            token: String::new(),
        };
        assert_response(&browser.get(services).await, 200, SIGNED_IN);
        assert_response(&browser.post(services, "action=make&name=a").await, status, text);
    }
}

#[tokio::test]
async fn changes_of_personal_rules_are_rate_limited_for_each_account() {
    let node = node_at_sign_in_level(2).await;
    let (services, state) = (&node.services, page_state(&node.services));
    let routes = routes(state.context, state.branding, true).of_site;
    let browser = Browser::signed_in(services).await;
    // Leave two changes of the burst.
    let account = mail_account(services).await.id();
    let list = services.screening.lists().personal(&services.directory, account);
    assert!((2..RULE_CHANGE_BURST_MAX).all(|_| list.admit_change()));
    for (fields, status, text) in [
        ("set-rule&pattern=a.example.org", 200, "New mail that matches"),
        ("set-rule&pattern=b.example.org", 200, "New mail that matches"),
        ("set-rule&pattern=c.example.org", 429, "changed many rules"),
        ("remove-rule&item=a.example.org", 429, "changed many rules"),
    ] {
        let request = Request::post("/account").header("cookie", &browser.cookie);
        let form = format!("token={}&action={fields}", browser.token);
        let page = status_and_text(send_to(routes.clone(), request, form).await).await;
        assert_response(&page, status, text);
    }
    let (_, page) = browser.clone().get(services).await;
    let is_listed = ["a", "b", "c"].map(|name| page.contains(&format!("{name}.example.org</bdi>")));
    assert_eq!(is_listed, [true, true, false]);

    let form = format!("address=user2&password={PASSWORD}&action=set-rule&pattern=c.example.org");
    let page = status_and_text(send_to(routes, Request::post("/account"), form).await).await;
    assert_response(&page, 200, "New mail that matches");
}

#[tokio::test]
async fn owner_restores_deleted_mail_only_if_it_fits_the_quota() {
    let node = node_at_sign_in_level(1).await;
    let (services, mail) = (&node.services, mail_account(&node.services).await);
    let name = MailboxName::new("Old").unwrap();
    let folder = mail.create(name.clone()).await.unwrap();
    let text = format!("Subject: old\r\n\r\n{}", "fourteen bytes\r\n".repeat(127));
    assert_eq!(text.len(), 2_048);
    let mut writer = services.store.body_writer([mail.group()]);
    writer.push(text.as_bytes()).await.unwrap();
    let message = NewMessage {
        body: writer.finish().await.unwrap(),
        flags: FlagSet::default(),
        date: InternalDate::default(),
        pop3: None,
    };
    mail.append(folder, message).await.unwrap();
    mail.delete(name).await.unwrap();

    let mut browser = Browser::signed_in(services).await;
    for (quota_bytes, status, text, used_bytes) in [
        (2_047, 422, "takes 2.0 KiB, and your account has less room left", 0),
        (2_048, 200, "1 message is back in Old.", 2_048),
    ] {
        mail.set_quota(Some(quota_bytes)).await.unwrap();
        assert_response(&browser.post(services, "action=undelete").await, status, text);
        assert_eq!(mail.quota(Freshness::Latest).await.unwrap().used_bytes, used_bytes);
    }
}

#[tokio::test]
async fn deleted_mail_is_counted_as_it_is_listed_and_drafts_come_on_request() {
    let node = node_at_sign_in_level(1).await;
    let services = &node.services;
    let user = services
        .directory
        .accounts(None, Read::Fresh)
        .await
        .unwrap()
        .rows
        .remove(0);
    let account = services.store.account(user.account, user.group);
    for folder in ["INBOX", "Drafts", "Drafts"] {
        let mut writer = services.store.body_writer([user.group]);
        writer
            .push(format!("Subject: in {folder}\r\n\r\n").as_bytes())
            .await
            .unwrap();
        let message = NewMessage {
            body: writer.finish().await.unwrap(),
            flags: FlagSet::from(mail_model::SystemFlags::DELETED),
            date: services.delivery.zone.now(),
            pop3: None,
        };
        let found = account
            .mailbox(MailboxName::new(folder).unwrap(), Freshness::Latest)
            .await;
        let mailbox = found.unwrap().info.id;
        let uid = account.append(mailbox, message).await.unwrap().uids.first;
        account.expunge(mailbox, &[uid]).await.unwrap();
    }
    let mut browser = Browser::signed_in(services).await;
    for (fields, text, rows) in [
        (
            "action=find-deleted",
            "restored: <strong>1</strong>. Drafts left out: 2.",
            1,
        ),
        (
            "action=find-deleted&with_drafts=on",
            "restored: <strong>3</strong>. Messages",
            3,
        ),
        ("action=undelete&with_drafts=on", "3 messages are back", 0),
    ] {
        let page = browser.post(services, fields).await;
        assert_response(&page, 200, text);
        assert_eq!(page.1.matches(">Restore</button>").count(), rows, "{fields}");
    }
}
