//! The paths in URLs (RFC 4918 8.3), and their percent-encoding (RFC 3986 2.1).

use std::fmt::Write;

use crate::limits::DAV_HREF_BYTES_MAX;

/// The decoded segments of a path or a URL, without empty ones. A relative reference is below the path `base`. `None` if a
/// segment is not UTF-8, or if `href` is too long.
#[must_use]
pub fn path_segments(base: &str, href: &str) -> Option<Vec<String>> {
    if href.len() > DAV_HREF_BYTES_MAX {
        return None;
    }
    let href = href.trim().split(['?', '#']).next()?;
    let (base, path) = match href.split_once("://").filter(|(scheme, _)| !scheme.contains('/')) {
        Some((_, rest)) => ("", rest.split_once('/').map_or("", |(_, path)| path)),
        None if href.starts_with('/') => ("", href),
        None => (base, href),
    };
    let segments = base.split('/').chain(path.split('/'));
    segments.filter(|it| !it.is_empty()).map(decode_segment).collect()
}

/// The inverse of [`encode_segment`]. A `%` without two digits stands for itself.
#[must_use]
pub fn decode_segment(segment: &str) -> Option<String> {
    let digit = |byte: u8| char::from(byte).to_digit(16).map(|value| value as u8);
    let (mut bytes, mut rest) = (Vec::with_capacity(segment.len()), segment.as_bytes());
    loop {
        rest = match rest {
            [] => return String::from_utf8(bytes).ok(),
            [b'%', high, low, after @ ..] if let (Some(high), Some(low)) = (digit(*high), digit(*low)) => {
                bytes.push(high << 4 | low);
                after
            }
            [byte, after @ ..] => {
                bytes.push(*byte);
                after
            }
        };
    }
}

/// Encodes one segment of a path. It keeps `@`, as vdirsyncer does: some clients encode a `%40` again.
#[must_use]
pub fn encode_segment(segment: &str) -> String {
    let mut encoded = String::with_capacity(segment.len());
    for byte in segment.bytes() {
        if byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_' | b'~' | b'@') {
            encoded.push(byte.into());
        } else {
            write!(encoded, "%{byte:02X}").expect("a string takes any text");
        }
    }
    encoded
}
