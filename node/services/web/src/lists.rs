//! The pages of mailing lists (DESIGN D39). Mail contains some of their paths, so those must not change.
//!
//! Invariants
//! - The methods of a list check no rights. Each handler asks its [`visit::Visit`] before it reads or changes anything.
//! - GET changes nothing, because mail scanners follow every link.
//! - What a sender has written is shown as text, through `Visit::show`, which hides addresses from strangers.

mod about;
mod archive;
mod atom;
mod attachment;
mod content;
mod failure;
pub mod form;
mod frame;
mod index;
mod mail_links;
pub mod mbox;
pub mod members;
mod moderation;
mod old_urls;
mod posts;
pub mod search;
pub mod settings;
mod sign_in;
pub mod state;
pub mod text;
mod thread;
mod visit;

use std::sync::Arc;

use axum::extract::DefaultBodyLimit;
use axum::middleware::from_fn;
use axum::routing::{get, post};
use axum::{Extension, Router};

use self::state::ListsState;
use crate::branding::Branding;
use crate::limits::LIST_OWNER_FORM_BYTES_MAX;
use crate::{RouteKind, WebContext};

/// The routes of the pages of mailing lists.
pub fn routes<S>(context: Arc<WebContext>, branding: Arc<Branding>) -> Router<S> {
    let downloads = Router::<ListsState>::new()
        .route("/lists/{list}/archive/{month}/mbox", get(mbox::download))
        .route("/lists/{list}/post/{id}/attachment/{part}", get(attachment::download))
        .layer(Extension(RouteKind::Transfer));
    let for_owners = Router::<ListsState>::new()
        .route("/lists/{list}/settings", get(settings::show).post(settings::submit))
        .route("/lists/{list}/members", get(members::show).post(members::submit))
        .layer(DefaultBodyLimit::max(LIST_OWNER_FORM_BYTES_MAX));
    Router::<ListsState>::new()
        .route("/lists", get(index::show))
        .route("/lists/", get(index::show))
        .route("/lists/{list}", get(about::show).post(about::submit))
        .route("/lists/{list}/archive", get(archive::latest))
        .route("/lists/{list}/archive/{month}", get(archive::month))
        .route("/lists/{list}/search", get(search::show))
        .route("/lists/{list}/feed.atom", get(atom::feed))
        .route("/lists/{list}/thread/{id}", get(thread::show))
        .route("/lists/{list}/post/{id}", get(thread::find_post))
        .route("/lists/{list}/post/{id}/text", get(thread::whole_post))
        .route(
            "/lists/{list}/post/{id}/remove",
            get(thread::ask_to_remove).post(thread::remove),
        )
        .route(
            "/lists/{list}/confirm/{token}",
            get(mail_links::ask_to_join).post(mail_links::join),
        )
        .route(
            "/lists/{list}/unsubscribe/{token}",
            get(mail_links::ask_to_leave).post(mail_links::leave),
        )
        .route("/lists/{list}/sign-in", get(sign_in::show).post(sign_in::send_link))
        .route("/lists/{list}/sign-in/{pass}", get(sign_in::ask).post(sign_in::redeem))
        .route("/lists/{list}/sign-out", post(sign_in::sign_out))
        .route("/lists/{list}/moderate", get(moderation::show).post(moderation::submit))
        .merge(downloads)
        .merge(for_owners)
        .merge(old_urls::routes())
        .layer(from_fn(failure::in_account_language))
        .with_state(ListsState::new(context, branding))
}
