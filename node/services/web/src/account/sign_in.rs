//! The sign-in by password, and the code of the second factor that follows it.

use accounts::web_sessions::{Session, SignIn};
use auth::second_factor::CodeError;
use auth::{LoggedIn, LoginError, Purpose, report_denial};
use axum::extract::Query;
use axum::http::StatusCode;
use axum::response::{AppendHeaders, IntoResponse, Redirect, Response, Result};
use cluster_directory::{Account, Unavailable};
use mailstore::command::WebSessionChange;
use node_base::clock::now_ms;
use serde::Deserialize;

use super::form::Fields;
use super::notice::Notice;
use super::state::{AccountPageState, Identity, PROTOCOL, session_cookie};
use crate::cookie::{Cookie, SESSION_COOKIE};
use crate::limits::SIGN_IN_RETURN_TTL;
use crate::translation::Text;
use crate::visitor::Visitor;

/// The page of a mailing list, of webmail or of the console that has sent the browser here. As a cookie, it outlasts the code
/// and an OpenID provider.
const NEXT_COOKIE: Cookie = Cookie("next");

#[derive(Deserialize)]
pub(super) struct Next {
    next: Option<String>,
}

/// Whether a redirect to `path` stays on this host. Any other target would let a link lead from our pages to another site.
pub(super) fn is_local_path(path: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-._~@+%/?=&".contains(&byte);
    let before_query = path.split('?').next().unwrap_or_default();
    path.starts_with('/') && !path.starts_with("//") && !before_query.contains("..") && path.bytes().all(is_plain)
}

impl AccountPageState {
    fn may_lead_to(&self, path: &str) -> bool {
        let is_page = self.is_webmail || self.is_console || path == "/lists" || path.starts_with("/lists/");
        is_page && is_local_path(path)
    }

    /// Gives the browser its session, and leads back to where it came from, or else to the account or to webmail.
    fn enter(&self, session: &Session, visitor: &Visitor) -> Response {
        let is_complete = !session.record.awaits_code;
        let next = NEXT_COOKIE.get(&visitor.headers);
        let next = next.filter(|path| self.may_lead_to(path) && is_complete);
        let cookies = std::iter::once(session_cookie(session)).chain(next.map(|_| NEXT_COOKIE.clear()));
        let start = if (self.is_webmail || self.is_console) && is_complete {
            "/"
        } else {
            "/account"
        };
        (AppendHeaders(cookies), Redirect::to(next.unwrap_or(start))).into_response()
    }
}

/// Shows the form even to somebody who is signed in, since some changes need a recent sign-in.
pub(super) async fn form(state: AccountPageState, visitor: Visitor, Query(query): Query<Next>) -> Response {
    let identity = state.identify(&visitor).await.ok().flatten();
    let address = identity.map(|identity| identity.user.address.to_string());
    let next = query.next.filter(|path| state.may_lead_to(path));
    let is_repeated = state.is_console && address.is_some() && next.is_some();
    let notice = is_repeated.then(|| Notice::done("account-sign-in-repeat"));
    let cookie = next.map(|path| NEXT_COOKIE.set(&path, Some(SIGN_IN_RETURN_TTL)));
    (
        AppendHeaders(cookie),
        state.sign_in_page(&address.unwrap_or_default(), notice),
    )
        .into_response()
}

pub(super) async fn by_password(state: AccountPageState, visitor: Visitor, fields: Fields) -> Result<Response> {
    let (user, account) = state.check_password(Purpose::WebSignIn, &fields, &visitor).await?;
    let stays_signed_in = fields.stays_signed_in.is_some();
    match state.admit(&user, &account, None, stays_signed_in, &visitor).await {
        Ok(response) => Ok(response),
        // Without a session, each form of the page asks for the password.
        Err(_) if account.second_factor.is_none() => {
            let owner = state.owner(user, account, None, &visitor).await?;
            Ok(owner.show(None).await)
        }
        Err(_) => Err(state.try_later()),
    }
}

pub(super) async fn by_code(state: AccountPageState, visitor: Visitor, fields: Fields) -> Result<Response> {
    let token = fields.token.as_deref().unwrap_or_default();
    let Identity { session, user, account } = state.identify_sender(&visitor, token, true).await?;
    let stays_signed_in = fields.stays_signed_in.is_some();
    let outcome = match &account.second_factor {
        Some(factor) => state.context.auth.use_code(&user, factor, &fields.code).await,
        None => Err(CodeError::Outdated),
    };
    if let Err(error) = outcome {
        if error == CodeError::Wrong {
            let (refusals, name) = (&state.context.refusals, user.address.to_string());
            report_denial(refusals, PROTOCOL, visitor.client, &name, &LoginError::Denied);
            state
                .audit_failure(&name, &visitor, "the code of the second factor is wrong")
                .await;
        }
        return Err(state
            .code_page(&session, (&user, &account), stays_signed_in, Some(code_notice(error)))
            .into());
    }
    let is_by_openid = session.record.is_by_openid;
    match state.complete(&user, is_by_openid, stays_signed_in, &visitor).await {
        Ok(response) => Ok(response),
        Err(_) => Err(state
            .code_page(&session, (&user, &account), stays_signed_in, Some(Notice::busy()))
            .into()),
    }
}

