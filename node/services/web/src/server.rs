//! Serves HTTP/1.1 and HTTP/2 on one connection.
//!
//! Invariants
//! - Every response forbids caching (incident i16), scripts, frames, and content from other sites.
//! - Every connection has a deadline, whatever the client does.

use std::convert::Infallible;
use std::net::IpAddr;
use std::pin::pin;
use std::sync::{Arc, Mutex, PoisonError};

use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::http::{HeaderName, HeaderValue, Request, StatusCode, header};
use axum::response::{IntoResponse, Response};
use cluster_config::Networks;
use hyper::body::Incoming;
use hyper::service::{Service, service_fn};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use hyper_util::service::TowerToHyperService;
use net::budget::{Client, RateLimiter};
use net::limits::HANDSHAKE_WITHIN;
use rustls::ServerConfig;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

use super::limits::{
    WEB_ANSWER_WITHIN, WEB_BODY_BYTES_MAX, WEB_CONNECTION_KEPT, WEB_HEAD_BYTES_MAX, WEB_HEAD_WITHIN,
    WEB_REQUESTS_AT_ONCE, WEB_REQUESTS_REFILLED_AFTER, WEB_STREAMS_MAX, WEB_WINDOW_BYTES,
};

const HTTP_2: &[u8] = b"h2";

const COMMON_RESPONSE_HEADERS: [(HeaderName, &str); 4] = [
    (header::CACHE_CONTROL, "no-store"),
    (
        header::CONTENT_SECURITY_POLICY,
        "default-src 'none'; style-src 'self'; img-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
    ),
    // With `no-referrer` a browser would send our own forms with `Origin: null`.
    (header::REFERRER_POLICY, "same-origin"),
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
];

/// The address of the client, as an extension of its requests.
#[derive(Clone, Copy)]
pub(super) struct ClientAddress(pub(super) IpAddr);

/// The HTTP and HTTPS server. Cheap to clone.
#[derive(Clone)]
pub struct WebServer {
    plain: Router,
    secure: Router,
    tls: TlsAcceptor,
    trusted: Arc<Networks>,
    requests: Arc<Mutex<RateLimiter>>,
}

impl WebServer {
    /// Serves `http_routes` over HTTP and `https_routes` over HTTPS. Requests from `trusted` are not rate limited.
    pub(super) fn new(plain: Router, secure: Router, mut tls: ServerConfig, trusted: Networks) -> Self {
        tls.alpn_protocols = vec![HTTP_2.to_vec(), b"http/1.1".to_vec()];
        let [plain, secure] = [plain, secure].map(|routes| routes.layer(DefaultBodyLimit::max(WEB_BODY_BYTES_MAX)));
        let requests = RateLimiter::new(WEB_REQUESTS_AT_ONCE, WEB_REQUESTS_REFILLED_AFTER);
        Self {
            plain,
            secure,
            tls: Arc::new(tls).into(),
            trusted: Arc::new(trusted),
            requests: Arc::new(Mutex::new(requests)),
        }
    }

    /// Serves a connection from `client` until it closes.
    pub async fn serve<S>(&self, stream: S, client: IpAddr, is_secure: bool)
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        if !is_secure {
            return self
                .serve_http(builder().http1_only(), stream, &self.plain, client)
                .await;
        }
        let stream = match timeout(HANDSHAKE_WITHIN, Box::pin(self.tls.accept(stream))).await {
            Ok(Ok(stream)) => stream,
            Ok(Err(error)) => return tracing::debug!(%error, "a browser's TLS handshake failed"),
            Err(_) => return tracing::debug!("a browser's TLS handshake timed out"),
        };
        let builder = match stream.get_ref().1.alpn_protocol() {
            Some(HTTP_2) => builder().http2_only(),
            _ => builder().http1_only(),
        };
        Box::pin(self.serve_http(builder, stream, &self.secure, client)).await;
    }

    async fn serve_http<S>(&self, builder: Builder<TokioExecutor>, stream: S, routes: &Router, address: IpAddr)
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let client = Client::at(address, &self.trusted);
        let service = service_fn(|mut request: Request<Incoming>| {
            request.extensions_mut().insert(ClientAddress(address.to_canonical()));
            handle_request(routes.clone(), request, self.admit_request(client))
        });
        let mut connection = pin!(builder.serve_connection(TokioIo::new(stream), service));
        if timeout(WEB_CONNECTION_KEPT, connection.as_mut()).await.is_err() {
            connection.as_mut().graceful_shutdown();
            // Errors on an unauthenticated connection are not worth logging.
            let _ = timeout(WEB_ANSWER_WITHIN, connection).await;
        }
    }

    /// Applies the request rate limit. Returns whether the request is admitted.
    fn admit_request(&self, client: Client) -> bool {
        let mut requests = self.requests.lock().unwrap_or_else(PoisonError::into_inner);
        let is_admitted = requests.wait_time(client).is_zero();
        if is_admitted {
            requests.charge(client, 1);
        }
        is_admitted
    }
}

