//! The key that this node presents in handshakes. Every TLS configuration of the node resolves it here, so a renewal needs no
//! restart.
//!
//! Invariant: `node.pem` determines the valid admission. The node ignores a renewed key from another admission.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use cluster_config::keys::Lineage;
use cluster_config::tls::{self, CertificateFiles};
use cluster_directory::NodeKey;
use mail_model::NodeId;
use parking_lot::RwLock;
use rcgen::{CertificateParams, DistinguishedName, DnType, Issuer, KeyPair, PKCS_ECDSA_P256_SHA256, date_time_ymd};
use rustls::SignatureScheme;
use rustls::client::ResolvesClientCert;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;

use super::seal::DecryptionKey;
use super::{file, reissue_instructions};

/// The private keys of this node at one time, with its lineage.
pub struct Keys {
    certified: Arc<CertifiedKey>,
    key: PrivateKeyDer<'static>,
    /// The previous key, while a secret may still be sealed to it.
    former: Option<PrivateKeyDer<'static>>,
}

impl Keys {
    pub fn new(
        mut chain: Vec<CertificateDer<'static>>,
        key: PrivateKeyDer<'static>,
        former: Option<PrivateKeyDer<'static>>,
    ) -> anyhow::Result<Self> {
        let renewals = Lineage::from_chain(&chain)
            .context("the chain contains no node certificate")?
            .renewals();
        chain.truncate(renewals as usize + 1);
        let certified_key = Arc::new(CertifiedKey::from_der(chain, key.clone_key(), &default_provider())?);
        Ok(Self {
            certified: certified_key,
            key,
            former,
        })
    }

    /// The certificate chain, newest first.
    pub fn chain(&self) -> &[CertificateDer<'static>] {
        &self.certified.cert
    }

    pub(crate) fn lineage(&self) -> Lineage<'_> {
        Lineage::from_chain(self.chain()).expect("the chain was validated when these keys were created")
    }

    /// The current private key, and then the former one.
    pub fn private_keys(&self) -> impl Iterator<Item = &PrivateKeyDer<'static>> {
        [&self.key].into_iter().chain(&self.former)
    }

    /// The decryption keys that are derived from the private keys, in the same order.
    pub(crate) fn decryption_keys(&self) -> anyhow::Result<Vec<DecryptionKey>> {
        self.private_keys().map(DecryptionKey::derive).collect()
    }

    /// Returns this node's id and the directory entry for its current key.
    pub(crate) fn directory_entry(&self, decryption_key: &DecryptionKey) -> (NodeId, NodeKey) {
        let entry = self.lineage().entry();
        let key = NodeKey {
            admission: entry.admission,
            renewals: entry.renewals,
            fingerprint: entry.fingerprint,
            encryption: decryption_key.public,
        };
        (entry.node, key)
    }

    /// Generates a new key, signed by the current one.
    pub fn renewed(&self, now_s: u64) -> anyhow::Result<Self> {
        let entry = self.lineage().entry();
        let mut params = CertificateParams::new([tls::node_name(entry.node)])?;
        params.distinguished_name = DistinguishedName::new();
        params.distinguished_name.push(DnType::CommonName, "node");
        params.serial_number = Some((u64::from(entry.renewals) + 1).into());
        params.not_before = date_time_ymd(1970, 1, 1) + Duration::from_secs(now_s);
        let next = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        let issuer = Issuer::from_params(&params, KeyPair::try_from(&self.key)?);
        let chain = [&[params.signed_by(&next, &issuer)?.into()], self.chain()].concat();
        let key = PrivateKeyDer::Pkcs8(next.serialize_der().into());
        let keys = Self::new(chain, key, Some(self.key.clone_key()))?;
        ensure!(keys.lineage().has_valid_signatures(), "the node key is not a P-256 key");
        Ok(keys)
    }

    pub(crate) fn without_former(&self) -> Self {
        Self {
            certified: self.certified.clone(),
            key: self.key.clone_key(),
            former: None,
        }
    }
}

/// The current keys of this node, replaceable at run time.
pub struct OwnKey {
    state_dir: PathBuf,
    keys: RwLock<Arc<Keys>>,
    /// A description of the current problem with the key.
    warning: RwLock<Option<String>>,
}

impl OwnKey {
    /// Reads the key of node `name`. Blocks.
    pub fn load(name: &str, state_dir: &Path) -> anyhow::Result<Arc<Self>> {
        let files = CertificateFiles::named(state_dir, "node");
        let (chain, key) = files.read()?;
        let admitted = Keys::new(chain, key, None)
            .with_context(|| format!("use {} with {}", files.chain.display(), files.key.display()))?;
        let renewed = file::read(state_dir).map_err(|error| {
            let (path, remedy) = (state_dir.join(file::FILE), reissue_instructions(name, state_dir));
            anyhow::anyhow!(
                "read {}: {error:#}; if it is damaged, delete it, {remedy}",
                path.display()
            )
        })?;
        let renewed = renewed.filter(|renewed| renewed.chain().last() == admitted.chain().last());
        Ok(Arc::new(Self {
            state_dir: state_dir.to_owned(),
            keys: RwLock::new(Arc::new(renewed.unwrap_or(admitted))),
            warning: RwLock::default(),
        }))
    }

    /// Returns the keys in use now. A later replacement does not change the returned value.
    pub fn keys(&self) -> Arc<Keys> {
        self.keys.read().clone()
    }

    /// The directory that holds the key file.
    pub fn state_dir(&self) -> &Path {
        &self.state_dir
    }

    /// Makes these keys durable, and then uses them. Blocks.
    pub fn replace(&self, keys: Keys) -> anyhow::Result<()> {
        file::write(&self.state_dir, &keys)?;
        *self.keys.write() = Arc::new(keys);
        Ok(())
    }

    /// What is wrong with the key, and what to do about it.
    pub fn warning(&self) -> Option<String> {
        self.warning.read().clone()
    }

    pub(crate) fn set_warning(&self, warning: Option<String>) {
        *self.warning.write() = warning;
    }
}

impl fmt::Debug for OwnKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("OwnKey(…)")
    }
}

impl ResolvesServerCert for OwnKey {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.keys().certified.clone())
    }
}

impl ResolvesClientCert for OwnKey {
    fn resolve(&self, _: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        Some(self.keys().certified.clone())
    }

    fn has_certs(&self) -> bool {
        true
    }
}
