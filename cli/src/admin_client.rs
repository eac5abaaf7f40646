//! Calls to the nodes of a running cluster: HTTP/1.1 under mutual TLS, one connection per call.
//!
//! Invariants
//! - Only a node of this cluster is believed: its certificate is of the cluster's CA, for the host that was asked, and
//!   a node's. The inventory in the administrator's directory says which nodes are removed, and which keys count. Others
//!   are told nothing.
//! - A change is sent to another node only when the one before cannot have taken it. What may have taken effect is said
//!   as such.
//!
//! Must not know: what calls mean.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, anyhow};
use cluster_config::admin::{Call, Failure, FailureKind};
use cluster_config::keys::KnownKeys;
use cluster_config::{ClusterConfig, INVENTORY_FILE, Inventory, Listener, NodeConfig, tls};
use futures::future::join_all;
use inspect::call::{UnknownCall, post};
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use crate::found;
use crate::limits::{ANSWER_WITHIN, CONNECT_WITHIN};

/// Why a call has no reply.
#[derive(Debug, thiserror::Error)]
pub enum CallError {
    /// The node never got it, or does not know the call.
    #[error("node {node} ({at}) {what}")]
    Unreachable {
        /// Whether one of the two does not believe the other's certificate.
        is_distrust: bool,
        /// The node.
        node: String,
        /// Its host and port for administrators.
        at: String,
        /// What stood in the way, and what to do about it.
        what: String,
    },
    /// The node may have got it.
    #[error("{}", silent(node, *is_change, detail))]
    NoAnswer {
        /// The node.
        node: String,
        /// Whether it would have changed something.
        is_change: bool,
        /// What went wrong.
        detail: String,
    },
    /// The node said no.
    #[error("{}", told(failure))]
    Failed {
        /// What it said.
        failure: Failure,
    },
    /// No node could do it.
    #[error("no node can be asked:{}", .0.iter().map(|error| format!("\n  {error}")).collect::<String>())]
    Nobody(Vec<CallError>),
}

fn silent(node: &str, is_change: bool, detail: &str) -> String {
    if is_change {
        format!(
            "node {node} gave no answer, and what was asked may have taken effect or not: {detail}; look, then ask again"
        )
    } else {
        format!("node {node} gave no answer: {detail}")
    }
}

fn told(failure: &Failure) -> String {
    match failure.kind {
        FailureKind::Refused => failure.error.clone(),
        FailureKind::Unavailable => format!("not now, and nothing changed: {}", failure.error),
        FailureKind::Uncertain => format!(
            "it may have taken effect or not: {}; look, then ask again",
            failure.error
        ),
    }
}

/// Calls nodes in the name of the administrator.
#[derive(Clone)]
pub struct AdminClient {
    /// The cluster file as it is written.
    written: ClusterConfig,
    /// The same with the nodes of the inventory.
    config: ClusterConfig,
    inventory: Option<Inventory>,
    /// The keys of that inventory.
    keys: KnownKeys,
    tls: Arc<ClientConfig>,
}

impl AdminClient {
    /// With the administrator's certificate of a cluster.
    ///
    /// # Errors
    /// When the certificate cannot be read.
    pub fn new(config: ClusterConfig) -> anyhow::Result<Self> {
        let (credentials, tls) = credentials(&config)?;
        let tls = Arc::new(tls);
        let inventory = Inventory::load(&config.admin_dir)?;
        let keys = credentials.known_keys().clone();
        keys.set(inventory.as_ref().map_or(&[], |known| &known.keys));
        Ok(Self {
            config: inventory
                .as_ref()
                .map_or_else(|| config.clone(), |known| known.complete(&config)),
            written: config,
            inventory,
            keys,
            tls,
        })
    }

