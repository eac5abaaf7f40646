//! Serves webmail under host names of its own (DESIGN D38). The client is in `node/webmail`.
//!
//! Invariants
//! - These names serve only the client, JMAP and the account page. No other name serves the client.
//! - Scripts come from `/assets/` alone. The same origin also serves attachments, which must never run.

mod files;
#[cfg(test)]
mod tests;

use std::path::Path;
use std::sync::Arc;

use askama::Template;
use axum::Router;
use axum::extract::{Path as UrlPath, State};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, StatusCode, Uri, header};
use axum::response::{Html, IntoResponse, Redirect, Response};
use axum::routing::get;
use mail_model::Domain;

use self::files::Files;
use crate::branding::Branding;
use crate::cookie::SESSION_COOKIE;
use crate::visitor::Visitor;
use crate::{ErrorPage, render};

/// The place in `index.html` for [`SiteTags`].
const SITE_PLACEHOLDER: &str = "<!--site-->";

/// The policy of a message whose reader has asked for its remote images.
const REMOTE_FRAME_POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; img-src https: http: data:; form-action 'none'; \
    base-uri 'none'; frame-ancestors 'self'; sandbox allow-same-origin allow-modals allow-popups allow-popups-to-escape-sandbox";

/// The policy of the frame that sends a one-click unsubscription (RFC 8058). It holds no message.
const UNSUBSCRIBE_FRAME_POLICY: &str =
    "default-src 'none'; connect-src https:; form-action 'none'; base-uri 'none'; frame-ancestors 'self'";

struct Client {
    files: Files,
    branding: Arc<Branding>,
}

/// Tells the client the name and the logo of the site.
#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<meta name="application-name" content="{{ branding.name }}">
{%- if branding.logo.is_some() %}<meta name="logo" content="/logo">{% endif %}"#
)]
struct SiteTags<'a> {
    branding: &'a Branding,
}

/// The routes of the client. Without `directory`, its files are looked for near the program.
pub(super) fn routes(directory: Option<&Path>, branding: Arc<Branding>) -> Router {
    let files = Files::new(directory);
    let mut routes = Router::new().route("/", get(page));
    for view in ["mail", "search", "contacts", "settings"] {
        routes = routes
            .route(&format!("/{view}"), get(page))
            .route(&format!("/{view}/{{*rest}}"), get(page));
    }
    routes
        .route("/assets/{name}", get(asset))
        .route("/remote-frame", get(async || empty_frame(REMOTE_FRAME_POLICY)))
        .route(
            "/unsubscribe-frame",
            get(async || empty_frame(UNSUBSCRIBE_FRAME_POLICY)),
        )
        .with_state(Arc::new(Client { files, branding }))
}

async fn page(State(client): State<Arc<Client>>, visitor: Visitor, uri: Uri) -> Response {
    let count = |result| metrics::counter!("holdfast_webmail_page_loads_total", "result" => result).increment(1);
    let Some(index) = client.files.index().await else {
        count("not_installed");
        let text = "The files of webmail are not installed on this server. An administrator gets them with the package, or with \
                    \"make webmail\". Mail clients work as usual.";
        return ErrorPage::new(StatusCode::SERVICE_UNAVAILABLE, text).into_response();
    };
    // The page has no mail in it, so JMAP alone checks the session. That saves a read from the account's group.
    if SESSION_COOKIE.get(&visitor.headers).is_none() {
        count("sign_in");
        return Redirect::to(&sign_in_url(&uri)).into_response();
    }
    let Some(policy) = content_policy(&visitor.authority) else {
        return ErrorPage::new(StatusCode::BAD_REQUEST, "The Host header is not valid.").into_response();
    };
    count("ok");
    let branding = &client.branding;
    let html = index.replacen(SITE_PLACEHOLDER, &render(&SiteTags { branding }), 1);
    let isolation = [("cross-origin-opener-policy", "same-origin")];
    ([(header::CONTENT_SECURITY_POLICY, policy)], isolation, Html(html)).into_response()
}

fn sign_in_url(uri: &Uri) -> String {
    match uri.path() {
        "/" => "/account/sign-in".to_owned(),
        path => format!("/account/sign-in?next={}", mailing_list::path_segment(path)),
    }
}

/// Message frames inherit this policy and narrow it. They and the editor need inline styles.
fn content_policy(authority: &str) -> Option<String> {
    let authority = Authority::try_from(authority).ok()?;
    Domain::new(authority.host()).ok()?;
    let port = authority.port_u16().map(|port| format!(":{port}")).unwrap_or_default();
    Some(format!(
        "default-src 'none'; script-src https://{}{port}/assets/; style-src 'self' 'unsafe-inline'; img-src 'self' data: blob:; \
         connect-src 'self'; frame-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
        authority.host()
    ))
}

async fn asset(State(client): State<Arc<Client>>, UrlPath(name): UrlPath<String>, headers: HeaderMap) -> Response {
    let accepted = headers.get(header::ACCEPT_ENCODING).and_then(|text| text.to_str().ok());
    let Some(asset) = client.files.asset(&name, accepted.unwrap_or_default()).await else {
        return ErrorPage::not_found().into_response();
    };
    let headers = [
        (header::CONTENT_TYPE, asset.media_type),
        // The name of an asset has a hash of its content.
        (header::CACHE_CONTROL, "public, immutable, max-age=31536000"),
        (header::VARY, "Accept-Encoding"),
    ];
    let encoding = asset.encoding.map(|encoding| [(header::CONTENT_ENCODING, encoding)]);
    (headers, encoding, asset.bytes).into_response()
}

/// An empty document for a frame. Unlike one that the client creates, it does not inherit the policy of the page.
fn empty_frame(policy: &'static str) -> Response {
    let headers = [
        (header::CONTENT_SECURITY_POLICY, policy),
        (header::REFERRER_POLICY, "no-referrer"),
    ];
    (headers, Html("<!DOCTYPE html>\n")).into_response()
}
