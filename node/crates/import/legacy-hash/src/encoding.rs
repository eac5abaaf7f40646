//! Decodes the fields of a hash: numbers, hex, and the variants of base64.

use base64::Engine;
use base64::alphabet::{self, Alphabet};
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};

use crate::InvalidHash::{self, Malformed};

/// Splits `text` at `$` into exactly `N` fields.
pub(crate) fn fields<const N: usize>(text: &str) -> Result<[&str; N], InvalidHash> {
    text.split('$').collect::<Vec<_>>().try_into().map_err(|_| Malformed)
}

/// Parses a decimal number above zero.
pub(crate) fn count(digits: &str) -> Result<u32, InvalidHash> {
    digits.parse().ok().filter(|count| *count > 0).ok_or(Malformed)
}

pub(crate) fn hex(text: &str) -> Result<Vec<u8>, InvalidHash> {
    hex::decode(text).map_err(|_| Malformed)
}

/// Decodes standard base64, with or without padding. passlib and OpenLDAP write `.` for `+`.
pub(crate) fn base64(text: &str) -> Result<Vec<u8>, InvalidHash> {
    decode(&alphabet::STANDARD, &text.replace('.', "+"))
}

pub(crate) fn bcrypt64(text: &str) -> Result<Vec<u8>, InvalidHash> {
    decode(&alphabet::BCRYPT, text)
}

fn decode(alphabet: &Alphabet, text: &str) -> Result<Vec<u8>, InvalidHash> {
    let tolerant = GeneralPurposeConfig::new()
        .with_decode_padding_mode(DecodePaddingMode::Indifferent)
        .with_decode_allow_trailing_bits(true);
    GeneralPurpose::new(alphabet, tolerant)
        .decode(text)
        .map_err(|_| Malformed)
}

/// Decodes the base64 of crypt(3), in which each group of four digits holds three bytes, the lowest first.
pub(crate) fn crypt64(text: &str) -> Result<Vec<u8>, InvalidHash> {
    let mut bytes = Vec::new();
    for group in text.as_bytes().chunks(4) {
        if group.len() == 1 {
            return Err(Malformed);
        }
        bytes.extend(&crypt64_number(group)?.to_le_bytes()[..group.len() - 1]);
    }
    Ok(bytes)
}

/// Decodes up to five digits of crypt(3)'s base64, the lowest first.
pub(crate) fn crypt64_number(digits: &[u8]) -> Result<u32, InvalidHash> {
    digits.iter().rev().try_fold(0, |number, digit| {
        let value = match digit {
            b'.'..=b'9' => digit - b'.',
            b'A'..=b'Z' => digit - b'A' + 12,
            b'a'..=b'z' => digit - b'a' + 38,
            _ => return Err(Malformed),
        };
        Ok(number << 6 | u32::from(value))
    })
}
