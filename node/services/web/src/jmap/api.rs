//! The API endpoint (RFC 8620 3.1, 3.6.1).

use std::sync::Arc;

use axum::body::{Body, Bytes};
use axum::extract::State;
use axum::http::header;
use axum::http::request::Parts;
use axum::response::IntoResponse;
use jmap_server::{Activity, Permit, Problem, Request};
use jmap_wire::limits::JMAP_REQUEST_BYTES_MAX;
use jmap_wire::without_noncharacters;
use net::budget::Upload;
use tokio_util::task::task_tracker::TaskTrackerToken;

use super::{Endpoint, Refusal, Result, Service};
use crate::mail_client::{RequestBody, in_memory};

/// The body of a response. Until it has been sent, its request counts for the account, and a node that stops waits.
struct Unsent {
    json: String,
    _permit: Permit,
    _charge: Upload,
    _session: TaskTrackerToken,
}

impl AsRef<[u8]> for Unsent {
    fn as_ref(&self) -> &[u8] {
        self.json.as_bytes()
    }
}

pub(super) async fn handle(State(service): State<Arc<Service>>, request: Parts, body: Body) -> Result {
    let user = service.admit(&request, Endpoint::Api).await?.user;
    let body = RequestBody::new(body);
    if !has_json(&request) {
        return Err(Problem::of_kind("notJSON", "the Content-Type is not application/json").into());
    }
    let _permit = service.jmap.admit(&user, Activity::Request)?;
    let body = body.read_whole(&service.clients, (user.account, user.client), JMAP_REQUEST_BYTES_MAX);
    let (bytes, mut charge) = body.await?.ok_or_else(Request::too_large)?;
    let (jmap, _session) = (service.jmap.clone(), service.web.clients.sessions.token());
    // In a task of its own, the request is not cut short between two calls when its client hangs up.
    let processing = tokio::spawn(async move {
        let json = without_noncharacters(jmap.process(&user, &bytes).await?.to_string());
        // The calls have taken effect, so their response is sent even if the budget is used up. Later requests are refused then.
        let _ = charge.charge(in_memory(json.len()));
        Ok::<_, Problem>(Unsent {
            json,
            _permit,
            _charge: charge,
            _session,
        })
    });
    let failed = |_| {
        Refusal::new(
            500,
            "the request has failed, and some of its calls may have taken effect",
        )
    };
    let response = Bytes::from_owner(processing.await.map_err(failed)??);
    Ok(([(header::CONTENT_TYPE, "application/json")], response).into_response())
}

fn has_json(request: &Parts) -> bool {
    let media_type = request.headers.get(header::CONTENT_TYPE);
    let media_type = media_type.and_then(|value| value.to_str().ok()?.split(';').next());
    media_type.is_some_and(|media_type| media_type.trim().eq_ignore_ascii_case("application/json"))
}