pub(super) fn code_notice(error: CodeError) -> Notice {
    match error {
        CodeError::Wrong => Notice::new(StatusCode::FORBIDDEN, "account-code-wrong"),
        CodeError::Used => Notice::new(StatusCode::FORBIDDEN, "account-code-used"),
        CodeError::Outdated => Notice::new(StatusCode::FORBIDDEN, "account-code-outdated"),
        CodeError::Wait(wait) => {
            let seconds = wait.as_secs() + 1;
            let (id, count) = match seconds {
                0..60 => ("account-code-wait-seconds", seconds),
                60..3_600 => ("account-code-wait-minutes", seconds.div_ceil(60)),
                _ => ("account-code-wait-hours", seconds.div_ceil(3_600)),
            };
            let text = Text::new(id).count("count", count);
            Notice::new(
                StatusCode::TOO_MANY_REQUESTS,
                text.then(Text::new("account-code-wait-advice")),
            )
        }
        CodeError::Unavailable => Notice::busy(),
    }
}

impl AccountPageState {
    /// The page for the state of a visitor's session: the form for the password, the form for the code, or the account.
    pub(super) async fn current_page(
        &self,
        identity: Option<Identity>,
        notice: Option<Notice>,
        visitor: &Visitor,
    ) -> Result<Response> {
        Ok(match identity {
            None => self.sign_in_page("", notice).into_response(),
            Some(Identity { session, user, account }) if session.record.awaits_code => self
                .code_page(&session, (&user, &account), false, notice)
                .into_response(),
            Some(Identity { session, user, account }) => {
                let owner = self.owner(user, account, Some(session), visitor).await?;
                owner.show(notice).await
            }
        })
    }

    /// The session that has sent a form with this token. It has to be in the given state.
    pub(super) async fn identify_sender(&self, visitor: &Visitor, token: &str, awaits_code: bool) -> Result<Identity> {
        let mut identity = self.identify(visitor).await?;
        let is_sender = |Identity { session, .. }: &mut Identity| {
            session.has_form_token(token) && session.record.awaits_code == awaits_code
        };
        if let Some(sender) = identity.take_if(is_sender) {
            return Ok(sender);
        }
        let text = match identity {
            Some(_) => "account-form-outdated",
            None => "account-form-signed-out",
        };
        let notice = Some(Notice::new(StatusCode::FORBIDDEN, text));
        Err(Box::pin(self.current_page(identity, notice, visitor)).await?.into())
    }

    /// Starts the session of somebody who has passed the first step. Leads to the account, or asks for the code.
    /// `issuer_login_ms` is the time of the login at an OpenID provider, if that was the step.
    pub async fn admit(
        &self,
        user: &LoggedIn,
        account: &Account,
        issuer_login_ms: Option<u64>,
        stays_signed_in: bool,
        visitor: &Visitor,
    ) -> Result<Response, Unavailable> {
        let sign_in = SignIn {
            awaits_code: account.second_factor.is_some(),
            is_by_openid: issuer_login_ms.is_some(),
            authenticated_ms: issuer_login_ms.unwrap_or_else(now_ms),
            is_persistent: stays_signed_in,
            device: visitor.device(),
            client: visitor.client,
        };
        let session = self.start_session(user, sign_in, visitor).await?;
        let cookie = [session_cookie(&session)];
        Ok(if session.record.awaits_code && !session.record.is_by_openid {
            (cookie, self.code_page(&session, (user, account), stays_signed_in, None)).into_response()
        } else {
            self.enter(&session, visitor)
        })
    }

    /// Starts the session of somebody who has just shown a second factor or a passkey, and leads to the account.
    pub(super) async fn complete(
        &self,
        user: &LoggedIn,
        is_by_openid: bool,
        stays_signed_in: bool,
        visitor: &Visitor,
    ) -> Result<Response, Unavailable> {
        let sign_in = SignIn {
            awaits_code: false,
            is_by_openid,
            authenticated_ms: now_ms(),
            is_persistent: stays_signed_in,
            device: visitor.device(),
            client: visitor.client,
        };
        let session = self.start_session(user, sign_in, visitor).await?;
        Ok(self.enter(&session, visitor))
    }

    /// Stores a session in place of the one that the browser has had.
    async fn start_session(&self, user: &LoggedIn, sign_in: SignIn, visitor: &Visitor) -> Result<Session, Unavailable> {
        let session = if self.is_console {
            self.sessions.start_at_console(user, sign_in).await?
        } else {
            self.sessions.start(user, sign_in).await?
        };
        if let Some(cookie) = SESSION_COOKIE.get(&visitor.headers) {
            let previous = WebSessionChange::End(accounts::web_sessions::id_of(cookie));
            // The browser forgets that cookie, so a failure only leaves a row in the list of sessions.
            let _ = self.sessions.change(user, previous).await;
        }
        if !session.record.awaits_code {
            let (account, client, device) = (&user.address, visitor.client, &session.record.device);
            tracing::info!(%account, %client, device, by_openid = session.record.is_by_openid, "web sign-in");
        }
        Ok(session)
    }
}
