//! Parses human-readable sizes: `5G`, `5 gb`, `1.5GiB`.
//!
//! Invariant: all units are powers of 1,024, however they are spelled. A bare number means bytes.

use std::io::{IsTerminal, stderr};
use std::str::FromStr;

use cluster_config::limits::MESSAGE_SIZE_LIMIT_MIN_BYTES;
use cluster_config::text::trimmed;

use super::note;

const FORMAT_HINT: &str = "write it as in 500M or 5G";

/// A quota.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Size {
    bytes: u64,
    is_bare_number: bool,
}

impl Size {
    /// Returns the size in bytes, or 0 for no limit.
    pub(super) fn bytes(self) -> u64 {
        self.bytes
    }

    /// The limit in bytes, if there is one.
    pub(super) fn limit(self) -> Option<u64> {
        Some(self.bytes).filter(|bytes| *bytes > 0)
    }
}

/// Warns that a bare number means bytes: always on a terminal, and in a script only if hardly any message would fit.
pub(super) fn warn_if_no_unit(size: Option<Size>) {
    if let Some(Size { bytes, .. }) = size.filter(|size| size.is_bare_number)
        && (bytes < MESSAGE_SIZE_LIMIT_MIN_BYTES || stderr().is_terminal())
    {
        note(&format!(
            "{bytes} without a unit means {bytes} bytes; if you meant more, {FORMAT_HINT}"
        ));
    }
}

impl FromStr for Size {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = trimmed(text).to_ascii_lowercase();
        if text == "none" {
            return Ok(Self {
                bytes: 0,
                is_bare_number: false,
            });
        }
        let number = text.trim_end_matches(|last: char| !last.is_ascii_digit());
        let unit = text[number.len()..].trim_start();
        let shift = match unit {
            "" | "b" if !number.contains('.') => 0,
            "k" | "kb" | "kib" => 10,
            "m" | "mb" | "mib" => 20,
            "g" | "gb" | "gib" => 30,
            "t" | "tb" | "tib" => 40,
            _ => return Err(FORMAT_HINT),
        };
        let (whole, decimals) = number.split_once('.').unwrap_or((number, ""));
        // 1,500 and 1.500 each mean 1500 in one country and 1.5 in another.
        if number.contains(',') || decimals.len() > 2 {
            return Err("write no comma and at most two decimals, as in 1500M or 1.5G");
        }
        if number.is_empty() {
            return Err(FORMAT_HINT);
        }
        let hundredths: u128 = format!("{whole}{decimals:0<2}").parse().map_err(|_| FORMAT_HINT)?;
        match u64::try_from(hundredths.saturating_mul(1 << shift) / 100) {
            Err(_) => Err("the size is too large"),
            Ok(0) => Err("write none for no limit"),
            Ok(bytes) => Ok(Self {
                bytes,
                is_bare_number: unit.is_empty(),
            }),
        }
    }
}

/// An account's quota, or `None` for the default.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct QuotaSize(pub(super) Option<Size>);

impl FromStr for QuotaSize {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if trimmed(text).eq_ignore_ascii_case("default") {
            return Ok(Self(None));
        }
        text.parse().map(|size| Self(Some(size)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quota_parses_units_and_keywords() {
        let bytes = |text: &str| text.parse().map(Size::bytes);
        for text in ["5G", "5g", "5GB", "5.0 GiB", "5\u{a0}gb\r", "5120M", "5368709120"] {
            assert_eq!(bytes(text), Ok(5 << 30), "{text:?}");
        }
        assert_eq!(
            ["1.5G", "0.25T", "500B", "None"].map(bytes),
            [3 << 29, 1 << 38, 500, 0].map(Ok)
        );
        assert_eq!("default".parse(), Ok(QuotaSize(None)));
        for invalid in [
            "",
            "G",
            "5X",
            "-1G",
            "0",
            "99999999999T",
            "1,5G",
            "1.500M",
            "1.5",
            "1 5G",
        ] {
            assert!(bytes(invalid).is_err(), "{invalid:?}");
        }
    }
}