    /// Calls the nodes of this inventory from now on, and has later commands do so. Returns where the cluster file differs.
    pub(crate) fn learn(&mut self, heard: &Inventory) -> Vec<String> {
        let known = self.inventory.as_ref().filter(|known| known.cluster == heard.cluster);
        let next = known.map_or_else(|| heard.clone(), |known| known.merged(heard));
        let mut warnings = next.differences(&self.written);
        let is_news = self
            .inventory
            .as_ref()
            .map_or(next.needs_file(), |known| *known != next);
        if is_news && let Err(error) = found::save_inventory(&self.written.admin_dir, &next) {
            warnings.push(format!(
                "later commands will not know which nodes were added or removed, and which keys count: {error}"
            ));
        }
        self.config = next.complete(&self.written);
        self.keys.set(&next.keys);
        self.inventory = Some(next);
        warnings
    }

    /// The cluster that is called.
    #[must_use]
    pub fn config(&self) -> &ClusterConfig {
        &self.config
    }

    /// Whether the cluster has removed the node of this name.
    #[must_use]
    pub fn has_removed(&self, name: &str) -> bool {
        self.inventory
            .as_ref()
            .is_some_and(|known| known.former(name).is_some())
    }

    /// Asks one node.
    ///
    /// # Errors
    /// See [`CallError`].
    pub async fn call<C: Call>(&self, node: &NodeConfig, call: &C) -> Result<C::Reply, CallError> {
        let name = node.name.to_string();
        let unreachable = |error: &anyhow::Error| CallError::Unreachable {
            is_distrust: tls_error(error).is_some(),
            node: name.clone(),
            at: shown_at(node),
            what: self.why(error),
        };
        let stream = match timeout(CONNECT_WITHIN, self.connect(node)).await {
            Ok(connected) => connected.map_err(|error| unreachable(&error))?,
            Err(_) => {
                let seconds = CONNECT_WITHIN.as_secs();
                return Err(unreachable(&anyhow!(
                    "cannot be reached within {seconds} s; is it switched on, and its port open in the firewall?"
                )));
            }
        };
        let answer = match timeout(ANSWER_WITHIN, post(&node.host, stream, call)).await {
            Ok(Ok(answer)) => return answer.map_err(|failure| CallError::Failed { failure }),
            // A node that refuses the certificate has not looked at what was asked.
            Ok(Err(error)) if alert(&error).is_some() => return Err(unreachable(&error)),
            Ok(Err(error)) if error.is::<UnknownCall>() => return Err(unreachable(&error)),
            Ok(Err(error)) if has_ended(&error) => "it closed the connection".to_owned(),
            Ok(Err(error)) => format!("{error:#}"),
            Err(_) => format!("not within {} s", ANSWER_WITHIN.as_secs()),
        };
        Err(CallError::NoAnswer {
            node: name,
            is_change: C::IS_CHANGE,
            detail: answer,
        })
    }

    /// Asks one node after the other until one can do it.
    ///
    /// # Errors
    /// See [`CallError`].
    pub async fn anywhere<C: Call>(&self, call: &C) -> Result<C::Reply, CallError> {
        self.in_turn(&self.config.nodes, call).await
    }

