//! Streams uploads and downloads (RFC 8620 6.1, 6.2).
//!
//! Invariant: a download never becomes a script, a worker, a style sheet or a manifest of webmail, which has the same origin. That
//! holds without the policy of the page.

use std::sync::Arc;

use axum::Json;
use axum::body::{Body, Bytes};
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, Query, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::IntoResponse;
use futures::stream;
use jmap_server::Download;
use mailstore::StoreError;
use serde::Deserialize;

use super::{Endpoint, Refusal, Result, Service};
use crate::download::file;
use crate::mail_client::RequestBody;

const UNKNOWN_TYPE: &str = "application/octet-stream";
/// The values of `Sec-Fetch-Dest` for which a browser only shows, saves or reads a file. Its policy keeps a document from running.
const PASSIVE_DESTINATIONS: [&str; 10] = [
    "audio", "document", "embed", "empty", "frame", "iframe", "image", "object", "track", "video",
];
/// Every media type that a browser runs or applies has one of these. After a comma it would read another type from the parameters.
const ACTIVE_TYPE_MARKS: [&str; 5] = ["script", "wasm", "css", "manifest", ","];

/// The variables in the path.
#[derive(Deserialize)]
pub(super) struct Variables {
    account: String,
    #[serde(default)]
    blob: String,
    #[serde(default)]
    name: String,
}

#[derive(Deserialize)]
struct DownloadQuery {
    #[serde(default, rename = "type")]
    media_type: String,
}

type ParsedPath = std::result::Result<Path<Variables>, PathRejection>;

pub(super) async fn upload(
    State(service): State<Arc<Service>>,
    path: ParsedPath,
    request: Parts,
    body: Body,
) -> Result {
    let user = service.admit(&request, Endpoint::Upload).await?.user;
    let mut body = RequestBody::new(body);
    let Path(variables) = path.map_err(invalid_url)?;
    let media_type = request.headers.get(header::CONTENT_TYPE);
    let media_type = media_type.and_then(|value| value.to_str().ok());
    let mut upload = Box::pin(
        service
            .jmap
            .begin_upload(&user, &variables.account, body.declared_bytes),
    )
    .await?;
    while let Some(chunk) = body.next(upload.deadline()).await? {
        upload.push(&chunk).await?;
    }
    let media_type = media_type.filter(|text| !text.is_empty()).unwrap_or(UNKNOWN_TYPE);
    let blob = Box::pin(upload.finish(media_type)).await?;
    Ok((StatusCode::CREATED, Json(blob)).into_response())
}

pub(super) async fn download(State(service): State<Arc<Service>>, path: ParsedPath, request: Parts) -> Result {
    let caller = service.admit(&request, Endpoint::Download).await?;
    if !is_passive_use(&request.headers) {
        return Err(Refusal::new(403, "a file of a user cannot be a part of a page"));
    }
    let Path(Variables { account, blob, name }) = path.map_err(invalid_url)?;
    let Query(DownloadQuery { media_type }) = Query::try_from_uri(&request.uri).map_err(invalid_url)?;
    let mut media_type = parse_media_type(&media_type).ok_or_else(|| Refusal::new(400, "type is not a media type"))?;
    // A service worker that passes a request on hides its destination. Only the cookie can come with such a request.
    if caller.cookie.is_some() && is_active_type(&media_type) {
        media_type = UNKNOWN_TYPE.to_owned();
    }
    let download = Box::pin(service.jmap.download(&caller.user, &account, &blob)).await?;
    let size = download.size;
    let body = Body::from_stream(stream::try_unfold(download, next_piece));
    let mut response = file(&media_type, if name.is_empty() { &blob } else { &name }, body);
    let headers = response.headers_mut();
    headers.extend(size.map(|size| (header::CONTENT_LENGTH, HeaderValue::from(size))));
    // A web session can end while no page is open, and then nothing would remove the file from the browser's cache.
    if caller.cookie.is_none() {
        let immutable = HeaderValue::from_static("private, immutable, max-age=31536000");
        headers.insert(header::CACHE_CONTROL, immutable);
    }
    // Without it, the browser's cache would give the file to a page that has no credentials, or for another use.
    let vary = HeaderValue::from_static("Authorization, Cookie, Sec-Fetch-Dest");
    headers.insert(header::VARY, vary);
    // A page on another host of the domain shares the cookie and the cache, and could embed the file.
    headers.insert("cross-origin-resource-policy", HeaderValue::from_static("same-origin"));
    Ok(response)
}

fn is_passive_use(headers: &HeaderMap) -> bool {
    let is_passive = |value: &HeaderValue| value.to_str().is_ok_and(|text| PASSIVE_DESTINATIONS.contains(&text));
    !headers.contains_key("service-worker") && headers.get("sec-fetch-dest").is_none_or(is_passive)
}

fn is_active_type(media_type: &str) -> bool {
    let media_type = media_type.to_ascii_lowercase();
    ACTIVE_TYPE_MARKS.into_iter().any(|mark| media_type.contains(mark))
}

async fn next_piece(mut download: Download) -> std::result::Result<Option<(Bytes, Download)>, StoreError> {
    Ok(download.next().await?.map(|piece| (piece, download)))
}

fn invalid_url(_: impl std::error::Error) -> Refusal {
    Refusal::new(400, "the URL does not fit its template")
}

/// The value for `Content-Type`, if `text` is empty or a media type with optional parameters (RFC 9110 8.3.1).
fn parse_media_type(text: &str) -> Option<String> {
    if text.is_empty() {
        return Some(UNKNOWN_TYPE.to_owned());
    }
    let (essence, parameters) = text.split_at(text.find(';').unwrap_or(text.len()));
    // A `+` that the client has not escaped was decoded as a space.
    let essence = essence.trim().replace(' ', "+");
    let is_token_byte = |byte: u8| byte.is_ascii_alphanumeric() || b"!#$%&'*+-.^_`|~".contains(&byte);
    let is_token = |token: &str| !token.is_empty() && token.bytes().all(is_token_byte);
    let (kind, subtype) = essence.split_once('/')?;
    let is_printable = parameters.bytes().all(|byte| matches!(byte, b' '..=b'~'));
    (is_token(kind) && is_token(subtype) && is_printable).then(|| format!("{essence}{parameters}"))
}
