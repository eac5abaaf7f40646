//! The web sign-in at the issuer: the authorization code flow of OpenID Connect Core 1.0 section 3.1, with PKCE (RFC 7636).
//!
//! Invariant: no node stores a flow. State, nonce and verifier derive from one secret in the browser's cookie, so any node can
//! finish the flow, and only for the browser that began it.

use anyhow::{Context, anyhow};
use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use cluster_config::{OpenidClient, text};
use cluster_directory::Unavailable;
use mail_model::Secret;
use net::http::{get_json, post_form};
use serde_json::Value;
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use url::Url;
use url::form_urlencoded::byte_serialize;

use super::discovery::Discovery;
use super::subject::Identity;
use super::{Issuer, id_token, invalid, latest_login_ms};
use crate::LoginError;
use crate::limits::{ISSUER_DOCUMENT_BYTES_MAX, OPENID_LOGIN_AGE_MAX, OPENID_TIMEOUT};

/// One sign-in of one browser.
pub struct CodeFlow {
    /// What the browser keeps in a cookie meanwhile.
    pub secret: Secret,
    /// Where the issuer sends the browser back to.
    pub redirect_uri: String,
}

impl CodeFlow {
    /// Begins a flow with a new secret.
    #[must_use]
    pub fn new(redirect_uri: String) -> Self {
        let secret = Secret::new(URL_SAFE_NO_PAD.encode(rand::random::<[u8; 32]>()));
        Self { secret, redirect_uri }
    }

    /// The parameter `state` that the browser has to bring back.
    #[must_use]
    pub fn state(&self) -> String {
        self.derive("state")
    }

    pub(super) fn derive(&self, purpose: &str) -> String {
        sha256(&format!("{purpose} {}", self.secret.expose()))
    }
}

fn sha256(text: &str) -> String {
    URL_SAFE_NO_PAD.encode(digest(&SHA256, text.as_bytes()))
}

/// Logs why the issuer cannot be used, and returns the error for the visitor.
fn unavailable(error: anyhow::Error) -> LoginError {
    tracing::warn!(error = format!("{error:#}"), "failed to sign somebody in at the issuer");
    LoginError::NoIssuerKeys
}

impl Issuer {
    /// Whether the cluster file names a client for the web sign-in.
    pub fn has_web_client(&self) -> bool {
        self.config.web_client.is_some()
    }

    /// The issuer's page that a browser signs in at. With `forces_login`, the issuer asks even somebody whom it knows.
    ///
    /// # Errors
    /// When the issuer cannot be reached, or offers no such page.
    pub async fn authorization_url(&self, flow: &CodeFlow, forces_login: bool) -> Result<String, LoginError> {
        let (client, discovery) = self.web_client().await?;
        let endpoint = discovery
            .authorization_endpoint
            .as_deref()
            .and_then(|url| Url::parse(url).ok());
        let endpoint = endpoint.filter(|url| url.scheme() == "https");
        let mut url = endpoint.ok_or_else(|| unavailable(anyhow!("it has no authorization endpoint with HTTPS")))?;
        url.query_pairs_mut()
            .append_pair("response_type", "code")
            .append_pair("client_id", &client.id)
            .append_pair("redirect_uri", &flow.redirect_uri)
            .append_pair("scope", &client.scopes)
            .append_pair("state", &flow.state())
            .append_pair("nonce", &flow.derive("nonce"))
            .append_pair("code_challenge", &sha256(&flow.derive("verifier")))
            .append_pair("code_challenge_method", "S256")
            // This obliges the issuer to say when it has last asked for a login.
            .append_pair("max_age", &OPENID_LOGIN_AGE_MAX.as_secs().to_string())
            .extend_pairs(forces_login.then_some(("prompt", "login")));
        Ok(url.into())
    }

