//! Tests against a smarthost that accepts XOAUTH2, and its token endpoint.

use std::collections::VecDeque;

use axum::Router;
use axum::http::StatusCode;
use axum::routing::post;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use super::*;

/// Returns the AUTH command with which the user `site` presents a token.
pub(super) fn command(token: &str) -> String {
    let response = STANDARD.encode(format!("user=site\x01auth=Bearer {token}\x01\x01"));
    format!("AUTH XOAUTH2 {response}")
}

struct Provider {
    site: Site,
    /// Accepts one message per connection, so each message needs a login.
    server: Server,
    /// The forms that the token endpoint has received.
    received_forms: Arc<Mutex<Vec<String>>>,
    client: SmtpClient,
}

impl Provider {
    /// The endpoint returns `answers` in order, with status 400 for an answer that contains an error.
    async fn new(keys: &str, answers: &[&'static str]) -> Self {
        let (site, received_forms) = (Site::new(), Arc::new(Mutex::new(Vec::new())));
        site.write("secret", "s&cr=t ~\n");
        site.write("refresh", "r1\n");
        let server = Server {
            accepts_one_message: true,
            ..Server::with_certificate(&site.authority, "127.0.0.1")
        };
        let (answers, forms) = (
            Arc::new(Mutex::new(VecDeque::from(answers.to_vec()))),
            received_forms.clone(),
        );
        let answer = move |form: String| {
            forms.lock().push(form);
            let answer = answers.lock().pop_front().unwrap();
            let status = if answer.contains("error") {
                StatusCode::BAD_REQUEST
            } else {
                StatusCode::OK
            };
            std::future::ready((status, answer))
        };
        let (router, tls) = (Router::new().route("/token", post(answer)), server.tls.clone().unwrap());
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("https://{}/token", listener.local_addr().unwrap());
        tokio::spawn(async move {
            while let Ok((tcp, _)) = listener.accept().await {
                net::http::serve(tls.accept(tcp).await.unwrap(), router.clone()).await;
            }
        });
        let oauth = format!("token_url = '{url}', root = 'ca.pem', client_id = 'app', {keys}");
        let lines = format!("root = 'ca.pem'\nuser = 'site'\noauth = {{ {oauth} }}");
        let client = site.smtp_client(&server.start_as_smarthost(&lines).await, vec![]).await;
        Self {
            site,
            server,
            received_forms,
            client,
        }
    }

    /// Sends a message while the smarthost accepts only this token.
    async fn send_with(&self, token: &str) -> String {
        *self.server.tokens.lock() = vec![token.to_owned()];
        send_one(&self.client).await
    }

    fn token_requests(&self) -> Vec<String> {
        self.received_forms.lock().clone()
    }
}

const SENT: &str = "2.0.0 verified 250 2.0.0 ok";

#[tokio::test]
async fn a_token_is_used_until_the_smarthost_refuses_it_and_is_then_replaced_at_once() {
    let answers = [
        r#"{"access_token": "a1", "expires_in": 3599}"#,
        r#"{"access_token": "a2", "expires_in": "3599"}"#,
        r#"{"access_token": "a3"}"#,
    ];
    let keys = "client_secret_file = 'secret', scope = 'https://far.test/.default'";
    let provider = Provider::new(keys, &answers).await;
    for token in ["a1", "a1", "a2", "a2"] {
        assert_eq!(provider.send_with(token).await, SENT);
    }
    let form = "grant_type=client_credentials&client_id=app&client_secret=s%26cr%3Dt%20~\
                &scope=https%3A%2F%2Ffar.test%2F.default";
    assert_eq!(provider.token_requests(), [form; 2]);
    let result = provider.send_with("other").await;
    assert!(
        result.starts_with("4.7.8 clear the server refuses the log-in"),
        "{result}"
    );
    assert_eq!(provider.token_requests().len(), 3);
}

#[tokio::test]
async fn an_expired_token_is_refreshed_with_the_newest_refresh_token() {
    let answers = [
        r#"{"access_token": "a", "expires_in": 1, "refresh_token": "r2"}"#,
        r#"{"access_token": "a", "expires_in": "1"}"#,
        r#"{"access_token": "a", "expires_in": 1}"#,
        r#"{"error": "invalid_grant", "error_description": "by-hand is revoked"}"#,
    ];
    let provider = Provider::new("refresh_token_file = 'refresh'", &answers).await;
    for _ in 0..3 {
        assert_eq!(provider.send_with("a").await, SENT);
    }
    provider.site.write("refresh", "by-hand\n");
    let result = provider.send_with("a").await;
    assert!(
        result.starts_with("4.7.8 clear failed to get a token from https://"),
        "{result}"
    );
    assert!(
        result.ends_with("the endpoint responded with 400 Bad Request: invalid_grant"),
        "{result}"
    );
    let form = |token| format!("grant_type=refresh_token&client_id=app&refresh_token={token}");
    assert_eq!(provider.token_requests(), ["r1", "r2", "r2", "by-hand"].map(form));
}

#[tokio::test]
async fn an_error_that_is_no_standard_code_is_not_quoted() {
    let answers = [r#"{"error": "unknown token r1"}"#];
    let provider = Provider::new("refresh_token_file = 'refresh'", &answers).await;
    let result = provider.send_with("a").await;
    assert!(
        result.ends_with("the endpoint responded with 400 Bad Request"),
        "{result}"
    );
}
