//! The three ways to log in, and what pages of other origins can do.

use std::sync::Arc;

use accounts::web_sessions::{Session, SignIn, WebSessions};
use auth::testing::Signer;
use auth::{Authenticator, LoggedIn};
use cluster_config::{KeySource, OauthConfig};
use cluster_directory::testing::{address, old_server, update_account};
use cluster_directory::{
    AddAddress, ChangeTransfer, LoginChange, RemoveAddress, Scope, SetCredentials, SetOldServer, TransferStep,
};
use mail_model::{AccountId, Secret};
use mailstore::command::WebSessionChange;

use super::*;

const OWNER: AccountId = AccountId(1);
const ISSUER: &str = "https://id.demo.test";

fn with_token(token: &str) -> Builder {
    session_request().header("authorization", format!("Bearer {token}"))
}

fn with_cookie(request: Builder, session: &Session) -> Builder {
    request.header("cookie", format!("__Host-session={}", session.cookie.expose()))
}

fn from_own_page(request: Builder, session: &Session) -> Builder {
    let request = with_cookie(request, session).header("sec-fetch-site", "same-origin");
    request.header("x-holdfast-request", "1")
}

impl Site {
    async fn change_login(&self, change: LoginChange) {
        self.web
            .directory
            .change(update_account(OWNER, &[change]))
            .await
            .unwrap();
    }

    fn web_sessions(&self) -> WebSessions {
        WebSessions {
            auth: self.web.auth.clone(),
            directory: self.web.directory.clone(),
            store: self.web.store.clone(),
        }
    }

    pub(crate) async fn sign_in(&self, awaits_code: bool) -> (LoggedIn, Session) {
        self.sign_in_at(0, awaits_code).await
    }

    async fn sign_in_at(&self, authenticated_ms: u64, awaits_code: bool) -> (LoggedIn, Session) {
        let password = Secret::new(PASSWORD.to_owned());
        let user = self.web.auth.log_in("user1", &password, CLIENT).await.unwrap();
        let sign_in = SignIn {
            awaits_code,
            is_by_openid: false,
            authenticated_ms,
            is_persistent: false,
            device: String::new(),
            client: CLIENT,
        };
        let session = self.web_sessions().start(&user, sign_in).await.unwrap();
        (user, session)
    }
}

#[tokio::test]
async fn s1_7_every_endpoint_asks_for_credentials_but_no_browser_for_a_password() {
    let site = Site::start().await;
    for request in [
        session_request(),
        api_request(),
        Request::post("/jmap/upload/A1"),
        Request::get("/jmap/download/A1/x/y"),
        Request::get("/jmap/events"),
        session_request().header("authorization", "Basic !"),
        with_token("a.b.c"),
        with_password(session_request(), "user1", "wrong"),
    ] {
        let answer = site.get(request).await;
        answer.assert_problem(401, "about:blank");
        let challenges = "Basic realm=\"JMAP\", charset=\"UTF-8\" | Bearer realm=\"JMAP\"";
        assert_eq!(answer.header("www-authenticate"), challenges);
    }
    for (name, value) in [("sec-fetch-site", "none"), ("cookie", "__Host-session=1.x")] {
        let answer = site.get(Request::get("/jmap/events").header(name, value)).await;
        assert_eq!(answer.header("www-authenticate"), "Bearer realm=\"JMAP\"");
    }
}

#[tokio::test]
async fn s8_2_app_password_needs_the_mail_scope_and_works_in_both_schemes() {
    let site = Site::start().await;
    let (phone, wiki) = (
        site.app_password("phone", &[Scope::Mail]).await,
        site.app_password("wiki", &[Scope::Ldap]).await,
    );
    for request in [
        with_password(session_request(), "user1", &phone),
        with_token(&encoded("user1", &phone)),
    ] {
        assert_eq!(site.get(request).await.json()["username"], "user1@demo.test");
    }
    let answer = site.get(with_password(session_request(), "user1", &wiki)).await;
    answer.assert_problem(401, "wrong");
}

