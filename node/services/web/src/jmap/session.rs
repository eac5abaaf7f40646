//! The Session resource (RFC 8620 2). Its URLs have the host and port that the client has asked for.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::request::Parts;
use axum::http::uri::Authority;
use axum::http::{HeaderValue, header};
use axum::response::IntoResponse;
use jmap_server::Urls;
use serde_json::Value;

use super::{Endpoint, JmapRoutes, Refusal, Result, Service};
use crate::limits::WEBMAIL_SESSION_TIMEOUT;
use crate::visitor::{OWN_HEADER, requested_authority};

pub(super) async fn handle(State(service): State<Arc<Service>>, request: Parts) -> Result {
    Ok(Json(read(&service, &request).await?).into_response())
}

impl JmapRoutes {
    /// The session of the cookie's owner, for a top-level navigation to webmail. `None` for any other request, and if [`handle`]
    /// would refuse or be slow.
    pub(crate) async fn session_for_page(&self, mut request: Parts) -> Option<Value> {
        let service = self.0.as_ref()?;
        // The copy of the page that webmail stores comes from `fetch`, which has another destination.
        if request.headers.get("sec-fetch-dest")? != "document" {
            return None;
        }
        // No script can set the destination or read this response, which is what the header would prove.
        request.headers.insert(OWN_HEADER, HeaderValue::from_static("1"));
        request.headers.remove(header::AUTHORIZATION);
        let reading = Box::pin(read(service, &request));
        tokio::time::timeout(WEBMAIL_SESSION_TIMEOUT, reading).await.ok()?.ok()
    }
}

async fn read(service: &Service, request: &Parts) -> Result<Value> {
    let caller = service.admit(request, Endpoint::Session).await?;
    let authority = requested_authority(request);
    if !is_host_and_port(authority) {
        return Err(Refusal::new(400, "the Host header is not valid"));
    }
    let base = format!("https://{authority}/jmap");
    let urls = Urls {
        api: format!("{base}/api"),
        download: format!("{base}/download/{{accountId}}/{{blobId}}/{{name}}?type={{type}}"),
        upload: format!("{base}/upload/{{accountId}}"),
        event_source: format!("{base}/events?types={{types}}&closeafter={{closeafter}}&ping={{ping}}"),
    };
    Ok(Box::pin(service.jmap.session(&caller.user, &urls)).await?)
}

/// The public VAPID key, without a login. The self-test learns from it whether this node can send push messages.
pub(super) async fn push_key(State(service): State<Arc<Service>>) -> Result {
    let push = (service.web.push.as_ref()).ok_or_else(|| Refusal::new(404, "push subscriptions are off"))?;
    let key = (push.public_key()).ok_or_else(|| Refusal::new(503, "this server has no key for push messages yet"))?;
    Ok(key.into_response())
}

/// Whether `text` has a host, perhaps a port, and nothing that is special in a URL template.
fn is_host_and_port(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b".-_:[]".contains(&byte);
    let is_whole = |parsed: Authority| !parsed.host().is_empty() && (parsed.host() == text || parsed.port().is_some());
    text.bytes().all(is_plain) && Authority::try_from(text).is_ok_and(is_whole)
}
