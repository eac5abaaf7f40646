//! The file that stores a renewed key, in the state directory. It has PEM sections: the current key, the former key while a
//! secret is still sealed to it, and the certificate lineage, newest first.
//!
//! Invariant: the file is replaced atomically and durably, and only its owner can read it.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use anyhow::{Context, ensure};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::own::Keys;

/// The file name.
pub(super) const FILE: &str = "renewed.key";
const MODE: u32 = 0o600;

/// Reads the key file. Returns `None` if the node has never renewed its key. Blocks.
pub(super) fn read(dir: &Path) -> anyhow::Result<Option<Keys>> {
    let text = match fs::read(dir.join(FILE)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        text => text?,
    };
    let chain: Vec<_> = CertificateDer::pem_slice_iter(&text).collect::<Result<_, _>>()?;
    let mut keys = PrivateKeyDer::pem_slice_iter(&text);
    let key = keys.next().context("the file contains no private key")??;
    let keys = Keys::new(chain, key, keys.next().transpose()?)?;
    ensure!(
        keys.lineage().has_valid_signatures(),
        "a certificate in the file is damaged"
    );
    Ok(Some(keys))
}

/// Writes the key file. Blocks.
pub(super) fn write(dir: &Path, keys: &Keys) -> anyhow::Result<()> {
    let private = keys.private_keys().map(|key| section("PRIVATE KEY", key.secret_der()));
    let public = keys
        .chain()
        .iter()
        .map(|certificate| section("CERTIFICATE", certificate));
    write_private(dir, FILE, &private.chain(public).collect::<String>())
}

/// Replaces a file of private keys atomically and durably. Blocks.
pub fn write_private(dir: &Path, name: &str, text: &str) -> anyhow::Result<()> {
    let (path, temporary) = (dir.join(name), dir.join(format!("{name}.tmp")));
    let replace = || {
        let mut options = OpenOptions::new();
        let mut file = options
            .write(true)
            .create(true)
            .truncate(true)
            .mode(MODE)
            .open(&temporary)?;
        file.write_all(text.as_bytes())?;
        file.sync_all()?;
        fs::rename(&temporary, &path)?;
        File::open(dir)?.sync_all()
    };
    replace().with_context(|| format!("write {}", path.display()))
}

fn section(label: &str, der: &[u8]) -> String {
    // 48 bytes make a line of 64 characters (RFC 7468).
    let lines: String = der.chunks(48).map(|line| STANDARD.encode(line) + "\n").collect();
    format!("-----BEGIN {label}-----\n{lines}-----END {label}-----\n")
}
