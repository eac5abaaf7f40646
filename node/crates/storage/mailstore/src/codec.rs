//! Encoding of rows, commands, queries and replies: one version byte, then minicbor with numbered fields (D21).
//!
//! Invariants
//! - An unknown version or variant is a decoding error. A newer release may add fields, and an older one skips them.
//! - Equal values give equal bytes, so replicas that apply the same log hold the same rows.

use minicbor::{Decode, Decoder, Encode};

/// The only encoding version that this release reads and writes.
pub const VERSION: u8 = 1;

/// A decoding failure.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{what} cannot be read: {cause}")]
pub struct CodecError {
    /// The kind of value being decoded.
    pub what: &'static str,
    /// The reason for the failure.
    pub cause: String,
}

impl CodecError {
    pub(crate) fn new(what: &'static str, cause: impl std::fmt::Display) -> Self {
        let cause = cause.to_string();
        Self { what, cause }
    }
}

/// Writes the version byte and `value`.
pub fn encode<T: Encode<()>>(value: &T) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(128);
    bytes.push(VERSION);
    minicbor::encode(value, &mut bytes).expect("writing to a vector cannot fail, and our encoders are infallible");
    bytes
}

/// Decodes the output of [`encode`].
pub fn decode<T: for<'b> Decode<'b, ()>>(what: &'static str, bytes: &[u8]) -> Result<T, CodecError> {
    match bytes.split_first() {
        Some((&VERSION, body)) => Decoder::new(body)
            .decode()
            .map_err(|error| CodecError::new(what, error)),
        Some((version, _)) => Err(CodecError::new(what, format_args!("version {version} is unknown"))),
        None => Err(CodecError::new(what, "the input is empty")),
    }
}
