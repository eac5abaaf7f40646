//! Finds out who sends a request (RFC 8620 1.7), and applies the limits of that account.

use std::net::IpAddr;
use std::sync::Arc;

use accounts::web_sessions::Duty;
use auth::{LoggedIn, LoginError, report_denial};
use axum::http::request::Parts;
use axum::http::{HeaderValue, header};
use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use cluster_directory::{Read, Stage, Unavailable};
use jmap_server::User;
use mail_model::{SASL_TEXT_BYTES_MAX, Secret};
use net::budget::ReachedLimit;

use super::{Endpoint, PROTOCOL, Refusal, Result, Service};
use crate::RequestLimits;
use crate::connection::{ClientAddress, WebConnection};
use crate::cookie::SESSION_COOKIE;
use crate::visitor::{is_from_another_site, requested_authority};

/// A request with the session cookie has to carry this header, with any value.
pub(super) const OWN_HEADER: &str = "x-holdfast-request";

/// A client that has logged in.
pub(super) struct Caller {
    pub(super) user: User,
    pub(super) login: LoggedIn,
    /// The cookie of its web session, if it has logged in by that.
    pub(super) cookie: Option<Secret>,
}

enum Credentials {
    Password(String, Secret),
    Token(Secret),
}

impl Credentials {
    fn parse(authorization: &HeaderValue) -> Option<Self> {
        let (scheme, value) = authorization.to_str().ok()?.split_once(' ')?;
        let value = value.trim();
        match scheme.to_ascii_lowercase().as_str() {
            "basic" => Self::from_basic(value),
            // Some clients have no other scheme. A token of an issuer has dots, so it is never valid base64.
            "bearer" => Self::from_basic(value).or_else(|| Some(Self::Token(Secret::new(value.to_owned())))),
            _ => None,
        }
    }

    /// RFC 7617 section 2.
    fn from_basic(value: &str) -> Option<Self> {
        let text = String::from_utf8(STANDARD_NO_PAD.decode(value.trim_end_matches('=')).ok()?).ok()?;
        let (name, password) = text.split_once(':')?;
        let is_short = name.len().max(password.len()) <= SASL_TEXT_BYTES_MAX;
        is_short.then(|| Self::Password(name.to_owned(), Secret::new(password.to_owned())))
    }
}

impl Service {
    /// Logs the client in, and charges the request and its connection to the account. Cancel safe.
    pub(super) async fn admit(&self, request: &Parts, endpoint: Endpoint) -> Result<Caller> {
        let (&ClientAddress(client), connection) = (extension(request), extension::<Arc<WebConnection>>(request));
        if *self.context.stopping.borrow() {
            return Err(Refusal::new(503, "the server is shutting down"));
        }
        let (login, cookie) = match request.headers.get(header::AUTHORIZATION) {
            Some(authorization) => (self.log_in(authorization, connection, client).await?, None),
            None => {
                let cookie = own_cookie(request, endpoint)?;
                (self.resume(cookie.clone(), client).await?, Some(cookie))
            }
        };
        extension::<RequestLimits>(request)
            .admit_with_limiter(&self.request_limiter, login.account, endpoint.route_kind())
            .map_err(|refusal| Refusal::new(429, refusal.to_string()))?;
        if !connection.try_assign_account(&self.context.admission, client, login.account) {
            self.web.refusals.report(ReachedLimit::AccountConnections, client);
            return Err(LoginError::TooManyConnections.into());
        }
        ensure_mail_is_here(login.stage)?;
        let user = User {
            account: login.account,
            group: login.group,
            address: login.address.clone(),
            client,
        };
        Ok(Caller { user, login, cookie })
    }

