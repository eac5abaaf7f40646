//! The sign-in by a mailed link, for people without an account here. Its cookie counts for one list.

use std::time::Duration;

use axum::extract::Request;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use list_server::Role;
use list_server::limits::COOKIE_TTL_MS;
use mail_model::{Address, TypedAddress};

use super::failure::{Failure, Notice, Result};
use super::state::cookie_name;
use super::visit::Visit;
use crate::cookie::Cookie;
use crate::translation::Text;

fn page(visit: &Visit, notice: Option<Notice>) -> Response {
    let account_url = visit.identity.sign_in_url(&visit.list.links.path(""));
    visit
        .frame("lists-sign-in-title")
        .with(notice)
        .offer_sign_in(&account_url)
}

pub(super) async fn show(visit: Visit) -> Response {
    page(&visit, None)
}

pub(super) async fn send_link(visit: Visit, request: Request) -> Result {
    let fields = visit.form(Role::Stranger, request).await?;
    let Ok(TypedAddress { address, .. }) = TypedAddress::parse(fields.get("address")) else {
        return Ok(page(&visit, Some(Notice::refused(Text::new("lists-type-an-address")))));
    };
    if let Err(notice) = visit.state.charge_mail_form(&visit.visitor) {
        return Ok(page(&visit, Some(notice)));
    }
    Box::pin(visit.list.send_sign_in_link(&address, visit.language)).await?;
    let text = Text::new("lists-link-sent");
    Ok(visit.frame("lists-link-sent-title").tell(Notice::done(text)))
}

/// The address and the cookie of the link, or the page that refuses it.
async fn read_link(visit: &Visit) -> Result<(Address, String)> {
    let Some((address, cookie)) = visit.list.redeem_sign_in_link(visit.param("pass")) else {
        let text = Text::new("lists-link-expired");
        return Err(Failure::new(page(
            visit,
            Some(Notice::new(StatusCode::NOT_FOUND, text)),
        )));
    };
    if !Box::pin(visit.list.accepts_link(&address, visit.identity.person.account)).await? {
        let text = Text::new("lists-link-needs-account");
        return Err(Failure::new(page(
            visit,
            Some(Notice::new(StatusCode::FORBIDDEN, text)),
        )));
    }
    Ok((address, cookie))
}

pub(super) async fn ask(visit: Visit) -> Result {
    let (address, _) = read_link(&visit).await?;
    let question = Text::new("lists-sign-in-question").with("address", address);
    Ok(visit.frame("lists-sign-in-title").ask(question, "lists-sign-in"))
}

pub(super) async fn redeem(visit: Visit) -> Result {
    let (_, value) = read_link(&visit).await?;
    let cookie = Cookie(&cookie_name(&visit.list)).set(&value, Some(Duration::from_millis(COOKIE_TTL_MS)));
    Ok(([cookie], Redirect::to(&visit.list.links.path(""))).into_response())
}

pub(super) async fn sign_out(visit: Visit, request: Request) -> Result {
    visit.form(Role::Stranger, request).await?;
    let cookie = Cookie(&cookie_name(&visit.list)).clear();
    Ok(([cookie], Redirect::to(&visit.list.links.path(""))).into_response())
}