    /// The same, in an order of the caller's.
    ///
    /// # Errors
    /// See [`CallError`].
    pub async fn in_turn<'n, C: Call>(
        &self,
        nodes: impl IntoIterator<Item = &'n NodeConfig>,
        call: &C,
    ) -> Result<C::Reply, CallError> {
        let mut errors = Vec::new();
        for node in nodes {
            match self.call(node, call).await {
                Ok(reply) => return Ok(reply),
                Err(error) if error.had_no_effect() => errors.push(error),
                Err(error) => return Err(error),
            }
        }
        Err(CallError::Nobody(errors))
    }

    /// Asks all nodes at once, each for at most `within`; the answers in the order of the cluster file.
    pub async fn everywhere<C: Call>(
        &self,
        call: &C,
        within: Duration,
    ) -> Vec<(&NodeConfig, Result<C::Reply, CallError>)> {
        let asked = self.config.nodes.iter().map(|node| async move {
            let answer = timeout(within, self.call(node, call)).await;
            let late = |_| CallError::NoAnswer {
                node: node.name.to_string(),
                is_change: C::IS_CHANGE,
                detail: format!("not within {} s", within.as_secs()),
            };
            (node, answer.map_err(late).and_then(|answer| answer))
        });
        join_all(asked).await
    }

    async fn connect(&self, node: &NodeConfig) -> anyhow::Result<TlsStream<TcpStream>> {
        let at = node.listeners.get(&Listener::Admin);
        let port = at.context("has its admin listener off: the cluster file says so")?.port;
        let stream = TcpStream::connect((node.host.as_str(), port)).await?;
        let host = ServerName::try_from(node.host.clone()).context("has a host that is no name for TLS")?;
        let stream = TlsConnector::from(self.tls.clone()).connect(host, stream).await?;
        let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
        let id = tls::peer_node(chain)?;
        if self.inventory.as_ref().is_some_and(|known| known.has_removed(id)) {
            anyhow::bail!("shows the certificate of a node that was removed, and was told nothing");
        }
        anyhow::ensure!(
            self.keys.counts(chain),
            "shows a key that no longer counts, and was told nothing. If it is the right machine, its log says what to do. If you \
             have put the whole cluster back from a backup, delete {}",
            self.config.admin_dir.join(INVENTORY_FILE).display()
        );
        Ok(stream)
    }

    /// What kept a node from being asked, and what an administrator can do about it.
    fn why(&self, error: &anyhow::Error) -> String {
        let authority = self.config.admin_authority();
        let own = self.config.admin_certificate().chain;
        match (tls_error(error), io_kind(error)) {
            (Some(rustls::Error::InvalidCertificate(wrong)), _) => format!(
                "shows a certificate that {} does not vouch for ({wrong}); do node and administrator belong to the same \
                 cluster, is the clock right, and does the certificate cover its host?",
                authority.display()
            ),
            (Some(rustls::Error::AlertReceived(alert)), _) => format!(
                "refuses {} ({alert:?}); take the certificate that this cluster's CA issued, or a new one from \
                 holdfast ca issue --admin NAME",
                own.display()
            ),
            (_, Some(io::ErrorKind::ConnectionRefused)) => {
                "does not run, or listens elsewhere: connection refused".to_owned()
            }
            (_, Some(_)) => format!("cannot be reached: {error:#}"),
            _ => format!("{error:#}"),
        }
    }
}

/// The administrator's certificate and key, and TLS with them.
///
/// # Errors
/// When they cannot be read, do not belong together, or are not an administrator's.
pub(crate) fn credentials(config: &ClusterConfig) -> anyhow::Result<(tls::Credentials, ClientConfig)> {
    let files = config.admin_certificate();
    let credentials = tls::Credentials::load(&files, &config.admin_authority());
    let credentials = credentials.map_err(|error| anyhow!("{error}; {}", advice(config, error.read_kind())))?;
    let tls = tls::admin_client_config(&credentials)
        .with_context(|| format!("use {} with {}", files.chain.display(), files.key.display()))?;
    credentials.admin().map_err(|_| {
            let (chain, dir) = (files.chain.display(), config.admin_dir.display());
            anyhow!("{chain} is not an administrator's certificate: put the one from holdfast init or holdfast ca issue into {dir}")
        })?;
    Ok((credentials, tls))
}

/// Where an administrator reaches a node.
pub(crate) fn shown_at(node: &NodeConfig) -> String {
    let port = node.listeners.get(&Listener::Admin).map(|at| at.port);
    port.map_or_else(|| node.host.clone(), |port| format!("{} port {port}", node.host))
}

