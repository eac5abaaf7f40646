//! Transfers the secret for certificates and DKIM from a former cluster to the cluster that is restored from its backup.

use anyhow::Context;
use cluster_config::restored::NewClusterKeys;
use cluster_directory::{DirectoryCommand, SealedSecret, SecretName, SetNodeKey, SetSecret};
use mail_model::ClusterId;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::own::Keys;
use super::seal::{DecryptionKey, Recipients, Sealer};

/// Returns the commands that give `new_cluster` the secret. The key of the former CA (PKCS #8) decrypts it.
///
/// The commands register the keys of all nodes first. An envelope for an unregistered key would count as a leak, and every
/// certificate and DKIM key would be replaced.
pub fn inherit(
    secret: &SealedSecret,
    (former, authority): (ClusterId, &[u8]),
    new_cluster: &NewClusterKeys,
) -> anyhow::Result<Vec<DirectoryCommand>> {
    let name = SecretName::CertificateKeys;
    let content = Sealer::new(former, name, Vec::new()).recover(secret, authority);
    let content = content.context("the recovery key cannot decrypt the certificate and DKIM keys")?;
    let (mut commands, mut recipients) = (Vec::new(), Recipients::new());
    for (certificate, key) in &new_cluster.nodes {
        let chain = vec![CertificateDer::from_pem_slice(certificate.as_bytes())?];
        let private = PrivateKeyDer::from_pem_slice(key.as_bytes())?;
        let decryption_key = DecryptionKey::derive(&private)?;
        let (node, key) = Keys::new(chain, private, None)?.directory_entry(&decryption_key);
        recipients.insert(node, key.encryption);
        let replaces = None;
        commands.push(SetNodeKey { node, replaces, key }.into());
    }
    let secret = Sealer::new(new_cluster.cluster, name, new_cluster.authority.clone()).seal(
        &content,
        &recipients,
        1,
        secret.created_ms,
    )?;
    commands.push(SetSecret { name, secret }.into());
    Ok(commands)
}
