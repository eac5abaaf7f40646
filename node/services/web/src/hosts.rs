//! Chooses the routes by the host name of a request, and refuses clients that may not use the console's names.

use axum::Router;
use axum::extract::Request;
use axum::http::StatusCode;
use axum::middleware::{Next, from_fn};
use axum::response::{IntoResponse, Response};
use cluster_config::ConsoleConfig;
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use mail_model::Domain;

use crate::connection::ClientAddress;
use crate::redirect::requested_host;

/// Passes requests for one of `names` to `named`, and all others to `others`.
pub fn split_by_host(names: Vec<Domain>, named: Router, others: Router) -> Router {
    if names.is_empty() {
        return others;
    }
    Router::new().fallback(move |request: Request| {
        let host = requested_host(request.uri(), request.headers());
        let routes = if host.is_some_and(|host| names.contains(&host)) {
            named.clone()
        } else {
            others.clone()
        };
        TowerToHyperService::new(routes).call(request)
    })
}

/// Passes requests for the console's names to `console`, if they come from its networks, and all others to `others`.
pub fn split_off_console(config: &ConsoleConfig, console: Router, others: Router) -> Router {
    let networks = config.clone();
    let guard = from_fn(move |request: Request, next: Next| {
        let client = request.extensions().get::<ClientAddress>();
        let is_admitted = client.is_some_and(|client| networks.admits(client.0));
        async move {
            if is_admitted {
                next.run(request).await
            } else {
                refuse_network(request.uri().path())
            }
        }
    });
    split_by_host(config.names.clone(), console.layer(guard), others)
}

fn refuse_network(path: &str) -> Response {
    let text = "The console and the API are not open to your network. The key console_from of the cluster file lists the networks.\n";
    if crate::api::has_path(path) {
        return crate::api::refuse(StatusCode::FORBIDDEN, text.trim_end());
    }
    (StatusCode::FORBIDDEN, text).into_response()
}
