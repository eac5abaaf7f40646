//! The page of all lists. An unlisted list is shown only to those who have a role in it.

use askama::Template;
use axum::extract::State;
use axum::response::{Html, IntoResponse};
use cluster_directory::Read;
use list_server::Role;

use super::failure::Result;
use super::state::ListsState;
use crate::branding::Branding;
use crate::language::Picker;
use crate::translation::Translator;
use crate::visitor::Visitor;
use crate::{RouteKind, render};

#[derive(Template)]
#[template(path = "lists/index.html")]
struct Page<'a> {
    t: Translator,
    picker: Picker,
    branding: &'a Branding,
    /// `None` for a visitor with an account's session.
    sign_in_url: Option<String>,
    own: Vec<Row>,
    others: Vec<Row>,
    is_incomplete: bool,
}

struct Row {
    address: String,
    path: String,
    description: String,
    /// `None` for a stranger.
    role_id: Option<&'static str>,
    has_archive: bool,
}

pub(super) async fn show(State(state): State<ListsState>, visitor: Visitor) -> Result {
    let identity = state.identify(&visitor).await?;
    if let (Some(limits), Some(account)) = (&visitor.limits, identity.person.account) {
        limits.admit(account, RouteKind::Page)?;
    }
    let language = identity.language(&visitor);
    let mut page = Page {
        t: Translator::new(language),
        picker: identity.picker(language, "/lists"),
        branding: &state.branding,
        sign_in_url: identity
            .person
            .account
            .is_none()
            .then(|| identity.sign_in_url("/lists")),
        own: Vec::new(),
        others: Vec::new(),
        is_incomplete: false,
    };
    let lists = Box::pin(state.context.lists.all(Read::Local)).await?;
    for (address, list) in lists {
        let Some(list) = list else {
            page.is_incomplete = true;
            continue;
        };
        let person = identity.clone().at(&list, &visitor).await?.person;
        let role = Box::pin(list.role_of(&person)).await?;
        let row = Row {
            address,
            path: list.links.path(""),
            description: list.settings.get("description").to_owned(),
            role_id: match role {
                Role::Stranger => None,
                Role::Member => Some("lists-role-member"),
                Role::Moderator => Some("lists-role-moderator"),
                Role::Owner => Some("lists-role-owner"),
            },
            has_archive: list.may_read_archive(role),
        };
        if role > Role::Stranger {
            page.own.push(row);
        } else if list.settings.is_on("listed") {
            page.others.push(row);
        }
    }
    Ok(Html(render(&page)).into_response())
}
