//! Reads a page that Mailman 2.1 made from `article.html`. The words of that template differ by language; its tags do not.

use jiff::civil::DateTime;
use jiff::tz::Offset;
use percent_encoding::percent_decode_str;

use crate::text::{decode, unescape};

const MONTHS: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];

/// What a page says about its post.
#[derive(Debug, Default)]
pub struct Page {
    /// In-Reply-To of the mailto link: the post's own Message-ID with angle brackets, or in early versions its parent's without.
    pub(super) link: String,
    pub(super) subject: String,
    /// The author's address, usually with a translation of " at " for the `@`.
    pub(super) address: String,
    /// What the date may mean, in seconds since 1970 by the server's local time.
    pub(super) local_times: Vec<i64>,
    /// The name of the list and the path below its archive, for each link to an attachment.
    pub(super) attachments: Vec<(String, String)>,
}

impl Page {
    /// Reads the page at `path` below the archive. What it lacks stays empty.
    #[must_use]
    pub fn parse(path: &str, bytes: &[u8]) -> Self {
        let ascii = String::from_utf8_lossy(bytes).to_ascii_lowercase();
        let charset = ascii
            .split_once("text/html; charset=")
            .and_then(|(_, rest)| rest.split('"').next());
        let html = decode(charset.unwrap_or_default(), bytes);
        let (head, body) = html.split_once("<!--beginarticle-->").unwrap_or((&html, ""));
        let lower = head.to_ascii_lowercase();
        // The text between `open` and `close`, after `anchor`.
        let between = |anchor: &str, open: &str, close: &str| {
            let from = lower.find(anchor)?;
            let start = from + lower[from..].find(open)? + open.len();
            Some(head[start..start + lower[start..].find(close)?].trim())
        };
        let address = between("</h1>", "mailto:", "</a>").and_then(|link| link.split_once('>'));
        let link = between("mailto:", "in-reply-to=", "\"")
            .and_then(|id| id.split('&').next())
            .unwrap_or_default();
        Self {
            link: percent_decode_str(link).decode_utf8_lossy().into_owned(),
            subject: unescape(between("", "<h1>", "</h1>").unwrap_or_default()),
            address: unescape(address.unwrap_or_default().1),
            local_times: between("</h1>", "<i>", "</i>")
                .and_then(|date| local_times(path, &unescape(date)))
                .unwrap_or_default(),
            attachments: body.split("HREF=\"").skip(1).filter_map(attachment).collect(),
        }
    }
}

/// Reads the numbers of a date in any language. The month comes from the name of a monthly volume, and is open otherwise.
fn local_times(path: &str, date: &str) -> Option<Vec<i64>> {
    let words = || {
        date.split(|letter: char| !letter.is_ascii_digit() && letter != ':')
            .filter(|word| !word.is_empty())
    };
    let mut clock = words()
        .find(|word| word.len() > 3 && word.contains(':'))?
        .split(':')
        .map(str::parse::<i8>);
    let (hour, minute, second) = (
        clock.next()?.ok()?,
        clock.next()?.ok()?,
        clock.next().unwrap_or(Ok(0)).ok()?,
    );
    let year = words().find_map(|word| word.parse::<i16>().ok().filter(|year| *year >= 1900))?;
    let named = (1..=12).zip(MONTHS).find(|(_, name)| path.contains(name));
    let months = named.map_or(1..=12, |(month, _)| month..=month);
    // Where the month is a number too, either may be the day.
    let days: Vec<i8> = words()
        .filter(|word| word.len() <= 2)
        .filter_map(|word| word.parse().ok())
        .take(2)
        .collect();
    let time = |month, day| {
        Offset::UTC
            .to_timestamp(DateTime::new(year, month, day, hour, minute, second, 0).ok()?)
            .ok()
    };
    Some(
        months
            .flat_map(|month| days.iter().filter_map(move |&day| time(month, day)))
            .map(|time| time.as_second())
            .collect(),
    )
}

fn attachment(link: &str) -> Option<(String, String)> {
    let (before, after) = link.split('"').next()?.split_once("/attachments/")?;
    let path = after
        .split(|letter: char| !letter.is_ascii_alphanumeric() && !"/._-+".contains(letter))
        .next()?;
    let is_plain = path.split('/').all(|name| !matches!(name, "" | "." | ".."));
    is_plain.then(|| {
        (
            before.rsplit('/').next().unwrap_or_default().to_owned(),
            format!("attachments/{path}"),
        )
    })
}
