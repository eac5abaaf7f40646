//! Calls to the HTTP API with a token. One URL stands for all nodes, and passes on the calls that name one.
//!
//! Invariant: the token is sent only over TLS, to a server whose certificate is valid for the URL's host.

use std::path::Path;
use std::sync::Arc;

use admin_api::openapi::{PREFIX, SESSION_PATH};
use admin_api::{Failure, SessionNode, TokenSession};
use anyhow::{Context, anyhow, ensure};
use cluster_config::demo::{self, DemoShape};
use cluster_config::limits::REPLY_BYTES_MAX;
use cluster_config::{ClusterConfig, NodeConfig, ShelfDir};
use config_syntax::SYNTAX;
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::Bytes;
use hyper::client::conn::http1;
use hyper::header::{self, HeaderValue};
use hyper::http::request::Builder;
use hyper::{Request, StatusCode, Uri};
use hyper_util::rt::TokioIo;
use inspect::call::RawCall;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::{CallError, tls_error};
use crate::limits::{CONNECT_TIMEOUT, REPLY_TIMEOUT};

/// The API of a cluster, and a token for it.
pub(crate) struct TokenEndpoint {
    host: String,
    port: u16,
    authorization: HeaderValue,
    pub(super) tls: Arc<ClientConfig>,
}

impl TokenEndpoint {
    /// Trusts the CAs in the file `authority`, or else those of this machine.
    pub(crate) fn new(url: &str, token: &str, authority: Option<&Path>) -> anyhow::Result<Self> {
        let uri = url.parse::<Uri>().ok().filter(|uri| uri.scheme_str() == Some("https"));
        let server = uri.as_ref().and_then(Uri::authority);
        let server = server.with_context(|| format!("{url:?} is not a URL such as https://console.example.org/"))?;
        let mut authorization =
            HeaderValue::try_from(format!("Bearer {token}")).context("the token has a character that no token has")?;
        authorization.set_sensitive(true);
        let mut roots = RootCertStore::empty();
        let certificates = match authority {
            Some(file) => CertificateDer::pem_file_iter(file)
                .and_then(|certificates| certificates.collect::<Result<Vec<_>, _>>())
                .map_err(|error| anyhow!("read {}: {error}", file.display()))?,
            None => rustls_native_certs::load_native_certs().certs,
        };
        roots.add_parsable_certificates(certificates);
        ensure!(
            !roots.is_empty(),
            "no CA is trusted: name the certificate of one with --api-ca"
        );
        let builder =
            ClientConfig::builder_with_provider(Arc::new(default_provider())).with_safe_default_protocol_versions()?;
        Ok(Self {
            host: server.host().to_owned(),
            port: server.port_u16().unwrap_or(443),
            authorization,
            tls: Arc::new(builder.with_root_certificates(roots).with_no_client_auth()),
        })
    }

    /// Asks the cluster for what commands otherwise take from the cluster file. Only the names of nodes and shelves, and the
    /// values of a [`TokenSession`], mean anything in the result.
    pub(super) async fn cluster(&self) -> anyhow::Result<ClusterConfig> {
        let reply = self
            .send(Request::get(SESSION_PATH), Bytes::new(), REPLY_BYTES_MAX, false)
            .await?;
        let session: TokenSession =
            serde_json::from_slice(&reply).context("the URL is not that of Holdfast's console")?;
        cluster_of(&session)
    }

    /// Makes a call, on `node` if it matters.
    pub(super) async fn call(&self, node: &NodeConfig, call: RawCall, is_change: bool) -> Result<Bytes, CallError> {
        let request = Request::post(format!("{PREFIX}{}?node={}", call.path, node.name));
        let request = request.header(header::CONTENT_TYPE, call.content_type);
        self.send(request, call.body, call.reply_bytes_max, is_change).await
    }

