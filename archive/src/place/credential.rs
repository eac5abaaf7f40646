//! All that reaching a place takes, besides its address.

use std::fmt;

use minicbor::{Decode, Encode};
use serde::{Deserialize, Serialize};

/// See the module. It has the texts themselves and names no file, so it works on any machine. A directory needs none of it.
#[derive(Clone, Default, PartialEq, Eq, Encode, Decode, Serialize, Deserialize)]
#[cbor(map)]
#[serde(default)]
pub struct Credential {
    /// A private key without a passphrase, as its file has it. Without one, the user's configuration and agent count.
    #[n(0)]
    pub ssh_key: Option<String>,
    /// Lines of `known_hosts` for the host. With them no other lines count. `ssh_key` needs them.
    #[n(1)]
    pub ssh_known_hosts: Option<String>,
    /// The id of an access key.
    #[n(2)]
    pub s3_key_id: Option<String>,
    /// Its secret.
    #[n(3)]
    pub s3_secret: Option<String>,
    /// The token of a temporary access key.
    #[n(4)]
    pub s3_session_token: Option<String>,
    /// The URL of the server, without the bucket. Without one it is Amazon's server in the region.
    #[n(5)]
    pub s3_endpoint: Option<String>,
    /// Without one it is `us-east-1`.
    #[n(6)]
    pub s3_region: Option<String>,
    /// Certificates in PEM that are trusted in place of those of the machine.
    #[n(7)]
    pub s3_authority: Option<String>,
}

impl Credential {
    /// To store it: CBOR with numbered fields. The bytes are secret.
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
    fn its_bytes_stay_as_they_are_and_its_secrets_are_not_shown() {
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