#[tokio::test]
async fn s8_2_token_of_the_issuer_logs_in_and_is_checked_again_on_each_request() {
    let (signer, file) = (Signer::new("one"), tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&file, json!({"keys": [signer.jwk()]}).to_string()).unwrap();
    let site = Site::start_with(|web| {
        let mut auth = Authenticator::new(web.directory.clone()).unwrap();
        auth.set_issuer(Some(OauthConfig {
            issuer: ISSUER.to_owned(),
            audience: "mail".to_owned(),
            account_claim: "email".to_owned(),
            require_verified_email: None,
            pairwise_subjects: true,
            strict_id_tokens: false,
            scope: None,
            keys: KeySource::File(file.path().to_owned()),
            root: None,
            web_client: None,
        }));
        web.auth = Arc::new(auth);
    })
    .await;
    let request = |issuer| with_token(&signer.sign(&Signer::claims(issuer, "user2@demo.test")));
    assert_eq!(site.get(request(ISSUER)).await.json()["username"], "user2@demo.test");
    site.get(request("https://other.test"))
        .await
        .assert_problem(401, "token");
    // Only a check of the token notices that the address in it is gone.
    let (directory, mut connection) = (&site.web.directory, site.connect().await);
    let (account, address) = (OWNER, address("ann@demo.test"));
    let token = signer.sign(&Signer::claims(ISSUER, "ann@demo.test"));
    let removal = RemoveAddress {
        account,
        address: address.clone(),
    };
    directory.change(AddAddress { account, address }).await.unwrap();
    assert_eq!(connection.send(with_token(&token), "").await.status, 200);
    directory.change(removal).await.unwrap();
    connection
        .send(with_token(&token), "")
        .await
        .assert_problem(401, "token");
}

#[tokio::test]
async fn s8_2_connection_keeps_no_login_for_other_or_outdated_credentials() {
    let site = Site::start().await;
    let mut connection = site.connect().await;
    let mut log_in = async |name: &str, password: &str| {
        let request = with_password(session_request(), name, password);
        connection.send(request, Body::empty()).await
    };
    assert_eq!(log_in("user2", PASSWORD).await.json()["username"], "user2@demo.test");
    assert_eq!(log_in("user1", PASSWORD).await.json()["username"], "user1@demo.test");
    let mut events = site.listen(as_owner(Request::get("/jmap/events"))).await;
    let password = Secret::new("new".to_owned());
    let (account, credentials) = (OWNER, site.web.auth.make_credentials(&password).await.unwrap());
    site.web
        .directory
        .change(SetCredentials { account, credentials })
        .await
        .unwrap();
    assert_eq!(events.next().await, None);
    log_in("user1", PASSWORD).await.assert_problem(401, "wrong");
}

#[tokio::test]
async fn s8_2_lock_ends_the_event_source() {
    let site = Site::start().await;
    let mut events = site.listen(as_owner(Request::get("/jmap/events"))).await;
    site.change_login(LoginChange::Locked(true)).await;
    assert_eq!(events.next().await, None);
    site.get(as_owner(session_request()))
        .await
        .assert_problem(401, "disabled");
}

#[tokio::test]
async fn s8_2_account_on_the_old_server_is_told_so() {
    let site = Site::start().await;
    let phone = site.app_password("phone", &[Scope::Mail]).await;
    let (account, server, step) = (OWNER, Some(old_server()), TransferStep::Start("ann".to_owned()));
    site.web.directory.change(SetOldServer { server }).await.unwrap();
    site.web
        .directory
        .change(ChangeTransfer { account, step })
        .await
        .unwrap();
    let answer = site.get(with_password(session_request(), "user1", &phone)).await;
    answer.assert_problem(503, "old server");
    assert_eq!(answer.header("retry-after"), "5");
}

#[tokio::test]
async fn s8_2_cookie_needs_a_complete_session_without_a_duty() {
    let site = Site::start().await;
    let ((_, pending), (user, session)) = (site.sign_in(true).await, site.sign_in(false).await);
    let get = async |session: &Session| site.get(from_own_page(session_request(), session)).await;
    get(&pending).await.assert_problem(401, "sign in");
    assert_eq!(get(&session).await.json()["username"], "user1@demo.test");
    site.change_login(LoginChange::MustChangePassword(true)).await;
    get(&session).await.assert_problem(403, "change your password");
    site.change_login(LoginChange::MustChangePassword(false)).await;
    let mut events = site.listen(with_cookie(Request::get("/jmap/events"), &session)).await;
    let end = WebSessionChange::End(session.id());
    site.web_sessions().change(&user, end).await.unwrap();
    site.call(create_mailbox("a")).await;
    assert_eq!(events.next().await, None);
    get(&session).await.assert_problem(401, "sign in");
}

