//! The records of an archive's index, and the name of a post.

use mail_model::{Address, Uid};
use minicbor::{Decode, Encode};
use sha1::{Digest, Sha1};

use crate::token::base32;

/// A post in the archive.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Post {
    /// See [`post_id`].
    #[n(0)]
    pub id: String,
    /// Its message in the mailbox of the archive.
    #[n(1)]
    pub uid: Uid,
    /// The id of the post that began its thread.
    #[n(2)]
    pub thread: String,
    /// The id of its nearest ancestor in the archive.
    #[n(3)]
    pub parent: Option<String>,
    /// When it was received, in seconds since 1970.
    #[n(4)]
    pub time_s: u64,
    /// The name of its author; may be empty, and may have an address in it.
    #[n(5)]
    pub author_name: String,
    /// The address of its author.
    #[n(6)]
    pub author: Option<Address>,
    /// Its subject.
    #[n(7)]
    pub subject: String,
}

/// A thread in the archive.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Thread {
    /// The id of the post that began it, which may have been removed.
    #[n(0)]
    pub id: String,
    /// The number of its posts.
    #[n(1)]
    pub posts: u64,
    /// The time and id of its earliest post.
    #[n(2)]
    pub first: (u64, String),
    /// The time and id of its latest post.
    #[n(3)]
    pub last: (u64, String),
}

/// The name of the post with this Message-ID, as HyperKitty forms it: base 32 of the SHA-1 of the id without its brackets.
#[must_use]
pub fn post_id(message_id: &str) -> String {
    base32(&Sha1::digest(message_id.as_bytes())).to_ascii_uppercase()
}

/// The name of a post without a Message-ID, from the header with which `message` begins.
#[must_use]
pub fn post_id_without_message_id(message: &[u8]) -> String {
    let header = crate::PostHeader::read(message);
    post_id(&["From", "Date", "Subject"].map(|name| header.text(name)).join("\n"))
}

/// The month of a time in UTC, such as `2026-03`.
#[must_use]
pub fn month_of(time_s: u64) -> String {
    let time = i64::try_from(time_s)
        .ok()
        .and_then(|seconds| jiff::Timestamp::from_second(seconds).ok());
    time.unwrap_or(jiff::Timestamp::MAX).strftime("%Y-%m").to_string()
}

/// The first day of a month such as `2026-03`.
#[must_use]
pub fn first_day(month: &str) -> Option<jiff::civil::Date> {
    format!("{month}-01").parse().ok()
}

/// The first second of a month such as `2026-03`, and the first second after it.
#[must_use]
pub fn month_range(month: &str) -> Option<(u64, u64)> {
    let (year, number) = month.split_once('-')?;
    let (year, number): (u16, u8) = (year.parse().ok()?, number.parse().ok()?);
    let start = |year: u16, number: u8| {
        let time: jiff::Timestamp = format!("{year:04}-{number:02}-01T00:00:00Z").parse().ok()?;
        u64::try_from(time.as_second()).ok()
    };
    Some((
        start(year, number)?,
        start(year + u16::from(number / 12), number % 12 + 1)?,
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_post_has_the_name_that_hyperkitty_gives_it() {
        assert_eq!(post_id("post@example.org"), "NKZCSTZGJ25VT2XDGSFK3CYX4AWQPKP2");
    }

    #[test]
    fn a_month_ends_where_the_next_begins() {
        let (start, end) = month_range("2025-12").unwrap();
        assert_eq!(
            [start - 1, start, end - 1, end].map(month_of),
            ["2025-11", "2025-12", "2025-12", "2026-01"]
        );
        assert_eq!(month_range("2025-13"), None);
        assert_eq!(first_day("2025-12"), Some(jiff::civil::date(2025, 12, 1)));
    }
}
