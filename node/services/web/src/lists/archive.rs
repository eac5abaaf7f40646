//! The overviews of an archive: its latest threads with its months, and the posts of one month.

use askama::Template;
use localization::Language;
use mailing_list::archive::first_day;

use super::failure::Result;
use super::frame::Frame;
use super::posts::{self, PostRow};
use super::visit::Visit;
use crate::limits::LIST_ROWS_PER_PAGE;
use crate::translation::Translator;

#[derive(Template)]
#[template(path = "lists/archive.html")]
struct LatestPage<'a> {
    t: Translator,
    frame: &'a Frame,
    threads: Vec<ThreadRow>,
    /// The last thread of this page, if more follow.
    after: Option<String>,
    years: Vec<Year>,
}

struct ThreadRow {
    id: String,
    replies: u64,
    first: PostRow,
    last: PostRow,
}

struct Year {
    number: String,
    months: Vec<Month>,
}

struct Month {
    id: String,
    name: String,
    posts: u64,
}

#[derive(Template)]
#[template(path = "lists/month.html")]
struct MonthPage<'a> {
    t: Translator,
    frame: &'a Frame,
    month: &'a str,
    rows: Vec<PostRow>,
    /// The last post of this page, if more follow.
    after: Option<String>,
    has_mbox: bool,
}

pub(super) async fn latest(visit: Visit) -> Result {
    visit.require_archive()?;
    let list = &visit.list;
    let previous = match posts::parse_id(visit.query.get("after")) {
        Some(id) => Box::pin(list.thread_summaries(&[id]))
            .await?
            .pop()
            .map(|summary| summary.thread),
        None => None,
    };
    let mut summaries = Box::pin(list.threads(previous.as_ref(), LIST_ROWS_PER_PAGE + 1)).await?;
    let months = Box::pin(list.months()).await?;
    let has_more = summaries.len() > LIST_ROWS_PER_PAGE;
    summaries.truncate(LIST_ROWS_PER_PAGE);
    let threads = summaries.iter().map(|summary| ThreadRow {
        id: summary.thread.id.clone(),
        replies: summary.thread.posts.saturating_sub(1),
        first: PostRow::new(&visit, &summary.first),
        last: PostRow::new(&visit, &summary.last),
    });
    let frame = visit.frame("lists-archive").in_tab("/archive");
    Ok(frame.respond(&LatestPage {
        t: frame.t,
        frame: &frame,
        threads: threads.collect(),
        after: summaries
            .last()
            .filter(|_| has_more)
            .map(|summary| summary.thread.id.clone()),
        years: years(&months, visit.language),
    }))
}

/// The year of a month such as `2026-03`.
fn year_of(month: &str) -> &str {
    month.split('-').next().unwrap_or_default()
}

fn years(months: &[(String, u64)], language: Language) -> Vec<Year> {
    let month = |(id, count): &(String, u64)| Month {
        id: id.clone(),
        name: first_day(id).map_or_else(|| id.clone(), |day| language.month_name(day)),
        posts: *count,
    };
    let runs = months.chunk_by(|one, other| year_of(&one.0) == year_of(&other.0));
    runs.map(|run| Year {
        number: year_of(&run[0].0).to_owned(),
        months: run.iter().rev().map(month).collect(),
    })
    .collect()
}

pub(super) async fn month(visit: Visit) -> Result {
    visit.require_archive()?;
    let (list, month) = (&visit.list, posts::requested_month(&visit)?);
    let previous = posts::find(list, visit.query.get("after")).await?;
    let mut found = Box::pin(list.latest_posts(Some(&month), previous.as_ref(), LIST_ROWS_PER_PAGE + 1)).await?;
    let has_more = found.len() > LIST_ROWS_PER_PAGE;
    found.truncate(LIST_ROWS_PER_PAGE);
    let title = first_day(&month).map_or_else(|| month.clone(), |day| visit.language.month(day));
    let frame = visit.frame_with_title(title).in_tab("/archive");
    Ok(frame.respond(&MonthPage {
        t: frame.t,
        frame: &frame,
        month: &month,
        rows: found.iter().map(|post| PostRow::new(&visit, post)).collect(),
        after: found.last().filter(|_| has_more).map(|post| post.id.clone()),
        has_mbox: visit.sees_addresses(),
    }))
}
