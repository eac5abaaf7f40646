//! The messages of a run. Each has a number, and is regenerated from the seed and that number for comparisons.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::limits::{BODY_BYTES_MAX, LARGE_BYTES_MAX, LARGE_MESSAGE_INTERVAL};

const ID_START: &str = "Message-ID: <";
const ID_END: &str = "@campaign.example>";
/// The body section to fetch for a message's number.
pub(super) const MESSAGE_ID_SECTION: &str = "BODY.PEEK[HEADER.FIELDS (MESSAGE-ID)]";

/// Message `number` of a run, in lines that end with CR LF.
pub fn generate(seed: u64, number: u32) -> Vec<u8> {
    let mut rng = StdRng::seed_from_u64(seed.rotate_left(32) ^ u64::from(number));
    let bytes_max = match number % LARGE_MESSAGE_INTERVAL {
        0 => LARGE_BYTES_MAX,
        _ => BODY_BYTES_MAX,
    };
    let end = rng.random_range(0..bytes_max);
    let mut out = format!(
        "{ID_START}{number}{ID_END}\r\nFrom: sender@campaign.example\r\nSubject: number {number}\r\n\r\n\
         This is message {number} of seed {seed}.\r\n"
    )
    .into_bytes();
    while out.len() < end {
        // Include leading dots and empty lines.
        if rng.random_range(0..8) == 0 {
            out.extend_from_slice(&b"..."[..rng.random_range(0..3)]);
        }
        let length = rng.random_range(0..=76);
        out.extend((0..length).map(|_| rng.random_range(b' '..=b'~')));
        out.extend_from_slice(b"\r\n");
    }
    out
}

/// The number of the message with this header.
pub fn parse_number(header: &[u8]) -> Option<u32> {
    let header = String::from_utf8_lossy(header);
    let (_, rest) = header.split_once(ID_START)?;
    let (number, _) = rest.split_once(ID_END)?;
    number.parse().ok()
}

/// Describes what is wrong with the stored form of a delivered or appended message, if anything.
pub fn describe_mismatch(stored: &[u8], sent: &[u8], delivered_to: Option<&str>) -> Option<String> {
    let Some(prefix) = stored.strip_suffix(sent) else {
        return Some(format!(
            "{} octets were sent, but {} octets with different content were stored",
            sent.len(),
            stored.len()
        ));
    };
    let Some(user) = delivered_to else {
        return (!prefix.is_empty())
            .then(|| format!("{} unexpected octets precede the appended message", prefix.len()));
    };
    let prefix = String::from_utf8_lossy(prefix);
    let delivered_to = format!("Delivered-To: {user}");
    let mut lines = prefix.split_terminator("\r\n");
    let is_trace = lines.next().is_some_and(|line| line.starts_with("Return-Path: <"))
        && lines.next() == Some(delivered_to.as_str())
        && lines.next().is_some_and(|line| line.starts_with("Received: from "))
        && lines.all(|line| line.starts_with('\t'));
    (!is_trace).then(|| format!("the message has the unexpected prefix {prefix:?}"))
}
