//! A site for the tests of mail clients' routes. The client speaks HTTP/1.1 with the real server.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use axum::Router;
use axum::body::{Body, Bytes, to_bytes};
use axum::http::HeaderMap;
use axum::http::request::Builder;
use axum::response::Response;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::Networks;
use cluster_directory::{AddAppPassword, Read, Scope};
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper_util::rt::TokioIo;
use list_server::Lists;
use mail_model::AccountId;
use mailbox::MailLayer;
use net::admission::{Admission, AdmissionLimits};
use net::peer::Peer;
use node_testing::{PASSWORD, TestNode, TestServices};
use rustls::ServerConfig;
use rustls::server::ResolvesServerCertUsingSni;
use tokio_util::task::TaskTracker;
use web::{ClientContext, WebContext, WebServer};

pub(crate) const CLIENT: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));
pub(crate) const HOST: &str = "mail.demo.test:8443";
/// The limits of the test node.
pub(crate) const STRANGERS_MAX: usize = 4;
pub(crate) const MAIL_CLIENTS_MAX: usize = 100;

/// The context of the pages on a test node.
pub(crate) fn web_context(services: &TestServices) -> WebContext {
    WebContext {
        store: services.store.clone(),
        directory: services.directory.clone(),
        auth: services.auth.clone(),
        refusals: services.refusals.clone(),
        zone: services.delivery.zone.clone(),
        screening: services.screening.clone(),
        delivery: services.delivery.clone(),
        settings: services.delivery.settings.clone(),
        origin: Some("https://mail.demo.test".to_owned()),
        lists: Lists::new(services.delivery.clone(), Some("https://mail.demo.test".to_owned())),
        mail: MailLayer {
            zone: services.delivery.zone.clone(),
            screening: services.screening.clone(),
            budgets: services.budgets.clone(),
            index: mailbox::Index::default(),
        },
        clients: ClientContext {
            access: services.session.access.clone(),
            admission: Admission::new(AdmissionLimits::total(MAIL_CLIENTS_MAX)),
            sessions: TaskTracker::new(),
            stopping: services.session.stopping.clone(),
        },
        jmap: true,
        jmap_cache_messages: None,
        push: None,
        carddav: true,
        people_book: None,
    }
}

pub(crate) struct Site {
    pub(crate) node: TestNode,
    pub(crate) web: Arc<WebContext>,
    server: WebServer,
    strangers: Admission,
}

/// A whole response.
#[derive(Debug)]
pub(crate) struct Answer {
    pub(crate) status: u16,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Bytes,
}

impl Answer {
    pub(crate) async fn read(response: Response) -> Self {
        let (parts, body) = response.into_parts();
        Self {
            status: parts.status.as_u16(),
            headers: parts.headers,
            body: to_bytes(body, usize::MAX).await.unwrap(),
        }
    }

    /// All values of a header, joined by ` | `.
    pub(crate) fn header(&self, name: &str) -> String {
        let values = self.headers.get_all(name).iter();
        Vec::from_iter(values.map(|value| value.to_str().unwrap())).join(" | ")
    }
}

pub(crate) struct Connection(SendRequest<Body>);

impl Connection {
    pub(crate) async fn begin(&mut self, request: Builder, body: impl Into<Body>) -> Response {
        let mut request = request.body(body.into()).unwrap();
        request.headers_mut().entry("host").or_insert(HOST.parse().unwrap());
        self.0.ready().await.unwrap();
        self.0.send_request(request).await.unwrap().map(Body::new)
    }

    pub(crate) async fn send(&mut self, request: Builder, body: impl Into<Body>) -> Answer {
        Answer::read(self.begin(request, body).await).await
    }
}

pub(crate) fn encoded(name: &str, password: &str) -> String {
    STANDARD.encode(format!("{name}:{password}"))
}

pub(crate) fn with_password(request: Builder, name: &str, password: &str) -> Builder {
    request.header("authorization", format!("Basic {}", encoded(name, password)))
}

/// A request of `user1`, whose account is `A1`.
pub(crate) fn as_owner(request: Builder) -> Builder {
    with_password(request, "user1@demo.test", PASSWORD)
}

impl Site {
    /// A new app password of the owner.
    pub(crate) async fn app_password(&self, name: &str, scopes: &[Scope]) -> String {
        let account = self
            .web
            .directory
            .account(AccountId(1), Read::Fresh)
            .await
            .unwrap()
            .unwrap();
        let (password, credentials) = self.web.auth.make_app_password(&account).await.unwrap();
        let command = AddAppPassword {
            account: AccountId(1),
            version: account.credential_version,
            name: name.to_owned(),
            credentials,
            scopes: Some(scopes.to_vec()),
            expires_ms: None,
        };
        self.web.directory.change(command).await.unwrap();
        password.expose().to_owned()
    }

    pub(crate) fn new(node: TestNode, web: WebContext, routes: impl FnOnce(&Arc<WebContext>) -> Router) -> Self {
        let web = Arc::new(web);
        let tls = ServerConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth();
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
    pub(crate) fn open(&self) -> Option<tokio::io::DuplexStream> {
        let (server, ticket) = (self.server.clone(), self.strangers.admit(Peer::Ip(CLIENT))?);
        let (client_side, server_side) = tokio::io::duplex(1 << 16);
        tokio::spawn(async move { server.serve(server_side, CLIENT, ticket, false).await });
        Some(client_side)
    }

    /// Waits until earlier connections have made room.
    pub(crate) async fn connect(&self) -> Connection {
        loop {
            if let Some(stream) = self.open() {
                let (sender, connection) = handshake(TokioIo::new(stream)).await.unwrap();
                tokio::spawn(connection);
                return Connection(sender);
            }
            tokio::task::yield_now().await;
        }
    }

    pub(crate) async fn send(&self, request: Builder, body: impl Into<Body>) -> Answer {
        self.connect().await.send(request, body).await
    }

    pub(crate) async fn get(&self, request: Builder) -> Answer {
        self.send(request, Body::empty()).await
    }
}
