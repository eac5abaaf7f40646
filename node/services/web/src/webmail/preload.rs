//! Tells the browser early which assets it will need: in the page, and while the user types the password.

use std::path::Path;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::http::{HeaderValue, Method, header};
use axum::middleware::{Next, from_fn};
use axum::response::Response;
use localization::Language;

use super::files::Files;
use crate::language;

const PRELOAD: &str = "rel=\"modulepreload\"";
/// The attributes of the tags in `index.html` whose files the first screen waits for.
const FIRST_LOAD: [&str; 3] = ["rel=\"stylesheet\"", "type=\"module\"", PRELOAD];

/// `index` has a link without effect for each catalogue. This makes the one of `language` a preload.
pub(super) fn with_catalogue(index: &str, language: Language) -> String {
    let attribute = format!("data-catalogue=\"{}\"", language.tag());
    index.replacen(&attribute, PRELOAD, 1)
}

/// Makes the sign-in form among `routes` prefetch the first load. `directory` is the one of the client's files.
pub fn prefetch_at_sign_in(routes: Router, directory: Option<&Path>) -> Router {
    let files = Arc::new(Files::new(directory));
    routes.route_layer(from_fn(move |request: Request, next: Next| {
        respond(files.clone(), request, next)
    }))
}

async fn respond(files: Arc<Files>, request: Request, next: Next) -> Response {
    let is_form = request.method() == Method::GET && request.uri().path() == "/account/sign-in";
    let language = language::of_request(request.headers(), request.extensions());
    let mut response = next.run(request).await;
    let index = if is_form { files.index().await } else { None };
    if let Some(links) = index.and_then(|index| prefetch_links(&with_catalogue(&index, language))) {
        response.headers_mut().append(header::LINK, links);
    }
    response
}

/// The value of a `Link` header (RFC 8288).
fn prefetch_links(page: &str) -> Option<HeaderValue> {
    let mut links = Vec::new();
    for tag in page.split('<') {
        if FIRST_LOAD.into_iter().any(|attribute| tag.contains(attribute)) {
            let path = tag.split('"').find(|value| value.starts_with("/assets/"));
            links.extend(path.map(|path| format!("<{path}>; rel=prefetch")));
        }
    }
    HeaderValue::from_str(&links.join(", ")).ok()
}
