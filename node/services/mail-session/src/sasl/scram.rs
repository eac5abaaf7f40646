//! The messages of SCRAM (RFC 5802 section 7).
//!
//! Must not know: keys, and whether a proof is valid.

use auth::limits::SCRAM_MESSAGE_BYTES_MAX;
use auth::{Salt, ScramProof};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use mail_model::SaslError;

use super::gs2::{self, Header};

/// `client-first-message`.
pub(super) struct ClientFirst {
    pub(super) header: Header,
    /// The user name.
    pub(super) name: String,
    nonce: String,
    /// The message without its header.
    bare: String,
}

/// `server-first-message`, with the values that the client's next message must match.
pub(super) struct ServerFirst {
    pub(super) client: ClientFirst,
    pub(super) message: String,
    /// The client's nonce followed by the server's nonce.
    nonce: String,
    salt: Salt,
    /// The header and the channel's binding, in base64.
    binding: String,
}

impl ClientFirst {
    pub(super) fn read(response: &[u8]) -> Result<Self, SaslError> {
        let (header, bare) = Header::read(text(response)?)?;
        // A mandatory extension would precede the name. Optional extensions follow the nonce, and are ignored.
        let [name, nonce] = attributes(bare, ["n=", "r="])?;
        if name.is_empty() {
            return Err(SaslError::Empty);
        }
        if nonce.is_empty() || !nonce.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(SaslError::Form);
        }
        Ok(Self {
            header,
            name: gs2::parse_name(name)?,
            nonce: nonce.to_owned(),
            bare: bare.to_owned(),
        })
    }
}

impl ServerFirst {
    /// `binding` is empty if the client does not bind. `nonce` is the server's part.
    pub(super) fn new(client: ClientFirst, binding: &[u8], nonce: &str, salt: Salt) -> Self {
        let nonce = format!("{}{nonce}", client.nonce);
        Self {
            message: format!("r={nonce},s={},i={}", STANDARD.encode(&salt.bytes), salt.iterations),
            binding: STANDARD.encode([client.header.text.as_bytes(), binding].concat()),
            client,
            nonce,
            salt,
        }
    }

    /// Reads `client-final-message`. `None` if the client has bound to another channel, or repeats another header.
    pub(super) fn read_final(&self, response: &[u8]) -> Result<Option<ScramProof>, SaslError> {
        let (without_proof, proof) = text(response)?.rsplit_once(",p=").ok_or(SaslError::Form)?;
        let [binding, nonce] = attributes(without_proof, ["c=", "r="])?;
        let proof = STANDARD.decode(proof).ok().and_then(|proof| proof.try_into().ok());
        let client_proof = proof.filter(|_| nonce == self.nonce).ok_or(SaslError::Form)?;
        Ok((binding == self.binding).then(|| ScramProof {
            salt: self.salt.clone(),
            auth_message: format!("{},{},{without_proof}", self.client.bare, self.message),
            client_proof,
        }))
    }
}

fn text(response: &[u8]) -> Result<&str, SaslError> {
    let text = std::str::from_utf8(response).ok();
    text.filter(|text| text.len() <= SCRAM_MESSAGE_BYTES_MAX)
        .ok_or(SaslError::Form)
}

/// The values of the first two attributes, which must have these names.
fn attributes<'m>(message: &'m str, names: [&str; 2]) -> Result<[&'m str; 2], SaslError> {
    let mut fields = message.split(',');
    let [first, second] = names.map(|name| fields.next()?.strip_prefix(name));
    Ok([first.ok_or(SaslError::Form)?, second.ok_or(SaslError::Form)?])
}
