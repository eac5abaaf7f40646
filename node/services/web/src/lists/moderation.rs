//! The page on which moderators decide on held posts and on requests to join.

use askama::Template;
use axum::extract::Request;
use list_server::{Decision, HeldPost, ListError, Missing, Role};
use localization::Language;
use mail_model::Address;

use super::content::Content;
use super::failure::{Notice, Result};
use super::form::Fields;
use super::frame::Frame;
use super::visit::Visit;
use crate::Time;
use crate::limits::{LIST_POST_BYTES_MAX, LIST_POSTS_PER_PAGE, LIST_ROWS_PER_PAGE, LIST_WHOLE_POST_BYTES_MAX};
use crate::translation::{Text, Translator};

type Outcome = std::result::Result<Notice, Notice>;

#[derive(Template)]
#[template(path = "lists/moderate.html")]
struct Page<'a> {
    t: Translator,
    frame: &'a Frame,
    held: Vec<HeldRow>,
    held_count: usize,
    /// The last held post of this page, if more follow.
    after: Option<u32>,
    is_single_post: bool,
    requests: Vec<RequestRow>,
    request_count: usize,
}

struct HeldRow {
    number: u32,
    subject: String,
    author: String,
    is_proven: bool,
    is_for_owners: bool,
    reason: String,
    size: String,
    time: Time,
    content: Content,
}

struct RequestRow {
    address: String,
    name: String,
    time: Time,
}

pub(super) async fn show(visit: Visit) -> Result {
    visit.require(Role::Moderator)?;
    Box::pin(page(&visit, None)).await
}

pub(super) async fn submit(visit: Visit, request: Request) -> Result {
    let fields = visit.form(Role::Moderator, request).await?;
    let outcome = match fields.get("decision") {
        "admit" => Box::pin(decide_requests(&visit, &fields, true)).await,
        "decline" => Box::pin(decide_requests(&visit, &fields, false)).await,
        _ => Box::pin(decide_posts(&visit, &fields)).await,
    };
    let (Ok(notice) | Err(notice)) = outcome;
    Box::pin(page(&visit, Some(notice))).await
}

async fn decide_posts(visit: &Visit, fields: &Fields) -> Outcome {
    let (decision, done_id) = match fields.get("decision") {
        "approve" => (Decision::Approve, "lists-approved"),
        "approve-author" => (Decision::ApproveAuthor, "lists-approved-author"),
        "reject" => (Decision::Reject(fields.get("reason").to_owned()), "lists-rejected"),
        "discard" => (Decision::Discard, "lists-discarded"),
        "ban" => (Decision::Ban, "lists-banned"),
        _ => return Err(Notice::unreadable_form()),
    };
    let (numbers, held) = (fields.all("post"), Box::pin(visit.list.held()).await?);
    let mut tally = Tally::default();
    for number in numbers.iter().take(LIST_POSTS_PER_PAGE) {
        let post = held.iter().find(|post| number.parse::<u32>() == Ok(post.number.get()));
        let outcome = match post {
            Some(post) => Box::pin(visit.list.moderate(post, &decision)).await,
            None => Err(ListError::NotFound(Missing::HeldPost)),
        };
        tally.count(outcome);
    }
    Ok(tally.conclude(visit, done_id))
}

async fn decide_requests(visit: &Visit, fields: &Fields, is_approved: bool) -> Outcome {
    let addresses = Vec::from_iter(fields.all("request").iter().filter_map(|text| Address::new(text).ok()));
    let mut tally = Tally::default();
    for address in addresses.iter().take(LIST_ROWS_PER_PAGE) {
        let outcome = Box::pin(visit.list.decide_request(address, is_approved)).await;
        tally.count(outcome);
    }
    Ok(tally.conclude(
        visit,
        if is_approved {
            "lists-admitted"
        } else {
            "lists-declined"
        },
    ))
}

/// The outcomes of several decisions. One that fails does not stop the others.
#[derive(Default)]
struct Tally {
    done: usize,
    gone: usize,
    failure: Option<Notice>,
}

impl Tally {
    fn count(&mut self, outcome: std::result::Result<(), ListError>) {
        match outcome {
            Ok(()) => self.done += 1,
            Err(ListError::NotFound(_)) => self.gone += 1,
            Err(error) => self.failure = Some(error.into()),
        }
    }

    /// `done_id` names the text that counts the decisions.
    fn conclude(self, visit: &Visit, done_id: &'static str) -> Notice {
        let done = Text::new(done_id).count("count", self.done);
        if self.done > 0 {
            visit.log(&done.plain(Language::English));
        }
        let gone = (self.gone > 0).then(|| Text::new("lists-decided-before").count("count", self.gone));
        let notice = Notice::done(done.then(gone));
        match self.failure {
            Some(failure) => notice.followed_by(failure),
            None if self.done + self.gone == 0 => Notice::refused(Text::new("lists-check-a-box")),
            None => notice,
        }
    }
}

async fn held_row(visit: &Visit, post: &HeldPost, bytes_max: usize) -> Result<HeldRow> {
    let details = Box::pin(visit.list.held_message(post)).await?;
    let content = Content::read(visit, details.as_ref(), bytes_max).await?;
    let reason = post
        .cause
        .as_ref()
        .map_or_else(|| post.reason.clone(), |cause| cause.text(visit.language));
    Ok(HeldRow {
        number: post.number.get(),
        subject: visit.subject(&post.subject),
        author: post.author.as_ref().map_or_else(
            || visit.language.text("lists-no-valid-address"),
            |author| visit.show(&author.quoted()),
        ),
        is_proven: post.is_proven,
        is_for_owners: post.is_for_owners,
        reason: visit.show(&reason),
        size: visit.language.size(post.bytes),
        time: visit.time(post.held_ms),
        content,
    })
}

async fn page(visit: &Visit, notice: Option<Notice>) -> Result {
    let mut waiting = Box::pin(visit.list.held()).await?;
    let requests = Box::pin(visit.list.requests()).await?;
    let (single, after) = (
        visit.query.get("post").parse::<u32>().ok(),
        visit.query.get("after").parse::<u32>().ok(),
    );
    let held_count = waiting.len();
    waiting.retain(|post| Some(post.number.get()) > after && single.is_none_or(|number| number == post.number.get()));
    let bytes_max = if single.is_some() {
        LIST_WHOLE_POST_BYTES_MAX
    } else {
        LIST_POST_BYTES_MAX
    };
    let mut held = Vec::new();
    for post in waiting.iter().take(LIST_POSTS_PER_PAGE) {
        held.push(held_row(visit, post, bytes_max).await?);
    }
    let request_rows = requests.iter().take(LIST_ROWS_PER_PAGE).map(|member| RequestRow {
        address: member.address.quoted(),
        name: visit.show(member.name()),
        time: visit.time(member.joined_ms),
    });
    let frame = visit.frame("lists-moderation").in_tab("/moderate").with(notice);
    Ok(frame.respond(&Page {
        t: frame.t,
        frame: &frame,
        after: held.last().filter(|_| waiting.len() > held.len()).map(|row| row.number),
        held,
        held_count,
        is_single_post: single.is_some(),
        requests: request_rows.collect(),
        request_count: requests.len(),
    }))
}
