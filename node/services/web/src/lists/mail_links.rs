//! The links by which people confirm that they join, and leave. The token in the link is the proof, so they need no form token.

use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use list_server::{ListError, Role};

use super::about::join_notice;
use super::failure::{Notice, Result};
use super::frame::Frame;
use super::state::{Identity, ListsState};
use super::visit::Visit;
use crate::ErrorPage;
use crate::translation::Text;
use crate::visitor::Visitor;

const JOIN_TITLE: &str = "lists-join-title";
const LEAVE_TITLE: &str = "lists-leave-title";

fn expired() -> Notice {
    Notice::new(StatusCode::NOT_FOUND, Text::new("lists-confirmation-expired"))
}

pub(super) async fn ask_to_join(visit: Visit) -> Result {
    let pending = Box::pin(visit.list.pending(visit.param("token"))).await?;
    let frame = visit.frame(JOIN_TITLE);
    Ok(match pending {
        Some(member) => frame.ask(
            Text::new("lists-join-question")
                .with("list", &frame.list)
                .with("address", &member.address),
            "lists-join",
        ),
        None => frame.tell(expired()),
    })
}

pub(super) async fn join(visit: Visit) -> Result {
    let notice = match Box::pin(visit.list.confirm(visit.param("token"), visit.language)).await {
        Ok(outcome) => join_notice(outcome),
        Err(ListError::NotFound(_)) => expired(),
        Err(error) => error.into(),
    };
    Ok(visit.frame(JOIN_TITLE).tell(notice))
}

pub(super) async fn ask_to_leave(visit: Visit) -> Result {
    let leaver = Box::pin(visit.list.leaver(visit.param("token"))).await?;
    let frame = visit.frame(LEAVE_TITLE);
    Ok(match leaver {
        Some(member) => frame.ask(
            Text::new("lists-leave-question")
                .with("list", &frame.list)
                .with("address", &member.address),
            "lists-unsubscribe",
        ),
        None => frame.tell(Notice::done(Text::new("lists-left-already"))),
    })
}

/// RFC 8058 section 3.2: the request may come from any site, has no cookie, and must not be redirected.
pub(super) async fn leave(
    State(state): State<ListsState>,
    Path((address, token)): Path<(String, String)>,
    visitor: std::result::Result<Visitor, ErrorPage>,
    body: Bytes,
) -> Result {
    let list = state.find(&address).await?;
    let notice = if is_one_click(&body) {
        Box::pin(list.unsubscribe(&token)).await?;
        Notice::done(Text::new("lists-left"))
    } else {
        Notice::new(
            StatusCode::BAD_REQUEST,
            Text::new("lists-not-one-click").with("field", "List-Unsubscribe=One-Click"),
        )
    };
    let language = match visitor {
        Ok(visitor) => state.identify(&visitor).await.unwrap_or_default().language(&visitor),
        Err(_) => state.context.delivery.languages.site,
    };
    let stranger = (&Identity::default(), Role::Stranger);
    Ok(Frame::new(&state, &list, stranger, language, language.text(LEAVE_TITLE)).tell(notice))
}

/// Both encodings of a form have the name and the value as they are.
fn is_one_click(body: &[u8]) -> bool {
    let body = String::from_utf8_lossy(body).to_ascii_lowercase();
    body.split_once("list-unsubscribe")
        .is_some_and(|(_, rest)| rest.contains("one-click"))
}
