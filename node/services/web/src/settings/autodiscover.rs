//! Autodiscover in plain XML (MS-OXDSCLI): the format that Outlook requests.

use std::sync::Arc;

use askama::Template;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use quick_xml::Reader;
use quick_xml::escape::unescape;
use quick_xml::events::Event;

use super::{Server, XML, address, ensure_served};
use crate::{ErrorPage, Site, render};

#[derive(Template)]
#[template(path = "autodiscover.xml")]
struct AutodiscoverResponse<'a> {
    /// The login name, or the protocol's error code with a text.
    outcome: Result<String, (u16, String)>,
    servers: &'a [Server],
}

/// The protocol reports errors in the body, with status 200.
pub(super) async fn handle(State(site): State<Arc<Site>>, body: Bytes) -> Response {
    let outcome = login_name(&site, &body).await.map_err(|refusal| match refusal.status {
        StatusCode::NOT_FOUND => (500, refusal.text),
        StatusCode::BAD_REQUEST => (600, refusal.text),
        _ => (603, refusal.text),
    });
    let servers = &site.servers;
    (XML, render(&AutodiscoverResponse { outcome, servers })).into_response()
}

async fn login_name(site: &Site, body: &[u8]) -> Result<String, ErrorPage> {
    let request = String::from_utf8_lossy(body);
    if element(&request, "AcceptableResponseSchema").is_some_and(|schema| schema.contains("mobilesync")) {
        return Err(ErrorPage::new(
            StatusCode::BAD_REQUEST,
            "This service has no ActiveSync.",
        ));
    }
    let address = address(&element(&request, "EMailAddress").unwrap_or_default())?;
    ensure_served(site, address.domain()).await?;
    Ok(address.to_string())
}

/// Returns the text of the first element with this name. Custom entities are not expanded.
pub fn element(xml: &str, name: &str) -> Option<String> {
    let mut reader = Reader::from_str(xml);
    loop {
        match reader.read_event().ok()? {
            Event::Start(tag) if tag.local_name().as_ref().eq_ignore_ascii_case(name) => {
                let text = reader.read_text(tag.name()).ok()?;
                return Some(unescape(&text.xml10_content()).ok()?.into_owned());
            }
            Event::Eof => return None,
            _ => {}
        }
    }
}
