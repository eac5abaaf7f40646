//! Answers the challenges of the current order.
//!
//! Invariant: an unauthenticated request only reads memory.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::routing::get;
use cluster_directory::Challenge;
use mail_model::Domain;

use super::{Acme, AcmeState};
use crate::dns::Texts;

/// The route of http-01 (RFC 8555 section 8.3).
pub fn routes(acme: &Acme) -> Router {
    let router = Router::new().route("/.well-known/acme-challenge/{token}", get(answer));
    router.with_state(acme.clone())
}

async fn answer(State(acme): State<Acme>, Path(requested_token): Path<String>) -> Result<String, StatusCode> {
    let found = acme.challenges().into_iter().find_map(|challenge| match challenge {
        Challenge::Http { token, answer } if token == requested_token => Some(answer),
        _ => None,
    });
    found.ok_or(StatusCode::NOT_FOUND)
}

impl Acme {
    /// The records of dns-01 (RFC 8555 section 8.4), for the cluster's zone.
    pub fn texts(&self) -> Texts {
        self.texts.subscribe()
    }

    /// Makes this node answer the challenges in `state`, and no others.
    pub(super) fn publish(&self, state: Arc<AcmeState>) {
        self.state.send_replace(Some(state));
        let record = |challenge| match challenge {
            Challenge::Dns { name, answer } => Some((Domain::new(&format!("_acme-challenge.{name}")).ok()?, answer)),
            Challenge::Http { .. } => None,
        };
        self.texts
            .send_replace(self.challenges().into_iter().filter_map(record).collect());
    }

    fn challenges(&self) -> Vec<Challenge> {
        let state = self.current_state();
        let order = state.as_ref().and_then(|state| state.orders.order.as_ref());
        order.map(|order| order.challenges.clone()).unwrap_or_default()
    }
}
