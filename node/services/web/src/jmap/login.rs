//! Finds out who sends a request (RFC 8620 1.7), and applies the limits of that account.

use std::net::IpAddr;

use accounts::web_sessions::{Duty, Session};
use auth::LoggedIn;
use axum::http::header;
use axum::http::request::Parts;
use cluster_directory::Read;
use jmap_server::{LoginCredential, User};
use mail_model::Secret;

use super::{Endpoint, Refusal, Result, Service};
use crate::cookie::SESSION_COOKIE;
use crate::mail_client::{Denial, client_of, is_token};
use crate::visitor::{OWN_HEADER, is_from_another_site, requested_authority};

/// A client that has logged in.
pub(super) struct Caller {
    pub(super) user: User,
    pub(super) login: LoggedIn,
    /// The cookie of its web session, if it has logged in by that.
    pub(super) cookie: Option<Secret>,
}

impl Service {
    /// Logs the client in, and charges the request and its connection to the account. Cancel safe.
    pub(super) async fn admit(&self, request: &Parts, endpoint: Endpoint) -> Result<Caller> {
        let client = client_of(request);
        self.clients.ensure_running()?;
        let (login, credential, cookie, is_recent) = match request.headers.get(header::AUTHORIZATION) {
            Some(authorization) => {
                let login = self.clients.log_in(request, authorization).await?;
                let credential = match login.app_password {
                    Some(id) => LoginCredential::AppPassword(id),
                    None if is_token(authorization) => LoginCredential::Token,
                    None => LoginCredential::Password,
                };
                (login, credential, None, true)
            }
            None => {
                let cookie = own_cookie(request, endpoint)?;
                let (login, session) = self.resume(cookie.clone(), client).await?;
                (
                    login,
                    LoginCredential::WebSession(session.id()),
                    Some(cookie),
                    session.is_recent(),
                )
            }
        };
        self.clients.admit(request, &login, endpoint.route_kind()).await?;
        let user = User {
            may_use_contacts: login.may_use_contacts,
            may_use_calendars: login.may_use_calendars,
            may_add_forwarding: is_recent,
            account: login.account,
            group: login.group,
            address: login.address.clone(),
            credential_version: login.credential_version,
            credential,
            missing_ms: login.missing_ms,
            client,
        };
        Ok(Caller { user, login, cookie })
    }

    /// The owner of a complete web session, and that session.
    pub(super) async fn resume(&self, cookie: Secret, client: IpAddr) -> Result<(LoggedIn, Session)> {
        let resumed = self.web_sessions.resume(cookie, client).await.map_err(Denial::from)?;
        // A push subscription ends with its session, which the account's group therefore has to know.
        let resumed = resumed.filter(|(session, ..)| !session.record.awaits_code && !session.is_in_directory());
        let (session, user, account) = resumed.ok_or_else(|| Refusal::new(401, "sign in on the account page"))?;
        let policy = self.web.directory.policy(Read::Local).await.map_err(Denial::from)?;
        match Duty::of(&account, &policy).filter(|_| !session.record.is_by_openid) {
            None => Ok((user, session)),
            Some(Duty::ChangePassword) => Err(Refusal::new(403, "change your password on the account page first")),
            Some(Duty::SetUpSecondFactor) => Err(Refusal::new(403, "set up a second factor on the account page first")),
        }
    }
}

/// The session cookie of a request from one of our pages.
fn own_cookie(request: &Parts, endpoint: Endpoint) -> Result<Secret> {
    let cookie = SESSION_COOKIE.get(&request.headers);
    let cookie = cookie.ok_or_else(Denial::anonymous)?;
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
