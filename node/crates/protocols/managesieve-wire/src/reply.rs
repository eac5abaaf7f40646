//! Writes strings and responses (RFC 5804 1.2, 1.3).

use bytes::{BufMut, BytesMut};

use crate::limits::QUOTED_BYTES_MAX;

/// The response code of a refusal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Code {
    /// A password may be sent only over TLS.
    EncryptNeeded,
    /// The account has too many scripts.
    MaxScripts,
    /// The script is too large.
    MaxSize,
    /// A retry may succeed.
    TryLater,
    /// The script is active.
    Active,
    /// The script does not exist.
    Nonexistent,
    /// The name is taken.
    AlreadyExists,
}

impl Code {
    fn text(self) -> &'static str {
        match self {
            Self::EncryptNeeded => "ENCRYPT-NEEDED",
            Self::MaxScripts => "QUOTA/MAXSCRIPTS",
            Self::MaxSize => "QUOTA/MAXSIZE",
            Self::TryLater => "TRYLATER",
            Self::Active => "ACTIVE",
            Self::Nonexistent => "NONEXISTENT",
            Self::AlreadyExists => "ALREADYEXISTS",
        }
    }
}

pub(crate) fn write_literal(output: &mut BytesMut, text: &[u8]) {
    output.put_slice(format!("{{{}}}\r\n", text.len()).as_bytes());
    output.put_slice(text);
}

/// Writes a string in quotes where that is possible.
pub(crate) fn write_string(output: &mut BytesMut, text: &[u8]) {
    let is_short = text.len() + text.iter().filter(|byte| b"\"\\".contains(byte)).count() <= QUOTED_BYTES_MAX;
    match std::str::from_utf8(text) {
        Ok(text) if is_short && !text.contains(['\r', '\n', '\0']) => {
            output.put_slice(format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\"")).as_bytes());
        }
        _ => write_literal(output, text),
    }
}

/// Writes a line that begins with `OK`, `NO` or `BYE`.
pub(crate) fn write_response(output: &mut BytesMut, status: &str, code: Option<Code>, text: &str) {
    let code = code.map_or_else(String::new, |code| format!("({}) ", code.text()));
    output.put_slice(format!("{status} {code}").as_bytes());
    write_string(output, text.as_bytes());
    output.put_slice(b"\r\n");
}
