//! Searches the subjects and texts of an archive.
//!
//! Invariant: a stranger finds a post only by words that its page shows. Otherwise the results would spell out hidden addresses.

use std::cmp::Reverse;

use askama::Template;
use axum::http::StatusCode;
use list_server::ListError;
use mail_message::{SearchScope, find_folded, fold_ignoring_accents};
use mail_model::Uid;
use mailbox::{Filter, Unobserved};
use mailing_list::archive::Post;
use mailstore::front::SelectMode;
use tokio::time::timeout;

use super::failure::{Notice, Result};
use super::frame::Frame;
use super::posts::{self, PostRow};
use super::text;
use super::visit::Visit;
use crate::limits::{
    LIST_POST_BYTES_MAX, LIST_SEARCH_BYTES_MAX, LIST_SEARCH_RESULTS_MAX, LIST_SEARCH_TIMEOUT, LIST_SEARCH_WORDS_MAX,
};
use crate::translation::{Text, Translator};

/// Each one starts or ends a phrase, because languages differ in which does what: “a”, „a“, „a”, «a», »a«.
const QUOTATION_MARKS: [char; 8] = ['"', '“', '”', '„', '«', '»', '「', '」'];

#[derive(Template)]
#[template(path = "lists/search.html")]
struct Page<'a> {
    t: Translator,
    frame: &'a Frame,
    query: &'a str,
    has_searched: bool,
    rows: Vec<PostRow>,
    results_max: usize,
}

pub(super) async fn show(visit: Visit) -> Result {
    visit.require_archive()?;
    let query = text::clean(visit.query.get("q"));
    let words = words_of(&query);
    let (mut notice, mut found) = (refusal(&visit, &query, &words), Vec::new());
    if notice.is_none() && !words.is_empty() {
        match timeout(LIST_SEARCH_TIMEOUT, Box::pin(search(&visit, &words))).await {
            Ok(outcome) => found = outcome?,
            Err(_) => {
                let text = Text::new("lists-search-timeout");
                notice = Some(Notice::new(StatusCode::SERVICE_UNAVAILABLE, text));
            }
        }
    }
    found.sort_by_key(|post: &Post| Reverse(post.time_s));
    let has_searched = notice.is_none() && !words.is_empty();
    let frame = visit.frame("lists-search-title").in_tab("/archive").with(notice);
    Ok(frame.respond(&Page {
        t: frame.t,
        frame: &frame,
        query: &query,
        has_searched,
        rows: found.iter().map(|post| PostRow::new(&visit, post)).collect(),
        results_max: LIST_SEARCH_RESULTS_MAX,
    }))
}

/// What stands in quotation marks counts as one word.
pub fn words_of(query: &str) -> Vec<String> {
    let mut words = Vec::new();
    for (index, piece) in query.split(QUOTATION_MARKS).enumerate() {
        match index % 2 {
            0 => words.extend(piece.split_whitespace().map(str::to_owned)),
            _ => words.push(piece.trim().to_owned()),
        }
    }
    words.retain(|word| !word.is_empty());
    words
}

fn refusal(visit: &Visit, query: &str, words: &[String]) -> Option<Notice> {
    if query.len() > LIST_SEARCH_BYTES_MAX || words.len() > LIST_SEARCH_WORDS_MAX {
        return Some(Notice::refused(
            Text::new("lists-search-too-long").count("count", LIST_SEARCH_WORDS_MAX),
        ));
    }
    (!visit.sees_addresses() && query.contains(['@', '＠']))
        .then(|| Notice::refused(Text::new("lists-search-needs-sign-in")))
}

fn filter_of(words: &[String]) -> Filter {
    let anywhere = |word: &String| {
        let body = Filter::Text(SearchScope::Body, word.clone());
        Filter::Or(Box::new(Filter::Subject(word.clone())), Box::new(body))
    };
    Filter::And(words.iter().map(anywhere).collect()).ignoring_accents()
}

async fn search(visit: &Visit, words: &[String]) -> Result<Vec<Post>> {
    let (state, list) = (&visit.state, &visit.list);
    let permits = if visit.sees_addresses() {
        &state.member_searches
    } else {
        &state.stranger_searches
    };
    let _permit = permits.acquire().await.map_err(|_| Notice::busy())?;
    let Some(archive) = Box::pin(list.archive_mailbox()).await? else {
        return Ok(Vec::new());
    };
    let view = Box::pin(list.account.select(archive.id, SelectMode::ReadOnly)).await?;
    let (filter, mut observer) = (filter_of(words), Unobserved);
    let outcome = Box::pin(state.context.mail.search(&view, &filter, &mut observer)).await;
    let positions = outcome.map_err(|error| match error {
        mailbox::Error::Store(error) => Notice::from(ListError::from(error)),
        _ => Notice::busy(),
    })?;
    let newest = &positions[positions.len().saturating_sub(LIST_SEARCH_RESULTS_MAX)..];
    let uid_at = |position: &usize| view.entries().get(*position).map(|entry| entry.uid);
    let uids: Vec<Uid> = newest.iter().filter_map(uid_at).collect();
    let found = Box::pin(list.posts_by_uid(&uids)).await?;
    if visit.sees_addresses() {
        return Ok(found);
    }
    let contents = posts::contents(visit, &found, LIST_POST_BYTES_MAX).await?;
    let words = Vec::from_iter(words.iter().map(|word| fold_ignoring_accents(word)));
    let visible = found.into_iter().zip(contents).filter(|(post, content)| {
        let shown = fold_ignoring_accents(&format!("{}\0{}", visit.show(&post.subject), content.text));
        words.iter().all(|word| find_folded(shown.as_bytes(), word).is_some())
    });
    Ok(visible.map(|(post, _)| post).collect())
}
