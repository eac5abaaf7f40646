//! Redirects from HTTP to HTTPS.
//!
//! Invariant: the target is always a name of the service, so the certificate covers it and there is no open redirect.
//! `autoconfig.example.org` therefore needs no certificate of its own.

use axum::Router;
use axum::http::uri::Authority;
use axum::http::{HeaderMap, Method, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use mail_model::Domain;

/// Where this node serves HTTPS.
#[derive(Clone)]
pub struct Origin {
    /// The names of the service. Never empty; the first name is the default.
    names: Vec<Domain>,
    port: u16,
}

impl Origin {
    /// The origin with these service names and this HTTPS port. The first name is the default.
    pub fn new(names: Vec<Domain>, port: u16) -> Self {
        Self { names, port }
    }

    /// The HTTPS URL for `uri`. It keeps the requested host only if that is a service name.
    pub fn location(&self, requested: Option<&Domain>, uri: &Uri) -> String {
        let name = requested.filter(|name| self.names.contains(name));
        let origin = cluster_config::https_origin(name.unwrap_or(&self.names[0]), self.port);
        let path = uri.path_and_query().map(|path| path.as_str());
        format!("{origin}{}", path.filter(|path| path.starts_with('/')).unwrap_or("/"))
    }
}

/// Returns the host name of the request, without the port.
pub fn requested_host(uri: &Uri, headers: &HeaderMap) -> Option<Domain> {
    let from_header = || Authority::try_from(headers.get(header::HOST)?.as_bytes()).ok();
    let authority = uri.authority().cloned().or_else(from_header)?;

    Domain::new(authority.host()).ok()
}

/// The fallback for requests that match no other route. Without an origin, HTTPS is disabled.
pub(super) fn routes(origin: Option<Origin>) -> Router {
    Router::new().fallback(
        async move |method: Method, uri: Uri, headers: HeaderMap| match &origin {
            Some(origin) => redirect(&method, origin.location(requested_host(&uri, &headers).as_ref(), &uri)),
            None => (StatusCode::NOT_FOUND, "This server has no pages.\n").into_response(),
        },
    )
}

fn redirect(method: &Method, location: String) -> Response {
    // Outlook follows only 302, and only 307 keeps the body of a POST.
    let status = if method.is_safe() {
        StatusCode::FOUND
    } else {
        StatusCode::TEMPORARY_REDIRECT
    };
    (status, [(header::LOCATION, location.into_bytes())]).into_response()
}
