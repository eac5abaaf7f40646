//! Bearer tokens of the issuer in `[oauth]`: signed JWTs (RFC 7519, RFC 8725).
//!
//! Invariants
//! - Only public keys from the configured source are trusted. Nothing in a token makes the node contact another address.
//! - Cached keys stay in use while their source fails. A token for another key then gets a temporary failure.
//! - A token for an unknown key is invalid only if the keys were fetched after it arrived.
//! - Two fetches begin at least [`ISSUER_KEYS_REFETCH_DELAY`] apart.

pub(super) mod code_flow;
mod discovery;
mod id_token;
mod keys;
pub(super) mod subject;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use cluster_config::{KeySource, OauthConfig};
use cluster_directory::OpenidSubject;
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::{AlgorithmFamily, Header, Validation};
use mail_model::{SASL_TEXT_BYTES_MAX, Secret};
use serde_json::{Value, json};
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, timeout};

use self::discovery::DiscoveryCache;
use self::keys::Key;
use self::subject::Identity;
use super::error::LoginError;
use super::limits::{
    ISSUER_KEYS_REFETCH_DELAY, ISSUER_KEYS_TIMEOUT, ISSUER_KEYS_TRIED_MAX, OPENID_CONCURRENCY, TOKEN_CLOCK_SLACK_S,
    UNDATED_TOKEN_LIFETIME,
};

/// Validates tokens, and caches the issuer's public keys.
pub struct Issuer {
    config: OauthConfig,
    cache: watch::Sender<KeyCache>,
    /// Allows one fetch at a time.
    fetch_permit: Semaphore,
    discovery: DiscoveryCache,
    redeem_permits: Semaphore,
}

#[derive(Clone, Default)]
struct KeyCache {
    keys: Arc<Vec<Key>>,
    /// When the last fetch began.
    fetch_started: Option<Instant>,
    /// Whether `keys` came from the last fetch.
    is_current: bool,
    /// Whether the current run of failures has been logged.
    is_failure_logged: bool,
}

/// The error for an invalid token, with the reason for the log.
fn invalid(reason: impl std::fmt::Display) -> LoginError {
    LoginError::BadToken(reason.to_string())
}

/// Whether the token marks its `email` claim as verified, or `None` if the token has no such flag. `xms_edov` is Entra's flag.
/// Some issuers write flags as strings.
fn is_email_verified(claims: &Value) -> Option<bool> {
    let flags = ["email_verified", "xms_edov"]
        .into_iter()
        .filter_map(|flag| match &claims[flag] {
            Value::String(text) => match text.to_ascii_lowercase().as_str() {
                "true" | "1" => Some(true),
                "false" | "0" => Some(false),
                _ => None,
            },
            value => value.as_bool(),
        });
    flags.reduce(|one, other| one && other)
}

/// The latest time at which the owner of a token can have logged in at the issuer, in milliseconds since 1970. A token that was
/// obtained with a refresh token has the `auth_time` of the first one (RFC 9068 section 2.2.1).
fn latest_login_ms(claims: &Value) -> u64 {
    let time_ms = |claim: &str| claims[claim].as_f64().map(|time_s| (time_s * 1_000.0) as u64);
    let known = auth_time_ms(claims).into_iter().chain(time_ms("iat")).min();
    let lifetime_ms = UNDATED_TOKEN_LIFETIME.as_secs() * 1_000;
    known.unwrap_or_else(|| time_ms("exp").unwrap_or(0).saturating_sub(lifetime_ms))
}

/// The claim `auth_time`, in milliseconds since 1970. Glewlwyd sends 0 for a time that it does not know.
fn auth_time_ms(claims: &Value) -> Option<u64> {
    // A time may have a fraction (RFC 7519 section 2).
    let time_s = claims["auth_time"].as_f64().filter(|time_s| *time_s > 0.0)?;
    Some((time_s * 1_000.0) as u64)
}

/// Scopes are in `scope` (RFC 9068 section 2.2.3) or in `scp`, separated by spaces or as a list.
fn has_scope(claims: &Value, required_scope: &str) -> bool {
    ["scope", "scp"].into_iter().any(|claim| match &claims[claim] {
        Value::String(text) => text.split(' ').any(|scope| scope == required_scope),
        Value::Array(scopes) => scopes.iter().any(|scope| scope == required_scope),
        _ => false,
    })
}

impl Issuer {
    pub(super) fn new(config: OauthConfig) -> Self {
        Self {
            config,
            cache: watch::Sender::default(),
            fetch_permit: Semaphore::new(1),
            discovery: DiscoveryCache::default(),
            redeem_permits: Semaphore::new(OPENID_CONCURRENCY),
        }
    }

    /// The error challenge for an invalid token (RFC 7628 section 3.2.2).
    pub fn error_challenge(&self) -> Vec<u8> {
        let mut error = json!({ "status": "invalid_token" });
        if self.config.keys == KeySource::Discovery {
            error["openid-configuration"] = self.config.discovery_url().into();
        }
        error.to_string().into_bytes()
    }

