//! The API endpoint (RFC 8620 3.1, 3.6.1).

use std::sync::Arc;

use axum::body::{Body, Bytes};
use axum::extract::State;
use axum::http::header;
use axum::http::request::Parts;
use axum::response::IntoResponse;
use jmap_server::{Activity, Permit, Problem, Request};
use jmap_wire::limits::JMAP_REQUEST_BYTES_MAX;
use mailstore::front::Footprint;
use net::budget::{Client, ReachedLimit, Upload};
use tokio_util::task::task_tracker::TaskTrackerToken;

use super::request_body::RequestBody;
use super::{Endpoint, Refusal, Result, Service};
use crate::limits::WEB_TRANSFER_TIMEOUT;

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
    if body.declared_bytes.unwrap_or(0) > JMAP_REQUEST_BYTES_MAX as u64 {
        return Err(Request::too_large().into());
    }
    let _permit = service.jmap.admit(&user, Activity::Request)?;
    let refuse = |limit: ReachedLimit| {
        service.web.refusals.report(limit, user.client);
        Refusal::new(429, "too many requests are running, try again later")
    };
    let uploads = &service.web.mail.budgets.uploads;
    let charge = uploads.begin(Client::Account(user.account), WEB_TRANSFER_TIMEOUT);
    let mut charge = charge.map_err(refuse)?;
    let bytes = read(body, &mut charge, refuse).await?;
    let (jmap, _session) = (service.jmap.clone(), service.context.sessions.token());
    // In a task of its own, the request is not cut short between two calls when its client hangs up.
    let processing = tokio::spawn(async move {
        let json = Box::pin(jmap.process(&user, &bytes)).await?.to_string();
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

async fn read(mut body: RequestBody, charge: &mut Upload, refuse: impl Fn(ReachedLimit) -> Refusal) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    while let Some(chunk) = body.next(charge.deadline()).await? {
        if bytes.len() + chunk.len() > JMAP_REQUEST_BYTES_MAX {
            return Err(Request::too_large().into());
        }
        bytes.extend_from_slice(&chunk);
        charge.record_received(chunk.len());
        charge.charge(in_memory(bytes.len())).map_err(&refuse)?;
    }
    Ok(bytes)
}

fn in_memory(bytes: usize) -> Footprint {
    Footprint {
        memory_bytes: bytes as u64,
        disk_bytes: 0,
    }
}