    async fn send(
        &self,
        request: Builder,
        body: Bytes,
        reply_bytes_max: usize,
        is_change: bool,
    ) -> Result<Bytes, CallError> {
        let connected = timeout(CONNECT_TIMEOUT, Box::pin(self.connect())).await;
        let stream = connected.unwrap_or_else(|_| Err(anyhow!("no connection within {} s", CONNECT_TIMEOUT.as_secs())));
        let stream = stream.map_err(|error| self.unreachable(&error))?;
        let exchange = async {
            let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
            // The request reports connection errors as well.
            tokio::spawn(async move { drop(connection.await) });
            let request = request.header(header::HOST, format!("{}:{}", self.host, self.port));
            let request = request
                .header(header::AUTHORIZATION, self.authorization.clone())
                .body(Full::new(body))?;
            let response = sender.send_request(request).await?;
            let status = response.status();
            let reply = Limited::new(response.into_body(), reply_bytes_max).collect().await;
            anyhow::Ok((status, reply.map_err(|error| anyhow!(error))?.to_bytes()))
        };
        let detail = match timeout(REPLY_TIMEOUT, Box::pin(exchange)).await {
            Ok(Ok((StatusCode::OK, reply))) => return Ok(reply),
            Ok(Ok((status, reply))) => match serde_json::from_slice::<Failure>(&reply) {
                Ok(failure) => return Err(CallError::Failed { failure }),
                Err(_) if status.is_server_error() => format!("a proxy has answered with status {status}"),
                Err(_) => {
                    return Err(self.unreachable(&anyhow!(
                        "it answers with status {status}; is this one of console_names?"
                    )));
                }
            },
            Ok(Err(error)) => format!("{error:#}"),
            Err(_) => format!("not within {} s", REPLY_TIMEOUT.as_secs()),
        };
        let node = self.host.clone();
        Err(CallError::NoAnswer {
            node,
            is_change,
            detail,
        })
    }

    async fn connect(&self) -> anyhow::Result<Box<TlsStream<TcpStream>>> {
        let host = self.host.trim_matches(['[', ']']);
        // RFC 6761 section 6.3, which not every resolver implements.
        let address = if host.ends_with(".localhost") {
            "localhost"
        } else {
            host
        };
        let stream = TcpStream::connect((address, self.port)).await?;
        stream.set_nodelay(true)?;
        let name = ServerName::try_from(host.to_owned())?;
        Ok(Box::new(
            TlsConnector::from(self.tls.clone()).connect(name, stream).await?,
        ))
    }

    fn unreachable(&self, error: &anyhow::Error) -> CallError {
        let is_certificate_rejected = tls_error(error).is_some();
        let advice = if is_certificate_rejected {
            "; name the CA of its certificate with --api-ca"
        } else {
            ""
        };
        CallError::Unreachable {
            is_certificate_rejected,
            node: self.host.clone(),
            address: format!("port {}", self.port),
            reason: format!("does not serve the API: {error:#}{advice}"),
        }
    }
}

fn cluster_of(session: &TokenSession) -> anyhow::Result<ClusterConfig> {
    let shape = DemoShape {
        nodes: 1,
        shelves: 1,
        groups: 1,
        base_port: 20_000,
    };
    let mut config = ClusterConfig::parse(Path::new("/cluster.toml"), &demo::cluster_file(&shape)?, SYNTAX)?;
    let template = config.nodes.remove(0);
    let shelf = |name: &String| {
        anyhow::Ok(ShelfDir {
            name: name.parse()?,
            ..template.shelves[0].clone()
        })
    };
    let node = |node: &SessionNode| {
        anyhow::Ok(NodeConfig {
            name: node.name.parse()?,
            host: node.name.clone(),
            shelves: node.shelves.iter().map(shelf).collect::<Result<_, _>>()?,
            ..template.clone()
        })
    };
    config.nodes = session.nodes.iter().map(node).collect::<Result<_, _>>()?;
    (config.groups, config.ldap) = (session.groups, None);
    config.limits.removed_mail_days = session.removed_mail_days;
    config.refuse_weak_passwords = session.refuses_weak_passwords;
    Ok(config)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn token_is_never_sent_without_tls() {
        for url in ["http://console.example.org/", "console.example.org", ""] {
            let error = TokenEndpoint::new(url, "hfapi_a", None).err().unwrap();
            assert!(error.to_string().contains("https://"), "{url}: {error}");
        }
    }
}
