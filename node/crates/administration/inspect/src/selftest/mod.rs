//! Measures which services work, by connecting to every node as a client does (incidents i21, i33).
//!
//! `port` selects the ports, `probe` tests them, and `report` summarizes the results.
//!
//! Invariants
//! - The cluster file only says what to expect. Every state is measured, even that of a disabled listener.
//! - A probe sends no password and no mail, and logs out cleanly. A node logs nothing about it.
//! - A reason contains no address and no text from a server, so it is safe to show to unauthenticated visitors.

mod console;
mod dav;
mod ldap;
mod passkeys;
mod port;
mod probe;
mod report;
mod sharing;
mod standby;
mod webmail;

use std::path::Path;
use std::sync::Arc;

use cluster_config::{ClusterConfig, NodeConfig, tls};
use futures::future::join_all;
use futures::{StreamExt, stream};
use rustls::client::Resumption;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::{ClientConfig, RootCertStore};
use tokio_rustls::TlsConnector;

pub use self::passkeys::PASSKEYS_PATH;
use self::port::Port;
pub use self::port::{Mode, Service};
pub use self::report::{Cell, Check, PortFault, Report, Row, State, Verdict};
pub use self::sharing::SHARING_PATH;
pub use self::standby::STANDBY_PATH;
pub use self::webmail::MISSING_FILE_HEADER;

/// A test client that trusts the same CAs as mail clients.
#[derive(Clone)]
pub struct Selftest {
    /// Trusts the CAs of this machine.
    public: TlsConnector,
    /// Also trusts the cluster's CA.
    with_cluster_ca: TlsConnector,
}

fn connector(roots: RootCertStore) -> anyhow::Result<TlsConnector> {
    let mut config = ClientConfig::builder_with_provider(Arc::new(default_provider()))
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    // A resumed session shows no certificate.
    config.resumption = Resumption::disabled();
    Ok(Arc::new(config).into())
}

impl Selftest {
    /// Trusts the CAs of this machine. Unless the cluster orders its certificates, it also trusts the cluster's CA in the file
    /// `authority`. Blocks.
    ///
    /// # Errors
    /// When that file has no certificate.
    pub fn new(authority: &Path) -> anyhow::Result<Self> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        let public = connector(roots.clone())?;
        roots.add(tls::authority_certificate(authority)?)?;
        let cluster_ca_connector = connector(roots)?;
        Ok(Self {
            public,
            with_cluster_ca: cluster_ca_connector,
        })
    }

    /// Tries every port of every node, once.
    pub async fn run(&self, config: &ClusterConfig) -> Report {
        let checks_per_node = join_all(config.nodes.iter().map(|node| self.probe_node(config, node))).await;
        let mut checks = checks_per_node.concat();
        checks.retain(|check| standby::is_relevant(check) && passkeys::is_relevant(check));
        Report::from_checks(checks)
    }

    async fn probe_node(&self, config: &ClusterConfig, node: &NodeConfig) -> Vec<Check> {
        // Use half of the per-client connection limit, so that another self-test can run from this machine.
        let concurrency = (config.limits.connections_per_client_max as usize / 2).max(1);
        // A node without its ACME certificate falls back to one from the cluster's CA, which mail clients reject.
        let tls = if config.acme.is_some() {
            &self.public
        } else {
            &self.with_cluster_ca
        };
        let probe = |port| probe::probe(port, tls, &config.service);
        let probes = Vec::from_iter(Port::all_for_node(config, node).into_iter().map(probe));
        stream::iter(probes).buffered(concurrency).concat().await
    }
}
