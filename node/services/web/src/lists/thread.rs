//! The pages with the text of posts: a thread, one long post, and the removal of a post.

use askama::Template;
use axum::extract::Request;
use axum::response::{IntoResponse, Redirect};
use list_server::Role;
use mailing_list::archive::Post;

use super::content::Content;
use super::failure::{Failure, Notice, Result};
use super::frame::Frame;
use super::posts::{self, PostRow};
use super::visit::Visit;
use crate::limits::{LIST_POST_BYTES_MAX, LIST_POSTS_PER_PAGE, LIST_WHOLE_POST_BYTES_MAX};
use crate::translation::{Text, Translator};

#[derive(Template)]
#[template(path = "lists/thread.html")]
struct Page<'a> {
    t: Translator,
    frame: &'a Frame,
    thread: &'a str,
    articles: Vec<Article>,
    view: View,
    may_remove: bool,
}

/// Which part of its thread a page shows.
struct View {
    is_start: bool,
    is_single_post: bool,
    /// The first post of the next page.
    next: Option<String>,
}

struct Article {
    row: PostRow,
    has_own_subject: bool,
    parent: Option<Parent>,
    content: Content,
}

/// A subject without the tag of its list. A reply may have `Re:` between the two.
fn without_tag(subject: &str) -> &str {
    let rest = subject.strip_prefix('[').and_then(|rest| rest.split_once("] "));
    rest.map_or(subject, |(_, rest)| rest)
}

struct Parent {
    url: String,
    author: String,
}

pub(super) async fn show(visit: Visit) -> Result {
    visit.require_archive()?;
    let thread = posts::parse_id(visit.param("id")).ok_or_else(|| Failure::not_found("lists-no-such-thread"))?;
    let from = posts::find(&visit.list, visit.query.get("from"))
        .await?
        .filter(|post| post.thread == thread);
    let mut shown = Box::pin(visit.list.thread_posts(&thread, from.as_ref(), LIST_POSTS_PER_PAGE + 1)).await?;
    let view = View {
        is_start: from.is_none(),
        is_single_post: false,
        next: shown.get(LIST_POSTS_PER_PAGE).map(|post| post.id.clone()),
    };
    shown.truncate(LIST_POSTS_PER_PAGE);
    Box::pin(page(&visit, &shown, view)).await
}

/// Leads to a post within its thread.
pub(super) async fn find_post(visit: Visit) -> Result {
    visit.require_archive()?;
    let Post { id, thread, .. } = posts::requested(&visit).await?;
    let first_page = Box::pin(visit.list.thread_posts(&thread, None, LIST_POSTS_PER_PAGE)).await?;
    let rest = if first_page.iter().any(|post| post.id == id) {
        format!("/thread/{thread}#{id}")
    } else {
        format!("/thread/{thread}?from={id}#{id}")
    };
    Ok(Redirect::to(&visit.list.links.path(&rest)).into_response())
}

pub(super) async fn whole_post(visit: Visit) -> Result {
    visit.require_archive()?;
    let shown = [posts::requested(&visit).await?];
    let view = View {
        is_start: false,
        is_single_post: true,
        next: None,
    };
    Box::pin(page(&visit, &shown, view)).await
}

async fn page(visit: &Visit, shown: &[Post], view: View) -> Result {
    let first = shown
        .first()
        .ok_or_else(|| Failure::not_found("lists-no-such-thread"))?;
    let parent_ids = Vec::from_iter(shown.iter().filter_map(|post| post.parent.clone()));
    let parents = Box::pin(visit.list.posts(&parent_ids)).await?;
    let bytes_max = if view.is_single_post {
        LIST_WHOLE_POST_BYTES_MAX
    } else {
        LIST_POST_BYTES_MAX
    };
    let contents = posts::contents(visit, shown, bytes_max).await?;
    let link_to = |parent: &Post| Parent {
        url: if shown.iter().any(|post| post.id == parent.id) {
            format!("#{}", parent.id)
        } else {
            visit.list.links.path(&format!("/post/{}", parent.id))
        },
        author: PostRow::new(visit, parent).author,
    };
    let articles = shown.iter().zip(contents).map(|(post, content)| Article {
        row: PostRow::new(visit, post),
        has_own_subject: !post.subject.ends_with(without_tag(&first.subject)),
        parent: parents
            .iter()
            .find(|parent| post.parent.as_ref() == Some(&parent.id))
            .map(link_to),
        content,
    });
    let frame = visit.frame_with_title(visit.subject(&first.subject)).in_tab("/archive");
    Ok(frame.respond(&Page {
        t: frame.t,
        frame: &frame,
        thread: &first.thread,
        articles: articles.collect(),
        view,
        may_remove: visit.role == Role::Owner,
    }))
}

pub(super) async fn ask_to_remove(visit: Visit) -> Result {
    visit.require(Role::Owner)?;
    let post = posts::requested(&visit).await?;
    let PostRow {
        subject, author, time, ..
    } = PostRow::new(&visit, &post);
    let question = Text::new("lists-remove-question")
        .with("subject", subject)
        .with("author", author)
        .with("time", time.minute);
    Ok(visit
        .frame("lists-remove-title")
        .in_tab("/archive")
        .ask(question, "lists-remove-post"))
}

pub(super) async fn remove(visit: Visit, request: Request) -> Result {
    visit.form(Role::Owner, request).await?;
    let post = posts::requested(&visit).await?;
    Box::pin(visit.list.remove_post(&post.id)).await?;
    visit.log(&format!("post {} removed", post.id));
    Ok(visit
        .frame("lists-remove-title")
        .in_tab("/archive")
        .tell(Notice::done(Text::new("lists-post-removed"))))
}
