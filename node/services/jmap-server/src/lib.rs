//! JMAP: its core (RFC 8620), mail (RFC 8621), read receipts (RFC 9007), quotas (RFC 9425), contacts (RFC 9610), Sieve scripts
//! (RFC 9661), sharing (RFC 9670) and calendars (draft-ietf-jmap-calendars). `docs/developer/jmap.md` has the design.
//!
//! `methods` lists the methods, and each data type has a module.
//!
//! Invariants
//! - Every id is looked up within the account that its method names, by the user's handle of it. The store checks the rights.
//! - A request sees everything that any node has acknowledged before it (DESIGN D6).
//! - A method that fails has changed nothing, unless its error is `serverPartialFail`.
//!
//! Must not know: HTTP, and how a user logs in.

mod availability;
mod blob;
mod calendars;
mod call;
mod capability;
mod card_export;
mod changes;
mod collections;
mod concurrency;
mod contacts;
mod copy_call;
mod email;
mod error;
mod identity;
mod identity_targets;
mod ids;
pub mod limits;
mod list_query;
mod listed_accounts;
mod mailbox;
mod mdn;
mod methods;
mod preference;
mod principal;
mod push;
mod push_subscription;
mod quota;
mod recipient;
mod search_terms;
mod sender_rule;
mod session;
mod set_call;
mod share_notification;
mod share_with;
mod shared_watch;
mod sieve_script;
mod state;
mod submission;
mod thread;
mod type_states;
mod vacation;
mod view;

use std::net::IpAddr;
use std::sync::Arc;

use ::mailbox::emails::Catalogs;
use ::mailbox::recipients::Recipients;
use ::mailbox::{Access, MailLayer};
use delivery::DeliveryContext;
pub use jmap_wire::{Problem, Request};
use mail_model::{AccountId, Address, GroupId};
use mailstore::Account;
pub use mailstore::record::LoginCredential;
use people_book::{PeopleBook, PrincipalBook, RoomCache};
use scheduling::Scheduling;
use tokio::sync::Semaphore;

pub use self::blob::{Download, Upload};
pub use self::concurrency::{Activity, Permit};
use self::ids::{account_id, parse_account_id};
pub use self::methods::method_names;
pub use self::push::{EventSource, PushOptions};
pub use self::push_subscription::{PushService, PushWorker};
pub use self::session::Urls;
pub use self::submission::SubmissionWorker;

/// The JMAP service of a node. Cheap to clone.
#[derive(Clone)]
pub struct Jmap {
    delivery: Arc<DeliveryContext>,
    mail: MailLayer,
    access: Access,
    catalogs: Catalogs,
    recipients: Recipients,
    read_only: listed_accounts::ReadOnlyCache,
    activities: concurrency::Activities,
    people: Option<PeopleBook>,
    principals: PrincipalBook,
    rooms: RoomCache,
    scheduling: Scheduling,
    push: Option<Arc<PushService>>,
    sanitizer: email::Sanitizer,
    imports: Arc<Semaphore>,
    script_tests: Arc<Semaphore>,
}

/// Somebody who has logged in.
#[derive(Clone, Debug)]
pub struct User {
    /// Their own account.
    pub account: AccountId,
    /// Its group.
    pub group: GroupId,
    /// Its primary address.
    pub address: Address,
    /// The version of the credentials with which they have logged in.
    pub credential_version: u64,
    /// What they have logged in with. It owns the push subscriptions that they create.
    pub credential: LoginCredential,
    /// When the LDAP source last lacked their account, as the login has seen it.
    pub missing_ms: Option<u64>,
    /// The address of their client.
    pub client: IpAddr,
    /// Whether their credentials also open the address books.
    pub may_use_contacts: bool,
    /// Whether they also open the calendars.
    pub may_use_calendars: bool,
    /// Whether they may make a script redirect mail to a new address. A web session needs a recent sign-in for that.
    pub may_add_forwarding: bool,
}

impl User {
    /// The `accountId`.
    #[must_use]
    pub fn account_id(&self) -> String {
        account_id(self.account)
    }
}

impl Jmap {
    /// Creates the service.
    #[must_use]
    pub fn new(delivery: Arc<DeliveryContext>, mail: MailLayer) -> Self {
        Self {
            access: Access::new(delivery.store.clone(), delivery.directory.clone())
                .with_reporter(Some(delivery.clone())),
            scheduling: Scheduling::new(delivery.clone(), mail.budgets.clone()),
            delivery,
            mail,
            catalogs: Catalogs::new(None),
            recipients: Recipients::default(),
            read_only: listed_accounts::ReadOnlyCache::default(),
            activities: concurrency::Activities::default(),
            people: None,
            principals: PrincipalBook::default(),
            rooms: RoomCache::default(),
            push: None,
            sanitizer: email::Sanitizer::default(),
            imports: Arc::new(Semaphore::new(limits::JMAP_CONTACT_IMPORT_CONCURRENCY)),
            script_tests: Arc::new(Semaphore::new(limits::JMAP_SCRIPT_TEST_THREADS)),
        }
    }

    /// Sets how many messages the node keeps listed in memory; `None` for the default.
    #[must_use]
    pub fn with_cache_size(self, messages_max: Option<usize>) -> Self {
        let catalogs = Catalogs::new(messages_max);
        Self { catalogs, ..self }
    }

    /// Adds the site's people to every session, as a read-only account.
    #[must_use]
    pub fn with_people(self, people: Option<PeopleBook>) -> Self {
        Self { people, ..self }
    }

    /// Lets clients create push subscriptions.
    #[must_use]
    pub fn with_push(self, push: Option<Arc<PushService>>) -> Self {
        Self { push, ..self }
    }

    fn account_of(&self, user: &User) -> Result<Account, Problem> {
        if self.delivery.store.supports_change_log(user.group) {
            Ok(self.access.own(user.account, user.group))
        } else {
            Err(Problem::status(
                503,
                "JMAP works once the administrator has finished the upgrade",
            ))
        }
    }
}
