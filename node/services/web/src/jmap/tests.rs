//! Tests of the JMAP routes against an in-memory node. The client speaks HTTP/1.1 with the real server.

mod endpoints;
mod limits;
mod login;

use std::net::{IpAddr, Ipv4Addr};

use axum::body::{Body, BodyDataStream, Bytes, to_bytes};
use axum::http::request::Builder;
use axum::http::{HeaderMap, Request};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::Networks;
use futures::StreamExt;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper_util::rt::TokioIo;
use net::admission::{Admission, AdmissionLimits};
use net::peer::Peer;
use node_testing::{PASSWORD, TestNode, node_at_jmap_level};
use rustls::ServerConfig;
use rustls::server::ResolvesServerCertUsingSni;
use serde_json::{Value, json};
use tokio_util::task::TaskTracker;

use super::*;
use crate::WebServer;

const CLIENT: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));
const HOST: &str = "mail.demo.test:8443";
/// The limits of the test node.
const STRANGERS_MAX: usize = 4;
const MAIL_CLIENTS_MAX: usize = 100;

struct Site {
    node: TestNode,
    web: Arc<WebContext>,
    server: WebServer,
    strangers: Admission,
}

/// A whole response.
#[derive(Debug)]
struct Answer {
    status: u16,
    headers: HeaderMap,
    body: Bytes,
}

impl Answer {
    async fn read(response: Response) -> Self {
        let (parts, body) = response.into_parts();
        Self {
            status: parts.status.as_u16(),
            headers: parts.headers,
            body: to_bytes(body, usize::MAX).await.unwrap(),
        }
    }

    fn json(&self) -> Value {
        serde_json::from_slice(&self.body).unwrap_or_else(|_| panic!("{self:?}"))
    }

    /// All values of a header, joined by ` | `.
    fn header(&self, name: &str) -> String {
        let values = self.headers.get_all(name).iter();
        Vec::from_iter(values.map(|value| value.to_str().unwrap())).join(" | ")
    }

    #[track_caller]
    fn assert_problem(&self, status: u16, part: &str) {
        assert!(
            self.status == status && self.json().to_string().contains(part),
            "{self:?}"
        );
        assert_eq!(self.json()["status"], status);
        assert_eq!(self.header("content-type"), "application/problem+json");
        assert_eq!(self.header("access-control-allow-origin"), "*");
    }
}

struct Connection(SendRequest<Body>);

impl Connection {
    async fn begin(&mut self, request: Builder, body: impl Into<Body>) -> Response {
        let mut request = request.body(body.into()).unwrap();
        request.headers_mut().entry("host").or_insert(HOST.parse().unwrap());
        self.0.ready().await.unwrap();
        self.0.send_request(request).await.unwrap().map(Body::new)
    }

    async fn send(&mut self, request: Builder, body: impl Into<Body>) -> Answer {
        Answer::read(self.begin(request, body).await).await
    }
}

struct Events(BodyDataStream);

impl Events {
    /// The next event; `None` at the end of the response.
    async fn next(&mut self) -> Option<String> {
        let chunk = self.0.next().await?.unwrap();
        Some(String::from_utf8(chunk.to_vec()).unwrap())
    }
}

fn encoded(name: &str, password: &str) -> String {
    STANDARD.encode(format!("{name}:{password}"))
}

fn with_password(request: Builder, name: &str, password: &str) -> Builder {
    request.header("authorization", format!("Basic {}", encoded(name, password)))
}

/// A request of `user1`, whose account is `A1`.
fn as_owner(request: Builder) -> Builder {
    with_password(request, "user1@demo.test", PASSWORD)
}

fn session_request() -> Builder {
    Request::get(JMAP_SESSION_PATH)
}

fn api_request() -> Builder {
    Request::post("/jmap/api").header("content-type", "application/json")
}

fn batch(calls: &Value) -> String {
    json!({"using": ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"], "methodCalls": calls}).to_string()
}

fn create_mailbox(name: &str) -> Value {
    json!(["Mailbox/set", {"accountId": "A1", "create": {name: {"name": name}}}, name])
}

impl Site {
    async fn start() -> Self {
        Self::start_with(|_| {}).await
    }

    async fn start_with(change: impl FnOnce(&mut WebContext)) -> Self {
        let node = Box::pin(node_at_jmap_level(2)).await;
        let mut web = WebContext::for_tests(&node.services);
        web.jmap = Some(JmapContext {
            access: node.services.session.access.clone(),
            admission: Admission::new(AdmissionLimits::total(MAIL_CLIENTS_MAX)),
            sessions: TaskTracker::new(),
            stopping: node.services.session.stopping.clone(),
        });
        change(&mut web);
        let web = Arc::new(web);
        let tls = ServerConfig::builder().with_no_client_auth();
        let tls = tls.with_cert_resolver(Arc::new(ResolvesServerCertUsingSni::new()));
        let limits = AdmissionLimits::total(2 * STRANGERS_MAX).with_client_max(STRANGERS_MAX);
        Self {
            server: WebServer::new(routes(&web), Router::new(), tls, Networks::default()),
            strangers: Admission::new(limits),
            node,
            web,
        }
    }

    /// `None` if the connection is refused.
    fn open(&self) -> Option<tokio::io::DuplexStream> {
        let (server, ticket) = (self.server.clone(), self.strangers.admit(Peer::Ip(CLIENT))?);
        let (client_side, server_side) = tokio::io::duplex(1 << 16);
        tokio::spawn(async move { server.serve(server_side, CLIENT, ticket, false).await });
        Some(client_side)
    }

    /// Waits until earlier connections have made room.
    async fn connect(&self) -> Connection {
        loop {
            if let Some(stream) = self.open() {
                let (sender, connection) = handshake(TokioIo::new(stream)).await.unwrap();
                tokio::spawn(connection);
                return Connection(sender);
            }
            tokio::task::yield_now().await;
        }
    }

    async fn send(&self, request: Builder, body: impl Into<Body>) -> Answer {
        self.connect().await.send(request, body).await
    }

    async fn get(&self, request: Builder) -> Answer {
        self.send(request, Body::empty()).await
    }

    /// Runs one call of `user1`, and returns the arguments of its response.
    async fn call(&self, call: Value) -> Value {
        let answer = self.send(as_owner(api_request()), batch(&json!([call]))).await;
        assert_eq!(answer.status, 200, "{answer:?}");
        answer.json()["methodResponses"][0][1].clone()
    }

    async fn listen(&self, request: Builder) -> Events {
        let response = self.connect().await.begin(request, Body::empty()).await;
        assert_eq!(response.status(), 200);
        assert_eq!(response.headers()["content-type"], "text/event-stream");
        Events(response.into_body().into_data_stream())
    }
}
