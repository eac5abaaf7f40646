//! What the account page offers only to webmail: its parts as frames, and some forms without a page.

use axum::Router;
use axum::extract::Path;
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::map_response;
use axum::response::{IntoResponse, Response, Result};
use axum::routing::{get, post};
use screening::lists::Pattern;

use super::form::{Action, Fields};
use super::owner::Owner;
use super::state::{AccountPageState, Identity};
use super::tab::Tab;
use crate::cookie::SESSION_COOKIE;
use crate::visitor::{OWN_HEADER, Visitor};

const FRAME_POLICY: &str =
    "default-src 'none'; style-src 'self'; img-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'self'";

pub(super) fn routes() -> Router<AccountPageState> {
    let allow_framing = async |mut response: Response| {
        let policy = HeaderValue::from_static(FRAME_POLICY);
        response.headers_mut().insert(header::CONTENT_SECURITY_POLICY, policy);
        response
    };
    let frame = get(show).post(submit).layer(map_response(allow_framing));
    Router::new()
        .route("/account/frame/{tab}", frame)
        .route("/account/action", post(act))
}

async fn show(state: AccountPageState, Path(tab): Path<Tab>, visitor: Visitor) -> Result<Response> {
    let tab = Some(tab);
    super::show(AccountPageState { tab, ..state }, visitor).await
}

async fn submit(state: AccountPageState, Path(tab): Path<Tab>, visitor: Visitor, fields: Fields) -> Result<Response> {
    let tab = Some(tab);
    super::submit(AccountPageState { tab, ..state }, visitor, fields).await
}

/// Performs a form from a script, and answers with the notice as text. As in JMAP, [`OWN_HEADER`] stands for the form token.
async fn act(state: AccountPageState, visitor: Visitor, fields: Fields) -> Result<Response> {
    let is_offered = matches!(fields.action, Action::SignOut | Action::SetRule | Action::RemoveRule);
    if !is_offered || !visitor.headers.contains_key(OWN_HEADER) {
        return Err((StatusCode::FORBIDDEN, "Use the account page for this.").into());
    }
    // The address comes from a message, whose sender could choose `*@example.org` to have a whole domain blocked.
    if fields.action == Action::SetRule && !matches!(fields.pattern.parse(), Ok(Pattern::Address(_))) {
        let text = state.language.text("account-rules-not-one-sender");
        return Err((StatusCode::UNPROCESSABLE_ENTITY, text).into());
    }
    let identity = state.identify(&visitor).await?;
    let identity = identity.filter(|identity| !identity.session.record.awaits_code);
    let signed_out = || (StatusCode::UNAUTHORIZED, state.language.text("account-sign-in-first"));
    let Identity { session, user, account } = identity.ok_or_else(signed_out)?;
    let owner = state.owner(user, account, Some(session), &visitor).await?;
    super::run_to_completion(Box::pin(owner.act(fields))).await
}

impl Owner {
    async fn act(mut self, fields: Fields) -> Response {
        let notice = Box::pin(self.perform(&fields)).await.unwrap_or_else(Some);
        let status = notice.as_ref().map_or(StatusCode::OK, |notice| notice.status);
        let text = notice
            .map(|notice| notice.text.plain(self.state.language))
            .unwrap_or_default();
        let cookie = self.is_signed_out.then(|| [SESSION_COOKIE.clear()]);
        // The cache may have attachments and inline images from an older release.
        let cache = self.is_signed_out.then_some([("clear-site-data", "\"cache\"")]);
        (status, cookie, cache, text).into_response()
    }
}
