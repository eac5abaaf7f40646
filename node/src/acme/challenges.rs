//! Answers the challenges of the order that is under way.
//!
//! Invariant: a stranger's request reads memory only.

use axum::Router;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::routing::get;
use directory::Challenge;

use super::Acme;

/// The route of http-01 (RFC 8555 section 8.3).
pub(crate) fn routes(acme: &Acme) -> Router {
    let router = Router::new().route("/.well-known/acme-challenge/{token}", get(answer));
    router.with_state(acme.clone())
}

async fn answer(State(acme): State<Acme>, Path(asked): Path<String>) -> Result<String, StatusCode> {
    let found = acme.challenges().into_iter().find_map(|challenge| match challenge {
        Challenge::Http { token, answer } if token == asked => Some(answer),
        _ => None,
    });
    found.ok_or(StatusCode::NOT_FOUND)
}

impl Acme {
    fn challenges(&self) -> Vec<Challenge> {
        let known = self.known();
        let order = known.as_ref().and_then(|known| known.orders.order.as_ref());
        order.map(|order| order.challenges.clone()).unwrap_or_default()
    }
}