/// What to do about an administrator's certificate that cannot be read. Founding again is never it: that would be a second
/// cluster.
fn advice(config: &ClusterConfig, kind: Option<io::ErrorKind>) -> String {
    let (dir, file) = (config.admin_dir.display(), config.file.display());
    match kind {
        Some(io::ErrorKind::NotFound) => format!(
            "this needs the administrator's certificate, which is on the machine where the cluster was founded: copy its \
             directory to {dir}, or name another one as cluster.admin_dir in {file}"
        ),
        Some(io::ErrorKind::PermissionDenied) => {
            format!(
                "this needs the administrator's certificate: run it as the user that {dir} belongs to, as with sudo"
            )
        }
        _ => format!("the administrator's certificate in {dir} is needed for this"),
    }
}

/// What TLS says, somewhere below.
fn tls_error(error: &anyhow::Error) -> Option<&rustls::Error> {
    error.chain().find_map(|cause| {
        let wrapped = cause.downcast_ref::<io::Error>().and_then(io::Error::get_ref);
        wrapped.and_then(|inner| inner.downcast_ref::<rustls::Error>())
    })
}

fn alert(error: &anyhow::Error) -> Option<rustls::AlertDescription> {
    match tls_error(error) {
        Some(rustls::Error::AlertReceived(alert)) => Some(*alert),
        _ => None,
    }
}

/// Whether the other end is gone, in whatever way.
fn has_ended(error: &anyhow::Error) -> bool {
    let ends = [
        io::ErrorKind::UnexpectedEof,
        io::ErrorKind::ConnectionReset,
        io::ErrorKind::BrokenPipe,
    ];
    let closed = error.chain().filter_map(|cause| cause.downcast_ref::<hyper::Error>());
    let mut closed = closed.filter(|error| error.is_incomplete_message() || error.is_canceled());
    io_kind(error).is_some_and(|kind| ends.contains(&kind)) || closed.next().is_some()
}

fn io_kind(error: &anyhow::Error) -> Option<io::ErrorKind> {
    let mut causes = error.chain().filter_map(|cause| cause.downcast_ref::<io::Error>());
    causes.next().map(io::Error::kind)
}

impl CallError {
    /// Whether it is certain that nothing happened, and another node may do better.
    fn had_no_effect(&self) -> bool {
        match self {
            Self::Unreachable { .. } => true,
            Self::Failed { failure } => failure.kind == FailureKind::Unavailable,
            Self::NoAnswer { is_change, .. } => !is_change,
            Self::Nobody(_) => false,
        }
    }

    /// The same, with what to do about it when it is a refusal.
    pub(crate) fn advised(mut self, advice: &str) -> Self {
        if let Self::Failed { failure } = &mut self
            && failure.kind == FailureKind::Refused
        {
            failure.error = format!("{}; {advice}", failure.error);
        }
        self
    }

    /// Whether a change may have taken effect or not.
    pub(crate) fn is_uncertain(&self) -> bool {
        match self {
            Self::Unreachable { .. } | Self::Nobody(_) => false,
            Self::Failed { failure } => failure.kind == FailureKind::Uncertain,
            Self::NoAnswer { is_change, .. } => *is_change,
        }
    }
}

#[cfg(test)]
mod tests {
    use cluster_config::demo;

    use super::*;

    #[test]
    fn a_certificate_that_others_may_not_read_is_there_and_nothing_is_to_be_founded() {
        let shape = demo::DemoShape {
            nodes: 1,
            shelves: 1,
            groups: 1,
            base_port: 20_000,
        };
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("cluster.toml");
        std::fs::write(&file, demo::cluster_file(&shape).unwrap()).unwrap();
        let config = ClusterConfig::load(&file).unwrap();
        let denied = advice(&config, Some(io::ErrorKind::PermissionDenied));
        assert!(denied.contains("sudo") && !denied.contains("copy"), "{denied}");
        let missing = advice(&config, Some(io::ErrorKind::NotFound));
        assert!(missing.contains("copy") && missing.contains("admin_dir"), "{missing}");
        for advice in [denied, missing] {
            assert!(!advice.contains("holdfast init"), "{advice}");
        }
    }
}
