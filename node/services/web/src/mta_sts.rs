//! Serves the MTA-STS policy of the site's own domains (RFC 8461 section 3.3).
//!
//! Invariant: the response depends only on the cluster file, so serving it needs no quorum.

use std::sync::Arc;

use axum::Router;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::routing::get;
use cluster_config::mta_sts::{PATH, Policy};

use super::redirect::requested_host;

/// Returns the route for the policy. Without a policy there is no route.
pub(super) fn routes<S: Clone + Send + Sync + 'static>(policy: Option<&Policy>) -> Router<S> {
    let Some(policy) = policy else {
        return Router::new();
    };
    let (hosts, text) = (Arc::<[_]>::from_iter(policy.hosts()), policy.text());
    let handler = move |uri: Uri, headers: HeaderMap| async move {
        let (result, status, body) = if requested_host(&uri, &headers).is_some_and(|name| hosts.contains(&name)) {
            ("served", StatusCode::OK, text)
        } else {
            (
                "unknown-host",
                StatusCode::NOT_FOUND,
                "This host has no MTA-STS policy.\n".to_owned(),
            )
        };
        metrics::counter!("holdfast_mta_sts_requests_total", "result" => result).increment(1);
        (status, body)
    };
    Router::new().route(PATH, get(handler))
}
