//! The sign-in by OpenID Connect: sends the browser to the issuer, and takes it back.

use auth::{CodeFlow, LoginError};
use axum::extract::Query;
use axum::http::StatusCode;
use axum::response::{AppendHeaders, IntoResponse, Redirect, Response, Result};
use cluster_directory::Read;
use mail_model::{Level, Secret};
use serde::Deserialize;

use super::notice::Notice;
use super::state::AccountPageState;
use crate::ErrorPage;
use crate::cookie::Cookie;
use crate::limits::OPENID_FLOW_TTL;
use crate::visitor::Visitor;

/// Administrators register this path at their issuer, so it must not change.
pub(super) const CALLBACK_PATH: &str = "/account/openid/callback";

const FLOW_COOKIE: Cookie = Cookie("openid");

/// The issuer's response (RFC 6749 section 4.1.2).
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Callback {
    state: String,
    code: String,
    error: Option<String>,
}

/// A cookie belongs to one host name, so the browser has to come back to the name that it has used. The issuer accepts only the
/// names that are registered there.
fn redirect_uri(visitor: &Visitor) -> String {
    format!("https://{}{CALLBACK_PATH}", visitor.authority)
}

pub(super) async fn begin(state: AccountPageState, visitor: Visitor) -> Result<Response> {
    let issuer = state.context.auth.issuer().filter(|issuer| issuer.has_web_client());
    let issuer = issuer.ok_or_else(ErrorPage::not_found)?;
    if state
        .context
        .directory
        .level(Read::Local)
        .await
        .is_ok_and(|level| level < Level::SIGN_IN)
    {
        return Err(state.sign_in_page("", Some(Notice::needs_upgrade())).into());
    }
    // Somebody who is signed in wants a recent sign-in, which the issuer's own session does not prove.
    let is_signed_in = state.identify(&visitor).await?.is_some();
    // After a refusal, for example because the account's tokens were revoked, the same session there would be refused again.
    let is_retry = FLOW_COOKIE.get(&visitor.headers).is_some();
    let flow = CodeFlow::new(redirect_uri(&visitor));
    let url = Box::pin(issuer.authorization_url(&flow, is_signed_in || is_retry)).await;
    let url = url.map_err(|error| state.refuse_login("", &visitor, &error))?;
    let cookie = FLOW_COOKIE.set(flow.secret.expose(), Some(OPENID_FLOW_TTL));
    Ok(([cookie], Redirect::to(&url)).into_response())
}

pub(super) async fn finish(
    state: AccountPageState,
    visitor: Visitor,
    Query(callback): Query<Callback>,
) -> Result<Response> {
    let flow = FLOW_COOKIE.get(&visitor.headers).map(|secret| CodeFlow {
        secret: Secret::new(secret.to_owned()),
        redirect_uri: redirect_uri(&visitor),
    });
    // Otherwise a link could sign its visitor in to the account of whoever sent it.
    let Some(flow) = flow.filter(|flow| flow.state() == callback.state) else {
        let text = "account-login-openid-expired";
        return Err(state
            .sign_in_page("", Some(Notice::new(StatusCode::FORBIDDEN, text)))
            .into());
    };
    let auth = &state.context.auth;
    let login = async {
        if let Some(error) = &callback.error {
            return Err(LoginError::BadToken(format!("the issuer answered {error:.40}")));
        }
        let (user, login_ms) = auth.log_in_by_openid(&flow, &callback.code, visitor.client).await?;
        auth.confirm(&user, Read::Fresh)
            .await
            .map(|account| (user, account, login_ms))
    };
    let login = Box::pin(login).await;
    if let Err(error) = &login {
        state.audit_denial("", &visitor, error).await;
    }
    let (user, account, login_ms) = login.map_err(|error| state.refuse_login("", &visitor, &error))?;
    let response = state.admit(&user, &account, Some(login_ms), false, &visitor).await;
    let response = response.map_err(|_| state.try_later())?;
    Ok((AppendHeaders([FLOW_COOKIE.clear()]), response).into_response())
}