    /// Redeems an authorization code, and returns the person whom it stands for. Also returns when that person logged in at the
    /// issuer, in milliseconds since 1970, if the issuer tells. Cancel safe.
    pub(crate) async fn redeem_code(&self, flow: &CodeFlow, code: &str) -> Result<(Identity, Option<u64>), LoginError> {
        let redeeming = async {
            let _permit = self.redeem_permits.acquire().await;
            let (client, discovery) = self.web_client().await?;
            let tokens = self.request_tokens(client, &discovery, flow, code).await?;
            let id_token = tokens["id_token"]
                .as_str()
                .ok_or_else(|| invalid("there is no ID token"))?;
            let claims = self.verified_claims(id_token, &client.id).await?;
            let login_ms = id_token::check(&self.config, &client.id, &flow.derive("nonce"), &claims)?;
            // The userinfo endpoint tells no times.
            let latest_login_ms = latest_login_ms(&claims);
            let person = match claims.get(&self.config.account_claim) {
                Some(_) => claims,
                None => self.user_info(&discovery, &tokens, &claims).await?,
            };
            let mut identity = self.identity(&person, &client.id)?;
            identity.login_ms = latest_login_ms;
            Ok((identity, login_ms))
        };
        let outcome = timeout(OPENID_TIMEOUT, redeeming).await;
        outcome.unwrap_or_else(|_| Err(unavailable(anyhow!("the request timed out"))))
    }

    async fn web_client(&self) -> Result<(&OpenidClient, std::sync::Arc<Discovery>), LoginError> {
        let reason = "the cluster file names no client for OpenID Connect".to_owned();
        let client = self.config.web_client.as_ref().ok_or(Unavailable { reason })?;
        let discovery = self.discovery.get(&self.config).await;
        Ok((client, discovery.ok_or(LoginError::NoIssuerKeys)?))
    }

    async fn request_tokens(
        &self,
        client: &OpenidClient,
        discovery: &Discovery,
        flow: &CodeFlow,
        code: &str,
    ) -> Result<Value, LoginError> {
        let request = async {
            let url = discovery
                .token_endpoint
                .as_deref()
                .context("it has no token endpoint")?;
            let (authorization, verifier) = (basic_authorization(client).await?, flow.derive("verifier"));
            let mut form = vec![
                ("grant_type", "authorization_code"),
                ("code", code),
                ("redirect_uri", flow.redirect_uri.as_str()),
                ("code_verifier", verifier.as_str()),
            ];
            form.extend(authorization.is_none().then_some(("client_id", client.id.as_str())));
            let root = self.config.root.clone();
            post_form(url, root, &form, authorization.as_deref(), ISSUER_DOCUMENT_BYTES_MAX).await
        };
        let (status, body) = request.await.map_err(unavailable)?;
        let answer: Value = serde_json::from_slice(&body).unwrap_or_default();
        let error = answer["error"].as_str().unwrap_or_default();
        let description = format!("the token endpoint responded with {status} {error:.40}");
        match status {
            status if status.is_success() => Ok(answer),
            status if status.is_client_error() => Err(invalid(description)),
            _ => Err(unavailable(anyhow!(description))),
        }
    }

    /// An issuer may put the claims about a person only there (section 5.4).
    async fn user_info(&self, discovery: &Discovery, tokens: &Value, id_claims: &Value) -> Result<Value, LoginError> {
        let endpoint = discovery.userinfo_endpoint.as_deref();
        let Some((url, token)) = endpoint.zip(tokens["access_token"].as_str()) else {
            return Ok(Value::Null);
        };
        let (root, authorization) = (self.config.root.clone(), format!("Bearer {token}"));
        let body = get_json(url, root, &authorization, ISSUER_DOCUMENT_BYTES_MAX).await;
        let claims: Value = serde_json::from_slice(&body.map_err(unavailable)?).unwrap_or_default();
        // Section 5.3.2.
        if claims["sub"].is_string() && claims["sub"] == id_claims["sub"] {
            Ok(claims)
        } else {
            Err(invalid("the user information is not about its subject"))
        }
    }
}

/// The header by which a client with a secret authenticates (RFC 6749 section 2.3.1). The file is read each time, so that a new
/// secret needs no restart.
async fn basic_authorization(client: &OpenidClient) -> anyhow::Result<Option<String>> {
    let Some(file) = client.secret_file.clone() else {
        return Ok(None);
    };
    let secret = spawn_blocking(move || text::read_password(&file)).await??;
    let [id, secret] =
        [client.id.as_str(), secret.expose()].map(|text| String::from_iter(byte_serialize(text.as_bytes())));
    Ok(Some(format!("Basic {}", STANDARD.encode(format!("{id}:{secret}")))))
}
