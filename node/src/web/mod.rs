//! The HTTP server of a node (DESIGN D34): all that browsers and mail programs fetch from it.
//!
//! Invariant: the port for HTTP serves no page and no settings. It leads to HTTPS, even while that is down (incident i27).
//!
//! Must not know: how ports are taken, what a mailbox holds.

pub(crate) mod limits;
mod redirect;
mod server;

use std::sync::Arc;

use axum::Router;
use cluster_config::Listener;
use rustls::ServerConfig;

use self::redirect::Origin;
pub(crate) use self::server::WebServer;
use crate::acme;
use crate::view::NodeView;

/// Puts the routes of both ports together. `tls` is what mail programs are met with.
pub(crate) fn server(view: &Arc<NodeView>, tls: ServerConfig) -> WebServer {
    let service = &view.config.service;
    let https = view
        .config
        .node(&view.node)
        .and_then(|own| own.listeners.get(&Listener::Https));
    let origin = https.map(|at| Origin::new(service.names.clone(), at.port));
    let plain = redirect::routes(origin).merge(acme::routes(&view.acme));
    WebServer::new(plain, Router::new(), tls, service.trusted_from.clone())
}
