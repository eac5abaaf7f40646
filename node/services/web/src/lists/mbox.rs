//! Streams the posts of a month in the format mboxrd, oldest first.

use axum::body::Body;
use futures::stream;
use list_server::{List, ListError, PostReader};
use mailing_list::archive::Post;
use node_base::time_zone::ClusterZone;

use super::failure::Result;
use super::posts;
use super::visit::Visit;
use crate::download::file;
use crate::limits::LIST_RECORDS_PER_READ;

const SEPARATOR: &[u8] = b"From ";

pub(super) async fn download(visit: Visit) -> Result {
    visit.require_archive()?;
    visit.require_addresses()?;
    let (list, month) = (&visit.list, posts::requested_month(&visit)?);
    let (mut ids, mut last) = (Vec::new(), None::<Post>);
    loop {
        let mut page = Box::pin(list.latest_posts(Some(&month), last.as_ref(), LIST_RECORDS_PER_READ)).await?;
        ids.extend(page.iter().map(|post| post.id.clone()));
        last = page.pop();
        if last.is_none() {
            break;
        }
    }
    let export = Export {
        list: list.clone(),
        zone: visit.state.context.zone.clone(),
        ids,
        current: None,
    };
    let body = Body::from_stream(stream::try_unfold(export, Export::next_piece));
    Ok(file(
        "application/mbox",
        &format!("{}-{month}.mbox", list.address().local()),
        body,
    ))
}

struct Export {
    list: List,
    zone: ClusterZone,
    /// The posts that are left, newest first.
    ids: Vec<String>,
    current: Option<(PostReader, Quoter)>,
}

impl Export {
    async fn next_piece(mut self) -> std::result::Result<Option<(Vec<u8>, Self)>, ListError> {
        let mut piece = Vec::new();
        if let Some((mut reader, mut quoter)) = self.current.take() {
            let next = reader.next().await?;
            match next {
                Some(bytes) => {
                    quoter.push(&bytes, &mut piece);
                    self.current = Some((reader, quoter));
                }
                None => quoter.finish(&mut piece),
            }
            return Ok(Some((piece, self)));
        }
        while let Some(id) = self.ids.pop() {
            let found = Box::pin(self.list.posts(&[id])).await?;
            let messages = Box::pin(self.list.post_messages(&found)).await?;
            let (Some(post), Some(details)) = (found.first(), messages.first()) else {
                continue;
            };
            let reader = Box::pin(self.list.post_reader(details)).await?;
            self.current = Some((reader, Quoter::default()));
            return Ok(Some((separator_line(post, &self.zone).into_bytes(), self)));
        }
        Ok(None)
    }
}

fn separator_line(post: &Post, zone: &ClusterZone) -> String {
    let author = post.author.as_ref().map(ToString::to_string);
    let author = author.filter(|author| author.bytes().all(|byte| byte.is_ascii_graphic()));
    let utc = zone.zoned_datetime(post.time_s.saturating_mul(1_000)).timestamp();
    format!(
        "From {} {}\n",
        author.as_deref().unwrap_or("MAILER-DAEMON"),
        utc.strftime("%a %b %e %H:%M:%S %Y")
    )
}

/// Turns CRLF into LF, and adds a `>` to each line that matches `>*From `.
pub struct Quoter {
    /// How many bytes of [`SEPARATOR`] are held back; `None` once the line cannot match.
    matched: Option<usize>,
    holds_cr: bool,
    is_in_line: bool,
}

impl Default for Quoter {
    fn default() -> Self {
        Self {
            matched: Some(0),
            holds_cr: false,
            is_in_line: false,
        }
    }
}

impl Quoter {
    /// Appends the converted form of the next piece of a message to `out`.
    pub fn push(&mut self, bytes: &[u8], out: &mut Vec<u8>) {
        for &byte in bytes {
            self.is_in_line = byte != b'\n';
            if std::mem::take(&mut self.holds_cr) && byte != b'\n' {
                out.push(b'\r');
            }
            if let Some(matched) = self.matched {
                if byte == SEPARATOR[matched] {
                    self.matched = (matched + 1 < SEPARATOR.len()).then_some(matched + 1);
                    if self.matched.is_none() {
                        out.extend_from_slice(b">From ");
                    }
                    continue;
                }
                out.extend_from_slice(&SEPARATOR[..matched]);
                self.matched = (matched == 0 && byte == b'>').then_some(0);
            }
            match byte {
                b'\r' => self.holds_cr = true,
                b'\n' => {
                    out.push(byte);
                    self.matched = Some(0);
                }
                _ => out.push(byte),
            }
        }
    }

    /// Ends the last line, and appends the empty line that follows a message.
    pub fn finish(mut self, out: &mut Vec<u8>) {
        if self.is_in_line {
            self.push(b"\n", out);
        }
        out.push(b'\n');
    }
}
