//! The HTTP server behind a reverse proxy: whose address and scheme a request has, and whose limits it counts against.

use std::sync::Arc;

use axum::routing::get;
use axum::{Extension, Router};
use cluster_config::{Networks, ReverseProxies};
use net::admission::{Admission, AdmissionLimits};
use rustls::ServerConfig;
use rustls::server::ResolvesServerCertUsingSni;
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream};
use web::WebServer;
use web::connection::ClientAddress;
use web::limits::{WEB_CONNECTION_INTERVAL, WEB_REQUEST_BURST_MAX};

/// The proxy is on the node's machine, whose own requests have no limits.
const PROXY: [u8; 4] = [127, 0, 0, 1];
const CLIENT_MAX: usize = 2;

struct Node {
    server: WebServer,
    admission: Admission,
}

impl Node {
    fn new() -> Self {
        let routes = |scheme: &'static str| {
            let show = move |Extension(ClientAddress(client)): Extension<ClientAddress>| async move {
                format!("{scheme} {client}")
            };
            let never = get(std::future::pending::<()>);
            Router::new().route("/", get(show)).route("/never", never)
        };
        let tls = ServerConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth();
        let tls = tls.with_cert_resolver(Arc::new(ResolvesServerCertUsingSni::new()));
        let proxies = ReverseProxies {
            x_forwarded_for_from: Networks::loopback(),
            ..ReverseProxies::default()
        };
        Self {
            server: WebServer::new(routes("http"), routes("https"), tls, Networks::default()).behind(proxies),
            admission: Admission::new(AdmissionLimits {
                client_interval: WEB_CONNECTION_INTERVAL,
                ..AdmissionLimits::total(100).with_client_max(CLIENT_MAX)
            }),
        }
    }

    async fn open(&self, peer: [u8; 4], request: &str) -> DuplexStream {
        let (mut client_side, server_side) = tokio::io::duplex(1 << 16);
        client_side.write_all(request.as_bytes()).await.unwrap();
        let (server, ticket) = (self.server.clone(), self.admission.admit_unassigned().unwrap());
        tokio::spawn(async move { server.serve(server_side, peer.into(), ticket, false).await });
        client_side
    }

    /// All that the node sends until it closes the connection.
    async fn exchange(&self, peer: [u8; 4], request: &str) -> String {
        let mut text = String::new();
        self.open(peer, request).await.read_to_string(&mut text).await.unwrap();
        text
    }

    async fn status_for(&self, client: &str) -> String {
        self.exchange(PROXY, &request("/", client, "https")).await[9..12].to_owned()
    }
}

fn request(path: &str, client: &str, scheme: &str) -> String {
    format!("GET {path} HTTP/1.1\r\nx-forwarded-for: {client}\r\nx-forwarded-proto: {scheme}\r\n\r\n")
}

#[tokio::test(start_paused = true)]
async fn only_a_named_proxy_gives_the_client_and_its_scheme() {
    let node = Node::new();
    for (peer, scheme, expected) in [
        (PROXY, "https", "\nhttps 198.51.100.1"),
        (PROXY, "http", "\nhttp 198.51.100.1"),
        ([192, 0, 2, 9], "https", "\nhttp 192.0.2.9"),
    ] {
        let response = node.exchange(peer, &request("/", "198.51.100.1", scheme)).await;
        assert!(response.ends_with(expected), "{response}");
    }
    let own = node.exchange(PROXY, "GET / HTTP/1.1\r\n\r\n").await;
    assert!(own.ends_with("\nhttp 127.0.0.1"), "{own}");
    assert_eq!(node.status_for("unknown").await, "400");
}

#[tokio::test(start_paused = true)]
async fn connection_of_a_proxy_serves_one_client() {
    let requests = ["198.51.100.1", "203.0.113.1"].map(|client| request("/", client, "https"));
    let response = Node::new().exchange(PROXY, &requests.concat()).await;
    assert!(
        response.contains("connection: close\r\n") && response.ends_with("198.51.100.1"),
        "{response}"
    );
}

#[tokio::test(start_paused = true)]
async fn each_client_of_a_proxy_has_its_own_rate_of_requests() {
    let node = Node::new();
    for _ in 0..WEB_REQUEST_BURST_MAX {
        assert_eq!(node.status_for("198.51.100.1").await, "200");
    }
    assert_eq!(node.status_for("198.51.100.1").await, "429");
    assert_eq!(node.status_for("203.0.113.1").await, "200");
}

#[tokio::test(start_paused = true)]
async fn each_client_of_a_proxy_has_its_own_limit_of_connections() {
    let (node, mut running) = (Node::new(), Vec::new());
    for _ in 0..CLIENT_MAX {
        running.push(node.open(PROXY, &request("/never", "198.51.100.1", "https")).await);
    }
    // The paused clock advances only when the server has read these requests.
    tokio::time::sleep(WEB_CONNECTION_INTERVAL).await;
    assert_eq!(node.status_for("198.51.100.1").await, "429");
    assert_eq!(node.status_for("203.0.113.1").await, "200");
}