fn builder() -> Builder<TokioExecutor> {
    let mut builder = Builder::new(TokioExecutor::new());
    builder
        .http1()
        .timer(TokioTimer::new())
        .header_read_timeout(WEB_HEAD_WITHIN)
        .max_buf_size(WEB_HEAD_BYTES_MAX as usize);
    builder
        .http2()
        .max_concurrent_streams(WEB_STREAMS_MAX)
        .max_header_list_size(WEB_HEAD_BYTES_MAX)
        .initial_stream_window_size(WEB_WINDOW_BYTES)
        .initial_connection_window_size(WEB_WINDOW_BYTES);
    builder
}

async fn handle_request(routes: Router, request: Request<Incoming>, is_admitted: bool) -> Result<Response, Infallible> {
    let mut response = if is_admitted {
        let late = (StatusCode::REQUEST_TIMEOUT, "This took too long. Try again.\n");
        let answered = timeout(WEB_ANSWER_WITHIN, TowerToHyperService::new(routes).call(request)).await;
        answered.unwrap_or_else(|_| Ok(late.into_response()))?
    } else {
        let text = "Your network has sent too many requests. Try again in a few seconds.\n";
        (StatusCode::TOO_MANY_REQUESTS, text).into_response()
    };
    let headers = COMMON_RESPONSE_HEADERS.map(|(name, value)| (name, HeaderValue::from_static(value)));
    response.headers_mut().extend(headers);
    Ok(response)
}

#[cfg(test)]
mod tests {
    use axum::routing::post;
    use rustls::server::ResolvesServerCertUsingSni;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::time::Instant;

    use super::*;

    fn server() -> WebServer {
        let routes = Router::new().route("/", post(async |body: String| body));
        let tls = ServerConfig::builder().with_no_client_auth();
        let tls = tls.with_cert_resolver(Arc::new(ResolvesServerCertUsingSni::new()));
        WebServer::new(routes, Router::new(), tls, Networks::default())
    }

    /// Returns what a client reads if it sends `request` and then waits.
    async fn response_to(server: &WebServer, sent: &str) -> String {
        let (mut near, far) = tokio::io::duplex(1 << 20);
        near.write_all(sent.as_bytes()).await.unwrap();
        server.serve(far, [192, 0, 2, 1].into(), false).await;
        let mut text = String::new();
        near.read_to_string(&mut text).await.unwrap();
        text
    }

    fn posting(announced: usize, sent: usize) -> String {
        format!(
            "POST / HTTP/1.1\r\ncontent-length: {announced}\r\n\r\n{}",
            "x".repeat(sent)
        )
    }

    #[tokio::test(start_paused = true)]
    async fn i16_every_response_forbids_caching() {
        let large = WEB_BODY_BYTES_MAX + 1;
        for (sent, status) in [
            (posting(1, 1), "200"),
            ("GET /other HTTP/1.1\r\n\r\n".to_owned(), "404"),
            (posting(2, 1), "408"),
            (posting(large, large), "413"),
        ] {
            let heard = response_to(&server(), &sent).await;
            assert_eq!(&heard[9..12], status);
            assert!(heard.contains("cache-control: no-store\r\n") && heard.contains("default-src 'none'"));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn unauthenticated_client_is_limited_in_time_bytes_and_requests() {
        let (server, began) = (server(), Instant::now());
        response_to(&server, "GET / HT").await;
        assert_eq!(began.elapsed(), WEB_HEAD_WITHIN);
        let long = format!(
            "GET / HTTP/1.1\r\nx: {}\r\n\r\n",
            "x".repeat(4 * WEB_HEAD_BYTES_MAX as usize)
        );
        assert_eq!(&response_to(&server, &long).await[9..12], "431");
        let heard = response_to(&server, &posting(0, 0).repeat(WEB_REQUESTS_AT_ONCE as usize + 5)).await;
        assert_eq!(heard.matches("HTTP/1.1 429").count(), 5);
    }
}
