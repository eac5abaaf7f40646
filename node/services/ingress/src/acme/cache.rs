//! This node's ACME certificates, and their cache file in the state directory. The file lets a node serve the certificates from
//! its first connection, even if it cannot read the cluster directory.
//!
//! Invariants
//! - A name never reverts to an earlier certificate, and loses its certificate only after expiry. A lagging replica or a cluster
//!   directory that has lost data therefore removes nothing.
//! - Only the owner can read the file. The private keys in it are unencrypted, like the node's own key, which unwraps them.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_directory::NameRecord;
use mail_model::Domain;
use membership::keys::{WrappingKeys, write_private};
use net::certificate::Identity;
use serde::{Deserialize, Serialize};

const FILE: &str = "certificates.json";

/// The cached certificates, by name.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct CertificateCache(BTreeMap<String, Entry>);

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Entry {
    issued_ms: u64,
    end_ms: u64,
    /// The certificate chain, in PEM.
    chain: String,
    /// The private key, as PKCS #8 in base64.
    key: String,
}

impl CertificateCache {
    /// Reads the cache file. An unreadable file counts as empty, because the cluster directory has the same data. Blocks.
    pub(super) fn read(dir: &Path) -> Self {
        let path = dir.join(FILE);
        match fs::read(&path).and_then(|text| Ok(serde_json::from_slice(&text)?)) {
            Ok(cache) => return cache,
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => {
                tracing::warn!(path = %path.display(), %error, "failed to read the certificate cache, waiting for the directory")
            }
        }
        Self::default()
    }

    /// Writes the cache file. Blocks.
    pub(super) fn write(&self, dir: &Path) -> anyhow::Result<()> {
        write_private(dir, FILE, &serde_json::to_string_pretty(self)?)
    }

    /// Returns a copy of the cache with the newer certificates from the cluster directory merged in.
    pub(super) fn merged(
        &self,
        records: &BTreeMap<Domain, NameRecord>,
        wrapping_keys: &WrappingKeys,
        now_ms: u64,
    ) -> Self {
        let mut entries = self.0.clone();
        entries.retain(|_, entry| now_ms < entry.end_ms);
        for (name, record) in records {
            let is_earlier = entries
                .get(name.as_str())
                .is_some_and(|cached| record.issued_ms < cached.issued_ms);
            if let Some(certificate) = record.certificate.as_ref().filter(|_| !is_earlier)
                && let Some(key) = wrapping_keys.unwrap_key(&certificate.key)
            {
                let entry = Entry {
                    issued_ms: record.issued_ms,
                    end_ms: certificate.expiry_ms,
                    chain: certificate.chain.clone(),
                    key: STANDARD.encode(key),
                };
                entries.insert(name.to_string(), entry);
            }
        }
        Self(entries)
    }

    /// The usable TLS identities, by name.
    pub(super) fn identities(&self) -> BTreeMap<String, Identity> {
        let identity = |(name, entry): (&String, &Entry)| {
            let identity = Identity::from_pem(&entry.chain, STANDARD.decode(&entry.key).ok()?);
            Some((name.clone(), identity.ok()?))
        };
        self.0.iter().filter_map(identity).collect()
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use cluster_directory::Certificate;
    use cluster_directory::testing::domain;

    use super::*;

    const END_MS: u64 = 100;

    fn directory(wrapping_keys: &WrappingKeys, issued_ms: u64) -> BTreeMap<Domain, NameRecord> {
        let generated = rcgen::generate_simple_self_signed(["a.org".to_owned()]).unwrap();
        let certificate = Certificate {
            authority: String::new(),
            chain: generated.cert.pem(),
            key: wrapping_keys.wrap(generated.signing_key.serialized_der()).unwrap(),
            renew_ms: 0,
            expiry_ms: END_MS,
        };
        let record = NameRecord {
            certificate: Some(certificate),
            issued_ms,
            ..NameRecord::default()
        };
        [(domain("a.org"), record)].into()
    }

    #[test]
    fn lagging_directory_removes_no_certificate() {
        let wrapping_keys = WrappingKeys::fresh();
        let cache = CertificateCache::default().merged(&directory(&wrapping_keys, 2), &wrapping_keys, 0);
        let unreadable = directory(&WrappingKeys::fresh(), 3);
        for records in [directory(&wrapping_keys, 1), BTreeMap::new(), unreadable] {
            assert!(cache.merged(&records, &wrapping_keys, END_MS - 1) == cache);
        }
        assert_eq!(
            cache.merged(&directory(&wrapping_keys, 3), &wrapping_keys, 0).0["a.org"].issued_ms,
            3
        );
        assert!(cache.merged(&BTreeMap::new(), &wrapping_keys, END_MS).0.is_empty());
    }

    #[test]
    fn cache_file_is_private_and_a_damaged_one_is_ignored() {
        let (dir, wrapping_keys) = (tempfile::tempdir().unwrap(), WrappingKeys::fresh());
        let cache = CertificateCache::default().merged(&directory(&wrapping_keys, 1), &wrapping_keys, 0);
        cache.write(dir.path()).unwrap();
        assert!(CertificateCache::read(dir.path()).identities()["a.org"].covers("a.org"));
        let path = dir.path().join(FILE);
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        fs::write(path, "{").unwrap();
        assert!(CertificateCache::read(dir.path()).0.is_empty());
    }
}
