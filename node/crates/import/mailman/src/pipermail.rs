//! Finds the post behind each URL of a pipermail archive.
//!
//! A page's number comes from its file name. It is not the post's position in the mbox: owners edit that file, and pipermail
//! skips messages. Posts are named by their index in the caller's slice, so that they need no Message-ID.

pub mod matcher;
mod page;

use std::collections::{BTreeMap, HashSet};
use std::io::Read;
use std::path::Path;

use mail_message::{FieldReader, SentDate};

use crate::Error;
use crate::limits::PAGE_BYTES_MAX;
use matcher::Matcher;
pub use page::Page;

/// The fields of a message in `LIST.mbox/LIST.mbox` by which its page is found. A missing field is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PostHeader {
    /// Without angle brackets.
    pub message_id: String,
    /// The first Message-ID of In-Reply-To, without angle brackets.
    pub in_reply_to: String,
    /// Decoded.
    pub from: String,
    /// Seconds since 1970.
    pub date: Option<i64>,
    /// Decoded.
    pub subject: String,
}

impl PostHeader {
    /// Reads a message's header, without the mbox's `From ` line. The body may follow.
    #[must_use]
    pub fn parse(header: &[u8]) -> Self {
        let mut reader = FieldReader::new(
            &["Message-ID", "In-Reply-To", "From", "Date", "Subject"],
            PAGE_BYTES_MAX,
        );
        _ = reader.push(header);
        let fields = reader.finish();
        let field = |name: &str| {
            fields
                .iter()
                .find(|field| field.name.eq_ignore_ascii_case(name.as_bytes()))
        };
        let id = |name| {
            field(name)
                .map(|field| bare_id(&String::from_utf8_lossy(&field.value)).to_owned())
                .unwrap_or_default()
        };
        let text = |name| field(name).map(mail_message::Field::text).unwrap_or_default();
        let date = field("Date")
            .and_then(|field| SentDate::parse(&field.value))
            .map(|date| date.utc_seconds);
        Self {
            message_id: id("Message-ID"),
            in_reply_to: id("In-Reply-To"),
            from: text("From"),
            date,
            subject: text("Subject"),
        }
    }
}

/// A page that shows a post.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PageLink {
    /// The path below the archive, such as `2005-March/000017.html`.
    pub path: String,
    /// The number in the path. It can occur in two volumes, if an archive was rebuilt over its old files.
    pub number: u32,
    /// The index of the post.
    pub post: usize,
}

/// Where the old URLs lead. Paths are relative to `/pipermail/LIST/` and `/mailman/private/LIST/`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Links {
    /// Sorted by number.
    pub pages: Vec<PageLink>,
    /// The index of the post for each path `attachments/...`.
    pub attachments: BTreeMap<String, usize>,
    /// The paths of pages that are unreadable, or whose post was not found.
    pub unmatched: Vec<String>,
}

/// Matches the pages in `archives/private/LIST` with `posts`, which are in the order of the mbox.
///
/// # Errors
/// Fails if a directory cannot be read.
pub fn read_links(archive_dir: &Path, posts: &[PostHeader]) -> Result<Links, Error> {
    let (mut links, mut matcher, mut seen) = (Links::default(), Matcher::new(posts), HashSet::new());
    let list = archive_dir.file_name().unwrap_or_default();
    for (number, path) in page_paths(archive_dir)? {
        let mut bytes = Vec::new();
        let read = |file: std::fs::File| file.take(PAGE_BYTES_MAX as u64).read_to_end(&mut bytes);
        if std::fs::File::open(archive_dir.join(&path)).and_then(read).is_err() {
            links.unmatched.push(path);
            continue;
        }
        let page = Page::parse(&path, &bytes);
        let post = matcher.find(&page);
        for (owner, attachment) in page.attachments {
            // Replies quote these links, so the first page counts. A list that was renamed has its old name in them.
            let is_own = *list == *owner || archive_dir.join(&attachment).is_file();
            if is_own && seen.insert(attachment.clone()) {
                links.attachments.extend(post.map(|post| (attachment, post)));
            }
        }
        match post {
            Some(post) => links.pages.push(PageLink { path, number, post }),
            None => links.unmatched.push(path),
        }
    }
    Ok(links)
}

/// The number and path of each page, sorted. The names of volumes are `2005`, `2005q1`, `2005-March`, `Week-of-Mon-20050228`
/// and `20050304`.
fn page_paths(archive_dir: &Path) -> Result<Vec<(u32, String)>, Error> {
    let mut pages = Vec::new();
    for volume in names(archive_dir)? {
        let dir = archive_dir.join(&volume);
        if volume
            .trim_start_matches("Week-of-Mon-")
            .starts_with(|letter: char| letter.is_ascii_digit())
            && dir.is_dir()
        {
            let page = |name: String| Some((name.strip_suffix(".html")?.parse().ok()?, format!("{volume}/{name}")));
            pages.extend(names(&dir)?.into_iter().filter_map(page));
        }
    }
    pages.sort_unstable();
    Ok(pages)
}

fn names(dir: &Path) -> Result<Vec<String>, Error> {
    let entries = std::fs::read_dir(dir).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let entries = entries.map_err(|cause| Error::Io {
        path: dir.to_owned(),
        cause,
    })?;
    Ok(entries
        .iter()
        .filter_map(|entry| entry.file_name().into_string().ok())
        .collect())
}

/// The text between the first angle brackets, or all of it.
fn bare_id(value: &str) -> &str {
    let inside = value.split_once('<').map_or(value, |(_, rest)| rest);
    inside.split_once('>').map_or(inside, |(id, _)| id).trim()
}
