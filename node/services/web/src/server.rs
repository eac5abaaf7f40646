//! Serves HTTP/1.1 and HTTP/2 on one connection.
//!
//! Invariants
//! - A response forbids caching (incident i16), scripts, frames, and content from other sites, unless its route says otherwise.
//! - Every connection has a deadline, whatever the client does.

use std::convert::Infallible;
use std::net::IpAddr;
use std::pin::pin;
use std::sync::Arc;

use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::http::{HeaderValue, Request, StatusCode, header};
use axum::response::{IntoResponse, Response};
use cluster_config::Networks;
use hyper::body::Incoming;
use hyper::service::{Service, service_fn};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use hyper_util::service::TowerToHyperService;
use localization::Language;
use net::admission::Ticket;
use net::budget::{Client, RateLimiter};
use net::limits::HANDSHAKE_TIMEOUT;
use parking_lot::Mutex;
use rustls::ServerConfig;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::time::{Instant, timeout};
use tokio_rustls::TlsAcceptor;

use super::connection::{ClientAddress, WebConnection};
use super::limits::{
    WEB_BODY_BYTES_MAX, WEB_CONNECTION_TTL, WEB_HEADER_BYTES_MAX, WEB_HEADER_TIMEOUT, WEB_REQUEST_BURST_MAX,
    WEB_REQUEST_REFILL_PERIOD, WEB_RESPONSE_TIMEOUT, WEB_STREAMS_MAX, WEB_WINDOW_BYTES,
};
use super::route_kind::{Deadline, RequestLimits, RouteKind, TooManyRequests};
use super::translation::Text;
use super::{api, jmap, language};

const HTTP_2: &[u8] = b"h2";

/// The HTTP and HTTPS server. Cheap to clone.
#[derive(Clone)]
pub struct WebServer {
    http_routes: Router,
    https_routes: Router,
    tls: TlsAcceptor,
    http_1: Builder<TokioExecutor>,
    http_2: Builder<TokioExecutor>,
    trusted: Arc<Networks>,
    request_limiter: Arc<Mutex<RateLimiter>>,
}

impl WebServer {
    /// Serves `http_routes` over HTTP and `https_routes` over HTTPS. Requests from `trusted` are not rate limited.
    pub fn new(http_routes: Router, https_routes: Router, mut tls: ServerConfig, trusted: Networks) -> Self {
        tls.alpn_protocols = vec![HTTP_2.to_vec(), b"http/1.1".to_vec()];
        let [http_routes, https_routes] =
            [http_routes, https_routes].map(|routes| routes.layer(DefaultBodyLimit::max(WEB_BODY_BYTES_MAX)));
        let requests = RateLimiter::new(WEB_REQUEST_BURST_MAX, WEB_REQUEST_REFILL_PERIOD);
        Self {
            http_routes,
            https_routes,
            tls: Arc::new(tls).into(),
            http_1: builder().http1_only(),
            http_2: builder().http2_only(),
            trusted: Arc::new(trusted),
            request_limiter: Arc::new(Mutex::new(requests)),
        }
    }

    /// Serves a connection from `client` until it closes.
    pub async fn serve<S>(&self, stream: S, client: IpAddr, ticket: Ticket, is_secure: bool)
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        // Each stage is boxed, so that a connection that waits for events holds the memory of its last stage only.
        let stream = ticket.guard(stream);
        if !is_secure {
            return Box::pin(self.serve_http(stream, false, &self.http_routes, client, ticket)).await;
        }
        let handshake = Box::pin(async { self.tls.accept(stream).await.map(Box::new) });
        let stream = match timeout(HANDSHAKE_TIMEOUT, handshake).await {
            Ok(Ok(stream)) => stream,
            Ok(Err(error)) => return tracing::debug!(%error, "a browser's TLS handshake failed"),
            Err(_) => return tracing::debug!("a browser's TLS handshake timed out"),
        };
        let is_http_2 = stream.get_ref().1.alpn_protocol() == Some(HTTP_2);
        Box::pin(self.serve_http(stream, is_http_2, &self.https_routes, client, ticket)).await;
    }

    async fn serve_http<S>(&self, stream: S, is_http_2: bool, routes: &Router, address: IpAddr, ticket: Ticket)
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let client = Client::from_address(address, &self.trusted);
        let deadline = Deadline::after(WEB_CONNECTION_TTL + WEB_RESPONSE_TIMEOUT);
        let shared = Arc::new(WebConnection::new(ticket));
        // A connection that is idle from this time on would be closed at its TTL, perhaps with a request on its way.
        let keep_alive_end = (!is_http_2).then(|| Instant::now() + WEB_CONNECTION_TTL - WEB_HEADER_TIMEOUT);
        let service = service_fn(|mut request: Request<Incoming>| {
            request.extensions_mut().insert(ClientAddress(address.to_canonical()));
            request.extensions_mut().insert(shared.clone());
            let limits = RequestLimits::charge(&self.request_limiter, client, &deadline);
            Box::pin(handle_request(routes.clone(), request, limits, keep_alive_end))
        });
        let builder = if is_http_2 { &self.http_2 } else { &self.http_1 };
        let mut connection = pin!(builder.serve_connection(TokioIo::new(stream), service));
        if timeout(WEB_CONNECTION_TTL, connection.as_mut()).await.is_err() {
            connection.as_mut().graceful_shutdown();
            // Errors of a client's connection are not worth logging.
            tokio::select! {
                biased;
                _ = connection => {}
                () = deadline.passed() => {}
            }
        }
    }
}

fn builder() -> Builder<TokioExecutor> {
    let mut builder = Builder::new(TokioExecutor::new());
    builder
        .http1()
        .timer(TokioTimer::new())
        .header_read_timeout(WEB_HEADER_TIMEOUT)
        .max_buf_size(WEB_HEADER_BYTES_MAX as usize);
    builder
        .http2()
        .max_concurrent_streams(WEB_STREAMS_MAX)
        .max_header_list_size(WEB_HEADER_BYTES_MAX)
        .initial_stream_window_size(WEB_WINDOW_BYTES)
        .initial_connection_window_size(WEB_WINDOW_BYTES);
    builder
}

async fn handle_request(
    routes: Router,
    mut request: Request<Incoming>,
    limits: Result<RequestLimits, TooManyRequests>,
    keep_alive_end: Option<Instant>,
) -> Result<Response, Infallible> {
    let refuse_program: Option<fn(StatusCode, &str) -> Response> = match request.uri().path() {
        path if jmap::has_path(path) => Some(jmap::refuse),
        path if api::has_path(path) => Some(api::refuse),
        _ => None,
    };
    let reader = language::of_request(request.headers(), request.extensions());
    let refuse = |status: StatusCode, text: Text| match refuse_program {
        Some(refuse) => refuse(status, &text.plain(Language::English)),
        None => (status, format!("{}\n", text.plain(reader))).into_response(),
    };
    let mut response = match limits {
        Ok(limits) => {
            request.extensions_mut().insert(limits.clone());
            let handling = TowerToHyperService::new(routes).call(request);
            tokio::select! {
                biased;
                response = handling => response?,
                () = limits.deadline.passed() => refuse(StatusCode::REQUEST_TIMEOUT, Text::new("common-error-timeout")),
            }
        }
        Err(refusal) => refuse(StatusCode::TOO_MANY_REQUESTS, refusal.text()),
    };
    if keep_alive_end.is_some_and(|end| end <= Instant::now()) {
        let headers = response.headers_mut();
        headers.insert(header::CONNECTION, HeaderValue::from_static("close"));
    }
    Ok(RouteKind::Page.with_headers(response))
}
