//! The admin API: the queries and changes that `admin_api` defines.
//!
//! `server` authenticates the caller, `dispatch` runs the call, and `handlers` assigns each call to its function. Most other files
//! have the handlers of one subject.
//!
//! Invariants
//! - A caller needs an administrator certificate of this cluster. Other nodes may make only the calls in `from_nodes`.
//! - A failure says whether the change may still take effect (DESIGN P6).
//! - The journal records who changed what.
//!
//! Must not know: how the command-line tool formats its output.

mod account_items;
mod account_moves;
mod accounts;
mod aliases;
mod announcements;
mod applications;
mod audit;
mod authority;
mod backup;
mod capacity;
mod certificates;
mod check;
mod config;
mod contacts;
mod context;
mod default_quota;
mod deleted;
mod deleted_cards;
mod dispatch;
mod dkim;
mod dns;
mod domains;
mod drain;
mod events;
mod failure;
mod filter_test;
mod from_nodes;
mod groups;
mod grow;
mod handlers;
mod identities;
mod import;
mod index;
mod inventory;
mod ldap_source;
mod level;
pub mod limits;
mod lists;
mod mailing_lists;
mod messages;
mod migrate;
mod move_audit;
mod moved;
mod outbound;
mod passwords;
mod patterns;
mod personal_data;
mod persons;
mod plan;
mod policy;
mod posix;
mod purge;
mod queue;
mod registry;
mod removed;
mod resize;
mod restore;
mod script_outline;
mod scripts;
mod send_as;
mod server;
mod sessions;
mod shelves;
mod shrink;
mod special_use;
mod statistics;
mod team_members;
mod teams;
mod trace;
mod transfer;
mod upgrade;
mod usage;
mod weak_passwords;

use std::ops::Deref;
use std::sync::Arc;

pub use self::config::Startup;
pub use self::context::AdminContext;
pub use self::dispatch::{Actor, Dispatcher};
pub use self::lists::rule_rows;
pub use self::move_audit::MoveAudit;
pub use self::purge::PurgeJob;
pub use self::queue::{HeldMail, HeldMailMonitor, sums as queue_sums};
pub use self::registry::Reply;
pub use self::server::AdminApi;
pub use self::transfer::TransferAudits;

/// The context of one call.
#[derive(Clone)]
struct CallContext {
    context: Arc<AdminContext>,
    /// The name of the administrator.
    caller: String,
}

impl Deref for CallContext {
    type Target = AdminContext;

    fn deref(&self) -> &AdminContext {
        &self.context
    }
}