    /// Validates a token and returns whom it is about. Cancel safe.
    pub(super) async fn validate_token(&self, token: &Secret) -> Result<Identity, LoginError> {
        let claims = self.verified_claims(token.expose(), &self.config.audience).await?;
        // RFC 8725 section 3.12. Keycloak marks its ID tokens this way.
        if claims["typ"] == "ID" {
            return Err(invalid("it is an ID token, not an access token"));
        }
        if let Some(scope) = self.config.scope.as_ref().filter(|scope| !has_scope(&claims, scope)) {
            return Err(invalid(format_args!("it lacks the scope {scope}")));
        }
        // RFC 9068 section 2.2 names the client in `client_id`. Keycloak, Entra and Okta use the other claims.
        let names = ["client_id", "azp", "appid", "cid"];
        let client = names.into_iter().find_map(|name| claims[name].as_str());
        self.identity(&claims, client.unwrap_or_default())
    }

    /// Returns the claims of a current token that the issuer has signed for `audience`.
    async fn verified_claims(&self, token: &str, audience: &str) -> Result<Value, LoginError> {
        let header = jsonwebtoken::decode_header(token).map_err(|_| invalid("not a signed JWT"))?;
        if header.alg.family() == AlgorithmFamily::Hmac {
            return Err(invalid("it is not signed with a public key"));
        }
        let (received_at, mut cache) = (Instant::now(), self.cache.borrow().clone());
        if !cache.keys.iter().any(|key| key.matches(&header)) {
            self.refresh().await;
            cache = self.cache.borrow().clone();
        }
        let candidates = cache.keys.iter().filter(|key| key.matches(&header));
        let mut refusal = if cache.is_current && cache.fetch_started >= Some(received_at) {
            invalid("the issuer does not have its key")
        } else {
            LoginError::NoIssuerKeys
        };
        for key in candidates.take(ISSUER_KEYS_TRIED_MAX) {
            match jsonwebtoken::decode::<Value>(token, &key.public, &self.validation(&header, audience)) {
                Ok(data) => return Ok(data.claims),
                Err(error) if matches!(error.kind(), ErrorKind::InvalidSignature) => refusal = invalid(error),
                Err(error) => return Err(invalid(error)),
            }
        }
        Err(refusal)
    }

    fn validation(&self, header: &Header, audience: &str) -> Validation {
        let mut validation = Validation::new(header.alg);
        validation.set_required_spec_claims(&["iss", "aud", "exp"]);
        validation.set_issuer(&[&self.config.issuer]);
        validation.set_audience(&[audience]);
        validation.validate_nbf = true;
        validation.leeway = TOKEN_CLOCK_SLACK_S;
        validation
    }

    /// The person that `claims` describe, as `client` knows them.
    fn identity(&self, claims: &Value, client: &str) -> Result<Identity, LoginError> {
        let claim = &self.config.account_claim;
        // Some issuers let people enter any address. `None` if neither the token nor the cluster file says whether this one does.
        let is_verified_by_default = self.config.require_verified_email.map(|is_required| !is_required);
        let is_name_verified = if claim == "email" {
            is_email_verified(claims).or(is_verified_by_default)
        } else {
            Some(true)
        };
        if is_name_verified == Some(false) {
            return Err(invalid("the issuer has not verified its address"));
        }
        let name = claims[claim].as_str().filter(|name| name.len() <= SASL_TEXT_BYTES_MAX);
        let missing = || invalid(format_args!("it has no name in the claim {claim}"));
        Ok(Identity {
            name: name.ok_or_else(missing)?.to_owned(),
            login_ms: latest_login_ms(claims),
            subject: OpenidSubject {
                issuer: self.config.issuer.clone(),
                client: client.to_owned(),
                subject: claims["sub"].as_str().unwrap_or_default().to_owned(),
            },
            // Otherwise anybody could enter the owner's address, and come through a client that the owner does not use.
            may_be_pairwise: self.config.pairwise_subjects && is_name_verified == Some(true),
        })
    }

    /// Whether the last fetch of the keys succeeded.
    pub(super) fn has_current_keys(&self) -> bool {
        self.cache.borrow().is_current
    }

    /// Fetches the keys. If a fetch began recently, waits for that fetch instead. Cancel safe.
    pub(super) async fn refresh(&self) {
        let _permit = self.fetch_permit.acquire().await;
        let fetch_started = self.cache.borrow().fetch_started;
        if fetch_started.is_some_and(|fetch_started| fetch_started.elapsed() < ISSUER_KEYS_REFETCH_DELAY) {
            return;
        }
        self.cache
            .send_modify(|cache| (cache.fetch_started, cache.is_current) = (Some(Instant::now()), false));
        let fetched = timeout(ISSUER_KEYS_TIMEOUT, Box::pin(keys::fetch(&self.config))).await;
        let fetched = fetched.unwrap_or_else(|_| Err(anyhow::anyhow!("the request to the issuer timed out")));
        self.cache.send_modify(|cache| match fetched {
            Ok(keys) => {
                if std::mem::take(&mut cache.is_failure_logged) {
                    tracing::info!("fetching the token issuer's keys works again");
                }
                (cache.keys, cache.is_current) = (Arc::new(keys), true);
            }
            Err(error) => {
                if !std::mem::replace(&mut cache.is_failure_logged, true) {
                    let (error, kept) = (format!("{error:#}"), cache.keys.len());
                    tracing::warn!(error, kept, "failed to fetch the token issuer's keys");
                }
            }
        });
    }
}
