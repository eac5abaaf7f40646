//! CardDAV (RFC 6352) and CalDAV (RFC 4791, RFC 6638): the address books and calendars of an account, and those that others share
//! with it, as WebDAV resources. The site's people are a read-only book. [`Publisher`] serves calendars by their secret links.
//!
//! Books and calendars are *collections*, and cards and events are *items*. `path` has the URLs, `resource` and `collection` what
//! they name, `property` and `wanted` the properties, and `method` a file for each method and report. `listing` streams every
//! answer that lists items. `contacts` and `calendars` have what only one kind needs.
//!
//! Invariants
//! - A request sees every change that any node has acknowledged before it began.
//! - The condition of a change is checked where the change is applied, so of two writers only one succeeds.
//! - A card is stored and returned byte for byte. It is never converted to another version.
//! - Only `scheduling` writes events. The events of another account are shown only through its viewer.
//! - The home of another account is answered like a URL that does not exist. So is a collection that the store does not show.
//! - A request reaches collections of one kind, and only if the login is for that kind.
//! - A list that cannot be completed ends with an error.
//!
//! Must not know: HTTP libraries, and how a client logs in.

mod account_collections;
mod calendars;
mod collection;
mod condition;
mod contacts;
mod content_line;
mod directory;
mod failure;
mod home_properties;
pub mod limits;
mod listing;
mod message;
mod method;
mod path;
mod principal;
mod property;
mod publisher;
mod report;
mod resource;
mod scope;
mod sync_token;
mod wanted;

use std::sync::Arc;

use cluster_directory::Directory;
pub use dav_wire::{Method, Refusal};
use futures::future::BoxFuture;
use mail_model::{AccountId, Address, GroupId};
use mailstore::Mailstore;
use net::budget::Budgets;
use people_book::{PeopleBook, PrincipalBook, RoomCache};
use scheduling::Scheduling;

pub use self::message::{Body, Headers, Request, Response};
pub use self::path::kind_at;
pub use self::publisher::Publisher;
use self::scope::Scope;

type Result<T = Response> = std::result::Result<T, Refusal>;

/// Turns the text of an item into the one that a report returns. `None` leaves the item out. It may compute for long.
type TextPass = Box<dyn FnMut(String) -> Result<Option<String>> + Send>;

/// The service. Cheap to clone.
#[derive(Clone)]
pub struct Dav {
    /// Has the collections.
    pub store: Mailstore,
    /// Knows the other names of an account.
    pub directory: Directory,
    /// Whether CardDAV is on.
    pub has_contacts: bool,
    /// Writes and queries events. `None` if calendars are off.
    pub scheduling: Option<Scheduling>,
    /// The site's people, if clients may see them.
    pub people: Option<PeopleBook>,
    /// Where clients search for people and rooms.
    pub principals: PrincipalBook,
    /// Says which of those are rooms.
    pub rooms: RoomCache,
    /// Limits how many searches run at once.
    pub budgets: Arc<Budgets>,
}

/// A client that has logged in.
#[derive(Clone, Debug)]
pub struct User {
    /// Its account.
    pub account: AccountId,
    /// The group that holds the account.
    pub group: GroupId,
    /// The primary address of the account.
    pub address: Address,
    /// False for an app password that is not for contacts.
    pub may_use_contacts: bool,
    /// False for an app password that is not for calendars.
    pub may_use_calendars: bool,
}

impl Dav {
    /// Answers a request. Cancel safe only if [`Method::is_safe`]: a change may take several steps.
    pub fn handle<'a>(&'a self, user: &'a User, request: Request) -> BoxFuture<'a, Response> {
        Box::pin(async move {
            let answer = async {
                let (mut scope, target) = Scope::begin(self, user, &request.path).await?;
                if let Some(header) = &request.headers.if_lists {
                    condition::check_if_header(&scope, &target, header).await?;
                    scope.require_unchanged_items();
                }
                method::run(Arc::new(scope), target, request).await
            };
            Box::pin(answer).await.unwrap_or_else(Response::from)
        })
    }
}
