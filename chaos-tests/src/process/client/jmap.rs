//! A minimal JMAP client (RFC 8620) over HTTP/1.1, for tests and benchmarks. Unlike its neighbours it is asynchronous, since a
//! benchmark holds thousands of event sources. It connects only to its own address, whatever host the URLs of the session name.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1::{self, SendRequest};
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HOST, LOCATION};
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use serde_json::{Value, json};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpSocket;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use super::ClientError;
use crate::process::limits::REPLY_TIMEOUT;

const CORE: &str = "urn:ietf:params:jmap:core";
const MAIL: &str = "urn:ietf:params:jmap:mail";
const SERVER_NAME: &str = "localhost";

/// Returns the body of a request. Each call is `[name, arguments, id]`, and gets `accountId` added.
#[must_use]
pub fn jmap_request(account_id: &str, mut calls: Value) -> String {
    for call in calls.as_array_mut().into_iter().flatten() {
        call[1]["accountId"] = account_id.into();
    }
    json!({"using": [CORE, MAIL], "methodCalls": calls}).to_string()
}

/// Where a JMAP server is.
#[derive(Clone)]
pub struct JmapServer {
    address: SocketAddr,
    tls: Option<TlsConnector>,
    /// The client's own address.
    source: Ipv4Addr,
}

impl JmapServer {
    /// A server without TLS.
    #[must_use]
    pub fn plain(address: SocketAddr) -> Self {
        let (tls, source) = (None, Ipv4Addr::LOCALHOST);
        Self { address, tls, source }
    }

    /// A server whose certificate is signed by the one in the file `trust_anchor`.
    ///
    /// # Panics
    /// When the file has no certificate.
    #[must_use]
    pub fn with_tls(address: SocketAddr, trust_anchor: &Path) -> Self {
        let (certificate, mut roots) = (CertificateDer::from_pem_file(trust_anchor), RootCertStore::empty());
        let added = roots.add(certificate.expect("the file has a certificate"));
        added.expect("the certificate is valid");
        let config = ClientConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into())
            .with_safe_default_protocol_versions()
            .expect("the provider supports the default versions")
            .with_root_certificates(roots);
        Self {
            tls: Some(Arc::new(config.with_no_client_auth()).into()),
            ..Self::plain(address)
        }
    }

    /// The same server, for a client with another loopback address.
    #[must_use]
    pub fn reached_from(&self, source: Ipv4Addr) -> Self {
        Self { source, ..self.clone() }
    }

    async fn connect(&self) -> Result<SendRequest<Full<Bytes>>, ClientError> {
        let socket = TcpSocket::new_v4()?;
        socket.bind((self.source, 0).into())?;
        let stream = socket.connect(self.address).await?;
        stream.set_nodelay(true)?;
        let Some(tls) = &self.tls else {
            return start_http(stream).await;
        };
        let name = ServerName::try_from(SERVER_NAME).expect("a valid name");
        start_http(tls.connect(name, stream).await?).await
    }
}

async fn start_http<S>(stream: S) -> Result<SendRequest<Full<Bytes>>, ClientError>
where
    S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
{
    let (sender, connection) = http1::handshake(TokioIo::new(stream)).await.map_err(gone)?;
    // Its errors also reach the request that they concern.
    tokio::spawn(connection);
    Ok(sender)
}

/// A session, with at most one connection. A status other than success is [`ClientError::Refused`], whose text begins with it.
pub struct Jmap {
    server: JmapServer,
    authorization: String,
    session: Arc<Value>,
    connection: Option<SendRequest<Full<Bytes>>>,
}

impl Jmap {
    /// Reads the session with a password.
    ///
    /// # Errors
    /// When the server is unreachable or rejects the login.
    pub async fn log_in(server: &JmapServer, user: &str, password: &str) -> Result<Self, ClientError> {
        let mut client = Self {
            server: server.clone(),
            authorization: format!("Basic {}", BASE64_STANDARD.encode(format!("{user}:{password}"))),
            session: Arc::default(),
            connection: None,
        };
        let mut response = client.send("/.well-known/jmap", None).await?;
        let location = response.headers().get(LOCATION).and_then(|url| url.to_str().ok());
        if let Some(url) = location.map(str::to_owned) {
            client.connection = None;
            response = client.send(&url, None).await?;
        }
        client.session = Arc::new(read_json(response).await?);
        Ok(client)
    }

    /// The same session at another node, or from another address. It has no connection yet.
    #[must_use]
    pub fn at(&self, server: JmapServer) -> Self {
        Self {
            server,
            authorization: self.authorization.clone(),
            session: self.session.clone(),
            connection: None,
        }
    }

    /// The account for mail.
    #[must_use]
    pub fn account_id(&self) -> &str {
        self.session["primaryAccounts"][MAIL].as_str().unwrap_or_default()
    }

