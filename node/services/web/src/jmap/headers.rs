//! The headers of every response: those of CORS, and the challenges of a 401.

use axum::extract::Request;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};

use super::Endpoint;
use crate::cookie::SESSION_COOKIE;
use crate::visitor::OWN_HEADER;

/// Answers a preflight request, or adds the headers to the response of a route.
pub(super) async fn add(request: Request, next: Next) -> Response {
    let Some(endpoint) = Endpoint::of_path(request.uri().path()) else {
        return next.run(request).await;
    };
    if request.method() == Method::OPTIONS {
        return for_any_origin(preflight());
    }
    let is_browser = is_browser(request.headers());
    let mut response = next.run(request).await;
    let status = response.status();
    if status == StatusCode::UNAUTHORIZED {
        // A browser would ask for the password, and then send it with the forms of other sites, too.
        let basic = (!is_browser).then_some("Basic realm=\"JMAP\", charset=\"UTF-8\"");
        for challenge in basic.into_iter().chain(["Bearer realm=\"JMAP\""]) {
            let headers = response.headers_mut();
            headers.append(header::WWW_AUTHENTICATE, HeaderValue::from_static(challenge));
        }
    }
    let status = status.as_str().to_owned();
    metrics::counter!("holdfast_jmap_requests_total", "endpoint" => endpoint.name(), "status" => status).increment(1);
    for_any_origin(endpoint.route_kind().with_headers(response))
}

fn is_browser(headers: &HeaderMap) -> bool {
    headers.contains_key("sec-fetch-site") || headers.contains_key(OWN_HEADER) || SESSION_COOKIE.get(headers).is_some()
}

/// The list lacks [`OWN_HEADER`], so a page of another origin cannot send it.
fn preflight() -> Response {
    let headers = [
        (header::ACCESS_CONTROL_ALLOW_METHODS, "GET, POST"),
        (
            header::ACCESS_CONTROL_ALLOW_HEADERS,
            "Accept, Authorization, Cache-Control, Content-Type, Last-Event-ID, Pragma, X-Requested-With",
        ),
        (header::ACCESS_CONTROL_MAX_AGE, "86400"),
    ];
    (StatusCode::NO_CONTENT, headers).into_response()
}

/// With the wildcard, a browser shows another origin only the responses to requests without cookies.
pub(super) fn for_any_origin(mut response: Response) -> Response {
    let exposed = "Content-Disposition, Retry-After, WWW-Authenticate";
    let headers = response.headers_mut();
    headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
    headers.insert(header::ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static(exposed));
    response
}
