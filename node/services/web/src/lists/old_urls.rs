//! Redirects the URLs of Mailman 2, pipermail, HyperKitty and Postorius.
//!
//! Invariant: a redirect shows nothing of a private archive. The id of a post is a hash of its Message-ID, so the URL of a private
//! post leads to `/lists/ADDRESS/old/…`, which asks for the sign-in before it looks the post up.

use axum::Router;
use axum::extract::{Path, State};
use axum::http::{StatusCode, Uri, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::get;
use list_server::{List, OldUrl, Role};
use mailing_list::path_segment;

use super::failure::{Failure, Result};
use super::posts::parse_id;
use super::state::ListsState;
use super::visit::Visit;
use crate::visitor::Visitor;

/// Pipermail has them in its URLs, whatever the language of a list.
const MONTH_NAMES: [&str; 12] = [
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

pub(super) fn routes() -> Router<ListsState> {
    let mut routes = Router::<ListsState>::new().route("/lists/{list}/old/{*rest}", get(private_post));
    for root in [
        "pipermail",
        "mailman",
        "cgi-bin",
        "hyperkitty",
        "archives",
        "postorius",
        "mailman3",
    ] {
        routes = routes
            .route(&format!("/{root}"), get(all_lists))
            .route(&format!("/{root}/"), get(all_lists))
            .route(&format!("/{root}/{{*rest}}"), get(redirect));
    }
    routes
}

fn moved(path: String) -> Response {
    (StatusCode::MOVED_PERMANENTLY, [(header::LOCATION, path)]).into_response()
}

async fn all_lists() -> Response {
    moved("/lists".to_owned())
}

fn segments_of(path: &str) -> Vec<&str> {
    path.split('/').filter(|segment| !segment.is_empty()).collect()
}

async fn redirect(State(state): State<ListsState>, visitor: Visitor, uri: Uri, Path(rest): Path<String>) -> Result {
    let root = uri.path().split('/').nth(1).unwrap_or_default();
    let path = if matches!(root, "cgi-bin" | "mailman3") {
        rest
    } else {
        format!("{root}/{rest}")
    };
    let segments = segments_of(&path);
    let (name, page) = match segments.as_slice() {
        ["pipermail", name, rest @ ..] | ["mailman", "private", name, rest @ ..] => {
            let list = find_by_name(&state, &visitor, name.strip_suffix(".mbox").unwrap_or(name)).await?;
            if !old_urls(rest).is_empty() && !list.may_read_archive(Role::Stranger) {
                let encoded = Vec::from_iter(rest.iter().copied().map(path_segment));
                return Ok(moved(list.links.path(&format!("/old/{}", encoded.join("/")))));
            }
            return pipermail(&list, rest).await;
        }
        ["hyperkitty" | "archives", "list", name, rest @ ..] => (*name, hyperkitty_page(rest)),
        ["mailman", "admindb", name, ..] | ["postorius", "lists", name, "held_messages", ..] => {
            (*name, "/moderate".to_owned())
        }
        ["mailman", "admin", name, ..] => (*name, "/settings".to_owned()),
        ["mailman", "listinfo" | "options" | "subscribe" | "roster", name, ..]
        | ["postorius", "lists", name, ..]
        | ["lists", name, ..] => (*name, String::new()),
        ["mailman" | "postorius" | "hyperkitty" | "archives" | "lists"]
        | ["mailman", "listinfo" | "admin"]
        | ["postorius", "lists"] => return Ok(all_lists().await),
        _ => return Err(Failure::not_found("common-error-not-found")),
    };
    Ok(moved(find_by_name(&state, &visitor, name).await?.links.path(&page)))
}

async fn private_post(visit: Visit) -> Result {
    visit.require_archive()?;
    pipermail(&visit.list, &segments_of(visit.param("rest"))).await
}

/// `name` is an address, a list id such as `news.example.org`, or only what stands before the `@`.
async fn find_by_name(state: &ListsState, visitor: &Visitor, name: &str) -> Result<List> {
    if name.contains('@') {
        return state.find(name).await;
    }
    let mut lists = Box::pin(state.context.lists.addresses()).await?;
    let (name, authority) = (name.to_lowercase(), visitor.authority.to_lowercase());
    lists.retain(|list| list.local() == name || list.to_string().replace('@', ".") == name);
    let host = format!(".{}", authority.split(':').next().unwrap_or_default());
    let at_host = lists
        .iter()
        .filter(|list| host.ends_with(&format!(".{}", list.domain())));
    let address = match (at_host.max_by_key(|list| list.domain().as_str().len()), &lists[..]) {
        (Some(address), _) | (None, [address]) => address.to_string(),
        (None, []) => return Err(Failure::not_found("lists-no-such-list")),
        (None, _) => return Err(Failure::new(Redirect::to("/lists"))),
    };
    state.find(&address).await
}

/// The names under which an import may have stored a post for this path, the most exact first.
fn old_urls(segments: &[&str]) -> Vec<OldUrl> {
    let file = OldUrl::File(segments.join("/"));
    match segments {
        ["attachments", _, ..] => vec![file],
        [_, page] => match page.strip_suffix(".html").and_then(|number| number.parse().ok()) {
            Some(number) => vec![file, OldUrl::Page(number)],
            None => Vec::new(),
        },
        _ => Vec::new(),
    }
}

/// The caller has checked the right to read the archive, if `segments` name a post.
async fn pipermail(list: &List, segments: &[&str]) -> Result {
    let urls = old_urls(segments);
    if urls.is_empty() {
        let month = segments.first().copied().and_then(month_page);
        return Ok(moved(list.links.path(month.as_deref().unwrap_or("/archive"))));
    }
    for url in &urls {
        if let Some(id) = Box::pin(list.old_url(url)).await? {
            return Ok(moved(list.links.path(&format!("/post/{}", path_segment(&id)))));
        }
    }
    Err(Failure::not_found("lists-no-such-post"))
}

/// The page for a monthly volume, such as `2026-March` or `2026-March.txt.gz`.
fn month_page(volume: &str) -> Option<String> {
    let (year, name) = volume.split('.').next()?.split_once('-')?;
    let number = MONTH_NAMES.iter().position(|known| known.eq_ignore_ascii_case(name))? + 1;
    Some(format!("/archive/{:04}-{number:02}", year.parse::<u16>().ok()?))
}

/// Our ids are those of HyperKitty, so this looks nothing up.
fn hyperkitty_page(segments: &[&str]) -> String {
    let page = match segments {
        ["message" | "thread", id, ..] => parse_id(id).map(|id| format!("/post/{id}")),
        ["feed"] => Some("/feed.atom".to_owned()),
        [year, month, ..] => {
            let numbers = year.parse::<u16>().ok().zip(month.parse::<u8>().ok());
            numbers.map(|(year, month)| format!("/archive/{year:04}-{month:02}"))
        }
        _ => None,
    };
    page.unwrap_or_else(|| "/archive".to_owned())
}
