//! Reads one URI of a tag `rua` (RFC 9989 4.6, RFC 8460 3, RFC 6068).

use mail_model::Mailbox;
use percent_encoding::percent_decode_str;

/// A destination of reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ReportUri {
    /// In printable ASCII, with a domain name.
    pub(super) mailbox: Mailbox,
    /// The size limit that RFC 7489 allowed after a `!`.
    pub(super) bytes_max: Option<u64>,
}

impl ReportUri {
    /// `None` for any scheme but `mailto`, and for a malformed address.
    pub(super) fn parse(uri: &str) -> Option<Self> {
        let (_, rest) = uri
            .split_once(':')
            .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("mailto"))?;
        let limited = rest
            .rsplit_once('!')
            .and_then(|(rest, size)| Some((rest, Some(parse_size(size)?))));
        let (rest, bytes_max) = limited.unwrap_or((rest, None));
        let encoded = rest.split_once('?').map_or(rest, |(address, _)| address);
        let address = percent_decode_str(encoded).decode_utf8().ok()?;
        if !address.bytes().all(|byte| byte.is_ascii_graphic()) {
            return None;
        }
        let (local, domain) = address.split_once('@')?;
        // A second `@`, `%` or `!` would ask the destination to pass the report on, to somebody who has not agreed.
        // A malformed escape leaves a `%` too.
        if local.contains(['%', '!']) || domain.contains(['%', '@']) || !domain.contains('.') {
            return None;
        }
        let mailbox = Mailbox::parse(&address)?;
        Some(Self { mailbox, bytes_max })
    }
}

/// Reads a size such as `10m`.
fn parse_size(text: &str) -> Option<u64> {
    let text = text.to_ascii_lowercase();
    let units = [('k', 10), ('m', 20), ('g', 30), ('t', 40)];
    let with_unit = units
        .into_iter()
        .find_map(|(unit, shift): (char, u32)| Some((text.strip_suffix(unit)?, shift)));
    let (digits, shift) = with_unit.unwrap_or((text.as_str(), 0));
    Some(digits.parse::<u64>().ok()?.saturating_mul(1_u64 << shift))
}
