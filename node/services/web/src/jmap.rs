//! JMAP over HTTPS (RFC 8620). `jmap-server` has the protocol; here are its routes and its login.
//!
//! Invariants
//! - No body is read before the client has logged in and is within its limits.
//! - Every refusal is a problem details object (RFC 7807).
//! - A page of any origin may use `Authorization`. Only our own pages can use the session cookie.

mod api;
mod blobs;
mod events;
mod headers;
mod login;
mod session;

use std::sync::Arc;

use accounts::web_sessions::WebSessions;
use auth::Purpose;
use axum::Router;
use axum::http::{StatusCode, header};
use axum::middleware::from_fn;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use cluster_config::{JMAP_SESSION_PATH, PUSH_KEY_PATH};
use jmap_server::{Jmap, Problem};

use crate::limits::JMAP_REQUEST_BURST_MAX;
use crate::mail_client::{Denial, MailClients};
use crate::route_kind::OverRate;
use crate::{RouteKind, WebContext};

/// The protocol's name in the log and in the list of sessions.
const PROTOCOL: &str = "jmap";

/// The state of the routes.
struct Service {
    jmap: Jmap,
    web: Arc<WebContext>,
    clients: MailClients,
    web_sessions: WebSessions,
}

/// What a URL is for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Endpoint {
    Session,
    Api,
    Upload,
    Download,
    Events,
}

impl Endpoint {
    fn of_path(path: &str) -> Option<Self> {
        if path == JMAP_SESSION_PATH {
            return Some(Self::Session);
        }
        let name = path.strip_prefix("/jmap/")?.split('/').next()?;
        let others = [Self::Api, Self::Upload, Self::Download, Self::Events];
        others.into_iter().find(|endpoint| endpoint.name() == name)
    }

    fn name(self) -> &'static str {
        match self {
            Self::Session => "session",
            Self::Api => "api",
            Self::Upload => "upload",
            Self::Download => "download",
            Self::Events => "events",
        }
    }

    fn route_kind(self) -> RouteKind {
        match self {
            Self::Session => RouteKind::Page,
            Self::Api | Self::Upload | Self::Download => RouteKind::Transfer,
            Self::Events => RouteKind::Push,
        }
    }
}

/// JMAP on this node. The default is that it is off.
#[derive(Clone, Default)]
pub struct JmapRoutes(Option<Arc<Service>>);

impl JmapRoutes {
    /// Sets up the JMAP service, if it is on.
    pub fn new(web: &Arc<WebContext>) -> Self {
        if !web.jmap {
            return Self::default();
        }
        let service = Service {
            jmap: Jmap::new(web.delivery.clone(), web.mail.clone())
                .with_cache_size(web.jmap_cache_messages)
                .with_people(web.people_book.clone())
                .with_push(web.push.clone()),
            web: web.clone(),
            clients: MailClients::new(web, (PROTOCOL, Purpose::Mail), JMAP_REQUEST_BURST_MAX, OverRate::Refuse),
            web_sessions: WebSessions {
                auth: web.auth.clone(),
                directory: web.directory.clone(),
                store: web.store.clone(),
            },
        };
        Self(Some(Arc::new(service)))
    }

    /// The routes; none if JMAP is off.
    pub fn router<S: Clone + Send + Sync + 'static>(&self) -> Router<S> {
        let Some(service) = &self.0 else {
            return Router::new();
        };
        Router::new()
            .route(JMAP_SESSION_PATH, get(session::handle))
            .route("/jmap/api", post(api::handle))
            .route("/jmap/upload/{account}", post(blobs::upload))
            .route("/jmap/upload/{account}/", post(blobs::upload))
            .route("/jmap/download/{account}/{blob}/", get(blobs::download))
            .route("/jmap/download/{account}/{blob}/{*name}", get(blobs::download))
            .route("/jmap/events", get(events::handle))
            .route(PUSH_KEY_PATH, get(session::push_key))
            .method_not_allowed_fallback(async || Refusal::new(405, "this URL does not have this method"))
            .route_layer(from_fn(headers::add))
            .with_state(service.clone())
    }
}

/// Whether a path is one of JMAP, whose clients need [`refuse`] in place of a text.
pub(super) fn has_path(path: &str) -> bool {
    Endpoint::of_path(path).is_some()
}

/// Refuses a request on behalf of the server.
pub(super) fn refuse(status: StatusCode, text: &str) -> Response {
    headers::for_any_origin(Refusal::new(status.as_u16(), text).into_response())
}

/// A problem as a response.
struct Refusal(Problem);

type Result<T = Response> = std::result::Result<T, Refusal>;

impl Refusal {
    fn new(status: u16, detail: impl Into<String>) -> Self {
        Self(Problem::status(status, detail))
    }
}

impl From<Problem> for Refusal {
    fn from(problem: Problem) -> Self {
        Self(problem)
    }
}

impl From<Denial> for Refusal {
    fn from(denial: Denial) -> Self {
        Self::new(denial.status, denial.text)
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        let status = StatusCode::from_u16(self.0.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let is_temporary = matches!(status, StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE);
        let retry = is_temporary.then_some([(header::RETRY_AFTER, "5")]);
        let media_type = [(header::CONTENT_TYPE, "application/problem+json")];
        (status, media_type, retry, self.0.to_json().to_string()).into_response()
    }
}
