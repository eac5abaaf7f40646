//! The paths in URLs (RFC 4918 8.3), and their percent-encoding (RFC 3986 2.1).

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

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
    percent_decode_str(segment).decode_utf8().ok().map(String::from)
}

/// Encodes one segment of a path. It keeps `@`, as vdirsyncer does: some clients encode a `%40` again.
#[must_use]
pub fn encode_segment(segment: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC
        .remove(b'-')
        .remove(b'.')
        .remove(b'_')
        .remove(b'~')
        .remove(b'@');
    utf8_percent_encode(segment, ESCAPED).to_string()
}
