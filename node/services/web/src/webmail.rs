//! Serves webmail under host names of its own (DESIGN D38). The client is in `node/webmail`.
//!
//! Invariants
//! - These names serve only the client, JMAP, the account page and published calendars. No other name serves the client.
//! - Scripts come from `/assets/` alone, and the service worker from one fixed path. The same origin also serves attachments,
//!   which must never run.
//! - Only the page depends on who asks for it: it may have the JMAP session. It has no CORS header, no frame may show it, and
//!   the server makes it `no-store`.

mod files;
mod manifest;
mod policy;
pub mod preload;

use std::path::Path;
use std::sync::Arc;

use askama::Template;
use axum::Router;
use axum::extract::{Path as UrlPath, State};
use axum::http::request::Parts;
use axum::http::{StatusCode, Uri, header};
use axum::response::{Html, IntoResponse, Redirect, Response};
use axum::routing::get;
use inspect::selftest::MISSING_FILE_HEADER;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use self::files::{Files, ICONS, JAVASCRIPT, SERVICE_WORKER};
use self::manifest::{MANIFEST, manifest};
use self::policy::{Policies, REMOTE_FRAME_POLICY, UNSUBSCRIBE_FRAME_POLICY};
pub(super) use self::preload::prefetch_at_sign_in;
use self::preload::with_catalogue;
use crate::branding::Branding;
use crate::cookie::SESSION_COOKIE;
use crate::jmap::JmapRoutes;
use crate::visitor::Visitor;
use crate::{ErrorPage, render};

/// The place in `index.html` for [`SiteTags`].
const SITE_PLACEHOLDER: &str = "<!--site-->";

struct Client {
    files: Files,
    branding: Arc<Branding>,
    jmap: JmapRoutes,
}

/// Tells the client the name and the logo of the site, the language of the request, and perhaps its JMAP session.
#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<meta name="application-name" content="{{ branding.name }}">
{%- if branding.logo.is_some() %}<meta name="logo" content="/logo">{% endif -%}
<meta name="language" content="{{ language }}">
{%- if let Some(text) = session %}<meta name="jmap-session" content="{{ text }}">{% endif %}"#
)]
struct SiteTags<'a> {
    branding: &'a Branding,
    language: &'a str,
    session: Option<String>,
}

/// The routes of the client. Without `directory`, its files are looked for near the program.
pub fn routes(directory: Option<&Path>, branding: Arc<Branding>, jmap: JmapRoutes) -> Router {
    let files = Files::new(directory);
    let mut routes = Router::new().route("/", get(page));
    for view in ["mail", "search", "calendars", "contacts", "settings", "compose"] {
        routes = routes
            .route(&format!("/{view}"), get(page))
            .route(&format!("/{view}/{{*rest}}"), get(page));
    }
    for name in ICONS.map(|icon| icon.name) {
        let serve = move |State(client): State<Arc<Client>>| icon(client, name);
        routes = routes.route(&format!("/{name}"), get(serve));
    }
    routes
        .route("/assets/{*name}", get(asset))
        .route(&format!("/{SERVICE_WORKER}"), get(service_worker))
        .route(&format!("/{MANIFEST}"), get(app_manifest))
        .route("/remote-frame", get(async || empty_frame(REMOTE_FRAME_POLICY)))
        .route(
            "/unsubscribe-frame",
            get(async || empty_frame(UNSUBSCRIBE_FRAME_POLICY)),
        )
        .with_state(Arc::new(Client { files, branding, jmap }))
}