    fn url(&self, name: &str) -> String {
        let template = self.session[name].as_str().unwrap_or_default();
        template.replace("{accountId}", self.account_id())
    }

    /// Connects, unless the last connection is still open. Every request does that by itself.
    ///
    /// # Errors
    /// When the server is unreachable.
    pub async fn connect(&mut self) -> Result<&mut SendRequest<Full<Bytes>>, ClientError> {
        if let Some(mut connection) = self.connection.take()
            && connection.ready().await.is_ok()
        {
            return Ok(self.connection.insert(connection));
        }
        let connection = timeout(REPLY_TIMEOUT, self.server.connect()).await.map_err(gone)??;
        Ok(self.connection.insert(connection))
    }

    /// Sends `calls` as [`jmap_request`] takes them, and returns `methodResponses`.
    ///
    /// # Errors
    /// When the request as a whole fails.
    pub async fn call(&mut self, calls: Value) -> Result<Value, ClientError> {
        let body = ("application/json", jmap_request(self.account_id(), calls));
        let response = self.send(&self.url("apiUrl"), Some(body)).await?;
        Ok(read_json(response).await?["methodResponses"].take())
    }

    /// Uploads a message, and returns the body of the response.
    ///
    /// # Errors
    /// When the request fails.
    pub async fn upload(&mut self, message: String) -> Result<Value, ClientError> {
        let body = Some(("message/rfc822", message));
        read_json(self.send(&self.url("uploadUrl"), body).await?).await
    }

    /// Opens an event source for all types, without pings.
    ///
    /// # Errors
    /// When the request fails.
    pub async fn into_event_source(mut self) -> Result<EventSource, ClientError> {
        let url = self.url("eventSourceUrl").replace("{types}", "*");
        let url = url.replace("{closeafter}", "no").replace("{ping}", "0");
        Ok(EventSource {
            body: successful(self.send(&url, None).await?).await?,
            text: String::new(),
            _client: self,
        })
    }

    /// `body` is a media type and a text. Without one, the method is GET.
    async fn send(&mut self, url: &str, body: Option<(&str, String)>) -> Result<Response<Incoming>, ClientError> {
        let path = url.split_once("://").and_then(|(_, rest)| rest.get(rest.find('/')?..));
        let request = Request::builder()
            .uri(path.unwrap_or(url))
            .header(HOST, format!("{SERVER_NAME}:{}", self.server.address.port()))
            .header(AUTHORIZATION, &self.authorization);
        let request = match body {
            Some((media_type, text)) => request
                .method("POST")
                .header(CONTENT_TYPE, media_type)
                .body(text.into()),
            None => request.body(Full::default()),
        };
        let request = request.map_err(|error| ClientError::Nonsense(format!("{url}: {error}")))?;
        let response = self.connect().await?.send_request(request);
        timeout(REPLY_TIMEOUT, response).await.map_err(gone)?.map_err(gone)
    }
}

/// An open event source (RFC 8620 section 7.3).
pub struct EventSource {
    body: Incoming,
    /// What has arrived of the next events.
    text: String,
    _client: Jmap,
}

impl EventSource {
    /// Waits for the data of the next event.
    ///
    /// # Errors
    /// When the response ends, or no event comes in time.
    pub async fn next_event(&mut self) -> Result<Value, ClientError> {
        loop {
            while let Some(end) = self.text.find('\n') {
                let line: String = self.text.drain(..=end).collect();
                if let Some(data) = line.strip_prefix("data:") {
                    return serde_json::from_str(data).map_err(|_| ClientError::Nonsense(line.clone()));
                }
            }
            let frame = timeout(REPLY_TIMEOUT, self.body.frame()).await.map_err(gone)?;
            let frame = frame.ok_or_else(|| gone("the response is complete"))?.map_err(gone)?;
            self.text += &String::from_utf8_lossy(&frame.into_data().unwrap_or_default());
        }
    }
}

fn gone(cause: impl std::fmt::Display) -> ClientError {
    ClientError::Gone(cause.to_string())
}

async fn read_text(body: Incoming) -> Result<String, ClientError> {
    let body = timeout(REPLY_TIMEOUT, body.collect()).await.map_err(gone)?;
    Ok(String::from_utf8_lossy(&body.map_err(gone)?.to_bytes()).into_owned())
}

async fn successful(response: Response<Incoming>) -> Result<Incoming, ClientError> {
    let (status, body) = (response.status(), response.into_body());
    if status.is_success() {
        Ok(body)
    } else {
        Err(ClientError::Refused(format!("{status}: {}", read_text(body).await?)))
    }
}

async fn read_json(response: Response<Incoming>) -> Result<Value, ClientError> {
    let text = read_text(successful(response).await?).await?;
    serde_json::from_str(&text).map_err(|_| ClientError::Nonsense(text.clone()))
}