#[tokio::test]
async fn s8_2_cookie_needs_a_recent_sign_in_to_save_a_script_that_forwards() {
    let site = Site::start().await;
    let (_, old) = site.sign_in_at(0, false).await;
    let (_, recent) = site.sign_in_at(node_base::clock::now_ms(), false).await;
    let upload = as_owner(Request::post("/jmap/upload/A1"));
    let blob = site.send(upload, "redirect \"eve@b.org\";").await.json();
    let call = json!(["SieveScript/set", {"accountId": "A1", "create": {"k": {"blobId": blob["blobId"]}}}, "c"]);
    let body = json!({"using": ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:sieve"], "methodCalls": [call]});
    for (request, error) in [
        (from_own_page(api_request(), &old), Some("signInRequired")),
        (from_own_page(api_request(), &recent), None),
        (as_owner(api_request()), None),
    ] {
        let answer = site.send(request, body.to_string()).await.json();
        let response = &answer["methodResponses"][0][1];
        assert_eq!(response["notCreated"]["k"]["type"].as_str(), error, "{answer}");
        assert_eq!(response["created"]["k"].is_object(), error.is_none(), "{answer}");
    }
}

#[tokio::test]
async fn s8_2_cookie_works_only_from_our_own_pages() {
    let site = Site::start().await;
    let (_, session) = site.sign_in(false).await;
    let upload = || Request::post("/jmap/upload/A1");
    let blob = site.send(from_own_page(upload(), &session), "x").await.json();
    let download = || Request::get(format!("/jmap/download/A1/{}/a", blob["blobId"].as_str().unwrap()));
    let as_image = with_cookie(download(), &session).header("sec-fetch-site", "same-origin");
    assert_eq!(site.get(as_image).await.body, "x");
    for request in [session_request(), api_request(), upload()] {
        let request = with_cookie(request, &session).header("sec-fetch-site", "same-origin");
        site.get(request).await.assert_problem(403, "X-Holdfast-Request");
    }
    for (name, value) in [("sec-fetch-site", "same-site"), ("origin", "https://other.test")] {
        for request in [
            session_request(),
            api_request(),
            upload(),
            download(),
            Request::get("/jmap/events"),
        ] {
            let request = with_cookie(request, &session).header("x-holdfast-request", "1");
            site.get(request.header(name, value))
                .await
                .assert_problem(403, "other sites");
        }
    }
}

#[tokio::test]
async fn s6_2_download_cannot_become_a_script_a_worker_or_a_manifest() {
    let site = Site::start().await;
    let (_, session) = site.sign_in(false).await;
    let upload = as_owner(Request::post("/jmap/upload/A1"));
    let blob = site.send(upload, "alert(1)").await.json();
    let download = |media_type: &str| {
        let id = blob["blobId"].as_str().unwrap();
        Request::get(format!("/jmap/download/A1/{id}/a.js?type={media_type}"))
    };
    let destinations = ["script", "worker", "sharedworker", "serviceworker", "manifest", "style"];
    let headers = destinations.map(|destination| ("sec-fetch-dest", destination));
    for (name, value) in headers.into_iter().chain([("service-worker", "script")]) {
        let request = with_cookie(download("text/javascript"), &session).header(name, value);
        site.get(request).await.assert_problem(403, "part of a page");
    }
    for (media_type, expected) in [
        ("text/javascript", "application/octet-stream"),
        ("Application/X-ECMAScript", "application/octet-stream"),
        ("application/wasm", "application/octet-stream"),
        ("application/manifest%2Bjson", "application/octet-stream"),
        ("image/png;,text/html", "application/octet-stream"),
        ("image/png", "image/png"),
        ("application/pdf", "application/pdf"),
    ] {
        let request = with_cookie(download(media_type), &session).header("sec-fetch-dest", "empty");
        let answer = site.get(request).await;
        assert_eq!(answer.body, "alert(1)");
        assert_eq!(answer.header("content-type"), expected);
        assert_eq!(answer.header("cache-control"), "no-store");
        assert_eq!(answer.header("x-content-type-options"), "nosniff");
        assert!(answer.header("content-security-policy").ends_with("; sandbox"));
    }
    let of_mail_client = site.get(as_owner(download("text/javascript"))).await;
    assert_eq!(of_mail_client.header("content-type"), "text/javascript");
}

#[tokio::test]
async fn s8_2_other_origins_may_send_authorization_but_no_cookie() {
    let site = Site::start().await;
    let foreign = |request: Builder| {
        request
            .header("origin", "https://other.test")
            .header("sec-fetch-site", "cross-site")
    };
    for path in [
        JMAP_SESSION_PATH,
        "/jmap/api",
        "/jmap/upload/A1",
        "/jmap/download/A1/x/y",
        "/jmap/events",
    ] {
        let answer = site.get(foreign(Request::options(path))).await;
        let allowed = answer.header("access-control-allow-headers");
        assert!(
            answer.status == 204 && allowed.contains("Authorization") && !allowed.contains("Holdfast"),
            "{answer:?}"
        );
        assert_eq!(answer.header("access-control-allow-origin"), "*");
        assert_eq!(answer.header("access-control-allow-credentials"), "");
    }
    let answer = site.send(foreign(as_owner(api_request())), batch(&json!([]))).await;
    assert_eq!(
        (answer.status, answer.header("access-control-allow-origin").as_str()),
        (200, "*")
    );
}