async fn page(State(client): State<Arc<Client>>, visitor: Visitor, request: Parts) -> Response {
    let count = |result| metrics::counter!("holdfast_webmail_page_loads_total", "result" => result).increment(1);
    let Some(index) = client.files.index().await else {
        count("not_installed");
        let text = "account-webmail-not-installed".into();
        return ErrorPage::translated(StatusCode::SERVICE_UNAVAILABLE, text).into_response();
    };
    // The page has no mail in it, so any cookie gets it, also while the account's group does not answer.
    if SESSION_COOKIE.get(&visitor.headers).is_none() {
        count("sign_in");
        // The self-test has no session either.
        let missing = client.files.first_missing(&index).await;
        let missing = missing.map(|name| [(MISSING_FILE_HEADER, name)]);
        return (missing, Redirect::to(&sign_in_url(&request.uri))).into_response();
    }
    let Some(policy) = Policies::of(&visitor.authority).map(|policies| policies.page()) else {
        return invalid_host();
    };
    count("ok");
    let session = client.jmap.session_for_page(request).await;
    let session = session.map(|session| session.to_string());
    let (branding, language) = (&client.branding, visitor.language.tag());
    let tags = SiteTags {
        branding,
        language,
        session,
    };
    let html = with_catalogue(&index, visitor.language).replacen(SITE_PLACEHOLDER, &render(&tags), 1);
    let isolation = [("cross-origin-opener-policy", "same-origin")];
    ([(header::CONTENT_SECURITY_POLICY, policy)], isolation, Html(html)).into_response()
}

fn sign_in_url(uri: &Uri) -> String {
    // The sign-in leads back only to a plain path, but a `mailto:` link or a search can have any text. The client decodes it.
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC
        .remove(b'-')
        .remove(b'_')
        .remove(b'~')
        .remove(b'%')
        .remove(b'/')
        .remove(b'=');
    match utf8_percent_encode(uri.path(), ESCAPED).to_string().as_str() {
        "/" => "/account/sign-in".to_owned(),
        path => format!("/account/sign-in?next={}", mailing_list::path_segment(path)),
    }
}

fn invalid_host() -> Response {
    ErrorPage::new(StatusCode::BAD_REQUEST, "The Host header is not valid.").into_response()
}

async fn asset(State(client): State<Arc<Client>>, UrlPath(name): UrlPath<String>, visitor: Visitor) -> Response {
    let Some(policies) = Policies::of(&visitor.authority) else {
        return invalid_host();
    };
    let accepted = visitor.headers.get(header::ACCEPT_ENCODING);
    let accepted = accepted.and_then(|text| text.to_str().ok());
    let Some(asset) = client.files.asset(&name, accepted.unwrap_or_default()).await else {
        return ErrorPage::not_found().into_response();
    };
    let headers = [
        (header::CONTENT_TYPE, asset.media_type),
        // The name of an asset, or that of its directory, has a hash of its content.
        (header::CACHE_CONTROL, "public, immutable, max-age=31536000"),
        (header::VARY, "Accept-Encoding"),
    ];
    let policy = [(header::CONTENT_SECURITY_POLICY, policies.asset())];
    let encoding = asset.encoding.map(|encoding| [(header::CONTENT_ENCODING, encoding)]);
    (headers, policy, encoding, asset.bytes).into_response()
}

/// Its path gives it the scope `/`.
async fn service_worker(State(client): State<Arc<Client>>, visitor: Visitor) -> Response {
    let Some(policies) = Policies::of(&visitor.authority) else {
        return invalid_host();
    };
    let Some(script) = client.files.read(SERVICE_WORKER).await else {
        return ErrorPage::not_found().into_response();
    };
    let policy = [(header::CONTENT_SECURITY_POLICY, policies.service_worker())];
    (policy, with_fixed_name(JAVASCRIPT, script)).into_response()
}

async fn icon(client: Arc<Client>, name: &'static str) -> Response {
    match client.files.read(name).await {
        Some(image) => with_fixed_name("image/png", image),
        None => ErrorPage::not_found().into_response(),
    }
}

/// A browser requests it without cookies.
async fn app_manifest(State(client): State<Arc<Client>>) -> Response {
    let json = manifest(&client.branding.name).to_string();
    with_fixed_name("application/manifest+json", json.into_bytes())
}

/// A file that keeps its name in the next release.
fn with_fixed_name(media_type: &'static str, bytes: Vec<u8>) -> Response {
    let headers = [(header::CONTENT_TYPE, media_type), (header::CACHE_CONTROL, "no-cache")];
    (headers, bytes).into_response()
}

/// An empty document for a frame. Unlike one that the client creates, it does not inherit the policy of the page.
fn empty_frame(policy: &'static str) -> Response {
    let headers = [
        (header::CONTENT_SECURITY_POLICY, policy),
        (header::REFERRER_POLICY, "no-referrer"),
    ];
    (headers, Html("<!DOCTYPE html>\n")).into_response()
}
