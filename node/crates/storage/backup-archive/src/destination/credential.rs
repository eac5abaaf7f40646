//! Credentials and connection settings for a backup destination.

use std::fmt;

use minicbor::{Decode, Encode};
use serde::{Deserialize, Serialize};

/// Keys and settings for access to a backup destination. Holds file contents instead of file names, so that the credential works
/// on any machine. A local directory needs no credential.
#[derive(Clone, Default, PartialEq, Eq, Encode, Decode, Serialize, Deserialize)]
#[cbor(map)]
#[serde(default)]
pub struct Credential {
    /// The contents of a private key file without a passphrase. If absent, `ssh` uses the user's configuration and agent.
    #[n(0)]
    pub ssh_key: Option<String>,
    /// Lines of `known_hosts` for the host. If set, no other lines are used. Required with `ssh_key`.
    #[n(1)]
    pub ssh_known_hosts: Option<String>,
    /// The id of an access key.
    #[n(2)]
    pub s3_key_id: Option<String>,
    /// The secret of the access key.
    #[n(3)]
    pub s3_secret: Option<String>,
    /// The token of a temporary access key.
    #[n(4)]
    pub s3_session_token: Option<String>,
    /// The URL of the server, without the bucket. Defaults to Amazon's server in the region.
    #[n(5)]
    pub s3_endpoint: Option<String>,
    /// Defaults to `us-east-1`.
    #[n(6)]
    pub s3_region: Option<String>,
    /// CA certificates in PEM to trust instead of the system's.
    #[n(7)]
    pub s3_authority: Option<String>,
}

impl Credential {
    /// Serializes the credential as CBOR with numbered fields. The bytes are secret.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        // Writing texts to memory cannot fail.
        minicbor::to_vec(self).unwrap_or_default()
    }

    /// Reads [`Credential::to_bytes`]; `None` for other bytes.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        minicbor::decode(bytes).ok()
    }
}

impl fmt::Debug for Credential {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Credential(..)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoding_is_stable_and_debug_hides_secrets() {
        let credential = Credential {
            ssh_key: Some("key".to_owned()),
            s3_secret: Some("s".to_owned()),
            ..Credential::default()
        };
        assert_eq!(credential.to_bytes(), b"\xa2\x00\x63key\x03\x61s");
        assert_eq!(format!("{credential:?}"), "Credential(..)");
        assert_eq!(Credential::from_bytes(&credential.to_bytes()), Some(credential));
        assert_eq!(Credential::from_bytes(b""), None);
    }
}
