//! Chooses and applies the transfer encoding of a part (RFC 2045 6).
//!
//! Invariant: the result has only CRLF as line end, no NUL, and no line over 998 octets. Only an attached message keeps 8-bit
//! bytes.

use std::borrow::Cow;

use encodify::{base64, qp};
use mail_message::limits::{ENCODED_LINE_BYTES_MAX, OUTPUT_LINE_BYTES_MAX};

/// An encoded body.
pub(super) struct Content<'a> {
    /// The value of Content-Transfer-Encoding.
    pub(super) encoding: &'static str,
    pub(super) bytes: Cow<'a, [u8]>,
}

/// Encodes a body value. `ends_message` is set if no delimiter follows the part.
pub(super) fn of_value(media_type: &str, text: &str, ends_message: bool) -> Content<'static> {
    // A reader removes one byte order mark.
    let extra_mark = if text.starts_with('\u{feff}') && media_type.starts_with("text/") {
        "\u{feff}"
    } else {
        ""
    };
    let bytes = [extra_mark.as_bytes(), &with_crlf(text.as_bytes())].concat();
    let Content { encoding, bytes } = of_blob(media_type, &bytes, ends_message);
    Content {
        encoding,
        bytes: bytes.into_owned().into(),
    }
}

/// Encodes a blob. It decodes to the same bytes, except that the line ends of a message become CRLF.
pub(super) fn of_blob<'a>(media_type: &str, bytes: &'a [u8], ends_message: bool) -> Content<'a> {
    if media_type.starts_with("message/") {
        // RFC 2046 5.2.1 allows no encoding here. A message that SMTP cannot carry gets one anyway.
        let message = with_crlf(bytes);
        if has_plain_lines(&message) && has_short_lines(&message) {
            return Content {
                encoding: if message.is_ascii() { "7bit" } else { "8bit" },
                bytes: message,
            };
        }
    } else if media_type.starts_with("text/") && has_plain_lines(bytes) {
        // SMTP would add the last line end that a message lacks.
        let lacks_line_end = ends_message && !bytes.is_empty() && !bytes.ends_with(b"\r\n");
        if bytes.is_ascii() && has_short_lines(bytes) && !lacks_line_end {
            return Content {
                encoding: "7bit",
                bytes: bytes.into(),
            };
        }
        if let Some(encoded) = quoted_printable(bytes, lacks_line_end) {
            return Content {
                encoding: "quoted-printable",
                bytes: encoded.into(),
            };
        }
    }
    Content {
        encoding: "base64",
        bytes: base64::MIME.encode(bytes).into_bytes().into(),
    }
}

/// Returns `None` if base64 suits the text better.
fn quoted_printable(bytes: &[u8], ends_with_soft_break: bool) -> Option<Vec<u8>> {
    let is_mostly_ascii = bytes.iter().filter(|byte| !byte.is_ascii()).count() <= bytes.len() / 4;
    let has_controls = bytes
        .iter()
        .any(|byte| byte.is_ascii_control() && !b"\t\r\n".contains(byte));
    if !is_mostly_ascii || has_controls {
        return None;
    }
    let mut encoded = qp::BODY.encode(bytes).into_bytes();
    if ends_with_soft_break {
        let last_line = encoded.rsplit(|byte| *byte == b'\n').next().unwrap_or_default();
        if last_line.len() >= ENCODED_LINE_BYTES_MAX {
            return None;
        }
        encoded.extend_from_slice(b"=\r\n");
    }
    Some(encoded)
}

/// Whether `bytes` has no NUL, and has CR and LF only as CRLF.
fn has_plain_lines(bytes: &[u8]) -> bool {
    memchr::memchr3_iter(0, b'\r', b'\n', bytes).all(|offset| {
        let is_crlf_at = |start: usize| bytes.get(start..start + 2) == Some(b"\r\n");
        is_crlf_at(offset) || offset.checked_sub(1).is_some_and(is_crlf_at)
    })
}

fn has_short_lines(bytes: &[u8]) -> bool {
    let mut lines = bytes.split(|byte| *byte == b'\n');
    lines.all(|line| line.strip_suffix(b"\r").unwrap_or(line).len() <= OUTPUT_LINE_BYTES_MAX)
}

/// `bytes` with a CR before each LF that has none.
fn with_crlf(bytes: &[u8]) -> Cow<'_, [u8]> {
    if has_plain_lines(bytes) {
        return bytes.into();
    }
    let mut converted = Vec::with_capacity(bytes.len());
    for line in bytes.split_inclusive(|byte| *byte == b'\n') {
        match line.strip_suffix(b"\n").filter(|text| !text.ends_with(b"\r")) {
            Some(text) => converted.extend(text.iter().chain(b"\r\n")),
            None => converted.extend_from_slice(line),
        }
    }
    converted.into()
}
