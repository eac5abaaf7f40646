//! Serves the admin port: HTTP/1.1 under mutual TLS. It identifies the caller, and passes each call to the [`Dispatcher`].

use std::sync::Arc;

use accounts::Eraser;
use admin_api::{Failure, FailureKind};
use axum::extract::{DefaultBodyLimit, State};
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Extension, Json, Router};
use bytes::Bytes;
use cluster_config::tls;
use net::accept::{Acceptor, Stream};
use net::admission::{Admission, Ticket};
use net::http;
use net::limits::HANDSHAKE_TIMEOUT;
use rustls::ServerConfig;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

use crate::caller::Caller;
use crate::cases::CaseWorker;
use crate::dispatch::Dispatcher;
use crate::failing_disks::FailingDiskDrainer;
use crate::failure::ApiError;
use crate::registry::Reply;
use crate::{AdminContext, account_items, from_nodes};

/// The API of this node.
pub struct AdminApi {
    router: Router,
    dispatcher: Dispatcher,
}

impl AdminApi {
    /// Builds the router with all admin calls, which share `context`.
    pub fn new(context: AdminContext) -> Self {
        let dispatcher = Dispatcher::new(Arc::new(context));
        let mut router = Router::new();
        for (path, body_bytes_max) in dispatcher.paths() {
            let handle = move |State(dispatcher): State<Dispatcher>,
                               Extension(caller): Extension<Caller>,
                               body: Bytes| async move {
                response(dispatcher.dispatch(&caller, path, body).await)
            };
            router = router.route(path, post(handle).layer(DefaultBodyLimit::max(body_bytes_max)));
        }
        let router = router.with_state(dispatcher.clone());
        Self { router, dispatcher }
    }

    /// The dispatcher, for the API and the console.
    pub fn dispatcher(&self) -> Dispatcher {
        self.dispatcher.clone()
    }

    /// The worker that erases removed accounts, with all their items.
    pub fn eraser(&self) -> Eraser {
        account_items::calls::eraser(self.dispatcher.node.for_worker("eraser"))
    }

    /// The worker that searches for cases.
    pub fn case_worker(&self) -> CaseWorker {
        CaseWorker::new(self.dispatcher.node.for_worker("cases"))
    }

    /// The worker that drains this node's shelves on failing disks.
    pub fn failing_disk_drainer(&self) -> FailingDiskDrainer {
        FailingDiskDrainer(self.dispatcher.clone())
    }

    /// Serves one port until the node stops.
    pub async fn run(self: Arc<Self>, tls: Arc<ServerConfig>, admission: Admission, mut acceptor: Acceptor) {
        while let Some((stream, peer)) = acceptor.next().await {
            let (Some(ticket), Stream::Tcp(stream)) = (admission.admit(peer), stream) else {
                continue;
            };
            let (api, tls) = (self.clone(), tls.clone());
            tokio::spawn(async move {
                api.connection(stream, tls, ticket).await;
            });
        }
    }

    async fn connection(&self, stream: TcpStream, tls: Arc<ServerConfig>, ticket: Ticket) {
        let client = stream.peer_addr().ok().map(|peer| peer.ip().to_canonical());
        let stream = ticket.guard(stream);
        let stream = match timeout(HANDSHAKE_TIMEOUT, TlsAcceptor::from(tls).accept(stream)).await {
            Ok(Ok(stream)) => stream,
            // Port probes also end up here.
            Ok(Err(error)) => return tracing::debug!(%error, "an administrator's TLS handshake failed"),
            Err(_) => return tracing::debug!("an administrator's TLS handshake timed out"),
        };
        let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
        match tls::peer_admin(chain) {
            Ok(name) => {
                ticket.mark_authenticated();
                let caller = Caller {
                    client,
                    ..Caller::certificate(name)
                };
                // A layer on `self.router` itself would rebuild each of its hundreds of routes.
                let router: Router = Router::new().fallback_service(self.router.clone());
                http::serve(stream, router.layer(Extension(caller))).await;
            }
            Err(_) if self.dispatcher.node.local.machines.is_member(chain) => {
                http::serve(stream, from_nodes::routes(self.dispatcher.node.clone())).await;
            }
            Err(error) => tracing::warn!(%error, "an administrator's connection was refused"),
        }
    }
}

fn response(outcome: Result<Reply, Failure>) -> Response {
    match outcome {
        Ok(Reply::Json(body)) => ([(CONTENT_TYPE, "application/json")], body).into_response(),
        Ok(Reply::Binary(body)) => body.into_response(),
        Err(failure) => {
            let status = match failure.kind {
                FailureKind::Refused => StatusCode::CONFLICT,
                FailureKind::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
                FailureKind::Uncertain => StatusCode::GATEWAY_TIMEOUT,
            };
            (status, Json(failure)).into_response()
        }
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        response(Err(self.into_failure()))
    }
}