    async fn log_in(
        &self,
        authorization: &HeaderValue,
        connection: &WebConnection,
        client: IpAddr,
    ) -> Result<LoggedIn> {
        let (auth, hash) = (&self.web.auth, blake3::hash(authorization.as_bytes()));
        // Like an IMAP session, a connection is not delayed by the wrong passwords of other clients once it has logged in.
        if let Some(mut user) = connection.known_user(hash)
            && let Ok(account) = auth.confirm(&user, Read::Local).await
            && account.primary() == Some(&user.address)
        {
            user.stage = account.stage;
            return Ok(user);
        }
        let credentials = Credentials::parse(authorization);
        let (name, outcome) = match &credentials {
            Some(Credentials::Password(name, password)) => {
                (name.as_str(), Box::pin(auth.log_in(name, password, client)).await)
            }
            Some(Credentials::Token(token)) if auth.issuer().is_some() => {
                ("", Box::pin(auth.log_in_by_token("", token, client)).await)
            }
            _ => return Err(Refusal::new(401, "the server does not know this form of credentials")),
        };
        let user = outcome.inspect_err(|error| report_denial(&self.web.refusals, PROTOCOL, client, name, error))?;
        // A token expires, so it is checked with each request.
        if matches!(credentials, Some(Credentials::Password(..))) {
            connection.remember_user(hash, user.clone());
        }
        Ok(user)
    }

    /// The owner of a complete web session.
    pub(super) async fn resume(&self, cookie: Secret, client: IpAddr) -> Result<LoggedIn> {
        let resumed = self.web_sessions.resume(cookie, client).await?;
        let resumed = resumed.filter(|(session, ..)| !session.record.awaits_code);
        let (session, user, account) = resumed.ok_or_else(|| Refusal::new(401, "sign in on the account page"))?;
        let policy = self.web.directory.policy(Read::Local).await?;
        match Duty::of(&account, &policy).filter(|_| !session.record.is_by_openid) {
            None => Ok(user),
            Some(Duty::ChangePassword) => Err(Refusal::new(403, "change your password on the account page first")),
            Some(Duty::SetUpSecondFactor) => Err(Refusal::new(403, "set up a second factor on the account page first")),
        }
    }
}

fn extension<T: Send + Sync + 'static>(request: &Parts) -> &T {
    request.extensions.get().expect("the server adds it to every request")
}

/// The session cookie of a request from one of our pages.
fn own_cookie(request: &Parts, endpoint: Endpoint) -> Result<Secret> {
    let cookie = SESSION_COOKIE.get(&request.headers);
    let cookie = cookie.ok_or_else(|| Refusal::new(401, "log in with your address and your password"))?;
    if is_from_another_site(&request.headers, requested_authority(request)) {
        return Err(Refusal::new(403, "the session cookie is not valid for other sites"));
    }
    // Links, images and `EventSource` cannot send a header. They change nothing.
    if !matches!(endpoint, Endpoint::Download | Endpoint::Events) && !request.headers.contains_key(OWN_HEADER) {
        return Err(Refusal::new(
            403,
            "the session cookie needs the header X-Holdfast-Request",
        ));
    }
    Ok(Secret::new(cookie.to_owned()))
}

/// JMAP cannot be passed to the old server of a migration.
fn ensure_mail_is_here(stage: Option<Stage>) -> Result<()> {
    match stage {
        None | Some(Stage::Switched) => Ok(()),
        Some(Stage::Importing | Stage::Switching) => Err(LoginError::NotReady.into()),
        Some(Stage::OnOldServer) => Err(Refusal::new(
            503,
            "the mail of this account is still on the old server; use IMAP until it has been moved",
        )),
    }
}

impl From<LoginError> for Refusal {
    fn from(error: LoginError) -> Self {
        let status = match error {
            LoginError::Unavailable(error) => return error.into(),
            LoginError::Stopped | LoginError::TooManyConnections => 429,
            _ if error.is_permanent() => 401,
            _ => 503,
        };
        Self::new(status, error.to_string())
    }
}

impl From<Unavailable> for Refusal {
    fn from(_: Unavailable) -> Self {
        Self::new(503, "the server cannot check the login at the moment")
    }
}
