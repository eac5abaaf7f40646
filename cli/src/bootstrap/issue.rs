//! Issues certificates for an existing cluster: renewals, and certificates for additional administrators.
//!
//! Invariant: nothing is overwritten. New files go to a separate directory, and an administrator installs them.

use std::path::Path;
use std::time::SystemTime;

use cluster_config::keys::KeyEntry;
use cluster_config::{ClusterConfig, Name, NodeConfig, tls};
use mail_model::NodeId;

use super::write::{Files, NewFile};
use super::{Authority, BootstrapError};

/// The recipient of a certificate.
#[derive(Clone, Copy, Debug)]
pub enum Recipient<'a> {
    /// A node, with its currently registered key. The node presents this certificate to other nodes and to administrators.
    Node(NodeId, &'a NodeConfig, Option<&'a KeyEntry>),
    /// An administrator.
    Admin(&'a Name),
    /// The mail service: all nodes present this certificate to mail clients.
    Service(&'a ClusterConfig),
}

impl Recipient<'_> {
    /// The base name of the certificate and key files.
    #[must_use]
    pub fn file_name(&self) -> &'static str {
        match self {
            Self::Node(..) => "node",
            Self::Admin(_) => "admin",
            Self::Service(_) => "service",
        }
    }
}

/// Issues a certificate with a new key, and writes both into `dir` with the CA certificate. Returns their paths.
///
/// # Errors
/// When signing fails, or a file already exists. No files are left behind.
pub fn issue(
    authority: &Authority,
    recipient: Recipient<'_>,
    dir: &Path,
    now: SystemTime,
) -> Result<tls::CertificateFiles, BootstrapError> {
    let issued = match recipient {
        Recipient::Node(id, node, registered_key) => authority.node(id, &node.host, registered_key, now),
        Recipient::Admin(name) => authority.admin(name, now),
        Recipient::Service(config) => authority.service(config, now),
    }?;
    let paths = tls::CertificateFiles::named(dir, recipient.file_name());
    let mut files = Files::default();
    files.add(NewFile::public(
        dir.join(tls::AUTHORITY_FILE),
        authority.certificate_pem(),
    ));
    files.add(NewFile::public(paths.chain.clone(), &issued.certificate_pem));
    files.add(NewFile::secret(paths.key.clone(), &issued.key_pem));
    files.write()?;
    Ok(paths)
}
