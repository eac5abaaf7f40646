//! Finds the posts of an archive, and describes them for a visitor. The caller has checked the right to read them.

use list_server::List;
use mailing_list::archive::{Post, month_of, month_range};
use mailstore::query::Details;

use super::content::Content;
use super::failure::{Failure, Result};
use super::visit::Visit;
use crate::Time;

pub(super) struct PostRow {
    pub(super) id: String,
    pub(super) subject: String,
    pub(super) author: String,
    /// `None` if it is hidden, or stands in `author`.
    pub(super) address: Option<String>,
    pub(super) time: Time,
}

impl PostRow {
    pub(super) fn new(visit: &Visit, post: &Post) -> Self {
        let mut address = post.author.as_ref().map(ToString::to_string);
        // Pipermail writes an address as `ann at example.org`.
        let spelled_out = post.author_name.to_lowercase().replace(" at ", "@");
        let has_name = !post.author_name.trim().is_empty() && address.as_deref() != Some(spelled_out.as_str());
        address = address
            .filter(|_| visit.sees_addresses())
            .map(|address| visit.show(&address));
        let author = if has_name {
            visit.show(&post.author_name)
        } else {
            address.take().unwrap_or_else(|| visit.language.text("lists-somebody"))
        };
        Self {
            id: post.id.clone(),
            subject: visit.subject(&post.subject),
            author,
            address,
            time: visit.time(post.time_s.saturating_mul(1_000)),
        }
    }
}

/// The id of a post or a thread, from a URL.
pub(super) fn parse_id(text: &str) -> Option<String> {
    let is_id = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric());
    is_id.then(|| text.to_ascii_uppercase())
}

pub(super) async fn find(list: &List, id: &str) -> Result<Option<Post>> {
    match parse_id(id) {
        Some(id) => Ok(Box::pin(list.posts(&[id])).await?.pop()),
        None => Ok(None),
    }
}

/// The post that the path names.
pub(super) async fn requested(visit: &Visit) -> Result<Post> {
    find(&visit.list, visit.param("id"))
        .await?
        .ok_or_else(|| Failure::not_found("lists-no-such-post"))
}

/// The month that the path names, as in `2026-03`.
pub(super) fn requested_month(visit: &Visit) -> Result<String> {
    let range = month_range(visit.param("month"));
    range
        .map(|(start, _)| month_of(start))
        .ok_or_else(|| Failure::not_found("lists-no-such-month"))
}

/// The content of each post, in order.
pub(super) async fn contents(visit: &Visit, posts: &[Post], bytes_max: usize) -> Result<Vec<Content>> {
    let messages: Vec<Details> = Box::pin(visit.list.post_messages(posts)).await?;
    let mut contents = Vec::with_capacity(posts.len());
    for post in posts {
        let details = messages.iter().find(|details| details.summary.uid == post.uid);
        contents.push(Content::read(visit, details, bytes_max).await?);
    }
    Ok(contents)
}
